/* SPDX-License-Identifier: Apache-2.0 */
/* Ways to find rows quickly among their dead versions. While any session keeps a snapshot open, as
 * a dump does, the server removes no dead version, and an ordinary search reads them all before it
 * finds the live one. */
#pragma once

#include <stdint.h>

/* clang-format off */

/* ---- rows that are updated again and again ---- */

/* The end of a query that finds the row with that key. An index has an entry for each page with
 * versions of the row, in the order of the pages, and a table whose pages cannot be cleaned grows
 * at its end: so a scan backward finds the live version first. After a vacuum has freed earlier
 * pages, new versions go there, and a search reads the later pages too; that cost does not go on
 * growing. BETWEEN is used because with "=" the planner would ignore the ORDER BY. */
#define PG_NEWEST(column, key) " WHERE " column " BETWEEN " key " AND " key " ORDER BY " column " DESC LIMIT 1"

/* Whenever a row moves to another page, the server checks that its key is unique, and for that
 * reads all pages that the row has been on. A node's row is wide and changes with each commit, so
 * its key is made to change too: it includes the column "session", whose high half grows every 64
 * heartbeats. */
#define PG_SESSION "(session & 4294967295)"
static inline int64_t pg_session_column(int64_t session, int64_t heartbeat)
{
    return (heartbeat / 64) << 32 | session;
}
#define PG_NEWEST_NODE(condition) " FROM nodes WHERE " condition " ORDER BY epoch DESC, session DESC LIMIT 1"
#define PG_IS_ALIVE(epoch)        "(SELECT dead = 0" PG_NEWEST_NODE("epoch = " epoch) ")"

/* clang-format on */

/* ---- tables that are emptied in the order of their ids ---- */

/* To skip dead rows, a search starts shortly before the last processed id. Ids are assigned before
 * the commit, however, so a row may appear further back. The search therefore sometimes starts
 * earlier, and occasionally at the start of the table. */
struct pg_lookback {
    int64_t far_ms, whole_ms; /* when the next extended search and the next full search are due */
};
/* Returns how far before the last processed id the next search should start. */
int64_t pg_lookback(struct pg_lookback *lookback, int64_t now_ms);

/* The last processed id is kept in a session setting, which is rolled back if the transaction
 * fails. */
#define PG_LAST_TAKEN(setting)                                                                     \
    "COALESCE(NULLIF(current_setting('" setting "', TRUE), '')::BIGINT, 0)"
#define PG_SET_TAKEN(setting, id) "set_config('" setting "', " id "::TEXT, FALSE)"
