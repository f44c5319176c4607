/* SPDX-License-Identifier: Apache-2.0 */
/* Commits a group of transactions, and deals with what can get in its way: locks, a sequence that
 * was set back, and a lost connection. It also continues long expiries of old records, and takes
 * the node out of the cluster when it stops.
 *
 * Each commit ends with the fence, a statement that advances a counter in the node's row, the
 * heartbeat, and fails if another node has marked that row as dead. After a lost connection the
 * heartbeat also shows whether the last commit was stored. */
#include "os/clock/clock.h"
#include "store/postgresql/sql/completeness.h"
#include "store/postgresql/write/write.h"

enum {
    LEAVING_MS = 2000,
    LOCKED_MS = 2000,
    LOCK_QUEUE_TIMEOUT_MS = 8 * PG_LOCK_WAIT_MS, /* all other nodes may be ahead of us */
    STUCK_MS =
        PG_LOCK_WAIT_MS + 2000, /* for a node's statement; a missing standby is reported earlier */
};

int pg_begin(struct engine *engine)
{
    struct pg_writer *w = &pg_of(engine)->writer;

    buf_reset(&w->notifications);
    w->made = 0;
    w->txn.begun = w->txn.has_bare_object = false;
    w->has_events = w->takes_node = w->expires = false;
    return pg_of(engine)->read_only ? X4_EDENIED : X4_OK;
}

void pg_rollback(struct engine *engine)
{
    pg_group_clear(&pg_of(engine)->writer.group);
}

#define FENCE(change, condition)                                                                   \
    PG_FENCE("UPDATE nodes SET " change " WHERE epoch = $1 AND dead = 0 AND " condition, "beat")

/* The fence compares the heartbeat too, because tables can be restored under an open connection. */
static int run_group(struct pg_writer *w, int64_t epoch)
{
    static const struct pg_statement fence = {
        "iiii", FENCE("beat = $3, session = $4", "session = $2 AND beat = $3 - 1")};
    const union pg_value *values =
        PG_VALUES({epoch}, {pg_session_column(w->session, w->heartbeat)}, {w->heartbeat + 1},
                  {pg_session_column(w->session, w->heartbeat + 1)});
    int64_t heartbeat;

    if (pg_group_send(&w->group, &w->conn))
        return pg_fail(&w->conn, X4_ENOMEM, NULL);
    return pg_run_durably(&w->conn, &fence, values, &heartbeat);
}

/* Somebody has set a sequence back, so the group has drawn a number that is in use. The caller must
 * not take that for a duplicate message. */
static int run_group_repaired(struct pg_writer *w, int64_t epoch)
{
    int rc = pg_repair_sequences(&w->conn, NULL);

    if (!rc)
        rc = run_group(w, epoch);
    if (rc != X4_EEXIST || !pg_is_sequence_collision(&w->conn))
        return rc;
    return pg_fail(
        &w->conn, X4_EIO,
        "a sequence is behind its table, and this database role is not allowed to update it");
}

static void note_stored(struct engine_pg *e)
{
    e->base.heartbeat = (struct heartbeat){e->writer.session, e->writer.heartbeat};
    e->writer.heartbeat++;
    probation_end(&e->writer.probation);
    e->writer.expiring |= e->writer.expires;
    pg_notify(e, &e->writer.notifications);
}

/* If another node has taken this one over, its changes can make a group fail before the fence is
 * reached. So after any failure we ask whether the node still counts as alive. */
int pg_unless_fenced(struct pg_connection *conn, int64_t epoch, int error)
{
    static const struct pg_statement lives = {"i", "SELECT " PG_IS_ALIVE("$1")};
    int64_t alive;

    if (pg_run_int(conn, &lives, PG_VALUES({epoch}), &alive) || alive)
        return error;
    return pg_fail(conn, X4_EFENCED, NULL);
}

/* Do all locks that can stop a writer belong to nodes that are making progress or waiting
 * themselves? */
static bool only_nodes_lock(struct pg_connection *conn)
{
    static const struct pg_statement ask = {
        "i", "SELECT NOT EXISTS (SELECT FROM pg_locks LEFT JOIN pg_stat_activity USING (pid)"
             " WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())"
             " AND (relation IS NULL OR relation IN"
             "  (SELECT oid FROM pg_class WHERE relnamespace = " PG_NAMESPACE "))"
             " AND mode NOT IN ('AccessShareLock', 'ShareUpdateExclusiveLock')"
             " AND (pid IS NULL OR usename IS NOT NULL AND (application_name NOT LIKE 'x400d%'"
             "  OR query_start < now() - $1 * INTERVAL '1 ms'"
             "  AND wait_event_type IS DISTINCT FROM 'Lock')))"};
    int64_t only;

    return !pg_run_int(conn, &ask, PG_VALUES({STUCK_MS}), &only) && only;
}

/* Reports a lock that stays in the way. If only nodes hold it, as when they all deliver to one
 * mailbox, that is reported as slowness, because there is no session that an operator should
 * end. */
static void note_lock(struct engine_pg *e, bool in_the_way, int64_t began_ms)
{
    struct pg_writer *w = &e->writer;
    int64_t waited_ms;
    bool stays;

    if (in_the_way && !w->locked_ms) {
        w->locked_ms = began_ms;
        w->waits_for_nodes = !w->takes_node;
    }
    waited_ms = w->locked_ms ? clock_ms() - w->locked_ms : 0;
    stays = in_the_way && waited_ms > LOCKED_MS;
    if (in_the_way)
        w->waits_for_nodes = w->waits_for_nodes && only_nodes_lock(&w->conn);
    else
        w->locked_ms = 0;
    if (w->waits_for_nodes && (stays || !in_the_way))
        pg_note_lock_wait(e, (int)waited_ms);
    pg_set_condition(e, DATABASE_LOCKED,
                     stays && !w->waits_for_nodes ? "another session holds a lock" : NULL);
}

/* Is the server working on a commit of another node? Such a commit ends, and frees its locks, even
 * if that node has stalled. */
static bool another_node_commits(struct pg_connection *conn)
{
    static const struct pg_statement ask = {
        "", "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE" PG_IS_AT_WORK
            " AND starts_with(application_name, " PG_SITE " || ' ')"
            " AND split_part(application_name, ' ', 2) IN ('writer', 'bulk')"
            " AND wait_event_type IS DISTINCT FROM 'Lock')"};
    int64_t commits;

    return !pg_run_int(conn, &ask, NULL, &commits) && commits;
}

/* Runs the group with a long timeout for locks, so that it keeps its place in the server's queue; a
 * node that came back every 200 ms might never find the lock free. It locks its own row first, so
 * that no takeover succeeds meanwhile. */
static int run_group_waiting_for_locks(struct pg_writer *w, int64_t epoch)
{
    static const struct pg_statement await = {"i",
                                              "SELECT set_config('lock_timeout', $1::TEXT, TRUE)"};
    static const struct pg_statement lock = {
        "ii", "SELECT FROM nodes WHERE epoch = $1 AND session = $2 FOR NO KEY UPDATE"};
    const int timeout_ms = w->conn.timeout_ms;
    int rc;

    pg_send(&w->conn, &await, PG_VALUES({PG_LOCK_WAIT_MS}));
    pg_send(&w->conn, &lock, PG_VALUES({epoch}, {pg_session_column(w->session, w->heartbeat)}));
    w->conn.timeout_ms = LOCK_QUEUE_TIMEOUT_MS;
    rc = run_group(w, epoch);
    w->conn.timeout_ms = timeout_ms;
    return rc;
}

/* Each reconnection ends DATABASE_UNREACHABLE, even if no commit ever gets through. */
static void note_broken_commit(struct engine_pg *e, int64_t began_ms)
{
    if (e->writer.conn.unfit || e->writer.conn.lost_session) /* These have their own conditions. */
        return;
    probation_count_failure(&e->writer.probation, began_ms, clock_ms());
    if (probation_applies(&e->writer.probation))
        pg_set_condition(e, DATABASE_FAILING,
                         "connections are accepted, but keep failing during commits");
}

/* A lock that stays is treated like a lost connection: the group waits and the writer reconnects.
 * Each reconnection changes the node's row, which shows the other nodes that it is alive. */
int pg_commit_group(struct engine *engine)
{
    struct engine_pg *e = pg_of(engine);
    struct pg_writer *w = &e->writer;
    const int64_t began_ms = clock_ms();
    int rc;

    pg_number_events(e);
    rc = run_group(w, engine->epoch);
    if (rc == X4_EEXIST && pg_is_sequence_collision(&w->conn))
        rc = run_group_repaired(w, engine->epoch);
    if (rc == X4_ETIMEOUT) {
        (void)pg_end_stalled(&w->conn);
        note_lock(e, true, began_ms);
        if (w->waits_for_nodes && !w->takes_node && another_node_commits(&w->conn))
            rc = run_group_waiting_for_locks(w, engine->epoch);
        else
            rc = run_group(w, engine->epoch);
    }
    note_lock(e, rc == X4_ETIMEOUT, began_ms);
    if (rc == X4_ETIMEOUT)
        return pg_fail(&w->conn, w->takes_node ? X4_EBUSY : X4_ELOST,
                       "another session holds a lock");
    if (rc == X4_ELOST)
        note_broken_commit(e, began_ms);
    if (rc == X4_EFULL) /* deletions and heartbeats must not fail because events find no space */
        w->numbered_ms = clock_ms() + STORE_LEASE_MS;
    if (rc)
        rc = pg_unless_fenced(&w->conn, engine->epoch, rc);
    if (rc)
        return rc == X4_EFENCED ? pg_fence_node(e, &w->conn, false) : rc;
    note_stored(e);
    pg_group_clear(&w->group);
    return X4_OK;
}

/* A new connection may lead to a logical replica, which has no sequences of ours and perhaps not
 * all rows. Nothing is written into one that is incomplete. */
static int connect_writer(struct engine_pg *e)
{
    struct pg_writer *w = &e->writer;
    struct pg_node_run run;
    int rc;

    pg_close_if_wrong_server(&w->conn);
    if (w->conn.pq && w->tables_checked)
        return X4_OK;
    pg_current_run(e, &run);
    rc = pg_connect(&w->conn);
    if (!rc)
        rc = pg_follow_branch(e, &w->conn, &run);
    if (!rc)
        rc = pg_adopt_copy(&w->conn, &pg_schema);
    if (rc == X4_EUNSUPP) {
        pg_set_condition(e, DATABASE_UNFIT, w->conn.text);
        pg_publish_server(e, NULL);
    } else if (!rc) {
        pg_publish_server(e, &w->conn.server);
        rc = pg_repair_sequences(&w->conn, &w->counter_floor);
    }
    w->tables_checked = !rc;
    return rc;
}

/* Reconnects, and finds out whether the last commit was stored. For that it raises the session in
 * the node's row. This update waits for a commit that is still going on, makes one that has not
 * begun fail because of its old session, and ensures that all earlier ones have reached the
 * standby. The heartbeat in the row then gives the answer. We choose the new session's number
 * ourselves, so that an attempt that arrives after a later one changes nothing. */
int pg_reconnect_writer(struct engine *engine, bool *committed)
{
    static const struct pg_statement settle = {
        "ii", FENCE("session = session - " PG_SESSION " + $2", PG_SESSION " < $2")};
    struct engine_pg *e = pg_of(engine);
    struct pg_writer *w = &e->writer;
    int64_t heartbeat = 0;
    int rc = connect_writer(e);

    w->session++;
    if (!rc)
        rc =
            pg_run_durably(&w->conn, &settle, PG_VALUES({engine->epoch}, {w->session}), &heartbeat);
    if (rc == X4_ETIMEOUT)
        (void)pg_end_stalled(&w->conn);
    if (rc == X4_EFENCED || (!rc && heartbeat < w->heartbeat))
        rc = pg_fence_node(e, &w->conn, !rc);
    *committed = !rc && heartbeat > w->heartbeat;
    if (*committed)
        note_stored(e);
    return rc;
}

/* Goes on with an expiry that has more to delete. A lost connection is left for the next commit to
 * find. */
int pg_expire_more(struct engine *engine, bool *more)
{
    static const struct pg_statement ask = {
        "", "SELECT current_setting('x400.expiring', TRUE) = 'true'"};
    struct pg_writer *w = &pg_of(engine)->writer;
    int64_t left = false;
    int rc = X4_OK;

    if (w->expiring)
        rc = pg_run_int(&w->conn, &ask, NULL, &left);
    if (left)
        rc = pg_run(&w->conn, &pg_write_statements[STMT_EXPIRE].statement, w->expire, NULL);
    *more = w->expiring = left && !rc;
    return rc == X4_ELOST || rc == X4_ETIMEOUT ? X4_OK : rc;
}

/* If this fails, the other nodes find out by the missing heartbeat. A tool that had the database to
 * itself deletes its row, because operators would take that for a node that has gone. */
void pg_leave(struct engine_pg *e)
{
    struct pg_connection *conn = &e->writer.conn;
    const union pg_value *epoch = PG_VALUES({e->base.epoch});

    if (!e->writer.tables_checked)
        return;
    conn->timeout_ms = LEAVING_MS;
    pg_send(conn, &pg_write_statements[STMT_FENCE_BULK].statement, epoch);
    pg_send(conn, &pg_write_statements[STMT_CLEAN_UP_NODE].statement, epoch);
    if (e->params.must_be_unused)
        pg_send(conn, &pg_write_statements[STMT_FORGET_NODE].statement, epoch);
    if (pg_commit(conn, NULL) == X4_OK)
        (void)pg_run(conn, &pg_record_evidence_at_stop, NULL, NULL);
}
