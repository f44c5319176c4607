/* SPDX-License-Identifier: Apache-2.0 */
/* The state table of an association for remote operations, and the ways in which it ends: the
 * release, which has no argument in P3 and P7, and the aborts. */
#include "osi/rose/internal.h"

#include "osi/acse/acse.h"

#include <stdio.h>

enum { PPDU_MAX = 1024 }; /* of a release or an abort */

/* ---- ending ---------------------------------------------------------------------------------- */

void ro_end(struct rose *r, enum rose_event_type type, struct rose_end end, const char *format, ...)
{
    FORMAT_ARGUMENTS(r->text, sizeof(r->text), format);
    remark_append_to(&r->carrier.remark, r->text, sizeof(r->text));
    end.text = r->text;
    r->event = (struct rose_event){.type = type, .end = end};
    ro_enter(r, RO_OVER);
}

static int put_user_abort(const struct rose *r, struct buf *ppdu)
{
    struct buf abrt;
    int error;

    buf_init(&abrt, PPDU_MAX);
    error = acse_put_abrt(&(struct acse_value){.tlv = SLICE_NONE}, &abrt);
    if (!error)
        error = presentation_put_aru(&r->presentation, &(struct p_value){RO_ACSE, buf_view(&abrt)},
                                     ppdu);
    buf_free(&abrt);
    return error;
}

/* Within a TSDU no AB can be sent, and the carrier ends the transport connection instead. */
void ro_abort(struct rose *r, enum stack_layer layer, const char *why)
{
    struct s_prim prim = {.service = S_U_ABORT, .op = PRIM_REQUEST};
    struct buf ppdu;
    int error;

    if (r->state == RO_OVER)
        return;
    buf_init(&ppdu, PPDU_MAX);
    error = layer == STACK_LAYER_PRESENTATION
                ? presentation_put_arp(P_ABORT_INVALID_PARAMETER, &ppdu)
                : put_user_abort(r, &ppdu);
    if (!error)
        prim.data = gather_one(buf_view(&ppdu));
    r->carrier.output.error = X4_OK;
    if (session_request(r->carrier.session, &prim) != X4_OK)
        carrier_disconnect(&r->carrier);
    buf_free(&ppdu);
    ro_end(r, ROSE_EV_ABORTED, (struct rose_end){.layer = layer}, "%s", why);
}

void rose_abort(struct rose *r, const char *why)
{
    ro_abort(r, STACK_LAYER_LOCAL, why ? why : "the association was aborted locally");
}

static void take_user_abort(struct rose *r, const struct s_prim *prim)
{
    struct rose_end end = {.layer = STACK_LAYER_ACSE, .by_peer = true};
    struct arena *inbox = &r->carrier.inbox;
    struct ber_optint reason = {.present = false};
    struct acse_abort abrt;
    struct p_abort ppdu;
    const bool is_decoded =
        presentation_take_abort(&r->presentation, s_user_data(prim), inbox, &ppdu) == X4_OK;

    if (is_decoded && ppdu.kind == P_ABORT_PROVIDER) {
        end.layer = STACK_LAYER_PRESENTATION;
        reason = ppdu.reason;
    } else if (is_decoded && ppdu.value.tlv.len &&
               acse_take_abrt(ppdu.value.tlv, inbox, &abrt) == X4_OK) {
        reason = abrt.diagnostic;
    }
    if (reason.present || end.layer == STACK_LAYER_PRESENTATION)
        ro_end(r, ROSE_EV_ABORTED, end, "the peer's %s layer aborted the association: %s",
               stack_layer_name(end.layer),
               stack_abort_text(end.layer, reason.present ? (int)reason.value : -1).text);
    else
        ro_end(r, ROSE_EV_ABORTED, end, "the peer aborted the association");
}

static void take_provider_abort(struct rose *r, const struct s_prim *prim)
{
    const enum s_abort_cause cause = prim->u.p_abort.cause;
    const struct rose_end end = {
        .layer = cause == S_ABORT_TRANSPORT_LOST ? STACK_LAYER_TRANSPORT : STACK_LAYER_SESSION,
        .by_peer = cause == S_ABORT_TRANSPORT_LOST || cause == S_ABORT_PEER_PROVIDER,
    };

    if (cause == S_ABORT_REFUSED)
        ro_end(r, ROSE_EV_REFUSED, end, "%s", prim->u.p_abort.text);
    else if (r->state == RO_BIND_SENT && r->carrier.disconnect_reason == T_REASON_ADDRESS_UNKNOWN)
        ro_end(r, ROSE_EV_REFUSED, end, "the peer does not recognize the transport selector");
    else
        ro_end(r, ROSE_EV_ABORTED, end, "%s%s", stack_layer_lead(end.layer), prim->u.p_abort.text);
}

/* ---- release --------------------------------------------------------------------------------- */

static void send_release(struct rose *r, enum prim_op op)
{
    struct s_prim prim = {.service = S_RELEASE, .op = op};
    struct buf apdu;
    struct buf ppdu;
    int error;

    buf_init(&apdu, PPDU_MAX);
    buf_init(&ppdu, PPDU_MAX);
    error = op == PRIM_REQUEST ? acse_put_rlrq(&apdu) : acse_put_rlre(&apdu);
    if (!error)
        error = presentation_put_data(&r->presentation, &(struct p_value){RO_ACSE, buf_view(&apdu)},
                                      &ppdu);
    prim.data = gather_one(buf_view(&ppdu));
    carrier_fail(&r->carrier, error ? error : session_request(r->carrier.session, &prim));
    buf_free(&apdu);
    buf_free(&ppdu);
}

static void end_released(struct rose *r, bool by_peer)
{
    ro_end(r, ROSE_EV_RELEASED, (struct rose_end){.layer = STACK_LAYER_ACSE, .by_peer = by_peer},
           "%s released the association", by_peer ? "the peer" : "the local side");
}

bool ro_release_step(struct rose *r)
{
    if (r->state == RO_UNBIND_WANTED && rose_is_idle(r)) {
        send_release(r, PRIM_REQUEST);
        ro_enter(r, RO_UNBIND_SENT);
        return true;
    }
    if (r->state == RO_UNBIND_AGREED && list_empty(&r->theirs) && list_empty(&r->outgoing)) {
        send_release(r, PRIM_RESPONSE);
        end_released(r, true);
        return true;
    }
    return false;
}

int rose_release(struct rose *r)
{
    if (r->state != (r->params.initiator ? RO_BOUND : RO_UNBIND_CAME))
        return X4_ESTATE;
    ro_enter(r, r->params.initiator ? RO_UNBIND_WANTED : RO_UNBIND_AGREED);
    return X4_OK;
}

/* Only the initiator should release. If a responder does, there is no reason to object. */
static void take_fn(struct rose *r, const struct s_prim *prim)
{
    (void)prim; /* RLRQ and RLRE say nothing that FN and DN do not. */
    ro_drop_queued_invokes(r);
    ro_enter(r, r->params.initiator ? RO_UNBIND_AGREED : RO_UNBIND_CAME);
    if (!r->params.initiator)
        r->event = (struct rose_event){.type = ROSE_EV_UNBIND};
}

static void take_dn(struct rose *r, const struct s_prim *prim)
{
    (void)prim;
    end_released(r, false);
}

/* ---- the table ------------------------------------------------------------------------------- */

/* What each state does with an indication or confirm of the session. Aborts are taken in all of
 * them, and the session lets nothing through for an empty cell. */
static const struct {
    const char *name;
    bool may_send;
    void (*take[S_SERVICES])(struct rose *r, const struct s_prim *prim);
} states[RO_STATES] = {
    [RO_IDLE] = {"idle", false, {[S_CONNECT] = ro_take_bind}},
    [RO_BIND_SENT] = {"bind sent", false, {[S_CONNECT] = ro_take_bind_answer}},
    [RO_BIND_CAME] = {"bind received", false, {NULL}},
    [RO_BOUND] = {"bound", true, {[S_DATA] = ro_take_data, [S_RELEASE] = take_fn}},
    [RO_UNBIND_WANTED] = {"unbind wanted", true, {[S_DATA] = ro_take_data, [S_RELEASE] = take_fn}},
    [RO_UNBIND_SENT] = {"unbind sent", false, {[S_DATA] = ro_take_data, [S_RELEASE] = take_dn}},
    [RO_UNBIND_CAME] = {"unbind received", true, {[S_DATA] = ro_take_data}},
    [RO_UNBIND_AGREED] = {"unbind agreed", true, {[S_DATA] = ro_take_data}},
    [RO_OVER] = {"over", false, {NULL}},
};

void ro_enter(struct rose *r, enum ro_state next)
{
    assert(next > r->state);
    r->state = next;
}

void ro_take_primitive(struct rose *r, const struct s_prim *prim)
{
    if (prim->service == S_U_ABORT)
        take_user_abort(r, prim);
    else if (prim->service == S_P_ABORT)
        take_provider_abort(r, prim);
    else if (states[r->state].take[prim->service])
        states[r->state].take[prim->service](r, prim);
    else
        ro_abort(r, STACK_LAYER_SESSION,
                 "the peer used a session service that is not allowed in this state");
}

bool ro_may_send(const struct rose *r)
{
    return states[r->state].may_send;
}

bool rose_is_open(const struct rose *r)
{
    return r->state == RO_BOUND;
}

void rose_describe(const struct rose *r, char *text, size_t size)
{
    snprintf(text, size, "ROSE %s, session %s", states[r->state].name,
             session_state_name(r->carrier.session));
}

const char *rose_remark(const struct rose *r)
{
    return r->carrier.remark.clause;
}

void rose_note_passwords(struct rose *r, struct slice argument)
{
    remark_note_passwords(&r->carrier.remark, argument);
}
