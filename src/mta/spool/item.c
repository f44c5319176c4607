/* SPDX-License-Identifier: Apache-2.0 */
/* The life of a queue item in memory: how it is made from its row in the store, enters its queue,
 * is put back for a later try after a temporary error, and is dropped and freed. */
#include "mta/config/next_hop.h"
#include "mta/core/clock.h"
#include "mta/core/state.h"
#include "mta/spool/spool.h"

#include <assert.h>
#include <stdlib.h>

struct mta_item *mta_item_new(int64_t id, int64_t object_id)
{
    struct mta_item *item = calloc(1, sizeof(*item));

    if (!item)
        return NULL;
    list_init(&item->in_place);
    list_init(&item->by_id);
    list_init(&item->by_age);
    item->id = id;
    item->object_id = object_id;
    return item;
}

/* A retry that is further away than the connector's interval may have been scheduled while the
 * clock was ahead. It would also delay the rest of the item's sequence. */
static bool is_retry_too_late(const struct mta *mta, const struct mta_queue *queue, int64_t next_ms)
{
    struct mta_next_hop hop;

    if (!next_ms || next_ms <= mta_wall(mta))
        return false;
    return !mta_describe_next_hop(mta, queue->dn, &hop) || next_ms > mta_wall(mta) + hop.retry_ms;
}

struct mta_item *mta_item_load(struct mta *mta, struct mta_queue *queue,
                               const struct store_queued *row)
{
    struct mta_item *item = mta_item_new(row->item.id, row->item.object_id);
    int64_t counted_from_ms;

    if (!item)
        return NULL;
    item->arrival_ms = row->object.arrival_ms;
    item->next_ms = row->item.next_ms;
    if (queue != mta->deferred && is_retry_too_late(mta, queue, item->next_ms))
        item->next_ms = mta_wall(mta);
    item->expires_ms = row->item.expires_ms;
    item->content_len = row->object.content_len;
    item->attempts = row->item.attempts;
    item->kind = (uint8_t)row->object.kind;
    item->rank = (uint8_t)mta_rank_of(row->object.kind, row->object.priority);
    item->too_long_at_start = queue->limit_at_start && item->content_len > queue->limit_at_start;
    counted_from_ms = mta_recipients_restore(row->item.recipients, item);
    /* it may have been in transfer when the last run ended */
    item->in_doubt = (!item->unoffered || mta_is_restored(mta, item->arrival_ms)) &&
                     queue != mta->deferred && queue != mta->quarantine;
    if (!mta->cluster && row->item.state == STORE_READY) /* rows come by id, not by arrival */
        item->turn_ms = MTA_TURN_OF_ARRIVAL;
    mta_item_add(mta, item, queue,
                 row->item.state == STORE_HELD       ? MTA_PLACE_HELD
                 : row->item.state == STORE_DEFERRED ? MTA_PLACE_WAITING
                                                     : MTA_PLACE_READY);
    item->open_base -= mta_failed_opens_since(queue, counted_from_ms);
    return item;
}

void mta_queue_note_limit(const struct mta *mta, struct mta_queue *queue)
{
    struct mta_next_hop hop;

    if (*queue->dn == '/' && mta_describe_next_hop(mta, queue->dn, &hop))
        queue->limit_at_start = hop.size_limit;
}

void mta_item_add(struct mta *mta, struct mta_item *item, struct mta_queue *queue,
                  enum mta_place place)
{
    mta_table_add(&mta->queues->items, item);
    queue->ownership.ceiling++;
    mta_ages_put(&mta->queues->ages, item, item->expires_ms);
    mta_queue_put(queue, item, place);
}

void mta_item_retry_later(struct mta *mta, struct mta_item *item)
{
    const int64_t later = mta_retry_time(mta, MTA_REPAIR_MS);
    const bool awaits_deferred_time =
        item->queue == mta->deferred && item->taken_from == MTA_PLACE_WAITING;

    assert(item->place == MTA_PLACE_TAKEN);
    if (mta->node.is_stalled) { /* nothing is taken until the store answers */
        mta_queue_move(item, (enum mta_place)item->taken_from);
        return;
    }
    if (item->expires_ms < later)
        item->expires_ms = later; /* in memory only */
    if (item->taken_from == MTA_PLACE_HELD) {
        mta_queue_move(item, MTA_PLACE_HELD);
        return;
    }
    /* A failed command must not bring a deferred delivery forward. */
    if (!awaits_deferred_time || item->next_ms < later)
        item->next_ms = later;
    mta_queue_move(item, MTA_PLACE_WAITING);
    mta_housekeeping_by(mta, later);
}

static const struct mta_content_ops *content_ops(const struct mta_item *item)
{
    return (const void *)item->content;
}

void mta_item_free(struct mta_item *item)
{
    if (item->content)
        content_ops(item)->free(&item->content);
    mta_item_forget_rows(item);
    free(item);
}

void mta_item_drop(struct mta *mta, struct mta_item **item)
{
    struct mta_queue *queue = (*item)->queue;
    const bool held_up_others = (*item)->content && content_ops(*item)->is_busy((*item)->content);

    list_remove(&(*item)->by_age);
    mta_queue_remove(*item);
    mta_table_remove(&mta->queues->items, *item);
    if (mta->node.ops->item_dropped)
        mta->node.ops->item_dropped(mta, (*item)->id);
    mta_item_free(*item);
    *item = NULL;
    if (held_up_others)
        mta_kick(queue);
}

void mta_free_items(struct list *items)
{
    LIST_FOR_SAFE(struct mta_item, item, items, in_place) {
        list_remove(&item->in_place);
        mta_item_free(item);
    }
}

void mta_spool_free(struct mta *mta)
{
    mta_row_cache_free(mta);
    mta_envelope_cache_forget(&mta->spool->envelopes, INT64_MAX);
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        for (int rank = 0; rank < MTA_RANKS; rank++)
            mta_free_items(&q->ready[rank]);
        mta_free_items(&q->waiting);
        mta_free_items(&q->held);
        mta_free_items(&q->taken);
    }
}
