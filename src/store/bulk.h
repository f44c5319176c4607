/* SPDX-License-Identifier: Apache-2.0 */
/* Bulk transactions, which store the chunks of long contents. A database server writes those
 * slowly, so a store that several nodes share commits them on a connection of their own. Then
 * neither other mail nor the node's heartbeat (its sign of life) waits for them. */
#pragma once

#include "store/store.h"

/* As store_begin(), but only for the chunks and the partial of an object that has not been put. Any
 * store accepts such transactions. In a shared store they keep their order only among themselves,
 * so put the object only after they have ended. They fail if the node is fenced (taken for dead),
 * but do not renew its lease. */
struct store_txn *store_begin_bulk(struct store *store);
/* The octets of such transactions that have not ended, in a shared store. store_pending() leaves
 * them out. */
size_t store_bulk_pending(const struct store *store);
