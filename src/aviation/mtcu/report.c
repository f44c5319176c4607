/* SPDX-License-Identifier: Apache-2.0 */
/* The outcome for each recipient of a message or probe, and the report of them (D4.5.6). */
#include "aviation/mtcu/conversion.h"

#include "base/hash.h"
#include "base/limits.h"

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
                                     .supplementary = amhs_converted[c->network]};
    }
}

void mtcu_refuse(struct conversion *c, struct mts_outcome *outcome, enum refusal why)
{
    struct recipient_state *state = &c->states[outcome->recipient];

    if (!outcome->delivered || state->has_passed)
        return;
    state->refusal = why;
    *outcome = (struct mts_outcome){.recipient = outcome->recipient,
                                    .reason = amhs_refusals[why].reason,
                                    .diagnostic = amhs_refusals[why].diagnostic,
                                    .supplementary = amhs_refusals[why].supplementary[c->network]};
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
