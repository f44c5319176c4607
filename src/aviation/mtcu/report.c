/* SPDX-License-Identifier: Apache-2.0 */
/* The outcome for each recipient of a message or probe, and the report of them (D4.5.6). */
#include "aviation/mtcu/conversion.h"

#include "base/hash.h"
#include "base/limits.h"

/* A text for each network. Doc 9880 prescribes those for the AFTN, except for REFUSE_LOOP and
 * REFUSE_NOT_TAKEN. EUR Doc 047 prescribes those for SWIM, which it calls AMQP. */
#define NAMING(before, after)                                                                      \
    {                                                                                              \
        before "AFTN" after, before "AMQP" after                                                   \
    }
#define DUE_TO(cause) NAMING("unable to convert to ", " due to " cause)

static const char *const converted[MTCU_NETWORK_COUNT] =
    NAMING("This report only indicates successful (potential) conversion to ",
           ", not delivery to a recipient");
static const struct {
    enum mts_reason reason;
    enum mts_diagnostic diagnostic;
    const char *supplementary[MTCU_NETWORK_COUNT];
} refusals[REFUSAL_COUNT] = {
    [REFUSE_CONTENT_TYPE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TYPE_NOT_SUPPORTED},
    [REFUSE_CRITICAL] = {MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_LABEL] = {MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_PHYSICAL] = {MTS_PHYSICAL_RENDITION_NOT_PERFORMED, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_TOO_LATE] = {MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED},
    [REFUSE_MALFORMED] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR},
    [REFUSE_INFORMATION_TYPES] = {MTS_UNABLE_TO_TRANSFER, MTS_EITS_UNSUPPORTED},
    [REFUSE_CONVERSION] = {MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED,
                           NAMING("unable to convert to ", "")},
    [REFUSE_SEVERAL_PARTS] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                              DUE_TO("multiple body parts")},
    [REFUSE_PART_TYPE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                          DUE_TO("unsupported body part type")},
    [REFUSE_HEADER] =
        {MTS_UNABLE_TO_TRANSFER,
         MTS_CONTENT_SYNTAX_ERROR,
         {"unable to convert to AFTN due to ATS-Message-Header or Heading Fields syntax error",
          "unable to convert to AMQP due to ATS-message-Header or Heading Fields syntax error"}},
    [REFUSE_LONG_LINE] = {MTS_CONVERSION_NOT_PERFORMED, MTS_LINE_TOO_LONG},
    [REFUSE_SIGN] = {MTS_CONVERSION_NOT_PERFORMED, MTS_PUNCTUATION_SYMBOL_LOSS},
    [REFUSE_LETTER] = {MTS_CONVERSION_NOT_PERFORMED, MTS_ALPHABETIC_CHARACTER_LOSS},
    [REFUSE_SEVERAL_LOSSES] = {MTS_CONVERSION_NOT_PERFORMED, MTS_MULTIPLE_INFORMATION_LOSS},
    [REFUSE_TEXT_LENGTH] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                            DUE_TO("message text length")},
    [REFUSE_PROBE_LENGTH] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG},
    [REFUSE_RECIPIENT_COUNT] = {MTS_UNABLE_TO_TRANSFER, MTS_TOO_MANY_RECIPIENTS,
                                DUE_TO("number of recipients")},
    [REFUSE_ORIGINATOR] = {MTS_UNABLE_TO_TRANSFER, MTS_INVALID_ARGUMENTS,
                           DUE_TO("unrecognized originator O/R address")},
    [REFUSE_RECIPIENT] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME},
    [REFUSE_MISROUTED] = {MTS_UNABLE_TO_TRANSFER,
                          MTS_INVALID_ARGUMENTS,
                          {"unable to convert RN to AFTN Ack service message due to misrouted RN",
                           "unable to notify RN to SWIM due to misrouted RN"}},
    [REFUSE_LOOP] = {MTS_UNABLE_TO_TRANSFER,
                     MTS_LOOP_DETECTED,
                     {"the message goes back and forth between AMHS and AFTN"}},
    [REFUSE_NOT_TAKEN] = {MTS_TRANSFER_FAILURE,
                          MTS_UNABLE_TO_COMPLETE_TRANSFER,
                          {"the AFTN centre has not acknowledged the message"}},
    [REFUSE_PART_COMBINATION] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                                 DUE_TO("unsupported combination of body part types")},
    [REFUSE_LOSS] = {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED},
    [REFUSE_CONTENT_SIZE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                             DUE_TO("the content size")},
    [REFUSE_NO_TARGET] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME},
    [REFUSE_BROKER_LIMIT] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                             DUE_TO("the content size")},
    [REFUSE_GIVEN_UP] = {MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED},
    [REFUSE_FAILED] = {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL},
};

void mtcu_take_responsibility(struct conversion *c)
{
    c->outcomes = mtcu_alloc(c, c->envelope->recipients.count, sizeof(*c->outcomes));
    c->states = mtcu_alloc(c, c->envelope->recipients.count, sizeof(*c->states));
    for (size_t i = 0; !c->error && i < c->envelope->recipients.count; i++) {
        if (mts_responsible(mtcu_recipient(c->envelope, i)))
            c->outcomes[c->outcome_count++] =
                (struct mts_outcome){.recipient = i,
                                     .delivered = true,
                                     .delivery_ms = c->now_ms,
                                     .type_of_user = MTS_USER_OTHER,
                                     .supplementary = converted[c->network]};
    }
}

void mtcu_refuse(struct conversion *c, struct mts_outcome *outcome, enum refusal why)
{
    struct recipient_state *state = &c->states[outcome->recipient];

    if (!outcome->delivered || state->has_passed)
        return;
    state->refusal = why;
    *outcome = (struct mts_outcome){.recipient = outcome->recipient,
                                    .reason = refusals[why].reason,
                                    .diagnostic = refusals[why].diagnostic,
                                    .supplementary = refusals[why].supplementary[c->network]};
    if (why == REFUSE_LABEL) {
        if (!c->label_refusal)
            c->label_refusal = mts_marking_refusal(&c->marking, c->arena);
        outcome->supplementary = c->label_refusal;
    }
    if (!c->out->is_refused)
        c->out->action =
            mtcu_text(c, "refused %d/%d (%s)", (int)outcome->reason, (int)outcome->diagnostic,
                      outcome->supplementary ? outcome->supplementary
                                             : mts_diagnostic_text(outcome->diagnostic));
    c->out->is_refused = true;
}

bool mtcu_refuse_all(struct conversion *c, enum refusal why)
{
    for (size_t i = 0; i < c->outcome_count; i++)
        mtcu_refuse(c, &c->outcomes[i], why);
    return false;
}

const char *mtcu_why_failed(const struct mts_reported_recipient *r)
{
    const struct mts_non_delivery_report *failure = &r->last_trace.report_type.non_delivery;
    const char *why = failure->diagnostic.present ? mts_diagnostic_text(failure->diagnostic.value)
                                                  : mts_reason_text(failure->reason);

    return why ? why : "an unknown code";
}

void mtcu_note_success(struct conversion *c, const char *action)
{
    c->out->action =
        c->out->is_refused ? mtcu_text(c, "%s, partly %s", action, c->out->action) : action;
}

static int64_t last_arrival(const struct ber_list *trace, int64_t now_ms)
{
    const struct mts_trace_element *last =
        trace->count ? BER_ITEM(*trace, struct mts_trace_element, trace->count - 1) : NULL;
    int64_t ms;

    return last && !mts_utctime_parse(last->info.arrival_time, now_ms, &ms) ? ms : now_ms;
}

/* A report repeats parts of its subject for each recipient, so it can be much larger than the
 * subject. It is built in memory of its own, so that a failure leaves the conversion usable. */
static int build(const struct mts_report_params *p, enum mts_report_class class, struct buf *out)
{
    struct arena scratch;
    int error;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    error = mts_report_build(p, class, &scratch, out);
    if (scratch.full)
        error = X4_ELIMIT;
    arena_free(&scratch);
    return error;
}

int mtcu_report(struct conversion *c, const struct mts_apdu *subject,
                const struct mts_outcome *outcomes, size_t count)
{
    const uint64_t hash = hash_unit(hash_octets(HASH_START, slice_str(c->id)), c->out->apdu_count);
    struct mts_report_params p = {.own = &c->mtcu->own,
                                  .now_ms = c->now_ms,
                                  .subject = subject,
                                  .outcomes = outcomes,
                                  .outcome_count = count};
    const enum mts_report_class class =
        mts_report_due(&p, MTS_REPORT_PLAIN) ? MTS_REPORT_JOINT : MTS_REPORT_AUDITED;
    struct buf report;
    int error;

    if (!mts_report_due(&p, class))
        return X4_OK;
    p.identifier = mtcu_identifier(c, mtcu_id_of_hash(c, hash));
    p.subject_arrival_ms = last_arrival(mts_apdu_trace(subject), c->now_ms);
    if (c->error)
        return c->error;
    buf_init(&report, LIMIT_ENVELOPE);
    error = build(&p, class, &report);
    if (error) {
        buf_free(&report);
        return error;
    }
    mtcu_add_apdu(c, mtcu_keep(c, &report));
    if (!*c->out->mts_id)
        c->out->mts_id = mtcu_identifier_text(c, &p.identifier);
    return X4_OK;
}
