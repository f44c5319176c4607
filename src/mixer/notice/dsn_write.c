/* SPDX-License-Identifier: Apache-2.0 */
/* A report becomes a delivery status notification (RFC 2156 5.3.8, RFC 3464). */
#include "base/scan.h"
#include "mime/write.h"
#include "mixer/notice/codes.h"
#include "mixer/notice/forwarded.h"
#include "mixer/notice/letter.h"
#include "mixer/notice/notice.h"
#include "mixer/notice/sent.h"
#include "mts/report_delivery.h"

#define ENVID_PREFIX "SMTP/NOTARY ENVID: "

struct dsn {
    struct letter l;
    const struct mts_report *report;
    struct mixer_sent_mail sent;
    struct ber_list expansions; /* the originator, then the lists that the message has passed */
    size_t delivered, failed;
    const char *last_recipient;
};

/* One that cannot be read is as if it were not there. */
static bool get_extension(struct letter *l, const struct ber_list *extensions, int number,
                          void *value)
{
    const int error = mts_extension_get(extensions, number, l->m->arena, value);

    if (error == X4_ENOMEM)
        letter_note(l, error);
    return !error;
}

static void add_x400(struct letter *l, const struct or_name *name)
{
    int error = address_print_std(&name->address, true, &l->value);

    if (error == X4_EUNSUPP)
        error = or_address_print(&name->address, OR_TEXT_B, &l->value);
    if (error == X4_ENOMEM)
        letter_note(l, error);
}

/* ---- the message ----------------------------------------------------------------------------- */

static void put_reporting_mta(struct dsn *d)
{
    const struct mts_report_envelope *e = &d->report->envelope;
    struct mts_reporting_mta_name mta;
    struct letter *l = &d->l;
    int error = X4_OK;
    const struct ber_list internal = mts_internal_trace(&e->extensions, l->m->arena, &error);
    const struct mts_internal_element *first = internal.items;

    letter_note(l, error);
    if (e->trace.count == 0) {
        letter_field(l, "Reporting-MTA", "dns; ", l->m->settings->domain);
        return;
    }
    if (!get_extension(l, &e->extensions, MTS_EXT_REPORTING_MTA_NAME, &mta)) {
        mta.domain = BER_ITEM(e->trace, struct mts_trace_element, 0)->gdi;
        mta.mta_name = internal.count && mts_gdi_equal(&first->gdi, &mta.domain) ? first->mta_name
                                                                                 : SLICE_NONE;
    }
    buf_text(&l->value, "x400; ");
    if (mta.mta_name.len > 0) {
        buf_text(&l->value, "mta ");
        mime_add_word(&l->value, mta.mta_name);
        buf_text(&l->value, " in ");
    }
    mts_gdi_print(&mta.domain, &l->value);
    mime_put_built(&l->fields, "Reporting-MTA", &l->value);
}

/* One step of a history: "address; date". */
static void put_step(struct letter *l, const char *field, const struct or_name *name,
                     struct slice utctime)
{
    const char *address = letter_address(l, name, ADDRESS_HEADING);
    struct mixer_time t;

    if (address && mixer_utctime_read(utctime, l->m->now_ms, &t))
        buf_printf(&l->value, "%s; %s;", address, mixer_date(t).text);
    mime_put_built(&l->fields, field, &l->value);
}

static void put_message_fields(struct dsn *d, struct slice envid, struct slice correlator)
{
    const struct mts_report_content *c = &d->report->content;
    const struct mts_reported_recipient *first = c->recipients.items;
    struct letter *l = &d->l;

    if (envid.len > 0)
        mime_put_field(&l->fields, "Original-Envelope-Id", envid);
    put_reporting_mta(d);
    letter_field(l, "DSN-Gateway", "dns; ", l->m->settings->domain);
    if (c->recipients.count > 0)
        letter_time_field(l, "Arrival-Date", first->last_trace.arrival_time);
    mts_identifier_print(&c->subject, &l->value);
    mime_put_built(&l->fields, "X400-Subject-Submission-Identifier", &l->value);
    if (c->content_identifier.len > 0)
        mime_put_field(&l->fields, "X400-Content-Identifier", c->content_identifier);
    if (correlator.len > 0)
        mime_put_field(&l->fields, "X400-Content-Correlator", correlator);
    for (size_t i = d->expansions.count; i-- > 0;) {
        const struct mts_dl_expansion *e = BER_ITEM(d->expansions, struct mts_dl_expansion, i);

        put_step(l, "X400-Originator-and-DL-Expansion-History", &e->name, e->time);
    }
}

/* If the memory has lost the mail, the correlator tells which it was. */
static void put_message(struct dsn *d)
{
    const struct mts_report_content *c = &d->report->content;
    struct slice envid = slice_str(d->sent.envid), text = SLICE_NONE;
    struct mts_content_correlator correlator;
    struct letter *l = &d->l;
    struct mixer_time t;

    if (!d->sent.header &&
        get_extension(l, &c->extensions, MTS_EXT_CONTENT_CORRELATOR, &correlator) &&
        correlator.which == MTS_CORRELATOR_IA5)
        text = correlator.value;
    if (slice_has_prefix(text, ENVID_PREFIX)) {
        envid = slice_from(text, strlen(ENVID_PREFIX));
        text = SLICE_NONE;
    }
    put_message_fields(d, envid, text);
    if (text.len == 0)
        text = c->content_identifier.len > 0 ? c->content_identifier : c->subject.local;
    buf_text(&l->words, "This report relates to your message:\n");
    if (d->sent.header)
        buf_printf(&l->words, " %s\n", d->sent.subject ? d->sent.subject : "(no subject)");
    else
        letter_quote(l, " ", text);
    if (mixer_date_read(slice_str(d->sent.date), &t))
        buf_printf(&l->words, "of %s\n", mixer_date(t).text);
}

/* ---- a recipient ----------------------------------------------------------------------------- */

static bool is_delivered(const struct mts_reported_recipient *r)
{
    return r->last_trace.report_type.which == MTS_REPORT_DELIVERY;
}

/* The RCPT that has led to it. A list numbers its members anew, so that is found by its address. */
static struct smtp_recipient rcpt_of(struct dsn *d, const struct mts_reported_recipient *r)
{
    const struct or_name *name = r->originally_intended ? r->originally_intended : &r->actual;
    struct smtp_recipient mapped = {.notify = 0};

    if (d->expansions.count > 1)
        name = &BER_ITEM(d->expansions, struct mts_dl_expansion, 1)->name;
    else if (r->number >= 1 && (uint64_t)r->number <= d->sent.recipient_count)
        return d->sent.recipients[r->number - 1];
    mapped.address = letter_address(&d->l, name, ADDRESS_HEADING);
    for (size_t i = 0; i < d->sent.recipient_count; i++) {
        if (scan_is(slice_str(d->sent.recipients[i].address), mapped.address))
            return d->sent.recipients[i];
    }
    return mapped;
}

/* RFC 3461 5.2.8. The bits of X.400 cannot say "success only". */
static bool is_wanted(const struct mts_reported_recipient *r, unsigned notify)
{
    if (!notify)
        return mts_report_wanted_by_user(r);
    return notify & (is_delivered(r) ? SMTP_NOTIFY_SUCCESS : SMTP_NOTIFY_FAILURE);
}

static void put_success(struct letter *l, const struct mts_delivery_report *delivery)
{
    struct mixer_time t;

    if (mixer_utctime_read(delivery->delivery_time, l->m->now_ms, &t))
        buf_printf(&l->words, "at %s\n", mixer_date(t).text);
    buf_text(&l->fields, "Action: delivered\r\nStatus: 2.0.0\r\n");
    letter_time_field(l, "X400-Delivery-Time", delivery->delivery_time);
    buf_printf(&l->fields, "X400-Type-of-MTS-User: (%lld)\r\n", (long long)delivery->type_of_user);
}

static void put_failure(struct letter *l, const struct mts_non_delivery_report *failure)
{
    const struct mixer_code code = {failure->reason, failure->diagnostic.present
                                                         ? failure->diagnostic.value
                                                         : MTS_NO_DIAGNOSTIC};

    buf_text(&l->words, "for the following reason:\n ");
    mixer_code_explain(code, &l->words);
    buf_u8(&l->words, '\n');
    buf_printf(&l->fields, "Action: failed\r\nStatus: %s\r\n", mixer_code_status(code));
    buf_text(&l->value, "x400; ");
    mixer_code_print(code, &l->value);
    mime_put_built(&l->fields, "Diagnostic-Code", &l->value);
}

static void put_details(struct letter *l, const struct mts_reported_recipient *r)
{
    letter_quote(l, "The X.400 system says:\n ", r->supplementary);
    if (r->supplementary.len > 0) {
        buf_u8(&l->value, '"');
        for (size_t i = 0; i < r->supplementary.len; i++)
            buf_u8(&l->value, strchr("\"\\", r->supplementary.p[i]) ? ' ' : r->supplementary.p[i]);
        buf_u8(&l->value, '"');
        mime_put_built(&l->fields, "X400-Supplementary-Info", &l->value);
    }
    letter_time_field(l, "X400-Last-Trace", r->last_trace.arrival_time);
    if (r->number > 0)
        buf_printf(&l->fields, "X400-Originally-Specified-Recipient-Number: %lld\r\n",
                   (long long)r->number);
}

static void put_recipient(struct dsn *d, const struct mts_reported_recipient *r,
                          struct smtp_recipient rcpt)
{
    struct letter *l = &d->l;
    const char *actual = r->originally_intended || d->expansions.count > 1
                             ? letter_address(l, &r->actual, ADDRESS_HEADING)
                             : NULL;

    d->last_recipient = rcpt.address ? rcpt.address : "an X.400 recipient";
    buf_printf(&l->words, "\nYour message was %s delivered to:\n ",
               is_delivered(r) ? "successfully" : "not");
    if (actual)
        buf_printf(&l->words, "%s, by way of ", actual);
    buf_printf(&l->words, "%s\n", d->last_recipient);
    buf_text(&l->fields, "\r\n");
    letter_field(l, "Original-Recipient", rcpt.orcpt ? "" : "rfc822;",
                 rcpt.orcpt ? rcpt.orcpt : rcpt.address);
    buf_text(&l->value, "x400; ");
    add_x400(l, &r->actual);
    mime_put_built(&l->fields, "Final-Recipient", &l->value);
    if (is_delivered(r)) {
        d->delivered++;
        put_success(l, &r->last_trace.report_type.delivery);
    } else {
        d->failed++;
        put_failure(l, &r->last_trace.report_type.non_delivery);
    }
    letter_field(l, "X400-Mapped-Redirect-Recipient", "rfc822;", actual);
    put_details(l, r);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void put_header(struct dsn *d)
{
    const char *some = d->delivered > 0 ? "success and failures" : "failure";
    struct letter *l = &d->l;

    buf_printf(&l->value, "Mail Delivery System <postmaster@%s>", l->m->settings->domain);
    mime_put_built(&l->header, "From", &l->value);
    buf_printf(&l->value, "Delivery-Report (%s)", d->failed > 0 ? some : "success");
    if (d->delivered + d->failed == 1)
        buf_printf(&l->value, " for %s", d->last_recipient);
    mime_put_built(&l->header, "Subject", &l->value);
    if (d->sent.message_id)
        mime_put_field(&l->header, "References", slice_str(d->sent.message_id));
}

static void compose(struct dsn *d, bool all_recipients)
{
    const struct ber_list list = d->report->content.recipients;

    if (!get_extension(&d->l, &d->report->envelope.extensions,
                       MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY, &d->expansions))
        d->expansions.count = 0;
    put_message(d);
    for (size_t i = 0; i < list.count && !d->l.error; i++) {
        const struct mts_reported_recipient *r = BER_ITEM(list, struct mts_reported_recipient, i);
        const struct smtp_recipient rcpt = rcpt_of(d, r);

        if (all_recipients || is_wanted(r, rcpt.notify))
            put_recipient(d, r, rcpt);
    }
    put_header(d);
}

/* A report names no sender whom relay-from could judge. Without this, anybody could write to any
 * address by calling it a report. */
static bool is_awaited(struct dsn *d, struct address_result to)
{
    const struct address_map *map = d->l.m->settings->map;
    bool trusted;

    if (d->sent.header)
        return true;
    letter_note(&d->l, address_check_trusted(map, &to.x400.address, &trusted));
    letter_note(&d->l, address_check_relay(map, NULL, &to));
    return trusted || !to.refusal;
}

int mixer_report_to_internet(const struct mixer *m, const struct mixer_object *object,
                             const struct mixer_mail_sink *sink, struct mixer_outcome *outcome)
{
    struct dsn d = {.report = &object->apdu->report};
    const struct mts_report_envelope *e = &d.report->envelope;
    struct address_result to;
    int error = mixer_address_to_internet(m, &e->destination.address, ADDRESS_RECIPIENT, &to);

    if (!error)
        error = mixer_find_mail(m, &d.report->content.subject, &e->destination, &d.sent);
    if (error)
        return error;
    letter_init(&d.l, m, "delivery-status");
    if (to.rule == ADDRESS_BY_NULL_SENDER)
        return letter_drop(&d.l, "the report is about a mail without a sender", outcome);
    if (d.sent.reverse_path) /* an alias or a mapping may have changed since the mail came */
        to.internet = slice_str(d.sent.reverse_path);
    else if (to.refusal)
        return letter_drop(&d.l, to.refusal->text, outcome);
    if (!is_awaited(&d, to))
        return letter_drop(&d.l, "the report is about no mail that the gateway remembers", outcome);
    letter_trace(&d.l, &e->trace, &e->extensions);
    compose(&d, false);
    if (d.delivered + d.failed == 0)
        return letter_drop(&d.l, "the sender has not asked for this report", outcome);
    d.l.returned_header = d.sent.header;
    if (d.failed > 0)
        letter_return(&d.l, object->content);
    return letter_send(&d.l,
                       &(struct letter_addressee){object->apdu, 0, (const char *)to.internet.p},
                       sink, outcome);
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
    letter_init(&d.l, m, "delivery-status");
    compose(&d, true);
    return letter_forward(&d.l, out);
}
