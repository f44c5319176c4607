/* SPDX-License-Identifier: Apache-2.0 */
/* Queued items come from memory, or by fetches of many at once; never by a read of the loop. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/edit/edit.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mta/spool/row_fetch.h"
#include "mta/spool/send_clearance.h"
#include "mta/spool/spool.h"
#include "store/fetch.h"
#include "store/state.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

enum { SECOND_MS = 1000, LONG = 5 * LIMIT_CHUNK + 7 };

static struct {
    unsigned items, contents; /* calls of the store */
    unsigned direct;          /* of those, outside a fetch */
    unsigned direct_items;
    int error;
    bool content_is_damaged;
    int64_t unreadable; /* an item that fails every read that it is part of, as in a database */
} reads;

typeof(store_get_rows) __real_store_get_rows, __wrap_store_get_rows;

int __wrap_store_get_rows(struct store *store, const struct store_rows_wanted *wanted,
                          store_row_fn *each, void *ctx)
{
    reads.items++;
    reads.direct_items += !store->fetcher.reading;
    reads.direct += !store->fetcher.reading;
    for (size_t i = 0; i < wanted->count; i++) {
        if (wanted->ids[i] == reads.unreadable)
            return X4_EIO;
    }
    return reads.error ? reads.error : __real_store_get_rows(store, wanted, each, ctx);
}

static struct store *counted_store;
static const struct engine_ops *real_ops;

static int read_content(struct engine *engine, int64_t id, struct content_span *span)
{
    reads.contents++;
    reads.direct += !counted_store->fetcher.reading;
    if (reads.content_is_damaged)
        return X4_EDAMAGED;
    return reads.error ? reads.error : real_ops->read_content(engine, id, span);
}

static void count_reads(struct store *store)
{
    static struct engine_ops ops;

    counted_store = store;
    real_ops = store->engine->ops;
    ops = *real_ops;
    ops.read_content = read_content;
    store->engine->ops = &ops;
    memset(&reads, 0, sizeof(reads));
}

static unsigned kicks;

static void kick(void *ctx)
{
    (void)ctx;
    kicks++;
}

static enum mta_activation is_active(void *ctx)
{
    (void)ctx;
    return MTA_ACTIVE;
}

static struct mta_queue *paris(struct bench *b)
{
    return mta_queue_of(b->mta, TO_PARIS);
}

static void serve(struct bench *b)
{
    static const struct mta_queue_ops ops = {.kick = kick, .activation = is_active};

    mta_serve(paris(b), &ops, NULL);
    count_reads(b->store);
}

static struct mta_item *first(struct bench *b)
{
    return mta_queue_first(paris(b), MTA_RANK_NON_URGENT);
}

static void submit(struct bench *b, int count, struct slice content)
{
    while (count-- > 0)
        bench_submit(b, &(struct letter){.recipients = {BOB}}, content);
}

static void backlog(struct bench *b, int count, struct slice content)
{
    submit(b, count, content);
    bench_restart(b);
    serve(b);
}

static struct slice long_content(struct bench *b, size_t len)
{
    uint8_t *octets = arena_alloc(&b->arena, len);

    for (size_t i = 0; i < len; i++)
        octets[i] = (uint8_t)(i % 251);
    return slice_make(octets, len);
}

/* As a connector does. *waits: counts how often the store had to work first. */
static struct mta_out *open_next(struct bench *b, unsigned *waits)
{
    const struct mta_peer peer = {.own = mta_identity(b->mta)};
    struct mta_item *item;
    struct mta_out *out;

    while ((item = mta_out_take(b->mta, mta_out_next(b->mta, paris(b), MTA_RANK_NON_URGENT))) ==
           NULL) {
        assert_int_not_equal(store_dispatch(b->store), 0);
        ++*waits;
    }
    assert_int_equal(mta_out_open(b->mta, item, &peer, &out), MTA_OUT_READY);
    return out;
}

static unsigned send_next(struct bench *b, struct slice content)
{
    unsigned waits = 0;
    struct mta_out *out = open_next(b, &waits);

    assert_true(slice_eq(bench_decode(b, bench_octets(b, out))->message.content, content));
    mta_out_sent(&out);
    return waits;
}

/* ---- sending --------------------------------------------------------------------------------- */

static void flowing_mail_is_never_read(void **state)
{
    struct bench *b = *state;
    const struct slice contents[] = {CONTENT, long_content(b, LONG), long_content(b, LIMIT_CHUNK),
                                     long_content(b, 2 * LIMIT_CHUNK)};

    serve(b);
    for (size_t i = 0; i < sizeof(contents) / sizeof(contents[0]); i++) {
        submit(b, 1, contents[i]);
        assert_int_equal(send_next(b, contents[i]), 0);
        bench_settle(b);
    }
    assert_int_equal(reads.items + reads.contents, 0);
    assert_int_equal(b->mta->spool->rows.octets + b->mta->spool->rows.content_octets, 0);
}

/* The reception is over by then, and its octets are gone. */
static void a_relayed_envelope_is_decoded_once_and_gives_the_same_copy(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = EVA, .recipients = {JIM, BOB}};
    unsigned waits = 0;
    struct mta_out *out;
    struct slice copy;

    serve(b);
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &letter, CONTENT)), X4_OK);
    assert_true(first(b)->rows->envelope->is_decoded);
    out = open_next(b, &waits);
    copy = bench_octets(b, out);
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "stopped"});
    bench_restart(b);
    assert_true(slice_eq(bench_send(b, TO_PARIS), copy));
}

static void a_content_beyond_the_bound_is_streamed(void **state)
{
    struct bench *b = *state;
    const struct slice content = long_content(b, 4 * 1024 * 1024 + 1);

    serve(b);
    submit(b, 1, CONTENT);
    send_next(b, CONTENT);
    submit(b, 1, content);
    assert_int_equal(b->mta->spool->rows.content_octets, 0);
    send_next(b, content);
    assert_in_range(reads.contents, 1, 20);
    assert_int_equal(reads.direct, 0);
}

static void mail_that_waits_leaves_the_memory(void **state)
{
    struct bench *b = *state;

    serve(b);
    submit(b, 3, CONTENT);
    assert_true(mta_item_is_cached(first(b)));
    assert_false(mta_item_is_cached(mta_queue_after(first(b))));
    bench_advance(b, 15 * SECOND_MS);
    assert_int_equal(b->mta->spool->rows.octets, 0);
    assert_true(first(b)->unoffered);
    assert_int_equal(reads.direct, 0);
}

static void a_backlog_takes_few_round_trips(void **state)
{
    enum { MANY = 1000 };
    struct bench *b = *state;
    unsigned waits = 0;

    backlog(b, MANY, CONTENT);
    for (int i = 0; i < MANY; i++)
        waits += send_next(b, CONTENT);
    assert_in_range(waits, 1, MANY / 30);
    assert_in_range(reads.items, 1, MANY / 30);
    assert_int_equal(reads.direct, 0);
}

static void a_store_that_does_not_answer_changes_no_item(void **state)
{
    struct bench *b = *state;
    unsigned before;

    backlog(b, 1, CONTENT);
    reads.error = X4_EAGAIN;
    assert_null(mta_out_take(b->mta, mta_out_next(b->mta, paris(b), MTA_RANK_NON_URGENT)));
    bench_settle(b);
    assert_null(mta_out_take(b->mta, mta_out_next(b->mta, paris(b), MTA_RANK_NON_URGENT)));
    bench_settle(b);
    assert_int_equal(reads.items, 1); /* it does not spin */
    assert_int_equal(paris(b)->ready_count, 1);
    before = kicks;
    reads.error = X4_OK;
    bench_advance(b, SECOND_MS);
    assert_true(kicks > before);
    send_next(b, CONTENT);
}

static void a_row_that_cannot_be_read_holds_up_no_other_item(void **state)
{
    struct bench *b = *state;
    struct mta_item *bad;

    backlog(b, 3, CONTENT);
    bad = mta_queue_after(first(b));
    reads.unreadable = bad->id;
    send_next(b, CONTENT);
    send_next(b, CONTENT);
    assert_int_equal(bad->place, MTA_PLACE_WAITING);
    reads.unreadable = 0;
    bench_advance(b, MTA_REPAIR_MS);
    send_next(b, CONTENT);
    assert_int_equal(reads.direct, 0);
}

static void a_transfer_may_jump_and_outlasts_a_silent_store(void **state)
{
    struct bench *b = *state;
    const struct slice content = long_content(b, LONG);
    unsigned waits = 0;
    struct mta_out *out;
    uint8_t last;
    size_t got;

    backlog(b, 1, content);
    out = open_next(b, &waits);
    reads.error = X4_EAGAIN;
    for (int i = 0; i < 3; i++) {
        assert_int_equal(mta_out_read(out, mta_out_len(out) - 1, &last, 1, &got), X4_EAGAIN);
        bench_settle(b);
    }
    assert_int_equal(reads.contents, 1);
    reads.error = X4_OK;
    bench_advance(b, SECOND_MS);
    assert_int_equal(mta_out_read(out, mta_out_len(out) - 1, &last, 1, &got), X4_EAGAIN);
    bench_settle(b);
    assert_int_equal(mta_out_read(out, mta_out_len(out) - 1, &last, 1, &got), X4_OK);
    assert_int_equal(last, content.p[LONG - 1]);
    assert_int_equal(mta_out_read(out, 0, &last, 1, &got), X4_OK);
    assert_int_equal(mta_out_read(out, LIMIT_CHUNK, &last, 1, &got), X4_EAGAIN);
    mta_out_failed(&out, &(struct mta_failed){.text = "broken while a window is under way"});
    bench_settle(b);
    assert_int_equal(reads.direct, 0);
}

static void a_batch_fetches_what_expires(void **state)
{
    enum { MANY = 200 };
    struct bench *b = *state;

    backlog(b, MANY, CONTENT);
    bench_skip(b, INT64_C(40) * 24 * 3600 * SECOND_MS);
    bench_advance(b, 20 * SECOND_MS);
    assert_int_equal(mta_counters(b->mta)->expired, MANY);
    assert_in_range(reads.items, 1, MANY / 30);
    assert_int_equal(reads.direct_items, 0);
}

static void batches_fetch_what_they_release_and_reroute(void **state)
{
    enum { MANY = 100, HOUR_MS = 3600 * SECOND_MS };
    struct bench *b = *state;
    struct conf_errors errors;
    struct directory *after;
    char text[256];

    for (int i = 0; i < MANY; i++)
        bench_submit(b,
                     &(struct letter){.recipients = {EVA}, .deferred_ms = bench_now(b) + HOUR_MS},
                     CONTENT);
    count_reads(b->store);
    bench_advance(b, HOUR_MS + 15 * SECOND_MS);
    assert_int_equal(bench_queued(b, TO_BERLIN), MANY);
    conf_errors_init(&errors, NULL);
    assert_int_equal(directory_delete(b->directory, TO_BERLIN, &after, &errors), X4_OK);
    assert_int_equal(mta_configure(b->mta, after, text, sizeof(text)), X4_OK);
    directory_unref(&after);
    bench_advance(b, 15 * SECOND_MS);
    assert_int_equal(bench_queued(b, TO_PARIS), MANY);
    mta_queue_open_failed(b->mta, paris(b), 0, "down");
    bench_settle(b);
    assert_int_equal(mta_counters(b->mta)->non_delivered, MANY);
    assert_in_range(reads.items, 3, MANY / 5);
    assert_int_equal(reads.direct_items, 0);
}

/* ---- requests -------------------------------------------------------------------------------- */

struct answer {
    struct mta *mta;
    int64_t id;
    unsigned calls;
    size_t count;
    int result, rows_error;
    enum store_item_state state;
};

static void answered(void *ctx, int result, size_t count)
{
    struct answer *a = ctx;
    struct store_queued rows;

    a->calls++;
    a->result = result;
    a->count = count;
    if (result)
        return;
    a->rows_error = mta_item_rows(a->mta, a->id, &rows);
    a->state = rows.item.state;
}

static void request(struct bench *b, int64_t id, struct answer *a, struct mta_request **out)
{
    *a = (struct answer){b->mta, id};
    assert_int_equal(
        mta_request_items(b->mta, &(struct mta_items_wanted){&id, 1, .done = answered, .ctx = a},
                          out),
        X4_OK);
    assert_int_equal(a->calls, 0);
}

static void hold_it(void *ctx, int result, size_t count)
{
    struct answer *a = ctx;

    assert_true(result == X4_OK && count == 1);
    assert_int_equal(mta_hold(a->mta, a->id, MTA_NO_CALLBACK), X4_OK);
    request(&(struct bench){.mta = a->mta}, a->id, a, NULL);
}

/* The second fetch runs before the hold is written. */
static void a_fetch_brings_no_row_from_before_a_change(void **state)
{
    struct bench *b = *state;
    struct answer a;

    backlog(b, 1, CONTENT);
    a = (struct answer){b->mta, first(b)->id};
    mta_request_items(b->mta, &(struct mta_items_wanted){&a.id, 1, .done = hold_it, .ctx = &a},
                      NULL);
    bench_settle(b);
    assert_int_equal(a.calls, 1);
    assert_int_equal(a.state, STORE_HELD);
    assert_int_equal(reads.items, 1);
    request(b, a.id, &a, NULL); /* once it is written, the store is asked again */
    bench_settle(b);
    assert_int_equal(a.state, STORE_HELD);
    assert_int_equal(reads.items, 2);
    assert_int_equal(reads.direct, 0);
}

static void note_result(void *ctx, int result)
{
    ((struct answer *)ctx)->result = result;
}

static void release_it(void *ctx, int result, size_t count)
{
    struct answer *a = ctx;

    assert_true(result == X4_OK && count == 1);
    assert_int_equal(mta_release(a->mta, a->id, true, (struct mta_done){note_result, a}), X4_OK);
    a->calls++;
}

static void order_release(struct bench *b, int64_t id, struct answer *a)
{
    *a = (struct answer){b->mta, id};
    mta_request_items(b->mta, &(struct mta_items_wanted){&a->id, 1, .done = release_it, .ctx = a},
                      NULL);
    while (!a->calls)
        assert_true(bench_step(b));
}

/* By then the work is the only user of its rows. */
static void an_item_whose_content_proves_damaged_is_held_without_a_read(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.recipients = {BOB}, .deferred_ms = bench_now(b) + 3600000};
    struct mta_item *item;
    struct answer a;

    bench_submit(b, &letter, CONTENT);
    count_reads(b->store);
    item = LIST_ITEM(b->mta->deferred->waiting.next, struct mta_item, in_place);
    reads.content_is_damaged = true;
    order_release(b, item->id, &a);
    bench_settle(b);
    reads.content_is_damaged = false;
    assert_int_equal(a.result, X4_EDAMAGED);
    assert_int_equal(item->place, MTA_PLACE_HELD);
    assert_int_equal(reads.direct, 0);
}

/* As when its queue has gone to another node and come back. */
static void a_release_whose_item_has_lost_its_rows_meanwhile_is_refused(void **state)
{
    struct bench *b = *state;
    struct mta_item *item;
    struct answer a;

    submit(b, 1, CONTENT);
    item = first(b);
    assert_int_equal(mta_hold(b->mta, item->id, MTA_NO_CALLBACK), X4_OK);
    bench_settle(b);
    count_reads(b->store);
    order_release(b, item->id, &a);
    mta_item_forget_rows(item);
    bench_settle(b);
    assert_int_equal(reads.direct, 0);
    assert_int_equal(a.result, X4_EBUSY);
    assert_int_equal(item->place, MTA_PLACE_HELD);
}

static void requests_share_a_fetch_and_may_be_cancelled(void **state)
{
    struct bench *b = *state;
    struct mta_request *handles[4];
    struct answer a[4];
    struct mta_item *item;

    backlog(b, 4, CONTENT);
    item = first(b);
    for (int i = 0; i < 4; i++, item = mta_queue_after(item))
        request(b, item->id, &a[i], &handles[i]);
    mta_request_cancel(&handles[0]);
    mta_request_cancel(&handles[2]);
    bench_settle(b);
    for (int i = 0; i < 4; i++) {
        assert_null(handles[i]);
        assert_int_equal(a[i].calls, i % 2);
    }
    assert_int_equal(reads.items, 2);
    assert_int_equal(b->mta->spool->rows.octets, 0);
}

static void what_is_gone_is_not_found_but_silence_is_an_error(void **state)
{
    struct bench *b = *state;
    struct answer a;
    int64_t id;

    backlog(b, 1, CONTENT);
    id = first(b)->id;
    reads.error = X4_EAGAIN;
    request(b, id, &a, NULL);
    bench_settle(b);
    assert_true(a.result == X4_EAGAIN && a.count == 0);
    reads.error = X4_OK;
    request(b, id, &a, NULL); /* it goes while the fetch is under way */
    assert_int_equal(mta_delete(b->mta, cached(b->mta, id), MTA_NO_CALLBACK), X4_OK);
    bench_settle(b);
    assert_int_equal(a.calls, 1);
    request(b, id, &a, NULL);
    bench_settle(b);
    assert_true(a.result == X4_OK && a.rows_error == X4_ENOTFOUND);
}

static void an_answer_is_bounded_in_octets(void **state)
{
    enum { MANY = 40 };
    struct bench *b = *state;
    int64_t ids[MANY];
    struct answer a;
    size_t n = 0;

    backlog(b, MANY, long_content(b, LIMIT_CHUNK));
    for (struct mta_item *item = first(b); item; item = mta_queue_after(item))
        ids[n++] = item->id;
    a = (struct answer){b->mta, ids[0]};
    mta_request_items(b->mta, &(struct mta_items_wanted){ids, n, true, answered, &a}, NULL);
    bench_settle(b);
    assert_in_range(a.count, 8, 17);
    assert_int_equal(reads.items, 1);
}

static void the_mta_may_end_during_a_fetch(void **state)
{
    struct bench *b = *state;
    struct mta_request *handle;
    struct answer a;

    backlog(b, 1, CONTENT);
    request(b, first(b)->id, &a, &handle);
    bench_crash(b);
    bench_settle(b);
    assert_null(handle);
}

static void keep_notes(void *kept, int result, json_t *notes)
{
    assert_int_equal(result, X4_OK);
    assert_null(*(json_t **)kept);
    *(json_t **)kept = json_incref(notes);
}

static void notes_are_followed_and_a_damaged_one_is_not_absent(void **state)
{
    struct bench *b = *state;
    const struct slice topic = SLICE_LIT("topic");
    struct store_txn *txn = store_begin(b->store);
    struct mta_notes notes = {.is_stale = true};
    json_t *kept = NULL;

    store_put_note(txn, &(struct store_note){topic, SLICE_LIT("cut"), INT64_MAX, SLICE_LIT("{")});
    store_commit(&txn, NULL, NULL);
    mta_note_save(b->mta, topic, SLICE_LIT("whole"), INT64_MAX, json_integer(7));
    mta_notes_follow(b->mta, topic, keep_notes, &kept, &notes);
    mta_notes_cancel(&notes);
    bench_settle(b);
    assert_null(kept);
    notes.is_stale = true;
    for (int i = 0; i < 2; i++) { /* The second time they are not stale. */
        mta_notes_follow(b->mta, topic, keep_notes, &kept, &notes);
        bench_settle(b);
    }
    assert_true(json_is_null(json_object_get(kept, "cut")));
    assert_int_equal(x4_json_int(kept, "whole"), 7);
    json_decref(kept);
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        T(flowing_mail_is_never_read),
        T(a_relayed_envelope_is_decoded_once_and_gives_the_same_copy),
        T(a_content_beyond_the_bound_is_streamed),
        T(mail_that_waits_leaves_the_memory),
        T(a_backlog_takes_few_round_trips),
        T(a_store_that_does_not_answer_changes_no_item),
        T(a_row_that_cannot_be_read_holds_up_no_other_item),
        T(a_transfer_may_jump_and_outlasts_a_silent_store),
        T(a_batch_fetches_what_expires),
        T(batches_fetch_what_they_release_and_reroute),
        T(a_fetch_brings_no_row_from_before_a_change),
        T(an_item_whose_content_proves_damaged_is_held_without_a_read),
        T(a_release_whose_item_has_lost_its_rows_meanwhile_is_refused),
        T(requests_share_a_fetch_and_may_be_cancelled),
        T(what_is_gone_is_not_found_but_silence_is_an_error),
        T(an_answer_is_bounded_in_octets),
        T(the_mta_may_end_during_a_fetch),
        T(notes_are_followed_and_a_damaged_one_is_not_absent),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
