/* SPDX-License-Identifier: Apache-2.0 */
/* Works through queued items in small batches, so that the event loop is not held up (batch.h). It
 * returns expired items to their originators, routes deferred ones whose time has come, and finds
 * other routes for those whose connector fails or was removed, and moves those of a renamed one. */
#include "mta/requeue/batch.h"

#include "conf/directory/former_names.h"
#include "mta/core/clock.h"
#include "mta/requeue/diversion.h"
#include "mta/requeue/item_decision.h"

enum { ORPHANS_REST_MS = 60 * 1000, DOUBT_AFTER_START_MS = 10 * 60 * 1000 };

enum { SPARED_MS = 30 * 1000 }; /* between checks of an item that the clock guard protects */

enum { FOR_A_BATCH = 4 * MTA_BATCH }; /* items whose rows are fetched at once */

/* ---- fetching the rows ----------------------------------------------------------------------- */

/* After a failure, housekeeping runs the batch again. */
static void fetched_for_batch(void *ctx, int result, size_t count)
{
    struct mta *mta = ctx;

    mta_request_let_linger(mta, count);
    if (!result)
        mta->io->ops->timer_set(mta->batch->timer, 0);
}

static struct mta_item *next_due(const struct mta *mta, const struct mta_item *item)
{
    return item->by_age.next == &mta->queues->ages.due
               ? NULL
               : LIST_ITEM(item->by_age.next, struct mta_item, by_age);
}

static struct mta_item *next_in_place(const struct mta_item *item)
{
    if (item->place != MTA_PLACE_HELD)
        return mta_queue_after(item);
    return item->in_place.next == &item->queue->held
               ? NULL
               : LIST_ITEM(item->in_place.next, struct mta_item, in_place);
}

bool mta_batch_must_wait(struct mta *mta, struct mta_item *item, bool expired)
{
    const size_t most = mta_row_cache_is_full(mta) ? 1 : FOR_A_BATCH;
    int64_t ids[FOR_A_BATCH];
    struct mta_items_wanted wanted = {.ids = ids, .done = fetched_for_batch, .ctx = mta};

    if (mta_item_is_cached(item))
        return false;
    if (mta->batch->request)
        return true;
    for (; item && wanted.count < most; item = expired ? next_due(mta, item) : next_in_place(item))
        ids[wanted.count++] = item->id;
    if (mta_request_items(mta, &wanted, &mta->batch->request))
        mta->works->loaded_octets = SIZE_MAX / 2; /* out of memory: this batch ends */
    return true;
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static void expire(struct mta *mta, struct mta_item *item)
{
    static const struct mta_failed why = {
        .reason = MTS_TRANSFER_FAILURE,
        .diagnostic = MTS_MAXIMUM_TIME_EXPIRED,
        .text = "the message expired in the queue",
        .expired = true,
    };

    mta_item_return(mta, item, &why, MTA_NO_CALLBACK);
}

/* Returns the time at which an item expires. An item in doubt (one that the next hop may already
 * have) gets more time, because a report of failure could be wrong: if it is sent again, the next
 * hop either recognizes it or judges its age itself. The extra time may have passed while the MTA
 * was down, so the item also gets some minutes after a start. */
static int64_t end_of(const struct mta *mta, const struct mta_item *item)
{
    const int64_t running_ms = mta_now(mta) - mta->started_ms;
    const int64_t after_start = mta_wall(mta) - running_ms + DOUBT_AFTER_START_MS;

    if (item->queue == mta->quarantine)
        return INT64_MAX;
    if (!item->in_doubt || item->expires_ms >= INT64_MAX - MTA_DOUBT_MS)
        return item->expires_ms;
    return item->expires_ms + MTA_DOUBT_MS > after_start ? item->expires_ms + MTA_DOUBT_MS
                                                         : after_start;
}

/* The lifetime counts from the item's arrival. It is limited to the longest timeout, because the
 * arrival and the expiry time may have been taken from different settings of the clock. */
bool mta_item_is_spared(const struct mta *mta, const struct mta_item *item)
{
    const int64_t *timeouts = mta->settings->ages.by_priority_ms;
    int64_t longest_ms = 0, lifetime_ms = item->expires_ms - item->arrival_ms;

    for (int priority = MTS_NORMAL; priority <= MTS_URGENT; priority++) {
        if (timeouts[priority] > longest_ms)
            longest_ms = timeouts[priority];
    }
    if (lifetime_ms > longest_ms)
        lifetime_ms = longest_ms;
    return !clock_guard_has_expired(mta_clock(mta), item->arrival_ms, lifetime_ms - 1);
}

/* A latest delivery time applies even while the clock is in doubt, because the originator has asked
 * for the message not to be delivered later. The item must be cached. */
static bool has_missed_latest_time(struct mta *mta, struct mta_item *item)
{
    const struct mts_envelope *envelope;
    int64_t latest = MTS_NO_TIME;
    struct mta_work *w;

    /* A damaged item is reported when its lifetime is over. */
    if (mta_work_load(mta, item, &w) == X4_OK) {
        envelope = mts_apdu_envelope(&w->apdu);
        if (envelope)
            latest = mts_latest_delivery_time(envelope, item->arrival_ms);
        mta_work_free(&w);
    }
    item->lacks_latest_time = latest == MTS_NO_TIME;
    return latest != MTS_NO_TIME && latest <= mta_wall(mta);
}

/* Sends up to most expired items back to their originators. The result is their number, or most if
 * there may be more to do. */
static size_t expire_some(struct mta *mta, size_t most)
{
    const int64_t now = mta_wall(mta);
    struct mta_item *item;
    size_t returned = 0;

    for (size_t i = 0; i < MTA_BATCH_AGES && returned < most && !mta_batch_is_full(mta); i++) {
        bool is_spared;

        item = mta_ages_next(&mta->queues->ages, now);
        if (!item)
            return returned;
        if (end_of(mta, item) > now) {
            mta_ages_put(&mta->queues->ages, item, end_of(mta, item));
            continue;
        }
        is_spared = mta_item_is_spared(mta, item);
        if (is_spared && (item->lacks_latest_time || item->place == MTA_PLACE_TAKEN)) {
            mta_ages_put(&mta->queues->ages, item, now + SPARED_MS);
            continue;
        }
        if (item->place != MTA_PLACE_TAKEN && mta_batch_must_wait(mta, item, true))
            break;
        if (is_spared && !has_missed_latest_time(mta, item)) {
            mta_ages_put(&mta->queues->ages, item, now + SPARED_MS);
            continue;
        }
        mta_ages_put(&mta->queues->ages, item, now + MTA_HOUSEKEEPING_MS); /* in case it stays */
        if (item->place != MTA_PLACE_TAKEN && !item->queue->ownership.leaving) {
            expire(mta, item);
            returned++;
        }
    }
    return most; /* there may be more */
}

/* ---- connectors that are gone, or fail ------------------------------------------------------- */

/* Has the queue's connector been removed, or given to another server? */
static bool is_orphan(const struct mta *mta, const struct mta_queue *q)
{
    struct mta_next_hop hop;

    if (*q->dn != '/')
        return false;
    if (!directory_find(mta->settings->directory, q->dn))
        return true;
    return !q->ops && mta_describe_next_hop(mta, q->dn, &hop) && hop.server != mta_server(mta);
}

/* The waiting items of a removed connector are made ready at once, or a new connector of that name
 * would get them. This is done only once a minute, because an item also waits after it could not be
 * read or written, and must not be retried without a pause. */
static void wake_orphans(const struct mta *mta, struct mta_queue *q)
{
    const int64_t now = mta_now(mta);

    if (now < q->orphans_rest_until)
        return;
    q->orphans_rest_until = now + ORPHANS_REST_MS;
    mta_queue_wake(q, INT64_MAX - 1);
}

/* A queue that has a connector attached becomes an orphan only through a configuration change. The
 * result is cached, because looking up thousands of connectors would dominate every batch. */
static bool are_attached_queues_configured(struct mta *mta)
{
    if (mta->batch->has_no_attached_orphan)
        return true;
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->ops && is_orphan(mta, q))
            return false;
    }
    mta->batch->has_no_attached_orphan = true;
    return true;
}

static size_t redecide_orphans(struct mta *mta, size_t most)
{
    const bool skips_attached = are_attached_queues_configured(mta);
    size_t done = 0;

    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->ops && skips_attached)
            continue;

        const bool has_unheld = q->ready_count || !list_empty(&q->waiting);
        const struct conf_object *renamed =
            has_unheld || q->held_count ? directory_successor(mta_directory(mta), q->dn) : NULL;

        if (done >= most || (!has_unheld && !renamed) || !is_orphan(mta, q) ||
            !mta_directory_is_current(mta))
            continue;
        wake_orphans(mta, q);
        done += renamed ? mta_queue_follow_rename(mta, q, renamed->dn, most - done)
                        : mta_queue_redecide(mta, q, most - done);
    }
    return done;
}

static size_t leave_what_fails(struct mta *mta, size_t most)
{
    size_t done = 0;

    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (done < most)
            done += mta_queue_reroute(mta, q, most - done);
    }
    return done;
}

/* ---- a batch --------------------------------------------------------------------------------- */

/* A batch that waits needs no timer, because the end of what it waits for runs it again. */
static bool batch_waits(const struct mta *mta)
{
    return mta->batch->request || mta_item_decisions_are_busy(mta) || mta_is_halted(mta);
}

bool mta_batch_is_full(const struct mta *mta)
{
    return batch_waits(mta) || mta->works->loaded_octets > MTA_BATCH_OCTETS;
}

void mta_run_batch(void *ctx)
{
    struct mta *mta = ctx;
    size_t left = MTA_BATCH;

    if (store_pending(mta->store) > MTA_BATCH_PENDING && mta->batch->waits++ < MTA_BATCH_WAITS) {
        mta->io->ops->timer_set(mta->batch->timer, MTA_CONGESTED_MS);
        return;
    }
    mta->batch->waits = 0;
    mta->works->loaded_octets = 0;
    left -= expire_some(mta, left);
    left -= mta_queue_redecide(mta, mta->deferred, left);
    left -= redecide_orphans(mta, left);
    left -= leave_what_fails(mta, left);
    mta_diversion_advanced(mta, X4_OK);
    if (!batch_waits(mta) && (left == 0 || mta_batch_is_full(mta)))
        mta->io->ops->timer_set(mta->batch->timer, 0);
}
