/* SPDX-License-Identifier: Apache-2.0 */
/* Opens an association for remote operations, in both roles. The argument, result or error of the
 * bind travels as user information of ACSE, within the connect PDUs of presentation and session. A
 * responder also chooses the application context here, and refuses callers that it cannot serve. */
#include "osi/rose/internal.h"

#include "ber/explain.h"
#include "osi/acse/acse.h"
#include "osi/presentation/ppdu.h"

enum {
    WRAPPING = 1024, /* octets that ACSE and presentation add to a bind, at most */
    OID_TEXT = 64,
};

/* ---- presentation contexts ------------------------------------------------------------------- */

/* Tells the presentation which syntaxes we know. Without a context that is only ACSE's. */
static void know_syntaxes(struct rose *r, const struct rose_context *context,
                          struct slice bind_syntax)
{
    unsigned count = context ? RO_FIRST_SYNTAX : RO_BIND;

    r->agreement.context = context;
    r->syntax_oids[RO_ACSE] = SLICE_LIT("\x52\x01\x00\x01"); /* 2.2.1.0.1 */
    r->syntax_oids[RO_BIND] = bind_syntax;
    for (unsigned i = 0; context && i < ROSE_CONTEXT_SYNTAXES; i++) {
        if (!context->syntaxes[i] || context->syntaxes[i] == r->params.without)
            continue;
        r->syntaxes[count] = context->syntaxes[i];
        r->syntax_oids[count++] = context->syntaxes[i]->oid;
    }
    presentation_init(&r->presentation, r->syntax_oids, count);
}

static bool has_operations(const struct rose *r)
{
    for (unsigned i = RO_FIRST_SYNTAX; i < RO_SYNTAXES; i++) {
        if (ro_syntax(r, i))
            return true;
    }
    return false;
}

static bool accepts_all(const struct presentation *p)
{
    for (unsigned i = 0; i < p->count; i++) {
        if (p->contexts[i].result != P_ACCEPTANCE)
            return false;
    }
    return true;
}

static void note_agreement(struct rose *r)
{
    const struct carrier *c = &r->carrier;

    r->agreement.calling = r->params.initiator ? c->params.calling : c->calling;
    r->agreement.called = r->params.initiator ? c->params.called : c->called;
    r->agreement.tpdu_size = transport_tpdu_size(c->transport);
    r->agreement.session_version = session_version(c->session);
    if (!r->params.initiator)
        r->agreement.session_version = session_offers_version_2(c->session) ? 2 : 1;
}

/* ---- sending --------------------------------------------------------------------------------- */

/* Session version 2 allows more user data, but ISODE treats that as a protocol error
 * (ssap/tsdu2spkt.c). */
enum { ACCEPT_DATA_MAX = 512 };

/* The variable fields of an AARQ or AARE that we send. */
struct statement {
    enum acse_bind_tag tag;
    struct slice value;
    enum acse_result result;
    enum acse_diagnostic diagnostic;
};

static int request_session(struct rose *r, enum s_refusal result, struct slice ppdu)
{
    const struct carrier *c = &r->carrier;
    struct s_prim prim = {.service = S_CONNECT, .op = PRIM_RESPONSE, .data = gather_one(ppdu)};

    prim.u.connect = (struct s_connect){
        .requirements = SESSION_DUPLEX, .called_ssel = c->called.ssel, .result = result};
    if (r->params.initiator) {
        prim.op = PRIM_REQUEST;
        prim.u.connect.calling_ssel = c->params.calling.ssel;
        prim.u.connect.called_ssel = c->params.called.ssel;
    }
    remark_note_passwords(&r->carrier.remark, s_user_data(&prim));
    return session_request(c->session, &prim);
}

static int put_ppdu(const struct rose *r, enum acse_bind_tag tag, struct slice apdu,
                    struct buf *out)
{
    const struct p_connect_info info = {.calling_psel = r->carrier.params.calling.psel,
                                        .called_psel = r->carrier.params.called.psel,
                                        .responding_psel = r->carrier.called.psel,
                                        .value = {RO_ACSE, apdu}};

    if (tag == BIND_INVOKE)
        return presentation_put_cp(&r->presentation, &info, out);
    if (tag == BIND_RESULT)
        return presentation_put_cpa(&r->presentation, &info, out);
    return presentation_put_cpr(&r->presentation, &info, out);
}

/* The buffer gets all its memory at once, because growing would leave copies of a password. */
static void init_for_secret(struct buf *b, size_t len)
{
    buf_init(b, LIMIT_CN_USER_DATA + WRAPPING);
    buf_reserve(b, len + WRAPPING);
}

static int send_statement(struct rose *r, const struct statement *s)
{
    struct acse_value value = {.context = r->bind_context};
    struct buf bind;
    struct buf apdu;
    struct buf ppdu;
    int error;

    init_for_secret(&bind, s->value.len);
    init_for_secret(&apdu, s->value.len);
    init_for_secret(&ppdu, s->value.len);
    value.tlv = acse_wrap_bind(s->tag, s->value, &bind);
    error = bind.error;
    if (!error)
        error = s->tag == BIND_INVOKE
                    ? acse_put_aarq(r->agreement.context->oid, &value, &apdu)
                    : acse_put_aare(r->answered_name, s->result, s->diagnostic, &value, &apdu);
    if (!error)
        error = put_ppdu(r, s->tag, buf_view(&apdu), &ppdu);
    if (!error && s->tag == BIND_RESULT && ppdu.len > ACCEPT_DATA_MAX)
        error = X4_ELIMIT;
    if (!error)
        error = request_session(r, s->tag == BIND_ERROR ? S_REFUSED_BY_USER : S_ACCEPTED,
                                buf_view(&ppdu));
    buf_wipe(&bind);
    buf_wipe(&apdu);
    buf_wipe(&ppdu);
    if (error == X4_ENOMEM)
        carrier_fail(&r->carrier, error);
    return error;
}

int rose_bind(struct rose *r, struct slice argument)
{
    const struct rose_context *context = r->params.contexts[0];
    int error;

    if (!r->params.initiator || r->state != RO_IDLE)
        return X4_ESTATE;
    know_syntaxes(r, context, context->bind_syntax);
    presentation_propose(&r->presentation);
    r->bind_context = presentation_context_id(&r->presentation, RO_BIND);
    error = send_statement(r, &(struct statement){.tag = BIND_INVOKE, .value = argument});
    if (!error)
        ro_enter(r, RO_BIND_SENT);
    return error;
}

int rose_accept(struct rose *r, struct slice result)
{
    int error;

    if (r->state != RO_BIND_CAME)
        return X4_ESTATE;
    error = send_statement(r, &(struct statement){.tag = BIND_RESULT, .value = result});
    if (error)
        return error;
    transport_trust(r->carrier.transport);
    ro_enter(r, RO_BOUND);
    return X4_OK;
}

int rose_refuse(struct rose *r, struct slice bind_error, bool transient)
{
    const struct statement refusal = {BIND_ERROR, bind_error,
                                      transient ? ACSE_REJECTED_TRANSIENT : ACSE_REJECTED_PERMANENT,
                                      ACSE_NO_REASON_GIVEN};
    int error;

    if (r->state != RO_BIND_CAME)
        return X4_ESTATE;
    error = send_statement(r, &refusal);
    ro_end(r, ROSE_EV_REFUSED,
           (struct rose_end){.layer = STACK_LAYER_LOCAL, .transient = transient},
           "the bind was rejected locally");
    return error;
}

/* ---- the responder's own refusals ------------------------------------------------------------ */

void ro_end_wrong_selector(struct rose *r, enum stack_layer layer, struct slice called)
{
    struct buf name;

    buf_init(&name, RO_TEXT);
    if (called.len == 0) {
        buf_text(&name, "none");
    } else if (slice_is_visible(called)) {
        buf_printf(&name, "\"%.*s\"", SLICE_ARG(called));
    } else {
        buf_text(&name, "hex ");
        buf_hex(&name, called);
    }
    ro_end(r, ROSE_EV_REFUSED, (struct rose_end){.layer = layer},
           "the client requested an unknown %s selector: %.*s", stack_layer_name(layer),
           SLICE_ARG(buf_view(&name)));
    buf_free(&name);
}

/* Refuses a CP. type and octets identify the faulty PDU, so that the error text can name the
 * field. */
static void refuse_cp(struct rose *r, int reason, const struct ber_type *type, struct slice octets)
{
    const struct p_connect_info info = {.provider_reason = {.present = true, .value = reason}};
    struct buf ppdu;

    buf_init(&ppdu, WRAPPING);
    if (presentation_put_cpr(&r->presentation, &info, &ppdu) == X4_OK)
        request_session(r, S_REFUSED_BY_USER, buf_view(&ppdu));
    buf_free(&ppdu);
    if (reason == P_REFUSED_ADDRESS_UNKNOWN)
        ro_end_wrong_selector(r, STACK_LAYER_PRESENTATION, r->carrier.called.psel);
    else
        ro_end(r, ROSE_EV_REFUSED, (struct rose_end){.layer = STACK_LAYER_PRESENTATION}, "%s",
               ber_explain(&r->carrier.inbox,
                           "the client's CP presentation PDU contains no valid association request",
                           type, octets));
}

static void refuse_aarq(struct rose *r, struct slice name, enum acse_diagnostic diagnostic,
                        const char *why)
{
    char oid[OID_TEXT];
    const bool is_printed = ber_oid_print(name, oid, sizeof(oid)) > 0;

    /* The AARE must name a context. One of ours tells the caller what it could have. */
    r->answered_name = (r->agreement.context ? r->agreement.context : r->params.contexts[0])->oid;
    send_statement(
        r, &(struct statement){BIND_ERROR, SLICE_NONE, ACSE_REJECTED_PERMANENT, diagnostic});
    ro_end(r, ROSE_EV_REFUSED, (struct rose_end){.layer = STACK_LAYER_ACSE},
           "the client proposed the application context %s%s", is_printed ? oid : "(unreadable)",
           why);
}

/* ---- the responder --------------------------------------------------------------------------- */

static const struct rose_context *find_context(const struct rose *r, struct slice name)
{
    for (unsigned i = 0; name.len && i < ROSE_CONTEXTS && r->params.contexts[i]; i++) {
        const struct rose_context *context = r->params.contexts[i];

        if (slice_eq(context->oid, name) || slice_eq(context->later_oid, name))
            return context;
    }
    return NULL;
}

/* Settles the presentation contexts anew, now that the application context is known. Returns true
 * if the bind has one. Some callers put it into the context of their operations. */
static bool settle(struct rose *r, struct slice cp, struct slice bind_syntax, int64_t named_context)
{
    struct p_connect_info info;
    int reason;

    know_syntaxes(r, r->agreement.context, bind_syntax);
    if (presentation_take_cp(&r->presentation, cp, &r->carrier.inbox, &info, &reason) != X4_OK)
        return false;
    r->bind_context =
        named_context ? named_context : presentation_context_id(&r->presentation, RO_BIND);
    return presentation_syntax(&r->presentation, r->bind_context) >= 0;
}

static void take_aarq(struct rose *r, const struct s_prim *cn, const struct acse_associate *aarq)
{
    const struct slice name = aarq->context_name;
    const struct rose_context *context = find_context(r, name);
    const bool is_duplex = cn->u.connect.requirements & SESSION_DUPLEX;
    struct acse_value bind;
    bool has_context;

    if (!context) {
        refuse_aarq(
            r, name, ACSE_CONTEXT_NAME_NOT_SUPPORTED,
            is_duplex
                ? ", which is not supported on this stack"
                : " over RTSE, which is not supported on this stack; the client may be an MTA");
        return;
    }
    r->agreement.context = context;
    if (acse_user_information(&aarq->user_information, &bind) != X4_OK)
        bind.tlv = SLICE_NONE;
    r->agreement.offers_awaited_syntax =
        context->awaited_syntax.len && settle(r, s_user_data(cn), context->awaited_syntax, 0);
    has_context = settle(r, s_user_data(cn), context->bind_syntax, bind.context) ||
                  (context->later_bind_syntax.len &&
                   settle(r, s_user_data(cn), context->later_bind_syntax, bind.context));
    if (!has_context || !has_operations(r)) {
        refuse_aarq(r, name, ACSE_CONTEXT_NAME_NOT_SUPPORTED,
                    " without the supported abstract syntaxes");
    } else if (!is_duplex) {
        refuse_aarq(r, name, ACSE_NO_REASON_GIVEN, " without a duplex session");
    } else {
        /* A caller that offers the syntaxes of two versions learns our choice from the name. One
         * that offers only ours may not expect another name than its own. */
        r->answered_name = !slice_eq(name, context->oid) && accepts_all(&r->presentation)
                               ? context->later_oid
                               : context->oid;
        note_agreement(r);
        ro_enter(r, RO_BIND_CAME);
        r->event = (struct rose_event){.type = ROSE_EV_BIND,
                                       .value = acse_unwrap_bind(BIND_INVOKE, bind.tlv)};
    }
}

static void take_cp(struct rose *r, const struct s_prim *cn)
{
    struct carrier *c = &r->carrier;
    struct p_connect_info info;
    struct acse_associate aarq;
    int reason;
    int error;

    know_syntaxes(r, NULL, SLICE_NONE);
    error = presentation_take_cp(&r->presentation, s_user_data(cn), &c->inbox, &info, &reason);
    c->calling.psel = carrier_keep(c, slice_sub(info.calling_psel, 0, LIMIT_PSEL));
    c->called.psel = carrier_keep(c, slice_sub(info.called_psel, 0, LIMIT_PSEL));
    if (error)
        refuse_cp(r, reason, &p_type_cp, s_user_data(cn));
    else if (!stack_selector_matches(c->params.called.psel, info.called_psel))
        refuse_cp(r, P_REFUSED_ADDRESS_UNKNOWN, &p_type_cp, s_user_data(cn));
    else if (acse_take_aarq(info.value.tlv, &c->inbox, &aarq) != X4_OK)
        refuse_cp(r, P_REFUSED_DATA_NOT_READABLE, &acse_type_aarq, info.value.tlv);
    else
        take_aarq(r, cn, &aarq);
}

void ro_take_bind(struct rose *r, const struct s_prim *prim)
{
    struct carrier *c = &r->carrier;
    enum p_mode mode;

    r->holds_bind = true;
    c->calling.ssel = carrier_keep(c, prim->u.connect.calling_ssel);
    c->called.ssel = carrier_keep(c, prim->u.connect.called_ssel);
    if (!stack_selector_matches(c->params.called.ssel, c->called.ssel)) {
        request_session(r, S_REFUSED_SSEL_UNKNOWN, SLICE_NONE);
        ro_end_wrong_selector(r, STACK_LAYER_SESSION, c->called.ssel);
    } else if (presentation_mode(s_user_data(prim), &mode) == X4_OK && mode == P_MODE_X410) {
        request_session(r, S_REFUSED_IMPLEMENTATION, SLICE_NONE); /* It could not read our CPR. */
        ro_end(
            r, ROSE_EV_REFUSED, (struct rose_end){.layer = STACK_LAYER_PRESENTATION},
            "the client uses X.410 mode, which is not supported on this stack; it may be an MTA");
    } else {
        take_cp(r, prim);
    }
}

/* ---- the initiator --------------------------------------------------------------------------- */

static struct slice bind_in(const struct acse_associate *aare, enum acse_bind_tag tag)
{
    struct acse_value value;

    if (acse_user_information(&aare->user_information, &value) != X4_OK)
        return SLICE_NONE;
    return acse_unwrap_bind(tag, value.tlv);
}

static void end_refused(struct rose *r, enum stack_layer layer, int code, bool transient)
{
    const bool lacks_duplex = layer == STACK_LAYER_SESSION && code == S_REFUSED_IMPLEMENTATION;

    ro_end(r, ROSE_EV_REFUSED,
           (struct rose_end){.layer = layer, .by_peer = true, .transient = transient},
           "the peer's %s layer refused the association: %s%s", stack_layer_name(layer),
           stack_refusal_text(layer, code).text,
           lacks_duplex ? "; this address may accept only MTA connections" : "");
}

static void take_rejection(struct rose *r, const struct acse_associate *aare)
{
    const struct rose_end end = {.layer = STACK_LAYER_MTA,
                                 .by_peer = true,
                                 .transient = aare->result == ACSE_REJECTED_TRANSIENT};
    const struct slice bind_error = bind_in(aare, BIND_ERROR);

    if (slice_present(bind_error))
        ro_end(r, ROSE_EV_REFUSED, end, "the peer refused the bind");
    else
        end_refused(r, STACK_LAYER_ACSE, acse_refusal_code(aare), end.transient);
    r->event.value = bind_error;
}

/* The highest layer that says something has the reason. */
static void take_refusal(struct rose *r, const struct s_prim *rf)
{
    const enum s_refusal result = rf->u.connect.result;
    struct arena *inbox = &r->carrier.inbox;
    struct p_connect_info info;
    struct acse_associate aare;

    if (result != S_REFUSED_BY_USER ||
        presentation_take_cpr(&r->presentation, s_user_data(rf), inbox, &info) != X4_OK)
        end_refused(r, STACK_LAYER_SESSION, (int)(result & UINT8_MAX),
                    result == S_REFUSED_CONGESTION || result == S_REFUSED_SPM_CONGESTION);
    else if (acse_take_aare(info.value.tlv, inbox, &aare) != X4_OK)
        end_refused(r, STACK_LAYER_PRESENTATION,
                    info.provider_reason.present ? (int)info.provider_reason.value : -1,
                    info.provider_reason.value == P_REFUSED_CONGESTION);
    else
        take_rejection(r, &aare);
}

void ro_take_bind_answer(struct rose *r, const struct s_prim *prim)
{
    struct arena *inbox = &r->carrier.inbox;
    struct p_connect_info info;
    struct acse_associate aare;

    r->holds_bind = true;
    if (prim->u.connect.result != S_ACCEPTED) {
        take_refusal(r, prim);
    } else if (presentation_take_cpa(&r->presentation, s_user_data(prim), inbox, &info) != X4_OK) {
        ro_abort(r, STACK_LAYER_PRESENTATION,
                 ber_explain(inbox, "the peer's CPA presentation PDU cannot be decoded",
                             &p_type_cpa, s_user_data(prim)));
    } else if (info.value.syntax != RO_ACSE ||
               acse_take_aare(info.value.tlv, inbox, &aare) != X4_OK) {
        ro_abort(r, STACK_LAYER_ACSE,
                 ber_explain(inbox, "the peer's association response cannot be decoded",
                             &acse_type_aare, info.value.tlv));
    } else if (aare.result != ACSE_ACCEPTED) {
        carrier_disconnect(&r->carrier);
        take_rejection(r, &aare);
    } else if (!has_operations(r)) {
        ro_abort(r, STACK_LAYER_ACSE,
                 "the peer accepted the association, but none of the abstract syntaxes of its "
                 "operations");
    } else {
        note_agreement(r);
        ro_enter(r, RO_BOUND);
        r->event = (struct rose_event){.type = ROSE_EV_BOUND, .value = bind_in(&aare, BIND_RESULT)};
    }
}
