/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the entries in the table "journal", the queues in "queue", and the head in "channel". */
#include "prog/x400aftn/journal/journal.h"

#include "gateway/state/expiry_clock.h"

#include <assert.h>
#include <stdlib.h>

struct journal {
    struct state *state;
    int64_t keep_ms;

    /* Only the thread that has an open transaction may use these two members. */
    unsigned depth;
    struct journal_head head;

    pthread_mutex_t writer; /* held from the start of a transaction until `committed` is updated */
    pthread_mutex_t lock;   /* guards the remaining members */
    struct journal_head committed;
    /* For each queue, all positions below this value are durable. */
    int64_t flushed[JOURNAL_QUEUES];
    pthread_cond_t is_mta_due, is_aftn_due;
};

/* These macros list the variables for each table's columns, in column order. */
#define ENTRY_COLUMNS(e, id)                                                                       \
    SQL_VAR((e)->serial), SQL_VAR((e)->time_ms), SQL_VAR((e)->direction), SQL_VAR((e)->state),     \
        SQL_VAR((e)->cause), SQL_VAR(id), SQL_VAR((e)->action), SQL_VAR((e)->origin),              \
        SQL_VAR((e)->mts_id), SQL_VAR((e)->ipm_id), SQL_VAR((e)->subject_origin),                  \
        SQL_VAR((e)->subject_mts_id), SQL_VAR((e)->is_conversion)
#define QUEUE_COLUMNS(q)                                                                           \
    SQL_VAR((q).serial), SQL_VAR((q).time_ms), SQL_BLOB((q).octets), SQL_VAR((q).action)
#define SERIES_COLUMNS(s)                                                                          \
    SQL_VAR((s).next), SQL_VAR((s).day), SQL_VAR((s).last), SQL_VAR((s).last_ms)
#define DOUBTS_COLUMNS(d)                                                                          \
    SQL_VAR((d).next_of_yesterday), SQL_VAR((d).next_at_gap), SQL_VAR((d).next_at_step_back),      \
        SQL_VAR((d).is_day_presumed), SQL_VAR((d).is_last_asked), SQL_VAR((d).is_interrupted),     \
        SQL_VAR((d).asked_ms), SQL_VAR((d).unchecked_day)
#define HEAD_COLUMNS(h, apdu)                                                                      \
    SQL_VAR((h)->last), SERIES_COLUMNS((h)->procedure.in), SERIES_COLUMNS((h)->procedure.out),     \
        DOUBTS_COLUMNS((h)->procedure.doubts), SQL_VAR((h)->procedure.check_received_ms),          \
        SQL_VAR((h)->is_closed), SQL_VAR((h)->is_mta_away), SQL_VAR((h)->file_mark),               \
        SQL_VAR((h)->file_frames), SQL_VAR((h)->unconfirmed), SQL_BLOB(apdu),                      \
        SQL_VAR((h)->unconfirmed_destination)

/* ---- reading --------------------------------------------------------------------------------- */

int journal_select(struct state *s, struct sql sql, struct arena *arena, struct journal_entry *out)
{
    struct slice id = SLICE_LIT("");
    int64_t skipped;
    int error;

    *out = (struct journal_entry){.serial = 0};
    error = state_row(s, sql, arena,
                      SQL_INTO(ENTRY_COLUMNS(out, id), SQL_VAR(skipped), SQL_VAR(skipped),
                               SQL_BLOB(out->octets)));
    aftn_id_parse(id, &out->id);
    if (out->direction > JOURNAL_AMHS || out->state > JOURNAL_SET_ASIDE)
        return X4_EDAMAGED;
    return error;
}

struct journal_head journal_head(struct journal *j)
{
    struct journal_head head;

    pthread_mutex_lock(&j->lock);
    head = j->committed;
    pthread_mutex_unlock(&j->lock);
    return head;
}

int64_t journal_expiry_time(const struct gateway *g)
{
    return expiry_clock_now(STATE_DAYS(conf_int(&g->node, "journal-retention")));
}

int journal_get(struct journal *j, int64_t serial, struct arena *arena, struct journal_entry *out)
{
    return journal_select(j->state,
                          SQL(JOURNAL_SELECT JOURNAL_LIVE " AND serial = ?",
                              SQL_INT(expiry_clock_now(j->keep_ms)), SQL_VAR(serial)),
                          arena, out);
}

int journal_find(struct journal *j, enum journal_direction direction, unsigned number,
                 struct arena *arena, struct journal_entry *out)
{
    return journal_select(
        j->state,
        SQL(JOURNAL_SELECT JOURNAL_LIVE " AND direction = ? AND number = ? ORDER BY serial DESC",
            SQL_INT(expiry_clock_now(j->keep_ms)), SQL_VAR(direction), SQL_VAR(number)),
        arena, out);
}

int journal_get_queued(struct journal *j, enum destination to, int64_t position,
                       struct arena *arena, struct queue_entry *out)
{
    *out = (struct queue_entry){.serial = 0};
    return state_row(j->state,
                     SQL("SELECT serial, time_ms, octets, action FROM queue"
                         " WHERE destination = ? AND position = ?",
                         SQL_VAR(to), SQL_VAR(position)),
                     arena, SQL_INTO(QUEUE_COLUMNS(*out)));
}

int journal_peek(struct journal *j, enum destination to, struct arena *arena,
                 struct queue_entry *out)
{
    return journal_get_queued(j, to, journal_head(j).queues[to].first, arena, out);
}

int journal_read_due(struct journal *j, int skipped, struct arena *arena, int64_t wait_ms,
                     struct queue_entry *out)
{
    int64_t position;
    bool is_due;

    pthread_mutex_lock(&j->lock);
    position = j->committed.queues[JOURNAL_MTA].first + skipped;
    if (position >= j->flushed[JOURNAL_MTA])
        clock_wait(&j->is_mta_due, &j->lock, clock_ms() + wait_ms);
    is_due = position < j->flushed[JOURNAL_MTA];
    pthread_mutex_unlock(&j->lock);
    return is_due ? journal_get_queued(j, JOURNAL_MTA, position, arena, out) : X4_ENOTFOUND;
}

int64_t journal_oldest_unconfirmed(struct journal *j)
{
    const struct journal_head head = journal_head(j);
    int64_t oldest = 0;

    if (head.queues[JOURNAL_IN_FLIGHT].length)
        state_row(
            j->state,
            SQL("SELECT min(serial) FROM queue WHERE destination = ?", SQL_INT(JOURNAL_IN_FLIGHT)),
            NULL, SQL_INTO(SQL_VAR(oldest)));
    if (!oldest)
        return head.unconfirmed;
    if (head.unconfirmed && head.unconfirmed < oldest)
        return head.unconfirmed;
    return oldest;
}

int journal_find_apdu(struct journal *j, enum destination queue, struct slice apdu)
{
    return state_row(j->state,
                     SQL("SELECT 1 FROM queue WHERE destination = ? AND substr(octets, 1, ?) = ?",
                         SQL_INT(queue), SQL_INT((int64_t)apdu.len), SQL_BLOB(apdu)),
                     NULL, NULL);
}

/* The part of the octets of the entry `sent` from its first addressee to its origin. A copy without
 * these bytes was for other addressees, so it does not replace the message. */
#define FIRST_ADDRESSEE "(instr(sent.octets, x'0a') + length(' FF '))"
#define ADDRESS_AND_ORIGIN                                                                         \
    "substr(sent.octets, " FIRST_ADDRESSEE ", instr(sent.octets, CAST(sent.origin AS BLOB))"       \
    " + length(sent.origin) - " FIRST_ADDRESSEE ")"

int journal_next_unrepeated(struct journal *j, struct journal_span span, struct arena *arena,
                            struct journal_entry *out)
{
    return journal_select(
        j->state,
        SQL("SELECT * FROM journal AS sent WHERE serial > ? AND serial <= ? AND +direction = ?"
            " AND state = ? AND +origin NOTNULL AND NOT EXISTS (SELECT 1 FROM journal AS copy"
            " WHERE copy.cause = sent.serial AND instr(copy.octets, " ADDRESS_AND_ORIGIN "))"
            " AND serial NOT IN (SELECT serial FROM queue CROSS JOIN journal AS sent USING (serial)"
            " WHERE serial > ?1 AND destination IN (?, ?, ?7) AND"
            " (destination = ?7 OR instr(queue.octets, " ADDRESS_AND_ORIGIN "))) ORDER BY serial",
            SQL_VAR(span.after), SQL_VAR(span.last), SQL_INT(JOURNAL_OUT), SQL_INT(JOURNAL_DONE),
            SQL_INT(JOURNAL_AFTN), SQL_INT(JOURNAL_AFTN_DISTRESS), SQL_INT(JOURNAL_UNPROVEN)),
        arena, out);
}

bool journal_has_copy(struct journal *j, const struct journal_entry *entry)
{
    return state_row(j->state,
                     SQL("SELECT 1 FROM journal WHERE cause = ? AND +origin = ?",
                         SQL_VAR(entry->serial), SQL_VAR(entry->origin)),
                     NULL, NULL) == X4_OK;
}

int64_t journal_aftn_backlog(const struct journal_head *head)
{
    return head->queues[JOURNAL_AFTN].length + head->queues[JOURNAL_AFTN_DISTRESS].length;
}

enum destination journal_aftn_queue(struct journal *j)
{
    return journal_head(j).queues[JOURNAL_AFTN_DISTRESS].length ? JOURNAL_AFTN_DISTRESS
                                                                : JOURNAL_AFTN;
}

static pthread_cond_t *condition_of(struct journal *j, enum destination to)
{
    return to == JOURNAL_MTA ? &j->is_mta_due : &j->is_aftn_due;
}

static bool has_flushed_entry(const struct journal *j, enum destination to)
{
    return j->committed.queues[to].first < j->flushed[to];
}

static bool has_due(const struct journal *j, enum destination to)
{
    if (has_flushed_entry(j, to))
        return true;
    return to == JOURNAL_AFTN && has_flushed_entry(j, JOURNAL_AFTN_DISTRESS);
}

bool journal_await_due(struct journal *j, enum destination to, int64_t wait_ms)
{
    bool is_due;

    pthread_mutex_lock(&j->lock);
    if (wait_ms && !has_due(j, to))
        clock_wait(condition_of(j, to), &j->lock, clock_ms() + wait_ms);
    is_due = has_due(j, to);
    pthread_mutex_unlock(&j->lock);
    return is_due;
}

void journal_wake(struct journal *j)
{
    pthread_cond_broadcast(&j->is_mta_due);
    pthread_cond_broadcast(&j->is_aftn_due);
}

/* ---- writing --------------------------------------------------------------------------------- */

struct journal_head *journal_begin(struct journal *j)
{
    pthread_mutex_lock(&j->writer);
    state_begin(j->state);
    if (j->depth++ == 0)
        j->head = journal_head(j);
    return &j->head;
}

/* Line noise and idle timer ticks must not cause disk writes. So this uses UPDATE, which unlike
 * REPLACE does not write the page if nothing has changed. */
int journal_end(struct journal *j, int error)
{
    const struct slice apdu =
        slice_make(j->head.unconfirmed_apdu, sizeof(j->head.unconfirmed_apdu));

    assert(j->depth);
    if (j->depth == 1)
        state_run(j->state,
                  SQL("UPDATE channel SET last_serial = ?, in_next = ?, in_day = ?, in_last = ?,"
                      " in_last_ms = ?, out_next = ?, out_day = ?, out_last = ?, out_last_ms = ?,"
                      " next_of_yesterday = ?, next_at_gap = ?, next_at_step_back = ?,"
                      " is_day_presumed = ?, is_last_asked = ?, is_interrupted = ?, asked_ms = ?,"
                      " unchecked_day = ?, check_received_ms = ?, is_closed = ?, is_mta_away = ?,"
                      " file_mark = ?, file_frames = ?, unconfirmed = ?, unconfirmed_apdu = ?,"
                      " unconfirmed_destination = ?",
                      HEAD_COLUMNS(&j->head, apdu)));
    error = state_end(j->state, error);
    j->depth--;
    if (j->depth == 0 && !error) {
        pthread_mutex_lock(&j->lock);
        j->committed = j->head;
        pthread_mutex_unlock(&j->lock);
    }
    pthread_mutex_unlock(&j->writer);
    return error;
}

int journal_flush(struct journal *j)
{
    const struct journal_head before = journal_head(j);
    const int error = state_flush(j->state);

    pthread_mutex_lock(&j->lock);
    for (enum destination i = 0; !error && i <= JOURNAL_AFTN_DISTRESS; i++) {
        if (j->flushed[i] < before.queues[i].first + before.queues[i].length) {
            j->flushed[i] = before.queues[i].first + before.queues[i].length;
            pthread_cond_broadcast(condition_of(j, i));
        }
    }
    pthread_mutex_unlock(&j->lock);
    return error;
}

int journal_end_durably(struct journal *j, int error)
{
    assert(j->depth == 1);
    error = journal_end(j, error);
    return error ? error : journal_flush(j);
}

/* An open entry may have to be resent, so it never expires, however long the circuit is down. */
void journal_put(struct journal *j, struct journal_entry *entry)
{
    char text[AFTN_ID_TEXT];
    const char *id = aftn_id_print(entry->id, text);

    assert(j->depth);
    if (!entry->serial)
        entry->serial = ++j->head.last;
    state_run(j->state,
              SQL("INSERT INTO journal VALUES (?, ?, ?, ?, nullif(?, 0), ?, ?, nullif(?, ''),"
                  " nullif(?, ''), ?, nullif(?, ''), nullif(?, ''), ?, iif(?, ?, NULL),"
                  " iif(?, ?, NULL), ?) ON CONFLICT (serial) DO UPDATE SET state = excluded.state,"
                  " action = excluded.action, expires_ms = excluded.expires_ms",
                  ENTRY_COLUMNS(entry, id), SQL_INT(entry->is_counted && entry->id.digits),
                  SQL_VAR(entry->id.number), SQL_INT(entry->state != JOURNAL_OPEN),
                  SQL_INT(clock_wall_ms() + j->keep_ms), SQL_BLOB(entry->octets)));
}

void journal_note_taken(struct journal *j, int64_t serial)
{
    assert(j->depth);
    state_run(j->state, SQL("UPDATE journal SET state = ?, expires_ms = ?"
                            " WHERE serial = ? AND direction = ? AND state = ?",
                            SQL_INT(JOURNAL_DONE), SQL_INT(clock_wall_ms() + j->keep_ms),
                            SQL_VAR(serial), SQL_INT(JOURNAL_IN), SQL_INT(JOURNAL_OPEN)));
}

void journal_enqueue(struct journal *j, enum destination to, struct queue_entry queued)
{
    assert(j->depth);
    if (!queued.time_ms)
        queued.time_ms = clock_wall_ms();
    state_run(j->state, SQL("INSERT INTO queue VALUES (?, ?, ?, ?, ?, ?)", SQL_VAR(to),
                            SQL_INT(j->head.queues[to].first + j->head.queues[to].length),
                            QUEUE_COLUMNS(queued)));
    j->head.queues[to].length++;
}

void journal_dequeue(struct journal *j, enum destination to)
{
    assert(j->depth && j->head.queues[to].length);
    j->head.queues[to].length--;
    state_run(j->state, SQL("DELETE FROM queue WHERE destination = ? AND position = ?", SQL_VAR(to),
                            SQL_INT(j->head.queues[to].first)));
    j->head.queues[to].first++;
}

/* ---- opening and closing --------------------------------------------------------------------- */

static int read_head(struct state *s, struct journal_head *h)
{
    struct query q = state_query(s, SQL("SELECT * FROM channel WHERE last_serial NOTNULL"));
    struct slice apdu = SLICE_NONE;
    int error;

    if (query_next(&q, NULL, SQL_INTO(HEAD_COLUMNS(h, apdu))) &&
        apdu.len == sizeof(h->unconfirmed_apdu))
        memcpy(h->unconfirmed_apdu, apdu.p, apdu.len);
    error = query_end(&q);
    if (!error && !apdu.p)
        error = state_run(s, SQL("REPLACE INTO channel (rowid) VALUES (1)"));
    for (unsigned to = 0; !error && to < JOURNAL_QUEUES; to++)
        error = state_row(
            s, SQL("SELECT min(position), count(*) FROM queue WHERE destination = ?", SQL_VAR(to)),
            NULL, SQL_INTO(SQL_VAR(h->queues[to].first), SQL_VAR(h->queues[to].length)));
    return h->unconfirmed_destination <= JOURNAL_AFTN_DISTRESS ? error : X4_EDAMAGED;
}

int journal_open(const struct gateway *g, const struct aftn_agreement *agreed, struct journal **out,
                 struct why *why)
{
    const int64_t keep_ms = STATE_DAYS(conf_int(&g->node, "journal-retention"));
    struct journal *j = malloc(sizeof(*j));

    *out = j;
    if (!j)
        return why_no_memory(why);
    *j = (struct journal){g->state,
                          keep_ms,
                          .writer = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP,
                          .lock = PTHREAD_MUTEX_INITIALIZER,
                          .is_mta_due = PTHREAD_COND_INITIALIZER,
                          .is_aftn_due = PTHREAD_COND_INITIALIZER};
    aftn_procedure_init(&j->committed.procedure, agreed, clock_wall_ms());
    if (read_head(g->state, &j->committed) || journal_flush(j))
        return why_no_state(why);
    return X4_OK;
}

void journal_close(struct journal **journal)
{
    free(*journal);
    *journal = NULL;
}
