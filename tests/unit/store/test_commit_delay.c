/* SPDX-License-Identifier: Apache-2.0 */
/* When the writer of a shared store waits for further messages, under virtual time. */
#include "fixture.h"

#include "store/commit_delay.h"

#define MS(n) ((n)*INT64_C(1000000))

static void add(struct commit_delay *delay, unsigned messages, int64_t now_ns)
{
    while (messages--)
        commit_delay_add(delay, now_ns);
}

static void a_lone_message_never_waits(void **state)
{
    struct commit_delay delay = {0};

    (void)state;
    commit_delay_add(&delay, 0);
    assert_false(commit_delay_goes_on(&delay, 0));
    for (unsigned committed = 0; committed < 2; committed++) { /* a heartbeat, or its forerunner */
        delay.queued = 0;
        commit_delay_begin(&delay, committed, 0, MS(20));
        commit_delay_add(&delay, MS(20));
        assert_false(commit_delay_goes_on(&delay, MS(20)));
    }
}

static void nor_does_one_long_after_a_rush(void **state)
{
    struct commit_delay delay = {0};

    (void)state;
    commit_delay_begin(&delay, 8, 0, MS(4));
    commit_delay_add(&delay, MS(8));
    assert_false(commit_delay_goes_on(&delay, MS(8)));
}

static void two_halves_of_the_callers_become_one_group(void **state)
{
    struct commit_delay delay = {0};

    (void)state;
    add(&delay, 5, MS(1));
    commit_delay_begin(&delay, 4, 0, MS(6));
    add(&delay, 3, MS(7));
    assert_true(commit_delay_goes_on(&delay, MS(7)));
    commit_delay_add(&delay, MS(7));
    assert_false(commit_delay_goes_on(&delay, MS(7)));
}

static void the_first_that_comes_back_waits_for_the_others(void **state)
{
    struct commit_delay delay = {0};

    (void)state;
    commit_delay_begin(&delay, 8, 0, MS(4));
    assert_false(commit_delay_goes_on(&delay, MS(4))); /* other work goes on meanwhile */
    commit_delay_add(&delay, MS(7));
    commit_delay_add(&delay, MS(8));
    assert_true(commit_delay_goes_on(&delay, MS(9) - 1));
    assert_false(commit_delay_goes_on(&delay, MS(9)));
}

static void the_wait_is_short_after_a_large_group_and_after_a_slow_commit(void **state)
{
    struct commit_delay delay = {.queued = 1};

    (void)state;
    commit_delay_begin(&delay, 72, 0, MS(10));
    assert_int_equal(delay.until_ns, MS(11));
    commit_delay_begin(&delay, 2, 0, MS(5000));
    assert_int_equal(delay.until_ns, MS(5000) + COMMIT_DELAY_MAX_NS);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lone_message_never_waits),
        cmocka_unit_test(nor_does_one_long_after_a_rush),
        cmocka_unit_test(two_halves_of_the_callers_become_one_group),
        cmocka_unit_test(the_first_that_comes_back_waits_for_the_others),
        cmocka_unit_test(the_wait_is_short_after_a_large_group_and_after_a_slow_commit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
