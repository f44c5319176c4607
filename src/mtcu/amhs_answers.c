/* SPDX-License-Identifier: Apache-2.0 */
/* Converts what the AMHS says about a message that came from the AFTN. A receipt becomes the
 * acknowledgement of a distress message (D4.5.3), and the report of an unknown name becomes a
 * service message (D4.5.4). The AFTN has no words for the rest, which is left to a person. */
#include "mtcu/conversion.h"

static const struct subject *find_subject(struct conversion *c, struct slice id)
{
    const struct subjects found = mtcu_recall(c, TO_AMHS, id);

    return found.count ? found.items : NULL;
}

/* ---- notifications --------------------------------------------------------------------------- */

static const struct or_name *receiver_of(const struct conversion *c, const struct ipm_ipn *ipn)
{
    return ipn->originator && ipn->originator->formal_name ? ipn->originator->formal_name
                                                           : &c->envelope->originator;
}

static void acknowledge(struct conversion *c, const struct ipm_ipn *ipn, const struct subject *s)
{
    const char *letters = mtcu_letters_of(c, receiver_of(c, ipn));
    struct aftn_message frame = {.priority = s->priority, .originator = slice_str(letters)};
    char *time = mtcu_alloc(c, AFTN_TIME + 1, 1);
    int64_t received_ms;

    if (!letters || !time) {
        mtcu_refuse_all(c, REFUSE_ORIGINATOR);
        mtcu_add_case(c, MTCU_NOTIFICATION, NULL,
                      mtcu_text(c,
                                "%s has acknowledged the distress message %s, but has no AFTN "
                                "address. The originator has not been told.",
                                mtcu_name_text(c, receiver_of(c, ipn)), c->out->subject_origin));
        return;
    }
    if (mts_utctime_parse(ipn->choice.receipt.receipt_time, c->now_ms, &received_ms))
        received_ms = c->now_ms;
    frame.filing_time = aftn_filing_time(received_ms, time);
    mtcu_add_service(c, frame, s->originator,
                     &(struct aftn_service){.kind = AFTN_SVC_RECEIPT,
                                            .filing_time = s->filing_time,
                                            .originator = s->originator});
    c->out->action = "converted to an acknowledgement";
    c->out->is_acknowledgement = true;
}

void mtcu_convert_notification(struct conversion *c, const struct ipm_ipn *ipn)
{
    const struct subject *s = find_subject(c, ipn->subject_ipm.user_relative_identifier);
    const struct or_name *author = ipn->subject_ipm.user;
    const char *from = mtcu_name_text(c, receiver_of(c, ipn));

    if (s && author &&
        !or_address_equal(&author->address, &s->apdu.message.envelope.originator.address))
        s = NULL;
    if (s)
        mtcu_note_subject(c, s);
    if (ipn->choice.which != IPM_NOTIFY_RECEIPT) {
        mtcu_add_case(
            c, MTCU_NOTIFICATION, NULL,
            mtcu_text(c, "%s has sent a %snotification about %s. The AFTN has no form for it.",
                      from, ipn->choice.which == IPM_NOTIFY_NON_RECEIPT ? "non-receipt " : "",
                      s ? c->out->subject_origin : c->out->ipm_id));
    } else if (!s) {
        mtcu_refuse_all(c, REFUSE_MISROUTED);
        mtcu_add_case(
            c, MTCU_MISROUTED, NULL,
            mtcu_text(
                c,
                "%s has sent a receipt for %s, which this gateway does not know. It was refused.",
                from, c->out->ipm_id));
    } else if (ats_priority_find(s->priority) != ATS_SS || s->is_service) {
        mtcu_add_case(
            c, MTCU_NOTIFICATION, NULL,
            mtcu_text(c,
                      "%s has sent a receipt for %s. The AFTN acknowledges only distress messages.",
                      from, c->out->subject_origin));
    } else {
        acknowledge(c, ipn, s);
    }
}

/* ---- reports --------------------------------------------------------------------------------- */

/* Returns the addressee of the subject that has this name, or NULL. The tables are not asked, since
 * they may have changed. */
static const char *addressee_named(struct conversion *c, const struct subject *s,
                                   const struct or_name *name)
{
    for (size_t i = 0; i < s->recipients.count; i++) {
        const struct subject_recipient *r = BER_ITEM(s->recipients, struct subject_recipient, i);
        const struct mts_recipient *sent =
            mtcu_recipient(&s->apdu.message.envelope, (size_t)r->index);

        if (or_address_equal(&sent->name.address, &name->address))
            return mtcu_text(c, "%.*s", SLICE_ARG(r->letters));
    }
    return NULL;
}

static void convert_failure(struct conversion *c, const struct subject *s,
                            const struct mts_reported_recipient *r, struct buf *unknown)
{
    const struct mts_non_delivery_report *failure = &r->last_trace.report_type.non_delivery;
    const struct or_name *meant = r->originally_intended ? r->originally_intended : &r->actual;
    const char *letters = addressee_named(c, s, meant);
    const char *why = failure->diagnostic.present ? mts_diagnostic_text(failure->diagnostic.value)
                                                  : mts_reason_text(failure->reason);

    if (letters && !s->is_service && or_address_equal(&meant->address, &r->actual.address) &&
        failure->diagnostic.present && failure->diagnostic.value == MTS_UNRECOGNISED_OR_NAME) {
        if (!slice_find(buf_view(unknown), slice_str(letters)))
            buf_printf(unknown, "%s ", letters);
        return;
    }
    mtcu_add_case(
        c, MTCU_NOT_DELIVERED, letters,
        mtcu_text(
            c, "The message %s was not delivered to %s (%s). Its originator has not been told.",
            c->out->subject_origin, mtcu_name_text(c, &r->actual), why ? why : "an unknown code"));
}

static void tell_unknown(struct conversion *c, const struct subject *s, struct slice addresses)
{
    const struct aftn_service service = {.kind = AFTN_SVC_UNKNOWN,
                                         .filing_time = s->filing_time,
                                         .originator = s->originator,
                                         .address_line = s->address_line,
                                         .addresses = addresses};

    mtcu_add_service(c, (struct aftn_message){.priority = s->priority}, s->originator, &service);
    c->out->action = "converted to a service message";
    if (ats_priority_find(s->priority) == ATS_SS)
        mtcu_add_case(
            c, MTCU_IRREGULAR_DISTRESS, NULL,
            mtcu_text(
                c,
                "The distress message %s was not delivered to %.*s, which the AMHS does not know. "
                "Its originator has been told.",
                c->out->subject_origin, SLICE_ARG(addresses)));
}

void mtcu_convert_report(struct conversion *c)
{
    const struct mts_report_content *report = &c->apdu->report.content;
    const struct subject *s = find_subject(c, mtcu_id_within(&report->subject));
    bool has_failed = false;
    struct buf unknown;

    c->out->subject_mts_id = mtcu_identifier_text(c, &report->subject);
    if (s && !mts_identifier_equal(&report->subject, &s->apdu.message.envelope.identifier))
        s = NULL;
    if (s)
        mtcu_note_subject(c, s);
    buf_init(&unknown, AFTN_OCTETS);
    for (size_t i = 0; i < report->recipients.count; i++) {
        const struct mts_reported_recipient *r =
            BER_ITEM(report->recipients, struct mts_reported_recipient, i);

        if (r->last_trace.report_type.which == MTS_REPORT_DELIVERY)
            continue;
        has_failed = true;
        if (s)
            convert_failure(c, s, r, &unknown);
    }
    if (!has_failed)
        c->out->action = "delivery report noted";
    else if (!s)
        mtcu_add_case(
            c, MTCU_MISROUTED, NULL,
            mtcu_text(
                c, "A non-delivery report for %s is about %s, which this gateway does not know.",
                mtcu_name_text(c, &c->apdu->report.envelope.destination), c->out->subject_mts_id));
    else if (mtcu_ok(c, unknown.error) && unknown.len)
        tell_unknown(c, s, slice_trim(buf_view(&unknown), " "));
    buf_free(&unknown);
}
