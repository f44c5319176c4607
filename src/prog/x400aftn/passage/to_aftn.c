/* SPDX-License-Identifier: Apache-2.0 */
/* Receives an APDU from the MTA, and acknowledges it once the centre has accepted all resulting
 * messages and the reports are in the journal. If the channel takes responsibility for the message
 * (channel/in_flight.c), the APDU is acknowledged earlier, and passage_note_sent() queues its
 * reports.
 *
 * The result of the conversion is stored under the APDU's digest as a plan: a row of "plans", with
 * the messages and reports in "parts". If the MTA resends the APDU, the plan resumes after the last
 * message that the centre accepted. If the channel has given up on a message, the reports are
 * regenerated. */
#include "prog/x400aftn/passage/conversion.h"

#include "gateway/core/observations.h"
#include "gateway/state/pack.h"
#include "gateway/state/quarantine.h"
#include "ipm/open/distress.h"
#include "p1/p1_unedited.h"
#include "prog/x400aftn/passage/outcome.h"

#include <assert.h>

enum {
    CONTENT_MAX = 256 * KIB, /* A longer text would not fit into 99 parts. */
    QUEUED_MAX = 1000,       /* New APDUs are deferred while this many are queued for the MTA. */
    /* The MTA diverts a distress message that is unconfirmed for 5 s, if it has an alternate. */
    COLLECTION_MS = 6 * SECOND_MS,
};

struct passage {
    const struct gateway *gateway;
    const struct station *station;
    struct p1_in *in;
    struct spool *content;
    struct p1_in_result received;
    struct mts_apdu apdu;
    int decode_error;
    struct slice beginning; /* the content, up to CONTENT_MAX octets */
    enum channel_traffic traffic;
    struct digest digest;
    struct conversion conversion;
    struct journal_entry entry; /* the fields that all of the APDU's journal entries share */
    struct journal_entry part;  /* the most recently numbered entry */
    struct arena part_arena;
    struct plan plan;
    bool has_turn, is_sent, is_in_flight;
    struct slice rejected; /* the addressees of the messages that the channel has given up on */
    /* Data that the first attempt was missing. That attempt is rolled back, and the data is fetched
     * for a second attempt after releasing the turn to send. */
    enum { LACKS_NOTHING, LACKS_SUBJECT, LACKS_NEWEST_SETTINGS } lacks;
    bool is_second_try;
    struct arena arena;
    struct why why;
};

/* ---- making the plan ------------------------------------------------------------------------- */

static struct slice read_content(struct passage *p, size_t max)
{
    const struct ipm_source source = spool_source(p->content);
    uint8_t *octets = arena_alloc(&p->arena, source.len < max ? (size_t)source.len : max);

    return octets ? run_take(&(struct run){&source, 0, source.len}, octets, max) : SLICE_NONE;
}

static int decode(struct passage *p)
{
    const int error = p1_in_finish(p->in, &p->received);

    return error ? error : mts_apdu_decode(p->received.stored, &p->arena, &p->apdu, NULL);
}

static int convert(struct passage *p, int64_t serial)
{
    const struct mtcu_arrival arrival = {p->entry.time_ms,
                                         arena_printf(&p->arena, "J%lld", (long long)serial)};
    struct conversion *c = &p->conversion;
    int error = arrival.label ? p->decode_error : X4_ENOMEM;

    if (!error && p->received.kind == MTS_MESSAGE && p->content->len == p->received.content_len &&
        p->content->len <= CONTENT_MAX) {
        p->apdu.message.content = p->beginning;
        error = p->apdu.message.content.p ? X4_OK : X4_ENOMEM;
    }
    if (error)
        return error;
    error = mtcu_to_aftn(&c->mtcu, &p->apdu, arrival, &p->arena, &c->result);
    if (error == X4_ELIMIT && p->received.kind == MTS_MESSAGE) {
        p->apdu.message.content = SLICE_NONE; /* It is then refused as too long. */
        error = mtcu_to_aftn(&c->mtcu, &p->apdu, arrival, &p->arena, &c->result);
    }
    if (!error)
        conversion_describe(&p->conversion, &p->entry);
    return error;
}

static int make_plan(struct passage *p)
{
    const struct mtcu_result *result = &p->conversion.result;
    const size_t count = result->message_count + result->apdu_count;
    struct slice *parts = arena_array(&p->arena, count + 1, sizeof(*parts));
    struct buf octets;

    if (!parts)
        return X4_ENOMEM;
    for (size_t i = 0; i < result->message_count; i++) {
        int error;

        buf_init(&octets, JOURNAL_MEMORY);
        channel_print(p->station->channel, &result->messages[i], &octets);
        error = octets.error;
        parts[i] = arena_keep(&p->arena, &octets);
        if (error)
            return error;
        if (!parts[i].p)
            return X4_ENOMEM;
    }
    for (size_t i = 0; i < result->apdu_count; i++)
        parts[result->message_count + i] = result->apdus[i];
    p->plan = (struct plan){0, parts, (int64_t)count, (int64_t)result->message_count};
    return X4_OK;
}

/* Journals an APDU from which nothing is sent to the circuit. fault is the reason for giving up on
 * it, or 0. */
static int journal_apdu(struct passage *p, struct journal_head *head, int fault)
{
    struct buf octets;
    int error = X4_OK;

    buf_init(&octets, PACKED_MAX);
    if (!p->received.stored.p || p1_unedited_prefix(p->received.stored, p->content->len, &octets))
        buf_slice(&octets, p1_in_head(p->in));
    if (fault)
        quarantine(p->gateway,
                   &(struct quarantine_copy){&p->digest, ".p1", buf_view(&octets), p->content},
                   x4_strerror(fault));
    buf_slice(&octets, read_content(p, AFTN_OCTETS));
    p->entry.serial = ++head->last;
    p->entry.octets = slice_sub(buf_view(&octets), 0, AFTN_OCTETS);
    error = fault ? conversion_give_up(p->gateway, &p->entry, fault)
                  : conversion_keep(&p->conversion, &p->entry);
    journal_put(p->station->journal, &p->entry);
    buf_free(&octets);
    return error;
}

static int prepare_next(struct passage *p)
{
    assert(p->has_turn && p->plan.done < p->plan.messages);
    p->entry.octets = p->plan.parts[p->plan.done];
    if (p->plan.done != 0)
        p->entry.is_conversion = false;
    p->part = p->entry;
    arena_reset(&p->part_arena);
    return channel_prepare(p->station->channel, &p->part, digest_view(&p->digest), &p->part_arena);
}

static int store_plan(struct passage *p)
{
    return plan_store(p->gateway->state, digest_view(&p->digest), &p->plan, &p->entry);
}

static int begin_plan(struct passage *p, struct journal_head *head)
{
    int error = convert(p, head->last + 1);

    if (!error && conversion_needs_siblings(&p->conversion))
        p->lacks = LACKS_SUBJECT;
    else if (!error && p->conversion.result.is_refused && !p->is_second_try)
        p->lacks = LACKS_NEWEST_SETTINGS;
    if (p->lacks != LACKS_NOTHING)
        return X4_EAGAIN;
    if (!error)
        error = make_plan(p);
    if (conversion_error_is_permanent(error, &p->arena))
        return store_plan(p) ? X4_EIO : journal_apdu(p, head, error);
    if (!error)
        error = store_plan(p);
    if (error)
        return error;
    if (!p->plan.messages)
        return journal_apdu(p, head, X4_OK);
    error = prepare_next(p);
    return error ? error : conversion_keep(&p->conversion, &p->part);
}

/* ---- carrying it out ------------------------------------------------------------------------- */

/* Adds those addressees of a message that are in neither list yet. */
static void add_addressees(struct slice octets, struct slice except, struct buf *list)
{
    struct aftn_message m;
    struct arena arena;

    arena_init(&arena, JOURNAL_MEMORY);
    if (aftn_read(octets, &arena, &m) < 0)
        buf_fail(list, X4_ENOMEM);
    for (size_t i = 0; !list->error && i < m.addressee_count; i++) {
        if (!slice_find(except, m.addressees[i]) && !slice_find(buf_view(list), m.addressees[i]))
            buf_printf(list, "%.*s ", SLICE_ARG(m.addressees[i]));
    }
    arena_free(&arena);
}

/* Queues new reports instead of the planned ones, which assume that the centre accepted every
 * message. */
static int report_rejection(struct passage *p)
{
    struct buf taken;
    int error;

    buf_init(&taken, JOURNAL_MEMORY);
    for (int64_t i = 0; i < p->plan.messages; i++)
        add_addressees(p->plan.parts[i], p->rejected, &taken);
    error = taken.error ? taken.error : p->decode_error;
    if (!error) {
        const struct mtcu_rejection rejection = {p->entry.time_ms, p->entry.origin,
                                                 buf_view(&taken)};

        error = outcome_report_rejection(&p->conversion, &p->apdu, rejection, &p->arena);
    }
    buf_free(&taken);
    return error;
}

static int resume_plan(struct passage *p)
{
    struct state *s = p->gateway->state;
    struct plan *plan = &p->plan;
    int error = journal_find_apdu(p->station->journal, JOURNAL_IN_FLIGHT, digest_view(&p->digest));

    p->is_in_flight = error == X4_OK;
    if (error != X4_ENOTFOUND)
        return error;
    error = plan_read_parts(s, plan, &p->arena);
    if (!error && plan->messages)
        error = plan_read_details(s, plan, &p->arena, &p->rejected, &p->entry);
    if (error)
        return error;
    return plan->done < plan->messages ? prepare_next(p) : X4_OK;
}

static int enqueue_reports(struct passage *p)
{
    struct journal *journal = p->station->journal;
    int error = X4_OK;

    journal_begin(journal);
    if (!p->rejected.len)
        outcome_report_as_planned(p->gateway, &p->plan);
    plan_empty(p->gateway->state, &p->plan);
    if (p->rejected.len)
        error = report_rejection(p);
    if (journal_end_durably(journal, error))
        return why_no_state(&p->why);
    return X4_OK;
}

/* Reports and probes result in service messages at most. */
static enum channel_traffic traffic_of(const struct passage *p)
{
    const struct mts_envelope *envelope = &p->apdu.message.envelope;
    struct ats ats;

    if (p->decode_error || p->received.kind != MTS_MESSAGE)
        return CHANNEL_SERVICE;
    if (!mts_is_interpersonal(envelope))
        return CHANNEL_ORDINARY;
    ats = ats_peek(p->beginning);
    if (ats_is_distress(&ats) || ats_answers_distress(&ats, envelope, p->beginning))
        return CHANNEL_DISTRESS;
    return CHANNEL_ORDINARY;
}

static void end_turn(struct passage *p)
{
    channel_end_turn(p->station->channel);
    p->has_turn = false;
}

/* Fails if the plan has changed since end_turn(). A resent copy of this APDU may have continued it.
 */
static int retake_turn(struct passage *p)
{
    struct channel *channel = p->station->channel;
    struct plan now = {.id = 0};
    int error;

    error = channel_take_turn(channel, p->traffic, &p->why);
    p->has_turn = !error;
    if (error)
        return error;
    if (plan_find(p->gateway->state, digest_view(&p->digest), &now) || now.done != p->plan.done ||
        now.count != p->plan.count)
        return why_set(&p->why, X4_EBUSY, "the MTA has started another transfer of this message");
    return X4_OK;
}

/* A distress message must remain in the MTA until it is confirmed, so that it can take an alternate
 * route. A message with rejected recipients is also excluded, because their report must not depend
 * on a message that an operator may abandon. */
static bool may_write_ahead(const struct passage *p)
{
    const struct mtcu_result *result = &p->conversion.result;
    const bool is_single_message = p->plan.messages == 1 && result->message_count == 1;

    return is_single_message && !result->is_refused && !aftn_is_distress(result->messages);
}

/* Returns true if other senders may use the channel between the parts of this message. */
static bool may_be_interrupted(struct passage *p)
{
    struct aftn_message part;

    if (p->plan.messages <= 1)
        return false;
    if (aftn_read(p->entry.octets, &p->arena, &part) < 0)
        return true;
    return !aftn_is_distress(&part);
}

/* Sends the prepared message, and then the remaining messages of the plan. */
static int transmit_parts(struct passage *p)
{
    const bool is_interruptible = may_be_interrupted(p);

    for (;;) {
        int error = channel_transmit(p->station->channel, p->part, &p->why);

        if (error)
            return error;
        p->plan.done++;
        if (p->plan.done >= p->plan.messages)
            return X4_OK;
        if (is_interruptible) { /* A long text takes minutes on a slow circuit. */
            end_turn(p);
            error = retake_turn(p);
        }
        if (error)
            return error;
        if (prepare_next(p))
            return why_no_state(&p->why);
    }
}

/* The MTA offers one distress message at a time, so the transfer fails instead of waiting for the
 * end of the probation (channel/unproven.c). */
static int check_proven(struct passage *p)
{
    int error;

    if (p->traffic != CHANNEL_DISTRESS)
        return X4_OK;
    error = journal_find_apdu(p->station->journal, JOURNAL_UNPROVEN, digest_view(&p->digest));
    if (error == X4_ENOTFOUND)
        return X4_OK;
    if (error)
        return why_no_state(&p->why);
    return why_set(&p->why, X4_EBUSY,
                   "sent but not confirmed, because the circuit is on probation");
}

static int execute_plan(struct passage *p)
{
    struct journal *journal = p->station->journal;
    struct journal_head *head = journal_begin(journal);
    int error = plan_find(p->gateway->state, digest_view(&p->digest), &p->plan);
    bool is_taken_over = false;
    bool has_reports;

    if (!error)
        error = resume_plan(p);
    else if (error == X4_ENOTFOUND)
        error = begin_plan(p, head);
    if (!error && may_write_ahead(p))
        is_taken_over = channel_take_over(p->station->channel, p->received.stored);
    error = journal_end(journal, error);
    if (error)
        return why_set(&p->why, error, "cannot write the message to the journal: %s",
                       x4_strerror(error));
    if (is_taken_over) {
        p->is_in_flight = true;
        return channel_write_ahead(p->station->channel, &p->part, &p->why);
    }
    if (p->is_in_flight) /* The MTA has missed our acknowledgement, and repeats the APDU. */
        return X4_OK;
    if (p->plan.done >= p->plan.messages)
        return enqueue_reports(p);
    error = transmit_parts(p);
    if (!error)
        error = check_proven(p);
    if (error)
        return error;
    p->is_sent = !p->rejected.len;
    has_reports = p->rejected.len || p->plan.count > p->plan.messages;
    return has_reports ? enqueue_reports(p) : X4_OK;
}

static void log_outcome(const struct passage *p, int error)
{
    const struct gateway *g = p->gateway;
    const struct slice mts_id = p->entry.mts_id;
    const struct slice action =
        p->rejected.len ? SLICE_LIT("rejected by the centre") : p->entry.action;
    struct why words;

    if (error) {
        GATEWAY_EVENT(g, EVENT_GATEWAY_DEFERRED, EV_SLICE("mts-id", mts_id),
                      EV_STR("detail", p->why.text));
        observe_reply(g, (struct observed_reply){mts_id, REPLY_DEFERRED, p->why.text});
        return;
    }
    if (p->is_in_flight)
        return;
    if (p->is_sent) {
        outcome_log_sent(g, &p->part);
        return;
    }
    if (p->traffic == CHANNEL_DISTRESS && p->plan.messages && !p->rejected.len) {
        outcome_log_sent(g, &p->entry); /* An earlier transfer has sent it, and was deferred. */
        return;
    }
    why_set(&words, X4_OK, "%.*s", SLICE_ARG(action));
    GATEWAY_EVENT(g, EVENT_AFTN_FROM_AMHS, EV_SLICE("mts-id", mts_id),
                  EV_STR("action", words.text));
    if (p->conversion.result.is_refused)
        observe_reply(g, (struct observed_reply){mts_id, REPLY_REFUSED, words.text});
}

static int pass_in_turn(struct passage *p)
{
    int error = channel_take_turn(p->station->channel, p->traffic, &p->why);

    if (error)
        return error;
    p->has_turn = true;
    error = check_proven(p);
    if (error) { /* This was logged when the message was sent. */
        end_turn(p);
        return error;
    }
    error = execute_plan(p);
    if (p->lacks == LACKS_NOTHING)
        log_outcome(p, error);
    if (p->has_turn)
        end_turn(p);
    if (!error && p->is_sent && p->conversion.result.message_count &&
        aftn_is_distress(p->conversion.result.messages))
        channel_await_collection(p->station->channel, p->part.serial, clock_ms() + COLLECTION_MS);
    return error;
}

/* x400d makes addresses by changed tables at once, and we follow some seconds later. So nobody is
 * refused before we have looked for a change. */
static int fetch_and_try_again(struct passage *p)
{
    struct conversion *c = &p->conversion;
    int error = X4_OK;

    if (p->lacks == LACKS_SUBJECT) {
        conversion_query_siblings(c, c->result.missed_key, &p->arena);
    } else {
        conversion_end(c);
        in_force_renew(p->gateway, false);
        error = conversion_begin(c, p->gateway, p->entry.time_ms);
    }
    p->lacks = LACKS_NOTHING;
    p->is_second_try = true;
    return error ? error : pass_in_turn(p);
}

/* ---- what gateway/ calls --------------------------------------------------------------------- */

static int on_bind(const struct gateway *g, void *session, struct why *why)
{
    struct settings *settings = in_force_get(g, why);

    (void)session;
    if (!settings)
        return X4_ECONFIG;
    settings_unref(&settings);
    if (channel_check_up(station_of(g)->channel, why))
        return X4_ENET;
    if (journal_head(station_of(g)->journal).queues[JOURNAL_MTA].length > QUEUED_MAX) {
        why_set(why, X4_EBUSY, "the MTA has not yet accepted the gateway's pending reports");
        return why_blame(why, X4_EBUSY, FAULT_MTA_UNAVAILABLE);
    }
    return channel_check_impairment(station_of(g)->channel, why);
}

static int on_apdu(const struct gateway *g, void *session, struct p1_in *apdu,
                   struct spool *content)
{
    struct passage p = {g, station_of(g), apdu, content,
                        .entry = {.time_ms = clock_wall_ms(),
                                  .direction = JOURNAL_AMHS,
                                  .action = SLICE_LIT("repeated by the MTA")}};
    int error = conversion_begin(&p.conversion, g, p.entry.time_ms);

    arena_init(&p.arena, LIMIT_ENVELOPE_ARENA);
    arena_init(&p.part_arena, JOURNAL_MEMORY);
    if (digest_make(p1_in_head(apdu), content, &p.digest, &p.why)) {
        error = P1_IN_DOUBT;
        log_outcome(&p, error);
    }
    if (!error)
        error = on_bind(g, session, &p.why);
    if (!error) {
        p.decode_error = decode(&p);
        p.beginning = read_content(&p, CONTENT_MAX);
        p.traffic = traffic_of(&p);
        error = pass_in_turn(&p);
    }
    if (p.lacks != LACKS_NOTHING)
        error = fetch_and_try_again(&p);
    /* Only what has no plan is sure not to reach the centre from here. */
    if (error && plan_find(g->state, digest_view(&p.digest), &p.plan) != X4_ENOTFOUND)
        error = P1_IN_DOUBT;
    conversion_end(&p.conversion);
    arena_free(&p.part_arena);
    arena_free(&p.arena);
    return error;
}

/* An association holds nothing between two APDUs. */
static void on_idle(void *session)
{
    (void)session;
}

const struct p1_receiver passage_to_aftn = {1, on_bind, on_apdu, on_idle,
                                            .aborts_unless_ready = true};
