/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration file of x400drop; see x400drop.conf(5). */
#pragma once

#include "conf/node/files.h"

#define DEFAULT_NAME_PATTERN "{id}-{name}"

extern const struct conf_class conf_drop_keys, conf_drop_provider_keys, conf_drop_partner_keys;
extern const struct conf_section conf_drop_sections[];
