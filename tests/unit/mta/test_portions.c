/* SPDX-License-Identifier: Apache-2.0 */
/* Work that grows with the queue is done in portions, between which others have their turn; and
 * what is looked for among many does not take longer than among few. */
#include "fixture.h"

#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "mta/housekeeping.h"
#include "mta/requeue/batch.h"
#include "mta/work/work.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content")

enum { MANY = 60, MINUTE_MS = 60 * 1000, CHAIN_MAX = 16, QUEUES = 5000 };

static void submit_many(struct bench *b, int64_t latest_ms)
{
    const struct letter letter = {.originator = ANN,
                                  .recipients = {EVA},
                                  .report = MTS_NON_DELIVERY_REPORT,
                                  .latest_ms = latest_ms};

    for (int i = 0; i < MANY; i++)
        bench_submit(b, &letter, CONTENT);
    assert_int_equal(bench_queued(b, TO_BERLIN), MANY);
}

/* An expiry is counted at its commit. No timer runs here, so no further batch begins. */
static uint64_t expired_so_far(struct bench *b)
{
    while (bench_finish_fetches(b))
        ;
    return mta_counters(b->mta)->expired;
}

static void what_is_too_old_goes_back_in_portions(void **state)
{
    struct bench *b = *state;

    submit_many(b, bench_now(b) + MINUTE_MS);
    bench_skip(b, 2 * MINUTE_MS);
    bench_cache_queue(b, TO_BERLIN);
    mta_housekeeping(b->mta);
    assert_int_equal(expired_so_far(b), MTA_BATCH);
    mta_run_batch(b->mta);
    assert_int_equal(expired_so_far(b), 2 * MTA_BATCH);
    bench_settle(b);
    assert_int_equal(mta_counters(b->mta)->expired, MANY);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_entries(b, BOX_ANN), MANY);
}

/* Others have so much for the disk that it never catches up. */
static void what_is_too_old_goes_back_when_the_disk_is_busy(void **state)
{
    static const uint8_t octets[LIMIT_CHUNK];
    struct bench *b = *state;
    struct store_txn *txn = store_begin(b->store);
    const int64_t id = store_new_id(b->store);

    submit_many(b, bench_now(b) + MINUTE_MS);
    bench_skip(b, 2 * MINUTE_MS);
    bench_cache_queue(b, TO_BERLIN);
    assert_non_null(txn);
    for (uint32_t i = 0; i <= MTA_BATCH_PENDING / LIMIT_CHUNK; i++)
        store_put_chunk(txn, id, i, slice_make(octets, sizeof(octets)));
    store_commit(&txn, NULL, NULL);
    for (int i = 0; i < MTA_BATCH_WAITS; i++)
        mta_run_batch(b->mta);
    assert_int_equal(store_commits_in_flight(b->store), 1);
    mta_run_batch(b->mta);
    assert_int_equal(expired_so_far(b), MTA_BATCH);
}

/* Its end is looked for among those that end then, however many others there are. */
static void what_is_young_is_not_looked_at(void **state)
{
    struct bench *b = *state;
    struct mta_item *item;

    submit_many(b, 0);
    bench_skip(b, MINUTE_MS);
    assert_null(mta_ages_next(&b->mta->queues->ages, bench_now(b)));
    bench_submit(b, &(struct letter){.recipients = {EVA}, .latest_ms = bench_now(b) + MINUTE_MS},
                 CONTENT);
    bench_skip(b, 2 * MINUTE_MS);
    item = mta_ages_next(&b->mta->queues->ages, bench_now(b));
    assert_non_null(item);
    assert_true(item->expires_ms <= bench_now(b));
    mta_ages_put(&b->mta->queues->ages, item, INT64_MAX);
    assert_null(mta_ages_next(&b->mta->queues->ages, bench_now(b)));
}

/* A clock that is set back and forth loses no item. */
static void ages_survive_a_clock_that_is_set(void **state)
{
    struct bench *b = *state;

    submit_many(b, bench_now(b) + MINUTE_MS);
    bench_skip(b, -INT64_C(30) * 24 * 60 * MINUTE_MS);
    mta_housekeeping(b->mta);
    assert_int_equal(mta_counters(b->mta)->expired, 0);
    bench_skip(b, INT64_C(30) * 24 * 60 * MINUTE_MS + 2 * MINUTE_MS);
    mta_housekeeping(b->mta);
    bench_settle(b);
    assert_int_equal(mta_counters(b->mta)->expired, MANY);
}

static void a_connector_that_goes_leaves_its_queue_in_portions(void **state)
{
    struct bench *b = *state;
    struct directory *after;
    struct conf_errors errors;
    char text[256];

    submit_many(b, 0);
    bench_cache_queue(b, TO_BERLIN);
    conf_errors_init(&errors, NULL);
    assert_int_equal(directory_delete(b->directory, TO_BERLIN, &after, &errors), X4_OK);
    assert_int_equal(mta_configure(b->mta, after, text, sizeof(text)), X4_OK);
    directory_unref(&after);
    conf_errors_free(&errors);
    assert_int_equal(mta_find_queue(b->mta, TO_BERLIN)->ready_count, MANY - MTA_BATCH);
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), MANY);
}

/* As long as there is another way: one failed open is enough for all of it. */
static void a_backlog_leaves_a_connector_that_fails(void **state)
{
    enum { BACKLOG = MTA_REROUTE_BATCH + MANY };
    struct bench *b = *state;

    while (bench_queued(b, TO_BERLIN) < BACKLOG)
        bench_submit(b, &(struct letter){.recipients = {EVA}}, CONTENT);
    bench_cache_queue(b, TO_BERLIN);
    mta_queue_open_failed(b->mta, mta_find_queue(b->mta, TO_BERLIN), 144, "no answer");
    assert_int_equal(mta_find_queue(b->mta, TO_BERLIN)->ready_count, BACKLOG - MTA_BATCH);
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), BACKLOG);
}

/* A connector that fails again and again: what has no other way is read for that once, and again
 * when there may be one. */
static void no_other_way_is_looked_for_twice(void **state)
{
    struct bench *b = *state;
    struct mta_queue *paris = mta_queue_of(b->mta, TO_PARIS);
    struct mta_queue *berlin;

    paris->open_retry = true;
    submit_many(b, 0);
    berlin = mta_find_queue(b->mta, TO_BERLIN);
    for (int i = 0; i < 3; i++) {
        b->mta->works->loaded_octets = 0;
        mta_queue_open_failed(b->mta, berlin, 144, "no answer");
        assert_int_equal(b->mta->works->loaded_octets > 0, i == 0);
        bench_settle(b);
        mta_queue_end_open_retry(berlin);
        assert_int_equal(bench_queued(b, TO_BERLIN), MANY);
    }
    mta_queue_end_open_retry(paris);
    mta_queue_open_failed(b->mta, berlin, 144, "no answer");
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    assert_int_equal(bench_queued(b, TO_PARIS), MANY);
}

static void a_queue_is_found_among_thousands(void **state)
{
    struct bench *b = *state;
    char dn[64];

    for (int i = 0; i < QUEUES; i++) {
        snprintf(dn, sizeof(dn), "/o=Acme/cn=to %d", i);
        assert_non_null(mta_queue_of(b->mta, dn));
    }
    for (size_t i = 0; i < b->mta->queues->buckets; i++) {
        size_t steps = 0;

        LIST_EACH(it, &b->mta->queues->by_dn[i])
        {
            steps++;
        }
        assert_in_range(steps, 0, CHAIN_MAX);
    }
    assert_string_equal(mta_find_queue(b->mta, "/O=ACME/CN=TO 4711")->dn, "/o=Acme/cn=to 4711");
}

/* The routing table, which takes longest to make, stays as long as it says the same. */
static void routes_are_made_anew_only_when_they_change(void **state)
{
    struct bench *b = *state;
    const struct route_table *table = b->mta->settings->routes;

    bench_change(b, TO_BERLIN, "{\"message-size-limit\": 7, \"threshold\": 9}");
    bench_change(b, BOX_ANN, "{\"message-size-limit\": 7}");
    assert_ptr_equal(b->mta->settings->routes, table);
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    bench_change(b, TO_BERLIN, "{\"enabled\": false}"); /* the targets follow all the same */
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_ptr_equal(b->mta->settings->routes, table);

    bench_change(b, TO_BERLIN, "{\"enabled\": true, \"address-spaces\": [\"C=AT\"]}");
    assert_ptr_not_equal(b->mta->settings->routes, table);
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
}

#define T(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        T(what_is_too_old_goes_back_in_portions),
        T(what_is_too_old_goes_back_when_the_disk_is_busy),
        T(what_is_young_is_not_looked_at),
        T(ages_survive_a_clock_that_is_set),
        T(a_connector_that_goes_leaves_its_queue_in_portions),
        T(a_backlog_leaves_a_connector_that_fails),
        T(no_other_way_is_looked_for_twice),
        T(a_queue_is_found_among_thousands),
        T(routes_are_made_anew_only_when_they_change),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
