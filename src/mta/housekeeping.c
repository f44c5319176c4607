/* SPDX-License-Identifier: Apache-2.0 */
/* The periodic work of the MTA, done every five seconds and whenever a retry is due. It wakes
 * waiting items, starts the batches that expire and reroute items, repeats failed deletions, trims
 * caches, and watches the disk and the length of the queues. Once an hour it removes old records
 * and expired mail, sends overdue receipts, and reviews the copies that a peer may have
 * discarded. */
#include "mta/housekeeping.h"
#include "base/units.h"
#include "mta/accept/accept.h"
#include "mta/core/clock.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/loop_cache.h"
#include "mta/receipt/receipt.h"
#include "mta/requeue/batch.h"
#include "mta/routing/routing.h"
#include "mta/send/send.h"
#include "mta/spool/send_clearance.h"

enum { CLEAN_UP_MS = 3600 * 1000 };

/* Records that are removed for their age are gone for good. The store may be an old backup, and the
 * operator can change a retention period only in a running MTA. So nothing is removed in the first
 * hour after a start, nor after a jump of the clock. Returns the time that is left of both. */
static int64_t grace_left_ms(const struct mta *mta)
{
    const int64_t after_start_ms = mta->started_ms + CLEAN_UP_MS - mta_now(mta);
    const int64_t after_jump_ms = mta_clock(mta)->wait_left_ms;

    return after_start_ms > after_jump_ms ? after_start_ms : after_jump_ms;
}

static void expire_rows(struct mta *mta)
{
    const struct clock_guard *clock = mta_clock(mta);
    const struct mta_settings *s = mta->settings;
    /* Digests and notes have various lifetimes. Those that affect mail are no longer than this. */
    const int64_t longest_ms = s->duplicate_ms > s->track_ms ? s->duplicate_ms : s->track_ms;
    struct store_txn *txn = store_begin(mta->store);

    if (!txn)
        return;
    store_expire(txn, clock_guard_expiry_time(clock, s->track_ms) - s->track_ms,
                 clock_guard_expiry_time(clock, s->events_ms) - s->events_ms,
                 clock_guard_expiry_time(clock, longest_ms));
    store_commit(&txn, NULL, NULL);
}

static void clean_up(struct mta *mta)
{
    const int64_t grace_ms = grace_left_ms(mta);

    mta->clean_up_at = mta_now(mta) + (grace_ms > 0 ? grace_ms : CLEAN_UP_MS);
    mta_receipts_catch_up(mta->receipts);
    mta_migrate_kept_copies(mta);
    if (grace_ms > 0)
        return;
    mta_sweep_start(mta->archive_expiry);
    mta_sweep_start(mta->mailbox_expiry);
    mta_sweep_start(mta->pin_expiry);
    expire_rows(mta);
}

/* Wakes the items that were already due, and only wait because their release has failed. */
static void wake_overdue_items(struct mta_queue *q)
{
    LIST_FOR_SAFE(struct mta_item, item, &q->waiting, in_place) {
        if (item->taken_from == MTA_PLACE_READY)
            mta_queue_move(item, MTA_PLACE_READY);
    }
}

/* Retries and detours are scheduled by the wall clock, so they would last until the clock has
 * caught up again. A deferred delivery time is the originator's, and stays. */
static void reschedule_after_jump_back(struct mta *mta, int64_t now)
{
    mta->clock->has_gone_back = false;
    mta->send->retry_deletes_at = 0;
    wake_overdue_items(mta->deferred);
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->alternate.stuck_ms > now)
            q->alternate.stuck_ms = now;
        if (q->alternate.back_ms > now)
            q->alternate.back_ms = now;
        if (q != mta->deferred && mta_queue_wake(q, INT64_MAX - 1))
            mta_kick(q);
    }
}

/* A long queue is reported once, and again only after it has shrunk to half of the alarm. So a
 * queue that varies around the alarm does not fill the log. */
static void check_queues(struct mta *mta)
{
    const size_t alarm = mta->settings->queue_alarm;

    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        bool backlog = alarm && q->count >= (q->backlog ? alarm / 2 + 1 : alarm);

        if (*q->dn != '/' || backlog == q->backlog)
            continue;
        q->backlog = backlog;
        LOG_EVENT(mta->log, mta_wall(mta), backlog ? EVENT_QUEUE_BACKLOG : EVENT_QUEUE_SUBSIDED,
                  EV_STR("connector", q->dn), EV_INT("count", q->count));
    }
}

static void complete_failed(struct mta *mta)
{
    while (!list_empty(&mta->works->failed))
        mta_pending_committed(LIST_ITEM(mta->works->failed.next, struct mta_pending, link), X4_OK);
}

void mta_housekeeping(void *ctx)
{
    struct mta *mta = ctx;
    int64_t now = mta_wall(mta);
    int64_t next = now + MTA_HOUSEKEEPING_MS;

    mta->housekeeping_at = 0;
    mta_clock_save_if_due(mta);
    mta_former_keys_review(mta);
    if (mta->clock->has_gone_back)
        reschedule_after_jump_back(mta, now);
    complete_failed(mta);
    mta_retry_deletes(mta);
    mta_damage_review(mta, MTA_NO_CALLBACK);
    if (mta->loop_cache->second != now / SECOND_MS)
        mta_loop_cache_free(mta->loop_cache);
    mta_envelope_cache_forget(&mta->spool->envelopes, mta_now(mta) - MTA_HOUSEKEEPING_MS);
    mta_row_cache_trim(mta, mta_now(mta) - MTA_HOUSEKEEPING_MS);
    mta_check_room(mta);
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        mta_prefetch_review(q);
        mta_clearance_review(mta, q);
        if (mta_queue_wake(q, now))
            mta_kick(q);
        if (mta_queue_next(q) < next)
            next = mta_queue_next(q);
    }
    check_queues(mta);
    mta_divert_paused(mta);
    mta_run_batch(mta); /* also reroutes items of removed connectors */
    if (mta_now(mta) >= mta->clean_up_at && mta_does_upkeep(mta) && !mta_is_halted(mta))
        clean_up(mta);
    mta_housekeeping_by(mta, next);
}
