/* SPDX-License-Identifier: Apache-2.0 */
/* x400d --copy-from, with which a site moves its store from SQLite to PostgreSQL, or back. It also
 * keeps x400d from starting on an unfinished copy. */
#pragma once

#include "prog/x400d/daemon.h"

/* Fills the store of the node file with all that the store at that place has. Results go to
 * standard output, and errors to standard error. Returns X4_EDAMAGED if the original is damaged. */
int copy_from(struct daemon *d, const char *place);
/* Returns X4_ECONFIG if the store is an unfinished copy; d->why then says what to do. */
int copy_refuse_unfinished(struct daemon *d, struct store *store);
