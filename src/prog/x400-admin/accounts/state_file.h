/* SPDX-License-Identifier: Apache-2.0 */
/* Checks, loads and saves the file state.json, which carries across a restart of x400-admin the
 * accounts, the sessions, and the events that x400d has not stored yet. The function that replaces
 * any file atomically is here too. */
#pragma once

#include "prog/x400-admin/common/common.h"

#include <sys/types.h>

/* Returns X4_EUNSUPP, after a message on standard error, if the file has a version that we cannot
 * read. */
int state_check(const struct console *console);
/* A missing or damaged file counts as empty. */
void state_load(struct console *console);
/* Writes the file if something has changed. If that fails, or if another console has put a file
 * there whose version we cannot read, an event says so and the service goes on. */
void state_save(struct console *console);
/* Like state_check(), but also fails for a damaged file, which a start would discard. */
int state_verify(const struct console *console);
/* Like state_save(), but also writes the file if nothing has changed. */
void state_rewrite(struct console *console);
