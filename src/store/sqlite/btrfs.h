/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a full btrfs from killing the process. SQLite maps the index of its write-ahead log (the
 * file "-shm") into memory. btrfs needs new space whenever a page that it has written to disk is
 * modified again, and if there is none, the process gets SIGBUS instead of an error. */
#pragma once

/* Call this when the database file exists, before log_vfs_new() and before the process opens a
 * connection to it. It discards the index unless another process is using it, as SQLite would.
 * On other file systems it does nothing. */
void btrfs_protect_index(const char *database);
