/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA with a wall clock that is wrong for a while. */
#include "fixture.h"

#include "base/units.h"
#include "mta/core/state.h"
#include "mta/queue/flows.h"
#include "mta/retain/archive.h"
#include "mta/spool/spool.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define MINUTES(n) ((int64_t)(n)*MINUTE_MS)
#define DAYS(n)    ((int64_t)(n)*DAY_MS)
#define YEAR       DAYS(365)

static const struct letter to_both = {
    .originator = ANN, .recipients = {BOB, ANN}, .report = MTS_NON_DELIVERY_REPORT};

static bool count_track(void *count, const struct store_track *track)
{
    (void)track;
    ++*(size_t *)count;
    return true;
}

static bool is_tracked(struct bench *b, const char *mts_id)
{
    size_t count = 0;

    assert_int_equal(store_scan_track_after(b->store, slice_str(mts_id), 0, count_track, &count),
                     0);
    return count > 0;
}

/* The first hour after a start has passed. */
static struct bench *running_bench(void)
{
    struct bench *b = bench_new(", archive: true");

    bench_change(b, BOX_ANN, "{\"retention\": 30}");
    bench_advance(b, MINUTES(61));
    return b;
}

static void assert_intact(struct bench *b, const char *mts_id)
{
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(bench_entries(b, MTA_ARCHIVE), 2);
    assert_true(is_tracked(b, mts_id));
}

static void a_jump_ahead_and_back_destroys_nothing(void **state)
{
    struct bench *b = running_bench();
    const char *mts_id = bench_submit(b, &to_both, SLICE_LIT("hello"));

    (void)state;
    bench_advance(b, MINUTES(30));
    bench_jump_clock(b, YEAR);
    bench_advance(b, MINUTES(14 * 60));
    assert_true(bench_has_event(b, EVENT_CLOCK_JUMPED));
    assert_intact(b, mts_id);
    bench_jump_clock(b, -YEAR);
    bench_advance(b, MINUTES(130));
    assert_intact(b, mts_id);
    bench_free(&b);
}

static void a_long_outage_counts_after_a_week(void **state)
{
    struct bench *b = running_bench();
    const char *mts_id = bench_submit(b, &to_both, SLICE_LIT("hello"));

    (void)state;
    bench_jump_clock(b, YEAR);
    bench_crash(b);
    bench_advance(b, MINUTES(30));
    bench_restart(b);
    bench_skip(b, DAYS(6));
    bench_advance(b, MINUTES(70));
    assert_intact(b, mts_id);
    bench_skip(b, DAYS(1));
    bench_advance(b, MINUTES(3));
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    bench_submit(b, &to_both, SLICE_LIT("new")); /* The newest tracking record always stays. */
    bench_advance(b, MINUTES(60));
    assert_int_equal(bench_entries(b, BOX_ANN), 2); /* the report, and the new message */
    assert_true(bench_has_event(b, EVENT_CLOCK_ACCEPTED));
    bench_free(&b);
}

static void what_was_written_while_behind_lasts_its_time(void **state)
{
    struct bench *b = running_bench();
    const char *mts_id;

    (void)state;
    bench_jump_clock(b, -YEAR);
    mts_id = bench_submit(b, &to_both, SLICE_LIT("hello"));
    bench_jump_clock(b, YEAR);
    bench_crash(b);
    bench_advance(b, MINUTES(130));
    bench_restart(b);
    bench_skip(b, DAYS(6));
    bench_advance(b, MINUTES(70));
    assert_intact(b, mts_id);
    bench_skip(b, DAYS(1));
    bench_advance(b, MINUTES(1));
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    bench_skip(b, DAYS(63));
    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {BOB}}, SLICE_LIT("new"));
    bench_advance(b, MINUTES(1));
    assert_int_equal(bench_entries(b, BOX_ANN), 0);
    assert_int_equal(bench_entries(b, MTA_ARCHIVE), 1);
    assert_false(is_tracked(b, mts_id));
    bench_free(&b);
}

static void a_latest_delivery_time_does_not_wait(void **state)
{
    struct bench *b = running_bench();
    struct letter letter = {
        .originator = ANN, .recipients = {BOB}, .report = MTS_NON_DELIVERY_REPORT};

    (void)state;
    bench_submit(b, &letter, SLICE_LIT("no limit"));
    letter.latest_ms = bench_now(b) + DAYS(1);
    bench_submit(b, &letter, SLICE_LIT("too late"));
    letter.latest_ms = bench_now(b) + DAYS(20);
    bench_submit(b, &letter, SLICE_LIT("still in time"));
    bench_jump_clock(b, DAYS(10));
    bench_advance(b, MINUTES(1));
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_true(slice_present(bench_send(b, TO_PARIS)));
    bench_free(&b);
}

static void fail_transfer(struct bench *b)
{
    struct mta_out *out = bench_open(b, TO_PARIS, &(struct mta_peer){.own = NULL});

    assert_non_null(out);
    mta_out_failed(
        &out, &(struct mta_failed){.delay_ms = MINUTES(2), .max_attempts = -1, .text = "refused"});
    bench_settle(b);
    assert_int_equal(mta_find_queue(b->mta, TO_PARIS)->ready_count, 0);
}

static void assert_retried_after_correction(int64_t error_ms)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        struct bench *b = running_bench();

        bench_jump_clock(b, error_ms);
        bench_submit(b, &to_both, SLICE_LIT("hello"));
        fail_transfer(b);
        bench_jump_clock(b, -error_ms);
        for (int i = 0; i < 2 * restarts; i++) /* The second start no longer sees a jump. */
            bench_restart(b);
        bench_advance(b, MINUTES(1));
        assert_true(slice_present(bench_send(b, TO_PARIS)));
        bench_free(&b);
    }
}

static void a_retry_does_not_wait_for_the_clock_to_catch_up(void **state)
{
    (void)state;
    assert_retried_after_correction(YEAR);
    assert_retried_after_correction(MINUTES(60));
    assert_retried_after_correction(MINUTES(5));
}

static void a_retry_keeps_its_time_after_a_tiny_step_or_a_restart(void **state)
{
    struct bench *b = running_bench();

    (void)state;
    bench_submit(b, &to_both, SLICE_LIT("hello"));
    fail_transfer(b);
    bench_jump_clock(b, -10 * SECOND_MS);
    bench_advance(b, 30 * SECOND_MS);
    assert_int_equal(mta_find_queue(b->mta, TO_PARIS)->ready_count, 0);
    bench_restart(b);
    bench_advance(b, 30 * SECOND_MS);
    assert_int_equal(mta_find_queue(b->mta, TO_PARIS)->ready_count, 0);
    bench_advance(b, 75 * SECOND_MS);
    assert_true(slice_present(bench_send(b, TO_PARIS)));
    bench_free(&b);
}

static struct mta_item *submit_deferred(struct bench *b)
{
    const struct letter letter = {
        .originator = ANN, .recipients = {BOB}, .deferred_ms = bench_now(b) + DAYS(1)};

    bench_submit(b, &letter, SLICE_LIT("tomorrow"));
    return LIST_ITEM(b->mta->deferred->waiting.prev, struct mta_item, in_place);
}

static void fail_decision(struct bench *b, struct mta_item *item)
{
    mta_queue_move(item, MTA_PLACE_TAKEN);
    mta_item_retry_later(b->mta, item);
}

static void a_failed_release_does_not_wait_for_the_clock_to_catch_up(void **state)
{
    struct bench *b = running_bench();
    struct mta_item *item;

    (void)state;
    bench_jump_clock(b, YEAR);
    submit_deferred(b);
    item = submit_deferred(b);
    mta_queue_move(item, MTA_PLACE_READY);
    fail_decision(b, item);
    bench_advance(b, MINUTES(1) / 2);
    bench_jump_clock(b, -YEAR);
    bench_advance(b, MINUTES(1));
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    bench_free(&b);
}

static void a_failed_command_does_not_release_a_deferred_message(void **state)
{
    struct bench *b = running_bench();

    (void)state;
    fail_decision(b, submit_deferred(b));
    bench_advance(b, MINUTES(2));
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    bench_skip(b, DAYS(1));
    bench_advance(b, MINUTES(1));
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    bench_free(&b);
}

static void a_flow_changes_in_order(void **state)
{
    struct bench *b = running_bench();
    struct mta_flow *flow = mta_flow_of(b->mta, TO_PARIS, MTA_WAY_OUT);
    int64_t failed_ms;

    (void)state;
    bench_jump_clock(b, YEAR);
    mta_flow_failed(b->mta, flow, MTA_STAGE_TRANSFER, "refused");
    failed_ms = flow->changed_ms;
    bench_jump_clock(b, -YEAR);
    mta_flow_failed(b->mta, flow, MTA_STAGE_TRANSFER, "refused");
    assert_int_equal(flow->flow.failing_since_ms, bench_now(b));
    mta_flow_succeeded(b->mta, flow, MTA_STAGE_TRANSFER);
    assert_true(flow->changed_ms > failed_ms);
    assert_int_equal(flow->flow.succeeded_ms, bench_now(b));
    bench_free(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_jump_ahead_and_back_destroys_nothing),
        cmocka_unit_test(a_long_outage_counts_after_a_week),
        cmocka_unit_test(what_was_written_while_behind_lasts_its_time),
        cmocka_unit_test(a_latest_delivery_time_does_not_wait),
        cmocka_unit_test(a_retry_does_not_wait_for_the_clock_to_catch_up),
        cmocka_unit_test(a_retry_keeps_its_time_after_a_tiny_step_or_a_restart),
        cmocka_unit_test(a_failed_release_does_not_wait_for_the_clock_to_catch_up),
        cmocka_unit_test(a_failed_command_does_not_release_a_deferred_message),
        cmocka_unit_test(a_flow_changes_in_order),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
