/* SPDX-License-Identifier: Apache-2.0 */
/* Warnings about the settings of connectors to peers that use the 1984 protocol or X.410 mode. */
#pragma once

#include "conf/directory/directory.h"

struct mta;

/* Appends texts to `warnings`. The changes must not be in force yet. */
void control_warn_of_older_peers(const struct mta *mta, const struct conf_diff *changes,
                                 json_t *warnings);
