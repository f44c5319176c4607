/* SPDX-License-Identifier: Apache-2.0 */
/* Small operations on associations that all parts of the X.400 connector need: assigning one to its
 * connector, checking the server's max-associations, asking whether one can send or must end,
 * noting the peer's request for the turn, and ending one by release or abort. */
#include "connector/x400/state/state.h"

#include <assert.h>

struct x400_connector *x400_find(const struct x400 *x, const char *dn)
{
    const struct connector *c = connector_find(x->all, dn);

    return c && c->state == x ? x400_connector_of(c) : NULL;
}

void x400_assoc_join(struct x400_assoc *a, struct x400_connector *c)
{
    assert(!a->connector);
    a->connector = c;
    list_push_back(&c->associations, &a->in_connector);
    a->x->joined_count++;
}

bool x400_is_full(const struct x400 *x)
{
    return x->joined_count >= (unsigned)conf_int(mta_server(x->mta), "max-associations");
}

void x400_tell_full(const struct x400_connector *c, const char *direction)
{
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_SERVER_FULL,
              EV_INT("limit", conf_int(mta_server(c->x->mta), "max-associations")),
              EV_STR("connector", c->base.dn), EV_STR("direction", direction));
}

void x400_kick_limited(struct x400 *x)
{
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->limited)
            connector_kick(&c->base);
    }
}

bool x400_assoc_can_send(const struct x400_assoc *a)
{
    return a->state == X400_OPEN && !a->out && !a->claim && stack_is_open(a->stack) &&
           stack_has_turn(a->stack) && stack_is_idle(a->stack);
}

bool x400_is_collecting(const struct x400_assoc *a)
{
    return a->connector && a->connector->collect.with == a;
}

const char *x400_why_binds_are_refused(const struct x400_assoc *a)
{
    struct io_addr local;

    if (mta_node_state(a->x->mta) != MTA_NODE_READY)
        return mta_node_state_name(mta_node_state(a->x->mta));
    if (link_local_addr(&a->tcp_link, &local) && virtual_address_is_released(a->x->all, &local))
        return "the address is moving to another node";
    return NULL;
}

bool x400_must_end(const struct x400_assoc *a)
{
    if (a->x->all->draining)
        return true;
    if (a->x->node.state == MTA_NODE_DRAINING || a->x->node.state == MTA_NODE_WRONG_CLOCK)
        return true;
    return a->initiator && a->connector->home.leave_by;
}

bool x400_fallback_has_expired(const struct x400_assoc *a)
{
    return a->is_fallback && a->sent > 0 && x400_now(a->x) >= a->connector->fallback.until;
}

void x400_turn_please(struct x400_assoc *a, int64_t priority)
{
    if (!a->peer_wants_turn)
        a->peer_asked_at = x400_now(a->x);
    if (!a->peer_wants_turn || priority < a->peer_priority)
        a->peer_priority = priority;
    a->peer_wants_turn = true;
}

/* ---- ending ---------------------------------------------------------------------------------- */

void x400_reception_end_fetching(struct x400_assoc *a)
{
    a->resuming.fetching = false;
    mta_refresh_cancel(&a->resuming.partials);
    link_defer_events(&a->tcp_link, false);
}

void x400_reception_stop_fetching(struct x400_assoc *a)
{
    if (!a->resuming.fetching)
        return;
    x400_reception_end_fetching(a);
    mta_in_drop(&a->in);
}

void x400_assoc_finish(struct x400_assoc *a)
{
    int64_t now = x400_now(a->x);

    if (a->state != X400_OPEN || !stack_is_idle(a->stack))
        return;
    a->state = X400_CLOSING;
    a->idle_since = now;
    if (!a->initiator) { /* only its initiator may release it */
        a->done_with = true;
        x400_assoc_abort(
            a, "idle; aborted by this MTA because only the initiator can release an association");
        return;
    }
    if (stack_has_turn(a->stack))
        stack_close(a->stack, now);
    else
        stack_turn_please(a->stack, 0, now); /* 0: to release the association */
    link_wake(&a->tcp_link);
}

void x400_assoc_abort(struct x400_assoc *a, const char *why)
{
    a->abort_why = why;
    x400_postponed_free(a);
    x400_reception_stop_fetching(a);
    stack_abort(a->stack, RT_ABORT_TEMPORARY_PROBLEM, x400_now(a->x));
    link_wake(&a->tcp_link);
}
