/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a busy plain circuit (TCP without ACK) carry several messages per round trip.
 *
 * Normally a message stays in the MTA until the centre's TCP has acknowledged it. While such
 * acknowledgements keep arriving, the gateway takes the message over instead, so that the MTA can
 * offer the next one. The message is then "in flight": it is stored in the queue JOURNAL_IN_FLIGHT
 * before it is written, and counts as sent only when it is acknowledged.
 *
 * If the connection or the gateway ends first, the messages in flight are repeated on the next
 * connection before anything else. All messages in the queue therefore belong to one connection.
 * While they cannot be repeated, each has a case at the control position. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/core/observations.h"
#include "gateway/state/digest.h"

#include <sys/eventfd.h>

enum {
    BUSY_MS = SECOND_MS, /* A circuit counts as busy for this long after an acknowledgement. */
    /* No cases are opened if the circuit reconnects within this time. */
    RECONNECT_MS = 3 * SECOND_MS,
    /* the interval between checks for cases that an operator has closed */
    REVIEW_MS = SECOND_MS,
    ENVELOPE_MAX = 16 * KIB, /* A message with a longer envelope is not taken over. */
};

bool channel_has_in_flight(struct channel *c)
{
    return journal_head(c->journal).queues[JOURNAL_IN_FLIGHT].length > 0;
}

static _Atomic int64_t *end_offset_of(struct channel *c, int64_t position)
{
    return &c->in_flight.ends[position % CHANNEL_IN_FLIGHT_MAX];
}

int channel_read_in_flight(struct channel *c, int64_t position, struct arena *arena,
                           struct message_in_flight *out)
{
    struct queue_entry queued;
    int error = journal_get_queued(c->journal, JOURNAL_IN_FLIGHT, position, arena, &queued);

    *out = (struct message_in_flight){.apdu = SLICE_NONE};
    if (error)
        return error;
    if (queued.octets.len >= DIGEST_OCTETS) {
        out->apdu = slice_make(queued.octets.p, DIGEST_OCTETS);
        out->envelope =
            slice_make(queued.octets.p + DIGEST_OCTETS, queued.octets.len - DIGEST_OCTETS);
    }
    error = journal_get(c->journal, queued.serial, arena, &out->entry);
    if (error != X4_ENOTFOUND)
        return error;
    /* The entry has expired. This only happens to an abandoned entry, if the circuit is down for
     * longer than journal-retention. */
    out->entry = (struct journal_entry){.serial = queued.serial, .state = JOURNAL_SET_ASIDE};
    return X4_OK;
}

static void start_polling(struct channel *c)
{
    if (!atomic_exchange(&c->in_flight.is_polled, true))
        eventfd_write(c->wake, 1);
}

/* ---- removing the first message in flight, within a transaction ------------------------------ */

static int mark_sent(struct channel *c, struct message_in_flight *m, struct arena *arena)
{
    m->entry.state = JOURNAL_DONE;
    journal_put(c->journal, &m->entry);
    journal_dequeue(c->journal, JOURNAL_IN_FLIGHT);
    return m->envelope.len ? c->user->sent(c->gateway, &m->entry, m->apdu, arena) : X4_OK;
}

void channel_drop_in_flight(struct channel *c, const struct message_in_flight *m)
{
    channel_restart_plan(c, m->apdu);
    journal_dequeue(c->journal, JOURNAL_IN_FLIGHT);
}

/* ---- while the connection works -------------------------------------------------------------- */

static bool is_first_acknowledged(struct channel *c, const struct journal_head *head,
                                  const struct tcp_progress *progress)
{
    if (!head->queues[JOURNAL_IN_FLIGHT].length)
        return false;
    if (!progress->connection || progress->connection != c->in_flight.connection)
        return false;
    return *end_offset_of(c, head->queues[JOURNAL_IN_FLIGHT].first) <= progress->acknowledged;
}

static int confirm(struct channel *c, struct journal_head *head,
                   const struct tcp_progress *progress)
{
    struct message_in_flight m;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, JOURNAL_MEMORY);
    while (!error && is_first_acknowledged(c, head, progress)) {
        const int64_t first = head->queues[JOURNAL_IN_FLIGHT].first;

        error = channel_read_in_flight(c, first, &arena, &m);
        if (!error)
            error = mark_sent(c, &m, &arena);
        head->confirmations++;
        arena_reset(&arena);
    }
    arena_free(&arena);
    return error;
}

void channel_confirm_in_flight(struct channel *c)
{
    const struct journal_head committed = journal_head(c->journal);
    const struct tcp_progress progress = channel_progress(c);
    struct journal_head *head;
    int64_t queued_for_mta;
    int error;

    if (!is_first_acknowledged(c, &committed, &progress))
        return;
    head = journal_begin(c->journal);
    queued_for_mta = head->queues[JOURNAL_MTA].length;
    error = confirm(c, head, &progress);
    if (head->queues[JOURNAL_MTA].length > queued_for_mta)
        journal_end_durably(c->journal, error); /* Queued reports are only sent after a flush. */
    else
        journal_end(c->journal, error);
}

/* The row of a message from the MTA holds the digest of its APDU, followed by the envelope. */
static void enqueue_unconfirmed(struct channel *c, struct journal_head *head, struct slice envelope)
{
    uint8_t octets[DIGEST_OCTETS + ENVELOPE_MAX];
    struct queue_entry queued = {.serial = head->unconfirmed, .octets = SLICE_LIT("")};

    if (!channel_sends_queued(head)) {
        memcpy(octets, head->unconfirmed_apdu, DIGEST_OCTETS);
        memcpy(octets + DIGEST_OCTETS, envelope.p, envelope.len);
        queued.octets = slice_make(octets, DIGEST_OCTETS + envelope.len);
    }
    c->in_flight.connection = c->turn_connection;
    c->in_flight.newest =
        head->queues[JOURNAL_IN_FLIGHT].first + head->queues[JOURNAL_IN_FLIGHT].length;
    *end_offset_of(c, c->in_flight.newest) = INT64_MAX; /* unknown until the message is written */
    journal_enqueue(c->journal, JOURNAL_IN_FLIGHT, queued);
    channel_advance(c, head);
}

bool channel_take_over(struct channel *c, struct slice envelope)
{
    const struct tcp_progress progress = channel_progress(c);
    const bool is_busy =
        progress.acknowledged > 0 && clock_ms() - progress.acknowledged_ms < BUSY_MS;
    struct journal_head *head;
    int error;

    if (!is_busy || c->is_turn_restricted)
        return false;
    if (envelope.len > ENVELOPE_MAX)
        return false;
    head = journal_begin(c->journal);
    error = confirm(c, head, &progress);
    if (error || head->queues[JOURNAL_IN_FLIGHT].length >= CHANNEL_IN_FLIGHT_MAX) {
        journal_end(c->journal, error);
        return false;
    }
    enqueue_unconfirmed(c, head, envelope);
    return journal_end(c->journal, X4_OK) == X4_OK;
}

/* Every failure ends the connection, so that the message is repeated like the others in flight. */
int channel_write_ahead(struct channel *c, const struct journal_entry *entry, struct why *why)
{
    struct tcp_progress progress;

    if (journal_flush(c->journal)) {
        why_no_state(why);
        return channel_give_up_link(c, why);
    }
    if (channel_write(c, entry->serial, entry->octets, why))
        return X4_OK;
    progress = channel_progress(c);
    if (progress.connection == c->turn_connection)
        *end_offset_of(c, c->in_flight.newest) = progress.written;
    if (!channel_status(c).is_up) /* The receiving thread may have made its last check already. */
        channel_confirm_in_flight(c);
    start_polling(c);
    return X4_OK;
}

/* ---- after the connection has ended ---------------------------------------------------------- */

static bool is_closed(enum channel_case state)
{
    return state == CHANNEL_CASE_CLOSED || state == CHANNEL_CASE_RESENT;
}

/* Abandons a message whose case an operator has closed. The message remains in the queue until it
 * is due for repetition, so this function may be called for it more than once. */
static int abandon(struct channel *c, struct message_in_flight *m, enum channel_case state,
                   struct arena *arena)
{
    struct observed_reply reply = {
        m->entry.mts_id, REPLY_REFUSED,
        "the AFTN centre never confirmed the message, and an operator closed the case"};
    int error = X4_OK;

    if (m->entry.state == JOURNAL_SET_ASIDE)
        return X4_OK;
    if (state == CHANNEL_CASE_RESENT) {
        reply.result = REPLY_PASSED;
        reply.words = "resent by an operator as a new message";
    } else if (m->envelope.len) {
        error = c->user->given_up(c->gateway, &m->entry, m->envelope, arena);
    }
    if (error)
        return error;
    m->entry.state = JOURNAL_SET_ASIDE;
    journal_put(c->journal, &m->entry);
    observe_reply(c->gateway, reply);
    return X4_OK;
}

static int renumber(struct channel *c, struct journal_entry *entry, struct arena *arena)
{
    const int64_t broken = entry->serial;
    const int error = channel_renumber(c, entry, arena);

    if (error)
        return error;
    state_run(c->gateway->state,
              SQL("UPDATE queue SET serial = ? WHERE destination = ? AND serial = ?",
                  SQL_VAR(entry->serial), SQL_INT(JOURNAL_IN_FLIGHT), SQL_INT(broken)));
    return c->user->move_case(c->gateway, broken, entry->serial);
}

static int repeat(struct channel *c, struct message_in_flight *m, struct arena *arena,
                  struct why *why)
{
    int error = channel_write_and_wait(c, &m->entry, why);

    if (error)
        return error;
    journal_begin(c->journal);
    error = c->user->resolve_case(c->gateway, m->entry.serial);
    if (!error)
        error = mark_sent(c, m, arena);
    return journal_end_durably(c->journal, error) ? why_no_state(why) : X4_OK;
}

static int repeat_or_drop_first(struct channel *c, struct arena *arena, struct why *why)
{
    const struct journal_head *head = journal_begin(c->journal);
    struct message_in_flight m;
    int error = channel_read_in_flight(c, head->queues[JOURNAL_IN_FLIGHT].first, arena, &m);
    const enum channel_case state = c->user->case_state(c->gateway, m.entry.serial);
    const bool is_abandoned = is_closed(state) || m.entry.state == JOURNAL_SET_ASIDE;

    if (!error)
        error = is_abandoned ? abandon(c, &m, state, arena) : renumber(c, &m.entry, arena);
    if (!error && is_abandoned)
        channel_drop_in_flight(c, &m);
    if (journal_end_durably(c->journal, error))
        return why_no_state(why);
    return is_abandoned ? X4_OK : repeat(c, &m, arena, why);
}

int channel_repeat_in_flight(struct channel *c, struct why *why)
{
    while (c->in_flight.connection != c->turn_connection && channel_has_in_flight(c)) {
        struct arena arena;
        int error;

        arena_init(&arena, JOURNAL_MEMORY);
        error = repeat_or_drop_first(c, &arena, why);
        arena_free(&arena);
        if (error)
            return error;
    }
    c->in_flight.list_at = 0;
    return X4_OK;
}

static int open_case(struct channel *c, const struct journal_entry *entry, bool is_first)
{
    observe_reply(c->gateway,
                  (struct observed_reply){entry->mts_id, REPLY_DEFERRED,
                                          "the circuit failed before the AFTN centre confirmed the "
                                          "message; see x400ctl aftn cases"});
    return c->user->fault(
        c->gateway, is_first ? CHANNEL_UNCONFIRMED : CHANNEL_ALSO_UNCONFIRMED, entry,
        "The circuit failed before the centre confirmed this message, so it may not have arrived. "
        "The gateway resends it when the circuit is restored. If you close this case, the "
        "originator gets a non-delivery report instead. To send the message over an alternate "
        "route now, use the 'correct' action with --into amhs.");
}

/* Sets *has_changed if the transaction has to be flushed. */
static int review_case(struct channel *c, struct message_in_flight *m, bool is_first,
                       struct arena *arena, bool *has_changed)
{
    const enum channel_case state = c->user->case_state(c->gateway, m->entry.serial);

    if (state == CHANNEL_CASE_OPEN || m->entry.state == JOURNAL_SET_ASIDE)
        return X4_OK;
    *has_changed = true;
    return is_closed(state) ? abandon(c, m, state, arena) : open_case(c, &m->entry, is_first);
}

static void review_cases(struct channel *c)
{
    const struct journal_head *head = journal_begin(c->journal);
    struct message_in_flight m;
    bool has_changed = false;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, JOURNAL_MEMORY);
    for (int64_t i = 0; !error && i < head->queues[JOURNAL_IN_FLIGHT].length; i++) {
        error = channel_read_in_flight(c, head->queues[JOURNAL_IN_FLIGHT].first + i, &arena, &m);
        if (!error)
            error = review_case(c, &m, i == 0, &arena, &has_changed);
        arena_reset(&arena);
    }
    arena_free(&arena);
    if (journal_end(c->journal, error) == X4_OK && has_changed)
        journal_flush(c->journal);
}

void channel_list_in_flight(struct channel *c)
{
    struct in_flight *f = &c->in_flight;

    if (!channel_has_in_flight(c))
        return;
    if (channel_status(c).is_up && f->connection == channel_progress(c).connection)
        return; /* Their connection may still confirm them. */
    if (!f->list_at)
        f->list_at = clock_ms() + RECONNECT_MS;
    if (clock_ms() < f->list_at)
        return;
    review_cases(c);
    f->list_at = clock_ms() + REVIEW_MS;
}
