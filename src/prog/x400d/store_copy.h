/* SPDX-License-Identifier: Apache-2.0 */
/* x400d --copy-from: how a site moves from SQLite to PostgreSQL, or back. */
#pragma once

#include "prog/x400d/daemon.h"

/* Fills the store of the node file with all that the store at that place keeps. Results go to
 * stdout, errors to stderr. X4_EDAMAGED: the original is. */
int copy_from(struct daemon *d, const char *place);
/* X4_ECONFIG: the store is an unfinished copy; d->why says what to do. */
int copy_refuse_unfinished(struct daemon *d, struct store *store);
