/* SPDX-License-Identifier: Apache-2.0 */
/* The limit on repeated log lines. */
#include "base/throttle.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { LINES = 3, PERIOD_MS = 1000 };

static void a_burst_is_logged_and_then_one_line_in_each_period(void **state)
{
    static const struct {
        int64_t now_ms;
        int logged; /* of ten lines */
    } rows[] = {{0, LINES}, {999, 0}, {1000, 1}, {1999, 0}, {3000, 2}, {60000, LINES}};
    struct throttle_log log = {0};

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        int logged = 0;

        assert_int_equal(throttle_is_muted(&log, rows[i].now_ms), rows[i].logged == 0);
        for (int line = 0; line < 10; line++)
            logged += throttle_may_log(&log, rows[i].now_ms, LINES, PERIOD_MS);
        assert_int_equal(logged, rows[i].logged);
    }
}

static void a_clock_that_is_set_back_does_not_mute_the_log(void **state)
{
    struct throttle_log log = {0};

    (void)state;
    assert_true(throttle_may_log(&log, 60000, 1, PERIOD_MS));
    assert_true(throttle_may_log(&log, 5000, 1, PERIOD_MS));
    assert_false(throttle_may_log(&log, 5999, 1, PERIOD_MS));
    assert_true(throttle_may_log(&log, 6000, 1, PERIOD_MS));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_burst_is_logged_and_then_one_line_in_each_period),
        cmocka_unit_test(a_clock_that_is_set_back_does_not_mute_the_log),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
