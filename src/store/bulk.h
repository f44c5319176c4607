/* SPDX-License-Identifier: Apache-2.0 */
/* Long contents on their way into a shared store, which is slow with them. They pass
 * beside all else, so that neither other mail nor the node's beat waits for them. */
#pragma once

#include "store/store.h"

/* Any store. As store_begin(), for nothing but chunks and the partial of an object that has not
 * been put. In a shared store such transactions keep their order only among themselves: so put the
 * object when they have ended. They are fenced, but do not renew the lease. */
struct store_txn *store_begin_bulk(struct store *store);
/* Octets of those that a shared store has in hand. store_pending() leaves them out. */
size_t store_bulk_pending(const struct store *store);
