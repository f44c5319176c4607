/* SPDX-License-Identifier: Apache-2.0 */
/* How full mailboxes are: see store_mailbox_is_full(). */
#pragma once

#include "store/engine.h"

/* The root of the store's tree of counted mailboxes. */
void **store_fills(struct store *store);
void fill_note_put(struct store_txn *txn, struct slice mailbox);
void fill_note_delete(struct store_txn *txn, int64_t delivery_id);
/* The transaction has ended, or gone to a shared store. It may be abandoned after its store was
 * closed. */
void fill_settle(struct store_txn *txn, bool stored);
void fill_close(struct store *store);
