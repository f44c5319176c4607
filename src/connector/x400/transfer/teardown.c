/* SPDX-License-Identifier: Apache-2.0 */
/* Frees an association, however it has ended. What it was sending goes back to the queue, and what
 * it was receiving is kept for a resumption or dropped. This file also ends associations by force,
 * with an abort or by cutting the connection, as for a caller that has not bound and must make way.
 */
#include "connector/x400/transfer/transfer.h"

#include "connector/common/traces.h"

#include <assert.h>
#include <stdlib.h>

static void tell_connector(struct x400_connector *c)
{
    x400_note_event(c, X400_EV_ENDED);
    connector_kick(&c->base); /* opens another one if messages remain */
}

/* When the last association has timed out, the next connection attempt will probably hang for the
 * whole open-timeout. Ordered traffic is diverted without waiting for that, and returns as soon as
 * the peer answers. */
static void divert_from_dead_link(struct x400_connector *c, const struct x400_assoc *a)
{
    const bool carried_our_mail = a->state == X400_OPEN && (a->initiator || a->two_way);

    if (!carried_our_mail || c->base.removed || !c->profile.keeps_order)
        return;
    if (x400_has_open(c) || !mta_may_send(c->x->mta, c->base.queue))
        return;
    mta_queue_open_failed_early(c->x->mta, c->base.queue, c->profile.max_open_retries,
                                "the connection timed out");
}

/* A client that was never identified belongs in the trace of each connector that lists its
 * address. */
static void offer_to_traces(struct x400_assoc *a)
{
    LIST_FOR(const struct x400_connector, c, &a->x->connectors, link) {
        if (!c->base.removed && x400_host_matches(&c->profile, &a->peer))
            traces_offer_for_connector(a->x->all, &a->tcp_link, c->base.dn);
    }
}

void x400_assoc_free(struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;
    bool full = x400_is_full(a->x);

    if (a->out)
        x400_overtaking_end(a, true);
    if (a->out && !x400_resume_lost(a, NULL, "the association ended"))
        x400_send_lost(a, X400_LOST, "the association ended");
    x400_reception_lost(a);
    x400_collect_lost(a, "connection closed");
    x400_receive_dropped(a);
    x400_postponed_free(a);
    x400_reservation_release(a);
    if (a->claim) {
        *a->claim = NULL;
        /* Without a delay, a peer that hangs up at once would be called again and again. */
        x400_note_event(c, X400_EV_HUNG_UP);
    }
    if (!c && a->tcp_link.observer)
        offer_to_traces(a);
    link_free(&a->tcp_link);
    tls_bundle_free(&a->signer);
    list_remove(&a->link);
    list_remove(&a->in_connector);
    guard_end(a->x->all->guard, &a->ticket);
    assert(!a->out && !a->in && a->x->memory >= a->memory);
    a->x->memory -= a->memory;
    x400_room_leave(a);
    a->x->association_count--;
    a->x->joined_count -= c != NULL;
    if (c && a->connection_failed)
        divert_from_dead_link(c, a);
    if (c)
        tell_connector(c);
    if (full && c)
        x400_kick_limited(a->x);
    free(a);
}

void x400_assoc_cut(struct x400_assoc *a, const char *why)
{
    if (a->stack && stack_is_open(a->stack))
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_ASSOCIATION_ABORTED,
                  EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
                  EV_STR("peer", a->peer_text), EV_STR("layer", x400_layer_name(STACK_LAYER_LOCAL)),
                  EV_STR("detail", why));
    x400_assoc_free(a);
}

void x400_assoc_drop(struct x400_assoc *a, const char *why)
{
    if (a->stack)
        x400_assoc_abort(a, why);
    else
        x400_assoc_free(a);
}

/* The connection is reset, because an orderly close would keep the socket for seconds. */
void x400_assoc_evict(struct guard_ticket *ticket)
{
    struct x400_assoc *a = LIST_ITEM(ticket, struct x400_assoc, ticket);

    assert(ticket->unbound);
    link_reset(&a->tcp_link);
    x400_assoc_free(a);
}
