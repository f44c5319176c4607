/* SPDX-License-Identifier: Apache-2.0 */
/* Rows that have changed behind the store's back: in SQLite, or under ./with-postgresql in that. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "store/state.h"

#include <sqlite3.h>
#include <unistd.h>

enum { LEN = 6 * LIMIT_CHUNK + 7 };

static int setup(void **state)
{
    static struct fixture f;

    f = (struct fixture){.store = NULL};
    fixture_open(&f, &engine_sqlite, false);
    *state = &f;
    return 0;
}

static int teardown(void **state)
{
    fixture_close(*state);
    return 0;
}

static void tamper(struct fixture *f, const char *sql)
{
    sqlite3 *db;

    if (server_address()) {
        server_sql(sql);
        return;
    }
    assert_int_equal(sqlite3_open(fixture_path(f, "store.db"), &db), SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, sql, NULL, NULL, NULL), SQLITE_OK);
    sqlite3_close(db);
}

static int get_object(struct fixture *f, int64_t id)
{
    struct store_object object;

    return store_get_object(f->store, id, &f->arena, &object);
}

static int check_content(struct fixture *f, int64_t id)
{
    return store_check_content(f->store, id, 0, LEN);
}

/* Its item has the same id. */
static void put(struct fixture *f, int64_t id, enum store_kind kind, const char *envelope,
                const char *content)
{
    struct store_object object = make_object(f, id, content);
    const struct store_item item = make_item(id, id);

    object.kind = kind;
    object.envelope = slice_str(envelope);
    object.content_len = strlen("pay 100");
    COMMIT_OK(f, store_put_object(txn, &object); store_put_item(txn, &item));
}

static void share(struct fixture *f, int64_t from, int64_t to, uint64_t len)
{
    struct store_object object = make_object(f, to, NULL);
    const struct store_item item = make_item(to, to);

    object.content_len = len;
    COMMIT_OK(f, store_put_object(txn, &object); store_share_content(txn, from, to);
              store_put_item(txn, &item));
}

/* ---- both engines ---------------------------------------------------------------------------- */

static void a_changed_envelope_is_found(void **state)
{
    struct fixture *f = *state;

    put(f, 1, STORE_MESSAGE, "to bob", "pay 100");
    put(f, 2, STORE_REPORT, "to bob", "pay 100");
    put(f, 3, STORE_QUARANTINE, "to bob", "pay 100");
    put_large(f, 4, 4, LEN);
    share(f, 4, 5, LEN);
    for (int64_t id = 1; id <= 5; id++)
        assert_int_equal(get_object(f, id), X4_OK);
    tamper(f, "UPDATE objects SET envelope = 'to rob'");
    for (int64_t id = 1; id <= 5; id++) {
        assert_int_equal(get_object(f, id), X4_EDAMAGED);
        assert_int_equal(check_content(f, id), X4_OK);
    }
    tamper(f, "UPDATE objects SET envelope = 'to bob'");
    assert_int_equal(get_object(f, 1), X4_OK);
    tamper(f, "UPDATE objects SET content_len = 0");
    assert_int_equal(get_object(f, 1), X4_EDAMAGED);
}

static void a_new_envelope_gets_a_new_sum_and_the_content_keeps_its_own(void **state)
{
    struct fixture *f = *state;

    put(f, 1, STORE_QUARANTINE, "anything", "pay 100");
    put(f, 1, STORE_MESSAGE, "to bob", NULL);
    share(f, 1, 2, 7);
    assert_int_equal(get_object(f, 1), X4_OK);
    assert_content(f, 1, "pay 100");
    assert_content(f, 2, "pay 100");
    tamper(f, "UPDATE objects SET envelope = 'to rob', content = 'pay 900'");
    assert_int_equal(get_object(f, 1), X4_EDAMAGED);
    assert_int_equal(check_content(f, 1), X4_EDAMAGED);
    assert_int_equal(check_content(f, 2), X4_EDAMAGED);
}

static void what_an_older_version_does_is_no_damage(void **state)
{
    struct fixture *f = *state;

    put(f, 1, STORE_MESSAGE, "to bob", "pay 100");
    put_large(f, 2, 2, LEN);
    tamper(f, server_address() ? "DELETE FROM notes" : "DELETE FROM sums");
    share(f, 2, 3, LEN);
    put(f, 4, STORE_QUARANTINE, "anything", "pay 100");
    put(f, 5, STORE_REPORT, "two results", "pay 100");
    tamper(f, "UPDATE objects SET kind = 0, envelope = 'released' WHERE id = 4");
    tamper(f, "UPDATE objects SET envelope = 'one result' WHERE id = 5");
    for (int64_t id = 1; id <= 5; id++) {
        assert_int_equal(get_object(f, id), X4_OK);
        assert_int_equal(check_content(f, id), X4_OK);
    }
}

/* ---- PostgreSQL ------------------------------------------------------------------------------ */

#define FLIP(column) column " = set_bit(" column ", 9, 1 - get_bit(" column ", 9))"

static void damaged_chunks_are_found(void **state)
{
    static const struct {
        const char *sql;
        bool needs_sums;
    } damages[] = {
        {"UPDATE chunks SET " FLIP("data") " WHERE seq = 0", true},
        {"UPDATE chunks SET " FLIP("data") " WHERE seq = 3", true},
        {"UPDATE chunks SET " FLIP("data") " WHERE seq = 6", true},
        {"UPDATE chunks SET data = (SELECT data FROM whole WHERE seq = 1) WHERE seq = 2", true},
        {"DELETE FROM chunks", false},
        {"DELETE FROM chunks WHERE seq = 2", false},
        {"DELETE FROM chunks WHERE seq = 6", false},
        {"UPDATE chunks SET data = substr(data, 2) WHERE seq = 1", false},
        {"UPDATE chunks SET data = data || 'x' WHERE seq = 2", false},
    };
    struct fixture *f = *state;

    put_large(f, 1, 1, LEN);
    share(f, 1, 2, LEN);
    server_sql("CREATE TEMPORARY TABLE whole AS TABLE chunks");
    for (int has_sums = 1; has_sums >= 0; has_sums--) {
        for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
            if (damages[i].needs_sums && !has_sums)
                continue;
            server_sql(damages[i].sql);
            if (check_content(f, 1) != X4_EDAMAGED || check_content(f, 2) != X4_EDAMAGED)
                fail_msg("not found: %s", damages[i].sql);
            server_sql("DELETE FROM chunks; INSERT INTO chunks TABLE whole");
            assert_int_equal(check_content(f, 1), X4_OK);
        }
        server_sql("DELETE FROM notes");
    }
    server_sql("DROP TABLE whole");
}

struct found_items {
    struct store_row rows[5]; /* of their slices, only the lengths are valid */
    size_t count;
};

static bool note_row(void *ctx, const struct store_row *row)
{
    struct found_items *found = ctx;

    found->rows[found->count++] = *row;
    return true;
}

static void damage_is_not_read_ahead_as_good(void **state)
{
    static const int64_t ids[] = {3, 77, 1, 2, 3};
    static const enum store_part parts[] = {STORE_PART_SHORT_HEAD, STORE_PART_SHORT_HEAD,
                                            STORE_PART_SHORT_HEAD, STORE_PART_SHORT_HEAD,
                                            STORE_PART_NONE};
    struct fixture *f = *state;
    struct found_items found = {.count = 0};
    struct store_rows_wanted wanted = {STORE_OF_ITEMS, ids, 5, .parts = parts};
    const struct store_row *rows = found.rows;
    uint64_t before;

    for (int64_t id = 1; id <= 3; id++)
        put(f, id, STORE_MESSAGE, "to bob", "pay 100");
    server_sql("UPDATE objects SET " FLIP("envelope") " WHERE id = 1");
    server_sql("UPDATE objects SET " FLIP("content") " WHERE id = 2");
    assert_int_equal(store_get_rows(f->store, &wanted, note_row, &found), X4_OK);
    assert_int_equal(found.count, 5);
    assert_true(rows[0].item.id == 3 && !rows[0].error && rows[0].head.len == 7);
    assert_int_equal(rows[1].error, X4_ENOTFOUND);
    assert_true(rows[2].item.id == 1 && rows[2].error == X4_EDAMAGED);
    assert_true(!rows[3].error && rows[3].head_is_damaged && rows[3].head.len == 0);
    assert_true(!rows[4].error && rows[4].object.envelope.len == 0);
    found.count = 0;
    wanted.octets = 1;
    before = pg_of(f->store->engine)->reader.conn.sent;
    assert_int_equal(store_get_rows(f->store, &wanted, note_row, &found), X4_OK);
    assert_int_equal(found.count, 1);
    assert_int_equal(pg_of(f->store->engine)->reader.conn.sent, before + 1);
}

static void an_unfinished_reception_has_sums(void **state)
{
    static uint8_t chunk[LIMIT_CHUNK];
    const struct store_partial partial = {.object_id = 1, .chunks = 2, .tail = SLICE_LIT("tail")};
    struct fixture *f = *state;
    struct store_object object = make_object(f, 1, NULL);
    const struct store_item item = make_item(1, 1);
    struct store_partial got;
    size_t len;

    COMMIT_OK(f, {
        store_put_chunk(txn, 1, 0, slice_make(chunk, sizeof(chunk)));
        store_put_chunk(txn, 1, 1, slice_make(chunk, sizeof(chunk)));
        store_put_partial(txn, &partial);
    });
    for (uint32_t seq = 0; seq <= 2; seq++)
        assert_int_equal(store_read_partial(f->store, 1, seq, chunk, &len), X4_OK);
    server_sql("UPDATE chunks SET " FLIP("data") "; UPDATE partials SET " FLIP("tail"));
    assert_int_equal(store_get_partial(f->store, 1, &f->arena, &got), X4_EDAMAGED);
    for (uint32_t seq = 0; seq <= 2; seq++)
        assert_int_equal(store_read_partial(f->store, 1, seq, chunk, &len), X4_EDAMAGED);
    object.content_len = 2 * LIMIT_CHUNK;
    COMMIT_OK(f, store_delete_partial(txn, 1); store_put_object(txn, &object);
              store_put_item(txn, &item));
    assert_int_equal(check_content(f, 1), X4_EDAMAGED);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM notes"), 1);
}

static void no_sums_are_left_behind(void **state)
{
    struct fixture *f = *state;

    store_set_upkeep(f->store, false);
    put(f, 1, STORE_MESSAGE, "to bob", "pay 100");
    put_large(f, 2, 2, LEN);
    COMMIT_OK(f, store_delete_item(txn, 1, 1); store_delete_item(txn, 2, 2));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM notes"), 0);

    put(f, 3, STORE_MESSAGE, "to bob", "pay 100");
    COMMIT_OK(f, store_put_chunk(txn, 4, 0, SLICE_LIT("broken off")); store_drop_chunks(txn, 4));
    store_set_upkeep(f->store, true);
    for (const int64_t end = clock_ms() + 60 * 1000; server_sql("SELECT COUNT(*) FROM notes") > 1;
         usleep(10 * 1000)) {
        assert_true(clock_ms() < end);
        pg_wake_thread(&pg_of(f->store->engine)->maintenance);
    }
    assert_int_equal(server_sql("SELECT COUNT(*) FROM notes WHERE name = '3'"), 1);
}

#define ON_STORE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    static const struct CMUnitTest both[] = {
        ON_STORE(a_changed_envelope_is_found),
        ON_STORE(a_new_envelope_gets_a_new_sum_and_the_content_keeps_its_own),
        ON_STORE(what_an_older_version_does_is_no_damage),
    };
    static const struct CMUnitTest on_server[] = {
        ON_STORE(damaged_chunks_are_found),
        ON_STORE(damage_is_not_read_ahead_as_good),
        ON_STORE(an_unfinished_reception_has_sums),
        ON_STORE(no_sums_are_left_behind),
    };

    return cmocka_run_group_tests(both, NULL, NULL) +
           (server_address() ? cmocka_run_group_tests(on_server, NULL, NULL) : 0);
}
