/* SPDX-License-Identifier: Apache-2.0 */
/* The file operations that the store needs besides SQLite, as a table, so that tests can simulate a
 * disk. Functions return 0 or more, or -errno. A file is a small number >= 0. */
#pragma once

#include "base/slice.h"

#include <stdint.h>

struct store_files {
    void *ctx;
    long (*process)(void *ctx); /* the process id, for the text in the lock */
    int (*make_directory)(void *ctx, const char *path); /* 0700; -EEXIST */
    /* Makes new and removed names in a directory durable. */
    int (*sync_directory)(void *ctx, const char *path);
    int (*exists)(void *ctx, const char *path); /* 0, or -ENOENT */
    /* Free octets of the file system of an open file; INT64_MAX: unknown. */
    int64_t (*free_space)(void *ctx, int file);
    /* Used plus free octets of that file system; 0: unknown. May be NULL. */
    int64_t (*capacity)(void *ctx, int file);
    /* for_writing: created if missing, and always with mode 0600. Symbolic links are not
     * followed. */
    int (*open)(void *ctx, const char *path, bool for_writing);
    void (*close)(void *ctx, int file); /* gives up its lock */
    /* An exclusive lock on the whole file; -EAGAIN: somebody else holds it. */
    int (*lock)(void *ctx, int file);
    /* Returns the number of octets, which is less than len only at the end of the file. */
    int64_t (*read)(void *ctx, int file, void *to, size_t len, int64_t at);
    int64_t (*size)(void *ctx, int file);
    int (*write)(void *ctx, int file, struct slice from, int64_t at); /* all of it */
    int (*truncate)(void *ctx, int file, int64_t size);
    /* Allocates disk blocks for these octets without changing the file's size or contents. Also
     * returns 0 if the file system does not support it. */
    int (*allocate)(void *ctx, int file, int64_t from, int64_t len);
    /* Frees the disk blocks of these octets, which then read as zeros. The file keeps its size.
     * -EOPNOTSUPP: the file system cannot do that. */
    int (*punch)(void *ctx, int file, int64_t from, int64_t len);
    /* Returns the start of the first hole at or after from, which is within the file, and sets its
     * end. If there is no hole, both are the file's size. */
    int64_t (*find_hole)(void *ctx, int file, int64_t from, int64_t *end);
    int (*sync)(void *ctx, int file); /* its octets and size are durable */
};

/* The system's own. */
extern const struct store_files files_system;

/* Writes "path: error text" into text (size octets) and returns: X4_ENOTFOUND: no such path;
 * X4_EDENIED: no permission; X4_EFULL: disk full; X4_EIO: anything else. */
int files_error(int error, const char *path, char *text, size_t size);
