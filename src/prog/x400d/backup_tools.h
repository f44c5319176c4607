/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of x400d that verify and compact backups, and that compact the store. Each prints
 * its own errors, and returns X4_EDAMAGED if it finds damage. The path "-" is standard input. */
#pragma once

#include "prog/x400d/daemon.h"

/* --verify: restores the backup into a temporary directory, with all checks of --restore. */
int backup_verify(struct daemon *d, const char *path);
/* --compact-backup: writes the backup to standard output without its free space. A store that
 * opens but cannot be compacted is written as it is, and the error is still returned. */
int backup_compact(struct daemon *d, const char *path);
/* --compact: shrinks the files of the store, which must not be in use. */
int backup_compact_store(struct daemon *d);
