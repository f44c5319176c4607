/* SPDX-License-Identifier: Apache-2.0 */
/* Before old items are sent or processed in a batch, they are read from the disk by another thread
 * so that the event loop does not wait for it. */
#include "mta/content.h"
#include "mta/offers.h"

static void prefetched(void *ctx)
{
    struct mta_queue *queue = ctx;

    queue->reading = false;
    queue->coming--;
    mta_kick(queue);
}

static void prefetched_for_batch(void *ctx)
{
    struct mta *mta = ctx;

    mta->batch_reading = false;
    mta->io->ops->timer_set(mta->batch, 0);
}

static struct mta_item *next_due(const struct mta *mta, const struct mta_item *item)
{
    return item->by_age.next == &mta->ages.due
               ? NULL
               : LIST_ITEM(item->by_age.next, struct mta_item, by_age);
}

/* Lets another thread read the item and those behind it. False: there is nothing to wait for. */
static bool prefetch(struct mta *mta, struct mta_item *item, enum mta_purpose purpose, bool expired)
{
    struct store_prefetch batch;

    if (store_is_recent(mta->store, item->object_id) || item->fetched[purpose] == mta->period) {
        item->fetched[purpose] = 0; /* much may be read before the next use */
        return false;
    }
    if (purpose == MTA_FOR_SENDING)
        batch = (struct store_prefetch){.content = true, .done = prefetched, .ctx = item->queue};
    else
        batch = (struct store_prefetch){.content = !expired && item->queue == mta->deferred &&
                                                   !mta->cluster,
                                        .done = prefetched_for_batch,
                                        .ctx = mta};
    while (item && batch.count < STORE_PREFETCH_MAX) {
        item->fetched[purpose] = mta->period;
        batch.pairs[batch.count].item_id = item->id;
        batch.pairs[batch.count++].object_id = item->object_id;
        item = expired ? next_due(mta, item) : mta_queue_after(item);
    }
    return store_prefetch(mta->store, &batch);
}

bool mta_batch_must_wait(struct mta *mta, struct mta_item *item, bool expired)
{
    mta->batch_reading = mta->batch_reading || prefetch(mta, item, MTA_FOR_BATCH, expired);
    return mta->batch_reading;
}

struct mta_item *mta_out_take(struct mta *mta, struct mta_queue *queue, enum mta_rank worst)
{
    return mta_out_take_chosen(mta, mta_out_next(mta, queue, worst));
}

struct mta_item *mta_out_take_chosen(struct mta *mta, struct mta_item *item)
{
    struct mta_queue *queue = item ? item->queue : NULL;

    if (!queue || queue->reading || mta->stalled || mta_content_is_busy(item->content))
        return NULL;
    queue->reading = prefetch(mta, item, MTA_FOR_SENDING, false);
    queue->coming += queue->reading;
    if (queue->reading)
        return NULL;
    if (!mta_offer_is_cleared(mta, item)) {
        item->fetched[MTA_FOR_SENDING] = mta->period; /* it need not be read again */
        return NULL;
    }
    mta_breakers_step_aside(mta, item);
    mta_queue_move(item, MTA_PLACE_TAKEN);
    return item;
}

bool mta_out_is_blocked(const struct mta *mta, const struct mta_queue *queue, enum mta_rank worst)
{
    const struct mta_item *item =
        queue->offers.cannot_clear ? mta_out_next(mta, queue, worst) : NULL;

    return item && item->unoffered;
}

bool mta_out_is_preparing(const struct mta_queue *queue)
{
    const struct mta_item *item = mta_queue_first(queue, MTA_RANK_NON_URGENT);

    return queue->offers.clearing || (item && mta_content_is_busy(item->content));
}
