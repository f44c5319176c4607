/* SPDX-License-Identifier: Apache-2.0 */
/* The totals of mailboxes (store/totals.h): that they follow every change, limit deliveries, are
 * checked, and are added to old stores. The last cases need a PostgreSQL server. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "store/deliver.h"
#include "store/sqlite/sqlite.h"
#include "store/state.h"

#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#define ANNA SLICE_LIT("/cn=anna")
#define BERT SLICE_LIT("/cn=bert")

enum { SHORT = 1, LONG = 2 }; /* objects of 3 and of 10 octets */

static struct fixture *f;

static int prepare(void **state)
{
    f = *state;
    assert_int_equal(put_message(f, SHORT, SHORT, "abc"), X4_OK);
    assert_int_equal(put_message(f, LONG, LONG, "0123456789"), X4_OK);
    return 0;
}

static void run_sql(const char *sql)
{
    if (server_address())
        server_sql(sql);
    else
        assert_int_equal(conn_exec(&sqlite_of(f->store->engine)->writer, sql), X4_OK);
}

/* "ENTRIES UNREAD OCTETS" */
static const char *total_of(struct slice mailbox)
{
    struct store_total t;

    assert_int_equal(store_get_total(f->store, mailbox, &t), X4_OK);
    return arena_printf(&f->arena, "%lld %lld %lld", (long long)t.entries, (long long)t.unread,
                        (long long)t.octets);
}

static void put(struct store_txn *txn, int64_t id, int64_t object_id, struct slice mailbox)
{
    store_put_delivery(txn, &(struct store_delivery){id, object_id, mailbox});
}

static void deliver(struct store_txn *txn, int64_t object_id, struct slice mailbox, int64_t octets)
{
    store_deliver(txn, &(struct store_delivery){0, object_id, mailbox},
                  (struct store_quota){.octets = octets});
}

/* ---- all engines ----------------------------------------------------------------------------- */

static void totals_follow_every_change(void **state)
{
    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, LONG, ANNA); put(txn, 3, LONG, BERT));
    assert_string_equal(total_of(ANNA), "2 2 13");
    COMMIT_OK(f, store_set_read(txn, 1, true); store_set_read(txn, 1, true));
    assert_string_equal(total_of(ANNA), "2 1 13");
    COMMIT_FAILS(f, X4_ENOTFOUND, put(txn, 4, LONG, ANNA); put(txn, 5, 99, ANNA));
    COMMIT_OK(f, put(txn, 3, SHORT, ANNA)); /* replaces Bert's entry */
    assert_string_equal(total_of(ANNA), "3 2 16");
    assert_string_equal(total_of(BERT), "0 0 0");
    COMMIT_OK(f, deliver(txn, LONG, BERT, 0); store_move_deliveries(txn, ANNA, BERT));
    assert_string_equal(total_of(ANNA), "0 0 0");
    assert_string_equal(total_of(BERT), "4 3 26");
    /* The object goes with its last entry. Deleting an entry twice changes nothing. */
    COMMIT_OK(f, store_delete_item(txn, SHORT, SHORT); store_delete_delivery(txn, 1, SHORT);
              store_delete_delivery(txn, 3, SHORT); store_delete_delivery(txn, 3, SHORT));
    assert_string_equal(total_of(BERT), "2 2 20");
    assert_sound(f);
}

static void totals_follow_a_content_that_comes_later(void **state)
{
    struct store_object object = make_object(f, 3, NULL);

    (void)state;
    COMMIT_OK(f, store_put_object(txn, &object); put(txn, 1, 3, ANNA); put(txn, 2, 3, ANNA));
    object.content_len = 10;
    COMMIT_OK(f, store_put_object(txn, &object); store_share_content(txn, LONG, 3));
    assert_string_equal(total_of(ANNA), "2 2 20");
    assert_sound(f);
}

static void a_commit_keeps_to_the_size_quota(void **state)
{
    (void)state;
    COMMIT_FAILS(f, X4_EEXIST, deliver(txn, LONG, ANNA, 10); deliver(txn, SHORT, ANNA, 10));
    COMMIT_OK(f, deliver(txn, LONG, BERT, 4); deliver(txn, SHORT, ANNA, 4);
              deliver(txn, LONG, ANNA, 4));
    COMMIT_FAILS(f, X4_EEXIST, deliver(txn, SHORT, ANNA, 13));
    COMMIT_FAILS(f, X4_EEXIST, deliver(txn, SHORT, ANNA, 0); deliver(txn, SHORT, ANNA, 16));
    COMMIT_OK(f, deliver(txn, SHORT, ANNA, 14); deliver(txn, SHORT, ANNA, 0));
    assert_string_equal(total_of(ANNA), "4 4 19");
}

static void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

static void a_full_mailbox_fails_only_its_own_transactions(void **state)
{
    int results[8];

    (void)state;
    for (int i = 0; i < 8; i++) {
        struct store_txn *txn = store_begin(f->store);

        deliver(txn, LONG, i % 2 ? ANNA : BERT, i % 2 ? 15 : 100);
        store_commit(&txn, keep_result, &results[i]);
    }
    store_flush(f->store);
    for (int i = 0; i < 8; i++)
        assert_int_equal(results[i], i == 5 || i == 7 ? X4_EEXIST : X4_OK);
}

/* ---- engines on a disk ----------------------------------------------------------------------- */

static void the_check_finds_wrong_totals(void **state)
{
    static const char *const columns[] = {"entries", "unread", "octets"};

    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA));
    for (int i = 0; i < 3; i++) {
        run_sql(arena_printf(&f->arena, "UPDATE totals SET %s = %s + 1", columns[i], columns[i]));
        assert_int_equal(store_check(f->store, f->text, sizeof(f->text)), X4_EIO);
        assert_string_equal(f->text, "wrong totals of mailbox: /cn=anna");
        run_sql(arena_printf(&f->arena, "UPDATE totals SET %s = %s - 1", columns[i], columns[i]));
        assert_sound(f);
    }
    run_sql("DELETE FROM totals");
    assert_int_equal(store_check(f->store, f->text, sizeof(f->text)), X4_EIO);
}

/* ---- SQLite ---------------------------------------------------------------------------------- */

static void deleting_an_entry_without_its_object_leaves_right_totals(void **state)
{
    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, LONG, ANNA));
    run_sql("DELETE FROM objects WHERE id = 2");
    COMMIT_OK(f, store_delete_delivery(txn, 2, LONG));
    assert_string_equal(total_of(ANNA), "1 1 3");
}

static void renaming_a_mailbox_repairs_its_totals(void **state)
{
    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, LONG, ANNA));
    run_sql("UPDATE totals SET entries = 7, octets = 1");
    COMMIT_OK(f, store_rename_mailbox(txn, ANNA, BERT, 1));
    assert_string_equal(total_of(BERT), "2 2 13");
    assert_sound(f);
}

static int statements_left;

static int die_at_statement(unsigned event, void *ctx, void *statement, void *text)
{
    (void)event, (void)ctx, (void)statement, (void)text;
    if (statements_left-- == 0)
        raise(SIGKILL);
    return 0;
}

static int trace_connection(sqlite3 *db)
{
    return sqlite3_trace_v2(db, SQLITE_TRACE_STMT, die_at_statement, NULL);
}

/* Opens the store in a process that is killed before its nth statement. False: it had fewer. */
static bool is_killed_while_opening(int n)
{
    const pid_t pid = fork();
    int status;

    assert_true(pid >= 0);
    if (pid == 0) {
        statements_left = n;
        sqlite3_auto_extension((void (*)(void))trace_connection);
        _exit(store_open(&f->params, &f->store, f->text, sizeof(f->text)) != X4_OK);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFSIGNALED(status) ? WTERMSIG(status) == SIGKILL : WEXITSTATUS(status) == 0);
    return WIFSIGNALED(status);
}

static void the_upgrade_survives_a_kill_at_each_statement(void **state)
{
    int n = 0;

    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, LONG, ANNA); store_set_read(txn, 1, true));
    for (bool is_killed = true; is_killed; n++) {
        run_sql(SQLITE_WITHOUT_TOTALS "UPDATE meta SET value = 7 WHERE name = 'schema'");
        store_close(&f->store);
        is_killed = is_killed_while_opening(n);
        fixture_reopen(f);
        assert_string_equal(total_of(ANNA), "2 1 13");
        assert_sound(f);
    }
    assert_true(n > 10);
}

/* ---- PostgreSQL ------------------------------------------------------------------------------ */

#define AWAIT(condition)                                                                           \
    for (const int64_t end = clock_ms() + 60 * 1000; !(condition); usleep(10 * 1000))              \
    assert_true(clock_ms() < end)

static struct engine_pg *engine(void)
{
    return pg_of(f->store->engine);
}

static void let_maintenance_work(void)
{
    store_set_upkeep(f->store, true);
    pg_wake_thread(&engine()->maintenance);
}

/* Another session has changed both mailboxes, and does not commit. Two that waited for each other's
 * rows could deadlock. */
static void no_commit_waits_for_the_totals_of_another(void **state)
{
    (void)state;
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, SHORT, BERT); put(txn, 3, LONG, BERT));
    for (int round = 0; round < 5; round++) {
        server_sql("BEGIN; UPDATE deliveries SET seen = 1 - seen WHERE id IN (1, 2)");
        COMMIT_OK(f, deliver(txn, LONG, ANNA, 1000); deliver(txn, LONG, BERT, 1000);
                  store_delete_delivery(txn, 3, LONG));
        server_sql(round ? "COMMIT" : "ROLLBACK");
    }
    assert_string_equal(total_of(ANNA), "6 6 53");
    assert_string_equal(total_of(BERT), "6 6 53");
    assert_int_equal(server_sql("SELECT COUNT(*) FROM totals"), 4);
    assert_sound(f);
}

#define ROWS_OF(name) "SELECT COUNT(*) FROM totals WHERE mailbox = '/cn=" name "'"

/* Anna and Bert each get two rows that add up to zero, but another session holds one of Bert's. */
static void the_totals_of_an_empty_mailbox_are_removed(void **state)
{
    (void)state;
    store_set_upkeep(f->store, false);
    COMMIT_OK(f, put(txn, 1, SHORT, ANNA); put(txn, 2, SHORT, BERT);
              put(txn, 3, LONG, SLICE_LIT("/cn=carl")));
    server_sql("BEGIN; SELECT 1 FROM totals FOR UPDATE");
    COMMIT_OK(f, store_delete_delivery(txn, 1, SHORT); store_delete_delivery(txn, 2, SHORT));
    server_sql("COMMIT");
    assert_int_equal(server_sql(ROWS_OF("anna")), 2);
    server_sql("BEGIN; SELECT 1 FROM totals WHERE mailbox = '/cn=bert' AND entries = 1 FOR UPDATE");
    AWAIT((let_maintenance_work(), server_sql(ROWS_OF("anna")) == 0));
    assert_int_equal(server_sql(ROWS_OF("bert")), 2);
    server_sql("COMMIT");
    AWAIT((let_maintenance_work(), server_sql(ROWS_OF("bert")) == 0));
    COMMIT_OK(f, put(txn, 4, SHORT, ANNA));
    assert_string_equal(total_of(ANNA), "1 1 3");
    assert_string_equal(total_of(SLICE_LIT("/cn=carl")), "1 1 10");
    assert_sound(f);
}

/* The step is interrupted after each of its statements, and mail comes and goes in between. */
static void the_upgrade_counts_what_changes_meanwhile(void **state)
{
    const char *const *step = pg_schema.steps[2];
    int64_t id = 1;

    (void)state;
    server_sql(POSTGRESQL_WITHOUT_TOTALS
               "UPDATE meta SET value = 2 WHERE name = 'schema';"
               "ALTER TABLE nodes DROP CONSTRAINT nodes_pkey, ADD PRIMARY KEY (epoch)");
    fixture_reopen(f);
    store_set_upkeep(f->store, false);
    assert_true(store_lacks_totals(f->store));
    COMMIT_OK(f, put(txn, id, SHORT, BERT));
    for (int done = 0; step[done]; done++, id += 2) {
        COMMIT_OK(f, put(txn, id + 1, LONG, ANNA); put(txn, id + 2, SHORT, BERT);
                  store_set_read(txn, id + 1, true); store_delete_delivery(txn, id, SHORT));
        assert_string_equal(total_of(BERT), "1 1 3");
        COMMIT_FAILS(f, X4_EEXIST,
                     store_deliver(txn, &(struct store_delivery){0, SHORT, BERT},
                                   (struct store_quota){.entries = 1}));
        if (!step[done + 1])
            continue;
        server_sql(step[done]);
        server_sql(arena_printf(&f->arena,
                                "INSERT INTO meta VALUES ('step', %d)"
                                " ON CONFLICT (name) DO UPDATE SET value = excluded.value",
                                done + 1));
    }
    AWAIT((let_maintenance_work(), !store_lacks_totals(f->store)));
    assert_string_equal(total_of(ANNA),
                        arena_printf(&f->arena, "%d 0 %d", (int)id / 2, (int)id / 2 * 10));
    assert_string_equal(total_of(BERT), "1 1 3");
    COMMIT_FAILS(f, X4_EEXIST, deliver(txn, SHORT, BERT, 3));
    assert_sound(f);
    assert_int_equal(
        server_sql("SELECT indnkeyatts FROM pg_index WHERE indrelid = 'nodes'::regclass"), 2);
}

static void a_copy_without_its_totals_is_recounted(void **state)
{
    (void)state;
    COMMIT_OK(f, put(txn, 1, LONG, ANNA));
    store_close(&f->store);
    server_sql("DELETE FROM totals; DELETE FROM meta WHERE name = 'original'");
    fixture_reopen(f);
    AWAIT((let_maintenance_work(), strcmp(total_of(ANNA), "1 1 10") == 0));
    assert_int_equal(server_sql("SELECT COUNT(*) FROM meta WHERE name = 'recount'"), 0);
}

static void tables_without_a_trigger_are_refused(void **state)
{
    (void)state;
    store_close(&f->store);
    server_sql("ALTER TABLE deliveries DISABLE TRIGGER totals_delete");
    assert_int_equal(store_open(&f->params, &f->store, f->text, sizeof(f->text)), X4_EUNSUPP);
    server_sql("ALTER TABLE deliveries ENABLE TRIGGER totals_delete");
    assert_string_equal(f->text, "trigger x400.totals_delete is missing or disabled");
}

static int setup(void **state)
{
    fixture_setup(state);
    return prepare(state);
}

static int setup_on_disk(void **state)
{
    static struct fixture on_disk;

    fixture_open(&on_disk, &engine_sqlite, false);
    *state = &on_disk;
    return prepare(state);
}

#define EVERYWHERE(name) cmocka_unit_test_setup_teardown(name, setup, fixture_teardown)
#define ON_DISK(name)    cmocka_unit_test_setup_teardown(name, setup_on_disk, fixture_teardown)

int main(void)
{
    static const struct CMUnitTest everywhere[] = {
        EVERYWHERE(totals_follow_every_change),
        EVERYWHERE(totals_follow_a_content_that_comes_later),
        EVERYWHERE(a_commit_keeps_to_the_size_quota),
        EVERYWHERE(a_full_mailbox_fails_only_its_own_transactions),
    };
    static const struct CMUnitTest on_sqlite[] = {
        ON_DISK(the_check_finds_wrong_totals),
        ON_DISK(deleting_an_entry_without_its_object_leaves_right_totals),
        ON_DISK(renaming_a_mailbox_repairs_its_totals),
        ON_DISK(the_upgrade_survives_a_kill_at_each_statement),
    };
    static const struct CMUnitTest on_server[] = {
        ON_DISK(the_check_finds_wrong_totals),
        ON_DISK(no_commit_waits_for_the_totals_of_another),
        ON_DISK(the_totals_of_an_empty_mailbox_are_removed),
        ON_DISK(the_upgrade_counts_what_changes_meanwhile),
        ON_DISK(a_copy_without_its_totals_is_recounted),
        ON_DISK(tables_without_a_trigger_are_refused),
    };
    const int failed = RUN_EVERYWHERE(everywhere);

    if (server_address())
        return failed + cmocka_run_group_tests(on_server, NULL, NULL);
    return failed + cmocka_run_group_tests(on_sqlite, NULL, NULL);
}
