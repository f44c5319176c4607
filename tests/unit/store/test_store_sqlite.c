/* SPDX-License-Identifier: Apache-2.0 */
/* What only a store on disk promises: the lock, modes, ids and contents over restarts and damage,
 * the schema's version. */
#include "fixture.h"

#include "store/backup/backup.h"
#include "store/backup/compact.h"
#include "store/fetch.h"
#include "store/inspect.h"
#include "store/space.h"
#include "store/sqlite/sqlite_conn.h"

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static int setup(void **state)
{
    static struct fixture shared;

    fixture_open(&shared, &engine_sqlite, false);
    *state = &shared;
    return 0;
}

/* Runs SQL behind the store's back, and closes without leaving a log behind. */
static void tamper(struct fixture *f, const char *sql)
{
    sqlite3 *db = NULL;
    char *message = NULL;

    assert_int_equal(sqlite3_open(fixture_path(f, "store.db"), &db), SQLITE_OK);
    if (sqlite3_exec(db, sql, NULL, NULL, &message) != SQLITE_OK)
        fail_msg("%s: %s", sql, message);
    sqlite3_close(db);
}

static int open_again(struct fixture *f, struct store **store)
{
    return store_open(&f->params, store, f->text, sizeof(f->text));
}

/* ---- the lock and the files ------------------------------------------------------------------ */

static void second_opening_is_refused_with_the_holders_name(void **state)
{
    struct fixture *f = *state;
    struct store *second = NULL;
    char process[32];

    f->params.owner = "mta2";
    f->params.now_ms = 1800000000000;
    assert_int_equal(open_again(f, &second), X4_EBUSY);
    assert_null(second);
    assert_non_null(strstr(f->text, "mta1"));
    snprintf(process, sizeof(process), "process %ld,", (long)getpid());
    assert_non_null(strstr(f->text, process));
    store_close(&f->store);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(open_again(f, &second), X4_EBUSY);
    assert_non_null(strstr(f->text, "mta2"));
    assert_non_null(strstr(f->text, "since 2027-01-15T08:00:00Z"));
}

static void lock_file_shows_only_printable_text(void **state)
{
    struct fixture *f = *state;
    struct store *second = NULL;
    FILE *file = fopen(fixture_path(f, "lock"), "w");

    assert_non_null(file);
    fputs("\033[2Jevil\nsecond line", file);
    fclose(file);
    assert_int_equal(open_again(f, &second), X4_EBUSY);
    assert_non_null(strstr(f->text, "in use by ?[2Jevil"));
    assert_null(strstr(f->text, "second"));
}

static mode_t mode_of(const char *path)
{
    struct stat st;

    assert_int_equal(stat(path, &st), 0);
    return st.st_mode & 0777;
}

static void files_are_private_whatever_the_umask(void **state)
{
    static const char *const names[] = {"store.db", "store.db-wal", "lock"};
    struct fixture *f = *state;
    mode_t before;

    store_close(&f->store);
    fixture_remove_tree(f->directory);
    before = umask(0);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    umask(before);
    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
    assert_int_equal(mode_of(f->directory), 0700);
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(mode_of(fixture_path(f, names[i])), 0600);
}

static void directory_that_cannot_be_made_is_told(void **state)
{
    struct fixture *f = *state;
    struct store *other = NULL;

    f->params.directory = "/nonexistent/deeper/store";
    assert_int_equal(open_again(f, &other), X4_ENOTFOUND);
    assert_non_null(strstr(f->text, "/nonexistent/deeper/store: No such file"));
    f->params.directory = NULL;
    assert_int_equal(open_again(f, &other), X4_EINVAL);
}

static void file_that_is_no_database_is_refused(void **state)
{
    struct fixture *f = *state;
    FILE *file;

    store_close(&f->store);
    file = fopen(fixture_path(f, "store.db"), "w");
    assert_non_null(file);
    for (int i = 0; i < 1000; i++)
        fputs("this is a text and not a database\n", file);
    fclose(file);
    assert_int_equal(open_again(f, &f->store), X4_EIO);
    assert_non_null(strstr(f->text, "not a database"));
}

/* ---- over restarts --------------------------------------------------------------------------- */

static void everything_is_there_after_a_restart(void **state)
{
    struct fixture *f = *state;
    const struct store_event event = {.number = 1, .json = SLICE_LIT("{}")};

    assert_int_equal(put_message(f, 1, 2, "kept"), X4_OK);
    COMMIT_OK(f, {
        store_put_digest(txn, SLICE_LIT("d"), 5);
        store_put_event(txn, &event);
    });
    fixture_reopen(f);
    assert_content(f, 1, "kept");
    assert_int_equal(count_items(f), 1);
    assert_true(store_has_digest(f->store, SLICE_LIT("d")));
    COMMIT_OK(f, store_put_event(txn, &event)); /* its number is free */
    assert_int_equal(count_events(f), 2);
    assert_sound(f);
}

static void ids_grow_over_restarts_and_backward_clocks(void **state)
{
    static const int64_t clocks[] = {1800000000000, 1700000000000, 1, 1800000000000, 0};
    struct fixture *f = *state;
    int64_t last = store_new_id(f->store);

    for (size_t i = 0; i < sizeof(clocks) / sizeof(clocks[0]); i++) {
        int64_t id;

        f->params.now_ms = clocks[i];
        fixture_reopen(f);
        id = store_new_id(f->store);
        assert_true(id > last);
        last = id;
    }
}

/* Ids of objects that an old backup does not know must not come again. */
static void ids_grow_after_an_old_backup_is_copied_back(void **state)
{
    struct fixture *f = *state;
    int64_t last;

    f->params.now_ms = 1800000000000;
    fixture_reopen(f);
    store_close(&f->store);
    tamper(f, "CREATE TABLE backup AS SELECT * FROM meta");
    f->params.now_ms += 60000;
    assert_int_equal(open_again(f, &f->store), X4_OK);
    last = store_new_id(f->store);
    store_close(&f->store);
    tamper(f, "DELETE FROM meta; INSERT INTO meta SELECT * FROM backup");
    f->params.now_ms += 60000;
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_true(store_new_id(f->store) > last);
}

static void ids_grow_beyond_every_id_in_the_tables(void **state)
{
    struct fixture *f = *state;
    const int64_t far = INT64_C(0x7000000012345678);

    assert_int_equal(put_message(f, 5, far, "x"), X4_OK);
    fixture_reopen(f);
    assert_true(store_new_id(f->store) > far);
}

static int64_t contents_size(struct fixture *f)
{
    struct stat st;

    assert_int_equal(stat(fixture_path(f, "contents"), &st), 0);
    assert_int_equal(st.st_mode & 0777, 0600);
    return st.st_size;
}

static void room_of_interrupted_receptions_is_used_again(void **state)
{
    static const uint8_t octets[LIMIT_CHUNK];
    struct fixture *f = *state;

    put_large(f, 1, 2, 2 * LIMIT_CHUNK);
    COMMIT_OK(f, store_put_chunk(txn, 3, 0, slice_make(octets, sizeof(octets))));
    assert_int_equal(contents_size(f), 3 * LIMIT_CHUNK);
    assert_sound(f);
    fixture_reopen(f);
    put_large(f, 5, 6, LIMIT_CHUNK + 1);
    assert_int_equal(contents_size(f), 3 * LIMIT_CHUNK + 1);
    assert_sound(f);
}

static void room_of_what_has_gone_is_used_again(void **state)
{
    struct fixture *f = *state;

    for (int64_t id = 1; id < 200; id += 2) {
        put_large(f, id, id + 1, 5 * LIMIT_CHUNK);
        if (id > 2)
            COMMIT_OK(f, store_delete_item(txn, id - 1, id - 2));
    }
    assert_int_equal(contents_size(f), 10 * LIMIT_CHUNK);
    assert_sound(f);
}

static void shared_content_takes_room_once(void **state)
{
    struct fixture *f = *state;

    put_large(f, 1, 2, 5 * LIMIT_CHUNK);
    for (int64_t id = 3; id < 20; id += 2) {
        struct store_object report = make_object(f, id, NULL);
        const struct store_item item = make_item(id + 1, id);

        report.content_len = 5 * LIMIT_CHUNK;
        COMMIT_OK(f, {
            store_put_object(txn, &report);
            store_share_content(txn, id - 2, id);
            store_put_item(txn, &item);
            store_delete_item(txn, id - 1, id - 2);
        });
        if (id == 11)
            fixture_reopen(f);
    }
    assert_int_equal(contents_size(f), 5 * LIMIT_CHUNK);
    assert_sound(f);
    COMMIT_OK(f, store_delete_item(txn, 20, 19));
    put_large(f, 21, 22, 5 * LIMIT_CHUNK);
    assert_int_equal(contents_size(f), 5 * LIMIT_CHUNK);
    assert_sound(f);
}

static void file_shrinks_after_a_burst(void **state)
{
    struct fixture *f = *state;

    put_large(f, 1, 2, LIMIT_CHUNK + 1);
    put_large(f, 3, 4, 20 * 1024 * 1024);
    COMMIT_OK(f, store_delete_item(txn, 4, 3));
    for (int minute = 1; minute <= 10; minute++) {
        store_review_space(f->store, 0, minute * 60000);
        store_flush(f->store);
    }
    assert_in_range(contents_size(f), 2 * LIMIT_CHUNK, 2 * 1024 * 1024);
    assert_sound(f);
}

/* ---- read-only ------------------------------------------------------------------------------- */

static void read_only_opening_looks_on(void **state)
{
    struct fixture *f = *state;
    struct fixture viewer;
    struct store_txn *txn;

    assert_int_equal(put_message(f, 1, 2, "seen"), X4_OK);
    viewer = *f;
    viewer.params.read_only = true;
    viewer.params.threaded = true;
    viewer.params.fault = NULL;
    assert_int_equal(open_again(&viewer, &viewer.store), X4_OK); /* although it is locked */
    assert_content(&viewer, 1, "seen");
    assert_int_equal(put_message(f, 3, 4, "later"), X4_OK);
    assert_content(&viewer, 3, "later");
    assert_int_equal(store_new_id(viewer.store), 0);
    txn = store_begin(viewer.store);
    store_delete_item(txn, 2, 1);
    assert_int_equal(commit_wait(&viewer, &txn), X4_EDENIED);
    txn = store_begin(viewer.store);
    store_commit(&txn, NULL, NULL);
    assert_sound(&viewer);
    store_close(&viewer.store);
    assert_int_equal(count_items(f), 2);
}

static void read_only_opening_of_nothing_fails(void **state)
{
    struct fixture *f = *state;
    struct store *store = NULL;

    store_close(&f->store);
    fixture_remove_tree(f->directory);
    f->params.read_only = true;
    assert_int_equal(open_again(f, &store), X4_ENOTFOUND);
    assert_int_not_equal(access(f->directory, F_OK), 0); /* and makes nothing */
}

/* ---- schema ---------------------------------------------------------------------------------- */

/* The store of an MTA of the first release, whose schema has version 2. */
static void put_released_store(struct fixture *f)
{
    char command[2 * FIXTURE_PATH + 100];

    store_close(&f->store);
    fixture_remove_tree(f->directory);
    assert_int_equal(mkdir(f->directory, 0700), 0);
    snprintf(command, sizeof(command), "tar xJf '%s' -C '%s' --strip-components=1", RELEASED_STORE,
             f->directory);
    assert_int_equal(system(command), 0);
}

struct search {
    struct fixture *f;
    int64_t number;
    unsigned count;
    bool found;
};

static bool is_number(void *ctx, const struct store_track *track)
{
    struct search *s = ctx;

    s->found |= track->number == s->number;
    return true;
}

static bool look_up_locally(void *ctx, const struct store_track *track)
{
    struct search *s = ctx;
    struct search one = {.number = track->number};
    const struct slice local = store_local_id(track->mts_id);
    char id[FIXTURE_TEXT];

    snprintf(id, sizeof(id), "[;%.*s", (int)local.len, (const char *)local.p);
    assert_int_equal(store_scan_track_after(s->f->store, slice_str(id), 0, is_number, &one), X4_OK);
    assert_true(one.found);
    s->count++;
    return true;
}

/* Its tables as SQL, in the order of their names. */
static char *schema_of(struct fixture *f)
{
    static const char query[] = "SELECT GROUP_CONCAT(sql, char(10)) FROM"
                                " (SELECT sql FROM sqlite_master WHERE sql <> '' ORDER BY name)";
    sqlite3_stmt *stmt = NULL;
    sqlite3 *db = NULL;
    char *text;

    assert_int_equal(sqlite3_open(fixture_path(f, "store.db"), &db), SQLITE_OK);
    assert_int_equal(sqlite3_prepare_v2(db, query, -1, &stmt, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(stmt), SQLITE_ROW);
    text = strdup((const char *)sqlite3_column_text(stmt, 0));
    sqlite3_finalize(stmt);
    sqlite3_close(db);
    return text;
}

static void released_store_becomes_like_a_new_one(void **state)
{
    struct fixture *f = *state;
    char *fresh = schema_of(f);
    char *upgraded;
    struct search tracks = {.f = f};

    put_released_store(f);
    f->params.read_only = true;
    assert_int_equal(open_again(f, &f->store), X4_ESTATE);
    assert_non_null(strstr(f->text, "schema version 2"));
    assert_non_null(strstr(f->text, "start the server"));
    f->params.read_only = false;
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_sound(f);
    assert_true(count_items(f) > 0);
    assert_int_equal(store_scan_track_before(f->store, INT64_MAX, look_up_locally, &tracks), X4_OK);
    assert_true(tracks.count > 0);
    upgraded = schema_of(f);
    assert_string_equal(upgraded, fresh);
    free(upgraded);
    free(fresh);
}

static void store_without_partials_becomes_like_a_new_one(void **state)
{
    struct fixture *f = *state;
    char *fresh = schema_of(f);
    char *upgraded;

    put_large(f, 1, 2, (uint64_t)3 * LIMIT_CHUNK);
    store_close(&f->store);
    tamper(f, SQLITE_WITHOUT_TOTALS
           "DROP TABLE partials; DROP TABLE frames; DROP TABLE ms_entries; DROP TABLE ms_counters;"
           "UPDATE meta SET value = 4 WHERE name = 'schema'");
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_sound(f);
    assert_int_equal(count_items(f), 1);
    upgraded = schema_of(f);
    assert_string_equal(upgraded, fresh);
    free(upgraded);
    free(fresh);
}

static void checksums_in_notes_count_before_and_after_the_upgrade(void **state)
{
    struct fixture *f = *state;
    struct store_partial partial = {.object_id = 9, .tail = SLICE_LIT("tail")};
    struct store_object object;

    COMMIT_OK(f, store_put_partial(txn, &partial));
    put_large(f, 1, 2, (uint64_t)3 * LIMIT_CHUNK);
    put_large(f, 3, 4, (uint64_t)3 * LIMIT_CHUNK);
    store_close(&f->store);
    tamper(f, "INSERT INTO notes SELECT IIF(id < 0, 'partial-sums', 'sums'), ABS(id), 1 << 62, list"
              " FROM sums; DROP TABLE sums; UPDATE partials SET tail = CAST('fail' AS BLOB);"
              "UPDATE objects SET envelope = x'00' WHERE id = 3;" SQLITE_WITHOUT_TOTALS
              "UPDATE meta SET value = 6 WHERE name = 'schema'");
    for (int i = 0; i < 2; i++) {
        store_close(&f->store);
        f->params.read_only = i == 0;
        assert_int_equal(open_again(f, &f->store), X4_OK);
        assert_int_equal(store_get_object(f->store, 1, &f->arena, &object), X4_OK);
        assert_int_equal(store_get_object(f->store, 3, &f->arena, &object), X4_EDAMAGED);
        assert_int_equal(store_get_partial(f->store, 9, &f->arena, &partial), X4_EDAMAGED);
    }
}

static void schema_of_no_release_is_refused(void **state)
{
    struct fixture *f = *state;

    put_released_store(f);
    tamper(f, "UPDATE meta SET value = 1 WHERE name = 'schema'");
    for (int i = 0; i < 2; i++) {
        f->params.read_only = i == 1;
        assert_int_equal(open_again(f, &f->store), X4_EUNSUPP);
        assert_non_null(strstr(f->text, "schema version 1; this program supports 2 to"));
        assert_non_null(strstr(f->text, "it was not written by a released version"));
    }
}

static void newer_schema_is_refused(void **state)
{
    struct fixture *f = *state;

    store_close(&f->store);
    tamper(f, "UPDATE meta SET value = 99 WHERE name = 'schema'");
    for (int i = 0; i < 2; i++) {
        f->params.read_only = i == 1;
        assert_int_equal(open_again(f, &f->store), X4_EUNSUPP);
        assert_non_null(strstr(f->text, "schema version 99"));
        assert_non_null(strstr(f->text, "newer"));
    }
}

static void database_without_tables_is_brought_up_to_date(void **state)
{
    struct fixture *f = *state;

    store_close(&f->store);
    fixture_remove_tree(f->directory);
    assert_int_equal(mkdir(f->directory, 0700), 0);
    tamper(f, "CREATE TABLE other (x); DROP TABLE other");
    f->params.read_only = true;
    assert_int_equal(open_again(f, &f->store), X4_ESTATE);
    assert_non_null(strstr(f->text, "start the server"));
    f->params.read_only = false;
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
}

/* Parameters are bound by position; this is what makes $1 the first. */
static void parameters_are_numbered_in_the_order_of_their_use(void **state)
{
    struct fixture *f = *state;
    struct conn c;

    assert_int_equal(conn_open(&c, fixture_path(f, "store.db"), NULL, SQLITE_OPEN_READWRITE, ""),
                     X4_OK);
    for (int id = 0; id < SQL_COUNT; id++) {
        sqlite3_stmt *stmt = NULL;

        assert_non_null(sql_text[id]);
        assert_int_equal(conn_prepare(&c, sql_text[id], 0, &stmt), X4_OK);
        for (int i = 1; i <= sqlite3_bind_parameter_count(stmt); i++) {
            char want[16];

            snprintf(want, sizeof(want), "$%d", i);
            assert_string_equal(sqlite3_bind_parameter_name(stmt, i), want);
        }
        sqlite3_finalize(stmt);
    }
    conn_close(&c);
}

/* ---- damage ---------------------------------------------------------------------------------- */

#define PUT_PLACE "INSERT INTO places (object_id, length, blocks) VALUES "

static void damage_is_found(void **state)
{
    static const struct {
        const char *sql;
        const char *want;
    } damages[] = {
        {"DELETE FROM objects WHERE id = 1", "item without its object: 2"},
        {"UPDATE deliveries SET object_id = 9", "delivery without its object: 4"},
        {"UPDATE items SET arrival_ms = 0", "item is inconsistent with its object: 2"},
        {"UPDATE items SET source = 'x'", "item is inconsistent with its object: 2"},
        {"DELETE FROM items", "unreferenced object: 1"},
        {"UPDATE objects SET content_len = 9 WHERE id = 1; UPDATE items SET content_len = 9",
         "content length mismatch: 1"},
        {"DELETE FROM places", "incomplete content: 5"},
        {"UPDATE places SET length = 2", "incomplete content: 5"},
        {PUT_PLACE "(1, 1, x'00000000')", "duplicated content: 1"},
        {PUT_PLACE "(77, 1, x'00000000')", "orphaned content: 77"},
        {"UPDATE places SET blocks = x'00000001'", "content is missing from the contents file: 5"},
        {"UPDATE places SET blocks = x'0000000000000000'",
         "content is missing from the contents file: 5"},
        {PUT_PLACE "(6, 2, x'00000000'); INSERT INTO objects (id, kind, priority, arrival_ms,"
                   " content_len, mts_id, source, envelope) VALUES (6, 3, 0, 0, 2, '', '', x'')",
         "content overlaps that of another object: 6"},
        {"UPDATE sums SET id = 77 WHERE id = 1", "orphaned checksums: 77"},
    };
    struct fixture *f = *state;
    struct store_object object = make_object(f, 5, NULL);
    const struct store_delivery delivery = {.id = 4, .object_id = 5, .mailbox = SLICE_LIT("/m")};

    object.content_len = 3;
    assert_int_equal(put_message(f, 1, 2, "inside"), X4_OK);
    COMMIT_OK(f, {
        store_put_object(txn, &object);
        store_put_chunk(txn, 5, 0, SLICE_LIT("out"));
        store_put_delivery(txn, &delivery);
    });
    store_close(&f->store);
    tamper(f, "VACUUM");
    for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
        char command[FIXTURE_PATH * 3];

        snprintf(command, sizeof(command), "cp -f %s/store.db %s/copy", f->directory, f->directory);
        assert_int_equal(system(command), 0);
        tamper(f, damages[i].sql);
        assert_int_equal(open_again(f, &f->store), X4_OK);
        assert_int_equal(store_check(f->store, f->text, sizeof(f->text)), X4_EIO);
        assert_string_equal(f->text, damages[i].want);
        store_close(&f->store);
        snprintf(command, sizeof(command), "cp -f %s/copy %s/store.db", f->directory, f->directory);
        assert_int_equal(system(command), 0);
    }
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_sound(f);
}

static void missing_block_is_an_error_and_not_an_end(void **state)
{
    struct fixture *f = *state;
    uint8_t octets[100];
    size_t got = 0;

    put_large(f, 1, 2, 3 * LIMIT_CHUNK);
    store_close(&f->store);
    assert_int_equal(truncate(fixture_path(f, "contents"), LIMIT_CHUNK + 50), 0);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(store_read_content(f->store, 1, 0, octets, 100, &got), X4_OK);
    assert_int_equal(store_read_content(f->store, 1, LIMIT_CHUNK, octets, 100, &got), X4_EDAMAGED);
    assert_int_equal(got, 0);
}

static void flip(struct fixture *f, long at)
{
    FILE *file = fopen(fixture_path(f, "contents"), "r+");
    int octet;

    assert_non_null(file);
    fseek(file, at, SEEK_SET);
    octet = fgetc(file);
    fseek(file, at, SEEK_SET);
    fputc(octet ^ 1, file);
    fclose(file);
}

static int read_octet(struct fixture *f, int64_t object_id, uint64_t at)
{
    uint8_t octet;
    size_t got;

    return store_read_content(f->store, object_id, at, &octet, 1, &got);
}

static void share(struct fixture *f, int64_t from, int64_t to, uint64_t len)
{
    struct store_object object = make_object(f, to, NULL);
    const struct store_item item = make_item(to + 1, to);

    object.content_len = len;
    COMMIT_OK(f, {
        store_put_object(txn, &object);
        store_share_content(txn, from, to);
        store_put_item(txn, &item);
    });
}

static void changed_bit_is_found_in_each_chunk_and_each_sharer(void **state)
{
    enum { LEN = 2 * LIMIT_CHUNK + 7 };
    struct fixture *f = *state;

    put_large(f, 1, 2, LEN);
    share(f, 1, 3, LEN);
    for (long chunk = 0; chunk < 3; chunk++) {
        flip(f, chunk * LIMIT_CHUNK + 6);
        assert_int_equal(read_octet(f, 1, (uint64_t)(chunk + 1) % 3 * LIMIT_CHUNK), X4_OK);
        assert_int_equal(read_octet(f, 3, (uint64_t)chunk * LIMIT_CHUNK), X4_EDAMAGED);
        assert_int_equal(store_check_content(f->store, 1, 0, LEN), X4_EDAMAGED);
        flip(f, chunk * LIMIT_CHUNK + 6);
        assert_int_equal(store_check_content(f->store, 3, 0, LEN), X4_OK);
        assert_int_equal(read_octet(f, 1, (uint64_t)(chunk + 2) % 3 * LIMIT_CHUNK), X4_OK);
    }
    assert_int_equal(put_message(f, 5, 6, "pay 100"), X4_OK);
    share(f, 5, 7, 7);
    tamper(f, "UPDATE objects SET content = CAST('pay 900' AS BLOB) WHERE id = 7");
    assert_int_equal(read_octet(f, 5, 0), X4_OK);
    assert_int_equal(read_octet(f, 7, 0), X4_EDAMAGED);
}

/* The sum is a stored format: this is the GMAC that "openssl mac" gives, with its first bit set. */
static void sums_of_today_stay_readable(void **state)
{
    struct fixture *f = *state;

    assert_int_equal(put_message(f, 1, 2, "pay 100"), X4_OK);
    tamper(f, "UPDATE sums SET list = x'00000000000000009a4887cf12bdb852'");
    assert_int_equal(read_octet(f, 1, 0), X4_OK);
}

/* Older versions kept no sums. What their file lacks must not pass for zeros once it has grown. */
static void hole_in_a_content_without_sums_is_remembered(void **state)
{
    static uint8_t whole[3 * LIMIT_CHUNK];
    struct fixture *f = *state;
    FILE *file;

    put_large(f, 1, 2, sizeof(whole));
    store_close(&f->store);
    tamper(f, "DELETE FROM sums");
    assert_int_equal(truncate(fixture_path(f, "contents"), LIMIT_CHUNK + 50), 0);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(store_truncated(f->store)->count, 1);
    put_large(f, 3, 4, 2 * LIMIT_CHUNK);
    store_close(&f->store);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(read_octet(f, 1, 0), X4_OK);
    assert_int_equal(read_octet(f, 1, LIMIT_CHUNK), X4_EDAMAGED);
    assert_int_equal(read_octet(f, 1, 2 * LIMIT_CHUNK), X4_EDAMAGED);

    fill_pattern(whole, sizeof(whole), 0); /* the operator finds the rest of the file */
    file = fopen(fixture_path(f, "contents"), "r+");
    assert_non_null(file);
    assert_int_equal(fwrite(whole, sizeof(whole), 1, file), 1);
    fclose(file);
    assert_int_equal(store_check_content(f->store, 1, 0, sizeof(whole)), X4_OK);
}

static void compaction_moves_shared_contents_and_partials(void **state)
{
    static uint8_t octets[LIMIT_CHUNK], back[LIMIT_CHUNK];
    struct fixture *f = *state;
    struct store_object sharer = make_object(f, 5, NULL);
    const struct store_item item = make_item(6, 5);
    const struct store_partial partials[] = {{.object_id = 7, .chunks = 1}, {.object_id = 8}};
    struct stat about;
    size_t got;

    sharer.content_len = LIMIT_CHUNK + 1;
    fill_pattern(octets, sizeof(octets), 77);
    put_large(f, 1, 2, (uint64_t)5 * LIMIT_CHUNK);
    put_large(f, 3, 4, sharer.content_len);
    COMMIT_OK(f, {
        store_put_object(txn, &sharer);
        store_share_content(txn, 3, 5);
        store_put_item(txn, &item);
        store_put_chunk(txn, 7, 0, slice_make(octets, LIMIT_CHUNK));
        store_put_partial(txn, &partials[0]);
        store_put_partial(txn, &partials[1]);
    });
    COMMIT_OK(f, store_delete_item(txn, 2, 1));
    store_close(&f->store);
    assert_int_equal(compact_in_place(f->params.directory, f->text), X4_OK);
    assert_int_equal(stat(fixture_path(f, "contents"), &about), 0);
    assert_int_equal(about.st_size, 3 * LIMIT_CHUNK);
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_sound(f);
    assert_int_equal(store_check_content(f->store, 3, 0, sharer.content_len), X4_OK);
    assert_int_equal(store_check_content(f->store, 5, 0, sharer.content_len), X4_OK);
    assert_int_equal(store_read_partial(f->store, 7, 0, back, &got), X4_OK);
    assert_memory_equal(back, octets, sizeof(octets));
}

/* The interrupted check must not be reported as damage. */
static void stopping_cancels_the_compaction_of_a_backup(void **state)
{
    struct fixture *f = *state;
    struct store_backup *backup = store_backup_new();

    for (int64_t id = 1; id < 100; id += 2)
        assert_int_equal(put_message(f, id, id + 1, "text"), X4_OK);
    COMMIT_OK(f, store_put_backup(txn, backup));
    store_stop_fetching(f->store);
    assert_int_equal(store_backup_compact(backup, f->store, f->store, 0), X4_ESTATE);
    store_backup_end(&backup);
}

static void damage_of_a_partial_is_not_adopted_as_good(void **state)
{
    static uint8_t octets[LIMIT_CHUNK];
    struct fixture *f = *state;
    struct store_object object = make_object(f, 1, NULL);
    const struct store_item item = make_item(2, 1);
    const struct store_partial partial = {.object_id = 1, .chunks = 1, .tail = SLICE_LIT("tail")};
    struct store_partial back;
    size_t got;

    COMMIT_OK(f, {
        store_put_chunk(txn, 1, 0, slice_make(octets, LIMIT_CHUNK));
        store_put_partial(txn, &partial);
    });
    store_close(&f->store);
    flip(f, 9);
    tamper(f, "UPDATE partials SET tail = CAST('fail' AS BLOB)");
    assert_int_equal(open_again(f, &f->store), X4_OK);
    assert_int_equal(store_read_partial(f->store, 1, 0, octets, &got), X4_EDAMAGED);
    assert_int_equal(store_read_partial(f->store, 1, 1, octets, &got), X4_EDAMAGED);
    assert_int_equal(store_get_partial(f->store, 1, &f->arena, &back), X4_EDAMAGED);
    object.content_len = LIMIT_CHUNK;
    COMMIT_OK(f, {
        store_delete_partial(txn, 1);
        store_put_object(txn, &object);
        store_put_item(txn, &item);
    });
    assert_int_equal(read_octet(f, 1, 0), X4_EDAMAGED);
}

/* The tables' pages are scrambled, the header is left. */
static void scrambled_pages_are_found(void **state)
{
    struct fixture *f = *state;
    FILE *file;

    for (int i = 0; i < 100; i++)
        assert_int_equal(put_message(f, 10 + i, 1000 + i, "some content"), X4_OK);
    store_close(&f->store);
    file = fopen(fixture_path(f, "store.db"), "r+");
    assert_non_null(file);
    for (long page = 2; page < 20; page++) {
        fseek(file, page * 4096 + 200, SEEK_SET);
        for (int i = 0; i < 500; i++)
            fputc(i * 37 & 0xff, file);
    }
    fclose(file);
    if (open_again(f, &f->store) == X4_OK)
        assert_int_equal(store_check(f->store, f->text, sizeof(f->text)), X4_EIO);
    assert_true(strlen(f->text) > 0);
}

static bool is_in_file(const struct fixture *f, const char *name, const char *text)
{
    char *octets = NULL;
    size_t size = 0;
    FILE *file = fopen(fixture_path(f, name), "r");
    bool found;

    assert_non_null(file);
    assert_int_equal(fseek(file, 0, SEEK_END), 0);
    size = (size_t)ftell(file);
    octets = malloc(size);
    assert_non_null(octets);
    assert_int_equal(pread(fileno(file), octets, size, 0), size);
    found = memmem(octets, size, text, strlen(text)) != NULL;
    fclose(file);
    free(octets);
    return found;
}

static void put_secret(struct fixture *f, const char *json)
{
    const struct store_entry entry = {
        .dn = SLICE_LIT("/cn=x"), .class_name = SLICE_LIT("c"), .json = slice_str(json)};

    COMMIT_OK(f, store_put_entry(txn, &entry));
}

/* Passwords are in entries. What was changed is nowhere, while the server runs. */
static void changed_entry_is_overwritten(void **state)
{
    struct fixture *f = *state;

    put_secret(f, "{\"password\": \"correct horse\"}");
    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
    put_secret(f, "{\"password\": \"new\"}");
    store_dispatch(f->store);
    assert_false(is_in_file(f, "store.db", "correct horse"));
    assert_false(is_in_file(f, "store.db-wal", "correct horse"));
    assert_true(is_in_file(f, "store.db", "password"));
    assert_content(f, 1, "x");
    fixture_reopen(f);
    assert_content(f, 1, "x");
    assert_sound(f);
}

#undef CASE
#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, fixture_teardown)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(second_opening_is_refused_with_the_holders_name),
        CASE(lock_file_shows_only_printable_text),
        CASE(files_are_private_whatever_the_umask),
        CASE(directory_that_cannot_be_made_is_told),
        CASE(file_that_is_no_database_is_refused),
        CASE(everything_is_there_after_a_restart),
        CASE(ids_grow_over_restarts_and_backward_clocks),
        CASE(ids_grow_after_an_old_backup_is_copied_back),
        CASE(ids_grow_beyond_every_id_in_the_tables),
        CASE(room_of_interrupted_receptions_is_used_again),
        CASE(room_of_what_has_gone_is_used_again),
        CASE(shared_content_takes_room_once),
        CASE(file_shrinks_after_a_burst),
        CASE(read_only_opening_looks_on),
        CASE(read_only_opening_of_nothing_fails),
        CASE(released_store_becomes_like_a_new_one),
        CASE(store_without_partials_becomes_like_a_new_one),
        CASE(checksums_in_notes_count_before_and_after_the_upgrade),
        CASE(schema_of_no_release_is_refused),
        CASE(newer_schema_is_refused),
        CASE(database_without_tables_is_brought_up_to_date),
        CASE(parameters_are_numbered_in_the_order_of_their_use),
        CASE(damage_is_found),
        CASE(missing_block_is_an_error_and_not_an_end),
        CASE(changed_bit_is_found_in_each_chunk_and_each_sharer),
        CASE(sums_of_today_stay_readable),
        CASE(hole_in_a_content_without_sums_is_remembered),
        CASE(compaction_moves_shared_contents_and_partials),
        CASE(stopping_cancels_the_compaction_of_a_backup),
        CASE(damage_of_a_partial_is_not_adopted_as_good),
        CASE(scrambled_pages_are_found),
        CASE(changed_entry_is_overwritten),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
