/* SPDX-License-Identifier: Apache-2.0 */
/* Follows an outage that only the channel procedures reveal, because the connection stays up: the
 * centre falls silent, the last number that it has received is overdue, or the line is looped. Mail
 * then prefers other routes (A4.4.1.3.2.1), and a case lists the messages in doubt.
 *
 * All functions run in the receiving thread's transaction, except channel_load_outage(). */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/state/pack.h"

enum {
    BACKLOG_ENTRIES = 2000,  /* more messages than the buffer of a terminal server holds */
    HISTORY_ENTRIES = 10000, /* how far back the journal is searched for the centre's pauses */
    STANDARD_INTERVAL_MS = 20 * MINUTE_MS,
    CLOCK_AHEAD_MS = 2 * MINUTE_MS, /* The centre may begin its day this much earlier than we do. */
};

/* The only row holds journal_head.outage, so that restarting the gateway does not end an outage. */
static const struct state_table outage_table = {"outage", STATE_FOREVER};

static int save(struct reception *r)
{
    const struct journal_outage *o = &r->head->outage;
    const int64_t values[] = {o->is_silent,    o->is_overdue,        o->case_id,
                              o->received,     o->received_number,   o->reported_ms,
                              o->complaint_ms, o->is_until_midnight, o->is_looped};
    struct buf row;
    int error;

    buf_init(&row, PACKED_MAX);
    for (size_t i = 0; i < sizeof(values) / sizeof(*values); i++)
        pack_number(&row, values[i]);
    error = row.error;
    if (!error)
        error = state_put(r->channel->gateway->state, &outage_table, SLICE_NONE, buf_view(&row));
    buf_free(&row);
    return error;
}

int channel_load_outage(struct channel *c)
{
    struct arena arena;
    struct slice value;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = state_get(c->gateway->state, &outage_table, SLICE_NONE, &arena, &value);
    if (!error) {
        struct journal_head *head = journal_begin(c->journal);
        struct journal_outage *o = &head->outage;
        struct cursor in = cursor_make(value);

        o->is_silent = unpack_number(&in, 0, 1);
        o->is_overdue = unpack_number(&in, 0, 1);
        o->case_id = unpack_number(&in, 0, INT64_MAX);
        o->received = unpack_number(&in, 0, INT64_MAX);
        o->received_number = unpack_number(&in, 0, INT64_MAX);
        o->reported_ms = unpack_number(&in, 0, INT64_MAX);
        o->complaint_ms = unpack_number(&in, 0, INT64_MAX);
        o->is_until_midnight = unpack_number(&in, 0, 1);
        o->is_looped = unpack_number(&in, 0, 1);
        head->procedure.is_silent = o->is_silent && head->procedure.agreed.check_interval_ms;
        error = journal_end(c->journal, in.error);
    }
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* ---- the case -------------------------------------------------------------------------------- */

static int limit_case(struct reception *r, int64_t last)
{
    const int64_t id = r->head->outage.case_id;

    r->head->outage.case_id = 0;
    return id ? r->channel->user->limit_doubt(r->channel->gateway, id, last) : X4_OK;
}

/* The new case takes over the messages that it shares with the previous case of the outage. */
static int open_case(struct reception *r, enum channel_fault fault, struct journal_span span,
                     const char *words)
{
    const int error = words ? limit_case(r, span.after) : X4_ENOMEM;

    if (error)
        return error;
    return r->channel->user->doubt(r->channel->gateway, fault, span, words,
                                   &r->head->outage.case_id);
}

/* Messages after the entry `last` are not in doubt. If the line is still looped, the case is
 * followed until the loop ends. */
static int end_outage(struct reception *r, int64_t last)
{
    const int error = r->head->outage.is_looped ? X4_OK : limit_case(r, last);

    r->head->outage.is_silent = r->head->outage.is_overdue = false;
    return error ? error : save(r);
}

/* Finds the newest entry that we have received from the centre, or 0. */
static int find_last_heard(struct reception *r, int64_t *serial)
{
    const int error =
        state_row(r->channel->gateway->state,
                  SQL("SELECT serial FROM journal WHERE +direction = ? AND +number NOTNULL"
                      " ORDER BY serial DESC",
                      SQL_INT(JOURNAL_IN)),
                  NULL, SQL_INTO(SQL_VAR(*serial)));

    if (error == X4_ENOTFOUND)
        *serial = 0;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* ---- a looped line --------------------------------------------------------------------------- */

/* The loop may have begun in the middle of the previous message, which then has no complete echo.
 * Returns the first entry that may have been lost. */
static int64_t first_lost(struct reception *r, const struct journal_entry *echoed)
{
    int64_t previous = 0, carried_ms = 0;
    const int error = state_row(
        r->channel->gateway->state,
        SQL("SELECT serial, time_ms + length(octets) * ? FROM journal WHERE serial < ?"
            " AND +direction = ? AND +origin NOTNULL ORDER BY serial DESC",
            SQL_INT(r->channel->slowest_byte_ms), SQL_VAR(echoed->serial), SQL_INT(JOURNAL_OUT)),
        NULL, SQL_INTO(SQL_VAR(previous), SQL_VAR(carried_ms)));

    return !error && carried_ms >= echoed->time_ms ? previous : echoed->serial;
}

/* A carrier often loops a line because it has failed. Only a centre that sends checks shows when
 * the line last worked. */
int channel_begin_looped_outage(struct reception *r, const struct journal_entry *echoed)
{
    static const char words[] =
        "The line returns the gateway's own messages, so the centre may be cut off. Ask the "
        "carrier to remove the test loop, or turn off echo in the modem or terminal server. Until "
        "then, mail takes an alternate route or remains queued.";
    const struct channel *c = r->channel;
    struct journal_outage *o = &r->head->outage;
    const int64_t first = first_lost(r, echoed);
    struct journal_span span = {0, INT64_MAX};
    int error = find_last_heard(r, &span.after);

    if (error)
        return error;
    if (!r->head->procedure.check_received_ms || span.after >= first)
        span.after = first - 1;
    if (c->has_ack || o->is_overdue || o->is_silent)
        error = c->user->fault(c->gateway, CHANNEL_LOOPED, NULL, words);
    else
        error = open_case(r, CHANNEL_LOOPED, span, words);
    o->is_looped = true;
    return error ? error : save(r);
}

int channel_end_looped_outage(struct reception *r)
{
    struct journal_outage *o = &r->head->outage;

    o->is_looped = false;
    return o->is_overdue || o->is_silent ? save(r) : end_outage(r, r->head->last);
}

/* ---- silence --------------------------------------------------------------------------------- */

static int begin_silent_outage(struct reception *r)
{
    static const char words[] =
        "The centre's channel check has not arrived. The centre has been notified, and mail "
        "prefers an alternate route until the centre is heard.";
    const struct channel *c = r->channel;
    struct journal_span since_heard = {0, INT64_MAX};
    int error = find_last_heard(r, &since_heard.after);

    if (error)
        return error;
    if (c->has_ack || r->head->outage.is_overdue)
        error = c->user->fault(c->gateway, CHANNEL_SILENCE, NULL, words);
    else
        error = open_case(r, CHANNEL_SILENCE, since_heard, words);
    r->head->outage.is_silent = true;
    return error ? error : save(r);
}

/* A centre that has never sent a check may be new, or too busy to need one. Its silence is normal
 * only if it sends no messages either, or has paused this long before without skipping a number. */
static bool is_silence_normal(struct reception *r)
{
    const struct aftn_procedure *p = &r->head->procedure;
    int64_t messages = 0, longest_pause_ms = 0;

    if (p->check_received_ms)
        return false;
    state_row(r->channel->gateway->state,
              SQL("SELECT count(*), max(pause * is_next) FROM (SELECT"
                  " time_ms - lag(time_ms) OVER w AS pause,"
                  " number IN (1, lag(number) OVER w + 1) AS is_next FROM journal"
                  " WHERE serial > ? AND +direction = ? AND +number NOTNULL"
                  " WINDOW w AS (ORDER BY serial))",
                  SQL_INT(r->head->last - HISTORY_ENTRIES), SQL_INT(JOURNAL_IN)),
              NULL, SQL_INTO(SQL_VAR(messages), SQL_VAR(longest_pause_ms)));
    return messages == 0 ||
           longest_pause_ms >= p->agreed.check_interval_ms + p->agreed.check_tolerance_ms;
}

int channel_note_silence(struct reception *r)
{
    const struct channel *c = r->channel;

    if (!is_silence_normal(r))
        return begin_silent_outage(r);
    return c->user->fault(c->gateway, CHANNEL_SILENCE, NULL,
                          "The centre's channel check has not arrived. The centre has been "
                          "notified. If it never sends checks, set check-interval to 0.");
}

/* A centre that receives nothing complains after each check that it misses. It has no gap to report
 * if the line returns just as a day begins, so the end of its complaints also ends the outage. */
static bool has_stopped_complaining(const struct reception *r)
{
    const int64_t agreed_ms = r->head->procedure.agreed.check_interval_ms;
    const int64_t interval_ms = agreed_ms ? agreed_ms : STANDARD_INTERVAL_MS;

    return clock_wall_ms() - r->head->outage.complaint_ms > 2 * interval_ms;
}

/* While an outage lasts, every message that is sent into it must be listed in an open case. */
static int list_later_messages(struct reception *r)
{
    struct journal_outage *o = &r->head->outage;
    const struct journal_span unreceived = {o->received, INT64_MAX};
    const int64_t old_case_id = o->case_id;
    int error = X4_OK;

    if (o->case_id)
        error = r->channel->user->renew_doubt(r->channel->gateway, &o->case_id);
    else if (o->is_overdue && !o->is_until_midnight && channel_has_in_doubt(r->channel, unreceived))
        error = open_case(r, CHANNEL_NOT_RECEIVED, unreceived,
                          "The centre reports that messages are not arriving.");
    return error || o->case_id == old_case_id ? error : save(r);
}

int channel_review_outage(struct reception *r)
{
    struct journal_outage *o = &r->head->outage;
    const bool has_ended = o->is_overdue ? has_stopped_complaining(r) : o->is_silent;

    if (o->is_silent && r->head->procedure.is_silent)
        return list_later_messages(r);
    if (has_ended)
        return end_outage(r, r->head->last);
    if (!o->is_silent)
        return o->is_overdue || o->is_looped ? list_later_messages(r) : X4_OK;
    o->is_silent = false; /* The centre is heard again, but its number is still overdue. */
    return save(r);
}

/* ---- finding the entry that the centre has named --------------------------------------------- */

struct sent {
    int64_t serial, time_ms, len;
};

#define SELECT_SENT  "SELECT serial, time_ms, length(octets) FROM journal WHERE "
#define INTO_SENT(s) SQL_INTO(SQL_VAR((s)->serial), SQL_VAR((s)->time_ms), SQL_VAR((s)->len))

static int64_t midnight_before(int64_t ms)
{
    return ms - ms % DAY_MS;
}

/* Numbers are reused, so this finds the newest entry from yesterday until before_ms. */
static int find_sent(struct reception *r, unsigned number, int64_t before_ms, struct sent *out)
{
    return state_row(r->channel->gateway->state,
                     SQL(SELECT_SENT "direction = ? AND number = ? AND time_ms >= ? AND time_ms < ?"
                                     " ORDER BY serial DESC",
                         SQL_INT(JOURNAL_OUT), SQL_VAR(number),
                         SQL_INT(midnight_before(clock_wall_ms()) - DAY_MS), SQL_VAR(before_ms)),
                     NULL, INTO_SENT(out));
}

static int find_last_before(struct reception *r, int64_t midnight_ms, int64_t *serial)
{
    const int error =
        state_row(r->channel->gateway->state,
                  SQL("SELECT serial FROM journal WHERE hour < ? ORDER BY hour DESC, serial DESC",
                      SQL_INT(midnight_ms / HOUR_MS)),
                  NULL, SQL_INTO(SQL_VAR(*serial)));

    if (error == X4_ENOTFOUND)
        *serial = 0;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* Finds the entries that the centre had not received when it wrote its report. */
static int find_unreceived(struct reception *r, const struct aftn_last_received *report,
                           struct journal_span *out)
{
    const struct journal_outage *o = &r->head->outage;
    const int64_t midnight_ms = midnight_before(clock_wall_ms() + CLOCK_AHEAD_MS);
    const int64_t day_end_ms = report->is_of_yesterday ? midnight_ms : midnight_ms + DAY_MS;
    struct sent named = {.time_ms = day_end_ms - 1};
    int error;

    *out = (struct journal_span){o->received, INT64_MAX};
    /* During an outage, we may have used that number again. 0 means that nothing has arrived. */
    if (o->is_overdue && (report->id.number == o->received_number || report->id.number == 0))
        return X4_OK;
    error = find_sent(r, report->id.number, day_end_ms, &named);
    if (error == X4_ENOTFOUND && report->id.number == 0)
        error = find_last_before(r, day_end_ms - DAY_MS, &named.serial);
    out->after = named.serial;
    if (!error && report->is_total && named.time_ms < midnight_ms)
        error = find_last_before(r, midnight_ms, &out->last);
    return error;
}

/* ---- the last received number ---------------------------------------------------------------- */

/* Returns the time by which the slowest line would have carried a message, and the backlog that the
 * same connection had put into a terminal server before it. */
static int64_t latest_arrival(struct reception *r, const struct sent *message)
{
    struct query q =
        state_query(r->channel->gateway->state,
                    SQL(SELECT_SENT "+direction = ? AND serial > ? AND serial < ?"
                                    " ORDER BY serial DESC LIMIT ?",
                        SQL_INT(JOURNAL_OUT), SQL_VAR(r->channel->last_before_connection),
                        SQL_VAR(message->serial), SQL_INT(BACKLOG_ENTRIES)));
    int64_t line_ms = message->len * r->channel->slowest_byte_ms;
    int64_t latest_ms = message->time_ms + line_ms;
    struct sent earlier = {.serial = 0};

    while (query_next(&q, NULL, INTO_SENT(&earlier))) {
        line_ms += earlier.len * r->channel->slowest_byte_ms;
        if (earlier.time_ms + line_ms > latest_ms)
            latest_ms = earlier.time_ms + line_ms;
    }
    return query_end(&q) ? INT64_MAX : latest_ms;
}

/* If the centre has named the same number before, no backlog has been ahead of `next` since then.
 */
static bool is_overdue(struct reception *r, struct journal_span span, const struct sent *next)
{
    const struct journal_outage *o = &r->head->outage;
    const int64_t tolerated_ms =
        clock_wall_ms() - r->longest_delay_ms - r->head->procedure.agreed.check_tolerance_ms;
    const int64_t first_in_line_ms =
        next->time_ms > o->reported_ms ? next->time_ms : o->reported_ms;

    if (span.after == o->received &&
        first_in_line_ms + next->len * r->channel->slowest_byte_ms < tolerated_ms)
        return true;
    return latest_arrival(r, next) < tolerated_ms;
}

static int begin_outage_if_overdue(struct reception *r, struct aftn_id last,
                                   struct journal_span span)
{
    struct journal_outage *o = &r->head->outage;
    struct sent next = {.serial = 0};
    char id[AFTN_ID_TEXT];
    const int error = state_row(
        r->channel->gateway->state,
        SQL(SELECT_SENT "+direction = ? AND +number NOTNULL AND state = ? AND serial > ?"
                        " AND serial <= ? ORDER BY serial",
            SQL_INT(JOURNAL_OUT), SQL_INT(JOURNAL_DONE), SQL_VAR(span.after), SQL_VAR(span.last)),
        NULL, INTO_SENT(&next));

    if (error || !is_overdue(r, span, &next))
        return error == X4_ENOTFOUND ? X4_OK : error;
    o->is_overdue = span.after == o->received; /* Otherwise a later message has arrived since. */
    o->is_until_midnight = span.last != INT64_MAX;
    if (!channel_has_in_doubt(r->channel, span)) /* Only checks or service messages are missing. */
        return limit_case(r, span.after);
    return open_case(
        r, CHANNEL_NOT_RECEIVED, span,
        arena_printf(&r->arena, "The centre reports that it has received nothing after %s%s.",
                     aftn_id_print(last, id), o->is_until_midnight ? " until midnight" : ""));
}

static int note_progress(struct reception *r, int64_t serial, struct aftn_id id,
                         int64_t last_in_doubt)
{
    struct journal_outage *o = &r->head->outage;

    if (serial <= o->received && o->reported_ms)
        return X4_OK;
    o->received = serial;
    o->received_number = id.number;
    o->reported_ms = clock_wall_ms();
    /* The first number that the centre names after a silence may be from before the outage. */
    return end_outage(r, o->is_silent || o->is_looped ? r->head->last : last_in_doubt);
}

int channel_note_last_received(struct reception *r, const struct aftn_last_received *report)
{
    struct journal_outage *o = &r->head->outage;
    struct journal_span span;
    bool is_outdated, is_listed;
    int error = find_unreceived(r, report, &span);

    if (!error)
        error = note_progress(r, span.after, report->id, span.after - 1);
    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    is_outdated = span.after < o->received && span.last == INT64_MAX;
    is_listed = o->is_overdue && !o->is_until_midnight;
    if (!is_listed && !is_outdated)
        error = begin_outage_if_overdue(r, report->id, span);
    o->complaint_ms = clock_wall_ms();
    return error ? error : save(r);
}

int channel_note_reception(struct reception *r, struct aftn_id id)
{
    struct sent named = {.serial = 0};
    const int error = find_sent(r, id.number, INT64_MAX, &named);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    return note_progress(r, named.serial, id, named.serial);
}
