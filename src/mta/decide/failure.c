/* SPDX-License-Identifier: Apache-2.0 */
/* Fails a recipient that cannot be served: logs and tracks the failure, and notes it for a
 * non-delivery report. The recipient first gets the chance of an alternate recipient. Its failure
 * is reported only once, however many copies of the message arrive. */

#include "conf/directory/rules/rules.h"
#include "mta/decide/decide.h"
#include "mta/decide/redirect.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/hidden_loops.h"
#include "mta/loops/loops.h"
#include "mta/report/report.h"
#include "mta/retain/track.h"
#include "mts/recipient_outcome.h"

static void report(struct mta_work *w, const struct mts_outcome *failure)
{
    const uint32_t recipient = (uint32_t)failure->recipient;

    if (mta_loop_withholds_report(w, recipient))
        mta_dead_letter(w, recipient,
                        "this failure has already been reported to the list several times");
    else
        mta_report_add_outcome(w, failure);
}

/* Senders resend when they get a non-delivery report, so it must show if the next MTA may have the
 * message. The reason transfer-failure says this to programs (mts/recipient_outcome.h). */
static struct mts_outcome admit_doubt(struct mta_work *w, struct mts_outcome failure)
{
    const char *text;

    if (!w->next_history.was_in_doubt)
        return failure;
    /* The addition comes first, because a long text is cut off in the report. */
    text = arena_printf(w->arena, MTS_DOUBT_TEXT " (%s)",
                        failure.supplementary ? failure.supplementary : "it was given up");
    failure.reason = MTS_TRANSFER_FAILURE;
    if (text)
        failure.supplementary = text;
    return failure;
}

static void record(struct mta_work *w, const struct mts_outcome *cause)
{
    const struct mts_outcome admitted = admit_doubt(w, *cause), *failure = &admitted;
    const struct conf_rule *rule = w->decide.acting_rule;
    const uint32_t recipient = (uint32_t)failure->recipient;

    if (mta_dry_run_observe(w, &(struct mta_step){MTA_STEP_FAILED, recipient, .failure = failure}))
        return;
    if (!w->next_history.is_courtesy_copy) /* the recipient itself has the message */
        report(w, failure);
    mta_redirect_note_end(w, recipient);
    w->root->counters->non_delivered++;
    if (!rule || rule->action != CONF_REJECT) /* A rejection is intended, and raises no alert. */
        mta_bounce_note_failure(w, cause);
    mta_track_failed(w, failure);
    MTA_WORK_EVENT(w, EVENT_DELIVERY_FAILED, EV_STR("mts-id", w->mts_id),
                   EV_INT("recipient", mta_work_recipient_number(w, recipient)),
                   EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, recipient)),
                   EV_STR("reason", mts_reason_text(failure->reason)),
                   EV_STR("diagnostic", mts_diagnostic_text(failure->diagnostic)),
                   EV_STR("detail", failure->supplementary));
}

bool mta_fail_recipient(struct mta_work *w, uint32_t recipient, int64_t reason, int64_t diagnostic,
                        const char *text)
{
    struct mts_outcome outcome = {
        .recipient = recipient,
        .reason = reason,
        .diagnostic = diagnostic,
        .supplementary = text,
    };

    if (mta_redirect_failed(w, &outcome))
        return false;
    if (mta_dedup_may_give_up(w, recipient, diagnostic == MTS_LOOP_DETECTED))
        record(w, &outcome);
    return true;
}

void mta_fail_all(struct mta_work *w, int64_t reason, int64_t diagnostic, const char *text)
{
    for (uint32_t i = 0; i < mta_work_envelope(w)->recipients.count; i++) {
        if (mta_work_is_responsible(w, i))
            mta_fail_recipient(w, i, reason, diagnostic, text);
    }
    while (!mta_report_some(w))
        ;
}

void mta_fail_loop(struct mta_work *w, uint32_t recipient)
{
    const char *why = mta_loop_log(w);

    if (w->kind == STORE_REPORT)
        mta_report_drop(w, why, true);
    else
        mta_fail_recipient(w, recipient, MTS_UNABLE_TO_TRANSFER, MTS_LOOP_DETECTED, why);
}

void mta_fail_finally(struct mta_work *w, uint32_t recipient, int64_t diagnostic, const char *text)
{
    record(w, &(struct mts_outcome){.recipient = recipient,
                                    .reason = MTS_UNABLE_TO_TRANSFER,
                                    .diagnostic = diagnostic,
                                    .supplementary = text});
}
