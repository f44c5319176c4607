/* SPDX-License-Identifier: Apache-2.0 */
/* When contents are converted for a peer, and by which terms. What they become is tested in
 * tests/conformance/test_conversion.py. */
#include "fixture.h"

#include "ipm/ipm.h"
#include "mta/internal.h"

#include "../mts/ber_text.h"

#define IA5_ONLY   "{\"body-parts\": [\"ia5-text\"]}"
#define TELETEX    "{\"body-parts\": [\"teletex\"]}"
#define EVERYTHING "{\"body-parts\": null}"
#define NO_TEXT    "{\"body-parts\": [\"file-transfer\"]}"

enum { LONG = 250000 }; /* lines: more than a portion */

static const struct letter to_bob = {.recipients = {BOB}, .composed = true};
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

static void submit(struct bench *b, const struct letter *letter, size_t count)
{
    const struct ipm_new_part part = {.kind = IPM_PART_TEXT, .data = lines(b, count)};
    const struct ipm_message m = {.this_ipm = {.local = "1"}, .parts = &part, .part_count = 1};
    struct buf content;

    buf_init(&content, LIMIT_ENVELOPE);
    assert_int_equal(ipm_compose(&m, &content), X4_OK);
    bench_submit(b, letter, buf_view(&content));
    buf_free(&content);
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

static const struct ipm_part *part_of(struct bench *b, struct slice apdu)
{
    struct ipm_content content;

    assert_int_equal(ipm_parse(bench_decode(b, apdu)->message.content, &b->arena, &content), X4_OK);
    return content.parts;
}

static void what_waits_follows_the_connector(void **state)
{
    struct bench *b = *state;

    submit(b, &to_bob, 1);
    bench_change(b, TO_PARIS, IA5_ONLY);
    assert_slice(part_of(b, transfer(b, NULL))->text, SLICE_LIT("Zoe\r\n"));
    assert_true(bench_has_event(b, 20420));
}

static void a_deferred_message_stays_composed(void **state)
{
    struct bench *b = *state;
    struct letter later = to_bob;

    later.deferred_ms = bench_now(b) + 5000;
    submit(b, &later, 1);
    bench_change(b, TO_PARIS, TELETEX);
    bench_restart(b);
    bench_advance(b, 10000);
    assert_string_equal(part_of(b, transfer(b, NULL))->type, "teletex");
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

static void downgrading_is_among_the_terms(void **state)
{
    struct bench *b = *state;

    bench_change(b, TO_PARIS, "{\"downgrade-content\": \"always\"}");
    submit(b, &to_bob, 1);
    bench_change(b, TO_PARIS, "{\"downgrade-content\": \"never\"}");
    bench_restart(b);
    assert_string_equal(part_of(b, transfer(b, NULL))->type, "ia5-text");
}

/* The operator mends the connector because the peer chokes on the message. One that only hangs up
 * may have died with it on its disk. */
static void terms_end_with_the_doubt(void **state)
{
    struct bench *b = *state;

    submit(b, &to_bob, 1);
    transfer(b, &hung_up);
    bench_change(b, TO_PARIS, TELETEX);
    assert_string_equal(part_of(b, transfer(b, &hung_up))->type, "general-text");
    assert_string_equal(part_of(b, transfer(b, &refused))->type, "general-text");
    assert_string_equal(part_of(b, transfer(b, NULL))->type, "teletex");
}

static void old_terms_return_nothing(void **state)
{
    struct bench *b = *state;

    bench_change(b, TO_PARIS, NO_TEXT);
    submit(b, &to_bob, 1);
    bench_restart(b);
    bench_change(b, TO_PARIS, TELETEX);
    assert_string_equal(part_of(b, transfer(b, NULL))->type, "teletex");
}

static struct mta_item *begin_long(struct bench *b)
{
    const struct mta_peer peer = {.own = mta_identity(b->mta)};
    struct mta_item *item;
    struct mta_out *out;

    submit(b, &to_bob, LONG);
    item = mta_out_take(b->mta, mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);
    assert_int_equal(mta_out_open(b->mta, item, &peer, &out), MTA_OUT_DIVERTED);
    assert_null(mta_out_take(b->mta, item->queue, MTA_RANK_NON_URGENT));
    return item;
}

static void a_long_text_is_examined_in_portions(void **state)
{
    struct bench *b = *state;
    const struct ipm_part *part;

    bench_change(b, TO_PARIS, TELETEX);
    begin_long(b);
    assert_true(store_dispatch(b->store) >= 3);
    part = part_of(b, transfer(b, NULL));
    assert_string_equal(part->type, "teletex");
    assert_slice(part->text, lines(b, LONG));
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
    assert_slice(part_of(b, bench_octets(b, out))->text, lines(b, LONG / 10));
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
    assert_int_equal(mta_find_queue(b->mta, TO_PARIS)->coming, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(what_waits_follows_the_connector),
        TEST(a_deferred_message_stays_composed),
        TEST(a_copy_in_doubt_keeps_its_octets),
        TEST(downgrading_is_among_the_terms),
        TEST(terms_end_with_the_doubt),
        TEST(old_terms_return_nothing),
        TEST(a_long_text_is_examined_in_portions),
        TEST(a_resumed_copy_is_neither_changed_nor_examined_again),
        TEST(an_item_may_go_while_it_is_examined),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
