/* SPDX-License-Identifier: Apache-2.0 */
#include "osi/stack/text.h"

#include "osi/stack/dialect.h"

#include <stdio.h>

static const struct stack_reason rtse_refusals[] = {
    {RT_REFUSE_BUSY, "busy"},
    {RT_REFUSE_CANNOT_RECOVER, "the old association cannot be recovered"},
    {RT_REFUSE_VALIDATION_FAILURE, "validation failure"},
    {RT_REFUSE_DIALOGUE_MODE, "the dialogue mode is unacceptable"},
    {-1, NULL},
};

static const struct stack_reason bind_errors[] = {
    {0, "busy"},
    {2, "authentication error: MTA name or password does not match"},
    {3, "the dialogue mode (monologue or two-way alternate) is unacceptable"},
    {4, "the security context is unacceptable"},
    {5, "the association confidentiality is inadequate"},
    {-1, NULL},
};

static const struct stack_reason abort_reasons[] = {
    {RT_ABORT_LOCAL_SYSTEM_PROBLEM, "local system problem"},
    {RT_ABORT_INVALID_PARAMETER, "invalid parameter"},
    {RT_ABORT_UNRECOGNIZED_ACTIVITY, "unrecognized activity"},
    {RT_ABORT_TEMPORARY_PROBLEM, "temporary problem"},
    {RT_ABORT_PROTOCOL_ERROR, "protocol error"},
    {RT_ABORT_PERMANENT_PROBLEM, "permanent problem"},
    {RT_ABORT_USER_ERROR, "user error"},
    {RT_ABORT_TRANSFER_COMPLETED, "the transfer was already completed"},
    {-1, NULL},
};

static const struct stack_reason exception_reasons[] = {
    {S_REASON_NON_SPECIFIC, "non-specific error"},
    {S_REASON_RECEIVING_ABILITY_JEOPARDIZED, "receiving ability jeopardized"},
    {S_REASON_SEQUENCE_ERROR, "sequence error: the peer already has the message"},
    {S_REASON_LOCAL_SS_USER_ERROR, "local error"},
    {S_REASON_UNRECOVERABLE_PROCEDURAL_ERROR, "unrecoverable procedural error"},
    {S_REASON_DEMAND_DATA_TOKEN, "data token demanded"},
    {-1, NULL},
};

static const char *refusal_reason(const struct stack_refusal *from, const char *general)
{
    if (from->layer == STACK_LAYER_RTSE && from->code >= 0)
        return stack_reason_text(rtse_refusals, from->code);
    if (from->layer == STACK_LAYER_ACSE && from->code == ACSE_CONTEXT_NAME_NOT_SUPPORTED)
        return "the application context mts-transfer is not supported";
    return general;
}

/* What a lower layer says is no sentence yet. */
static void put_text(enum stack_layer layer, const char *what, char text[STACK_TEXT])
{
    snprintf(text, STACK_TEXT, "%s%s", stack_layer_lead(layer), what);
}

/* RefuseReason of X.410 mode stands for a bind error. */
static int bind_error_of(const struct stack_refusal *from)
{
    if (from->aborted)
        return -1;
    if (from->layer == STACK_LAYER_RTSE && from->code != RT_REFUSE_CANNOT_RECOVER)
        return from->code;
    return stack_bind_error(from->user_data);
}

void stack_explain_refusal(struct stack_refusal *r, char text[STACK_TEXT])
{
    r->bind_error = bind_error_of(r);
    if (slice_present(r->expected)) {
        snprintf(text, STACK_TEXT, "the peer requested an unknown %s selector",
                 stack_layer_name(r->layer));
    } else if (r->bind_error >= 0) {
        /* Judged first: Nexor reports "busy" as rejected-permanent. */
        r->layer = STACK_LAYER_MTA;
        r->transient = r->bind_error == RT_REFUSE_BUSY;
        snprintf(text, STACK_TEXT, "the peer MTA refused the bind: %s (%d)",
                 stack_reason_text(bind_errors, r->bind_error), r->bind_error);
    } else if (r->text) {
        put_text(r->layer, r->text, text);
    } else if (r->aborted) {
        const struct stack_phrase below = stack_abort_text(r->layer, r->code);

        snprintf(text, STACK_TEXT, "the peer aborted the association while it was being opened: %s",
                 r->layer == STACK_LAYER_RTSE && r->code >= 0
                     ? stack_reason_text(abort_reasons, r->code)
                     : below.text);
    } else {
        snprintf(text, STACK_TEXT, "the peer's %s layer refused the association: %s",
                 stack_layer_name(r->layer),
                 refusal_reason(r, stack_refusal_text(r->layer, r->code).text));
    }
    r->text = text;
}

void stack_explain_abort(struct stack_abort *a, char text[STACK_TEXT])
{
    if (a->text)
        put_text(a->layer, a->text, text);
    else if (a->layer == STACK_LAYER_TRANSPORT)
        snprintf(text, STACK_TEXT,
                 "the transport connection ended before an association was opened");
    else if (a->layer == STACK_LAYER_RTSE && a->reason >= 0)
        snprintf(text, STACK_TEXT, "the peer aborted the association: %s (%d)",
                 stack_reason_text(abort_reasons, a->reason), a->reason);
    else
        snprintf(text, STACK_TEXT, "the peer's %s layer aborted the association%s %s",
                 stack_layer_name(a->layer), a->reason < 0 ? "," : ":",
                 stack_abort_text(a->layer, a->reason).text);
    a->text = text;
}

void stack_explain_failure(struct stack_failure *f, struct arena *arena)
{
    f->text = f->reason < 0
                  ? "the transfer was discarded locally"
                  : arena_printf(arena, "the peer reported an exception: %s (%d)",
                                 stack_reason_text(exception_reasons, f->reason), f->reason);
    if (!f->text)
        f->text = "the peer reported an exception";
}
