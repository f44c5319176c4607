/* SPDX-License-Identifier: Apache-2.0 */
/* Has an APDU from the MTA converted, sends the mail to the mail server by SMTP, and reports the
 * recipients that fail. It also applies rate-limit, and quarantines what cannot be decoded or
 * converted. P1 can only accept or defer an APDU for all its recipients. So if only some have to
 * wait, this file records who is settled (has a final result), and skips those when the MTA sends
 * the APDU again. */
#include "prog/x400gw/to_internet/to_internet.h"

#include "gateway/core/observations.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/progress.h"
#include "gateway/state/quarantine.h"
#include "internet/mixer/outcome.h"
#include "oraddr/charset.h"
#include "p1/p1_unedited.h"
#include "prog/x400gw/converter/converter.h"
#include "prog/x400gw/converter/frame.h"
#include "prog/x400gw/to_internet/reports.h"
#include "prog/x400gw/to_internet/smtp_connection.h"

#include <stdlib.h>

enum {
    BATCH = 100, /* recipients that every server takes at once, RFC 5321 4.5.3.1.8 */
    GREETING_MS = 20 * SECOND_MS, /* less than an MTA waits for the answer to its bind */
};

const struct state_table rates_table = {"rates", MINUTE_MS};
static const struct outcome_type outcome_type = {sizeof(struct mixer_outcome), pack_outcome,
                                                 unpack_outcome};

/* The state of relaying one APDU to the mail server. */
struct passage {
    const struct gateway *gateway;
    struct settings *settings;
    struct smtp_connection *smtp;
    struct conversion c;
    struct p1_in_result received;
    struct mts_apdu apdu;
    struct ipm_source content;
    struct mixer_object object;
    size_t count; /* number of outcomes; 0 if the APDU could not be decoded far enough */
    struct progress progress;
    struct mixer_outcome *outcomes; /* points to the outcomes in progress */
    /* The last transaction hit the server's recipient limit, but completed some recipients. */
    bool overfull;
    /* The mail server's reason for deferring has been reported to x400d. */
    bool is_deferral_reported;
    bool is_resumed;          /* An earlier attempt has already completed some recipients. */
    char marking[MIXER_TEXT]; /* the security labels that are sent as text */
    struct buf id;
    struct buf originator; /* the originator's rate-limit key, if a limit applies */
};

/* ---- SMTP transactions ----------------------------------------------------------------------- */

static int check_rate(struct passage *p)
{
    const int64_t limit = conf_int(&p->gateway->node, "rate-limit");

    if (limit == 0 || mts_apdu_kind(&p->apdu) != MTS_MESSAGE)
        return X4_OK;
    or_address_key(&p->apdu.message.envelope.originator.address, &p->originator);
    if (!p->progress.since_ms &&
        state_add(p->gateway->state, &rates_table, buf_view(&p->originator), 0) >= limit)
        return why_set(&p->c.why, X4_EBUSY, "the originator has reached rate-limit");
    return X4_OK;
}

/* Says whether a reply means that the server takes no more recipients in this transaction. Old
 * servers use 552 for that (RFC 5321 4.5.3.1.10), which also refuses a full mailbox or a long
 * message. The first recipient is never one too many. */
static bool is_one_too_many(const struct smtp_client *client, size_t i)
{
    const struct smtp_reply *r = smtp_client_result(client, i);

    if (i == 0 || (r->code != 452 && r->code != 552))
        return false;
    if (r->status.subject == 5 && r->status.detail == 3)
        return true;
    return r->status.subject != 2 && r->status.subject != 3 &&
           smtp_client_result(client, 0)->code != r->code;
}

/* Prints the address of the recipient with this index, or the destination of a report. */
static void print_recipient(const struct passage *p, size_t index, struct buf *out)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    const struct mts_recipient *recipients = envelope ? envelope->recipients.items : NULL;
    const struct or_name *name =
        recipients ? &recipients[index].name : &p->apdu.report.envelope.destination;

    or_address_print(&name->address, OR_TEXT_B, out);
}

static enum reply_result classify_reply(const struct smtp_reply *r)
{
    if (smtp_reply_positive(r))
        return REPLY_PASSED;
    if (smtp_reply_permanent(r))
        return REPLY_REFUSED;
    return REPLY_DEFERRED;
}

/* Reports the mail server's reply to x400d, and takes ownership of recipients. A status such as
 * 4.0.0 is omitted, because it is only a placeholder for a missing enhanced status code. */
static void report_reply(struct passage *p, const struct smtp_reply *r, json_t *recipients)
{
    const enum reply_result result = classify_reply(r);
    const struct mts_marking lost = mts_marking_of_apdu(&p->apdu);
    struct buf words;

    buf_init(&words, LIMIT_SMTP_LINE);
    if (result == REPLY_PASSED && *p->marking)
        buf_printf(&words, "its security label was sent only as text: %s; ", p->marking);
    else if (result == REPLY_PASSED && lost.rank)
        buf_printf(&words, "its security label was dropped: %.200s; ", lost.words);
    buf_text(&words, "the mail server says ");
    if (r->status.subject || r->status.detail)
        smtp_reply_write(r, &words);
    else
        buf_printf(&words, "%u %s", r->code, r->text);
    if (result == REPLY_DEFERRED)
        p->is_deferral_reported = true;
    observe_reply(p->gateway,
                  (struct observed_reply){buf_view(&p->id), result, buf_cstr(&words), recipients});
    buf_free(&words);
}

/* Tells x400d what the mail server has said, once for each run of recipients with the same reply. A
 * recipient that was one too many is left out, because it is offered again. */
static void tell_replies(struct passage *p, const struct product *t)
{
    const struct smtp_reply *last = NULL;
    json_t *recipients = NULL;
    struct buf address;

    buf_init(&address, LIMIT_ORADDR_TEXT);
    for (size_t i = 0; i < t->cover_count; i++) {
        const struct smtp_reply *r = smtp_client_result(p->smtp->client, i);

        if (is_one_too_many(p->smtp->client, i))
            continue;
        if (!last || r->code != last->code || strcmp(r->text, last->text) != 0) {
            if (last)
                report_reply(p, last, recipients);
            recipients = json_array();
        }
        last = r;
        buf_reset(&address);
        print_recipient(p, t->covers[i], &address);
        json_array_append_new(recipients, json_string(buf_cstr(&address)));
    }
    if (last)
        report_reply(p, last, recipients);
    buf_free(&address);
}

/* Returns true if the status code (RFC 3463) concerns a recipient's address or mailbox, the message
 * size, or the content. X.1.7 and X.1.8 concern the sender, and Postfix also uses X.1.0 for the
 * sender. */
static bool is_message_specific_failure(const struct smtp_reply *r)
{
    enum { ADDRESSING = 1, MAILBOX = 2, MAIL_SYSTEM = 3, MESSAGE_CONTENT = 6 };
    const struct smtp_status s = r->status;

    if (r->code == 552)
        return true;
    switch (s.subject) {
    case ADDRESSING: return s.detail != 0 && s.detail != 7 && s.detail != 8;
    case MAIL_SYSTEM: return s.detail == 4; /* message too big */
    case MAILBOX:
    case MESSAGE_CONTENT: return true;
    default: return false;
    }
}

/* Returns true if a failure of this message indicates a fault. Reports, receipts, and Internet
 * mail redistributed by a list are excluded, because untrusted senders control their destination or
 * content. Retries of a partly completed message are excluded too. */
static bool counts_for_health(const struct passage *p, const struct product *t)
{
    const struct ber_list *list = &p->apdu.message.envelope.originator.address.ddas;

    if (!*t->envelope.reverse_path || mts_apdu_kind(&p->apdu) != MTS_MESSAGE || p->is_resumed)
        return false;
    return !list->count || !or_dda_is_internet(((const struct or_dda *)list->items)->type);
}

/* Returns X4_EBUSY if some recipients have to wait. */
static int read_replies(struct passage *p, const struct product *t)
{
    static const struct mixer_outcome relayed = {.fate = MIXER_DELIVERABLE,
                                                 .text = "relayed, no further report"};
    const struct smtp_client *client = p->smtp->client;
    const char *queued = NULL;
    struct why refusal = {""};
    int64_t taken = 0, settled = 0;
    int error = X4_OK;

    for (size_t i = 0; i < t->cover_count; i++) {
        const struct smtp_reply *r = smtp_client_result(client, i);
        struct mixer_outcome *outcome = &p->outcomes[t->covers[i]];

        if (!smtp_reply_positive(r) && !is_message_specific_failure(r)) {
            why_set(&refusal, X4_OK, "the mail server says %u %s", r->code, r->text);
            refusal.cause = smtp_reply_permanent(r) ? FAULT_MAIL_REJECTED : FAULT_MAIL_DEFERRED;
        }
        p->overfull |= settled && is_one_too_many(client, i);
        if (smtp_reply_permanent(r) && !is_one_too_many(client, i)) {
            mixer_outcome_of_reply(r, outcome);
        } else if (smtp_reply_positive(r)) {
            *outcome = smtp_client_offers(client, SMTP_DSN) ? *outcome : relayed;
            queued = r->text;
            taken++;
        } else {
            error = why_set(&p->c.why, X4_EBUSY, "the mail server says %u %s", r->code, r->text);
            mixer_outcome_set(outcome, MIXER_PASSED, p->c.why.text);
            continue;
        }
        progress_settle(&p->progress, t->covers[i]);
        settled++;
    }
    if (taken)
        observe_success(p->gateway, FAULT_OUTBOUND);
    else if (*refusal.text && counts_for_health(p, t))
        observe_not_accepted(p->gateway, buf_view(&p->id), &refusal);
    progress_flush(&p->progress);
    if (p->gateway->observations)
        tell_replies(p, t);
    if (taken)
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_TO_INTERNET, EV_SLICE("mts-id", buf_view(&p->id)),
                      EV_STR("message-id", t->id), EV_INT("recipients", taken),
                      EV_INT("size", t->octets.len), EV_STR("reply", queued));
    if (p->originator.len)
        state_add(p->gateway->state, &rates_table, buf_view(&p->originator), settled);
    return error;
}

/* Each transaction gets the full timeout, because timing out just before the 250 reply would cause
 * a duplicate delivery. */
static int transact(struct passage *p, const struct product *t)
{
    const int64_t started_at = clock_ms();
    int error;

    p->smtp->deadline = gateway_deadline(p->gateway);
    p->smtp->stop = &p->gateway->cancel;
    error = smtp_connection_open(p->smtp, p->gateway, p->settings->name, &p->c.why);
    p->smtp->stop = NULL;
    if (error)
        return error;
    error = smtp_connection_send(p->smtp, &t->envelope, t->octets,
                                 conf_int(&p->gateway->node, "timeout") * SECOND_MS, &p->c.why);
    if (!error)
        return read_replies(p, t);
    if (counts_for_health(p, t))
        observe_broken_transfer(p->gateway, started_at, p->c.why.text);
    return error;
}

/* Takes the next recipients that are not settled off the start of rest. */
static struct product next_batch(const struct passage *p, struct product *rest)
{
    struct product batch = *rest;
    size_t count = 0;

    for (; rest->cover_count > 0 && count < BATCH; rest->cover_count--) {
        batch.covers[count] = *rest->covers++;
        batch.envelope.recipients[count] = *rest->envelope.recipients++;
        count += !p->progress.settled[batch.covers[count]];
    }
    batch.cover_count = batch.envelope.recipient_count = count;
    batch.envelope.size = batch.octets.len;
    return batch;
}

/* Recipients that were too many for one transaction follow at once in another. */
static int send_batch(struct passage *p, struct product batch)
{
    for (;;) {
        int error;

        p->overfull = false;
        error = transact(p, &batch);
        if (error != X4_EBUSY || !p->overfull)
            return error;
        batch = next_batch(p, &batch);
    }
}

static int send_all(struct passage *p)
{
    bool some_wait = false;

    LIST_FOR(struct product, rest, &p->c.products, link) {
        for (struct product t; (t = next_batch(p, rest)).cover_count > 0;) {
            const int error = send_batch(p, t);

            if (error && error != X4_EBUSY)
                return error;
            some_wait |= error == X4_EBUSY;
        }
    }
    return some_wait ? X4_EBUSY : X4_OK;
}

/* ---- reports --------------------------------------------------------------------------------- */

static int send_report(void *ctx, const struct mixer_apdu *report)
{
    struct passage *p = ctx;
    const struct run content = {report->content, 0, report->content ? report->content->len : 0};
    struct buf head;
    int error;

    buf_init(&head, FRAME_MAX);
    error = p1_unedited_prefix(report->stored, content.len, &head);
    if (!error && p1_pool_send(p->gateway->pool, buf_view(&head), content,
                               gateway_deadline(p->gateway), &p->c.why))
        error = X4_EBUSY;
    buf_free(&head);
    return error;
}

static void log_outcome(const struct passage *p, size_t index)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    const struct mixer_outcome *o = &p->outcomes[index];
    enum event_number event = EVENT_GATEWAY_DROPPED;
    struct buf text;

    if (o->fate != MIXER_FAILED && o->fate != MIXER_DROPPED)
        return;
    if (o->fate == MIXER_FAILED && envelope)
        event = EVENT_GATEWAY_RETURNED;
    else if (o->fate == MIXER_FAILED && report_is_bounce(&p->apdu.report))
        event = EVENT_GATEWAY_BOUNCE_DROPPED;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    print_recipient(p, index, &text);
    GATEWAY_EVENT(p->gateway, event, EV_SLICE("mts-id", buf_view(&p->id)),
                  EV_SLICE("recipient", buf_view(&text)),
                  EV_STR("detail", *o->text ? o->text : mts_diagnostic_text(o->diagnostic)));
    buf_free(&text);
}

static int report(struct passage *p)
{
    const struct mixer m = {p->settings->derived, NULL, &p->c.arena, clock_wall_ms()};
    const int error =
        mixer_report(&m, &p->object, p->outcomes, &(struct mixer_apdu_sink){send_report, p});

    if (error)
        return why_set(&p->c.why, error, "cannot send the report: %s",
                       error == X4_EBUSY ? p->c.why.text : x4_strerror(error));
    for (size_t i = 0; i < p->count; i++)
        log_outcome(p, i);
    return X4_OK;
}

/* Fails all recipients of a message or probe that have no result yet. Each keeps the text that it
 * has; the others get that of c.why. */
static void fail_rest(struct passage *p, enum mts_reason reason, enum mts_diagnostic diagnostic)
{
    const struct mts_recipient *recipients = mts_apdu_envelope(&p->apdu)->recipients.items;

    for (size_t i = 0; i < p->count; i++) {
        const struct mixer_outcome was = p->outcomes[i];

        if (p->progress.settled[i] || !mts_responsible(&recipients[i]) ||
            (was.fate != MIXER_NOT_OURS && was.fate != MIXER_PASSED))
            continue;
        mixer_outcome_fail(&p->outcomes[i], (int)reason, diagnostic, "%s",
                           *was.text ? was.text : p->c.why.text);
        progress_settle(&p->progress, i);
    }
    progress_flush(&p->progress);
}

static int return_message(struct passage *p, enum mts_reason reason, enum mts_diagnostic diagnostic)
{
    fail_rest(p, reason, diagnostic);
    p->object.content = NULL;
    return report(p);
}

/* ---- when only some recipients have to wait -------------------------------------------------- */

/* Reports the settled recipients now, and marks them so that a repetition does not report them
 * again. */
static void report_so_far(struct passage *p)
{
    if (report(p))
        return;
    for (size_t i = 0; i < p->count; i++) {
        struct mixer_outcome *o = &p->outcomes[i];

        if (o->fate != MIXER_NOT_OURS && o->fate != MIXER_PASSED) {
            *o = (struct mixer_outcome){.fate = MIXER_PASSED};
            progress_settle(&p->progress, i);
        }
    }
    progress_flush(&p->progress);
}

static int defer(struct passage *p, int cause)
{
    if (!p->progress.since_ms || !mts_apdu_envelope(&p->apdu))
        return cause;
    if (progress_is_last_chance(&p->progress, mts_apdu_envelope(&p->apdu))) {
        fail_rest(p, MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED);
        return report(p);
    }
    report_so_far(p);
    return cause;
}

/* ---- an APDU --------------------------------------------------------------------------------- */

/* If no report can be made, the copy in the quarantine is the only one, so the APDU is acknowledged
 * only if that copy exists. */
static int quarantine_apdu(struct passage *p, struct slice head, enum mts_reason reason,
                           enum mts_diagnostic diagnostic)
{
    struct buf prefix;
    bool kept;

    buf_init(&prefix, FRAME_MAX);
    if (p->received.stored.p &&
        p1_unedited_prefix(p->received.stored, p->content.len, &prefix) == X4_OK)
        head = buf_view(&prefix);
    kept = quarantine(p->gateway, &(struct quarantine_copy){&p->c.digest, ".p1", head, p->c.input},
                      p->c.why.text);
    buf_free(&prefix);
    if (p->count && mts_apdu_envelope(&p->apdu))
        return return_message(p, reason, diagnostic);
    return kept ? X4_OK : X4_EFULL;
}

/* After an error, p->count is set if enough could be read for a report. */
static int decode(struct passage *p, struct p1_in *in)
{
    struct arena *arena = &p->c.arena;
    int error = p1_in_finish(in, &p->received);

    if (error)
        return error;
    error = mts_apdu_decode(p->received.stored, arena, &p->apdu, NULL);
    if (error && mts_salvage(p->received.stored, arena, &p->apdu) != MTS_SALVAGED_ENOUGH)
        return error;
    mts_identifier_print(mts_apdu_identifier(&p->apdu), &p->id);
    p->count = mixer_outcome_count(&p->apdu);
    return error;
}

/* A recipient with a final outcome keeps it, even if the current settings or time would produce a
 * different one. */
static int convert(struct passage *p)
{
    struct mixer_outcome *outcomes = calloc(p->count, sizeof(*outcomes));
    int error;

    if (!outcomes)
        return why_no_memory(&p->c.why);
    error = convert_object(&p->c, &p->object, outcomes);
    for (size_t i = 0; !error && i < p->count; i++) {
        if (outcomes[i].fate == MIXER_PASSED && *outcomes[i].text) {
            memcpy(p->marking, outcomes[i].text, sizeof(p->marking));
            *outcomes[i].text = '\0'; /* From now on, text holds the reason for a deferral. */
        }
        if (!p->progress.settled[i])
            p->outcomes[i] = outcomes[i];
    }
    free(outcomes);
    return error;
}

/* The gateway's record of a message may have expired, or may have been lost in a restore. If x400d
 * cannot be asked, the report is deferred. */
static int convert_forgotten_report(struct passage *p)
{
    const struct mixer_outcome *o = &p->outcomes[0];
    int error;

    if (mts_apdu_kind(&p->apdu) != MTS_REPORT || o->fate != MIXER_FAILED ||
        o->diagnostic != MIXER_UNKNOWN_SUBJECT)
        return X4_OK;
    error = report_confirm_subject(p->gateway, p->settings->connector, &p->apdu.report,
                                   &p->object.is_subject_confirmed, &p->c.why);
    return error || !p->object.is_subject_confirmed ? error : convert(p);
}

/* fault is the error of decoding the APDU, if there was one. */
static int pass_decoded(struct passage *p, struct p1_in *in, int fault)
{
    const bool too_long = p->received.content_len > gateway_max_size(p->gateway);
    int error;

    p->content = spool_source(p->c.input);
    p->object =
        (struct mixer_object){&p->apdu, p->received.has_content && !too_long ? &p->content : NULL};
    if (fault) {
        why_set(&p->c.why, fault, "an APDU cannot be decoded: %s", x4_strerror(fault));
        return quarantine_apdu(p, p1_in_head(in), MTS_UNABLE_TO_TRANSFER, MTS_PROTOCOL_VIOLATION);
    }
    if (too_long && p->received.kind == MTS_MESSAGE) {
        why_set(&p->c.why, X4_ELIMIT, "the gateway takes at most %llu KiB",
                (unsigned long long)gateway_max_size(p->gateway) / 1024);
        return return_message(p, MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG);
    }
    error = check_rate(p);
    if (!error)
        error = convert(p);
    if (!error)
        error = convert_forgotten_report(p);
    if (error == X4_EUNSUPP)
        return quarantine_apdu(p, p1_in_head(in), MTS_CONVERSION_NOT_PERFORMED,
                               MTS_CONVERSION_IMPRACTICAL);
    if (!error)
        error = send_all(p);
    return error ? defer(p, error) : report(p);
}

static int pass(struct passage *p, struct p1_in *in)
{
    const int fault = decode(p, in);
    int error = digest_make(p1_in_head(in), p->c.input, &p->c.digest, &p->c.why);

    if (error || fault == X4_ENOMEM)
        return error ? error : why_no_memory(&p->c.why);
    p->progress = (struct progress){p->gateway, &outcome_type, p->c.digest, p->count};
    error = progress_begin(&p->progress, buf_view(&p->id), &p->c.arena, &p->c.why);
    p->outcomes = p->progress.outcomes;
    p->is_resumed = p->progress.since_ms != 0;
    if (!error)
        error = pass_decoded(p, in, fault);
    progress_end(&p->progress);
    return error;
}

/* ---- what gateway/ calls; the session of an association is its SMTP connection --------------- */

static int on_bind(const struct gateway *g, void *session, struct why *why)
{
    struct smtp_connection *smtp = session;
    struct settings *settings = in_force_get(g, why);
    int error;

    smtp->deadline = clock_ms() + GREETING_MS;
    smtp->stop = &g->stop;
    error = settings ? smtp_connection_open(smtp, g, settings->name, why) : X4_ECONFIG;
    if (settings && smtp->is_slow_to_greet) /* The transaction can wait for the greeting. */
        error = X4_OK;
    smtp->stop = NULL;
    settings_unref(&settings);
    return error;
}

/* An open connection occupies a process of the mail server. */
static void on_idle(void *session)
{
    smtp_connection_close(session);
}

static int on_apdu(const struct gateway *g, void *session, struct p1_in *apdu,
                   struct spool *content)
{
    struct passage p = {.gateway = g, .smtp = session};
    int error;

    conversion_init(&p.c, g, content);
    buf_init(&p.id, LIMIT_EVENT_TEXT);
    buf_init(&p.originator, LIMIT_ORADDR_TEXT);
    p.settings = in_force_get(g, &p.c.why);
    error = p.settings ? pass(&p, apdu) : X4_ENET;
    if (error)
        GATEWAY_EVENT(g, EVENT_GATEWAY_DEFERRED, EV_SLICE("mts-id", slice_make(p.id.p, p.id.len)),
                      EV_STR("detail", p.c.why.text));
    if (error && !p.is_deferral_reported)
        observe_reply(
            g, (struct observed_reply){slice_make(p.id.p, p.id.len), REPLY_DEFERRED, p.c.why.text});
    if (error == X4_EFULL)
        observe_failure(g, FAULT_OUTBOUND, p.c.why.text);
    settings_unref(&p.settings);
    buf_free(&p.originator);
    buf_free(&p.id);
    conversion_free(&p.c);
    return error;
}

const struct p1_receiver to_internet_receiver = {sizeof(struct smtp_connection), on_bind, on_apdu,
                                                 on_idle};
