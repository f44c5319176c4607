/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the rule of base/probation.h to a connector. The failures are counted in the connector's
 * outbound flow, so a probation survives a restart or a move to another node, and ends when an
 * operator dismisses the alert. A gateway judges its own link, and reports the result. */
#include "connector/x400/calling/calling.h"

#include "base/units.h"
#include "mta/requeue/diversion.h"

static struct mta_flow *outbound_flow(const struct x400_connector *c)
{
    return &c->base.queue->flows[MTA_WAY_OUT];
}

bool x400_is_on_probation(const struct x400_connector *c)
{
    return probation_applies(&outbound_flow(c)->probation);
}

static bool is_route_on_probation(const struct x400_connector *c)
{
    return x400_is_on_probation(c) || c->base.queue->is_gateway_on_probation;
}

void x400_link_is_reachable(struct x400_connector *c)
{
    struct mta_queue *queue = c->base.queue;

    if (is_route_on_probation(c)) {
        mta_queue_begin_probation(c->x->mta, queue);
        return;
    }
    mta_queue_end_open_retry(queue);
    if (queue->wanted)
        mta_diversion_look_for_routes(c->x->mta);
}

/* A link cannot prove itself if all mail takes a backup route and the peer closes idle
 * associations. Only new mail can test it then. */
static void lapse_if_due(struct x400_connector *c)
{
    if (!x400_is_on_probation(c) || !mta_is_home(c->base.queue)) {
        c->probation_lapses_at = 0;
    } else if (!c->probation_lapses_at) {
        c->probation_lapses_at = x400_now(c->x) + PROBATION_LAPSE_MS;
    } else if (x400_now(c->x) >= c->probation_lapses_at) {
        c->probation_lapses_at = 0;
        mta_flow_end_probation(c->x->mta, outbound_flow(c));
        x400_note_event(c, X400_EV_PROBATION_LAPSED);
    }
}

static void inform_routing(struct x400_connector *c)
{
    const enum mta_link_state state = mta_queue_link_state(c->base.queue);
    const bool has_begun = state == MTA_LINK_WORKING && is_route_on_probation(c);
    const bool has_ended = state == MTA_LINK_ON_PROBATION && !is_route_on_probation(c);
    /* A connector is assumed to be down after a pause, which an association may have outlasted. */
    const bool is_connected_again = state == MTA_LINK_DOWN && x400_has_open(c);

    if (has_begun || has_ended || is_connected_again)
        x400_link_is_reachable(c);
}

void x400_follow_probation(struct x400_connector *c)
{
    lapse_if_due(c);
    inform_routing(c);
}

/* ---- a gateway on probation ------------------------------------------------------------------ */

bool x400_has_waited_for_circuit(const struct x400_assoc *a)
{
    const struct x400_connector *c = a->connector;

    if (!c->profile.reroutes_deferred || !c->profile.keeps_order || c->base.queue->lanes)
        return false;
    if (x400_now(a->x) - a->out_since >= MINUTE_MS)
        return true;
    return c->base.queue->is_gateway_on_probation && !mta_out_item(a->out)->is_distress;
}

bool x400_awaits_end_of_probation(const struct x400_assoc *a)
{
    const struct x400_connector *c = a->connector;

    if (!c->profile.reroutes_deferred || !c->base.queue->is_gateway_on_probation)
        return false;
    return mta_out_item(a->out)->is_distress && !x400_has_waited_for_circuit(a);
}

/* An AFTN gateway aborts every transfer of a distress message until its probation ends, which may
 * take days. These aborts do not show that the message is at fault. */
static bool is_unproven_distress(const struct mta_item *item)
{
    return item->is_distress && item->queue->is_gateway_on_probation;
}

void x400_allow_for_probation(const struct x400_assoc *a, struct mta_failed *failed)
{
    const struct mta_item *item = mta_out_item(a->out);

    failed->keeps_retries = failed->uncounted && item->queue->is_gateway_on_probation;
    if (!is_unproven_distress(item))
        return;
    failed->blameless = true;
    failed->unlogged = !throttle_may_log(&a->connector->unproven_log, x400_now(a->x),
                                         PROBATION_LINES_LOGGED, THROTTLE_LOG_PERIOD_MS);
}

bool x400_is_unlogged_retry(const struct x400_connector *c, const struct mta_item *item)
{
    return is_unproven_distress(item) && throttle_is_muted(&c->unproven_log, x400_now(c->x));
}

/* ---- failures -------------------------------------------------------------------------------- */

void x400_count_lost_association(const struct x400_assoc *a, const char *why)
{
    struct x400_connector *c = a->connector;
    const bool was_on_probation = x400_is_on_probation(c);

    if (c->base.removed || c->profile.is_local_gateway || a->is_skipped || x400_must_end(a))
        return;
    if (!probation_count_failure(&outbound_flow(c)->probation, a->bound_at, x400_now(c->x)))
        return;
    if (!x400_is_on_probation(c))
        return;
    if (a->out)
        c->probation_lapses_at = x400_now(c->x) + PROBATION_LAPSE_MS;
    x400_prefer_next_address(c, a);
    if (!was_on_probation)
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_CONNECTOR_ON_PROBATION,
                  EV_STR("connector", c->base.dn), EV_STR("detail", why));
}

static bool was_awaited_by_mail(const struct x400_assoc *a)
{
    return a->two_way && connector_sendable(&a->connector->base);
}

/* Many peers and firewalls end an idle association without a release. That shows a fault only if
 * the association has carried nothing, and we have just opened it or our mail was waiting for it.
 */
static bool loss_shows_fault(const struct x400_assoc *a)
{
    const bool is_new = a->initiator && x400_now(a->x) - a->bound_at < PROBATION_MS;
    const bool was_used = a->sent || a->received || a->is_receiving || x400_is_collecting(a);

    if (a->state != X400_OPEN || was_used)
        return false;
    return is_new || was_awaited_by_mail(a);
}

void x400_idle_association_lost(const struct x400_assoc *a, bool is_orderly, const char *why)
{
    struct x400_connector *c = a->connector;

    if (c->base.removed)
        return;
    if (!a->initiator && !was_awaited_by_mail(a))
        return;
    if (!is_orderly && loss_shows_fault(a))
        x400_count_lost_association(a, why);
    if (!x400_is_on_probation(c))
        return;
    mta_flow_failed(c->x->mta, outbound_flow(c), MTA_STAGE_TRANSFER, why);
    x400_note_event(c, X400_EV_BROKE);
}

/* ---- staying connected ----------------------------------------------------------------------- */

int64_t x400_idle_test_end(const struct x400_assoc *a)
{
    const int64_t failed_at = outbound_flow(a->connector)->probation.failed_at;

    return (a->bound_at > failed_at ? a->bound_at : failed_at) + PROBATION_MS;
}

/* If the transfers of several messages have failed, the queued messages are a better test than an
 * idle association. A single message may itself be at fault, and must not keep the link unused. */
bool x400_needs_idle_test(const struct x400_connector *c)
{
    const struct mta_queue *queue = c->base.queue;

    if (!x400_is_on_probation(c) || !mta_is_home(queue) || !list_empty(&queue->taken))
        return false;
    return queue->count - queue->held_count <= 1 || queue->failed_transfers.object_id;
}

void x400_association_has_lasted(const struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;

    if (!a->initiator && !a->two_way)
        return;
    if (!x400_needs_idle_test(c) || x400_now(c->x) < x400_idle_test_end(a))
        return;
    /* An idle association does not show that transfers work again, so their failures remain. */
    if (c->base.queue->failed_transfers.last_ms >= outbound_flow(c)->flow.failing_since_ms)
        mta_flow_end_probation(c->x->mta, outbound_flow(c));
    else
        mta_flow_succeeded(c->x->mta, outbound_flow(c), MTA_STAGE_TRANSFER);
    connector_kick(&c->base);
}
