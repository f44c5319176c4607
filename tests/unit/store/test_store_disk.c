/* SPDX-License-Identifier: Apache-2.0 */
/* The store on the simulated disk: power fails in the midst of every change that a workload makes,
 * again and again with other luck. What was said to be done is there, nothing is there by half. And
 * the simulated disk itself: does it lose, tear and lie as it says? */
#include "disk.h"
#include "fixture.h"
#include "store/backup/backup.h"
#include "store/disk/files.h"
#include "store/sqlite/wal_audit.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

enum { MESSAGES = 8, LARGE = 2 * LIMIT_CHUNK + 100, SEEDS = 2, CHANGES_MAX = 4000 };
enum { MILLION = 1000000 };

/* What became of a message, as far as the store has said. */
enum fate { UNKNOWN, PUT, NOT_PUT, DELETED };

struct message {
    int64_t id; /* of the object; the item's is one more */
    bool handed;
    bool large;
    bool reported; /* with a report, two ids later, that shares its content and stays */
    bool deleting; /* handed over */
    int put;       /* results; 1: not yet */
    int deleted;
};

struct world {
    struct sim_disk *disk;
    struct sim_process *process;
    struct fixture f;
    struct message messages[MESSAGES];
    int64_t last_id;
    int checkpoint_pages; /* as in struct store_params */
    bool reports;         /* there are some on every second message */
};

/* ---- a machine ------------------------------------------------------------------------------- */

static int start(struct world *w)
{
    w->process = sim_process_new(w->disk);
    w->f.params = (struct store_params){
        .owner = "here", .now_ms = 1800000000000, .checkpoint_pages = w->checkpoint_pages};
    sim_process_params(w->process, &w->f.params);
    return store_open(&w->f.params, &w->f.store, w->f.text, sizeof(w->f.text));
}

#undef stop /* cmocka 2 has a macro of this name. */

static void stop(struct world *w)
{
    store_close(&w->f.store);
    sim_process_free(&w->process);
}

static void world_new(struct world *w, uint64_t seed)
{
    *w = (struct world){.disk = sim_disk_new(seed)};
    arena_init(&w->f.arena, 1 << 20);
}

static void world_free(struct world *w)
{
    stop(w);
    arena_free(&w->f.arena);
    sim_disk_free(&w->disk);
}

static void start_again(struct world *w)
{
    stop(w);
    assert_int_equal(start(w), X4_OK);
}

/* ---- a workload ------------------------------------------------------------------------------ */

static void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* In the object's transaction or before it, each in its own, as they come from a peer. */
static void put_chunks(struct world *w, const struct message *m, struct store_txn *txn)
{
    static uint8_t chunk[LIMIT_CHUNK];

    for (uint32_t seq = 0; seq < 3; seq++) {
        const size_t len = seq < 2 ? LIMIT_CHUNK : LARGE % LIMIT_CHUNK;
        struct store_txn *own = txn ? NULL : store_begin(w->f.store);

        fill_pattern(chunk, len, (uint64_t)m->id + seq * LIMIT_CHUNK);
        store_put_chunk(txn ? txn : own, m->id, seq, slice_make(chunk, len));
        if (own)
            store_commit(&own, NULL, NULL);
    }
}

static void put_report(struct world *w, const struct store_object *subject, struct store_txn *txn)
{
    const int64_t id = subject->id + 2;
    const struct store_item item = make_item(id + 1, id);
    struct store_object report = *subject;

    report.id = id;
    report.content = SLICE_NONE;
    store_put_object(txn, &report);
    store_share_content(txn, subject->id, id);
    store_put_item(txn, &item);
    w->last_id = item.id;
}

static void hand_over(struct world *w, struct message *m, int number)
{
    struct store_object object;
    struct store_item item;
    struct store_txn *txn;

    *m = (struct message){.id = store_new_id(w->f.store),
                          .handed = true,
                          .large = number % 3 != 0,
                          .reported = w->reports && number % 2,
                          .put = 1,
                          .deleted = 1};
    for (int i = 0; i < 3; i++) /* the item's and the report's */
        store_new_id(w->f.store);
    object = make_object(&w->f, m->id, "some content");
    item = make_item(m->id + 1, m->id);
    assert_true(m->id > w->last_id);
    w->last_id = m->id + 1;
    if (m->large) {
        object.content = SLICE_NONE;
        object.content_len = LARGE;
        if (number % 3 == 2)
            put_chunks(w, m, NULL);
    }
    if (m->large && number % 2)
        store_flush(w->f.store);
    txn = store_begin(w->f.store);
    if (m->large && number % 3 == 1)
        put_chunks(w, m, txn);
    store_put_object(txn, &object);
    store_put_item(txn, &item);
    if (m->reported)
        put_report(w, &object, txn);
    store_commit(&txn, keep_result, &m->put);
}

static void take_away(struct world *w, struct message *m)
{
    struct store_txn *txn = store_begin(w->f.store);

    m->deleting = true;
    store_delete_item(txn, m->id + 1, m->id);
    store_commit(&txn, keep_result, &m->deleted);
}

/* After it the log is overwritten. */
static void put_entry(struct world *w, int number)
{
    const struct store_entry entry = {.dn = SLICE_LIT("/cn=it"),
                                      .class_name = SLICE_LIT("class"),
                                      .json = number % 4 ? SLICE_LIT("{}") : SLICE_LIT("[]")};
    struct store_txn *txn = store_begin(w->f.store);

    store_put_entry(txn, &entry);
    store_commit(&txn, NULL, NULL);
}

/* Messages in groups of two; with each group one of the last goes, and its room is free again when
 * that is durable, not before. The store is closed and opened in between, so that the log is moved
 * into the database. */
static void work(struct world *w)
{
    for (int i = 0; i < MESSAGES && !sim_process_is_dead(w->process); i += 2) {
        if (i == MESSAGES / 2) {
            stop(w);
            if (start(w))
                return;
        }
        put_entry(w, i);
        if (i >= 2 && w->messages[i - 1].put == X4_OK)
            take_away(w, &w->messages[i - 1]);
        hand_over(w, &w->messages[i], i);
        hand_over(w, &w->messages[i + 1], i + 1);
        store_flush(w->f.store);
    }
}

/* ---- what must be true ----------------------------------------------------------------------- */

static void check_content(struct world *w, const struct message *m, int64_t object_id)
{
    static uint8_t want[LARGE];
    static uint8_t octets[LARGE];
    size_t got = 0;

    if (!m->large) {
        assert_content(&w->f, object_id, "some content");
        return;
    }
    assert_int_equal(store_read_content(w->f.store, object_id, 0, octets, LARGE, &got), X4_OK);
    assert_int_equal(got, LARGE);
    fill_pattern(want, LARGE, (uint64_t)m->id);
    assert_memory_equal(octets, want, LARGE);
}

static void check_message(struct world *w, const struct message *m)
{
    struct store_object object;
    struct store_item item;
    int rc = store_get_object(w->f.store, m->id, &w->f.arena, &object);

    assert_int_equal(store_get_item(w->f.store, m->id + 1, &w->f.arena, &item), rc);
    assert_true(rc == X4_OK || rc == X4_ENOTFOUND);
    if (m->put == X4_OK && !m->deleting)
        assert_int_equal(rc, X4_OK);
    if (m->deleted == X4_OK)
        assert_int_equal(rc, X4_ENOTFOUND);
    if (rc == X4_OK)
        check_content(w, m, m->id);
    if (m->reported && (rc == X4_OK || m->put == X4_OK))
        check_content(w, m, m->id + 2);
}

static void check_all(struct world *w)
{
    for (int i = 0; i < MESSAGES; i++) {
        if (w->messages[i].handed)
            check_message(w, &w->messages[i]);
    }
    assert_sound(&w->f);
    assert_false(store_log_audit(w->f.store)->damaged); /* a torn end is no damage */
    assert_true(store_new_id(w->f.store) > w->last_id);
}

/* ---- power cuts ------------------------------------------------------------------------------ */

/* One run with the power failing in the n-th change; false: there are fewer. */
static bool cut_once(uint64_t seed, uint64_t n)
{
    struct world w;
    bool was_cut;

    world_new(&w, seed);
    w.reports = true;
    sim_disk_cut_after(w.disk, n);
    if (start(&w) == X4_OK)
        work(&w);
    was_cut = sim_disk_counts(w.disk)->cuts > 0;
    sim_disk_cut_after(w.disk, 0);
    start_again(&w);
    check_all(&w);
    /* again in the midst of what closing and opening do, or right after */
    sim_disk_cut_after(w.disk, 1 + (seed + n) % 17);
    stop(&w);
    if (start(&w) == X4_OK)
        sim_disk_cut(w.disk);
    sim_disk_cut_after(w.disk, 0);
    start_again(&w);
    check_all(&w);
    world_free(&w);
    return was_cut;
}

static void power_may_fail_in_every_change(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        uint64_t n = 1;

        while (n < CHANGES_MAX && cut_once(seed * 1000 + n, n))
            n++;
        assert_in_range(n, 60, CHANGES_MAX - 1);
    }
}

/* Every call fails in turn, and the power after the work is done. */
static bool fail_once(unsigned call, uint64_t n, uint64_t times)
{
    struct world w;
    bool failed;

    world_new(&w, n);
    w.reports = true;
    assert_int_equal(start(&w), X4_OK);
    sim_disk_fail(w.disk, call, n, times);
    work(&w);
    sim_disk_fail(w.disk, 0, 0, 0);
    failed = sim_disk_counts(w.disk)->failed > 0;
    if (w.f.store) /* it goes on, so what had failed is not there and cannot come back */
        assert_int_equal(put_message(&w.f, 1, 2, "goes on"), X4_OK);
    sim_disk_cut(w.disk);
    start_again(&w);
    check_all(&w);
    world_free(&w);
    return failed;
}

static void every_call_may_fail_and_then_the_power(void **state)
{
    static const unsigned calls[] = {SIM_DISK_WRITE, SIM_DISK_SYNC, SIM_DISK_ANY};

    (void)state;
    for (size_t i = 0; i < sizeof(calls) / sizeof(calls[0]); i++) {
        for (uint64_t times = 1; times <= 3; times++) {
            uint64_t n = 1;

            while (n < CHANGES_MAX && fail_once(calls[i], n, times))
                n += 1 + n / 40;
            assert_in_range(n, 10, CHANGES_MAX - 1);
        }
    }
}

/* What was refused is not there after a crash either, be it that something was accepted after it.
 */
static void what_was_refused_stays_away(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 200; seed++) {
        struct store_object object;
        struct world w;

        world_new(&w, seed);
        assert_int_equal(start(&w), X4_OK);
        assert_int_equal(put_message(&w.f, 1, 2, "before"), X4_OK);
        sim_disk_fail(w.disk, SIM_DISK_SYNC, 1, 1);
        assert_int_equal(put_message(&w.f, 3, 4, "refused"), X4_EIO);
        if (seed % 2)
            assert_int_equal(put_message(&w.f, 5, 6, "after"), X4_OK);
        sim_disk_cut(w.disk);
        start_again(&w);
        assert_content(&w.f, 1, "before");
        if (seed % 2)
            assert_content(&w.f, 5, "after");
        assert_int_equal(store_get_object(w.f.store, 3, &w.f.arena, &object), X4_ENOTFOUND);
        assert_sound(&w.f);
        world_free(&w);
    }
}

/* A process ends while its disk fails. The next one is shown what the system took for written and
 * never wrote: what it builds on that must not fall with it. */
static void next_process_does_not_build_on_what_was_not_written(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 200; seed++) {
        struct world w;

        world_new(&w, seed);
        assert_int_equal(start(&w), X4_OK);
        assert_int_equal(put_message(&w.f, 1, 2, "before"), X4_OK);
        sim_disk_fail(w.disk, SIM_DISK_SYNC, 1, 1000);
        assert_int_equal(put_message(&w.f, 3, 4, "perhaps"), X4_EIO);
        stop(&w);
        sim_disk_fail(w.disk, 0, 0, 0);
        assert_int_equal(start(&w), X4_OK);
        assert_int_equal(put_message(&w.f, 5, 6, "after"), X4_OK);
        sim_disk_cut(w.disk);
        start_again(&w);
        assert_content(&w.f, 1, "before");
        assert_content(&w.f, 5, "after");
        assert_sound(&w.f);
        world_free(&w);
    }
}

/* Who asks hears of it, until it is over. */
static void trouble_is_known_until_it_is_over(void **state)
{
    struct world w;
    int error;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    assert_null(store_write_fault(w.f.store, &error));
    assert_int_equal(error, X4_OK);
    sim_disk_fail(w.disk, SIM_DISK_SYNC, 1, 1000);
    assert_int_equal(put_message(&w.f, 1, 2, "x"), X4_EIO);
    assert_non_null(strstr(store_write_fault(w.f.store, &error), "disk I/O error"));
    assert_int_equal(error, X4_EIO);
    store_flush(w.f.store);
    assert_non_null(store_write_fault(w.f.store, &error));
    sim_disk_fail(w.disk, 0, 0, 0);
    store_flush(w.f.store); /* with what was tried because it was asked for */
    assert_null(store_write_fault(w.f.store, &error));
    world_free(&w);
}

/* The log goes into the database bit by bit, as readers allow it, and now and then a flush fails,
 * of the log or of the database. Nothing that was accepted depends on what was never written. */
static void failed_flush_of_the_database_loses_nothing(void **state)
{
    const struct sim_disk_chances chances = {.sync_fails = MILLION / 20};
    const struct sim_disk_chances none = {.sync_fails = 0};
    enum { COUNT = 60 };
    static char content[20000]; /* several pages that are written but once */

    (void)state;
    memset(content, 'x', sizeof(content) - 1);
    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct world w;
        int results[COUNT];

        world_new(&w, seed);
        w.checkpoint_pages = 20;
        assert_int_equal(start(&w), X4_OK);
        sim_disk_set_readers(w.disk, MILLION / 2);
        sim_disk_set_chances(w.disk, &chances);
        for (int i = 0; i < COUNT; i++)
            results[i] = put_message(&w.f, 2 * i + 1, 2 * i + 2, content);
        sim_disk_set_chances(w.disk, &none);
        stop(&w);
        sim_disk_cut(w.disk);
        assert_int_equal(start(&w), X4_OK);
        assert_sound(&w.f);
        for (int i = 0; i < COUNT; i++) {
            if (results[i] == X4_OK)
                assert_content(&w.f, 2 * i + 1, content);
        }
        world_free(&w);
    }
}

static void full_disk_refuses_and_goes_on(void **state)
{
    (void)state;
    for (uint64_t room = 0; room < 40; room++) {
        struct world w;
        int refused = 0;

        world_new(&w, room);
        assert_int_equal(start(&w), X4_OK);
        sim_disk_set_capacity(w.disk, sim_disk_used(w.disk) + room * 4096);
        assert_true(store_free_space(w.f.store) == (int64_t)room * 4096);
        work(&w);
        for (int i = 0; i < MESSAGES; i++) {
            if (!w.messages[i].handed || w.messages[i].put == X4_OK)
                continue;
            /* missing: an earlier transaction with a chunk of it was refused */
            if (!w.messages[i].large || w.messages[i].put != X4_EMISSING)
                assert_int_equal(w.messages[i].put, X4_EFULL);
            refused++;
        }
        if (room == 0)
            assert_true(refused > 0 && sim_disk_counts(w.disk)->full > 0);
        sim_disk_set_capacity(w.disk, 0);
        if (!w.f.store)
            start_again(&w);
        assert_int_equal(put_message(&w.f, 1, 2, "goes on"), X4_OK);
        start_again(&w);
        check_all(&w);
        world_free(&w);
    }
}

/* ---- a disk that the queue has filled ------------------------------------------------------- */

enum end { KILLED, STOPPED, CUT, ENDS };
enum { SMALL_DISK = 24 * 1024 * 1024, FILLING_MAX = 2000 };

/* Short and long ones until several in a row are refused; how many were accepted. */
static int fill_disk(struct world *w)
{
    static char content[20000];
    int refused = 0;
    int count = 0;

    memset(content, 'x', sizeof(content) - 1);
    while (refused < 10 && count < FILLING_MAX) {
        const int64_t id = 1 + 2 * count;
        int rc;

        if (count % 10 == 9) {
            struct message m;

            hand_over(w, &m, 1); /* in the store's own numbers */
            store_flush(w->f.store);
            take_away(w, &m);
            store_flush(w->f.store);
        }
        rc = put_message(&w->f, id, id + 1, count % 3 ? content : "short");
        assert_true(rc == X4_OK || rc == X4_EFULL);
        refused = rc ? refused + 1 : 0;
        count += !rc;
    }
    assert_in_range(count, 100, FILLING_MAX - 1);
    return count;
}

/* As a message is sent: it goes, and there are records of it. */
static void send_one(struct world *w, int64_t id)
{
    const struct store_event event = {.number = 1, .json = SLICE_LIT("{\"sent\": true}")};
    const struct store_track track = {.mts_id = SLICE_LIT("some identifier of usual length"),
                                      .detail = SLICE_LIT("{}")};

    COMMIT_OK(&w->f, {
        store_put_event(txn, &event);
        store_put_track(txn, &track);
        store_delete_item(txn, id + 1, id);
    });
}

/* Whatever ended the process, and though others take every block that is left: it starts, the queue
 * goes out, and there is room for new messages. */
static void queue_that_filled_the_disk_goes_out(void **state)
{
    (void)state;
    for (int end = 0; end < ENDS; end++) {
        struct world w;
        int count;

        world_new(&w, (uint64_t)end + 1);
        sim_disk_set_capacity(w.disk, SMALL_DISK);
        assert_int_equal(start(&w), X4_OK);
        count = fill_disk(&w);
        if (end == KILLED)
            sim_process_kill(w.process);
        if (end == CUT)
            sim_disk_cut(w.disk);
        stop(&w);
        if (end == KILLED)
            sim_disk_set_capacity(w.disk, sim_disk_used(w.disk));
        assert_int_equal(start(&w), X4_OK);
        sim_disk_set_capacity(w.disk, sim_disk_used(w.disk));
        assert_int_equal(count_items(&w.f), count);
        for (int i = 0; i < count; i++)
            send_one(&w, 1 + 2 * i);
        assert_true(store_free_space(w.f.store) > SMALL_DISK / 4);
        for (int i = 0; i < count / 4; i++)
            assert_int_equal(put_message(&w.f, 10001 + 2 * i, 10002 + 2 * i, "again"), X4_OK);
        assert_sound(&w.f);
        world_free(&w);
    }
}

/* A sync of contents that fails takes with it what else was coming in: it may be lost. */
static void failed_sync_of_contents_is_told_to_all_receptions(void **state)
{
    static const struct store_object other = {
        .id = 21, .kind = STORE_QUARANTINE, .content_len = LIMIT_CHUNK};
    static uint8_t octets[LIMIT_CHUNK];
    struct world w;
    struct store_object object;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    object = make_object(&w.f, 11, NULL);
    object.content_len = LIMIT_CHUNK;
    COMMIT_OK(&w.f, store_put_chunk(txn, 11, 0, slice_make(octets, LIMIT_CHUNK)));
    sim_disk_fail(w.disk, SIM_DISK_SYNC, 1, 1);
    COMMIT_FAILS(&w.f, X4_EIO, {
        store_put_chunk(txn, 21, 0, slice_make(octets, LIMIT_CHUNK));
        store_put_object(txn, &other);
    });
    sim_disk_fail(w.disk, 0, 0, 0);
    COMMIT_FAILS(&w.f, X4_EMISSING, store_put_object(txn, &object));
    object.kind = STORE_QUARANTINE;
    COMMIT_OK(&w.f, {
        store_put_chunk(txn, 11, 0, slice_make(octets, LIMIT_CHUNK));
        store_put_object(txn, &object);
    });
    sim_disk_cut(w.disk);
    start_again(&w);
    assert_int_equal(store_get_object(w.f.store, 11, &w.f.arena, &object), X4_OK);
    assert_sound(&w.f);
    world_free(&w);
}

/* One of a group must fail: all are put again, each alone, and no room is lost on the way. */
static void group_that_is_tried_again_leaves_no_room_taken(void **state)
{
    const struct store_files *files;
    struct world w;
    int file;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    for (int round = 0; round < 50; round++) {
        struct message m[2];
        int claim = 1;
        struct store_txn *txn;

        hand_over(&w, &m[0], 1);
        txn = store_begin(w.f.store);
        store_claim_digest(txn, SLICE_LIT("twice"), 1);
        store_commit(&txn, keep_result, &claim);
        hand_over(&w, &m[1], 4);
        store_flush(w.f.store);
        assert_int_equal(claim, round ? X4_EEXIST : X4_OK);
        take_away(&w, &m[0]);
        take_away(&w, &m[1]);
        store_flush(w.f.store);
        assert_int_equal(m[1].deleted, X4_OK);
    }
    files = w.f.params.files;
    file = files->open(files->ctx, "/store/contents", false);
    assert_in_range(files->size(files->ctx, file), 1, 6 * LIMIT_CHUNK);
    files->close(files->ctx, file);
    world_free(&w);
}

/* ---- processes ------------------------------------------------------------------------------- */

static void killed_process_leaves_what_it_wrote(void **state)
{
    struct world w;
    struct world other;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    assert_int_equal(put_message(&w.f, 1, 2, "x"), X4_OK);
    sim_process_kill(w.process);
    assert_int_equal(put_message(&w.f, 3, 4, "too late"), X4_EIO);
    other = (struct world){.disk = w.disk};
    arena_init(&other.f.arena, 1 << 20);
    assert_int_equal(start(&other), X4_OK); /* before the dead one's memory is freed */
    assert_content(&other.f, 1, "x");
    assert_int_equal(count_items(&other.f), 1);
    stop(&w);
    assert_int_equal(put_message(&other.f, 5, 6, "y"), X4_OK);
    assert_sound(&other.f);
    stop(&other);
    arena_free(&other.f.arena);
    world_free(&w);
}

static int64_t size_of_log(const struct world *w)
{
    const struct store_files *files = w->f.params.files;
    char path[200];
    int64_t size;
    int file;

    snprintf(path, sizeof(path), "%s/store.db-wal", w->f.params.directory);
    file = files->open(files->ctx, path, false);
    assert_true(file >= 0);
    size = files->size(files->ctx, file);
    files->close(files->ctx, file);
    return size;
}

/* Returns how many of the commits after the log's first MiB have made its file longer. */
static unsigned put_many(struct world *w, int64_t count)
{
    unsigned grown = 0;

    for (int64_t id = 1; id < 2 * count; id += 2) {
        const int64_t before = size_of_log(w);

        assert_int_equal(put_message(&w->f, id, id + 1, "x"), X4_OK);
        grown += before > 1024 * 1024 && size_of_log(w) > before;
    }
    return grown;
}

/* Such a commit takes twice as long. The zeros that spare it are neither frames nor damage, whether
 * they have been flushed or not. */
static void log_grows_in_steps(void **state)
{
    (void)state;
    for (int64_t count = 30; count < 70; count += 3) {
        struct world w;

        world_new(&w, (uint64_t)count);
        assert_int_equal(start(&w), X4_OK);
        assert_in_range(put_many(&w, count), 0, 2);
        assert_true(count < 60 || size_of_log(&w) > 2 * 1024 * 1024);
        sim_disk_cut(w.disk);
        start_again(&w);
        assert_false(store_log_audit(w.f.store)->damaged);
        assert_int_equal(count_items(&w.f), count);
        assert_sound(&w.f);
        world_free(&w);
    }
}

static void two_nodes_share_a_disk_by_turns(void **state)
{
    struct world w;
    struct world other;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    other = (struct world){.disk = w.disk};
    arena_init(&other.f.arena, 1 << 20);
    assert_int_equal(start(&other), X4_EBUSY);
    assert_string_equal(other.f.text,
                        "/store is in use by here, process 1, since 2027-01-15T08:00:00Z");
    stop(&w);
    sim_process_free(&other.process);
    assert_int_equal(start(&other), X4_OK);
    stop(&other);
    arena_free(&other.f.arena);
    world_free(&w);
}

/* A tool reads while the server writes. */
static void reader_beside_the_writer(void **state)
{
    struct world w;
    struct world tool;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    tool = (struct world){.disk = w.disk, .process = sim_process_new(w.disk)};
    arena_init(&tool.f.arena, 1 << 20);
    tool.f.params = (struct store_params){.read_only = true};
    sim_process_params(tool.process, &tool.f.params);
    assert_int_equal(put_message(&w.f, 1, 2, "one"), X4_OK);
    assert_int_equal(store_open(&tool.f.params, &tool.f.store, tool.f.text, FIXTURE_TEXT), X4_OK);
    assert_content(&tool.f, 1, "one");
    assert_int_equal(put_message(&w.f, 3, 4, "two"), X4_OK);
    assert_content(&tool.f, 3, "two");
    stop(&w);
    assert_content(&tool.f, 3, "two");
    stop(&tool);
    arena_free(&tool.f.arena);
    world_free(&w);
}

/* ---- backups --------------------------------------------------------------------------------- */

static int put_number(struct world *w, int number)
{
    struct message *m = &w->messages[number];

    hand_over(w, m, number);
    store_flush(w->f.store);
    return m->put;
}

/* As tar does it. */
static void unpack(struct sim_disk *disk, const uint8_t *tar, size_t size)
{
    struct store_params params = {.engine = NULL};
    struct sim_process *process = sim_process_new(disk);
    const struct store_files *files;
    size_t at = 0;

    sim_process_params(process, &params);
    files = params.files;
    assert_int_equal(files->make_directory(files->ctx, "/store"), 0);
    while (at < size && tar[at]) {
        const size_t len = strtoul((const char *)tar + at + 124, NULL, 8);
        char path[120];
        int file;

        snprintf(path, sizeof(path), "/store/%s", (const char *)tar + at);
        file = files->open(files->ctx, path, true);
        assert_true(file >= 0);
        assert_int_equal(files->write(files->ctx, file, slice_make(tar + at + 512, len), 0), 0);
        files->close(files->ctx, file);
        at += 512 + (len + 511) / 512 * 512;
    }
    assert_int_equal(at + 1024, size);
    sim_process_free(&process);
}

static int begin_backup(struct world *w, struct store_backup **out)
{
    struct store_txn *txn = store_begin(w->f.store);

    *out = store_backup_new();
    store_put_backup(txn, *out);
    return commit_wait(&w->f, &txn);
}

/* While it is read, messages go and come, the log grows, and blocks are wanted. */
static void backup_is_the_store_at_one_moment(void **state)
{
    (void)state;
    for (int seed = 1; seed <= 10; seed++) {
        struct world w;
        struct world copy;
        struct store_backup *backup;
        struct store_backup *second;
        uint8_t *tar;
        uint64_t size;
        size_t got;

        world_new(&w, (uint64_t)seed);
        w.checkpoint_pages = 10 + seed;
        assert_int_equal(start(&w), X4_OK);
        for (int i = 0; i < MESSAGES; i++)
            assert_int_equal(put_number(&w, i), X4_OK);
        assert_int_equal(begin_backup(&w, &backup), X4_OK);
        assert_int_equal(begin_backup(&w, &second), X4_EBUSY);
        store_backup_end(&second);
        size = store_backup_size(backup);
        tar = malloc(size);
        assert_non_null(tar);
        for (uint64_t at = 0, n = 0; at < size; at += got, n++) {
            if (n % 4 == 0 && n / 4 < MESSAGES) {
                struct message gone = w.messages[n / 4];
                struct message other;

                take_away(&w, &gone);
                hand_over(&w, &other, 1 + (int)(n / 4) % 2);
                store_flush(w.f.store);
                assert_int_equal(gone.deleted, X4_OK);
            }
            assert_int_equal(store_backup_read(backup, at, tar + at, 16000, &got), X4_OK);
            assert_in_range(got, 1, 16000);
        }
        store_backup_end(&backup);
        assert_int_equal(begin_backup(&w, &backup), X4_OK);
        store_backup_end(&backup);
        world_new(&copy, 1);
        unpack(copy.disk, tar, size);
        free(tar);
        assert_int_equal(start(&copy), X4_OK);
        memcpy(copy.messages, w.messages, sizeof(copy.messages));
        check_all(&copy);
        assert_int_equal(count_items(&copy.f), MESSAGES);
        world_free(&copy);
        assert_sound(&w.f);
        world_free(&w);
    }
}

/* Where there is no room for both, messages come first. */
static void backup_gives_way_to_messages(void **state)
{
    static char content[20000];
    struct world w;
    struct store_backup *backup;
    uint8_t octets[1000];
    size_t got;

    (void)state;
    memset(content, 'x', sizeof(content) - 1);
    world_new(&w, 1);
    sim_disk_set_capacity(w.disk, SMALL_DISK);
    assert_int_equal(start(&w), X4_OK);
    assert_int_equal(begin_backup(&w, &backup), X4_OK);
    assert_int_equal(store_backup_read(backup, 600, octets, sizeof(octets), &got), X4_OK);
    for (int64_t id = 1; id < 1000; id += 2)
        assert_int_equal(put_message(&w.f, id, id + 1, content), X4_OK);
    assert_int_equal(store_backup_read(backup, 600, octets, sizeof(octets), &got), X4_EIO);
    store_backup_end(&backup);
    world_free(&w);
}

/* What a tool does while it reads. */
struct visit {
    struct world *server;
    int result;
};

static bool start_server_meanwhile(void *ctx, const struct store_queued *queued)
{
    struct visit *visit = ctx;

    (void)queued;
    stop(visit->server);
    visit->result = start(visit->server);
    if (!visit->result)
        visit->result = put_message(&visit->server->f, 3, 4, "two");
    return false;
}

/* A backup or a shell in the midst of reading is no reason to wait, or not to start. */
static void reader_does_not_keep_the_server_from_starting(void **state)
{
    struct world w;
    struct world tool;
    struct visit visit = {.server = &w, .result = -1};

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    assert_int_equal(put_message(&w.f, 1, 2, "one"), X4_OK);
    tool = (struct world){.disk = w.disk, .process = sim_process_new(w.disk)};
    arena_init(&tool.f.arena, 1 << 20);
    tool.f.params = (struct store_params){.read_only = true};
    sim_process_params(tool.process, &tool.f.params);
    assert_int_equal(store_open(&tool.f.params, &tool.f.store, tool.f.text, FIXTURE_TEXT), X4_OK);
    assert_int_equal(store_scan_items(tool.f.store, start_server_meanwhile, &visit), X4_OK);
    assert_int_equal(visit.result, X4_OK);
    assert_in_range(sim_process_take_delay(w.process), 0, 500);
    assert_content(&tool.f, 3, "two");
    stop(&tool);
    assert_content(&w.f, 1, "one");
    assert_sound(&w.f);
    arena_free(&tool.f.arena);
    world_free(&w);
}

/* And one that writes is not another node. */
static void program_that_writes_is_told_as_such(void **state)
{
    struct sim_process *shell;
    struct store_params params = {.engine = NULL};
    struct world w;
    sqlite3 *db;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    shell = sim_process_new(w.disk);
    sim_process_params(shell, &params);
    assert_int_equal(sqlite3_open_v2("/store/store.db", &db, SQLITE_OPEN_READWRITE, params.vfs),
                     SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, "BEGIN IMMEDIATE", NULL, NULL, NULL), SQLITE_OK);
    stop(&w);
    assert_int_equal(start(&w), X4_ETIMEOUT);
    assert_non_null(strstr(w.f.text, "/store/store.db: some other program"));
    sqlite3_close(db);
    stop(&w);
    assert_int_equal(start(&w), X4_OK);
    sim_process_free(&shell);
    world_free(&w);
}

static void slow_syncs_take_virtual_time(void **state)
{
    const struct sim_disk_chances chances = {.sync_is_slow = 1000000, .slow_ms = 10};
    struct world w;
    int64_t ms;

    (void)state;
    world_new(&w, 1);
    assert_int_equal(start(&w), X4_OK);
    assert_int_equal(sim_process_take_delay(w.process), 0);
    sim_disk_set_chances(w.disk, &chances);
    assert_int_equal(put_message(&w.f, 1, 2, "x"), X4_OK);
    ms = sim_process_take_delay(w.process);
    assert_in_range(ms, 1, 10 * (int64_t)sim_disk_counts(w.disk)->slow);
    assert_int_equal(sim_process_take_delay(w.process), 0);
    world_free(&w);
}

/* ---- the disk itself ------------------------------------------------------------------------- */

enum care { NOT_SYNCED, SYNCED, SYNC_FAILED };

static const struct store_files *new_process(struct sim_disk *disk, struct sim_process **process)
{
    struct store_params params = {.engine = NULL};

    *process = sim_process_new(disk);
    sim_process_params(*process, &params);
    return params.files;
}

static void write_file(const struct store_files *files, enum care care)
{
    uint8_t octets[2 * SIM_SECTOR];
    const int file = files->open(files->ctx, "/file", true);

    memset(octets, 7, sizeof(octets));
    assert_true(file >= 0);
    assert_int_equal(files->sync_directory(files->ctx, "/"), 0);
    assert_int_equal(files->write(files->ctx, file, slice_make(octets, sizeof(octets)), 0), 0);
    if (care == SYNC_FAILED)
        assert_int_equal(files->sync(files->ctx, file), -EIO);
    if (care != NOT_SYNCED)
        assert_int_equal(files->sync(files->ctx, file), 0);
}

/* Two sectors are written; how many octets of them are there after a cut. */
static unsigned left_after_cut(uint64_t seed, enum care care)
{
    struct sim_disk *disk = sim_disk_new(seed);
    struct sim_process *process;
    const struct store_files *files = new_process(disk, &process);
    uint8_t got[2 * SIM_SECTOR] = {0};
    unsigned left = 0;

    sim_disk_fail(disk, SIM_DISK_SYNC, 2, care == SYNC_FAILED);
    write_file(files, care);
    if (care != SYNC_FAILED)
        assert_int_equal(sim_disk_is_clean(disk), care == SYNCED);
    sim_disk_cut(disk);
    assert_true(sim_disk_is_clean(disk));
    sim_process_free(&process);
    files = new_process(disk, &process);
    assert_true(
        files->read(files->ctx, files->open(files->ctx, "/file", true), got, sizeof(got), 0) >= 0);
    for (size_t i = 0; i < sizeof(got); i++)
        left += got[i] == 7;
    sim_process_free(&process);
    sim_disk_free(&disk);
    return left;
}

static void cut_loses_keeps_and_tears_what_was_not_synced(void **state)
{
    unsigned none = 0;
    unsigned all = 0;
    unsigned one = 0;
    unsigned torn = 0;

    (void)state;
    for (uint64_t seed = 0; seed < 300; seed++) {
        const unsigned left = left_after_cut(seed, NOT_SYNCED);

        none += left == 0;
        one += left == SIM_SECTOR;
        all += left == 2 * SIM_SECTOR;
        torn += left % SIM_SECTOR != 0;
        assert_int_equal(left_after_cut(seed, NOT_SYNCED), left);
        assert_int_equal(left_after_cut(seed, SYNCED), 2 * SIM_SECTOR);
    }
    assert_true(none > 10 && all > 10 && one > 10 && torn > 10);
}

static void second_sync_does_not_mend_the_first(void **state)
{
    unsigned lost = 0;
    unsigned kept = 0;

    (void)state;
    for (uint64_t seed = 0; seed < 300; seed++) {
        const unsigned left = left_after_cut(seed, SYNC_FAILED);

        lost += left == 0;
        kept += left == 2 * SIM_SECTOR;
    }
    assert_true(lost > 10 && kept > 10);
}

/* Names that were made or removed, without a sync of their directory. */
static void cut_loses_and_keeps_names(void **state)
{
    unsigned made = 0;
    unsigned removed = 0;

    (void)state;
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct sim_disk *disk = sim_disk_new(seed);
        struct sim_process *process;
        const struct store_files *files = new_process(disk, &process);

        assert_int_equal(files->make_directory(files->ctx, "/kept"), 0);
        assert_int_equal(files->sync_directory(files->ctx, "/"), 0);
        assert_int_equal(files->make_directory(files->ctx, "/kept"), -EEXIST);
        assert_true(files->open(files->ctx, "/kept/old", true) >= 0);
        assert_int_equal(files->open(files->ctx, "/missing/file", true), -ENOENT);
        assert_int_equal(files->sync_directory(files->ctx, "/kept"), 0);
        assert_int_equal(files->make_directory(files->ctx, "/new"), 0);
        assert_true(files->open(files->ctx, "/new/file", true) >= 0);
        sim_disk_cut(disk);
        assert_int_equal(files->exists(files->ctx, "/kept"), -EIO);
        sim_process_free(&process);
        files = new_process(disk, &process);
        assert_int_equal(files->exists(files->ctx, "/kept"), 0);
        assert_int_equal(files->exists(files->ctx, "/kept/old"), 0);
        made += files->exists(files->ctx, "/new") == 0;
        removed += files->exists(files->ctx, "/new/file") != 0;
        if (files->exists(files->ctx, "/new") != 0)
            assert_int_equal(files->exists(files->ctx, "/new/file"), -ENOENT);
        sim_process_free(&process);
        sim_disk_free(&disk);
    }
    assert_in_range(made, 20, 180);
    assert_in_range(removed, 20, 190);
}

#undef CASE
#define CASE(name) cmocka_unit_test(name)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(cut_loses_keeps_and_tears_what_was_not_synced),
        CASE(second_sync_does_not_mend_the_first),
        CASE(cut_loses_and_keeps_names),
        CASE(power_may_fail_in_every_change),
        CASE(every_call_may_fail_and_then_the_power),
        CASE(what_was_refused_stays_away),
        CASE(next_process_does_not_build_on_what_was_not_written),
        CASE(trouble_is_known_until_it_is_over),
        CASE(failed_flush_of_the_database_loses_nothing),
        CASE(full_disk_refuses_and_goes_on),
        CASE(queue_that_filled_the_disk_goes_out),
        CASE(failed_sync_of_contents_is_told_to_all_receptions),
        CASE(group_that_is_tried_again_leaves_no_room_taken),
        CASE(killed_process_leaves_what_it_wrote),
        CASE(log_grows_in_steps),
        CASE(two_nodes_share_a_disk_by_turns),
        CASE(reader_beside_the_writer),
        CASE(reader_does_not_keep_the_server_from_starting),
        CASE(program_that_writes_is_told_as_such),
        CASE(backup_is_the_store_at_one_moment),
        CASE(backup_gives_way_to_messages),
        CASE(slow_syncs_take_virtual_time),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
