/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a backup of the SQLite store while the MTA is running. restore.h turns a backup into a
 * store again.
 *
 * A backup is the whole store as it is when one transaction ends, while others continue. It has the
 * form of a tar archive of the store's files (base/tar.h), followed by their checksums
 * (sha256sums.h), so that it can also be unpacked into an empty directory by hand.
 *
 * There is only one backup at a time. Until it ends, the store's files grow by everything that is
 * written to the store; if the disk has no space for that, reading the backup fails and mail is
 * unaffected. The functions may be called on any one thread at a time, and reading waits for the
 * disk. Read backup.c first. */
#pragma once

#include "store/store.h"

/* The topic of the notes (small values in the store) about backups, and their keys. */
#define BACKUP_NOTES     "backup"
#define BACKUP_LAST      "last"      /* {time-ms, user, octets} */
#define BACKUP_DUE_SINCE "due-since" /* {time-ms}: start of the period without a site backup */
#define BACKUP_LOST_SPAN "lost-span" /* the API's LostSpan of the last restore */
#define BACKUP_QUEUED    "queued"    /* {arrival-ms}: of the newest item in the last restore */
#define BACKUP_ALARM     "alarm"     /* exists until the last restore is acknowledged */
/* {reason, store-only}; kept until the next successful backup. In a shared store the node's name is
 * appended to the key. */
#define BACKUP_FAILED "failed"

struct store_backup;

struct store_backup *store_backup_new(void); /* NULL: out of memory */
/* Makes the backup show the store as it is when this transaction ends. The commit fails with
 * X4_EBUSY if another backup exists, and with X4_EUNSUPP if the engine has no files. */
void store_put_backup(struct store_txn *txn, struct store_backup *backup);
/* Replaces the time that the archive records, when an older backup is repacked. */
void store_backup_set_time(struct store_backup *backup, int64_t time_s);

/* The following functions may be called only after the transaction has succeeded. */

/* Checks the store's structure, and removes all free space from the backup, which then shows the
 * store as it is during this call. That needs space for a temporary copy of the database, plus
 * keep_free octets. It reads the whole database through `reader`, and gives up with X4_ESTATE if
 * `store` is closing or needs the disk space. After any other error, such as X4_EDAMAGED or
 * X4_EFULL, the backup can still be read, and has the store's files as they are. */
int store_backup_compact(struct store_backup *backup, struct store *store, struct store *reader,
                         int64_t keep_free);
/* Explains an error of store_backup_compact(). */
const char *store_backup_problem(const struct store_backup *backup);
uint64_t store_backup_size(const struct store_backup *backup);
/* Reads up to len octets of the archive from offset on. X4_EIO: the backup is no longer valid. The
 * checksums are computed while the files are read, so reading them fails with X4_EINVAL unless the
 * files have been read in order. */
int store_backup_read(struct store_backup *backup, uint64_t offset, void *to, size_t len,
                      size_t *got);
/* Call it before the store is closed, but not while the transaction is pending. */
void store_backup_end(struct store_backup **backup);
