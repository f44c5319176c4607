/* SPDX-License-Identifier: Apache-2.0 */
/* What work costs the PostgreSQL server, in statements and in pages that it reads. Runs under
 * ./with-postgresql. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "store/bulk.h"
#include "store/deliver.h"
#include "store/state.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { ARENA_MAX = 64 * 1024 * 1024, SAMPLE = 64, SAMPLES = 4 };

#define QUEUE SLICE_LIT("/cn=out")

static struct fixture node;
static struct fixture *const f = &node;
static struct engine_pg *e;
static PGconn *other;     /* has the open transaction */
static int64_t last_item; /* of the object before it; 0: none is queued */

#define AWAIT(condition)                                                                           \
    for (const int64_t end = clock_ms() + 60 * 1000; !(condition); usleep(10 * 1000)) {            \
        if (clock_ms() > end)                                                                      \
            fail_msg("never: %s", #condition);                                                     \
    }

/* Without a thread, all that is handed over before a flush is one group. */
static int setup(void **state)
{
    (void)state;
    f->params = (struct store_params){.owner = "a"};
    arena_init(&f->arena, ARENA_MAX);
    server_new_store(&f->params);
    fixture_reopen(f);
    store_set_upkeep(f->store, false);
    e = pg_of(f->store->engine);
    last_item = 0;
    return 0;
}

static void end_transaction(void)
{
    PQfinish(other);
    other = NULL;
}

static int teardown(void **state)
{
    (void)state;
    end_transaction();
    store_close(&f->store);
    arena_free(&f->arena);
    return 0;
}

static void open_transaction(void)
{
    PGresult *result;

    other = PQconnectdb(server_address());
    result = PQexec(other, "BEGIN; SELECT pg_current_xact_id()");
    assert_int_equal(PQresultStatus(result), PGRES_TUPLES_OK);
    PQclear(result);
}

static void succeeded(void *ctx, int result)
{
    (void)ctx;
    assert_int_equal(result, X4_OK);
}

/* One message goes, and the next comes. */
static void relay(void)
{
    const struct store_object object = make_object(f, store_new_id(f->store), "text");
    const struct store_item item = make_item(store_new_id(f->store), object.id);
    const struct store_track track = {.mts_id = object.mts_id};
    struct store_txn *txn;

    if (last_item) {
        txn = store_begin(f->store);
        store_put_track(txn, &track);
        store_delete_item(txn, last_item, last_item - 1);
        store_commit(&txn, succeeded, NULL);
    }
    last_item = item.id;
    txn = store_begin(f->store);
    store_put_object(txn, &object);
    store_claim_digest(txn, object.mts_id, 1);
    store_put_item(txn, &item);
    store_put_track(txn, &track);
    store_commit(&txn, succeeded, NULL);
}

/* ---- statements ------------------------------------------------------------------------------ */

static uint64_t statements_of(void (*hand_over)(void))
{
    uint64_t before = 0;

    for (int round = 0; round < 3; round++) { /* the first ones also prepare */
        before = e->writer.conn.sent;
        hand_over();
        store_flush(f->store);
    }
    return e->writer.conn.sent - before;
}

static void an_ordinary_group_is_few_statements(void **state)
{
    (void)state;
    assert_in_range(statements_of(relay), 1, 6);
    assert_int_equal(count_items(f), 1);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM objects"), 1);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM notes"), 1);
    assert_content(f, last_item - 1, "text");
    assert_sound(f);
}

static void deliver_to_a_thousand(void)
{
    const struct store_object object = make_object(f, store_new_id(f->store), "text");
    struct store_txn *txn = store_begin(f->store);

    store_put_object(txn, &object);
    for (int i = 0; i < 1000; i++) {
        const char *box = arena_printf(&f->arena, "/cn=box %d", i);

        store_claim_digest(
            txn, slice_str(arena_printf(&f->arena, "%lld %d", (long long)object.id, i)), 1);
        store_deliver(txn, &(struct store_delivery){0, object.id, slice_str(box)},
                      (struct store_quota){10});
        store_put_track(txn, &(struct store_track){.mts_id = object.mts_id});
    }
    store_commit(&txn, succeeded, NULL);
}

static void a_thousand_deliveries_are_few_statements(void **state)
{
    (void)state;
    assert_in_range(statements_of(deliver_to_a_thousand), 1, 6);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM (SELECT FROM deliveries GROUP BY mailbox"
                                " HAVING array_agg(object_id ORDER BY id) ="
                                " ARRAY(SELECT id FROM objects ORDER BY id)) in_order"),
                     1000);
}

/* The item of a new object is inserted with it, which is right only for an id that is new too. */
static void a_new_object_may_get_an_item_that_was_named_before(void **state)
{
    const int64_t first = store_new_id(f->store), second = store_new_id(f->store);
    const int64_t moved = store_new_id(f->store), deleted = store_new_id(f->store);
    struct store_txn *txn = store_begin(f->store);
    struct store_item item;

    (void)state;
    assert_int_equal(put_message(f, first, moved, "text"), X4_OK);
    assert_int_equal(put_message(f, second, moved, "text"), X4_OK);
    assert_int_equal(store_get_item(f->store, moved, &f->arena, &item), X4_OK);
    assert_int_equal(item.object_id, second);
    store_delete_item(txn, deleted, first);
    store_commit(&txn, succeeded, NULL);
    assert_int_equal(put_message(f, store_new_id(f->store), deleted, "text"), X4_OK);
    assert_int_equal(count_items(f), 2);
}

/* ---- an open transaction --------------------------------------------------------------------- */

static int64_t pages_read(const char *table)
{
    static const struct pg_statement flush = {"", "SELECT pg_stat_force_next_flush()"};

    assert_int_equal(pg_run(&e->writer.conn, &flush, NULL, NULL), X4_OK);
    assert_int_equal(pg_run(&e->reader.conn, &flush, NULL, NULL), X4_OK);
    if (e->bulk.conn.pq)
        assert_int_equal(pg_run(&e->bulk.conn, &flush, NULL, NULL), X4_OK);
    return server_sql(arena_printf(&f->arena,
                                   "SELECT SUM(pg_stat_get_blocks_fetched(oid)) FROM pg_class WHERE"
                                   " relnamespace = 'x400'::regnamespace AND relname ~ '%s'",
                                   table));
}

/* A commit with everything that updates a row in place, or empties a table from its front. */
static void commit_all_kinds(void)
{
    static const char json[600];
    struct store_txn *txn = store_begin_bulk(f->store);

    store_delete_partial(txn, 1);
    store_commit(&txn, succeeded, NULL);
    for (int i = 0; i < 5; i++)
        relay();
    txn = store_begin(f->store);
    store_deliver(txn, &(struct store_delivery){0, 1, SLICE_LIT("/cn=box")}, STORE_NO_QUOTA);
    store_put_event(txn, &(struct store_event){.json = slice_make(json, 200)});
    store_set_queue(txn, QUEUE, &(struct store_queue_state){.length = last_item});
    store_set_node(txn, &(struct store_node_state){.json = slice_make(json, sizeof(json))});
    store_commit(&txn, succeeded, NULL);
    store_flush(f->store);
}

enum { PARTS = 5 };
static const char *const parts[PARTS] = {"", "^nodes", "^meta", "^queues", "^events_new"};

/* Pages for a commit and a poll. */
static void sample(int64_t pages[PARTS])
{
    struct store_poll polled_state;

    for (int p = 0; p < PARTS; p++)
        pages[p] = -pages_read(parts[p]);
    for (int i = 0; i < SAMPLE; i++) {
        commit_all_kinds();
        assert_int_equal(store_poll_now(f->store, &f->arena, &polled_state), X4_OK);
        assert_int_equal(polled_state.nodes[0].session, 0);
        assert_int_equal(polled_state.nodes[0].heartbeat, e->writer.heartbeat);
        assert_int_equal(polled_state.queues[0].state.length, last_item);
    }
    for (int p = 0; p < PARTS; p++)
        pages[p] = (pages[p] + pages_read(parts[p])) / SAMPLE;
}

/* The same after so many other commits. The maintenance thread reads the same tables whenever its
 * timer fires, and its pages land in one of the samples; a cost that grows would be in all. */
static void measure(int commits, int64_t pages[PARTS])
{
    for (int i = 0; i < commits; i++)
        commit_all_kinds();
    sample(pages);
    for (int round = 1; round < SAMPLES; round++) {
        int64_t again[PARTS];

        sample(again);
        for (int p = 0; p < PARTS; p++)
            pages[p] = again[p] < pages[p] ? again[p] : pages[p];
    }
}

/* When autovacuum comes, it offers the space that earlier tests have left in the first pages of a
 * table. New versions go there, and a search reads the later pages too. That raises the cost by a
 * fixed step, at a moment that depends on the speed of the machine. */
static void begin_with_compact_tables(void)
{
    server_sql("DO $$DECLARE t TEXT; BEGIN FOR t IN SELECT relname FROM pg_class"
               " WHERE relnamespace = to_regnamespace('x400') AND relkind = 'r' LOOP"
               " EXECUTE format('ALTER TABLE %I SET (autovacuum_enabled = false)', t);"
               " END LOOP; END$$");
    server_sql("VACUUM FULL meta, nodes, queues, events_new");
}

/* Indexes get deeper, and a few pages of versions are read; but that does not go on growing. */
static void an_open_transaction_does_not_raise_the_cost(void **state)
{
    const char *given = getenv("MESSAGES");
    const int messages = given ? (int)strtol(given, NULL, 10) : 10000;
    int64_t without[PARTS], with[PARTS];
    struct store_poll polled_state;

    (void)state;
    begin_with_compact_tables();
    store_set_upkeep(f->store, true);
    assert_int_equal(put_message(f, 1, 1, "text"), X4_OK);
    COMMIT_OK(f, store_add_queue(txn, QUEUE));
    assert_int_equal(store_poll_now(f->store, &f->arena, &polled_state), X4_OK);
    COMMIT_OK(f, store_move_queue(txn, &polled_state.queues[0], store_epoch(f->store)));
    measure(2 * SAMPLE, without);
    open_transaction();
    measure(messages / 5, with);
    for (int p = 0; p < PARTS; p++)
        print_message("pages of '%s': %d without, %d with\n", parts[p], (int)without[p],
                      (int)with[p]);
    assert_in_range(with[0], 1, without[0] * 3 / 2);
    for (int p = 1; p < PARTS; p++)
        assert_in_range(with[p], 1, without[p] + 20 + without[p] / 2);
}

/* The server counts the pages that any session reads. So autovacuum is off, an earlier test's
 * vacuuming has been counted, and the query that waits for the end needs a column that the index
 * lacks: COUNT(*) would read the whole index each time. */
static void expiry_reads_what_it_has_deleted_only_once(void **state)
{
    enum { ROWS = 20 * EXPIRE_PORTION };
    int64_t pages;

    (void)state;
    server_sql("ALTER TABLE digests SET (autovacuum_enabled = false)");
    AWAIT(
        !server_sql("SELECT 1 FROM pg_stat_activity WHERE application_name LIKE 'x400d keeper%'"));
    server_sql(
        arena_printf(&f->arena,
                     "INSERT INTO digests SELECT int8send(n), n FROM generate_series(1, %d) n;"
                     "SELECT pg_stat_force_next_flush()",
                     ROWS));
    pages = -pages_read("^digests_by_time");
    open_transaction();
    COMMIT_OK(f, store_expire(txn, 0, 0, INT64_MAX));
    AWAIT((store_dispatch(f->store), server_sql("SELECT SUM(length(digest)) FROM digests") == 0));
    pages += pages_read("^digests_by_time");
    assert_in_range(pages, 1, 3 * server_sql("SELECT pg_relation_size('digests_by_time') / 8192"));
}

static void an_event_that_is_committed_late_gets_its_number(void **state)
{
    (void)state;
    store_set_upkeep(f->store, true);
    COMMIT_OK(f, for (int i = 0; i < 1000; i++) store_put_event(txn, &(struct store_event){0}));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM events"), 1000);
    server_sql("INSERT INTO events_new OVERRIDING SYSTEM VALUE VALUES (1, 0, 0, 0, '')");
    for (const int64_t end = clock_ms() + 60 * 1000; count_events(f) == 1000; usleep(10 * 1000)) {
        assert_true(clock_ms() < end);
        COMMIT_OK(f, (void)txn);
    }
}

/* The keeper has had a whole round when it has removed two contents one after the other. */
static void let_maintenance_work(void)
{
    for (int i = 0; i < 2; i++) {
        server_sql("INSERT INTO doomed (content) VALUES (1)");
        AWAIT((pg_wake_thread(&e->maintenance), server_sql("SELECT COUNT(*) FROM doomed") == 0));
        AWAIT(
            server_sql("SELECT 1 FROM pg_stat_activity WHERE application_name LIKE 'x400d keeper%'"
                       " AND state = 'idle' AND state_change < now() - INTERVAL '100 ms'"));
    }
}

static void what_cannot_be_removed_is_not_vacuumed_again(void **state)
{
    const char *vacuums = "SELECT pg_stat_get_vacuum_count('digests'::regclass)";
    int64_t before = server_sql(vacuums);

    (void)state;
    open_transaction();
    server_sql("INSERT INTO digests SELECT int8send(n), n FROM generate_series(1, 20000) n;"
               "DELETE FROM digests; SELECT pg_stat_force_next_flush()");
    store_set_upkeep(f->store, true);
    AWAIT((pg_wake_thread(&e->maintenance), server_sql(vacuums) > before));
    before = server_sql(vacuums);
    let_maintenance_work();
    assert_int_equal(server_sql(vacuums), before);
    end_transaction();
    AWAIT((pg_wake_thread(&e->maintenance), server_sql(vacuums) > before));
}

#define ON_SERVER(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {
        ON_SERVER(an_ordinary_group_is_few_statements),
        ON_SERVER(a_thousand_deliveries_are_few_statements),
        ON_SERVER(a_new_object_may_get_an_item_that_was_named_before),
        ON_SERVER(an_event_that_is_committed_late_gets_its_number),
        ON_SERVER(what_cannot_be_removed_is_not_vacuumed_again),
        ON_SERVER(expiry_reads_what_it_has_deleted_only_once),
        ON_SERVER(an_open_transaction_does_not_raise_the_cost),
    };

    if (!server_address()) {
        fputs("run it with tests/unit/store/with-postgresql\n", stderr);
        return 1;
    }
    cmocka_set_test_filter(argc > 1 ? argv[1] : "*");
    return cmocka_run_group_tests(tests, NULL, NULL);
}
