/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which node of a cluster serves which queue (is its "home"), and moves queues accordingly:
 * when a node dies or drains, to even out the load, or to a node that can reach the peer. A living
 * home gives its queue away itself. A queue without a home is taken by the node that suits it best,
 * which all nodes work out from the same rows. If two disagree, the store lets only one of the
 * moves pass. The rows of unused queues are dropped here too. */
#include "mta/active/cluster.h"

#include "base/error.h"
#include "mta/active/active.h"

#include <assert.h>

enum {
    BALANCE_MS = 1000,     /* between two queues that are given only to even out the load */
    UNUSED_MS = 60 * 1000, /* until the row of a removed connector is dropped */
};

static bool can_call(const struct mta_queue *q, const struct mta_member *m)
{
    return !q->ops || !q->ops->can_call_from || q->ops->can_call_from(q->ctx, m->addresses);
}

static enum mta_associations associations_of(const struct mta_queue *q)
{
    return q->ops && q->ops->associations ? q->ops->associations(q->ctx) : MTA_NO_ASSOCIATION;
}

static bool takes_queues(const struct mta *mta, int64_t epoch)
{
    const struct mta_member *m = mta_member(mta, epoch);

    return m && m->takes_queues;
}

/* Prefers a node that has the connector's calling address, then the one with the fewest queues,
 * then the oldest. NULL: no node takes queues. */
static struct mta_member *best_home(const struct mta *mta, const struct mta_queue *q)
{
    struct mta_member *best = NULL;
    bool best_calls = false;

    for (size_t i = 0; i < mta->cluster->member_count; i++) {
        struct mta_member *m = &mta->cluster->members[i];
        const bool calls = m->takes_queues && can_call(q, m);

        if (m->takes_queues &&
            (!best || (calls != best_calls ? calls : m->queues < best->queues))) {
            best = m;
            best_calls = calls;
        }
    }
    return best;
}

/* ---- moving ---------------------------------------------------------------------------------- */

/* Whatever the result, the queue is away until a poll that is new enough says whose it is. */
static void moved(void *ctx, int result)
{
    struct mta_queue *q = ctx;

    assert(q->ownership.holding == MTA_MOVING);
    q->ownership.holding = MTA_AWAY;
    if (result)
        return;
    q->ownership.home = q->ownership.successor;
    q->ownership.moves++;
    mta_poll_soon(q->ownership.mta);
}

static void put_move(struct store_txn *txn, struct mta_queue *q, int64_t to)
{
    const struct store_queue seen = {.dn = slice_str(q->dn),
                                     .id = q->ownership.row,
                                     .home = q->ownership.home,
                                     .moves = q->ownership.moves};

    q->ownership.holding = MTA_MOVING;
    q->ownership.successor = to;
    store_move_queue(txn, &seen, to);
    store_notify(txn, STORE_NOTIFY_HOMES, 0, 0);
}

static void take(struct mta *mta, struct mta_queue *q)
{
    struct store_txn *txn = store_begin(mta->store);

    if (!txn)
        return;
    put_move(txn, q, mta->cluster->epoch);
    store_commit(&txn, moved, q);
}

/* Rule 6: a queue in use is not given away. Transactions that were handed over earlier need not be
 * waited for, because they are committed before the move. */
static bool is_in_use(const struct mta_queue *q)
{
    return !list_empty(&q->taken) || q->ownership.undeleted ||
           associations_of(q) == MTA_OWN_ASSOCIATION;
}

/* If this node is its own successor, the queue's row is to be dropped. Should a new item keep the
 * row alive, the move lets us adopt the queue again. */
static void give_if_idle(struct mta *mta, struct mta_queue *q)
{
    struct store_txn *txn;

    if (is_in_use(q) || !(txn = store_begin(mta->store)))
        return;
    mta_published_hand_over(txn, q, mta_queue_unload(mta, q));
    put_move(txn, q, q->ownership.successor);
    if (q->ownership.successor == mta->cluster->epoch)
        store_drop_queue(txn, slice_str(q->dn));
    store_commit(&txn, moved, q);
    mta_node_notify_observer(mta);
}

/* Stops new transfers from the queue, and gives it away as soon as it is idle. */
static void leave(struct mta *mta, struct mta_queue *q, struct mta_member *successor)
{
    q->ownership.leaving = true;
    q->ownership.successor = successor ? successor->epoch : 0;
    if (successor)
        successor->queues++;
    give_if_idle(mta, q);
    mta_node_notify_observer(mta);
}

/* The queue stays after all if its successor no longer takes queues. */
static void go_on_leaving(struct mta *mta, struct mta_queue *q)
{
    if (!q->ownership.successor || takes_queues(mta, q->ownership.successor)) {
        give_if_idle(mta, q);
        return;
    }
    q->ownership.leaving = false;
    mta_node_notify_observer(mta);
}

int mta_give_queue(struct mta *mta, const char *dn, int64_t to)
{
    struct mta_queue *q = mta_find_queue(mta, dn);

    if (!q || !mta_is_home(q))
        return X4_ESTATE;
    if (!takes_queues(mta, to))
        return X4_ENOTFOUND;
    if (to != mta->cluster->epoch)
        leave(mta, q, mta_member(mta, to));
    return X4_OK;
}

bool mta_placement_has_handed_over(const struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;
    bool has_successor = false;

    if (c->flags_seen != (int)mta->node.state + 1)
        return false;
    for (size_t i = 0; i < c->member_count; i++)
        has_successor |= c->members[i].takes_queues && c->members[i].epoch != c->epoch;
    for (const struct mta_queue *q = NULL; has_successor && (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->ownership.holding != MTA_AWAY || q->ownership.home == c->epoch)
            return false;
    }
    return true;
}

/* ---- a peer that calls another node ---------------------------------------------------------- */

static bool reaches_peer(const struct mta_queue *q)
{
    return mta_queue_activation(q) == MTA_ACTIVE && !q->open_retry;
}

void mta_want_queue(struct mta *mta, const struct mta_queue *q, bool again)
{
    if (q->ownership.holding == MTA_AWAY && mta->node.state == MTA_NODE_READY &&
        !(again && reaches_peer(q)))
        mta_notify_about(mta, q, STORE_NOTIFY_WANTED, mta->cluster->epoch);
}

void mta_placement_wanted(struct mta *mta, struct mta_queue *q, int64_t by)
{
    if (mta_is_home(q) && !q->ownership.leaving && !reaches_peer(q) &&
        associations_of(q) != MTA_PEERS_ASSOCIATION)
        (void)mta_give_queue(mta, q->dn, by); /* after a failure the node asks again */
}

/* ---- at each poll ---------------------------------------------------------------------------- */

/* Only a queue that passes this test is moved to even out the load. Moving any other would lose its
 * retry timer, or be undone by the peer's next call. The upkeep stays too, because a node that has
 * just started does not know of the recent crashes that it would have to report. */
static bool is_easy_to_move(const struct mta *mta, const struct mta_queue *q)
{
    if (q == mta->cluster->upkeep)
        return false;
    return mta_queue_is_loaded(q) && associations_of(q) == MTA_NO_ASSOCIATION &&
           list_empty(&q->taken) && !q->open_retry && mta_queue_activation(q) != MTA_WHEN_CALLED;
}

/* Decides whether one of our queues should go to another node. */
static void review(struct mta *mta, struct mta_queue *q, struct mta_member *self)
{
    struct mta_cluster *c = mta->cluster;
    struct mta_member *best = best_home(mta, q);

    if (q->ops || *q->dn != '/' || q->count)
        q->ownership.last_used = c->answered_at;
    if (mta->node.state != MTA_NODE_READY) {
        if (best || mta->node.state == MTA_NODE_WRONG_CLOCK)
            leave(mta, q, best);
    } else if (c->answered_at - q->ownership.last_used > UNUSED_MS) {
        leave(mta, q, self);
    } else if (!best || best == self) {
        return;
    } else if (can_call(q, best) && !can_call(q, self)) {
        if (associations_of(q) != MTA_PEERS_ASSOCIATION &&
            mta_queue_activation(q) != MTA_WHEN_CALLED)
            leave(mta, q, best);
    } else if (self->queues > best->queues + 1 && c->answered_at >= c->balance_at &&
               is_easy_to_move(mta, q)) {
        c->balance_at = c->answered_at + BALANCE_MS;
        leave(mta, q, best);
    }
}

static struct mta_member *next_home(const struct mta *mta, const struct mta_queue *q)
{
    const struct mta_ownership *t = &q->ownership;

    return mta_member(mta, t->leaving || t->holding == MTA_MOVING ? t->successor : t->home);
}

/* Takes a queue without a home if this node suits it best. Nodes list their queues in different
 * orders, so two may each leave a queue to the other. That soon ends, because the node with the
 * fewest queues always takes the first on its own list, and the next poll follows at once. */
static void place(struct mta *mta, struct mta_queue *q, const struct mta_member *self)
{
    struct mta_member *best = best_home(mta, q);

    if (best)
        best->queues++;
    if (best == self)
        take(mta, q);
}

void mta_placement_review(struct mta *mta)
{
    struct mta_member *self = mta_member(mta, mta->cluster->epoch);
    struct mta_queue *q = NULL;

    while ((q = mta_next_queue(mta, q)) != NULL) {
        struct mta_member *home = next_home(mta, q);

        if (home)
            home->queues++;
    }
    while (self && (q = mta_next_queue(mta, q)) != NULL) {
        if (q->ownership.leaving)
            go_on_leaving(mta, q);
        else if (mta_is_home(q))
            review(mta, q, self);
        else if (q->ownership.holding == MTA_AWAY && q->ownership.row &&
                 mta_epoch_is_dead(mta, q->ownership.home))
            place(mta, q, self);
    }
}
