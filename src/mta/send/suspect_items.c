/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next item to send, so that a message that breaks associations does not block its
 * queue. An item whose transfers have repeatedly been interrupted is a suspect. All other items are
 * sent first, whatever their rank, until transfers have worked for a few seconds.
 *
 * If transfers keep failing, the peer is probably at fault, and reconnecting for further items is
 * pointless. There are three exceptions. A much shorter item is tried, because the others may have
 * been too long for the peer. An item that arrived after the last failure is tried. And every item
 * is tried once if the peer may merely be unable to decode extensions. With keep-order, such an
 * item is still a reason to reconnect, but it does not pass the other items that are no suspects.
 */
#include "mta/send/suspect_items.h"

#include "mta/core/clock.h"
#include "mta/queue/lanes.h"
#include "mta/requeue/diversion.h"

enum {
    WAIT_MS = 10 * 1000,   /* how long suspects wait after another item has got through */
    PEER_FAULT_BREAKS = 6, /* consecutive broken transfers that indicate a faulty peer */
    ASIDE_MS = 2000,       /* delay before a skipped item is considered again */
    TOGETHER_MS = 500,     /* associations that break within this time count as one */
    SCAN_MAX = 1024,       /* maximum ready items examined in the search for a non-suspect */
};

static bool suspects_wait(const struct mta *mta, const struct mta_queue *q)
{
    return q->suspects.count && mta_now(mta) < q->suspects.wait_until;
}

void mta_suspects_note_break(const struct mta *mta, struct mta_item *item)
{
    struct mta_suspects *b = &item->queue->suspects;

    if (!mta_item_is_suspect(item))
        item->breaks++;
    if (!suspects_wait(mta, item->queue))
        *b = (struct mta_suspects){.shortest = UINT64_MAX};
    b->count += !b->count || mta_now(mta) - b->broke_at >= TOGETHER_MS;
    b->broke_at = mta_now(mta);
    b->wait_until = INT64_MAX;
    if (item->content_len < b->shortest)
        b->shortest = item->content_len;
}

void mta_suspects_note_sent(const struct mta *mta, struct mta_queue *q)
{
    if (q->suspects.wait_until == INT64_MAX)
        q->suspects.wait_until = mta_now(mta) + WAIT_MS;
}

static bool deserves_first_attempt(const struct mta_queue *q, const struct mta_item *item)
{
    if (item->breaks)
        return false;
    return q->failed_transfers.may_be_encoding || item->arrival_ms > q->failed_transfers.last_ms;
}

/* Returns the first ready item that is not a suspect, and is either new or shorter than `below`
 * octets. Returns NULL if there is none. */
static struct mta_item *first_other(const struct mta_queue *q, enum mta_rank worst, uint64_t below)
{
    struct mta_item *item = mta_queue_first(q, worst);

    for (unsigned n = 0; item && item->rank <= worst && n < SCAN_MAX; n++) {
        const bool may_succeed = deserves_first_attempt(q, item) || item->content_len < below;

        if (!mta_item_is_suspect(item) && may_succeed)
            return item;
        item = mta_queue_after(item);
    }
    return NULL;
}

static struct mta_item *first_hopeful(const struct mta_queue *q, enum mta_rank worst)
{
    return first_other(
        q, worst, q->suspects.count < PEER_FAULT_BREAKS ? UINT64_MAX : q->suspects.shortest / 2);
}

struct mta_item *mta_out_next(const struct mta *mta, const struct mta_queue *q, enum mta_rank worst)
{
    struct mta_item *item = suspects_wait(mta, q) ? first_other(q, worst, UINT64_MAX) : NULL;
    struct mta_item *promising;

    if (q->lanes) /* A suspect holds up only its own lane. */
        return mta_lanes_next(q, worst);
    if (!item)
        return mta_queue_first(q, worst);
    if (item->is_distress || mta_queue_keeps_order(mta, q))
        return item;
    promising = first_hopeful(q, worst);
    return promising ? promising : item;
}

void mta_suspects_step_aside(struct mta *mta, const struct mta_item *item)
{
    struct mta_item *first;

    if (item->queue->lanes)
        return;
    while ((first = mta_queue_first(item->queue, MTA_RANK_NON_URGENT))->rank < item->rank) {
        first->next_ms = mta_retry_time(mta, ASIDE_MS);
        mta_queue_move(first, MTA_PLACE_WAITING);
        mta_housekeeping_by(mta, first->next_ms);
    }
}

bool mta_out_should_reconnect(const struct mta *mta, const struct mta_queue *q)
{
    return suspects_wait(mta, q) ? first_hopeful(q, MTA_RANK_NON_URGENT) != NULL
                                 : first_other(q, MTA_RANK_NON_URGENT, UINT64_MAX) != NULL;
}
