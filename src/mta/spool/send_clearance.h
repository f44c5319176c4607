/* SPDX-License-Identifier: Apache-2.0 */
/* Before a queue item is sent, its row in the store must say that its transfer may have begun; the
 * item is then "cleared". So after a crash we know that the next hop cannot have any item that is
 * not cleared, and such items are free to take another route. Clearances are given in advance, at
 * the pace at which the queue sends, and are withdrawn if it stands still. */
#pragma once

#include "mta/queue/queue.h"

/* The row of an item that is not cleared has this in place of the form of its copy. An older
 * release reads it as "unknown". */
enum { MTA_FORM_UNOFFERED = 1 << 16 };

/* Returns the value for the member `form` of the item's stored history. */
int64_t mta_clearance_form(const struct mta_item *item);
/* Returns that value for an item that is about to enter the queue. The item is cleared from the
 * start if the queue will send it at once. */
int64_t mta_clearance_first_form(const struct mta *mta, const struct mta_queue *queue);
/* May a transfer of this ready and cached item begin? If not, the item is being cleared, and
 * mta_kick() is called for its queue afterwards. */
bool mta_clearance_obtain(struct mta *mta, struct mta_item *item);
/* How many items the queue sends in a second at present. */
unsigned mta_clearance_pace(const struct mta *mta, const struct mta_queue *queue);
/* Counts an item that the next hop has confirmed, for the pace. */
void mta_clearance_count_sent(const struct mta *mta, struct mta_queue *queue);
/* Takes back some of the clearances that were given in advance, because nothing of the queue will
 * be sent soon. */
void mta_clearance_withdraw(struct mta *mta, struct mta_queue *queue);
/* The queue's part of housekeeping. */
void mta_clearance_review(struct mta *mta, struct mta_queue *queue);
