/* SPDX-License-Identifier: Apache-2.0 */
/* Operations that add deliveries to mailboxes, or move them to another mailbox. A delivery can be
 * refused by the mailbox's quota, and its entry says which recipient of the message it is for. The
 * commit gives new deliveries their ids, and delivery->id is ignored. If the id were chosen before,
 * a delivery with a higher id could be committed first, and a client that continues after the last
 * id it has seen would miss the other one. */
#pragma once

#include "store/totals.h"

/* Adds a delivery whose id is higher than any previous id in the mailbox. If the mailbox is
 * already full by that quota, the transaction fails with X4_EEXIST. */
void store_deliver(struct store_txn *txn, const struct store_delivery *delivery,
                   struct store_quota quota);
/* Adds a delivery that belongs to the one that store_deliver() has just added. The only link
 * between the two is that this one gets the next id. */
void store_attach(struct store_txn *txn, const struct store_delivery *delivery);
/* For system mailboxes such as the archive. Ids grow with the time, but nodes do not wait for each
 * other to commit them in order. */
void store_deliver_unordered(struct store_txn *txn, const struct store_delivery *delivery);

/* Moves all deliveries of a mailbox to another. They keep their ids, and no quota applies. They
 * lose their sequence numbers (numbered.h). */
void store_move_deliveries(struct store_txn *txn, struct slice from, struct slice to);

/* In an entry of a user's mailbox, the member `envelope` says which recipient of the object the
 * entry is for. It holds the recipient's index as a big-endian number of this many octets. The
 * entry of a report has no index. */
enum { STORE_RECIPIENT_OCTETS = 4, STORE_NO_RECIPIENT = -1 };

static inline int64_t store_delivery_recipient(struct slice e)
{
    if (e.len != STORE_RECIPIENT_OCTETS)
        return STORE_NO_RECIPIENT;
    return (int64_t)e.p[0] << 24 | (int64_t)e.p[1] << 16 | (int64_t)e.p[2] << 8 | e.p[3];
}
