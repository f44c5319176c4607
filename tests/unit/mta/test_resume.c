/* SPDX-License-Identifier: Apache-2.0 */
/* Receptions that are kept and resumed, by peers that are honest and by others. */
#include "fixture.h"

#include "base/error.h"
#include "memory_store/shared.h"
#include "mta/accept/accept.h"
#include "mta/accept/partials.h"
#include "mta/retain/track.h"
#include "store/fetch.h"

#include <setjmp.h>
#include <stdio.h>

#include <cmocka.h>

enum { STEP = 30000, STEPS = 10, WINDOW = 8, SEGMENT = 1000, PATIENCE_MS = 10 };

/* The peer's side of a transfer. Checkpoint n follows n steps. */
struct transfer {
    struct bench *b;
    struct slice apdu;
    size_t step;
    struct mta_in *in;
    uint32_t sent, confirmed;
    int result;
    bool fetched;
    int fetch_result;
};

static struct transfer transfer_of(struct bench *b, size_t len)
{
    const struct letter letter = {.originator = BOB, .recipients = {ANN}};
    uint8_t *content = arena_alloc(&b->arena, len);

    for (size_t i = 0; i < len; i++)
        content[i] = (uint8_t)(i % 251 + i / 1021);
    return (struct transfer){b, bench_foreign(b, &letter, slice_make(content, len)), .step = STEP};
}

static struct transfer long_transfer(struct bench *b)
{
    return transfer_of(b, (size_t)STEPS * STEP);
}

/* The same message with indefinite lengths, and its content in segments. */
static void segment(struct transfer *t, size_t content_len, size_t each)
{
    struct slice content = slice_from(t->apdu, t->apdu.len - content_len);
    struct ber_header outer, envelope;
    struct buf out;

    assert_int_equal(ber_header(t->apdu, &outer), X4_OK);
    assert_int_equal(ber_header(slice_from(t->apdu, outer.header_len), &envelope), X4_OK);
    buf_init(&out, LIMIT_ENVELOPE);
    buf_be16(&out, 0xa080);
    buf_slice(&out, slice_sub(t->apdu, outer.header_len, envelope.header_len + envelope.len));
    buf_be16(&out, 0x2480);
    for (; content.len; content = slice_from(content, each))
        ber_put_tlv(&out, BER_T_OCTET_STRING, false, slice_sub(content, 0, each));
    buf_be32(&out, 0);
    t->apdu = arena_dup(&t->b->arena, buf_view(&out));
    buf_free(&out);
}

static void secured(void *ctx, uint32_t checkpoint, int result)
{
    struct transfer *t = ctx;

    t->result = result;
    if (result)
        mta_in_drop(&t->in);
    else
        t->confirmed = checkpoint;
}

static void note_result(void *ctx, int result)
{
    struct transfer *t = ctx;

    t->fetched = true;
    t->fetch_result = result;
}

/* Commits that are under way stay so. */
static int await_fetch(struct transfer *t)
{
    for (t->fetched = false; !t->fetched;) {
        assert_int_not_equal(store_fetches_pending(t->b->store), 0);
        store_run_fetches(t->b->store);
        store_complete(t->b->store);
    }
    return t->fetch_result;
}

static int survey(struct transfer *t)
{
    struct mta_refresh_wait wait = {.done = note_result, .ctx = t};

    mta_in_refresh_partials(t->b->mta, &wait);
    return await_fetch(t);
}

static struct mta_in_resumable called(struct transfer *t, const char *name)
{
    return (struct mta_in_resumable){.key = {slice_str(name), SLICE_LIT("1")},
                                     .window = WINDOW,
                                     .secured = secured,
                                     .resumed = note_result,
                                     .ctx = t};
}

static void start(struct transfer *t, const char *name)
{
    const struct mta_in_resumable how = called(t, name);

    t->in = bench_begin(t->b, TO_PARIS, SLICE_LIT(""));
    t->sent = t->confirmed = 0;
    mta_in_make_resumable(t->in, &how);
}

static int resume_over(struct transfer *t, const char *connector, const char *old,
                       uint32_t checkpoint)
{
    static unsigned count;
    const struct mta_in_key key = called(t, old).key;
    struct mta_in_resumable how;
    char name[32];
    int error;

    snprintf(name, sizeof(name), "again %u", ++count);
    how = called(t, name);
    t->in = bench_begin(t->b, connector, SLICE_LIT(""));
    t->sent = checkpoint;
    error = mta_in_resume(t->in, &key, checkpoint, &how);
    if (!error)
        error = await_fetch(t);
    if (error)
        mta_in_drop(&t->in);
    else
        assert_int_equal(mta_in_offset(t->in), checkpoint * t->step);
    return error;
}

static int resume(struct transfer *t, const char *old, uint32_t checkpoint)
{
    return resume_over(t, TO_PARIS, old, checkpoint);
}

static void send_until(struct transfer *t, uint32_t checkpoint)
{
    while (t->sent < checkpoint) {
        mta_in_put(t->in, slice_sub(t->apdu, t->sent * t->step, t->step));
        mta_in_checkpoint(t->in, ++t->sent);
    }
}

static void break_after(struct transfer *t, uint32_t checkpoint)
{
    send_until(t, checkpoint);
    bench_settle(t->b);
    bench_advance(t->b, PATIENCE_MS);
    assert_int_equal(t->confirmed, checkpoint);
    mta_in_suspend(&t->in);
}

static void send_rest(struct transfer *t)
{
    mta_in_put(t->in, slice_from(t->apdu, t->sent * t->step));
    bench_end(t->b, &t->in);
}

static int finish(struct transfer *t)
{
    send_rest(t);
    bench_settle(t->b);
    return t->b->result;
}

static bool count_one(void *ctx, const struct store_partial *partial)
{
    (void)partial;
    ++*(unsigned *)ctx;
    return true;
}

static unsigned partials(struct bench *b)
{
    unsigned count = 0;

    bench_settle(b);
    assert_int_equal(store_scan_partials(b->store, count_one, &count), X4_OK);
    return count;
}

/* The digest was made from the store: if it is that of the APDU in one piece, so are the octets. */
static void assert_arrived_whole(struct transfer *t)
{
    const uint64_t received = mta_counters(t->b->mta)->received;

    assert_int_equal(bench_entries(t->b, BOX_ANN), 1);
    assert_int_equal(bench_receive(t->b, TO_PARIS, t->apdu), X4_OK);
    assert_int_equal(mta_counters(t->b->mta)->received, received);
    assert_int_equal(bench_entries(t->b, BOX_ANN), 1);
}

/* ---- honest peers ---------------------------------------------------------------------------- */

static void short_message_writes_nothing_before_its_end(void **state)
{
    struct transfer t = transfer_of(*state, (size_t)2 * STEP);

    start(&t, "a");
    send_until(&t, 2);
    assert_int_equal(store_pending(t.b->store), 0);
    assert_int_equal(finish(&t), X4_OK);
    bench_restart(t.b);
    assert_int_equal(resume(&t, "a", 2), X4_EEXIST);
}

static void connection_has_one_note_if_it_had_checkpoints(void **state)
{
    for (uint8_t activity = 0; activity < 4; activity++) {
        struct transfer t = transfer_of(*state, (size_t)2 * STEP);
        struct mta_in_resumable how = called(&t, "a");

        how.key.activity = slice_make(&activity, 1);
        t.in = bench_begin(t.b, TO_PARIS, SLICE_LIT(""));
        mta_in_make_resumable(t.in, &how);
        send_until(&t, activity > 0);
        assert_int_equal(finish(&t), X4_OK);
        assert_int_equal(partials(t.b), activity > 0);
    }
}

static void a_peer_that_overruns_the_window_waits_for_the_disk(void **state)
{
    struct transfer t = long_transfer(*state);

    t.step = SEGMENT;
    start(&t, "a");
    send_until(&t, WINDOW + 1);
    assert_false(mta_in_congested(t.in));
    send_until(&t, 2 * WINDOW);
    assert_true(mta_in_congested(t.in));
    bench_settle(t.b);
    assert_false(mta_in_congested(t.in));
    assert_int_equal(t.confirmed, 2 * WINDOW);
    mta_in_drop(&t.in);
}

static void what_fits_into_the_window_is_saved_only_after_a_pause(void **state)
{
    struct transfer t = transfer_of(*state, (size_t)(WINDOW - 1) * STEP);

    start(&t, "a");
    send_until(&t, WINDOW - 1);
    bench_settle(t.b);
    assert_int_equal(t.confirmed, 0);
    bench_advance(t.b, PATIENCE_MS);
    assert_int_equal(t.confirmed, WINDOW - 1);
    mta_in_drop(&t.in);
}

static void half_a_window_is_confirmed_when_it_is_durable(void **state)
{
    struct transfer t = long_transfer(*state);

    start(&t, "a");
    send_until(&t, WINDOW / 2);
    assert_int_equal(t.confirmed, 0);
    assert_int_equal(partials(t.b), 1);
    assert_int_equal(t.confirmed, WINDOW / 2);
    mta_in_drop(&t.in);
    assert_int_equal(partials(t.b), 0);
}

static void limp(struct transfer *t)
{
    start(t, "a");
    for (uint32_t n = 2; n * t->step <= t->apdu.len; n++) {
        break_after(t, n);
        bench_restart(t->b);
        assert_int_equal(resume(t, "a", n - n % 2), X4_OK);
    }
    assert_int_equal(finish(t), X4_OK);
    assert_arrived_whole(t);
}

static bool note_excerpt(void *found, const struct store_track *record)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];
    const size_t len = mta_track_excerpt(record->detail, excerpt);

    *(bool *)found |= slice_find(slice_make(excerpt, len), SLICE_LIT("Lunch")) != NULL;
    return true;
}

static void the_subject_is_tracked_though_it_came_before_a_restart(void **state)
{
    const struct slice heading =
        SLICE_LIT("\xa0\x80\x31\x0e\x6b\x03\x13\x01x\xa8\x07\x14\x05Lunch");
    struct transfer t = long_transfer(*state);
    bool found = false;

    t.apdu = bench_changed(
        t.b, t.apdu, slice_sub(t.apdu, t.apdu.len - (size_t)STEPS * STEP, heading.len), heading);
    limp(&t);
    assert_int_equal(store_scan_track_before(t.b->store, INT64_MAX, note_excerpt, &found), X4_OK);
    assert_true(found);
}

static void restart_after_every_checkpoint(void **state)
{
    struct transfer t = long_transfer(*state);

    segment(&t, (size_t)STEPS * STEP, SEGMENT);
    limp(&t);
}

static void restart_after_every_octet(void **state)
{
    struct transfer t = transfer_of(*state, 20);

    segment(&t, 20, 7);
    t.step = 1;
    limp(&t);
}

static void old_association_is_still_there(void **state)
{
    struct transfer old = long_transfer(*state);
    struct transfer t = old;

    start(&old, "a");
    send_until(&old, 4);
    bench_settle(t.b);
    send_until(&old, 9); /* on its way to the disk */
    assert_int_equal(resume(&t, "a", 4), X4_OK);
    send_until(&old, 10);
    assert_int_equal(finish(&t), X4_OK);
    assert_int_equal(old.result, X4_ESTATE);
    assert_arrived_whole(&t);
}

static void completed_one_is_remembered(void **state)
{
    struct transfer t = long_transfer(*state);

    start(&t, "a");
    send_until(&t, 4);
    send_rest(&t);
    assert_int_equal(resume(&t, "a", 4), X4_EBUSY);
    bench_settle(t.b);
    assert_int_equal(resume(&t, "a", 4), X4_EEXIST);
    bench_restart(t.b);
    assert_int_equal(resume(&t, "a", 4), X4_EEXIST);
    assert_int_equal(resume(&t, "a", 77), X4_EINVAL);
    assert_arrived_whole(&t);
}

static void digest_is_made_in_portions(void **state)
{
    enum { MIB = 4 };
    struct transfer t = transfer_of(*state, MIB << 20);

    t.step = 1 << 20;
    start(&t, "a");
    break_after(&t, MIB);
    assert_int_equal(resume(&t, "a", MIB), X4_OK);
    send_rest(&t);
    assert_true(bench_finish_fetches(t.b) > 2 * MIB);
    bench_settle(t.b);
    assert_arrived_whole(&t);
}

/* ---- others ---------------------------------------------------------------------------------- */

static void what_we_never_had_is_refused(void **state)
{
    struct transfer t = long_transfer(*state);

    start(&t, "a");
    break_after(&t, 5);
    assert_int_equal(resume(&t, "b", 5), X4_ENOTFOUND);
    assert_int_equal(resume_over(&t, TO_BERLIN, "a", 5), X4_ENOTFOUND);
    assert_int_equal(resume(&t, "a", 6), X4_EINVAL);
    assert_int_equal(resume(&t, "a", 5), X4_OK);
    assert_int_equal(finish(&t), X4_OK);
    assert_arrived_whole(&t);
}

static void assert_refused(struct transfer *t)
{
    assert_int_equal(finish(t), X4_EINVAL);
    assert_true(bench_has_event(t->b, EVENT_RECEPTION_MISFIT));
    assert_false(bench_has_event(t->b, EVENT_STORE_WRITE_FAILED));
    assert_int_equal(bench_entries(t->b, BOX_ANN) + mta_item_count(t->b->mta), 0);
    assert_int_equal(partials(t->b), 0);
}

static void changed_octet_is_refused(void **state)
{
    static const size_t places[] = {STEP, LIMIT_CHUNK + SEGMENT, 5 * STEP - 1};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        struct transfer t = long_transfer(*state);
        uint8_t *changed = arena_alloc(&t.b->arena, t.apdu.len);

        start(&t, "a");
        break_after(&t, 5);
        memcpy(changed, t.apdu.p, t.apdu.len);
        changed[places[i]] ^= 1;
        t.apdu.p = changed;
        assert_int_equal(resume(&t, "a", 1), X4_OK);
        assert_refused(&t);
    }
}

static void going_on_at_another_place_is_refused(void **state)
{
    struct transfer t = long_transfer(*state);

    for (uint32_t from = 4; from <= 6; from += 2) {
        start(&t, "a");
        break_after(&t, 5);
        assert_int_equal(resume(&t, "a", 5), X4_OK);
        t.sent = from;
        assert_refused(&t);
    }
}

/* Else the second half of one message could be joined to the first half of another. */
static void key_that_was_used_twice_names_nothing(void **state)
{
    struct transfer first = long_transfer(*state);
    struct transfer second = long_transfer(*state);

    start(&first, "a");
    send_until(&first, 4);
    start(&second, "a");
    break_after(&second, 4);
    assert_int_equal(resume(&second, "a", 4), X4_ENOTFOUND);
    mta_in_drop(&first.in);
    bench_settle(first.b);
    bench_restart(first.b);
    assert_int_equal(resume(&first, "a", 4), X4_ENOTFOUND);
}

static void lost_one_is_not_taken_for_its_completed_namesake(void **state)
{
    struct transfer first = long_transfer(*state);
    struct transfer second = long_transfer(*state);

    start(&first, "a");
    send_until(&first, 4);
    assert_int_equal(finish(&first), X4_OK);
    start(&second, "a");
    send_until(&second, 4);
    bench_settle(second.b);
    mta_in_drop(&second.in);
    assert_int_equal(resume(&second, "a", 4), X4_ENOTFOUND);
    bench_settle(second.b);
    bench_restart(second.b);
    assert_int_equal(resume(&second, "a", 4), X4_ENOTFOUND);
}

static void unsaved_one_is_not_taken_for_its_completed_namesake(void **state)
{
    struct transfer first = long_transfer(*state);
    struct transfer second = long_transfer(*state);

    start(&first, "a");
    send_until(&first, 4);
    assert_int_equal(finish(&first), X4_OK);
    start(&second, "a");
    send_until(&second, 1);
    mta_in_suspend(&second.in);
    bench_settle(second.b);
    bench_restart(second.b);
    assert_int_equal(resume(&second, "a", 1), X4_ENOTFOUND);
}

/* The first is a duplicate, so it is decided twice; the second comes at each step of that. */
static void nor_for_a_namesake_that_is_still_being_accepted(void **state)
{
    struct bench *b = *state;
    bool has_ended = false;

    for (unsigned steps = 0; !has_ended; steps++) {
        struct transfer first = transfer_of(b, 3 * STEP), second = transfer_of(b, 3 * STEP);
        char name[16];

        snprintf(name, sizeof(name), "%u", steps);
        assert_int_equal(bench_receive(b, TO_PARIS, first.apdu), X4_OK);
        start(&first, name);
        send_until(&first, 2);
        b->completions = 0;
        send_rest(&first);
        for (unsigned i = 0; i < steps; i++)
            bench_step(b);
        has_ended = b->completions > 0;
        start(&second, name);
        send_until(&second, 1);
        mta_in_suspend(&second.in);
        bench_settle(b);
        assert_int_equal(resume(&second, name, 1), X4_ENOTFOUND);
        bench_restart(b);
        assert_int_equal(resume(&second, name, 1), X4_ENOTFOUND);
    }
}

static void malformed_apdu_is_confirmed_and_quarantined(void **state)
{
    struct transfer t = long_transfer(*state);

    t.apdu = slice_from(t.apdu, 1);
    start(&t, "a");
    send_until(&t, 4);
    assert_int_equal(partials(t.b), 0);
    assert_int_equal(t.confirmed, 4);
    assert_int_equal(finish(&t), X4_OK);
    assert_true(bench_has_event(t.b, EVENT_QUARANTINED));
}

/* ---- limits ---------------------------------------------------------------------------------- */

static void leave_unfinished(struct transfer *t, unsigned count, uint32_t steps)
{
    for (unsigned i = 0; i < count; i++) {
        char name[16];

        snprintf(name, sizeof(name), "%u", i);
        start(t, name);
        break_after(t, steps);
    }
}

static void number_and_time_are_limited(void **state)
{
    struct transfer t = long_transfer(*state);

    leave_unfinished(&t, MTA_PARTIAL_COUNT + 1, 1);
    assert_int_equal(partials(t.b), MTA_PARTIAL_COUNT);
    assert_int_equal(resume(&t, "0", 1), X4_ENOTFOUND);
    assert_true(bench_has_event(t.b, EVENT_RECEPTION_GIVEN_UP));
    assert_int_equal(resume(&t, "1", 1), X4_OK);
    bench_skip(t.b, MTA_PARTIAL_MS + 1);
    assert_int_equal(partials(t.b), 1);
    assert_int_equal(finish(&t), X4_OK);
}

static void space_is_limited(void **state)
{
    struct transfer t = long_transfer(*state);

    leave_unfinished(&t, 3, 5);
    LIST_ITEM(t.b->mta->accept->partials.next, struct mta_partial, link)->chunks =
        MTA_PARTIAL_CHUNKS - 2;
    bench_advance(t.b, MTA_HOUSEKEEPING_MS);
    assert_int_equal(partials(t.b), 2);
    assert_int_equal(resume(&t, "0", 5), X4_ENOTFOUND);
}

static int64_t free_space = INT64_MAX;

int64_t __wrap_store_free_space(struct store *store);
int64_t __wrap_store_free_space(struct store *store)
{
    (void)store;
    return free_space;
}

static void they_go_before_mail_is_refused(void **state)
{
    struct transfer t = long_transfer(*state);

    leave_unfinished(&t, 3, 5);
    free_space = t.b->mta->settings->min_free - LIMIT_CHUNK;
    mta_check_room(t.b->mta);
    free_space = INT64_MAX;
    assert_true(mta_has_room(t.b->mta));
    assert_int_equal(partials(t.b), 2);
    assert_int_equal(resume(&t, "0", 5), X4_ENOTFOUND);
}

/* The first node has all octets, but its store is slow, and the peer has gone on at the second. */
static void one_that_ends_is_no_namesake_of_its_continuation(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *first = bench_join(db), *second = bench_join(db);
    struct transfer t = long_transfer(first);

    (void)state;
    start(&t, "a");
    send_until(&t, WINDOW / 2);
    bench_settle(first);
    memory_set_faults(db, store_epoch(first->store), MEMORY_SLOW_BULK);
    mta_in_put(t.in, slice_from(t.apdu, t.sent * t.step));
    bench_end(first, &t.in);
    t.b = second;
    assert_int_equal(survey(&t), X4_OK);
    assert_int_equal(resume(&t, "a", WINDOW / 2), X4_OK);
    break_after(&t, WINDOW);
    t.b = first;
    assert_int_equal(survey(&t), X4_OK);
    assert_int_equal(resume(&t, "a", WINDOW), X4_EBUSY);
    memory_set_faults(db, store_epoch(first->store), 0);
    bench_settle(first);
    assert_int_equal(survey(&t), X4_OK);
    assert_int_equal(resume(&t, "a", WINDOW), X4_OK);
    mta_in_drop(&t.in);
    bench_settle(first);
    bench_free(&first);
    bench_free(&second);
    memory_database_free(&db);
}

/* Hands the fetch over, and no more. */
static void begin_to_resume(struct transfer *t, const char *name, uint32_t checkpoint)
{
    const struct mta_in_key key = called(t, "a").key;
    const struct mta_in_resumable how = called(t, name);

    t->in = bench_begin(t->b, TO_PARIS, SLICE_LIT(""));
    t->sent = checkpoint;
    t->fetched = false;
    assert_int_equal(mta_in_resume(t->in, &key, checkpoint, &how), X4_OK);
}

static void of_resumptions_that_are_fetched_together_the_first_living_one_goes_on(void **state)
{
    struct transfer gone = long_transfer(*state), first = gone, second = gone;

    start(&gone, "a");
    break_after(&gone, 5);
    begin_to_resume(&gone, "b", 5);
    begin_to_resume(&first, "c", 5);
    begin_to_resume(&second, "d", 5);
    mta_in_suspend(&gone.in);
    assert_int_equal(await_fetch(&second), X4_EBUSY);
    mta_in_drop(&second.in);
    assert_false(gone.fetched);
    assert_int_equal(first.fetch_result, X4_OK);
    assert_int_equal(finish(&first), X4_OK);
}

static void one_that_ends_during_the_fetch_is_not_taken_up(void **state)
{
    struct transfer old = long_transfer(*state), again = old;

    start(&old, "a");
    send_until(&old, WINDOW / 2);
    bench_settle(old.b);
    begin_to_resume(&again, "b", WINDOW / 2);
    send_rest(&old);
    bench_settle(old.b);
    assert_int_equal(old.b->result, X4_OK);
    assert_int_equal(again.fetch_result, X4_EBUSY);
    mta_in_drop(&again.in);
    assert_int_equal(resume(&again, "a", WINDOW / 2), X4_EEXIST);
}

static void what_is_repeated_is_neither_confirmed_nor_piled_up_before_it_is_compared(void **state)
{
    struct transfer t = transfer_of(*state, (size_t)STEPS * LIMIT_CHUNK);

    t.step = LIMIT_CHUNK;
    start(&t, "a");
    break_after(&t, STEPS);
    assert_int_equal(resume(&t, "a", 1), X4_OK);
    bench_settle(t.b);
    t.confirmed = 0;
    send_until(&t, STEPS);
    assert_true(mta_in_congested(t.in));
    assert_int_equal(store_commits_in_flight(t.b->store), 0);
    bench_settle(t.b);
    assert_int_equal(t.confirmed, STEPS);
    assert_false(mta_in_congested(t.in));
    assert_int_equal(finish(&t), X4_OK);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(short_message_writes_nothing_before_its_end),
        CASE(connection_has_one_note_if_it_had_checkpoints),
        CASE(what_fits_into_the_window_is_saved_only_after_a_pause),
        CASE(half_a_window_is_confirmed_when_it_is_durable),
        CASE(a_peer_that_overruns_the_window_waits_for_the_disk),
        CASE(restart_after_every_checkpoint),
        CASE(the_subject_is_tracked_though_it_came_before_a_restart),
        CASE(restart_after_every_octet),
        CASE(old_association_is_still_there),
        CASE(completed_one_is_remembered),
        CASE(unsaved_one_is_not_taken_for_its_completed_namesake),
        CASE(nor_for_a_namesake_that_is_still_being_accepted),
        CASE(digest_is_made_in_portions),
        CASE(of_resumptions_that_are_fetched_together_the_first_living_one_goes_on),
        CASE(one_that_ends_during_the_fetch_is_not_taken_up),
        CASE(what_is_repeated_is_neither_confirmed_nor_piled_up_before_it_is_compared),
        CASE(what_we_never_had_is_refused),
        CASE(changed_octet_is_refused),
        CASE(going_on_at_another_place_is_refused),
        CASE(key_that_was_used_twice_names_nothing),
        CASE(lost_one_is_not_taken_for_its_completed_namesake),
        CASE(malformed_apdu_is_confirmed_and_quarantined),
        CASE(number_and_time_are_limited),
        CASE(space_is_limited),
        CASE(they_go_before_mail_is_refused),
        cmocka_unit_test(one_that_ends_is_no_namesake_of_its_continuation),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
