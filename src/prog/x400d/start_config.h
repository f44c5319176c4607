/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration that a start finds: the directory in the store, or the site file that fills an
 * empty one. */
#pragma once

#include "prog/x400d/daemon.h"

/* The directory to start with; d->seeded tells that it comes from the site file. On an error d->why
 * says more. */
int start_config_load(struct daemon *d, struct directory **out);
/* Puts it into the store. To be called when it has proved good: what is kept there is what every
 * later start has to do with. */
int start_config_save(struct daemon *d, const struct directory *directory);
