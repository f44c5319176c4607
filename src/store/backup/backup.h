/* SPDX-License-Identifier: Apache-2.0 */
/* A backup, shared by the engine and the reader: the store's files as they were at one commit.
 * While it is held, the engine does not change them. */
#pragma once

#include "store/backup/sha256sums.h"
#include "store/disk/files.h"

#include <stdatomic.h>

enum backup_hold {
    BACKUP_NONE,
    BACKUP_HELD,
    BACKUP_LOST, /* the store needed the disk space */
};

struct backup_file {
    const char *name;
    int file;     /* < 0: none */
    int64_t size; /* at that commit; later data follows */
};

struct store_backup {
    const struct store_files *files;
    struct backup_file file[BACKUP_FILES]; /* the log is the second, and opened for this alone */
    atomic_int *hold;                      /* the engine's; NULL: not begun */
    long owner, group;
    int64_t time_s;
    struct backup_sums sums; /* of what has been read */
};
