/* SPDX-License-Identifier: Apache-2.0 */
/* What is done with a store apart from running on it. Results go to stdout, errors to stderr. */
#pragma once

#include "prog/x400d/daemon.h"

/* Reads all of the store, which may be in use. X4_EDAMAGED: something is wrong with it. */
int recovery_check(struct daemon *d);
/* Makes the store of a backup ("-": standard input) and checks it. X4_EDAMAGED: it is refused; with
 * force only if its database cannot be opened. */
int recovery_restore(struct daemon *d, const char *path, bool force);
/* X4_ECONFIG: this store cannot be opened for an inquiry. */
int recovery_prepare_inquiry(struct daemon *d);

/* Steps of these, which a copy takes too. Each prints its error. */
int recovery_fail(int error, const char *subject, const char *text);
int recovery_make_directory(struct daemon *d); /* of a store on disk, for the daemon's user */
int recovery_become_user(struct daemon *d);
int recovery_check_exists(const char *directory); /* X4_ECONFIG: no store is there */
