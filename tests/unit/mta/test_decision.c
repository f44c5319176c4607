/* SPDX-License-Identifier: Apache-2.0 */
/* Decisions are made without reading, and again if the commit objects or a fact is lacking. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "mta/accept/reception.h"
#include "mta/routing/former_holder.h"
#include "store/batch.h"
#include "store/fetch.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("x")

static unsigned fetches, commits;
static int read_error; /* of all lookups of digests */

typeof(store_find_digests) __real_store_find_digests, __wrap_store_find_digests;
void __real_store_fetch(struct store *store, struct store_fetch *fetch);
void __wrap_store_fetch(struct store *store, struct store_fetch *fetch);
void __real_store_commit(struct store_txn **txn, mta_done_fn *done, void *ctx);
void __wrap_store_commit(struct store_txn **txn, mta_done_fn *done, void *ctx);

int __wrap_store_find_digests(struct store *store, const struct slice *digests, size_t count,
                              bool *stored)
{
    return read_error ? read_error : __real_store_find_digests(store, digests, count, stored);
}

void __wrap_store_fetch(struct store *store, struct store_fetch *fetch)
{
    fetches++;
    __real_store_fetch(store, fetch);
}

void __wrap_store_commit(struct store_txn **txn, mta_done_fn *done, void *ctx)
{
    commits++;
    __real_store_commit(txn, done, ctx);
}

static struct slice letter_to(struct bench *b, const char *recipient)
{
    return bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {recipient}},
                         CONTENT);
}

static void hand_in(struct bench *b, struct slice apdu)
{
    struct mta_in *in = bench_begin(b, TO_PARIS, apdu);

    bench_end(b, &in);
}

static unsigned count_event(const struct bench *b, const char *number)
{
    unsigned count = 0;

    for (const char *at = b->events; (at = strstr(at, number)) != NULL; at++)
        count++;
    return count;
}

static void an_ordinary_message_takes_one_commit_and_no_read(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {ANN, JIM, EVA, NOBODY}};

    bench_change(b, BOX_ANN, "{\"quota\": 5}");
    assert_int_equal(bench_receive(b, TO_PARIS, letter_to(b, JIM)), X4_OK); /* shows its form */
    fetches = commits = 0;
    hand_in(b, bench_foreign(b, &letter, CONTENT));
    assert_int_equal(mta_counters(b->mta)->delivered, 1);
    store_flush(b->store);
    assert_int_equal(mta_counters(b->mta)->delivered, 3);
    assert_int_equal(fetches, 0);
    assert_int_equal(commits, 1);
}

static void duplicates_share_their_fetches_and_leave_no_trace(void **state)
{
    enum { FLOOD = 200 };
    struct bench *b = *state;
    struct slice apdus[FLOOD];

    for (size_t i = 0; i < FLOOD; i++)
        hand_in(b, apdus[i] = letter_to(b, ANN));
    bench_settle(b);
    fetches = b->completions = 0;
    for (size_t i = 0; i < FLOOD; i++)
        hand_in(b, apdus[i]);
    bench_settle(b);
    assert_int_equal(b->completions, FLOOD);
    assert_int_equal(b->result, X4_OK);
    assert_in_range(fetches, 1, 2);
    assert_int_equal(mta_counters(b->mta)->delivered, FLOOD);
    assert_int_equal(count_event(b, " 20031"), FLOOD);
    assert_int_equal(mta_counters(b->mta)->received, FLOOD);
    assert_int_equal(mta_counters(b->mta)->duplicates, FLOOD);
}

static void who_loses_the_last_place_is_returned_and_not_refused(void **state)
{
    struct bench *b = *state;

    bench_change(b, BOX_ANN, "{\"quota\": 1}");
    hand_in(b, letter_to(b, ANN));
    hand_in(b, letter_to(b, ANN));
    bench_settle(b);
    assert_int_equal(b->result, X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_int_equal(count_event(b, " 20031"), 1);
    bench_assert_failed(bench_only_result(bench_decode(b, bench_send(b, TO_PARIS))),
                        MTS_UNABLE_TO_TRANSFER, MTS_RECIPIENT_UNAVAILABLE);
}

/* It makes no entry, so no commit would object. */
static void a_probe_learns_that_a_mailbox_is_full(void **state)
{
    struct bench *b = *state;
    const struct letter probe = {.originator = BOB, .recipients = {ANN}, .kind = MTS_PROBE};

    bench_change(b, BOX_ANN, "{\"quota\": 1}");
    assert_int_equal(bench_receive(b, TO_PARIS, letter_to(b, ANN)), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &probe, SLICE_NONE)), X4_OK);
    bench_assert_failed(bench_only_result(bench_decode(b, bench_send(b, TO_PARIS))),
                        MTS_UNABLE_TO_TRANSFER, MTS_RECIPIENT_UNAVAILABLE);
}

static void a_long_chain_of_resends_takes_few_rounds(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA);

    for (int i = 0; i < 60; i++) {
        const struct mta_item *item;

        fetches = 0;
        assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
        assert_in_range(fetches, 0, 10);
        item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NON_URGENT);
        assert_non_null(item);
        assert_int_equal(mta_delete(b->mta, cached(b->mta, item->id), MTA_NO_CALLBACK), X4_OK);
        bench_settle(b);
    }
}

static void a_digest_that_cannot_be_read_is_not_taken_for_new(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    read_error = X4_EIO;
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_EIO);
    read_error = X4_OK;
    assert_int_equal(mta_counters(b->mta)->received, 1);
}

static void a_reception_waits_for_a_silent_store_but_not_for_ever(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    b->completions = 0;
    read_error = X4_EAGAIN;
    hand_in(b, apdu);
    bench_advance(b, 5000);
    assert_int_equal(b->completions, 0);
    read_error = X4_OK;
    bench_advance(b, 1000);
    assert_true(b->completions == 1 && b->result == X4_OK);

    read_error = X4_EAGAIN;
    hand_in(b, apdu);
    bench_advance(b, 60000);
    read_error = X4_OK;
    assert_true(b->completions == 2 && b->result == X4_EBUSY);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
}

static void what_waits_for_answers_is_decided_when_the_mta_stops(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, ANN);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    b->completions = 0;
    hand_in(b, apdu);
    store_flush(b->store);
    store_stop_fetching(b->store);
    mta_decide_all(b->mta);
    store_flush(b->store);
    assert_true(b->completions == 1 && b->result == X4_OK);
}

static void keep_result(void *to, int result)
{
    *(int *)to = result;
}

/* Both copies are queued, and the second return finds that the recipient has been reported. */
static void the_work_on_an_item_is_decided_again_and_tells_its_last_outcome(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = letter_to(b, EVA);
    int results[2] = {1, 1};

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    bench_advance(b, 2000);
    assert_int_equal(bench_receive(b, TO_PARIS "2", apdu), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 2);
    for (int i = 0; i < 2; i++) {
        const struct mta_item *item =
            mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NON_URGENT);

        assert_int_equal(mta_return(b->mta, cached(b->mta, item->id), MTS_TRANSFER_FAILURE,
                                    MTS_CONGESTION,
                                    (struct mta_done){keep_result, &results[i], "ann"}),
                         X4_OK);
    }
    bench_settle(b);
    assert_true(results[0] == X4_OK && results[1] == X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_int_equal(mta_counters(b->mta)->non_delivered, 1);
}

/* The report has found no note on her address, and waits for the check of the content. */
static void a_report_follows_an_address_that_changes_during_the_check(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = ANN,
                                  .recipients = {EVA},
                                  .report = MTS_NON_DELIVERY_REPORT,
                                  .return_content = true};
    struct store_txn *txn = store_begin(b->store);
    const struct mta_item *item;

    bench_submit(b, &letter, CONTENT);
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NON_URGENT);
    assert_int_equal(mta_return(b->mta, cached(b->mta, item->id), MTS_TRANSFER_FAILURE,
                                MTS_CONGESTION, MTA_NO_CALLBACK),
                     X4_OK);
    mta_former_holder_note(txn, b->directory, directory_find(b->directory, BOX_ANN),
                           directory_find(b->directory, BOX_JIM), bench_now(b));
    store_commit(&txn, NULL, NULL);
    store_dispatch(b->store);
    assert_int_equal(store_fetches_pending(b->store), 1);
    bench_change(b, BOX_ANN, "{\"addresses\": [\"" NOBODY "\"]}");
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
}

static void an_expiry_counts_when_it_is_stored(void **state)
{
    struct bench *b = *state;

    bench_submit(b, &(struct letter){.originator = ANN, .recipients = {EVA}}, CONTENT);
    read_error = X4_EIO;
    bench_skip(b, INT64_C(40) * 24 * 3600 * 1000);
    bench_advance(b, 200 * 1000);
    read_error = X4_OK;
    assert_int_equal(mta_counters(b->mta)->expired, 0);
    bench_advance(b, 100 * 1000);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(mta_counters(b->mta)->expired, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_ordinary_message_takes_one_commit_and_no_read),
        TEST(duplicates_share_their_fetches_and_leave_no_trace),
        TEST(who_loses_the_last_place_is_returned_and_not_refused),
        TEST(a_probe_learns_that_a_mailbox_is_full),
        TEST(a_long_chain_of_resends_takes_few_rounds),
        TEST(a_digest_that_cannot_be_read_is_not_taken_for_new),
        TEST(a_reception_waits_for_a_silent_store_but_not_for_ever),
        TEST(what_waits_for_answers_is_decided_when_the_mta_stops),
        TEST(the_work_on_an_item_is_decided_again_and_tells_its_last_outcome),
        TEST(a_report_follows_an_address_that_changes_during_the_check),
        TEST(an_expiry_counts_when_it_is_stored),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
