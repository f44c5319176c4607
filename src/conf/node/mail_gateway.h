/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration file of x400gw; see x400gw.conf(5). */
#pragma once

#include "conf/schema/schema.h"

extern const struct conf_class conf_mail_gateway_keys;
