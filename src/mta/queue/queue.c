/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/queue/queue.h"

#include "mta/queue/item_heap.h"
#include "mta/queue/lanes.h"
#include "mta/queue/oldest.h"
#include "mta/queue/ready.h"
#include "mta/queue/sequence.h"

#include <assert.h>
#include <stdlib.h>

enum { PRIORITY_NON_URGENT = 1, PRIORITY_URGENT = 2 }; /* X.411 8.2.1.1.1.8 */

enum mta_rank mta_rank_of(enum store_kind kind, int priority)
{
    if (kind == STORE_REPORT || kind == STORE_PROBE || priority == PRIORITY_URGENT)
        return MTA_RANK_URGENT;
    return priority == PRIORITY_NON_URGENT ? MTA_RANK_NON_URGENT : MTA_RANK_NORMAL;
}

void mta_queue_init(struct mta_queue *q)
{
    *q = (struct mta_queue){0};
    list_init(&q->link);
    list_init(&q->by_dn);
    for (int rank = 0; rank < MTA_RANKS; rank++) {
        list_init(&q->ready[rank]);
        buf_init(&q->marks[rank], MTA_MARKS_OCTETS);
    }
    buf_init(&q->marks[MTA_RANKS], MTA_MARKS_OCTETS);
    mta_heap_init(&q->unsorted, MTA_HEAP_UNSORTED);
    list_init(&q->waiting);
    list_init(&q->held);
    list_init(&q->taken);
}

/* NULL: this place has no counter. */
static size_t *count_of(struct mta_queue *q, enum mta_place place)
{
    return place == MTA_PLACE_READY     ? &q->ready_count
           : place == MTA_PLACE_WAITING ? &q->waiting_count
           : place == MTA_PLACE_HELD    ? &q->held_count
                                        : NULL;
}

static void place(struct mta_queue *q, struct mta_item *item, enum mta_place where)
{
    if (count_of(q, where))
        ++*count_of(q, where);
    item->is_behind = item->sequence && mta_sequence_first(item) != item;
    q->behind_count += where == MTA_PLACE_READY && item->is_behind;
    q->clearance.has_cleared |= where == MTA_PLACE_READY && !item->unoffered;
    item->place = (uint8_t)where;
    switch (where) {
    case MTA_PLACE_READY:
    case MTA_PLACE_WAITING: mta_ready_add(item); break;
    case MTA_PLACE_HELD: list_push_back(&q->held, &item->in_place); break;
    case MTA_PLACE_TAKEN: list_push_back(&q->taken, &item->in_place); break;
    case MTA_PLACE_NONE: break;
    }
    mta_oldest_add(item);
    if (q->lanes)
        mta_lanes_add(item);
}

struct mta_item *mta_queue_after(const struct mta_item *item)
{
    struct list *next = item->in_place.next;

    assert(item->place == MTA_PLACE_READY);
    for (int rank = item->rank; next == &item->queue->ready[rank];) {
        if (++rank == MTA_RANKS)
            return NULL;
        next = item->queue->ready[rank].next;
    }
    return LIST_ITEM(next, struct mta_item, in_place);
}

static void unplace(struct mta_item *item)
{
    if (item->queue->lanes)
        mta_lanes_remove(item);
    if (item->queue->rerouting.next == item)
        item->queue->rerouting.next = mta_queue_after(item);
    if (count_of(item->queue, item->place))
        --*count_of(item->queue, item->place);
    item->queue->behind_count -= item->place == MTA_PLACE_READY && item->is_behind;
    mta_oldest_remove(item);
    if (item->place == MTA_PLACE_READY || item->place == MTA_PLACE_WAITING)
        mta_ready_remove(item);
    else
        list_remove(&item->in_place);
    item->place = MTA_PLACE_NONE;
}

/* Returns true if the rerouting scan of a ready item's queue has already passed that item. */
static bool is_scanned(const struct mta_item *item)
{
    const struct mta_item *next = item->queue->rerouting.next;

    if (!next)
        return false;
    return item->rank != next->rank ? item->rank < next->rank : mta_ready_precedes(item, next);
}

/* Sorts an item again that has gained or lost the first place of its sequence; it may be NULL. A
 * rerouting scan must not miss the item when it moves forward. */
static void follow_sequence(struct mta_item *item)
{
    if (!item || item->place != MTA_PLACE_READY)
        return;

    struct mta_queue *q = item->queue;
    const bool awaits_scan = q->rerouting.next && !is_scanned(item);

    unplace(item);
    place(q, item, MTA_PLACE_READY);
    if (awaits_scan && (!q->rerouting.next || is_scanned(item)))
        q->rerouting.next = item;
    mta_kick(q);
}

/* An item that is only taken out for a decision stays as it was: in its sequence, or held. */
static void place_in_sequence(struct mta_queue *q, struct mta_item *item, enum mta_place where)
{
    if (where == MTA_PLACE_READY && item->passing == MTA_PASSING_ON_TRIAL)
        item->passing = MTA_PASSING_NEVER;
    if (where == MTA_PLACE_HELD)
        follow_sequence(mta_sequence_leave(item));
    else if (where != MTA_PLACE_TAKEN)
        follow_sequence(mta_sequence_join(item));
    place(q, item, where);
}

void mta_queue_put(struct mta_queue *q, struct mta_item *item, enum mta_place where)
{
    assert(item->place == MTA_PLACE_NONE && !item->heap_slot[MTA_HEAP_UNSORTED] && !item->sequence);
    item->queue = q;
    item->lane = MTA_LANE_UNSORTED;
    item->open_base = q->open_failures;
    if (item->order_ms < item->arrival_ms) /* It is stored only if it is later. */
        item->order_ms = item->arrival_ms;
    if (item->order_ms > q->all->last_order_ms)
        q->all->last_order_ms = item->order_ms;
    q->count++;
    q->octets += item->content_len;
    place_in_sequence(q, item, where);
}

void mta_queue_remove(struct mta_item *item)
{
    struct mta_queue *q = item->queue;

    assert(q->count > 0);
    unplace(item);
    follow_sequence(mta_sequence_leave(item));
    q->count--;
    q->octets -= item->content_len;
    item->queue = NULL;
}

void mta_queue_move(struct mta_item *item, enum mta_place where)
{
    assert(item->place != MTA_PLACE_NONE);
    if (where == MTA_PLACE_TAKEN && item->place != MTA_PLACE_TAKEN)
        item->taken_from = item->place;
    unplace(item);
    place_in_sequence(item->queue, item, where);
}

static void rejoin_sequence(struct mta_item *item)
{
    follow_sequence(mta_sequence_leave(item));
    follow_sequence(mta_sequence_join(item));
}

void mta_queue_set_rank(struct mta_item *item, enum mta_rank rank)
{
    const bool ready = item->place == MTA_PLACE_READY;

    assert(rank < MTA_RANKS);
    if (ready)
        unplace(item);
    item->rank = (uint8_t)rank;
    if (item->sequence)
        rejoin_sequence(item);
    if (ready)
        place(item->queue, item, MTA_PLACE_READY);
}

void mta_queue_set_passing(struct mta_item *item, enum mta_passing passing)
{
    assert(item->place == MTA_PLACE_WAITING);
    item->passing = (uint8_t)passing;
    rejoin_sequence(item);
}

void mta_queue_resequence(struct mta_queue *q)
{
    struct mta_table *all = &q->all->items;

    for (size_t i = 0; q->count && i < all->size; i++) {
        LIST_FOR(struct mta_item, item, &all->bucket[i], by_id) {
            const int place = item->place == MTA_PLACE_TAKEN ? item->taken_from : item->place;

            if (item->queue != q || place == MTA_PLACE_HELD)
                continue;
            rejoin_sequence(item);
            follow_sequence(item);
        }
    }
}

enum store_item_state mta_stored_state(enum mta_place where)
{
    return where == MTA_PLACE_HELD      ? STORE_HELD
           : where == MTA_PLACE_WAITING ? STORE_DEFERRED
                                        : STORE_READY;
}

struct mta_item *mta_queue_first(const struct mta_queue *q, enum mta_rank worst)
{
    for (int rank = 0; rank <= (int)worst; rank++) {
        if (!list_empty(&q->ready[rank]))
            return LIST_ITEM(q->ready[rank].next, struct mta_item, in_place);
    }
    return NULL;
}

struct mta_item *mta_queue_first_sendable(const struct mta_queue *q, enum mta_rank worst)
{
    for (int rank = 0; rank <= (int)worst; rank++) {
        struct mta_item *first;

        if (list_empty(&q->ready[rank]))
            continue;
        first = LIST_ITEM(q->ready[rank].next, struct mta_item, in_place);
        if (!first->is_behind)
            return first;
    }
    return NULL;
}

struct mta_item *mta_queue_distress(const struct mta_queue *q)
{
    struct mta_item *first = mta_queue_first(q, MTA_RANK_NON_URGENT);

    return first && first->is_distress ? first : NULL;
}

size_t mta_queue_wake(struct mta_queue *q, int64_t now_ms)
{
    size_t woken = 0;

    while (mta_queue_next(q) <= now_ms) {
        mta_queue_move(LIST_ITEM(q->waiting.next, struct mta_item, in_place), MTA_PLACE_READY);
        woken++;
    }
    return woken;
}

int mta_item_attempts(const struct mta_item *item)
{
    return item->attempts + (int)(item->queue->open_failures - item->open_base);
}

int64_t mta_queue_next(const struct mta_queue *q)
{
    if (list_empty(&q->waiting))
        return INT64_MAX;
    return LIST_ITEM(q->waiting.next, struct mta_item, in_place)->next_ms;
}

/* Neighbouring ids get neighbouring buckets, or loading a long queue would wait for memory. */
static struct list *bucket_of(const struct mta_table *t, int64_t id)
{
    const uint64_t block = ((uint64_t)id >> 10) * UINT64_C(0x9e3779b97f4a7c15);

    return &t->bucket[((block >> 32) + (uint64_t)id) & (t->size - 1)];
}

static struct list *new_buckets(size_t size)
{
    struct list *bucket = calloc(size, sizeof(*bucket));

    for (size_t i = 0; bucket && i < size; i++)
        list_init(&bucket[i]);
    return bucket;
}

int mta_table_init(struct mta_table *t)
{
    *t = (struct mta_table){.bucket = new_buckets(MTA_TABLE_MIN), .size = MTA_TABLE_MIN};
    return t->bucket ? X4_OK : X4_ENOMEM;
}

void mta_table_free(struct mta_table *t)
{
    free(t->bucket);
    *t = (struct mta_table){.size = 0};
}

/* Enlarges the table. Out of memory: it stays as it is, and is slower. */
static void grow(struct mta_table *t)
{
    struct mta_table bigger = {.size = t->size * 4, .count = t->count};

    assert((t->size & (t->size - 1)) == 0);
    bigger.bucket = new_buckets(bigger.size);
    if (!bigger.bucket)
        return;
    for (size_t i = 0; i < t->size; i++) {
        LIST_FOR_SAFE(struct mta_item, item, &t->bucket[i], by_id)
            list_move_back(bucket_of(&bigger, item->id), &item->by_id);
    }
    free(t->bucket);
    *t = bigger;
}

void mta_table_add(struct mta_table *t, struct mta_item *item)
{
    if (t->count >= t->size)
        grow(t);
    list_push_back(bucket_of(t, item->id), &item->by_id);
    t->count++;
}

void mta_table_remove(struct mta_table *t, struct mta_item *item)
{
    assert(t->count > 0);
    list_remove(&item->by_id);
    t->count--;
}

struct mta_item *mta_table_find(const struct mta_table *t, int64_t id)
{
    struct list *bucket = bucket_of(t, id);

    LIST_FOR(struct mta_item, item, bucket, by_id) {
        if (item->id == id)
            return item;
    }
    return NULL;
}

/* ---- ages ------------------------------------------------------------------------------------ */

void mta_ages_init(struct mta_ages *ages, int64_t now_ms)
{
    for (size_t i = 0; i < MTA_AGE_STEPS; i++)
        list_init(&ages->step[i]);
    list_init(&ages->due);
    list_init(&ages->soon);
    ages->present = now_ms / MTA_AGE_STEP_MS;
    ages->looked_at = now_ms;
}

void mta_ages_put(struct mta_ages *ages, struct mta_item *item, int64_t at_ms)
{
    const int64_t step = at_ms / MTA_AGE_STEP_MS;
    struct list *place = at_ms <= ages->looked_at ? &ages->due
                         : step <= ages->present  ? &ages->soon
                                                  : &ages->step[step % MTA_AGE_STEPS];

    list_move_back(place, &item->by_age);
}

struct mta_item *mta_ages_next(struct mta_ages *ages, int64_t now_ms)
{
    const int64_t step = now_ms / MTA_AGE_STEP_MS;

    if (now_ms != ages->looked_at)
        list_move_all(&ages->due, &ages->soon);
    if (step < ages->present || step > ages->present + MTA_AGE_STEPS) /* the clock was set */
        ages->present = step - MTA_AGE_STEPS;
    while (ages->present < step)
        list_move_all(&ages->due, &ages->step[++ages->present % MTA_AGE_STEPS]);
    ages->looked_at = now_ms;
    return list_empty(&ages->due) ? NULL : LIST_ITEM(ages->due.next, struct mta_item, by_age);
}
