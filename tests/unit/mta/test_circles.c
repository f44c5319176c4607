/* SPDX-License-Identifier: Apache-2.0 */
/* Slow circles through a neighbour that renews identifier and trace, and bulletins, which look much
 * the same. Ann's deputy is in Berlin. */
#include "fixture.h"

#include "base/error.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("an IPM")

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS, MANY = 12 };

static int begin(void **state)
{
    *state = bench_new("");
    bench_change(*state, BOX_ANN, "{\"deputy\": \"" EVA "\"}");
    bench_advance(*state, HOUR_MS); /* until then nothing is forgotten */
    return 0;
}

/* from NULL: it is submitted here. False: it is refused. */
static bool passes(struct bench *b, const char *from, const char *originator, int64_t later_ms)
{
    const struct letter letter = {.originator = originator, .recipients = {ANN}};
    const uint64_t loops = mta_counters(b->mta)->loops;

    bench_skip(b, later_ms);
    bench_settle(b);
    if (from)
        assert_int_equal(bench_receive(b, from, bench_foreign(b, &letter, CONTENT)), X4_OK);
    else
        bench_submit(b, &letter, CONTENT);
    bench_settle(b);
    if (mta_counters(b->mta)->loops > loops)
        return false;
    assert_true(slice_present(bench_send(b, TO_BERLIN)));
    return true;
}

static int rounds(struct bench *b, const char *from, const char *originator, int64_t each_ms)
{
    int n = 0;

    while (n < MANY && passes(b, from, originator, each_ms))
        n++;
    return n;
}

static void a_circle_that_keeps_the_originator_ends(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), 4);
    assert_true(bench_has_event(*state, EVENT_CIRCLE_ENDED));
}

static void so_does_one_of_our_own_user_by_any_way(void **state)
{
    assert_true(passes(*state, NULL, JIM, 0));
    assert_int_equal(rounds(*state, TO_PARIS, JIM, HOUR_MS), 4);
}

static void a_circle_of_two_days_ends(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, 2 * DAY_MS - HOUR_MS), 6);
}

static void a_bulletin_may_change_its_way(void **state)
{
    assert_int_equal(rounds(*state, TO_PARIS, BOB, HOUR_MS), MANY);
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), MANY);
}

static void each_issue_of_our_own_bulletin_may_come_back(void **state)
{
    for (int i = 0; i < MANY; i++) {
        assert_true(passes(*state, NULL, JIM, HOUR_MS));
        assert_true(passes(*state, TO_BERLIN, i % 2 ? JIM : EVA, 1000));
    }
}

static void what_outlives_its_refusal_is_no_circle(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), 4);
    assert_true(passes(*state, TO_BERLIN, EVA, DAY_MS + HOUR_MS));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), MANY);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        T(a_circle_that_keeps_the_originator_ends),
        T(so_does_one_of_our_own_user_by_any_way),
        T(a_circle_of_two_days_ends),
        T(a_bulletin_may_change_its_way),
        T(each_issue_of_our_own_bulletin_may_come_back),
        T(what_outlives_its_refusal_is_no_circle),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
