/* SPDX-License-Identifier: Apache-2.0 */
/* Queues and their homes, with three nodes over one store. */
#include "trio.h"

#include "base/error.h"
#include "mta/active/active.h"
#include "mta/active/cluster.h"
#include "store/state.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct parcel letter = {.octets = 100};

#define WAITS "schedule: remote-initiated, two-way-alternate: true"

static bool first_is_in_doubt(struct trio *t)
{
    return mta_queue_first(trio_queue(t, trio_home(t)), MTA_RANK_NON_URGENT)->in_doubt;
}

static void all_accept_and_the_home_sends(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    int keepers = 0;

    (void)state;
    for (int i = 0; i < NODES; i++) {
        site_send(&t->node[i], &letter);
        keepers += mta_does_upkeep(t->node[i].mta);
        assert_true(site_events(&t->node[i], EVENT_QUEUE_ADOPTED) > 0);
    }
    trio_advance(t, 0);
    assert_int_equal(keepers, 1);
    assert_int_equal(site_messages(&t->paris), NODES);
    assert_int_equal(mta_counters(t->node[0].mta)->sent, NODES);
    trio_advance(t, 100 * 1000);
    assert_int_equal(trio_events(t, EVENT_ITEMS_MISSED) + trio_events(t, EVENT_NODE_FROZEN), 0);
    trio_free(&t);
}

static void a_dead_home_is_replaced_after_its_lease(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_kill(t, 0);
    site_send(&t->node[1], &letter);
    trio_advance(t, STORE_LEASE_MS - 1);
    assert_int_equal(site_messages(&t->paris), 0);
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_int_equal(trio_events(t, EVENT_NODE_GONE), 1);
    trio_free(&t);
}

/* Mail goes both ways, and PARIS calls the first node. */
static void exchange_slowly(int64_t commit_ms, unsigned slow_nodes)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    for (int i = 0; i < NODES; i++) {
        t->commit_ms[i] = slow_nodes >> i & 1 ? commit_ms : 0;
        site_send(&t->node[i], &letter);
    }
    site_send(&t->paris, &letter);
    trio_advance(t, 8 * commit_ms + 2000);
    assert_int_equal(site_messages(&t->paris), NODES);
    assert_int_equal(mta_counters(t->paris.mta)->sent, 1);
    memset(t->commit_ms, 0, sizeof(t->commit_ms));
    trio_advance(t, 2 * STORE_SLOW_COMMIT_MS);
    assert_int_equal(trio_events(t, EVENT_NODE_FROZEN) + trio_events(t, EVENT_NODE_GONE), 0);
    trio_kill(t, 0); /* and all is as quick as before */
    trio_advance(t, STORE_DEAD_MS + STORE_POLL_MS);
    assert_int_equal(trio_events(t, EVENT_NODE_GONE), 1);
    trio_free(&t);
}

static void slow_commits_make_mail_slow_and_end_no_node(void **state)
{
    static const int64_t commit_ms[] = {700, 2000, STORE_SLOW_COMMIT_MS};

    (void)state;
    for (size_t i = 0; i < sizeof(commit_ms) / sizeof(commit_ms[0]); i++) {
        exchange_slowly(commit_ms[i], 07);
        exchange_slowly(commit_ms[i], 01);
        exchange_slowly(commit_ms[i], 06);
    }
}

static void a_dead_home_is_replaced_while_commits_are_slow(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    for (int i = 0; i < NODES; i++)
        t->commit_ms[i] = STORE_SLOW_COMMIT_MS;
    trio_advance(t, 2 * STORE_SLOW_COMMIT_MS);
    trio_kill(t, 0);
    trio_advance(t, 10 * STORE_SLOW_COMMIT_MS);
    assert_int_equal(trio_events(t, EVENT_NODE_GONE), 1);
    assert_true(trio_home(t) > 0);
    trio_free(&t);
}

static void a_node_that_starts_during_slow_commits_does_not_freeze(void **state)
{
    const struct pair_options options = {.a_connector = "", .a_stack = "freebind: true"};
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_kill(t, 2);
    trio_advance(t, 2 * STORE_DEAD_MS);
    for (int i = 0; i < NODES; i++)
        t->commit_ms[i] = STORE_SLOW_COMMIT_MS;
    site_join(&t->node[2], "10.0.1.4", sim_host(t->net, "10.0.1.4"), memory_database_engine(t->db),
              &options);
    trio_advance(t, 4 * STORE_SLOW_COMMIT_MS);
    assert_int_equal(trio_events(t, EVENT_NODE_FROZEN), 0);
    assert_int_equal(trio_events(t, EVENT_NODE_GONE), 1);
    trio_free(&t);
}

static void a_commit_that_does_not_end_freezes_the_node(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    t->commit_ms[0] = 60 * 1000;
    trio_advance(t, 2000);
    assert_false(mta_has_lease(t->node[0].mta));
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    trio_advance(t, 20 * 1000);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_FROZEN);
    trio_free(&t);
}

static void a_node_stays_ready_until_all_can_have_had_their_turn(void **state)
{
    enum { MORE = 5 };
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    struct store *starting[MORE];
    char name[16], text[256];

    (void)state;
    for (int i = 0; i < MORE; i++) {
        const struct store_params params = {.engine = memory_database_engine(t->db), .owner = name};

        snprintf(name, sizeof(name), "more%d", i);
        assert_int_equal(store_open(&params, &starting[i], text, sizeof(text)), X4_OK);
    }
    t->commit_ms[0] = 60 * 1000;
    trio_advance(t, (NODES + MORE) * STORE_SLOW_COMMIT_MS);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    trio_advance(t, 2 * STORE_SLOW_COMMIT_MS);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_FROZEN);
    for (int i = 0; i < MORE; i++)
        store_close(&starting[i]);
    trio_free(&t);
}

static void a_long_queue_moves_whole_and_nothing_unoffered_comes_into_doubt(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));

    (void)state;
    for (int i = 0; i < 1100; i++)
        site_send(&t->node[i % NODES], &letter);
    trio_advance(t, 1500);
    assert_int_equal(mta_queue_length(trio_queue(t, 2)), 1100);
    trio_give(t, 1);
    trio_advance(t, 200);
    assert_int_equal(site_queued(&t->node[0]), 0);
    assert_int_equal(site_queued(&t->node[1]), 1100);
    assert_false(first_is_in_doubt(t));
    trio_kill(t, 1);
    trio_advance(t, 2200);
    assert_int_equal(site_queued(&t->node[0]) + site_queued(&t->node[2]), 1100);
    assert_false(first_is_in_doubt(t));
    trio_give(t, 2 - trio_home(t));
    trio_advance(t, 200);
    assert_false(first_is_in_doubt(t));
    trio_free(&t);
}

static void a_node_dies_between_commit_and_notification(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_fault(t, 1, MEMORY_CUT_AFTER);
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    trio_kill(t, 1);
    assert_int_equal(site_messages(&t->paris), 0);
    trio_advance(t, 2200);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void the_home_does_not_hear(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_fault(t, 0, MEMORY_DEAF);
    site_send(&t->node[1], &letter);
    trio_advance(t, 500);
    assert_int_equal(site_messages(&t->paris), 0);
    trio_fault(t, 0, 0);
    trio_advance(t, 400);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void the_audit_finds_what_no_notification_has_told(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_fault(t, 0, MEMORY_LATE_NOTIFICATIONS);
    site_send(&t->node[1], &letter);
    trio_advance(t, 100 * 1000);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_int_equal(site_events(&t->node[0], EVENT_ITEMS_MISSED), 1);
    trio_free(&t);
}

static void an_old_poll_does_not_bring_a_queue_back(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    trio_fault(t, 0, MEMORY_LATE_POLLS);
    trio_fault(t, 1, MEMORY_LATE_NOTIFICATIONS);
    trio_advance(t, 200);
    trio_give(t, 1);
    trio_advance(t, 200);
    trio_fault(t, 0, 0);
    trio_advance(t, 200);
    assert_int_equal(site_queued(&t->node[0]), 0);
    assert_int_equal(site_queued(&t->node[1]), 1);
    trio_free(&t);
}

static void a_queue_leaves_after_its_transfers_and_associations(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    sim_distance(t->net, 5);
    for (int i = 0; i < 20; i++)
        site_send(&t->node[0], &letter);
    trio_advance(t, 70);
    assert_in_range(site_messages(&t->paris), 1, 19);
    trio_give(t, 1);
    for (int i = 0; i < 1000; i++) {
        trio_advance(t, 1);
        assert_false(site_associations(&t->node[0]) && site_associations(&t->node[1]));
    }
    assert_int_equal(trio_home(t), 1);
    assert_int_equal(site_messages(&t->paris), 20);
    assert_int_equal(site_events(&t->paris, EVENT_DUPLICATE_DROPPED), 0);
    trio_free(&t);
}

static void a_queue_follows_its_address(void **state)
{
    struct trio *t = trio_of("local-address: " VIRTUAL, CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    sim_host_move(t->node[0].io, t->node[2].io, VIRTUAL);
    trio_advance(t, 1000);
    assert_int_equal(trio_home(t), 2);
    trio_kill(t, 2);
    site_send(&t->node[1], &letter);
    trio_advance(t, 5000);
    sim_host_move(t->node[2].io, t->node[1].io, VIRTUAL);
    trio_advance(t, 600);
    assert_int_equal(site_messages(&t->paris), 2);
    assert_int_equal(trio_events(t, EVENT_OPEN_FAILED), 0);
    trio_free(&t);
}

static void an_address_that_stays_away_is_a_failure(void **state)
{
    struct trio *t = trio_of("open-interval: 600, local-address: " VIRTUAL, CALLS(VIRTUAL));

    (void)state;
    trio_kill(t, 0);
    site_send(&t->node[1], &letter);
    trio_advance(t, 20 * 1000);
    assert_int_equal(trio_events(t, EVENT_OPEN_FAILED), 1);
    assert_true(trio_queue(t, 1)->open_retry && trio_queue(t, 2)->open_retry);
    sim_host_move(t->node[0].io, t->node[trio_home(t) == 1 ? 1 : 2].io, VIRTUAL);
    trio_advance(t, 400);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void a_peer_collects_at_any_node(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS("10.0.1.3") ", two-way-alternate: true");

    (void)state;
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    trio_fault(t, 0, MEMORY_LATE_NOTIFICATIONS);
    assert_int_equal(connectors_collect(t->paris.connectors, t->paris.connector), X4_OK);
    trio_advance(t, 500);
    trio_fault(t, 0, 0);
    trio_advance(t, 200);
    assert_int_equal(trio_home(t), 2);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void a_call_at_another_node_ends_the_wait_of_the_home(void **state)
{
    struct trio *t = trio_of("", CALLS("10.0.1.3"));

    (void)state;
    sim_host_refuse(t->paris.io, true);
    site_send(&t->node[0], &letter);
    trio_advance(t, 1000);
    sim_host_refuse(t->paris.io, false);
    site_send(&t->paris, &letter);
    trio_advance(t, 200);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_true(trio_queue(t, 0)->profile.elsewhere);
    trio_free(&t);
}

static void what_the_peer_has_shown_outlasts_its_home(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_queue(t, 0)->profile = (struct mta_peer_profile){.reads = MTA_READS_EXPLICIT};
    trio_advance(t, 2000);
    trio_kill(t, 0);
    trio_advance(t, STORE_LEASE_MS + 1000);
    assert_int_equal(trio_queue(t, 1)->profile.reads, MTA_READS_EXPLICIT);
    trio_free(&t);
}

static void a_removed_connector_returns_its_mail_and_loses_its_row(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    for (int i = 0; i < NODES; i++)
        site_change(&t->node[i], "null");
    trio_advance(t, 70 * 1000);
    assert_int_equal(site_reports(&t->node[2]), 1);
    assert_int_equal(trio_home(t), -1);
    trio_free(&t);
}

static void a_home_with_an_old_directory_returns_nothing(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));
    struct store_txn *txn = store_begin(t->node[1].store);

    (void)state;
    store_expect(txn, 0);
    store_commit(&txn, NULL, NULL);
    site_change(&t->node[0], "null");
    site_send(&t->node[1], &letter);
    trio_advance(t, 6000);
    assert_int_equal(site_reports(&t->node[2]), 0);
    mta_node_set_directory(t->node[0].mta, 1);
    trio_advance(t, 6000);
    assert_int_equal(site_reports(&t->node[2]), 1);
    trio_free(&t);
}

static void assert_replaced_with(unsigned fault)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    trio_fault(t, 0, fault);
    site_send(&t->node[1], &letter);
    trio_advance(t, MTA_READ_OUTAGE_MS - 1000);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    trio_advance(t, 3500);
    assert_int_equal(site_events(&t->node[0], EVENT_NODE_FROZEN), 1);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void a_home_that_can_commit_but_not_read_is_replaced(void **state)
{
    (void)state;
    assert_replaced_with(MEMORY_DEAF);
    assert_replaced_with(MEMORY_NO_READS);
}

static void a_queue_that_cannot_be_read_is_told_and_holds_up_no_other(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    memory_database_damage(t->db, "(deferred)");
    trio_kill(t, 0);
    trio_kill(t, 2);
    site_send(&t->node[1], &letter);
    trio_advance(t, 20 * 1000);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_int_equal(trio_events(t, EVENT_QUEUE_UNREADABLE), 1);
    memory_database_damage(t->db, NULL);
    trio_advance(t, 5000);
    assert_false(t->node[1].mta->deferred->ownership.reading);
    trio_free(&t);
}

static struct trio *with_first_of_pages(unsigned pages)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));

    for (unsigned i = 0; i < pages; i++)
        site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    t->node[1].mta->cluster->page = 1;
    trio_give(t, 1);
    while (site_queued(&t->node[1]) == 0)
        assert_true(trio_step(t));
    return t;
}

/* Its rows are on their way to the event loop. */
static void run_fetch(struct trio *t, int node)
{
    mta_items_read(t->node[node].mta);
    store_run_fetches(t->node[node].store);
}

static void a_queue_is_read_to_its_end_however_often_notifications_are_lost(void **state)
{
    struct trio *t = with_first_of_pages(20);

    (void)state;
    for (int i = 0; i < 100; i++) {
        if (i % 5 == 0)
            mta_items_read_again(t->node[1].mta);
        run_fetch(t, 1);
        store_complete(t->node[1].store);
    }
    assert_int_equal(site_queued(&t->node[1]), 20);
    trio_free(&t);
}

/* Items that came after the end of the reading would not count as perhaps sent by the last home. */
static void a_queue_that_loses_its_connector_during_a_fetch_is_read_whole(void **state)
{
    struct trio *t = with_first_of_pages(2);
    struct mta_queue *q = trio_queue(t, 1);

    (void)state;
    t->node[1].mta->cluster->page = 10;
    run_fetch(t, 1);
    site_change(&t->node[1], "null");
    store_complete(t->node[1].store);
    assert_false(mta_queue_is_loaded(q));
    run_fetch(t, 1);
    store_complete(t->node[1].store);
    assert_true(mta_queue_is_loaded(q));
    assert_int_equal(q->count, 2);
    trio_free(&t);
}

/* The node reads the connector's queue again, and the rows are held back. */
static struct store_fetch *hold_page(struct trio *t, int node)
{
    struct store_fetch *fetch;

    mta_items_read_queue(t->node[node].mta, trio_queue(t, node));
    run_fetch(t, node);
    fetch = LIST_ITEM(t->node[node].store->fetcher.ended.prev, struct store_fetch, link);
    list_remove(&fetch->link);
    return fetch;
}

static void release_page(struct trio *t, int node, struct store_fetch *fetch)
{
    list_push_back(&t->node[node].store->fetcher.ended, &fetch->link);
    store_complete(t->node[node].store);
}

static struct trio *with_a_letter_that_waits(void)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));

    site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    return t;
}

static void an_item_that_was_sent_during_a_fetch_stays_gone(void **state)
{
    struct trio *t = with_a_letter_that_waits();
    struct store_fetch *page = hold_page(t, 0);

    (void)state;
    site_change(&t->node[0], "{\"schedule\": \"always\"}");
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->paris), 1);
    release_page(t, 0, page);
    assert_int_equal(site_queued(&t->node[0]), 0);
    trio_advance(t, 1000);
    assert_int_equal(mta_counters(t->node[0].mta)->sent, 1);
    trio_free(&t);
}

static void an_item_that_another_home_sent_during_a_fetch_stays_gone(void **state)
{
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));
    struct store_fetch *page;

    (void)state;
    trio_fault(t, 0, MEMORY_LATE_NOTIFICATIONS); /* so the item is never in its memory */
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    page = hold_page(t, 0);
    site_change(&t->node[1], "{\"schedule\": \"always\"}");
    trio_give(t, 1);
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_give(t, 0);
    trio_advance(t, 1000);
    assert_true(mta_is_home(trio_queue(t, 0)));
    release_page(t, 0, page);
    assert_int_equal(site_queued(&t->node[0]), 0);
    trio_advance(t, 0);
    assert_true(mta_queue_is_loaded(trio_queue(t, 0)));
    trio_free(&t);
}

static void assert_found_after_fetch(unsigned fault)
{
    struct trio *t = with_a_letter_that_waits();
    struct store_fetch *page = hold_page(t, 0);

    trio_fault(t, 0, fault);
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    trio_fault(t, 0, 0);
    trio_advance(t, 0);
    release_page(t, 0, page);
    trio_advance(t, STORE_POLL_MS);
    assert_int_equal(site_queued(&t->node[0]), 2);
    trio_free(&t);
}

static void notifications_that_come_or_are_lost_during_a_fetch_count(void **state)
{
    (void)state;
    assert_found_after_fetch(0);
    assert_found_after_fetch(MEMORY_DEAF);
}

static void under_load_many_items_share_a_fetch(void **state)
{
    enum { LETTERS = 200 };
    struct trio *t = trio_of(WAITS, CALLS(VIRTUAL));
    unsigned fetches = 0;

    (void)state;
    for (int i = 0; i < LETTERS; i++) {
        const size_t before = site_queued(&t->node[0]);

        site_send(&t->node[1], &letter);
        trio_advance(t, 1);
        fetches += site_queued(&t->node[0]) > before;
    }
    assert_in_range(fetches, 1, LETTERS / 5);
    trio_advance(t, 20);
    site_send(&t->node[1], &letter);
    trio_advance(t, 0);
    assert_int_equal(site_queued(&t->node[0]), LETTERS + 1);
    trio_free(&t);
}

static struct sim_net *slow_net;

static void take_a_while(struct io *io)
{
    (void)io;
    sim_set_time(slow_net, sim_time(slow_net) + 20);
}

static void a_page_that_takes_long_is_cut_short(void **state)
{
    struct trio *t = with_first_of_pages(20);
    const struct io_ops *usual = t->node[1].io->ops;
    struct io_ops slow = *usual;

    (void)state;
    slow_net = t->net;
    slow.update_now = take_a_while;
    t->node[1].mta->cluster->page = 1000;
    run_fetch(t, 1);
    t->node[1].io->ops = &slow;
    store_complete(t->node[1].store);
    t->node[1].io->ops = usual;
    assert_in_range(site_queued(&t->node[1]), 2, 10);
    trio_advance(t, 0);
    assert_int_equal(site_queued(&t->node[1]), 20);
    trio_free(&t);
}

static int listen_in_vain(struct io *io, const struct io_listen_params *params,
                          struct io_listener **out, char *text, size_t size)
{
    (void)io, (void)params, (void)out, (void)size;
    *text = '\0';
    return X4_ELIMIT;
}

static void a_node_without_descriptors_keeps_its_addresses(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    struct io_ops exhausted = *t->node[0].io->ops;

    (void)state;
    site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    exhausted.listen = listen_in_vain;
    t->node[0].io->ops = &exhausted;
    trio_advance(t, 1000);
    assert_int_equal(site_associations(&t->node[0]), 1);
    assert_int_equal(trio_home(t), 0);
    trio_free(&t);
}

static int64_t free_space = INT64_MAX;

int64_t __wrap_store_free_space(struct store *store);
int64_t __wrap_store_free_space(struct store *store)
{
    (void)store;
    return free_space;
}

static void lack_of_space_is_heeded_at_the_next_poll(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    for (int round = 1; round <= 2; round++) { /* one might meet housekeeping */
        free_space = 0;
        trio_advance(t, STORE_POLL_MS);
        free_space = INT64_MAX;
        assert_int_equal(trio_events(t, EVENT_DISK_FULL), round * NODES);
        trio_advance(t, MTA_HOUSEKEEPING_MS);
    }
    trio_free(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_accept_and_the_home_sends),
        cmocka_unit_test(a_dead_home_is_replaced_after_its_lease),
        cmocka_unit_test(slow_commits_make_mail_slow_and_end_no_node),
        cmocka_unit_test(a_dead_home_is_replaced_while_commits_are_slow),
        cmocka_unit_test(a_node_that_starts_during_slow_commits_does_not_freeze),
        cmocka_unit_test(a_commit_that_does_not_end_freezes_the_node),
        cmocka_unit_test(a_node_stays_ready_until_all_can_have_had_their_turn),
        cmocka_unit_test(a_long_queue_moves_whole_and_nothing_unoffered_comes_into_doubt),
        cmocka_unit_test(a_node_dies_between_commit_and_notification),
        cmocka_unit_test(the_home_does_not_hear),
        cmocka_unit_test(the_audit_finds_what_no_notification_has_told),
        cmocka_unit_test(an_old_poll_does_not_bring_a_queue_back),
        cmocka_unit_test(a_queue_leaves_after_its_transfers_and_associations),
        cmocka_unit_test(a_queue_follows_its_address),
        cmocka_unit_test(an_address_that_stays_away_is_a_failure),
        cmocka_unit_test(a_peer_collects_at_any_node),
        cmocka_unit_test(a_call_at_another_node_ends_the_wait_of_the_home),
        cmocka_unit_test(what_the_peer_has_shown_outlasts_its_home),
        cmocka_unit_test(a_removed_connector_returns_its_mail_and_loses_its_row),
        cmocka_unit_test(a_home_with_an_old_directory_returns_nothing),
        cmocka_unit_test(a_home_that_can_commit_but_not_read_is_replaced),
        cmocka_unit_test(a_queue_that_cannot_be_read_is_told_and_holds_up_no_other),
        cmocka_unit_test(a_queue_is_read_to_its_end_however_often_notifications_are_lost),
        cmocka_unit_test(a_queue_that_loses_its_connector_during_a_fetch_is_read_whole),
        cmocka_unit_test(an_item_that_was_sent_during_a_fetch_stays_gone),
        cmocka_unit_test(an_item_that_another_home_sent_during_a_fetch_stays_gone),
        cmocka_unit_test(notifications_that_come_or_are_lost_during_a_fetch_count),
        cmocka_unit_test(under_load_many_items_share_a_fetch),
        cmocka_unit_test(a_page_that_takes_long_is_cut_short),
        cmocka_unit_test(a_node_without_descriptors_keeps_its_addresses),
        cmocka_unit_test(lack_of_space_is_heeded_at_the_next_poll),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
