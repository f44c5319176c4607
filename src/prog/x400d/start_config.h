/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the configuration with which x400d starts. Normally that is the one in the store (the
 * directory). Only while the store has none does it come from the site file, an initial
 * configuration that the node's settings name as "seed", and is then saved in the store. */
#pragma once

#include "prog/x400d/daemon.h"

/* Sets d->seeded if the directory comes from the site file. After an error d->why says more. */
int start_config_load(struct daemon *d, struct directory **out);
/* Puts a directory that came from the site file into the store. Call it only when the directory has
 * proved good, because every later start has to live with what is stored. */
int start_config_save(struct daemon *d, const struct directory *directory);

/* The following are the steps of start_config_load(), which x400d -t uses too. */
/* Returns X4_ENOTFOUND if the store has no directory with a server, so that no MTA can ever have
 * run with it. */
int start_config_read_stored(struct daemon *d, struct store *store, struct directory **out);
/* Does the node file name a site file? If not, d->why says so. */
bool start_config_has_seed(struct daemon *d);
/* Makes a directory of the site file alone, and prints its errors. */
int start_config_read_seed(struct daemon *d, struct directory **out);
/* Merges the site file into a directory. The caller frees errors. */
int start_config_apply_seed(const struct daemon *d, const struct directory *from,
                            struct directory **out, struct conf_errors *errors);
