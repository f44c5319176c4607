/* SPDX-License-Identifier: Apache-2.0 */
/* The same octets come again: after a crash, or because somebody has removed what kept them from
 * arriving. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "mta/work/work.h"
#include "mts/report.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

enum {
    LONG = 2000, /* octets; Jim's mailbox takes 1 KiB */
    HOUR_MS = 3600 * 1000,
};

static int64_t only_item(const struct bench *b, const char *connector)
{
    const struct mta_queue *q = mta_find_queue(b->mta, connector);

    assert_int_equal(bench_queued(b, connector), 1);
    return LIST_ITEM(q->ready[MTA_RANK_NORMAL].next, struct mta_item, in_place)->id;
}

static void receive(struct bench *b, struct slice apdu)
{
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
}

static struct slice letter_to(struct bench *b, const char *first, const char *second,
                              struct slice content)
{
    const struct letter letter = {
        .originator = BOB, .recipients = {first, second}, .report = MTS_REPORT_BOTH};

    return bench_foreign(b, &letter, content);
}

/* ---- what has changed ------------------------------------------------------------------------ */

static void when_the_mailbox_takes_it(void **state)
{
    static const uint8_t octets[LONG];
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, JIM, ANN, slice_make(octets, LONG));

    receive(b, apdu);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    for (int i = 0; i < 3; i++) /* nothing has changed */
        receive(b, apdu);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_false(bench_has_event(b, 20110));
    bench_change(b, BOX_JIM, "{\"message-size-limit\": 0}");
    bench_restart(b);
    for (int i = 0; i < 3; i++)
        receive(b, apdu);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 2); /* and he is told */
    assert_true(bench_has_event(b, 20110));
}

static void over_another_connector(void **state)
{
    static const uint8_t octets[LONG];
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, JIM, NULL, slice_make(octets, LONG));

    receive(b, apdu);
    bench_change(b, BOX_JIM, "{\"message-size-limit\": 0}");
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    receive(b, apdu);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

/* ---- what an operator did -------------------------------------------------------------------- */

static void after_it_was_deleted(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA, NULL, CONTENT);

    receive(b, apdu);
    receive(b, apdu);
    for (int i = 0; i < 3; i++) {
        assert_int_equal(
            mta_delete(b->mta, cached(b->mta, only_item(b, TO_BERLIN)), MTA_NO_CALLBACK), X4_OK);
        bench_settle(b);
        assert_int_equal(bench_queued(b, TO_BERLIN), 0);
        receive(b, apdu);
        receive(b, apdu);
    }
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    assert_true(slice_present(bench_send(b, TO_BERLIN)));
    receive(b, apdu); /* Berlin has it */
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
}

static void return_it(struct bench *b)
{
    assert_int_equal(mta_return(b->mta, cached(b->mta, only_item(b, TO_BERLIN)),
                                MTS_UNABLE_TO_TRANSFER, MTS_RECIPIENT_UNAVAILABLE, MTA_NO_CALLBACK),
                     X4_OK);
    bench_settle(b);
}

/* Berlin may have the first copy, and knows it only by its octets. */
static void after_it_ended_in_doubt(void **state)
{
    const struct mta_failed unconfirmed = {.what = MTA_FAIL_ABANDON, .text = "crash"};
    struct bench *b = *state;

    for (int deleted = 0; deleted < 2; deleted++) {
        const struct slice apdu = letter_to(b, EVA, NULL, CONTENT);
        struct slice copy[2];

        for (int i = 0; i < 2; i++) {
            struct mta_out *out;

            receive(b, apdu);
            out = bench_open(b, TO_BERLIN, &(struct mta_peer){.same_domain = false});
            assert_non_null(out);
            copy[i] = bench_octets(b, out);
            mta_out_failed(&out, &unconfirmed);
            bench_restart(b);
            if (deleted)
                assert_int_equal(
                    mta_delete(b->mta, cached(b->mta, only_item(b, TO_BERLIN)), MTA_NO_CALLBACK),
                    X4_OK);
            else
                return_it(b);
            bench_advance(b, HOUR_MS);
        }
        assert_true(slice_eq(copy[0], copy[1]));
    }
}

static void after_it_was_returned(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA, NULL, CONTENT);

    receive(b, apdu);
    bench_restart(b);
    return_it(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    receive(b, apdu);
    bench_restart(b);
    return_it(b); /* who has sent it again is told again */
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
}

static void while_it_was_deferred(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB,
                                  .recipients = {JIM},
                                  .report = MTS_NON_DELIVERY_REPORT,
                                  .deferred_ms = bench_now(b) + HOUR_MS};
    const struct slice apdu = bench_foreign(b, &letter, CONTENT);
    const struct mta_queue *deferred = mta_find_queue(b->mta, "(deferred)");

    receive(b, apdu);
    assert_int_equal(deferred->count, 1);
    assert_int_equal(
        mta_delete(b->mta,
                   cached(b->mta, LIST_ITEM(deferred->waiting.next, struct mta_item, in_place)->id),
                   MTA_NO_CALLBACK),
        X4_OK);
    bench_settle(b);
    assert_false(bench_has_event(b, 20110));
    receive(b, apdu);
    assert_true(bench_has_event(b, 20110));
    bench_advance(b, HOUR_MS + 1000);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

/* Its content type has a tag that nobody knows. */
static void after_it_was_deleted_from_quarantine(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = bench_changed(b, letter_to(b, EVA, NULL, CONTENT),
                                            SLICE_LIT("\x46\x01\x16"), SLICE_LIT("\x5d\x01\x16"));
    const struct mta_queue *quarantine;

    for (int i = 0; i < 3; i++) {
        receive(b, apdu);
        receive(b, apdu);
        bench_restart(b);
        quarantine = mta_find_queue(b->mta, "(quarantine)");
        assert_int_equal(quarantine->count, 1);
        assert_int_equal(
            mta_delete(
                b->mta,
                cached(b->mta, LIST_ITEM(quarantine->held.next, struct mta_item, in_place)->id),
                MTA_NO_CALLBACK),
            X4_OK);
        bench_settle(b);
    }
}

static void two_copies_at_the_same_moment(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA, NULL, CONTENT);
    struct mta_in *first, *second;

    receive(b, apdu);
    return_it(b);
    first = bench_begin(b, TO_PARIS, apdu);
    second = bench_begin(b, TO_PARIS, apdu);
    bench_end(b, &first);
    bench_end(b, &second);
    bench_settle(b);
    assert_int_equal(b->result, X4_OK);
    receive(b, apdu);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
}

/* Whoever sends the same for ever is not worth a look each time. */
static void not_without_end(void **state)
{
    enum { MORE_THAN_ENOUGH = 120 };
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA, NULL, CONTENT);
    int taken = 0;

    for (int i = 0; i < MORE_THAN_ENOUGH; i++) {
        receive(b, apdu);
        if (bench_queued(b, TO_BERLIN) == 0)
            continue;
        taken++;
        mta_delete(b->mta, cached(b->mta, only_item(b, TO_BERLIN)), MTA_NO_CALLBACK);
        bench_settle(b);
    }
    assert_in_range(taken, 100, MORE_THAN_ENOUGH - 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(when_the_mailbox_takes_it, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(over_another_connector, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(after_it_ended_in_doubt, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(after_it_was_deleted, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(after_it_was_returned, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(while_it_was_deferred, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(after_it_was_deleted_from_quarantine, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(two_copies_at_the_same_moment, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(not_without_end, bench_setup, bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
