/* SPDX-License-Identifier: Apache-2.0 */
/* Does what follows a successful bind, in either role. The association is marked as open and
 * logged. If we can send over it, its connector forgets its failed connection attempts. If the peer
 * has called only to send, we take that as a sign that it is up, and may call it before our retry
 * time. */
#include "connector/x400/bind/bind.h"

#include "mta/requeue/diversion.h"

static bool is_for_unlogged_retry(const struct x400_assoc *a)
{
    const struct mta_item *distress = mta_queue_distress(a->connector->base.queue);

    return a->initiator && distress && x400_is_unlogged_retry(a->connector, distress);
}

void x400_bound(struct x400_assoc *a, const struct stack_open *open)
{
    const struct x400_connector *c = a->connector;

    a->state = X400_OPEN;
    if (!a->initiator) {
        calls_bound(a->x->all, &a->ticket);
        x400_bind_accepted(a);
    }
    a->mode = open->mode;
    a->two_way = open->two_way_alternate;
    if (a->initiator && a->two_way)
        x400_dialogue_reset(a->connector);
    a->checkpoint_kib = stack_checkpoint_kib(a->stack);
    a->window = stack_window(a->stack);
    a->opened_ms = x400_wall(a->x);
    a->bound_at = x400_now(a->x);
    if (!is_for_unlogged_retry(a))
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_ASSOCIATION_OPENED,
                  EV_INT("association", a->number), EV_STR("connector", c->base.dn),
                  EV_STR("direction", a->initiator ? "outgoing" : "incoming"),
                  EV_STR("peer", a->peer_text), EV_STR("local", a->local_text),
                  EV_STR("mode", x400_mode_name(a->mode)),
                  EV_STR("dialogue", a->two_way ? "two-way alternate" : "monologue"),
                  EV_INT("checkpoint", a->checkpoint_kib), EV_INT("window", a->window));
    x400_tls_tell_open(a);
    if (a->signer)
        x400_strong_tell_open(a);
    x400_recover_opened(a, open->recover != NULL);
}

void x400_note_password(struct x400 *x, const struct x400_profile *p, struct slice password)
{
    const struct conf_object *o = directory_find(mta_directory(x->mta), p->object->dn);
    const char *end = conf_str(p->object, "old-password-until");
    struct mta_flow *flow;

    /* A connection test may use a draft of the connector that is not in the configuration. */
    if (!o || !json_equal(o->json, p->object->json))
        return;
    flow = mta_flow_of(x->mta, o->dn, MTA_WAY_NEW_PASSWORD);
    if (!flow)
        return;
    if (!x400_is_new_password(p, password)) {
        mta_flow_clear_failures(x->mta, flow);
    } else if (!flow->flow.failures || strcmp(flow->flow.why, end) != 0) {
        mta_flow_failed(x->mta, flow, MTA_STAGE_BIND, end);
        LOG_EVENT(x->log, x400_wall(x), EVENT_NEW_PASSWORD_USED, EV_STR("connector", o->dn));
    }
}

/* Gives up connection attempts without an answer: the peer may have been down when they began. */
static void give_up_calls(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_CONNECTING)
            x400_assoc_free(a);
    }
}

/* The peer has called us, so it is up, and we may be able to call it. */
void x400_peer_has_called(struct x400_connector *c)
{
    const struct x400_retry_input in = x400_situation(c);

    if (x400_retry_peer_called(&c->retry, &in))
        give_up_calls(c);
    connector_kick(&c->base);
}

void x400_connector_opened(struct x400_connector *c, struct x400_assoc *a)
{
    const bool was_wanted = c->base.queue->wanted;
    const bool has_retry_limit = c->profile.max_open_retries != MTA_OPENS_UNLIMITED;

    if (!a->initiator && !a->two_way) {
        x400_peer_has_called(c);
        return;
    }
    if (c->retry.failures)
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_CONNECTOR_RECOVERED,
                  EV_STR("connector", c->base.dn), EV_INT("attempts", c->retry.failures));
    /* With a retry limit, each early attempt would bring a bounce forward. */
    if (c->retry.failures && x400_follows_mail_server(c) && !has_retry_limit)
        mta_profile_retry_failed(c->base.queue);
    if (a->is_extra) {
        give_up_calls(c);
        x400_retry_keep_address(&c->retry, a->host_at);
    }
    x400_note_event(c, X400_EV_OPENED);
    *c->last_error = '\0';
    x4_json_replace(&c->failure, NULL);
    if (a->initiator)
        x400_source_was_accepted(c, &a->source.address);
    mta_flow_succeeded(c->x->mta, &c->base.queue->flows[MTA_WAY_OUT], MTA_STAGE_BIND);
    x400_link_is_reachable(c);
    if (was_wanted)
        mta_diversion_use_new_routes(c->x->mta);
    connector_kick(&c->base);
}
