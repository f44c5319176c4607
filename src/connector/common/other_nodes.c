/* SPDX-License-Identifier: Apache-2.0 */
/* In an active/active cluster, other nodes change the pauses of connectors, the blocked callers and
 * the revocation lists in the shared store. This file has them read again after a notification, or
 * whenever notifications may have been lost; blocked callers only when a node comes or goes. It
 * also tells the connectors when the state of this node changes, or a queue moves between nodes. */
#include "connector/common/kind.h"

#include "connector/common/revocation_notes.h"
#include "store/shared.h"

static void read_revocation_lists(struct connectors *all)
{
    all->list_changes++;
    trust_renew(all);
}

/* A number that changes when a node comes or goes, which is when notifications can be lost. */
static uint64_t membership(const struct store_poll *poll)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < poll->node_count; i++)
        sum += 2 * (uint64_t)poll->nodes[i].epoch + poll->nodes[i].dead;
    return sum;
}

static void polled(void *ctx, const struct store_poll *poll)
{
    struct connectors *all = ctx;

    if (!poll)
        return;
    if (all->membership != membership(poll)) {
        all->pauses.is_stale = all->blocks.notes.is_stale = true;
        read_revocation_lists(all);
    }
    pause_refresh(all);
    guard_blocks_refresh(all);
    virtual_addresses_review(all, poll);
    all->membership = membership(poll);
}

static void notified(void *ctx, const struct store_notification *n, size_t count)
{
    struct connectors *all = ctx;
    bool notes = false, lists = false;

    for (size_t i = 0; i < count; i++) {
        const bool missed = n[i].kind == STORE_NOTIFY_MISSED, note = n[i].kind == STORE_NOTIFY_NOTE;

        notes |= missed || note;
        lists |= missed || (note && n[i].about == REVOCATION_NOTES_CHANGED);
    }
    if (notes) {
        all->pauses.is_stale = true;
        pause_refresh(all);
    }
    if (lists)
        read_revocation_lists(all);
}

static void node_changed(void *ctx)
{
    struct connectors *all = ctx;

    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->node_changed)
            k->kind->node_changed(k->state);
    }
    LIST_FOR(struct connector, c, &all->connectors, link) {
        if (!c->kind->node_changed)
            connector_kick(c);
    }
}

void connectors_end_call(struct connectors *all, int64_t id)
{
    struct store_txn *txn = store_begin(mta_store(all->mta));

    if (!txn)
        return;
    store_end_call(txn, id);
    store_commit(&txn, NULL, NULL);
}

void connectors_watch_nodes(struct connectors *all)
{
    all->store_listener =
        (struct store_listener){.polled = polled, .notified = notified, .ctx = all};
    store_listen(mta_store(all->mta), &all->store_listener);
    mta_node_observe(all->mta, node_changed, all);
}

void connectors_unwatch_nodes(struct connectors *all)
{
    store_unlisten(mta_store(all->mta), &all->store_listener);
    mta_notes_cancel(&all->pauses);
    mta_node_observe(all->mta, NULL, NULL);
}
