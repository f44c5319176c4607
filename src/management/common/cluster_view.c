/* SPDX-License-Identifier: Apache-2.0 */
#include "management/common/cluster_view.h"

#include "management/common/context.h"
#include "mta/active/active.h"
#include "store/database.h"
#include "store/shared.h"

#include <stdlib.h>

struct cluster_view {
    struct cluster_snapshot view;
    struct arena arenas[2]; /* of the view, and for the next one */
    unsigned polls;
};

const struct cluster_snapshot *cluster_snapshot(const struct control *c)
{
    static const struct cluster_snapshot none;

    return c->cluster_view ? &c->cluster_view->view : &none;
}

const struct cluster_node *cluster_living_node(const struct control *c, int64_t epoch)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        if (view->nodes[i].epoch == epoch && !view->nodes[i].dead)
            return &view->nodes[i];
    }
    return NULL;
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

/* Otherwise memory has run out. */
static bool is_whole(const struct cluster_snapshot *view)
{
    bool whole = view->nodes && view->queues;

    for (size_t i = 0; whole && i < view->node_count; i++)
        whole = view->nodes[i].name != NULL;
    for (size_t i = 0; whole && i < view->queue_count; i++)
        whole = view->queues[i] != NULL;
    return whole;
}

void cluster_view_update(struct cluster_view *r, const struct store_poll *poll)
{
    struct arena *arena = &r->arenas[r->polls % 2];
    struct cluster_snapshot view = {.node_count = poll->node_count,
                                    .queue_count = poll->queue_count};

    arena_reset(arena);
    view.nodes = arena_array(arena, view.node_count, sizeof(*view.nodes));
    view.queues = arena_array(arena, view.queue_count, sizeof(*view.queues));
    for (size_t i = 0; view.nodes && i < view.node_count; i++) {
        const struct store_node *n = &poll->nodes[i];

        view.nodes[i] = (struct cluster_node){.epoch = n->epoch,
                                              .name = arena_str(arena, n->name),
                                              .dead = n->dead,
                                              .flags = n->state.flags,
                                              .version = n->state.directory,
                                              .figures = arena_dup(arena, n->state.json)};
    }
    for (size_t i = 0; view.queues && i < view.queue_count; i++)
        view.queues[i] = arena_str(arena, poll->queues[i].dn);
    if (!is_whole(&view))
        return;
    r->view = view;
    r->polls++;
}

struct cluster_view *cluster_view_new(void)
{
    struct cluster_view *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    arena_init(&r->arenas[0], CONTROL_ARENA);
    arena_init(&r->arenas[1], CONTROL_ARENA);
    return r;
}

void cluster_view_free(struct cluster_view **handle)
{
    struct cluster_view *r = *handle;

    *handle = NULL;
    if (!r)
        return;
    arena_free(&r->arenas[0]);
    arena_free(&r->arenas[1]);
    free(r);
}
