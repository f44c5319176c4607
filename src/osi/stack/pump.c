/* SPDX-License-Identifier: Apache-2.0 */
/* Carries primitives between the session and the RTSE protocol machine, in both directions. */
#include "osi/stack/stack_internal.h"

#include "base/error.h"

enum { LAST_EVENTS = 4096 };

/* ---- down ------------------------------------------------------------------------------------ */

/* Between our give and the peer's GTA the session takes no please: it is repeated when something
 * comes from the peer. */
static void defer_please(struct stack *st, int64_t priority)
{
    st->please_waits = true;
    st->please_priority = priority;
}

static void repeat_please(struct stack *st)
{
    if (!st->please_waits)
        return;
    st->please_waits = false;
    rtpm_turn_please(&st->rtpm, st->please_priority); /* no longer allowed: no longer needed */
}

/* An abort may find the session gone. */
static void rtpm_down(void *ctx, const struct rl_prim *prim)
{
    struct stack *st = ctx;
    struct s_prim request;
    int error = st->has_lower ? rt_lower_put(&st->lower, prim, &request) : X4_ESTATE;

    if (!error && prim->service == S_CONNECT)
        remark_note_passwords(&st->carrier.remark, s_user_data(&request));
    if (!error)
        error = session_request(st->carrier.session, &request);
    if (prim->service == S_CONNECT)
        buf_wipe(&st->lower.out); /* there was a bind in it */
    if (!error)
        return;
    if (prim->service == S_TOKEN_PLEASE)
        defer_please(st, prim->u.priority);
    else if (prim->service == S_U_ABORT)
        carrier_disconnect(&st->carrier);
    else
        carrier_fail(&st->carrier, error);
}

/* ---- timers ---------------------------------------------------------------------------------- */

static void rtpm_timer(void *ctx, uint32_t ms)
{
    struct stack *st = ctx;

    st->rtpm_deadline = ms ? st->carrier.now + ms : CARRIER_NEVER;
    /* The session waits for the end of the activity too, but only RTSE restarts its timer for each
     * checkpoint that the peer confirms in the meantime. */
    if (ms && st->rtpm.state == RT_ENDING)
        stack_restart_answer_timers(st, st->carrier.now);
}

void stack_wire(struct stack *st)
{
    st->rtpm_sink =
        (struct rtpm_sink){.ctx = st, .up = stack_on_event, .down = rtpm_down, .timer = rtpm_timer};
}

/* ---- the pump -------------------------------------------------------------------------------- */

void stack_choose_lower(struct stack *st, enum stack_mode mode)
{
    const struct stack_params *p = &st->params;
    const struct rt_lower_params params = {
        .syntaxes = stack_syntaxes,
        .application_context = stack_mts_transfer,
        .calling_ssel = st->carrier.params.calling.ssel,
        .called_ssel = st->carrier.params.called.ssel,
        .calling_psel = st->carrier.params.calling.psel,
        .called_psel = st->carrier.params.called.psel,
        .user_reference = p->user_reference,
        .utctime = p->utctime,
        .connection_number = p->connection_number,
    };

    st->mode = mode;
    st->dialect = stack_dialect(mode);
    st->rtpm.params.application_protocol = st->dialect->application_protocol;
    rt_lower_init(&st->lower, st->dialect->provider, &params, &st->carrier.inbox);
    st->has_lower = true;
}

/* What ends the association without a word from the session. */
static void lost(struct stack *st, enum stack_layer layer, const char *text)
{
    struct rl_prim prim = {.service = S_P_ABORT, .op = PRIM_INDICATION};

    prim.u.abort = (struct rl_abort){
        .layer = layer, .by_peer = layer != STACK_LAYER_LOCAL, .code = -1, .text = text};
    rtpm_input(&st->rtpm, &prim);
}

/* The peer is told by an RTAB, the user by an event for which there is always room. */
static void give_up(struct stack *st)
{
    bool malformed = st->carrier.failure == X4_EPROTO;
    const char *text = malformed ? "the data from the peer is not wrapped in an ASN.1 EXTERNAL"
                                 : x4_strerror(st->carrier.failure);
    struct rl_prim abort = {.service = S_U_ABORT, .op = PRIM_REQUEST};

    abort.u.abort.has_rtab = true;
    abort.u.abort.rtab.reason = (struct ber_optint){
        .present = true,
        .value = malformed ? RT_ABORT_PROTOCOL_ERROR : RT_ABORT_LOCAL_SYSTEM_PROBLEM};
    st->carrier.output.error = X4_OK;
    st->carrier.inbox.max += LAST_EVENTS;
    rtpm_down(st, &abort);
    lost(st, STACK_LAYER_LOCAL, text);
    st->carrier.failure = X4_OK; /* a second one on the way out changes nothing */
}

static void deliver_session(struct stack *st, const struct s_prim *prim)
{
    struct slice data = s_user_data(prim);
    struct s_prim reply;
    struct rl_prim up;
    int error;

    if (st->rtpm.state == RT_OVER) /* it came before the end, and its octets may be gone */
        return;
    if (!st->has_lower)
        stack_choose_lower(st, stack_detect_mode(data));
    error = rt_lower_take(&st->lower, prim, &up, &reply);
    if (error && error != X4_EPROTO) {
        carrier_fail(&st->carrier, error);
        return;
    }
    if (error && session_request(st->carrier.session, &reply) != X4_OK)
        carrier_disconnect(&st->carrier);
    if (prim->service == S_P_ABORT && prim->u.p_abort.cause == S_ABORT_TRANSPORT_LOST)
        up.u.abort.code = st->carrier.disconnect_reason;
    if (up.service == S_CONNECT && up.op == PRIM_INDICATION)
        stack_keep_caller(st, &up.u.connect);
    rtpm_input(&st->rtpm, &up);
}

static void tell_wrong_tsel(struct stack *st)
{
    struct rl_prim refused = {.service = S_CONNECT, .op = PRIM_INDICATION};

    refused.u.connect.refused_below = true;
    refused.u.connect.refusal = (struct stack_refusal){.layer = STACK_LAYER_TRANSPORT,
                                                       .code = T_REASON_ADDRESS_UNKNOWN,
                                                       .called = st->carrier.called.tsel,
                                                       .expected = st->carrier.params.called.tsel};
    rtpm_input(&st->rtpm, &refused);
}

/* The transport has answered the CR with a DR by itself. */
static void tell_cr_refused(struct stack *st, const char *why)
{
    struct rl_prim refused = {.service = S_CONNECT, .op = PRIM_INDICATION};

    refused.u.connect.refused_below = true;
    refused.u.connect.refusal =
        (struct stack_refusal){.layer = STACK_LAYER_LOCAL, .code = -1, .text = why};
    rtpm_input(&st->rtpm, &refused);
}

static void carry(struct stack *st)
{
    const struct s_prim *prim;

    switch (carrier_step(&st->carrier, &prim)) {
    case CARRIER_MOVED: repeat_please(st); break;
    case CARRIER_PRIMITIVE: deliver_session(st, prim); break;
    case CARRIER_WRONG_TSEL: tell_wrong_tsel(st); break;
    case CARRIER_CR_REFUSED: tell_cr_refused(st, st->carrier.disconnect_text); break;
    }
}

/* One step; false when there is nothing to do. */
static bool step(struct stack *st)
{
    if (st->carrier.failure) {
        give_up(st);
    } else if (carrier_has_input(&st->carrier)) {
        carry(st);
    } else if (st->carrier.close && st->rtpm.state != RT_OVER) {
        lost(st, STACK_LAYER_TRANSPORT,
             st->rtpm.state == RT_IDLE ? NULL : st->carrier.disconnect_text);
    } else {
        return false;
    }
    return true;
}

bool stack_pump(struct stack *st)
{
    while (list_empty(&st->events)) {
        if (!step(st))
            return false;
    }
    return true;
}
