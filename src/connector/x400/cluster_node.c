/* SPDX-License-Identifier: Apache-2.0 */
/* Adapts the X.400 associations to the state of this node in a cluster. They are ended when the
 * node drains or loses the database, and when their queue moves to another node. This file also
 * asks for the queue of a peer that has called this node to fetch its mail, and acts when another
 * node reports that a peer has called there or has reached its limit of associations. */
#include "connector/x400/x400.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/requeue/diversion.h"

enum {
    LEAVING_POLL_MS = 50,
    FROZEN_MS = 40 * SECOND_MS, /* more than a failover of the database takes */
    ADDRESSES_MAX = 1024 * 1024,
    FOR_DISTRESS = 1, /* for STORE_NOTIFY_CALLED */
};

enum mta_associations x400_open_associations(void *connector)
{
    const struct x400_connector *c = connector;
    enum mta_associations found = MTA_NO_ASSOCIATION;

    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator)
            return MTA_OWN_ASSOCIATION;
        if (a->two_way && a->state == X400_OPEN)
            found = MTA_PEERS_ASSOCIATION;
    }
    return found;
}

/* ---- ending associations --------------------------------------------------------------------- */

static void end_by(struct x400_assoc *a, int64_t deadline, const char *why)
{
    if (a->initiator && a->state < X400_OPEN)
        x400_assoc_free(a); /* nothing is being transferred yet */
    else if (x400_now(a->x) < deadline)
        x400_assoc_finish(a);
    else if (!a->abort_why)
        x400_assoc_abort(a, why);
}

/* Ends an association if the state of the node or of its queue demands that. Returns true if the
 * association has to be checked again soon. */
static bool wind_down(struct x400_assoc *a)
{
    const struct x400_node *n = &a->x->node;
    const int64_t leave_by = a->connector->home.leave_by;

    switch (n->state) {
    case MTA_NODE_READY:
        if (!leave_by || (!a->initiator && (!a->out || x400_now(a->x) < leave_by)))
            return leave_by != 0;
        end_by(a, leave_by, "the connector's queue is moving to another node");
        break;
    case MTA_NODE_DRAINING:
    case MTA_NODE_WRONG_CLOCK:
        end_by(a, n->state_since + connectors_stop_timeout_ms(a->x->all), "this node is draining");
        break;
    case MTA_NODE_FROZEN:
        if (x400_now(a->x) >= n->state_since + FROZEN_MS)
            end_by(a, 0, "the database is not responding");
        break;
    case MTA_NODE_FENCED: end_by(a, 0, "this node was declared dead"); break;
    }
    return true;
}

static bool is_at_address(const struct x400_assoc *a, const struct io_addr *address)
{
    struct io_addr local;

    if (a->initiator)
        return io_addr_same_host(&a->source.address, address);
    return link_local_addr(&a->tcp_link, &local) && io_addr_same_host(&local, address);
}

/* A transfer is likely to follow a bind or another transfer at once. An inbound connection without
 * a bind does not count, because its bind is rejected if the address has been released. */
static bool may_transfer(const struct x400_assoc *a)
{
    if (a->state != X400_OPEN)
        return a->initiator && a->state < X400_OPEN;
    if (a->out || a->pending || !stack_is_idle(a->stack) || stack_is_unfinished(a->stack))
        return true;
    return x400_now(a->x) - a->idle_since < VIRTUAL_ADDRESS_IDLE_MS;
}

bool x400_uses_address(const void *state, const struct io_addr *address)
{
    const struct x400 *x = state;

    LIST_FOR(const struct x400_assoc, a, &x->associations, link) {
        if (is_at_address(a, address) && may_transfer(a))
            return true;
    }
    return false;
}

void x400_leave_address(void *state, const struct io_addr *address)
{
    struct x400 *x = state;

    LIST_FOR(struct x400_assoc, a, &x->associations, link) {
        if (is_at_address(a, address))
            x400_assoc_finish(a);
    }
    x400_sources_update(x); /* No new connection may use the address either. */
}

/* When the queue has left, what the connector knows of its peer would be out of date by the time
 * that the queue comes back. */
static void forget_attempts(struct x400_connector *c)
{
    x400_note_event(c, X400_EV_QUEUE_LEFT);
    x400_resume_points_free(c);
    *c->last_error = '\0';
    json_decref(c->failure);
    json_decref(c->collect.failure);
    c->failure = c->collect.failure = NULL;
}

static void follow_queue(struct x400_connector *c)
{
    struct x400_queue_home *r = &c->home;

    if (r->is_home && !mta_is_home(c->base.queue))
        forget_attempts(c);
    r->is_home = mta_is_home(c->base.queue);
    if (!c->base.queue->ownership.leaving)
        r->leave_by = 0;
    else if (!r->leave_by)
        r->leave_by = x400_now(c->x) + connectors_stop_timeout_ms(c->x->all);
    if (mta_may_send(c->x->mta, c->base.queue))
        connector_kick(&c->base);
}

static void follow(void *ctx)
{
    struct x400 *x = ctx;
    bool unfinished = false;

    if (x->node.state != mta_node_state(x->mta))
        x->node.state_since = x400_now(x);
    x->node.state = mta_node_state(x->mta);
    LIST_FOR(struct x400_connector, c, &x->connectors, link)
        follow_queue(c);
    LIST_FOR_SAFE(struct x400_assoc, a, &x->associations, link) {
        if (a->connector && !a->ticket.unbound && wind_down(a))
            unfinished = true;
    }
    if (unfinished)
        x->io->ops->timer_set(x->node.timer, LEAVING_POLL_MS);
}

void x400_node_changed(void *state)
{
    struct x400 *x = state;

    x->io->ops->timer_set(x->node.timer, 0);
}

/* ---- polls and notifications ----------------------------------------------------------------- */

/* If a peer connects to this node to collect its mail, request its queue, because only the queue's
 * owner can send. If a peer is needed as an alternate route for a distress message, ask the owner
 * of its queue to connect. */
static void ask_for_queues(struct x400 *x)
{
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (x400_open_associations(c) == MTA_PEERS_ASSOCIATION)
            mta_want_queue(x->mta, c->base.queue, true);
        if (!mta_is_home(c->base.queue) && x400_now(x) < c->base.queue->alternate.needed_until)
            mta_notify_about(x->mta, c->base.queue, STORE_NOTIFY_CALLED, FOR_DISTRESS);
    }
}

static void polled(void *ctx, const struct store_poll *polled_state)
{
    struct x400 *x = ctx;

    x400_sources_update(x);
    if (polled_state)
        x400_keep_published_addresses(x, polled_state);
    mta_diversion_look_for_routes(x->mta);
    if (!polled_state || x400_now(x) < x->node.round_at || !mta_has_lease(x->mta))
        return;
    x->node.round_at = x400_now(x) + SECOND_MS;
    ask_for_queues(x);
    x400_reservations_audit(x, polled_state);
}

static void notified_about_peer(struct x400 *x, const struct store_notification *notification)
{
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (!mta_notification_concerns(notification, c->base.queue))
            continue;
        if (notification->kind == STORE_NOTIFY_CROWDED)
            x400_end_idle_incoming(x, c);
        else if (notification->id != FOR_DISTRESS)
            x400_peer_has_called(c);
        else if (mta_is_home(c->base.queue))
            mta_diversion_retry_peer(x->mta, c->base.queue);
    }
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    struct x400 *x = ctx;

    for (size_t i = 0; i < count; i++) {
        if (notification[i].kind == STORE_NOTIFY_CROWDED ||
            notification[i].kind == STORE_NOTIFY_CALLED)
            notified_about_peer(x, &notification[i]);
    }
}

int x400_node_init(struct x400 *x)
{
    struct x400_node *n = &x->node;

    n->listener = (struct store_listener){.polled = polled, .notified = notified, .ctx = x};
    n->timer = x->io->ops->timer_new(x->io, follow, x);
    buf_init(&n->addresses, ADDRESSES_MAX);
    buf_init(&n->all_addresses, ADDRESSES_MAX);
    if (!n->timer)
        return X4_ENOMEM;
    store_listen(mta_store(x->mta), &n->listener);
    return X4_OK;
}

void x400_node_free(struct x400 *x)
{
    store_unlisten(mta_store(x->mta), &x->node.listener);
    x->io->ops->timer_free(&x->node.timer);
    buf_free(&x->node.addresses);
    buf_free(&x->node.all_addresses);
}
