/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out which nodes of the cluster live. Each poll of the store shows their heartbeats. When
 * one has stood still for longer than a lease can last, this node marks that node dead in the
 * store, so that its queues can be given to others. It then reads its own queues again, in case the
 * dead node has added items unannounced. Old rows of dead nodes are deleted here too. */
#include "mta/active/cluster.h"

#include "base/error.h"
#include "mta/active/active.h"
#include "mta/core/clock.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    /* A starting node reads the directory before its first heartbeat. It has no queue yet, so the
     * others can be patient. */
    STARTING_MS = 60 * 1000,
    /* After an outage, the other nodes may need this much longer than we do to reach the store
     * again. */
    RECONNECT_MS = 2000,
    NAME_MAX_LEN = 256,
    DEAD_ROWS = 16, /* rows of dead nodes that stay for operators to see */
};

struct mta_member *mta_member(const struct mta *mta, int64_t epoch)
{
    for (size_t i = 0; i < mta->cluster->member_count; i++) {
        if (mta->cluster->members[i].epoch == epoch)
            return &mta->cluster->members[i];
    }
    return NULL;
}

const struct store_node *mta_own_row(const struct mta *mta, const struct store_poll *poll)
{
    for (size_t i = 0; i < poll->node_count; i++) {
        if (poll->nodes[i].epoch == mta->cluster->epoch && !poll->nodes[i].dead)
            return &poll->nodes[i];
    }
    return NULL;
}

enum mta_maker mta_members_maker_of(const struct mta *mta, int64_t id)
{
    if (store_epoch_of(id) == mta->cluster->epoch)
        return MTA_THIS_NODE;
    return mta_epoch_is_dead(mta, store_epoch_of(id)) ? MTA_DEAD_NODE : MTA_LIVING_NODE;
}

bool mta_epoch_is_dead(const struct mta *mta, int64_t epoch)
{
    return epoch <= mta->cluster->newest_epoch && !mta_member(mta, epoch);
}

int64_t mta_node_silence_ms(const struct mta *mta, int64_t epoch)
{
    const struct mta_member *m = mta_member(mta, epoch);
    const int64_t silence = m ? mta->cluster->answered_at - m->still_since : 0;

    return silence > 0 ? silence : 0;
}

bool mta_all_nodes_lived_at(const struct mta *mta, int64_t time)
{
    for (size_t i = 0; i < mta->cluster->member_count; i++) {
        const struct mta_member *m = &mta->cluster->members[i];

        if (m->epoch != mta->cluster->epoch && m->lived_at <= time)
            return false;
    }
    return true;
}

bool mta_node_has_namesake(const struct mta *mta)
{
    return mta->cluster->has_namesake;
}

static void count_silence_from(struct mta_member *m, int64_t time)
{
    if (m->still_since < time)
        m->still_since = time;
}

/* ---- taking a node for dead ------------------------------------------------------------------ */

struct takeover {
    struct mta *mta;
    int64_t epoch;
    size_t queues;
    char name[NAME_MAX_LEN];
};

static void taken(void *ctx, int result)
{
    struct takeover *t = ctx;
    struct mta_member *m = mta_member(t->mta, t->epoch);

    /* The node is committing, so it lives. Each further attempt to mark it dead would only hold up
     * our own commits. */
    if (result == X4_EBUSY && m) {
        m->is_slow = true;
        count_silence_from(m, mta_fresh_now(t->mta));
    }
    if (result == X4_OK)
        LOG_EVENT(t->mta->log, mta_wall(t->mta), EVENT_NODE_GONE, EV_STR("name", t->name),
                  EV_INT("count", t->queues));
    t->mta->cluster->taking = false;
    if (result == X4_OK)
        mta_poll_soon(t->mta);
    free(t);
}

static void take(struct mta *mta, const struct store_poll *poll, const struct store_node *node)
{
    struct takeover *t = mta->cluster->taking ? NULL : calloc(1, sizeof(*t));
    struct store_txn *txn = t ? store_begin(mta->store) : NULL;

    if (!txn) {
        free(t);
        return;
    }
    t->mta = mta;
    t->epoch = node->epoch;
    snprintf(t->name, sizeof(t->name), "%.*s", (int)node->name.len, (const char *)node->name.p);
    for (size_t i = 0; i < poll->queue_count; i++)
        t->queues += poll->queues[i].home == node->epoch;
    mta->cluster->taking = true;
    store_take_node(txn, node);
    store_notify(txn, STORE_NOTIFY_HOMES, 0, 0);
    store_commit(&txn, taken, t);
}

static bool has_started_again(const struct store_poll *poll, size_t n)
{
    for (size_t i = n + 1; i < poll->node_count; i++) {
        if (slice_eq(poll->nodes[i].name, poll->nodes[n].name))
            return true;
    }
    return false;
}

/* Deletes the row of a dead node that has started again, or the oldest of too many. The newest row
 * always stays, because only it shows a node that came and went between two polls. */
static void forget_dead_node(struct mta *mta, const struct store_poll *poll)
{
    const bool too_many = poll->node_count > mta->cluster->member_count + DEAD_ROWS;

    for (size_t i = 0; i + 1 < poll->node_count; i++) {
        struct store_txn *txn;

        if (!poll->nodes[i].dead || !(too_many || has_started_again(poll, i)))
            continue;
        txn = store_begin(mta->store);
        if (txn) {
            store_forget_node(txn, poll->nodes[i].epoch);
            store_commit(&txn, NULL, NULL);
        }
        return;
    }
}

/* ---- watching -------------------------------------------------------------------------------- */

/* While our own commits are slow, the other node's probably are too. So its silence counts only
 * after we have made more commits than it takes for every node to have its turn at a lock. */
static bool may_be_as_slow_as_we(const struct mta *mta, const struct mta_member *m,
                                 int64_t our_heartbeat)
{
    const bool has_lapsed = mta_fresh_now(mta) >= mta_lease_end(mta);

    return has_lapsed && our_heartbeat - m->our_heartbeat <= (int64_t)mta->cluster->member_count;
}

/* Returns what is known of a living node after this poll. */
static struct mta_member watch(const struct mta *mta, const struct store_node *node,
                               int64_t our_heartbeat, bool is_continuous)
{
    const struct mta_member *before = mta_member(mta, node->epoch);
    const int64_t now = mta->cluster->answered_at;
    struct mta_member m = {.epoch = node->epoch,
                           .session = node->session,
                           .heartbeat = node->heartbeat,
                           .still_since = now,
                           .seen_at = now,
                           .moved_at = now,
                           .our_heartbeat = our_heartbeat,
                           .addresses = node->state.addresses};

    if (before && before->heartbeat == m.heartbeat && before->session == m.session) {
        m.still_since = before->still_since;
        m.lived_at = before->lived_at;
        m.moved_at = before->moved_at;
        m.our_heartbeat = before->our_heartbeat;
        m.is_slow = before->is_slow;
    } else if (before) {
        m.lived_at = before->seen_at;
        m.is_slow = before->is_slow && now - before->moved_at >= STORE_LEASE_MS;
        m.still_since += m.is_slow ? STORE_SLOW_COMMIT_MS : 0;
    }
    if (!is_continuous || may_be_as_slow_as_we(mta, &m, our_heartbeat))
        count_silence_from(&m, now + RECONNECT_MS);
    m.takes_queues = mta_node_state_of(node->state.flags) == MTA_NODE_READY &&
                     now - m.still_since < STORE_LEASE_MS;
    if (m.epoch == mta->cluster->epoch) {
        m.takes_queues = node->state.flags && mta->node.state == MTA_NODE_READY;
        mta->cluster->flags_seen = node->state.flags;
    }
    return m;
}

/* After a crash our own previous row is not dead yet, but its heartbeat does not advance. */
static bool finds_namesake(const struct mta *mta, const struct store_poll *poll,
                           const struct store_node *own)
{
    for (const struct store_node *node = poll->nodes; own && node < own; node++) {
        const struct mta_member *m = mta_member(mta, node->epoch);

        if (m && m->lived_at && slice_eq(node->name, own->name))
            return true;
    }
    return false;
}

int mta_members_review(struct mta *mta, const struct store_poll *poll, bool is_continuous)
{
    struct mta_cluster *c = mta->cluster;
    struct mta_member *members = calloc(poll->node_count + 1, sizeof(*members));
    const int64_t newest = poll->node_count ? poll->nodes[poll->node_count - 1].epoch : 0;
    const struct store_node *own = mta_own_row(mta, poll);
    const int64_t our_heartbeat = own ? own->heartbeat : 0;
    size_t count = 0, survivors = 0;

    if (!members)
        return X4_ENOMEM;
    for (size_t i = 0; i < poll->node_count; i++) {
        const struct store_node *node = &poll->nodes[i];

        if (node->dead)
            continue;
        survivors += mta_member(mta, node->epoch) != NULL;
        members[count] = watch(mta, node, our_heartbeat, is_continuous);
        if (node->epoch != c->epoch && c->answered_at - members[count].still_since >=
                                           (node->state.flags ? STORE_DEAD_MS : STARTING_MS))
            take(mta, poll, node);
        count++;
    }
    /* Rule 3: a node that has died may have committed items without notifying their homes. */
    if (survivors < c->member_count || newest > c->newest_epoch)
        mta_items_read_again(mta);
    free(c->members);
    c->members = members;
    c->member_count = count;
    c->newest_epoch = newest;
    c->has_namesake = finds_namesake(mta, poll, own);
    if (is_continuous && mta_does_upkeep(mta))
        forget_dead_node(mta, poll);
    return X4_OK;
}
