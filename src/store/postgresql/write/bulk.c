/* SPDX-License-Identifier: Apache-2.0 */
/* The second writer of a node. It commits long contents while they are being received, on a
 * connection of its own, so that they do not hold up other commits (store/bulk.h).
 *
 * Like the main writer it ends each commit with a fence, a statement that fails if the node has
 * been taken for dead, and finds out after a lost connection whether the commit was stored. But it
 * uses a row of its own for that, because the node's row would stay locked while megabytes are
 * flushed. The connection begins as a lost one, so the first long content opens it and makes the
 * row. */
#include "store/postgresql/write/write.h"

/* The row's value has the session in its high bits, and the heartbeat in its low ones. */
#define HEARTBEAT_BITS "40"
#define HEARTBEAT      "(meta.value % (1::BIGINT << " HEARTBEAT_BITS "))"
#define SESSION        "(meta.value >> " HEARTBEAT_BITS ")"
#define LIVING         " FROM nodes WHERE epoch = $1 AND dead = 0"

static struct pg_bulk *bulk_of(struct engine *engine)
{
    return (struct pg_bulk *)engine;
}

/* Whether a content is complete is checked when its object is put, so this writer has no settle()
 * function. */
static int apply(struct engine *engine, const struct op *op)
{
    struct pg_bulk *b = bulk_of(engine);

    if (!pg_add_reception(b->owner, &b->group, op))
        return pg_fail(&b->conn, X4_EUNSUPP, NULL);
    return X4_OK;
}

static void clear(struct engine *engine)
{
    pg_group_clear(&bulk_of(engine)->group);
}

static int run(struct pg_bulk *b, const struct pg_statement *fence, int64_t *heartbeat)
{
    const int rc =
        pg_run_durably(&b->conn, fence, PG_VALUES({b->base.epoch}, {b->session}), heartbeat);

    if (rc != X4_ETIMEOUT)
        return rc;
    (void)pg_end_stalled(&b->conn);
    return pg_fail(&b->conn, X4_ELOST, "another session holds a lock");
}

static int commit(struct engine *engine)
{
    static const struct pg_statement fence = {
        "ii",
        PG_FENCE("UPDATE meta SET value = value + 1 WHERE ctid = (SELECT ctid FROM meta" PG_NEWEST(
                     "name", PG_BULK_ROW) ") AND " SESSION " = $2 AND " PG_IS_ALIVE("$1"),
                 HEARTBEAT)};
    struct pg_bulk *b = bulk_of(engine);
    int64_t heartbeat;
    int rc;

    if (pg_group_send(&b->group, &b->conn))
        return pg_fail(&b->conn, X4_ENOMEM, NULL);
    rc = run(b, &fence, &heartbeat);
    if (rc)
        return pg_unless_fenced(&b->conn, engine->epoch, rc);
    b->heartbeat = heartbeat;
    clear(engine);
    return X4_OK;
}

/* Works as pg_reconnect_writer() does. The lock keeps a takeover from missing a row that is just
 * being made. */
static int reconnect(struct engine *engine, bool *committed)
{
    static const struct pg_statement fence = {
        "ii",
        PG_FENCE("INSERT INTO meta SELECT " PG_BULK_ROW ", $2 << " HEARTBEAT_BITS LIVING
                 " FOR SHARE ON CONFLICT (name) DO UPDATE SET value = excluded.value + " HEARTBEAT
                 " WHERE " SESSION " < $2",
                 HEARTBEAT)};
    struct pg_bulk *b = bulk_of(engine);
    int64_t heartbeat;
    int rc = pg_connect(&b->conn);

    if (rc)
        return rc;
    b->session++;
    rc = run(b, &fence, &heartbeat);
    if (rc)
        return rc;
    if (heartbeat < b->heartbeat)
        return pg_fence_node(b->owner, &b->conn, true);
    *committed = heartbeat > b->heartbeat;
    b->heartbeat = heartbeat;
    return X4_OK;
}

static const char *text(const struct engine *engine)
{
    return ((const struct pg_bulk *)engine)->conn.text;
}

struct engine *pg_bulk(struct engine *engine)
{
    static const struct engine_shared_ops shared = {.reconnect = reconnect};
    static const struct engine_ops ops = {
        .shared = &shared, .apply = apply, .commit = commit, .rollback = clear, .text = text};
    struct pg_bulk *b = &pg_of(engine)->bulk;

    b->base = (struct engine){.ops = &ops, .epoch = engine->epoch};
    b->owner = pg_of(engine);
    b->conn.timeout_ms = PG_TIMEOUT_MS;
    clear(&b->base);
    return &b->base;
}
