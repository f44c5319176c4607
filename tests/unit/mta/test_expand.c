/* SPDX-License-Identifier: Apache-2.0 */
/* Long lists are expanded in portions, and in one transaction. */
#include "cached.h"
#include "fixture.h"
#include "lists.h"

#include "base/error.h"
#include "mta/accept/reception.h"
#include "mta/config/lists.h"
#include "mta/receipt/receipt.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT    SLICE_LIT("content")
#define INNER      "/G=inner" ALL
#define LIST_INNER LIST_ALL "-inner"

enum { MANY = 10000, SOME = 3 * MTA_MEMBERS_AT_ONCE, HOUR_MS = 3600 * 1000 };
enum { EXPANDED = 20300 };

/* Counters wait for the commit, so this shows how far a decision has come. */
static uint64_t failures;

struct mta_work;
void __real_mta_track_failed(struct mta_work *w, const struct mts_outcome *failure);
void __wrap_mta_track_failed(struct mta_work *w, const struct mts_outcome *failure);

void __wrap_mta_track_failed(struct mta_work *w, const struct mts_outcome *failure)
{
    failures++;
    __real_mta_track_failed(w, failure);
}

/* Every other one is in Berlin, the rest are unknown here; Jim is first and last. */
static void make_list(struct bench *b, int members)
{
    struct buf text;

    failures = 0;
    buf_init(&text, (size_t)MANY * 100);
    buf_text(&text, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\", ");
    for (int i = 0; i < members; i++)
        buf_printf(&text, "\"/S=m%d/%s/\", ", i,
                   i % 2 ? "PRMD=BIER/ADMD= /C=DE" : "O=London/PRMD=ACME/ADMD= /C=GB");
    buf_text(&text, "\"" JIM "\"], \"report-failures-to\": \"nobody\"}");
    bench_change(b, LIST_ALL, buf_cstr(&text));
    buf_free(&text);
}

static struct slice to_all(struct bench *b, int64_t deferred_ms)
{
    return bench_foreign(
        b, &(struct letter){.originator = BOB, .recipients = {ALL}, .deferred_ms = deferred_ms},
        CONTENT);
}

static void arrive(struct bench *b, struct slice apdu)
{
    struct mta_in *in = bench_begin(b, TO_PARIS, apdu);

    bench_end(b, &in);
}

static void settle_in_portions(struct bench *b)
{
    uint64_t before = 0;

    do {
        assert_true(failures - before <= MTA_MEMBERS_AT_ONCE / 2);
        before = failures;
    } while (bench_step(b));
}

static void step_into_it(struct bench *b)
{
    while (failures == 0)
        assert_true(bench_step(b));
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
}

static void assert_served(struct bench *b, size_t members)
{
    size_t sent = 0;

    while (bench_queued(b, TO_BERLIN))
        sent += bench_decode(b, bench_send(b, TO_BERLIN))->message.envelope.recipients.count;
    assert_int_equal(sent, members / 2);
    assert_int_equal(mta_counters(b->mta)->non_delivered, members / 2);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

static void ten_thousand_members(void **state)
{
    make_list(*state, MANY);
    arrive(*state, to_all(*state, 0));
    settle_in_portions(*state);
    assert_served(*state, MANY);
}

static void a_deferred_message_and_a_crash(void **state)
{
    struct bench *b = *state;

    make_list(b, SOME);
    assert_int_equal(bench_receive(b, TO_PARIS, to_all(b, bench_now(b) + HOUR_MS)), X4_OK);
    bench_skip(b, HOUR_MS + 1000);
    step_into_it(b);
    assert_true(failures < SOME / 2);
    bench_crash(b);
    bench_advance(b, 10 * 1000);
    assert_served(b, SOME);
}

/* A round keeps to the list with which it has begun. This one asks for notes, to route the reports
 * on the members, so the next round finds the list empty, and bounces the message. */
static void the_list_changes_meanwhile(void **state)
{
    struct bench *b = *state;

    make_list(b, SOME);
    arrive(b, to_all(b, 0));
    step_into_it(b);
    bench_change(b, LIST_ALL, "{\"members\": []}");
    assert_int_equal(failures, SOME / 2 + 1);
    assert_true(b->completions == 1 && b->result == X4_OK);
    assert_int_equal(mta_counters(b->mta)->non_delivered, 1);
    assert_int_equal(bench_queued(b, TO_BERLIN) + bench_entries(b, BOX_JIM), 0);
}

static void a_deputy_that_is_the_list(void **state)
{
    struct bench *b = *state;

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"]}");
    bench_change(b, BOX_JIM, "{\"deputy\": \"all\"}");
    bench_submit(b, &(struct letter){.recipients = {JIM}, .report = MTS_NON_DELIVERY_REPORT},
                 CONTENT);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 0)), MTS_UNABLE_TO_TRANSFER,
                        MTS_REDIRECTION_LOOP_DETECTED);
    bench_change(b, LIST_ALL, "{\"members\": []}");
    bench_submit(b, &(struct letter){.recipients = {JIM}, .report = MTS_NON_DELIVERY_REPORT},
                 CONTENT);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 1)), MTS_UNABLE_TO_TRANSFER,
                        MTS_DL_EXPANSION_FAILURE);
}

static void a_copy_arrives_during_the_expansion(void **state)
{
    struct bench *b = *state;
    struct letter letter = {.originator = BOB, .recipients = {ALL}, .local = "same"};
    const struct slice for_all = bench_foreign(b, &letter, CONTENT);

    letter.recipients[0] = JIM;
    make_list(b, SOME);
    for (int round = 0; round < 2; round++) {
        bench_crash(b);
        arrive(b, for_all);
        step_into_it(b);
        arrive(b, bench_foreign(b, &letter, CONTENT));
    }
    bench_settle(b);
    assert_int_equal(b->completions, 2);
    assert_int_equal(b->result, X4_OK);
    assert_served(b, SOME);
}

static void what_expires_goes_to_the_list(void **state)
{
    struct bench *b = *state;

    make_list(b, SOME);
    for (int i = 0; i < 2; i++)
        bench_submit(b, &(struct letter){.recipients = {BOB}, .alternate = ALL}, CONTENT);
    bench_skip(b, INT64_C(1000) * HOUR_MS);
    settle_in_portions(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_entries(b, BOX_JIM), 2);
}

static void what_a_peer_cannot_take_goes_to_the_list(void **state)
{
    struct bench *b = *state;

    make_list(b, SOME);
    for (int i = 0; i < 2; i++)
        bench_submit(b, &(struct letter){.recipients = {BOB}, .alternate = ALL}, CONTENT);
    for (int i = 0; i < 2; i++) {
        struct mta_item *item =
            take_cached(b->mta, mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);
        struct mta_out *out;

        assert_int_equal(mta_out_open(b->mta, item, &(struct mta_peer){.size_limit = 1}, &out),
                         MTA_OUT_DIVERTED);
    }
    settle_in_portions(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_entries(b, BOX_JIM), 2);
}

static void many_are_redirected_to_one_list(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.recipients = {NOBODY, "/G=a" NOBODY, "/G=b" NOBODY},
                                  .alternate = ALL,
                                  .report = MTS_REPORT_BOTH};
    const char *expanded = arena_printf(&b->arena, " %d", EXPANDED);

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"]}");
    bench_submit(b, &letter, CONTENT);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_entry(b, BOX_ANN, 0)->report.content.recipients.count, 3);
    assert_true(bench_has_event(b, EXPANDED));
    assert_null(strstr(strstr(b->events, expanded) + 1, expanded));
}

static void two_lists_with_one_owner(void **state)
{
    struct bench *b = *state;

    bench_change(b, LIST_INNER,
                 "{\"addresses\": [\"" INNER "\"], \"members\": [\"" NOBODY
                 "\"], \"owner\": \"jim\"}");
    bench_change(b, LIST_ALL,
                 "{\"addresses\": [\"" ALL "\"], \"members\": [\"" INNER
                 "\"], \"owner\": \"jim\"}");
    assert_int_equal(bench_receive(b, TO_PARIS, to_all(b, 0)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(mta_counters(b->mta)->duplicates, 0);
}

static void redirected_to_lists_of_lists_only(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {
        .recipients = {NOBODY}, .alternate = ALL, .report = MTS_NON_DELIVERY_REPORT};

    bench_change(b, LIST_INNER, "{\"addresses\": [\"" INNER "\"], \"members\": [\"" ALL "\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"" INNER "\"]}");
    bench_submit(b, &letter, CONTENT);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 0)), MTS_UNABLE_TO_TRANSFER,
                        MTS_DL_EXPANSION_FAILURE);
    bench_change(b, LIST_INNER, "{\"members\": [\"all\", \"jim\"]}");
    bench_submit(b, &letter, CONTENT);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

static void receipts_after_a_slow_expansion(void **state)
{
    struct bench *b = *state;

    make_list(b, SOME);
    bench_change(b, BOX_JIM, "{\"receipts\": \"on-delivery\"}");
    assert_int_equal(bench_receive(b, TO_PARIS, to_all(b, bench_now(b) + 10000)), X4_OK);
    bench_advance(b, 5000);
    for (int i = 0; i < 1000 && bench_entries(b, BOX_JIM) == 0; i++) {
        bench_skip(b, 20);
        bench_step(b);
    }
    assert_int_equal(bench_entries(b, MTA_RECEIPTS), 1);
    bench_advance(b, 1000);
    assert_int_equal(bench_entries(b, MTA_RECEIPTS), 0);
}

static void a_flaw_in_the_history_hides_no_list(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {JIM}};
    const struct slice apdu =
        bench_expanded_by(b, bench_foreign(b, &letter, CONTENT), LIST_ONE, '7');

    bench_change(b, BOX_JIM, "{\"reject-from\": [\"" LIST_ONE "\"]}");
    /* the time of the expansion becomes an OCTET STRING */
    arrive(b, bench_changed(b, apdu, SLICE_LIT("\027\015261118110741Z"),
                            SLICE_LIT("\004\015261118110741Z")));
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    assert_int_equal(bench_only_result(bench_decode(b, bench_send(b, TO_PARIS)))
                         ->last_trace.report_type.non_delivery.reason,
                     MTS_RESTRICTED_DELIVERY);
}

/* It leaves for Berlin and comes from Paris, always from one originator. */
static void a_circle_without_any_sign_ends_too(void **state)
{
    enum { REPETITIONS = 100 };
    struct bench *b = *state;

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"" EVA "\"]}");
    for (int i = 0; i <= REPETITIONS + 1; i++)
        assert_int_equal(bench_receive(b, TO_PARIS, to_all(b, 0)), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1 + REPETITIONS);
    assert_int_equal(mta_counters(b->mta)->loops, 1);
    bench_advance(b, INT64_C(26) * HOUR_MS);
    assert_int_equal(bench_receive(b, TO_PARIS, to_all(b, 0)), X4_OK);
    assert_int_equal(mta_counters(b->mta)->loops, 1);
}

/* The neighbour's list gives it another originator, and calls once an hour. */
static void a_slow_circle_ends(void **state)
{
    enum { ROUNDS = 4 };
    struct bench *b = *state;

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"" EVA "\"]}");
    for (int i = 0; i <= ROUNDS + 1; i++) {
        const struct letter letter = {.originator = i ? EVA : BOB, .recipients = {ALL}};

        assert_int_equal(mta_counters(b->mta)->loops, 0);
        assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &letter, SLICE_LIT("news"))),
                         X4_OK);
        bench_advance(b, HOUR_MS);
    }
    assert_int_equal(mta_counters(b->mta)->loops, 1);
}

/* Two stations send the same octets every five minutes, and a member is behind their connector. */
static void a_bulletin_is_no_circle(void **state)
{
    enum { BULLETINS = 120 };
    struct bench *b = *state;

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"" EVA "\"]}");
    for (int i = 0; i < 2 * BULLETINS; i++) {
        const struct letter letter = {.originator = i % 2 ? BOB : EVA, .recipients = {ALL}};

        assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &letter, SLICE_LIT("calm"))),
                         X4_OK);
        bench_advance(b, HOUR_MS / 24);
    }
    assert_int_equal(mta_counters(b->mta)->non_delivered, 0);
    assert_int_equal(bench_queued(b, TO_BERLIN), 2 * BULLETINS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_slow_circle_ends, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_bulletin_is_no_circle, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_circle_without_any_sign_ends_too, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(ten_thousand_members, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_deferred_message_and_a_crash, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(the_list_changes_meanwhile, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_deputy_that_is_the_list, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_copy_arrives_during_the_expansion, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(what_expires_goes_to_the_list, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(what_a_peer_cannot_take_goes_to_the_list, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(many_are_redirected_to_one_list, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(two_lists_with_one_owner, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(redirected_to_lists_of_lists_only, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(receipts_after_a_slow_expansion, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_flaw_in_the_history_hides_no_list, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
