/* SPDX-License-Identifier: Apache-2.0 */
/* Finds commits that the database has lost. It keeps a history of the node's heartbeat (its count
 * of commits), in memory and in a file, and compares that with the database. Each loss is recorded
 * in the table `notes`, and is reported until an operator has acknowledged it (lost_commits.h). A
 * running node that finds a loss is stopped from committing (fenced). */
#include "store/postgresql/node/lost_commits.h"

#include "base/units.h"
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"

#include <fcntl.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { SAMPLE_MS = 100, TIME_TEXT = 32 };

/* The note of a loss is named after the node's epoch. Its until_ms is UNTOLD at first, and UNTOLD
 * minus the event's seq once the event is stored; both are too large ever to expire. After the
 * acknowledgement the note stays for a while, so that the node's next start does not report the
 * loss again. */
#define TOPIC  "'" DATABASE_LOSSES "'"
#define UNTOLD "9223372036854775807"

/* ---- the history ----------------------------------------------------------------------------- */

/* Makes space by dropping the sample whose removal leaves the smallest gap in proportion to its
 * age. The first and the last sample stay. */
static void thin_out(struct pg_history *h)
{
    const struct pg_sample *s = h->samples;
    size_t best = 1;
    double least = 1;

    for (size_t i = 1; i < PG_SAMPLES - 1; i++) {
        const double age = (double)(s[PG_SAMPLES - 1].heartbeat - s[i - 1].heartbeat);
        const double share = (double)(s[i + 1].heartbeat - s[i - 1].heartbeat) / age;

        if (share < least) {
            least = share;
            best = i;
        }
    }
    memmove(&h->samples[best], &h->samples[best + 1], (PG_SAMPLES - 1 - best) * sizeof(*s));
    h->count--;
}

/* Adds a sample if the heartbeat has advanced, and copies the history to out. No commit that was
 * acknowledged before the time of a sample has a higher heartbeat than the sample. */
static void take_sample(struct engine_pg *e, struct pg_history *out)
{
    struct pg_history *h = &e->exchange.history;
    struct pg_sample now;
    bool is_new;

    pthread_mutex_lock(&e->exchange.lock);
    now.wall_ms = clock_wall_ms();
    now.heartbeat = e->writer.heartbeat;
    is_new = h->count == 0 || now.heartbeat > h->samples[h->count - 1].heartbeat;
    if (is_new && h->count == PG_SAMPLES)
        thin_out(h);
    if (is_new)
        h->samples[h->count++] = now;
    h->epoch = e->base.epoch;
    *out = *h;
    pthread_mutex_unlock(&e->exchange.lock);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* The file is not flushed while the node runs. An outdated file is safe to use, because it merely
 * records fewer commits. */
struct history_file {
    struct pg_history history;
    uint64_t hash;
};

/* The hash no longer fits if the file is torn, or if the node has been given another database. */
static uint64_t hash_of(const struct engine_pg *e, const struct pg_history *h)
{
    return pg_hash(1, slice_str(e->address)) ^ pg_hash(2, slice_make(h, sizeof(*h)));
}

static void write_file(struct engine_pg *e)
{
    struct history_file file;

    take_sample(e, &file.history);
    file.hash = hash_of(e, &file.history);
    if (e->history_file.fd >= 0 && file.hash != e->history_file.hash &&
        pwrite(e->history_file.fd, &file, sizeof(file), 0) == sizeof(file))
        e->history_file.hash = file.hash;
}

void pg_save_history(struct engine_pg *e)
{
    if (clock_ms() - e->history_file.saved_ms < SAMPLE_MS)
        return;
    e->history_file.saved_ms = clock_ms();
    write_file(e);
}

void pg_close_history(struct engine_pg *e)
{
    if (e->history_file.fd < 0)
        return;
    if (e->base.epoch) {
        write_file(e);
        (void)fdatasync(e->history_file.fd);
    }
    close(e->history_file.fd);
}

/* ---- finding a loss -------------------------------------------------------------------------- */

static void print_time(int64_t ms, char text[TIME_TEXT])
{
    const time_t seconds = (time_t)(ms / SECOND_MS);
    struct tm utc;

    if (ms <= 0 || !gmtime_r(&seconds, &utc) ||
        !strftime(text, TIME_TEXT, "%Y-%m-%dT%H:%M:%SZ", &utc))
        snprintf(text, TIME_TEXT, "the beginning");
}

/* Describes the lost time span, in a stored format that must not be reworded (DATABASE_LOSSES). The
 * text is later searched for in the JSON of events, so it must not contain characters that JSON
 * escapes. The span starts slightly early, because a message in transit has an earlier time in the
 * sender's records. It ends slightly after the last sample, because a killed node may have
 * committed after that sample. */
static void describe(const struct engine_pg *e, const struct pg_history *h, int64_t from_ms,
                     char text[ENGINE_TEXT])
{
    char from[TIME_TEXT], to[TIME_TEXT];

    print_time(from_ms - SECOND_MS, from);
    print_time(h->samples[h->count - 1].wall_ms + 2 * SECOND_MS, to);
    snprintf(text, ENGINE_TEXT,
             "what node %.64s stored from %s to %s; it was restored, or a standby that lagged took"
             " over",
             e->name, from, to);
    for (unsigned char *c = (unsigned char *)text; *c; c++) {
        if (*c < ' ' || *c > '~' || *c == '"' || *c == '\\')
            *c = '?';
    }
}

/* Describes what is lost of that history, or leaves the text empty. The row of a dead node is
 * deleted after a while, so its absence is a loss only if the database has not reached that epoch.
 * Then the loss begins after the last record that the database does have. */
static int find_loss(const struct engine_pg *e, struct pg_connection *conn,
                     const struct pg_history *h, char text[ENGINE_TEXT])
{
    static const struct pg_statement ask = {
        "ii", "SELECT COALESCE((SELECT beat FROM nodes WHERE epoch = $1), -1), value < $1,"
              " CASE WHEN value < $1 THEN GREATEST("
              "  (SELECT time_ms FROM track WHERE time_ms < $2 ORDER BY id DESC LIMIT 1),"
              "  (SELECT time_ms FROM events WHERE time_ms < $2 ORDER BY seq DESC LIMIT 1)) END"
              " FROM meta WHERE name = 'epoch'"};
    int64_t heartbeat, never_joined, from_ms;
    const int rc = pg_run_ints(conn, &ask, PG_VALUES({h->epoch}, {h->samples[0].wall_ms}),
                               PG_INTO(&heartbeat, &never_joined, &from_ms));

    *text = '\0';
    if (rc || (heartbeat < 0 ? !never_joined : heartbeat >= h->samples[h->count - 1].heartbeat))
        return rc;
    for (int64_t i = 0; i < h->count && h->samples[i].heartbeat <= heartbeat; i++)
        from_ms = h->samples[i].wall_ms;
    describe(e, h, from_ms, text);
    return X4_OK;
}

/* This write needs no fencing, because the loss must be recorded even if the node has been declared
 * dead. */
static int leave_note(struct pg_connection *conn, int64_t epoch, const char *text)
{
    static const struct pg_statement put = {"ib", "INSERT INTO notes VALUES (" TOPIC
                                                  ", $1::TEXT::BYTEA, " UNTOLD ", $2)"
                                                  " ON CONFLICT DO NOTHING"};
    static const struct pg_statement is_new = {
        "i",
        "SELECT NOT EXISTS (SELECT FROM notes WHERE topic = " TOPIC " AND name = $1::TEXT::BYTEA)"};
    const int rc = pg_skip_numbers_if(conn, &is_new, PG_VALUES({epoch}));

    return rc ? rc : pg_run(conn, &put, PG_VALUES({epoch}, {.b = slice_str(text)}), NULL);
}

int pg_fence_node(struct engine_pg *e, struct pg_connection *conn, bool is_certain)
{
    struct pg_history h;
    char text[ENGINE_TEXT];
    int rc;

    take_sample(e, &h);
    rc = find_loss(e, conn, &h, text);
    if (*text) {
        pg_set_condition(e, DATABASE_FORGETFUL, text);
        rc = leave_note(conn, h.epoch, text);
    } else if (!rc && is_certain) { /* only bulk commits are lost, so no note is left */
        pg_set_condition(e, DATABASE_FORGETFUL, "only partially received messages are affected");
    }
    if (rc == X4_ELOST || rc == X4_ETIMEOUT)
        return X4_ELOST;
    return pg_fail(conn, X4_EFENCED, *text || is_certain ? "the database has lost commits" : NULL);
}

/* A database without tables counts as a deliberate new beginning, not as a loss. */
int pg_check_last_start(struct engine_pg *e, struct pg_connection *conn)
{
    struct history_file file;
    const struct pg_history *h = &file.history;
    char text[ENGINE_TEXT];
    int64_t version;
    int rc;

    if (e->params.history)
        e->history_file.fd = open(e->params.history, O_RDWR | O_CLOEXEC);
    if (e->history_file.fd < 0 ||
        pread(e->history_file.fd, &file, sizeof(file), 0) != sizeof(file) ||
        file.hash != hash_of(e, h) || h->count < 1 || h->count > PG_SAMPLES)
        return X4_OK;
    rc = pg_check_schema(conn, &pg_schema, &version);
    if (rc)
        return rc == X4_ENOTFOUND ? X4_OK : rc;
    rc = find_loss(e, conn, h, text);
    return *text ? leave_note(conn, h->epoch, text) : rc;
}

/* ---- reporting it ---------------------------------------------------------------------------- */

/* clang-format off */
#define OPEN_NOTES                                                                                 \
    "WITH open AS (SELECT name, json AS words, until_ms AS was, " UNTOLD " - until_ms AS event"    \
    "  FROM notes WHERE topic = " TOPIC " AND until_ms + 0 > " UNTOLD " / 2)"
#define EVENT_WITH_WORDS                                                                           \
    "(SELECT seq FROM events WHERE severity >= 2 AND position(words IN json) > 0"                  \
    " ORDER BY seq + 0 DESC LIMIT 1)"
#define LAST_ACKNOWLEDGED                                                                          \
    "(SELECT MAX(encode(name, 'escape')::BIGINT) FROM notes"                                       \
    " WHERE topic = '" DATABASE_LOSSES_ACKNOWLEDGED "')"

static const struct pg_statement unacknowledged = {"",
    OPEN_NOTES " SELECT words FROM open"
    " WHERE (COALESCE(NULLIF(event, 0), " EVENT_WITH_WORDS ") <= " LAST_ACKNOWLEDGED ") IS NOT TRUE"
    " ORDER BY name LIMIT 1"};
/* clang-format on */

int pg_find_unacknowledged_loss(struct engine_pg *e, struct pg_connection *conn)
{
    PGresult *rows;
    const int rc = pg_run(conn, &unacknowledged, NULL, &rows);

    if (!rc)
        pg_set_condition(e, DATABASE_LOSS_AT_START,
                         (const char *)pg_octets(&(struct pg_row){.rows = rows}).p);
    PQclear(rows);
    return rc;
}

void pg_review_losses(struct engine_pg *e, struct pg_connection *conn)
{
    /* clang-format off */
    static const struct pg_statement next = {"",
        OPEN_NOTES ", next AS MATERIALIZED (SELECT name, words, was, CASE"
        "  WHEN event = 0 THEN " UNTOLD " - COALESCE(" EVENT_WITH_WORDS ", 0)"
        "  WHEN event <= " LAST_ACKNOWLEDGED
        "   THEN (EXTRACT(EPOCH FROM now() + INTERVAL '400 days') * 1000)::BIGINT"
        "  ELSE COALESCE((SELECT was FROM events WHERE seq = event), " UNTOLD ") END AS until FROM open),"
        " u AS (UPDATE notes SET until_ms = until FROM next"
        "  WHERE topic = " TOPIC " AND notes.name = next.name AND until <> was)"
        " SELECT words FROM next WHERE until = " UNTOLD " ORDER BY name LIMIT 1"};
    /* clang-format on */
    struct pg_condition *c = &e->exchange.conditions[DATABASE_HAS_FORGOTTEN];
    PGresult *rows = NULL;
    const char *text;

    if (pg_condition(&e->base, DATABASE_LOSS_AT_START, NULL, 0))
        (void)pg_find_unacknowledged_loss(e, conn);
    if (e->upkeep && pg_run(conn, &next, NULL, &rows))
        return;
    text = (const char *)pg_octets(&(struct pg_row){.rows = rows}).p;
    pthread_mutex_lock(&e->exchange.lock);
    if (text && c->holds && strcmp(text, c->text) != 0) {
        c->has_changed = true;
        pg_wake_caller(e);
    }
    pg_set_condition_locked(e, DATABASE_HAS_FORGOTTEN, text);
    pthread_mutex_unlock(&e->exchange.lock);
    PQclear(rows);
}
