/* SPDX-License-Identifier: Apache-2.0 */
/* The contract of shared stores on the engine in memory, and what the writer does without a line.
 */
#include "fixture.h"
#include "memory_store/engine.h"
#include "memory_store/shared.h"
#include "shared_cases.h"

#include <sched.h>

static struct memory_database *db;
static bool threaded;

static void create(struct store_params *params)
{
    db = memory_database_new();
    params->engine = memory_database_engine(db);
    params->threaded = threaded;
}

static void destroy(void)
{
    memory_database_free(&db);
}

static void see_result(void *ctx, int result)
{
    see(ctx, "%s, ", x4_strerror(result));
}

/* Fails if it is executed twice. */
static void claim(struct fixture *f, const char *digest, struct seen *results)
{
    struct store_txn *txn = store_begin(f->store);

    store_claim_digest(txn, slice_str(digest), 9);
    store_commit(&txn, see_result, results);
}

static void lose_line(bool with_thread, unsigned fault, const char *second, const char *expected)
{
    struct seen results = {.count = 0};
    struct fixture f;

    db = memory_database_new();
    fixture_open(&f, memory_database_engine(db), with_thread);
    memory_set_faults(db, store_epoch(f.store), fault);
    claim(&f, "1", &results);
    claim(&f, second, &results);
    for (; f.faults == 0; sched_yield())
        store_dispatch(f.store);
    claim(&f, "3", &results);
    assert_int_equal(store_dispatch(f.store), 0);
    assert_int_equal(store_find_digest(f.store, SLICE_LIT("1")), X4_EAGAIN);
    memory_set_faults(db, store_epoch(f.store), 0);
    store_flush(f.store);
    assert_string_equal(results.text, expected);
    assert_true(store_has_digest(f.store, SLICE_LIT("1")));
    assert_true(store_has_digest(f.store, SLICE_LIT("3")));
    assert_int_equal(f.faults, 1);
    assert_int_equal(f.fault_error, X4_ELOST);
    fixture_close(&f);
    destroy();
}

static void a_commit_whose_line_breaks_is_stored_once(void **state)
{
    static const unsigned faults[] = {MEMORY_OFFLINE, MEMORY_CUT_BEFORE, MEMORY_CUT_AFTER};

    (void)state;
    for (int i = 0; i < 6; i++) {
        lose_line(i % 2, faults[i / 2], "2", "success, success, success, ");
        lose_line(i % 2, faults[i / 2], "1", "success, exists already, success, ");
    }
}

static void a_line_that_was_given_up_stays_so(void **state)
{
    struct fixture f;

    (void)state;
    db = memory_database_new();
    fixture_open(&f, memory_database_engine(db), false);
    memory_set_faults(db, store_epoch(f.store), MEMORY_CUT_AFTER);
    assert_int_equal(put_message(&f, 1, 2, "x"), X4_ELOST);
    memory_set_faults(db, store_epoch(f.store), 0);
    assert_int_equal(put_message(&f, 3, 4, "x"), X4_ELOST);
    assert_int_equal(count_items(&f), 1);
    fixture_close(&f);
    destroy();
}

static void a_store_of_one_node_needs_no_lease(void **state)
{
    struct fixture f;

    (void)state;
    fixture_open(&f, &engine_memory, false);
    assert_true(store_lease(f.store) == INT64_MAX);
    COMMIT_OK(&f, {
        store_expect(txn, 7);
        store_end_item(txn, 1, 2);
        store_tell(txn, STORE_NEWS_ITEM, 1, 0);
    });
    COMMIT_FAILS(&f, X4_EUNSUPP, store_add_queue(txn, SLICE_LIT("/cn=out")));
    fixture_close(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_commit_whose_line_breaks_is_stored_once),
        cmocka_unit_test(a_line_that_was_given_up_stays_so),
        cmocka_unit_test(a_store_of_one_node_needs_no_lease),
    };
    int failed = run_shared_cases(&(struct shared_engine){"memory", create, destroy});

    threaded = true;
    failed += run_shared_cases(&(struct shared_engine){"memory, threaded", create, destroy});
    return failed + cmocka_run_group_tests(tests, NULL, NULL);
}
