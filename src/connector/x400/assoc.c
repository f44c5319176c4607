/* SPDX-License-Identifier: Apache-2.0 */
/* One association with a peer: handles the events of its connection and its OSI stack. */
#include "connector/x400/x400.h"

#include "base/error.h"
#include "connector/common/traces.h"

#include <stdlib.h>

/* ---- life ------------------------------------------------------------------------------------ */

static const struct link_user link_user;

static void enlist(struct x400_assoc *a, struct x400 *x)
{
    a->x = x;
    list_init(&a->in_connector);
    a->number = ++x->all->last_association;
    list_push_back(&x->associations, &a->link);
    x->association_count++;
}

static struct x400_assoc *assoc_new(struct x400 *x)
{
    struct x400_assoc *a = calloc(1, sizeof(*a));

    if (!a)
        return NULL;
    a->idle_since = x400_now(x);
    if (link_init(&a->tcp_link, x->io, &link_user, a)) {
        free(a);
        return NULL;
    }
    enlist(a, x);
    return a;
}

/* ---- the connection -------------------------------------------------------------------------- */

static void connected(void *ctx)
{
    struct x400_assoc *a = ctx;
    struct x400_opening opening = {.number = a->number, .two_way = x400_dialogue_propose(a)};
    struct io_addr local;
    int error;

    if (!a->is_extra)
        x400_extra_attempts_give_way(a->connector);
    if (link_local_addr(&a->tcp_link, &local)) {
        io_addr_print(&local, true, a->local_text);
        a->source.address = local;
        a->connector->source = (struct x400_source_check){.remote = a->peer};
    }
    a->state = X400_OPENING;
    a->connector->round_trip_ms = x400_now(a->x) - a->idle_since;
    error = x400_secure_call(a->x, &a->tcp_link, &a->connector->profile);
    x400_recover_plan(a, &opening);
    if (!error)
        error = x400_start_open(a->x, &a->tcp_link, &a->connector->profile, &opening);
    a->stack = a->tcp_link.stack;
    traces_offer(a->x->all, &a->tcp_link,
                 &(struct traced_connection){&a->peer, true, .connector = a->connector->base.dn});
    if (error) {
        x400_connector_failed(a->connector, a, x400_failure_to_bind(&a->connector->profile, error));
        link_end(&a->tcp_link);
    }
}

static void disconnected(void *ctx, int error, const char *text)
{
    struct x400_assoc *a = ctx;

    if (x400_is_extra_attempt(a))
        return;
    a->connection_failed = error == X4_ETIMEOUT;
    if (a->state == X400_CONNECTING) {
        if (x400_failure_is_new(a->connector, X400_CAUSE_TCP))
            LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_CONNECT_FAILED,
                      EV_STR("connector", a->connector->base.dn), EV_STR("peer", a->peer_text),
                      EV_STR("local", *a->local_text ? a->local_text : "any"),
                      EV_STR("detail", text));
        x400_connector_failed(a->connector, a, x400_failure(X400_CAUSE_TCP, text));
    } else if (error && !a->ticket.unbound) { /* before the bind, no_bind() logs */
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_CONNECTION_LOST,
                  EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
                  EV_STR("detail", text));
        if (a->connection_failed && a->state == X400_OPEN)
            x400_link_has_died(a);
    }
}

/* Selectors of the other stacks that listen at the same address. */
static size_t find_others(struct connector_stack *s, const struct io_addr *local,
                          struct stack_selectors others[CONNECTOR_STACK_SHARERS])
{
    struct connector_stack *at[CONNECTOR_STACK_SHARERS];
    const unsigned count = connector_stacks_at(s, local, at);

    for (unsigned i = 1; i < count; i++)
        others[i - 1] = x400_selectors(&at[i]->profile.called, STACK_NORMAL);
    return count - 1;
}

/* Takes every connection that it is offered. */
bool x400_assoc_incoming(void *state, struct connector_stack *s, struct io_conn *conn,
                         const struct io_addr *remote, const struct io_addr *local)
{
    struct x400 *x = state;
    const struct conf_object *server = mta_server(x->mta);
    struct stack_selectors others[CONNECTOR_STACK_SHARERS];
    struct stack_params params = {
        .initiator = false,
        .called = x400_selectors(&s->profile.called, STACK_NORMAL),
        .max_tpdu = s->profile.max_tpdu,
        .checkpoint_kib = LIMIT_CHECKPOINT_KIB,
        .window = LIMIT_WINDOW,
        .open_timeout_ms = (uint32_t)conf_int(server, "open-timeout") * 1000,
        .answer_timeout_ms = (uint32_t)conf_int(server, "answer-timeout") * 1000,
        .connection_number = x->all->last_association + 1,
        .user_reference = conf_str(server, "mta-name"),
        .others = others,
        .resumes = true,
    };
    const struct guard_call call = {.remote = remote,
                                    .expected = x400_call_expected(x, remote),
                                    .connections = connectors_association_count(x->all),
                                    .now = x400_now(x)};
    struct guard_verdict verdict;
    struct x400_assoc *a;

    a = calls_admit(x->all, &call, local, &verdict) ? assoc_new(x) : NULL;
    if (!a && call.expected)
        x400_unnamed_call_refused(x, remote, MTA_STAGE_GREETING,
                                  "the address is blocked, or has too many connections");
    if (!a)
        return true;
    guard_take(x->all->guard, &call, &verdict, &a->ticket);
    a->ticket.evict = x400_assoc_evict;
    params.other_count = find_others(s, local, others);
    a->called = s;
    a->peer = *remote;
    a->state = X400_OPENING;
    io_addr_print(remote, true, a->peer_text);
    io_addr_print(local, true, a->local_text);
    if (link_accept(&a->tcp_link, conn, &params)) {
        x400_assoc_free(a);
        return true;
    }
    a->stack = a->tcp_link.stack;
    traces_offer(x->all, &a->tcp_link,
                 &(struct traced_connection){remote, .awaits_connector = true});
    return true;
}

int x400_assoc_connect(struct x400_assoc *a, struct x400_connector *c, uint32_t timeout_ms)
{
    const struct x400_profile *p = &c->profile;
    const struct io_addr *remote = x400_address_at(p, a->host_at % x400_address_count(p));
    struct io_connect_params params = {.remote = *remote, .timeout_ms = timeout_ms};

    a->peer = *remote;
    a->initiator = true;
    a->state = X400_CONNECTING;
    io_addr_print(&a->peer, true, a->peer_text);
    a->source = x400_next_source(c->x, p, &a->peer);
    if (a->source.is_bound) {
        params.local = &a->source.address;
        io_addr_print(params.local, false, a->local_text);
    }
    return link_connect(&a->tcp_link, &params);
}

void x400_assoc_adopt(struct x400_assoc *a, struct x400_connector *c)
{
    a->tcp_link.user = &link_user;
    a->tcp_link.ctx = a;
    enlist(a, c->x);
    x400_assoc_join(a, c);
    connected(a);
}

void x400_assoc_call(struct x400_connector *c, unsigned address, bool urgent)
{
    struct x400 *x = c->x;
    const uint32_t timeout_ms = (uint32_t)conf_int(mta_server(x->mta), "open-timeout") * 1000;
    struct x400_assoc *a = assoc_new(x);
    int error;

    if (!a) {
        x400_connector_failed(c, NULL, x400_failure(X400_CAUSE_LOCAL, x4_strerror(X4_ENOMEM)));
        return;
    }
    a->urgent = urgent;
    a->host_at = address;
    x400_assoc_join(a, c);
    error = x400_assoc_connect(a, c, timeout_ms);
    c->lacked_public_source = !a->source.is_public && x400_lacks_public_source(c);
    if (error) {
        x400_connector_failed(
            c, a,
            x400_failure(X400_CAUSE_TCP, x400_why_not_connected(&a->source, &a->peer, error)));
        x400_assoc_free(a);
    }
}

/* ---- events ---------------------------------------------------------------------------------- */

/* Logs a call to a selector that no stack at this address has. */
static void tell_wrong_selector(const struct x400_assoc *a, const struct stack_refusal *r)
{
    if (r->layer == STACK_LAYER_TRANSPORT)
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_WRONG_TSELECTOR, EV_STR("peer", a->peer_text),
                  EV_STR("local", a->local_text), EV_HEX("called-tsel", r->called),
                  EV_HEX("expected", r->expected));
    else
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_WRONG_SELECTOR, EV_STR("peer", a->peer_text),
                  EV_STR("local", a->local_text), EV_STR("layer", x400_layer_name(r->layer)),
                  EV_HEX("called", r->called), EV_HEX("expected", r->expected));
}

/* An incoming connection that ends before its bind. One that closes without sending anything is not
 * logged, because monitoring systems test the port this way. */
static void no_bind(struct x400_assoc *a, enum event_number number, enum stack_layer layer,
                    const char *text, bool blame)
{
    if (a->refused_here || (!a->tcp_link.received && !a->tcp_link.conn))
        return;
    if (x400_call_may_tell(a))
        LOG_EVENT(a->x->log, x400_wall(a->x), number, EV_INT("association", a->number),
                  EV_STR("connector", "-"), EV_STR("peer", a->peer_text),
                  EV_STR("local", a->local_text), EV_STR("layer", x400_layer_name(layer)),
                  EV_STR("detail", text));
    /* What does not even speak the transport protocol is a port scan, and no MTA. */
    if (blame && layer != STACK_LAYER_TRANSPORT && layer != STACK_LAYER_LOCAL)
        x400_unnamed_call_refused(a->x, &a->peer, MTA_STAGE_CONNECTION, text);
    if (blame)
        x400_call_failed(a);
}

static void our_open_refused(struct x400_assoc *a, const struct stack_refusal *r)
{
    struct x400_connector *c = a->connector;
    const struct x400_failure failure = x400_failure_of_refusal(r, a->tcp_link.tls);
    const bool falls_back = r->bind_error == P1_BIND_UNACCEPTABLE_DIALOGUE_MODE &&
                            c->profile.two_way && !a->is_fallback;
    const bool is_repeated = falls_back ? c->fallback.since_ms != 0 : a->is_extra;

    if (!is_repeated && x400_failure_is_new(c, failure.cause))
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_LOCAL_OPEN_REFUSED,
                  EV_STR("connector", c->base.dn), EV_STR("layer", x400_layer_name(r->layer)),
                  EV_STR("peer", a->peer_text), EV_STR("local", a->local_text),
                  EV_STR("detail", r->text));
    if (falls_back)
        x400_dialogue_refused(c, &failure);
    else
        x400_connector_failed(c, a, failure);
}

static void refused(struct x400_assoc *a, const struct stack_refusal *r)
{
    if (slice_present(r->expected)) {
        if (x400_call_may_tell(a))
            tell_wrong_selector(a, r);
        x400_unnamed_call_refused(a->x, &a->peer, MTA_STAGE_CONNECTION,
                                  "no stack matches the called selector");
        x400_call_failed(a);
    } else if (a->resuming.recovering) {
        x400_recover_failed(a, r);
    } else if (a->initiator) {
        our_open_refused(a, r);
    } else {
        /* X.228 lets peers try to recover their old associations: this is no failed bind. */
        no_bind(a, EVENT_REMOTE_OPEN_REFUSED, r->layer, r->text, !(r->recover && a->ticket.known));
    }
}

static void tell_closed(struct x400_assoc *a, const char *detail)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_ASSOCIATION_CLOSED,
              EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
              EV_INT("sent", a->sent), EV_INT("received", a->received), EV_STR("detail", detail));
}

static enum x400_loss loss_by(const struct x400_assoc *a, const struct stack_abort *ab)
{
    if (ab->transfer_completed && x400_resume_end_has_left(a))
        return X400_COMPLETED;
    if (ab->put_off)
        return X400_PUT_OFF;
    if (a->abort_why || !ab->by_peer || a->connection_failed || stack_abort_is_temporary(ab))
        return X400_LOST;
    return ab->unconfirmed ? X400_DROPPED : ab->at_end ? X400_HUNG_UP : X400_LOST;
}

/* Only the initiator may release an association, so a peer that stops has to abort those that we
 * have opened. With nothing on its way, that is no mishap. */
static bool is_farewell(const struct x400_assoc *a, const struct stack_abort *ab)
{
    return a->state == X400_OPEN && !a->out && !a->in && !a->abort_why && ab->by_peer &&
           stack_abort_is_temporary(ab);
}

/* Most MTAs abort if they do not accept our bind result. For the others, see first_transfer.c. */
static bool rejects_our_answer(const struct x400_assoc *a, const struct stack_abort *ab)
{
    return !a->initiator && a->state == X400_OPEN && !a->sent && !a->received && !a->out &&
           !a->is_receiving && ab->by_peer && ab->layer != STACK_LAYER_TRANSPORT &&
           !is_farewell(a, ab) && x400_now(a->x) - a->bound_at < FLOW_PATIENCE_MS;
}

/* One outage breaks all parallel transfers, which must not look like repeated failures. */
static void note_broken_transfer(struct x400_assoc *a, const char *why)
{
    struct mta_queue *queue = a->connector->base.queue;
    const struct mta_flow *in = &queue->flows[MTA_WAY_IN];
    const bool was_open_at_last_failure =
        a->opened_ms < in->flow.failed_ms && in->flow.failed_ms <= x400_wall(a->x);

    if (in->failed_transfers && was_open_at_last_failure)
        queue->traffic.failures_in++;
    else
        x400_incoming_failed(a->connector, MTA_STAGE_TRANSFER, why);
}

static void note_abort_in_flow(struct x400_assoc *a, const struct stack_abort *ab)
{
    if (rejects_our_answer(a, ab))
        x400_incoming_failed(a->connector, MTA_STAGE_ANSWER,
                             "the remote MTA aborted immediately after binding; it may expect a "
                             "different name or password from this MTA");
    /* A transfer that gets on from break to break is slow, but does not fail. */
    if (a->is_receiving && (a->abort_why || !(a->resuming.resumed && a->resuming.advanced)))
        note_broken_transfer(a, a->abort_why ? a->abort_why : ab->text);
}

static void note_release_in_flow(struct x400_assoc *a)
{
    struct mta_flow *in = &a->connector->base.queue->flows[MTA_WAY_IN];

    if (in->stage == MTA_STAGE_ANSWER)
        mta_flow_succeeded(a->x->mta, in, MTA_STAGE_ANSWER);
    x400_first_transfer_note_release(a);
}

static bool carries_unlogged_retry(const struct x400_assoc *a)
{
    return a->out && x400_is_unlogged_retry(a->connector, mta_out_item(a->out));
}

static void aborted(struct x400_assoc *a, const struct stack_abort *ab)
{
    if (a->ticket.unbound) {
        no_bind(a, EVENT_ASSOCIATION_ABORTED, ab->layer, ab->text, true);
        return;
    }
    if (a->done_with)
        tell_closed(a, a->abort_why);
    else if (is_farewell(a, ab))
        tell_closed(a, "aborted by the peer while idle, possibly because it is shutting down");
    else if (a->connector && !a->abort_why && connector_is_in_maintenance(&a->connector->base))
        tell_closed(a, "interrupted during the peer's maintenance window");
    else if (!x400_is_extra_attempt(a) && !carries_unlogged_retry(a))
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_ASSOCIATION_ABORTED,
                  EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
                  EV_STR("peer", a->peer_text), EV_STR("layer", x400_layer_name(ab->layer)),
                  EV_STR("detail", a->abort_why ? a->abort_why : ab->text));
    if (a->state == X400_OPENING && a->initiator)
        x400_connector_failed(a->connector, a, x400_failure_of_abort(ab));
    if (a->state >= X400_OPEN && !a->out)
        x400_idle_association_lost(a, a->abort_why || ab->layer != STACK_LAYER_TRANSPORT, ab->text);
    if (a->out)
        x400_overtaking_end(a, true);
    if (a->out && ab->by_peer && ab->layer == STACK_LAYER_RTSE && ab->reason == RT_ABORT_USER_ERROR)
        mta_out_note_user_abort(a->out);
    if (a->out && (loss_by(a, ab) == X400_COMPLETED || !x400_resume_lost(a, ab, ab->text)))
        x400_send_lost(a, loss_by(a, ab), ab->text);
    note_abort_in_flow(a, ab);
    x400_reception_lost(a);
    x400_collect_lost(a, a->abort_why ? a->abort_why : ab->text);
}

static void turn_given(struct x400_assoc *a)
{
    const bool closing = a->state == X400_CLOSING;

    x400_collect_turn_is_back(a);
    a->asked_turn = false;
    if (closing)
        stack_close(a->stack, x400_now(a->x));
    else
        x400_send_next(a);
}

/* Debug events that show the course of the protocol, without the single segments. */
static void tell_step(struct x400_assoc *a, enum stack_event_type type)
{
    static const char *const steps[] = {
        [STACK_EV_OPEN_IND] = "the peer requested an association",
        [STACK_EV_OPENED] = "open",
        [STACK_EV_REFUSED] = "refused",
        [STACK_EV_TURN_PLEASE] = "the peer requested the turn to send",
        [STACK_EV_TURN_GIVEN] = "the peer handed over the turn to send",
        [STACK_EV_SENT] = "sent and acknowledged",
        [STACK_EV_NOT_SENT] = "not sent",
        [STACK_EV_RECEIVE_START] = "the peer started a transfer",
        [STACK_EV_RECEIVE_END] = "the peer completed the transfer",
        [STACK_EV_RECEIVE_DROPPED] = "the peer abandoned the transfer",
        [STACK_EV_CLOSED] = "released",
        [STACK_EV_ABORTED] = "aborted",
    };
    char state[CONNECTOR_TEXT];

    if (!steps[type] || !log_wants(a->x->log, SEVERITY_DEBUG))
        return;
    stack_describe(a->stack, state, sizeof(state));
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_ASSOCIATION_STEP, EV_INT("association", a->number),
              EV_STR("peer", a->peer_text), EV_STR("step", steps[type]), EV_STR("detail", state));
}

static void handle(void *ctx, const struct stack_event *ev)
{
    struct x400_assoc *a = ctx;

    a->idle_since = x400_now(a->x);
    tell_step(a, ev->type);
    if ((ev->type == STACK_EV_REFUSED || ev->type == STACK_EV_ABORTED) && x400_tls_ended(a))
        return;
    switch (ev->type) {
    case STACK_EV_NONE: break;
    case STACK_EV_OPEN_IND: x400_accept(a, &ev->u.open); break;
    case STACK_EV_OPENED: x400_opened(a, &ev->u.open); break;
    case STACK_EV_REFUSED: refused(a, &ev->u.refusal); break;
    case STACK_EV_TURN_PLEASE: x400_turn_please(a, ev->u.priority); break;
    case STACK_EV_TURN_GIVEN: turn_given(a); break;
    case STACK_EV_SEND: x400_send_segment(a, ev->u.want); break;
    case STACK_EV_SENT: x400_send_done(a); break;
    case STACK_EV_NOT_SENT: x400_send_failed(a, &ev->u.failure); break;
    case STACK_EV_RECEIVE_START: x400_receive_start(a, ev->u.resumed); break;
    case STACK_EV_RECEIVE_DATA: x400_receive_data(a, ev->u.data); break;
    case STACK_EV_RECEIVE_CHECKPOINT: x400_receive_checkpoint(a, ev->u.checkpoint); break;
    case STACK_EV_RECEIVE_END: x400_receive_end(a); break;
    case STACK_EV_RECEIVE_DROPPED:
        if (a->is_receiving && !ev->u.interrupted)
            x400_incoming_failed(a->connector, MTA_STAGE_TRANSFER,
                                 "the peer abandoned the transfer");
        if (a->in && ev->u.interrupted)
            mta_in_suspend(&a->in);
        x400_receive_dropped(a);
        break;
    case STACK_EV_CLOSED:
        if (!a->initiator && a->connector)
            note_release_in_flow(a);
        if (a->connector)
            x400_association_has_lasted(a);
        tell_closed(a, a->state == X400_CLOSING ? "released by this MTA" : "released by the peer");
        break;
    case STACK_EV_ABORTED: aborted(a, &ev->u.abort); break;
    }
}

/* ---- between events -------------------------------------------------------------------------- */

/* Stops reading while the disk cannot keep up, or while the peer does not read itself. */
static void throttle(struct x400_assoc *a)
{
    const bool paused =
        a->tcp_link.unheard || a->resuming.fetching || (a->in && mta_in_congested(a->in));

    if (a->paused && !paused && a->in)
        x400_receive_allow(a); /* the time that the peer waited for us does not count */
    a->paused = paused;
    x400_assoc_room_changed(a);
}

/* May the association stay open? Its connector may have been disabled during a transfer, or its
 * scheduled time is over. */
static bool may_stay(const struct x400_assoc *a)
{
    if (x400_fallback_has_expired(a))
        return false;
    return a->state != X400_OPEN || (!x400_must_end(a) && a->connector->profile.enabled &&
                                     a->connector->profile.schedule != CONF_NEVER &&
                                     !(a->initiator && x400_off_hours(a->connector)));
}

static int64_t next_check(const struct x400_assoc *a)
{
    const int64_t poll = x400_now(a->x) + X400_CONGESTION_POLL_MS;
    int64_t at = x400_timeouts_next(a);

    if (a->initiator && a->state == X400_OPEN && x400_hours_change(a->connector) < at)
        at = x400_hours_change(a->connector);
    if (a->reservation && x400_queue_awaited_until(a) < at)
        at = x400_queue_awaited_until(a);
    return (a->owes_checkpoint || a->paused || a->put_off ||
            ((a->reservation || a->postponed) && a->state == X400_OPENING)) &&
                   poll < at
               ? poll
               : at;
}

static int64_t look(void *ctx)
{
    struct x400_assoc *a = ctx;
    const struct x400_caller *caller;
    int64_t for_sending, for_others;
    int error;

    if (a->postponed)
        x400_postponed_poll(a, a->initiator ? x400_opened : x400_accept);
    if (a->reservation && (caller = x400_reservation_poll(a, &error)) != NULL) {
        x400_answer_bind(a, caller, error);
        link_wake(&a->tcp_link);
    }
    if (a->put_off)
        x400_send_poll(a);
    x400_receive_octets(a);
    x400_timeouts_check(a);
    if (!may_stay(a))
        x400_assoc_finish(a);
    x400_receive_poll(a);
    x400_pass_turn(a);
    x400_receive_look(a);
    x400_room_look(a);
    throttle(a);
    if (!a->abort_why && x400_receive_is_too_much(a))
        x400_receive_shed(a);
    for_sending = x400_send_check(a);
    for_others = next_check(a);
    return for_sending < for_others ? for_sending : for_others;
}

static void ended(void *ctx)
{
    x400_assoc_free(ctx);
}

static const struct link_user link_user = {.connected = connected,
                                           .greeted = x400_tls_greeted,
                                           .check = x400_tls_check_called,
                                           .event = handle,
                                           .look = look,
                                           .closed = disconnected,
                                           .ended = ended};
