/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that does the database's housekeeping. It removes contents and checksums that no
 * message needs any more, vacuums, repairs sequences, upgrades the schema, and records which tables
 * have rows (sql/completeness.h). Only one node of the cluster, the one that has the upkeep, does
 * that. The work is correct whichever node does it, so it need not check that the node still counts
 * as alive (the fence).
 *
 * On every node the thread also estimates the free space when that is short, and finds out when a
 * full disk has space again. Its connection is called "keeper" in pg_stat_activity. */
#include "os/clock/clock.h"
#include "store/postgresql/postgresql.h"
#include "store/postgresql/sql/completeness.h"

#include <stdio.h>

enum {
    ROUND_MS = 2000,
    FAILURES_TOLD = 5,    /* failures in a row are reported; any outage or lock causes a few */
    DOOMED_PORTION = 32,  /* chunks */
    MEASURING_SHARE = 50, /* measuring free space takes at most 1/50 of the time */
    RARE_ROUNDS = 15,     /* work that is not urgent is done once in so many rounds */
};

/* ---- space ----------------------------------------------------------------------------------- */

static bool is_tight(const struct engine_pg *e)
{
    return e->params.limit && e->size > e->params.limit / 2;
}

/* The last tenth of the limit is kept for sending what is queued, and for VACUUM, which needs free
 * space even to delete rows. */
int64_t pg_capacity(struct engine *engine)
{
    const int64_t limit = pg_of(engine)->node->params.limit;

    return limit - limit / 10;
}

int64_t pg_free_space(struct engine *engine)
{
    const struct engine_pg *e = pg_of(engine)->node;
    const int64_t limit = e->params.limit;
    const int64_t left = pg_capacity(engine) - e->size + e->reusable;

    if (limit == 0)
        return INT64_MAX;
    return left < 0 || e->size >= limit ? 0 : left;
}

/* Estimates the free space within the files. They shrink only at their ends, so a queue that has
 * drained may leave them as large as they were. Pages are taken to be two thirds full. */
static int measure_reusable(struct engine_pg *e, int64_t *next_ms)
{
    static const struct pg_statement measure = {
        "", "SELECT (GREATEST(0, pg_table_size('objects') - 1.5 * (SELECT COALESCE(SUM(200"
            "  + length(envelope) + COALESCE(length(content), 0)), 0) FROM objects))"
            " + GREATEST(0, pg_table_size('chunks')"
            "  - 1.5 * (SELECT COALESCE(SUM(length(data)), 0) FROM chunks)))::BIGINT"};
    const int64_t began = clock_ms();
    int64_t octets;
    int rc;

    if (began < *next_ms)
        return X4_OK;
    rc = pg_run_int(&e->maintenance.conn, &measure, NULL, &octets);
    if (rc)
        return rc;
    e->reusable = octets;
    *next_ms = began + (clock_ms() - began) * MEASURING_SHARE;
    return X4_OK;
}

/* Ends the condition of a full disk if 2 MiB can be written. Commits prove nothing, because they go
 * on succeeding while they fit into free pages. */
static void probe_for_space(struct engine_pg *e)
{
    struct pg_connection *conn = &e->maintenance.conn;

    pg_send_once(
        conn,
        "CREATE UNLOGGED TABLE room AS SELECT repeat('x', 1024) FROM generate_series(1, 2048)");
    pg_send_once(conn, "DROP TABLE room");
    if (pg_commit(conn, NULL) == X4_OK)
        pg_set_condition(e, DATABASE_FULL, NULL);
}

/* Deletes the chunks of contents that have lost an owner and have no other. This needs no lock,
 * because a content that no object has cannot get one again. */
static int remove_doomed(struct engine_pg *e, struct pg_lookback *lookback, int64_t *more)
{
    /* clang-format off */
    static const struct pg_statement remove = {"ii",
        "WITH d AS (SELECT id, content FROM doomed WHERE id > " PG_LAST_TAKEN("x400.removed") " - $2"
        "  ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED),"
        " c AS (DELETE FROM chunks WHERE ctid = ANY (ARRAY(SELECT ctid FROM chunks"
        "  WHERE content = (SELECT content FROM d) LIMIT $1)) AND NOT EXISTS"
        "  (SELECT FROM objects WHERE chunked = (SELECT content FROM d)) RETURNING 1),"
        " s AS (DELETE FROM notes WHERE" PG_ARE_CHUNK_SUMS_OF("(SELECT content FROM d)") "),"
        " done AS (DELETE FROM doomed WHERE id = (SELECT id FROM d) AND (SELECT COUNT(*) FROM c) < $1)"
        " SELECT 1, " PG_SET_TAKEN("x400.removed", "id") " FROM d"};
    /* clang-format on */
    const int64_t until = clock_ms() + ROUND_MS;
    int rc;

    do
        rc = pg_run_int(&e->maintenance.conn, &remove,
                        PG_VALUES({DOOMED_PORTION}, {pg_lookback(lookback, clock_ms())}), more);
    while (*more && clock_ms() < until);
    return rc;
}

/* Autovacuum comes once a minute, by when a queue has turned over many times, so we vacuum
 * ourselves. The dead rows of long values (TOAST) count too. Truncating locks a table, so here it
 * is done only when space is short. We do not vacuum while the oldest snapshot is the same as at
 * the last run, because that would read all dead rows and remove none. */
static int vacuum(struct engine_pg *e, int64_t *last_horizon)
{
    static const struct pg_statement due = {
        "i", "SELECT string_agg(oid::regclass::TEXT, ', '), (SELECT xid::TEXT::BIGINT FROM"
             "  (SELECT backend_xmin FROM pg_stat_activity"
             "   WHERE COALESCE(datname = current_database(), TRUE)"
             "   UNION ALL SELECT xmin FROM pg_replication_slots) held (xid)"
             "  WHERE xid IS NOT NULL ORDER BY age(xid) DESC LIMIT 1) FROM pg_class"
             " WHERE relnamespace = " PG_NAMESPACE " AND relkind = 'r'"
             " AND pg_stat_get_dead_tuples(oid) + pg_stat_get_dead_tuples(reltoastrelid) > $1"
             " + (pg_stat_get_live_tuples(oid) + pg_stat_get_live_tuples(reltoastrelid)) / 10"};
    enum { DEAD_ROWS = 10000, DEAD_ROWS_TIGHT = 200 };
    struct pg_connection *conn = &e->maintenance.conn;
    const bool tight = is_tight(e) || pg_condition(&e->base, DATABASE_FULL, NULL, 0);
    PGresult *rows;
    int rc = pg_run(conn, &due, PG_VALUES({tight ? DEAD_ROWS_TIGHT : DEAD_ROWS}), &rows);
    struct pg_row row = {.rows = rows};
    const struct slice tables = pg_octets(&row);
    const int64_t horizon = pg_int(&row);
    char sql[1024];

    if (tables.len && horizon != *last_horizon) {
        snprintf(sql, sizeof(sql), "VACUUM (SKIP_LOCKED, TRUNCATE %d) %.*s", tight,
                 SLICE_ARG(tables));
        pg_send_once(conn, sql);
        rc = pg_commit(conn, NULL);
        *last_horizon = rc ? 0 : horizon;
    }
    PQclear(rows);
    return rc;
}

/* The tables of messages that were mostly empty at the last look, as a list for VACUUM. */
struct sparse_tables {
    char names[64];
};

/* Returns the space of a backlog to the file system. Autovacuum would do that, but finds no dead
 * rows after our own vacuuming. Only tables that stay mostly empty are truncated, so that busy ones
 * are not locked. A table of long rows may merely look empty; vacuuming it truncates nothing. */
static int truncate_sparse_tables(struct engine_pg *e, struct sparse_tables *last)
{
    static const struct pg_statement sparse = {
        "", "SELECT string_agg(relname, ', ' ORDER BY relname) FROM pg_class"
            " WHERE oid IN ('objects'::regclass, 'chunks'::regclass)"
            " AND pg_table_size(oid) > 16 * 1024 * 1024"
            " + 4096 * (pg_stat_get_live_tuples(oid) + pg_stat_get_live_tuples(reltoastrelid))"};
    struct pg_connection *conn = &e->maintenance.conn;
    char sql[128];
    PGresult *rows;
    const int rc = pg_run(conn, &sparse, NULL, &rows);
    const struct slice names = pg_octets(&(struct pg_row){.rows = rows});
    const bool is_due = names.len > 0 && slice_eq(names, slice_str(last->names));

    snprintf(last->names, sizeof(last->names), "%.*s", SLICE_ARG(names));
    PQclear(rows);
    if (!is_due)
        return rc;
    snprintf(sql, sizeof(sql), "VACUUM (SKIP_LOCKED, TRUNCATE) %s", last->names);
    pg_send_once(conn, sql);
    return pg_commit(conn, NULL);
}

/* Removes the totals of empty mailboxes, because they would keep the name of an erased person.
 * Only locked rows that add up to zero are deleted, so no sum changes, whatever others commit. */
static int remove_empty_totals(struct engine_pg *e)
{
    static const struct pg_statement remove = {
        "", "WITH locked AS MATERIALIZED (SELECT * FROM totals WHERE mailbox IN"
            "  (SELECT mailbox FROM totals GROUP BY mailbox HAVING SUM(entries) = 0)"
            "  FOR UPDATE SKIP LOCKED)"
            " DELETE FROM totals WHERE (mailbox, part) IN (SELECT mailbox, unnest(array_agg(part))"
            "  FROM locked GROUP BY mailbox"
            "  HAVING SUM(entries) = 0 AND SUM(unread) = 0 AND SUM(octets) = 0)"};

    if (e->schema_version < SQL_SHARED_TOTALS_SCHEMA)
        return X4_OK;
    return pg_run(&e->maintenance.conn, &remove, NULL, NULL);
}

/* ---- the thread ------------------------------------------------------------------------------ */

static int open_connection(struct engine_pg *e)
{
    struct pg_connection *conn = &e->maintenance.conn;

    pg_close_if_wrong_server(conn);
    if (conn->pq)
        return X4_OK;
    if (pg_connect(conn))
        return X4_ELOST;
    pg_send_once(conn, "SET synchronous_commit = off");
    return pg_commit(conn, NULL);
}

/* What a round leaves for the next. */
struct progress {
    unsigned rounds;
    struct pg_lookback doomed;
    int64_t vacuum_horizon;
    struct sparse_tables sparse;
};

static int run_round(struct engine_pg *e, struct progress *progress, int64_t *more)
{
    const bool is_rare_round = ++progress->rounds % RARE_ROUNDS == 0;
    int rc = remove_doomed(e, &progress->doomed, more);

    if (!rc)
        rc = pg_repair_sequences(&e->maintenance.conn, NULL);
    if (!rc)
        rc = vacuum(e, &progress->vacuum_horizon);
    if (!rc && is_rare_round && !pg_condition(&e->base, DATABASE_OLD_SNAPSHOT, NULL, 0))
        rc = truncate_sparse_tables(e, &progress->sparse);
    if (!rc && is_rare_round)
        rc = remove_empty_totals(e);
    if (!rc)
        rc = pg_upgrade(&e->maintenance.conn, &pg_schema);
    if (!rc)
        rc = pg_recount_if_requested(&e->maintenance.conn);
    /* This is skipped while an old snapshot keeps dead rows, because finding the oldest item would
     * then read all items that were sent since. */
    if (!rc && !pg_condition(&e->base, DATABASE_OLD_SNAPSHOT, NULL, 0))
        rc = pg_run(&e->maintenance.conn, &pg_record_evidence, NULL, NULL);
    return rc;
}

static bool has_reported_cause(struct engine_pg *e)
{
    for (enum database_condition c = 0; c < DATABASE_FIRST_WARNING; c++) {
        if (pg_condition(&e->base, c, NULL, 0))
            return true;
    }
    return false;
}

void *pg_maintenance_main(void *engine)
{
    struct engine_pg *e = engine;
    struct progress progress = {.vacuum_horizon = 0};
    int64_t measure_ms = 0;
    int64_t more = false;
    unsigned failures = 0;

    for (pg_sleep(&e->maintenance, ROUND_MS); !e->stop;
         pg_sleep(&e->maintenance, more ? 0 : ROUND_MS)) {
        const bool ours = e->upkeep;
        const bool tight = is_tight(e);
        const bool full = pg_condition(&e->base, DATABASE_FULL, NULL, 0);
        const bool has_work = ours || tight || full;
        int rc = has_work ? open_connection(e) : X4_OK;

        more = false;
        if (!rc && full)
            probe_for_space(e);
        if (!rc && tight)
            rc = measure_reusable(e, &measure_ms);
        if (!tight)
            e->reusable = 0;
        if (!rc && ours)
            rc = run_round(e, &progress, &more);
        failures = rc && !has_reported_cause(e) ? failures + 1 : 0;
        if (!rc || failures == FAILURES_TOLD)
            pg_set_condition(e, DATABASE_UNKEPT, rc ? e->maintenance.conn.text : NULL);
        if (!has_work)
            pg_close(&e->maintenance.conn);
    }
    return NULL;
}
