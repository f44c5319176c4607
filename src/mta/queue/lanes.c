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

static void add_to_index(struct mta_item *item)
{
    struct mta_lane_index *index = index_of(item);

    if (item->place != MTA_PLACE_READY)
        return;
    index->count++;
    if (!index->first || mta_ready_precedes(item, index->first))
        index->first = item;
}

void mta_lanes_add(struct mta_item *item)
{
    const bool is_mixed = item->lane == MTA_LANE_MIXED || item->lane == MTA_LANE_MIXED_RETRY;

    if (is_mixed && item->place == MTA_PLACE_WAITING && item->failures)
        item->lane = MTA_LANE_MIXED_RETRY;
    if (is_mixed && item->place == MTA_PLACE_READY && !item->in_doubt)
        item->lane = MTA_LANE_UNSORTED; /* The sorter tries again to split it. */
    add_to_index(item);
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
    add_to_index(item);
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

uint8_t mta_lane_of_target(const struct mta_lanes *lanes, const char *target)
{
    for (unsigned lane = MTA_LANE_FIRST_TARGET; target && lane < MTA_LANES; lane++) {
        if (lanes->target[lane] && strcmp(lanes->target[lane], target) == 0)
            return (uint8_t)lane;
    }
    return MTA_LANE_GATEWAY;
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

static bool is_older(const struct mta_item *a, const struct mta_item *b)
{
    return a->order_ms != b->order_ms ? a->order_ms < b->order_ms : a->id < b->id;
}

/* A distress message that keeps failing may itself be at fault, and must not block later ones. They
 * are tried only directly after one of its failures. If the target is merely full, they then fail
 * too, and the oldest message is the first to find that it has room again. */
static bool may_pass(const struct mta_item *item, const struct mta_item *waiting)
{
    const int64_t failed_ms = waiting->next_ms - MTA_DISTRESS_RETRY_MS;
    const bool was_ready_then = item->arrival_ms <= failed_ms && item->next_ms <= failed_ms;

    if (!item->is_distress || !waiting->is_distress)
        return is_more_urgent(item, waiting);
    if (is_more_urgent(item, waiting) || is_older(item, waiting))
        return true;
    if (!waiting->failures) /* It waits much longer, after a fault of the store. */
        return true;
    return waiting->failures >= MTA_FAILURES_TO_TELL && was_ready_then;
}

static bool may_be_for_any_target(const struct mta_item *item)
{
    return item->lane == MTA_LANE_UNSORTED || item->lane == MTA_LANE_MIXED;
}

/* A target takes one message at a time, so not even a more urgent item could pass a transfer. */
static bool is_held_up_in_lane(const struct mta_item *item)
{
    LIST_FOR(const struct mta_item, taken, &item->queue->taken, in_place) {
        if (taken->lane == item->lane)
            return true;
    }
    LIST_FOR(const struct mta_item, waiting, &item->queue->waiting, in_place) {
        const bool may_share_lane = waiting->lane == item->lane || may_be_for_any_target(waiting);

        if (may_share_lane && !may_pass(item, waiting))
            return true;
    }
    return false;
}

/* A mixed item does not wait for a retry at a failing target, because all lanes would wait too. */
static bool must_follow(const struct mta_item *item, const struct mta_item *taken)
{
    if (is_more_urgent(item, taken))
        return false;
    if (may_be_for_any_target(taken))
        return true;
    return item->lane == MTA_LANE_MIXED && !taken->failures;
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

/* ---- for alerts ------------------------------------------------------------------------------ */

static void note_if_failed(struct mta_lane_backlog *backlog, const struct mta_item *item)
{
    const struct mta_item *known = backlog->failed;

    if (!item || !item->failures)
        return;
    if (known && is_more_urgent(known, item))
        return;
    if (!known || is_more_urgent(item, known) || is_older(item, known))
        backlog->failed = item;
}

static void add_to_backlog(struct mta_lane_backlog *backlog, const struct list *items,
                           unsigned lane)
{
    LIST_FOR(const struct mta_item, item, items, in_place) {
        if (item->lane != lane)
            continue;
        backlog->count++;
        note_if_failed(backlog, item);
    }
}

struct mta_lane_backlog mta_lane_backlog(const struct mta_queue *q, const char *target)
{
    const unsigned lane = mta_lane_of_target(q->lanes, target);
    struct mta_lane_backlog backlog = {0};

    if (lane == MTA_LANE_GATEWAY)
        return backlog;
    for (int rank = 0; rank < MTA_RANKS; rank++) {
        backlog.count += q->lanes->ready[lane][rank].count;
        note_if_failed(&backlog, q->lanes->ready[lane][rank].first);
    }
    add_to_backlog(&backlog, &q->waiting, lane);
    add_to_backlog(&backlog, &q->taken, lane);
    return backlog;
}
