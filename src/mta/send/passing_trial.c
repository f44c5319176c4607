/* SPDX-License-Identifier: Apache-2.0 */
/* Lets air traffic pass a message that is itself at fault; see passing_trial.h. */
#include "mta/send/passing_trial.h"

#include "base/units.h"
#include "mta/core/clock.h"
#include "mta/queue/item_heap.h"
#include "mta/queue/sequence.h"

/* A trial needs repeated failures: either of all transfers for this long, or of the message. */
enum { FAILING_MS = 30 * SECOND_MS, TRIES = 8 };
enum { RECONNECT_MS = 10 * SECOND_MS }; /* longer than a connector's pause after a break */

static int tries_of(const struct mta_item *item)
{
    return item->early_retries + item->attempts + item->refusals;
}

static bool is_trial_due(const struct mta *mta, const struct mta_item *item,
                         const struct mta_failed *f)
{
    const int64_t since_ms = item->queue->flows[MTA_WAY_OUT].flow.failing_since_ms;

    if (!f->refused && !f->broke) /* A deferral says that the peer can take nothing. */
        return false;
    if (item->failures < 2 || !mta_sequence_followers(item))
        return false;
    return tries_of(item) >= TRIES || mta_wall(mta) - since_ms >= FAILING_MS;
}

static void end_trials(struct mta_queue *q, enum mta_passing result)
{
    LIST_FOR(struct mta_item, item, &q->waiting, in_place) {
        if (item->passing == MTA_PASSING_ON_TRIAL)
            mta_queue_set_passing(item, result);
    }
}

/* After only a few slow failures, the item's delay is still so short that its trial would end
 * before the connector has reconnected. */
static void outlast_reconnection(const struct mta *mta, struct mta_item *item)
{
    const int64_t earliest_ms = mta_retry_time(mta, RECONNECT_MS);

    if (tries_of(item) >= TRIES || item->next_ms >= earliest_ms)
        return;
    item->next_ms = earliest_ms;
    mta_queue_move(item, MTA_PLACE_WAITING);
}

void mta_trial_note_failure(struct mta *mta, struct mta_item *item, const struct mta_failed *f)
{
    struct mta_queue *q = item->queue;
    struct mta_sequence *sequence = item->sequence;
    struct mta_item *next;

    if (!sequence || !q->is_air_traffic || f->uncounted)
        return;
    if (!is_trial_due(mta, item, f)) {
        end_trials(q, MTA_PASSING_NEVER);
        return;
    }
    if (f->broke)
        outlast_reconnection(mta, item);
    mta_queue_set_passing(item, MTA_PASSING_ON_TRIAL);
    next = mta_heap_first(&sequence->items);
    if (next->place == MTA_PLACE_WAITING)
        mta_queue_move(next, MTA_PLACE_READY);
    mta_kick(q);
}

void mta_trial_note_sent(struct mta_queue *q)
{
    if (q->is_air_traffic && !q->lanes)
        end_trials(q, MTA_PASSING_ALWAYS);
}
