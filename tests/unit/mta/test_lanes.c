/* SPDX-License-Identifier: Apache-2.0 */
/* Splitting a queued item whose recipients have come to belong to two targets of a SWIM gateway. */
#include "base/units.h"
#include "fixture.h"
#include "mta/core/state.h"
#include "mta/queue/lanes.h"
#include "mta/send/lane_sorter.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONFIGURATION "/o=Acme/ou=London/cn=Configuration"
#define GATEWAY       CONFIGURATION "/cn=SWIM Gateways/cn=SWIM"
#define AT_FIRST      "/OU1=EDAAZPZX/O=AFTN/PRMD=BIER/ADMD=ICAO/C=DE/"
#define AT_SECOND     "/OU1=EDBBZPZX/O=AFTN/PRMD=BIER/ADMD=ICAO/C=DE/"
#define PLAN          SLICE_LIT("plan")
#define CANCELLATION  SLICE_LIT("cancellation")

static bool commits_fail;

typeof(store_commit) __real_store_commit, __wrap_store_commit;

/* The store rejects a transaction that refers to objects that do not exist. */
void __wrap_store_commit(struct store_txn **txn, void (*done)(void *ctx, int result), void *ctx)
{
    if (commits_fail)
        store_share_content(*txn, INT64_MAX - 1, INT64_MAX);
    __real_store_commit(txn, done, ctx);
}

static struct mta_queue *queue_of(struct bench *b)
{
    return mta_find_queue(b->mta, TO_BERLIN);
}

/* Does the connector's part. The second round sorts the items that a split has created. */
static struct mta_item *next_to_send(struct bench *b)
{
    for (int round = 0; round < 2; round++) {
        mta_lanes_sort(queue_of(b));
        bench_settle(b);
    }
    return mta_lanes_next(queue_of(b), MTA_RANK_NON_URGENT);
}

static void queue_and_add_target(struct bench *b)
{
    commits_fail = false;
    bench_change(b, CONFIGURATION "/cn=AFTN Tables/cn=initial",
                 "{\"domains\": [\"ED;DE;ICAO;BIER;XF\"]}");
    bench_change(b, GATEWAY,
                 "{\"connector\": \"" TO_BERLIN "\", \"control-position\": \"" ANN "\","
                 " \"default-originator\": \"EDAASWIM\", \"targets\": [\"ED;first\"]}");
    bench_submit(b, &(struct letter){.recipients = {AT_FIRST, AT_SECOND}}, PLAN);
    bench_submit(b, &(struct letter){.recipients = {AT_SECOND}}, CANCELLATION);
    assert_int_equal(bench_queued(b, TO_BERLIN), 2);
    bench_change(b, GATEWAY, "{\"targets\": [\"ED;first\", \"EDB;second\"]}");
}

static void assert_split_fails(struct bench *b)
{
    commits_fail = true;
    assert_null(next_to_send(b)); /* The cancellation must not overtake the plan. */
    assert_int_equal(bench_queued(b, TO_BERLIN), 2);
    commits_fail = false;
}

static void assert_sent(struct bench *b, const char *target, struct slice content)
{
    const struct mta_item *item = next_to_send(b);

    assert_non_null(item);
    assert_int_equal(item->lane, mta_lane_of_target(queue_of(b)->lanes, target));
    assert_int_equal(item->content_len, content.len);
    assert_true(bench_send(b, TO_BERLIN).len > 0);
}

static void assert_all_sent_in_order(struct bench *b)
{
    assert_sent(b, "first", PLAN);
    assert_sent(b, "second", PLAN);
    assert_sent(b, "second", CANCELLATION);
    bench_restart(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
}

static void a_split_keeps_the_order(void **state)
{
    queue_and_add_target(*state);
    assert_all_sent_in_order(*state);
}

static void a_clock_that_is_set_back_keeps_the_order(void **state)
{
    queue_and_add_target(*state);
    bench_jump_clock(*state, -HOUR_MS);
    bench_submit(*state, &(struct letter){.recipients = {AT_SECOND}}, SLICE_LIT("new plan"));
    assert_sent(*state, "first", PLAN);
    assert_sent(*state, "second", PLAN);
    assert_sent(*state, "second", CANCELLATION);
    assert_sent(*state, "second", SLICE_LIT("new plan"));
}

static void a_failed_split_is_retried(void **state)
{
    queue_and_add_target(*state);
    for (int attempt = 0; attempt < 2; attempt++) {
        assert_split_fails(*state);
        bench_advance(*state, MTA_REPAIR_MS);
    }
    assert_all_sent_in_order(*state);
}

/* The item was cleared for sending, so it is in doubt after a restart, and must stay whole. */
static void a_restart_after_a_failed_split_keeps_the_order(void **state)
{
    const struct mta_item *item;

    queue_and_add_target(*state);
    assert_split_fails(*state);
    bench_restart(*state);
    item = next_to_send(*state);
    assert_non_null(item);
    assert_true(item->in_doubt);
    assert_int_equal(item->lane, MTA_LANE_MIXED);
    bench_send(*state, TO_BERLIN);
    assert_sent(*state, "second", CANCELLATION);
}

static void urgent_mail_passes_a_failed_split(void **state)
{
    const struct letter urgent = {.recipients = {AT_SECOND}, .priority = MTS_URGENT};

    queue_and_add_target(*state);
    assert_split_fails(*state);
    bench_submit(*state, &urgent, SLICE_LIT("urgent"));
    assert_sent(*state, "second", SLICE_LIT("urgent"));
    assert_null(next_to_send(*state));
}

#define T(test) cmocka_unit_test_setup_teardown(test, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        T(a_split_keeps_the_order),           T(a_clock_that_is_set_back_keeps_the_order),
        T(a_failed_split_is_retried),         T(a_restart_after_a_failed_split_keeps_the_order),
        T(urgent_mail_passes_a_failed_split),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
