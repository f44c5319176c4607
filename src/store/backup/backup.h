/* SPDX-License-Identifier: Apache-2.0 */
/* Backups of a store on disk, and the way back from one (restore.h).
 *
 * A backup is the whole store as it is when one transaction ends, while others continue. It has the
 * form of a tar archive of the store's files (tar.h), followed by their checksums (sha256sums.h),
 * so that it can also be unpacked into an empty directory by hand.
 *
 * There is only one backup at a time. Until it ends, the store grows by everything that it writes;
 * if the disk has no space for that, reading the backup fails and mail goes on. The functions may
 * be called on any one thread at a time, and reading waits for the disk. Read backup.c first. */
#pragma once

#include "store/store.h"

struct store_backup;

struct store_backup *store_backup_new(void); /* NULL: out of memory */
/* The commit fails with X4_EBUSY if another backup exists, and with X4_EUNSUPP if the engine has no
 * files. */
void store_put_backup(struct store_txn *txn, struct store_backup *backup);
/* These two are for after the transaction has succeeded. */
uint64_t store_backup_size(const struct store_backup *backup);
/* Reads up to len octets from offset on. X4_EIO: the backup is no longer valid. The checksums are
 * made while it is read, so they fail with X4_EINVAL unless it has been read in order. */
int store_backup_read(struct store_backup *backup, uint64_t offset, void *to, size_t len,
                      size_t *got);
/* Call it before the store is closed, but not while the transaction is pending. */
void store_backup_end(struct store_backup **backup);
