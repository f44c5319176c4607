/* SPDX-License-Identifier: Apache-2.0 */
/* Quarantine: what cannot be understood stays there, until the operator returns it, releases it
 * because it has become readable, or deletes it. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "p1/p1_in.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

static const struct mta_done nobody = {.fn = NULL};

static int64_t only_item(const struct bench *b)
{
    const struct mta_item *item =
        LIST_ITEM(mta_find_queue(b->mta, "(quarantine)")->held.next, struct mta_item, in_place);

    assert_int_equal(bench_queued(b, "(quarantine)"), 1);
    return item->id;
}

static void what_breaks_off_in_its_content_can_be_returned(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {JIM}, .return_content = true};
    const struct slice apdu = bench_foreign(b, &letter, CONTENT);
    struct mts_apdu *report;

    assert_int_equal(bench_receive(b, TO_PARIS, slice_sub(apdu, 0, apdu.len - 1)), X4_OK);
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_ESYNTAX);
    assert_int_equal(mta_return(b->mta, cached(b->mta, only_item(b)), MTS_UNABLE_TO_TRANSFER,
                                MTS_CONTENT_SYNTAX_ERROR, nobody),
                     X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, "(quarantine)"), 0);
    report = bench_decode(b, bench_send(b, TO_PARIS));
    bench_assert_failed(bench_only_result(report), MTS_UNABLE_TO_TRANSFER,
                        MTS_CONTENT_SYNTAX_ERROR);
    assert_false(slice_present(report->report.content.returned_content));
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
}

static void whose_originator_cannot_be_read_stays(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, SLICE_LIT("\xa0\x05 this is no APDU")), X4_OK);
    assert_int_equal(mta_return(b->mta, cached(b->mta, only_item(b)), MTS_UNABLE_TO_TRANSFER,
                                MTS_NO_DIAGNOSTIC, nobody),
                     X4_ESYNTAX);
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), true, nobody), X4_ESYNTAX);
    bench_advance(b, INT64_C(400) * 24 * 3600 * 1000);
    assert_int_equal(mta_delete(b->mta, cached(b->mta, only_item(b)), nobody), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, "(quarantine)"), 0);
}

/* Puts an APDU into quarantine as the first release kept it: its octets up to the content. */
static void keep_as_first_release(struct bench *b, struct slice apdu, size_t content_len)
{
    const struct store_object object = {
        .id = store_new_id(b->store),
        .kind = STORE_QUARANTINE,
        .arrival_ms = bench_now(b),
        .source = SLICE_LIT(TO_PARIS),
        .envelope = slice_sub(apdu, 0, apdu.len - content_len),
        .content_len = content_len,
        .content = slice_from(apdu, apdu.len - content_len),
    };
    const struct store_item item = {
        .id = store_new_id(b->store),
        .object_id = object.id,
        .state = STORE_HELD,
        .expires_ms = INT64_MAX,
        .queue = SLICE_LIT("(quarantine)"),
    };
    struct store_txn *txn = store_begin(b->store);

    store_put_object(txn, &object);
    store_put_item(txn, &item);
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
    bench_restart(b);
}

static void what_has_become_readable_is_released(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {ANN, JIM}};

    keep_as_first_release(b, bench_malformed(b, &letter), CONTENT.len);
    bench_advance(b, INT64_C(30) * 24 * 3600 * 1000);
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, "(quarantine)"), 0);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 1); /* the report on Ann */
    bench_restart(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_queued(b, "(quarantine)"), 0);
}

/* His originator was told on arrival that he does not get it; a later version reads it, and he
 * does.
 */
static void who_was_reported_on_arrival_gets_it_after_a_release(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {JIM}};
    const struct slice good = bench_foreign(b, &letter, CONTENT);
    struct store_object object;
    struct store_txn *txn;
    bool whole;

    /* a priority where the content type should stand */
    assert_int_equal(
        bench_receive(b, TO_PARIS,
                      bench_changed(b, good, SLICE_LIT("\x46\x01\x16"), SLICE_LIT("\x47\x01\x16"))),
        X4_OK);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_ESYNTAX);
    assert_int_equal(store_get_object(b->store, mta_find_item(b->mta, only_item(b))->object_id,
                                      &b->arena, &object),
                     X4_OK);
    assert_int_equal(p1_in_envelope(slice_sub(good, 0, good.len - CONTENT.len), CONTENT.len,
                                    &b->arena, &object.envelope, &whole),
                     X4_OK);
    txn = store_begin(b->store);
    store_put_object(txn, &object);
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
    mta_item_forget_rows(mta_find_item(b->mta, only_item(b))); /* changed behind its back */
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
}

static void a_list_is_expanded_in_portions(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {ALL}};
    int64_t id;

    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"]}");
    keep_as_first_release(b, bench_foreign(b, &letter, CONTENT), CONTENT.len);
    id = only_item(b);
    assert_int_equal(mta_release(b->mta, cached(b->mta, id), false, nobody), X4_OK);
    assert_int_equal(mta_counters(b->mta)->delivered, 0);
    assert_int_equal(mta_release(b->mta, cached(b->mta, id), false, nobody), X4_ESTATE);
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_queued(b, "(quarantine)"), 0);
}

static void the_alternate_counts_at_a_release_only(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {NOBODY}, .alternate = JIM};

    keep_as_first_release(b, bench_foreign(b, &letter, CONTENT), CONTENT.len);
    assert_int_equal(mta_return(b->mta, cached(b->mta, only_item(b)), MTS_UNABLE_TO_TRANSFER,
                                MTS_NO_DIAGNOSTIC, nobody),
                     X4_OK);
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    keep_as_first_release(b, bench_foreign(b, &letter, CONTENT), CONTENT.len);
    assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
}

/* An IPM with one IA5 body part, which has this two-letter ATS priority. */
#define ATS_MESSAGE(priority)                                                                      \
    SLICE_LIT("\xa0\x2b\x31\x04\x6b\x02\x13\x00\x30\x23\xa0\x21\x31\x00\x16\x1d"                   \
              "\1PRI: " priority "\r\nFT: 181030\r\n\2MAYDAY")

static void released_distress_is_exempt_from_ordinary_rules(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {JIM}};
    const struct slice contents[] = {ATS_MESSAGE("FF"), ATS_MESSAGE("SS")};

    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"C=XX; A=ICAO\"]}");
    bench_change(b, "/o=Acme/ou=London/cn=Configuration/cn=Rules/cn=block",
                 "{\"position\": 1, \"condition\": \"to:*\", \"action\": \"reject\"}");
    for (size_t i = 0; i < 2; i++) {
        keep_as_first_release(b, bench_foreign(b, &letter, contents[i]), contents[i].len);
        assert_int_equal(mta_release(b->mta, cached(b->mta, only_item(b)), false, nobody), X4_OK);
        bench_settle(b);
        assert_int_equal(bench_entries(b, BOX_JIM), i);
        assert_int_equal(bench_queued(b, TO_PARIS), 1); /* the report on the first */
    }
}

int main(void)
{
#define CASE(test) cmocka_unit_test_setup_teardown(test, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        CASE(what_breaks_off_in_its_content_can_be_returned),
        CASE(whose_originator_cannot_be_read_stays),
        CASE(what_has_become_readable_is_released),
        CASE(released_distress_is_exempt_from_ordinary_rules),
        CASE(who_was_reported_on_arrival_gets_it_after_a_release),
        cmocka_unit_test_setup_teardown(a_list_is_expanded_in_portions, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(the_alternate_counts_at_a_release_only, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
