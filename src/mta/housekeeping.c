/* SPDX-License-Identifier: Apache-2.0 */
/* The periodic work of the MTA, done every five seconds and whenever a retry is due. It wakes
 * waiting items, starts the batches that expire and reroute items, repeats failed deletions, trims
 * caches, and watches the disk and the length of the queues. Once an hour it removes old records
 * and expired mail, sends overdue receipts, and reviews the copies that a peer may have
 * discarded. */
#include "mta/housekeeping.h"
#include "base/units.h"
#include "mta/accept/accept.h"
#include "mta/receipt/receipt.h"
#include "mta/requeue/batch.h"
#include "mta/routing/loop_cache.h"
#include "mta/routing/routing.h"
#include "mta/send/send.h"
#include "mta/spool/send_clearance.h"

enum { CLEAN_UP_MS = 3600 * 1000 };

/* Records that are removed for their age are gone for good. The store may be an old backup, or the
 * clock wrong, and the operator can change a retention period only in a running MTA. So nothing is
 * removed in the first hour after a start. */
static void clean_up(struct mta *mta, int64_t now)
{
    const int64_t grace_ms = mta->started_ms + CLEAN_UP_MS - mta_now(mta);
    struct store_txn *txn;

    mta->next_expire_ms = now + (grace_ms > 0 ? grace_ms : CLEAN_UP_MS);
    mta_receipts_catch_up(mta->receipts);
    mta_sweep_start(mta->kept_copies);
    if (grace_ms > 0)
        return;
    mta_sweep_start(mta->archive_expiry);
    mta_sweep_start(mta->mailbox_expiry);
    mta_sweep_start(mta->pin_expiry);
    txn = store_begin(mta->store);
    if (!txn)
        return;
    store_expire(txn, now - mta->settings->track_ms, now - mta->settings->events_ms, now);
    store_commit(&txn, NULL, NULL);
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
        mta_discards_review(mta, q);
        if (mta_queue_wake(q, now))
            mta_kick(q);
        if (mta_queue_next(q) < next)
            next = mta_queue_next(q);
    }
    check_queues(mta);
    mta_divert_paused(mta);
    mta_run_batch(mta); /* also reroutes items of removed connectors */
    if (now >= mta->next_expire_ms && mta_does_upkeep(mta) && !mta_is_halted(mta))
        clean_up(mta, now);
    mta_housekeeping_by(mta, next);
}
