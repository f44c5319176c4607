/* SPDX-License-Identifier: Apache-2.0 */
/* New deliveries. They get their ids at the commit, and delivery->id is ignored: an id that was
 * drawn before could be overtaken, and who reads on after the last one seen would miss it. */
#pragma once

#include "store/store.h"

/* Its id is above all that the mailbox has ever had. Unless quota is 0, the transaction fails with
 * X4_EEXIST if the mailbox has so many entries already. */
void store_deliver(struct store_txn *txn, const struct store_delivery *delivery, int64_t quota);
/* Right after store_deliver(): its id is that one's plus 1, which is how it can refer to it. */
void store_attach(struct store_txn *txn, const struct store_delivery *delivery);
/* Ids follow the time, but nodes do not wait for each other to commit them in order. */
void store_deliver_unordered(struct store_txn *txn, const struct store_delivery *delivery);

/* Gives all deliveries of a mailbox to another. They keep their ids, and no quota applies. */
void store_move_deliveries(struct store_txn *txn, struct slice from, struct slice to);
