/* SPDX-License-Identifier: Apache-2.0 */
/* Each node of a cluster regularly polls the shared database for the state of all nodes. This file
 * keeps a copy of the last result, so that the API can describe the other nodes without waiting for
 * the database. It also judges whether another node has fallen silent, and whether the database is
 * in such a state that a commit would hang. */
#include "management/common/cluster_view.h"

#include "management/common/context.h"
#include "mta/active/active.h"
#include "store/database.h"
#include "store/shared.h"

const struct cluster_snapshot *cluster_snapshot(const struct control *c)
{
    static const struct cluster_snapshot none;

    return c->cluster_view ? c->cluster_view : &none;
}

const struct cluster_node *cluster_live_node(const struct control *c, int64_t epoch)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        if (view->nodes[i].epoch == epoch && !view->nodes[i].dead)
            return &view->nodes[i];
    }
    return NULL;
}

bool cluster_node_is_running(const struct control *c, const char *name)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        if (!view->nodes[i].dead && strcmp(view->nodes[i].name, name) == 0)
            return true;
    }
    return false;
}

bool control_commits_wait(const struct control *c)
{
    enum { PATIENCE_MS = STORE_SLOW_COMMIT_MS }; /* while no cause is known */
    struct io *io = mta_io(c->p.mta);
    const int64_t lease = store_lease(control_store(c));

    if (mta_node_state(c->p.mta) < MTA_NODE_FROZEN) /* a commit that is merely slow will end */
        return false;
    return store_has_problem(control_store(c)) ||
           (lease != INT64_MIN && lease < io->ops->now(io) - PATIENCE_MS);
}

bool cluster_node_is_silent(const struct control *c, const struct cluster_node *node)
{
    return node->epoch != store_epoch(control_store(c)) &&
           mta_node_silence_ms(c->p.mta, node->epoch) > STORE_LEASE_MS;
}

/* False: out of memory. */
static bool copy_poll(struct cluster_snapshot *view, const struct store_poll *poll)
{
    struct arena *arena = &view->arena;

    view->nodes = arena_array(arena, view->node_count, sizeof(*view->nodes));
    view->queues = arena_array(arena, view->queue_count, sizeof(*view->queues));
    if (!view->nodes || !view->queues)
        return false;
    for (size_t i = 0; i < view->node_count; i++) {
        const struct store_node *n = &poll->nodes[i];

        view->nodes[i] = (struct cluster_node){.epoch = n->epoch,
                                               .name = arena_str(arena, n->name),
                                               .dead = n->dead,
                                               .flags = n->state.flags,
                                               .speaks = n->speaks,
                                               .version = n->state.directory,
                                               .figures = arena_dup(arena, n->state.json),
                                               .addresses = arena_dup(arena, n->state.addresses)};
        if (!view->nodes[i].name)
            return false;
    }
    for (size_t i = 0; i < view->queue_count; i++) {
        view->queues[i] = arena_str(arena, poll->queues[i].dn);
        if (!view->queues[i])
            return false;
    }
    return true;
}

void cluster_view_update(struct cluster_snapshot *view, const struct store_poll *poll)
{
    struct cluster_snapshot next = {.node_count = poll->node_count,
                                    .queue_count = poll->queue_count};

    arena_init(&next.arena, CONTROL_ARENA);
    if (!copy_poll(&next, poll)) {
        arena_free(&next.arena);
        return;
    }
    arena_free(&view->arena);
    *view = next;
}
