/* SPDX-License-Identifier: Apache-2.0 */
#include "shared_cases.h"

#include "fixture.h"
#include "store/bulk.h"
#include "store/deliver.h"
#include "store/state.h"

#include <poll.h>

enum { PATIENCE_MS = 30000, ARENA_MAX = 16 * 1024 * 1024 };
#define OUT SLICE_LIT("/cn=out")

static const struct shared_engine *engine;
static struct fixture nodes[2];
static struct fixture *const a = &nodes[0], *const b = &nodes[1];
static struct seen told; /* to b */
static int64_t now_ms;

static void polled(void *ctx, const struct store_poll *polled_state)
{
    assert_non_null(polled_state);
    see(ctx, "nodes=%zu ", polled_state->node_count);
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (notification[i].kind == STORE_NOTIFY_ITEM)
            see(ctx, "%lld/%lld ", (long long)notification[i].id, (long long)notification[i].about);
    }
}

static void fenced(void *ctx)
{
    see(ctx, "fenced ");
}

static int64_t read_clock(void *ctx)
{
    return *(const int64_t *)ctx;
}

static int setup(void **state)
{
    static struct store_listener listener = {NULL, polled, notified, fenced, &told};
    struct store_params params = {.engine = NULL};

    (void)state;
    engine->create(&params);
    for (struct fixture *f = a; f <= b; f++) {
        *f = (struct fixture){.params = params};
        f->params.owner = f == a ? "a" : "b";
        arena_init(&f->arena, ARENA_MAX);
        fixture_reopen(f);
    }
    told = (struct seen){.count = 0};
    store_listen(b->store, &listener);
    store_set_clock(b->store, read_clock, &now_ms);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    for (struct fixture *f = a; f <= b; f++) {
        store_close(&f->store);
        arena_free(&f->arena);
    }
    engine->destroy();
    return 0;
}

static struct store_poll polled_state(struct fixture *f)
{
    struct store_poll seen;

    assert_int_equal(store_poll_now(f->store, &f->arena, &seen), X4_OK);
    return seen;
}

static void await_told(unsigned count, const char *text)
{
    for (int ms = 0; ms < PATIENCE_MS && told.count < count; ms++) {
        poll(NULL, 0, 1);
        store_dispatch(b->store);
    }
    assert_string_equal(told.text, text);
}

static void each_start_has_a_row(void **state)
{
    const struct store_node_state said = {7, 1, SLICE_LIT("192.0.2.1"), SLICE_LIT("{}")};
    const int64_t first = store_epoch(b->store);
    struct store_poll seen;

    (void)state;
    fixture_reopen(b);
    COMMIT_OK(b, store_set_node(txn, &said));
    seen = polled_state(a);
    assert_int_equal(seen.node_count, 3);
    assert_true(!seen.nodes[0].dead && seen.nodes[1].dead && !seen.nodes[2].dead);
    assert_int_equal(seen.nodes[2].epoch, store_epoch_of(store_new_id(b->store)));
    assert_slice(seen.nodes[2].name, "b");
    assert_int_equal(seen.nodes[2].state.directory, 7);
    assert_int_equal(seen.nodes[2].state.flags, 1);
    assert_slice(seen.nodes[2].state.addresses, "192.0.2.1");
    assert_slice(seen.nodes[2].state.json, "{}");
    COMMIT_OK(a, store_forget_node(txn, first));
    COMMIT_OK(a, store_forget_node(txn, store_epoch(b->store)));
    assert_int_equal(polled_state(a).node_count, 2);
}

static void a_node_that_was_taken_stores_nothing(void **state)
{
    struct store_node seen = polled_state(a).nodes[1];

    (void)state;
    COMMIT_OK(b, (void)txn);
    COMMIT_FAILS(a, X4_ESTALE, store_take_node(txn, &seen));
    seen = polled_state(a).nodes[1];
    COMMIT_OK(a, store_take_node(txn, &seen));
    COMMIT_FAILS(a, X4_ESTALE, store_take_node(txn, &seen));
    assert_int_equal(put_message(b, 1, 2, "late"), X4_EFENCED);
    COMMIT_FAILS(b, X4_EFENCED, (void)txn);
    assert_string_equal(told.text, "fenced ");
    assert_true(store_lease(b->store) == INT64_MIN);
    assert_int_equal(count_items(a), 0);
}

static void a_partial_outlives_its_node(void **state)
{
    static uint8_t chunk[LIMIT_CHUNK];
    const int64_t id = store_new_id(b->store);
    const struct store_item item = make_item(1, id);
    struct store_object object = make_object(a, id, NULL);

    (void)state;
    COMMIT_OK(b, store_put_chunk(txn, id, 0, slice_make(chunk, sizeof(chunk))));
    COMMIT_OK(b, store_put_partial(txn, &(struct store_partial){id, .chunks = 1}));
    COMMIT_OK(b, store_put_chunk(txn, id, 1, slice_make(chunk, sizeof(chunk))));
    COMMIT_OK(b, store_put_chunk(txn, id, 2, slice_make(chunk, sizeof(chunk))));
    COMMIT_OK(a, store_take_node(txn, &polled_state(a).nodes[1]));
    COMMIT_OK(a, store_put_chunk(txn, id, 1, SLICE_LIT("end")));
    object.content_len = LIMIT_CHUNK + 3;
    COMMIT_OK(a, {
        store_delete_partial(txn, id);
        store_put_object(txn, &object);
        store_put_item(txn, &item);
    });
    assert_sound(a);
}

static void a_partial_that_has_advanced_is_not_taken_as_it_was(void **state)
{
    const int64_t old = store_new_id(b->store), id = store_new_id(a->store);
    struct store_partial theirs = {.object_id = old, .state = SLICE_LIT("checkpoint 1")};
    struct store_partial ours = {.object_id = id, .former_id = old, .former_state = theirs.state};

    (void)state;
    COMMIT_OK(b, store_put_partial(txn, &theirs));
    theirs.state = SLICE_LIT("checkpoint 2");
    COMMIT_OK(b, store_put_partial(txn, &theirs));
    COMMIT_FAILS(a, X4_ESTALE, store_put_partial(txn, &ours));
    ours.former_state = theirs.state;
    COMMIT_OK(a, store_put_partial(txn, &ours));
    assert_int_equal(store_get_partial(a->store, old, &a->arena, &theirs), X4_ENOTFOUND);
}

static void a_partial_is_taken_from_a_node_that_goes_on_writing(void **state)
{
    static uint8_t chunk[LIMIT_CHUNK] = "first", back[LIMIT_CHUNK];
    const int64_t old = store_new_id(b->store), id = store_new_id(a->store);
    const struct store_item item = make_item(1, id);
    struct store_object object = make_object(a, id, NULL);
    struct store_partial theirs = {old, .chunks = 1, .frame = SLICE_LIT("head")};
    struct store_partial ours = {id, .chunks = 1, .frame_at = 4, .former_id = old};
    size_t got;

    (void)state;
    COMMIT_OK(b, store_put_chunk(txn, old, 0, slice_make(chunk, sizeof(chunk))));
    COMMIT_OK(b, store_put_partial(txn, &theirs));
    theirs = (struct store_partial){old, 2, .frame = theirs.frame, .frame_at = 4, .former_id = old};
    COMMIT_OK(b, store_put_chunk(txn, old, 1, slice_make(chunk, sizeof(chunk))));
    COMMIT_OK(b, store_put_partial(txn, &theirs));
    COMMIT_OK(a, store_put_partial(txn, &ours));
    COMMIT_FAILS(b, X4_ESTALE, store_put_partial(txn, &theirs));
    COMMIT_OK(a, store_put_chunk(txn, id, 1, SLICE_LIT("end")));
    COMMIT_OK(b, store_put_chunk(txn, old, 1, SLICE_LIT("wrong")));
    COMMIT_OK(b, store_drop_chunks(txn, old));
    COMMIT_OK(a, store_take_node(txn, &polled_state(a).nodes[1]));
    assert_int_equal(store_get_partial(a->store, id, &a->arena, &ours), X4_OK);
    assert_true(slice_eq(ours.frame, SLICE_LIT("head")));
    object.content_len = LIMIT_CHUNK + 3;
    COMMIT_OK(a, {
        store_delete_partial(txn, id);
        store_put_object(txn, &object);
        store_put_item(txn, &item);
    });
    assert_int_equal(store_read_content(a->store, id, 3, back, sizeof(back), &got), X4_OK);
    assert_memory_equal(back, "st", 2);
    assert_memory_equal(back + sizeof(back) - 3, "end", 3);
    assert_sound(a);
}

static void the_lease_counts_from_the_handing_over(void **state)
{
    (void)state;
    assert_true(store_lease(b->store) == INT64_MIN);
    now_ms = 5000;
    store_heartbeat(b->store);
    now_ms += STORE_HEARTBEAT_MS - 1;
    store_heartbeat(b->store);
    store_flush(b->store);
    store_heartbeat(b->store);
    assert_int_equal(store_commits_in_flight(b->store), 0);
    COMMIT_FAILS(b, X4_ENOTFOUND, store_end_item(txn, 1, 2));
    assert_int_equal(store_lease(b->store), 5000 + STORE_LEASE_MS);
    now_ms++;
    store_heartbeat(b->store);
    store_flush(b->store);
    assert_int_equal(store_lease(b->store), now_ms + STORE_LEASE_MS);
}

static void poll_at(int64_t time_ms)
{
    now_ms = time_ms;
    told = (struct seen){.count = 0};
    store_ask_poll(b->store);
    await_told(1, "nodes=2 ");
}

/* A transaction that was handed over long ago. */
static void commit_late(void)
{
    now_ms = 1000;
    COMMIT_OK(b, (void)txn);
}

static void the_lease_counts_from_the_last_poll_that_lacked_the_commit(void **state)
{
    (void)state;
    poll_at(5000);
    assert_true(store_lease(b->store) == INT64_MIN);
    commit_late();
    assert_int_equal(store_lease(b->store), 5000 + STORE_LEASE_MS);
    poll_at(9000);
    COMMIT_FAILS(b, X4_ENOTFOUND, store_end_item(txn, 1, 2));
    assert_int_equal(store_lease(b->store), 5000 + STORE_LEASE_MS);
    commit_late();
    for (int64_t at = 9000; at < 9100;
         at++) { /* an engine may count laps of heartbeats in the session */
        assert_int_equal(store_lease(b->store), at + STORE_LEASE_MS);
        poll_at(at + 1);
        commit_late();
    }
}

static void others_hear_of_what_was_committed(void **state)
{
    (void)state;
    store_ask_poll(b->store);
    store_ask_poll(b->store);
    await_told(1, "nodes=2 ");
    COMMIT_OK(b, store_notify(txn, STORE_NOTIFY_ITEM, 1, 0));
    COMMIT_FAILS(a, X4_ESTALE, {
        store_notify(txn, STORE_NOTIFY_ITEM, 2, 0);
        store_expect(txn, 9);
    });
    COMMIT_OK(a, store_notify(txn, STORE_NOTIFY_ITEM, 3, -4));
    await_told(2, "nodes=2 3/-4 ");
}

static void a_queue_moves_only_as_it_was_seen(void **state)
{
    struct store_queue seen;

    (void)state;
    COMMIT_OK(a, store_add_queue(txn, OUT));
    seen = polled_state(a).queues[0];
    COMMIT_OK(a, store_move_queue(txn, &seen, store_epoch(a->store)));
    COMMIT_OK(b, store_add_queue(txn, OUT));
    COMMIT_FAILS(b, X4_ESTALE, store_move_queue(txn, &seen, store_epoch(b->store)));
    COMMIT_OK(a, store_set_queue(txn, OUT, &(struct store_queue_state){.length = 5}));
    COMMIT_OK(b, store_set_queue(txn, OUT, &(struct store_queue_state){.length = 6}));
    COMMIT_OK(b, store_drop_queue(txn, OUT));
    assert_int_equal(put_message(b, 1, 2, "x"), X4_OK);
    COMMIT_OK(a, store_drop_queue(txn, OUT));
    assert_int_equal(polled_state(b).queue_count, 1);
    assert_int_equal(polled_state(b).queues[0].home, store_epoch(a->store));
    assert_int_equal(polled_state(b).queues[0].moves, 1);
    assert_int_equal(polled_state(b).queues[0].state.length, 5);
    COMMIT_OK(a, store_end_item(txn, 2, 1));
    COMMIT_OK(a, store_drop_queue(txn, OUT));
    assert_int_equal(polled_state(b).queue_count, 0);
    COMMIT_OK(a, store_add_queue(txn, OUT));
    COMMIT_FAILS(b, X4_ESTALE, store_move_queue(txn, &seen, store_epoch(b->store)));
}

static void only_the_first_decision_counts(void **state)
{
    const struct store_delivery delivery = {3, 1, .mailbox = SLICE_LIT("/cn=box")};
    const struct store_item item = make_item(2, 1);
    struct store_object object;
    int64_t version;

    (void)state;
    assert_int_equal(put_message(a, 1, 2, "x"), X4_OK);
    COMMIT_OK(a, store_put_delivery(txn, &delivery));
    COMMIT_FAILS(b, X4_EEXIST, store_deliver(txn, &delivery, (struct store_quota){1}));
    COMMIT_OK(b, store_set_item(txn, &item));
    COMMIT_OK(b, store_end_item(txn, 2, 1));
    COMMIT_FAILS(a, X4_ENOTFOUND, store_end_item(txn, 2, 1));
    COMMIT_FAILS(a, X4_ENOTFOUND, store_set_item(txn, &item));
    COMMIT_OK(a, store_delete_delivery(txn, 3, 1));
    COMMIT_OK(b, store_delete_delivery(txn, 3, 1));
    assert_int_equal(store_get_object(a->store, 1, &a->arena, &object), X4_ENOTFOUND);
    COMMIT_OK(a, store_claim_digest(txn, SLICE_LIT("d"), 9));
    COMMIT_FAILS(b, X4_EEXIST, store_claim_digest(txn, SLICE_LIT("d"), 9));
    COMMIT_OK(a, store_expect(txn, 0));
    COMMIT_FAILS(b, X4_ESTALE, store_expect(txn, 0));
    assert_true(store_directory_version(b->store, &version) == X4_OK && version == 1);
    assert_int_equal(polled_state(b).directory, 1);
}

static const struct store_delivery letter = {0, 1, .mailbox = {(const uint8_t *)"/cn=box", 7}};

static struct store_total total_of(struct slice mailbox)
{
    struct store_total total;

    assert_int_equal(store_get_total(a->store, mailbox, &total), X4_OK);
    return total;
}

static bool count_delivery(void *count, const struct store_delivery *delivery)
{
    (void)delivery;
    ++*(int64_t *)count;
    return true;
}

static void deliveries_are_numbered_in_the_order_of_commits(void **state)
{
    const struct store_delivery slip = {0, 1, .mailbox = SLICE_LIT("(slips)")};
    const struct store_delivery copy = {0, 1, .mailbox = SLICE_LIT("(copies)")};
    struct store_txn *slow = store_begin(a->store);
    int64_t seen, later = 0;

    (void)state;
    assert_int_equal(put_message(a, 1, 2, "x"), X4_OK);
    for (int i = 0; i < 1500; i++) { /* more than one statement takes */
        store_deliver(slow, &letter, STORE_NO_QUOTA);
        store_attach(slow, &slip);
        store_deliver_unordered(slow, &copy);
    }
    COMMIT_OK(b, store_deliver(txn, &letter, STORE_NO_QUOTA); store_deliver_unordered(txn, &copy));
    seen = total_of(letter.mailbox).last;
    COMMIT_OK(b, store_delete_delivery(txn, seen, 1));
    store_commit(&slow, NULL, NULL);
    store_flush(a->store);
    assert_int_equal(
        store_scan_deliveries_after(b->store, letter.mailbox, seen, count_delivery, &later), X4_OK);
    assert_int_equal(later, 1500);
    assert_int_equal(total_of(slip.mailbox).last, total_of(letter.mailbox).last + 1);
    assert_int_equal(total_of(copy.mailbox).entries, 1501);
}

static void a_quota_holds_over_all_nodes(void **state)
{
    struct store_txn *first = store_begin(a->store);

    (void)state;
    assert_int_equal(put_message(a, 1, 2, "x"), X4_OK);
    store_deliver(first, &letter, (struct store_quota){2});
    store_commit(&first, NULL, NULL);
    for (int ms = 0; !total_of(letter.mailbox).entries; ms++, poll(NULL, 0, 1)) {
        assert_true(ms < PATIENCE_MS);
        store_write(a->store);
    }
    COMMIT_FAILS(b, X4_EEXIST, store_deliver(txn, &letter, (struct store_quota){2});
                 store_deliver(txn, &letter, (struct store_quota){2}));
    COMMIT_FAILS(b, X4_EEXIST, store_deliver(txn, &letter, STORE_NO_QUOTA);
                 store_deliver(txn, &letter, (struct store_quota){2}));
    COMMIT_OK(b, store_deliver(txn, &letter, (struct store_quota){2});
              store_deliver(txn, &letter, STORE_NO_QUOTA));
    COMMIT_FAILS(a, X4_EEXIST, store_deliver(txn, &letter, (struct store_quota){3}));
    assert_int_equal(total_of(letter.mailbox).entries, 3);
}

static int call(struct fixture *f, const char *queue)
{
    struct store_txn *txn = store_begin(f->store);

    store_take_call(txn, &(struct store_call){store_new_id(f->store), slice_str(queue)}, 2);
    return commit_wait(f, &txn);
}

static void calls_are_counted_over_all_nodes(void **state)
{
    (void)state;
    assert_int_equal(call(a, "/cn=1"), X4_OK);
    assert_int_equal(call(b, "/cn=1"), X4_OK);
    assert_int_equal(call(b, "/cn=1"), X4_EBUSY);
    assert_int_equal(call(a, "/cn=2"), X4_OK);
    COMMIT_OK(a, store_end_call(txn, polled_state(a).calls[0].id));
    assert_int_equal(call(b, "/cn=1"), X4_OK);
    COMMIT_OK(a, store_take_node(txn, &polled_state(a).nodes[1]));
    assert_int_equal(polled_state(a).call_count, 1);
    assert_slice(polled_state(a).calls[0].queue, "/cn=2");
}

static bool see_order(void *ctx, const struct store_request *order)
{
    see(ctx, "%.*s", SLICE_ARG(order->what));
    return !slice_present(order->answer) || see(ctx, "=%.*s", SLICE_ARG(order->answer));
}

static void assert_orders(struct fixture *f, const char *text)
{
    struct seen seen = {.count = 0};

    assert_int_equal(store_scan_requests(f->store, see_order, &seen), X4_OK);
    assert_string_equal(seen.text, text);
    assert_int_equal(polled_state(f).has_requests, *text != 0);
}

static void an_order_goes_there_and_back(void **state)
{
    const struct store_request order = {store_new_id(a->store), store_epoch(b->store),
                                        .what = SLICE_LIT("1")};

    (void)state;
    COMMIT_OK(a, store_put_request(txn, &order));
    assert_orders(a, "");
    assert_orders(b, "1");
    COMMIT_OK(b, store_answer_request(txn, order.id, SLICE_LIT("2")));
    assert_orders(a, "1=2");
    assert_orders(b, "");
    COMMIT_OK(a, store_delete_request(txn, order.id));
    COMMIT_OK(b, store_answer_request(txn, order.id, SLICE_LIT("3")));
    assert_orders(a, "");
}

static bool see_queued(void *ctx, const struct store_queued *queued)
{
    ((struct store_page *)ctx)->after = store_place_of(queued);
    return see(&told, "%lld", (long long)queued->item.id);
}

static bool see_length(void *ctx, struct slice queue, int64_t items)
{
    assert_int_equal(items, slice_eq(queue, OUT) ? 5 : 1);
    return see(ctx, "q");
}

static void a_queue_is_read_in_pages(void **state)
{
    struct store_page page = {OUT, .limit = 2};

    (void)state;
    for (int id = 1; id <= 6; id++) {
        struct store_object object = make_object(a, id, "x");
        struct store_item item = make_item(id, id);

        object.priority = id % 3;
        object.arrival_ms = id == 4 ? 1 : 2;
        if (id == 5)
            item.queue = SLICE_LIT("/cn=other");
        COMMIT_OK(a, {
            store_put_object(txn, &object);
            store_put_item(txn, &item);
        });
    }
    for (int i = 0; i < 4; i++) {
        assert_int_equal(store_scan_queue(b->store, &page, see_queued, &page), X4_OK);
        see(&told, "|");
    }
    assert_int_equal(store_scan_ids(b->store, (int64_t[]){9, 5}, 2, see_queued, &page), X4_OK);
    assert_int_equal(store_scan_lengths(b->store, see_length, &told), X4_OK);
    assert_string_equal(told.text, "23|64|1||5qq");
}

static int put_bulk(struct fixture *f, int64_t id, uint32_t seq)
{
    static const uint8_t chunk[LIMIT_CHUNK];
    struct store_txn *txn = store_begin_bulk(f->store);

    store_put_chunk(txn, id, seq, slice_make(chunk, sizeof(chunk)));
    return commit_wait(f, &txn);
}

static void bulk_is_fenced_but_no_sign_of_life(void **state)
{
    const struct store_node seen = polled_state(a).nodes[1];
    const struct store_partial partial = {.object_id = 1, .chunks = 1};

    (void)state;
    assert_int_equal(put_bulk(b, 1, 0), X4_OK);
    assert_true(store_lease(b->store) == INT64_MIN);
    COMMIT_OK(a, store_take_node(txn, &seen));
    assert_int_equal(put_bulk(b, 1, 0), X4_EFENCED);
    assert_string_equal(told.text, "fenced ");
    COMMIT_FAILS(a, X4_EMISSING, store_put_partial(txn, &partial));
    assert_int_equal(put_bulk(a, 1, 0), X4_OK);
    COMMIT_OK(a, store_put_partial(txn, &partial));
}

static void no_node_runs_into_the_ids_of_the_next(void **state)
{
    (void)state;
    b->store->last_id += UINT32_MAX - 1;
    assert_int_equal(put_message(b, store_new_id(b->store), 1, "last"), X4_OK);
    assert_int_equal(put_message(b, store_new_id(b->store), 2, "foreign"), X4_EFENCED);
    assert_string_equal(told.text, "fenced ");
    assert_int_equal(count_items(a), 1);
}

#define SHARED(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int run_shared_cases(const struct shared_engine *with)
{
    const struct CMUnitTest tests[] = {
        SHARED(each_start_has_a_row),
        SHARED(a_node_that_was_taken_stores_nothing),
        SHARED(bulk_is_fenced_but_no_sign_of_life),
        SHARED(no_node_runs_into_the_ids_of_the_next),
        SHARED(a_partial_outlives_its_node),
        SHARED(a_partial_that_has_advanced_is_not_taken_as_it_was),
        SHARED(a_partial_is_taken_from_a_node_that_goes_on_writing),
        SHARED(the_lease_counts_from_the_handing_over),
        SHARED(the_lease_counts_from_the_last_poll_that_lacked_the_commit),
        SHARED(others_hear_of_what_was_committed),
        SHARED(a_queue_moves_only_as_it_was_seen),
        SHARED(only_the_first_decision_counts),
        SHARED(deliveries_are_numbered_in_the_order_of_commits),
        SHARED(a_quota_holds_over_all_nodes),
        SHARED(calls_are_counted_over_all_nodes),
        SHARED(an_order_goes_there_and_back),
        SHARED(a_queue_is_read_in_pages),
    };

    engine = with;
    return cmocka_run_group_tests_name(with->name, tests, NULL, NULL);
}
