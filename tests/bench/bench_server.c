/* SPDX-License-Identifier: Apache-2.0 */
/* What a relayed message costs the PostgreSQL server, beside a yardstick.
 *
 *     FSYNC=on tests/unit/store/with-postgresql 'bench_server [MESSAGES [GROUP]]'
 *
 * Each commit takes a group of messages in, and deletes those of the commit before. "plain" does so
 * with one statement on the simplest tables that could: a row for each message, its digest, two
 * tracking rows, and a fence; it proves nothing, and keeps no checksums. "store" does the same
 * through store.h. Long contents are also read once, because no node keeps them in memory. */
#include "base/error.h"
#include "base/limits.h"
#include "server_cpu.h"
#include "store/bulk.h"
#include "store/postgresql/postgresql.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { SHORT = 1024, LONG = 1024 * 1024, ENVELOPE = 400, DIGEST = 16, WARMING_GROUPS = 5 };

struct load {
    size_t size;
    int group;
    int groups;
};

struct bench {
    PGconn *plain;
    struct store *store;
    uint8_t *octets;   /* LONG, which cannot be compressed */
    int64_t count;     /* of the plain messages so far */
    int64_t *in_store; /* ids of the last group's objects; each item has the next */
};

static void die(const char *what, const char *why)
{
    fprintf(stderr, "bench_server: %s: %s\n", what, why);
    exit(1);
}

/* ---- the yardstick --------------------------------------------------------------------------- */

#define DETAIL "{\"from\":\"to Paris\",\"to\":\"to Rome\",\"octets\":1024,\"recipients\":1}"

static const char plain_tables[] =
    "CREATE SCHEMA plain; SET search_path = plain;"
    "SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off;"
    "SET enable_bitmapscan = off;"
    "CREATE TABLE mail (id BIGINT PRIMARY KEY, octets BYTEA) WITH (toast_tuple_target = 8160);"
    "ALTER TABLE mail ALTER octets SET STORAGE EXTERNAL;"
    "CREATE TABLE digests (digest BYTEA PRIMARY KEY, until_ms BIGINT);"
    "CREATE INDEX ON digests (until_ms);"
    "CREATE TABLE track (id BIGINT PRIMARY KEY, mts_id BYTEA, detail BYTEA);"
    "CREATE INDEX ON track (mts_id);"
    "CREATE TABLE fence (id BIGINT PRIMARY KEY, beat BIGINT); INSERT INTO fence VALUES (1, 0)";

/* $1: the first number, $2: how many, $3: the octets of each. */
static const char plain_group[] =
    "WITH n AS (SELECT generate_series($1::BIGINT, $1 + $2::BIGINT - 1) AS id),"
    " m AS (INSERT INTO mail SELECT id, $3::BYTEA FROM n),"
    " d AS (INSERT INTO digests SELECT int8send(hashint8extended(id, 1)) || int8send(id), id FROM "
    "n),"
    " t AS (INSERT INTO track SELECT 2 * id + i, int8send(id), '" DETAIL "'"
    "  FROM n, (VALUES (0), (1)) two (i)),"
    " g AS (DELETE FROM mail WHERE id >= $1 - $2 AND id < $1)"
    " UPDATE fence SET beat = beat + 1 WHERE id = 1";
static const char plain_read[] = "SELECT octets FROM mail WHERE id >= $1::BIGINT";

/* The first value, or 0. */
static double expect(PGconn *conn, PGresult *result)
{
    const ExecStatusType status = PQresultStatus(result);
    double value;

    if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK)
        die("plain", PQerrorMessage(conn));
    value =
        PQntuples(result) && !PQbinaryTuples(result) ? strtod(PQgetvalue(result, 0, 0), NULL) : 0;
    PQclear(result);
    return value;
}

static void commit_plain(struct bench *b, const struct load *load)
{
    char first[24], count[24];
    const char *const values[] = {first, count, (const char *)b->octets};
    const int lengths[] = {0, 0, (int)load->size + ENVELOPE};
    const int formats[] = {0, 0, 1};

    snprintf(first, sizeof(first), "%" PRId64, b->count);
    snprintf(count, sizeof(count), "%d", load->group);
    b->count += load->group;
    expect(b->plain, PQexecPrepared(b->plain, "group", 3, values, lengths, formats, 0));
    if (load->size == LONG)
        expect(b->plain, PQexecPrepared(b->plain, "read", 1, values, NULL, NULL, 1));
}

/* ---- the store ------------------------------------------------------------------------------- */

static void on_done(void *ctx, int result)
{
    (void)ctx;
    if (result)
        die("store", x4_strerror(result));
}

static void put_track(struct store_txn *txn, int64_t id, const char *action)
{
    char mts_id[64];

    snprintf(mts_id, sizeof(mts_id), "[/C=GB/A= /P=ACME;EX1.%016" PRIx64 "]", (uint64_t)id);
    store_put_track(txn, &(struct store_track){.time_ms = id,
                                               .mts_id = slice_str(mts_id),
                                               .action = slice_str(action),
                                               .detail = SLICE_LIT(DETAIL)});
}

/* As a reception does: the last chunk comes with the object. */
static void put_chunks(struct bench *b, int64_t id)
{
    for (uint32_t seq = 0; seq < LONG / LIMIT_CHUNK - 1; seq++) {
        struct store_txn *txn = store_begin_bulk(b->store);

        store_put_chunk(txn, id, seq, slice_make(b->octets + seq * LIMIT_CHUNK, LIMIT_CHUNK));
        store_commit(&txn, on_done, NULL);
    }
}

static void accept_message(struct bench *b, int64_t id, size_t size)
{
    const uint64_t digest[] = {(uint64_t)id * UINT64_C(0x9e3779b97f4a7c15) >> 32, (uint64_t)id};
    const struct store_object object = {
        .id = id,
        .arrival_ms = id,
        .mts_id = SLICE_LIT("[/C=GB/A= /P=ACME;EX1.0123456789abcdef]"),
        .source = SLICE_LIT("/o=Acme/ou=London/cn=Configuration/cn=Connections/cn=to Paris"),
        .envelope = slice_make(b->octets, ENVELOPE),
        .content_len = size,
        .content = size == SHORT ? slice_make(b->octets, size) : SLICE_NONE};
    const struct store_item item = {
        .id = id + 1,
        .object_id = id,
        .queue = SLICE_LIT("/o=Acme/ou=London/cn=Configuration/cn=Connections/cn=to Rome"),
        .recipients = slice_make(b->octets, 24)};
    struct store_txn *txn = store_begin(b->store);

    if (size == LONG)
        store_put_chunk(txn, id, LONG / LIMIT_CHUNK - 1, slice_make(b->octets, LIMIT_CHUNK));
    store_put_object(txn, &object);
    store_claim_digest(txn, slice_make(digest, DIGEST), id);
    store_put_item(txn, &item);
    put_track(txn, id, "transfer-in");
    store_commit(&txn, on_done, NULL);
}

static void end_message(struct bench *b, int64_t id)
{
    struct store_txn *txn = store_begin(b->store);

    put_track(txn, id, "transfer-out");
    store_delete_item(txn, id + 1, id);
    store_commit(&txn, on_done, NULL);
}

static void read_content(struct bench *b, int64_t id)
{
    static uint8_t window[4 * LIMIT_CHUNK];
    size_t got;

    for (uint64_t at = 0; at < LONG; at += sizeof(window))
        on_done(NULL, store_read_content(b->store, id, at, window, sizeof(window), &got));
}

/* The store has no thread here, so all that is handed over before a flush is one group. */
static void commit_store(struct bench *b, const struct load *load)
{
    for (int i = 0; i < load->group; i++) {
        const int64_t before = b->in_store[i];

        b->in_store[i] = store_new_id(b->store);
        (void)store_new_id(b->store);
        if (load->size == LONG) {
            put_chunks(b, b->in_store[i]);
            store_flush(b->store);
        }
        if (before)
            end_message(b, before);
        accept_message(b, b->in_store[i], load->size);
    }
    store_flush(b->store);
    for (int i = 0; load->size == LONG && i < load->group; i++)
        read_content(b, b->in_store[i]);
}

/* ---- measuring ------------------------------------------------------------------------------- */

static double wal_octets(struct bench *b)
{
    return expect(b->plain, PQexec(b->plain, "SELECT pg_current_wal_insert_lsn() - '0/0'"));
}

/* The keeper removes long contents later, which is a part of their cost. */
static void await_maintenance(struct bench *b)
{
    while (expect(b->plain, PQexec(b->plain, "SELECT COUNT(*) FROM x400.doomed")) > 0)
        expect(b->plain, PQexec(b->plain, "SELECT pg_sleep(0.2)"));
}

/* Prints microseconds of the server's CPU and octets of its log for a message; returns the first.
 */
static double measure(struct bench *b, const struct load *load,
                      void (*commit)(struct bench *b, const struct load *load))
{
    const double messages = (double)load->groups * load->group;
    double wal, cpu;

    for (int i = 0; i < WARMING_GROUPS; i++)
        commit(b, load);
    await_maintenance(b);
    wal = wal_octets(b);
    cpu = server_seconds();
    for (int i = 0; i < load->groups; i++)
        commit(b, load);
    await_maintenance(b);
    cpu = (server_seconds() - cpu) * 1e6 / messages;
    printf(" %s %6.0f us %7.0f octets of WAL,", commit == commit_plain ? "plain" : "store", cpu,
           (wal_octets(b) - wal) / messages);
    return cpu;
}

static void compare(struct bench *b, size_t size, int group, int messages)
{
    const struct load load = {size, group, messages / group + 1};
    double plain;

    b->in_store = calloc((size_t)group, sizeof(*b->in_store));
    if (!b->in_store)
        die("memory", x4_strerror(X4_ENOMEM));
    printf("%7zu octets, %2d in a group:", size, group);
    plain = measure(b, &load, commit_plain);
    printf(" ratio %.2f\n", measure(b, &load, commit_store) / plain);
    free(b->in_store);
}

static void open_both(struct bench *b, const char *address)
{
    const struct store_params params = {
        .engine = database_postgresql.engine, .directory = address, .owner = "bench"};
    char text[ENGINE_TEXT];

    if (store_open(&params, &b->store, text, sizeof(text)))
        die("store", text);
    store_set_upkeep(b->store, true);
    b->plain = PQconnectdb(address);
    expect(b->plain, PQexec(b->plain, plain_tables));
    expect(b->plain, PQprepare(b->plain, "group", plain_group, 0, NULL));
    expect(b->plain, PQprepare(b->plain, "read", plain_read, 0, NULL));
}

/* -1: it is none. */
static int number_of(const char *text)
{
    char *end;
    const long number = strtol(text, &end, 10);

    return *end || number < 0 || number > INT32_MAX ? -1 : (int)number;
}

int main(int argc, char **argv)
{
    static uint8_t octets[LONG + ENVELOPE];
    const char *address = getenv("X400_TEST_DATABASE");
    const int messages = argc > 1 ? number_of(argv[1]) : 10000;
    const int group = argc > 2 ? number_of(argv[2]) : 0;
    struct bench b = {.octets = octets};
    unsigned seed = 1;

    if (!address || messages <= 0 || group < 0)
        die("usage", "tests/unit/store/with-postgresql 'bench_server [MESSAGES [GROUP]]'");
    for (size_t i = 0; i < sizeof(octets); i++)
        octets[i] = (uint8_t)rand_r(&seed);
    open_both(&b, address);
    if (group) {
        compare(&b, SHORT, group, messages);
    } else {
        compare(&b, SHORT, 1, messages / 4);
        compare(&b, SHORT, 9, messages);
        compare(&b, SHORT, 50, messages);
        compare(&b, LONG, 4, messages / 100);
    }
    store_close(&b.store);
    PQfinish(b.plain);
    return 0;
}
