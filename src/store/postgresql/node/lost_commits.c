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

/* The note of a loss is named after the node's epoch, and that of a possible loss after the branch.
 * Its until_ms is UNTOLD at first, and UNTOLD minus the event's seq once the event is stored; both
 * are too large ever to expire. After the acknowledgement the note stays for a while, so that the
 * node's next start does not report the loss again. */
#define TOPIC       "'" DATABASE_LOSSES "'"
#define UNTOLD      PG_UNREPORTED
#define POSSIBLE    DATABASE_LOSS_POSSIBLE
#define IS_POSSIBLE "name LIKE '" POSSIBLE "%'"
/* x400-backup leaves the note "0", which covers the time until the restore. */
#define HAS_NOTE_OF_RESTORE                                                                        \
    "EXISTS (SELECT FROM notes WHERE topic = " TOPIC " AND name = '0' AND until_ms + 0 > " UNTOLD  \
    " / 2)"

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
void pg_current_run(struct engine_pg *e, struct pg_node_run *out)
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
    *out =
        (struct pg_node_run){*h, e->exchange.lineage, .is_complete = true,
                             .was_synchronous = e->exchange.conditions[DATABASE_SYNCHRONOUS].holds};
    pthread_mutex_unlock(&e->exchange.lock);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* While the node runs, the file is flushed only for a new branch. An outdated history is safe to
 * use, because it merely records fewer commits. */
struct history_file {
    struct pg_history history;
    uint64_t hash;
    /* The rest may be missing or from an earlier run, so it has its own epoch and hash. */
    struct history_extension {
        int64_t epoch;
        struct pg_lineage lineage;
        int64_t is_complete, was_synchronous;
    } extension;
    uint64_t extension_hash;
};

/* The hash no longer fits if the file is torn, or if the node has been given another database. */
static uint64_t hash_of(const struct engine_pg *e, const struct pg_history *h)
{
    return pg_hash(1, slice_str(e->address)) ^ pg_hash(2, slice_make(h, sizeof(*h)));
}

static uint64_t hash_of_extension(const struct history_extension *extension)
{
    return pg_hash(3, slice_make(extension, sizeof(*extension)));
}

void pg_open_history(struct engine_pg *e, struct pg_node_run *previous)
{
    struct history_file file = {.hash = 0};
    const struct pg_history *h = &file.history;
    bool is_empty;
    int fd;

    memset(previous, 0, sizeof(*previous));
    if (!e->params.history)
        return;
    fd = open(e->params.history, (e->read_only ? O_RDONLY : O_RDWR) | O_CLOEXEC);
    if (fd < 0)
        return;
    is_empty = pread(fd, &file, sizeof(file), 0) <= 0;
    if (e->read_only)
        close(fd);
    else
        e->history_file.fd = fd;
    if (is_empty)
        return;
    if (file.hash == hash_of(e, h) && h->count >= 1 && h->count <= PG_SAMPLES)
        previous->history = *h;
    if (file.extension_hash != hash_of_extension(&file.extension))
        return;
    e->exchange.lineage = file.extension.lineage;
    if (file.extension.epoch != previous->history.epoch)
        return;
    previous->lineage = file.extension.lineage;
    previous->is_complete = file.extension.is_complete;
    previous->was_synchronous = file.extension.was_synchronous;
}

static void write_file(struct engine_pg *e, bool is_final)
{
    struct history_file file;
    struct pg_node_run run;
    uint64_t hash;

    pg_current_run(e, &run);
    file.history = run.history;
    file.hash = hash_of(e, &file.history);
    file.extension =
        (struct history_extension){run.history.epoch, run.lineage, is_final, run.was_synchronous};
    file.extension_hash = hash_of_extension(&file.extension);
    hash = file.hash ^ file.extension_hash;
    if (e->history_file.fd < 0 || hash == e->history_file.hash)
        return;
    if (pwrite(e->history_file.fd, &file, sizeof(file), 0) != sizeof(file))
        return;
    e->history_file.hash = hash;
    if (!is_final && run.lineage.latest == e->history_file.flushed_branch)
        return;
    if (fdatasync(e->history_file.fd) == 0)
        e->history_file.flushed_branch = run.lineage.latest;
}

/* The branch is read again, because new tables have none yet, and because another node may have
 * started a branch before this node joined. */
int pg_begin_history(struct engine_pg *e, struct pg_connection *conn)
{
    const int rc = pg_follow_branch(e, conn, &(struct pg_node_run){.is_complete = false});

    e->exchange.lineage.joined = e->exchange.lineage.latest;
    pg_save_history(e);
    return rc;
}

void pg_save_history(struct engine_pg *e)
{
    if (clock_ms() - e->history_file.saved_ms < SAMPLE_MS)
        return;
    e->history_file.saved_ms = clock_ms();
    write_file(e, false);
}

void pg_close_history(struct engine_pg *e)
{
    if (e->history_file.fd < 0)
        return;
    if (e->base.epoch)
        write_file(e, true);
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
 * sender's records. */
static void describe(const struct engine_pg *e, int64_t from_ms, int64_t to_ms,
                     char text[ENGINE_TEXT])
{
    char from[TIME_TEXT], to[TIME_TEXT];

    print_time(from_ms - SECOND_MS, from);
    print_time(to_ms, to);
    snprintf(text, ENGINE_TEXT,
             "what node %.64s stored from %s to %s; it was restored, or a standby that lagged took"
             " over",
             e->name, from, to);
    for (unsigned char *c = (unsigned char *)text; *c; c++) {
        if (*c < ' ' || *c > '~' || *c == '"' || *c == '\\')
            *c = '?';
    }
}

/* Returns the end of a loss that a branch has caused, rounded up for print_time(). */
static int64_t end_of_loss(int64_t branch)
{
    const int64_t now_ms = clock_wall_ms();

    return (branch < now_ms ? branch : now_ms) + SECOND_MS;
}

/* Describes what is lost of that run, or leaves the text empty. The row of a dead node is deleted
 * after a while, so its absence is a loss only if the database has not reached that epoch, or has
 * forked from the node's server before the run began. Then the loss begins after the last record
 * that both have. After such a fork, a row with the same epoch belongs to another run.
 *
 * The loss ends slightly after the last sample, because a killed node may have committed after that
 * sample. It extends to the branch that caused it, because other nodes may have worked until then.
 */
static int find_loss(const struct engine_pg *e, struct pg_connection *conn,
                     const struct pg_node_run *run, char text[ENGINE_TEXT])
{
    /* clang-format off */
    static const struct pg_statement ask = {"iiii",
        "SELECT COALESCE((SELECT beat FROM nodes WHERE epoch = $1 AND fork IS NULL), -1), never_joined,"
        " CASE WHEN never_joined THEN " PG_LAST_RECORD_BEFORE("LEAST($2, fork)") " END"
        " FROM (SELECT CASE WHEN " PG_HAS_BRANCH("$4")
        "   THEN (SELECT MIN(id) FROM " PG_BRANCHES " WHERE id > $4 AND last_epoch < $1)"
        "  WHEN " PG_HAS_BRANCH("$3") " THEN NULLIF($4, 0) END OFFSET 0) f (fork),"
        " LATERAL (SELECT value < $1 OR fork IS NOT NULL FROM meta WHERE name = 'epoch') j (never_joined)"};
    static const struct pg_statement get_next_branch = {"i",
        "SELECT MIN(id) FROM " PG_BRANCHES " WHERE id > $1 AND NOT " HAS_NOTE_OF_RESTORE};
    /* clang-format on */
    const struct pg_history *h = &run->history;
    const struct pg_sample *last = &h->samples[h->count - 1];
    int64_t heartbeat, never_joined, from_ms, next_branch;
    int64_t to_ms = last->wall_ms + 2 * SECOND_MS;
    int rc = pg_run_ints(
        conn, &ask,
        PG_VALUES({h->epoch}, {h->samples[0].wall_ms}, {run->lineage.first}, {run->lineage.joined}),
        PG_INTO(&heartbeat, &never_joined, &from_ms));

    *text = '\0';
    if (rc || (heartbeat < 0 ? !never_joined : heartbeat >= last->heartbeat))
        return rc;
    for (int64_t i = 0; i < h->count && h->samples[i].heartbeat <= heartbeat; i++)
        from_ms = h->samples[i].wall_ms;
    rc = pg_run_int(conn, &get_next_branch, PG_VALUES({from_ms}), &next_branch);
    if (rc)
        return rc;
    if (end_of_loss(next_branch) > to_ms)
        to_ms = end_of_loss(next_branch);
    describe(e, from_ms, to_ms, text);
    return X4_OK;
}

/* This write needs no fencing, because the loss must be recorded even if the node has been declared
 * dead. Once a loss is known, no further note about a possible loss is needed. */
static int put_note(struct pg_connection *conn, const char *prefix, int64_t id, const char *text)
{
    static const struct pg_statement put = {"bib", "INSERT INTO notes VALUES (" TOPIC
                                                   ", $1 || $2::TEXT::BYTEA, " UNTOLD ", $3)"
                                                   " ON CONFLICT DO NOTHING"};

    pg_send_end_of_confirmations(conn);
    return pg_run(conn, &put, PG_VALUES({.b = slice_str(prefix)}, {id}, {.b = slice_str(text)}),
                  NULL);
}

static int leave_note(struct pg_connection *conn, int64_t epoch, const char *text)
{
    static const struct pg_statement is_new = {
        "i",
        "SELECT NOT EXISTS (SELECT FROM notes WHERE topic = " TOPIC " AND name = $1::TEXT::BYTEA)"};
    const int rc = pg_skip_numbers_if(conn, &is_new, PG_VALUES({epoch}));

    return rc ? rc : put_note(conn, "", epoch, text);
}

/* The text has the format of describe(). The span starts early enough to include a message whose
 * commit was slow. */
int pg_record_possible_loss(struct pg_connection *conn, int64_t since_ms, int64_t branch)
{
    char from[TIME_TEXT], to[TIME_TEXT], text[ENGINE_TEXT];

    print_time(since_ms - STORE_SLOW_COMMIT_MS - SECOND_MS, from);
    print_time(end_of_loss(branch), to);
    snprintf(text, sizeof(text),
             "what the site stored from %s to %s; it was promoted or recovered, and no node can"
             " confirm that it is complete",
             from, to);
    return put_note(conn, POSSIBLE, branch, text);
}

int pg_fence_node(struct engine_pg *e, struct pg_connection *conn, bool is_certain)
{
    struct pg_node_run run;
    char text[ENGINE_TEXT];
    int rc;

    pg_current_run(e, &run);
    rc = find_loss(e, conn, &run, text);
    if (*text) {
        pg_set_condition(e, DATABASE_FORGETFUL, text);
        rc = leave_note(conn, run.history.epoch, text);
    } else if (!rc && is_certain) { /* only bulk commits are lost, so no note is left */
        pg_set_condition(e, DATABASE_FORGETFUL, "only partially received messages are affected");
    }
    if (rc == X4_ELOST || rc == X4_ETIMEOUT)
        return X4_ELOST;
    return pg_fail(conn, X4_EFENCED, *text || is_certain ? "the database has lost commits" : NULL);
}

/* A database without tables counts as a deliberate new beginning, not as a loss. */
int pg_check_last_start(struct engine_pg *e, struct pg_connection *conn,
                        const struct pg_node_run *previous)
{
    char text[ENGINE_TEXT];
    int rc = pg_prepare_schema(conn, &pg_schema);

    if (rc)
        return rc == X4_ENOTFOUND ? X4_OK : rc;
    rc = pg_follow_branch(e, conn, previous);
    if (rc || previous->history.count == 0)
        return rc;
    rc = find_loss(e, conn, previous, text);
    return *text ? leave_note(conn, previous->history.epoch, text) : rc;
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
    " AND NOT " IS_POSSIBLE " ORDER BY name LIMIT 1"};
/* clang-format on */

int pg_find_unacknowledged_loss(struct engine_pg *e, struct pg_connection *conn)
{
    PGresult *rows;
    const int rc = pg_run(conn, &unacknowledged, NULL, &rows);

    if (!rc)
        pg_set_condition(e, DATABASE_LOSS_AT_START, pg_text(&(struct pg_row){.rows = rows}));
    PQclear(rows);
    return rc;
}

/* Like pg_set_condition(), but reports the condition again if it is about another loss. */
static void set_loss(struct engine_pg *e, enum database_condition condition, const char *text)
{
    struct pg_condition *c = &e->exchange.conditions[condition];

    pthread_mutex_lock(&e->exchange.lock);
    if (text && c->holds && strcmp(text, c->text) != 0) {
        c->has_changed = true;
        pg_wake_caller(e);
    }
    pg_set_condition_locked(e, condition, text);
    pthread_mutex_unlock(&e->exchange.lock);
}

/* Possible losses are reported first, because the alert shows the last event. */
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
        " SELECT words, " IS_POSSIBLE " FROM next WHERE until = " UNTOLD " ORDER BY 2 DESC, name LIMIT 1"};
    /* clang-format on */
    PGresult *rows = NULL;
    struct pg_row row;
    const char *text;
    bool is_possible;

    if (pg_condition(&e->base, DATABASE_LOSS_AT_START, NULL, 0))
        (void)pg_find_unacknowledged_loss(e, conn);
    if (e->upkeep && pg_run(conn, &next, NULL, &rows))
        return;
    row = (struct pg_row){.rows = rows};
    text = pg_text(&row);
    is_possible = pg_int(&row);
    set_loss(e, DATABASE_HAS_FORGOTTEN, is_possible ? NULL : text);
    set_loss(e, DATABASE_POSSIBLE_LOSS, is_possible ? text : NULL);
    PQclear(rows);
}
