/* SPDX-License-Identifier: Apache-2.0 */
/* Joins a transport connection and a session: their sinks, the queues between them, the choice
 * among our addresses, and the output. carrier.h describes the interface. */
#include "osi/carrier/carrier.h"

#include "base/error.h"
#include "base/limits.h"

#include <assert.h>

enum {
    KEEP_MAX = 16 * 1024,        /* selectors, references */
    INBOX_MAX = 16 * LIMIT_TSDU, /* one input, its TSDUs, and what decoding makes of them */
    OUTPUT_MAX = 4 * LIMIT_TSDU, /* STACK_OUTPUT_HIGH and a segment */
    INBOX_KEEP = 4096,           /* larger ones are given back */
    OUTPUT_KEEP = 4096,
    TIM_MS = 10000,         /* X.225 TIM: how long a peer may take to disconnect */
    BORROW_MIN = 16 * 1024, /* TSDUs of this length are not copied into the inbox */
};

struct queued_t {
    struct list item;
    struct t_prim prim;
};

struct queued_s {
    struct list item;
    struct s_prim prim;
};

void carrier_fail(struct carrier *c, int error)
{
    if (!c->failure)
        c->failure = error;
}

struct slice carrier_copy_to_inbox(struct carrier *c, struct slice octets)
{
    struct slice copy = arena_dup(&c->inbox, octets);

    if (slice_present(octets) && !slice_present(copy))
        carrier_fail(c, X4_ENOMEM);
    return copy;
}

static void keep_data(struct carrier *c, struct gather *data)
{
    if (data->count)
        data->part[0] = carrier_copy_to_inbox(c, data->part[0]);
}

/* ---- up -------------------------------------------------------------------------------------- */

static const struct slice *keep_remarks(struct carrier *c, const struct slice *remarks)
{
    struct slice *copy = arena_array(&c->inbox, T_REMARKS, sizeof(*copy));

    for (size_t i = 0; copy && i < T_REMARKS; i++)
        copy[i] = carrier_copy_to_inbox(c, remarks[i]);
    return copy;
}

static void transport_up(void *ctx, const struct t_prim *prim)
{
    struct carrier *c = ctx;
    struct queued_t *q = arena_alloc(&c->inbox, sizeof(*q));

    if (!q) {
        carrier_fail(c, X4_ENOMEM);
        return;
    }
    q->prim = *prim;
    if (prim->remarks)
        q->prim.remarks = keep_remarks(c, prim->remarks);
    q->prim.calling_tsel = carrier_copy_to_inbox(c, prim->calling_tsel);
    q->prim.called_tsel = carrier_copy_to_inbox(c, prim->called_tsel);
    if (prim->data.len < BORROW_MIN)
        keep_data(c, &q->prim.data);
    else
        c->borrows = true;
    list_push_back(&c->from_transport, &q->item);
}

static void keep_connect(struct carrier *c, struct s_connect *connect)
{
    connect->id.user_ref = carrier_copy_to_inbox(c, connect->id.user_ref);
    connect->id.common_ref = carrier_copy_to_inbox(c, connect->id.common_ref);
    connect->id.additional_ref = carrier_copy_to_inbox(c, connect->id.additional_ref);
    connect->calling_ssel = carrier_copy_to_inbox(c, connect->calling_ssel);
    connect->called_ssel = carrier_copy_to_inbox(c, connect->called_ssel);
}

static void keep_activity(struct carrier *c, struct s_activity *a)
{
    a->id = carrier_copy_to_inbox(c, a->id);
    a->old_id = carrier_copy_to_inbox(c, a->old_id);
    a->calling_ref = carrier_copy_to_inbox(c, a->calling_ref);
    a->called_ref = carrier_copy_to_inbox(c, a->called_ref);
    a->common_ref = carrier_copy_to_inbox(c, a->common_ref);
    a->additional_ref = carrier_copy_to_inbox(c, a->additional_ref);
}

static void look_for_remark(struct carrier *c, const struct s_prim *prim)
{
    const bool is_refusal = prim->service == S_CONNECT && prim->u.connect.result != S_ACCEPTED;

    if (is_refusal || prim->service == S_U_ABORT)
        remark_add_user_data(&c->remark, s_user_data(prim));
    else if (prim->service == S_CONNECT)
        remark_note_passwords(&c->remark, s_user_data(prim));
}

/* Borrowed S-DATA, which may be long, is passed on at once and needs no copy. All other data is
 * copied, because it may wait, or appear in an event that outlives the octets. */
static void session_up(void *ctx, const struct s_prim *prim)
{
    struct carrier *c = ctx;
    struct queued_s *q = arena_alloc(&c->inbox, sizeof(*q));

    if (!q) {
        carrier_fail(c, X4_ENOMEM);
        return;
    }
    q->prim = *prim;
    look_for_remark(c, prim);
    if (prim->service == S_CONNECT)
        keep_connect(c, &q->prim.u.connect);
    if (prim->service == S_ACTIVITY_START || prim->service == S_ACTIVITY_RESUME)
        keep_activity(c, &q->prim.u.activity);
    if (!prim->borrowed)
        keep_data(c, &q->prim.data);
    list_push_back(&c->from_session, &q->item);
}

/* ---- down ------------------------------------------------------------------------------------ */

void carrier_disconnect(struct carrier *c)
{
    const struct t_prim prim = {.service = T_DISCONNECT_REQUEST, .reason = T_REASON_NORMAL};

    if (transport_request(c->transport, &prim) != X4_OK)
        c->close = true;
}

static void session_down(void *ctx, const struct t_prim *prim)
{
    struct carrier *c = ctx;
    struct t_prim request = *prim;
    int error;

    if (request.service == T_CONNECT_REQUEST) {
        request.calling_tsel = c->params.calling.tsel;
        request.called_tsel = c->params.called.tsel;
    }
    error = transport_request(c->transport, &request);
    /* Within a TSDU that is given up nothing can be said any more but the end. Where the transport
     * is closed already it changes nothing. */
    if (error == X4_ESTATE)
        carrier_disconnect(c);
    else if (error)
        carrier_fail(c, error);
}

static void transport_close(void *ctx)
{
    struct carrier *c = ctx;

    c->close = true;
}

static void session_timer(void *ctx, uint32_t ms)
{
    struct carrier *c = ctx;

    c->session_deadline = ms ? c->now + ms : CARRIER_NEVER;
}

/* ---- life ------------------------------------------------------------------------------------ */

struct slice carrier_keep(struct carrier *c, struct slice octets)
{
    struct slice copy = arena_dup(&c->keep, octets);

    if (slice_present(octets) && !slice_present(copy))
        carrier_fail(c, X4_ENOMEM);
    return copy;
}

static void keep_selectors(struct carrier *c, struct stack_selectors *s)
{
    s->tsel = carrier_keep(c, s->tsel);
    s->ssel = carrier_keep(c, s->ssel);
    s->psel = carrier_keep(c, s->psel);
}

static void keep_others(struct carrier *c, const struct carrier_params *params)
{
    struct stack_selectors *others =
        arena_array(&c->keep, params->other_count + 1, sizeof(*others));

    c->params.others = others;
    if (!others) {
        carrier_fail(c, X4_ENOMEM);
        c->params.other_count = 0;
    }
    for (size_t i = 0; i < c->params.other_count; i++) {
        others[i] = params->others[i];
        keep_selectors(c, &others[i]);
    }
}

int carrier_init(struct carrier *c, const struct carrier_params *params)
{
    const struct transport_params transport = {.initiator = params->initiator,
                                               .max_tpdu = params->max_tpdu};
    const struct session_params session = {.initiator = params->initiator,
                                           .duplex = params->duplex,
                                           .abort_timeout_ms = TIM_MS,
                                           .answer_timeout_ms = params->answer_timeout_ms};

    *c = (struct carrier){
        .params = *params, .session_deadline = CARRIER_NEVER, .disconnect_reason = -1};
    arena_init(&c->keep, KEEP_MAX);
    arena_init(&c->inbox, INBOX_MAX);
    buf_init(&c->output, OUTPUT_MAX);
    list_init(&c->from_transport);
    list_init(&c->from_session);
    keep_selectors(c, &c->params.calling);
    keep_selectors(c, &c->params.called);
    if (params->other_count)
        keep_others(c, params);
    c->transport_sink = (struct transport_sink){
        .ctx = c, .up = transport_up, .output = &c->output, .close = transport_close};
    c->session_sink = (struct session_sink){
        .ctx = c, .up = session_up, .down = session_down, .timer = session_timer};
    c->transport = transport_new(&transport, &c->transport_sink);
    c->session = session_new(&session, &c->session_sink);
    if (!c->transport || !c->session)
        carrier_fail(c, X4_ENOMEM);
    return c->failure;
}

void carrier_free(struct carrier *c)
{
    session_free(&c->session);
    transport_free(&c->transport);
    buf_wipe(&c->output); /* Both may still hold a bind. */
    arena_wipe(&c->inbox);
    arena_free(&c->keep);
}

/* ---- input ----------------------------------------------------------------------------------- */

/* Copies the queued TSDUs that still refer to the last input. Borrowed S-DATA never waits: it is
 * the first thing that the session tells of a TSDU, and the owner takes it in its next step. */
static void keep_borrowed(struct carrier *c)
{
    c->borrows = false;
    LIST_FOR(struct queued_t, q, &c->from_transport, item) {
        if (q->prim.data.len >= BORROW_MIN)
            keep_data(c, &q->prim.data);
    }
}

void carrier_input(struct carrier *c, struct slice octets)
{
    if (c->borrows)
        keep_borrowed(c);
    transport_input(c->transport, octets);
}

void carrier_closed(struct carrier *c)
{
    transport_closed(c->transport);
    c->close = true;
}

void carrier_timeout(struct carrier *c)
{
    if (c->now < c->session_deadline)
        return;
    c->session_deadline = CARRIER_NEVER;
    session_timeout(c->session);
}

/* Whom at this address does the caller want: one whose T-selector he names, else one who answers to
 * any. False: he has named another, or none. */
static bool choose_own(struct carrier *c)
{
    struct stack_selectors *own = &c->params.called;
    const struct stack_selectors *any = slice_present(own->tsel) ? NULL : own;

    if (slice_present(own->tsel) && slice_eq(own->tsel, c->called.tsel))
        return true;
    for (size_t i = 0; i < c->params.other_count; i++) {
        const struct stack_selectors *other = &c->params.others[i];

        if (slice_present(other->tsel) && slice_eq(other->tsel, c->called.tsel)) {
            *own = *other;
            return true;
        }
        if (!any && !slice_present(other->tsel))
            any = other;
    }
    if (any)
        *own = *any;
    return any != NULL;
}

static enum carrier_step deliver_transport(struct carrier *c, const struct t_prim *prim)
{
    static const struct t_prim unknown = {.service = T_DISCONNECT_REQUEST,
                                          .reason = T_REASON_ADDRESS_UNKNOWN};

    if (prim->service == T_CONNECT_INDICATION) {
        c->is_called = true;
        c->calling.tsel = carrier_keep(c, prim->calling_tsel);
        c->called.tsel = carrier_keep(c, prim->called_tsel);
        if (!choose_own(c)) {
            transport_request(c->transport, &unknown); /* X.224 13.5.3 */
            return CARRIER_WRONG_TSEL;
        }
    }
    if (prim->service == T_DISCONNECT_INDICATION) {
        c->disconnect_reason = (int)prim->reason;
        c->disconnect_text = prim->text;
        for (size_t i = 0; prim->remarks && i < T_REMARKS; i++)
            remark_add_text(&c->remark, prim->remarks[i]);
        if (prim->reason == T_REASON_NEGOTIATION_FAILED && !c->params.initiator && !c->is_called)
            return CARRIER_CR_REFUSED;
    }
    session_input(c->session, prim);
    return CARRIER_MOVED;
}

enum carrier_step carrier_step(struct carrier *c, const struct s_prim **prim)
{
    assert(carrier_has_input(c));
    if (list_empty(&c->from_session)) {
        struct queued_t *next = LIST_ITEM(list_pop(&c->from_transport), struct queued_t, item);

        return deliver_transport(c, &next->prim);
    }
    *prim = &LIST_ITEM(list_pop(&c->from_session), struct queued_s, item)->prim;
    return CARRIER_PRIMITIVE;
}

void carrier_release_inbox(struct carrier *c)
{
    if (carrier_has_input(c))
        return;
    if (c->inbox.used > INBOX_KEEP)
        arena_free(&c->inbox);
    else
        (c->is_past_secrets ? arena_reset : arena_clear)(&c->inbox);
}

/* ---- output ---------------------------------------------------------------------------------- */

void carrier_sent(struct carrier *c, size_t n)
{
    size_t waiting = c->output.len - c->written;

    c->written += n < waiting ? n : waiting;
    if (c->written == c->output.len) {
        if (c->output.cap > OUTPUT_KEEP)
            buf_free(&c->output);
        else
            (c->is_past_secrets ? buf_reset : buf_clear)(&c->output); /* it may have held a bind */
        c->written = 0;
    } else if (c->written > c->output.len / 2) {
        buf_consume(&c->output, c->written);
        c->written = 0;
    }
}

size_t carrier_memory(const struct carrier *c)
{
    return transport_memory(c->transport) + c->inbox.used + c->output.cap;
}
