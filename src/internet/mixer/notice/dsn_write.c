/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an X.400 report into a delivery status notification (DSN) for the Internet sender of the
 * message (RFC 2156 5.3.8, RFC 3464), with an explanation in words and the fields for programs. It
 * drops a report that the sender has not asked for, or that could be an attempt to relay. It also
 * converts reports that were forwarded as body parts. */
#include "internet/mime/write.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/notice/codes.h"
#include "internet/mixer/notice/forwarded.h"
#include "internet/mixer/notice/notice.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/notice/writer.h"
#include "internet/mixer/outcome.h"
#include "mts/report_delivery.h"
#include "mts/report_match.h"

#define ENVID_PREFIX "SMTP/NOTARY ENVID: "

struct dsn {
    struct notice_writer w;
    const struct mts_report *report;
    struct mixer_sent_mail sent;
    struct ber_list expansions; /* the originator, then the lists that the message has passed */
    bool is_for_outsider;       /* The reader must not learn which addresses a RCPT leads to. */
    bool hides_members;         /* Such a reader gets a report about the members of a list. */
    size_t delivered, failed;
    const char *last_recipient;
};

/* An extension that is malformed counts as absent. */
static bool get_extension(struct notice_writer *w, const struct ber_list *extensions, int number,
                          void *value)
{
    const int error = mts_extension_get(extensions, number, w->m->arena, value);

    if (error == X4_ENOMEM)
        notice_note_error(w, error);
    return !error;
}

static void add_x400(struct notice_writer *w, const struct or_name *name)
{
    int error = address_print_std(&name->address, true, &w->value);

    if (error == X4_EUNSUPP)
        error = or_address_print(&name->address, OR_TEXT_B, &w->value);
    if (error == X4_ENOMEM)
        notice_note_error(w, error);
}

/* ---- the message ----------------------------------------------------------------------------- */

static void put_reporting_mta(struct dsn *d)
{
    const struct mts_report_envelope *e = &d->report->envelope;
    struct mts_reporting_mta_name mta;
    struct notice_writer *w = &d->w;
    int error = X4_OK;
    const struct ber_list internal = mts_internal_trace(&e->extensions, w->m->arena, &error);
    const struct mts_trace_element *first = internal.items;

    notice_note_error(w, error);
    if (e->trace.count == 0 || d->hides_members) {
        notice_field(w, "Reporting-MTA", "dns; ", w->m->settings->domain);
        return;
    }
    if (!get_extension(w, &e->extensions, MTS_EXT_REPORTING_MTA_NAME, &mta)) {
        mta.domain = BER_ITEM(e->trace, struct mts_trace_element, 0)->gdi;
        mta.mta_name = internal.count && mts_gdi_equal(&first->gdi, &mta.domain) ? first->mta_name
                                                                                 : SLICE_NONE;
    }
    buf_text(&w->value, "x400; ");
    if (mta.mta_name.len > 0) {
        buf_text(&w->value, "mta ");
        mime_add_word(&w->value, mta.mta_name);
        buf_text(&w->value, " in ");
    }
    mts_gdi_print(&mta.domain, &w->value);
    mime_put_built(&w->fields, "Reporting-MTA", &w->value);
}

/* One step of a history: "address; date". */
static void put_step(struct notice_writer *w, const char *field, const struct or_name *name,
                     struct slice utctime)
{
    const char *address = notice_address(w, name, ADDRESS_HEADING);
    struct mixer_time t;

    if (address && mixer_utctime_read(utctime, w->m->now_ms, &t))
        buf_printf(&w->value, "%s; %s;", address, mixer_date(t).text);
    mime_put_built(&w->fields, field, &w->value);
}

static void put_message_fields(struct dsn *d, struct slice envid, struct slice correlator)
{
    const struct mts_report_content *c = &d->report->content;
    const struct mts_reported_recipient *first = c->recipients.items;
    struct notice_writer *w = &d->w;

    if (envid.len > 0)
        mime_put_field(&w->fields, "Original-Envelope-Id", envid);
    put_reporting_mta(d);
    notice_field(w, "DSN-Gateway", "dns; ", w->m->settings->domain);
    if (c->recipients.count > 0)
        notice_time_field(w, "Arrival-Date", first->last_trace.arrival_time);
    mts_identifier_print(&c->subject, &w->value);
    mime_put_built(&w->fields, "X400-Subject-Submission-Identifier", &w->value);
    if (c->content_identifier.len > 0)
        mime_put_field(&w->fields, "X400-Content-Identifier", c->content_identifier);
    if (correlator.len > 0)
        mime_put_field(&w->fields, "X400-Content-Correlator", correlator);
    for (size_t i = d->expansions.count; i-- > 0 && !d->hides_members;) {
        const struct mts_dl_expansion *e = BER_ITEM(d->expansions, struct mts_dl_expansion, i);

        put_step(w, "X400-Originator-and-DL-Expansion-History", &e->name, e->time);
    }
}

/* Says which message the report is about. If the gateway no longer has its record of the mail, the
 * report's content correlator identifies it. */
static void put_message(struct dsn *d)
{
    const struct mts_report_content *c = &d->report->content;
    struct slice envid = slice_str(d->sent.envid), text = SLICE_NONE;
    struct mts_content_correlator correlator;
    struct notice_writer *w = &d->w;
    struct mixer_time t;

    if (!d->sent.header &&
        get_extension(w, &c->extensions, MTS_EXT_CONTENT_CORRELATOR, &correlator) &&
        correlator.which == MTS_CORRELATOR_IA5)
        text = correlator.value;
    if (slice_has_prefix(text, ENVID_PREFIX)) {
        envid = slice_from(text, strlen(ENVID_PREFIX));
        text = SLICE_NONE;
    }
    put_message_fields(d, envid, text);
    if (text.len == 0)
        text = c->content_identifier.len > 0 ? c->content_identifier : c->subject.local;
    buf_text(&w->words, "This report relates to your message:\n");
    if (d->sent.header)
        buf_printf(&w->words, " %s\n", d->sent.subject ? d->sent.subject : "(no subject)");
    else
        notice_quote(w, " ", text);
    if (mixer_date_read(slice_str(d->sent.date), &t))
        buf_printf(&w->words, "of %s\n", mixer_date(t).text);
}

/* ---- a recipient ----------------------------------------------------------------------------- */

static bool is_delivered(const struct mts_reported_recipient *r)
{
    return r->last_trace.report_type.which == MTS_REPORT_DELIVERY;
}

/* Returns the O/R addresses and numbers of the RCPTs of the original mail. */
static struct mts_numbered_address *map_rcpts(struct dsn *d)
{
    const size_t count = d->sent.recipient_count;
    struct mts_numbered_address *all = arena_array(d->w.m->arena, count, sizeof(*all));
    struct address_result *mapped = arena_array(d->w.m->arena, count, sizeof(*mapped));

    if (count > 0 && (!all || !mapped))
        notice_note_error(&d->w, X4_ENOMEM);
    for (size_t i = 0; i < count && !d->w.error; i++) {
        const char *address = d->sent.recipients[i].address;

        all[i] = (struct mts_numbered_address){.number = (int64_t)i + 1};
        if (!address)
            continue;
        notice_note_error(&d->w,
                          mixer_address_to_x400(d->w.m, address, ADDRESS_RECIPIENT, &mapped[i]));
        if (!mapped[i].refusal)
            all[i].address = &mapped[i].x400.address;
    }
    return all;
}

/* The RCPT of the original mail that has led to a reported recipient. */
struct origin {
    struct smtp_recipient rcpt;
    bool has_other_address; /* The result is for a deputy, an alias's target or a list's member. */
};

/* A recipient number alone may be that of a list's member, or of a recipient that was renumbered.
 * It would blame the wrong RCPT if there are several, so such a result has no RCPT. The reported
 * address takes its place, unless the reader is known not to have written to it. */
static struct origin origin_of(struct dsn *d, const struct mts_numbered_address *rcpts,
                               const struct mts_reported_recipient *r)
{
    const bool is_member = mts_report_is_about_members(&d->report->envelope.extensions);
    const struct or_name *name = r->originally_intended ? r->originally_intended : &r->actual;
    struct origin origin = {.rcpt.notify = 0};
    struct mts_match match;

    if (d->expansions.count > 1)
        name = &BER_ITEM(d->expansions, struct mts_dl_expansion, 1)->name;
    origin.has_other_address = name != &r->actual;
    match = mts_match_recipient(
        rcpts, d->sent.recipient_count,
        (struct mts_numbered_address){&name->address, is_member ? 0 : r->number});
    if (match.evidence == MTS_DIRECT_EVIDENCE)
        origin.rcpt = d->sent.recipients[match.index];
    else if (d->sent.recipient_count == 1)
        origin = (struct origin){d->sent.recipients[0], .has_other_address = true};
    else if (d->is_for_outsider && d->sent.recipient_count > 0)
        origin.has_other_address = true;
    else if (!d->hides_members || d->expansions.count > 1)
        origin.rcpt.address = notice_address(&d->w, name, ADDRESS_HEADING);
    return origin;
}

/* The sender's NOTIFY decides if it is known (RFC 3461 5.2.8), because the request bits of X.400
 * cannot say "success only". */
static bool is_wanted(const struct mts_reported_recipient *r, unsigned notify)
{
    if (!notify)
        return mts_report_wanted_by_user(r);
    return notify & (is_delivered(r) ? SMTP_NOTIFY_SUCCESS : SMTP_NOTIFY_FAILURE);
}

static void put_success(struct notice_writer *w, const struct mts_delivery_report *delivery)
{
    struct mixer_time t;

    if (mixer_utctime_read(delivery->delivery_time, w->m->now_ms, &t))
        buf_printf(&w->words, "at %s\n", mixer_date(t).text);
    buf_text(&w->fields, "Action: delivered\r\nStatus: 2.0.0\r\n");
    notice_time_field(w, "X400-Delivery-Time", delivery->delivery_time);
    buf_printf(&w->fields, "X400-Type-of-MTS-User: (%lld)\r\n", (long long)delivery->type_of_user);
}

static void put_failure(struct notice_writer *w, const struct mts_non_delivery_report *failure)
{
    const struct mixer_code code = {failure->reason, failure->diagnostic.present
                                                         ? failure->diagnostic.value
                                                         : MTS_NO_DIAGNOSTIC};

    buf_text(&w->words, "for the following reason:\n ");
    mixer_code_explain(code, &w->words);
    buf_u8(&w->words, '\n');
    buf_printf(&w->fields, "Action: failed\r\nStatus: %s\r\n", mixer_code_status(code));
    buf_text(&w->value, "x400; ");
    mixer_code_print(code, &w->value);
    mime_put_built(&w->fields, "Diagnostic-Code", &w->value);
}

static void put_details(struct notice_writer *w, const struct mts_reported_recipient *r)
{
    notice_quote(w, "The X.400 system says:\n ", r->supplementary);
    if (r->supplementary.len > 0) {
        buf_u8(&w->value, '"');
        for (size_t i = 0; i < r->supplementary.len; i++)
            buf_u8(&w->value, strchr("\"\\", r->supplementary.p[i]) ? ' ' : r->supplementary.p[i]);
        buf_u8(&w->value, '"');
        mime_put_built(&w->fields, "X400-Supplementary-Info", &w->value);
    }
    notice_time_field(w, "X400-Last-Trace", r->last_trace.arrival_time);
    if (r->number > 0)
        buf_printf(&w->fields, "X400-Originally-Specified-Recipient-Number: %lld\r\n",
                   (long long)r->number);
}

static const char unnamed[] = "an X.400 recipient";

static void put_result(struct dsn *d, const struct mts_reported_recipient *r)
{
    if (is_delivered(r)) {
        d->delivered++;
        put_success(&d->w, &r->last_trace.report_type.delivery);
    } else {
        d->failed++;
        put_failure(&d->w, &r->last_trace.report_type.non_delivery);
    }
}

static void put_original_recipient(struct notice_writer *w, struct smtp_recipient rcpt)
{
    buf_text(&w->fields, "\r\n");
    notice_field(w, "Original-Recipient", rcpt.orcpt ? "" : "rfc822;",
                 rcpt.orcpt ? rcpt.orcpt : rcpt.address);
}

/* Gives the result for a list's member, or for the target of a forwarding, under the address that
 * the sender wrote. The details are left out, because the reply of a mail server usually contains
 * the recipient's address. */
static void put_hidden_recipient(struct dsn *d, const struct mts_reported_recipient *r,
                                 struct smtp_recipient rcpt)
{
    /* After a 1984 link, nothing shows whether the RCPT was a list. */
    const char *relation =
        d->hides_members ? "a member of the list" : "a recipient of the mail for";
    const char *unknown = d->hides_members ? "that you wrote to" : "one of your recipients";
    struct notice_writer *w = &d->w;

    d->last_recipient = rcpt.address ? rcpt.address : unnamed;
    buf_printf(&w->words, "\nYour message was %s delivered to:\n %s %s\n",
               is_delivered(r) ? "successfully" : "not", relation,
               rcpt.address ? rcpt.address : unknown);
    put_original_recipient(w, rcpt);
    notice_field(w, "Final-Recipient", "rfc822;", rcpt.address ? rcpt.address : "unknown");
    put_result(d, r);
}

static void put_recipient(struct dsn *d, const struct mts_reported_recipient *r,
                          struct origin origin)
{
    const struct smtp_recipient rcpt = origin.rcpt;
    const char *addressed = rcpt.address ? rcpt.address : unnamed;
    struct notice_writer *w = &d->w;
    const char *actual =
        origin.has_other_address ? notice_address(w, &r->actual, ADDRESS_HEADING) : NULL;

    d->last_recipient = addressed;
    if (origin.has_other_address)
        d->last_recipient = actual ? actual : unnamed;
    buf_printf(&w->words, "\nYour message was %s delivered to:\n ",
               is_delivered(r) ? "successfully" : "not");
    if (origin.has_other_address)
        buf_printf(&w->words, "%s, by way of ", d->last_recipient);
    buf_printf(&w->words, "%s\n", addressed);
    put_original_recipient(w, rcpt);
    buf_text(&w->value, "x400; ");
    add_x400(w, &r->actual);
    mime_put_built(&w->fields, "Final-Recipient", &w->value);
    put_result(d, r);
    notice_field(w, "X400-Mapped-Redirect-Recipient", "rfc822;", actual);
    put_details(w, r);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void put_header(struct dsn *d)
{
    const char *some = d->delivered > 0 ? "success and failures" : "failure";
    struct notice_writer *w = &d->w;

    buf_printf(&w->value, "Mail Delivery System <postmaster@%s>", w->m->settings->domain);
    mime_put_built(&w->header, "From", &w->value);
    buf_printf(&w->value, "Delivery-Report (%s)", d->failed > 0 ? some : "success");
    if (d->delivered + d->failed == 1)
        buf_printf(&w->value, " for %s", d->last_recipient);
    mime_put_built(&w->header, "Subject", &w->value);
    if (d->sent.message_id)
        mime_put_field(&w->header, "References", slice_str(d->sent.message_id));
}

static bool is_outdated(struct dsn *d, const struct mts_reported_recipient *r)
{
    bool is_about_other_copy = false;

    notice_note_error(&d->w, mixer_weigh_reported(d->w.m, d->report, r, &is_about_other_copy));
    return is_about_other_copy;
}

static void compose(struct dsn *d, bool all_recipients)
{
    const struct ber_list list = d->report->content.recipients;
    const struct mts_numbered_address *rcpts = map_rcpts(d);

    if (!get_extension(&d->w, &d->report->envelope.extensions,
                       MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY, &d->expansions))
        d->expansions.count = 0;
    put_message(d);
    for (size_t i = 0; i < list.count && !d->w.error; i++) {
        const struct mts_reported_recipient *r = BER_ITEM(list, struct mts_reported_recipient, i);
        const struct origin origin = origin_of(d, rcpts, r);

        if (!all_recipients && (is_outdated(d, r) || !is_wanted(r, origin.rcpt.notify)))
            continue;
        if (d->hides_members || (d->is_for_outsider && origin.has_other_address))
            put_hidden_recipient(d, r, origin.rcpt);
        else
            put_recipient(d, r, origin);
    }
    put_header(d);
}

/* A report has no sender that relay-from could judge, so anybody could write to any address by
 * calling it a report. It passes only if we or the MTA remember the mail, or its destination is in
 * trusted-gateways or local-domains. */
static bool is_awaited(struct dsn *d, struct address_result to)
{
    const struct address_map *map = d->w.m->settings->map;
    bool trusted;

    if (d->sent.header)
        return true;
    notice_note_error(&d->w, address_check_trusted(map, &to.x400.address, &trusted));
    notice_note_error(&d->w, address_check_relay(map, NULL, &to));
    return trusted || !to.refusal;
}

/* Unlike notice_drop(), this is for a report that the sender may be waiting for. */
static int refuse(struct dsn *d, int diagnostic, const char *why, struct mixer_outcome *outcome)
{
    const int error = notice_drop(&d->w, why, outcome);

    mixer_outcome_fail(outcome, MTS_UNABLE_TO_TRANSFER, diagnostic, "%s", why);
    return error;
}

int mixer_report_to_internet(const struct mixer *m, const struct mixer_object *object,
                             const struct mixer_mail_sink *sink, struct mixer_outcome *outcome)
{
    struct dsn d = {.report = &object->apdu->report};
    const struct mts_report_envelope *e = &d.report->envelope;
    struct address_result to;
    int error = mixer_address_to_internet(m, &e->destination.address,
                                          m->is_export ? ADDRESS_HEADING : ADDRESS_RECIPIENT, &to);

    if (!error)
        error = mixer_find_mail(m, &d.report->content.subject, &e->destination, &d.sent);
    if (error)
        return error;
    notice_init(&d.w, m, "delivery-status");
    if (to.rule == ADDRESS_BY_NULL_SENDER)
        return notice_drop(&d.w, "the report refers to a message from the null sender", outcome);
    if (d.sent.reverse_path) /* an alias or a mapping may have changed since the mail came */
        to.internet = slice_str(d.sent.reverse_path);
    else if (to.refusal)
        return refuse(&d, MTS_UNRECOGNISED_OR_NAME, to.refusal->text, outcome);
    if (!m->is_export && !object->is_subject_confirmed && !is_awaited(&d, to))
        return refuse(&d, MIXER_UNKNOWN_SUBJECT,
                      "the report does not match any message known to the gateway", outcome);
    notice_trace(&d.w, &e->trace, &e->extensions);
    /* A report that names the reporting list is for that list's owner, who needs the names. */
    d.is_for_outsider =
        !m->is_export && !mts_extension_find(&e->extensions, MTS_EXT_REPORTING_DL_NAME);
    d.hides_members = d.is_for_outsider && mts_report_is_about_members(&e->extensions);
    compose(&d, m->is_export);
    if (!d.w.error && d.delivered + d.failed == 0)
        return notice_drop(&d.w, "the sender did not request this report, or it is outdated",
                           outcome);
    d.w.returned_header = d.sent.header;
    if (d.failed > 0)
        notice_return_content(&d.w, object->content);
    error =
        notice_send(&d.w, &(struct notice_addressee){object->apdu, 0, (const char *)to.internet.p},
                    sink, outcome);
    if (!error && outcome->fate == MIXER_DROPPED) /* It is too large. */
        outcome->fate = MIXER_FAILED;
    return error;
}

int mixer_forwarded_report(const struct mixer *m, struct slice tlv, struct buf *out)
{
    struct mts_report report = {.raw = tlv};
    struct dsn d = {.report = &report};
    const int error =
        ber_decode(&ber_type_report_delivery_argument, tlv, m->arena, &report.content, NULL, NULL);

    if (error || report.content.returned_content.len > 0 || report.content.recipients.count == 0)
        return error == X4_ENOMEM ? error : X4_EUNSUPP;
    report.envelope.extensions = report.content.extensions;
    notice_init(&d.w, m, "delivery-status");
    compose(&d, true);
    return notice_forward(&d.w, out);
}
