/* SPDX-License-Identifier: Apache-2.0 */
/* Hands out the next item of a queue to its connector, and fetches the rows of those behind it in
 * advance. A queue asks for about as many items as it sends in two seconds, and asks again long
 * before these are used up. So a distant database does not slow a backlog down, and a slow queue
 * keeps little in memory. */
#include "base/units.h"
#include "mta/convert/content.h"
#include "mta/queue/lanes.h"
#include "mta/send/send.h"
#include "mta/spool/send_clearance.h"

enum {
    AHEAD_AT_LEAST = 4,
    TAKES_PER_REQUEST = 16,
};

static void fail(struct mta_queue *q)
{
    q->prefetch.has_failed = true;
    mta_housekeeping_by(q->prefetch.mta, mta_wall(q->prefetch.mta) + SECOND_MS);
}

static void fetched_for_sending(void *ctx, int result, size_t count)
{
    struct mta_queue *q = ctx;

    q->pending_io--;
    mta_request_let_linger(q->prefetch.mta, count);
    if (!result)
        mta_kick(q);
    else if (result != X4_ESTATE &&
             !mta_is_stalled(q->prefetch.mta)) /* the end of a stall wakes the queue anyway */
        fail(q);
}

void mta_prefetch_review(struct mta_queue *q)
{
    if (!q->prefetch.has_failed)
        return;
    q->prefetch.has_failed = false;
    mta_kick(q);
}

/* Requests the rows that are missing for this ready item and those behind it. */
static void prefetch(struct mta *mta, struct mta_item *item)
{
    struct mta_queue *q = item->queue;
    const size_t ahead =
        mta_row_cache_is_full(mta) ? 1 : AHEAD_AT_LEAST + 2 * (size_t)mta_clearance_pace(mta, q);
    int64_t ids[MTA_REQUEST_MAX];
    struct mta_items_wanted wanted = {ids, 0, .with_content = true, .done = fetched_for_sending,
                                      .ctx = q};

    if (q->prefetch.request || q->prefetch.has_failed)
        return;
    for (size_t n = 0; item && n < ahead && n < MTA_REQUEST_MAX; n++, item = mta_lane_after(item)) {
        if (!mta_item_is_cached(item))
            ids[wanted.count++] = item->id;
    }
    if (!wanted.count)
        return;
    q->prefetch.mta = mta;
    if (mta_request_items(mta, &wanted, &q->prefetch.request))
        fail(q);
    else
        q->pending_io++;
}

bool mta_out_prefetch(struct mta *mta, struct mta_item *item)
{
    if (!mta_item_is_cached(item)) {
        prefetch(mta, item);
        return false;
    }
    /* Keep the rows cached, because whoever uses them now may be done before the item is taken. */
    mta_item_linger(item);
    if (++item->queue->prefetch.takes % TAKES_PER_REQUEST == 0)
        prefetch(mta, item);
    return true;
}

struct mta_item *mta_out_take(struct mta *mta, struct mta_item *item)
{
    if (!item || item->queue->awaits_returning || mta_is_stalled(mta) ||
        mta_content_is_busy(item->content) || !mta_out_prefetch(mta, item) ||
        !mta_clearance_obtain(mta, item))
        return NULL;
    mta_suspects_step_aside(mta, item);
    mta_queue_move(item, MTA_PLACE_TAKEN);
    return item;
}

bool mta_out_is_blocked(const struct mta *mta, const struct mta_queue *queue, enum mta_rank worst)
{
    const bool has_fault = queue->clearance.cannot_clear || queue->prefetch.has_failed;
    const struct mta_item *item = has_fault ? mta_out_next(mta, queue, worst) : NULL;

    if (!item)
        return false;
    if (queue->clearance.cannot_clear && item->unoffered)
        return true;
    return queue->prefetch.has_failed && !mta_item_is_cached(item);
}

bool mta_out_is_preparing(const struct mta_queue *queue)
{
    const struct mta_item *item = mta_queue_first_sendable(queue, MTA_RANK_NON_URGENT);

    if (queue->lanes && queue->lanes->request)
        return true;
    return queue->awaits_returning || queue->clearance.clearing || queue->prefetch.request ||
           (item && mta_content_is_busy(item->content));
}
