/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises a looped line, on which a modem's test loop or an echoing adapter returns our own
 * output. An echo never reaches the channel procedures, so it is not acknowledged or relayed, and
 * does not count as a sign of the centre. It begins an outage (outage.c).
 *
 * With ACK, the unacknowledged message is repeated until the centre answers. A plain circuit would
 * report each message as sent, so it counts as down, and carries only line tests until one of them
 * does not come back. A line test has no sequence number, so a long loop uses none.
 *
 * All functions run in the receiving thread's transaction, except channel_send_line_test(). */
#include "prog/x400aftn/channel/internal.h"

/* On the slowest line, the first character of an echo is back long before this time. */
enum { LISTEN_MS = 5 * SECOND_MS };

/* ---- recognising an echo; X4_ENOTFOUND means that the frame is not ours ---------------------- */

/* The last inbound heading also counts, because a wrong circuit-in is tolerated. */
static bool does_centre_use_our_letters(struct reception *r)
{
    const struct aftn_procedure *p = &r->head->procedure;
    struct journal_entry last;

    if (strcmp(p->agreed.circuit_in, p->agreed.circuit_out) == 0)
        return true;
    if (journal_find(r->channel->journal, JOURNAL_IN, p->in.last, &r->arena, &last))
        return false;
    return strcmp(last.id.circuit, p->agreed.circuit_out) == 0;
}

static bool awaits_ack(const struct reception *r)
{
    return r->channel->has_ack && r->head->unconfirmed;
}

/* A message that came from this circuit, and that we have sent back, may be a copy from the centre.
 * It only counts as an echo if our ACK for it could be mistaken for the centre's. */
static int find_by_origin(struct reception *r, const struct aftn_message *m, struct slice frame,
                          struct journal_entry *sent)
{
    const struct slice origin = channel_origin(m->filing_time, m->originator, &r->arena);
    char text[AFTN_ID_TEXT];
    const char *id = m->id.digits ? aftn_id_print(m->id, text) : "no heading";

    return journal_select(
        r->channel->gateway->state,
        SQL(JOURNAL_SELECT "origin = ?1 AND +direction = ? AND (transmission_id = ? OR octets = ?)"
                           " AND (? OR NOT EXISTS (SELECT 1 FROM journal WHERE origin = ?1"
                           " AND +direction = ? AND +mts_id NOTNULL)) ORDER BY serial DESC",
            SQL_VAR(origin), SQL_INT(JOURNAL_OUT), SQL_VAR(id), SQL_BLOB(frame),
            SQL_INT(awaits_ack(r)), SQL_INT(JOURNAL_IN)),
        &r->arena, sent);
}

/* If both directions have the same letters, a garbled frame can be from either end. It must not get
 * the ACK that we are waiting for. Two checks can be identical, so a check proves nothing. */
static bool may_be_garbled_echo(const struct reception *r, const struct aftn_arrival *a)
{
    if (a->form == AFTN_CHECK || a->message->originator.len)
        return false;
    if (r->head->outage.is_looped)
        return true;
    return awaits_ack(r) && a->message->id.number == r->head->procedure.out.last;
}

static int find_original(struct reception *r, const struct aftn_arrival *a, struct slice frame,
                         struct journal_entry *sent)
{
    const struct aftn_agreement *agreed = &r->head->procedure.agreed;
    const struct aftn_message *m = a->message;
    struct journal *journal = r->channel->journal;
    int error;

    if (!agreed->digits)
        return find_by_origin(r, m, frame, sent);
    if (!m->id.digits || strcmp(m->id.circuit, agreed->circuit_out) != 0)
        return X4_ENOTFOUND;
    if (does_centre_use_our_letters(r) && !may_be_garbled_echo(r, a))
        return find_by_origin(r, m, frame, sent);
    error = journal_find(journal, JOURNAL_OUT, m->id.number, &r->arena, sent);
    if (error || r->head->outage.is_looped || !m->originator.len)
        return error;
    return slice_eq(sent->origin, channel_origin(m->filing_time, m->originator, &r->arena))
               ? X4_OK
               : X4_ENOTFOUND;
}

static void show_loop(struct channel *c, bool is_looped)
{
    pthread_mutex_lock(&c->lock);
    c->status.is_looped = is_looped;
    pthread_mutex_unlock(&c->lock);
}

/* A connection on probation is dropped. It could otherwise end the probation later, and the
 * distress messages that it has carried into the loop would then count as delivered. */
static int begin_loop(struct reception *r, const struct journal_entry *sent)
{
    struct channel *c = r->channel;

    show_loop(c, true);
    c->echo.review_at = clock_ms() + LISTEN_MS;
    if (c->is_plain && channel_status(c).is_on_probation)
        channel_give_up_link(c, &(const struct why){CHANNEL_IS_LOOPED});
    if (c->is_plain)
        aftn_procedure_resume(&r->head->procedure);
    return channel_begin_looped_outage(r, sent);
}

int channel_take_echo(struct reception *r, const struct aftn_arrival *a, struct slice frame)
{
    struct channel *c = r->channel;
    struct journal_entry sent = {.serial = 0};
    int error;

    if (c->medium != &tcp_medium)
        return X4_ENOTFOUND;
    if (a->form == AFTN_LINE_TEST && r->head->outage.is_looped)
        error = X4_OK;
    else
        error = find_original(r, a, frame, &sent);
    if (error)
        return error;
    c->echo.has_heard_echo = true;
    c->echo.has_heard_centre = false;
    if (!sent.serial)
        return X4_OK;
    journal_put(c->journal, &(struct journal_entry){
                                .time_ms = a->now_ms,
                                .direction = JOURNAL_IN,
                                .id = a->message->id,
                                .octets = frame,
                                .action = SLICE_LIT("echo of our own message, not relayed")});
    return r->head->outage.is_looped ? X4_OK : begin_loop(r, &sent);
}

/* ---- finding the end of a loop --------------------------------------------------------------- */

void channel_send_line_test(struct channel *c)
{
    char own[AFTN_ADDRESS + 1];
    struct buf test;
    struct why why;

    if (!atomic_exchange(&c->echo.is_test_due, false) || !c->user->address(c->gateway, own))
        return;
    buf_init(&test, AFTN_MESSAGE);
    aftn_write_line_test(slice_str(own), c->format, &test);
    if (!test.error && channel_write(c, 0, buf_view(&test), &why) == X4_OK)
        c->echo.tested_connection = c->turn_connection;
    buf_free(&test);
}

/* Without a repetition or a check from the centre, only new mail can test the line. */
static bool has_loop_ended_with_ack(const struct reception *r)
{
    if (r->channel->echo.has_heard_echo)
        return false;
    if (r->channel->echo.has_heard_centre)
        return true;
    return !r->head->unconfirmed && !r->head->procedure.agreed.check_interval_ms;
}

/* Until the centre is heard, input may be a garbled echo, or the beginning of a long one.
 * Afterwards it is the centre's traffic, which may keep a slow line busy for a long time. */
static bool has_loop_ended_without_ack(struct channel *c, unsigned connection)
{
    struct echo *e = &c->echo;
    const bool was_tested = atomic_exchange(&e->tested_connection, 0) == connection;
    const bool has_other_input = c->bytes_read != e->bytes_read && !e->has_heard_centre;
    const bool is_quiet = !e->has_heard_echo && !has_other_input;

    e->bytes_read = c->bytes_read;
    e->is_test_due = is_quiet && !was_tested;
    return is_quiet && was_tested;
}

int channel_review_loop(struct reception *r)
{
    struct channel *c = r->channel;
    const struct tcp_progress progress = channel_progress(c);
    struct echo *e = &c->echo;
    bool has_ended;

    show_loop(c, r->head->outage.is_looped);
    if (!r->head->outage.is_looped)
        return X4_OK;
    if (r->is_input_held || !channel_status(c).is_up)
        e->review_at = clock_ms() + LISTEN_MS;
    if (clock_ms() < e->review_at)
        return X4_OK;
    if (c->is_plain && (progress.acknowledged < progress.written ||
                        clock_ms() < progress.acknowledged_ms + LISTEN_MS))
        return X4_OK;
    has_ended = c->has_ack ? has_loop_ended_with_ack(r)
                           : has_loop_ended_without_ack(c, progress.connection);
    e->review_at = clock_ms() + LISTEN_MS;
    e->has_heard_echo = false;
    return has_ended ? channel_end_looped_outage(r) : X4_OK;
}
