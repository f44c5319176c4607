/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/to_internet/to_internet.h"

#include "base/units.h"
#include "clock/clock.h"
#include "gateway/in_force.h"
#include "gateway/p1_pool.h"
#include "gateway/progress.h"
#include "gateway/quarantine.h"
#include "gateway/state.h"
#include "mixer/result.h"
#include "p1/p1_whole.h"
#include "prog/x400gw/converter/frame.h"

#include <pthread.h>
#include <stdlib.h>

enum {
    BATCH = 100, /* recipients that every server takes at once, RFC 5321 4.5.3.1.8 */
    LAST_CHANCE_MS = 300 * SECOND_MS, /* more than lies between two transfers by default */
};

struct passage {
    struct list link; /* in under_way */
    const struct gateway *gateway;
    struct settings *settings;
    struct smtp_connection *smtp_connection;
    struct conversion c;
    struct p1_in_result received;
    struct mts_apdu apdu;
    struct ipm_source content;
    struct mixer_object object;
    size_t count; /* of outcomes; 0: too little could be decoded */
    struct progress progress;
    bool forgetful; /* some of it is not on the disk */
    bool overfull;  /* the last transaction had too many recipients, and some are settled */
    struct buf id;
    struct buf originator; /* its key, if its rate is limited */
};

/* ---- one at a time --------------------------------------------------------------------------- */

/* An MTA that has lost its association repeats the APDU, perhaps while we are still giving the
 * first copy to the mail server. The second one waits, and then finds what is done. */
static struct list under_way = {&under_way, &under_way};
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t ended = PTHREAD_COND_INITIALIZER;

static bool is_under_way(const struct digest *digest)
{
    LIST_EACH(it, &under_way)
    {
        if (memcmp(&LIST_ITEM(it, struct passage, link)->c.digest, digest, sizeof(*digest)) == 0)
            return true;
    }
    return false;
}

static void enter(struct passage *p)
{
    pthread_mutex_lock(&lock);
    if (is_under_way(&p->c.digest))
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_REPEATED, EV_SLICE("mts-id", buf_view(&p->id)),
                      EV_STR("detail", "the first copy is still being passed on"));
    while (is_under_way(&p->c.digest))
        pthread_cond_wait(&ended, &lock);
    list_push_back(&under_way, &p->link);
    pthread_mutex_unlock(&lock);
}

static void leave(struct passage *p)
{
    pthread_mutex_lock(&lock);
    list_remove(&p->link);
    pthread_cond_broadcast(&ended);
    pthread_mutex_unlock(&lock);
}

/* ---- SMTP transactions ----------------------------------------------------------------------- */

static int check_rate(struct passage *p)
{
    const int64_t limit = conf_int(&p->gateway->node.keys, "rate-limit");

    if (limit == 0 || mts_apdu_kind(&p->apdu) != MTS_MESSAGE)
        return X4_OK;
    or_address_key(&p->apdu.message.envelope.originator.address, &p->originator);
    if (!p->progress.since_ms &&
        state_add(p->gateway->state, STATE_RATES, buf_view(&p->originator), 0) >= limit)
        return why_set(&p->c.why, X4_EBUSY, "its originator has reached rate-limit");
    return X4_OK;
}

/* The server takes no more recipients in this transaction. Old ones say so with 552 (RFC 5321
 * 4.5.3.1.10), which also refuses a full mailbox or a long message, and never means it of the
 * first. */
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

/* X4_EBUSY: some have to wait. */
static int read_replies(struct passage *p, const struct product *t)
{
    static const struct mixer_outcome relayed = {.fate = MIXER_DELIVERABLE,
                                                 .text = "relayed, no further report"};
    const struct smtp_client *client = p->smtp_connection->client;
    const char *queued = NULL;
    int64_t taken = 0, settled = 0;
    int error = X4_OK;

    for (size_t i = 0; i < t->cover_count; i++) {
        const struct smtp_reply *r = smtp_client_result(client, i);
        struct mixer_outcome *outcome = &p->progress.outcomes[t->covers[i]];

        p->overfull |= settled && is_one_too_many(client, i);
        if (smtp_reply_permanent(r) && !is_one_too_many(client, i)) {
            mixer_outcome_of_reply(r, outcome);
        } else if (smtp_reply_positive(r)) {
            *outcome = smtp_client_offers(client, SMTP_DSN) ? *outcome : relayed;
            queued = r->text;
            taken++;
        } else {
            error = why_set(&p->c.why, X4_EBUSY, "the mail server says %u %s", r->code, r->text);
            mixer_settle(outcome, MIXER_PASSED, p->c.why.text);
            continue;
        }
        progress_settle(&p->progress, t->covers[i]);
        settled++;
    }
    p->forgetful |= progress_flush(&p->progress) != X4_OK;
    if (taken)
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_TO_INTERNET, EV_SLICE("mts-id", buf_view(&p->id)),
                      EV_STR("message-id", t->id), EV_INT("recipients", taken),
                      EV_INT("size", t->octets.len), EV_STR("reply", queued));
    if (p->originator.len)
        state_add(p->gateway->state, STATE_RATES, buf_view(&p->originator), settled);
    return error;
}

/* Each has the whole timeout: to give up just before the reply 250 would double the mail. */
static int transact(struct passage *p, const struct product *t)
{
    int error;

    p->smtp_connection->deadline = gateway_deadline(p->gateway);
    error =
        smtp_connection_open(p->smtp_connection, p->gateway, p->settings->mixer->domain, &p->c.why);
    if (!error)
        error = smtp_connection_send(p->smtp_connection, &t->envelope, t->octets, &p->c.why);
    return error ? error : read_replies(p, t);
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

/* Those for whom there was no room follow at once. */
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

    LIST_EACH(it, &p->c.products)
    {
        struct product *rest = LIST_ITEM(it, struct product, link);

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
    error = p1_whole_prefix(report->stored, content.len, &head);
    if (!error && p1_pool_send(p->gateway->pool, buf_view(&head), content,
                               gateway_deadline(p->gateway), &p->c.why))
        error = X4_EBUSY;
    buf_free(&head);
    return error;
}

static void log_outcome(const struct passage *p, size_t index)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    const struct mts_recipient *recipients = envelope ? envelope->recipients.items : NULL;
    const struct or_name *name =
        recipients ? &recipients[index].name : &p->apdu.report.envelope.destination;
    const struct mixer_outcome *o = &p->progress.outcomes[index];
    struct buf text;

    if (o->fate != MIXER_FAILED && o->fate != MIXER_DROPPED)
        return;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(&name->address, OR_TEXT_B, &text);
    GATEWAY_EVENT(p->gateway,
                  o->fate == MIXER_FAILED && envelope ? EVENT_GATEWAY_RETURNED
                                                      : EVENT_GATEWAY_DROPPED,
                  EV_SLICE("mts-id", buf_view(&p->id)), EV_SLICE("recipient", buf_view(&text)),
                  EV_STR("detail", *o->text ? o->text : mts_diagnostic_text(o->diagnostic)));
    buf_free(&text);
}

static int report(struct passage *p)
{
    const struct mixer m = {p->settings->mixer, NULL, &p->c.arena, clock_wall_ms()};
    const int error = mixer_report(&m, &p->object, p->progress.outcomes,
                                   &(struct mixer_apdu_sink){send_report, p});

    if (error)
        return why_set(&p->c.why, error, "its report cannot be sent: %s",
                       error == X4_EBUSY ? p->c.why.text : x4_strerror(error));
    for (size_t i = 0; i < p->count; i++)
        log_outcome(p, i);
    return X4_OK;
}

/* Of a message or probe, all recipients that have no result yet; the text is their own, or c.why.
 */
static void fail_rest(struct passage *p, enum mts_reason reason, enum mts_diagnostic diagnostic)
{
    const struct mts_recipient *recipients = mts_apdu_envelope(&p->apdu)->recipients.items;

    for (size_t i = 0; i < p->count; i++) {
        const struct mixer_outcome was = p->progress.outcomes[i];

        if (p->progress.settled[i] || !mts_responsible(&recipients[i]) ||
            (was.fate != MIXER_NOT_OURS && was.fate != MIXER_PASSED))
            continue;
        mixer_fail(&p->progress.outcomes[i], (int)reason, diagnostic, "%s",
                   *was.text ? was.text : p->c.why.text);
        progress_settle(&p->progress, i);
    }
    progress_flush(&p->progress);
}

static int give_back(struct passage *p, enum mts_reason reason, enum mts_diagnostic diagnostic)
{
    fail_rest(p, reason, diagnostic);
    p->object.content = NULL;
    return report(p);
}

/* ---- when only some recipients have to wait -------------------------------------------------- */

/* An MTA that gives a message up reports failure for all its recipients, so we do it before, for
 * the right ones. And without a record, each repetition would go to all again. */
static bool is_last_chance(const struct passage *p)
{
    const int64_t now = clock_wall_ms();
    const int64_t latest = mts_latest_delivery_time(mts_apdu_envelope(&p->apdu), now);

    return p->forgetful || (latest != MTS_NO_TIME && latest - now < LAST_CHANCE_MS) ||
           now - p->progress.since_ms >=
               conf_int(&p->gateway->node.keys, "partial-timeout") * SECOND_MS;
}

/* The report on the others does not wait, and is not made again. */
static void report_so_far(struct passage *p)
{
    if (report(p))
        return;
    for (size_t i = 0; i < p->count; i++) {
        struct mixer_outcome *o = &p->progress.outcomes[i];

        if (o->fate != MIXER_NOT_OURS && o->fate != MIXER_PASSED) {
            *o = (struct mixer_outcome){.fate = MIXER_PASSED};
            progress_settle(&p->progress, i);
        }
    }
    progress_flush(&p->progress);
}

static int put_off(struct passage *p, int cause)
{
    if (!p->progress.since_ms || !mts_apdu_envelope(&p->apdu))
        return cause;
    if (is_last_chance(p)) {
        fail_rest(p, MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED);
        return report(p);
    }
    report_so_far(p);
    return cause;
}

/* ---- an APDU --------------------------------------------------------------------------------- */

/* Where nobody can be told, the copy in the quarantine is the only one. */
static int give_up(struct passage *p, struct slice head, enum mts_reason reason,
                   enum mts_diagnostic diagnostic)
{
    struct buf prefix;
    bool kept;

    buf_init(&prefix, FRAME_MAX);
    if (p->received.stored.p &&
        p1_whole_prefix(p->received.stored, p->content.len, &prefix) == X4_OK)
        head = buf_view(&prefix);
    kept = quarantine(&p->c, head, ".p1");
    buf_free(&prefix);
    if (p->count && mts_apdu_envelope(&p->apdu))
        return give_back(p, reason, diagnostic);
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

/* What is settled stays so, whatever the settings or the clock say by now. */
static int convert(struct passage *p)
{
    struct mixer_outcome *outcomes = calloc(p->count, sizeof(*outcomes));
    int error;

    if (!outcomes)
        return why_no_memory(&p->c.why);
    error = convert_object(&p->c, &p->object, outcomes);
    for (size_t i = 0; !error && i < p->count; i++) {
        if (!p->progress.settled[i])
            p->progress.outcomes[i] = outcomes[i];
    }
    free(outcomes);
    return error;
}

static int pass_alone(struct passage *p, struct p1_in *in, int fault)
{
    const bool too_long = p->received.content_len > gateway_max_size(p->gateway);
    int error = p->count ? progress_recall(&p->progress, &p->c, p->count) : X4_OK;

    if (error)
        return error;
    if (p->progress.since_ms)
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_REPEATED, EV_SLICE("mts-id", buf_view(&p->id)),
                      EV_STR("detail", "nobody gets it a second time"));
    p->content = spool_source(p->c.input);
    p->object =
        (struct mixer_object){&p->apdu, p->received.has_content && !too_long ? &p->content : NULL};
    if (fault) {
        why_set(&p->c.why, fault, "an APDU cannot be decoded: %s", x4_strerror(fault));
        return give_up(p, p1_in_head(in), MTS_UNABLE_TO_TRANSFER, MTS_PROTOCOL_VIOLATION);
    }
    if (too_long && p->received.kind == MTS_MESSAGE) {
        why_set(&p->c.why, X4_ELIMIT, "the gateway takes at most %llu KiB",
                (unsigned long long)gateway_max_size(p->gateway) / 1024);
        return give_back(p, MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG);
    }
    error = check_rate(p);
    if (!error)
        error = convert(p);
    if (error == X4_EUNSUPP)
        return give_up(p, p1_in_head(in), MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL);
    if (!error)
        error = send_all(p);
    return error ? put_off(p, error) : report(p);
}

static int pass(struct passage *p, struct p1_in *in)
{
    const int fault = decode(p, in);
    int error = digest_make(p1_in_head(in), p->c.input, &p->c.digest, &p->c.why);

    if (error || fault == X4_ENOMEM)
        return error ? error : why_no_memory(&p->c.why);
    enter(p);
    error = pass_alone(p, in, fault);
    leave(p);
    return error;
}

int to_internet_pass(const struct gateway *g, struct p1_in *apdu, struct spool *content,
                     struct smtp_connection *smtp_connection)
{
    struct passage p = {.gateway = g, .smtp_connection = smtp_connection};
    int error;

    conversion_init(&p.c, g, content);
    buf_init(&p.id, LIMIT_EVENT_TEXT);
    buf_init(&p.originator, LIMIT_ORADDR_TEXT);
    p.settings = in_force_get(g, &p.c.why);
    error = p.settings ? pass(&p, apdu) : X4_ENET;
    if (error)
        GATEWAY_EVENT(g, EVENT_GATEWAY_DEFERRED, EV_SLICE("mts-id", slice_make(p.id.p, p.id.len)),
                      EV_STR("detail", p.c.why.text));
    settings_unref(&p.settings);
    buf_free(&p.originator);
    buf_free(&p.id);
    conversion_free(&p.c);
    return error;
}
