/* SPDX-License-Identifier: Apache-2.0 */
#include "management/common/roster.h"

#include "base/error.h"
#include "management/config/reload.h"
#include "management/events/alerts.h"
#include "management/queue/statistics.h"
#include "mta/home.h"
#include "store/database.h"
#include "store/shared.h"

#include <stdlib.h>

struct roster {
    struct control *c;
    struct store_listener listener;
    struct io_timer *timer;
    struct roster_view view;
    struct arena arenas[2]; /* of the view, and for the next one */
    unsigned looks;
    int64_t last_event;
    json_t *published;
};

const struct roster_view *roster_view(const struct control *c)
{
    static const struct roster_view none;

    return c->roster ? &c->roster->view : &none;
}

const struct roster_node *roster_living(const struct control *c, int64_t epoch)
{
    const struct roster_view *view = roster_view(c);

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

bool roster_is_silent(const struct control *c, const struct roster_node *node)
{
    return node->epoch != store_epoch(control_store(c)) &&
           mta_node_silence_ms(c->p.mta, node->epoch) > STORE_LEASE_MS;
}

/* Otherwise memory has run out. */
static bool is_whole(const struct roster_view *view)
{
    bool whole = view->nodes && view->queues;

    for (size_t i = 0; whole && i < view->node_count; i++)
        whole = view->nodes[i].name != NULL;
    for (size_t i = 0; whole && i < view->queue_count; i++)
        whole = view->queues[i] != NULL;
    return whole;
}

static void keep(struct roster *r, const struct store_look *look)
{
    struct arena *arena = &r->arenas[r->looks % 2];
    struct roster_view view = {.node_count = look->node_count, .queue_count = look->queue_count};

    arena_reset(arena);
    view.nodes = arena_array(arena, view.node_count, sizeof(*view.nodes));
    view.queues = arena_array(arena, view.queue_count, sizeof(*view.queues));
    for (size_t i = 0; view.nodes && i < view.node_count; i++) {
        const struct store_node *n = &look->nodes[i];

        view.nodes[i] = (struct roster_node){.epoch = n->epoch,
                                             .name = arena_str(arena, n->name),
                                             .dead = n->dead,
                                             .flags = n->state.flags,
                                             .version = n->state.directory,
                                             .figures = arena_dup(arena, n->state.json)};
    }
    for (size_t i = 0; view.queues && i < view.queue_count; i++)
        view.queues[i] = arena_str(arena, look->queues[i].dn);
    if (!is_whole(&view))
        return;
    r->view = view;
    r->looks++;
}

static void looked(void *ctx, const struct store_look *look)
{
    struct roster *r = ctx;
    struct control *c = r->c;

    if (!look)
        return;
    for (size_t i = 0; i < look->node_count; i++) {
        if (look->nodes[i].dead && roster_living(c, look->nodes[i].epoch))
            control_alerts_doubt(c); /* its last news may be lost */
    }
    keep(r, look);
    reload_follow(c->reload, look->directory);
    control_alerts_review(c);
    if (c->admin && look->last_event != r->last_event) {
        r->last_event = look->last_event;
        admin_events_changed(c->admin);
        control_alerts_follow(c);
    }
}

static void heard(void *ctx, const struct store_news *news, size_t count)
{
    struct control *c = ((struct roster *)ctx)->c;

    for (const struct store_news *n = news; n < news + count; n++) {
        if (n->kind == STORE_NEWS_DIRECTORY)
            reload_follow(c->reload, n->id);
        if (n->kind == STORE_NEWS_MISSED ||
            (n->kind == STORE_NEWS_NOTE && n->about == ALERT_NEWS)) {
            control_alerts_doubt(c);
            control_alerts_review(c);
        }
    }
}

static void publish(void *ctx)
{
    struct roster *r = ctx;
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
    mta_io(r->c->p.mta)->ops->timer_set(r->timer, STORE_BEAT_MS);
}

void roster_publish(struct roster *r)
{
    struct store_look look;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (store_look_now(control_store(r->c), &arena, &look) == X4_OK)
        keep(r, &look);
    arena_free(&arena);
    publish(r);
}

struct roster *roster_new(struct control *c)
{
    struct roster *r = calloc(1, sizeof(*r));
    struct io *io = mta_io(c->p.mta);

    if (!r)
        return NULL;
    r->timer = io->ops->timer_new(io, publish, r);
    if (!r->timer) {
        free(r);
        return NULL;
    }
    r->c = c;
    r->listener = (struct store_listener){.looked = looked, .heard = heard, .ctx = r};
    arena_init(&r->arenas[0], CONTROL_ARENA);
    arena_init(&r->arenas[1], CONTROL_ARENA);
    store_listen(control_store(c), &r->listener);
    return r;
}

void roster_free(struct roster **handle)
{
    struct roster *r = *handle;

    *handle = NULL;
    if (!r)
        return;
    mta_io(r->c->p.mta)->ops->timer_free(&r->timer);
    arena_free(&r->arenas[0]);
    arena_free(&r->arenas[1]);
    json_decref(r->published);
    free(r);
}
