/* SPDX-License-Identifier: Apache-2.0 */
/* Partials: the contract on every engine, and what is left of them when the disk or the power
 * fails. */
#include "disk.h"
#include "fixture.h"

enum { ID = 7, OTHER = 100, STEPS = 4, TAIL = 1000 };

static const char FRAME[] = "abcdefgh";

static struct slice chunk_of(uint32_t seq, size_t len)
{
    static uint8_t octets[LIMIT_CHUNK];

    fill_pattern(octets, len, 1 + (uint64_t)seq * (LIMIT_CHUNK + 1));
    return slice_make(octets, len);
}

/* After step n, a partial has n chunks and n octets of frame. */
static void put_partial(struct store_txn *txn, uint32_t n)
{
    store_put_partial(txn, &(struct store_partial){.object_id = ID,
                                                   .chunks = n,
                                                   .tail = chunk_of(n, TAIL),
                                                   .frame = slice_make(&FRAME[n - 1], 1),
                                                   .frame_at = n - 1,
                                                   .state = slice_make(&FRAME[n], 1)});
}

static int step(struct fixture *f, uint32_t n)
{
    struct store_txn *txn = store_begin(f->store);

    store_put_chunk(txn, ID, n - 1, chunk_of(n - 1, LIMIT_CHUNK));
    (void)commit_wait(f, &txn);
    txn = store_begin(f->store);
    put_partial(txn, n);
    return commit_wait(f, &txn);
}

/* Checks all of the partial. 0: there is none. */
static uint32_t steps_kept(struct fixture *f)
{
    static uint8_t octets[LIMIT_CHUNK];
    struct store_partial p;
    size_t got;
    int rc = store_get_partial(f->store, ID, &f->arena, &p);

    assert_sound(f);
    if (rc == X4_ENOTFOUND)
        return 0;
    assert_int_equal(rc, X4_OK);
    assert_true(slice_eq(p.frame, slice_make(FRAME, p.chunks)));
    assert_true(slice_eq(p.state, slice_make(&FRAME[p.chunks], 1)));
    assert_true(slice_eq(p.tail, chunk_of(p.chunks, TAIL)));
    for (uint32_t seq = 0; seq <= p.chunks; seq++) {
        assert_int_equal(store_read_partial(f->store, ID, seq, octets, &got), X4_OK);
        assert_true(
            slice_eq(slice_make(octets, got), chunk_of(seq, seq < p.chunks ? LIMIT_CHUNK : TAIL)));
    }
    assert_int_equal(store_read_partial(f->store, ID, p.chunks + 1, octets, &got), X4_ENOTFOUND);
    return p.chunks;
}

static int complete(struct fixture *f, bool delete_partial)
{
    struct store_txn *txn = store_begin(f->store);
    struct store_object object = make_object(f, ID, NULL);
    const struct store_item item = make_item(ID + 1, ID);

    object.content_len = (uint64_t)STEPS * LIMIT_CHUNK;
    if (delete_partial)
        store_delete_partial(txn, ID);
    store_put_object(txn, &object);
    store_put_item(txn, &item);
    return commit_wait(f, &txn);
}

static void assert_complete(struct fixture *f)
{
    static uint8_t octets[LIMIT_CHUNK];
    size_t got;

    assert_int_equal(steps_kept(f), 0);
    for (uint32_t seq = 0; seq < STEPS; seq++) {
        assert_int_equal(store_read_content(f->store, ID, (uint64_t)seq * LIMIT_CHUNK, octets,
                                            sizeof(octets), &got),
                         X4_OK);
        assert_true(slice_eq(slice_make(octets, got), chunk_of(seq, LIMIT_CHUNK)));
    }
}

static void go_on(struct fixture *f)
{
    for (uint32_t n = steps_kept(f) + 1; n <= STEPS; n++)
        assert_int_equal(step(f, n), X4_OK);
}

/* ---- the contract ---------------------------------------------------------------------------- */

static void grows_and_becomes_an_object(void **state)
{
    struct fixture *f = *state;

    go_on(f);
    assert_int_equal(steps_kept(f), STEPS);
    assert_int_equal(complete(f, false), X4_EEXIST);
    assert_int_equal(complete(f, true), X4_OK);
    assert_complete(f);
}

static void can_be_set_back(void **state)
{
    struct fixture *f = *state;

    go_on(f);
    COMMIT_OK(f, put_partial(txn, 2));
    assert_int_equal(steps_kept(f), 2);
    COMMIT_FAILS(f, X4_EMISSING, put_partial(txn, 3));
    COMMIT_FAILS(f, X4_EEXIST, store_put_chunk(txn, ID, 1, chunk_of(9, LIMIT_CHUNK)));
    grows_and_becomes_an_object(state);
}

static void goes_with_its_chunks(void **state)
{
    struct fixture *f = *state;

    go_on(f);
    COMMIT_FAILS(f, X4_EMISSING, (store_drop_chunks(txn, ID), put_partial(txn, 1)));
    put_large(f, OTHER, OTHER + 1, (uint64_t)STEPS * LIMIT_CHUNK);
    assert_int_equal(steps_kept(f), STEPS);
    COMMIT_OK(f, store_drop_chunks(txn, ID));
    assert_int_equal(steps_kept(f), 0);
    assert_int_equal(complete(f, true), X4_EMISSING);
}

/* ---- failures -------------------------------------------------------------------------------- */

struct machine {
    struct fixture f;
    struct sim_disk *disk;
    struct sim_process *process;
};

static void start(struct machine *m)
{
    struct store_params params = {.owner = "test", .now_ms = 1};

    m->process = sim_process_new(m->disk);
    sim_process_params(m->process, &params);
    arena_init(&m->f.arena, 1 << 20);
    assert_int_equal(store_open(&params, &m->f.store, m->f.text, sizeof(m->f.text)), X4_OK);
}

static void switch_off(struct machine *m)
{
    sim_disk_cut(m->disk);
    store_close(&m->f.store);
    sim_process_free(&m->process);
    arena_free(&m->f.arena);
}

/* The nth change cuts the power, or the nth of the calls fails. False: there were fewer. */
static bool survives(unsigned calls, uint64_t nth)
{
    struct machine m = {.disk = sim_disk_new(nth)};
    struct store_object object;
    uint32_t confirmed = 0;
    bool accepted;

    start(&m);
    sim_disk_fail(m.disk, calls, nth, 1);
    sim_disk_cut_after(m.disk, calls ? 0 : nth);
    while (confirmed < STEPS && step(&m.f, confirmed + 1) == X4_OK)
        confirmed++;
    accepted = confirmed == STEPS && complete(&m.f, true) == X4_OK;
    sim_disk_fail(m.disk, 0, 0, 0);
    sim_disk_cut_after(m.disk, 0);
    if (calls) /* would take blocks that were wrongly thought to be free */
        put_large(&m.f, OTHER, OTHER + 1, (uint64_t)STEPS * LIMIT_CHUNK);
    switch_off(&m);
    start(&m);
    put_large(&m.f, OTHER + 2, OTHER + 3, (uint64_t)STEPS * LIMIT_CHUNK);
    if (!accepted && store_get_object(m.f.store, ID, &m.f.arena, &object) == X4_ENOTFOUND) {
        assert_in_range(steps_kept(&m.f), confirmed, confirmed + 1);
        go_on(&m.f);
        assert_int_equal(complete(&m.f, true), X4_OK);
    }
    assert_complete(&m.f);
    switch_off(&m);
    sim_disk_free(&m.disk);
    return !accepted;
}

static void at_every_call(unsigned calls)
{
    uint64_t nth = 1;

    while (survives(calls, nth))
        nth++;
    assert_true(nth > (uint64_t)2 * STEPS);
}

static void power_fails_during_every_change(void **state)
{
    (void)state;
    at_every_call(0);
}

static void every_write_and_flush_fails(void **state)
{
    (void)state;
    at_every_call(SIM_DISK_WRITE);
    at_every_call(SIM_DISK_SYNC);
}

int main(void)
{
    static const struct CMUnitTest contract[] = {
        CASE(grows_and_becomes_an_object),
        CASE(can_be_set_back),
        CASE(goes_with_its_chunks),
    };
    static const struct CMUnitTest failures[] = {
        cmocka_unit_test(power_fails_during_every_change),
        cmocka_unit_test(every_write_and_flush_fails),
    };

    return RUN_EVERYWHERE(contract) + cmocka_run_group_tests(failures, NULL, NULL);
}
