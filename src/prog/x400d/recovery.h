/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of x400d for a store that is damaged or lost: --check reads all of it, --restore
 * makes it from a backup, and --inquiry starts on it without moving mail. --copy-from shares some
 * of their steps. Results go to standard output, and errors to standard error. */
#pragma once

#include "prog/x400d/daemon.h"
#include "store/backup/restore.h"

/* Reads all of the store, which may be in use. Returns X4_EDAMAGED if something is wrong with
 * it. */
int recovery_check(struct daemon *d);
/* Makes the store from a backup, which is standard input if path is "-", and checks it. Returns
 * X4_EDAMAGED if the backup is refused. With force that happens only if its database cannot be
 * opened. */
int recovery_restore(struct daemon *d, const char *path, bool force);
/* Checks an unpacked backup exactly as recovery_restore() does. */
int recovery_check_unpacked(struct daemon *d, struct store_restore *restore, const char *name);
/* Prepares --inquiry, a start that only answers an operator's queries and moves no mail. Returns
 * X4_ECONFIG if there is no store. */
int recovery_prepare_inquiry(struct daemon *d);

/* These steps of the commands above are also used by --copy-from. Each prints its error. */
int recovery_fail(int error, const char *subject, const char *text);
int recovery_make_directory(struct daemon *d); /* of a store on disk, for the daemon's user */
int recovery_become_user(struct daemon *d);
int recovery_check_exists(const struct storage *s); /* X4_ECONFIG: no store is there */
