/* SPDX-License-Identifier: Apache-2.0 */
/* Items of a connector that was removed, and those of its namesake. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/former_names.h"
#include "mta/routing/former_holder.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

enum { SECOND_MS = 1000, MINUTE_MS = 60 * SECOND_MS, FAILURES = 1000, MANY = 40 };

static int failures_left; /* reads of items */

int __real_store_get_item(struct store *store, int64_t id, struct arena *arena,
                          struct store_item *out);
int __wrap_store_get_item(struct store *store, int64_t id, struct arena *arena,
                          struct store_item *out);
int __wrap_store_get_item(struct store *store, int64_t id, struct arena *arena,
                          struct store_item *out)
{
    if (!failures_left)
        return __real_store_get_item(store, id, arena, out);
    failures_left--;
    return X4_EIO;
}

static void orphans_that_cannot_be_read_rest(void **state)
{
    struct bench *b = *state;
    struct directory *after;
    struct conf_errors errors;
    char text[512];

    for (int i = 0; i < MANY; i++) /* more than a batch, so that the next one follows at once */
        bench_submit(b, &(struct letter){.recipients = {EVA}}, CONTENT);
    bench_advance(b, 15 * SECOND_MS); /* none is cached any more */
    failures_left = FAILURES;
    conf_errors_init(&errors, "test");
    assert_int_equal(directory_delete(b->directory, TO_BERLIN, &after, &errors), X4_OK);
    assert_int_equal(mta_configure(b->mta, after, text, sizeof(text)), X4_OK);
    directory_unref(&after);
    bench_advance(b, MINUTE_MS - SECOND_MS);
    assert_int_equal(FAILURES - failures_left, MANY);
    failures_left = 0;
    bench_advance(b, 10 * SECOND_MS);
    assert_int_equal(bench_queued(b, TO_PARIS), MANY);
}

/* From now on the connector counts as the namesake of one that was removed. */
static void renew(struct bench *b, const char *connector)
{
    struct store_txn *txn = store_begin(b->store);

    bench_advance(b, SECOND_MS);
    mta_former_peer_note(b->mta, txn, directory_find(b->directory, connector), mta_wall(b->mta));
    store_commit(&txn, NULL, NULL);
    bench_advance(b, SECOND_MS);
}

/* Berlin is the cheaper way, so the item goes back there if it is routed anew. */
static void assert_released_to(struct bench *b, bool renewed_before, const char *connector)
{
    struct mta_queue *berlin = mta_find_queue(b->mta, TO_BERLIN);
    int64_t id;

    if (renewed_before)
        renew(b, TO_PARIS);
    mta_queue_open_failed(b->mta, berlin, 144, "no answer");
    bench_settle(b);
    id = mta_queue_first(mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NORMAL)->id;
    assert_int_equal(mta_hold(b->mta, cached(b->mta, id), (struct mta_done){.fn = NULL}), X4_OK);
    if (!renewed_before)
        renew(b, TO_PARIS);
    bench_settle(b);
    bench_restart(b);
    assert_int_equal(mta_release(b->mta, cached(b->mta, id), false, (struct mta_done){.fn = NULL}),
                     X4_OK);
    bench_settle(b);
    assert_int_equal(bench_queued(b, connector), 1);
}

static void what_was_rerouted_to_the_namesake_stays_there(void **state)
{
    bench_submit(*state, &(struct letter){.recipients = {EVA}}, CONTENT);
    assert_released_to(*state, true, TO_PARIS);
}

static void what_was_rerouted_to_the_removed_one_is_routed_anew(void **state)
{
    bench_submit(*state, &(struct letter){.recipients = {EVA}}, CONTENT);
    assert_released_to(*state, false, TO_BERLIN);
}

/* ---- a connector that is gone ---------------------------------------------------------------- */

#define TO_FRANCE "/o=Acme/ou=London/cn=Configuration/cn=Connections/cn=to France"

static void remove_paris(struct bench *b)
{
    struct directory *after;
    struct conf_errors errors;
    char text[512];

    renew(b, TO_PARIS);
    conf_errors_init(&errors, "test");
    assert_int_equal(directory_delete(b->directory, TO_PARIS, &after, &errors), X4_OK);
    directory_unref(&b->directory);
    b->directory = after;
    assert_int_equal(mta_configure(b->mta, after, text, sizeof(text)), X4_OK);
}

/* A message from Paris waits for Berlin, which fails. A new connector has an MTA called PARIS. */
static size_t rerouted_to_france(struct bench *b, const char *host)
{
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    char attributes[256];

    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, CONTENT)), X4_OK);
    remove_paris(b);
    snprintf(attributes, sizeof(attributes),
             "{\"stack\": \"/o=Acme/ou=London/cn=Configuration/cn=Servers/cn=EX1/cn=TCP\","
             " \"remote-mta-name\": \"Paris\", \"remote-hosts\": \"%s\","
             " \"address-spaces\": [\"C=DE\"]}",
             host);
    bench_change(b, TO_FRANCE, attributes);
    mta_queue_open_failed(b->mta, mta_find_queue(b->mta, TO_BERLIN), 144, "no answer");
    bench_settle(b);
    assert_int_equal(bench_queued(b, TO_BERLIN) + bench_queued(b, TO_FRANCE), 1);
    return bench_queued(b, TO_FRANCE);
}

static void nothing_goes_back_over_a_renamed_connector(void **state)
{
    assert_int_equal(rerouted_to_france(*state, "192.0.2.1"), 0);
}

static void another_mta_of_that_name_is_a_way(void **state)
{
    assert_int_equal(rerouted_to_france(*state, "192.0.2.9"), 1);
}

static void its_failed_opens_do_not_bring_its_queue_back(void **state)
{
    struct bench *b = *state;

    bench_submit(b, &(struct letter){.originator = ANN, .recipients = {BOB}}, CONTENT);
    mta_queue_open_failed(b->mta, mta_find_queue(b->mta, TO_PARIS), 144, "no answer");
    remove_paris(b);
    bench_advance(b, MINUTE_MS);
    bench_restart(b);
    assert_null(mta_find_queue(b->mta, TO_PARIS));
}

/* ---- a connector that is renamed ------------------------------------------------------------- */

static void rename_paris(struct bench *b)
{
    struct directory *after;
    struct conf_errors errors;
    char text[512];

    renew(b, TO_PARIS);
    conf_errors_init(&errors, "test");
    assert_int_equal(directory_rename(b->directory,
                                      (struct directory_renaming){TO_PARIS, "to France"}, &after,
                                      &errors),
                     X4_OK);
    directory_unref(&b->directory);
    b->directory = after;
    assert_int_equal(mta_configure(b->mta, after, text, sizeof(text)), X4_OK);
}

static void a_repetition_is_recognized_after_a_rename(void **state)
{
    struct bench *b = *state;
    const struct slice apdu =
        bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {EVA}}, CONTENT);

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    rename_paris(b);
    assert_int_equal(bench_receive(b, TO_FRANCE, apdu), X4_OK);
    assert_true(bench_has_event(b, EVENT_DUPLICATE_DROPPED));
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
}

static void a_crash_leaves_no_item_under_the_old_name(void **state)
{
    struct bench *b = *state;

    for (int i = 0; i < MANY; i++)
        bench_submit(b, &(struct letter){.recipients = {BOB}}, CONTENT);
    bench_advance(b, 15 * SECOND_MS);
    rename_paris(b);
    while (!mta_find_queue(b->mta, TO_FRANCE) || !bench_queued(b, TO_FRANCE))
        bench_step(b);
    assert_in_range(bench_queued(b, TO_FRANCE), 1, MANY - 1);
    bench_crash(b);
    bench_advance(b, SECOND_MS);
    assert_int_equal(bench_queued(b, TO_FRANCE), MANY);
    assert_int_equal(mta_item_count(b->mta), MANY);
}

/* It went to the back of the old queue, but is the first of the new one. */
static void an_item_that_was_refused_is_sent_after_a_rename(void **state)
{
    struct bench *b = *state;
    struct mta_item *refused;

    for (int i = 0; i < 2; i++) {
        bench_submit(b, &(struct letter){.recipients = {BOB}}, CONTENT);
        bench_advance(b, SECOND_MS);
    }
    refused = mta_queue_first(mta_find_queue(b->mta, TO_PARIS), MTA_RANK_NON_URGENT);
    refused->refusals = 1;
    mta_queue_move(refused, MTA_PLACE_READY);
    bench_send(b, TO_PARIS);
    rename_paris(b);
    bench_advance(b, SECOND_MS);
    bench_send(b, TO_FRANCE);
    assert_int_equal(mta_item_count(b->mta), 0);
    assert_int_equal(mta_queue_oldest(mta_find_queue(b->mta, TO_FRANCE)), 0);
}

#define T(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        T(orphans_that_cannot_be_read_rest),
        T(what_was_rerouted_to_the_namesake_stays_there),
        T(what_was_rerouted_to_the_removed_one_is_routed_anew),
        T(nothing_goes_back_over_a_renamed_connector),
        T(another_mta_of_that_name_is_a_way),
        T(its_failed_opens_do_not_bring_its_queue_back),
        T(a_repetition_is_recognized_after_a_rename),
        T(a_crash_leaves_no_item_under_the_old_name),
        T(an_item_that_was_refused_is_sent_after_a_rename),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
