/* SPDX-License-Identifier: Apache-2.0 */
/* Runs this node as a member of a cluster. A timer sends the heartbeats that keep its lease, and
 * polls the store for the state of the other nodes. From the answers this file works out the node's
 * state (ready, frozen, and so on), and pauses work on items
 * while reads fail. It passes polls and notifications on to the other files of this folder. The
 * table of operations by which a member differs from a single node is at the end. */
#include "mta/active/cluster.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/accept/accept.h"
#include "mta/accept/cancel.h"
#include "mta/active/active.h"
#include "mta/core/clock.h"
#include "mta/receipt/receipt.h"
#include "mta/requeue/batch.h"
#include "store/database.h"

#include <assert.h>
#include <stdlib.h>

enum {
    /* If two answers to polls are so far apart, the store counts as having been away. */
    GAP_MS = 1000,
    TURNS_MIN = 3, /* so that one or two nodes are as patient with a slow commit as three */
    PAGE = 1000,
    TEXT_MAX = 1024 * 1024,
    NOTIFIED_IDS_MAX = 1024 * 1024,
    POLL_MEMORY = 64 * 1024 * 1024,
};

/* ---- the state ------------------------------------------------------------------------------- */

static bool has_lease(const struct mta *mta)
{
    return mta_fresh_now(mta) < store_lease(mta->store);
}

/* A missing row counts as an outage if we have no lease: while this node was paused, another may
 * have taken the queue and sent the item. */
static bool is_outage(const struct mta *mta, int result)
{
    return result == X4_EAGAIN || (result == X4_ENOTFOUND && !has_lease(mta));
}

int64_t mta_lease_end(const struct mta *mta)
{
    const int64_t lease = store_lease(mta->store);

    return lease == INT64_MIN ? mta->cluster->started_at + STORE_LEASE_MS : lease;
}

/* Takes up the work that had to wait for another state or for the end of a stall. */
static void resume_work(struct mta *mta)
{
    mta_node_notify_observer(mta);
    mta->io->ops->timer_set(mta->batch->timer, 0);
    mta->io->ops->timer_set(mta->cluster->reader, 0);
}

static bool cannot_read(const struct mta_cluster *c)
{
    return c->read_outage_ms >= MTA_READ_OUTAGE_MS;
}

/* Nodes take turns at the lock of a mailbox, so a slow commit may wait for one of every node. */
static int64_t slow_commit_patience_ms(const struct mta_cluster *c)
{
    const size_t turns = c->member_count > TURNS_MIN ? c->member_count : TURNS_MIN;

    return (int64_t)(turns + 1) * STORE_SLOW_COMMIT_MS;
}

/* Has the lease run out only because a commit takes long, as far as we can tell? Then the node need
 * not freeze. The last octet of a transfer is never sent without a lease anyway, and every other
 * effect needs a commit, which fails if the node has been taken for dead. */
static bool awaits_slow_commit(const struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;
    const int64_t now = mta_fresh_now(mta);

    return mta->node.state < MTA_NODE_FROZEN && c->is_shown_alive &&
           now < c->answered_at + GAP_MS && mta_lease_end(mta) > now - slow_commit_patience_ms(c) &&
           !store_has_problem(mta->store);
}

static bool commits_work(const struct mta *mta)
{
    return has_lease(mta) || awaits_slow_commit(mta);
}

/* For how long the store is known not to have served us. */
static int64_t unserved_ms(const struct mta *mta)
{
    if (cannot_read(mta->cluster))
        return MTA_READ_OUTAGE_MS;
    return STORE_LEASE_MS + mta_fresh_now(mta) - mta_lease_end(mta);
}

static enum mta_node_state present_state(const struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;

    if (c->fenced)
        return MTA_NODE_FENCED;
    if ((!commits_work(mta) || cannot_read(c)) &&
        mta_fresh_now(mta) >= c->started_at + STORE_LEASE_MS)
        return MTA_NODE_FROZEN;
    if (c->is_clock_wrong)
        return MTA_NODE_WRONG_CLOCK;
    return mta->node.is_draining ? MTA_NODE_DRAINING : MTA_NODE_READY;
}

/* A database that is merely too slow freezes the node again and again. Slowness has an event of its
 * own, so those freezes are not logged. */
static void log_freeze(struct mta *mta)
{
    struct mta_cluster *c = mta->cluster;

    if (mta->node.state != MTA_NODE_FROZEN || c->is_freeze_logged)
        return;
    c->is_freeze_logged = store_has_condition(mta->store, DATABASE_UNREACHABLE, NULL, 0) ||
                          !store_has_condition(mta->store, DATABASE_SLOW, NULL, 0);
    if (c->is_freeze_logged)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_NODE_FROZEN, EV_INT("ms", unserved_ms(mta)));
}

static void log_state(struct mta *mta)
{
    struct mta_cluster *c = mta->cluster;

    if (mta->node.state == MTA_NODE_FENCED)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_NODE_FENCED, EV_INT("epoch", c->epoch));
    else if (c->is_freeze_logged)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_NODE_THAWED,
                  EV_INT("seconds", (mta_fresh_now(mta) - c->unserved_since) / SECOND_MS));
    c->is_freeze_logged = false;
    if (mta->node.state == MTA_NODE_WRONG_CLOCK)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_CLOCK_WRONG, EV_INT("ms", c->skew_ms));
}

static void review_state(struct mta *mta)
{
    const enum mta_node_state before = mta->node.state;

    mta->node.state = present_state(mta);
    if (mta->node.state != before) {
        log_state(mta);
        if (mta->node.state == MTA_NODE_FROZEN)
            mta->cluster->unserved_since = mta_fresh_now(mta) - unserved_ms(mta);
    }
    log_freeze(mta);
    if (mta->node.state != before)
        resume_work(mta);
}

static void follow_drain(struct mta *mta)
{
    review_state(mta);
    mta_poll_soon(mta);
}

static void hand_over(struct mta *mta)
{
    mta_node_drain(mta, true);
}

void mta_note_directory(struct mta *mta, int64_t version)
{
    if (mta->node.newest_directory < version)
        mta->node.newest_directory = version;
}

/* ---- polls and notifications ----------------------------------------------------------------- */

void mta_poll_soon(struct mta *mta)
{
    mta->cluster->poll_again = true;
    store_ask_poll(mta->store);
}

static void use_poll(struct mta *mta, const struct store_poll *poll)
{
    struct mta_cluster *c = mta->cluster;
    const int64_t gap = mta_fresh_now(mta) - c->answered_at;
    bool is_continuous;

    c->answered_at += gap;
    c->polls++;
    mta_note_directory(mta, poll->directory);
    c->is_shown_alive = gap < GAP_MS && mta_own_row(mta, poll) != NULL;
    if (gap < GAP_MS)
        mta_clocks_compare(mta, poll, gap);
    else
        mta_clocks_allow_for_outage(c);
    review_state(mta);
    is_continuous = gap < GAP_MS && mta->node.state != MTA_NODE_FROZEN;
    if (mta_members_review(mta, poll, is_continuous))
        return;
    mta_published_read(mta, poll);
    mta_audit_review(mta, is_continuous && has_lease(mta));
    if (mta->node.state == MTA_NODE_FROZEN)
        return;
    /* A full database cannot even delete rows, so new mail must be refused before the next
     * housekeeping would notice. */
    if (mta->settings && !mta->no_room && store_free_space(mta->store) < mta->settings->min_free)
        mta_check_room(mta);
    mta_published_write(mta, poll);
    mta_placement_review(mta);
}

/* Returns a lane of fetches that mail depends on and whose last fetch had no answer, or
 * STORE_FETCH_LANES if there is none. */
static enum store_fetch_lane silent_lane(const struct mta *mta)
{
    if (!store_lane_answers(mta->store, STORE_FETCH_MAIL))
        return STORE_FETCH_MAIL;
    return store_lane_answers(mta->store, STORE_FETCH_CONTENT) ? STORE_FETCH_LANES
                                                               : STORE_FETCH_CONTENT;
}

static int read_anything(struct store *reader, void *ctx)
{
    int64_t version;

    (void)ctx;
    return store_directory_version(reader, &version);
}

/* The trial fetch has ended. If the store has answered it, and also the last poll, the stall is
 * over. */
static void probed(void *ctx, int result)
{
    struct mta *mta = ctx;
    const bool was_stalled = mta->node.is_stalled;

    mta->cluster->probing = false;
    if (result == X4_EAGAIN || result == X4_ESTATE || mta->is_stopping ||
        mta->cluster->poll_failed || silent_lane(mta) != STORE_FETCH_LANES)
        return;
    mta->node.is_stalled = false;
    mta->cluster->read_outage_ms = 0;
    if (was_stalled)
        resume_work(mta);
}

/* Is called when a poll was answered. That does not show that fetches work, because they use other
 * connections to the database. So after a fetch has failed, only a trial fetch ends the stall. */
static void review_reads(struct mta *mta)
{
    struct mta_cluster *c = mta->cluster;
    const enum store_fetch_lane lane = silent_lane(mta);

    if (!mta->node.is_stalled && lane == STORE_FETCH_LANES) {
        c->read_outage_ms = 0;
    } else if (!c->probing) {
        c->probing = true;
        c->probe = (struct store_fetch){lane == STORE_FETCH_LANES ? STORE_FETCH_MAIL : lane,
                                        read_anything, probed, mta};
        store_fetch(mta->store, &c->probe);
    }
}

static void polled(void *ctx, const struct store_poll *poll)
{
    struct mta *mta = ctx;
    const bool again = mta->cluster->poll_again;

    if (mta->is_stopping || mta->cluster->fenced)
        return;
    mta->cluster->poll_again = false;
    mta->cluster->poll_failed = !poll;
    if (!poll) {
        mta->node.is_stalled = true;
        mta->cluster->answered_at = mta_fresh_now(mta) - GAP_MS;
        return;
    }
    review_reads(mta);
    use_poll(mta, poll);
    if (again)
        mta->io->ops->timer_set(mta->cluster->tick, 0);
}

static void notified_about_queue(struct mta *mta, const struct store_notification *notification)
{
    struct list *bucket =
        &mta->queues->by_dn[(size_t)notification->about & (mta->queues->buckets - 1)];

    LIST_FOR(struct mta_queue, q, bucket, by_dn) {
        if (!mta_notification_concerns(notification, q))
            continue;
        if (notification->kind == STORE_NOTIFY_PEER)
            mta_queue_learn_profile(q, notification->id);
        else if (notification->kind == STORE_NOTIFY_WANTED)
            mta_placement_wanted(mta, q, notification->id);
        else if (mta_is_home(q)) /* rule 5: also while it is being read */
            mta_items_fetch_by_id(mta, q, notification->id);
    }
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    struct mta *mta = ctx;

    for (size_t i = 0; i < count && !mta->is_stopping; i++) {
        switch (notification[i].kind) {
        case STORE_NOTIFY_MISSED: mta_items_read_again(mta); break; /* rule 4 */
        case STORE_NOTIFY_DIRECTORY: mta_note_directory(mta, notification[i].id); break;
        case STORE_NOTIFY_HOMES: mta_poll_soon(mta); break;
        case STORE_NOTIFY_RECEIPT: mta_receipts_expect(mta->receipts); break;
        case STORE_NOTIFY_CANCELLED: mta_cancel_follow(mta, notification[i].id); break;
        case STORE_NOTIFY_ITEM:
        case STORE_NOTIFY_PEER:
        case STORE_NOTIFY_WANTED: notified_about_queue(mta, &notification[i]); break;
        default: break;
        }
    }
}

static void fenced(void *ctx)
{
    struct mta *mta = ctx;

    mta->cluster->fenced = true;
    review_state(mta);
}

/* A node that cannot read sends no heartbeats, so that the others take its queues. Each answered
 * poll resets the time for which it counts as unable to read. */
static void tick(void *ctx)
{
    struct mta *mta = ctx;

    if (mta->cluster->fenced || mta->is_stopping)
        return;
    mta->io->ops->timer_set(mta->cluster->tick, STORE_POLL_MS);
    if (commits_work(mta))
        mta->cluster->read_outage_ms += STORE_POLL_MS;
    if (!cannot_read(mta->cluster))
        store_heartbeat(mta->store);
    store_ask_poll(mta->store);
    review_state(mta);
}

/* ---- joining and leaving --------------------------------------------------------------------- */

static const struct mta_node_ops member_ops = {
    .has_lease = has_lease,
    .is_outage = is_outage,
    .follow_drain = follow_drain,
    .assign_queue = mta_queue_forget_home,
    .maker_of = mta_members_maker_of,
    .hand_over = hand_over,
    .has_handed_over = mta_placement_has_handed_over,
    .leave = mta_published_leave,
    .announce_items = mta_items_announce,
    .items_committed = mta_items_committed,
    .announce_profile = mta_queue_announce_profile,
    .claim = store_claim_digest,
    .item_dropped = mta_items_note_departure,
    .tombstone_new = mta_tombstone_new,
    .tombstone_free = mta_tombstone_free,
    .shares_queues = true,
    .shares_partials = true,
    .settles_in_store = true,
};

int mta_cluster_new(struct mta *mta)
{
    struct mta_cluster *c = calloc(1, sizeof(*c));

    assert(!mta_next_queue(mta, NULL));
    if (!c)
        return X4_ENOMEM;
    mta->cluster = c;
    mta->node.ops = &member_ops;
    mta->node.lacks_upkeep = true;
    c->epoch = store_epoch(mta->store);
    c->page = PAGE;
    c->listener = (struct store_listener){
        .polled = polled, .notified = notified, .fenced = fenced, .ctx = mta};
    buf_init(&c->addresses, TEXT_MAX);
    buf_init(&c->json, TEXT_MAX);
    buf_init(&c->json_with_skew, 2 * (size_t)TEXT_MAX);
    buf_init(&c->notified, NOTIFIED_IDS_MAX);
    buf_init(&c->audit.lengths, POLL_MEMORY);
    c->tick = mta->io->ops->timer_new(mta->io, tick, mta);
    c->reader = mta->io->ops->timer_new(mta->io, mta_items_read, mta);
    c->upkeep = mta_queue_of(mta, MTA_UPKEEP_QUEUE);
    return c->tick && c->reader && c->upkeep ? mta_table_init(&c->unsettled) : X4_ENOMEM;
}

static int64_t lease_clock(void *mta)
{
    return mta_fresh_now(mta);
}

/* The node cannot start without a first poll, because routing needs to know the state of all
 * queues, and mail must be stamped with the cluster time. */
int mta_cluster_start(struct mta *mta)
{
    struct mta_cluster *c = mta->cluster;
    struct store_poll poll;
    struct arena arena;
    int error;

    c->started_at = c->answered_at = mta_fresh_now(mta);
    c->audit.next_at = c->started_at + MTA_AUDIT_MS;
    store_set_clock(mta->store, lease_clock, mta);
    store_listen(mta->store, &c->listener);
    /* A failure can be ignored, because the rows of the queues will later give us nearly the same
     * profiles of the peers. */
    (void)mta_profile_load(mta);
    arena_init(&arena, POLL_MEMORY);
    error = store_poll_now(mta->store, &arena, &poll);
    if (!error) {
        mta_clocks_start(mta, &poll, mta_fresh_now(mta) - c->started_at);
        polled(mta, &poll);
    }
    arena_free(&arena);
    mta->io->ops->timer_set(c->tick, 0);
    return error;
}

void mta_cluster_free(struct mta *mta)
{
    struct mta_cluster *c = mta->cluster;

    if (!c)
        return;
    mta->io->ops->timer_free(&c->tick);
    mta->io->ops->timer_free(&c->reader);
    buf_free(&c->addresses);
    buf_free(&c->json);
    buf_free(&c->json_with_skew);
    buf_free(&c->notified);
    buf_free(&c->audit.lengths);
    mta_table_free(&c->unsettled);
    free(c->members);
    free(c);
    mta->cluster = NULL;
    mta->node.ops = &mta_single_node;
}
