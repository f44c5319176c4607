/* SPDX-License-Identifier: Apache-2.0 */
/* The retry schedules of x400swim, in virtual time. */
#include "base/units.h"
#include "prog/x400swim/passage/backoff.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { START = 5000, TIMEOUT_MS = 30 * SECOND_MS, PLAN = 1, DISTRESS = 2 };

static void a_returning_broker_is_found_soon(void **state)
{
    struct connect_backoff b = {0};

    (void)state;
    for (int64_t now = START; now < HOUR_MS; now = b.retry_at) {
        const int64_t tenth = (now - START) / 10;

        connect_backoff_fail(&b, true, now);
        assert_in_range(b.retry_at - now, 500, 8000);
        assert_true(b.retry_at - now <= 2000 || b.retry_at - now <= tenth);
    }
    /* A broker that is starting may reject the first login. */
    connect_backoff_fail(&b, false, HOUR_MS);
    assert_int_equal(b.retry_at, HOUR_MS + SECOND_MS);
}

static void the_delay_doubles_after_each_rejection(void **state)
{
    static const int64_t delays[] = {500, 1000, 2000, 4000, 8000, 8000};
    struct connect_backoff b = {.retry_at = START};

    (void)state;
    for (size_t i = 0; i < sizeof(delays) / sizeof(*delays); i++) {
        const int64_t now = b.retry_at;

        connect_backoff_fail(&b, false, now);
        assert_int_equal(b.retry_at - now, delays[i]);
    }
}

static void the_pause_grows_after_each_transfer_without_an_outcome(void **state)
{
    static const int64_t pauses_s[] = {0, 60, 150, 330, 480, 480};
    struct resend_backoff b = {0};
    int64_t now = START;

    (void)state;
    for (size_t i = 0; i < sizeof(pauses_s) / sizeof(*pauses_s); i++) {
        const int64_t ended_at = now + TIMEOUT_MS;

        resend_backoff_fail(&b, PLAN, now, ended_at);
        for (now = ended_at; resend_backoff_delays(&b, PLAN, now); now += SECOND_MS)
            assert_false(resend_backoff_delays(&b, DISTRESS, now));
        assert_int_equal(now - ended_at, pauses_s[i] * SECOND_MS);
    }
}

static void only_a_few_other_messages_pass_the_pause(void **state)
{
    struct resend_backoff b = {0};
    int64_t now = START;

    (void)state;
    for (uint64_t message = 1; message <= 100; message++) {
        if (resend_backoff_delays(&b, message, now))
            continue;
        resend_backoff_fail(&b, message, now, now + TIMEOUT_MS);
        now += TIMEOUT_MS;
    }
    assert_int_equal(b.failures, RESEND_MESSAGES_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_returning_broker_is_found_soon),
        cmocka_unit_test(the_delay_doubles_after_each_rejection),
        cmocka_unit_test(the_pause_grows_after_each_transfer_without_an_outcome),
        cmocka_unit_test(only_a_few_other_messages_pass_the_pause),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
