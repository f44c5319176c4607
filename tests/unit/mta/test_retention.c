/* SPDX-License-Identifier: Apache-2.0 */
/* Retentions remove what is old, and wait for an hour after each start. */
#include "fixture.h"

#include "mta/core/clock.h"
#include "mta/retain/archive.h"
#include "server.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { ROWS = 600 }; /* several portions of a sweep */
#define DAY_MS (INT64_C(24) * 60 * MINUTE_MS)

static bool take_first(void *out, const struct store_delivery *row)
{
    *(struct store_delivery *)out = *row;
    return false;
}

static bool count_track(void *count, const struct store_track *track)
{
    (void)track;
    ++*(size_t *)count;
    return true;
}

static size_t records_of(struct bench *b, const char *mts_id)
{
    size_t count = 0;

    assert_int_equal(store_scan_track_after(b->store, slice_str(mts_id), 0, count_track, &count),
                     0);
    return count;
}

/* Of ROWS more rows the second is from a clock that was ahead, and the last three are 29 days old
 * when the others are 31. */
static void fill_archive(struct bench *b)
{
    struct store_txn *txn = store_begin(b->store);
    struct store_delivery row;

    assert_int_equal(
        store_scan_deliveries_after(b->store, SLICE_LIT(MTA_ARCHIVE), 0, take_first, &row), 0);
    row.mailbox = SLICE_LIT(MTA_ARCHIVE);
    row.envelope = SLICE_LIT("{}");
    for (int i = 0; i < ROWS; i++) {
        row.id = store_new_id(b->store);
        row.delivered_ms = mta_wall(b->mta) + DAY_MS * (i == 1 ? 72 : i >= ROWS - 3 ? 34 : 0);
        store_put_delivery(txn, &row);
    }
    store_commit(&txn, NULL, NULL);
    store_flush(b->store);
}

static void nothing_is_removed_in_the_first_hour(void **state)
{
    const struct letter letter = {.originator = JIM, .recipients = {ANN}};
    struct bench *b = bench_new(", archive: true");
    const char *old = bench_submit(b, &letter, SLICE_LIT("old"));
    size_t rows;

    (void)state;
    fill_archive(b);
    rows = bench_entries(b, MTA_ARCHIVE);
    bench_change(b, mta_server(b->mta)->dn, "{\"archive\": false}");
    bench_skip(b, 63 * DAY_MS);
    mta_clock_save_if_due(b->mta); /* The days were running time, not a jump of the clock. */
    store_flush(b->store);
    bench_crash(b);
    bench_submit(b, &letter, SLICE_LIT("new")); /* the newest record always stays */
    for (int start = 0; start < 2; start++) {
        bench_restart(b);
        bench_advance(b, 59 * MINUTE_MS);
        assert_int_equal(bench_entries(b, MTA_ARCHIVE), rows);
        assert_true(records_of(b, old) > 0);
    }
    bench_advance(b, 2 * MINUTE_MS);
    assert_int_equal(bench_entries(b, MTA_ARCHIVE), 4);
    assert_int_equal(records_of(b, old), 0);
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    bench_free(&b);
}

/* A member of a cluster would halt, because the database's clock does not skip days with ours. */
bool __wrap_store_is_shared(const struct store *store);
bool __wrap_store_is_shared(const struct store *store)
{
    (void)store;
    return false;
}

/* It is on PostgreSQL under ../store/with-postgresql. */
static struct bench *bench_on_any_store(void)
{
    struct store_params store = {.engine = NULL};

    if (!server_address())
        return bench_new("");
    server_new_store(&store);
    return bench_new_on(&store);
}

static void each_mailbox_has_its_own_retention(void **state)
{
    const struct letter letter = {.originator = JIM, .recipients = {ANN, JIM}};
    struct bench *b = bench_on_any_store();

    (void)state;
    bench_change(b, BOX_ANN, "{\"retention\": 30}");
    bench_change(b, BOX_JIM, "{\"retention\": 10}");
    for (int i = 0; i < 5; i++) {
        bench_submit(b, &letter, SLICE_LIT("weekly"));
        bench_skip(b, 7 * DAY_MS);
    }
    bench_advance(b, MINUTE_MS);
    assert_int_equal(bench_entries(b, BOX_ANN), 4);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    bench_change(b, BOX_ANN, "{\"retention\": 0}");
    bench_skip(b, 100 * DAY_MS);
    bench_advance(b, MINUTE_MS);
    assert_int_equal(bench_entries(b, BOX_ANN), 4);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    bench_free(&b);
}

/* The two mailboxes share their messages, and bench_free() checks that none of those is missing. */
static void one_pass_cuts_a_long_mailbox_and_leaves_the_other_whole(void **state)
{
    const struct letter letter = {.originator = JIM, .recipients = {ANN, JIM}};
    struct bench *b = bench_on_any_store();

    (void)state;
    bench_change(b, BOX_ANN, "{\"retention\": 1}");
    for (int i = 0; i < 300; i++) {
        bench_submit(b, &letter, SLICE_LIT("one of many"));
        if (i == 279)
            bench_skip(b, DAY_MS / 2);
    }
    assert_int_equal(bench_entries(b, BOX_ANN), 300);
    bench_skip(b, DAY_MS / 2 + MINUTE_MS);
    bench_advance(b, MINUTE_MS);
    assert_int_equal(bench_entries(b, BOX_ANN), 20);
    assert_int_equal(bench_entries(b, BOX_JIM), 300);
    bench_free(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nothing_is_removed_in_the_first_hour),
        cmocka_unit_test(each_mailbox_has_its_own_retention),
        cmocka_unit_test(one_pass_cuts_a_long_mailbox_and_leaves_the_other_whole),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
