/* SPDX-License-Identifier: Apache-2.0 */
/* Sends one message at a time: it is numbered and journalled, flushed, written, and confirmed.
 * unconfirmed.c handles a missing confirmation. in_flight.c handles the exception, a busy circuit
 * without acknowledgements, on which several messages can be outstanding. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/state/digest.h"

#include <assert.h>
#include <stdio.h>
#include <sys/eventfd.h>

static const struct digest no_apdu;

int channel_number(struct channel *c, struct journal_entry *entry, struct arena *arena)
{
    struct journal_head *head = journal_begin(c->journal);
    char minute[AFTN_TIME + 1], time[AFTN_INDICATION + 1];
    struct aftn_message m;
    struct buf octets;
    struct why why;
    int error;

    buf_init(&octets, JOURNAL_MEMORY);
    if (aftn_read(entry->octets, arena, &m) < 0)
        buf_fail(&octets, X4_ENOMEM);
    entry->serial = 0;
    entry->is_counted = true;
    entry->time_ms = clock_wall_ms();
    entry->direction = JOURNAL_OUT;
    entry->origin = channel_origin(m.filing_time, m.originator, arena);
    entry->id = m.id = aftn_procedure_number(&head->procedure, entry->time_ms);
    aftn_filing_time(entry->time_ms, minute);
    snprintf(time, sizeof(time), "%s%02d", minute, (int)(entry->time_ms % MINUTE_MS / SECOND_MS));
    m.service_indication = slice_make(time, c->heading_digits);
    aftn_write(&m, c->format, &octets);
    error = octets.error;
    entry->octets = arena_keep(arena, &octets);
    if (!error && !entry->octets.p)
        error = X4_ENOMEM;
    if (!error && c->medium->stage && c->medium->stage(c, entry->octets, &why)) {
        c->stability.has_failed_write = true;
        channel_set_state(c, &why);
        error = X4_EIO;
    }
    journal_put(c->journal, entry);
    return journal_end(c->journal, error);
}

int channel_renumber(struct channel *c, struct journal_entry *entry, struct arena *arena)
{
    entry->state = JOURNAL_BROKEN;
    journal_put(c->journal, entry);
    entry->state = JOURNAL_OPEN;
    entry->is_conversion = false;
    return channel_number(c, entry, arena);
}

int channel_prepare(struct channel *c, struct journal_entry *entry, struct slice apdu,
                    struct arena *arena)
{
    struct journal_head *head = journal_begin(c->journal);
    int error;

    assert(apdu.len == sizeof(head->unconfirmed_apdu));
    entry->state = JOURNAL_OPEN;
    error = channel_number(c, entry, arena);
    head->unconfirmed = entry->serial;
    memcpy(head->unconfirmed_apdu, apdu.p, apdu.len);
    return journal_end(c->journal, error);
}

void channel_note_acknowledgement(struct channel *c, struct aftn_id id)
{
    pthread_mutex_lock(&c->lock);
    if (id.number == c->awaited.number && strcmp(id.circuit, c->awaited.circuit) == 0) {
        c->awaited.digits = 0;
        c->echo.has_heard_centre = true;
        probation_end(&c->probation);
        pthread_cond_broadcast(&c->changed);
    }
    pthread_mutex_unlock(&c->lock);
}

int channel_give_up_link(struct channel *c, const struct why *why)
{
    if (channel_status(c).is_up)
        channel_set_state(c, why);
    eventfd_write(c->wake, 1);
    return X4_ENET;
}

int channel_write(struct channel *c, int64_t serial, struct slice octets, struct why *why)
{
    int error;

    pthread_mutex_lock(&c->writing);
    error = channel_check_link(c, why);
    /* On a new connection, this message would overtake those that have to be repeated. */
    if (!error && c->is_plain && channel_progress(c).connection != c->turn_connection)
        error = why_set(why, X4_ENET, "the connection to the centre was replaced");
    if (!error && c->medium->write(c, serial, octets, why)) {
        c->stability.has_failed_write = true;
        error = channel_give_up_link(c, why);
    }
    if (!error)
        channel_count_written(c, octets.len);
    pthread_mutex_unlock(&c->writing);
    return error;
}

static int write_and_await_tcp(struct channel *c, const struct journal_entry *entry,
                               struct why *why)
{
    const int error = channel_write(c, entry->serial, entry->octets, why);

    if (error)
        return error;
    if (!channel_await_tcp(c))
        return why_set(why, X4_ENET, CHANNEL_FAILED_UNCONFIRMED);
    channel_confirm_in_flight(c);
    return X4_OK;
}

/* The longest message needs 77 s on the slowest line, and its ACK may have to wait for a message in
 * the other direction. An ack-timeout that the operator has set includes these times. */
static int64_t ack_timeout_ms(const struct channel *c, size_t bytes_sent, int64_t bytes_read)
{
    int64_t bytes_ahead = bytes_read < AFTN_MESSAGE ? bytes_read : AFTN_MESSAGE;

    if (conf_is_set(&c->gateway->node, "ack-timeout"))
        return c->patience_ms;
    /* After a late ACK, the needless repetition still occupies the line. Without this allowance,
     * every later message would time out and be repeated too. */
    if (c->attempts.follows_repetition && !c->attempts.misses)
        bytes_ahead += AFTN_MESSAGE;
    return c->patience_ms + ((int64_t)bytes_sent + bytes_ahead) * c->slowest_byte_ms;
}

/* Does not wait for the ACK of a channel check, which is the only kind of message without an
 * origin. */
static int write_and_await_ack(struct channel *c, const struct journal_entry *entry,
                               struct why *why)
{
    const int64_t began_ms = clock_ms();
    const int64_t read_before = c->bytes_read;
    const bool expects_ack = c->has_ack && entry->origin.len;
    char id[AFTN_ID_TEXT];
    unsigned sent_on_connection;
    int error;

    pthread_mutex_lock(&c->lock);
    c->awaited = entry->id;
    sent_on_connection = c->progress.connection;
    pthread_mutex_unlock(&c->lock);
    error = channel_write(c, entry->serial, entry->octets, why);
    pthread_mutex_lock(&c->lock);
    while (!error && expects_ack && c->awaited.digits) {
        const int64_t deadline =
            began_ms + ack_timeout_ms(c, entry->octets.len, c->bytes_read - read_before);
        const bool is_disconnected =
            !c->status.is_up || c->progress.connection != sent_on_connection;

        if (is_disconnected || clock_ms() >= deadline)
            error = why_set(why, clock_ms() >= deadline ? X4_ETIMEOUT : X4_ESTATE,
                            "the centre has not acknowledged %s", aftn_id_print(entry->id, id));
        else
            clock_wait(&c->changed, &c->lock, deadline);
    }
    pthread_mutex_unlock(&c->lock);
    if (error == X4_ETIMEOUT)
        channel_give_up_link(c, why);
    return error;
}

int channel_write_and_wait(struct channel *c, const struct journal_entry *entry, struct why *why)
{
    return c->is_plain ? write_and_await_tcp(c, entry, why) : write_and_await_ack(c, entry, why);
}

bool channel_sends_queued(const struct journal_head *head)
{
    return slice_eq(slice_make(head->unconfirmed_apdu, DIGEST_OCTETS), digest_view(&no_apdu));
}

void channel_advance(struct channel *c, struct journal_head *head)
{
    const struct slice apdu = slice_make(head->unconfirmed_apdu, DIGEST_OCTETS);

    if (channel_sends_queued(head))
        journal_dequeue(c->journal, head->unconfirmed_destination);
    else
        state_run(c->gateway->state,
                  SQL("UPDATE plans SET done = done + 1 WHERE apdu = ?", SQL_BLOB(apdu)));
    head->unconfirmed = 0;
}

void channel_restart_plan(struct channel *c, struct slice apdu)
{
    state_run(c->gateway->state, SQL("UPDATE plans SET done = 0 WHERE apdu = ?", SQL_BLOB(apdu)));
}

/* Losing this update in a power failure only causes a repetition. So it is flushed with the next
 * message, or by channel_keep_sending() when the channel is idle. */
int channel_conclude(struct channel *c, struct journal_entry *entry)
{
    struct journal_head *head = journal_begin(c->journal);

    assert(entry->serial == head->unconfirmed && entry->state != JOURNAL_OPEN);
    if (c->is_turn_restricted && c->is_turn_for_distress && !channel_sends_queued(head))
        channel_note_unproven(c, head);
    channel_advance(c, head);
    journal_put(c->journal, entry);
    head->confirmations++;
    return journal_end(c->journal, X4_OK);
}

int channel_transmit(struct channel *c, struct journal_entry entry, struct why *why)
{
    int error;

    if (journal_flush(c->journal))
        error = why_no_state(why);
    else
        error = channel_write_and_wait(c, &entry, why);
    channel_note_attempt(c, error);
    if (error)
        return error;
    entry.state = JOURNAL_DONE;
    return channel_conclude(c, &entry) ? why_no_state(why) : X4_OK;
}

/* ---- the channel's own messages -------------------------------------------------------------- */

/* The new entry inherits the identifiers of the entry that caused it, so that a search finds
 * both. */
static int send_queued(struct channel *c, struct why *why)
{
    const enum destination destination = journal_aftn_queue(c->journal);
    struct journal_entry entry = {.serial = 0};
    struct queue_entry queued;
    bool is_taken_over = false;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = journal_peek(c->journal, destination, &arena, &queued);
    if (!error && queued.serial)
        journal_get(c->journal, queued.serial, &arena, &entry);
    if (entry.state == JOURNAL_SET_ASIDE && slice_eq(queued.action, SLICE_LIT(CHANNEL_REPEATED))) {
        /* Do not repeat a message that was set aside. It already has a case, and would block the
         * channel again. */
        arena_free(&arena);
        journal_begin(c->journal);
        journal_dequeue(c->journal, destination);
        return journal_end(c->journal, X4_OK);
    }
    entry.is_conversion = false;
    entry.cause = queued.serial;
    entry.octets = queued.octets;
    entry.action = queued.action;
    if (!error) {
        journal_begin(c->journal)->unconfirmed_destination = destination;
        error = channel_prepare(c, &entry, digest_view(&no_apdu), &arena);
        /* Channel checks, which have no origin, are excluded so that a lost check opens no case. */
        if (!error && entry.origin.len)
            is_taken_over = channel_take_over(c, SLICE_LIT(""));
        error = journal_end(c->journal, error);
    }
    if (!error && is_taken_over)
        error = channel_write_ahead(c, &entry, why);
    else if (!error)
        error = channel_transmit(c, entry, why);
    arena_free(&arena);
    return error;
}

/* A dead tunnel may reset each connection before the first write. The same service message would
 * then take a new sequence number every second. */
static bool is_connection_too_new(struct channel *c)
{
    return c->is_turn_restricted && clock_ms() - channel_progress(c).connected_ms < CHANNEL_TICK_MS;
}

/* Makes confirmations durable, so that a power failure cannot cause an old message to be resent. */
static void flush_confirmations(struct channel *c, int64_t *flushed)
{
    const int64_t confirmations = journal_head(c->journal).confirmations;

    if (confirmations != *flushed && journal_flush(c->journal) == X4_OK)
        *flushed = confirmations;
}

void channel_keep_sending(struct channel *c)
{
    int64_t flushed = 0;
    struct why why;
    int error = X4_OK;

    while (connection_is_quiet(c->gateway->stop, error ? clock_ms() + CHANNEL_TICK_MS : 0)) {
        if (error || !journal_await_due(c->journal, JOURNAL_AFTN, 0))
            flush_confirmations(c, &flushed);
        error = channel_take_own_turn(c, &why);
        if (error)
            continue;
        if (journal_await_due(c->journal, JOURNAL_AFTN, 0))
            error = is_connection_too_new(c) ? X4_EBUSY : send_queued(c, &why);
        channel_end_turn(c);
        journal_await_due(c->journal, JOURNAL_AFTN, SECOND_MS);
    }
}
