/* SPDX-License-Identifier: Apache-2.0 */
/* Warnings about the settings of connectors to peers that use the 1984 protocol. */
#pragma once

#include "conf/directory/directory.h"

/* Appends texts to `warnings`. */
void control_warn_of_older_peers(const struct conf_diff *changes, json_t *warnings);
