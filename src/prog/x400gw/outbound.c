/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/outbound.h"

#include "p1/p1_whole.h"
#include "prog/x400gw/frame.h"
#include "prog/x400gw/in_force.h"
#include "prog/x400gw/p1_pool.h"
#include "prog/x400gw/quarantine.h"
#include "prog/x400gw/state.h"

#include <pthread.h>

enum { BATCH = 100 }; /* recipients that every server takes at once, RFC 5321 4.5.3.1.8 */

struct passage {
    struct list link; /* in under_way */
    const struct gateway *gateway;
    struct settings *settings;
    struct mailer *mailer;
    struct conversion c;
    struct p1_in_result received;
    struct mts_apdu apdu;
    struct ipm_source content;
    struct mixer_object object;
    struct mixer_outcome *outcomes;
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
    if (state_add(p->gateway->state, STATE_RATES, buf_view(&p->originator), 0) >= limit)
        return why_set(&p->c.why, X4_EBUSY, "its originator has reached rate-limit");
    return X4_OK;
}

static int read_replies(struct passage *p, const struct product *t)
{
    static const struct mixer_outcome relayed = {.fate = MIXER_DELIVERABLE,
                                                 .text = "relayed, no further report"};
    const struct smtp_client *client = p->mailer->client;
    const char *queued = NULL;
    int64_t taken = 0;

    for (size_t i = 0; i < t->cover_count; i++) {
        const struct smtp_reply *r = smtp_client_result(client, i);

        if (smtp_reply_permanent(r)) {
            mixer_outcome_of_reply(r, &p->outcomes[t->covers[i]]);
            continue;
        }
        if (!smtp_reply_positive(r))
            return why_set(&p->c.why, X4_EBUSY, "the mail server says %u %s", r->code, r->text);
        if (!smtp_client_offers(client, SMTP_DSN))
            p->outcomes[t->covers[i]] = relayed;
        queued = r->text;
        taken++;
    }
    if (taken)
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_TO_INTERNET, EV_SLICE("mts-id", buf_view(&p->id)),
                      EV_STR("message-id", t->id), EV_INT("recipients", taken),
                      EV_INT("size", t->octets.len), EV_STR("reply", queued));
    if (p->originator.len)
        state_add(p->gateway->state, STATE_RATES, buf_view(&p->originator),
                  (int64_t)t->cover_count);
    return X4_OK;
}

static bool recall_done(struct passage *p, const struct product *t, struct slice key)
{
    struct cursor in = cursor_make(SLICE_NONE);

    if (state_get(p->gateway->state, STATE_DONE, key, &p->c.arena, &in.in))
        return false;
    for (size_t i = 0; i < t->cover_count; i++)
        p->outcomes[t->covers[i]] = frame_take_outcome(&in);
    GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_REPEATED, EV_SLICE("mts-id", buf_view(&p->id)),
                  EV_STR("detail", "it is not given to the mail server again"));
    return true;
}

/* If this fails, to acknowledge the APDU is still the best way to prevent a second copy. */
static void note_done(struct passage *p, const struct product *t, struct slice key)
{
    struct buf row;

    buf_init(&row, FRAME_MAX);
    for (size_t i = 0; i < t->cover_count; i++)
        frame_put_outcome(&row, &p->outcomes[t->covers[i]]);
    if (!row.error)
        state_put(p->gateway->state, STATE_DONE, key, buf_view(&row));
    buf_free(&row);
}

static int send_anew(struct passage *p, const struct product *t, struct slice key)
{
    int error = mailer_open(p->mailer, p->gateway, p->settings->mixer->domain, &p->c.why);

    if (!error)
        error = mailer_send(p->mailer, &t->envelope, t->octets, &p->c.why);
    if (!error)
        error = read_replies(p, t);
    if (!error)
        note_done(p, t, key);
    return error;
}

/* A transaction is known by its recipients. Its number would not do: after a change of the settings
 * that may be another's, which would be lost. */
static int send_once(struct passage *p, const struct product *t)
{
    struct buf key;
    int error = X4_OK;

    buf_init(&key, FRAME_MAX);
    buf_slice(&key, digest_view(&p->c.digest));
    for (size_t i = 0; i < t->cover_count; i++)
        buf_be32(&key, (uint32_t)t->covers[i]);
    if (key.error)
        error = why_no_memory(&p->c.why);
    else if (!recall_done(p, t, buf_view(&key)))
        error = send_anew(p, t, buf_view(&key));
    buf_free(&key);
    return error;
}

static struct product batch_of(struct product t, size_t first)
{
    t.covers += first;
    t.cover_count = t.cover_count - first < BATCH ? t.cover_count - first : BATCH;
    t.envelope.recipients += first;
    t.envelope.recipient_count = t.cover_count;
    t.envelope.size = t.octets.len;
    return t;
}

static int send_all(struct passage *p)
{
    int error = X4_OK;

    enter(p);
    LIST_EACH(it, &p->c.products)
    {
        const struct product *t = LIST_ITEM(it, struct product, link);

        for (size_t first = 0; !error && first < t->cover_count; first += BATCH) {
            const struct product batch = batch_of(*t, first);

            error = send_once(p, &batch);
        }
    }
    leave(p);
    return error;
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
    if (!error &&
        p1_pool_send(p->gateway->pool, buf_view(&head), content, p->mailer->deadline, &p->c.why))
        error = X4_EBUSY;
    buf_free(&head);
    return error;
}

static void tell_outcome(const struct passage *p, size_t index)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    const struct mts_recipient *recipients = envelope ? envelope->recipients.items : NULL;
    const struct or_name *name =
        recipients ? &recipients[index].name : &p->apdu.report.envelope.destination;
    const struct mixer_outcome *o = &p->outcomes[index];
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
    const struct mixer m = {p->settings->mixer, NULL, &p->c.arena, wall_ms()};
    const int error =
        mixer_report(&m, &p->object, p->outcomes, &(struct mixer_apdu_sink){send_report, p});

    if (error)
        return why_set(&p->c.why, error, "its report cannot be sent: %s",
                       error == X4_EBUSY ? p->c.why.text : x4_strerror(error));
    for (size_t i = 0; i < mixer_outcome_count(&p->apdu); i++)
        tell_outcome(p, i);
    return X4_OK;
}

/* A message or probe, for all recipients, with the text of c.why. */
static int give_back(struct passage *p, enum mts_reason reason, enum mts_diagnostic diagnostic)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    const struct mts_recipient *recipients = envelope->recipients.items;
    struct mixer_outcome outcome = {.reason = (int)reason, .diagnostic = diagnostic};

    snprintf(outcome.text, sizeof(outcome.text), "%.*s", MIXER_TEXT - 1, p->c.why.text);
    for (size_t i = 0; i < envelope->recipients.count; i++) {
        outcome.fate = mts_responsible(&recipients[i]) ? MIXER_FAILED : MIXER_NOT_OURS;
        p->outcomes[i] = outcome;
    }
    p->object.content = NULL;
    return report(p);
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
    if (p->outcomes && mts_apdu_envelope(&p->apdu))
        return give_back(p, reason, diagnostic);
    return kept ? X4_OK : X4_EFULL;
}

/* After an error, p->outcomes is set if enough could be read for a report. */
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
    p->outcomes = arena_array(arena, mixer_outcome_count(&p->apdu), sizeof(*p->outcomes));
    return p->outcomes ? error : X4_ENOMEM;
}

static int pass(struct passage *p, struct p1_in *in)
{
    const int fault = decode(p, in);
    const bool too_long = p->received.content_len > gateway_max_size(p->gateway);
    int error = digest_make(p1_in_head(in), p->c.input, &p->c.digest, &p->c.why);

    if (error || fault == X4_ENOMEM)
        return error ? error : why_no_memory(&p->c.why);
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
        error = convert_object(&p->c, &p->object, p->outcomes);
    if (error == X4_EUNSUPP)
        return give_up(p, p1_in_head(in), MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL);
    if (!error)
        error = send_all(p);
    return error ? error : report(p);
}

int outbound_pass(const struct gateway *g, struct p1_in *apdu, struct spool *content,
                  struct mailer *mailer)
{
    struct passage p = {.gateway = g, .mailer = mailer};
    int error;

    mailer->deadline = gateway_deadline(g);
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
