/* SPDX-License-Identifier: Apache-2.0 */
/* Answers a P1 association that the MTA opens to the gateway: checks the bind, spools each APDU,
 * and gives it to the program's struct p1_receiver. It acknowledges an APDU only when the program
 * has taken it, and ends the association if the MTA's certificate is no longer trusted. */
#include "gateway/p1/p1.h"

#include "gateway/core/observations.h"
#include "gateway/p1/association.h"
#include "p1/p1_bind.h"

#include <stdlib.h>

enum { IDLE_MS = 2 * SECOND_MS, WATCH_MS = 50, SILENCE_MS = DAY_MS };

struct responder {
    const struct gateway *gateway;
    const struct p1_receiver *receiver;
    void *session;
    struct p1_association *association;
    bool active;    /* There has been an event since the receiver was last told that it is idle. */
    bool receiving; /* apdu and content are in use. */
    struct p1_in apdu;
    struct spool content;
};

static int get_ready(const struct gateway *g, void *session, struct why *why)
{
    const int error = g->program->receiver->ready(g, session, why);

    observe_check(g, CHECK_OTHER_SIDE, error, why);
    return error;
}

int p1_check_other_side(const struct gateway *g, struct why *why)
{
    void *session = calloc(1, g->program->receiver->session_size);
    int error;

    if (!session)
        return why_no_memory(why);
    error = g->program->receiver->ready(g, session, why);
    g->program->receiver->idle(session);
    free(session);
    return error;
}

static int on_open(struct responder *r, struct slice bind)
{
    struct p1_association *a = r->association;
    struct why why;

    if (p1_association_check_bind(a, bind)) {
        GATEWAY_EVENT(r->gateway, EVENT_GATEWAY_BIND_REFUSED, EV_STR("peer", a->peer),
                      EV_STR("detail", a->why.text));
        return stack_refuse(a->link.stack, P1_BIND_AUTHENTICATION_ERROR, clock_ms());
    }
    if (get_ready(r->gateway, r->session, &why)) {
        if (observe_refusal(r->gateway))
            GATEWAY_EVENT(r->gateway, EVENT_GATEWAY_BUSY, EV_STR("detail", why.text));
        return stack_refuse(a->link.stack, P1_BIND_BUSY, clock_ms());
    }
    return p1_association_bind(a);
}

/* Content beyond the limit is only counted, because the envelope is enough for a report. */
static void take_content(void *ctx, struct slice octets)
{
    struct responder *r = ctx;

    spool_write(&r->content,
                slice_sub(octets, 0, (size_t)(gateway_max_size(r->gateway) - r->content.len)));
}

static void forget_apdu(struct responder *r)
{
    if (r->receiving)
        p1_in_free(&r->apdu);
    spool_close(&r->content);
    r->receiving = false;
}

/* An association can stay open for days, and must not outlast the trust in its peer. */
static int on_start(struct responder *r)
{
    if (!p1_association_is_trusted(r->association))
        return X4_EDENIED;
    forget_apdu(r);
    r->receiving = true;
    p1_in_init(&r->apdu, take_content, r);
    spool_open(&r->content, r->gateway);
    return X4_OK;
}

/* A failure is always signalled as temporary. If a message can never be passed on, the program
 * sends a report and returns success. */
static int on_end(struct responder *r, struct stack *stack)
{
    const int error = r->receiver->pass(r->gateway, r->session, &r->apdu, &r->content);

    forget_apdu(r);
    /* The program records successes itself, because pass() also returns X4_OK for a bounced
     * message. */
    if (error)
        observe_suspicion(r->gateway, FAULT_OUTBOUND);
    if (error == P1_IN_DOUBT)
        return X4_ENET;
    if (error)
        return stack_receive_failed(stack, true, clock_ms());
    return stack_receive_secured(stack, clock_ms());
}

static int handle(struct responder *r, const struct stack_event *event)
{
    struct stack *stack = r->association->link.stack;

    switch (event->type) {
    case STACK_EV_OPEN_IND: return on_open(r, event->u.open.bind);
    case STACK_EV_TURN_PLEASE: return stack_turn_give(stack, clock_ms());
    case STACK_EV_RECEIVE_START: return on_start(r);
    case STACK_EV_RECEIVE_DATA: p1_in_put(&r->apdu, event->u.data); break;
    /* The checkpoint is confirmed without a flush, because no transfer is ever resumed from it. */
    case STACK_EV_RECEIVE_CHECKPOINT:
        return stack_checkpoint_secured(stack, event->u.checkpoint, clock_ms());
    case STACK_EV_RECEIVE_END: return on_end(r, stack);
    case STACK_EV_RECEIVE_DROPPED: forget_apdu(r); break;
    default: break;
    }
    return X4_OK;
}

static int64_t idle_deadline(const struct responder *r)
{
    return clock_ms() + (r->receiver->aborts_unless_ready ? WATCH_MS : IDLE_MS);
}

static bool may_stay(struct responder *r)
{
    struct why why;

    return p1_association_is_trusted(r->association) &&
           !(r->receiver->aborts_unless_ready && get_ready(r->gateway, r->session, &why));
}

static int on_event(void *ctx, const struct stack_event *event)
{
    struct responder *r = ctx;
    const int error = handle(r, event);

    r->active = true;
    r->association->io.deadline = r->receiving ? gateway_deadline(r->gateway) : idle_deadline(r);
    return error;
}

/* Returns true when the association has become idle, and false when it is over. With TLS an idle
 * one is checked every few seconds. Otherwise the MTA would find out only by trying each of its
 * associations in turn, with a growing delay after each. */
static bool run_until_idle(struct responder *r)
{
    struct p1_association *a = r->association;
    const int64_t silence_ends = clock_ms() + SILENCE_MS;
    const bool is_checked =
        (a->link.tls || r->receiver->aborts_unless_ready) && stack_is_open(a->link.stack);
    int error;

    r->active = false;
    do {
        a->io.deadline = is_checked ? idle_deadline(r) : silence_ends;
        error = p1_association_run(a, on_event, r);
    } while (error == X4_ETIMEOUT && !r->active && clock_ms() < silence_ends && is_checked &&
             may_stay(r));
    return error == X4_ETIMEOUT && r->active && !r->receiving;
}

void p1_respond(const struct gateway *g, int fd)
{
    const struct p1_receiver *receiver = g->program->receiver;
    struct responder r = {g, receiver, calloc(1, receiver->session_size),
                          p1_association_new(g, fd, false)};

    while (r.session && r.association && run_until_idle(&r))
        receiver->idle(r.session);
    p1_association_free(&r.association);
    forget_apdu(&r);
    if (r.session)
        receiver->idle(r.session);
    free(r.session);
}
