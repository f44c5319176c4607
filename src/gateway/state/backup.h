/* SPDX-License-Identifier: Apache-2.0 */
/* Backs up and restores a gateway's state.db. These functions run in a separate process that has
 * only loaded the node configuration file. When run as root, they switch to the owner of the state
 * directory, because root must not trust files that a gateway has created. */
#pragma once

#include "gateway/core/core.h"

/* The gateway may run, start or stop during the backup. An existing file is only replaced once the
 * new copy is complete and verified. */
int state_backup(const struct gateway *g, const char *path, struct why *why);
/* The state directory must be empty or missing. A backup that is damaged or belongs to another
 * gateway is rejected. With only_test, nothing but that check is done. */
int state_restore(const struct gateway *g, const char *path, bool only_test, struct why *why);
/* Reads the whole database in a state directory, which may be in use, and reports any damage. */
int state_verify(const char *folder, struct why *why);
/* Sets g->state to a read-only connection, for a command that shows what the database holds. The
 * gateway may be running. */
int state_inspect(struct gateway *g, struct why *why);
/* Returns the database's free pages to the file system. The gateway must be stopped. */
int state_compact(const char *folder, struct why *why);
