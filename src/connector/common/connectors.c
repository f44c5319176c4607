/* SPDX-License-Identifier: Apache-2.0 */
/* Starts, reconfigures and stops the connectors of this server, and their kinds (the code that
 * serves each type of connector). After each change of the configuration it creates, updates,
 * renames or removes connectors, and has listeners and certificate files updated. It lets a
 * connector send when its queue has work. At an orderly stop it waits for transfers to finish, for
 * at most stop-timeout. */
#include "connector/common/kind.h"

#include "base/error.h"
#include "base/units.h"
#include "connector/common/calls.h"
#include "connector/common/trust.h"
#include "mta/routing/former_holder.h"

#include <assert.h>
#include <stdlib.h>

enum { DRAIN_MS = 100 };

/* ---- one connector --------------------------------------------------------------------------- */

static void kicked(void *c)
{
    connector_kick(c);
}

static enum mta_activation activation(void *c)
{
    return connector_activation(c);
}

struct connector *connector_of_queue(const struct mta_queue *q)
{
    return q && q->ops && q->ops->kick == kicked ? q->ctx : NULL;
}

struct connector *connector_find(const struct connectors *all, const char *dn)
{
    return connector_of_queue(mta_find_queue(all->mta, dn));
}

static void connector_free(struct connector *c)
{
    if (c->queue->ctx == c) /* the queue stays, because pending commits may still use it */
        mta_serve(c->queue, NULL, NULL);
    if (c->kind->release)
        c->kind->release(c);
    c->all->io->ops->timer_free(&c->timer);
    list_remove(&c->link);
    pause_free(&c->pause);
    free(c->dn);
    free(c);
}

static void dispatch(void *ctx)
{
    struct connector *c = ctx;

    if (c->removed) {
        if (!c->kind->is_busy || !c->kind->is_busy(c))
            connector_free(c);
        return;
    }
    if (connector_has_pause(c)) {
        c->all->io->ops->timer_set(c->timer, connector_pause_wait_ms(c));
    } else if (c->pause.json) {
        x4_json_replace(&c->pause.json, NULL);
        mta_divert_paused(c->all->mta);
    }
    if (c->kind->dispatch)
        c->kind->dispatch(c);
}

/* There is always a kind for the object's class, because the MTA refuses a configuration
 * otherwise. */
static struct connector *connector_new(struct connectors *all, const struct conf_object *o)
{
    const struct connector_running_kind *k = all->kinds;
    struct connector *c;

    while (k->kind && !mta_kind_serves(&k->kind->routing, o))
        k++;
    assert(k->kind);
    c = calloc(1, k->kind->connector_size ? k->kind->connector_size : sizeof(*c));
    if (!c)
        return NULL;
    *c = (struct connector){
        .all = all,
        .kind = k->kind,
        .state = k->state,
        .dn = strdup(o->dn),
        .queue = mta_queue_of(all->mta, o->dn),
        .queue_ops = {kicked, activation, k->kind->can_call_from, k->kind->open_associations},
        .timer = all->io->ops->timer_new(all->io, dispatch, c),
    };
    if (!c->dn || !c->queue || !c->timer) {
        all->io->ops->timer_free(&c->timer);
        free(c->dn);
        free(c);
        return NULL;
    }
    list_push_back(&all->connectors, &c->link);
    mta_queue_set_name_case(c->queue, slice_str(o->dn));
    mta_serve(c->queue, &c->queue_ops, c);
    return c;
}

/* Messages that were being sent return to the queue. The next dispatch frees the connector. */
static void remove_connector(struct connector *c)
{
    assert(!c->removed);
    c->removed = true;
    pause_forget(c);
    mta_peer_forget(c->all->mta, c->queue);
    if (c->queue->ctx == c)
        mta_serve(c->queue, NULL, NULL);
    if (c->kind->remove)
        c->kind->remove(c);
    connector_kick(c);
}

/* ---- following the directory ----------------------------------------------------------------- */

struct following {
    struct connectors *all;
    const struct directory *before;
    bool some, every;         /* connectors may be affected */
    bool credentials_changed; /* our server's MTA name or password */
};

/* Returns NULL if the connector runs on another server, or memory is lacking. */
static struct connector *follow_connector(struct connectors *all, const struct conf_object *o,
                                          bool credentials_changed)
{
    struct connector *c = connector_find(all, o->dn);
    struct mta_next_hop hop;

    if (!mta_describe_next_hop(all->mta, o->dn, &hop) || hop.server != mta_server(all->mta))
        return NULL;
    if (!c && !(c = connector_new(all, o)))
        return NULL;
    c->stale = false;
    c->object = o;
    c->enabled = conf_bool(o, "enabled");
    if (c->kind->configure)
        c->kind->configure(c, credentials_changed);
    connector_kick(c);
    return c;
}

static void follow_every_connector(const struct following *f)
{
    const struct directory *d = mta_directory(f->all->mta);

    LIST_FOR(struct connector, c, &f->all->connectors, link)
        c->stale = true;
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_CONNECTOR, o)) != NULL;)
        follow_connector(f->all, o, f->credentials_changed);
    LIST_FOR_SAFE(struct connector, c, &f->all->connectors, link) {
        if (c->stale && !c->removed)
            remove_connector(c);
    }
}

/* If one change removes a connector and adds another for the same peer, treat the change as a
 * rename. Both an explicit rename and an initial configuration file can produce such a change. */
static void follow_rename(const struct following *f, struct connector *c)
{
    const struct directory *d = mta_directory(f->all->mta);

    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_CONNECTOR, o)) != NULL;) {
        struct connector *successor;

        if (!mta_leads_to_same_peer(f->all->mta, c->object, o) || directory_find(f->before, o->dn))
            continue;
        successor = follow_connector(f->all, o, false);
        if (!successor)
            continue;
        pause_inherit(successor, c);
        for (int way = 0; way < MTA_WAYS; way++) {
            successor->queue->flows[way] = c->queue->flows[way];
            successor->queue->flows[way].has_state_changed = true;
        }
        if (c->kind->renamed)
            c->kind->renamed(c, successor);
    }
}

static void follow_change(void *ctx, enum directory_change change, const struct conf_object *before,
                          const struct conf_object *after)
{
    struct following *f = ctx;
    const struct conf_object *o = before ? before : after;
    struct connector *c;

    (void)change;
    if (o->class_->id == CONF_SERVER && before && after)
        f->credentials_changed |=
            conf_differs(before, after, "mta-name") || conf_differs(before, after, "mta-password");
    if (o->class_->id != CONF_CONNECTOR) {
        f->every = true;
        return;
    }
    f->some = true;
    c = connector_find(f->all, o->dn);
    if (c && !after)
        follow_rename(f, c);
    if (!(after && follow_connector(f->all, after, false)) && c)
        remove_connector(c);
}

/* Unchanged connectors are not touched, so one that waits after a failed open goes on waiting. The
 * old directory is kept to the end, so that a kind can compare its objects with the new ones. */
void connectors_configure(struct connectors *all)
{
    struct directory *before = all->followed;
    struct following f = {.all = all, .before = before, .every = !before};

    all->starting = !before;
    all->followed = directory_ref(mta_directory(all->mta));
    if (before)
        directory_diff(before, all->followed, CONF_TRANSFER_CLASSES, follow_change, &f);
    if (f.some || f.every)
        calls_configure(all, all->starting);
    if (f.every) {
        connector_stacks_configure(all);
        follow_every_connector(&f);
    }
    if (f.some || f.every)
        trust_configure(all);
    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->configured)
            k->kind->configured(k->state, f.some || f.every);
    }
    pause_invalidate(all);
    all->starting = false;
    if (before)
        directory_unref(&before);
}

/* ---- the orderly stop ------------------------------------------------------------------------ */

int64_t connectors_stop_timeout_ms(const struct connectors *all)
{
    return conf_int(mta_server(all->mta), "stop-timeout") * SECOND_MS;
}

static void drain_kinds(struct connectors *all, bool overdue)
{
    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->drain)
            k->kind->drain(k->state, overdue);
    }
}

static bool is_handing_over(const struct connectors *all)
{
    if (mta_node_state(all->mta) >= MTA_NODE_FROZEN || connectors_now(all) >= all->drain_until)
        return false;
    return !mta_node_ops(all->mta)->has_handed_over(all->mta) || virtual_addresses_are_leaving(all);
}

static void drain_step(void *ctx)
{
    struct connectors *all = ctx;

    drain_kinds(all, false);
    if (connectors_connection_count(all) && connectors_now(all) >= all->drain_until) {
        LOG_EVENT(all->log, connectors_wall(all), EVENT_STOP_OVERDUE,
                  EV_INT("count", connectors_connection_count(all)),
                  EV_INT("seconds", connectors_stop_timeout_ms(all) / SECOND_MS));
        drain_kinds(all, true);
    }
    if (connectors_connection_count(all) || is_handing_over(all))
        all->io->ops->timer_set(all->drain_timer, DRAIN_MS);
    else if (all->drained)
        all->drained(all->drained_ctx);
}

void connectors_drain(struct connectors *all, void (*done)(void *ctx), void *ctx)
{
    all->draining = true;
    all->drain_until = connectors_now(all) + connectors_stop_timeout_ms(all);
    all->drained = done;
    all->drained_ctx = ctx;
    mta_node_ops(all->mta)->hand_over(all->mta);
    LIST_FOR(struct connector_stack, s, &all->stacks, link)
        connector_stack_close(s);
    all->io->ops->timer_set(all->drain_timer, 0);
}

bool connectors_are_stopping(const struct connectors *all)
{
    return all->draining;
}

/* ---- the whole ------------------------------------------------------------------------------- */

struct mta_kinds connectors_routing(const struct connector_kind *const *kinds)
{
    struct mta_kinds routing = {.count = 0};

    for (; *kinds; kinds++) {
        assert(routing.count < MTA_KINDS_MAX);
        routing.kind[routing.count++] = &(*kinds)->routing;
    }
    return routing;
}

static int start_kind(struct connectors *all, struct connector_running_kind *k,
                      const struct connector_kind *kind)
{
    assert(!kind->can_call_from == !kind->open_associations);
    assert(!kind->connector_size || kind->connector_size >= sizeof(struct connector));
    if (kind->state_size && !(k->state = calloc(1, kind->state_size)))
        return X4_ENOMEM;
    k->kind = kind;
    return kind->start ? kind->start(k->state, all) : X4_OK;
}

struct connectors *connectors_new(struct mta *mta, const struct connector_kind *const *kinds)
{
    struct connectors *all = calloc(1, sizeof(*all));
    bool failed;

    if (!all)
        return NULL;
    *all = (struct connectors){.mta = mta, .io = mta_io(mta), .log = mta_log(mta)};
    mta_set_kinds(mta, connectors_routing(kinds));
    list_init(&all->connectors);
    list_init(&all->stacks);
    list_init(&all->files);
    list_init(&all->reservations);
    list_init(&all->traces);
    list_init(&all->host_lookups);
    all->listen_timer = all->io->ops->timer_new(all->io, connectors_listen, all);
    all->drain_timer = all->io->ops->timer_new(all->io, drain_step, all);
    failed = !all->listen_timer || !all->drain_timer || calls_init(all) || trust_init(all);
    for (size_t i = 0; kinds[i] && !failed; i++)
        failed = start_kind(all, &all->kinds[i], kinds[i]) != X4_OK;
    connectors_watch_nodes(all);
    if (failed)
        connectors_free(&all);
    return all;
}

void connectors_free(struct connectors **handle)
{
    struct connectors *all = *handle;

    *handle = NULL;
    if (!all)
        return;
    all->draining = true;
    connectors_end_lookups(all);
    while (!list_empty(&all->traces)) /* They belong to management/, which is freed later. */
        list_remove(all->traces.next);
    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->stop)
            k->kind->stop(k->state);
    }
    while (!list_empty(&all->connectors))
        connector_free(LIST_ITEM(all->connectors.next, struct connector, link));
    while (!list_empty(&all->stacks))
        connector_stack_free(LIST_ITEM(all->stacks.next, struct connector_stack, link));
    CONNECTORS_EACH_KIND(k, all)
        free(k->state);
    all->io->ops->timer_free(&all->drain_timer);
    all->io->ops->timer_free(&all->listen_timer);
    trust_free(all);
    connectors_unwatch_nodes(all);
    guard_blocks_free(&all->blocks);
    guard_free(&all->guard);
    if (all->followed)
        directory_unref(&all->followed);
    free(all);
}
