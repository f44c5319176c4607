/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether the database's standbys are streaming and up to date.
 *
 * The server forgets a standby that disconnects, so the names of the standbys are kept in a note
 * (DATABASE_STANDBYS). Only their number is compared, because the servers exchange their roles in a
 * switchover. Names are counted instead of connections, because a standby that reconnects has two
 * connections for a while. */
#include "base/units.h"
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"

#include <stdio.h>

enum { BEHIND_S = 30, STRANDED_S = 10 };

/* clang-format off */

/* The states, positions and lags are NULL unless our role has pg_read_all_stats. Every standby must
 * receive the WAL promptly, but only one must replay it promptly, because others may be delayed on
 * purpose. A standby whose history has diverged stays connected in the state "startup". */
static const struct pg_statement ask = {"i",
    "WITH s AS (SELECT application_name AS name, *" PG_FROM_STANDBYS "),"
    " known AS (SELECT jsonb_array_elements_text(convert_from(json, 'SQL_ASCII')::JSONB) AS name FROM notes"
    "  WHERE topic = '" DATABASE_STANDBYS "' AND name = '" DATABASE_STANDBYS_KEY "')"
    " SELECT connected.*, expected.*,"
    "  (SELECT MIN(name) FROM s WHERE state NOT IN ('streaming', 'catchup')),"
    "  (SELECT MIN(name) FROM s WHERE state <> 'streaming' OR EXTRACT(EPOCH FROM GREATEST(flush_lag,"
    "   (SELECT MIN(COALESCE(replay_lag, '0')) FROM s))) > $1), slowest.*"
    " FROM (SELECT COUNT(DISTINCT name), string_agg(DISTINCT name, ', '), jsonb_agg(DISTINCT name)::TEXT FROM s) connected,"
    "  (SELECT COUNT(*), string_agg(name, ', ') FROM known) expected"
    " LEFT JOIN (SELECT name, (flush_lsn - '0/0')::BIGINT FROM s WHERE flush_lsn < sent_lsn"
    "  ORDER BY flush_lsn LIMIT 1) slowest ON TRUE"};

/* clang-format on */

/* The strings point into the result of the query, and are NULL if there is no such standby. */
struct standbys {
    int64_t connected, expected;
    const char *connected_names, *connected_json, *expected_names;
    const char *idle; /* is neither streaming nor catching up */
    const char *lagging;
    const char *slowest; /* the standby with the oldest unconfirmed WAL */
    int64_t slowest_position;
};

static struct standbys standbys_of(const PGresult *rows)
{
    struct pg_row row = {.rows = rows};
    struct standbys s;

    s.connected = pg_int(&row);
    s.connected_names = pg_text(&row);
    s.connected_json = pg_text(&row);
    s.expected = pg_int(&row);
    s.expected_names = pg_text(&row);
    s.idle = pg_text(&row);
    s.lagging = pg_text(&row);
    s.slowest = pg_text(&row);
    s.slowest_position = pg_int(&row);
    return s;
}

/* The server updates a standby's lag only when the standby replies, so a silent standby is
 * recognised by a position that stands still. */
static const char *find_stalled(struct engine_pg *e, const struct standbys *s)
{
    if (s->slowest_position != e->standbys.position)
        e->standbys.moved_ms = clock_ms();
    e->standbys.position = s->slowest_position;
    return clock_ms() - e->standbys.moved_ms > BEHIND_S * SECOND_MS ? s->slowest : NULL;
}

/* A healthy standby is idle too, for a moment, when it moves on to a new timeline. */
static const char *find_stranded(struct engine_pg *e, const struct standbys *s)
{
    if (!s->idle) {
        e->standbys.idle_since_ms = 0;
        return NULL;
    }
    if (!e->standbys.idle_since_ms)
        e->standbys.idle_since_ms = clock_ms();
    return clock_ms() - e->standbys.idle_since_ms > STRANDED_S * SECOND_MS ? s->idle : NULL;
}

static void set_conditions(struct engine_pg *e, const struct standbys *s)
{
    const char *stalled = find_stalled(e, s);
    const char *stranded = find_stranded(e, s);
    char gone[ENGINE_TEXT] = "", behind[ENGINE_TEXT] = "";

    if (s->connected < s->expected)
        snprintf(gone, sizeof(gone), "connected now: %s; previously: %s",
                 s->connected ? s->connected_names : "none", s->expected_names);
    if (stalled)
        snprintf(behind, sizeof(behind), "%s has confirmed nothing for over %d s", stalled,
                 BEHIND_S);
    else if (s->lagging)
        snprintf(behind, sizeof(behind), "%s is over %d s behind, or is still catching up",
                 s->lagging, BEHIND_S);
    pthread_mutex_lock(&e->exchange.lock);
    pg_set_condition_locked(e, DATABASE_STANDBY_GONE, *gone ? gone : NULL);
    pg_set_condition_locked(e, DATABASE_STANDBY_STRANDED, stranded);
    pg_set_condition_locked(e, DATABASE_STANDBY_BEHIND, *behind ? behind : NULL);
    pthread_mutex_unlock(&e->exchange.lock);
}

static bool is_note_outdated(const struct standbys *s)
{
    if (s->connected != s->expected)
        return s->connected > s->expected;
    return s->connected && strcmp(s->connected_names, s->expected_names) != 0;
}

/* The commit does not wait for a standby, because the watcher must stay responsive. */
static void update_note(struct pg_connection *conn, const char *json)
{
    static const struct pg_statement put = {
        "ib", "INSERT INTO notes VALUES ('" DATABASE_STANDBYS "', '" DATABASE_STANDBYS_KEY
              "', $1, $2) ON CONFLICT (topic, name) DO UPDATE SET json = $2"};

    pg_send_once(conn, "SELECT set_config('synchronous_commit', 'off', TRUE)");
    (void)pg_run(conn, &put, PG_VALUES({INT64_MAX}, {.b = slice_str(json)}), NULL);
}

void pg_review_standbys(struct engine_pg *e, struct pg_connection *conn)
{
    struct standbys s;
    PGresult *rows;

    if (e->params.must_be_unused) /* A tool that copies the store must not add a note. */
        return;
    if (pg_run(conn, &ask, PG_VALUES({BEHIND_S}), &rows))
        return;
    s = standbys_of(rows);
    e->standbys.are_expected = s.connected || s.expected;
    set_conditions(e, &s);
    if (is_note_outdated(&s))
        update_note(conn, s.connected_json);
    PQclear(rows);
}
