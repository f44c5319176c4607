/* SPDX-License-Identifier: Apache-2.0 */
/* PostgreSQL after an upgrade, a restore or an operator's repair: sequences and counters are wrong,
 * or parts are missing. Runs under ./with-postgresql. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "store/copy/copy.h"
#include "store/deliver.h"
#include "store/postgresql/sql/completeness.h"
#include "store/state.h"

#include <stdio.h>
#include <unistd.h>

enum { ARENA_MAX = 1024 * 1024, LONG = 2 * LIMIT_CHUNK + 7 };

static struct fixture node;
static struct fixture *const f = &node;

static struct engine_pg *engine(void)
{
    return pg_of(f->store->engine);
}

static int setup(void **state)
{
    (void)state;
    f->params = (struct store_params){.owner = "a", .threaded = true};
    arena_init(&f->arena, ARENA_MAX);
    server_new_store(&f->params);
    fixture_reopen(f);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    store_close(&f->store);
    arena_free(&f->arena);
    return 0;
}

static void reset_sequences(void)
{
    server_sql("SELECT setval(oid, 1, FALSE) FROM pg_class"
               " WHERE relnamespace = 'x400'::regnamespace AND relkind = 'S'");
}

static void reconnect(void)
{
    server_sql("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity"
               " WHERE application_name LIKE 'x400d writer %'");
    COMMIT_OK(f, (void)txn);
}

static void assert_pattern(int64_t id)
{
    static uint8_t expected[LONG], got[LONG];
    size_t len;

    fill_pattern(expected, LONG, 0);
    assert_int_equal(store_read_content(f->store, id, 0, got, LONG, &len), X4_OK);
    assert_int_equal(len, LONG);
    assert_memory_equal(got, expected, LONG);
}

/* ---- contents -------------------------------------------------------------------------------- */

static void no_content_is_overwritten(void **state)
{
    (void)state;
    put_large(f, 1, 1, LONG);
    reset_sequences();
    COMMIT_OK(f, store_put_chunk(txn, 2, 0, SLICE_LIT("another")));
    assert_pattern(1);

    /* A node of version 0.2.0 has drawn its number for a reception that we go on with. */
    server_sql("INSERT INTO loose OVERRIDING SYSTEM VALUE SELECT 3, chunked, 0 FROM objects");
    COMMIT_FAILS(f, X4_EMISSING, store_put_chunk(txn, 3, 0, SLICE_LIT("another")));
    /* Our own counter draws those of the object, and of the reception. */
    server_sql("DELETE FROM loose WHERE object_id = 3");
    engine()->contents_drawn = 0;
    COMMIT_FAILS(f, X4_EMISSING, store_put_chunk(txn, 4, 0, SLICE_LIT("another")));
    engine()->contents_drawn = (uint32_t)server_sql("SELECT content - 1 FROM loose");
    COMMIT_FAILS(f, X4_EMISSING, store_put_chunk(txn, 4, 0, SLICE_LIT("a third")));
    assert_pattern(1);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM chunks WHERE data = 'another'"), 1);
}

static void a_reception_that_was_taken_over_is_safe_from_its_first_node(void **state)
{
    static uint8_t chunk[LIMIT_CHUNK] = {1};
    size_t len;

    (void)state;
    COMMIT_OK(f, store_put_chunk(txn, 1, 0, slice_make(chunk, sizeof(chunk)));
              store_put_partial(txn, &(struct store_partial){1, .chunks = 1}));
    COMMIT_OK(f, store_put_partial(txn, &(struct store_partial){2, .chunks = 1, .former_id = 1}));
    COMMIT_OK(f, store_put_chunk(txn, 1, 0, SLICE_LIT("late")));
    assert_int_equal(store_read_partial(f->store, 2, 0, chunk, &len), X4_OK);
    assert_int_equal(len, LIMIT_CHUNK);
}

/* ---- other numbers --------------------------------------------------------------------------- */

static void draw_from_all_sequences(int64_t time_ms)
{
    COMMIT_OK(f, store_put_track(txn, &(struct store_track){.time_ms = time_ms});
              store_put_event(txn, &(struct store_event){.time_ms = time_ms});
              store_put_chunk(txn, time_ms, 0, SLICE_LIT("x")); store_drop_chunks(txn, time_ms));
}

static void records_keep_their_order_whatever_the_sequences_say(void **state)
{
    (void)state;
    store_set_upkeep(f->store, false);
    draw_from_all_sequences(1);
    reset_sequences(); /* under a running node */
    draw_from_all_sequences(2);
    server_sql("DELETE FROM track WHERE id = 1"); /* expired, so that no key objects */
    reset_sequences();
    reconnect();
    draw_from_all_sequences(3);
    reset_sequences();
    fixture_reopen(f);
    store_set_upkeep(f->store, false);
    draw_from_all_sequences(4);
    assert_int_equal(server_sql("SELECT string_agg(time_ms::TEXT, '' ORDER BY id) FROM track"),
                     234);
    assert_int_equal(server_sql("SELECT string_agg(time_ms::TEXT, '' ORDER BY id) FROM events_new"),
                     1234);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM doomed"), 4);
}

/* As if they had been made while the clock was some years ahead, and meta were of an older dump. */
static void ids_go_on_above_those_in_use(void **state)
{
    const int64_t epoch = store_epoch(f->store) + 100 * 1000 * 1000;
    const struct store_delivery row = {0, epoch << 32 | 1, SLICE_LIT("box")};
    int64_t entry;

    (void)state;
    assert_int_equal(put_message(f, row.object_id, 1, "text"), X4_OK);
    COMMIT_OK(f, store_deliver(txn, &row, STORE_NO_QUOTA));
    entry = server_sql("UPDATE deliveries SET id = id + id / 40960 * 4096 RETURNING id");
    fixture_reopen(f);
    assert_true(store_epoch(f->store) > epoch);
    COMMIT_OK(f, store_deliver(txn, &row, STORE_NO_QUOTA));
    assert_int_equal(server_sql("SELECT MIN(id) FROM deliveries"), entry);
}

/* ---- missing parts --------------------------------------------------------------------------- */

static int polled_state(void)
{
    const struct store_params params = {f->params.engine, f->params.directory, .read_only = true};
    struct store *store = NULL;
    const int rc = store_open(&params, &store, f->text, sizeof(f->text));

    store_close(&store);
    return rc;
}

static void assert_refused(const char *why)
{
    assert_int_equal(polled_state(), X4_EUNSUPP);
    if (!strstr(f->text, why))
        fail_msg("'%s' lacks '%s'", f->text, why);
    assert_int_equal(store_open(&f->params, &f->store, f->text, sizeof(f->text)), X4_EUNSUPP);
}

static void a_missing_part_is_named(void **state)
{
    static const char *const cases[][3] = {
        {"ALTER FUNCTION refuse RENAME TO gone", "ALTER FUNCTION gone RENAME TO refuse",
         "function x400.refuse is missing"},
        {"DROP INDEX items_by_object", "CREATE INDEX items_by_object ON items (object_id)",
         "index x400.items_by_object is missing"},
        {"ALTER TABLE digests DROP CONSTRAINT digests_pkey",
         "ALTER TABLE digests ADD PRIMARY KEY (digest)", "table x400.digests has no primary key"},
        {"ALTER TABLE track ALTER id DROP IDENTITY",
         "ALTER TABLE track ALTER id ADD GENERATED ALWAYS AS IDENTITY",
         "table x400.track has no identity column"},
        {"ALTER TABLE meta RENAME TO gone", "ALTER TABLE gone RENAME TO meta",
         "table x400.meta is missing"},
        {"UPDATE meta SET name = 'gone' WHERE name = 'epoch'",
         "UPDATE meta SET name = 'epoch' WHERE name = 'gone'",
         "rows are missing from table x400.meta"},
    };

    (void)state;
    store_close(&f->store);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        server_sql(cases[i][0]);
        assert_refused(cases[i][2]);
        server_sql(cases[i][1]);
        assert_int_equal(polled_state(), X4_OK);
    }
}

#define COPY_MARK "UPDATE meta SET value = value WHERE name = 'original'"

static void fill_tables(void)
{
    for (int64_t id = 1; id <= 4; id++)
        put_large(f, id, id, LONG);
    COMMIT_OK(f,
              store_deliver(txn, &(struct store_delivery){0, 4, SLICE_LIT("box")}, STORE_NO_QUOTA);
              store_delete_item(txn, 4, 4); store_expect(txn, 0);
              store_put_entry(txn, &(struct store_entry){SLICE_LIT("/o=Acme")}));
}

static void a_copy_that_lacks_rows_is_refused(void **state)
{
    static const char *const cases[][3] = {
        {"objects", "TRUE", "x400.objects is missing 3 of the 3 rows"},
        {"objects", "id = 4", "x400.objects is missing 1 of the 1 rows"},
        {"items", "id = 2", "x400.items or deliveries is missing 1 of the 4 rows"},
        {"deliveries", "TRUE", "x400.items or deliveries is missing"},
        {"chunks", "TRUE", "x400.chunks is missing 4 of the 4 rows"},
        {"chunks", "seq = 2", "x400.chunks is missing"},
        {"entries", "TRUE", "x400.entries is missing"},
    };

    (void)state;
    fill_tables();
    store_close(&f->store);
    server_sql(COPY_MARK);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        server_sql(arena_printf(&f->arena,
                                "CREATE TEMPORARY TABLE gone AS SELECT * FROM %s WHERE %s;"
                                "DELETE FROM %s WHERE %s",
                                cases[i][0], cases[i][1], cases[i][0], cases[i][1]));
        assert_refused(cases[i][2]);
        server_sql(
            arena_printf(&f->arena, "INSERT INTO %s TABLE gone; DROP TABLE gone", cases[i][0]));
        assert_int_equal(polled_state(), X4_OK);
    }
}

/* One message is both queued and archived, so that neither row is missed by its object. The
 * configuration has no version, as after --copy-from. */
static void queue_and_archive(void)
{
    assert_int_equal(put_message(f, 1, 1, "text"), X4_OK);
    COMMIT_OK(f, store_deliver(txn, &(struct store_delivery){0, 1, SLICE_LIT("(archive)")},
                               STORE_NO_QUOTA);
              store_put_digest(txn, SLICE_LIT("digest"), INT64_MAX / 2);
              store_put_entry(txn, &(struct store_entry){SLICE_LIT("/o=Acme")}));
}

static void assert_missed(const char *table)
{
    server_sql(arena_printf(&f->arena, "CREATE TEMPORARY TABLE gone AS TABLE %s; DELETE FROM %s",
                            table, table));
    assert_int_equal(polled_state(), X4_EUNSUPP);
    assert_non_null(strstr(f->text, arena_printf(&f->arena, "x400.%s is missing", table)));
    server_sql(arena_printf(&f->arena, "INSERT INTO %s TABLE gone; DROP TABLE gone", table));
    assert_int_equal(polled_state(), X4_OK);
}

static void a_copy_of_a_stopped_site_has_rows_where_that_had_some(void **state)
{
    (void)state;
    queue_and_archive();
    store_close(&f->store);
    server_sql(COPY_MARK);
    assert_missed("items");
    assert_missed("deliveries");
    assert_missed("digests");
    assert_missed("entries");

    fixture_reopen(f); /* which makes that evidence void */
    COMMIT_OK(f, store_delete_item(txn, 1, 1));
    server_sql(COPY_MARK);
    assert_int_equal(polled_state(), X4_OK);
}

static void a_node_that_stops_beside_another_vouches_for_nothing(void **state)
{
    struct store *other;

    (void)state;
    queue_and_archive();
    assert_int_equal(store_open(&f->params, &other, f->text, sizeof(f->text)), X4_OK);
    store_close(&other);
    COMMIT_OK(f, store_delete_item(txn, 1, 1));
    server_sql(COPY_MARK);
    assert_int_equal(polled_state(), X4_OK);
}

#define TRACK(action)                                                                              \
    "INSERT INTO track (time_ms, mts_id, action, detail) SELECT 1, mts_id, '" action               \
    "', '' FROM objects"

static void a_copy_of_a_running_site_lacks_only_what_has_ended(void **state)
{
    (void)state;
    store_set_upkeep(f->store, false);
    queue_and_archive();
    server_sql(TRACK("submitted") "; INSERT INTO queues (dn, id, length) VALUES ('q', 1, 1)");
    assert_int_equal(pg_run(&engine()->reader.conn, &pg_record_evidence, NULL, NULL), X4_OK);
    server_sql(COPY_MARK);
    assert_missed("items");
    assert_missed("digests");
    assert_missed("entries");

    server_sql("DELETE FROM items;" TRACK("transfer-out")); /* the length is not written yet */
    assert_int_equal(polled_state(), X4_OK);
    server_sql("DELETE FROM track WHERE action = 'transfer-out'; UPDATE queues SET length = 0");
    assert_int_equal(polled_state(), X4_OK);
    server_sql("DELETE FROM digests; UPDATE meta SET value = 1 WHERE name = 'digests until'");
    assert_int_equal(polled_state(), X4_OK); /* they have expired */
}

static void damage_in_the_original_and_an_accepted_loss_stop_no_start(void **state)
{
    (void)state;
    fill_tables();
    store_close(&f->store);
    server_sql("DELETE FROM objects WHERE id = 1");
    assert_int_equal(polled_state(), X4_OK);
    server_sql(COPY_MARK);
    assert_refused("the copy is incomplete");
    server_sql("UPDATE meta SET value = -1 WHERE name = 'original'");
    assert_int_equal(polled_state(), X4_OK);
    server_sql("DELETE FROM meta WHERE name = 'original'"); /* as version 0.2.0 has left it */
    assert_int_equal(polled_state(), X4_OK);
    server_sql("DELETE FROM chunks");
    assert_refused("x400.chunks is missing");
}

static void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* The writer connects anew, and finds a copy without chunks. *result gets that of its commit. */
static void meet_incomplete_copy(int *result)
{
    struct store_txn *txn;

    fill_tables();
    server_sql("CREATE TEMPORARY TABLE gone AS TABLE chunks; DELETE FROM chunks;" COPY_MARK);
    server_sql("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity"
               " WHERE application_name LIKE 'x400d writer %'");
    txn = store_begin(f->store);
    store_put_track(txn, &(struct store_track){.time_ms = 1});
    store_commit(&txn, keep_result, result);
    for (const int64_t end = clock_ms() + 60 * 1000; engine()->identity; usleep(10 * 1000))
        assert_true(clock_ms() < end);
    assert_true(store_has_condition(f->store, DATABASE_UNFIT, f->text, sizeof(f->text)));
    assert_non_null(strstr(f->text, "x400.chunks is missing"));
}

static void a_running_node_neither_reads_nor_writes_an_incomplete_copy(void **state)
{
    static int result = 1;

    (void)state;
    meet_incomplete_copy(&result);
    assert_int_equal(store_check_content(f->store, 1, 0, LONG), X4_EAGAIN); /* not damaged */
    assert_int_equal(server_sql("SELECT COUNT(*) FROM track"), 0);
    server_sql("INSERT INTO chunks TABLE gone; DROP TABLE gone");
    store_flush(f->store);
    assert_int_equal(result, X4_OK);
    assert_pattern(1);
}

/* Leaving would delete the chunks of receptions whose partials have not arrived yet. */
static void nor_does_it_when_it_stops(void **state)
{
    static int result;

    (void)state;
    meet_incomplete_copy(&result);
    store_close(&f->store);
    server_sql("DROP TABLE gone");
    assert_int_equal(server_sql("SELECT dead FROM nodes"), 0);
}

/* Each table is restored by a transaction of its own. */
static void a_reception_keeps_its_sums_in_a_copy(void **state)
{
    static uint8_t chunk[LIMIT_CHUNK];
    const int64_t id = store_new_id(f->store);
    const struct store_partial partial = {id, .chunks = 1, .tail = SLICE_LIT("tail")};
    size_t len;

    (void)state;
    COMMIT_OK(f, store_put_chunk(txn, id, 0, slice_make(chunk, sizeof(chunk)));
              store_put_partial(txn, &partial));
    store_close(&f->store);
    server_sql("UPDATE chunks SET data = set_byte(data, 0, 1); UPDATE partials SET tail = "
               "'tale';" COPY_MARK);
    fixture_reopen(f);
    for (uint32_t seq = 0; seq <= 1; seq++)
        assert_int_equal(store_read_partial(f->store, id, seq, chunk, &len), X4_EDAMAGED);
}

/* ---- store_copy() ---------------------------------------------------------------------------- */

static void checking_may_take_longer_than_other_reads(void **state)
{
    int rc;

    (void)state;
    COMMIT_OK(f, store_put_partial(txn, &(struct store_partial){2, .frame = SLICE_LIT("frame")}));
    server_sql("CREATE POLICY slow ON frames USING (pg_sleep(0.3)::TEXT = '');"
               "ALTER TABLE frames ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
    engine()->reader.conn.timeout_ms = PG_POLL_MS;
    rc = store_check(f->store, f->text, sizeof(f->text));
    server_sql("ALTER TABLE frames DISABLE ROW LEVEL SECURITY; DROP POLICY slow ON frames");
    assert_int_equal(rc, X4_OK);
}

static int open_for_copy(const char *more, struct store **store)
{
    const struct store_params params = {
        f->params.engine, arena_printf(&f->arena, "%s%s", server_address(), more), "(copy)",
        .database = &(struct database_params){.must_be_unused = true}};

    return store_open(&params, store, f->text, sizeof(f->text));
}

/* Such a node has found an empty store, and would send the mail that is copied into it. */
static void nothing_is_copied_into_a_store_that_a_node_has_joined_meanwhile(void **state)
{
    struct store_copy copy = {.from = NULL};

    (void)state;
    assert_int_equal(open_for_copy("", &copy.to), X4_EBUSY);
    store_close(&f->store);
    for (const int64_t end = clock_ms() + 60 * 1000; open_for_copy("", &copy.to); usleep(10 * 1000))
        assert_true(clock_ms() < end);
    assert_int_equal(open_for_copy("&schema=original", &copy.from), X4_OK);
    fixture_reopen(f);
    assert_int_equal(store_copy(&copy), X4_EBUSY);
    store_close(&copy.from);
    store_close(&copy.to);
    server_sql("DROP SCHEMA original CASCADE");
    assert_false(copy.in_original || copy.has_begun);
    assert_int_equal(store_check_copy_finished(f->store), X4_OK);
}

#define ON_SERVER(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {
        ON_SERVER(no_content_is_overwritten),
        ON_SERVER(a_reception_that_was_taken_over_is_safe_from_its_first_node),
        ON_SERVER(records_keep_their_order_whatever_the_sequences_say),
        ON_SERVER(ids_go_on_above_those_in_use),
        ON_SERVER(a_missing_part_is_named),
        ON_SERVER(a_copy_that_lacks_rows_is_refused),
        ON_SERVER(a_copy_of_a_stopped_site_has_rows_where_that_had_some),
        ON_SERVER(a_node_that_stops_beside_another_vouches_for_nothing),
        ON_SERVER(a_copy_of_a_running_site_lacks_only_what_has_ended),
        ON_SERVER(damage_in_the_original_and_an_accepted_loss_stop_no_start),
        ON_SERVER(a_running_node_neither_reads_nor_writes_an_incomplete_copy),
        ON_SERVER(nor_does_it_when_it_stops),
        ON_SERVER(a_reception_keeps_its_sums_in_a_copy),
        ON_SERVER(checking_may_take_longer_than_other_reads),
        ON_SERVER(nothing_is_copied_into_a_store_that_a_node_has_joined_meanwhile),
    };

    if (!server_address()) {
        fputs("run it with tests/unit/store/with-postgresql\n", stderr);
        return 1;
    }
    cmocka_set_test_filter(argc > 1 ? argv[1] : "*");
    return cmocka_run_group_tests(tests, NULL, NULL);
}
