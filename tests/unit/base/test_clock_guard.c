/* SPDX-License-Identifier: Apache-2.0 */
/* The rule for a wrong clock: what may expire after a jump, a restart and a correction. */
#include "base/clock_guard.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define START    INT64_C(1795000000000)
#define DAYS(n)  ((int64_t)(n)*DAY_MS)
#define HOURS(n) ((int64_t)(n)*HOUR_MS)
#define YEAR     DAYS(365)
#define KEEP     DAYS(30)

static struct clock_guard guard;
static struct clock_reading now;

static int start(void **state)
{
    (void)state;
    now = (struct clock_reading){START, 1000};
    return clock_guard_start(&guard, SLICE_NONE, now, 0) != CLOCK_STEADY;
}

static enum clock_change run(int64_t ms)
{
    now.wall_ms += ms;
    now.running_ms += ms;
    return clock_guard_update(&guard, now);
}

static enum clock_change jump(int64_t ms)
{
    now.wall_ms += ms;
    return clock_guard_update(&guard, now);
}

static enum clock_change restart_after(int64_t ms, int64_t pause_ms)
{
    char text[CLOCK_GUARD_TEXT];
    const struct slice saved = clock_guard_save(&guard, text);

    now = (struct clock_reading){now.wall_ms + ms, 7};
    return clock_guard_start(&guard, saved, now, pause_ms);
}

/* Asks in both ways, which must agree. */
static void assert_expired(int64_t written_ms, bool expected)
{
    assert_int_equal(clock_guard_has_expired(&guard, written_ms, KEEP), expected);
    assert_int_equal(written_ms + KEEP < clock_guard_expiry_time(&guard, KEEP), expected);
}

static void ordinary_life_changes_nothing(void **state)
{
    (void)state;
    assert_int_equal(jump(HOUR_MS + SECOND_MS), CLOCK_STEADY);
    assert_int_equal(jump(-HOUR_MS - SECOND_MS), CLOCK_STEADY);
    assert_int_equal(restart_after(HOUR_MS, 0), CLOCK_STEADY);
    assert_int_equal(run(KEEP - HOUR_MS), CLOCK_STEADY);
    assert_expired(START, false);
    run(1);
    assert_expired(START, true);
}

static void expiry_waits_for_an_hour_of_running_time(void **state)
{
    const int64_t due_ms = START - KEEP;

    (void)state;
    assert_int_equal(jump(YEAR), CLOCK_JUMPED);
    assert_true(clock_guard_suspects_clock(&guard));
    run(HOUR_MS / 2);
    assert_int_equal(restart_after(HOUR_MS, 0), CLOCK_STEADY);
    assert_int_equal(run(HOUR_MS / 2 - 1), CLOCK_STEADY);
    assert_expired(due_ms, false);
    assert_int_equal(run(1), CLOCK_WAIT_ENDED);
    assert_expired(due_ms, true);
}

static void a_forward_jump_ages_nothing_for_a_week(void **state)
{
    const int64_t errors[] = {HOURS(9), DAYS(3), DAYS(40), 50 * YEAR};

    for (size_t i = 0; i < 2 * sizeof(errors) / sizeof(*errors); i++) {
        const int64_t error_ms = errors[i / 2];
        const int64_t due_in_a_week_ms = START - KEEP + DAYS(7);

        start(state);
        assert_int_equal(i % 2 ? restart_after(error_ms, 0) : jump(error_ms), CLOCK_JUMPED);
        run(DAYS(3));
        restart_after(0, 0);
        run(DAYS(4) - 1);
        assert_expired(due_in_a_week_ms - 2, true);
        assert_expired(due_in_a_week_ms, false);
        run(1);
        assert_expired(due_in_a_week_ms + error_ms - 1, true);
    }
}

static void records_after_a_forward_jump_expire_on_time(void **state)
{
    int64_t written_ms;

    (void)state;
    jump(YEAR);
    run(HOURS(2));
    written_ms = now.wall_ms;
    run(HOUR_MS + 1);
    assert_true(clock_guard_has_expired(&guard, written_ms, HOUR_MS));
    assert_int_equal(clock_guard_expiry_time(&guard, HOUR_MS), now.wall_ms);
}

static void a_large_jump_stays_in_doubt_through_smaller_ones(void **state)
{
    (void)state;
    jump(YEAR / 2);
    jump(YEAR / 2);
    run(HOURS(8));
    restart_after(HOURS(14), 0);
    run(HOURS(8));
    assert_expired(START - KEEP + DAYS(2), false);
    jump(DAYS(60) - YEAR);
    run(HOURS(8));
    assert_expired(START - KEEP + DAYS(2), false);
}

static void nightly_downtimes_do_not_add_up(void **state)
{
    (void)state;
    for (int day = 0; day < 31; day++) {
        restart_after(HOURS(14), 0);
        run(HOURS(10));
    }
    assert_expired(START, true);
}

static void a_clock_that_was_ahead_leaves_no_trace(void **state)
{
    (void)state;
    jump(YEAR);
    run(2 * (int64_t)MINUTE_MS);
    assert_int_equal(restart_after(MINUTE_MS - YEAR, 0), CLOCK_JUMPED);
    run(HOUR_MS);
    assert_expired(START, false);
    restart_after(YEAR, 0); /* This is not the correction of a clock that was behind. */
    run(CLOCK_DOUBT_MS);
    assert_expired(START + HOUR_MS, true);
}

static void a_weekend_is_not_suspected_but_waits(void **state)
{
    char text[CLOCK_GUARD_TEXT];

    (void)state;
    assert_int_equal(restart_after(HOURS(64), 0), CLOCK_JUMPED);
    assert_true(clock_guard_is_waiting(&guard));
    assert_false(clock_guard_suspects_clock(&guard));
    restart_after(DAYS(6), 0);
    assert_true(clock_guard_suspects_clock(&guard));
    restart_after(-DAYS(3), 0);
    assert_true(clock_guard_suspects_clock(&guard));
    assert_string_equal(clock_guard_describe(&guard, text),
                        "at startup, the clock was 3 d earlier than at the last run");
}

static void assert_kept_for_its_period(int64_t written_ms)
{
    run(KEEP - DAYS(1));
    assert_expired(written_ms, false);
    run(DAYS(1) + 1);
    assert_expired(written_ms, true);
}

static void what_a_slow_clock_wrote_is_kept_for_its_period(void **state)
{
    int64_t written_ms;

    (void)state;
    restart_after(-YEAR, 0);
    run(HOURS(3));
    written_ms = now.wall_ms;
    run(HOUR_MS);
    restart_after(YEAR + MINUTE_MS, 0);
    run(HOUR_MS);
    assert_true(clock_guard_has_expired(&guard, START - KEEP, KEEP));
    restart_after(0, 0);
    assert_kept_for_its_period(written_ms);
}

static void a_host_may_boot_with_the_time_of_its_shutdown(void **state)
{
    int64_t written_ms;

    (void)state;
    run(HOUR_MS);
    assert_int_equal(restart_after(0, 0), CLOCK_STEADY);
    run(MINUTE_MS);
    written_ms = now.wall_ms;
    jump(DAYS(40));
    restart_after(0, 0);
    assert_int_equal(run(HOUR_MS), CLOCK_WAIT_ENDED);
    run(KEEP - DAYS(1));
    assert_true(clock_guard_has_expired(&guard, START, KEEP));
    assert_expired(written_ms, false);
    run(DAYS(1));
    assert_expired(written_ms, true);
}

static void a_forward_jump_that_is_undone_delays_nothing(void **state)
{
    (void)state;
    restart_after(0, 0);
    jump(YEAR);
    run(MINUTE_MS);
    jump(-YEAR);
    run(KEEP);
    assert_expired(START, true);
}

static void a_timer_with_long_pauses_still_expires_things(void **state)
{
    (void)state;
    assert_int_equal(restart_after(DAYS(31), DAYS(5)), CLOCK_JUMPED);
    assert_int_equal(restart_after(DAYS(30), DAYS(5)), CLOCK_WAIT_ENDED);
    assert_expired(START, true);
}

static void a_clock_may_fall_behind_repeatedly(void **state)
{
    int64_t written_ms[2];

    (void)state;
    for (int i = 0; i < 2; i++) {
        jump(-YEAR);
        written_ms[i] = now.wall_ms;
        run(MINUTE_MS);
        jump(YEAR);
        run(HOURS(2));
    }
    assert_expired(written_ms[0], false);
    assert_kept_for_its_period(written_ms[1]);
}

static void a_clock_may_go_from_far_ahead_to_behind(void **state)
{
    int64_t written_ms;

    (void)state;
    jump(10 * YEAR);
    run(MINUTE_MS);
    jump(-11 * YEAR);
    written_ms = now.wall_ms;
    run(MINUTE_MS);
    jump(YEAR);
    run(HOURS(2));
    assert_kept_for_its_period(written_ms);
}

static void a_clock_may_go_from_behind_to_far_ahead_and_back(void **state)
{
    int64_t written_ms;

    (void)state;
    jump(-YEAR);
    written_ms = now.wall_ms;
    jump(11 * YEAR);
    jump(-11 * YEAR);
    jump(YEAR);
    run(HOURS(2));
    assert_kept_for_its_period(written_ms);
}

static void an_old_error_still_protects_records_after_a_new_one(void **state)
{
    const int64_t written_ms = START - 10 * YEAR;

    (void)state;
    jump(-10 * YEAR);
    jump(10 * YEAR);
    run(YEAR);
    jump(-HOURS(2));
    jump(HOURS(2));
    run(HOUR_MS);
    assert_false(clock_guard_has_expired(&guard, written_ms, 7 * YEAR));
    assert_kept_for_its_period(now.wall_ms - DAYS(20));
}

static void a_correction_may_take_several_steps(void **state)
{
    const int64_t written_ms = START - YEAR;

    (void)state;
    jump(-YEAR);
    restart_after(HOURS(12), 0); /* a night, with the clock still wrong */
    jump(2 * YEAR);
    jump(-YEAR);
    assert_kept_for_its_period(written_ms);
}

static void pauses_between_timer_runs_count_as_running_time(void **state)
{
    (void)state;
    assert_int_equal(restart_after(DAYS(1), DAYS(5)), CLOCK_STEADY);
    assert_int_equal(restart_after(YEAR, DAYS(5)), CLOCK_JUMPED);
    assert_expired(START, false);
    assert_int_equal(restart_after(DAYS(4), DAYS(5)), CLOCK_WAIT_ENDED);
    assert_expired(START, false);
    restart_after(DAYS(4), DAYS(5));
    assert_expired(START, true);
}

static void saving_is_due_regularly_and_after_a_jump(void **state)
{
    char text[CLOCK_GUARD_TEXT];

    (void)state;
    assert_true(clock_guard_needs_saving(&guard));
    clock_guard_save(&guard, text);
    run(MINUTE_MS);
    assert_false(clock_guard_needs_saving(&guard));
    run(9 * (int64_t)MINUTE_MS);
    assert_true(clock_guard_needs_saving(&guard));
    clock_guard_save(&guard, text);
    jump(HOUR_MS);
    assert_true(clock_guard_needs_saving(&guard));
    clock_guard_save(&guard, text);
    jump(-YEAR);
    assert_true(clock_guard_needs_saving(&guard));
}

static void damaged_text_is_ignored_and_other_lengths_are_read(void **state)
{
    static const char *const damaged[] = {"[", "[1,2]", "{}", "[1,0,0,0,0,0,0,0,0,0,0,0,x]",
                                          "[-99999999999999999999,0,0,0,0,0,0,0,0,0,0,0,0]"};
    static const char *const valid[] = {"[1,0,0,0,0,0,0,0,0,0,0,0,0]",
                                        "[1,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,5]"};

    (void)state;
    for (size_t i = 0; i < sizeof(damaged) / sizeof(*damaged); i++)
        assert_int_equal(clock_guard_start(&guard, slice_str(damaged[i]), now, 0), CLOCK_STEADY);
    for (size_t i = 0; i < sizeof(valid) / sizeof(*valid); i++)
        assert_int_equal(clock_guard_start(&guard, slice_str(valid[i]), now, 0), CLOCK_JUMPED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(ordinary_life_changes_nothing, start),
        cmocka_unit_test_setup(expiry_waits_for_an_hour_of_running_time, start),
        cmocka_unit_test_setup(a_forward_jump_ages_nothing_for_a_week, start),
        cmocka_unit_test_setup(records_after_a_forward_jump_expire_on_time, start),
        cmocka_unit_test_setup(a_large_jump_stays_in_doubt_through_smaller_ones, start),
        cmocka_unit_test_setup(nightly_downtimes_do_not_add_up, start),
        cmocka_unit_test_setup(a_clock_that_was_ahead_leaves_no_trace, start),
        cmocka_unit_test_setup(a_weekend_is_not_suspected_but_waits, start),
        cmocka_unit_test_setup(what_a_slow_clock_wrote_is_kept_for_its_period, start),
        cmocka_unit_test_setup(a_host_may_boot_with_the_time_of_its_shutdown, start),
        cmocka_unit_test_setup(a_forward_jump_that_is_undone_delays_nothing, start),
        cmocka_unit_test_setup(a_timer_with_long_pauses_still_expires_things, start),
        cmocka_unit_test_setup(a_clock_may_fall_behind_repeatedly, start),
        cmocka_unit_test_setup(a_clock_may_go_from_far_ahead_to_behind, start),
        cmocka_unit_test_setup(a_clock_may_go_from_behind_to_far_ahead_and_back, start),
        cmocka_unit_test_setup(an_old_error_still_protects_records_after_a_new_one, start),
        cmocka_unit_test_setup(a_correction_may_take_several_steps, start),
        cmocka_unit_test_setup(pauses_between_timer_runs_count_as_running_time, start),
        cmocka_unit_test_setup(saving_is_due_regularly_and_after_a_jump, start),
        cmocka_unit_test_setup(damaged_text_is_ignored_and_other_lengths_are_read, start),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
