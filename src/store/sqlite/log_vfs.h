/* SPDX-License-Identifier: Apache-2.0 */
/* SQLite writes each frame of its write-ahead log in two calls, a header of 24 octets and a page,
 * and a transaction with one message has about seven frames. This VFS wraps another one and
 * combines successive writes to the log: they are passed on when the log is synced or accessed in
 * any other way. All other files are passed through.
 *
 * This is safe because other connections read frames only after the commit has published them,
 * which with synchronous=FULL is after the sync.
 *
 * It also does three things that SQLite does not: it overwrites a log that is emptied, it turns a
 * full disk into an error instead of a signal when the index of the log grows, and it checks that
 * syncs have held (os/flush/flush.h). It serves one connection at a time. */
#pragma once

#include <sqlite3.h>
#include <stdint.h>

struct log_vfs;

/* Registers a VFS under a name of its own. base: name of the wrapped VFS, NULL: the default. X4_OK;
 * X4_ENOMEM; X4_ENOTFOUND: no such base. */
int log_vfs_new(const char *base, struct log_vfs **out);
/* For a user that flushes the log itself; call it before a database is opened. A commit then passes
 * its writes on, and fails with them, but does not wait for the disk. The connection must have
 * LOG_VFS_UNFLUSHED_COMMITS, by which the syncs of checkpoints and of the log's header are told
 * apart, and is then as safe as with synchronous=NORMAL. */
void log_vfs_skip_commit_syncs(struct log_vfs *vfs);
#define LOG_VFS_UNFLUSHED_COMMITS "PRAGMA synchronous = FULL; PRAGMA checkpoint_fullfsync = ON;"
/* Until it is called with NULL, a commit fails as on a full disk unless fits() accepts the pages
 * that the database would then have. False: this VFS does not see the log. */
bool log_vfs_limit_commits(struct log_vfs *vfs, bool (*fits)(void *ctx, int64_t pages), void *ctx);
/* Calls watch() before each page is added to the log. Any result but SQLITE_OK fails the write. */
typedef int log_page_fn(void *ctx, uint32_t page, bool ends_commit);
void log_vfs_watch_pages(struct log_vfs *vfs, log_page_fn *watch, void *ctx);
/* The errno behind the error code that db has just given, whichever VFS it uses; 0: unknown. */
int log_vfs_errno(sqlite3 *db, int code);
const char *log_vfs_name(const struct log_vfs *vfs);
/* Only when no connection uses it any more. */
void log_vfs_free(struct log_vfs **vfs);
