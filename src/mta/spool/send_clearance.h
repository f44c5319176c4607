/* SPDX-License-Identifier: Apache-2.0 */
/* Before a queue item is sent, its row in the store must record that its transfer may have started;
 * the item is then "cleared". After a crash, the next hop cannot have any item that was not
 * cleared, so such items can safely be rerouted. Items are cleared in advance, at the queue's
 * sending rate, and the clearances are withdrawn if the queue stalls. */
#pragma once

#include "mta/queue/queue.h"

/* Stored as the `form` of an item that is not cleared. */
enum { MTA_FORM_UNOFFERED = 1 << 16 };

/* Returns the value for the member `form` of the item's stored history. */
int64_t mta_clearance_form(const struct mta_item *item);
/* Like mta_clearance_form(), for an item that is about to be queued. The item is cleared from the
 * start if the queue will send it immediately. */
int64_t mta_clearance_first_form(const struct mta *mta, const struct mta_queue *queue);
/* Returns true if the transfer of this ready, cached item may start. Otherwise the item is being
 * cleared, and mta_kick() is called for its queue afterwards. */
bool mta_clearance_obtain(struct mta *mta, struct mta_item *item);
/* Returns the queue's current sending rate, in items per second. */
unsigned mta_clearance_pace(const struct mta *mta, const struct mta_queue *queue);
/* Updates the sending rate after the next hop has confirmed an item. */
void mta_clearance_count_sent(const struct mta *mta, struct mta_queue *queue);
/* Withdraws some of the advance clearances, because the queue will not send anything soon. */
void mta_clearance_withdraw(struct mta *mta, struct mta_queue *queue);
/* Periodic maintenance of the queue's clearances. */
void mta_clearance_review(struct mta *mta, struct mta_queue *queue);
