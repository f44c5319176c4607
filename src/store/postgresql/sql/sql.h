/* SPDX-License-Identifier: Apache-2.0 */
/* The SQL of the PostgreSQL engine: its tables and their upgrades (schema.h), the statements that
 * write (statements.h), and how a group of transactions becomes few statements (group.h).
 *
 * The functions here work on one connection that the caller has opened, on the caller's thread, and
 * know nothing of a node's other connections. Nodes of the previous release use the same tables at
 * the same time, so no name, lock or stored value here may change its meaning. Read schema.c first,
 * then statements.inc.
 *
 * This header has the fragments of SQL that several files use. */
#pragma once

#include "store/postgresql/connection/connection.h"
#include "store/postgresql/sql/checksums.h"
#include "store/postgresql/sql/dead_rows.h"

/* An expression that fails the transaction with one of the errors below if the condition holds, and
 * is true otherwise. Results reach us only after the commit, so a statement has to check its own
 * conditions. */
#define PG_UNLESS(condition, error, text, id)                                                      \
    " CASE WHEN " condition " THEN refuse(" error ", '" text "', " id ") ELSE TRUE END "
#define PG_EUNSUPP   "-8"
#define PG_EMISSING  "-9"
#define PG_ENOTFOUND "-12"
#define PG_EEXIST    "-13"
#define PG_EBUSY     "-16"
#define PG_ETIMEOUT  "-19"
#define PG_EFENCED   "-24"
#define PG_ESTALE    "-25"

/* Sites that share a database each have their own schema, which is the only one in the search
 * path. */
#define PG_SCHEMA_NAME "current_setting('search_path')"
#define PG_NAMESPACE   "to_regnamespace(" PG_SCHEMA_NAME ")"
/* The first word in the names of a site's connections, and its channel for notifications: "x400d"
 * for the default schema, else "x400d/SCHEMA". */
#define PG_SITE "split_part(current_setting('application_name'), ' ', 1)"

/* Takes the named lock until the end of the transaction. Only subsequent statements see the
 * previous holder's changes. All nodes must derive the same lock from a schema. */
#define PG_ADVISORY_LOCK(name)                                                                     \
    "SELECT pg_advisory_xact_lock(CASE " PG_SCHEMA_NAME " WHEN '" PG_DEFAULT_SCHEMA "' THEN 400"   \
    " ELSE hashtext(" PG_SCHEMA_NAME ") END, hashtext(" name "))"

/* A condition on a row of pg_stat_activity: another backend in this database is running a
 * statement, and is not waiting for its client. */
#define PG_IS_AT_WORK                                                                              \
    " datname = current_database() AND pid <> pg_backend_pid() AND state = 'active'"               \
    " AND wait_event_type IS DISTINCT FROM 'Client'"

/* The sum of one column of a mailbox's totals. */
#define PG_TOTAL(column, mailbox)                                                                  \
    "(SELECT COALESCE(SUM(" column "), 0) FROM {totals} t WHERE t.mailbox = " mailbox ")"

/* The expression for the mailbox in the secondary indexes of ms_entries. It keeps the planner from
 * choosing those indexes for a lookup by number. */
#define PG_MAILBOX_AGAIN "(mailbox || ''::BYTEA)"

/* See store_local_id(). */
#define PG_LOCAL_ID "substr(mts_id, position(';'::BYTEA IN mts_id) + 1)"
/* See store_scan_requests(); $1 is the epoch. */
#define PG_OUR_REQUESTS                                                                            \
    " FROM orders WHERE $1 = CASE WHEN answer IS NULL THEN node ELSE id >> 32 END"
