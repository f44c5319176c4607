/* SPDX-License-Identifier: Apache-2.0 */
/* The tables, and how a node joins those who use them. */
#pragma once

#include "store/postgresql/connection/connection.h"
#include "store/postgresql/sql/dead_rows.h"

/* An expression that is true, or else fails the transaction with one of the errors below. Results
 * come only after the commit, so a statement has to prove itself. */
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

/* Sites share a database by having a schema each; ours is the whole search path. */
#define PG_SCHEMA_NAME "current_setting('search_path')"
#define PG_NAMESPACE   "to_regnamespace(" PG_SCHEMA_NAME ")"
/* The first word in the names of a site's connections, and its channel for notifications: "x400d"
 * for the default schema, else "x400d/SCHEMA". */
#define PG_SITE "split_part(current_setting('application_name'), ' ', 1)"

/* Takes a lock of that name until the end of the transaction. Only later statements see what its
 * last holder has done. For the default schema it is the lock that version 0.2.0 takes. */
#define PG_ADVISORY_LOCK(name)                                                                     \
    "SELECT pg_advisory_xact_lock(CASE " PG_SCHEMA_NAME " WHEN '" PG_DEFAULT_SCHEMA "' THEN 400"   \
    " ELSE hashtext(" PG_SCHEMA_NAME ") END, hashtext(" name "))"

/* Of a row of pg_stat_activity: another backend in this database runs a statement, and needs
 * nothing from its client for that. */
#define PG_IS_AT_WORK                                                                              \
    " datname = current_database() AND pid <> pg_backend_pid() AND state = 'active'"               \
    " AND wait_event_type IS DISTINCT FROM 'Client'"

/* Columns; items repeat some of their objects'. */
#define PG_REPEATED "kind, priority, arrival_ms, content_len, mts_id, source"
#define PG_ITEM     "id, object_id, state, attempts, next_ms, expires_ms, queue, recipients, reason"
#define PG_QUEUED   PG_ITEM ", " PG_REPEATED
#define PG_DELIVERY "object_id, mailbox, delivered_ms, seen, envelope, id"
#define PG_TRACK    "time_ms, mts_id, action, detail, id"
/* See store_local_id(). */
#define PG_LOCAL_ID "substr(mts_id, position(';'::BYTEA IN mts_id) + 1)"
/* See store_scan_requests(); $1 is the epoch. */
#define PG_OUR_REQUESTS                                                                            \
    " FROM orders WHERE $1 = CASE WHEN answer IS NULL THEN node ELSE id >> 32 END"

/* steps[n] leads from version n to n + 1; each ends with NULL. A step only adds, because running
 * programs go on with their statements. */
struct pg_schema {
    int version;
    const char *const *const *steps;
};
extern const struct pg_schema pg_schema;

/* X4_ENOTFOUND: there are no tables. X4_EUNSUPP: they are of a later version, or incomplete. */
int pg_check_schema(struct pg_connection *conn, const struct pg_schema *schema, int64_t *version);
/* Checks tables that have been copied (copied.h), and marks them as the original if they are whole.
 */
int pg_adopt_copy(struct pg_connection *conn, const struct pg_schema *schema);
/* Makes the tables if there are none, and adds a row for this start of the node. */
int pg_join(struct pg_connection *conn, const struct pg_schema *schema, const char *name,
            int64_t *epoch);
/* Finds out whether the tables could be made, and leaves none. */
int pg_try_creating_tables(struct pg_connection *conn, const struct pg_schema *schema);
/* Takes the next step, if there is one and all living nodes know it. */
int pg_upgrade(struct pg_connection *conn, const struct pg_schema *schema);
/* Gives tables that version 0.2.0 has made the key that versions.h describes, if it can. */
int pg_widen_key_of_nodes(struct pg_connection *conn);
