/* SPDX-License-Identifier: Apache-2.0 */
/* What is special about the engine for PostgreSQL. Runs under ./with-postgresql; an argument
 * selects cases by a pattern. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "shared_cases.h"
#include "store/deliver.h"
#include "store/inspect.h"
#include "store/state.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MIB = 1024 * 1024, PENDING = 1 };

static struct fixture nodes[2];
static struct fixture *const a = &nodes[0], *const b = &nodes[1];
static struct database_params database;
static unsigned begun[DATABASE_CONDITIONS], ended[DATABASE_CONDITIONS]; /* at a */

#define AWAIT(condition)                                                                           \
    for (const int64_t end = clock_ms() + 60 * 1000; !(condition); store_dispatch(a->store)) {     \
        if (clock_ms() > end)                                                                      \
            fail_msg("never: %s", #condition);                                                     \
        usleep(10 * 1000);                                                                         \
    }

static struct engine_pg *engine_of(const struct fixture *f)
{
    return pg_of(f->store->engine);
}

static void on_condition(void *ctx, enum database_condition condition, const char *text)
{
    (void)ctx;
    (text ? begun : ended)[condition]++;
}

static void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

static int join_b(void)
{
    b->params = (struct store_params){a->params.engine, a->params.directory, "b", .threaded = true};
    return store_open(&b->params, &b->store, b->text, sizeof(b->text));
}

static int setup(void **state)
{
    (void)state;
    memset(begun, 0, sizeof(begun));
    memset(ended, 0, sizeof(ended));
    database = (struct database_params){.condition = on_condition};
    a->params = (struct store_params){.owner = "a", .database = &database, .threaded = true};
    arena_init(&a->arena, 64 * MIB);
    server_new_store(&a->params);
    fixture_reopen(a);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    server_sql("ROLLBACK");
    store_close(&a->store);
    store_close(&b->store);
    arena_free(&a->arena);
    return 0;
}

/* Messages whose items have the same ids. */
static void put_messages(struct store_txn *txn, int64_t first, int64_t last)
{
    for (int64_t id = first; id <= last; id++) {
        const struct store_object object = make_object(a, id, "text");
        const struct store_item item = make_item(id, id);

        store_put_object(txn, &object);
        store_put_item(txn, &item);
    }
}

/* A tracking record would be there twice if its commit were repeated. */
static void commit_track(int *result)
{
    struct store_txn *txn = store_begin(a->store);

    *result = PENDING;
    store_put_track(txn, &(struct store_track){.time_ms = 1});
    store_commit(&txn, keep_result, result);
}

static void end_all_connections(void)
{
    server_sql("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity"
               " WHERE application_name LIKE 'x400d %'");
}

/* ---- lost connections ------------------------------------------------------------------------ */

static int fates[2]; /* not committed, committed */

static int count_fate(struct engine *engine, bool *committed)
{
    const int rc = pg_reconnect_writer(engine, committed);

    fates[*committed] += !rc;
    return rc;
}

static void a_commit_in_doubt_is_stored_once(void **state)
{
    static struct engine_shared_ops shared;
    static struct engine_ops ops;
    const char *given = getenv("CUTS");
    const int cuts = given ? (int)strtol(given, NULL, 10) : 40;
    unsigned seed = 1;
    int result;

    (void)state;
    ops = *database_postgresql.engine;
    shared = *ops.shared;
    shared.reconnect = count_fate;
    ops.shared = &shared;
    a->store->engine->ops = &ops;
    for (int commits = 1; fates[false] + fates[true] < cuts || !fates[false] || !fates[true];
         commits++) {
        const int conn = dup(PQsocket(engine_of(a)->writer.conn.pq));

        assert_in_range(commits, 1, 100 * cuts);
        commit_track(&result);
        usleep((unsigned)rand_r(&seed) % (64U << commits % 8));
        shutdown(conn, SHUT_RDWR);
        close(conn);
        store_flush(a->store);
        assert_int_equal(result, X4_OK);
        assert_int_equal(server_sql("SELECT COUNT(*) FROM track"), commits);
    }
    print_message("%d were stored before the cut, %d were repeated\n", fates[true], fates[false]);
}

static void a_read_only_database_is_waited_for(void **state)
{
    int result;

    (void)state;
    server_sql("ALTER USER mta SET default_transaction_read_only = on");
    end_all_connections();
    commit_track(&result);
    AWAIT(begun[DATABASE_UNREACHABLE]);
    assert_int_equal(join_b(), X4_ELOST);
    assert_non_null(strstr(b->text, "read-only"));
    assert_int_equal(result, PENDING);
    server_sql("ALTER USER mta RESET ALL");
    AWAIT(result == X4_OK && ended[DATABASE_UNREACHABLE]);
    assert_int_equal(begun[DATABASE_UNREACHABLE], 1);
}

static void lost_commits_end_the_node(void **state)
{
    (void)state;
    assert_int_equal(put_message(a, 1, 1, "text"), X4_OK);
    server_sql("UPDATE nodes SET beat = beat - 1");
    end_all_connections();
    assert_int_equal(put_message(a, 2, 2, "text"), X4_EFENCED);
    AWAIT(begun[DATABASE_FORGETFUL]);
}

/* ---- locks ----------------------------------------------------------------------------------- */

static void a_foreign_lock_is_waited_for_with_signs_of_life(void **state)
{
    int result;

    (void)state;
    server_sql("BEGIN; LOCK TABLE track");
    commit_track(&result);
    AWAIT(begun[DATABASE_LOCKED]);
    assert_true(server_sql("SELECT session FROM nodes") > 0);
    server_sql("COMMIT");
    AWAIT(result == X4_OK && ended[DATABASE_LOCKED]);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM track"), 1);
}

/* No single statement of ours takes long, as each gives up the lock after 200 ms. */
static void waiting_for_the_commits_of_others_is_told_as_slow(void **state)
{
    const struct store_delivery row = {0, 1, .mailbox = SLICE_LIT("box")};
    PGconn *other = PQconnectdb(server_address());

    (void)state;
    COMMIT_OK(a, put_messages(txn, 1, 1); store_deliver(txn, &row, STORE_NO_QUOTA));
    PQclear(PQexec(other, "SET application_name = 'x400d writer b'"));
    for (int turn = 0; turn < 6 && !begun[DATABASE_SLOW]; turn++) {
        PQsendQuery(other, "UPDATE x400.meta SET value = value + 1 WHERE name LIKE 'counter %';"
                           "SELECT pg_sleep(0.8)");
        AWAIT(server_sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'") ||
              (PQconsumeInput(other) && !PQisBusy(other)));
        COMMIT_OK(a, store_deliver(txn, &row, STORE_NO_QUOTA));
        PQclear(PQexec(other, "")); /* drops the results */
        store_dispatch(a->store);
    }
    PQfinish(other);
    assert_int_equal(begun[DATABASE_SLOW], 1);
    assert_int_equal(begun[DATABASE_LOCKED], 0);
}

static void a_node_that_stalls_before_its_commit_is_taken(void **state)
{
    struct pg_connection *conn;
    struct store_node seen;
    int rc = X4_EBUSY;

    (void)state;
    assert_int_equal(join_b(), X4_OK);
    seen = (struct store_node){.epoch = store_epoch(b->store)};
    server_sql("BEGIN; UPDATE nodes SET beat = 1 WHERE name = 'b'");
    COMMIT_FAILS(a, X4_EBUSY, store_take_node(txn, &seen)); /* a stranger is not thrown out */
    server_sql("ROLLBACK");
    conn = &engine_of(b)->writer.conn;
    pg_send_once(conn, "UPDATE nodes SET beat = 1 WHERE name = 'b'");
    PQflush(conn->pq);
    AWAIT(!server_sql("SELECT 1 FROM nodes WHERE name = 'b' FOR UPDATE SKIP LOCKED"));
    for (int i = 0; i < 20 && rc == X4_EBUSY; i++) {
        struct store_txn *txn = store_begin(a->store);

        store_take_node(txn, &seen);
        rc = commit_wait(a, &txn);
    }
    assert_int_equal(rc, X4_OK);
    COMMIT_FAILS(b, X4_EFENCED, (void)txn);
}

static void a_node_that_stalls_in_a_delivery_loses_the_mailbox(void **state)
{
    const char *counter = "SELECT 1 FROM meta WHERE name LIKE 'counter %' FOR UPDATE SKIP LOCKED";
    const struct store_delivery row = {0, 1, .mailbox = SLICE_LIT("box")};
    struct pg_connection *conn;
    int64_t began;

    (void)state;
    assert_int_equal(join_b(), X4_OK);
    COMMIT_OK(a, put_messages(txn, 1, 1); store_deliver(txn, &row, STORE_NO_QUOTA));
    assert_true(server_sql(counter));
    conn = &engine_of(b)->writer.conn;
    pg_send_once(conn, "UPDATE meta SET value = value + 1 WHERE name LIKE 'counter %'");
    PQflush(conn->pq);
    AWAIT(!server_sql(counter));
    began = clock_ms();
    COMMIT_OK(a, store_deliver(txn, &row, STORE_NO_QUOTA));
    print_message("held up for %d ms\n", (int)(clock_ms() - began));
    assert_in_range(engine_of(a)->writer.session, 0, 1); /* rounds of waiting in vain */
    COMMIT_OK(b, store_deliver(txn, &row, STORE_NO_QUOTA));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM deliveries"), 3);
}

static void an_object_goes_when_two_end_its_items_at_once(void **state)
{
    const struct store_item second = make_item(2, 1);
    struct store_txn *txn;

    (void)state;
    assert_int_equal(join_b(), X4_OK);
    txn = store_begin(a->store);
    put_messages(txn, 1, 1);
    store_put_item(txn, &second);
    assert_int_equal(commit_wait(a, &txn), X4_OK);
    server_sql("BEGIN; UPDATE nodes SET flags = 0"); /* keeps them before their fences */
    for (int i = 0; i < 2; i++) {
        txn = store_begin(nodes[i].store);
        store_end_item(txn, 1 + i, 1);
        store_commit(&txn, NULL, NULL);
    }
    AWAIT(server_sql("SELECT COUNT(*) FROM pg_locks WHERE NOT granted") == 2);
    server_sql("COMMIT");
    store_flush(a->store);
    store_flush(b->store);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM objects"), 0);
}

/* ---- cost ------------------------------------------------------------------------------------ */

static void read_own(int64_t id)
{
    struct store_object object;
    struct store_item item;

    assert_int_equal(store_get_object(a->store, id, &a->arena, &object), X4_OK);
    assert_int_equal(object.arrival_ms, make_object(a, id, NULL).arrival_ms);
    assert_int_equal(store_get_item(a->store, id, &a->arena, &item), X4_OK);
    assert_int_equal(item.id, id);
    assert_content(a, id, "text");
}

static bool skip_queued(void *ctx, const struct store_queued *queued)
{
    return ctx || queued;
}

static bool skip_row(void *ctx, const struct store_row *row)
{
    return ctx || row;
}

static int64_t rows_read(void)
{
    static const struct pg_statement flush = {"", "SELECT pg_stat_force_next_flush()"};

    assert_int_equal(pg_run(&engine_of(a)->writer.conn, &flush, NULL, NULL), X4_OK);
    assert_int_equal(pg_run(&engine_of(a)->reader.conn, &flush, NULL, NULL), X4_OK);
    return server_sql("SELECT SUM(pg_stat_get_tuples_returned(oid)) FROM pg_class"
                      " WHERE relnamespace = 'x400'::regnamespace");
}

static void use_message(int64_t id)
{
    const struct store_item item = make_item(id + 1, id);
    const struct store_delivery delivery = {id, id};
    struct store_total total;

    put_large(a, id, id, LIMIT_CHUNK + 1);
    COMMIT_OK(a, store_put_item(txn, &item); store_set_item(txn, &item));
    COMMIT_OK(a, store_deliver(txn, &delivery, (struct store_quota){9}));
    store_get_total(a->store, delivery.mailbox, &total);
    COMMIT_OK(a, store_delete_delivery(txn, total.last, id));
    COMMIT_OK(a, store_put_delivery(txn, &delivery); store_end_item(txn, id, id));
    assert_int_equal(store_get_rows(a->store,
                                    &(struct store_rows_wanted){STORE_OF_ITEMS, &item.id, 1,
                                                                STORE_PART_SHORT_HEAD},
                                    skip_row, NULL),
                     X4_OK);
    store_scan_queue(a->store, &(struct store_page){item.queue, .limit = 10}, skip_queued, NULL);
    COMMIT_OK(a, store_delete_delivery(txn, id, id); store_delete_item(txn, item.id, id));
}

static void plans_made_for_empty_tables_suit_full_ones(void **state)
{
    enum { MANY = 3000 };
    int64_t before;

    (void)state;
    store_set_upkeep(a->store, false);
    server_sql("VACUUM (FULL, ANALYZE) objects, items, deliveries, chunks, loose, notes");
    use_message(MANY + 10);
    COMMIT_OK(a, put_messages(txn, 1, MANY));
    assert_in_range(engine_of(a)->writer.conn.sent, 1, 200); /* not a statement for each */
    before = rows_read();
    use_message(MANY + 20);
    assert_in_range(rows_read() - before, 1, MANY / 2);
    assert_int_equal(count_items(a), MANY);
}

static void space_comes_back_although_the_files_stay_long(void **state)
{
    const char *vacuums = "SELECT pg_stat_get_vacuum_count('chunks'::regclass)";
    const int64_t before = server_sql(vacuums);

    (void)state;
    assert_true(store_free_space(a->store) == INT64_MAX);
    assert_int_equal(store_capacity(a->store), 0);
    put_large(a, 1, 1, 6 * MIB);
    put_large(a, 2, 2, 2 * LIMIT_CHUNK);
    database.limit = server_sql("SELECT SUM(pg_total_relation_size(oid)) + 8 * 1024 * 1024"
                                " FROM pg_class WHERE relkind = 'r'"
                                " AND relnamespace = 'x400'::regnamespace") /
                     92 * 100;
    fixture_reopen(a);
    assert_int_equal(store_free_space(a->store), 0);
    assert_int_equal(store_capacity(a->store), database.limit / 10 * 9);
    COMMIT_OK(a, store_end_item(txn, 1, 1));
    AWAIT((pg_wake_thread(&engine_of(a)->maintenance), store_free_space(a->store) > 4 * MIB));
    AWAIT((pg_wake_thread(&engine_of(a)->maintenance), server_sql(vacuums) > before));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM chunks"), 2);
    assert_int_equal(begun[DATABASE_UNKEPT], 0);
    assert_sound(a);
}

static void files_shrink_after_a_backlog(void **state)
{
    const char *size = "SELECT pg_table_size('chunks')";

    (void)state;
    put_large(a, 1, 1, 2 * LIMIT_CHUNK);
    put_large(a, 2, 2, 20 * MIB);
    assert_true(server_sql(size) > 20 * MIB);
    fixture_reopen(a); /* The server publishes a connection's statistics when it ends. */
    COMMIT_OK(a, store_end_item(txn, 2, 2));
    AWAIT((pg_wake_thread(&engine_of(a)->maintenance), server_sql(size) < MIB));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM chunks"), 2);
    assert_int_equal(begun[DATABASE_UNKEPT], 0);
    assert_sound(a);
}

/* Each round queues a long message, and sends the one before it, so the table is never empty. */
static void files_shrink_while_mail_flows(void **state)
{
    const char *size = "SELECT pg_table_size('chunks')";
    const int64_t deadline_ms = clock_ms() + 120 * 1000;
    int64_t id = 2;

    (void)state;
    put_large(a, 1, 1, 60 * MIB);
    put_large(a, id, id, 2 * LIMIT_CHUNK);
    assert_true(server_sql(size) > 60 * MIB);
    fixture_reopen(a);
    COMMIT_OK(a, store_end_item(txn, 1, 1));
    for (; server_sql(size) > 20 * MIB; id++) {
        assert_true(clock_ms() < deadline_ms);
        put_large(a, id + 1, id + 1, 2 * LIMIT_CHUNK);
        COMMIT_OK(a, store_end_item(txn, id, id));
        pg_wake_thread(&engine_of(a)->maintenance);
    }
    assert_int_equal(count_items(a), 1);
    assert_int_equal(begun[DATABASE_UNKEPT], 0);
    assert_sound(a);
}

static void an_old_snapshot_is_told_once(void **state)
{
    char text[ENGINE_TEXT];
    int64_t backend;

    (void)state;
    server_sql("BEGIN ISOLATION LEVEL REPEATABLE READ");
    backend = server_sql("SELECT pg_backend_pid()");
    AWAIT(engine_of(a)->oldest_snapshot.xmin);
    assert_int_equal(begun[DATABASE_OLD_SNAPSHOT], 0);
    engine_of(a)->oldest_snapshot.since_ms -= 60 * 1000;
    AWAIT(begun[DATABASE_OLD_SNAPSHOT]);
    assert_true(store_has_condition(a->store, DATABASE_OLD_SNAPSHOT, text, sizeof(text)));
    assert_string_equal(text, arena_printf(&a->arena, "server process %d", (int)backend));
    server_sql("COMMIT");
    AWAIT(ended[DATABASE_OLD_SNAPSHOT]);
    assert_int_equal(begun[DATABASE_OLD_SNAPSHOT], 1);
}

static void a_shared_content_stays_for_its_other_object(void **state)
{
    struct store_object report = make_object(a, 2, NULL);
    const struct store_item item = make_item(2, 2);

    (void)state;
    report.content_len = 2 * LIMIT_CHUNK;
    put_large(a, 1, 1, report.content_len);
    COMMIT_OK(a, store_put_object(txn, &report); store_share_content(txn, 1, 2);
              store_put_item(txn, &item));
    for (int id = 1; id <= 2; id++) {
        COMMIT_OK(a, store_end_item(txn, id, id));
        pg_wake_thread(&engine_of(a)->maintenance);
        AWAIT(server_sql("SELECT COUNT(*) FROM doomed") == 0);
        assert_int_equal(server_sql("SELECT COUNT(*) FROM chunks"), id == 1 ? 2 : 0);
    }
}

/* ---- schema and address ---------------------------------------------------------------------- */

static void the_schema_advances_when_all_nodes_know_it(void **state)
{
    static const char *const step[] = {"ALTER TABLE items ADD novelty BIGINT", NULL};
    const char *const *steps[16] = {NULL};
    const struct pg_schema next = {pg_schema.version + 1, steps};
    struct pg_connection conn = {.timeout_ms = PG_TIMEOUT_MS};
    int64_t number;

    (void)state;
    memcpy(steps, pg_schema.steps, (size_t)pg_schema.version * sizeof(*steps));
    steps[pg_schema.version] = step;
    store_set_upkeep(a->store, false);
    COMMIT_OK(a, put_messages(txn, 1, 1));
    read_own(1);
    assert_int_equal(pg_open(&conn, server_address(), "next", NULL), X4_OK);
    assert_int_equal(pg_join(&conn, &next, "next", &number), X4_OK);
    assert_int_equal(pg_upgrade(&conn, &next), X4_OK);
    assert_int_equal(join_b(), X4_OK); /* the way back is open */
    store_close(&b->store);
    server_sql("UPDATE nodes SET speaks = speaks + 1 WHERE name = 'a'");
    AWAIT(pg_upgrade(&conn, &next) == X4_OK);
    pg_close(&conn);
    COMMIT_OK(a, put_messages(txn, 2, 2)); /* with statements that were prepared before */
    read_own(2);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM items WHERE novelty IS NULL"), 2);
    assert_int_equal(join_b(), X4_EUNSUPP);
    assert_string_equal(
        b->text,
        arena_printf(&a->arena,
                     "the database has schema version %d, but this program supports up to %d",
                     next.version, pg_schema.version));
    server_sql("DROP SCHEMA x400 CASCADE");
}

struct novel_item {
    int64_t novelty;
    int attempts;
};

/* Sets both columns of the only item, and returns what the database then says of the new one. */
static int64_t write_novelty(struct pg_connection *conn, int64_t novelty)
{
    static const struct record_field fields[] = {
        {RECORD_FIELD(novel_item, novelty), RECORD_COLUMN, "novelty", .since = INT16_MAX},
        {RECORD_FIELD(novel_item, attempts), RECORD_COLUMN, "attempts"},
        {.size = 0}};
    static const struct record_shape shape = {sizeof(struct novel_item), fields, "novel"};
    static const struct pg_statement update = {
        "r", "UPDATE items SET {novel:# = $#} RETURNING {novel*}", {&shape}};
    struct novel_item item = {novelty, 7}, got = {-1, -1};
    union pg_value values[PG_VALUES_MAX];
    PGresult *rows;

    pg_values_of(&shape, &item, values);
    assert_int_equal(pg_run(conn, &update, values, &rows), X4_OK);
    pg_record(&(struct pg_row){.rows = rows}, &shape, &got);
    PQclear(rows);
    assert_int_equal(got.attempts, 7);
    return got.novelty;
}

static void a_new_column_is_used_once_the_schema_has_it(void **state)
{
    _Atomic int64_t version = 0;
    struct pg_connection conn = {.timeout_ms = PG_TIMEOUT_MS, .schema_version = &version};
    int64_t found;

    (void)state;
    COMMIT_OK(a, put_messages(txn, 1, 1));
    assert_int_equal(pg_open(&conn, server_address(), "next", NULL), X4_OK);
    assert_int_equal(pg_check_schema(&conn, &pg_schema, &found), X4_OK);
    assert_int_equal(version, pg_schema.version);
    assert_int_equal(engine_of(a)->schema_version, pg_schema.version);
    assert_int_equal(write_novelty(&conn, 5), 0);
    server_sql("ALTER TABLE items ADD novelty BIGINT NOT NULL DEFAULT 0");
    version = INT16_MAX;
    assert_int_equal(write_novelty(&conn, 5), 5);
    server_sql("ALTER TABLE items DROP novelty"); /* as by a restore */
    version = pg_schema.version;
    assert_int_equal(write_novelty(&conn, 5), 0);
    pg_close(&conn);
}

static void create(struct store_params *params)
{
    server_new_store(params);
    params->threaded = true;
}

static void keep_server(void)
{
}

#define ON_SERVER(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {
        ON_SERVER(a_commit_in_doubt_is_stored_once),
        ON_SERVER(a_read_only_database_is_waited_for),
        ON_SERVER(lost_commits_end_the_node),
        ON_SERVER(a_foreign_lock_is_waited_for_with_signs_of_life),
        ON_SERVER(waiting_for_the_commits_of_others_is_told_as_slow),
        ON_SERVER(a_node_that_stalls_before_its_commit_is_taken),
        ON_SERVER(a_node_that_stalls_in_a_delivery_loses_the_mailbox),
        ON_SERVER(an_object_goes_when_two_end_its_items_at_once),
        ON_SERVER(space_comes_back_although_the_files_stay_long),
        ON_SERVER(files_shrink_after_a_backlog),
        ON_SERVER(files_shrink_while_mail_flows),
        ON_SERVER(an_old_snapshot_is_told_once),
        ON_SERVER(a_shared_content_stays_for_its_other_object),
        ON_SERVER(plans_made_for_empty_tables_suit_full_ones),
        ON_SERVER(a_new_column_is_used_once_the_schema_has_it),
        ON_SERVER(the_schema_advances_when_all_nodes_know_it),
    };

    if (!server_address()) {
        fputs("run it with tests/unit/store/with-postgresql\n", stderr);
        return 1;
    }
    cmocka_set_test_filter(argc > 1 ? argv[1] : "*");
    return cmocka_run_group_tests(tests, NULL, NULL) +
           run_shared_cases(&(struct shared_engine){"postgresql", create, keep_server});
}
