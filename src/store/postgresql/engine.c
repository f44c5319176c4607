/* SPDX-License-Identifier: Apache-2.0 */
/* Opens and closes the PostgreSQL engine, and has its tables of functions. A node that opens it for
 * writing connects, checks or creates the tables, joins the cluster and starts its threads. A tool
 * that only reads connects and checks the tables; for x400d -t it also finds out whether a node
 * could start. */
#include "os/clock/clock.h"
#include "store/postgresql/node/superseded.h"
#include "store/postgresql/postgresql.h"
#include "store/postgresql/read/read.h"
#include "store/postgresql/write/write.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum {
    WATCHER_TIMEOUT_MS = 3000,
    MAINTENANCE_TIMEOUT_MS = 60 * 60 * 1000,
    READER_STOPPING_MS = 1000,
    OWN_CONNECTIONS = 2, /* our writer and watcher, which check_unused() counts too */
};

/* ---- opening and closing --------------------------------------------------------------------- */

static bool start_thread(struct engine_pg *e, struct pg_thread *thread, void *(*run)(void *))
{
    thread->wakeup_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    thread->started = thread->wakeup_fd >= 0 && pthread_create(&thread->id, NULL, run, e) == 0;
    return thread->started;
}

static void end_thread(struct pg_thread *thread)
{
    if (thread->started) {
        pg_wake_thread(thread);
        pthread_join(thread->id, NULL);
    }
    if (thread->wakeup_fd >= 0)
        close(thread->wakeup_fd);
    pg_close(&thread->conn);
}

static void engine_close(struct engine **engine)
{
    struct engine_pg *e = pg_of(*engine);

    if (e->base.epoch && !e->read_only)
        pg_leave(e);
    e->stop = true;
    end_thread(&e->watcher);
    end_thread(&e->maintenance);
    end_thread(&e->scout);
    if (e->scouted_fd >= 0)
        close(e->scouted_fd);
    pg_close_history(e);
    pg_close(&e->writer.conn);
    pg_close(&e->bulk.conn);
    pg_close(&e->reader.conn);
    pg_close_window(&e->reader.window);
    pg_group_clear(&e->writer.group);
    checksummer_free(&e->writer.group.checksummer);
    checksummer_free(&e->bulk.group.checksummer);
    checksummer_free(&e->reader.checksummer);
    buf_free(&e->writer.notifications);
    buf_free(&e->exchange.to_send);
    buf_free(&e->exchange.notified);
    PQclear(e->exchange.poll_result);
    pthread_mutex_destroy(&e->exchange.lock);
    free(e->address);
    free(e->name);
    free(e);
    *engine = NULL;
}

static void init_connections(struct engine_pg *e, const struct store_params *params)
{
    pg_set_role(e->node, params->parent ? (enum pg_role)(PG_FIRST_LANE + params->lane) : PG_READER,
                &e->reader.conn);
    pg_set_role(e, PG_WRITER, &e->writer.conn);
    pg_set_role(e, PG_BULK, &e->bulk.conn);
    pg_set_role(e, PG_WATCHER, &e->watcher.conn);
    pg_set_role(e, PG_MAINTENANCE, &e->maintenance.conn);
    e->writer.conn.timeout_ms = e->reader.conn.timeout_ms = PG_TIMEOUT_MS;
    e->watcher.conn.timeout_ms = WATCHER_TIMEOUT_MS;
    e->maintenance.conn.timeout_ms = MAINTENANCE_TIMEOUT_MS;
    e->watcher.conn.stop = e->maintenance.conn.stop = &e->stop;
    e->reader.conn.stop = &e->node->stop_reading;
    e->reader.conn.stopping_ms = READER_STOPPING_MS;
}

static int name_site(struct engine_pg *e)
{
    struct pg_address split;
    const int rc = pg_split_address(e->address, &split);

    if (strcmp(split.schema, PG_DEFAULT_SCHEMA) == 0)
        snprintf(e->site, sizeof(e->site), "x400d");
    else
        snprintf(e->site, sizeof(e->site), "x400d/%s", split.schema);
    free(split.uri);
    return rc;
}

static void init(struct engine_pg *e, const struct store_params *params)
{
    e->base.ops = database_postgresql.engine;
    e->node = params->parent ? pg_of(params->parent) : e;
    e->base.epoch = e->node->base.epoch;
    e->address = strdup(params->directory);
    e->name = strdup(params->owner ? params->owner : "");
    e->read_only = params->read_only;
    e->threaded = params->threaded;
    e->wake = params->wake;
    e->wake_ctx = params->wake_ctx;
    if (params->database)
        e->params = *params->database;
    init_connections(e, params);
    e->watcher.wakeup_fd = e->maintenance.wakeup_fd = e->history_file.fd = -1;
    e->scout.wakeup_fd = e->scouted_fd = -1;
    pg_group_clear(&e->writer.group);
    e->writer.group.checksummer = checksummer_new();
    e->bulk.group.checksummer = checksummer_new();
    e->reader.checksummer = checksummer_new();
    buf_init(&e->writer.notifications, PG_NOTIFICATIONS_MAX);
    buf_init(&e->exchange.to_send, PG_NOTIFICATIONS_MAX);
    buf_init(&e->exchange.notified, PG_NOTIFICATIONS_MAX);
    pthread_mutex_init(&e->exchange.lock, NULL);
}

static int with_text(int rc, const struct pg_connection *conn, char *text)
{
    if (rc)
        memcpy(text, conn->text, ENGINE_TEXT);
    return rc;
}

/* Fails if a node uses the database. It counts connections instead of rows, because the nodes in a
 * restored dump seem to be alive. */
static int check_unused(struct pg_connection *conn, int64_t own)
{
    static const struct pg_statement count = {
        "", "SELECT COUNT(*) FROM pg_stat_activity WHERE datname = current_database()"
            " AND application_name ~ ('^' || " PG_SITE " || ' (writer|watcher) ')"};
    int64_t connections;
    const int rc = pg_run_int(conn, &count, NULL, &connections);

    return rc || connections <= own ? rc : pg_fail(conn, X4_EBUSY, "a node is using this database");
}

/* Finds out for x400d -t whether a node could start, and changes nothing. If the tables are missing
 * (version 0), it creates them and rolls that back. A pooler that shares sessions can be detected
 * only after a second connection has used our session, so a second one is opened. */
static int check_start_is_possible(struct engine_pg *e, struct pg_connection *conn, int64_t version)
{
    static const struct pg_statement allowed = {
        "", "SELECT LEAST(NULLIF(rolconnlimit, -1), NULLIF(datconnlimit, -1), 1000)"
            " FROM pg_roles, pg_database"
            " WHERE rolname = session_user AND NOT rolsuper AND datname = current_database()"};
    const int needed = PG_ROLES - 1; /* while it serves */
    int64_t connections;
    int rc = pg_run_int(conn, &allowed, NULL, &connections);

    if (!rc && connections && connections < needed) {
        snprintf(conn->text, sizeof(conn->text),
                 "the CONNECTION LIMIT of the role or the database is %d; each node needs %d",
                 (int)connections, needed);
        return X4_EDENIED;
    }
    if (!rc && conn->behind_pooler && pg_connect(&e->maintenance.conn))
        return pg_fail(conn, X4_ELOST, e->maintenance.conn.text);
    if (!rc)
        rc = pg_check_health(e, conn);
    return rc || version ? rc : pg_try_creating_tables(conn, &pg_schema);
}

/* The test of a start skips a superseded server, as the node would. Any other tool stays with the
 * first writable server and fails if that is superseded, because pg_dump uses the same server, and
 * x400-backup relies on --check to reject such a dump. That check is not urgent, so it waits for
 * the answers of the other servers. */
static int connect_for_reading(struct engine_pg *e, struct pg_connection *conn)
{
    struct pg_node_run previous;
    int rc;

    pg_open_history(e, &previous);
    if (e->params.must_allow_start) {
        conn->check_server = pg_refuse_if_superseded;
        return pg_connect(conn);
    }
    rc = pg_connect(conn);
    if (!rc)
        rc = pg_refuse_if_superseded(conn);
    if (!rc && e->params.asks_other_servers)
        rc = pg_refuse_if_other_is_later(e, conn);
    return rc;
}

static int open_for_reading(struct engine_pg *e, char *text)
{
    struct pg_connection *conn = &e->reader.conn;
    int64_t version = 0;
    int rc = connect_for_reading(e, conn);
    int fault;

    if (!rc && e->params.must_be_unused)
        rc = check_unused(conn, 0);
    if (!rc)
        rc = pg_check_schema(conn, &pg_schema, &version);
    rc = with_text(rc, conn, text);
    if (!e->params.must_allow_start)
        return rc;
    if (rc && rc != X4_ENOTFOUND)
        return rc;
    fault = with_text(check_start_is_possible(e, conn, version), conn, text);
    return fault ? fault : rc;
}

/* Adds this node to the cluster. If that fails with a timeout or on a lock, the real cause may be
 * that commits wait for a missing standby. In that case the text names the standby instead. */
static int join(struct engine_pg *e, const struct pg_node_run *previous, char *text)
{
    struct pg_connection *conn = &e->writer.conn;
    char cause[ENGINE_TEXT / 2];
    int rc = pg_check_last_start(e, conn, previous);

    rc = with_text(rc ? rc : pg_join(conn, &pg_schema, e->name, &e->base.epoch), conn, text);
    e->writer.tables_checked = !rc;
    if (!rc)
        rc = with_text(pg_begin_history(e, conn), conn, text);
    if (!rc)
        rc = with_text(pg_repair_sequences(conn, &e->writer.counter_floor), conn, text);
    if (!rc)
        rc = with_text(pg_find_unacknowledged_loss(e, conn), conn, text);
    if ((rc == X4_ELOST || rc == X4_ETIMEOUT) && pg_check_health(e, &e->watcher.conn) == X4_OK &&
        pg_condition(&e->base, DATABASE_AWAITS_STANDBY, cause, sizeof(cause)))
        snprintf(text, ENGINE_TEXT, "commits are waiting for the standby database: %s", cause);
    return rc;
}

static int start_scout(struct engine_pg *e)
{
    e->scouted_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return e->scouted_fd >= 0 && start_thread(e, &e->scout, pg_scout_main) ? X4_OK : X4_ENOMEM;
}

/* The node joins the cluster as late as possible, because from then on the other nodes expect its
 * heartbeat. */
static int open_for_writing(struct engine_pg *e, char *text)
{
    struct pg_connection *watcher = &e->watcher.conn;
    struct pg_connection *writer = &e->writer.conn;
    struct pg_node_run previous;
    int rc;

    pg_open_history(e, &previous);
    rc = with_text(pg_connect(writer), writer, text);
    if (!rc) {
        /* The server can be given to the other connections already, because joining checks the
         * tables before they use them. */
        pg_publish_server(e, &writer->server);
        rc = start_scout(e);
    }
    if (!rc)
        rc = with_text(pg_listen(e), watcher, text);
    if (!rc)
        rc = with_text(pg_check_health(e, watcher), watcher, text);
    if (!rc)
        rc = with_text(pg_connect(&e->reader.conn), &e->reader.conn, text);
    e->reader.used_ms = clock_ms();
    if (!rc)
        pg_await_scout(e);
    if (!rc && !e->has_marked_database)
        rc = join(e, &previous, text);
    if (e->has_marked_database) /* This is also the cause of any failure above. */
        return with_text(pg_explain_mark(e), writer, text);
    if (!rc) /* An open alert must not appear to be resolved while the node starts. */
        pg_review_standbys(e, watcher);
    if (!rc && e->params.must_be_unused) /* a node that joins from now on gets a later epoch */
        rc = with_text(check_unused(writer, OWN_CONNECTIONS), writer, text);
    if (!rc && !(start_thread(e, &e->watcher, pg_watcher_main) &&
                 start_thread(e, &e->maintenance, pg_maintenance_main)))
        rc = X4_ENOMEM;
    return rc;
}

static int engine_open(const struct store_params *params, struct engine **out, char *text)
{
    struct engine_pg *e;
    int rc = pg_describe(params->directory, text, ENGINE_TEXT);

    if (rc)
        return rc;
    snprintf(text, ENGINE_TEXT, "%s", x4_strerror(X4_ENOMEM));
    e = calloc(1, sizeof(*e));
    if (!e)
        return X4_ENOMEM;
    init(e, params);
    *out = &e->base;
    if (!e->address || !e->name || !e->writer.group.checksummer || !e->bulk.group.checksummer ||
        !e->reader.checksummer || name_site(e))
        rc = X4_ENOMEM;
    else if (!params->parent) /* a reading thread connects when it reads */
        rc = e->read_only ? open_for_reading(e, text) : open_for_writing(e, text);
    if (rc)
        engine_close(out);
    return rc;
}

/* ---- the tables ------------------------------------------------------------------------------ */

static const char *engine_text(const struct engine *engine)
{
    return ((const struct engine_pg *)engine)->writer.conn.text;
}

static int64_t used_space(struct engine *engine)
{
    return pg_of(engine)->node->size - pg_of(engine)->node->reusable;
}

static void stop_reading(struct engine *engine)
{
    pg_of(engine)->stop_reading = true;
}

static void set_upkeep(struct engine *engine, bool ours)
{
    pg_of(engine)->upkeep = ours;
}

static const struct engine_shared_ops shared_ops = {
    .reconnect = pg_reconnect_writer,
    .find_culprits = pg_find_culprits,
    .bulk = pg_bulk,
    .ask_poll = pg_ask_poll,
    .deliver_results = pg_deliver_results,
    .poll_now = pg_poll_now,
    .set_upkeep = set_upkeep,
    .stop_reading = stop_reading,
    .condition = pg_condition,
};

static const struct engine_ops ops = {
    .shared = &shared_ops,
    .open = engine_open,
    .close = engine_close,
    .begin = pg_begin,
    .apply = pg_apply,
    .settle = pg_settle,
    .commit = pg_commit_group,
    .rollback = pg_rollback,
    .upkeep = pg_expire_more,
    .text = engine_text,
    .read_content = pg_read_content,
    .get_partial = pg_get_partial,
    .read_partial = pg_read_partial,
    .batch = &pg_batch_ops,
    .scan = pg_scan,
    .find_unnumbered = pg_find_unnumbered,
    .count_numbered = pg_count_numbered,
    .check = pg_check,
    .free_space = pg_free_space,
    .capacity = pg_capacity,
    .used_space = used_space,
};

const struct database_module database_postgresql = {X400D_VERSION, &ops, pg_describe, pg_parameter};
