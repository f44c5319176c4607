/* SPDX-License-Identifier: Apache-2.0 */
/* When the writer of a shared store waits for further messages, under virtual time. */
#include "fixture.h"

#include "store/commit_delay.h"

#define MS(n) ((n)*INT64_C(1000000))

static void add(struct lingering *linger, unsigned messages, int64_t now_ns)
{
    while (messages--)
        linger_add(linger, now_ns);
}

static void a_lone_message_never_waits(void **state)
{
    struct lingering linger = {0};

    (void)state;
    linger_add(&linger, 0);
    assert_false(linger_goes_on(&linger, 0));
    for (unsigned committed = 0; committed < 2; committed++) { /* a heartbeat, or its forerunner */
        linger.queued = 0;
        linger_begin(&linger, committed, 0, MS(20));
        linger_add(&linger, MS(20));
        assert_false(linger_goes_on(&linger, MS(20)));
    }
}

static void nor_does_one_long_after_a_rush(void **state)
{
    struct lingering linger = {0};

    (void)state;
    linger_begin(&linger, 8, 0, MS(4));
    linger_add(&linger, MS(8));
    assert_false(linger_goes_on(&linger, MS(8)));
}

static void two_halves_of_the_callers_become_one_group(void **state)
{
    struct lingering linger = {0};

    (void)state;
    add(&linger, 5, MS(1));
    linger_begin(&linger, 4, 0, MS(6));
    add(&linger, 3, MS(7));
    assert_true(linger_goes_on(&linger, MS(7)));
    linger_add(&linger, MS(7));
    assert_false(linger_goes_on(&linger, MS(7)));
}

static void the_first_that_comes_back_waits_for_the_others(void **state)
{
    struct lingering linger = {0};

    (void)state;
    linger_begin(&linger, 8, 0, MS(4));
    assert_false(linger_goes_on(&linger, MS(4))); /* other work goes on meanwhile */
    linger_add(&linger, MS(7));
    linger_add(&linger, MS(8));
    assert_true(linger_goes_on(&linger, MS(9) - 1));
    assert_false(linger_goes_on(&linger, MS(9)));
}

static void the_wait_is_short_after_a_large_group_and_after_a_slow_commit(void **state)
{
    struct lingering linger = {.queued = 1};

    (void)state;
    linger_begin(&linger, 72, 0, MS(10));
    assert_int_equal(linger.until_ns, MS(11));
    linger_begin(&linger, 2, 0, MS(5000));
    assert_int_equal(linger.until_ns, MS(5000) + LINGER_MAX_NS);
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
