/* SPDX-License-Identifier: Apache-2.0 */
/* Periodic work: items whose retry is due, expired items, old records. */
#include "mta/work/work.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/receipt/receipt.h"
#include "mta/retain/sweep.h"
#include "mta/send/prefetch.h"
#include "mta/send/silent_discard.h"
#include "mta/spool/send_clearance.h"

enum { ORPHANS_REST_MS = 60 * 1000, DOUBT_AFTER_START_MS = 10 * 60 * 1000 };

enum { CLEAN_UP_MS = 3600 * 1000 };

static void expire(struct mta *mta, struct mta_item *item)
{
    static const struct mta_failed why = {
        .reason = MTS_TRANSFER_FAILURE,
        .diagnostic = MTS_MAXIMUM_TIME_EXPIRED,
        .text = "the maximum time expired in a queue",
        .expired = true,
    };

    mta_item_return(mta, item, &why, MTA_NO_CALLBACK);
}

/* When an item expires. An item in doubt gets more time, because a report of failure could be
 * wrong: if it is sent again, the next hop either recognizes it or judges its age itself. That time
 * may have passed while the MTA was down, so the item also gets some minutes after a start. */
static int64_t end_of(const struct mta *mta, const struct mta_item *item)
{
    const int64_t running_ms = mta->io->ops->now(mta->io) - mta->started_ms;
    const int64_t after_start = mta_wall(mta) - running_ms + DOUBT_AFTER_START_MS;

    if (item->queue == mta->quarantine)
        return INT64_MAX;
    if (!item->in_doubt || item->expires_ms >= INT64_MAX - MTA_DOUBT_MS)
        return item->expires_ms;
    return item->expires_ms + MTA_DOUBT_MS > after_start ? item->expires_ms + MTA_DOUBT_MS
                                                         : after_start;
}

/* Returns at most so many expired items to their originators, and says how many; most if there may
 * be more. */
static size_t expire_some(struct mta *mta, size_t most)
{
    const int64_t now = mta_wall(mta);
    struct mta_item *item;
    size_t returned = 0;

    for (size_t i = 0; i < MTA_BATCH_LOOKS && returned < most && !mta_batch_is_full(mta); i++) {
        item = mta_ages_next(&mta->ages, now);
        if (!item)
            return returned;
        if (end_of(mta, item) > now) {
            mta_ages_put(&mta->ages, item, end_of(mta, item));
            continue;
        }
        if (item->place != MTA_PLACE_TAKEN && mta_batch_must_wait(mta, item, true))
            break;
        mta_ages_put(&mta->ages, item, now + MTA_HOUSEKEEPING_MS); /* in case it stays */
        if (item->place != MTA_PLACE_TAKEN && !item->queue->ownership.leaving) {
            expire(mta, item);
            returned++;
        }
    }
    return most; /* there may be more */
}

/* Its connector was removed, or has been given to another server. */
static bool is_orphan(const struct mta *mta, const struct mta_queue *q)
{
    struct mta_next_hop hop;

    if (*q->dn != '/')
        return false;
    if (!directory_find(mta->settings->directory, q->dn))
        return true;
    return !q->ops && mta_describe_next_hop(mta, q->dn, &hop) && hop.server != mta_server(mta);
}

/* What waits for a retry does not wait any longer, or a new connector of that name would get it.
 * But an item also waits when it could not be read or written, and must not be tried at once. */
static void wake_orphans(const struct mta *mta, struct mta_queue *q)
{
    const int64_t now = mta->io->ops->now(mta->io);

    if (now < q->orphans_rest_until)
        return;
    q->orphans_rest_until = now + ORPHANS_REST_MS;
    mta_queue_wake(q, INT64_MAX - 1);
}

static size_t redecide_orphans(struct mta *mta, size_t most)
{
    size_t done = 0;

    LIST_EACH(it, &mta->queues)
    {
        struct mta_queue *q = LIST_ITEM(it, struct mta_queue, link);

        if (done >= most || (!q->ready_count && list_empty(&q->waiting)) || !is_orphan(mta, q) ||
            !mta_directory_is_current(mta))
            continue;
        wake_orphans(mta, q);
        done += mta_queue_redecide(mta, q, most - done);
    }
    return done;
}

static size_t leave_what_fails(struct mta *mta, size_t most)
{
    size_t done = 0;

    LIST_EACH(it, &mta->queues)
    {
        if (done < most)
            done += mta_queue_reroute(mta, LIST_ITEM(it, struct mta_queue, link), most - done);
    }
    return done;
}

/* It is then run again by what it waits for. */
static bool batch_waits(const struct mta *mta)
{
    return mta->batch_request || mta_item_decisions_are_busy(mta) || mta_is_halted(mta);
}

bool mta_batch_is_full(const struct mta *mta)
{
    return batch_waits(mta) || mta->batch_octets > MTA_BATCH_OCTETS;
}

void mta_run_batch(void *ctx)
{
    struct mta *mta = ctx;
    size_t left = MTA_BATCH;

    if (store_pending(mta->store) > MTA_BATCH_PENDING && mta->batch_waits++ < MTA_BATCH_WAITS) {
        mta->io->ops->timer_set(mta->batch, MTA_CONGESTED_MS);
        return;
    }
    mta->batch_waits = 0;
    mta->batch_octets = 0;
    left -= expire_some(mta, left);
    left -= mta_queue_redecide(mta, mta->deferred, left);
    left -= redecide_orphans(mta, left);
    left -= leave_what_fails(mta, left);
    if (!batch_waits(mta) && (left == 0 || mta_batch_is_full(mta)))
        mta->io->ops->timer_set(mta->batch, 0);
}

/* What a retention removes is gone for good. The store may be an old backup, or the clock wrong,
 * and the operator can change a retention only in a running MTA: so the first round is left out. */
static void clean_up(struct mta *mta, int64_t now)
{
    const int64_t grace_ms = mta->started_ms + CLEAN_UP_MS - mta->io->ops->now(mta->io);
    struct store_txn *txn;

    mta->next_expire_ms = now + (grace_ms > 0 ? grace_ms : CLEAN_UP_MS);
    mta_receipts_catch_up(mta->receipts);
    mta_sweep_start(mta->discard_review);
    if (grace_ms > 0)
        return;
    mta_sweep_start(mta->archive_expiry);
    txn = store_begin(mta->store);
    if (!txn)
        return;
    store_expire(txn, now - mta->settings->track_ms, now - mta->settings->events_ms, now);
    store_commit(&txn, NULL, NULL);
}

void mta_check_room(struct mta *mta)
{
    const int64_t free_octets = store_free_space(mta->store);
    const int64_t lacking = mta->settings->min_free - free_octets;
    const bool no_room = mta_partials_trim(mta, lacking) < lacking;

    if (no_room == mta->no_room)
        return;
    mta->no_room = no_room;
    if (no_room)
        mta_sweep_start(mta->discard_review);
    LOG_EVENT(mta->log, mta_wall(mta), no_room ? EVENT_DISK_FULL : EVENT_STORE_RECOVERED,
              EV_STR("store", mta->store_name), EV_INT("free", free_octets / MIB),
              EV_INT("limit", mta->settings->min_free / MIB));
}

/* A long queue is reported once, and again only after it has shrunk to half of the alarm. So a
 * queue that varies around the alarm does not fill the log. */
void mta_check_queues(struct mta *mta)
{
    const size_t alarm = mta->settings->queue_alarm;

    LIST_EACH(it, &mta->queues)
    {
        struct mta_queue *q = LIST_ITEM(it, struct mta_queue, link);
        bool backlog = alarm && q->count >= (q->backlog ? alarm / 2 + 1 : alarm);

        if (*q->dn != '/' || backlog == q->backlog)
            continue;
        q->backlog = backlog;
        LOG_EVENT(mta->log, mta_wall(mta), backlog ? EVENT_QUEUE_BACKLOG : EVENT_QUEUE_SUBSIDED,
                  EV_STR("connector", q->dn), EV_INT("count", q->count));
    }
}

void mta_housekeeping_by(struct mta *mta, int64_t wall_ms)
{
    int64_t delay = wall_ms - mta_wall(mta);

    if (mta->housekeeping_at && mta->housekeeping_at <= wall_ms)
        return;
    mta->housekeeping_at = wall_ms;
    mta->io->ops->timer_set(mta->housekeeping, delay > 0 ? delay : 0);
}

static void tell_failed(struct mta *mta)
{
    while (!list_empty(&mta->failed))
        mta_pending_committed(LIST_ITEM(mta->failed.next, struct mta_pending, link), X4_OK);
}

void mta_housekeeping(void *ctx)
{
    struct mta *mta = ctx;
    int64_t now = mta_wall(mta);
    int64_t next = now + MTA_HOUSEKEEPING_MS;

    mta->housekeeping_at = 0;
    tell_failed(mta);
    mta_retry_deletes(mta);
    mta_damage_review(mta);
    mta_discard_review_if_due(mta);
    if (mta->loop_cache.second != now / SECOND_MS)
        mta_loop_cache_free(&mta->loop_cache);
    mta_envelope_cache_forget(&mta->envelopes, mta->io->ops->now(mta->io) - MTA_HOUSEKEEPING_MS);
    mta_row_cache_trim(mta, mta->io->ops->now(mta->io) - MTA_HOUSEKEEPING_MS);
    mta_check_room(mta);
    LIST_EACH(it, &mta->queues)
    {
        struct mta_queue *q = LIST_ITEM(it, struct mta_queue, link);

        mta_prefetch_review(q);
        mta_clearance_review(mta, q);
        if (mta_queue_wake(q, now))
            mta_kick(q);
        if (mta_queue_next(q) < next)
            next = mta_queue_next(q);
    }
    mta_check_queues(mta);
    mta_run_batch(mta); /* also reroutes items of removed connectors */
    if (now >= mta->next_expire_ms && mta_does_upkeep(mta) && !mta_is_halted(mta))
        clean_up(mta, now);
    mta_housekeeping_by(mta, next);
}
