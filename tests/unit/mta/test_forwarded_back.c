/* SPDX-License-Identifier: Apache-2.0 */
/* Eva is a member of one of our lists. Her MTA in Berlin forwards her copy back to us over 1984 P1.
 * Either another member has the message, or the originator must get a report. */
#include "cached.h"
#include "fixture.h"
#include "lists.h"

#include "base/error.h"
#include "mta/requeue/requeue.h"
#include "mts/amend.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT    SLICE_LIT("content, opaque to an MTA")
#define DEFERRED   "(deferred)"
#define OUTER      "/G=outer" ALL
#define LIST_OUTER LIST_ALL "-outer"
#define RULE       "/o=Acme/ou=London/cn=Configuration/cn=Rules/cn=review"

#define ONLY_EVA    "\"" EVA "\""
#define JIM_AND_EVA "\"jim\", " ONLY_EVA

enum { MINUTE_MS = 60 * 1000, HOUR_MS = 60 * MINUTE_MS };

static int begin(void **state)
{
    *state = bench_new_with("", "    conformance: '1984'\n"
                                "    remote-gdi: {country: DE, admd: ' ', prmd: BIER}\n");
    return 0;
}

static void make_list(struct bench *b, const char *dn, const char *address, const char *members)
{
    bench_change(
        b, dn,
        arena_printf(&b->arena, "{\"addresses\": [\"%s\"], \"members\": [%s]}", address, members));
}

static struct slice encode_changed(struct bench *b, struct mts_apdu *apdu)
{
    apdu->raw = apdu->message.raw = apdu->message.envelope.raw = SLICE_NONE;
    return bench_encoded(b, &ber_type_mts_apdu, apdu);
}

static void ann_sends(struct bench *b, const char *to)
{
    bench_submit(b, &(struct letter){.recipients = {to}, .report = MTS_NON_DELIVERY_REPORT},
                 CONTENT);
}

/* Bob in Paris writes to the list. `exempted` may be NULL. */
static void bob_sends(struct bench *b, const char *exempted)
{
    const struct letter letter = {
        .originator = BOB, .recipients = {ALL}, .report = MTS_NON_DELIVERY_REPORT};
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &letter, CONTENT));

    if (exempted) {
        struct or_name name = bench_name(b, exempted);
        const struct ber_list names = {.items = &name, .count = 1};

        assert_int_equal(mts_extension_set(&apdu->message.envelope.extensions,
                                           MTS_EXT_DL_EXEMPTED_RECIPIENTS, &names, &b->arena),
                         X4_OK);
    }
    assert_int_equal(bench_receive(b, TO_PARIS, encode_changed(b, apdu)), X4_OK);
}

/* A content that is not in memory is first examined for a 1984 peer. */
static struct slice send_to_berlin(struct bench *b)
{
    const struct slice octets = bench_send_1984(b, TO_BERLIN);

    return slice_present(octets) ? octets : bench_send_1984(b, TO_BERLIN);
}

/* Berlin sends Eva's copy to this address. `deferred_until` is a UTCTime, or absent. */
static void forward_back(struct bench *b, const char *to, struct slice deferred_until)
{
    const struct mts_identity berlin = {.gdi = mts_gdi_make("DE", " ", "BIER"),
                                        .mta_name = SLICE_LIT("BERLIN")};
    const struct mts_passage passage = {
        .own = &berlin, .arrival_ms = bench_now(b), .deferred_ms = MTS_NO_TIME};
    struct mts_apdu *apdu = bench_decode(b, send_to_berlin(b));
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_recipient *eva = env->recipients.items;
    struct ber_list dropped = {.count = 0};

    eva->raw = SLICE_NONE;
    eva->name = bench_name(b, to);
    env->deferred_delivery_time = deferred_until;
    assert_int_equal(mts_record_passage(&passage, false, &env->trace, &dropped, &b->arena), X4_OK);
    b->neighbour = &berlin.gdi;
    assert_int_equal(bench_receive(b, TO_BERLIN, encode_changed(b, apdu)), X4_OK);
    b->neighbour = NULL;
}

static void hold_mail_for_the_list(struct bench *b)
{
    bench_change(b, RULE,
                 "{\"position\": 1, \"condition\": \"to:\\\"" ALL "\\\"\", \"action\": \"hold\"}");
}

static void release_held(struct bench *b)
{
    const struct mta_queue *queue = mta_find_queue(b->mta, DEFERRED);
    const struct mta_item *item;

    assert_int_equal(queue->count, 1);
    item = LIST_ITEM(queue->held.next, struct mta_item, in_place);
    assert_int_equal(mta_release(b->mta, cached(b->mta, item->id), false, MTA_NO_CALLBACK), X4_OK);
    bench_settle(b);
    assert_int_equal(queue->count, 0);
}

static void assert_loop_report(struct bench *b, struct mts_apdu *report)
{
    bench_assert_failed(bench_only_result(report), MTS_UNABLE_TO_TRANSFER, MTS_LOOP_DETECTED);
    assert_int_equal(bench_entries(b, BOX_JIM) + bench_queued(b, TO_BERLIN), 0);
}

static void assert_bounced_to_ann(struct bench *b)
{
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_loop_report(b, bench_entry(b, BOX_ANN, 0));
}

static void assert_bounced_to_bob(struct bench *b)
{
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_loop_report(b, bench_decode(b, bench_send(b, TO_PARIS)));
}

static void assert_only_jim_has_it(struct bench *b)
{
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_entries(b, BOX_ANN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS) + bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(mta_counters(b->mta)->non_delivered, 0);
}

/* ---- exempted members ------------------------------------------------------------------------ */

static void the_only_local_member_is_exempted(void **state)
{
    make_list(*state, LIST_ALL, ALL, JIM_AND_EVA);
    bob_sends(*state, JIM);
    bench_restart(*state);
    forward_back(*state, ALL, SLICE_NONE);
    assert_bounced_to_bob(*state);
}

static void another_local_member_is_exempted(void **state)
{
    make_list(*state, LIST_ALL, ALL, "\"ann\", " JIM_AND_EVA);
    bob_sends(*state, ANN);
    forward_back(*state, ALL, SLICE_NONE);
    assert_only_jim_has_it(*state);
}

/* ---- the copy is queued before it reaches the list ------------------------------------------- */

static void return_deferred(struct bench *b, const char *members)
{
    make_list(b, LIST_ALL, ALL, members);
    ann_sends(b, ALL);
    forward_back(b, ALL, SLICE_LIT("261118113000Z"));
    assert_int_equal(bench_queued(b, DEFERRED), 1);
    bench_restart(b);
    bench_advance(b, HOUR_MS);
    assert_int_equal(bench_queued(b, DEFERRED), 0);
}

static void a_deferred_loop_bounces(void **state)
{
    return_deferred(*state, ONLY_EVA);
    assert_bounced_to_ann(*state);
}

static void a_deferred_copy_is_dropped_if_a_member_has_the_message(void **state)
{
    return_deferred(*state, JIM_AND_EVA);
    assert_only_jim_has_it(*state);
}

static void return_held(struct bench *b, const char *to)
{
    hold_mail_for_the_list(b);
    forward_back(b, to, SLICE_NONE);
    bench_restart(b);
    release_held(b);
}

static void a_held_loop_bounces(void **state)
{
    make_list(*state, LIST_ALL, ALL, ONLY_EVA);
    ann_sends(*state, ALL);
    return_held(*state, ALL);
    assert_bounced_to_ann(*state);
}

/* The returning copy looks like a duplicate of the message that came from Paris. */
static void a_held_loop_bounces_to_a_remote_originator(void **state)
{
    make_list(*state, LIST_ALL, ALL, ONLY_EVA);
    bob_sends(*state, NULL);
    return_held(*state, ALL);
    assert_bounced_to_bob(*state);
}

/* The rule holds the copy that the outer list has made. */
static void a_loop_that_is_held_behind_another_list_bounces(void **state)
{
    make_list(*state, LIST_ALL, ALL, ONLY_EVA);
    make_list(*state, LIST_OUTER, OUTER, "\"" ALL "\"");
    ann_sends(*state, ALL);
    return_held(*state, OUTER);
    assert_bounced_to_ann(*state);
}

static void a_held_copy_is_dropped_if_a_member_has_the_message(void **state)
{
    make_list(*state, LIST_ALL, ALL, JIM_AND_EVA);
    bob_sends(*state, NULL);
    return_held(*state, ALL);
    assert_only_jim_has_it(*state);
}

static void a_held_copy_for_a_new_list_is_delivered(void **state)
{
    make_list(*state, LIST_ALL, ALL, "\"jim\"");
    ann_sends(*state, EVA);
    return_held(*state, ALL);
    assert_only_jim_has_it(*state);
}

/* The list makes no copy, because its only member is a recipient too. That is not a loop. */
static void held_mail_on_its_first_visit_does_not_bounce(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {
        .originator = BOB, .recipients = {OUTER, EVA}, .report = MTS_NON_DELIVERY_REPORT};

    make_list(b, LIST_ALL, ALL, ONLY_EVA);
    make_list(b, LIST_OUTER, OUTER, "\"" ALL "\"");
    bench_change(b, TO_PARIS, "{\"conformance\": \"1984\"}");
    hold_mail_for_the_list(b);
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, CONTENT)), X4_OK);
    release_held(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    assert_int_equal(mta_counters(b->mta)->non_delivered, 0);
}

int main(void)
{
#define CASE(test) cmocka_unit_test_setup_teardown(test, begin, bench_teardown)
    const struct CMUnitTest tests[] = {
        CASE(the_only_local_member_is_exempted),
        CASE(another_local_member_is_exempted),
        CASE(a_deferred_loop_bounces),
        CASE(a_deferred_copy_is_dropped_if_a_member_has_the_message),
        CASE(a_held_loop_bounces),
        CASE(a_held_loop_bounces_to_a_remote_originator),
        CASE(a_loop_that_is_held_behind_another_list_bounces),
        CASE(a_held_copy_is_dropped_if_a_member_has_the_message),
        CASE(a_held_copy_for_a_new_list_is_delivered),
        CASE(held_mail_on_its_first_visit_does_not_bounce),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
