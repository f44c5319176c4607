/* SPDX-License-Identifier: Apache-2.0 */
/* Coordinates the queues while the items of a failing connector are diverted to other routes. */
#pragma once

#include "mta/queue/queue.h"

/* Returns true if the link is down or on probation, or if the connector is paused and has AFTN
 * routes. */
bool mta_queue_is_diverted(const struct mta *mta, const struct mta_queue *q);
/* Starts a scan by mta_queue_reroute() of the ready items of a failing connector. */
void mta_diversion_begin(struct mta *mta, struct mta_queue *q);
/* Finds out whether a connector that items would have taken works again. */
void mta_diversion_look_for_routes(struct mta *mta);
/* Rescans all failing queues without waiting for their next failure. Call this only for a route
 * that has proved to work, and not for one that is merely assumed to work again. */
void mta_diversion_use_new_routes(struct mta *mta);
/* Lets a connector act on the state of its link. Unlike mta_kick(), this also works if all its mail
 * has been diverted. */
void mta_diversion_wake_connector(struct mta_queue *q);
/* Requests connection attempts to the peer of a failed queue for a few seconds, even if the queue
 * is empty. */
void mta_diversion_retry_peer(const struct mta *mta, struct mta_queue *q);
/* Called when an item has no working route. For a distress message, retries the failed
 * connectors. */
void mta_diversion_seek_route(struct mta *mta, const struct mta_item *item);
/* Returns true if this ready item must wait, because older items may be about to move into its
 * queue. mta_diversion_advanced(), an mta_done_fn whose context is the MTA, wakes the queue
 * later. */
bool mta_diversion_holds_back(const struct mta *mta, const struct mta_item *item);
/* Returns true if this node is still loading items that may be older than this one, because it has
 * acquired the queue or missed notifications. mta_diversion_holds_back() includes this test. */
bool mta_loading_holds_back(const struct mta_item *item);
void mta_diversion_advanced(void *ctx, int result);

/* These two are in reroute.c, and need a cached item. The first changes no route, so it may be
 * called during the item's transfer. */
bool mta_distress_has_alternate(struct mta *mta, struct mta_item *item);
void mta_distress_divert(struct mta *mta, struct mta_item *item, const char *reason);
