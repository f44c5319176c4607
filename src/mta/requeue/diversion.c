/* SPDX-License-Identifier: Apache-2.0 */
/* When a connector fails, new mail takes the alternate route immediately, while the backlog follows
 * in batches. This file prevents new mail from overtaking the backlog, both on failover and on
 * failback. It also prevents a distress message from waiting for the retry timer of another
 * route. */
#include "mta/requeue/diversion.h"

#include "conf/directory/index/aftn.h"
#include "mta/core/clock.h"
#include "mta/queue/sequence.h"
#include "mta/requeue/batch.h"
#include "mta/requeue/item_decision.h"
#include "mta/requeue/requeue.h"

#include <stdio.h>

/* The destination of a backlog is unknown until its items have been read. For this long, any queue
 * is assumed to be a possible destination; afterwards, only queues that have received some of the
 * backlog. */
enum { ROUTES_UNKNOWN_MS = 1000 };

/* Pausing a connector diverts its mail only if it has AFTN routes. At other connectors, mail
 * remains queued until the pause ends. */
static bool is_diverted_by_pause(const struct mta *mta, const struct mta_queue *q)
{
    struct mta_next_hop hop;

    if (!mta->settings->letter_tables || !mta_is_home(q))
        return false;
    if (mta_queue_activation(q) != MTA_PAUSED)
        return false;
    return mta_describe_next_hop(mta, q->dn, &hop) && hop.by_letters;
}

bool mta_queue_is_diverted(const struct mta *mta, const struct mta_queue *q)
{
    return q->open_retry || is_diverted_by_pause(mta, q);
}

/* A rerouting scan usually continues where the last scan stopped. It must restart if it would
 * otherwise skip a distress message, or send newer items to a new route first. */
static bool must_restart_scan(const struct mta *mta, struct mta_queue *q)
{
    if (mta_queue_distress(q) || q->rerouting.is_way_back)
        return true;
    return q->rerouting.route_changes != mta->route_changes && q->keeps_order;
}

/* A scan visits only ready items. With keep-order, a message that waits for a retry must take the
 * other route too, and before those behind it. Returns true if there was such a message. */
static bool wake_sequences(const struct mta *mta, struct mta_queue *q)
{
    bool has_woken = false;

    if (!q->keeps_order)
        return false;
    LIST_FOR_SAFE(struct mta_item, item, &q->waiting, in_place) {
        if (!item->sequence && item->passing != MTA_PASSING_ON_TRIAL)
            continue;
        if (item->no_route == mta->route_changes || item->is_overtaken) /* It has to stay. */
            continue;
        /* Its own timeouts make the link look down, which must not end each of its trials. */
        if (item->passing == MTA_PASSING_ON_TRIAL && item->breaks)
            continue;
        mta_queue_move(item, MTA_PLACE_READY);
        has_woken = true;
    }
    if (has_woken)
        mta_kick(q);
    return has_woken;
}

void mta_diversion_begin(struct mta *mta, struct mta_queue *q)
{
    struct mta_rerouting *r = &q->rerouting;

    if (wake_sequences(mta, q) || must_restart_scan(mta, q))
        r->next = NULL;
    r->is_way_back = false;
    r->route_changes = mta->route_changes;
    r->began_at = mta_now(mta);
    r->left = MTA_REROUTE_BATCH;
}

/* Starts a rerouting scan of the whole queue. A partial scan is not enough, because no failed
 * connection attempt will follow to continue it. */
static void begin_full_scan(struct mta *mta, struct mta_queue *q, bool is_way_back)
{
    q->rerouting = (struct mta_rerouting){.max_attempts = MTA_OPENS_UNLIMITED,
                                          .why = "the connector is paused"};
    mta_diversion_begin(mta, q);
    q->rerouting.left = q->ready_count;
    q->rerouting.is_way_back = is_way_back;
    mta->io->ops->timer_set(mta->batch->timer, 0);
}

static bool is_working_and_ordered(const struct mta_queue *q)
{
    if (!mta_is_home(q) || q->open_retry)
        return false;
    return mta_queue_activation(q) == MTA_ACTIVE && q->keeps_order;
}

/* Moves mail from the alternate routes back to a recovered connector. If it were left there and the
 * alternate route failed too, it would end up behind newer mail. */
static void fail_back(struct mta *mta, struct mta_queue *back)
{
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q != back && is_working_and_ordered(q))
            begin_full_scan(mta, q, true);
    }
    back->alternate.back_ms = mta_retry_time(mta, 0);
    back->alternate.chosen_at = mta_now(mta);
}

/* We do not connect to a paused peer, so it may have failed unnoticed. Treat it as failed until it
 * responds; otherwise mail would leave a working alternate route and wait for a connection that
 * hangs. */
static void assume_failed_after_pause(struct mta *mta, struct mta_queue *q)
{
    if (q->alternate.was_paused && is_working_and_ordered(q)) {
        q->open_retry = true;
        /* As after a failure, move its mail to any route that becomes available. */
        begin_full_scan(mta, q, false);
        snprintf(q->rerouting.why, sizeof(q->rerouting.why),
                 "no response since the connector was paused");
        mta_diversion_wake_connector(q);
    }
    q->alternate.was_paused = is_diverted_by_pause(mta, q);
}

/* Returns true if the routes have changed since the last scan of a failing queue. */
static bool has_missed_route_change(const struct mta *mta, struct mta_queue *q)
{
    /* This is 0 if no connection attempt from this node has failed. */
    const uint32_t known_changes = q->rerouting.route_changes;

    if (!q->open_retry || !known_changes || known_changes == mta->route_changes)
        return false;
    return mta_queue_activation(q) == MTA_ACTIVE;
}

/* Returns true if a failing queue must be rescanned as soon as the routes change. */
static bool needs_immediate_rescan(const struct mta *mta, struct mta_queue *q)
{
    if (!has_missed_route_change(mta, q))
        return false;
    return mta_queue_distress(q) || q->keeps_order;
}

/* A link on probation is better than one that is down, so an item without a route may have one
 * when a link changes between these states. */
static void note_link_state(struct mta *mta, struct mta_queue *q)
{
    const enum mta_link_state state = mta_queue_link_state(q);
    const enum mta_link_state former = q->alternate.link_state;

    q->alternate.link_state = state;
    if (state != former && state != MTA_LINK_WORKING && former != MTA_LINK_WORKING)
        mta->route_changes++;
}

/* An item without another route is re-examined only when a route may have appeared: after a
 * configuration change, or when a connector that the item would have used recovers. Even then, most
 * items wait for the next failure of their own connector. */
void mta_diversion_look_for_routes(struct mta *mta)
{
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        assume_failed_after_pause(mta, q);
        note_link_state(mta, q);
        /* New mail may have bypassed this queue, which is not recorded anywhere. */
        if (!q->wanted)
            q->wanted = mta_queue_is_diverted(mta, q) && q->keeps_order;
        if (!q->wanted || q->open_retry || mta_queue_activation(q) != MTA_ACTIVE)
            continue;
        q->wanted = false;
        mta->route_changes++;
        if (is_working_and_ordered(q))
            fail_back(mta, q);
    }
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        const bool routes_changed = q->rerouting.route_changes != mta->route_changes;
        const bool needs_rescan = needs_immediate_rescan(mta, q);

        if (q->ready_count && routes_changed && is_diverted_by_pause(mta, q))
            begin_full_scan(mta, q, false);
        if (!needs_rescan)
            continue;
        mta_diversion_begin(mta, q);
        mta->io->ops->timer_set(mta->batch->timer, 0);
    }
}

void mta_diversion_use_new_routes(struct mta *mta)
{
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (!q->ready_count || !has_missed_route_change(mta, q))
            continue;
        mta_diversion_begin(mta, q);
        mta->io->ops->timer_set(mta->batch->timer, 0);
    }
}

void mta_divert_paused(struct mta *mta)
{
    if (!mta->settings || !mta->settings->letter_tables)
        return;
    /* When a new edition of the AFTN tables takes effect, the routes change without a configuration
     * change. */
    if (conf_aftn_edition(mta_directory(mta), mta_wall(mta)).from_ms >
        mta_wall(mta) - 2 * (int64_t)MTA_HOUSEKEEPING_MS)
        mta->route_changes++;
    mta_diversion_look_for_routes(mta);
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        const bool is_being_diverted = q->rerouting.left && !q->rerouting.is_way_back;

        if (q->ready_count && !is_being_diverted && is_diverted_by_pause(mta, q))
            begin_full_scan(mta, q, false);
    }
}

void mta_diversion_wake_connector(struct mta_queue *q)
{
    if (q->ops)
        q->ops->kick(q->ctx);
}

void mta_diversion_retry_peer(const struct mta *mta, struct mta_queue *q)
{
    q->alternate.needed_until = mta_now(mta) + (int64_t)2 * MTA_DISTRESS_RETRY_MS;
    mta_diversion_wake_connector(q);
}

void mta_diversion_seek_route(struct mta *mta, const struct mta_item *item)
{
    if (!item->is_distress)
        return;
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->wanted && q->open_retry && q != item->queue)
            mta_diversion_retry_peer(mta, q);
    }
}

/* The place of an item in its sequence does not depend on its place in the ready list. */
static int64_t turn_of(const struct mta_item *item)
{
    return item->sequence ? item->order_ms : item->turn_ms;
}

static bool goes_before(const struct mta_item *a, const struct mta_item *b)
{
    return a->rank != b->rank ? a->rank < b->rank : turn_of(a) <= turn_of(b);
}

/* Returns true if q may still divert an item that should be sent before `than`. In a queue without
 * an association, the taken items are those whose new route is being committed. */
static bool may_divert_older(const struct mta_queue *q, const struct mta_item *than)
{
    const struct mta_item *next =
        q->rerouting.next ? q->rerouting.next : mta_queue_first(q, MTA_RANK_NON_URGENT);

    LIST_FOR(const struct mta_item, item, &q->taken, in_place) {
        const bool is_moving = mta_queue_link_state(q) == MTA_LINK_DOWN || item->is_rerouted;

        if (is_moving && goes_before(item, than))
            return true;
    }
    return q->rerouting.left && next && goes_before(next, than);
}

/* Returns true if rerouted items of the queue `from` may arrive in the queue `to`. */
static bool may_divert_into(const struct mta *mta, const struct mta_queue *from,
                            const struct mta_queue *to)
{
    const int64_t began_at = from->rerouting.began_at;

    /* Items that are just leaving a queue return to it if its connector has recovered. */
    if (from == to)
        return !mta_queue_is_diverted(mta, from);
    if (!from->rerouting.is_way_back && !mta_queue_is_diverted(mta, from))
        return false;
    return to->alternate.chosen_at >= began_at || mta_now(mta) < began_at + ROUTES_UNKNOWN_MS;
}

/* A damaged row stops the loading, and must not stop the queue. */
bool mta_loading_holds_back(const struct mta_item *item)
{
    struct mta_queue *q = item->queue;

    if (!q->ownership.reading || q->ownership.read_at || item->is_distress)
        return false;
    q->alternate.awaits_older = true;
    return true;
}

bool mta_diversion_holds_back(const struct mta *mta, const struct mta_item *item)
{
    struct mta_alternate *own = &item->queue->alternate;

    if (mta_loading_holds_back(item))
        return true;
    LIST_FOR(const struct mta_queue, q, &mta->queues->all, link) {
        if (may_divert_into(mta, q, item->queue) && may_divert_older(q, item)) {
            own->awaits_older = true;
            return true;
        }
    }
    return false;
}

void mta_diversion_advanced(void *ctx, int result)
{
    const struct mta *mta = ctx;

    (void)result;
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->alternate.awaits_older)
            mta_kick(q);
        q->alternate.awaits_older = false;
    }
}
