/* SPDX-License-Identifier: Apache-2.0 */
/* Implements x400d --copy-from, which migrates a store between SQLite and PostgreSQL. Also prevents
 * x400d from starting on an unfinished copy, or on the original of a finished one. */
#pragma once

#include "prog/x400d/daemon.h"

/* Copies all data from the store at `place` to the configured store. Results go to standard output,
 * and errors to standard error. Returns X4_EDAMAGED if the source store is damaged. */
int copy_from(struct daemon *d, const char *place);
/* Implements --reinstate, which lets x400d start on the configured store although it was copied. */
int copy_reinstate(struct daemon *d);
/* Returns X4_ECONFIG if the store is an unfinished copy or, except in an inquiry, has been replaced
 * by a copy; d->why then says what to do. */
int copy_refuse_unusable(struct daemon *d, struct store *store);
