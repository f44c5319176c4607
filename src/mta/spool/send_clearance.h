/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the store know of which items the next hop cannot have a copy. */
#pragma once

#include "mta/queue/queue.h"

/* In the place of a form in an item's history. An older release reads it as "unknown". */
enum { MTA_FORM_UNOFFERED = 1 << 16 };

/* The form that the item's row is to have. */
int64_t mta_clearance_form(const struct mta_item *item);
/* The same for an item that is about to enter the queue. */
int64_t mta_clearance_first_form(const struct mta *mta, const struct mta_queue *queue);
/* May a transfer of this ready item, which is at hand, begin? If not, its queue is kicked later. */
bool mta_clearance_obtain(struct mta *mta, struct mta_item *item);
/* Items that the queue sends in a second at present. */
unsigned mta_clearance_pace(const struct mta *mta, const struct mta_queue *queue);
/* The next hop has confirmed an item of the queue. */
void mta_clearance_count_sent(const struct mta *mta, struct mta_queue *queue);
/* Nothing of the queue will be sent soon: takes back some of what was cleared in advance. */
void mta_clearance_withdraw(struct mta *mta, struct mta_queue *queue);
/* The queue's part of housekeeping. */
void mta_clearance_review(struct mta *mta, struct mta_queue *queue);
