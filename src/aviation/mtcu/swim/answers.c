/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the reports and notifications that the AMHS sends about a message from SWIM. SWIM has no
 * equivalent of either, so they become notices (S4.4.1, S4.4.7). */
#include "aviation/mtcu/swim/conversion.h"

/* Looks up the message by one of its identifiers, and records its priority and message-id. Returns
 * false if the gateway has no record of it. */
static bool find_subject(struct swim_conversion *s, const char *mts_id, const char *ipm_id)
{
    struct conversion *c = &s->common;
    struct mtcu_swim_subject subject;
    int error;

    if (!*(mts_id ? mts_id : ipm_id))
        return false;
    error = s->gateway->find_subject(c->mtcu->ctx, mts_id, ipm_id, c->arena, &subject);
    s->has_lookup_failed = error && error != X4_ENOTFOUND;
    if (error == X4_ENOTFOUND || !mtcu_ok(c, error))
        return false;
    s->result.priority = ats_priorities[ats_priority_find(slice_str(subject.priority))].indicator;
    s->out->subject_id = subject.message_id;
    s->message_id = mtcu_swim_quote(c, slice_str(subject.message_id));
    return true;
}

static const char *describe_subject(struct swim_conversion *s, bool is_known)
{
    if (!is_known)
        return "a message of which this gateway has no record";
    return mtcu_text(&s->common, "the %s message %s from SWIM", s->result.priority, s->message_id);
}

/* ---- notifications --------------------------------------------------------------------------- */

static const char *non_receipt_cause(const struct ipm_non_receipt *non_receipt)
{
    enum { AUTO_FORWARDED = 1 };

    return non_receipt->reason == AUTO_FORWARDED ? "forwarded automatically" : "discarded unread";
}

static void take_receipt(struct swim_conversion *s, const char *subject)
{
    const bool was_requested = ats_priority_find(slice_str(s->result.priority)) == ATS_SS;

    if (was_requested) {
        s->headline = "Receipt for a message from SWIM";
        MTCU_SWIM_TELL(s,
                       "%s has sent a receipt for %s. SWIM has no receipts, so inform the sender "
                       "by other means that the message was acknowledged.",
                       s->out->originator, subject);
        return;
    }
    s->headline = "Error: unrequested receipt for a message from SWIM";
    MTCU_SWIM_TELL(s,
                   "%s has sent a receipt for %s. This is an error, because receipts are only "
                   "requested for priority SS. If it happens again, ask that user to check the "
                   "settings of the user agent.",
                   s->out->originator, subject);
}

void mtcu_swim_take_notification(struct swim_conversion *s, const struct ipm_ipn *ipn)
{
    const bool is_known = find_subject(s, NULL, s->result.ipm_id);
    const char *subject = describe_subject(s, is_known);

    if (ipn->choice.which == IPM_NOTIFY_RECEIPT && !is_known) {
        mtcu_refuse_all(&s->common, REFUSE_MISROUTED);
    } else if (ipn->choice.which == IPM_NOTIFY_RECEIPT) {
        s->result.action = "receipt";
        take_receipt(s, subject);
    } else if (ipn->choice.which == IPM_NOTIFY_NON_RECEIPT) {
        s->result.action = "non-receipt notification";
        s->headline = "Non-receipt notification for a message from SWIM";
        MTCU_SWIM_TELL(s,
                       "%s has sent a non-receipt notification for %s. The message was %s. SWIM "
                       "has no notifications, so inform the sender by other means.",
                       s->out->originator, subject, non_receipt_cause(&ipn->choice.non_receipt));
    } else {
        s->result.action = "notification";
        s->headline = "Notification for a message from SWIM";
        MTCU_SWIM_TELL(s,
                       "%s has sent a notification for %s. SWIM has no notifications, so read the "
                       "original and inform the sender if necessary.",
                       s->out->originator, subject);
    }
}

/* ---- reports --------------------------------------------------------------------------------- */

static const char *describe_failure(struct conversion *c, const struct mts_reported_recipient *r)
{
    return mtcu_text(c, "%s (%s)", mtcu_swim_address(c, &r->actual), mtcu_why_failed(r));
}

static void tell_of_failed_conversion(struct swim_conversion *s, const char *subject)
{
    s->result.action = "report whose conversion failed";
    s->headline = "Report for a message from SWIM";
    MTCU_SWIM_TELL(s,
                   "The AMHS has sent a report for %s, but its conversion failed: %s. The message "
                   "may not have been delivered. " REPORT_FAILURE,
                   subject, x4_strerror(s->failure));
}

void mtcu_swim_take_report(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    const struct mts_report_content *report = &c->apdu->report.content;
    const char *subject = describe_subject(s, find_subject(s, s->result.mts_id, NULL));
    struct address_list failed = {.count = 0}, delivered = {.count = 0};

    if (s->failure) {
        tell_of_failed_conversion(s, subject);
        return;
    }
    BER_FOR(const struct mts_reported_recipient, r, report->recipients) {
        if (!mtcu_swim_log_recipient(s, mtcu_swim_address(c, &r->actual)))
            break;
    }
    BER_FOR(const struct mts_reported_recipient, r, report->recipients) {
        if (r->last_trace.report_type.which == MTS_REPORT_DELIVERY)
            mtcu_swim_list_add(&delivered, address_list_has_room(&delivered)
                                               ? mtcu_swim_address(c, &r->actual)
                                               : NULL);
        else
            mtcu_swim_list_add(&failed,
                               address_list_has_room(&failed) ? describe_failure(c, r) : NULL);
    }
    if (!failed.count) {
        s->result.action = "delivery report";
        s->headline = "Delivery report for a message from SWIM";
        MTCU_SWIM_TELL(s, "The AMHS reports that %s was delivered to %s. No action is needed.",
                       subject, mtcu_swim_list_text(c, &delivered));
        return;
    }
    s->result.action = "non-delivery report";
    s->headline = "Message from SWIM not delivered";
    MTCU_SWIM_TELL(s,
                   "The AMHS has sent a non-delivery report: %s was not delivered to %s. SWIM has "
                   "no reports, so inform the sender by other means.",
                   subject, mtcu_swim_list_text(c, &failed));
}
