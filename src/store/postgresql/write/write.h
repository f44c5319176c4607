/* SPDX-License-Identifier: Apache-2.0 */
/* The writing half of the PostgreSQL engine: the functions that store/writer.c calls to execute a
 * group of transactions (store/engine.h). They also find the transactions that made a group fail,
 * reconnect, continue batched expiry, and take a stopping node out of the cluster.
 *
 * Operations are only collected (operations.c). The commit sends them all in one round trip
 * (commit.c), followed by the fence, a statement that fails if the node has been declared dead. So
 * errors of operations come from the commit, and after X4_ELOST only a new connection can tell
 * whether it was stored.
 *
 * This code runs on the store's writer thread, except bulk.c, which runs on the store's second one.
 * Read commit.c first. */
#pragma once

#include "store/postgresql/node/node.h"

/* ---- operations.c ---- */
int pg_apply(struct engine *engine, const struct op *op);
int pg_settle(struct engine *engine, const struct op *op);
/* Used by both writer connections. Returns false if the operation is not for a chunk or a
 * partial. */
bool pg_add_reception(struct engine_pg *e, struct pg_group *group, const struct op *op);
/* Adds the numbering of new events to the current group, if that is due. */
void pg_number_events(struct engine_pg *e);

/* ---- commit.c ---- */
int pg_begin(struct engine *engine);
int pg_commit_group(struct engine *engine);
void pg_rollback(struct engine *engine);
int pg_reconnect_writer(struct engine *engine, bool *committed);
int pg_expire_more(struct engine *engine, bool *more);
/* Marks the node's row as dead, so that the others take over its queues at once. */
void pg_leave(struct engine_pg *e);
/* Returns the error of a failed commit, or X4_EFENCED if the node has been declared dead. */
int pg_unless_fenced(struct pg_connection *conn, int64_t epoch, int error);

/* ---- culprits.c, bulk.c ---- */
void pg_find_culprits(struct engine *engine, int error, struct list *from, const struct list *to);
struct engine *pg_bulk(struct engine *engine);

/* See store_lacks_totals(). */
static inline int64_t pg_checked_size_quota(const struct pg_writer *w, struct store_quota quota)
{
    return *w->conn.schema_version < SQL_SHARED_TOTALS_SCHEMA ? 0 : quota.octets;
}
