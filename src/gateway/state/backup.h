/* SPDX-License-Identifier: Apache-2.0 */
/* Saves a gateway's state.db in a file, and puts it back. Both are done by a process of their own,
 * of which only the node file is loaded. Root does its work in the state's folder as the owner of
 * that folder, because it must not trust what a gateway has put there. */
#pragma once

#include "gateway/core/core.h"

/* The gateway may run, start or stop meanwhile. An older file is replaced only by a whole and sound
 * one. */
int state_backup(const struct gateway *g, const char *path, struct why *why);
/* The state's folder must be empty or missing. A file that is damaged, or of another gateway, is
 * refused. */
int state_restore(const struct gateway *g, const char *path, struct why *why);
/* Reads the whole database in a state directory, which may be in use, and reports any damage. */
int state_verify(const char *folder, struct why *why);
/* Returns the database's free pages to the file system. The gateway must be stopped. */
int state_compact(const char *folder, struct why *why);
