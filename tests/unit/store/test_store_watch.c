/* SPDX-License-Identifier: Apache-2.0 */
/* The watch on mailboxes (store/mailbox_watch.h), at two nodes of a database in memory. */
#include "fixture.h"
#include "memory_store/member.h"
#include "store/deliver.h"
#include "store/mailbox_watch.h"

#define ANNA SLICE_LIT("/cn=anna")
#define BERT SLICE_LIT("/cn=bert")

struct watcher {
    struct store_watch watch;
    unsigned changes;
    struct watcher *ends; /* when it is told */
};

static struct memory_database *database;
static struct fixture a, b;
static struct watcher here, there, bystander;

static void changed(void *ctx, unsigned changes)
{
    struct watcher *w = ctx;

    w->changes |= changes;
    if (w->ends)
        store_unwatch_mailbox(&w->ends->watch);
}

static void watch(struct watcher *w, struct store *store, struct slice mailbox)
{
    *w = (struct watcher){{changed, w}};
    store_watch_mailbox(store, &w->watch, mailbox);
}

static unsigned told(struct watcher *w)
{
    unsigned changes;

    store_ask_poll(b.store);
    store_dispatch(b.store);
    changes = w->changes;
    w->changes = 0;
    return changes;
}

static int setup(void **state)
{
    (void)state;
    database = memory_database_new();
    fixture_open(&a, memory_database_engine(database), false);
    fixture_open(&b, memory_database_engine(database), false);
    (void)told(&there);
    watch(&here, a.store, ANNA);
    watch(&there, b.store, ANNA);
    watch(&bystander, b.store, BERT);
    return put_message(&a, 1, 2, "text");
}

static int teardown(void **state)
{
    (void)state;
    fixture_close(&a);
    fixture_close(&b);
    store_unwatch_mailbox(&there.watch);
    memory_database_free(&database);
    return 0;
}

static void assert_both_told(unsigned changes)
{
    assert_int_equal(told(&here), changes);
    assert_int_equal(told(&there), changes);
}

static void what_is_committed_is_told_at_all_nodes(void **state)
{
    const struct store_delivery delivery = {.object_id = 1, .mailbox = ANNA};

    (void)state;
    COMMIT_OK(&a, store_deliver(txn, &delivery, (struct store_quota){1}));
    assert_both_told(STORE_MAILBOX_DELIVERED);
    COMMIT_FAILS(&a, X4_EEXIST, store_deliver(txn, &delivery, (struct store_quota){1}));
    assert_both_told(0);
    COMMIT_OK(&a, (store_raise_status(txn, ANNA, 1, STORE_LISTED),
                   store_announce(txn, ANNA, STORE_MAILBOX_DELETED)));
    assert_both_told(STORE_MAILBOX_STATUS | STORE_MAILBOX_DELETED);
    assert_int_equal(told(&bystander), 0);
    COMMIT_OK(&a, store_move_deliveries(txn, ANNA, BERT));
    assert_both_told(STORE_MAILBOX_ANY);
    assert_int_equal(told(&bystander), STORE_MAILBOX_ANY);
}

static void a_change_of_very_many_mailboxes_is_told_to_all(void **state)
{
    struct store_txn *txn = store_begin(a.store);

    (void)state;
    for (int i = 0; i < 3000; i++)
        store_announce(txn, slice_str(arena_printf(&a.arena, "/cn=%d", i)), STORE_MAILBOX_DELETED);
    assert_int_equal(commit_wait(&a, &txn), X4_OK);
    assert_both_told(STORE_MAILBOX_ANY);
}

static void all_are_told_when_news_may_be_lost(void **state)
{
    (void)state;
    memory_set_faults(database, store_epoch(b.store), MEMORY_DEAF);
    memory_set_faults(database, store_epoch(b.store), 0);
    assert_int_equal(told(&there), STORE_MAILBOX_ANY);
    assert_int_equal(told(&there), 0);
    fixture_reopen(&a); /* between two polls */
    assert_int_equal(told(&there), STORE_MAILBOX_ANY);
    store_close(&a.store);
    assert_int_equal(told(&there), STORE_MAILBOX_ANY);
    assert_int_equal(told(&there), 0);
}

static void a_watcher_may_end_any_watch(void **state)
{
    static struct watcher second, third;

    (void)state;
    watch(&second, a.store, ANNA);
    watch(&third, a.store, ANNA);
    here.ends = &second;
    third.ends = &third;
    for (int round = 0; round < 2; round++) {
        COMMIT_OK(&a, store_announce(txn, ANNA, STORE_MAILBOX_DELETED));
        assert_both_told(STORE_MAILBOX_DELETED);
        assert_int_equal(told(&second), 0);
        assert_int_equal(told(&third), round ? 0 : STORE_MAILBOX_DELETED);
    }
}

#define AT_TWO_NODES(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        AT_TWO_NODES(what_is_committed_is_told_at_all_nodes),
        AT_TWO_NODES(a_change_of_very_many_mailboxes_is_told_to_all),
        AT_TWO_NODES(all_are_told_when_news_may_be_lost),
        AT_TWO_NODES(a_watcher_may_end_any_watch),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
