/* SPDX-License-Identifier: Apache-2.0 */
/* The X.400 kind's row in the table of kinds, and the operations that create, change and end its
 * state and its connectors. */
#include "connector/x400/x400.h"

#include "base/error.h"
#include "mta/spool/row_fetch.h"

#include <assert.h>
#include <stdlib.h>

/* ---- the kind as a whole --------------------------------------------------------------------- */

static int start(void *state, struct connectors *all)
{
    struct x400 *x = state;

    *x = (struct x400){.all = all, .mta = all->mta, .io = all->io, .log = all->log};
    list_init(&x->connectors);
    list_init(&x->associations);
    list_init(&x->pings);
    x->own_names = json_object();
    x->ahead.octets = malloc(X400_AHEAD);
    x->recheck_timer = x->io->ops->timer_new(x->io, x400_recheck_next, x);
    x->own_addresses.timer = x->io->ops->timer_new(x->io, x400_watch_public_source, x);
    if (!x->ahead.octets || !x->recheck_timer || !x->own_addresses.timer || x400_room_init(x) ||
        x400_hosts_init(x))
        return X4_ENOMEM;
    return x400_node_init(x);
}

static void stop(void *state)
{
    struct x400 *x = state;

    x400_pings_free(x);
    while (!list_empty(&x->associations))
        x400_assoc_free(LIST_ITEM(x->associations.next, struct x400_assoc, link));
    x->io->ops->timer_free(&x->names_timer);
    x->io->ops->timer_free(&x->room_timer);
    x->io->ops->timer_free(&x->recheck_timer);
    x->io->ops->timer_free(&x->own_addresses.timer);
    free(x->own_addresses.interfaces.items);
    x400_node_free(x);
    x400_used_tokens_free(&x->replay);
    mta_notes_cancel(&x->checkpoint_fetch.notes);
    json_decref(x->own_names);
    free(x->ahead.octets);
}

static void configured(void *state, bool changed)
{
    struct x400 *x = state;

    if (changed)
        x400_recheck_all(x);
    if (mta_node_ops(x->mta)->shares_queues)
        x400_sources_update(x);
    x400_watch_public_source(x);
}

static void drain(void *state, bool overdue)
{
    struct x400 *x = state;

    LIST_FOR_SAFE(struct x400_assoc, a, &x->associations, link) {
        if (overdue)
            x400_assoc_drop(a, "this MTA is stopping");
        else if (a->ticket.unbound)
            x400_assoc_evict(&a->ticket); /* connections without a bind must not delay the stop */
        else if (a->initiator && a->state < X400_OPEN)
            x400_assoc_free(a); /* nothing is being transferred yet */
        else if (a->state == X400_CLOSING)
            link_wake(&a->tcp_link); /* its timeout is shorter during a stop */
        else
            x400_assoc_finish(a);
    }
}

static unsigned association_count(const void *state)
{
    return ((const struct x400 *)state)->association_count;
}

static void stack_removed(void *state, const struct connector_stack *stack)
{
    struct x400 *x = state;

    LIST_FOR_SAFE(struct x400_assoc, a, &x->associations, link) {
        if (a->called == stack)
            x400_assoc_cut(a, "the stack was removed");
    }
}

/* ---- connectors ------------------------------------------------------------------------------ */

static void close_all(struct connector *base)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &x400_connector_of(base)->associations, in_connector)
        x400_assoc_finish(a);
}

static void init_connector(struct x400_connector *c)
{
    c->x = c->base.state;
    c->names_at = INT64_MAX;
    list_init(&c->associations);
    list_init(&c->lookups);
    list_init(&c->recovery.breaks);
    list_push_back(&c->x->connectors, &c->link);
}

/* Has anything changed that may matter for calls to the peer? Unchanged objects are not copied, so
 * comparing pointers is enough. */
static bool calls_differ(const struct x400_connector *c, const struct x400_profile *before)
{
    const struct connector_stack *s = connector_stack_find(c->x->all, c->profile.stack_dn);

    return c->profile.object != before->object || (s && s->changed);
}

static bool extension_settings_differ(const struct conf_object *a, const struct conf_object *b)
{
    return conf_differs(a, b, "extensions") || conf_differs(a, b, "internal-trace");
}

static void configure(struct connector *base, bool credentials_changed)
{
    struct x400_connector *c = x400_connector_of(base);
    const struct x400_profile known = c->profile;
    struct mta *mta = base->all->mta;

    if (!known.object)
        init_connector(c);
    else if (conf_differs(known.object, base->object, "remote-mta-name") ||
             conf_differs(known.object, base->object, "extensions"))
        mta_peer_forget(mta, base->queue);
    x400_profile_load(&c->profile, mta_directory(mta), base->object, mta_server(mta),
                      mta_identity(mta));
    x400_profile_keep_addresses(&c->profile, &known);
    if (known.object && extension_settings_differ(known.object, base->object))
        mta_profile_retry_failed(base->queue);
    c->times = (struct schedule_cache){.open = false};
    if (credentials_changed || calls_differ(c, &known)) { /* may have solved the problem */
        x400_dialogue_reset(c);
        c->source = (struct x400_source_check){.due_at = 0};
        x400_outage_cancel_connect(c);
        x400_note_event(c, X400_EV_RECONFIGURED);
    }
    x400_collect_configure(c, calls_differ(c, &known));
    x400_hosts_configure(c);
    if (!c->profile.enabled || c->profile.schedule == CONF_NEVER)
        close_all(base);
}

/* What has been learned of the peer's extensions holds only under the same setting. */
static void renamed(struct connector *c, struct connector *successor)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &x400_connector_of(c)->associations, in_connector)
        a->done_with = true;
    if (!conf_differs(c->object, successor->object, "extensions"))
        mta_profile_inherit(c->all->mta, successor->queue, c->queue);
}

static void remove_connector(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);

    x400_hosts_cancel(c);
    x400_outage_end(c);
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector)
        x400_assoc_drop(a,
                        a->done_with ? "the connector was renamed" : "the connector was removed");
}

static bool is_busy(const struct connector *base)
{
    return !list_empty(&x400_connector_of(base)->associations);
}

static void release(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);

    assert(!is_busy(base));
    x400_hosts_cancel(c);
    x400_outage_end(c);
    list_remove(&c->link);
    x400_resume_points_free(c);
    mta_request_cancel(&c->distress.fetch);
    json_decref(c->failure);
    json_decref(c->collect.failure);
}

static bool lacks_address(const struct connector *base, const struct io_addr *caller,
                          struct slice mta_name)
{
    const struct x400_profile *p = &x400_connector_of(base)->profile;

    return p->evidence & 1u << CONF_BY_ADDRESS && !x400_host_matches(p, caller) &&
           p1_name_equal(mta_name, slice_str(p->remote_name), false);
}

const struct connector_kind x400_kind = {
    .routing = {"connector", x400_describe_next_hop, x400_peer_of},

    .state_size = sizeof(struct x400),
    .start = start,
    .stop = stop,
    .configured = configured,
    .drain = drain,
    .node_changed = x400_node_changed,
    .association_count = association_count,
    .list[CONNECTOR_ASSOCIATIONS] = x400_list_associations,
    .list[CONNECTOR_PINGS] = x400_list_pings,
    .ping = x400_ping,

    .incoming = x400_assoc_incoming,
    .stack_removed = stack_removed,
    .uses_address = x400_uses_address,
    .leave_address = x400_leave_address,
    .trust_renewed = x400_trust_renewed,

    .connector_size = sizeof(struct x400_connector),
    .configure = configure,
    .dispatch = x400_dispatch,
    .renamed = renamed,
    .remove = remove_connector,
    .is_busy = is_busy,
    .release = release,
    .activation = x400_connector_activation,
    .can_call_from = x400_can_call_from,
    .open_associations = x400_open_associations,
    .figures = x400_figures,
    .view = x400_view,
    .open = x400_open_now,
    .close = close_all,
    .collect = x400_collect_now,
    .list_host_names = x400_list_host_names,
    .partner_hosts = x400_partner_hosts,
    .lacks_address = lacks_address,
};
