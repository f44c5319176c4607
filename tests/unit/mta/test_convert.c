/* SPDX-License-Identifier: Apache-2.0 */
/* When contents are converted for a peer, and by which terms. What they become is tested in
 * tests/conformance/test_conversion.py. */
#include "fixture.h"

#include "base/error.h"
#include "cached.h"
#include "ipm/convert/convert.h"
#include "ipm/open/open.h"
#include "memory_store/shared.h"
#include "mta/active/active.h"
#include "mta/convert/rules.h"

#include "../mts/ber_text.h"
#include "ipm/write/write.h"

#define IA5_ONLY   "{\"body-parts\": [\"ia5-text\"]}"
#define TELETEX    "{\"body-parts\": [\"teletex\"]}"
#define EVERYTHING "{\"body-parts\": null}"
#define NO_TEXT    "{\"body-parts\": [\"file-transfer\"]}"

enum { LONG = 250000 }; /* lines: more than a portion */

static const struct letter to_bob = {.recipients = {BOB}};
static const struct mta_peer paris = {.same_domain = false};
static const struct mta_failed broke_off = {.max_attempts = 9, .text = "line broke"};
static const struct mta_failed refused = {.max_attempts = 9, .refused = true, .text = "refused"};
static const struct mta_failed hung_up = {.max_attempts = 9, .dropped = true, .text = "hung up"};

static struct slice lines(struct bench *b, size_t count)
{
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    while (count--)
        buf_text(&text, "Zoë\r\n");
    return arena_adopt(&b->arena, &text);
}

static struct slice compose(struct bench *b, size_t count)
{
    const struct ipm_new_part part = {.kind = IPM_PART_TEXT, .data = lines(b, count)};
    const struct ipm_message m = {.this_ipm = {.local = "1"}, .parts = &part, .part_count = 1};
    struct buf content;

    buf_init(&content, LIMIT_ENVELOPE);
    assert_int_equal(ipm_compose(&m, &content), X4_OK);
    return arena_adopt(&b->arena, &content);
}

static void submit(struct bench *b, const struct letter *letter, size_t count)
{
    bench_submit(b, letter, compose(b, count));
}

/* New terms are stored first. */
static struct mta_out *open_copy(struct bench *b, const struct mta_peer *peer)
{
    struct mta_out *out = bench_open(b, TO_PARIS, peer);

    if (!out)
        out = bench_open(b, TO_PARIS, peer);
    assert_non_null(out);
    return out;
}

/* failed NULL: it is confirmed */
static struct slice transfer(struct bench *b, const struct mta_failed *failed)
{
    struct mta_out *out = open_copy(b, &paris);
    const struct slice octets = bench_octets(b, out);

    if (failed)
        mta_out_failed(&out, failed);
    else
        mta_out_sent(&out);
    bench_advance(b, 1000);
    return octets;
}

static const struct ipm_opened_part *part_of(struct bench *b, struct slice apdu)
{
    struct ipm_opened content;

    assert_int_equal(ipm_open_slice(bench_decode(b, apdu)->message.content, &b->arena, &content),
                     X4_OK);
    return content.parts;
}

static struct slice text_of(struct bench *b, const struct ipm_opened_part *part)
{
    struct slice text = SLICE_NONE;

    assert_int_equal(ipm_source_load(&part->data, SIZE_MAX, &b->arena, &text), X4_OK);
    return text;
}

static void what_waits_follows_the_connector(void **state)
{
    struct bench *b = *state;

    submit(b, &to_bob, 1);
    bench_change(b, TO_PARIS, IA5_ONLY);
    assert_slice(text_of(b, part_of(b, transfer(b, NULL))), SLICE_LIT("Zoe\r\n"));
    assert_true(bench_has_event(b, 20420));
}

static void a_deferred_message_is_converted_too(void **state)
{
    struct bench *b = *state;
    struct letter later = to_bob;

    later.deferred_ms = bench_now(b) + 5000;
    submit(b, &later, 1);
    bench_change(b, TO_PARIS, TELETEX);
    bench_restart(b);
    bench_advance(b, 10000);
    assert_string_equal(part_of(b, transfer(b, NULL))->about.type, "teletex");
}

/* Nothing is written when a transfer is abandoned, as when the process is killed. */
static void a_copy_in_doubt_keeps_its_octets(void **state)
{
    static const struct mta_failed killed = {.what = MTA_FAIL_ABANDON, .text = "killed"};
    static const char *const changes[] = {TELETEX, IA5_ONLY, EVERYTHING};
    struct bench *b = *state;

    for (size_t i = 0; i < 6; i++) {
        struct slice first;

        submit(b, &to_bob, 1);
        first = transfer(b, i < 3 ? &broke_off : &killed);
        bench_change(b, TO_PARIS, changes[i % 3]);
        if (i >= 3)
            bench_restart(b);
        assert_slice(transfer(b, NULL), first);
    }
}

/* Gives the only item the rules that release 0.2 stored, and restarts in the middle of its
 * transfer. */
static void leave_item_of_release_0_2(struct bench *b, int64_t rules)
{
    struct mta_out *out = open_copy(b, &paris);
    struct store_item row = *mta_out_item(out)->rows->row;
    struct store_txn *txn = store_begin(b->mta->store);
    struct mta_recipients recipients;

    assert_int_equal(mta_item_read(mta_out_item(out), &b->arena, &recipients), X4_OK);
    recipients.history.rules = rules;
    recipients.history.form = 0;
    row.recipients = mta_recipients_write(&b->arena, &recipients);
    store_set_item(txn, &row);
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "killed"});
    bench_restart(b);
}

static void an_item_of_release_0_2_is_held_only_if_it_needs_conversion(void **state)
{
    enum { DEFAULTS = 1, IA5_ONLY_RULES = 0xf1 };
    struct bench *b = *state;
    const struct mta_queue *queue;

    submit(b, &to_bob, 1);
    leave_item_of_release_0_2(b, DEFAULTS);
    assert_string_equal(part_of(b, transfer(b, NULL))->about.type, "general-text");
    bench_change(b, TO_PARIS, IA5_ONLY);
    submit(b, &to_bob, 1);
    leave_item_of_release_0_2(b, IA5_ONLY_RULES);
    assert_null(bench_open(b, TO_PARIS, &paris));
    bench_crash(b); /* The old item is replaced in one commit, so exactly one of the two remains. */
    assert_int_equal(mta_item_count(b->mta), 1);
    assert_null(bench_open(b, TO_PARIS, &paris));
    bench_settle(b);
    assert_true(bench_has_event(b, 20125));
    bench_restart(b);
    queue = mta_find_queue(b->mta, TO_PARIS);
    assert_int_equal(queue->held_count, 1);
    assert_int_equal(
        mta_release(b->mta,
                    cached(b->mta, LIST_ITEM(queue->held.next, struct mta_item, in_place)->id),
                    false, MTA_NO_CALLBACK),
        X4_OK);
    bench_settle(b);
    assert_slice(text_of(b, part_of(b, transfer(b, NULL))), SLICE_LIT("Zoe\r\n"));
    assert_int_equal(mta_item_count(b->mta), 0);
}

static void a_downgrade_keeps_the_subject(void **state)
{
    const struct ipm_message m = {.this_ipm.local = "1", .subject = "Счёт"};
    struct bench *b = *state;
    struct mta_out *out;
    struct buf content;

    buf_init(&content, LIMIT_ENVELOPE);
    assert_int_equal(ipm_compose(&m, &content), X4_OK);
    bench_submit(b, &to_bob, arena_adopt(&b->arena, &content));
    out = open_copy(b, &(struct mta_peer){.to_p2 = true});
    assert_non_null(slice_find(bench_octets(b, out), SLICE_LIT("Subject: =?UTF-8?B?")));
    mta_out_sent(&out);
}

static void downgrading_is_among_the_terms(void **state)
{
    struct bench *b = *state;

    bench_change(b, TO_PARIS,
                 "{\"downgrade-content\": \"always\", \"body-parts\": [\"general-text\"]}");
    submit(b, &to_bob, 1);
    bench_change(b, TO_PARIS, "{\"downgrade-content\": \"never\"}");
    bench_restart(b);
    assert_string_equal(part_of(b, transfer(b, NULL))->about.type, "ia5-text");
}

/* The operator mends the connector because the peer chokes on the message. One that only hangs up
 * may have died with it on its disk. */
static void terms_end_with_the_doubt(void **state)
{
    struct bench *b = *state;

    submit(b, &to_bob, 1);
    transfer(b, &hung_up);
    bench_change(b, TO_PARIS, TELETEX);
    assert_string_equal(part_of(b, transfer(b, &hung_up))->about.type, "general-text");
    assert_string_equal(part_of(b, transfer(b, &refused))->about.type, "general-text");
    assert_string_equal(part_of(b, transfer(b, NULL))->about.type, "teletex");
}

static void old_terms_return_nothing(void **state)
{
    struct bench *b = *state;

    bench_change(b, TO_PARIS, NO_TEXT);
    submit(b, &to_bob, 1);
    bench_restart(b);
    bench_change(b, TO_PARIS, TELETEX);
    assert_string_equal(part_of(b, transfer(b, NULL))->about.type, "teletex");
}

static struct mta_item *begin_long(struct bench *b)
{
    const struct mta_peer peer = {.own = mta_identity(b->mta)};
    struct mta_item *item;
    struct mta_out *out;

    submit(b, &to_bob, LONG);
    while (!(item = mta_out_take(b->mta, mta_out_next(b->mta, mta_find_queue(b->mta, TO_PARIS),
                                                      MTA_RANK_NON_URGENT))))
        assert_true(bench_finish_fetches(b));
    assert_int_equal(mta_out_open(b->mta, item, &peer, &out), MTA_OUT_DIVERTED);
    assert_null(mta_out_take(b->mta, mta_out_next(b->mta, item->queue, MTA_RANK_NON_URGENT)));
    return item;
}

static void a_long_text_is_examined_in_portions(void **state)
{
    struct bench *b = *state;
    const struct ipm_opened_part *part;

    bench_change(b, TO_PARIS, TELETEX);
    begin_long(b);
    assert_true(bench_finish_fetches(b) >= 3);
    part = part_of(b, transfer(b, NULL));
    assert_string_equal(part->about.type, "teletex");
    assert_slice(text_of(b, part), lines(b, LONG));
}

static void a_resumed_copy_is_neither_changed_nor_examined_again(void **state)
{
    static const struct mta_failed interrupted = {.uncounted = true, .text = "line broke"};
    uint8_t before[MTA_DIGEST], after[MTA_DIGEST];
    struct bench *b = *state;
    struct mta_out *out;

    bench_change(b, TO_PARIS, TELETEX);
    submit(b, &to_bob, LONG / 10);
    out = open_copy(b, &paris);
    assert_int_equal(mta_out_fingerprint(out, before), X4_OK);
    mta_out_item(out)->interrupted = true;
    mta_out_failed(&out, &interrupted);
    bench_change(b, TO_PARIS, IA5_ONLY);
    bench_advance(b, 1000);
    out = bench_open(b, TO_PARIS, &paris);
    assert_non_null(out);
    assert_int_equal(mta_out_fingerprint(out, after), X4_OK);
    assert_memory_equal(before, after, MTA_DIGEST);
    assert_slice(text_of(b, part_of(b, bench_octets(b, out))), lines(b, LONG / 10));
    mta_out_sent(&out);
    bench_settle(b);
}

static void an_item_may_go_while_it_is_examined(void **state)
{
    struct bench *b = *state;
    struct mta_item *item;

    bench_change(b, TO_PARIS, TELETEX);
    item = begin_long(b);
    mta_item_drop(b->mta, &item);
    assert_int_equal(store_dispatch(b->store), 1);
    assert_int_equal(mta_find_queue(b->mta, TO_PARIS)->pending_io, 0);
}

/* ---- a converted copy in a ring that its trace does not show --------------------------------- */

#define RING      "/cn=the last one of the ring"
#define ALL_TO_P2 "{\"downgrade-content\": \"always\"}"

static const struct letter to_eva = {.recipients = {EVA}, .report = MTS_NON_DELIVERY_REPORT};
static const struct letter relayed = {.originator = BOB, .recipients = {EVA}, .local = "noon"};
static const struct mta_peer of_1984 = {.same_domain = true, .to_1984 = true};
static const struct mta_peer stripped = {.same_domain = true, .internal_trace = P1_INTERNAL_NONE};
static const struct mta_peer shown_p2 = {
    .same_domain = true, .internal_trace = P1_INTERNAL_ALL, .to_p2 = true};
static const struct mta_peer stripped_p2 = {
    .same_domain = true, .internal_trace = P1_INTERNAL_NONE, .to_p2 = true};

/* Terms, conversion and claims may each come first. NULL: the queue is empty instead. */
static struct mta_out *open_for_berlin(struct bench *b, const struct mta_peer *peer)
{
    struct mta_out *out = NULL;

    for (int i = 0; i < 4 && !out; i++)
        out = bench_open(b, TO_BERLIN, peer);
    assert_true(out || bench_queued(b, TO_BERLIN) == 0);
    return out;
}

static struct slice send_to_berlin(struct bench *b, const struct mta_peer *peer)
{
    struct mta_out *out = open_for_berlin(b, peer);
    struct slice octets;

    assert_non_null(out);
    octets = bench_octets(b, out);
    mta_out_sent(&out);
    bench_settle(b);
    return octets;
}

static void assert_loop_is_found(struct bench *b, const struct mta_peer *peer, struct slice apdu)
{
    const struct mts_gdi own = mts_gdi_make("GB", " ", "ACME");

    b->neighbour = &own;
    assert_int_equal(bench_receive(b, RING, apdu), X4_OK);
    assert_null(open_for_berlin(b, peer));
    assert_int_equal(mta_counters(b->mta)->loops, 1);
}

static void goes_round(struct bench *b, const char *rules, const struct mta_peer *peer,
                       size_t count)
{
    struct slice sent;

    bench_change(b, TO_BERLIN, rules);
    submit(b, &to_eva, count);
    sent = send_to_berlin(b, peer);
    assert_false(slice_eq(bench_decode(b, sent)->message.content, compose(b, count)));
    bench_advance(b, 1000);
    bench_restart(b);
    assert_loop_is_found(b, peer, sent);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 0)), MTS_UNABLE_TO_TRANSFER,
                        MTS_LOOP_DETECTED);
}

static void a_converted_text_in_a_ring_is_reported(void **state)
{
    bench_change(*state, TO_BERLIN, "{\"conformance\": \"1984\"}");
    goes_round(*state, IA5_ONLY, &of_1984, 1);
}

static void a_downgraded_content_in_a_ring_is_reported(void **state)
{
    goes_round(*state, ALL_TO_P2, &stripped_p2, 1);
}

static void a_long_text_in_a_ring_is_reported(void **state)
{
    bench_change(*state, TO_BERLIN, "{\"message-size-limit\": null}");
    goes_round(*state, IA5_ONLY, &stripped, LONG);
}

/* Another MTA of the ring converts it too, so that it comes back in a third form. */
static void a_ring_is_found_if_it_is_converted_again(void **state)
{
    struct bench *b = *state;
    const struct slice first = bench_foreign(b, &relayed, compose(b, 1));

    bench_change(b, TO_BERLIN, IA5_ONLY);
    assert_int_equal(bench_receive(b, TO_PARIS, first), X4_OK);
    send_to_berlin(b, &stripped);
    assert_loop_is_found(b, &stripped,
                         bench_changed(b, first, SLICE_LIT("Zo\xeb"), SLICE_LIT("Zo\xe9")));
}

/* Berlin gets the trace, an MTA after it drops it, and all happens within a second. */
static void goes_round_at_once(struct bench *first, struct bench *second)
{
    struct slice content;

    bench_change(first, TO_BERLIN, ALL_TO_P2);
    assert_int_equal(
        bench_receive(first, TO_PARIS, bench_foreign(first, &relayed, compose(first, 1))), X4_OK);
    content = bench_decode(first, send_to_berlin(first, &shown_p2))->message.content;
    assert_false(slice_eq(content, compose(first, 1)));
    assert_loop_is_found(second, &shown_p2, bench_foreign(first, &relayed, content));
}

static void a_converted_text_is_back_within_a_second(void **state)
{
    goes_round_at_once(*state, *state);
}

static void a_converted_text_is_back_at_another_node(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);

    (void)state;
    submit(a, &to_eva, 1); /* so that the queue needs a home */
    for (int i = 0; i < 100 && !mta_queue_is_loaded(mta_find_queue(a->mta, TO_BERLIN)); i++) {
        bench_advance(b, 200);
        bench_advance(a, 200);
        (void)mta_give_queue(b->mta, TO_BERLIN, store_epoch(a->store));
    }
    send_to_berlin(a, &shown_p2);
    goes_round_at_once(a, b);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
}

static void a_converted_text_that_is_sent_again_is_no_loop(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    bench_change(b, TO_BERLIN, IA5_ONLY);
    submit(b, &to_eva, 1);
    out = open_for_berlin(b, &stripped);
    first = bench_octets(b, out);
    mta_out_failed(&out, &broke_off);
    bench_restart(b);
    bench_advance(b, 1000);
    assert_slice(send_to_berlin(b, &stripped), first);
}

static void two_converted_texts_with_one_identifier_are_no_loop(void **state)
{
    struct bench *b = *state;
    const struct slice first = bench_foreign(b, &relayed, compose(b, 1));

    bench_change(b, TO_BERLIN, IA5_ONLY);
    assert_int_equal(bench_receive(b, TO_PARIS, first), X4_OK);
    assert_slice(text_of(b, part_of(b, send_to_berlin(b, &stripped))), SLICE_LIT("Zoe\r\n"));
    assert_int_equal(
        bench_receive(b, TO_PARIS, bench_changed(b, first, SLICE_LIT("Zo"), SLICE_LIT("Jo"))),
        X4_OK);
    assert_slice(text_of(b, part_of(b, send_to_berlin(b, &stripped))), SLICE_LIT("Joe\r\n"));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(what_waits_follows_the_connector),
        TEST(a_deferred_message_is_converted_too),
        TEST(a_copy_in_doubt_keeps_its_octets),
        TEST(an_item_of_release_0_2_is_held_only_if_it_needs_conversion),
        TEST(a_downgrade_keeps_the_subject),
        TEST(downgrading_is_among_the_terms),
        TEST(terms_end_with_the_doubt),
        TEST(old_terms_return_nothing),
        TEST(a_long_text_is_examined_in_portions),
        TEST(a_resumed_copy_is_neither_changed_nor_examined_again),
        TEST(an_item_may_go_while_it_is_examined),
        TEST(a_converted_text_in_a_ring_is_reported),
        TEST(a_downgraded_content_in_a_ring_is_reported),
        TEST(a_long_text_in_a_ring_is_reported),
        TEST(a_ring_is_found_if_it_is_converted_again),
        TEST(a_converted_text_is_back_within_a_second),
        cmocka_unit_test(a_converted_text_is_back_at_another_node),
        TEST(a_converted_text_that_is_sent_again_is_no_loop),
        TEST(two_converted_texts_with_one_identifier_are_no_loop),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
