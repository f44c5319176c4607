/* SPDX-License-Identifier: Apache-2.0 */
/* What has waited for long is read from the disk by another thread before it is taken. */
#include "fixture.h"

#include "base/error.h"
#include "base/limits.h"
#include "mta/offers.h"
#include "mta/outbound.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { LETTERS = STORE_PREFETCH_MAX + 1, OTHERS = 2048 };

static void kick(void *ctx)
{
    ++*(unsigned *)ctx;
}

/* So much is put that the system may have forgotten what was there before. */
static void put_much(struct bench *b)
{
    static const uint8_t octets[LIMIT_CHUNK];

    for (int i = 0; i < OTHERS; i++) {
        struct store_txn *txn = store_begin(b->store);
        const int64_t id = store_new_id(b->store);

        store_put_chunk(txn, id, 0, slice_make(octets, sizeof(octets)));
        store_drop_chunks(txn, id);
        store_commit(&txn, NULL, NULL);
        bench_settle(b);
    }
}

/* So that only the reading keeps them from being taken. */
static void clear_all(struct bench *b, const struct mta_queue *queue)
{
    for (struct mta_item *item = mta_queue_first(queue, MTA_RANK_NON_URGENT); item;
         item = mta_queue_after(item))
        mta_offer_is_cleared(b->mta, item);
    bench_settle(b);
}

static void old_items_are_read_before_they_are_taken(void **state)
{
    static const struct mta_queue_ops ops = {.kick = kick};
    struct bench *b = *state;
    struct mta_queue *queue;
    struct mta_item *item;
    unsigned kicks = 0;
    int64_t last = 0;

    for (int i = 0; i < LETTERS; i++) {
        bench_submit(b, &(struct letter){.recipients = {BOB}}, SLICE_LIT("content"));
        bench_advance(b, 1);
    }
    queue = mta_find_queue(b->mta, TO_PARIS);
    clear_all(b, queue);
    item = mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT);
    assert_non_null(item); /* it is new */
    mta_queue_move(item, MTA_PLACE_READY);
    put_much(b);
    mta_serve(queue, &ops, &kicks);
    for (int i = 0; i < LETTERS; i++) {
        if (i % STORE_PREFETCH_MAX == 0) {
            const unsigned before = kicks;

            assert_null(mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT));
            assert_null(mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT));
            assert_int_equal(queue->coming, 1);
            bench_settle(b);
            assert_int_equal(queue->coming, 0);
            assert_int_equal(kicks, before + 1);
        }
        item = mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT);
        assert_non_null(item);
        assert_true(item->id > last); /* in order */
        last = item->id;
    }
    assert_null(mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT));
}

/* An item may be gone when it has been read. */
static void deleted_items_do_no_harm(void **state)
{
    struct bench *b = *state;
    struct mta_queue *queue;
    struct mta_item *item;

    bench_submit(b, &(struct letter){.recipients = {BOB}}, SLICE_LIT("content"));
    bench_submit(b, &(struct letter){.recipients = {BOB}}, SLICE_LIT("content"));
    put_much(b);
    queue = mta_find_queue(b->mta, TO_PARIS);
    clear_all(b, queue);
    item = mta_queue_first(queue, MTA_RANK_NON_URGENT);
    assert_null(mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT));
    assert_int_equal(mta_delete(b->mta, item->id, (struct mta_done){.fn = NULL}), X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_non_null(mta_out_take(b->mta, queue, MTA_RANK_NON_URGENT));
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        T(old_items_are_read_before_they_are_taken),
        T(deleted_items_do_no_harm),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
