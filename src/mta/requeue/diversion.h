/* SPDX-License-Identifier: Apache-2.0 */
/* What queues must know of each other while the items of one that fails take other routes. */
#pragma once

#include "mta/queue/queue.h"

bool mta_queue_keeps_order(const struct mta *mta, const struct mta_queue *q);
/* Has its last call failed, or is it paused and has routes by letters? */
bool mta_queue_is_diverted(const struct mta *mta, const struct mta_queue *q);
/* Lets mta_queue_reroute() walk the ready items of a queue whose connector fails. */
void mta_diversion_begin(struct mta *mta, struct mta_queue *q);
/* Finds out whether a connector that items would have taken works again. */
void mta_diversion_look_for_routes(struct mta *mta);
/* Has the peer of a failed queue called for some seconds, although the queue may be empty. */
void mta_diversion_need(const struct mta *mta, struct mta_queue *q);
/* The item has found no working route. If it is distress, the peers of failed ones are called. */
void mta_diversion_seek_route(struct mta *mta, const struct mta_item *item);
/* Must this ready item wait, because older ones may be on their way into its queue? The queue is
 * then kicked by mta_diversion_advanced(), which is an mta_done_fn for the MTA. */
bool mta_diversion_holds_back(const struct mta *mta, const struct mta_item *item);
void mta_diversion_advanced(void *ctx, int result);

/* These two are in reroute.c, and need a cached item. The first changes no route, so it may be
 * called during the item's transfer. */
bool mta_distress_has_alternate(struct mta *mta, struct mta_item *item);
void mta_distress_divert(struct mta *mta, struct mta_item *item, const char *reason);
