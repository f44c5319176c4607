/* SPDX-License-Identifier: Apache-2.0 */
/* The order in which items are sent, and what operators' orders do to it. */
#include "base/units.h"
#include "cached.h"
#include "fixture.h"
#include "mta/core/state.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { MANY = 1000, STRIDE = 377 }; /* no common divisor: i * STRIDE % MANY shuffles */

static const struct mta_done nobody;

static struct mta_item *first_of(struct bench *b, const char *connector)
{
    return mta_queue_first(mta_find_queue(b->mta, connector), MTA_RANK_NON_URGENT);
}

/* Three arrive in each millisecond. */
static void fill(struct bench *b, int64_t *ids, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        bench_skip(b, i % 3 == 0);
        bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    }
    for (const struct mta_item *item = first_of(b, TO_BERLIN); item; item = mta_queue_after(item))
        *ids++ = item->id;
}

static void assert_order(struct bench *b, const int64_t *ids, size_t count)
{
    const struct mta_item *item = first_of(b, TO_BERLIN);

    for (size_t i = 0; i < count; i++, item = mta_queue_after(item)) {
        assert_non_null(item);
        assert_int_equal(item->id, ids[i]);
    }
    assert_null(item);
}

static void released_items_have_their_old_places(void **state)
{
    struct bench *b = *state;
    int64_t ids[MANY] = {0};

    fill(b, ids, MANY);
    for (size_t i = 0; i < MANY / 2; i++)
        assert_int_equal(mta_hold(b->mta, cached(b->mta, ids[i * STRIDE % MANY]), nobody), 0);
    for (size_t i = 0; i < MANY / 2; i++)
        assert_int_equal(mta_release(b->mta, cached(b->mta, ids[i * STRIDE % MANY]), false, nobody),
                         0);
    bench_finish_fetches(b);
    assert_order(b, ids, MANY);
}

static int64_t oldest_by_search(const struct bench *b, const int64_t *ids, const bool *is_gone)
{
    int64_t oldest = 0;

    for (size_t i = MANY; i-- > 0;)
        oldest = is_gone[i] ? oldest : mta_table_find(&b->mta->queues->items, ids[i])->arrival_ms;
    return oldest;
}

/* The items are held, refused, taken and removed out of their order. */
static void the_oldest_item_is_known_wherever_it_is(void **state)
{
    static const enum mta_place places[] = {MTA_PLACE_HELD, MTA_PLACE_WAITING, MTA_PLACE_TAKEN,
                                            MTA_PLACE_READY};
    struct bench *b = *state;
    int64_t ids[MANY] = {0};
    bool is_gone[MANY] = {false};
    struct mta_queue *q;

    fill(b, ids, MANY);
    q = mta_find_queue(b->mta, TO_BERLIN);
    for (size_t i = 1; i <= MANY; i++) {
        struct mta_item *item = mta_table_find(&b->mta->queues->items, ids[i * STRIDE % MANY]);

        item->refusals = (int)(i % 3);
        mta_queue_move(item, places[i % 4]);
        assert_int_equal(mta_queue_oldest(q), oldest_by_search(b, ids, is_gone));
    }
    for (size_t i = 0; i < MANY; i++) {
        const size_t at = i % 2 ? MANY - 1 - i / 2 : i / 2;

        mta_queue_remove(mta_table_find(&b->mta->queues->items, ids[at]));
        is_gone[at] = true;
        assert_int_equal(mta_queue_oldest(q), oldest_by_search(b, ids, is_gone));
    }
    for (size_t i = 0; i < MANY; i++)
        mta_queue_put(q, mta_table_find(&b->mta->queues->items, ids[i]), MTA_PLACE_READY);
}

static void a_new_rank_is_in_order_of_arrival(void **state)
{
    struct bench *b = *state;
    int64_t ids[MANY] = {0};

    fill(b, ids, MANY);
    for (size_t i = 0; i < MANY; i++)
        assert_int_equal(
            mta_set_rank(b->mta, cached(b->mta, ids[i * STRIDE % MANY]), MTA_RANK_URGENT, nobody),
            0);
    assert_order(b, ids, MANY);
}

static void a_refused_item_goes_behind_those_that_wait(void **state)
{
    struct bench *b = *state;
    int64_t ids[3] = {0};
    struct mta_item *item;

    fill(b, ids, 3);
    item = take_cached(b->mta, mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL);
    item->refusals = 1;
    mta_queue_move(item, MTA_PLACE_READY);
    assert_int_equal(mta_hold(b->mta, cached(b->mta, ids[2]), nobody), 0);
    assert_int_equal(mta_undo_hold(b->mta, cached(b->mta, ids[2]), nobody), 0);
    bench_finish_fetches(b);
    assert_order(b, (int64_t[]){ids[1], ids[2], ids[0]}, 3);
}

static void orders_before_a_commit_all_last(void **state)
{
    struct bench *b = *state;
    struct store_item row;
    int64_t ids[2] = {0};

    fill(b, ids, 2);
    assert_int_equal(mta_hold(b->mta, cached(b->mta, ids[1]), nobody), 0);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(mta_set_rank(b->mta, cached(b->mta, ids[i]), MTA_RANK_URGENT, nobody), 0);
    assert_int_equal(mta_hold(b->mta, cached(b->mta, ids[0]), nobody), 0);
    bench_advance(b, 1000);
    bench_restart(b);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(mta_find_item(b->mta, ids[i])->rank, MTA_RANK_URGENT);
        assert_int_equal(mta_find_item(b->mta, ids[i])->place, MTA_PLACE_HELD);
        assert_int_equal(store_get_item(b->store, ids[i], &b->arena, &row), 0);
        assert_string_equal(arena_str(&b->arena, row.reason), "held by the operator");
    }
}

static void a_rank_follows_a_reroute_before_its_commit(void **state)
{
    struct bench *b = *state;
    int64_t id = 0;

    fill(b, &id, 1);
    assert_int_equal(mta_set_rank(b->mta, cached(b->mta, id), MTA_RANK_URGENT, nobody), 0);
    assert_int_equal(mta_reroute(b->mta, cached(b->mta, id), TO_PARIS, nobody), 0);
    bench_settle(b);
    assert_int_equal(first_of(b, TO_PARIS)->rank, MTA_RANK_URGENT);
    bench_restart(b);
    assert_int_equal(first_of(b, TO_PARIS)->rank, MTA_RANK_URGENT);
}

/* The second and third arrive after the step, and the fourth after a restart. */
static void keep_order_survives_a_clock_that_is_set_back(void **state)
{
    static const char contents[] = "1234";
    struct bench *b = *state;
    int64_t after_step_ms;

    bench_change(b, TO_BERLIN, "{\"keep-order\": true}");
    after_step_ms = bench_now(b) - HOUR_MS;
    for (size_t length = 1; length <= 4; length++) {
        if (length == 2)
            bench_jump_clock(b, -HOUR_MS);
        if (length == 4)
            bench_restart(b);
        bench_submit(b, &(struct letter){.recipients = {EVA}}, slice_make(contents, length));
        bench_skip(b, 1);
    }
    assert_in_range(mta_queue_oldest(mta_find_queue(b->mta, TO_BERLIN)), after_step_ms,
                    bench_now(b));
    for (size_t length = 1; length <= 4; length++) {
        assert_int_equal(first_of(b, TO_BERLIN)->content_len, length);
        bench_send(b, TO_BERLIN);
    }
}

static void a_reroute_keeps_the_order_after_the_clock_was_set_back(void **state)
{
    struct bench *b = *state;
    int64_t id = 0;

    fill(b, &id, 1);
    assert_int_equal(mta_reroute(b->mta, cached(b->mta, id), TO_PARIS, nobody), 0);
    bench_settle(b);
    bench_jump_clock(b, -HOUR_MS);
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("2"));
    id = first_of(b, TO_BERLIN)->id;
    assert_int_equal(mta_reroute(b->mta, cached(b->mta, id), TO_PARIS, nobody), 0);
    bench_settle(b);
    assert_int_equal(mta_queue_after(first_of(b, TO_PARIS))->content_len, 1);
    bench_restart(b);
    assert_int_equal(mta_queue_after(first_of(b, TO_PARIS))->content_len, 1);
}

/* A clock that is set back makes ids and arrivals disagree. Some items have been refused. */
static void a_start_orders_ready_items_by_arrival(void **state)
{
    struct bench *b = *state;
    int64_t ids[MANY] = {0}, by_arrival[MANY];

    fill(b, ids, MANY);
    for (int i = 0; i < MANY; i++) {
        struct mta_item *item = mta_find_item(b->mta, ids[i]);
        struct store_txn *txn = store_begin(b->store);
        struct store_object object;

        assert_int_equal(store_get_object(b->store, item->object_id, &b->arena, &object), X4_OK);
        object.arrival_ms = bench_now(b) - MANY + i * STRIDE % MANY;
        by_arrival[i * STRIDE % MANY] = ids[i];
        store_put_object(txn, &object);
        store_commit(&txn, NULL, NULL);
        item->refusals = i % 2;
        assert_int_equal(mta_set_rank(b->mta, cached(b->mta, ids[i]), MTA_RANK_URGENT, nobody), 0);
        bench_settle(b);
    }
    bench_restart(b);
    assert_int_equal(mta_find_item(b->mta, ids[1])->refusals, 1);
    assert_order(b, by_arrival, MANY);
}

static void a_start_orders_waiting_items_by_their_time(void **state)
{
    struct bench *b = *state;
    int64_t due_ms = (bench_now(b) / 1000 + 60) * 1000;

    for (int64_t i = 0; i < MANY; i++) {
        const struct letter letter = {.recipients = {EVA},
                                      .deferred_ms = due_ms + i * STRIDE % MANY * 1000};

        bench_submit(b, &letter, SLICE_LIT("content"));
    }
    bench_restart(b);
    assert_int_equal(b->mta->deferred->waiting_count, MANY);
    assert_int_equal(b->mta->deferred->held_count, 0);
    LIST_FOR(struct mta_item, item, &b->mta->deferred->waiting, in_place) {
        assert_int_equal(item->next_ms, due_ms);
        due_ms += 1000;
    }
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        T(released_items_have_their_old_places),
        T(a_new_rank_is_in_order_of_arrival),
        T(a_refused_item_goes_behind_those_that_wait),
        T(orders_before_a_commit_all_last),
        T(a_rank_follows_a_reroute_before_its_commit),
        T(the_oldest_item_is_known_wherever_it_is),
        T(keep_order_survives_a_clock_that_is_set_back),
        T(a_reroute_keeps_the_order_after_the_clock_was_set_back),
        T(a_start_orders_ready_items_by_arrival),
        T(a_start_orders_waiting_items_by_their_time),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
