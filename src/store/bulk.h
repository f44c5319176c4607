/* SPDX-License-Identifier: Apache-2.0 */
/* Transactions for the chunks of long contents. A database writes those slowly, so a shared store
 * commits them on a connection of their own, and neither other mail nor the node's heartbeat waits
 * for them. */
#pragma once

#include "store/store.h"

/* As store_begin(), but only for chunks and the partial of an object that has not been put. Any
 * store accepts it. In a shared one such transactions keep their order only among themselves, so
 * put the object when they have ended. They fail if the node is fenced, but do not renew its
 * lease. */
struct store_txn *store_begin_bulk(struct store *store);
/* The octets of such transactions that have not ended, in a shared store. store_pending() leaves
 * them out. */
size_t store_bulk_pending(const struct store *store);
