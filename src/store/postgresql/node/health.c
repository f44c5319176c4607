/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the server about itself once a second: whether its settings are safe, whether commits wait
 * for a standby, whether an old snapshot keeps space from being reclaimed, and how large our tables
 * are. The same check verifies the tables, and ends problems (conditions) that no longer show. Our
 * role has no special rights, so much of what other roles do is hidden from us.
 *
 * This file also ends the server sessions of nodes that have stalled while they hold locks. */
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"

enum {
    OLD_SNAPSHOT_MS = 60 * 1000,
    CATALOGS = 8 * 1024 * 1024, /* the octets of an empty database */
};

/* clang-format off */

/* $1 is 1 if the warning must continue although no standby is connected. */
#define ASYNCHRONOUS_STANDBYS                                                                      \
    "(SELECT 'none of its standbys is synchronous: ' || COALESCE(string_agg(application_name, ', ')," \
    " CASE $1 WHEN 1 THEN 'none is connected' END)" PG_FROM_STANDBYS " HAVING standbys = '')"
#define IF_OFF(setting) "CASE current_setting('" setting "') WHEN 'off' THEN '" setting " is off' END"
#define UNSAFE                                                                                     \
    "NULLIF(concat_ws('; ', " IF_OFF("fsync") ", " IF_OFF("full_page_writes") ", "                 \
    ASYNCHRONOUS_STANDBYS "), '')"

#define AWAITED_STANDBY                                                                            \
    "(SELECT 'synchronous_standby_names is ' || standbys FROM a WHERE datname = current_database()"\
    " AND wait_event = 'SyncRep' AND query_start < now() - INTERVAL '6 s' LIMIT 1)"

/* Finds what keeps dead rows from being removed. A transaction that has written does so from any
 * database, and is named before the snapshots that it holds back. The snapshot of a VACUUM does not
 * count. */
#define OLDEST_HORIZON                                                                             \
    "(SELECT xid::TEXT::BIGINT, holder FROM ("                                                     \
    " SELECT backend_xid, 0, 'server process ' || pid FROM a"                                      \
    "  WHERE application_name !~ '^x400d[ /]'"                                                     \
    " UNION ALL SELECT transaction, 0, 'prepared transaction ' || gid FROM pg_prepared_xacts"      \
    " UNION ALL SELECT xmin, 1, 'replication slot ' || slot_name FROM pg_replication_slots"        \
    " UNION ALL SELECT backend_xmin, 2, 'server process ' || pid FROM a"                           \
    "  WHERE application_name !~ '^x400d[ /]' AND COALESCE(datname = current_database(), TRUE)"    \
    "  AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)"                                   \
    ") h (xid, rank, holder) WHERE xid IS NOT NULL ORDER BY age(xid) DESC, rank LIMIT 1)"

static const struct pg_statement health = {
    "i", "WITH a AS (SELECT * FROM pg_stat_activity WHERE usesysid IS NOT NULL)"
        " SELECT standbys <> '', " UNSAFE ", " AWAITED_STANDBY ", oldest.*"
        " FROM current_setting('synchronous_standby_names') standbys"
        " LEFT JOIN " OLDEST_HORIZON " oldest ON TRUE"};

/* clang-format on */

/* The age of another user's transaction is hidden from us, but we can see that its xmin stands
 * still. */
static void watch_snapshot(struct engine_pg *e, struct pg_row *row)
{
    const int64_t xmin = pg_int(row);
    const int64_t now = clock_ms();

    if (xmin == 0 || xmin != e->oldest_snapshot.xmin)
        e->oldest_snapshot.since_ms = now;
    e->oldest_snapshot.xmin = xmin;
    pg_set_condition(e, DATABASE_OLD_SNAPSHOT,
                     now - e->oldest_snapshot.since_ms > OLD_SNAPSHOT_MS ? pg_text(row) : NULL);
}

/* Only our own schema counts against the limit. While a table is locked, the last size stays in
 * force. */
static void measure(struct engine_pg *e, struct pg_connection *conn)
{
    static const struct pg_statement size = {
        "", "SELECT SUM(pg_total_relation_size(oid))::BIGINT FROM pg_class"
            " WHERE relnamespace = " PG_NAMESPACE " AND relkind = 'r'"};
    int64_t octets;

    if (e->params.limit && pg_run_int(conn, &size, NULL, &octets) == X4_OK)
        e->size = CATALOGS + octets;
}

int pg_check_health(struct engine_pg *e, struct pg_connection *conn)
{
    /* The loss of an asynchronous standby does not make the database safe. */
    const bool stays_unsafe =
        e->standbys.are_expected && pg_condition(&e->base, DATABASE_UNSAFE, NULL, 0);
    PGresult *rows;
    const int rc = pg_run(conn, &health, PG_VALUES({stays_unsafe}), &rows);
    struct pg_row row = {.rows = rows};

    if (rc)
        return rc;
    pg_set_condition(e, DATABASE_SYNCHRONOUS, pg_int(&row) ? "" : NULL);
    pg_set_condition(e, DATABASE_UNSAFE, pg_text(&row));
    pg_set_condition(e, DATABASE_AWAITS_STANDBY, pg_text(&row));
    watch_snapshot(e, &row);
    PQclear(rows);
    measure(e, conn);
    return X4_OK;
}

/* Ending a session is safe even if its node is in fact alive, because the node reconnects and goes
 * on. */
int pg_end_stalled(struct pg_connection *conn)
{
    static const struct pg_statement end = {
        "", "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            " WHERE datname = current_database() AND usename = current_user"
            " AND starts_with(application_name, " PG_SITE " || ' ')"
            " AND state_change < now() - INTERVAL '200 ms'"
            " AND (wait_event = 'ClientRead' AND xact_start IS NOT NULL"
            "  OR wait_event = 'ClientWrite' AND application_name !~ '^[^ ]+ reader ')"};

    return pg_run(conn, &end, NULL, NULL);
}

/* Conditions are ended only while the server answers. */
void pg_review_conditions(struct engine_pg *e)
{
    struct pg_connection *conn = &e->watcher.conn;
    int64_t version;
    int rc = pg_check_health(e, conn);

    if (rc)
        return;
    pg_review_failures(e);
    pg_set_condition(e, DATABASE_SLOW, NULL);
    pg_set_condition(e, DATABASE_FAILING, NULL);
    pg_set_condition(e, DATABASE_POOLED, NULL);
    pg_set_condition(e, DATABASE_WARNS, NULL);
    rc = pg_check_schema(conn, &pg_schema, &version);
    if (rc == X4_ENOTFOUND)
        pg_set_condition(e, DATABASE_UNFIT, "the database tables no longer exist");
    else if (rc == X4_OK || rc == X4_EUNSUPP)
        pg_set_condition(e, DATABASE_UNFIT, rc ? conn->text : NULL);
    if (rc)
        return;
    pg_review_standbys(e, conn);
    pg_review_unconfirmed(e, conn);
    pg_review_losses(e, conn);
}
