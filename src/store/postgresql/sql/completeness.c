/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a node from using an incomplete copy of the database (completeness.h). It has the
 * statements that look for missing rows in a copy, that record which tables must not be empty in
 * one, and that mark the tables as the original. */
#include "store/postgresql/sql/completeness.h"

#include "base/limits.h"

#include <inttypes.h>
#include <stdio.h>

enum { SAMPLE = 500 }; /* rows at each end of a table */

/* clang-format off */

#define ABSENT(rows) "NOT EXISTS (SELECT FROM " rows " OFFSET 0)"
#define AT_END(name, columns, rows, order, dangles)                                                \
    " UNION ALL SELECT '" name "', COUNT(*) FILTER (WHERE " dangles "), COUNT(*)"                  \
    " FROM (SELECT " columns " FROM " rows " ORDER BY " order " LIMIT $1) r"
/* Counts the rows at both ends of a table for which `dangles` holds. name is the table that then
 * lacks the rows they refer to. */
#define AT_ENDS(name, columns, rows, key, dangles)                                                 \
    AT_END(name, columns, rows, key, dangles) AT_END(name, columns, rows, key " DESC", dangles)

#define META(name) "(SELECT value FROM meta WHERE name = '" name "')"
/* Changes with each new tracking record of that object. */
#define TRACKING_OF(object_id)                                                                     \
    "(SELECT SUM(id) FROM (SELECT id FROM track WHERE " PG_LOCAL_ID " ="                           \
    " (SELECT " PG_LOCAL_ID " FROM objects WHERE id = " object_id ") ORDER BY id + 0 DESC LIMIT 1000) t)"

/* The evidence that a table must have rows. What was recorded at a stop holds only while the epoch
 * is the same, because each node that starts raises it. */
#define HAD_ROWS_AT_STOP(table) META("stopped with " table) " = NULLIF(" META("epoch") ", 0)"
#define WAS_CONFIGURED          META("directory") " > 0 OR EXISTS (SELECT FROM queues)"
#define DIGESTS_ARE_NOT_DUE     META("digests until") " > EXTRACT(EPOCH FROM now() + INTERVAL '1 hour') * 1000"
/* A queue's stored length is up to a second old, and the record of the oldest queued message two
 * seconds, so that message may have left since. But the transaction that ended it would also have
 * changed its tracking records. */
#define MESSAGE_IS_STILL_QUEUED                                                                    \
    "EXISTS (SELECT FROM queues WHERE length > 0)"                                                 \
    " AND " META("queued tracking") " = " TRACKING_OF(META("queued object"))
#define NOT_EMPTY_IF(table, evidence)                                                              \
    " UNION ALL SELECT '" table "', (" ABSENT(table) ")::INTEGER, 1"                               \
    " WHERE " HAD_ROWS_AT_STOP(table) " OR " evidence

/* Finds a table that lacks rows. Tables that were never marked as the original may still be an
 * original, so there it is an error only if more than half of the sample is missing. An
 * operator sets the mark to -1 to accept the loss. */
static const struct pg_statement find_gap = {"ii",
    "SELECT name, missing, seen FROM (SELECT '', 0, 0"
    NOT_EMPTY_IF("entries", WAS_CONFIGURED)
    AT_ENDS("objects", "object_id", "items", "id", ABSENT("objects WHERE id = r.object_id"))
    AT_ENDS("objects", "object_id", "deliveries", "id", ABSENT("objects WHERE id = r.object_id"))
    AT_ENDS("items or deliveries", "id", "objects WHERE kind <> 3", "id",
            ABSENT("items WHERE object_id = r.id") " AND " ABSENT("deliveries WHERE object_id = r.id"))
    AT_ENDS("chunks", "chunked, chunked_len", "objects WHERE chunked IS NOT NULL", "chunked",
            ABSENT("chunks WHERE content = r.chunked AND seq = 0") " OR "
            ABSENT("chunks WHERE content = r.chunked AND seq = (r.chunked_len - 1) / $2"))
    NOT_EMPTY_IF("items", MESSAGE_IS_STILL_QUEUED)
    NOT_EMPTY_IF("deliveries", "FALSE")
    NOT_EMPTY_IF("digests", DIGESTS_ARE_NOT_DUE)
    " ) gaps (name, missing, seen), (SELECT MAX(value) FROM meta WHERE name = 'original') m (mark)"
    " WHERE missing > CASE WHEN mark IS NULL THEN seen / 2 WHEN mark >= 0 THEN 0 END LIMIT 1"};

/* A copy may lack totals, or rows that they include, so the maintenance task is asked to recount. */
const struct pg_statement pg_mark_original = {"",
    "WITH request AS (INSERT INTO meta SELECT 'recount', 1 WHERE (" PG_IS_COPIED ")"
    "  AND " META("epoch") " > 0 ON CONFLICT DO NOTHING)"
    " INSERT INTO meta VALUES ('original', pg_current_xact_id()::TEXT::BIGINT % 4294967296)"
    " ON CONFLICT (name) DO UPDATE SET value = excluded.value"};

/* The time of the digests is rounded down to the hour, so that it seldom has to be written. */
const struct pg_statement pg_record_evidence = {"",
    "WITH o AS (SELECT object_id FROM items ORDER BY id LIMIT 1)"
    " INSERT INTO meta SELECT * FROM (VALUES ('queued object', COALESCE((TABLE o), 0)),"
    "  ('queued tracking', COALESCE(" TRACKING_OF("(TABLE o)") ", 0)::BIGINT),"
    "  ('digests until', (SELECT COALESCE(MAX(until_ms), 0) / 3600000 * 3600000 FROM digests))) n (name, value)"
    " WHERE value <> COALESCE((SELECT value FROM meta" PG_NEWEST("name", "n.name") "), 0)"
    " ON CONFLICT (name) DO UPDATE SET value = excluded.value"};

#define IF_FILLED(table) "CASE WHEN EXISTS (SELECT FROM " table ") THEN 'stopped with " table "' END"
const struct pg_statement pg_record_evidence_at_stop = {"",
    "INSERT INTO meta SELECT filled, " META("epoch") " FROM unnest(ARRAY[" IF_FILLED("entries") ","
    IF_FILLED("items") "," IF_FILLED("deliveries") "," IF_FILLED("digests") "]) filled"
    " WHERE filled IS NOT NULL AND NOT EXISTS (SELECT FROM nodes WHERE dead = 0) AND NOT (" PG_IS_COPIED ")"
    " ON CONFLICT (name) DO UPDATE SET value = excluded.value"};

/* clang-format on */

int pg_check_copy(struct pg_connection *conn)
{
    PGresult *rows;
    int rc = pg_run(conn, &find_gap, PG_VALUES({SAMPLE}, {LIMIT_CHUNK}), &rows);

    if (PQntuples(rows)) {
        struct pg_row row = {.rows = rows};
        const struct slice name = pg_octets(&row);
        const int64_t missing = pg_int(&row);

        snprintf(conn->text, sizeof(conn->text),
                 "the copy is incomplete: table %s.%.*s is missing %" PRId64 " of the %" PRId64
                 " rows checked; copy it again, or see DAMAGE in x400d(8)",
                 conn->schema, SLICE_ARG(name), missing, pg_int(&row));
        rc = X4_EUNSUPP;
    }
    PQclear(rows);
    return rc;
}
