/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, changes and removes stacks and connectors as the directory says, and shuts them down. */
#include "connector/x400/profile/next_hop.h"
#include "connector/x400/state/state.h"
#include "connector/x400/state/used_tokens.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/routing/former_holder.h"

#include <stdio.h>
#include <stdlib.h>

enum { DRAIN_MS = 100 };

int64_t x400_now(const struct x400 *x)
{
    return x->io->ops->now(x->io);
}

int64_t x400_wall(const struct x400 *x)
{
    return x->io->ops->wall(x->io);
}

const char *x400_mode_name(enum stack_mode mode)
{
    static const char *const names[] = {[STACK_NORMAL] = "1988-normal",
                                        [STACK_X410_1988] = "1988-x410",
                                        [STACK_X410_1984] = "1984"};

    return names[mode];
}

const char *x400_layer_name(enum stack_layer layer)
{
    static const char *const names[] = {[STACK_LAYER_TRANSPORT] = "transport",
                                        [STACK_LAYER_SESSION] = "session",
                                        [STACK_LAYER_PRESENTATION] = "presentation",
                                        [STACK_LAYER_ACSE] = "ACSE",
                                        [STACK_LAYER_RTSE] = "RTSE",
                                        [STACK_LAYER_MTA] = "MTA",
                                        [STACK_LAYER_LOCAL] = "this MTA"};

    return names[layer];
}

static void kicked(void *ctx)
{
    x400_connector_kick(ctx);
}

static enum mta_activation activation(void *ctx)
{
    return x400_connector_activation(ctx);
}

static const struct mta_queue_ops queue_ops = {.kick = kicked,
                                               .activation = activation,
                                               .can_call_from = x400_can_call_from,
                                               .associations = x400_open_associations};

struct x400_connector *x400_serving(const struct mta_queue *q)
{
    return q && q->ops == &queue_ops ? q->ctx : NULL;
}

/* Finds it by its queue, which refers to the connector until that is removed. */
struct x400_connector *x400_find(const struct x400 *x, const char *dn)
{
    return x400_serving(mta_find_queue(x->mta, dn));
}

struct x400 *x400_new(struct mta *mta)
{
    struct x400 *x = calloc(1, sizeof(*x));

    if (!x)
        return NULL;
    x->mta = mta;
    x->io = mta_io(mta);
    x->log = mta_log(mta);
    x400_describe_next_hops(mta);
    list_init(&x->stacks);
    list_init(&x->connectors);
    list_init(&x->associations);
    list_init(&x->pings);
    list_init(&x->files);
    list_init(&x->questions);
    x->ahead.octets = malloc(X400_AHEAD);
    if (!x->ahead.octets || x400_calls_init(x) || x400_receive_limit_init(x) ||
        x400_listen_init(x) || x400_names_init(x) || x400_trust_init(x) || x400_node_init(x))
        x400_free(&x);
    return x;
}

/* ---- stacks ---------------------------------------------------------------------------------- */

struct connector_stack *x400_stack_of(const struct x400 *x, const char *dn)
{
    LIST_EACH(it, &x->stacks)
    {
        struct connector_stack *s = LIST_ITEM(it, struct connector_stack, link);

        if (conf_dn_equal(s->dn, dn))
            return s;
    }
    return NULL;
}

/* The stack with this name, new if there is none; NULL: out of memory. */
static struct connector_stack *make_stack(struct x400 *x, const char *dn)
{
    struct connector_stack *s = x400_stack_of(x, dn);

    if (s)
        return s;
    s = calloc(1, sizeof(*s));
    if (!s)
        return NULL;
    s->x = x;
    s->dn = strdup(dn);
    list_init(&s->listeners);
    list_push_back(&x->stacks, &s->link);
    return s;
}

static void free_stack(struct connector_stack *s)
{
    LIST_EACH_SAFE(it, &s->x->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->called == s)
            x400_assoc_cut(a, "its stack was removed");
    }
    x400_listen_no_more(s);
    list_remove(&s->link);
    free(s->dn);
    free(s);
}

static void follow_stacks(struct x400 *x)
{
    const struct directory *d = mta_directory(x->mta);
    const struct conf_object *server = mta_server(x->mta);

    LIST_EACH(it, &x->stacks)
    {
        LIST_ITEM(it, struct connector_stack, link)->stale = true;
    }
    for (const struct conf_object *o = directory_next(d, CONF_STACK, NULL); o;
         o = directory_next(d, CONF_STACK, o)) {
        struct connector_stack *s;

        if (directory_above(d, o, CONF_SERVER) != server)
            continue; /* it belongs to another node */
        s = make_stack(x, o->dn);
        if (!s)
            continue;
        s->stale = false;
        s->changed = s->object != o;
        s->object = o;
        connector_stack_profile_load(&s->profile, o);
    }
    LIST_EACH_SAFE(it, &x->stacks)
    {
        struct connector_stack *s = LIST_ITEM(it, struct connector_stack, link);

        if (s->stale)
            free_stack(s);
    }
    x400_listen(x);
}

/* ---- connectors ------------------------------------------------------------------------------ */

static struct x400_connector *connector_new(struct x400 *x, const char *dn)
{
    struct x400_connector *c = calloc(1, sizeof(*c));

    if (!c)
        return NULL;
    c->x = x;
    c->dn = strdup(dn);
    c->queue = mta_queue_of(x->mta, dn);
    c->timer = x->io->ops->timer_new(x->io, x400_dispatch, c);
    if (!c->dn || !c->queue || !c->timer) {
        if (c->timer)
            x->io->ops->timer_free(&c->timer);
        free(c->dn);
        free(c);
        return NULL;
    }
    list_init(&c->associations);
    list_init(&c->lookups);
    list_init(&c->recovery.breaks);
    c->names_at = INT64_MAX;
    list_push_back(&x->connectors, &c->link);
    mta_queue_spell(c->queue, slice_str(dn));
    mta_serve(c->queue, &queue_ops, c);
    return c;
}

static void connector_free(struct x400_connector *c)
{
    if (c->queue->ctx == c) /* pending commits may still use the queue */
        mta_serve(c->queue, NULL, NULL);
    x400_names_drop(c);
    c->x->io->ops->timer_free(&c->timer);
    list_remove(&c->link);
    x400_breaks_free(c);
    json_decref(c->failure);
    x400_pause_free(&c->pause);
    json_decref(c->collect.failure);
    free(c->dn);
    free(c);
}

void x400_connector_drop_if_done(struct x400_connector *c)
{
    if (c->removed && list_empty(&c->associations))
        connector_free(c);
}

/* Aborts its associations; messages that were being sent return to the queue. */
static void remove_connector(struct x400_connector *c)
{
    c->removed = true;
    x400_forget_pause(c);
    mta_peer_forget(c->x->mta, c->queue);
    x400_names_drop(c);
    if (c->queue->ctx == c)
        mta_serve(c->queue, NULL, NULL);
    LIST_EACH_SAFE(it, &c->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->stack)
            x400_assoc_abort(a, RT_ABORT_TEMPORARY_PROBLEM, "its connector was removed");
        else
            x400_assoc_free(a);
    }
    x400_connector_kick(c);
}

/* Has anything changed that may matter for calls to the peer? Unchanged objects are not copied, so
 * comparing pointers is enough. */
static bool calls_differ(const struct x400_connector *c, const struct x400_profile *before)
{
    const struct connector_stack *s = x400_stack_of(c->x, c->profile.stack_dn);

    return c->profile.object != before->object || (s && s->changed);
}

/* named: our MTA name or password has changed. */
static void follow_connector(struct x400 *x, const struct conf_object *o, bool named)
{
    struct x400_connector *c = x400_find(x, o->dn);
    struct x400_profile known;
    bool made = !c;

    if (!c)
        c = connector_new(x, o->dn);
    if (!c)
        return;
    c->stale = false;
    known = c->profile;
    x400_profile_load(&c->profile, mta_directory(x->mta), o, mta_server(x->mta),
                      mta_identity(x->mta));
    x400_profile_keep_addresses(&c->profile, &known);
    c->times = (struct schedule_cache){.open = false};
    if (named || calls_differ(c, &known)) { /* may have solved the problem: try at once */
        c->monologue_only = false;
        x400_connector_may_call(c);
    }
    x400_collect_configure(c, calls_differ(c, &known));
    x400_names_follow(c);
    if (!made && (!c->profile.enabled || c->profile.schedule == CONF_NEVER))
        x400_close_all(x, c->dn);
    x400_connector_kick(c);
}

static bool is_ours(const struct x400 *x, const struct conf_object *connector)
{
    const struct directory *d = mta_directory(x->mta);
    const struct conf_object *stack = directory_follow(d, connector, "stack");

    return stack && directory_above(d, stack, CONF_SERVER) == mta_server(x->mta);
}

static void follow_connectors(struct x400 *x, bool named)
{
    const struct directory *d = mta_directory(x->mta);

    LIST_EACH(it, &x->connectors)
    {
        LIST_ITEM(it, struct x400_connector, link)->stale = true;
    }
    for (const struct conf_object *o = directory_next(d, CONF_CONNECTOR, NULL); o;
         o = directory_next(d, CONF_CONNECTOR, o)) {
        if (is_ours(x, o))
            follow_connector(x, o, named);
    }
    LIST_EACH_SAFE(it, &x->connectors)
    {
        struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (c->stale && !c->removed)
            remove_connector(c);
    }
}

struct following {
    struct x400 *x;
    const struct directory *before;
    bool some, all; /* connectors may be affected */
    bool named;     /* our MTA name or password has changed */
};

static bool same_value(const struct conf_object *a, const struct conf_object *b, const char *name)
{
    return json_equal(conf_value(a, name), conf_value(b, name));
}

/* The connector is gone. One that the same change adds for the same peer is it under a new name. */
static void follow_rename(struct following *f, struct x400_connector *c,
                          const struct conf_object *before)
{
    const struct directory *d = mta_directory(f->x->mta);

    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_CONNECTOR, o)) != NULL;) {
        struct x400_connector *successor;

        if (!mta_leads_to_same_peer(before, o) || directory_find(f->before, o->dn) ||
            !is_ours(f->x, o))
            continue;
        follow_connector(f->x, o, false);
        successor = x400_find(f->x, o->dn);
        if (successor)
            x400_inherit_pause(successor, c);
        if (successor && same_value(before, o, "extensions"))
            mta_profile_inherit(f->x->mta, successor->queue, c->queue);
    }
}

static void follow_change(void *ctx, enum directory_change change, const struct conf_object *before,
                          const struct conf_object *after)
{
    struct following *f = ctx;
    const enum conf_class_id id = (before ? before : after)->class_->id;
    struct x400_connector *c;

    (void)change;
    if (!conf_class_concerns_transfer(id))
        return;
    if (id == CONF_SERVER && before && after)
        f->named = f->named || !same_value(before, after, "mta-name") ||
                   !same_value(before, after, "mta-password");
    if (id != CONF_CONNECTOR) {
        f->all = true;
        return;
    }
    f->some = true;
    c = x400_find(f->x, (before ? before : after)->dn);
    if (c && before && after &&
        (!same_value(before, after, "remote-mta-name") || !same_value(before, after, "extensions")))
        mta_peer_forget(f->x->mta, c->queue);
    if (c && before && !after)
        follow_rename(f, c, before);
    if (after && is_ours(f->x, after))
        follow_connector(f->x, after, false);
    else if (c)
        remove_connector(c);
}

/* Does not touch unchanged connectors: one that waits after a failed open goes on waiting. */
void x400_configure(struct x400 *x)
{
    struct directory *before = x->followed;
    const bool at_start = !before;
    struct following f = {.x = x, .before = before, .all = at_start};

    x->starting = at_start;
    x->followed = directory_ref(mta_directory(x->mta));
    if (before) {
        directory_diff(before, x->followed, follow_change, &f);
        directory_unref(&before);
    }
    if (f.some || f.all)
        x400_calls_configure(x, at_start);
    if (f.all) {
        follow_stacks(x);
        follow_connectors(x, f.named);
    }
    if (f.some || f.all)
        x400_trust_configure(x);
    if (mta_node_ops(x->mta)->shares_queues) {
        x400_sources_review(x);
        x400_doubt_pauses(x);
    }
    x->starting = false;
}

/* ---- steering -------------------------------------------------------------------------------- */

int x400_open_now(struct x400 *x, const char *dn)
{
    struct x400_connector *c = x400_find(x, dn);

    if (!c)
        return X4_ENOTFOUND;
    if (!c->profile.enabled || c->profile.schedule == CONF_NEVER || x400_off_hours(c) ||
        !mta_may_send(x->mta, c->queue))
        return X4_ESTATE;
    x400_connector_may_call(c);
    return x400_connector_call(c);
}

int x400_close_all(struct x400 *x, const char *dn)
{
    struct x400_connector *c = x400_find(x, dn);

    if (!c)
        return X4_ENOTFOUND;
    LIST_EACH_SAFE(it, &c->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        x400_assoc_finish(a);
    }
    return X4_OK;
}

int64_t x400_stop_timeout_ms(const struct x400 *x)
{
    return conf_int(mta_server(x->mta), "stop-timeout") * SECOND_MS;
}

/* Aborts all associations, without waiting for the peers. */
static void give_up_transfers(struct x400 *x)
{
    LOG_EVENT(x->log, x400_wall(x), EVENT_STOP_OVERDUE, EV_INT("count", x->association_count),
              EV_INT("seconds", x400_stop_timeout_ms(x) / SECOND_MS));
    LIST_EACH_SAFE(it, &x->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->stack)
            x400_assoc_abort(a, RT_ABORT_TEMPORARY_PROBLEM, "this MTA is stopping");
        else
            x400_assoc_free(a);
    }
}

static bool has_queues_to_give(const struct x400 *x)
{
    return !mta_node_ops(x->mta)->has_handed_over(x->mta) &&
           mta_node_state(x->mta) < MTA_NODE_FROZEN && x400_now(x) < x->drain_until;
}

static void drain_step(void *ctx)
{
    struct x400 *x = ctx;

    x400_calls_give_up(x); /* connections without a bind must not delay the stop */
    LIST_EACH_SAFE(it, &x->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->initiator && a->state < X400_OPEN)
            x400_assoc_free(a); /* nothing is being transferred yet */
        else if (a->state == X400_CLOSING)
            link_wake(&a->line); /* its timeout is shorter during a stop */
        else
            x400_assoc_finish(a);
    }
    if (!list_empty(&x->associations) && x400_now(x) >= x->drain_until)
        give_up_transfers(x);
    if (list_empty(&x->associations) && !has_queues_to_give(x)) {
        if (x->drained)
            x->drained(x->drained_ctx);
        return;
    }
    x->io->ops->timer_set(x->drain_timer, DRAIN_MS);
}

void x400_drain(struct x400 *x, void (*done)(void *ctx), void *ctx)
{
    x->draining = true;
    x->drain_until = x400_now(x) + x400_stop_timeout_ms(x);
    x->drained = done;
    x->drained_ctx = ctx;
    mta_node_ops(x->mta)->hand_over(x->mta);
    LIST_EACH(it, &x->stacks)
    {
        x400_listen_no_more(LIST_ITEM(it, struct connector_stack, link));
    }
    if (!x->drain_timer)
        x->drain_timer = x->io->ops->timer_new(x->io, drain_step, x);
    if (x->drain_timer)
        x->io->ops->timer_set(x->drain_timer, 0);
}

void x400_free(struct x400 **handle)
{
    struct x400 *x = *handle;

    *handle = NULL;
    if (!x)
        return;
    x->draining = true;
    x400_pings_free(x);
    x400_questions_free(x);
    while (!list_empty(&x->associations))
        x400_assoc_free(LIST_ITEM(x->associations.next, struct x400_assoc, link));
    while (!list_empty(&x->connectors))
        connector_free(LIST_ITEM(x->connectors.next, struct x400_connector, link));
    while (!list_empty(&x->stacks))
        free_stack(LIST_ITEM(x->stacks.next, struct connector_stack, link));
    if (x->drain_timer)
        x->io->ops->timer_free(&x->drain_timer);
    if (x->names_timer)
        x->io->ops->timer_free(&x->names_timer);
    if (x->listen_timer)
        x->io->ops->timer_free(&x->listen_timer);
    if (x->room_timer)
        x->io->ops->timer_free(&x->room_timer);
    x400_trust_free(x);
    x400_node_free(x);
    x400_blocks_free(&x->blocks);
    guard_free(&x->guard);
    x400_replay_free(&x->replay);
    store_cancel_note_fetch(&x->bookmarks.fetch);
    if (x->followed)
        directory_unref(&x->followed);
    free(x->ahead.octets);
    free(x);
}
