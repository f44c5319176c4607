/* SPDX-License-Identifier: Apache-2.0 */
/* What the RTPM tells, as events for the stack's user. */
#include "osi/stack/stack_internal.h"

#include "base/error.h"
#include "osi/session/session.h"
#include "osi/stack/text.h"
#include "osi/transport/transport.h"

#include <assert.h>

void stack_tell(struct stack *st, const struct stack_event *event)
{
    struct stack_queued_event *q =
        stack_event_is_last(event->type) ? &st->last : arena_alloc(&st->carrier.inbox, sizeof(*q));

    assert(event->type != STACK_EV_RECEIVE_DATA || list_empty(&st->events));
    if (!q) {
        carrier_fail(&st->carrier, X4_ENOMEM);
        return;
    }
    q->event = *event;
    list_push_back(&st->events, &q->item);
}

bool stack_next(struct stack *st, struct stack_event *event)
{
    struct stack_queued_event *q;

    if (!stack_pump(st))
        return stack_send_offer(st, event);
    q = LIST_ITEM(list_pop(&st->events), struct stack_queued_event, item);
    *event = q->event;
    return true;
}

/* ---- opening --------------------------------------------------------------------------------- */

void stack_keep_caller(struct stack *st, const struct rl_connect *c)
{
    st->carrier.calling.ssel = carrier_keep(&st->carrier, c->calling_ssel);
    st->carrier.called.ssel = carrier_keep(&st->carrier, c->called_ssel);
    st->carrier.calling.psel = carrier_keep(&st->carrier, c->calling_psel);
    st->carrier.called.psel = carrier_keep(&st->carrier, c->called_psel);
    if (!st->dialect->tagged_bind)
        st->mode = stack_x410_mode(&c->rq.application_protocol);
    st->dialect = stack_dialect(st->mode);
}

static void on_open(struct stack *st, struct stack_event *event)
{
    const bool indication = event->type == STACK_EV_OPEN_IND;
    struct stack_open *open = &event->u.open;

    open->mode = st->mode;
    open->calling = indication ? st->carrier.calling : st->carrier.params.calling;
    open->called = indication ? st->carrier.called : st->carrier.params.called;
    open->session_version = session_version(st->carrier.session);
    open->offers_version_2 = session_offers_version_2(st->carrier.session);
    open->tpdu_size = transport_tpdu_size(st->carrier.transport);
    open->bind = stack_bind_unwrap(st->dialect, indication ? BIND_INVOKE : BIND_RESULT, open->bind);
    stack_tell(st, event);
}

/* ---- receiving ------------------------------------------------------------------------------- */

/* The APDU's octets out of data, in one run. */
static int strip(struct stack *st, struct slice data, struct slice *apdu)
{
    struct arena_run run = {.max = data.len};
    struct slice piece;
    int error;

    while ((error = external_strip(&st->strip, &data, &piece)) == X4_OK) {
        error = arena_run_add(&st->carrier.inbox, &run, piece);
        if (error)
            return error;
    }
    *apdu = run.octets;
    return error == X4_EAGAIN ? X4_OK : error;
}

static void on_data(struct stack *st, struct stack_event *event)
{
    int error = st->dialect->external ? strip(st, event->u.data, &event->u.data) : X4_OK;

    if (error)
        carrier_fail(&st->carrier, error == X4_ENOMEM ? error : X4_EPROTO);
    else if (event->u.data.len)
        stack_tell(st, event);
}

static void on_end(struct stack *st, const struct stack_event *event)
{
    if (st->dialect->external && !st->strip.done)
        carrier_fail(&st->carrier, X4_EPROTO);
    else
        stack_tell(st, event);
}

/* ---- all ------------------------------------------------------------------------------------- */

static void on_result(struct stack *st, struct stack_event *event)
{
    stack_send_end(st);
    if (event->type == STACK_EV_REFUSED)
        stack_explain_refusal(&event->u.refusal, st->text);
    else if (event->type == STACK_EV_ABORTED)
        stack_explain_abort(&event->u.abort, st->text);
    else if (event->type == STACK_EV_NOT_SENT)
        stack_explain_failure(&event->u.failure, &st->carrier.inbox);
    if (stack_event_is_last(event->type))
        remark_append_to(&st->carrier.remark, st->text, sizeof(st->text));
    stack_tell(st, event);
}

void stack_on_event(void *ctx, const struct stack_event *from)
{
    struct stack *st = ctx;
    struct stack_event event = *from;

    switch (event.type) {
    case STACK_EV_OPEN_IND:
    case STACK_EV_OPENED: on_open(st, &event); break;
    case STACK_EV_RECEIVE_DATA: on_data(st, &event); break;
    case STACK_EV_RECEIVE_END: on_end(st, &event); break;
    case STACK_EV_SENT:
    case STACK_EV_NOT_SENT:
    case STACK_EV_REFUSED:
    case STACK_EV_CLOSED:
    case STACK_EV_ABORTED: on_result(st, &event); break;
    case STACK_EV_RECEIVE_START:
        st->strip = (struct external_strip){.done = event.u.resumed != NULL};
        stack_tell(st, &event);
        break;
    default: stack_tell(st, &event); break;
    }
}
