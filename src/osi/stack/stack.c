/* SPDX-License-Identifier: Apache-2.0 */
/* The stack's interface: making one, its requests, its octets and its time. */
#include "osi/stack/stack_internal.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- life ------------------------------------------------------------------------------------ */

static void keep_string(struct stack *st, const char **s)
{
    const char *copy = arena_str(&st->carrier.keep, slice_str(*s));

    if (*s && !copy)
        carrier_fail(&st->carrier, X4_ENOMEM);
    *s = copy;
}

static void keep_params(struct stack *st, const struct stack_params *params)
{
    st->params = *params;
    keep_string(st, &st->params.user_reference);
    keep_string(st, &st->params.utctime);
    if (params->recover) {
        st->lost = *params->recover;
        st->params.recover = &st->lost;
    }
}

static int make_layers(struct stack *st, const struct stack_params *p)
{
    /* RTSE's own timers come first; the session's is for what RTSE does not see (GTA). */
    const struct carrier_params carrier = {
        .initiator = p->initiator,
        .calling = p->calling,
        .called = p->called,
        .others = p->others,
        .other_count = p->other_count,
        .max_tpdu = p->max_tpdu,
        .answer_timeout_ms =
            p->open_timeout_ms > p->answer_timeout_ms ? p->open_timeout_ms : p->answer_timeout_ms,
    };
    const struct rtpm_params rtpm = {
        .initiator = p->initiator,
        .checkpoint_kib = p->checkpoint_kib,
        .window = p->window,
        .two_way_alternate = p->initiator && p->two_way_alternate,
        .resumes = p->resumes,
        .open_timeout_ms = p->open_timeout_ms,
        .answer_timeout_ms = p->answer_timeout_ms,
    };

    stack_wire(st);
    rtpm_init(&st->rtpm, &rtpm, &st->rtpm_sink, &st->carrier.inbox);
    return carrier_init(&st->carrier, &carrier);
}

struct stack *stack_new(const struct stack_params *params)
{
    struct stack *st = calloc(1, sizeof(*st));

    if (!st)
        return NULL;
    list_init(&st->events);
    stack_send_init(&st->sending);
    st->rtpm_deadline = CARRIER_NEVER;
    st->mode = params->mode;
    st->dialect = stack_dialect(params->mode);
    if (make_layers(st, params) == X4_OK)
        keep_params(st, params);
    if (st->carrier.failure)
        stack_free(&st);
    return st;
}

void stack_free(struct stack **st)
{
    if (!*st)
        return;
    if ((*st)->has_lower)
        rt_lower_free(&(*st)->lower);
    stack_send_free(&(*st)->sending);
    carrier_free(&(*st)->carrier);
    free(*st);
    *st = NULL;
}

/* ---- input ----------------------------------------------------------------------------------- */

/* Gives the memory of the last input back, unless something of it still waits. */
static void release_inbox(struct stack *st)
{
    if (list_empty(&st->events))
        carrier_release_inbox(&st->carrier);
    /* Between MTAs only the bind has passwords, and by now both buffers have been wiped of it. */
    if (!st->carrier.inbox.used && !st->carrier.output.len && stack_is_open(st))
        st->carrier.is_past_secrets = true;
}

/* Time goes on, and with it a responder's wait for the CN begins. */
static void begin_call(struct stack *st, int64_t now)
{
    st->carrier.now = now;
    release_inbox(st);
    if (!st->params.initiator && !st->started)
        st->rtpm_deadline = now + st->params.open_timeout_ms;
    st->started = true;
}

void stack_input(struct stack *st, struct slice octets, int64_t now)
{
    begin_call(st, now);
    carrier_input(&st->carrier, octets);
}

void stack_closed(struct stack *st, int64_t now)
{
    begin_call(st, now);
    carrier_closed(&st->carrier);
}

void stack_timeout(struct stack *st, int64_t now)
{
    begin_call(st, now);
    if (now >= st->rtpm_deadline) {
        st->rtpm_deadline = CARRIER_NEVER;
        rtpm_timeout(&st->rtpm);
        if (!st->has_lower)
            st->carrier.close = true;
    }
    carrier_timeout(&st->carrier);
}

void stack_restart_answer_timers(struct stack *st, int64_t now)
{
    const int64_t deadline = now + st->params.answer_timeout_ms;

    if (!stack_is_open(st))
        return;
    if (st->rtpm_deadline < deadline)
        st->rtpm_deadline = deadline;
    if (st->carrier.session_deadline < deadline)
        st->carrier.session_deadline = deadline;
}

int64_t stack_deadline(const struct stack *st)
{
    if (!st->params.initiator && !st->started)
        return 0; /* the first stack_timeout() starts the responder's timer */
    return st->rtpm_deadline < st->carrier.session_deadline ? st->rtpm_deadline
                                                            : st->carrier.session_deadline;
}

/* ---- output ---------------------------------------------------------------------------------- */

struct slice stack_output(const struct stack *st)
{
    return carrier_output(&st->carrier);
}

void stack_sent(struct stack *st, size_t n)
{
    carrier_sent(&st->carrier, n);
}

bool stack_wants_close(const struct stack *st)
{
    return st->carrier.close;
}

/* ---- opening --------------------------------------------------------------------------------- */

typedef int (*open_request)(struct rtpm *r, struct slice user_data);

static int open_with(struct stack *st, open_request request, enum acse_bind_tag tag,
                     struct slice bind)
{
    struct buf wrapped;
    int error;

    buf_init(&wrapped, LIMIT_CN_USER_DATA);
    bind = stack_bind_wrap(st->dialect, tag, bind, &wrapped);
    error = wrapped.error ? wrapped.error : request(&st->rtpm, bind);
    buf_wipe(&wrapped);
    return error;
}

int stack_open(struct stack *st, struct slice bind, int64_t now)
{
    st->carrier.now = now;
    st->started = true;
    if (!st->params.initiator || st->has_lower)
        return X4_ESTATE;
    stack_choose_lower(st, st->params.mode);
    if (st->params.recover)
        return rtpm_recover(&st->rtpm, st->params.recover, !st->params.turn_there);
    return open_with(st, rtpm_open, BIND_INVOKE, bind);
}

void stack_choose_turn(struct stack *st)
{
    rtpm_choose_turn(&st->rtpm);
}

void stack_choose_checkpoint(struct stack *st, unsigned checkpoint_kib)
{
    rtpm_choose_checkpoint(&st->rtpm, checkpoint_kib);
}

int stack_accept(struct stack *st, struct slice bind, int64_t now)
{
    st->carrier.now = now;
    transport_trust(st->carrier.transport);
    return open_with(st, rtpm_accept, BIND_RESULT, bind);
}

int stack_refuse(struct stack *st, int bind_error, int64_t now)
{
    enum rt_refuse_reason reason = stack_refuse_reason(bind_error);
    struct buf error_tlv;
    int error;

    st->carrier.now = now;
    if (st->rtpm.recovering) /* X.228 7.8.3.2.3: without user data */
        return rtpm_refuse(&st->rtpm, reason == RT_REFUSE_BUSY ? reason : RT_REFUSE_CANNOT_RECOVER,
                           SLICE_NONE, reason == RT_REFUSE_BUSY);
    buf_init(&error_tlv, LIMIT_CN_USER_DATA);
    stack_put_bind_error(bind_error, &error_tlv);
    error = error_tlv.error
                ? error_tlv.error
                : rtpm_refuse(&st->rtpm, reason, buf_view(&error_tlv), reason == RT_REFUSE_BUSY);
    buf_free(&error_tlv);
    return error;
}

/* ---- the other requests ---------------------------------------------------------------------- */

int stack_checkpoint_secured(struct stack *st, uint32_t checkpoint, int64_t now)
{
    st->carrier.now = now;
    return rtpm_confirm(&st->rtpm, checkpoint);
}

int stack_receive_secured(struct stack *st, int64_t now)
{
    st->carrier.now = now;
    release_inbox(st);
    return rtpm_secured(&st->rtpm);
}

int stack_receive_failed(struct stack *st, bool temporary, int64_t now)
{
    st->carrier.now = now;
    return rtpm_exception(&st->rtpm, temporary ? S_REASON_RECEIVING_ABILITY_JEOPARDIZED
                                               : S_REASON_NON_SPECIFIC);
}

int stack_refuse_resume(struct stack *st, bool completed, int64_t now)
{
    st->carrier.now = now;
    return rtpm_exception(&st->rtpm, completed ? S_REASON_SEQUENCE_ERROR
                                               : S_REASON_UNRECOVERABLE_PROCEDURAL_ERROR);
}

int stack_turn_please(struct stack *st, int64_t priority, int64_t now)
{
    st->carrier.now = now;
    return rtpm_turn_please(&st->rtpm, priority);
}

int stack_turn_give(struct stack *st, int64_t now)
{
    st->carrier.now = now;
    return rtpm_turn_give(&st->rtpm);
}

int stack_close(struct stack *st, int64_t now)
{
    st->carrier.now = now;
    return rtpm_close(&st->rtpm);
}

void stack_abort(struct stack *st, int rtab_reason, int64_t now)
{
    st->carrier.now = now;
    if (rtpm_abort(&st->rtpm, (enum rt_abort_reason)rtab_reason) != X4_OK)
        st->carrier.close = true; /* before there is an association */
}

/* ---- state ----------------------------------------------------------------------------------- */

unsigned stack_checkpoint_kib(const struct stack *st)
{
    return st->rtpm.checkpoint_kib;
}

unsigned stack_window(const struct stack *st)
{
    return st->rtpm.window;
}

const struct rt_connection *stack_connection(const struct stack *st)
{
    return &st->lower.id;
}

const struct rt_reference *stack_activity(const struct stack *st)
{
    return &st->rtpm.activity_id;
}

const struct rt_connection *stack_origin(const struct stack *st)
{
    return st->rtpm.recovering ? &st->rtpm.old : &st->lower.id;
}

unsigned stack_trailer(const struct stack *st)
{
    return st->strip.trailer;
}

bool stack_is_resumable(const struct stack *st)
{
    return !st->dialect->external || (st->strip.done && !st->strip.segmented);
}

bool stack_has_turn(const struct stack *st)
{
    return st->rtpm.state == RT_READY_TURN || st->rtpm.state == RT_SENDING ||
           st->rtpm.state == RT_ENDING || st->rtpm.state == RT_DISCARDING ||
           st->rtpm.state == RT_INTERRUPTING;
}

bool stack_has_transport(const struct stack *st)
{
    return transport_is_open(st->carrier.transport);
}

bool stack_is_open(const struct stack *st)
{
    return st->rtpm.state >= RT_READY_TURN && st->rtpm.state <= RT_REPORTED;
}

bool stack_is_idle(const struct stack *st)
{
    return st->rtpm.state == RT_READY_TURN || st->rtpm.state == RT_READY;
}

size_t stack_memory(const struct stack *st)
{
    return carrier_memory(&st->carrier);
}

bool stack_is_unfinished(const struct stack *st)
{
    return transport_is_unfinished(st->carrier.transport);
}

void stack_describe(const struct stack *st, char *text, size_t size)
{
    snprintf(text, size, "RTSE %s, session %s, %s mode", rtpm_state_name(&st->rtpm),
             session_state_name(st->carrier.session), st->dialect->name);
}

const char *stack_remark(const struct stack *st)
{
    return st->carrier.remark.clause;
}
