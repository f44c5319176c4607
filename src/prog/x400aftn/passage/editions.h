/* SPDX-License-Identifier: Apache-2.0 */
/* Brings the editions of the address tables into the gateway, with only one page of their rows in
 * memory as JSON. The settings name the version of each edition's rows. Those rows are copied into
 * the state once, and the tables are always made from there, also while x400d is away. */
#pragma once

#include "gateway/settings/settings.h"

/* Adds the editions to an extract without their rows, and copies the rows that the state lacks. */
int editions_extract(const struct gateway *g, const struct directory *file, json_t *extract,
                     struct why *why);
/* Fills the tables of settings that are about to come into force. */
int editions_load(const struct gateway *g, const struct settings *settings, struct why *why);
