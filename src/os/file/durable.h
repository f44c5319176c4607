/* SPDX-License-Identifier: Apache-2.0 */
/* Creates files and directories so that they survive a power failure. On failure, all functions
 * return false and set errno. */
#pragma once

#include "ipm/source/source.h"

#include <stdio.h>
#include <sys/types.h>

/* Creates the directory and any missing parents. */
bool durable_make_folder(const char *path, mode_t mode);
/* Flushes a directory's entries to disk. */
bool durable_flush_folder(const char *path);
/* Creates and flushes a file that must not exist yet. The caller must flush the directory. */
bool durable_write(const char *path, const struct ipm_source *octets, mode_t mode);
/* Like durable_write(), for an open file. Always closes the descriptor. */
bool durable_fill(int fd, const struct ipm_source *octets);
/* Like durable_fill(), but leaves any flush to the caller. */
bool unflushed_fill(int fd, const struct ipm_source *octets);
/* Flushes a stream and always closes it. Fails if an earlier write has failed. */
bool durable_close(FILE *file);
/* Creates a file, deleting any existing file first, and flushes the directory too. A crash may
 * leave a partial file. */
bool durable_create(const char *path, struct slice octets, mode_t mode);
/* Appends to a file, creating it if necessary, and flushes the directory too. */
bool durable_append(const char *path, struct slice octets, mode_t mode);
/* Creates or replaces a file atomically, using the temporary file PATH.new. */
bool durable_replace(const char *path, struct slice octets, mode_t mode);
/* Renames an already flushed file within its directory. */
bool durable_rename(const char *from, const char *to);

/* Descriptor-based variants, for programs that cannot safely resolve paths. */
bool durable_flush(int fd);
bool durable_make_folder_at(int parent, const char *name, mode_t mode);
