/* SPDX-License-Identifier: Apache-2.0 */
/* What peers see of three nodes over one store: limits, outages, draining. */
#include "../mta/cached.h"
#include "trio.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "conf/directory/edit/edit.h"
#include "connector/x400/x400.h"
#include "mta/accept/inbound.h"
#include "mta/accept/reception.h"
#include "mta/send/outbound.h"
#include "mta/spool/row_cache.h"
#include "store/bulk.h"
#include "store/fetch.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct parcel letter = {.octets = 100};
static const struct parcel book = {.octets = 3 * 1024 * 1024};

static void set_all(struct trio *t, unsigned faults)
{
    for (int i = 0; i < NODES; i++)
        trio_fault(t, i, faults);
}

static void run_for_octets(struct trio *t, uint64_t octets)
{
    const uint64_t goal = sim_octets(t->net) + octets;

    while (sim_octets(t->net) < goal)
        assert_true(trio_step(t));
}

static void call(struct trio *t, const char *hosts)
{
    site_change(&t->paris, hosts);
    assert_int_equal(connectors_open(t->paris.connectors, t->paris.connector), X4_OK);
    trio_advance(t, 1000);
}

static void count_success(void *count, int result)
{
    *(int *)count += result == X4_OK;
}

static bool note_item(void *id, const struct store_queued *row)
{
    *(int64_t *)id = row->item.id;
    return false;
}

/* Gives a node the APDU that PARIS would send next. */
static void receive(struct trio *t, int node, int *secured)
{
    const struct mta_peer peer = {.own = mta_identity(t->paris.mta)};
    struct mta_in *in = mta_in_new(t->node[node].mta,
                                   &(struct mta_in_source){.connector = t->node[node].connector});
    struct mta_item *item;
    struct mta_out *out;
    uint8_t octets[4096];
    int64_t id = 0;
    size_t got;

    store_scan_items(t->paris.store, note_item, &id);
    item = mta_find_item(t->paris.mta, cached(t->paris.mta, id));
    mta_queue_move(item, MTA_PLACE_TAKEN);
    assert_int_equal(mta_out_open(t->paris.mta, item, &peer, &out), MTA_OUT_READY);
    for (uint64_t at = 0; at < mta_out_len(out); at += got) {
        int error;

        while ((error = mta_out_read(out, at, octets, sizeof(octets), &got)) == X4_EAGAIN)
            assert_true(store_dispatch(t->paris.store));
        assert_int_equal(error, X4_OK);
        mta_in_put(in, slice_make(octets, got));
    }
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "-"});
    mta_in_end(&in, count_success, secured);
}

static void the_limit_holds_for_all_nodes_together(void **state)
{
    struct trio *t = trio_of("max-associations: 1, urgent-associations: 1", CALLS(VIRTUAL));

    (void)state;
    call(t, "{\"remote-hosts\": [\"10.0.1.1\"]}");
    call(t, "{\"remote-hosts\": [\"10.0.1.1\"]}");
    call(t, "{\"remote-hosts\": [\"10.0.1.3\"]}");
    assert_int_equal(site_associations(&t->paris), 2);
    assert_int_equal(site_events(&t->node[2], EVENT_ASSOCIATION_LIMIT), 1);
    trio_advance(t, 3000); /* then an idle one makes room */
    call(t, "{}");
    assert_int_equal(site_associations(&t->node[0]), 1);
    assert_int_equal(site_associations(&t->node[2]), 1);
    trio_free(&t);
}

static void the_calls_of_a_dead_node_make_nobody_busy(void **state)
{
    struct trio *t = trio_of("max-associations: 1, urgent-associations: 0", CALLS("10.0.1.2"));

    (void)state;
    call(t, "{}");
    trio_kill(t, 1);
    call(t, "{\"remote-hosts\": [\"10.0.1.3\"]}");
    trio_advance(t, 1200);
    assert_int_equal(site_events(&t->node[2], EVENT_ASSOCIATION_OPENED), 1);
    trio_free(&t);
}

static void two_nodes_get_the_same_copy_at_once(void **state)
{
    struct trio *t =
        trio_of("", CALLS(VIRTUAL) ", schedule: remote-initiated, two-way-alternate: true");
    int secured = 0;

    (void)state;
    site_send(&t->paris, &(struct parcel){.octets = 100 * 1000});
    trio_advance(t, 0);
    receive(t, 1, &secured);
    receive(t, 2, &secured);
    trio_advance(t, 0);
    assert_int_equal(secured, 2);
    assert_int_equal(site_messages(&t->node[0]), 1);
    assert_int_equal(trio_events(t, EVENT_MESSAGE_RECEIVED), 1); /* the one that is stored */
    assert_int_equal(trio_events(t, EVENT_DUPLICATE_DROPPED), 1);
    trio_free(&t);
}

static void transfers_outlast_a_failover_of_the_store(void **state)
{
    struct trio *t = trio_of("", CALLS("10.0.1.2"));

    (void)state;
    site_send(&t->paris, &letter);
    site_send(&t->node[0], &book);
    run_for_octets(t, 500 * 1000);
    assert_int_equal(site_messages(&t->node[0]), 1);
    set_all(t, MEMORY_OFFLINE);
    site_send(&t->paris, &letter);
    trio_advance(t, 30 * 1000);
    assert_int_equal(trio_events(t, EVENT_NODE_FROZEN), NODES);
    assert_int_equal(site_queued(&t->paris), 1);
    trio_fault(t, 2, 0);
    trio_advance(t, 2500);
    set_all(t, 0);
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->node[0]), 2);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_int_equal(trio_events(t, EVENT_NODE_THAWED), NODES);
    assert_int_equal(trio_events(t, EVENT_NODE_GONE) + trio_events(t, EVENT_ASSOCIATION_ABORTED) +
                         trio_events(t, EVENT_TRANSFER_FAILED),
                     0);
    trio_free(&t);
}

static void an_item_that_cannot_be_read_is_not_delayed(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    store_dispatch(t->node[0].store);
    mta_item_forget_rows(mta_queue_first(trio_queue(t, 0), MTA_RANK_NON_URGENT));
    trio_fault(t, 0, MEMORY_OFFLINE);
    trio_advance(t, 400);
    assert_int_equal(site_messages(&t->paris), 0);
    trio_fault(t, 0, 0);
    trio_advance(t, 200);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void a_node_that_is_cut_off_is_busy_and_then_fenced(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    trio_fault(t, 0, MEMORY_OFFLINE);
    site_send(&t->paris, &letter);
    trio_advance(t, 1500);
    assert_true(site_event_says(&t->paris, EVENT_LOCAL_OPEN_REFUSED, "busy"));
    trio_advance(t, 1000);
    assert_int_equal(site_associations(&t->node[0]), 1);
    trio_fault(t, 0, 0);
    trio_advance(t, 200);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_FENCED);
    assert_int_equal(site_associations(&t->node[0]), 0);
    trio_free(&t);
}

static void note_fetch(void *ctx, int result, size_t count)
{
    (void)count;
    *(int *)ctx = result;
}

static void a_node_that_wakes_misses_an_item_without_alarm(void **state)
{
    struct trio *t = trio_of("schedule: remote-initiated, two-way-alternate: true", CALLS(VIRTUAL));
    struct store_txn *txn = store_begin(t->node[1].store);
    const struct mta_item *item;
    int result = 1;

    (void)state;
    site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    item = mta_queue_first(trio_queue(t, 0), MTA_RANK_NON_URGENT);
    sim_set_time(t->net, sim_time(t->net) + STORE_DEAD_MS);
    store_delete_item(txn, item->id, item->object_id);
    store_commit(&txn, NULL, NULL);
    store_flush(t->node[1].store);
    mta_request_items(t->node[0].mta,
                      &(struct mta_items_wanted){&item->id, 1, .done = note_fetch, .ctx = &result},
                      NULL);
    store_run_fetches(t->node[0].store);
    while (store_complete(t->node[0].store))
        ;
    assert_int_equal(result, X4_EAGAIN);
    assert_int_equal(mta_delete(t->node[0].mta, item->id, (struct mta_done){.fn = NULL}), X4_EBUSY);
    trio_free(&t);
}

static void no_last_octet_without_a_lease(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &book);
    run_for_octets(t, 500 * 1000);
    sim_set_time(t->net, sim_time(t->net) + STORE_LEASE_MS);
    /* LONDON reads, but its commits do not end */
    do {
        store_run_fetches(t->node[0].store);
    } while (store_complete(t->node[0].store) || store_dispatch(t->paris.store) ||
             sim_step(t->net));
    assert_true(sim_octets(t->net) > book.octets - LIMIT_CHUNK);
    assert_int_equal(site_messages(&t->paris), 0);
    trio_advance(t, 200);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void a_reception_is_resumed_where_the_address_goes(void **state)
{
    struct trio *t = trio_of("local-address: " VIRTUAL, CALLS(VIRTUAL) ", open-interval: 3");

    (void)state;
    site_send(&t->paris, &book);
    run_for_octets(t, 2500 * 1000);
    trio_kill(t, 0);
    trio_advance(t, 2200);
    sim_host_move(t->node[0].io, t->node[2].io, VIRTUAL);
    trio_advance(t, 10 * 1000);
    assert_int_equal(site_events(&t->node[2], EVENT_RECEPTION_RESUMED), 1);
    assert_int_equal(site_messages(&t->node[1]), 1);
    trio_free(&t);
}

static void long_contents_hold_up_neither_mail_nor_heartbeats(void **state)
{
    static const uint8_t octets[256 * 1024];
    const struct mta_in_source source = {.connector = "long"};
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    struct mta_in *in = mta_in_new(t->node[0].mta, &source);

    (void)state;
    trio_fault(t, 0, MEMORY_SLOW_BULK);
    for (int i = 0; !mta_in_congested(in); i++) {
        assert_in_range(i, 0, 20);
        mta_in_content(in, slice_make(octets, sizeof(octets)));
    }
    site_send(&t->paris, &(struct parcel){.octets = 60 * 1000});
    site_send(&t->paris, &book);
    trio_advance(t, 5000);
    assert_int_equal(site_messages(&t->node[1]), 1);
    assert_true(mta_has_lease(t->node[0].mta));
    mta_in_drop(&in);
    trio_fault(t, 0, 0);
    trio_advance(t, 5000);
    assert_int_equal(site_messages(&t->node[1]), 2);
    trio_free(&t);
}

static bool count_partial(void *count, const struct store_partial *partial)
{
    (void)partial;
    ++*(int *)count;
    return true;
}

static int partials(struct trio *t)
{
    int count = 0;

    store_scan_partials(t->node[1].store, count_partial, &count);
    return count;
}

/* Only PARIS notices that the line breaks. */
static void move_address(struct trio *t, int from, int to)
{
    sim_break(t->paris.io, t->node[from].io, true);
    sim_host_move(t->node[from].io, t->node[to].io, VIRTUAL);
}

static void run_until(struct trio *t, const struct site *site, int event)
{
    while (!site_events(site, event)) {
        if (!trio_step(t))
            sim_set_time(t->net, sim_next(t->net));
        assert_int_equal(site_queued(&t->paris), 1);
    }
}

static void a_node_drains_and_resumes(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    site_send(&t->paris, &letter);
    trio_advance(t, 0);
    mta_node_drain(t->node[0].mta, true);
    assert_false(mta_node_ops(t->node[0].mta)->has_handed_over(t->node[0].mta));
    trio_advance(t, 500);
    assert_true(mta_node_ops(t->node[0].mta)->has_handed_over(t->node[0].mta));
    assert_int_equal(site_associations(&t->node[0]), 0);
    call(t, "{}");
    assert_true(site_event_says(&t->node[0], EVENT_NODE_BUSY, "draining"));
    mta_node_drain(t->node[0].mta, false);
    call(t, "{}");
    assert_int_equal(site_associations(&t->node[0]), 1);
    trio_free(&t);
}

static void a_single_node_drains_too(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    trio_advance(t, 0);
    mta_node_drain(t->paris.mta, true);
    site_send(&t->paris, &letter);
    trio_advance(t, 500);
    assert_int_equal(site_associations(&t->paris), 0);
    assert_int_equal(site_queued(&t->paris), 1);
    mta_node_drain(t->paris.mta, false);
    trio_advance(t, 0);
    assert_int_equal(site_queued(&t->paris), 0);
    trio_free(&t);
}

static void a_wrong_clock_expires_nothing(void **state)
{
    struct trio *t = trio_of("schedule: remote-initiated, two-way-alternate: true", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    sim_host_clock(t->node[0].io, -1000);
    trio_advance(t, 4900); /* housekeeping is next */
    assert_int_equal(site_events(&t->node[0], EVENT_CLOCKS_APART), 1);
    assert_int_equal(trio_home(t), 0);
    sim_host_clock(t->node[0].io, INT64_C(400) * 24 * 3600 * 1000);
    trio_advance(t, 10 * 1000);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_WRONG_CLOCK);
    assert_int_equal(site_queued(&t->node[1]) + site_queued(&t->node[2]), 1);
    sim_host_clock(t->node[0].io, 0);
    trio_advance(t, 400);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    trio_free(&t);
}

static void set_clocks(struct trio *t, const int64_t ahead_ms[NODES])
{
    for (int i = 0; i < NODES; i++)
        sim_host_clock(t->node[i].io, ahead_ms[i]);
    trio_advance(t, 5000);
}

/* The database keeps the true time, so nodes that are ahead see a database that is behind. */
static void only_a_node_that_disagrees_with_the_others_stops(void **state)
{
    const int64_t year = INT64_C(365) * 24 * 3600 * 1000;
    struct trio *t = trio_of("schedule: remote-initiated, two-way-alternate: true", CALLS(VIRTUAL));

    (void)state;
    site_send(&t->node[0], &letter);
    set_clocks(t, (int64_t[]){-6000, -7000, -6000});
    set_clocks(t, (int64_t[]){year, year, year});
    set_clocks(t, (int64_t[]){0, 0, 0});
    assert_int_equal(trio_events(t, EVENT_CLOCK_WRONG), 0);
    assert_int_equal(site_queued(&t->node[0]), 1);

    set_clocks(t, (int64_t[]){0, 60000, 60000});
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_WRONG_CLOCK);
    assert_int_equal(trio_events(t, EVENT_CLOCK_WRONG), 1);

    set_clocks(t, (int64_t[]){-20000, 60000, 30000}); /* The database breaks the tie. */
    trio_advance(t, 5000);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    assert_int_equal(mta_node_state(t->node[1].mta), MTA_NODE_WRONG_CLOCK);
    assert_int_equal(mta_node_state(t->node[2].mta), MTA_NODE_WRONG_CLOCK);

    set_clocks(t, (int64_t[]){-year, -year, -year});
    for (int i = 0; i < NODES; i++)
        assert_int_equal(mta_node_state(t->node[i].mta), MTA_NODE_READY);
    trio_free(&t);
}

/* The node with the right time is outvoted, and serves the queue after the correction. */
static void mail_that_slow_nodes_accepted_does_not_expire_on_another(void **state)
{
    const int64_t year = INT64_C(365) * 24 * 3600 * 1000;
    struct trio *t = trio_of("schedule: remote-initiated, two-way-alternate: true", CALLS(VIRTUAL));

    (void)state;
    set_clocks(t, (int64_t[]){0, -year, -year});
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_WRONG_CLOCK);
    site_send(&t->node[1], &letter);
    set_clocks(t, (int64_t[]){0, 0, 0});
    trio_give(t, 0);
    trio_advance(t, 65 * 60 * 1000);
    assert_int_equal(trio_home(t), 0);
    assert_int_equal(site_queued(&t->node[0]), 1);
    trio_free(&t);
}

static void assert_true_time(struct trio *t, int node)
{
    assert_int_equal(mta_wall(t->node[node].mta), mta_wall(t->paris.mta));
}

/* The messages are submitted before the node has noticed its error, and afterwards. */
static void a_node_with_a_wrong_clock_uses_the_cluster_time(void **state)
{
    const int64_t errors_ms[] = {-365 * (int64_t)DAY_MS, -HOUR_MS, 365 * (int64_t)DAY_MS};

    (void)state;
    for (size_t i = 0; i < sizeof(errors_ms) / sizeof(*errors_ms); i++) {
        struct trio *t =
            trio_of("schedule: remote-initiated, two-way-alternate: true", CALLS(VIRTUAL));

        sim_host_clock(t->node[1].io, errors_ms[i]);
        for (size_t sent = 1; sent <= 2; sent++) {
            assert_true_time(t, 1);
            site_send(&t->node[1], &letter);
            trio_advance(t, 11 * SECOND_MS);
            assert_int_equal(mta_node_state(t->node[1].mta), MTA_NODE_WRONG_CLOCK);
            assert_int_equal(site_queued(&t->node[trio_home(t)]), sent);
        }
        assert_int_equal(trio_events(t, EVENT_CLOCK_JUMPED), 0);
        trio_free(&t);
    }
}

static void the_last_node_works_but_cannot_change_the_time(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    trio_kill(t, 1);
    trio_kill(t, 2);
    sim_host_clock(t->node[0].io, -365 * (int64_t)DAY_MS);
    trio_advance(t, 10 * SECOND_MS);
    assert_true_time(t, 0);
    assert_false(mta_is_halted(t->node[0].mta));
    site_send(&t->node[0], &letter);
    trio_advance(t, SECOND_MS);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void the_last_node_can_correct_the_time(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    set_clocks(t, (int64_t[]){DAY_MS, DAY_MS, DAY_MS});
    trio_kill(t, 1);
    trio_kill(t, 2);
    trio_advance(t, 10 * SECOND_MS);
    assert_int_equal(mta_wall(t->node[0].mta), mta_wall(t->paris.mta) + DAY_MS);
    sim_host_clock(t->node[0].io, 0);
    trio_advance(t, 3 * SECOND_MS);
    assert_true_time(t, 0);
    trio_free(&t);
}

/* The row from before the crash is still live when the node starts again. */
static void the_clock_of_a_restarted_node_counts_once(void **state)
{
    const struct pair_options options = {.a_connector = "", .a_stack = "freebind: true"};
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    struct io *io = sim_host(t->net, "10.0.1.4");

    (void)state;
    trio_kill(t, 2);
    trio_advance(t, 2 * STORE_DEAD_MS);
    sim_host_clock(t->node[1].io, DAY_MS);
    trio_advance(t, 5 * SECOND_MS);
    trio_kill(t, 1);
    sim_host_clock(io, DAY_MS);
    site_join(&t->node[1], "10.0.1.2", io, memory_database_engine(t->db), &options);
    for (int64_t ms = 0; ms < 2 * STORE_DEAD_MS; ms += 100) {
        trio_advance(t, 100);
        assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
        assert_true_time(t, 0);
        assert_true_time(t, 1);
    }
    assert_int_equal(mta_node_state(t->node[1].mta), MTA_NODE_WRONG_CLOCK);
    trio_free(&t);
}

static int64_t a_day_ahead(void *trio)
{
    return mta_wall(((struct trio *)trio)->paris.mta) + DAY_MS;
}

static void dead_nodes_do_not_confirm_the_clock_of_a_new_database_server(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    set_all(t, MEMORY_OFFLINE);
    trio_kill(t, 1);
    trio_kill(t, 2);
    trio_advance(t, 5 * SECOND_MS);
    memory_database_hook(t->db, &(struct memory_hooks){.clock_ms = a_day_ahead, .ctx = t});
    trio_fault(t, 0, 0);
    trio_advance(t, 20 * SECOND_MS);
    assert_int_equal(mta_node_state(t->node[0].mta), MTA_NODE_READY);
    assert_true_time(t, 0);
    trio_free(&t);
}

static void a_pause_holds_on_all_nodes(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    json_t *pause = json_object();
    int durable = 0;
    const struct mta_done done = {.fn = count_success, .ctx = &durable};

    (void)state;
    connectors_pause(t->node[1].connectors, t->node[1].connector, pause, done);
    json_decref(pause);
    trio_advance(t, 0);
    site_send(&t->node[0], &letter);
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->paris), 0);
    connectors_pause(t->node[2].connectors, t->node[2].connector, NULL, done);
    trio_advance(t, 0);
    assert_int_equal(durable, 2);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static void rename_connector(struct site *s)
{
    json_t *attributes = json_deep_copy(directory_find(s->directory, s->connector)->json);
    struct directory *without;
    struct conf_errors errors;

    conf_errors_init(&errors, "rename");
    assert_int_equal(directory_delete(s->directory, s->connector, &without, &errors), X4_OK);
    directory_unref(&s->directory);
    s->connector[strlen(s->connector) - 1] = '2';
    assert_int_equal(directory_put(without, s->connector, attributes, &s->directory, &errors),
                     X4_OK);
    directory_unref(&without);
    json_decref(attributes);
    site_change(s, "{}");
}

/* The home of the queue follows after another node, and the third when the pause is over. */
static void a_pause_follows_a_rename_on_all_nodes(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    json_t *pause = json_object();
    int durable = 0;
    const struct mta_done done = {.fn = count_success, .ctx = &durable};

    (void)state;
    connectors_pause(t->node[1].connectors, t->node[1].connector, pause, done);
    json_decref(pause);
    trio_advance(t, 0);
    site_send(&t->node[0], &letter);
    for (int i = 1; i >= 0; i--) {
        rename_connector(&t->node[i]);
        trio_advance(t, 5000);
        assert_int_equal(site_messages(&t->paris), 0);
    }
    connectors_pause(t->node[1].connectors, t->node[1].connector, NULL, done);
    trio_advance(t, 0);
    rename_connector(&t->node[2]);
    trio_advance(t, 5000);
    assert_int_equal(site_messages(&t->paris), 1);
    trio_free(&t);
}

static bool is_paused(const struct site *s)
{
    return connector_is_paused(connector_find(s->connectors, s->connector));
}

static void what_was_fetched_before_undoes_neither_a_pause_nor_its_end(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));
    struct site *s = &t->node[1];
    json_t *pause = json_object();
    int durable = 0;
    const struct mta_done done = {.fn = count_success, .ctx = &durable};

    (void)state;
    s->connectors->pauses.is_stale = true;
    pause_refresh(s->connectors);
    connectors_pause(s->connectors, s->connector, pause, done);
    json_decref(pause);
    store_dispatch(s->store);
    assert_int_equal(durable, 1);
    assert_true(is_paused(s));
    trio_advance(t, 1000);
    rename_connector(s); /* fetches the old note, to move it */
    store_run_fetches(s->store);
    connectors_pause(s->connectors, s->connector, NULL, done);
    store_complete(s->store);
    trio_advance(t, 1000);
    assert_int_equal(durable, 2);
    assert_false(is_paused(s));
    trio_free(&t);
}

static struct x400_assoc *fetching_at(const struct site *s)
{
    LIST_EACH(it, &s->x400->associations)
    {
        if (LIST_ITEM(it, struct x400_assoc, link)->resuming.fetching)
            return LIST_ITEM(it, struct x400_assoc, link);
    }
    return NULL;
}

static void a_peer_is_held_back_while_what_it_resumes_is_fetched(void **state)
{
    struct trio *t = trio_of("", CALLS("10.0.1.1"));
    struct site *s = &t->node[0];
    struct x400_assoc *a;
    uint64_t received;

    (void)state;
    site_send(&t->paris, &book);
    run_for_octets(t, 2500 * 1000);
    x400_assoc_cut(LIST_ITEM(s->x400->associations.next, struct x400_assoc, link), "a test");
    for (int ms = 0; (a = fetching_at(s)) == NULL;) {
        if (!trio_step(t)) {
            assert_true(++ms < 60 * 1000);
            sim_set_time(t->net, sim_time(t->net) + 1);
        }
    }
    received = a->tcp_link.received;
    while (store_dispatch(t->paris.store) || sim_step(t->net))
        ;
    assert_int_equal(a->tcp_link.received, received);
    x400_assoc_abort(a, "a test"); /* it is gone before the answer */
    while (sim_step(t->net))
        ;
    assert_true(list_empty(&s->x400->associations));
    trio_advance(t, 60 * 1000);
    assert_int_equal(site_events(s, EVENT_RECEPTION_RESUMED), 1);
    assert_int_equal(site_messages(s), 1);
    trio_free(&t);
}

static void a_reception_goes_round_the_living_nodes(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL) ", window-size: 4");

    (void)state;
    site_send(&t->paris, &book);
    for (int i = 0; i < NODES; i++) {
        run_for_octets(t, 700 * 1000);
        move_address(t, i, (i + 1) % NODES);
        run_until(t, &t->node[(i + 1) % NODES], EVENT_RECEPTION_RESUMED);
    }
    trio_advance(t, 1000);
    assert_int_equal(site_messages(&t->node[1]), 1);
    assert_int_equal(trio_events(t, EVENT_ASSOCIATION_RECOVERED), NODES);
    assert_true(sim_octets(t->net) < book.octets + 500 * 1000);
    assert_int_equal(partials(t), 0);
    trio_free(&t);
}

static void a_resumed_reception_outlasts_a_read_without_an_answer(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL) ", window-size: 4");

    (void)state;
    site_send(&t->paris, &book);
    run_for_octets(t, 2500 * 1000);
    move_address(t, 0, 1);
    run_until(t, &t->node[1], EVENT_RECEPTION_RESUMED);
    trio_fault(t, 1, MEMORY_NO_READS);
    trio_advance(t, 500);
    assert_int_equal(site_messages(&t->node[0]), 0);
    trio_fault(t, 1, 0);
    trio_advance(t, 30 * 1000);
    assert_int_equal(site_messages(&t->node[0]), 1);
    assert_true(sim_octets(t->net) < book.octets + 1000 * 1000);
    trio_free(&t);
}

static void a_resumption_that_never_arrived_is_tried_again(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL) ", window-size: 4, open-interval: 3");

    (void)state;
    site_send(&t->paris, &book);
    run_for_octets(t, 500 * 1000);
    mta_node_drain(t->node[1].mta, true); /* the recover finds it busy, so a bind follows */
    move_address(t, 0, 1);
    trio_advance(t, 2000);
    mta_node_drain(t->node[1].mta, false);
    run_until(t, &t->paris, EVENT_TRANSFER_RESUMED);
    sim_break(t->paris.io, t->node[1].io, false);
    run_until(t, &t->node[1], EVENT_RECEPTION_RESUMED);
    assert_true(
        site_event_says(&t->node[1], EVENT_REMOTE_OPEN_REFUSED, "no matching recovery state"));
    trio_free(&t);
}

static void what_a_dead_node_has_kept_is_given_up_once(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL) ", window-size: 4");

    (void)state;
    site_send(&t->paris, &book);
    run_for_octets(t, 500 * 1000);
    trio_kill(t, 0);
    trio_advance(t, 70 * 1000);
    assert_int_equal(partials(t), 1);
    sim_set_time(t->net, sim_time(t->net) + INT64_C(24) * 3600 * 1000);
    trio_advance(t, 70 * 1000);
    assert_int_equal(partials(t), 0);
    assert_int_equal(trio_events(t, EVENT_RECEPTION_GIVEN_UP), 1);
    trio_free(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_limit_holds_for_all_nodes_together),
        cmocka_unit_test(the_calls_of_a_dead_node_make_nobody_busy),
        cmocka_unit_test(two_nodes_get_the_same_copy_at_once),
        cmocka_unit_test(transfers_outlast_a_failover_of_the_store),
        cmocka_unit_test(an_item_that_cannot_be_read_is_not_delayed),
        cmocka_unit_test(a_node_that_is_cut_off_is_busy_and_then_fenced),
        cmocka_unit_test(a_node_that_wakes_misses_an_item_without_alarm),
        cmocka_unit_test(no_last_octet_without_a_lease),
        cmocka_unit_test(a_reception_is_resumed_where_the_address_goes),
        cmocka_unit_test(long_contents_hold_up_neither_mail_nor_heartbeats),
        cmocka_unit_test(a_node_drains_and_resumes),
        cmocka_unit_test(a_single_node_drains_too),
        cmocka_unit_test(a_wrong_clock_expires_nothing),
        cmocka_unit_test(only_a_node_that_disagrees_with_the_others_stops),
        cmocka_unit_test(mail_that_slow_nodes_accepted_does_not_expire_on_another),
        cmocka_unit_test(a_node_with_a_wrong_clock_uses_the_cluster_time),
        cmocka_unit_test(the_last_node_works_but_cannot_change_the_time),
        cmocka_unit_test(the_last_node_can_correct_the_time),
        cmocka_unit_test(the_clock_of_a_restarted_node_counts_once),
        cmocka_unit_test(dead_nodes_do_not_confirm_the_clock_of_a_new_database_server),
        cmocka_unit_test(a_pause_holds_on_all_nodes),
        cmocka_unit_test(a_pause_follows_a_rename_on_all_nodes),
        cmocka_unit_test(what_was_fetched_before_undoes_neither_a_pause_nor_its_end),
        cmocka_unit_test(a_peer_is_held_back_while_what_it_resumes_is_fetched),
        cmocka_unit_test(a_reception_goes_round_the_living_nodes),
        cmocka_unit_test(a_resumed_reception_outlasts_a_read_without_an_answer),
        cmocka_unit_test(a_resumption_that_never_arrived_is_tried_again),
        cmocka_unit_test(what_a_dead_node_has_kept_is_given_up_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
