/* SPDX-License-Identifier: Apache-2.0 */
/* The files in a store's directory, as far as they are not SQLite's business: the file of long
 * contents (contents.h), and the lock that admits one writing process (lock.h).
 *
 * All file operations go through a table of functions (files.h), which the simulator replaces with
 * a disk that loses power. Nothing here knows SQL or starts a thread: the engine calls it on the
 * writer's thread, and contents_read() on any. Read contents.h first.
 *
 * This header declares the snapshot, by which the engine lends its files to a backup. */
#pragma once

#include "store/disk/files.h"

#include <stdatomic.h>

enum { BACKUP_FILES = 3 };

enum backup_hold {
    BACKUP_NONE,
    BACKUP_HELD,
    BACKUP_LOST, /* the store needed the disk space */
};

struct backup_file {
    const char *name;
    int file;     /* < 0: none */
    int64_t size; /* at the snapshot's commit; the file may have grown since */
};

/* The store's files as they were at one commit. While it is held, the engine only appends. */
struct store_snapshot {
    const struct store_files *files;
    struct backup_file file[BACKUP_FILES]; /* the second is the log, opened only for the snapshot */
    atomic_int *hold;                      /* the engine's enum backup_hold; NULL: not taken yet */
};
