/* SPDX-License-Identifier: Apache-2.0 */
/* What outlasts a restart: accounts, sessions, and events that x400d has not got yet. */
#pragma once

#include "prog/x400-admin/common/common.h"

#include <sys/types.h>

/* X4_EUNSUPP, with a line on standard error: the file is of a version that we cannot read. */
int state_check(const struct console *console);
/* A missing or damaged file counts as empty. */
void state_load(struct console *console);
/* Writes if something has changed. A failure is an event, and the service goes on; so is a file
 * that another console has replaced by one of a version that we cannot read. */
void state_save(struct console *console);
/* Replaces a file as a whole. False: see errno. */
bool state_write_file(const char *path, struct slice content, mode_t mode);
