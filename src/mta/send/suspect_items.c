/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next item to send, so that a message that breaks associations does not block its
 * queue. An item whose transfers have repeatedly been interrupted is a suspect. All other items are
 * sent first, whatever their rank, until transfers have worked for a few seconds.
 *
 * If transfers keep failing, the peer is probably at fault, and reconnecting for further items is
 * pointless. There are three exceptions. A much shorter item is tried, because the others may have
 * been too long for the peer. An item that arrived after the last failure is tried. And every item
 * is tried once if the peer may merely be unable to decode extensions. An item that is behind in
 * its sequence is never chosen, but is still a reason to reconnect.
 */
#include "mta/send/suspect_items.h"

#include "mta/core/clock.h"
#include "mta/queue/lanes.h"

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
static struct mta_item *first_other(const struct mta_queue *q, enum mta_rank worst, uint64_t below,
                                    bool must_be_sendable)
{
    unsigned examined = 0;

    for (int rank = 0; rank <= (int)worst; rank++) {
        LIST_FOR(struct mta_item, item, &q->ready[rank], in_place) {
            const bool may_succeed = deserves_first_attempt(q, item) || item->content_len < below;

            if ((item->is_behind && must_be_sendable) || examined++ >= SCAN_MAX)
                break;
            if (!mta_item_is_suspect(item) && may_succeed)
                return item;
        }
    }
    return NULL;
}

/* An item that is shorter than this may get through although the last transfers have broken. */
static uint64_t hopeful_length(const struct mta *mta, const struct mta_queue *q)
{
    const bool is_peer_at_fault = suspects_wait(mta, q) && q->suspects.count >= PEER_FAULT_BREAKS;

    return is_peer_at_fault ? q->suspects.shortest / 2 : UINT64_MAX;
}

struct mta_item *mta_out_next(const struct mta *mta, const struct mta_queue *q, enum mta_rank worst)
{
    struct mta_item *item = suspects_wait(mta, q) ? first_other(q, worst, UINT64_MAX, true) : NULL;
    struct mta_item *promising;

    if (q->lanes) /* A suspect holds up only its own lane. */
        return mta_lanes_next(q, worst);
    if (!item)
        return mta_queue_first_sendable(q, worst);
    if (item->is_distress)
        return item;
    promising = first_other(q, worst, hopeful_length(mta, q), true);
    return promising ? promising : item;
}

void mta_suspects_step_aside(struct mta *mta, const struct mta_item *item)
{
    struct mta_item *first;

    if (item->queue->lanes)
        return;
    while ((first = mta_queue_first_sendable(item->queue, MTA_RANK_NON_URGENT))->rank <
           item->rank) {
        first->next_ms = mta_retry_time(mta, ASIDE_MS);
        mta_queue_move(first, MTA_PLACE_WAITING);
        mta_housekeeping_by(mta, first->next_ms);
    }
}

bool mta_out_should_reconnect(const struct mta *mta, const struct mta_queue *q)
{
    return first_other(q, MTA_RANK_NON_URGENT, hopeful_length(mta, q), false) != NULL;
}
