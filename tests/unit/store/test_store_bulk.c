/* SPDX-License-Identifier: Apache-2.0 */
/* On PostgreSQL neither long contents nor failing transactions hold up others. Runs under
 * ./with-postgresql. */
#include "fixture.h"
#include "os/clock/clock.h"
#include "server.h"
#include "store/bulk.h"
#include "store/deliver.h"
#include "store/fetch.h"
#include "store/state.h"
#include "store/stream.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PENDING = 1, ARENA_MAX = 1024 * 1024, MANY = 400, LONG = 20 * LIMIT_CHUNK + 7 };

static struct fixture node;
static struct fixture *const f = &node;
static struct engine_pg *e;
static pid_t stopped;

#define AWAIT(condition)                                                                           \
    for (const int64_t end = clock_ms() + 60 * 1000; !(condition); store_dispatch(f->store)) {     \
        if (clock_ms() > end)                                                                      \
            fail_msg("never: %s", #condition);                                                     \
        usleep(1000);                                                                              \
    }

static void open_node(bool threaded)
{
    f->params.threaded = threaded;
    fixture_reopen(f);
    e = pg_of(f->store->engine);
}

static int setup(void **state)
{
    (void)state;
    f->params = (struct store_params){.owner = "a"};
    arena_init(&f->arena, ARENA_MAX);
    server_new_store(&f->params);
    open_node(true);
    return 0;
}

static void let_go_on(void)
{
    if (stopped > 0)
        kill(stopped, SIGCONT);
    stopped = 0;
}

static int teardown(void **state)
{
    (void)state;
    let_go_on();
    server_sql("ROLLBACK");
    store_close(&f->store);
    arena_free(&f->arena);
    return 0;
}

static void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* ---- writing --------------------------------------------------------------------------------- */

/* Fails if it is repeated, or if the one before is missing. */
static void commit_checkpoint(uint32_t seq, int *result)
{
    static const uint8_t chunk[LIMIT_CHUNK];
    struct store_txn *txn = store_begin_bulk(f->store);

    *result = PENDING;
    store_put_chunk(txn, 1, seq, slice_make(chunk, sizeof(chunk)));
    store_put_partial(txn, &(struct store_partial){.object_id = 1, .chunks = seq + 1});
    store_commit(&txn, keep_result, result);
}

static void mail_overtakes_chunks(void **state)
{
    const struct store_object object = make_object(f, 2, "text");
    struct store_txn *txn = store_begin(f->store);
    int bulk, mail = PENDING;

    (void)state;
    assert_null(e->bulk.conn.pq);
    commit_checkpoint(0, &bulk);
    store_flush(f->store);
    stopped = PQbackendPID(e->bulk.conn.pq);
    assert_true(stopped > 0 && kill(stopped, SIGSTOP) == 0);
    commit_checkpoint(1, &bulk);
    store_put_object(txn, &object);
    store_commit(&txn, keep_result, &mail);
    AWAIT(mail == X4_OK);
    assert_int_equal(bulk, PENDING);
    assert_int_equal(store_pending(f->store), 0);
    assert_true(store_bulk_pending(f->store) > LIMIT_CHUNK);
    let_go_on();
    AWAIT(bulk == X4_OK);
    assert_false(store_bulk_pending(f->store));
    store_close(&f->store);
    assert_int_equal(server_sql("SELECT COUNT(*) FROM meta WHERE name LIKE 'bulk %'"), 0);
}

static void chunks_in_doubt_are_stored_once(void **state)
{
    const char *given = getenv("CUTS");
    const uint32_t cuts = given ? (uint32_t)strtoul(given, NULL, 10) : 16;
    unsigned seed = 1;
    int result;

    (void)state;
    for (uint32_t seq = 0; seq <= cuts; seq++) {
        const int conn = dup(PQsocket(e->bulk.conn.pq));

        commit_checkpoint(seq, &result);
        usleep((unsigned)rand_r(&seed) % (64U << seq % 8));
        if (conn >= 0) {
            shutdown(conn, SHUT_RDWR);
            close(conn);
        }
        store_flush(f->store);
        assert_int_equal(result, X4_OK);
        assert_int_equal(server_sql("SELECT chunks FROM partials"), seq + 1);
    }
    server_sql("UPDATE meta SET value = value - 1 WHERE name LIKE 'bulk %'");
    pg_close(&e->bulk.conn);
    commit_checkpoint(cuts + 1, &result);
    AWAIT(result == X4_EFENCED); /* the database has lost a commit */
}

/* ---- reading --------------------------------------------------------------------------------- */

static void count_call(void *ctx)
{
    ++*(int *)ctx;
}

enum { PIECE_MAX = 4 * LIMIT_CHUNK };

static size_t read_piece(struct store_stream *stream, uint64_t offset, size_t len)
{
    static uint8_t octets[PIECE_MAX], expected[PIECE_MAX];
    size_t got = 0;
    int rc = X4_OK;

    AWAIT((rc = store_stream_read(stream, offset, octets, len, &got)) != X4_EAGAIN);
    assert_int_equal(rc, X4_OK);
    assert_true(got == len || got >= LIMIT_CHUNK || offset + got == LONG);
    fill_pattern(expected, got, offset);
    assert_memory_equal(octets, expected, got);
    return got;
}

static void a_stream_spares_the_caller_all_round_trips(void **state)
{
    int calls = 0;
    struct store_stream *stream = store_stream_new(f->store, 1, LONG, count_call, &calls);
    const uint64_t commands = e->reader.conn.sent;
    uint8_t octet;
    size_t got;

    (void)state;
    put_large(f, 1, 1, LONG);
    for (uint64_t at = 0, n = 0; at < LONG; n++)
        at += read_piece(stream, at, n % 3 ? 30001 : PIECE_MAX);
    assert_int_equal(calls, 6);
    assert_int_equal(store_stream_read(stream, 5, &octet, 1, &got), X4_EAGAIN);
    read_piece(stream, 5, 100); /* it follows a jump */
    assert_int_equal(e->reader.conn.sent, commands);
    AWAIT(store_fetches_pending(f->store) == 0);
    assert_int_equal(store_stream_read(stream, LONG - 1, &octet, 1, &got), X4_EAGAIN);
    calls = 0;
    store_stream_free(&stream);
    store_close(&f->store);
    assert_int_equal(calls, 0);
}

static void a_stream_hides_no_error(void **state)
{
    int calls = 0, rc = X4_OK;
    struct store_stream *stream = store_stream_new(f->store, 1, LONG, count_call, &calls);
    uint8_t octet;
    size_t got;

    (void)state;
    AWAIT((rc = store_stream_read(stream, 0, &octet, 1, &got)) != X4_EAGAIN);
    assert_int_equal(rc, X4_ENOTFOUND);
    store_close(&f->store);
    store_stream_free(&stream);
}

/* ---- groups that fail ------------------------------------------------------------------------ */

/* Runs one group, in which spoil() says what each is to end with. Returns the number of commits. */
static int64_t commits_with(int (*spoil)(struct store_txn *txn, int n))
{
    const int64_t before = e->writer.heartbeat;
    int results[MANY], expected[MANY];
    int64_t sum = 0;

    server_sql("DELETE FROM track");
    for (int n = 0; n < MANY; n++) {
        struct store_txn *txn = store_begin(f->store);

        store_put_track(txn, &(struct store_track){.time_ms = n + 1});
        expected[n] = spoil(txn, n);
        sum += expected[n] ? 0 : n + 1;
        store_commit(&txn, keep_result, &results[n]);
    }
    store_flush(f->store);
    assert_memory_equal(results, expected, sizeof(results));
    assert_int_equal(server_sql("SELECT SUM(time_ms) FROM track"), sum);
    return e->writer.heartbeat - before;
}

static int claim(struct store_txn *txn, int n)
{
    store_claim_digest(txn, slice_make(&n, sizeof(n)), 1);
    return X4_OK;
}

static int claim_some_again(struct store_txn *txn, int n)
{
    claim(txn, n % 7 ? MANY + n : n);
    return n % 7 ? X4_OK : X4_EEXIST;
}

static int claim_one_twice(struct store_txn *txn, int n)
{
    claim(txn, 2 * MANY + (n == 300 ? 5 : n));
    return n == 300 ? X4_EEXIST : X4_OK;
}

static int end_what_is_gone(struct store_txn *txn, int n)
{
    if (n != 0 && n != 1 && n != MANY - 1)
        return X4_OK;
    store_end_item(txn, 1, 1);
    return X4_ENOTFOUND;
}

static int take_who_commits(struct store_txn *txn, int n)
{
    if (n != MANY / 3)
        return X4_OK;
    store_take_node(txn, &(struct store_node){.epoch = 1});
    return X4_EBUSY;
}

static void a_failing_group_is_not_run_one_by_one(void **state)
{
    (void)state;
    open_node(false);
    assert_int_equal(commits_with(claim), 1);
    assert_int_equal(commits_with(claim_some_again), 1);
    assert_in_range(commits_with(claim_one_twice), 2, 13);
    assert_in_range(commits_with(end_what_is_gone), 2, 13);
    server_sql("INSERT INTO nodes (epoch, name, speaks) VALUES (1, 'b', 1)");
    server_sql("BEGIN; UPDATE nodes SET beat = 1 WHERE epoch = 1");
    assert_int_equal(commits_with(take_who_commits), 1);
}

/* One mailbox has a quota of 10, which reports (every 100th) ignore. The other has room. */
static int overfill(struct store_txn *txn, int n)
{
    const struct store_delivery row = {0, 1, .mailbox = slice_str(n % 50 == 49 ? "wide" : "tight")};

    store_deliver(txn, &row, (struct store_quota){n % 100 ? 10 : 0});
    return n < 10 || n % 50 == 49 || n % 100 == 0 ? X4_OK : X4_EEXIST;
}

/* Commits that fail do not move the heartbeat. */
static void a_burst_beyond_a_quota_is_not_run_one_by_one(void **state)
{
    uint64_t commands;
    int64_t commits;

    (void)state;
    open_node(false);
    assert_int_equal(put_message(f, 1, 1, "text"), X4_OK);
    commands = e->writer.conn.sent;
    commits = commits_with(overfill);
    assert_in_range(e->writer.conn.sent - commands, 1, 40);
    assert_int_equal(commits, 1);
}

#define ON_SERVER(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        ON_SERVER(mail_overtakes_chunks),
        ON_SERVER(chunks_in_doubt_are_stored_once),
        ON_SERVER(a_stream_spares_the_caller_all_round_trips),
        ON_SERVER(a_stream_hides_no_error),
        ON_SERVER(a_failing_group_is_not_run_one_by_one),
        ON_SERVER(a_burst_beyond_a_quota_is_not_run_one_by_one),
    };

    if (!server_address()) {
        fputs("run it with tests/unit/store/with-postgresql\n", stderr);
        return 1;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
