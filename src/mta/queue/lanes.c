/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps track of the first item of each lane, and chooses among these items (lanes.h). */
#include "mta/queue/lanes.h"

#include "mta/queue/ready.h"

enum { SKIPPED_MAX = 256 }; /* items of other lanes that mta_lane_after() passes */

/* ---- the index ------------------------------------------------------------------------------- */

static struct mta_lane_index *index_of(const struct mta_item *item)
{
    return &item->queue->lanes->ready[item->lane][item->rank];
}

void mta_lanes_add(struct mta_item *item)
{
    struct mta_lane_index *index = index_of(item);

    if (item->place != MTA_PLACE_READY)
        return;
    index->count++;
    if (!index->first || mta_ready_precedes(item, index->first))
        index->first = item;
}

void mta_lanes_remove(struct mta_item *item)
{
    struct mta_lane_index *index = index_of(item);

    /* The item may have held up its lane, or another lane may now need an association. */
    mta_kick(item->queue);
    if (item->place != MTA_PLACE_READY)
        return;
    if (--index->count == 0)
        index->first = NULL;
    while (index->first && (index->first == item || index->first->lane != item->lane))
        index->first = mta_queue_after(index->first);
}

void mta_lanes_assign(struct mta_item *item, unsigned lane)
{
    mta_lanes_remove(item);
    item->lane = (uint8_t)lane;
    mta_lanes_add(item);
}

static void reset_list(struct list *items)
{
    LIST_FOR(struct mta_item, item, items, in_place) {
        item->lane = MTA_LANE_UNSORTED;
        mta_lanes_add(item);
    }
}

void mta_lanes_reset(struct mta_queue *q)
{
    memset(q->lanes->ready, 0, sizeof(q->lanes->ready));
    for (int rank = 0; rank < MTA_RANKS; rank++)
        reset_list(&q->ready[rank]);
    reset_list(&q->waiting);
    reset_list(&q->held);
    reset_list(&q->taken);
}

struct mta_item *mta_lane_first(const struct mta_queue *q, unsigned lane)
{
    for (int rank = 0; rank < MTA_RANKS; rank++) {
        if (q->lanes->ready[lane][rank].first)
            return q->lanes->ready[lane][rank].first;
    }
    return NULL;
}

struct mta_item *mta_lane_after(const struct mta_item *item)
{
    struct mta_item *next = mta_queue_after(item);

    for (unsigned skipped = 0; next && next->lane != item->lane; skipped++)
        next = skipped < SKIPPED_MAX ? mta_queue_after(next) : NULL;
    return next;
}

/* ---- the choice ------------------------------------------------------------------------------ */

static bool is_more_urgent(const struct mta_item *a, const struct mta_item *b)
{
    if (a->rank != b->rank)
        return a->rank < b->rank;
    return a->is_distress && !b->is_distress;
}

static bool goes_before(const struct mta_item *a, const struct mta_item *b)
{
    return a->rank != b->rank ? a->rank < b->rank : mta_ready_precedes(a, b);
}

/* A target takes one message at a time, so not even a more urgent item could pass a transfer. */
static bool is_held_up_in_lane(const struct mta_item *item)
{
    LIST_FOR(const struct mta_item, taken, &item->queue->taken, in_place) {
        if (taken->lane == item->lane)
            return true;
    }
    LIST_FOR(const struct mta_item, waiting, &item->queue->waiting, in_place) {
        const bool may_share_lane =
            waiting->lane == item->lane || waiting->lane == MTA_LANE_UNSORTED;

        if (may_share_lane && !is_more_urgent(item, waiting))
            return true;
    }
    return false;
}

/* A mixed item keeps its place among all lanes until a transfer fails. By then the working targets
 * have got their copies, and must not wait for the failing one. */
static bool must_follow(const struct mta_item *item, const struct mta_item *taken)
{
    if (is_more_urgent(item, taken))
        return false;
    if (taken->lane == MTA_LANE_UNSORTED)
        return true;
    if (item->failures || taken->failures)
        return false;
    return item->lane == MTA_LANE_MIXED || taken->lane == MTA_LANE_MIXED;
}

struct mta_item *mta_lanes_next(const struct mta_queue *q, enum mta_rank worst)
{
    struct mta_item *next = mta_lane_first(q, MTA_LANE_UNSORTED);

    for (unsigned lane = MTA_LANE_UNSORTED + 1; lane < MTA_LANES; lane++) {
        struct mta_item *first = mta_lane_first(q, lane);

        if (first && (!next || goes_before(first, next)) && !is_held_up_in_lane(first))
            next = first;
    }
    if (!next || next->lane == MTA_LANE_UNSORTED || next->rank > worst)
        return NULL;
    LIST_FOR(const struct mta_item, taken, &q->taken, in_place) {
        if (must_follow(next, taken))
            return NULL;
    }
    return next;
}
