/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a restore from reviving the mail API tokens that were revoked after the backup. The same
 * is done for PostgreSQL in dist/backup/postgresql.bash. */
#pragma once

#include "store/store.h"

/* Adds to the transaction the revocations of every SQLite store that x400-backup has set aside in
 * this directory. An interrupted restore may have left several. Warns of any that is unreadable. */
void revocations_carry_over(const char *directory, struct store_txn *txn);
