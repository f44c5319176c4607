/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the connector for each non-local recipient (routes.h, the file to read first), and
 * creates the queue items.
 *
 * Routing never fails or delivers a recipient: it reports why there is no route, and the caller
 * decides what to do. Recipients with the same route are grouped, and each group becomes one item
 * in the decision's transaction. Everything runs on the event loop, except for the fetches in
 * former_holder.h. */
#pragma once

#include "mta/routing/routes.h"
#include "mta/work/work.h"

/* Adds the recipient to the group for the route's queue. For a report, recipient is 0. */
void mta_enqueue_recipient(struct mta_work *work, const struct mta_route *route,
                           uint32_t recipient);
/* Keeps the recipient in the queue of the item being processed. */
void mta_enqueue_staying(struct mta_work *work, uint32_t recipient);
/* Creates one item for each group of recipients, or for each of its lanes. */
void mta_enqueue_groups(struct mta_work *work);
/* Replaces the item by a new item with the same recipients and the updated history. */
void mta_enqueue_again(struct mta_work *w);
/* Creates an item. If it replaces an item in the same queue, it inherits the attempt counts.
 * Returns NULL if out of memory. */
struct mta_item *mta_enqueue_item(struct mta_work *work, struct mta_queue *queue,
                                  struct slice recipients);
/* Writes the row of a new item again after it has been changed. */
void mta_enqueue_put_item(struct mta_work *work, const struct mta_item *item,
                          struct slice recipients, const char *reason);
