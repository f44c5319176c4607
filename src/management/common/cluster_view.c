/* SPDX-License-Identifier: Apache-2.0 */
#include "management/common/cluster_view.h"

#include "base/error.h"
#include "management/config/reload.h"
#include "management/events/alerts.h"
#include "management/queue/statistics.h"
#include "mta/node.h"
#include "store/database.h"
#include "store/shared.h"

#include <stdlib.h>

struct cluster_view {
    struct control *c;
    struct store_listener listener;
    struct io_timer *timer;
    struct cluster_snapshot view;
    struct arena arenas[2]; /* of the view, and for the next one */
    unsigned polls;
    int64_t last_event;
    json_t *published;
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

static void keep(struct cluster_view *r, const struct store_poll *poll)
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

static void polled(void *ctx, const struct store_poll *poll)
{
    struct cluster_view *r = ctx;
    struct control *c = r->c;

    if (!poll)
        return;
    for (size_t i = 0; i < poll->node_count; i++) {
        if (poll->nodes[i].dead && cluster_living_node(c, poll->nodes[i].epoch))
            control_alerts_doubt(c); /* its last news may be lost */
    }
    keep(r, poll);
    reload_follow(c->reload, poll->directory);
    control_alerts_review(c);
    if (c->admin && poll->last_event != r->last_event) {
        r->last_event = poll->last_event;
        admin_events_changed(c->admin);
        control_alerts_follow(c);
    }
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    struct control *c = ((struct cluster_view *)ctx)->c;

    for (const struct store_notification *n = notification; n < notification + count; n++) {
        if (n->kind == STORE_NOTIFY_DIRECTORY)
            reload_follow(c->reload, n->id);
        if (n->kind == STORE_NOTIFY_MISSED ||
            (n->kind == STORE_NOTIFY_NOTE && n->about == ALERT_NOTIFICATION)) {
            control_alerts_doubt(c);
            control_alerts_review(c);
        }
    }
}

static void publish(void *ctx)
{
    struct cluster_view *r = ctx;
    json_t *node;
    char *text;

    census_refresh(r->c->census);
    node = control_own_node(r->c);
    text = json_equal(node, r->published) ? NULL : json_dumps(node, JSON_COMPACT);
    if (text && mta_node_set_json(r->c->p.mta, slice_str(text)) == X4_OK) {
        json_decref(r->published);
        r->published = json_incref(node);
    }
    conf_json_text_free(text);
    json_decref(node);
    mta_io(r->c->p.mta)->ops->timer_set(r->timer, STORE_HEARTBEAT_MS);
}

void cluster_view_publish(struct cluster_view *r)
{
    struct store_poll poll;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (store_poll_now(control_store(r->c), &arena, &poll) == X4_OK)
        keep(r, &poll);
    arena_free(&arena);
    publish(r);
}

struct cluster_view *cluster_view_new(struct control *c)
{
    struct cluster_view *r = calloc(1, sizeof(*r));
    struct io *io = mta_io(c->p.mta);

    if (!r)
        return NULL;
    r->timer = io->ops->timer_new(io, publish, r);
    if (!r->timer) {
        free(r);
        return NULL;
    }
    r->c = c;
    r->listener = (struct store_listener){.polled = polled, .notified = notified, .ctx = r};
    arena_init(&r->arenas[0], CONTROL_ARENA);
    arena_init(&r->arenas[1], CONTROL_ARENA);
    store_listen(control_store(c), &r->listener);
    return r;
}

void cluster_view_free(struct cluster_view **handle)
{
    struct cluster_view *r = *handle;

    *handle = NULL;
    if (!r)
        return;
    mta_io(r->c->p.mta)->ops->timer_free(&r->timer);
    arena_free(&r->arenas[0]);
    arena_free(&r->arenas[1]);
    json_decref(r->published);
    free(r);
}
