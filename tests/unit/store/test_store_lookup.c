/* SPDX-License-Identifier: Apache-2.0 */
/* What a commit checks, and the reads that follow its objection, over every engine. */
#include "fixture.h"

#include "store/deliver.h"
#include "store/engine.h"
#include "store/txn.h"

#define PAIRS(text) ((struct store_digests){SLICE_LIT(text), 2})

static const struct store_delivery letter = {0, 1, .mailbox = {(const uint8_t *)"/cn=box", 7}};

static void what_is_expected_absent_stops_a_transaction_and_is_not_written(void **state)
{
    struct fixture *f = *state;
    struct store_txn *pending = store_begin(f->store);
    const struct slice asked[] = {SLICE_LIT("aa"), SLICE_LIT("bb"), SLICE_LIT("cc")};
    bool stored[3];

    store_claim_digest(pending, SLICE_LIT("bb"), 100);
    store_commit(&pending, NULL, NULL);
    COMMIT_FAILS(f, X4_EEXIST, store_put_digest(txn, SLICE_LIT("cc"), 100);
                 store_expect_absent(txn, PAIRS("aabb")));
    COMMIT_OK(f, store_expect_absent(txn, PAIRS("aacc")));
    assert_int_equal(store_find_digests(f->store, asked, 3, stored), X4_OK);
    assert_true(!stored[0] && stored[1] && !stored[2]);
}

static void a_commit_keeps_to_the_quota(void **state)
{
    struct fixture *f = *state;
    struct store_total counts[] = {{SLICE_LIT("/cn=empty"), -1}, {letter.mailbox, -1}};
    struct store_total total;

    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
    COMMIT_OK(f, store_deliver(txn, &letter, (struct store_quota){3}));
    COMMIT_OK(f, store_deliver(txn, &letter, STORE_NO_QUOTA));
    COMMIT_FAILS(f, X4_EEXIST, store_deliver(txn, &letter, (struct store_quota){3});
                 store_deliver(txn, &letter, (struct store_quota){3}));
    COMMIT_OK(f, store_deliver(txn, &letter, (struct store_quota){3}));
    COMMIT_FAILS(f, X4_EEXIST, store_deliver(txn, &letter, (struct store_quota){3}));
    assert_int_equal(store_get_totals(f->store, counts, 2), X4_OK);
    assert_true(counts[0].entries == 0 && counts[1].entries == 3);

    assert_int_equal(store_get_total(f->store, letter.mailbox, &total), X4_OK);
    COMMIT_OK(f, store_delete_delivery(txn, total.last, 1));
    COMMIT_OK(f, store_deliver(txn, &letter, (struct store_quota){3}));
    COMMIT_OK(f, store_deliver(txn, &(struct store_delivery){0, 1, counts[0].mailbox},
                               (struct store_quota){3}));
    COMMIT_OK(f, store_move_deliveries(txn, letter.mailbox, counts[0].mailbox));
    COMMIT_FAILS(f, X4_EEXIST,
                 store_deliver(txn, &(struct store_delivery){0, 1, counts[0].mailbox},
                               (struct store_quota){3}));
}

static void see_found(void *seen, size_t n, const struct store_note *note)
{
    see(seen, "%zu:%.*s ", n, SLICE_ARG(note->json));
}

static void the_first_note_of_each_range_is_found(void **state)
{
    struct fixture *f = *state;
    const struct slice a = SLICE_LIT("a"), one = SLICE_LIT("1"), two = SLICE_LIT("2");
    const struct slice nine = SLICE_LIT("9");
    const struct store_note_range ranges[] = {{a, one, nine, false},
                                              {SLICE_LIT("b"), one, nine, false},
                                              {a, one, nine, true},
                                              {a, nine, nine, true}};
    struct seen seen = {.stop_after = 0};

    COMMIT_OK(f, store_put_note(txn, &(struct store_note){a, one, 100, one});
              store_put_note(txn, &(struct store_note){a, two, 100, two}));
    assert_int_equal(store_scan_note_ranges(f->store, &(struct store_notes_wanted){ranges, 4, 1},
                                            see_found, &seen),
                     X4_OK);
    assert_string_equal(seen.text, "0:1 2:2 ");
}

static unsigned begun;

static int count_begin(struct engine *engine)
{
    begun++;
    return engine_sqlite.begin(engine);
}

static int open_counting(const struct store_params *params, struct engine **out, char *text)
{
    const int rc = engine_sqlite.open(params, out, text);

    if (!rc)
        (*out)->ops = params->engine;
    return rc;
}

static void keep_result(void *to, int result)
{
    *(int *)to = result;
}

/* Every second one repeats a claim: of the store, or of the group itself. */
static void a_flood_of_duplicates_is_not_committed_one_by_one(void **state)
{
    struct engine_ops counting = engine_sqlite;
    struct fixture f = {.store = NULL};
    int results[100];

    (void)state;
    counting.open = open_counting;
    counting.begin = count_begin;
    fixture_open(&f, &counting, false);
    COMMIT_OK(&f, store_claim_digest(txn, SLICE_LIT("\xff"), 100));
    begun = 0;
    for (uint8_t i = 0; i < 100; i++) {
        const uint8_t key = i % 4 == 1 ? 0xff : i & 0xfe;
        struct store_txn *txn = store_begin(f.store);

        store_claim_digest(txn, slice_make(&key, 1), 100);
        store_commit(&txn, keep_result, &results[i]);
    }
    store_flush(f.store);
    for (size_t i = 0; i < 100; i++)
        assert_int_equal(results[i], i % 2 ? X4_EEXIST : X4_OK);
    assert_int_equal(begun, 2);
    fixture_close(&f);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(what_is_expected_absent_stops_a_transaction_and_is_not_written),
        CASE(a_commit_keeps_to_the_quota),
        CASE(the_first_note_of_each_range_is_found),
    };
    static const struct CMUnitTest on_sqlite[] = {
        cmocka_unit_test(a_flood_of_duplicates_is_not_committed_one_by_one),
    };

    return RUN_EVERYWHERE(tests) || cmocka_run_group_tests(on_sqlite, NULL, NULL);
}
