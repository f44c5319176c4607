/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the reactions of aviation/aftn/procedure.h to a received frame or a timer tick: the
 * journal entry, the conversion, answers, repetitions and alarms. This file only writes to the
 * journal; other threads send the queued messages. */
#include "prog/x400aftn/channel/internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    NUMBERS = 10000,
    NOISE_SAMPLE = 256,
    FRAGMENT = 8 * KIB,    /* the number of bytes kept of a message without an end signal */
    QUEUED_MAX = 10000,    /* Repetition requests are rejected above this queue length. */
    REPETITIONS = 3,       /* the maximum repetitions of a message that the centre cannot read */
    SAME_ORIGIN_MAX = 200, /* A request by origin is rejected if this many messages match. */
};

static int notify_operator(struct reception *r, enum channel_fault fault,
                           const struct journal_entry *entry, const char *words)
{
    return words ? r->channel->user->fault(r->channel->gateway, fault, entry, words) : X4_ENOMEM;
}

static struct slice centre_address(const struct reception *r)
{
    return slice_str(conf_str(&r->channel->gateway->node, "centre-address"));
}

static bool is_addressed_to(const struct aftn_message *m, struct slice address)
{
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (slice_eq(m->addressees[i], address))
            return true;
    }
    return false;
}

static bool has_other_addressee(const struct aftn_message *m, struct slice own)
{
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!slice_eq(m->addressees[i], own))
            return true;
    }
    return false;
}

/* A service message has the priority of what it is about (A4.4.1.1.9). SS is the exception, because
 * it would ring the centre's alarm and ask for an acknowledgement. */
static int send_text(struct reception *r, struct slice text, struct slice priority, int64_t cause)
{
    const struct slice centre = centre_address(r);
    char now[AFTN_TIME + 1];
    struct aftn_message m = {.priority = priority.len ? priority : SLICE_LIT("FF"),
                             .addressees = &centre,
                             .addressee_count = 1,
                             .filing_time = aftn_filing_time(clock_wall_ms(), now),
                             .originator = slice_str(r->own),
                             .text = text};

    if (aftn_is_distress(&m))
        m.priority = SLICE_LIT("DD");
    return text.p ? channel_enqueue(r->channel, &m, cause, "service message") : X4_ENOMEM;
}

static int tell_centre(struct reception *r, const struct aftn_service *s, struct slice priority,
                       int64_t cause)
{
    struct buf text;

    buf_init(&text, AFTN_TEXT);
    aftn_service_write(s, &text);
    return send_text(r, arena_keep(&r->arena, &text), priority, cause);
}

/* A channel check cannot be written without a heading. */
static int send_check(struct reception *r, int64_t cause)
{
    if (!r->head->procedure.agreed.digits)
        return send_text(r, SLICE_LIT("SVC TEST"), SLICE_NONE, cause);
    return channel_enqueue(r->channel, &(struct aftn_message){.text = SLICE_LIT("CH")}, cause,
                           "channel check");
}

static int answer(struct reception *r, const struct aftn_reaction *reaction, struct slice priority,
                  int64_t cause)
{
    /* Any station can ask for a check, but a link with ACK need not be able to read one. */
    const bool may_check = !r->channel->has_ack || r->head->procedure.agreed.check_interval_ms;
    int error = X4_OK;

    for (size_t i = 0; !error && i < reaction->answer_count; i++)
        error = tell_centre(r, &reaction->answers[i], priority, cause);
    if (!error && reaction->send_check && may_check)
        error = send_check(r, cause);
    return error;
}

/* ---- repetitions; X4_ENOTFOUND means that some messages cannot be repeated ------------------- */

/* Returns true if the channel repeats this entry automatically after a broken connection, or has
 * already done so. */
static bool is_repeated_anyway(const struct channel *c, const struct journal_entry *entry)
{
    if (entry->state == JOURNAL_BROKEN)
        return true;
    return c->is_plain && entry->state == JOURNAL_OPEN &&
           entry->serial <= c->last_before_connection;
}

/* Queues a repetition of the entry, unless it is a channel check. `requester` is the station that
 * requested it by origin, or NULL. If that station is not the centre, the copy is addressed only to
 * it, and it must be one of the original addressees (otherwise X4_ESTATE). */
static int repeat(struct reception *r, const struct journal_entry *entry,
                  const struct slice *requester, struct arena *arena)
{
    const struct aftn_text_rules rules = channel_text_rules(r->channel->gateway);
    const size_t mark_len = strlen(aftn_alignment(r->channel->format)) + strlen("DUPE");
    struct aftn_message m;
    bool is_resent;
    int error;

    if (aftn_read(entry->octets, arena, &m) < 0)
        return X4_ENOMEM;
    if (requester && !slice_eq(*requester, centre_address(r))) {
        if (!is_addressed_to(&m, *requester))
            return X4_ESTATE;
        m.addressees = requester;
        m.addressee_count = 1;
    }
    /* A request by origin does not find the copies that channel_resend() has made. */
    is_resent = requester && journal_has_copy(r->channel->journal, entry);
    if ((is_repeated_anyway(r->channel, entry) && !is_resent) || !m.priority.len)
        return X4_OK;
    if (journal_aftn_backlog(r->head) > QUEUED_MAX)
        return X4_ENOTFOUND;
    /* Mark the copy with DUPE (A4.4.11.3). A text with no room for the mark is not split, because
     * it may already be a numbered part. */
    if (requester && m.text.len + mark_len <= aftn_text_room(&m, &rules))
        m.text = slice_str(arena_printf(arena, "%.*s\r\nDUPE", SLICE_ARG(m.text)));
    if (!m.text.p)
        return X4_ENOMEM;
    error = channel_enqueue(r->channel, &m, entry->serial, CHANNEL_REPEATED);
    return error == X4_EINVAL ? X4_ENOTFOUND : error;
}

/* If the fault is in the message and not in the circuit, requests and repetitions would alternate
 * forever. */
static bool is_repeated_in_vain(struct reception *r, struct journal_entry entry,
                                struct arena *arena)
{
    for (int i = 0; i < REPETITIONS; i++) {
        if (!slice_eq(entry.action, SLICE_LIT(CHANNEL_REPEATED)) ||
            journal_get(r->channel->journal, entry.cause, arena, &entry))
            return false;
    }
    return true;
}

static int serve_number(struct reception *r, const struct aftn_service *s,
                        const struct journal_entry *entry, struct arena *arena)
{
    if (!aftn_is_current(&r->head->procedure, entry->id, entry->time_ms))
        return X4_ENOTFOUND;
    /* Our test has made this gap, and the message follows it under its own number. */
    if (s->kind == AFTN_SVC_MISSING && entry->serial == r->channel->overtaken) {
        if (entry->state != JOURNAL_OPEN)
            r->channel->overtaken = 0;
        return X4_OK;
    }
    if (s->kind == AFTN_SVC_MISSING || !is_repeated_in_vain(r, *entry, arena))
        return repeat(r, entry, NULL, arena);
    return notify_operator(
        r, CHANNEL_REJECTED, entry,
        "The centre still cannot read this message after several repetitions. The "
        "originator has not been notified.");
}

static int repeat_range(struct reception *r, const struct aftn_service *s, bool is_served[NUMBERS],
                        struct arena *arena)
{
    const int count = aftn_range_length(s->id, s->second);
    int result = count ? X4_OK : X4_ENOTFOUND;
    unsigned number = s->id.number;

    for (int i = 0; i < count; i++, number = aftn_number_after(number, s->id.digits)) {
        struct journal_entry entry;
        int error;

        if (is_served[number])
            continue;
        is_served[number] = true;
        error = journal_find(r->channel->journal, JOURNAL_OUT, number, arena, &entry);
        if (!error)
            error = serve_number(r, s, &entry, arena);
        /* A centre that expects 0000 after 9999 requests it at each wraparound, although nothing
         * was lost. */
        if (error == X4_ENOTFOUND && number == 0 && r->head->procedure.agreed.digits == 4)
            error = X4_OK;
        if (error == X4_ENOTFOUND)
            result = error;
        else if (error)
            return error;
        arena_reset(arena);
    }
    return result;
}

/* A sequence number that occurs twice in the request is only repeated once. */
static int repeat_numbers(struct reception *r, struct aftn_service s, struct arena *arena)
{
    bool is_served[NUMBERS] = {false};
    int result = X4_OK;

    do {
        const int error = repeat_range(r, &s, is_served, arena);

        if (error == X4_ENOTFOUND)
            result = error;
        else if (error)
            return error;
    } while (aftn_service_next_range(&s));
    return result;
}

#define FIRST_SENT JOURNAL_LIVE " AND origin = ? AND direction = ? AND cause ISNULL"

/* A filing time recurs every month, so only messages within a day of the newest match are
 * repeated. */
static int repeat_origin(struct reception *r, const struct aftn_service *s, struct slice requester,
                         struct arena *arena)
{
    const struct slice origin = channel_origin(s->filing_time, s->originator, &r->arena);
    struct state *state = r->channel->gateway->state;
    struct journal_entry entry = {.serial = 0};
    const int64_t now = clock_wall_ms();
    int64_t count = 0;
    int64_t newest_ms = 0;
    bool is_served = false;
    int error = state_row(state,
                          SQL("SELECT count(*), max(time_ms) FROM journal WHERE " FIRST_SENT,
                              SQL_VAR(now), SQL_VAR(origin), SQL_INT(JOURNAL_OUT)),
                          NULL, SQL_INTO(SQL_VAR(count), SQL_VAR(newest_ms)));

    if (error)
        return error;
    if (count == 0 || count >= SAME_ORIGIN_MAX)
        return origin.p ? X4_ENOTFOUND : X4_ENOMEM;
    for (int64_t i = 0; i < count; i++) {
        arena_reset(arena);
        error = journal_select(state,
                               SQL(JOURNAL_SELECT FIRST_SENT " AND serial > ? ORDER BY serial",
                                   SQL_VAR(now), SQL_VAR(origin), SQL_INT(JOURNAL_OUT),
                                   SQL_INT(entry.serial)),
                               arena, &entry);
        if (error)
            return error;
        if (newest_ms - entry.time_ms >= DAY_MS)
            continue;
        error = repeat(r, &entry, &requester, arena);
        if (!error)
            is_served = true;
        else if (error != X4_ESTATE)
            return error;
    }
    return is_served ? X4_OK : X4_ESTATE;
}

static int serve_request(struct reception *r, const struct aftn_service *s, struct slice requester,
                         const struct journal_entry *request)
{
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = s->id.digits ? repeat_numbers(r, *s, &arena) : repeat_origin(r, s, requester, &arena);
    arena_free(&arena);
    if (error == X4_ESTATE)
        return notify_operator(r, CHANNEL_FOR_OPERATOR, request,
                               "A station requested the repetition of a message that was not "
                               "addressed to it. Nothing was repeated.");
    if (error != X4_ENOTFOUND)
        return error;
    return notify_operator(r, CHANNEL_NOT_IN_JOURNAL, request,
                           "A repetition was requested, but some or all of the messages are not "
                           "available in the journal.");
}

/* ---- the procedure's memory ------------------------------------------------------------------ */

static const struct state_table tallies_table = {"tallies", STATE_DAYS(1)};

struct memory {
    const struct channel *channel;
    struct arena arena;
    int error;
};

static bool is_found(struct memory *m, int result)
{
    if (result < 0 && result != X4_ENOTFOUND)
        m->error = result;
    return result >= 0;
}

static uint64_t recall(void *ctx, unsigned number)
{
    struct memory *m = ctx;
    struct journal_entry entry;
    struct aftn_message message;
    int form;

    arena_reset(&m->arena);
    if (!is_found(m, journal_find(m->channel->journal, JOURNAL_IN, number, &m->arena, &entry)))
        return 0;
    form = aftn_read(entry.octets, &m->arena, &message);
    return is_found(m, form) ? aftn_fingerprint(&message, (enum aftn_form)form) : 0;
}

/* Nearly every call asks for a tally that does not exist, and must not write. */
static int add_to_tally(void *ctx, enum aftn_tally tally, uint64_t fingerprint, int amount)
{
    struct memory *m = ctx;
    struct state *state = m->channel->gateway->state;
    char key[sizeof("0 0123456789abcdef")];
    struct slice row;
    int64_t sum;

    snprintf(key, sizeof(key), "%c %" PRIx64, (char)('0' + tally), fingerprint);
    if (amount <= 0 &&
        !is_found(m, state_get(state, &tallies_table, slice_str(key), &m->arena, &row)))
        return 0;
    sum = state_add(state, &tallies_table, slice_str(key), amount);
    if (sum == 0)
        state_delete(state, &tallies_table, slice_str(key));
    return is_found(m, (int)sum) ? (int)sum - amount : 0;
}

/* ---- processing a received frame ------------------------------------------------------------- */

static int report(struct reception *r, const struct aftn_arrival *a,
                  const struct aftn_reaction *reaction, const struct journal_entry *entry)
{
    const struct channel *c = r->channel;
    char text[AFTN_ID_TEXT];
    const char *id = entry->id.digits ? aftn_id_print(entry->id, text) : "without a number";
    const bool may_have_passed = a->form == AFTN_FALSE_END && !reaction->is_counted;

    if (reaction->remark)
        GATEWAY_EVENT(c->gateway, EVENT_AFTN_NUMBERS, EV_STR("id", id),
                      EV_STR("detail", reaction->remark));
    if (reaction->fault == AFTN_FOR_OPERATOR && !a->is_third_party &&
        slice_has_prefix(a->message->text, "SVC QTA "))
        return notify_operator(r, CHANNEL_UNCLEAR_REQUEST, entry,
                               "The centre may be missing messages, but the gateway cannot process "
                               "this request automatically. Nothing was repeated.");
    /* Doc 9880 4.2.1.4 keeps this message out of the AMHS, which is also the only path to our other
     * circuits. Its addressees therefore depend on the operator. */
    if (reaction->fault == AFTN_FOR_OPERATOR && has_other_addressee(a->message, slice_str(r->own)))
        return notify_operator(
            r, CHANNEL_SERVICE_HELD, entry,
            "This service message has not reached its addressees, because service messages are not "
            "relayed automatically. Relay it or abandon it.");
    if (reaction->fault == AFTN_FOR_OPERATOR)
        return notify_operator(r, CHANNEL_FOR_OPERATOR, entry,
                               "The gateway cannot process this service message automatically.");
    if (reaction->fault == AFTN_THIRD_PARTY)
        return notify_operator(r, CHANNEL_FOR_OPERATOR, entry,
                               "This service message was ignored because it was not sent from "
                               "centre-address to the gateway's own address.");
    if (reaction->fault == AFTN_MAYBE_GARBLED)
        return notify_operator(
            r, CHANNEL_UNREADABLE, entry,
            "This message may be truncated, or two messages may have run together. It was relayed "
            "anyway, because a repetition cannot be requested without a sequence number.");
    if (reaction->fault != AFTN_UNREADABLE)
        return X4_OK;
    GATEWAY_EVENT(c->gateway, EVENT_AFTN_UNREADABLE, EV_STR("circuit", c->name),
                  EV_STR("detail", reaction->action));
    return notify_operator(
        r, reaction->is_asked ? CHANNEL_UNREADABLE : CHANNEL_STRANDED, entry,
        arena_printf(&r->arena, "Message %s %s: %s.%s", id,
                     may_have_passed ? "may have been relayed in truncated form"
                                     : "was not relayed",
                     reaction->action,
                     reaction->is_asked ? " The centre has been asked to repeat it." : ""));
}

static int record(struct reception *r, const struct aftn_arrival *a,
                  const struct aftn_reaction *reaction, struct slice frame)
{
    const struct aftn_message *m = a->message;
    struct channel *c = r->channel;
    struct journal_entry entry = {++r->head->last,
                                  a->now_ms,
                                  JOURNAL_IN,
                                  JOURNAL_DONE,
                                  m->id,
                                  frame,
                                  slice_str(reaction->action),
                                  .origin =
                                      channel_origin(m->filing_time, m->originator, &r->arena)};
    int error = answer(r, reaction, m->priority, entry.serial);

    if (!a->is_file && a->form == AFTN_NOISE)
        entry.octets = slice_sub(frame, 0, NOISE_SAMPLE);
    else if (!a->is_file && (a->form == AFTN_INCOMPLETE || a->form == AFTN_FALSE_END))
        entry.octets = slice_sub(frame, 0, FRAGMENT);
    if (!error && reaction->convert)
        error = c->user->convert(c->gateway, m, &entry, &r->arena);
    entry.is_counted = reaction->is_counted || reaction->convert;
    journal_put(c->journal, &entry);
    if (!error && reaction->repeat.kind != AFTN_NO_SERVICE)
        error = serve_request(r, &reaction->repeat, m->originator, &entry);
    if (!error && reaction->reached.digits && !c->has_ack)
        error = channel_note_reception(r, reaction->reached);
    if (!error && reaction->last_received.id.digits && !c->has_ack)
        error = channel_note_last_received(r, &reaction->last_received);
    if (!error && reaction->convert && m->replaced)
        error = notify_operator(r, CHANNEL_CHARACTERS, &entry,
                                "This message contains bytes that are not valid IA-5 or have the "
                                "wrong parity. Each was replaced with a question mark.");
    if (!error && reaction->doubt)
        error = notify_operator(r, CHANNEL_NUMBERS, &entry, reaction->doubt);
    return error ? error : report(r, a, reaction, &entry);
}

int channel_react(struct reception *r, struct slice frame, bool is_file, struct buf *acks)
{
    struct channel *c = r->channel;
    struct aftn_message m;
    const int form = aftn_read(frame, &r->arena, &m);
    struct memory memory = {c};
    struct aftn_arrival a = {(enum aftn_form)form, &m, clock_wall_ms(),
                             &(struct aftn_memory){recall, add_to_tally, &memory}, is_file};
    struct aftn_reaction reaction;
    int echo;

    if (form < 0)
        return form;
    echo = channel_take_echo(r, &a, frame);
    if (echo != X4_ENOTFOUND)
        return echo;
    if (form == AFTN_WHOLE || form == AFTN_CHECK)
        channel_note_centre_heard(c);
    a.is_third_party =
        !slice_eq(m.originator, centre_address(r)) || !is_addressed_to(&m, slice_str(r->own));
    arena_init(&memory.arena, JOURNAL_MEMORY);
    reaction = aftn_procedure_receive(&r->head->procedure, &a);
    arena_free(&memory.arena);
    if (memory.error)
        return memory.error;
    if (reaction.acknowledge && c->has_ack)
        aftn_write_acknowledgement(m.id, acks);
    return reaction.action ? record(r, &a, &reaction, frame) : X4_OK;
}

/* ---- a moment -------------------------------------------------------------------------------- */

/* A time far in the future also counts, or a clock that is set back would delay the alarm. An entry
 * then stays overdue while the clock catches up with it. */
static bool is_mta_overdue(struct reception *r, int64_t limit_ms)
{
    struct channel *c = r->channel;
    struct queue_entry queued;

    if (journal_peek(c->journal, JOURNAL_MTA, &r->arena, &queued))
        return false;
    if (llabs(clock_wall_ms() - queued.time_ms) >= limit_ms)
        c->overdue_entry_ms = queued.time_ms;
    return queued.time_ms == c->overdue_entry_ms;
}

/* A4.4.1.5.2.3, and Doc 9880 4.2.1.13. */
static int watch_mta(struct reception *r)
{
    const struct gateway *g = r->channel->gateway;
    const int64_t limit_s = conf_int(&g->node, "mta-alarm");
    const bool is_away = is_mta_overdue(r, limit_s * SECOND_MS);
    int error = X4_OK;

    if (is_away == r->head->is_mta_away)
        return X4_OK;
    r->head->is_mta_away = is_away;
    if (conf_bool(&g->node, "request-diversion"))
        error =
            tell_centre(r, &(struct aftn_service){is_away ? AFTN_SVC_DIVERT : AFTN_SVC_DIVERT_END},
                        SLICE_NONE, 0);
    if (error || !is_away)
        return error;
    GATEWAY_EVENT(g, EVENT_AFTN_MTA_AWAY, EV_STR("circuit", r->channel->name),
                  EV_INT("seconds", limit_s));
    return notify_operator(r, CHANNEL_MTA_AWAY, NULL,
                           "The MTA did not accept messages within the mta-alarm time. Inbound "
                           "traffic from the centre was paused.");
}

int channel_tick(struct reception *r, bool in_use)
{
    const bool is_cut_off = r->channel->is_plain && r->head->outage.is_looped;
    const struct aftn_reaction reaction =
        aftn_procedure_tick(&r->head->procedure, in_use && !is_cut_off, clock_wall_ms());
    int error = answer(r, &reaction, SLICE_NONE, 0);

    if (!error && reaction.doubt)
        error = notify_operator(r, CHANNEL_NUMBERS, NULL, reaction.doubt);
    if (!error && reaction.fault == AFTN_SILENCE) {
        GATEWAY_EVENT(r->channel->gateway, EVENT_AFTN_NO_CHECK,
                      EV_STR("circuit", r->channel->name));
        error = channel_note_silence(r);
    }
    if (!error)
        error = channel_review_outage(r);
    if (!error)
        error = channel_review_loop(r);
    /* The number of this check shows the centre which messages the loop has swallowed. */
    if (!error && is_cut_off && !r->head->outage.is_looped &&
        r->head->procedure.agreed.check_interval_ms)
        error = send_check(r, 0);
    if (!error && !reaction.send_check && channel_claim_check(r->channel))
        error = send_check(r, 0);
    return error ? error : watch_mta(r);
}
