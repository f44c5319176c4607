/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the connector for each recipient that does not end here (routes.h, the file to read
 * first), makes sure that the route is not part of a loop which the trace hides (hidden_loops.h,
 * resubmission_loops.h), and makes the queue items.
 *
 * Routing fails no recipient and delivers nothing: it says why there is no route, and the caller
 * decides what follows. Recipients that go the same way are collected in a group, and each group
 * becomes one item in the transaction of the decision. Everything runs on the event loop, except
 * for the fetches of former_holder.h. */
#pragma once

#include "mta/routing/routes.h"
#include "mta/work/work.h"

/* Adds the recipient to the group for the route's queue. For a report, recipient is 0. */
void mta_enqueue_recipient(struct mta_work *work, const struct mta_route *route,
                           uint32_t recipient);
/* The recipient stays in the queue of the item being processed. */
void mta_enqueue_staying(struct mta_work *work, uint32_t recipient);
/* Makes one item for each group of recipients. */
void mta_enqueue_groups(struct mta_work *work);
/* Replaces the item by one with the same recipients, and the history as it is now. */
void mta_enqueue_again(struct mta_work *w);
/* Makes one new item; one that stays in its queue keeps its attempts. NULL: out of memory. */
struct mta_item *mta_enqueue_item(struct mta_work *work, struct mta_queue *queue,
                                  struct slice recipients);
/* Writes the row of a new item again after it has been changed. */
void mta_enqueue_put_item(struct mta_work *work, const struct mta_item *item,
                          struct slice recipients, const char *reason);
