/* SPDX-License-Identifier: Apache-2.0 */
/* The store returns the space of a backlog to a simulated disk, and takes it again for the next
 * one, also if the disk fails, loses power or is filled by others meanwhile. */
#include "base/units.h"
#include "disk_workload.h"
#include "store/backup/backup.h"
#include "store/disk/files.h"
#include "store/space.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>

enum {
    SMALL_OCTETS = 60000, /* stored in the database */
    LARGE_OCTETS = 8 * LIMIT_CHUNK + 100,
    BACKLOG = 240,    /* messages: 13 MiB in the database, and 6 MiB in the file of contents */
    LARGE_EVERY = 20, /* The last message is large and stays, so truncation does not help. */
    KEPT_EVERY = 79,
    GROUP = 20,
    PERIOD_MS = 30 * 1000,
    BATCHES = 40,
    /* The store keeps a reserve of 2 MiB, and the rest of a trunk of 4 MiB. */
    RETURNED_LEAST = 11 * MIB,
    LATER = 100000, /* the first id of a second backlog */
    AMPLE = 2000 * MIB,
};

static char text[SMALL_OCTETS + 1];

static bool is_large(int n)
{
    return n % LARGE_EVERY == LARGE_EVERY - 1;
}

static bool is_kept(int n)
{
    return n % KEPT_EVERY == 0 || n == BACKLOG - 1;
}

static void add_small(struct world *w, struct store_txn *txn, int64_t id)
{
    struct store_object object = make_object(&w->f, id, NULL);
    const struct store_item item = make_item(id + 1, id);

    object.content = slice_str(text);
    object.content_len = SMALL_OCTETS;
    store_put_object(txn, &object);
    store_put_item(txn, &item);
}

static void queue_backlog(struct world *w)
{
    for (int first = 0; first < BACKLOG; first += GROUP) {
        struct store_txn *txn = store_begin(w->f.store);

        for (int n = first; n < first + GROUP; n++) {
            if (is_large(n))
                put_large(&w->f, 2 * n + 1, 2 * n + 2, LARGE_OCTETS);
            else
                add_small(w, txn, 2 * n + 1);
        }
        assert_int_equal(commit_wait(&w->f, &txn), X4_OK);
    }
}

static void drain_backlog(struct world *w)
{
    for (int first = 0; first < BACKLOG; first += GROUP) {
        struct store_txn *txn = store_begin(w->f.store);

        for (int n = first; n < first + GROUP; n++) {
            if (!is_kept(n))
                store_delete_item(txn, 2 * n + 2, 2 * n + 1);
        }
        assert_int_equal(commit_wait(&w->f, &txn), X4_OK);
    }
}

/* Returns the space in use after a restart, which has emptied the log. */
static int64_t begin_after_backlog(struct world *w, uint64_t seed)
{
    world_new(w, seed);
    w->checkpoint_pages = 4000;
    sim_disk_set_capacity(w->disk, AMPLE);
    assert_int_equal(start(w), X4_OK);
    queue_backlog(w);
    drain_backlog(w);
    start_again(w);
    return (int64_t)sim_disk_used(w->disk);
}

/* Without a thread, the store runs one batch after each commit. */
static void review(struct world *w, int64_t reserve, int64_t now_ms)
{
    for (int i = 0; i < BATCHES; i++) {
        struct store_txn *txn = store_begin(w->f.store);

        store_review_space(w->f.store, reserve, now_ms);
        commit_wait(&w->f, &txn);
    }
}

static void let_time_pass(struct world *w)
{
    for (int period = 1; period <= 3; period++)
        review(w, 0, period * PERIOD_MS);
}

static void assert_returned(const struct world *w, int64_t used_before)
{
    assert_in_range(used_before - (int64_t)sim_disk_used(w->disk), RETURNED_LEAST, used_before);
}

static void assert_kept_mail(struct world *w)
{
    static uint8_t wanted[LARGE_OCTETS], octets[LARGE_OCTETS];

    fill_pattern(wanted, LARGE_OCTETS, 0);
    for (int n = 0; n < BACKLOG; n++) {
        size_t got = 0;

        if (!is_kept(n))
            continue;
        assert_int_equal(store_read_content(w->f.store, 2 * n + 1, 0, octets, LARGE_OCTETS, &got),
                         X4_OK);
        assert_int_equal(got, is_large(n) ? LARGE_OCTETS : SMALL_OCTETS);
        assert_memory_equal(octets, is_large(n) ? (void *)wanted : text, got);
    }
    assert_sound(&w->f);
}

/* Queues groups of small messages until one is refused. Returns how many were accepted. */
static int queue_more(struct world *w, int64_t first_id, int groups, int group)
{
    for (int done = 0; done < groups * group; done += group) {
        struct store_txn *txn = store_begin(w->f.store);

        for (int n = done; n < done + group; n++)
            add_small(w, txn, first_id + 2 * n);
        if (commit_wait(&w->f, &txn))
            return done;
    }
    return groups * group;
}

static void assert_later_mail(struct world *w, int count)
{
    static uint8_t octets[SMALL_OCTETS];

    for (int n = 0; n < count; n++) {
        size_t got = 0;

        assert_int_equal(
            store_read_content(w->f.store, LATER + 2 * n, 0, octets, SMALL_OCTETS, &got), X4_OK);
        assert_int_equal(got, SMALL_OCTETS);
        assert_memory_equal(octets, text, got);
    }
}

/* ---- when space is returned ------------------------------------------------------------------ */

static void space_is_returned_when_it_has_stayed_free(void **state)
{
    struct world w;
    const int64_t used = begin_after_backlog(&w, 1);

    (void)state;
    review(&w, 0, PERIOD_MS);
    review(&w, 0, 2 * PERIOD_MS - 1);
    assert_int_equal(sim_disk_counts(w.disk)->punches, 0);
    review(&w, 0, 2 * PERIOD_MS);
    assert_returned(&w, used);
    assert_int_equal(store_stranded_space(w.f.store), 0);
    assert_kept_mail(&w);
    world_free(&w);
}

static void space_that_is_reused_is_kept(void **state)
{
    struct world w;

    (void)state;
    world_new(&w, 1);
    sim_disk_set_capacity(w.disk, AMPLE);
    assert_int_equal(start(&w), X4_OK);
    for (int period = 1; period <= 4; period++) {
        queue_backlog(&w);
        drain_backlog(&w);
        COMMIT_OK(&w.f, {
            for (int n = 0; n < BACKLOG; n++)
                if (is_kept(n))
                    store_delete_item(txn, 2 * n + 2, 2 * n + 1);
        });
        const uint64_t used = sim_disk_used(w.disk);

        review(&w, 0, period * PERIOD_MS);
        assert_int_equal(sim_disk_used(w.disk), used);
    }
    assert_int_equal(sim_disk_counts(w.disk)->punches, 0);
    world_free(&w);
}

static void space_is_returned_at_once_if_it_is_short(void **state)
{
    (void)state;
    for (int is_full = 0; is_full <= 1; is_full++) {
        struct world w;
        const int64_t used = begin_after_backlog(&w, 1);

        if (is_full)
            sim_disk_set_capacity(w.disk, (uint64_t)used);
        review(&w, is_full ? 0 : AMPLE, 1);
        assert_returned(&w, used);
        assert_kept_mail(&w);
        world_free(&w);
    }
}

static int refuse_punch(void *ctx, int file, int64_t from, int64_t len)
{
    (void)ctx, (void)file, (void)from, (void)len;
    return -EOPNOTSUPP;
}

static void file_system_without_holes_keeps_the_space_for_mail(void **state)
{
    struct world w;
    const int64_t used = begin_after_backlog(&w, 1);

    (void)state;
    ((struct store_files *)(uintptr_t)w.f.params.files)->punch = refuse_punch;
    sim_disk_set_capacity(w.disk, (uint64_t)used);
    let_time_pass(&w);
    assert_in_range(store_stranded_space(w.f.store), RETURNED_LEAST, used);
    assert_int_equal(queue_more(&w, LATER, 150, 1), 150);
    assert_kept_mail(&w);
    world_free(&w);
}

/* ---- who may still need it ------------------------------------------------------------------- */

static int64_t count_content(sqlite3 *db)
{
    static const char sql[] = "SELECT SUM(LENGTH(RTRIM(content, 'x')) = 0) FROM objects";
    sqlite3_stmt *stmt;
    int64_t count;

    assert_int_equal(sqlite3_prepare_v2(db, sql, -1, &stmt, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(stmt), SQLITE_ROW);
    count = sqlite3_column_int64(stmt, 0);
    sqlite3_finalize(stmt);
    return count;
}

static void reader_keeps_its_snapshot(void **state)
{
    struct world w;
    sqlite3 *db;
    int64_t count, used;

    (void)state;
    world_new(&w, 1);
    sim_disk_set_capacity(w.disk, AMPLE);
    assert_int_equal(start(&w), X4_OK);
    queue_backlog(&w);
    start_again(&w);
    assert_int_equal(sqlite3_open_v2("/store/store.db", &db, SQLITE_OPEN_READONLY, w.f.params.vfs),
                     SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, "BEGIN", NULL, NULL, NULL), SQLITE_OK);
    count = count_content(db);
    assert_int_equal(count, BACKLOG - BACKLOG / LARGE_EVERY);
    drain_backlog(&w);
    used = (int64_t)sim_disk_used(w.disk);
    let_time_pass(&w);
    sqlite3_db_release_memory(db);
    assert_int_equal(count_content(db), count);
    sqlite3_close(db);
    review(&w, 0, 3 * PERIOD_MS + 1);
    assert_returned(&w, used);
    world_free(&w);
}

static uint8_t *read_backup(struct store_backup *backup, size_t len)
{
    uint8_t *octets = malloc(len);
    size_t got;

    assert_non_null(octets);
    for (size_t at = 0; at < len; at += got)
        assert_int_equal(store_backup_read(backup, at, octets + at, len - at, &got), X4_OK);
    return octets;
}

static void backup_keeps_its_mail(void **state)
{
    struct store_backup *backup = store_backup_new();
    uint8_t *before, *after;
    struct world w;
    int64_t used;
    size_t len;

    (void)state;
    world_new(&w, 1);
    sim_disk_set_capacity(w.disk, AMPLE);
    assert_int_equal(start(&w), X4_OK);
    queue_backlog(&w);
    COMMIT_OK(&w.f, store_put_backup(txn, backup));
    len = store_backup_size(backup) - 4 * KIB; /* The checksums can be read only once. */
    before = read_backup(backup, len);
    drain_backlog(&w);
    used = (int64_t)sim_disk_used(w.disk);
    review(&w, AMPLE, 1);
    after = read_backup(backup, len);
    assert_memory_equal(before, after, len);
    store_backup_end(&backup);
    review(&w, AMPLE, 2);
    assert_returned(&w, used);
    free(before);
    free(after);
    world_free(&w);
}

/* ---- using it again -------------------------------------------------------------------------- */

static void assert_log_fits(struct world *w)
{
    sqlite3 *db;

    sim_disk_set_capacity(w->disk, sim_disk_used(w->disk));
    assert_int_equal(
        sqlite3_open_v2("/store/store.db", &db, SQLITE_OPEN_READWRITE, w->f.params.vfs), SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, "PRAGMA wal_checkpoint", NULL, NULL, NULL), SQLITE_OK);
    sqlite3_close(db);
}

static void send_with_tracking(struct world *w, int64_t id)
{
    const struct store_track track = {.mts_id = SLICE_LIT("an identifier"),
                                      .detail = slice_str(text)};

    COMMIT_OK(&w->f, {
        store_put_track(txn, &track);
        store_delete_item(txn, id + 1, id);
    });
}

/* The holes have no blocks, but the log must always fit into the database. Groups of 120 messages
 * reach beyond the pages that are kept allocated. */
static void second_backlog_on_a_full_disk_drains(void **state)
{
    (void)state;
    for (int round = 0; round < 12; round++) {
        const int group = round % 2 ? 120 : 1;
        struct world w;
        int count;

        begin_after_backlog(&w, (uint64_t)round + 1);
        let_time_pass(&w);
        sim_disk_set_capacity(w.disk, sim_disk_used(w.disk) + (uint64_t)(round / 4) * 5 * MIB);
        if (round % 4 >= 2)
            start_again(&w);
        count = queue_more(&w, LATER, BACKLOG * 2, group);
        assert_in_range(count, group == 1 ? 15 : 0, BACKLOG * 2 - 1);
        assert_log_fits(&w);
        assert_later_mail(&w, count);
        for (int n = 0; n < count; n++)
            send_with_tracking(&w, LATER + 2 * n);
        assert_log_fits(&w);
        assert_kept_mail(&w);
        world_free(&w);
    }
}

/* The freelist is as long after this transaction as before, although it has written to holes. */
static void mail_may_come_and_go_in_one_commit(void **state)
{
    struct world w;

    (void)state;
    begin_after_backlog(&w, 1);
    let_time_pass(&w);
    COMMIT_OK(&w.f, {
        for (int n = 0; n < 160; n++)
            add_small(&w, txn, LATER + 2 * n);
        for (int n = 0; n < 160; n++)
            store_delete_item(txn, LATER + 2 * n + 1, LATER + 2 * n);
    });
    assert_log_fits(&w);
    assert_kept_mail(&w);
    world_free(&w);
}

/* Mail arrives between the batches, and uses up the pages that are about to be returned. */
static void mail_may_overtake_the_returning(void **state)
{
    (void)state;
    for (int group = 10; group <= 160; group *= 2) {
        struct world w;

        begin_after_backlog(&w, 1);
        review(&w, 0, PERIOD_MS);
        store_review_space(w.f.store, 0, 2 * PERIOD_MS);
        store_flush(w.f.store);
        assert_int_equal(queue_more(&w, LATER, 160 / group, group), 160);
        assert_log_fits(&w);
        assert_later_mail(&w, 160);
        assert_kept_mail(&w);
        world_free(&w);
    }
}

/* ---- crashes --------------------------------------------------------------------------------- */

enum crash { POWER_CUT, FAILED_WRITE, FAILED_SYNC, KILL_AFTER_FAILURE, CRASHES };

/* Returns space and takes it again, until the n-th call. Returns false if there are fewer. */
static bool crash_once(enum crash crash, uint64_t n)
{
    struct world w;
    const int64_t used = begin_after_backlog(&w, n);
    const struct sim_disk_counts *counts = sim_disk_counts(w.disk);
    bool has_crashed;
    int accepted;

    if (crash == POWER_CUT)
        sim_disk_cut_after(w.disk, n);
    else
        sim_disk_fail(w.disk, crash == FAILED_SYNC ? SIM_DISK_SYNC : SIM_DISK_WRITE, n, 2);
    review(&w, AMPLE, 1);
    accepted = queue_more(&w, LATER, 3, 50);
    has_crashed = counts->cuts > 0 || counts->failed > 0;
    sim_disk_cut_after(w.disk, 0);
    sim_disk_fail(w.disk, 0, 0, 0);
    if (crash == KILL_AFTER_FAILURE)
        sim_process_kill(w.process);
    else
        sim_disk_cut(w.disk);
    start_again(&w);
    assert_kept_mail(&w);
    assert_later_mail(&w, accepted);
    if (count_items(&w.f) < 50) {
        review(&w, AMPLE, 1);
        assert_in_range(sim_disk_used(w.disk), 0, used - RETURNED_LEAST / 2);
    }
    world_free(&w);
    return has_crashed;
}

static void any_step_may_crash(void **state)
{
    (void)state;
    for (enum crash crash = 0; crash < CRASHES; crash++) {
        uint64_t n = 1;

        while (crash_once(crash, n))
            n += 1 + n / 3;
        assert_true(n > 5);
    }
}

/* The log has pages that were holes. Other services fill the disk before the store is opened. */
static void queue_drains_after_a_power_cut_on_a_full_disk(void **state)
{
    enum { COUNT = 160 };

    (void)state;
    for (uint64_t seed = 1; seed <= 12; seed++) {
        const int group = seed % 3 ? 10 : COUNT;
        struct world w;

        begin_after_backlog(&w, seed);
        let_time_pass(&w);
        start_again(&w); /* This flushes the holes. */
        assert_int_equal(queue_more(&w, LATER, COUNT / group, group), COUNT);
        sim_disk_cut(w.disk);
        sim_disk_set_capacity(w.disk, sim_disk_used(w.disk));
        start_again(&w);
        assert_later_mail(&w, COUNT);
        for (int n = 0; n < COUNT; n++)
            send_with_tracking(&w, LATER + 2 * n);
        assert_kept_mail(&w);
        world_free(&w);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(space_is_returned_when_it_has_stayed_free),
        cmocka_unit_test(space_that_is_reused_is_kept),
        cmocka_unit_test(space_is_returned_at_once_if_it_is_short),
        cmocka_unit_test(file_system_without_holes_keeps_the_space_for_mail),
        cmocka_unit_test(reader_keeps_its_snapshot),
        cmocka_unit_test(backup_keeps_its_mail),
        cmocka_unit_test(second_backlog_on_a_full_disk_drains),
        cmocka_unit_test(mail_may_come_and_go_in_one_commit),
        cmocka_unit_test(mail_may_overtake_the_returning),
        cmocka_unit_test(any_step_may_crash),
        cmocka_unit_test(queue_drains_after_a_power_cut_on_a_full_disk),
    };

    memset(text, 'x', SMALL_OCTETS);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
