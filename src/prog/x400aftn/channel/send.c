/* SPDX-License-Identifier: Apache-2.0 */
/* Sends one message at a time: it is numbered and journalled, flushed, written, and confirmed.
 *
 * A message that was not confirmed, because the line or the process failed, goes before any other.
 * Where the centre acknowledges, it keeps its number, by which the centre knows a repetition. On a
 * plain connection it gets a new one, and is the only message that can arrive twice. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/state/digest.h"

#include <assert.h>
#include <sys/eventfd.h>

/* Counts the confirmed messages of each APDU. */
static const struct state_table parts_table = {"parts", STATE_DAYS(CHANNEL_APDU_DAYS)};
static const struct digest no_apdu;

int64_t channel_parts_taken(struct channel *c, struct slice apdu)
{
    return state_add(c->gateway->state, &parts_table, apdu, 0);
}

int channel_prepare(struct channel *c, struct journal_entry entry, struct slice apdu)
{
    struct journal_head *head = journal_begin(c->journal);
    struct aftn_message m;
    struct arena arena;
    struct buf octets;
    struct why why;
    int error;

    assert(apdu.len == sizeof(head->unconfirmed_apdu));
    arena_init(&arena, JOURNAL_MEMORY);
    buf_init(&octets, JOURNAL_MEMORY);
    if (aftn_read(entry.octets, &arena, &m) < 0)
        buf_fail(&octets, X4_ENOMEM);
    entry.serial = 0;
    entry.time_ms = clock_wall_ms();
    entry.direction = JOURNAL_OUT;
    entry.state = JOURNAL_OPEN;
    entry.origin = channel_origin(m.filing_time, m.originator, &arena);
    entry.id = m.id = aftn_procedure_number(&head->procedure, entry.time_ms);
    aftn_write(&m, c->format, &octets);
    entry.octets = buf_view(&octets);
    if (!octets.error && c->medium->stage && c->medium->stage(c, entry.octets, &why)) {
        channel_set_state(c, why.text);
        buf_fail(&octets, X4_EIO);
    }
    journal_put(c->journal, &entry);
    journal_index(c->journal, &entry);
    head->unconfirmed = entry.serial;
    memcpy(head->unconfirmed_apdu, apdu.p, apdu.len);
    error = journal_end(c->journal, octets.error);
    buf_free(&octets);
    arena_free(&arena);
    return error;
}

void channel_note_acknowledgement(struct channel *c, struct aftn_id id)
{
    pthread_mutex_lock(&c->lock);
    if (id.number == c->awaited.number && strcmp(id.circuit, c->awaited.circuit) == 0) {
        c->awaited.digits = 0;
        pthread_cond_broadcast(&c->changed);
    }
    pthread_mutex_unlock(&c->lock);
}

static int give_up_line(struct channel *c, const struct why *why)
{
    if (channel_status(c).is_up)
        channel_set_state(c, why->text);
    eventfd_write(c->wake, 1);
    return X4_ENET;
}

int channel_write(struct channel *c, int64_t serial, struct slice octets, struct why *why)
{
    int error;

    pthread_mutex_lock(&c->writing);
    error = channel_check_up(c, why);
    if (!error && c->medium->write(c, serial, octets, why))
        error = give_up_line(c, why);
    pthread_mutex_unlock(&c->writing);
    return error;
}

static int write_and_wait(struct channel *c, const struct journal_entry *entry, struct why *why)
{
    const int64_t deadline = clock_ms() + c->patience_ms;
    char id[AFTN_ID_TEXT];
    unsigned opening;
    int error;

    pthread_mutex_lock(&c->lock);
    c->awaited = entry->id;
    opening = c->openings;
    pthread_mutex_unlock(&c->lock);
    error = channel_write(c, entry->serial, entry->octets, why);
    pthread_mutex_lock(&c->lock);
    while (!error && c->has_ack && c->awaited.digits) {
        if (!c->status.is_up || c->openings != opening || clock_ms() >= deadline)
            error = why_set(why, clock_ms() >= deadline ? X4_ETIMEOUT : X4_ENET,
                            "the centre has not acknowledged %s", aftn_id_print(entry->id, id));
        else
            clock_wait(&c->changed, &c->lock, deadline);
    }
    c->status.sent += !error;
    pthread_mutex_unlock(&c->lock);
    return error == X4_ETIMEOUT ? give_up_line(c, why) : error;
}

/* This needs no flush: if it is lost, the message is unconfirmed again. */
static int confirm(struct channel *c, struct journal_entry *entry)
{
    struct journal_head *head = journal_begin(c->journal);
    const struct slice apdu = slice_make(head->unconfirmed_apdu, DIGEST_OCTETS);

    if (slice_eq(apdu, digest_view(&no_apdu)))
        journal_pay(c->journal, JOURNAL_LINE);
    else
        state_add(c->gateway->state, &parts_table, apdu, 1);
    entry->state = JOURNAL_DONE;
    journal_put(c->journal, entry);
    head->unconfirmed = 0;
    return journal_end(c->journal, X4_OK);
}

int channel_transmit(struct channel *c, struct why *why)
{
    struct journal_entry entry;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    if (journal_get(c->journal, journal_head(c->journal).unconfirmed, &arena, &entry) ||
        journal_flush(c->journal))
        error = why_no_state(why);
    else if ((error = write_and_wait(c, &entry, why)) == X4_OK)
        error = confirm(c, &entry) ? why_no_state(why) : X4_OK;
    arena_free(&arena);
    return error;
}

static int renumber_unconfirmed(struct channel *c)
{
    const struct journal_head head = *journal_begin(c->journal);
    struct journal_entry entry;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = journal_get(c->journal, head.unconfirmed, &arena, &entry);
    if (!error) {
        entry.state = JOURNAL_BROKEN;
        journal_put(c->journal, &entry);
        error = channel_prepare(c, entry, slice_make(head.unconfirmed_apdu, DIGEST_OCTETS));
    }
    arena_free(&arena);
    return journal_end(c->journal, error);
}

void channel_end_turn(struct channel *c)
{
    pthread_mutex_lock(&c->lock);
    c->turn++;
    pthread_cond_broadcast(&c->changed);
    pthread_mutex_unlock(&c->lock);
}

int channel_take_turn(struct channel *c, struct why *why)
{
    const bool keeps_number = c->has_ack || c->medium->stage;
    int error;

    pthread_mutex_lock(&c->lock);
    for (const unsigned ticket = c->tickets++; c->turn != ticket;)
        pthread_cond_wait(&c->changed, &c->lock);
    pthread_mutex_unlock(&c->lock);
    error = channel_check_up(c, why);
    if (!error && journal_head(c->journal).unconfirmed)
        error =
            !keeps_number && renumber_unconfirmed(c) ? why_no_state(why) : channel_transmit(c, why);
    if (error)
        channel_end_turn(c);
    return error;
}

/* ---- the channel's own messages -------------------------------------------------------------- */

/* A message has the identifiers of its cause, so that a search finds both. */
static int pay_debt(struct channel *c, struct why *why)
{
    struct journal_entry entry = {.serial = 0};
    struct journal_debt debt;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = journal_oldest_debt(c->journal, JOURNAL_LINE, &arena, &debt);
    if (!error && debt.serial)
        journal_get(c->journal, debt.serial, &arena, &entry);
    entry.cause = debt.serial;
    entry.octets = debt.octets;
    entry.action = debt.action;
    if (!error)
        error = channel_prepare(c, entry, digest_view(&no_apdu));
    arena_free(&arena);
    return error ? error : channel_transmit(c, why);
}

void channel_keep_sending(struct channel *c)
{
    struct why why;

    for (int error = X4_OK;
         connection_is_quiet(c->gateway->stop, error ? clock_ms() + CHANNEL_TICK_MS : 0);) {
        error = channel_take_turn(c, &why);
        if (error)
            continue;
        if (journal_await_debt(c->journal, JOURNAL_LINE, 0))
            error = pay_debt(c, &why);
        channel_end_turn(c);
        journal_await_debt(c->journal, JOURNAL_LINE, SECOND_MS);
    }
}
