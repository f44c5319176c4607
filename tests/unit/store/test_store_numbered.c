/* SPDX-License-Identifier: Apache-2.0 */
/* Numbered entries (store/numbered.h), in every engine. */
#include "fixture.h"
#include "server.h"
#include "store/copy/copy.h"
#include "store/deliver.h"
#include "store/engine.h"
#include "store/numbered.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"
#include "store/state.h"

#define ANNA SLICE_LIT("/cn=anna")
#define BERT SLICE_LIT("/cn=bert")

enum { OBJECT = 1, MILLION = 1000000 };

static struct fixture *f;

static int prepare(void **state)
{
    f = *state;
    return put_message(f, OBJECT, 2, "text");
}

static void deliver(struct slice mailbox, int count)
{
    struct store_txn *txn = store_begin(f->store);

    for (int i = 0; i < count; i++)
        store_deliver(txn, &(struct store_delivery){.object_id = OBJECT, .mailbox = mailbox},
                      STORE_NO_QUOTA);
    assert_int_equal(commit_wait(f, &txn), X4_OK);
}

static struct store_unnumbered look(struct slice mailbox)
{
    struct store_unnumbered found;

    assert_int_equal(store_find_unnumbered(f->store, mailbox, &found), X4_OK);
    return found;
}

/* An entry is created at ten times its number. */
static int number(const struct store_unnumbered *found)
{
    struct store_numbered entries[STORE_NUMBERING_BATCH];
    struct store_txn *txn = store_begin(f->store);
    int64_t next = found->counter.last_number + 1;

    for (size_t i = 0; i < found->count; i++, next++)
        entries[i] = (struct store_numbered){.number = next,
                                             .delivery_id = found->ids[i],
                                             .object_id = OBJECT,
                                             .type = 7,
                                             .created_ms = 10 * next,
                                             .summary = SLICE_LIT("a\0\xff")};
    store_number(txn, found, entries, found->count);
    return commit_wait(f, &txn);
}

static void number_all(struct slice mailbox)
{
    for (struct store_unnumbered found = look(mailbox); found.through > found.counter.last_delivery;
         found = look(mailbox))
        assert_int_equal(number(&found), X4_OK);
}

static void fill(struct slice mailbox, int count)
{
    deliver(mailbox, count);
    number_all(mailbox);
}

static bool see_numbered(void *seen, const struct store_numbered *entry)
{
    return see(seen, "%lld%c ", (long long)entry->number, "nlp"[entry->status]);
}

static const char *listed(const struct store_selection *selection)
{
    struct seen seen = {.count = 0};

    assert_int_equal(store_scan_numbered(f->store, selection, see_numbered, &seen), X4_OK);
    return arena_printf(&f->arena, "%s", seen.text);
}

static const char *all_of(struct slice mailbox)
{
    struct store_selection all = store_select_all(mailbox);

    all.with_children = true;
    return listed(&all);
}

static bool keep(void *out, const struct store_numbered *entry)
{
    return record_copy(&record_numbered, &f->arena, entry, out) == X4_OK;
}

static struct store_numbered entry_of(struct slice mailbox, int64_t wanted)
{
    struct store_numbered entry = {.number = 0};

    assert_int_equal(
        store_get_numbered(f->store, &(struct store_numbers){mailbox, &wanted, 1}, keep, &entry),
        X4_OK);
    return entry;
}

static void each_mailbox_has_a_series_that_outlives_its_entries(void **state)
{
    struct seen seen = {.count = 0};

    (void)state;
    fill(ANNA, 3);
    fill(BERT, 1);
    assert_true(slice_eq(entry_of(ANNA, 2).summary, SLICE_LIT("a\0\xff")));
    assert_int_equal(entry_of(ANNA, 2).type, 7);
    assert_int_equal(entry_of(BERT, 2).number, 0);
    COMMIT_OK(f, store_delete_delivery(txn, entry_of(BERT, 1).delivery_id, OBJECT));
    fill(BERT, 1);
    assert_string_equal(all_of(BERT), "2n ");
    assert_int_equal(store_get_numbered(f->store,
                                        &(struct store_numbers){ANNA, (int64_t[]){3, 9, 1}, 3},
                                        see_numbered, &seen),
                     X4_OK);
    assert_string_equal(seen.text, "3n 1n ");
    assert_sound(f);
}

static void of_two_that_number_at_once_one_wins(void **state)
{
    (void)state;
    for (int round = 0; round < 2; round++) { /* without a counter, and with one */
        struct store_unnumbered found;

        deliver(ANNA, 2);
        found = look(ANNA);
        COMMIT_OK(f, store_delete_delivery(txn, found.ids[0], OBJECT));
        assert_int_equal(number(&found), X4_OK);
        assert_int_equal(number(&found), X4_ESTALE);
    }
    assert_string_equal(all_of(ANNA), "2n 4n ");
}

static void a_child_goes_with_its_parent_and_time_does_not_go_back(void **state)
{
    const struct store_selection main_entries = store_select_all(ANNA);
    struct store_numbered family[] = {{.number = 3}, {.number = 4, .parent = 3}};
    struct store_unnumbered found;

    (void)state;
    fill(ANNA, 2);
    deliver(ANNA, 1);
    found = look(ANNA);
    family[0].delivery_id = family[1].delivery_id = found.ids[0];
    COMMIT_OK(f, store_number(txn, &found, family, 2));
    assert_int_equal(entry_of(ANNA, 4).created_ms, 20);
    assert_string_equal(listed(&main_entries), "1n 2n 3n ");
    assert_string_equal(all_of(ANNA), "1n 2n 3n 4n ");
    COMMIT_OK(f, store_delete_delivery(txn, found.ids[0], OBJECT));
    assert_string_equal(all_of(ANNA), "1n 2n ");
}

static void entries_are_selected_and_counted(void **state)
{
    static const struct {
        struct store_selection selection;
        const char *listed;
    } cases[] = {
        {{{0}, 0, 99, 0, 99, 7, false, 9}, "1n 2p 3l 4n 5p 6n "},
        {{{0}, 0, 99, 0, 99, 1, false, 9}, "1n 4n 6n "},
        {{{0}, 0, 99, 0, 99, 6, false, 2}, "2p 3l "},
        {{{0}, 2, 4, 0, 99, 3, false, 9}, "3l 4n "},
        {{{0}, 0, 99, 20, 40, 7, false, 9}, "2p 3l 4n "},
        {{{0}, 4, 99, 21, 59, 7, false, 9}, "4n 5p "},
        {{{0}, 0, 99, 61, 99, 7, false, 9}, ""},
        {{{0}, 0, 99, 0, 9, 7, false, 9}, ""},
        {{{0}, 0, 99, 0, 99, 0, false, 9}, ""},
    };
    static const struct store_span expected[] = {{2, 4, 6}, {0, 0, 0}, {2, 2, 5}};
    struct store_span spans[STORE_STATUSES];
    struct store_selection s;

    (void)state;
    fill(ANNA, 6);
    fill(BERT, 2);
    COMMIT_OK(f, (store_raise_status(txn, ANNA, 2, STORE_PROCESSED),
                  store_raise_status(txn, ANNA, 2, STORE_LISTED),
                  store_raise_status(txn, ANNA, 3, STORE_LISTED),
                  store_raise_status(txn, ANNA, 5, STORE_PROCESSED),
                  store_raise_status(txn, ANNA, 7, STORE_LISTED)));
    COMMIT_OK(f, store_raise_status(txn, ANNA, 5, STORE_LISTED));
    assert_string_equal(all_of(BERT), "1n 2n ");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        s = cases[i].selection;
        s.mailbox = ANNA;
        assert_string_equal(listed(&s), cases[i].listed);
    }
    s = (struct store_selection){ANNA, 0, 99, 11, 99, .statuses = 5, .limit = 1};
    assert_int_equal(store_count_numbered(f->store, &s, spans), X4_OK);
    assert_memory_equal(spans, expected, sizeof(spans));
}

static void an_heir_numbers_older_deliveries_anew(void **state)
{
    struct store_unnumbered giver, heir;

    (void)state;
    fill(ANNA, 2);
    deliver(ANNA, 1);
    fill(BERT, 1);
    deliver(BERT, 1);
    giver = look(ANNA);
    heir = look(BERT);
    COMMIT_OK(f, store_move_deliveries(txn, ANNA, BERT));
    assert_int_equal(number(&heir), X4_ESTALE);
    assert_int_equal(number(&giver), X4_OK);
    number_all(BERT);
    assert_string_equal(all_of(BERT), "1n 2n 3n 4n 5n ");
    fill(ANNA, 1);
    assert_string_equal(all_of(ANNA), "4n ");
    assert_sound(f);
}

/* In a database each mailbox takes its ids from a counter of its own. */
static void a_delivery_is_found_behind_inherited_ones(void **state)
{
    (void)state;
    deliver(ANNA, 1);
    if (server_address())
        server_sql("UPDATE deliveries SET id = id + (1::BIGINT << 50)");
    COMMIT_OK(f, store_move_deliveries(txn, ANNA, BERT));
    number_all(BERT);
    fill(BERT, 1);
    assert_string_equal(all_of(BERT), "1n 2n ");
}

static void a_rename_keeps_numbers_and_statuses(void **state)
{
    struct store_unnumbered late;

    (void)state;
    fill(BERT, 1);
    fill(ANNA, 3);
    COMMIT_OK(f, store_raise_status(txn, ANNA, 1, STORE_PROCESSED));
    COMMIT_OK(f, store_delete_delivery(txn, entry_of(ANNA, 3).delivery_id, OBJECT));
    deliver(ANNA, 1);
    late = look(ANNA);
    COMMIT_OK(f, store_rename_mailbox(txn, ANNA, BERT, 42));
    assert_int_equal(number(&late), X4_ESTALE);
    assert_int_equal(look(ANNA).counter.renamed_in, 42);
    assert_string_equal(all_of(ANNA), "");
    number_all(BERT);
    assert_string_equal(all_of(BERT), "1p 2n 4n 5n ");
    COMMIT_OK(f, store_rename_mailbox(txn, BERT, ANNA, 43));
    fill(ANNA, 1);
    assert_string_equal(all_of(ANNA), "1p 2n 4n 5n 6n ");
    assert_sound(f);
}

static void the_series_ends_and_does_not_begin_again(void **state)
{
    const struct store_counter nearly = {ANNA, STORE_NUMBER_MAX - 1, .version = 1};
    struct store_unnumbered found;

    (void)state;
    COMMIT_OK(f, txn_add_record(txn, OP_SET_COUNTER, &record_counter, &nearly));
    fill(ANNA, 1);
    deliver(ANNA, 1);
    found = look(ANNA);
    assert_int_equal(number(&found), X4_ELIMIT);
    COMMIT_FAILS(f, X4_EINVAL, store_number(txn, &found, &(struct store_numbered){.number = 1}, 1));
    assert_string_equal(all_of(ANNA), "2147483647n ");
}

/* ---- only in the engines of the product ------------------------------------------------------ */

static void restore(void)
{
    if (server_address()) /* as in a copy, another transaction has written the mark */
        server_sql("UPDATE meta SET value = value WHERE name = 'original'");
    else
        COMMIT_OK(f, store_skip_numbers(txn, 0));
    fixture_reopen(f);
}

static void a_restored_store_leaves_numbers_out(void **state)
{
    (void)state;
    fill(ANNA, 2);
    restore();
    fixture_reopen(f);
    fill(ANNA, 1);
    fill(BERT, 1);
    assert_string_equal(all_of(ANNA), "1n 2n 1000003n ");
    assert_string_equal(all_of(BERT), "1000001n ");
    COMMIT_OK(f, store_put_event(txn, &(struct store_event){.time_ms = -60 * 1000}));
    restore();
    assert_int_equal(look(BERT).counter.last_number,
                     2 * MILLION + 1 + (server_address() ? 100 * MILLION : 600));
}

static void copy_to(const struct store_params *params)
{
    struct store_copy copy = {f->store};

    assert_int_equal(store_open(params, &copy.to, f->text, sizeof(f->text)), X4_OK);
    if (store_copy(&copy))
        fail_msg("%s", copy.text);
    store_close(&copy.to);
    f->params = *params;
    fixture_reopen(f);
}

static void a_copy_goes_on_with_the_same_numbers(void **state)
{
    const char *directory = arena_printf(&f->arena, "%s", fixture_path(f, "copy"));
    struct store_params params = {&engine_sqlite, directory, "copy"};

    (void)state;
    fill(ANNA, 600);
    COMMIT_OK(f, store_raise_status(txn, ANNA, 599, STORE_LISTED));
    COMMIT_OK(f, store_delete_delivery(txn, entry_of(ANNA, 600).delivery_id, OBJECT));
    restore();
    copy_to(&params);
    if (server_address()) {
        server_sql("DROP SCHEMA x400 CASCADE");
        server_new_store(&params);
        copy_to(&params);
    }
    fill(ANNA, 1);
    fill(BERT, 1);
    assert_string_equal(
        listed(&(struct store_selection){ANNA, 598, INT64_MAX, 0, INT64_MAX, 7, false, 9}),
        "598n 599l 1000601n ");
    assert_string_equal(all_of(BERT), "1000001n ");
    store_close(&f->store);
    fixture_remove_tree(directory);
}

static int count_step(void *steps)
{
    ++*(int64_t *)steps;
    return 0;
}

/* The rows and entries of indexes that the node's reader and writer have read. */
static int64_t tuples_read(void)
{
    struct engine_pg *e = pg_of(f->store->engine);
    struct pg_connection *const both[] = {&e->reader.conn, &e->writer.conn};

    for (int i = 0; i < 4; i++) { /* The figures are passed on after the first statement. */
        pg_send_once(both[i % 2], "SELECT pg_stat_force_next_flush()");
        assert_int_equal(pg_commit(both[i % 2], NULL), X4_OK);
    }
    return server_sql("SELECT SUM(pg_stat_get_tuples_returned(oid)) FROM pg_class WHERE relname ~ "
                      "'^(ms_entries|deliveries)'");
}

/* What a terminal causes for one message, in steps of SQLite's machine or tuples of the server. */
static int64_t cost_of_a_message(void)
{
    struct engine_sqlite *e = server_address() ? NULL : sqlite_of(f->store->engine);
    const int64_t next = look(ANNA).counter.last_number + 1;
    struct store_selection fresh = store_select_all(ANNA), recent = fresh, first = fresh;
    struct store_span spans[STORE_STATUSES];
    static int64_t cost;

    cost = e ? 0 : -tuples_read();
    if (e) {
        sqlite3_progress_handler(e->reader.db, 1, count_step, &cost);
        sqlite3_progress_handler(e->writer.db, 1, count_step, &cost);
    }
    fresh.statuses = 1U << STORE_NEW;
    recent.since_ms = 10 * next;
    first.limit = 1;
    fill(ANNA, 1);
    assert_string_equal(listed(&fresh), listed(&recent));
    assert_string_equal(listed(&first), "1l ");
    assert_int_equal(store_count_numbered(f->store, &fresh, spans), X4_OK);
    assert_int_equal(spans[STORE_NEW].lowest, next);
    COMMIT_OK(f, store_raise_status(txn, ANNA, next, STORE_PROCESSED));
    COMMIT_OK(f, store_delete_delivery(txn, entry_of(ANNA, next).delivery_id, OBJECT));
    return e ? cost : cost + tuples_read();
}

static void a_large_mailbox_costs_no_more_than_a_small_one(void **state)
{
    int64_t costs[2];

    (void)state;
    for (int round = 0; round < 2; round++) {
        struct store_txn *txn = store_begin(f->store);

        fill(ANNA, round ? 2000 : 5);
        for (int64_t n = look(ANNA).counter.last_number; n > 0; n--)
            store_raise_status(txn, ANNA, n, STORE_LISTED);
        assert_int_equal(commit_wait(f, &txn), X4_OK);
        (void)cost_of_a_message(); /* The server marks the dead entries of its indexes. */
        costs[round] = cost_of_a_message();
    }
    assert_in_range(costs[1], 1, 2 * costs[0]);
}

static void a_store_of_release_0_2_is_checked_and_then_upgraded(void **state)
{
    static const char undo[] = "%s DROP TABLE ms_entries; DROP TABLE ms_counters;"
                               "UPDATE meta SET value = %d WHERE name = 'schema'";

    (void)state;
    deliver(BERT, 2);
    if (server_address())
        server_sql(arena_printf(&f->arena, undo, POSTGRESQL_WITHOUT_TOTALS, 1));
    else
        assert_int_equal(conn_exec(&sqlite_of(f->store->engine)->writer,
                                   arena_printf(&f->arena, undo, SQLITE_WITHOUT_TOTALS, 5)),
                         X4_OK);
    f->params.read_only = true;
    fixture_reopen(f);
    assert_sound(f);
    f->params.read_only = false;
    fixture_reopen(f);
    store_set_upkeep(f->store, false);
    COMMIT_OK(f, store_rename_mailbox(txn, BERT, ANNA, 1));
    number_all(ANNA);
    assert_string_equal(all_of(ANNA), "1n 2n ");
    if (server_address()) /* Later tests use the same tables. */
        assert_int_equal(pg_upgrade(&pg_of(f->store->engine)->writer.conn, &pg_schema), X4_OK);
    assert_sound(f);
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
    static const struct CMUnitTest tests[] = {
        EVERYWHERE(each_mailbox_has_a_series_that_outlives_its_entries),
        EVERYWHERE(of_two_that_number_at_once_one_wins),
        EVERYWHERE(a_child_goes_with_its_parent_and_time_does_not_go_back),
        EVERYWHERE(entries_are_selected_and_counted),
        EVERYWHERE(an_heir_numbers_older_deliveries_anew),
        EVERYWHERE(a_delivery_is_found_behind_inherited_ones),
        EVERYWHERE(a_rename_keeps_numbers_and_statuses),
        EVERYWHERE(the_series_ends_and_does_not_begin_again),
    };
    static const struct CMUnitTest on_disk[] = {
        ON_DISK(a_restored_store_leaves_numbers_out),
        ON_DISK(a_copy_goes_on_with_the_same_numbers),
        ON_DISK(a_large_mailbox_costs_no_more_than_a_small_one),
        ON_DISK(a_store_of_release_0_2_is_checked_and_then_upgraded),
    };
    const int failed = RUN_EVERYWHERE(tests);

    return failed + cmocka_run_group_tests(on_disk, NULL, NULL);
}
