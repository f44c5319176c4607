/* SPDX-License-Identifier: Apache-2.0 */
/* Converts what the AMHS says about a message that came from the AFTN. A receipt becomes the
 * acknowledgement of a distress message (D4.5.3), and the report of an unknown name becomes a
 * service message (D4.5.4). The AFTN has no words for the rest, which is left to a person. */
#include "aviation/mtcu/conversion.h"

#include "mts/report_match.h"

#include <stdlib.h>

/* Two gateways may have made the same id, so the subject must also have the author or the
 * identifier, whichever is not NULL. */
static const struct subject *find_subject(struct conversion *c, struct slice id,
                                          const struct or_name *author,
                                          const struct mts_identifier *identifier)
{
    const struct subjects found = mtcu_recall(c, TO_AMHS, id);

    for (size_t i = 0; i < found.count; i++) {
        const struct mts_envelope *e = &found.items[i].apdu.message.envelope;

        if ((!author || or_address_equal(&author->address, &e->originator.address)) &&
            (!identifier || mts_identifier_equal(identifier, &e->identifier))) {
            mtcu_note_subject(c, &found.items[i]);
            return &found.items[i];
        }
    }
    mtcu_miss_subject(c, TO_AMHS, id);
    return NULL;
}

/* Returns the addressee of the subject that has this name, or NULL. The tables are not asked, since
 * they may have changed. `number` is the recipient number, or 0 if it is unknown. */
static const char *addressee_named(struct conversion *c, const struct subject *s,
                                   const struct or_name *name, int64_t number)
{
    const struct subject_recipient *addressees = s->recipients.items;
    const size_t count = s->recipients.count;
    struct mts_numbered_address *sent = calloc(count, sizeof(*sent));
    struct mts_match match;

    if (!sent) {
        c->error = X4_ENOMEM;
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        const struct mts_recipient *r =
            mtcu_recipient(&s->apdu.message.envelope, (size_t)addressees[i].index);

        sent[i] = (struct mts_numbered_address){&r->name.address, r->number};
    }
    match = mts_match_recipient(sent, count, (struct mts_numbered_address){&name->address, number});
    free(sent);
    if (match.evidence != MTS_DIRECT_EVIDENCE)
        return NULL;
    return mtcu_text(c, "%.*s", SLICE_ARG(addressees[match.index].letters));
}

static const char *only_addressee(struct conversion *c, const struct subject *s)
{
    const struct subject_recipient *first = s->recipients.items;

    return s->recipients.count == 1 ? mtcu_text(c, "%.*s", SLICE_ARG(first->letters)) : NULL;
}

/* ---- notifications --------------------------------------------------------------------------- */

static const struct or_name *receiver_of(const struct conversion *c, const struct ipm_ipn *ipn)
{
    return ipn->originator && ipn->originator->formal_name ? ipn->originator->formal_name
                                                           : &c->envelope->originator;
}

/* Returns the addressee by way of whom the receiver has got the message, or NULL. */
static const char *addressee_behind(struct conversion *c, const struct ipm_ipn *ipn,
                                    const struct subject *s)
{
    const struct or_name *meant =
        ipn->intended_recipient ? ipn->intended_recipient->formal_name : NULL;
    const char *letters = meant ? addressee_named(c, s, meant, 0) : NULL;

    return letters ? letters : only_addressee(c, s);
}

/* Only distress messages ask for a receipt. It goes to their originator, but lacks the filing time.
 */
static void note_receipt_of_unknown(struct conversion *c, const struct ipm_ipn *ipn)
{
    const struct or_name *author = ipn->subject_ipm.user;
    const char *from = mtcu_letters_of(c, receiver_of(c, ipn));
    const char *to = author ? mtcu_letters_of(c, author) : NULL;

    c->out->priority = "SS";
    mtcu_add_case(c, MTCU_SIBLING_SILENT, NULL,
                  "%s has acknowledged the distress message %s from %s, who has not been notified. "
                  "The gateway %s may have a record of the message, but is not responding. Look up "
                  "the filing time in the copy of the distress case in the control position's "
                  "mailbox, and send the acknowledgement manually.",
                  from ? from : mtcu_name_text(c, receiver_of(c, ipn)), c->out->ipm_id,
                  to ? to : "somebody", c->mtcu->silent_sibling);
    if (to)
        mtcu_propose_acknowledgement(c, from, SLICE_LIT(MTCU_SOME_TIME), slice_str(to));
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
                      "%s has acknowledged the distress message %s, but has no AFTN address. The "
                      "originator has not been notified.",
                      mtcu_name_text(c, receiver_of(c, ipn)), c->out->subject_origin);
        mtcu_propose_acknowledgement(c, addressee_behind(c, ipn, s), s->filing_time, s->originator);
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
    c->out->acknowledged_for = addressee_behind(c, ipn, s);
}

void mtcu_convert_notification(struct conversion *c, const struct ipm_ipn *ipn)
{
    const struct subject *s =
        find_subject(c, ipn->subject_ipm.user_relative_identifier, ipn->subject_ipm.user, NULL);
    const char *from = mtcu_name_text(c, receiver_of(c, ipn));

    if (ipn->choice.which != IPM_NOTIFY_RECEIPT) {
        mtcu_add_case(
            c, MTCU_NOTIFICATION, NULL,
            "%s has sent a %snotification about %s. This notification has no AFTN equivalent.",
            from, ipn->choice.which == IPM_NOTIFY_NON_RECEIPT ? "non-receipt " : "",
            s ? c->out->subject_origin : c->out->ipm_id);
    } else if (!s && c->mtcu->silent_sibling) {
        mtcu_refuse_all(c, REFUSE_MISROUTED);
        note_receipt_of_unknown(c, ipn);
    } else if (!s) {
        mtcu_refuse_all(c, REFUSE_MISROUTED);
        mtcu_add_case(c, MTCU_MISROUTED, NULL,
                      "%s has sent a receipt for %s, but this gateway has no record of that "
                      "message. The receipt was rejected.",
                      from, c->out->ipm_id);
    } else if (ats_priority_find(s->priority) != ATS_SS || s->is_service) {
        mtcu_add_case(c, MTCU_NOTIFICATION, NULL,
                      "%s has sent a receipt for %s. The AFTN acknowledges only distress messages.",
                      from, c->out->subject_origin);
    } else {
        acknowledge(c, ipn, s);
    }
}

/* ---- reports --------------------------------------------------------------------------------- */

/* SS would ring the originator's alarm, and ask for an acknowledgement. */
static void propose_failure(struct conversion *c, const char *message, const char *addressee,
                            struct slice originator)
{
    const struct slice priority = slice_str(*c->out->priority ? c->out->priority : "FF");
    const char *text = mtcu_text(c, "SVC YOUR %s NOT DELIVERED%s%s", message,
                                 addressee ? " TO " : "", addressee ? addressee : "");

    mtcu_propose(c,
                 (struct aftn_message){
                     .priority = ats_priority_find(priority) == ATS_SS ? SLICE_LIT("DD") : priority,
                     .text = slice_str(text)},
                 originator);
}

/* The record of the message may have been lost in a restore. The report still says whom to notify.
 */
static void note_failure_of_unknown(struct conversion *c, const struct mts_reported_recipient *r)
{
    const char *silent = c->mtcu->silent_sibling;
    const char *why_unknown =
        silent
            ? mtcu_text(c,
                        "The gateway %s may have a record of the message, but is not responding.",
                        silent)
            : "This gateway has no record of the message.";
    const struct or_name *originator = &c->apdu->report.envelope.destination;
    const char *addressee = mtcu_letters_of(c, &r->actual), *to = mtcu_letters_of(c, originator);

    mtcu_add_case(
        c, silent ? MTCU_SIBLING_SILENT : MTCU_UNMATCHED_FAILURE, addressee,
        "The message %s from %s was not delivered to %s (%s). %s The originator has not been "
        "notified.",
        c->out->subject_mts_id, to ? to : mtcu_name_text(c, originator),
        addressee ? addressee : mtcu_name_text(c, &r->actual), mtcu_why_failed(r), why_unknown);
    propose_failure(c, "MESSAGE", addressee, slice_str(to));
}

/* Returns the name that the reported recipient had before any redirection. Some MTAs give the name
 * of the list there, but the failure of a member is not one of the whole list. */
static const struct or_name *intended_name(struct conversion *c,
                                           const struct mts_reported_recipient *r)
{
    const struct or_name *list =
        mts_report_first_list(&c->apdu->report.envelope.extensions, c->arena);

    if (!r->originally_intended)
        return &r->actual;
    if (list && or_address_equal(&list->address, &r->originally_intended->address))
        return &r->actual;
    return r->originally_intended;
}

static void convert_failure(struct conversion *c, const struct subject *s,
                            const struct mts_reported_recipient *r, struct buf *unknown)
{
    const struct mts_non_delivery_report *failure = &r->last_trace.report_type.non_delivery;
    const struct or_name *meant = intended_name(c, r);
    const bool is_member = mts_report_is_about_members(&c->apdu->report.envelope.extensions);
    const char *letters = addressee_named(c, s, meant, is_member ? 0 : r->number), *warning = "";

    if (letters && !s->is_service && or_address_equal(&meant->address, &r->actual.address) &&
        failure->diagnostic.present && failure->diagnostic.value == MTS_UNRECOGNISED_OR_NAME) {
        if (!slice_find(buf_view(unknown), slice_str(letters)))
            buf_printf(unknown, "%s ", letters);
        return;
    }
    /* Whoever is no addressee is a member of a list, whose other members have the message. */
    if (!letters)
        letters = mtcu_letters_of(c, meant);
    if (!letters && (letters = only_addressee(c, s)) != NULL)
        warning =
            " This list member has no AFTN address, so a resent message goes to the whole list.";
    else if (!letters)
        warning = " The report names none of the addressees, so they may all have the message.";
    mtcu_add_case(
        c, MTCU_NOT_DELIVERED, letters,
        "The message %s was not delivered to %s (%s). The originator has not been notified.%s",
        c->out->subject_origin, mtcu_name_text(c, &r->actual), mtcu_why_failed(r), warning);
    propose_failure(c, c->out->subject_origin, letters, s->originator);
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
        mtcu_add_case(c, MTCU_IRREGULAR_DISTRESS, NULL,
                      "The distress message %s was not delivered to %.*s (unknown in the AMHS). "
                      "The originator has been notified.",
                      c->out->subject_origin, SLICE_ARG(addresses));
}

void mtcu_convert_report(struct conversion *c)
{
    const struct mts_report_content *report = &c->apdu->report.content;
    const struct subject *s =
        find_subject(c, mtcu_id_within(&report->subject), NULL, &report->subject);
    bool has_failed = false;
    struct buf unknown;

    c->out->subject_mts_id = mtcu_identifier_text(c, &report->subject);
    buf_init(&unknown, AFTN_OCTETS);
    BER_FOR(const struct mts_reported_recipient, r, report->recipients) {
        if (r->last_trace.report_type.which == MTS_REPORT_DELIVERY)
            continue;
        has_failed = true;
        if (s)
            convert_failure(c, s, r, &unknown);
        else
            note_failure_of_unknown(c, r);
    }
    c->out->missed_key = has_failed ? c->out->missed_key : NULL;
    if (!has_failed)
        c->out->action = "delivery report recorded";
    else if (s && mtcu_ok(c, unknown.error) && unknown.len)
        tell_unknown(c, s, slice_trim(buf_view(&unknown), " "));
    buf_free(&unknown);
}
