/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses superseded servers, and asks the other servers for a later branch (superseded.h). */
#include "store/postgresql/node/superseded.h"

#include "base/units.h"
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"
#include "store/postgresql/sql/completeness.h"

#include <poll.h>
#include <stdio.h>
#include <sys/eventfd.h>

enum {
    ROUND_MS = 10 * SECOND_MS,
    /* Enough for a healthy server at another site. A slower answer takes effect when it arrives. */
    START_WAIT_MS = 300,
};

/* clang-format off */
#define META(name) "(SELECT value FROM meta WHERE name = '" name "')"
/* A restored dump and a database that was declared as set back are deliberate recoveries. $1 is
 * PG_TIMELINE_SET_BACK. */
#define IS_NO_RECOVERY "NOT (" PG_IS_COPIED ") AND " META("timeline") " <> $1"
/* The value of the mark is the branch that was superseded, so a recovery, which starts a further
 * branch, cancels the mark. */
#define MARK "superseded by "
#define FROM_WRITERS                                                                               \
    " FROM pg_stat_activity WHERE datname = current_database()"                                    \
    " AND starts_with(application_name, " PG_SITE " || ' writer ')"
/* Our database has been used after the time $3. Records since the start of this round ($4) do not
 * count, and neither do new connections, because a returning node has those too. */
#define IS_USED_LATER                                                                              \
    "(COALESCE(" PG_LAST_RECORD_BEFORE("$4") ", 0) > $3"                                           \
    " OR EXISTS (SELECT" FROM_WRITERS " AND EXTRACT(EPOCH FROM backend_start) * 1000 < $3))"
/* $2 lists the branches that the other server has left behind. $3 is the time of its last use, or 0
 * if a node is connected to it. */
#define IS_LEFT_BEHIND                                                                             \
    IS_NO_RECOVERY " AND " PG_LATEST_BRANCH " = ANY (encode($2, 'escape')::BIGINT[])"              \
    " AND ($3 = 0 OR NOT " IS_USED_LATER ")"
/* clang-format on */

static int can_read_branches(struct pg_connection *conn, int64_t *can_read)
{
    static const struct pg_statement ask = {
        "", "SELECT has_table_privilege(to_regclass('meta'), 'SELECT')"};

    return pg_run_int(conn, &ask, NULL, can_read);
}

/* ---- refusing a server ----------------------------------------------------------------------- */

static int refuse_in_favour_of(struct pg_connection *conn, const char *server)
{
    char text[ENGINE_TEXT];

    snprintf(text, sizeof(text),
             "the database is superseded: %.64s has been promoted or restored, and was used later;"
             " stop this node and this database server, or see RECOVERY in x400d(8)",
             server);
    pg_drop(conn, text);
    return X4_EDENIED;
}

/* Once a node has used a recovered database, the row "recovered" lets the other nodes follow. */
static int refuse_if_known_branch_is_missing(struct pg_connection *conn)
{
    /* clang-format off */
    static const struct pg_statement ask = {"iii",
        "SELECT " PG_HAS_BRANCH("$2") " AND NOT " PG_HAS_BRANCH("$3") " AND " IS_NO_RECOVERY
        " AND COALESCE(" META("recovered") ", 0) < $3"};
    /* clang-format on */
    const struct pg_lineage known = pg_known_lineage(conn->observer);
    int64_t is_superseded = false;
    int rc = X4_OK;

    if (known.latest != known.first)
        rc =
            pg_run_int(conn, &ask, PG_VALUES({PG_TIMELINE_SET_BACK}, {known.first}, {known.latest}),
                       &is_superseded);
    if (is_superseded)
        return pg_drop(conn, "the database is superseded: this node has used a server that was "
                             "promoted or restored later; see RECOVERY in x400d(8)");
    return rc;
}

static int refuse_if_marked(struct pg_connection *conn)
{
    /* clang-format off */
    static const struct pg_statement ask = {"i",
        "SELECT substr(name, length('" MARK "') + 1) FROM meta WHERE starts_with(name, '" MARK "')"
        " AND value = " PG_LATEST_BRANCH " AND " IS_NO_RECOVERY};
    /* clang-format on */
    PGresult *rows;
    int rc = pg_run(conn, &ask, PG_VALUES({PG_TIMELINE_SET_BACK}), &rows);

    if (PQntuples(rows))
        rc = refuse_in_favour_of(conn, pg_text(&(struct pg_row){.rows = rows}));
    PQclear(rows);
    return rc;
}

int pg_refuse_if_superseded(struct pg_connection *conn)
{
    int64_t can_read;
    int rc = can_read_branches(conn, &can_read);

    if (!rc && can_read)
        rc = refuse_if_known_branch_is_missing(conn);
    if (!rc && can_read) {
        struct engine_pg *e = conn->observer;

        rc = refuse_if_marked(conn);
        if (!rc || rc == X4_EDENIED)
            e->has_found_mark = rc == X4_EDENIED;
    }
    if (rc)
        pg_close(conn);
    return rc;
}

/* ---- asking the other servers ---------------------------------------------------------------- */

/* One visit to each of the other servers. */
struct round {
    struct pg_connection other; /* first, because check_server gets only this member */
    struct pg_connection own;   /* opened only if another server has several branches */
    struct engine_pg *engine;
    struct pg_server own_server;
    int64_t started_ms;
    char name[PG_NAME_MAX + 1];
    char later_server[ENGINE_TEXT]; /* the host that has superseded our database, or "" */
};

/* The commit must not wait for a synchronous standby, which a former primary no longer has. Nodes
 * check for the mark only when their writers connect, so those connections are ended afterwards.
 * That is done only once, because a writer that is ended during its check tries the next server. */
static int mark_own_database(struct round *r, const union pg_value *values, int64_t *is_marked)
{
    /* clang-format off */
    static const struct pg_statement mark = {"ibiib",
        "INSERT INTO meta SELECT '" MARK "' || encode($5, 'escape'), " PG_LATEST_BRANCH
        " WHERE " IS_LEFT_BEHIND " ON CONFLICT (name) DO UPDATE SET value = excluded.value"
        " WHERE meta.value <> excluded.value RETURNING 1"};
    static const struct pg_statement disconnect = {"",
        "SELECT pg_terminate_backend(pid)" FROM_WRITERS " AND usename = current_user"};
    /* clang-format on */
    int rc;

    pg_send_once(&r->own, "SELECT set_config('synchronous_commit', 'local', TRUE)");
    rc = pg_run_int(&r->own, &mark, values, is_marked);
    if (rc || !*is_marked)
        return rc;
    r->engine->has_marked_database = r->engine->has_found_mark = true;
    return pg_run(&r->own, &disconnect, NULL, NULL);
}

/* Our own server decides, so a second name for that server does no harm. A server that has forked
 * from ours at an earlier branch does not count either. */
static void compare_with_own_database(struct round *r, struct slice left_behind,
                                      int64_t idle_since_ms)
{
    static const struct pg_statement ask = {"ibii", "SELECT " IS_LEFT_BEHIND};
    const char *host = PQhost(r->other.pq);
    const union pg_value *values =
        PG_VALUES({PG_TIMELINE_SET_BACK}, {.b = left_behind}, {idle_since_ms}, {r->started_ms},
                  {.b = slice_str(host)});
    int64_t is_superseded = false;

    if (pg_open(&r->own, r->engine->address, r->name, &r->own_server))
        return;
    if (r->engine->read_only)
        (void)pg_run_int(&r->own, &ask, values, &is_superseded);
    else
        (void)mark_own_database(r, values, &is_superseded);
    if (is_superseded)
        snprintf(r->later_server, sizeof(r->later_server), "%s", host);
    pg_close(&r->own);
}

/* Refuses every server, so that pg_open_other() goes on to the next one. A promotion starts a
 * branch only when a node uses the server, so a standby that was merely promoted supersedes
 * nothing. */
static int visit(struct pg_connection *other)
{
    /* clang-format off */
    static const struct pg_statement ask = {"i",
        "SELECT array_agg(id)::TEXT,"
        " CASE WHEN EXISTS (SELECT" FROM_WRITERS ") THEN 0"
        " ELSE GREATEST(" PG_LATEST_BRANCH ", " PG_LAST_RECORD_BEFORE("$1") ") END"
        " FROM " PG_BRANCHES " WHERE id < " PG_LATEST_BRANCH};
    /* clang-format on */
    PGresult *rows = NULL;
    struct pg_row row;
    struct slice left_behind;
    int64_t can_read;

    if (can_read_branches(other, &can_read) == X4_OK && can_read)
        (void)pg_run(other, &ask, PG_VALUES({INT64_MAX}), &rows);
    row = (struct pg_row){.rows = rows};
    left_behind = pg_octets(&row);
    if (left_behind.len)
        compare_with_own_database((struct round *)other, left_behind, pg_int(&row));
    PQclear(rows);
    return pg_drop(other, "the server has been visited");
}

/* Failures are not reported, because the other servers are normally standbys or down. */
static void run_round(struct engine_pg *e, const struct pg_server *own_server, struct round *r)
{
    const struct pg_connection unopened = {.timeout_ms = PG_TIMEOUT_MS, .stop = &e->stop};

    *r = (struct round){.other = unopened, .own = unopened, .engine = e, .own_server = *own_server};
    r->started_ms = clock_wall_ms();
    r->other.server = *own_server;
    r->other.check_server = visit;
    snprintf(r->name, sizeof(r->name), "%s scout %.24s", e->site, e->name);
    (void)pg_open_other(&r->other, e->address, r->name);
}

int pg_refuse_if_other_is_later(struct engine_pg *e, struct pg_connection *conn)
{
    struct round round;

    run_round(e, &conn->server, &round);
    return *round.later_server ? refuse_in_favour_of(conn, round.later_server) : X4_OK;
}

/* ---- the scout ------------------------------------------------------------------------------- */

void *pg_scout_main(void *engine)
{
    struct engine_pg *e = engine;

    for (; !e->stop; pg_sleep(&e->scout, ROUND_MS)) {
        struct pg_server own_server;
        struct round round;

        pthread_mutex_lock(&e->exchange.lock);
        own_server = e->exchange.server;
        pthread_mutex_unlock(&e->exchange.lock);
        if (own_server.identity)
            run_round(e, &own_server, &round);
        (void)eventfd_write(e->scouted_fd, 1);
    }
    return NULL;
}

void pg_await_scout(struct engine_pg *e)
{
    (void)poll(&(struct pollfd){e->scouted_fd, POLLIN, 0}, 1, START_WAIT_MS);
}

int pg_explain_mark(struct engine_pg *e)
{
    struct pg_connection *writer = &e->writer.conn;

    pg_close(writer);
    e->writer.tables_checked = false;
    return pg_connect(writer) ? X4_ELOST : pg_drop(writer, "the database is superseded");
}
