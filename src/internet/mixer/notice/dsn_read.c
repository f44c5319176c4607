/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a delivery status notification (DSN) from the Internet into an X.400 report (RFC 3464,
 * RFC 2156 5.1.8). The report is built from the envelope that the gateway stored when the message
 * left. This file also finds the X.400 sender whom a DSN or another bounce is for. */
#include "base/limits.h"
#include "base/scan.h"
#include "internet/mime/entity.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/date.h"
#include "internet/mixer/notice/codes.h"
#include "internet/mixer/notice/notice.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/rows.h"
#include "internet/mixer/to_internet/message.h"

/* "failure" is in the samples of RFC 2156, and so in other gateways. */
#define ACTIONS "failed|failure|delivered|relayed|expanded|delayed"
enum action { UNKNOWN = -1, FAILED, FAILURE, DELIVERED, RELAYED, EXPANDED, DELAYED };

/* Three ENVIDs are tried: the one in the DSN, that one with its xtext decoded, and the one that was
 * stored for the Message-ID of the original. */
enum { AS_GIVEN, DECODED, REMEMBERED, ENVIDS };

struct reading {
    const struct mixer *m;
    const struct mixer_notice *notice;
    const char *sender; /* of the original message */
    struct slice envids[ENVIDS];
    const char *envelope; /* of the first recipient that is known */
    struct mixer_findings findings;
    size_t delayed, outdated; /* recipients whose result is not passed on */
    size_t unreportable;      /* recipients whose result only an ordinary message can tell */
};

static int read_envids(struct reading *r)
{
    const struct slice message_id = mime_find_id(r->notice->original, "Message-ID");
    struct buf decoded;

    r->envids[AS_GIVEN] = slice_str(mime_find_raw(r->notice->groups, "Original-Envelope-Id"));
    buf_init(&decoded, LIMIT_ENVELOPE);
    if (smtp_xtext_decode(r->envids[AS_GIVEN], &decoded))
        decoded.len = 0;
    if (mixer_keep(r->m, &decoded, &r->envids[DECODED]))
        return X4_ENOMEM;
    return mixer_find_envid(r->m, message_id, r->sender, &r->envids[REMEMBERED]);
}

/* name is the value of a DSN's field, and may be NULL. */
static int find_name(const struct reading *r, const char *name, struct mixer_sent_recipient *out)
{
    int error = X4_OK;

    for (size_t e = 0; name && e < ENVIDS && !error && out->place_count == 0; e++) {
        if (r->envids[e].len > 0 && r->envids[e].len <= LIMIT_SMTP_LINE)
            error = mixer_find_recipient(r->m, r->envids[e], r->sender, name, out);
    }
    return error;
}

static int find_recipient(const struct reading *r, const struct mime_entity *group,
                          struct mixer_sent_recipient *out)
{
    const int error = find_name(r, mime_find_raw(group, "Original-Recipient"), out);

    return error ? error : find_name(r, mime_find_raw(group, "Final-Recipient"), out);
}

int mixer_dsn_is_known(const struct mixer *m, const struct mixer_notice *notice, bool *known)
{
    struct reading r = {m, notice, notice->mail->envelope->recipients[0].address};
    struct mixer_sent_recipient sent = {.place_count = 0};
    int error = read_envids(&r);

    for (size_t i = 0; i < notice->group_count && i <= LIMIT_SMTP_RECIPIENTS && !error; i++)
        error = find_recipient(&r, &notice->groups[i], &sent);
    *known = sent.place_count > 0;
    return error;
}

int mixer_find_addressee(const struct mixer *m, const struct mixer_notice *notice,
                         const struct or_name **out)
{
    struct reading r = {m, notice, notice->mail->envelope->recipients[0].address};
    int error = notice->group_count ? read_envids(&r) : X4_OK;

    *out = NULL;
    if (!error && r.envids[REMEMBERED].len == 0)
        error = mixer_find_envid(m, mixer_answered_id(notice), r.sender, &r.envids[REMEMBERED]);
    for (size_t e = 0; e < ENVIDS && !error && !*out; e++) {
        if (r.envids[e].len > 0 && r.envids[e].len <= LIMIT_SMTP_LINE)
            error = mixer_find_sender(m, r.envids[e], r.sender, out);
    }
    return error;
}

static int load_envelope(struct reading *r, const char *envelope, bool is_failure)
{
    struct mixer_findings *f = &r->findings;
    struct address_result from;
    bool would_loop;
    int error = mixer_find_envelope(r->m, envelope, &f->subject.apdu);

    r->envelope = envelope;
    if (error || !f->subject.apdu)
        return error;
    /* If the original message entered X.400 unauthenticated, under a user's Internet address, a
     * report would only be routed back to this gateway. The user receives the DSN as an ordinary
     * message instead. */
    error = mixer_address_to_internet(r->m, &f->subject.apdu->message.envelope.originator.address,
                                      ADDRESS_ORIGINATOR, &from);
    would_loop = !error && from.rule == ADDRESS_BY_DDA && scan_is(from.internet, r->sender);
    /* But forwarded mail that has come back has the postmaster's address. Its failure must retrace
     * that path, or the author would never learn of a forwarding loop. */
    if (is_failure && trace_count_conversions(&f->subject.apdu->message.envelope.trace) > 1)
        would_loop = false;
    if (error || would_loop) {
        f->subject.apdu = NULL;
        return error;
    }
    f->outcomes = arena_array(r->m->arena, f->subject.apdu->message.envelope.recipients.count,
                              sizeof(*f->outcomes));
    return f->outcomes ? X4_OK : X4_ENOMEM;
}

static struct mts_outcome failure_of(const struct mime_entity *group)
{
    struct slice status_text = slice_str(mime_find_raw(group, "Status"));
    const char *text = mime_find_text(group, "Diagnostic-Code");
    const char *semicolon = text ? strchr(text, ';') : NULL;
    const bool is_x400 = semicolon && mime_name_in(text, "x400*");
    struct smtp_status status = {5, 0, 0};
    struct mixer_code code;

    if (semicolon)
        text = semicolon + strspn(semicolon, "; ");
    smtp_status_take(&status_text, &status);
    code = mixer_code_of_status(status, text ? text : "");
    if (is_x400 && mixer_code_read(text, &code))
        text = mime_find_text(group, "X400-Supplementary-Info");
    return (struct mts_outcome){
        .reason = code.reason, .diagnostic = code.diagnostic, .supplementary = text};
}

/* "relayed" and "expanded" are reported as a delivery too, because no confirmation will follow,
 * and an X.400 sender who gets no report takes the message for lost. The user type "other" marks
 * such a handover, which a bounce may still follow. */
static struct mts_outcome success_of(const struct reading *r, const struct mime_entity *group,
                                     enum action action)
{
    struct mixer_time t = {.ms = r->findings.time_ms};

    if (!mixer_date_read(slice_str(mime_find_raw(group, "X400-Delivery-Time")), &t) &&
        !mixer_date_read(slice_str(mime_find_raw(group, "Last-Attempt-Date")), &t))
        mixer_date_read(slice_str(mime_find_raw(r->notice->groups, "Arrival-Date")), &t);
    return (struct mts_outcome){
        .delivered = true,
        .delivery_ms = t.ms,
        .type_of_user = action == DELIVERED ? MTS_USER_PUBLIC : MTS_USER_OTHER,
        .supplementary = action == DELIVERED ? NULL : "relayed, no further report",
    };
}

/* An Internet alias for several people gives several results, but an X.400 recipient can have only
 * one. The first failure wins. */
static void add_outcome(struct mixer_findings *f, struct mts_outcome outcome, size_t place)
{
    size_t at = 0;

    outcome.recipient = place;
    while (at < f->count && f->outcomes[at].recipient != place)
        at++;
    if (at == f->count)
        f->outcomes[f->count++] = outcome;
    else if (f->outcomes[at].delivered && !outcome.delivered)
        f->outcomes[at] = outcome;
}

/* An alias can also give its results in several DSNs. Postfix may send a member's failure first,
 * and the "expanded" that follows must not look like a success. A failure after a final result is
 * about another member. An MTA would drop it as a duplicate, so it becomes an ordinary message. */
static int take_result(struct reading *r, struct mts_outcome outcome, size_t place)
{
    const struct ber_list recipients = r->findings.subject.apdu->message.envelope.recipients;
    const bool is_handover = outcome.delivered && outcome.type_of_user == MTS_USER_OTHER;
    const struct mts_recipient *recipient;
    bool is_final, is_settled;
    int error;

    if (place >= recipients.count)
        return X4_OK;
    recipient = BER_ITEM(recipients, struct mts_recipient, place);
    is_final =
        !outcome.delivered || (!is_handover && mts_report_rule(&recipient->indicators)->on_success);
    error = mixer_has_final_result(r->m, r->envelope, place, r->notice->mail, &is_settled);
    if (!error && is_final && !is_settled)
        error = mixer_note_final_result(r->m, r->envelope, place, r->notice->mail);
    if (error)
        return error;
    if (is_settled && is_handover)
        r->outdated++;
    else if (is_settled && !outcome.delivered)
        r->unreportable++;
    else
        add_outcome(&r->findings, outcome, place);
    return X4_OK;
}

/* If the mail server has replaced the recipient, the result may be that of only one member of an
 * alias. The report must then name that member, or the sender would resend to all of them. */
static int name_final_recipient(const struct reading *r, const struct mime_entity *group,
                                struct mts_outcome *outcome)
{
    const char *field = mime_find_raw(group, "Final-Recipient");
    struct slice address = slice_str(field);
    const struct slice type = slice_trim(slice_take_until(&address, ';'), " \t");
    struct mixer_sent_recipient sent = {.place_count = 0};
    struct address_result *mapped;
    const char *text;
    int error;

    if (!slice_eq_nocase(type, SLICE_LIT("rfc822")))
        return X4_OK;
    error = find_name(r, field, &sent);
    if (error || sent.place_count > 0)
        return error;
    text = arena_str(r->m->arena, slice_trim(address, " \t<>"));
    mapped = arena_alloc(r->m->arena, sizeof(*mapped));
    if (!text || !mapped)
        return X4_ENOMEM;
    error = mixer_address_to_x400(r->m, text, ADDRESS_HEADING, mapped);
    if (!error && !mapped->refusal)
        outcome->actual = &mapped->x400;
    return error;
}

static int read_recipient(struct reading *r, const struct mime_entity *group)
{
    const enum action action = mime_find_word(group, "Action", ACTIONS);
    const bool is_relayed = action == RELAYED || action == EXPANDED;
    struct mixer_sent_recipient sent = {.place_count = 0};
    struct mts_outcome outcome;
    int error = find_recipient(r, group, &sent);

    if (!error && sent.place_count > 0 && !r->envelope)
        error = load_envelope(r, sent.envelope, action <= FAILURE);
    if (error)
        return error;
    if (sent.place_count == 0 || !r->findings.subject.apdu ||
        strcmp(sent.envelope, r->envelope) != 0 || action == UNKNOWN ||
        (is_relayed && r->m->settings->relayed_as_ipm)) {
        r->unreportable++;
    } else if (action == DELAYED) {
        r->delayed++;
    } else {
        outcome = action <= FAILURE ? failure_of(group) : success_of(r, group, action);
        error = name_final_recipient(r, group, &outcome);
        /* If only the DSN's human-readable text explains the failure, the DSN is also delivered as
         * an ordinary message. */
        r->unreportable += action <= FAILURE && !mime_find(group, "Diagnostic-Code") &&
                           mime_find_word(group, "Status", "5.0.0") == 0;
        for (size_t i = 0; i < sent.place_count && !error; i++)
            error = take_result(r, outcome, sent.places[i]);
    }
    return error;
}

int mixer_dsn_to_x400(const struct mixer *m, const struct mixer_notice *notice,
                      const struct mixer_apdu_sink *sink, struct smtp_reply *verdict)
{
    struct reading r = {
        .m = m,
        .notice = notice,
        .sender = notice->mail->envelope->recipients[0].address,
        .findings = {.sink = sink,
                     .time_ms = mixer_mail_arrival(m, notice->mail->message).ms,
                     .of_dsn = true},
    };
    int error = read_envids(&r);

    /* Some MTAs leave out the empty line before the first recipient. */
    for (size_t i = 0; i < notice->group_count && !error; i++) {
        if (i > 0 || mime_find(notice->groups, "Action"))
            error = read_recipient(&r, &notice->groups[i]);
    }
    if (!error && r.findings.count > 0)
        error = mixer_report_findings(m, &r.findings);
    if (error || r.unreportable > 0)
        return error;
    if (r.findings.reports > 0)
        *verdict =
            smtp_reply_make(250, "2.0.0", "converted to a report; left out: " NOTICE_LEFT_OUT);
    else if (r.outdated > 0)
        *verdict = smtp_reply_make(250, "2.0.0", "the result has already been reported");
    else if (r.delayed > 0)
        *verdict = smtp_reply_make(250, "2.0.0",
                                   "delay notification discarded: X.400 has no equivalent report");
    else if (r.findings.count > 0)
        *verdict = smtp_reply_make(250, "2.0.0", "the originator did not request this report");
    return X4_OK;
}
