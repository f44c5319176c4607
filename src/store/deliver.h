/* SPDX-License-Identifier: Apache-2.0 */
/* Operations that add deliveries to mailboxes. The commit gives them their ids, and delivery->id is
 * ignored. An id that was drawn earlier could be overtaken by a higher one, and a client that reads
 * on after the last id it has seen would miss the delivery. */
#pragma once

#include "store/store.h"

/* The new id is above all that the mailbox has ever had. Unless quota is 0, the transaction fails
 * with X4_EEXIST if the mailbox has so many entries already. */
void store_deliver(struct store_txn *txn, const struct store_delivery *delivery, int64_t quota);
/* Adds a delivery that belongs to the one that store_deliver() has just added. Its id is that one's
 * plus 1, which is how it refers to it. */
void store_attach(struct store_txn *txn, const struct store_delivery *delivery);
/* For system mailboxes such as the archive. Ids grow with the time, but nodes do not wait for each
 * other to commit them in order. */
void store_deliver_unordered(struct store_txn *txn, const struct store_delivery *delivery);

/* Gives all deliveries of a mailbox to another. They keep their ids, and no quota applies. */
void store_move_deliveries(struct store_txn *txn, struct slice from, struct slice to);

/* An entry of a user's mailbox keeps in its member envelope which recipient of the object it is
 * for: the index in so many octets, the highest first. A report has none. */
enum { STORE_RECIPIENT_OCTETS = 4, STORE_NO_RECIPIENT = -1 };

static inline int64_t store_delivery_recipient(struct slice e)
{
    if (e.len != STORE_RECIPIENT_OCTETS)
        return STORE_NO_RECIPIENT;
    return (int64_t)e.p[0] << 24 | (int64_t)e.p[1] << 16 | (int64_t)e.p[2] << 8 | e.p[3];
}
