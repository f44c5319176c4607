/* SPDX-License-Identifier: Apache-2.0 */
/* The same message over two ways: nobody has it twice, and nobody is reported on twice. */
#include "cached.h"
#include "fixture.h"
#include "lists.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "mta/accept/reception.h"
#include "mta/dedup/claim.h"
#include "mta/loops/hidden_loops.h"
#include "mta/requeue/item_decision.h"
#include "mts/amend.h"
#include "mts/report.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <openssl/sha.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

/* Over Paris, and then over Berlin. */
static void receive_twice(struct bench *b, const struct letter *letter)
{
    struct slice apdu = bench_foreign(b, letter, letter->kind == MTS_PROBE ? SLICE_NONE : CONTENT);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
}

static size_t reports(const struct bench *b)
{
    return bench_queued(b, TO_PARIS) + bench_queued(b, TO_BERLIN);
}

static void delivered_once(void **state)
{
    struct bench *b = *state;

    receive_twice(b, &(struct letter){
                         .originator = BOB, .recipients = {JIM, ANN}, .report = MTS_REPORT_BOTH});
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(reports(b), 1);
    assert_int_equal(mta_counters(b->mta)->duplicates, 2); /* recipients */
}

static void relayed_once_whatever_the_time_in_its_trace(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {EVA}, .local = "one"};
    const struct slice first = bench_foreign(b, &letter, CONTENT);
    struct slice second;

    assert_int_equal(bench_receive(b, TO_PARIS, first), X4_OK);
    bench_advance(b, 5000);
    second = bench_foreign(b, &letter, CONTENT);
    assert_false(slice_eq(first, second));
    assert_int_equal(bench_receive(b, TO_PARIS, second), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    assert_int_equal(mta_counters(b->mta)->duplicates, 1);
}

static void deleted_and_sent_again_with_a_new_time(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {EVA}, .local = "one"};
    const struct mta_item *item;

    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, CONTENT)), X4_OK);
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NON_URGENT);
    assert_int_equal(mta_delete(b->mta, cached(b->mta, item->id), (struct mta_done){.fn = NULL}),
                     X4_OK);
    bench_advance(b, 5000);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, CONTENT)), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
}

static void given_up_once(void **state)
{
    struct bench *b = *state;

    receive_twice(b, &(struct letter){.originator = BOB,
                                      .recipients = {NOBODY},
                                      .report = MTS_NON_DELIVERY_REPORT});
    assert_int_equal(reports(b), 1);
}

static void answered_once(void **state)
{
    struct bench *b = *state;

    receive_twice(b, &(struct letter){.kind = MTS_PROBE,
                                      .originator = BOB,
                                      .recipients = {JIM, NOBODY},
                                      .report = MTS_REPORT_BOTH});
    assert_int_equal(reports(b), 1);
}

/* The second waits until the claims of the first are durable. */
static void at_the_same_moment(void **state)
{
    struct bench *b = *state;
    struct slice apdu =
        bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {JIM}}, CONTENT);
    struct mta_in *first = bench_begin(b, TO_PARIS, apdu);
    struct mta_in *second = bench_begin(b, TO_BERLIN, apdu);

    bench_end(b, &first);
    bench_end(b, &second);
    bench_settle(b);
    assert_int_equal(b->completions, 2);
    assert_int_equal(b->result, X4_OK);
    assert_int_equal(mta_counters(b->mta)->delivered, 1);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

/* Two recipients with one address are two recipients. */
static void named_twice(void **state)
{
    struct bench *b = *state;
    struct slice apdu =
        bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {JIM, JIM}}, CONTENT);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 2);
}

/* ---- one identifier for several objects ------------------------------------------------------ */

static struct slice numbered(struct bench *b, enum mts_kind kind, const char *to, const char *text)
{
    const struct letter letter = {.kind = kind,
                                  .originator = BOB,
                                  .recipients = {to},
                                  .report = MTS_REPORT_BOTH,
                                  .local = "261218120000Z"};

    return bench_foreign(b, &letter, slice_str(text));
}

static void two_messages_with_one_identifier(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, JIM, "10 boxes")), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, JIM, "99 boxes")), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 2);
    assert_int_equal(bench_queued(b, TO_PARIS), 2); /* the reports */
    assert_int_equal(bench_receive(b, TO_BERLIN, numbered(b, MTS_MESSAGE, JIM, "99 boxes")), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 2);
    assert_int_equal(reports(b), 2);
}

static void both_are_returned(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, NOBODY, "one")), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, NOBODY, "two")), X4_OK);
    assert_int_equal(reports(b), 2);
}

/* Within one second, to a neighbour of the own domain. */
static void both_go_on(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, EVA, "one")), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, EVA, "two")), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 2);
    assert_false(bench_has_event(b, 201));
}

static void a_message_after_its_probe(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_PROBE, JIM, "")), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, numbered(b, MTS_MESSAGE, JIM, "text")), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(reports(b), 2);
}

/* ---- lists (R2.4c) --------------------------------------------------------------------------- */

static void one_copy_from_all_lists(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {
        .originator = BOB, .recipients = {JIM, NOBODY}, .report = MTS_NON_DELIVERY_REPORT};
    const struct slice apdu = bench_foreign(b, &letter, CONTENT);

    assert_int_equal(bench_receive(b, TO_PARIS, bench_expanded_by(b, apdu, LIST_ONE, '1')), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, bench_expanded_by(b, apdu, LIST_TWO, '1')), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(reports(b), 2); /* each list is told */
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_expanded_by(b, apdu, LIST_TWO, '2')), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 1); /* expanded anew, because a line broke */
    assert_int_equal(reports(b), 2);
}

/* Do all of Paris's reports have the same one? */
static bool one_identifier;

static struct slice report_with(struct bench *b, const struct mts_apdu *subject,
                                const struct mts_outcome *outcomes, size_t count)
{
    static unsigned serial;
    const struct mts_identity paris = {.gdi = mts_gdi_make("FR", " ", "BISTRO"),
                                       .mta_name = SLICE_LIT("PARIS")};
    const struct mts_report_params p = {
        .own = &paris,
        .identifier = {.gdi = paris.gdi,
                       .local =
                           slice_str(one_identifier ? "261218120000Z"
                                                    : arena_printf(&b->arena, "R.%u", serial++))},
        .now_ms = bench_now(b),
        .subject = subject,
        .subject_arrival_ms = bench_now(b),
        .outcomes = outcomes,
        .outcome_count = count};
    struct slice octets;
    struct buf out;

    buf_init(&out, LIMIT_ENVELOPE);
    assert_int_equal(mts_report_build(&p, MTS_REPORT_PLAIN, &b->arena, &out), X4_OK);
    octets = arena_dup(&b->arena, buf_view(&out));
    buf_free(&out);
    return octets;
}

/* Paris's report on a recipient of what Ann sent to Bob, who is a list there. */
static struct slice report_on(struct bench *b, const struct mts_apdu *subject, const char *member)
{
    const struct or_name name = bench_name(b, member);
    const struct mts_outcome outcome = {
        .actual = &name, .reason = MTS_UNABLE_TO_TRANSFER, .diagnostic = MTS_UNRECOGNISED_OR_NAME};

    return report_with(b, subject, &outcome, 1);
}

/* They pass on the way to their originator in Berlin, within one second. */
static void three_reports_with_one_identifier(void **state)
{
    struct bench *b = *state;

    one_identifier = true;
    for (unsigned i = 0; i < 3; i++) {
        const struct letter letter = {.originator = EVA, .recipients = {BOB}};
        const struct slice apdu = bench_foreign(b, &letter, CONTENT);

        assert_int_equal(bench_receive(b, TO_PARIS, report_on(b, bench_decode(b, apdu), BOB)),
                         X4_OK);
    }
    one_identifier = false;
    assert_int_equal(bench_queued(b, TO_BERLIN), 3);
    assert_false(bench_has_event(b, EVENT_LOOP_DETECTED));
}

static void every_member_is_reported(void **state)
{
    struct bench *b = *state;
    const struct mts_apdu *subject;

    bench_submit(b, &(struct letter){.recipients = {BOB}, .report = MTS_NON_DELIVERY_REPORT},
                 CONTENT);
    subject = bench_decode(b, bench_send(b, TO_PARIS));
    assert_int_equal(bench_receive(b, TO_PARIS, report_on(b, subject, LIST_ONE)), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, report_on(b, subject, LIST_TWO)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    assert_int_equal(bench_receive(b, TO_BERLIN, report_on(b, subject, LIST_TWO)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 2); /* nothing new */
}

/* The same with Bob as the intended recipient, and no history. */
static struct slice report_for_bob(struct bench *b, const struct mts_apdu *subject,
                                   const char *actual)
{
    struct mts_apdu *apdu = bench_decode(b, report_on(b, subject, actual));
    struct mts_reported_recipient *r =
        BER_ITEM(apdu->report.content.recipients, struct mts_reported_recipient, 0);
    struct or_name bob = bench_name(b, BOB);
    struct slice octets;

    apdu->raw = apdu->report.raw = apdu->report.content.raw = r->raw = SLICE_NONE;
    apdu->report.content.recipients = (struct ber_list){.items = r, .count = 1};
    r->originally_intended = &bob;
    assert_int_equal(mts_encode(&ber_type_mts_apdu, apdu, &b->arena, &octets), X4_OK);
    return octets;
}

static void results_in_place_of_another(void **state)
{
    const struct letter letter = {.recipients = {BOB}, .report = MTS_NON_DELIVERY_REPORT};
    struct bench *b = *state;
    const struct mts_apdu *subject;

    bench_submit(b, &letter, CONTENT);
    subject = bench_decode(b, bench_send(b, TO_PARIS));
    bench_receive(b, TO_PARIS, report_for_bob(b, subject, LIST_ONE));
    bench_receive(b, TO_PARIS, report_for_bob(b, subject, LIST_TWO));
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    bench_receive(b, TO_PARIS, report_on(b, subject, BOB));
    assert_int_equal(bench_entries(b, BOX_ANN), 2);

    bench_submit(b, &letter, CONTENT);
    subject = bench_decode(b, bench_send(b, TO_PARIS));
    bench_receive(b, TO_PARIS, report_on(b, subject, BOB));
    bench_receive(b, TO_PARIS, report_for_bob(b, subject, LIST_ONE));
    assert_int_equal(bench_entries(b, BOX_ANN), 3);
}

/* ---- results --------------------------------------------------------------------------------- */

static const struct mta_peer plain = {.internal_trace = P1_INTERNAL_ALL};

/* It is sent and not confirmed; then its time is up. */
static void give_up_in_doubt(struct bench *b)
{
    static const struct mta_failed broken = {
        .what = MTA_FAIL_RETRY, .max_attempts = -1, .delay_ms = 1000, .text = "the line broke"};
    static const struct mta_failed over = {.what = MTA_FAIL_RETURN,
                                           .reason = MTS_TRANSFER_FAILURE,
                                           .diagnostic = MTS_CONGESTION,
                                           .text = "it cannot be opened"};
    struct mta_out *out = bench_open(b, TO_PARIS, &plain);

    assert_non_null(out);
    bench_octets(b, out);
    mta_out_failed(&out, &broken);
    bench_advance(b, 2000);
    out = bench_open(b, TO_PARIS, &plain);
    assert_non_null(out);
    mta_out_failed(&out, &over);
    bench_settle(b);
}

static const struct mts_apdu *submit_to_two(struct bench *b)
{
    const struct letter letter = {.recipients = {LIST_ONE, BOB}, .report = MTS_REPORT_BOTH};
    struct mta_out *out;
    const struct mts_apdu *subject;

    bench_submit(b, &letter, CONTENT);
    out = bench_open(b, TO_PARIS, &plain);
    subject = bench_decode(b, bench_octets(b, out));
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "not yet"});
    bench_settle(b);
    return subject;
}

static void what_is_reported_on_has_arrived(void **state)
{
    struct bench *b = *state;
    const struct mts_apdu *subject = submit_to_two(b);

    assert_int_equal(bench_receive(b, TO_PARIS, report_on(b, subject, LIST_ONE)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    give_up_in_doubt(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_entries(b, BOX_ANN), 1); /* Paris answers for both */
}

static void only_news_is_reported(void **state)
{
    struct bench *b = *state;
    const struct mts_apdu *subject = submit_to_two(b);
    const struct mts_outcome both[] = {
        {.recipient = 0, .reason = MTS_UNABLE_TO_TRANSFER, .diagnostic = MTS_UNRECOGNISED_OR_NAME},
        {.recipient = 1, .delivered = true}};
    const struct mts_outcome late = {
        .recipient = 1, .reason = MTS_UNABLE_TO_TRANSFER, .diagnostic = MTS_UNABLE_TO_DOWNGRADE};
    const struct ber_list *results;

    give_up_in_doubt(b);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(bench_entry(b, BOX_ANN, 0)->report.content.recipients.count, 2);
    assert_int_equal(bench_receive(b, TO_PARIS, report_on(b, subject, LIST_ONE)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, subject, both, 2)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    results = &bench_entry(b, BOX_ANN, 1)->report.content.recipients;
    assert_int_equal(results->count, 1); /* it has arrived after all */
    assert_int_equal(BER_ITEM(*results, struct mts_reported_recipient, 0)->number, 2);
    assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, subject, &late, 1)), X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 2); /* he has it, whatever is said later */
}

/* Each letter is a report on one recipient: Handover, Delivery or Failure. The report must reach
 * the originator if the letter is a capital. */
static void a_handover_is_not_final(void **state)
{
    static const char *const sequences[] = {"HhFfh", "HDfhd", "Dhf", "FHhf"};
    struct bench *b = *state;
    size_t expected = 0;

    for (size_t i = 0; i < sizeof(sequences) / sizeof(sequences[0]); i++) {
        const struct mts_apdu *subject;

        bench_submit(b, &(struct letter){.recipients = {BOB}, .report = MTS_REPORT_BOTH}, CONTENT);
        subject = bench_decode(b, bench_send(b, TO_PARIS));
        for (const char *step = sequences[i]; *step; step++) {
            const struct mts_outcome outcome = {
                .delivered = !strchr("Ff", *step),
                .type_of_user = strchr("Hh", *step) ? MTS_USER_OTHER : MTS_USER_PRIVATE,
                .reason = MTS_UNABLE_TO_TRANSFER};

            assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, subject, &outcome, 1)),
                             X4_OK);
            expected += strchr("HDF", *step) != NULL;
            assert_int_equal(bench_entries(b, BOX_ANN), expected);
        }
    }
}

static void what_was_handed_over_has_arrived(void **state)
{
    const struct mts_outcome handover = {.delivered = true, .type_of_user = MTS_USER_OTHER};
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, submit_to_two(b), &handover, 1)),
                     X4_OK);
    give_up_in_doubt(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
}

static void our_own_failure_is_no_bounce_of_a_handover(void **state)
{
    const struct mts_outcome handover = {.delivered = true, .type_of_user = MTS_USER_OTHER};
    struct bench *b = *state;
    const struct ber_list *results;
    struct mta_out *out;

    bench_receive(b, TO_PARIS, report_with(b, submit_to_two(b), &handover, 1));
    out = bench_open(b, TO_PARIS, &plain);
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_RETURN, .text = "refused"});
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    results = &bench_entry(b, BOX_ANN, 1)->report.content.recipients;
    assert_int_equal(results->count, 1);
    assert_int_equal(BER_ITEM(*results, struct mts_reported_recipient, 0)->number, 2);
}

static void more_at_once_than_may_wait(void **state)
{
    struct bench *b = *state;
    const struct slice apdu =
        bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {JIM}}, CONTENT);

    for (int i = 0; i < MTA_SERIALIZER_DEPTH + 2; i++) {
        struct mta_in *in = bench_begin(b, i % 2 ? TO_BERLIN : TO_PARIS, apdu);

        bench_end(b, &in);
    }
    assert_int_equal(mta_serializer_count(&b->mta->works->serializer, bench_decode(b, apdu)),
                     MTA_SERIALIZER_DEPTH);
    bench_settle(b);
    assert_int_equal(b->completions, MTA_SERIALIZER_DEPTH + 2);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

/* Stores the claim of a delivery report as versions without lists made it. names: the recipient's,
 * then those in its history. */
static void claim_as_before(struct bench *b, const struct mts_apdu *subject, uint8_t number,
                            const char *const *names)
{
    const uint8_t resends_and_number[16] = {[8] = number};
    struct store_txn *txn = store_begin(b->store);
    uint8_t key[SHA256_DIGEST_LENGTH];
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_u8(&text, 5); /* MTA_FACT_REPORTED */
    mts_identifier_print(&subject->message.envelope.identifier, &text);
    buf_u8(&text, MTS_REPORT_DELIVERY);
    buf_append(&text, resends_and_number, sizeof(resends_and_number));
    for (; *names; names++) {
        const struct or_name name = bench_name(b, *names);

        assert_int_equal(or_address_key(&name.address, &text), X4_OK);
        buf_u8(&text, '\n');
    }
    buf_append(&text, SHA256(text.p, 0, key), sizeof(key)); /* no lists */
    store_claim_digest(txn, slice_make(SHA256(text.p, text.len, key), sizeof(key)), INT64_MAX);
    store_commit(&txn, NULL, NULL);
    buf_free(&text);
    bench_settle(b);
}

static void results_from_before_an_upgrade(void **state)
{
    static const struct mts_outcome all[] = {{.recipient = 0, .delivered = true},
                                             {.recipient = 1, .delivered = true},
                                             {.recipient = 2, .delivered = true}};
    struct bench *b = *state;
    struct mts_recipient *second;
    struct mts_apdu *subject;

    bench_submit(
        b, &(struct letter){.recipients = {BOB, LIST_ONE, LIST_TWO}, .report = MTS_REPORT_BOTH},
        CONTENT);
    subject = bench_decode(b, bench_send(b, TO_PARIS));
    second = BER_ITEM(subject->message.envelope.recipients, struct mts_recipient, 1);
    second->name = bench_name(b, EVA);
    second->extensions = bench_redirected_from(b, LIST_ONE, 1);
    claim_as_before(b, subject, 1, (const char *[]){BOB, NULL});
    claim_as_before(b, subject, 2, (const char *[]){EVA, LIST_ONE, NULL});
    assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, subject, all, 3)), X4_OK);
    assert_int_equal(bench_only_result(bench_entry(b, BOX_ANN, 0))->number, 3);
}

/* Of two results, the first has been reported under a key that is made as 0.1.0 made it. Returns
 * how many of them the originator gets. */
static size_t results_despite_first_key(struct bench *b)
{
    static const struct mts_outcome both[] = {{.recipient = 0, .delivered = true},
                                              {.recipient = 1, .delivered = true}};
    static const uint8_t number[8] = {1};
    const struct mts_apdu *subject = submit_to_two(b);
    const struct or_name name = bench_name(b, LIST_ONE);
    struct store_txn *txn = store_begin(b->store);
    uint8_t key[SHA256_DIGEST_LENGTH];
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    mts_identifier_print(&subject->message.envelope.identifier, &text);
    buf_u8(&text, MTS_REPORT_DELIVERY);
    buf_append(&text, number, sizeof(number));
    assert_int_equal(or_address_key(&name.address, &text), X4_OK);
    buf_u8(&text, '\n');
    buf_append(&text, SHA256(text.p, 0, key), sizeof(key)); /* no lists */
    store_claim_digest(txn, slice_make(SHA256(text.p, text.len, key), sizeof(key)), INT64_MAX);
    store_commit(&txn, NULL, NULL);
    buf_free(&text);
    bench_settle(b);
    assert_int_equal(bench_receive(b, TO_PARIS, report_with(b, subject, both, 2)), X4_OK);
    return bench_entry(b, BOX_ANN, 0)->report.content.recipients.count;
}

static void a_result_that_the_first_release_has_told(void **state)
{
    struct bench *b = *state;

    bench_advance(b, 2 * HOUR_MS);
    bench_skip(b, 13 * DAY_MS);
    bench_restart(b);
    assert_int_equal(results_despite_first_key(b), 1);
    assert_int_equal(bench_only_result(bench_entry(b, BOX_ANN, 0))->number, 2);
}

static void former_keys_are_not_looked_up_after_duplicate_memory(void **state)
{
    struct bench *b = *state;

    bench_advance(b, 2 * HOUR_MS);
    for (int day = 0; day < 15; day++) {
        bench_skip(b, DAY_MS);
        bench_settle(b);
        bench_restart(b);
    }
    bench_settle(b);
    assert_int_equal(results_despite_first_key(b), 2);
}

/* A work whose memory is full fails, and the peer would send the message for ever. */
static void claims_keep_no_history(void **state)
{
    struct bench *b = *state;
    const struct ber_list extensions = bench_redirected_from(b, EVA, 512);
    struct mta_work *w = mta_work_new(b->mta, 1);
    struct mta_decision decision;
    struct mta_claim claim;
    size_t used;

    mta_decision_init(&decision, b->mta, NULL, NULL);
    mta_decision_begin(&decision, w);
    w->stored = bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {JIM}}, CONTENT);
    assert_int_equal(mta_work_decode(w, NULL), X4_OK);
    claim = mta_claim_for(w, 0, MTA_FACT_DELIVERED);
    claim.extensions = &extensions;
    used = w->arena->used;
    assert_false(mta_claim_exists(w, claim));
    assert_int_equal(w->arena->used, used);
    mta_work_free(&w);
    mta_decision_free(&decision);
}

static void a_report_passes_again_for_another_list(void **state)
{
    static const char *const to[] = {LIST_ONE, LIST_TWO, LIST_ONE};
    struct bench *b = *state;
    const struct slice report = report_on(b, submit_to_two(b), LIST_ONE);
    const struct mta_route route = {.queue = mta_find_queue(b->mta, TO_PARIS),
                                    .trace = MTA_TRACE_INTERNAL};

    for (uint8_t i = 0; i < 3; i++) {
        struct mta_work *w = mta_work_new(b->mta, 1);
        struct mta_decision decision;

        mta_decision_init(&decision, b->mta, NULL, NULL);
        mta_decision_begin(&decision, w);
        w->stored = report;
        w->digest[0] = i;
        assert_int_equal(mta_work_decode(w, NULL), X4_OK);
        w->apdu.report.envelope.destination = bench_name(b, to[i]);
        assert_int_equal(mta_loop_is_found(w, 0, &route), i == 2);
        mta_decision_confirm(&decision);
        mta_work_free(&w);
        mta_decision_free(&decision);
    }
}

static void given_up_while_its_report_is_stored(void **state)
{
    const struct mts_outcome delivered = {.recipient = 0, .delivered = true};
    const struct mta_failed why = {.reason = MTS_TRANSFER_FAILURE, .diagnostic = MTS_CONGESTION};
    struct bench *b = *state;
    struct mta_in *in = bench_begin(b, TO_PARIS, report_with(b, submit_to_two(b), &delivered, 1));
    struct mta_item *item = mta_queue_first(mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);

    assert_non_null(item);
    item->in_doubt = true;
    bench_end(b, &in);
    assert_int_equal(mta_item_return(b->mta, item, &why, MTA_NO_CALLBACK), X4_EBUSY);
    bench_settle(b);
    assert_int_equal(mta_item_return(b->mta, item, &why, MTA_NO_CALLBACK), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
}

/* A sender may resend only if the bounce proves that the next MTA has no copy. */
static void an_operators_bounce_admits_the_doubt(void **state)
{
    struct bench *b = *state;

    for (size_t is_in_doubt = 0; is_in_doubt < 2; is_in_doubt++) {
        const struct mts_reported_recipient *result;
        struct mta_item *item;

        bench_submit(b, &(struct letter){.recipients = {BOB}, .report = MTS_REPORT_BOTH}, CONTENT);
        item = mta_queue_first(mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);
        assert_non_null(item);
        item->in_doubt = is_in_doubt;
        assert_int_equal(
            mta_return(b->mta, item->id, MTS_UNABLE_TO_TRANSFER, MTS_CONGESTION, MTA_NO_CALLBACK),
            X4_OK);
        bench_settle(b);
        result = bench_only_result(bench_entry(b, BOX_ANN, is_in_doubt));
        bench_assert_failed(result, is_in_doubt ? MTS_TRANSFER_FAILURE : MTS_UNABLE_TO_TRANSFER,
                            MTS_CONGESTION);
        assert_int_equal(slice_find(result->supplementary, SLICE_LIT("may have")) != NULL,
                         is_in_doubt);
    }
}

static void so_does_any_other_bounce_in_doubt(void **state)
{
    const struct mta_failed why = {.reason = MTS_UNABLE_TO_TRANSFER,
                                   .diagnostic = MTS_UNRECOGNISED_OR_NAME};
    struct bench *b = *state;
    struct mta_item *item;

    bench_submit(b, &(struct letter){.recipients = {BOB}, .report = MTS_REPORT_BOTH}, CONTENT);
    item = mta_queue_first(mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);
    assert_non_null(item);
    item->in_doubt = true;
    assert_int_equal(mta_item_return(b->mta, item, &why, MTA_NO_CALLBACK), X4_OK);
    bench_settle(b);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 0)), MTS_TRANSFER_FAILURE,
                        MTS_UNRECOGNISED_OR_NAME);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(delivered_once, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(relayed_once_whatever_the_time_in_its_trace, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(deleted_and_sent_again_with_a_new_time, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(given_up_once, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(answered_once, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(at_the_same_moment, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(named_twice, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(one_copy_from_all_lists, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(every_member_is_reported, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(results_in_place_of_another, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(two_messages_with_one_identifier, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(both_are_returned, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(three_reports_with_one_identifier, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(both_go_on, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_message_after_its_probe, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(what_is_reported_on_has_arrived, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(only_news_is_reported, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_handover_is_not_final, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(what_was_handed_over_has_arrived, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(our_own_failure_is_no_bounce_of_a_handover, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(more_at_once_than_may_wait, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(results_from_before_an_upgrade, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(former_keys_are_not_looked_up_after_duplicate_memory,
                                        bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_result_that_the_first_release_has_told, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(claims_keep_no_history, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_report_passes_again_for_another_list, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(given_up_while_its_report_is_stored, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(an_operators_bounce_admits_the_doubt, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(so_does_any_other_bounce_in_doubt, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
