/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the messages of one source, and relays them to the MTA in their order.
 *
 * A message is settled only after the MTA has accepted it. Its APDU is first stored in the traffic
 * log. If the broker delivers the message again after a crash, the MTA therefore gets the same
 * octets, and discards them as a duplicate.
 *
 * A broker may drop a message that it has had to deliver too often. So the gateway never returns a
 * message because of a temporary failure. It holds the message and retries, and does not connect to
 * the source while it could not relay a message. */
#include "gateway/core/observations.h"
#include "gateway/settings/in_force.h"
#include "prog/x400swim/passage/conversion.h"
#include "prog/x400swim/passage/links.h"
#include "prog/x400swim/passage/passage.h"

enum { RETRY_MS = SECOND_MS, CONNECT_CHECK_MS = 250, BIND_MS = 10 * SECOND_MS };

/* The state of relaying one AMQP message. */
struct relay {
    struct swim_link *link;
    struct broker_delivery delivery;
    struct conversion conversion;
    struct swim_message message;
    struct digest digest; /* of the bare message */
    struct traffic_entry entry;
    bool is_repeated; /* The entry is from an earlier delivery. */
    bool is_stored, is_sent;
};

/* ---- conversion ------------------------------------------------------------------------------ */

/* The label makes the identifiers of the converted message unique within a second. By its form,
 * aviation/mtcu/to_aftn.c recognizes a text from SWIM. */
static const char *label_of(const struct digest *digest, struct arena *arena)
{
    enum { LABEL_OCTETS = 6 };
    struct buf label;

    buf_init(&label, 2 * LABEL_OCTETS + 1);
    buf_hex(&label, slice_make(digest->octets, LABEL_OCTETS));
    return arena_keep_str(arena, &label);
}

static int convert(struct relay *r)
{
    struct conversion *c = &r->conversion;
    struct mtcu_swim_input input = {&r->message, NULL, r->delivery.octets, r->link->address};
    int error = swim_message_decode(r->delivery.octets, &c->arena, &r->message, &input.fault);

    if (error == X4_ENOMEM || digest_of(r->message.bare, &r->digest))
        return why_no_memory(&c->why);
    if (r->delivery.size > r->delivery.octets.len)
        input.original_size = r->delivery.size;
    input.arrival = (struct mtcu_arrival){c->time_ms, label_of(&r->digest, &c->arena)};
    if (!input.arrival.label)
        return why_no_memory(&c->why);
    error = mtcu_swim_to_amhs(&c->mtcu, &input, &c->arena, &c->result);
    if (!error && conversion_is_outdated(c))
        error = mtcu_swim_to_amhs(&c->mtcu, &input, &c->arena, &c->result);
    return error ? conversion_explain(c, error) : X4_OK;
}

static int describe(struct relay *r)
{
    struct conversion *c = &r->conversion;
    const size_t notice_count = c->result.notice ? 1 : 0;
    const size_t message_count = c->result.apdu_count - notice_count;

    r->entry = conversion_entry(c, TRAFFIC_TO_AMHS);
    r->entry.address = r->link->address;
    r->entry.message_id = conversion_printable(c, r->message.id);
    r->entry.amqp = r->delivery.octets;
    r->entry.missing_octets = (int64_t)(r->delivery.size - r->delivery.octets.len);
    if (message_count)
        r->entry.amhs = c->result.apdus[0];
    return conversion_add_answers(c, message_count, &r->entry);
}

/* ActiveMQ Classic encodes a message again when it redelivers it, so that only its values identify
 * it. The search is limited, because a faulty producer may give all its messages the same id. */
static int find_by_values(struct relay *r)
{
    enum { CANDIDATES_MAX = 16 };
    struct conversion *c = &r->conversion;
    struct state *state = c->gateway->state;
    struct traffic_entry candidate = {.number = INT64_MAX};
    bool is_same = false;

    for (int i = 0; i < CANDIDATES_MAX && !is_same; i++) {
        struct swim_message logged;
        const char *fault;
        struct arena arena;
        int error;

        arena_init(&arena, c->arena.max);
        error =
            traffic_find_previous(state, r->entry.message_id, candidate.number, &arena, &candidate);
        if (!error)
            error = swim_message_decode(candidate.amqp, &arena, &logged, &fault);
        is_same = !error && swim_message_is_same(&logged, &r->message);
        arena_free(&arena);
        if (error && error != X4_ESYNTAX)
            return error;
    }
    return is_same ? traffic_get(state, candidate.number, &c->arena, &r->entry) : X4_ENOTFOUND;
}

/* Adds the entry to the log, or replaces it with that of an earlier delivery. One transaction does
 * both, because two sources may deliver the same message at once. A refused message is logged
 * without its digest, so that it can be published again after the cause has been fixed. */
static int store(struct relay *r)
{
    const struct slice digest = digest_view(&r->digest);
    struct conversion *c = &r->conversion;
    struct state *state = c->gateway->state;
    const uint64_t size = r->entry.amqp.len + r->entry.amhs.len + r->entry.answers.len;
    int error = traffic_check_room(c->gateway, size, &c->why);

    if (error)
        return error;
    state_begin(state);
    error = traffic_find_repeated(state, digest, &c->arena, &r->entry);
    if (error == X4_ENOTFOUND)
        error = find_by_values(r);
    r->is_repeated = error == X4_OK;
    if (error == X4_ENOTFOUND)
        error = traffic_add(state, &r->entry, r->entry.amhs.len ? digest : SLICE_NONE);
    if (state_end(state, error) || state_flush(state))
        return why_no_state(&c->why);
    return X4_OK;
}

static int convert_and_store(struct relay *r)
{
    int error;

    conversion_end(&r->conversion);
    error = conversion_begin(&r->conversion, r->link->gateway);
    if (!error)
        error = convert(r);
    if (!error)
        error = describe(r);
    if (!error)
        error = store(r);
    if (error)
        observe_failure(r->link->gateway, FAULT_INBOUND, r->conversion.why.text);
    return error;
}

/* ---- relaying -------------------------------------------------------------------------------- */

/* Continues with the first step that has not succeeded yet. */
static int attempt(struct relay *r)
{
    const struct gateway *g = r->link->gateway;
    int error = r->is_stored ? X4_OK : convert_and_store(r);

    if (error)
        return error;
    r->is_stored = true;
    if (r->entry.amhs.len && !r->is_sent)
        error = p1_pool_send(g->pool, r->entry.amhs, (struct run){NULL}, gateway_deadline(g),
                             &r->conversion.why);
    if (error)
        return error;
    r->is_sent = true;
    return conversion_send_answers(&r->conversion, &r->entry);
}

static void log_refusal(struct relay *r)
{
    const struct traffic_entry *e = &r->entry;
    const char *recipients =
        conversion_printable(&r->conversion, r->message.properties[SWIM_RECIPIENTS]);

    GATEWAY_EVENT(r->link->gateway, EVENT_GATEWAY_MAIL_REFUSED, EV_STR("sender", e->originator),
                  EV_STR("recipient", *recipients ? recipients : "nobody"),
                  EV_STR("reply", e->action), EV_STR("stage", "during the conversion"),
                  EV_STR("message-id", e->message_id));
}

static void log_outcome(struct relay *r)
{
    const struct gateway *g = r->link->gateway;
    const struct traffic_entry *e = &r->entry;

    if (r->is_repeated)
        GATEWAY_EVENT(g, EVENT_GATEWAY_REPEATED, EV_STR("mts-id", e->mts_id),
                      EV_STR("detail", "the MTA discards it if it already has the message"));
    else if (e->amhs.len)
        GATEWAY_EVENT(g, EVENT_SWIM_TO_AMHS, EV_STR("mts-id", e->mts_id),
                      EV_STR("address", e->address), EV_STR("message-id", e->message_id),
                      EV_STR("action", e->action));
    else
        log_refusal(r);
}

static void log_deferral(const struct swim_link *link, const struct why *why)
{
    GATEWAY_EVENT(link->gateway, EVENT_SWIM_DEFERRED, EV_STR("address", link->address),
                  EV_STR("detail", why->text));
}

/* A refused message is rejected, so that the broker can keep it in a dead-letter queue. Some
 * brokers deliver a rejected message again instead, which would block the source and repeat the
 * notice without end. A message that comes back is therefore accepted. */
static enum broker_outcome choose_outcome(struct relay *r)
{
    static const struct state_table rejected = {"rejected", 10 * MINUTE_MS};
    struct state *state = r->link->gateway->state;
    const struct slice key = digest_view(&r->digest);
    struct slice unused;

    if (r->entry.amhs.len)
        return BROKER_ACCEPTED;
    if (state_get(state, &rejected, key, &r->conversion.arena, &unused) != X4_ENOTFOUND)
        return BROKER_ACCEPTED;
    return state_put(state, &rejected, key, SLICE_NONE) ? BROKER_ACCEPTED : BROKER_REJECTED;
}

/* Retries until the MTA has the message, or the thread must end. If the connection to the broker
 * fails meanwhile, the retries continue, so that the message is delivered only once more. */
static int relay(struct swim_link *link, struct broker_delivery delivery, struct why *why)
{
    struct relay r = {link, delivery};
    int link_error = X4_OK;
    int error = attempt(&r);

    if (error)
        log_deferral(link, &r.conversion.why);
    while (error && swim_link_pause(link, clock_ms() + RETRY_MS)) {
        if (!link_error)
            link_error = broker_link_idle(link->connection, 0, why);
        error = attempt(&r);
    }
    if (!error)
        log_outcome(&r);
    /* If our acceptances get lost, the broker delivers one message again and again. A repetition of
     * a refused message is not recognized, so that proves nothing either. */
    if (!error && !r.is_repeated && r.entry.amhs.len)
        swim_link_note_transfer(link);
    if (!error && !link_error)
        link_error = broker_link_settle(link->connection, choose_outcome(&r), why);
    conversion_end(&r.conversion);
    return error ? X4_ESTATE : link_error;
}

/* ---- the source's thread --------------------------------------------------------------------- */

/* Returns false if the thread must end instead. */
static bool wait_until_able_to_relay(struct swim_link *link)
{
    const struct gateway *g = link->gateway;
    bool is_logged = false;
    struct why why;

    while (traffic_check_room(g, 0, &why) || state_test_write(g->state, &why) ||
           p1_pool_try(g->pool, clock_ms() + BIND_MS, &why)) {
        observe_suspicion(g, FAULT_INBOUND);
        if (!is_logged)
            log_deferral(link, &why);
        is_logged = true;
        if (!swim_link_pause(link, clock_ms() + RETRY_MS))
            return false;
    }
    return true;
}

/* Returns how many octets of a message are worth keeping. */
static size_t size_limit(const struct gateway *g)
{
    struct why why;
    struct settings *s = in_force_get(g, &why);
    const size_t max_size = s ? conversion_max_size(s) : 0;

    settings_unref(&s);
    return max_size + CONVERSION_OVERHEAD;
}

static void receive_until_failure(struct swim_link *link)
{
    while (swim_link_pause(link, 0) && swim_link_connect(link)) {
        struct broker_delivery delivery;
        struct why why;
        int error = broker_link_receive(link->connection, size_limit(link->gateway),
                                        clock_ms() + SECOND_MS, &delivery, &why);

        if (error == X4_ETIMEOUT) {
            swim_link_note_idle(link);
            continue;
        }
        if (!error)
            error = relay(link, delivery, &why);
        if (error == X4_ESTATE)
            return;
        if (error) {
            swim_link_fail(link, &why);
            return;
        }
    }
}

void source_serve(struct swim_link *link)
{
    do {
        if (swim_link_is_attempt_due(link) && wait_until_able_to_relay(link))
            receive_until_failure(link);
    } while (swim_link_pause(link, clock_ms() + CONNECT_CHECK_MS));
}
