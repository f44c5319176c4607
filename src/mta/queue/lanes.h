/* SPDX-License-Identifier: Apache-2.0 */
/* Divides the queue of a SWIM gateway into lanes, one for each of its targets. A lane sends one
 * item at a time, in order, and stops while its first item waits for a retry. Lanes do not wait for
 * each other.
 *
 * Lanes are only an index in memory. The items stay in the lists of the connector's queue, so they
 * are stored, listed, rerouted and expired like all others. routing/swim_targets.h finds the lane
 * of a recipient, and send/lane_sorter.h puts each item into its lane. */
#pragma once

#include "conf/directory/index/swim.h"
#include "mta/queue/queue.h"

enum {
    /* Every item starts here. It may be for any target, so no later item may pass it. */
    MTA_LANE_UNSORTED,
    MTA_LANE_GATEWAY, /* The gateway handles these items itself, for example reports. */
    MTA_LANE_MIXED,   /* These items are for several targets, and keep their place in all lanes. */
    /* A mixed item moves here when it is deferred. The working targets then have their copies, and
     * must not wait for the failing one. */
    MTA_LANE_MIXED_RETRY,
    MTA_LANE_FIRST_TARGET,
    MTA_LANES = MTA_LANE_FIRST_TARGET + CONF_SWIM_TARGETS_MAX
};

/* The items of one lane in one ready list. */
struct mta_lane_index {
    struct mta_item *first;
    size_t count;
};

struct mta_lanes {
    struct mta_lane_index ready[MTA_LANES][MTA_RANKS];

    struct mta *mta;
    const struct conf_object *gateway;
    const char *target[MTA_LANES]; /* the AMQP address of each lane, or NULL */
    int64_t edition_ms;            /* the start of the address tables by which items were sorted */
    struct mta_request *request;   /* for the envelopes of unsorted items */
};

/* queue.c calls these after an item has entered its place, and before it leaves it. */
void mta_lanes_add(struct mta_item *item);
void mta_lanes_remove(struct mta_item *item);

void mta_lanes_assign(struct mta_item *item, unsigned lane);
/* Makes all items unsorted. */
void mta_lanes_reset(struct mta_queue *q);
/* Returns MTA_LANE_GATEWAY if the AMQP address is NULL or not a target. */
uint8_t mta_lane_of_target(const struct mta_lanes *lanes, const char *target);
/* Returns the first ready item of a lane, or NULL. */
struct mta_item *mta_lane_first(const struct mta_queue *q, unsigned lane);
/* Like mta_queue_after(), but skips the items of other lanes. This is only for working ahead,
 * because it also returns NULL if the next item is far away. */
struct mta_item *mta_lane_after(const struct mta_item *item);
/* Returns the item of at least that urgency whose transfer may begin now, or NULL. */
struct mta_item *mta_lanes_next(const struct mta_queue *q, enum mta_rank worst);

/* The items in a target's lane, except for those on hold. */
struct mta_lane_backlog {
    size_t count;
    const struct mta_item *failed; /* the first in sending order that has failed, or NULL */
};
struct mta_lane_backlog mta_lane_backlog(const struct mta_queue *q, const char *target);
