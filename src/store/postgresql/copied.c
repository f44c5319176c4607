/* SPDX-License-Identifier: Apache-2.0 */
#include "store/postgresql/copied.h"

#include "base/limits.h"
#include "store/postgresql/sums.h"

#include <inttypes.h>
#include <stdio.h>

enum { SAMPLE = 500 }; /* rows at each end of a table */

/* clang-format off */

#define ABSENT(rows) "NOT EXISTS (SELECT FROM " rows " OFFSET 0)"
#define AT_END(name, columns, rows, order, dangles)                                                \
    " UNION ALL SELECT '" name "', COUNT(*) FILTER (WHERE " dangles "), COUNT(*)"                  \
    " FROM (SELECT " columns " FROM " rows " ORDER BY " order " LIMIT $1) r"
/* name: of the table that lacks a row, if one of these dangles. */
#define AT_ENDS(name, columns, rows, key, dangles)                                                 \
    AT_END(name, columns, rows, key, dangles) AT_END(name, columns, rows, key " DESC", dangles)

/* Without the mark it may be an original of version 0.2.0, so single faults are let through. With the
 * mark -1 an operator has accepted the loss. */
static const struct pg_statement find_gap = {"ii",
    "SELECT name, missing, seen FROM (SELECT 'entries', (" ABSENT("entries") ")::INTEGER, 1"
    "  FROM meta WHERE name = 'directory' AND value > 0"
    AT_ENDS("objects", "object_id", "items", "id", ABSENT("objects WHERE id = r.object_id"))
    AT_ENDS("objects", "object_id", "deliveries", "id", ABSENT("objects WHERE id = r.object_id"))
    AT_ENDS("items or deliveries", "id", "objects WHERE kind <> 3", "id",
            ABSENT("items WHERE object_id = r.id") " AND " ABSENT("deliveries WHERE object_id = r.id"))
    AT_ENDS("chunks", "chunked, chunked_len", "objects WHERE chunked IS NOT NULL", "chunked",
            ABSENT("chunks WHERE content = r.chunked AND seq = 0") " OR "
            ABSENT("chunks WHERE content = r.chunked AND seq = (r.chunked_len - 1) / $2"))
    " ) gaps (name, missing, seen), (SELECT MAX(value) FROM meta WHERE name = 'original') m (mark)"
    " WHERE missing > CASE WHEN mark IS NULL THEN seen / 2 WHEN mark >= 0 THEN 0 END LIMIT 1"};

/* A copy writes the sums of a reception apart from its octets, so that they no longer count (sums.h).
 * This writes them together again where no node of version 0.2.0 can have replaced the octets. Such a
 * node would have given the reception an id of its own epoch, under which the tail has no sum. */
static const struct pg_statement mark_original = {"",
    "WITH l AS MATERIALIZED (SELECT content FROM loose WHERE content >> 32 = object_id >> 32 AND " PG_IS_COPIED "),"
    " c AS (UPDATE chunks SET seq = seq WHERE content = ANY (ARRAY(TABLE l))),"
    " s AS (UPDATE notes SET json = json WHERE topic = " PG_CHUNK_TOPIC
    "  AND substr(name, 1, 8) = ANY (ARRAY(SELECT int8send(content) FROM l))),"
    " t AS (UPDATE notes SET json = json WHERE topic = " PG_TAIL_TOPIC " AND " PG_IS_COPIED " RETURNING name),"
    " p AS (UPDATE partials SET chunks = chunks WHERE " PG_SUMS_NAME("object_id") " = ANY (ARRAY(TABLE t)))"
    " INSERT INTO meta VALUES ('original', pg_current_xact_id()::TEXT::BIGINT % 4294967296)"
    " ON CONFLICT (name) DO UPDATE SET value = excluded.value"};

/* clang-format on */

void pg_send_mark_of_original(struct pg_line *line)
{
    pg_send(line, &mark_original, NULL);
}

int pg_check_copy(struct pg_line *line)
{
    PGresult *rows;
    int rc = pg_run(line, &find_gap, PG_VALUES({SAMPLE}, {LIMIT_CHUNK}), &rows);

    if (PQntuples(rows)) {
        struct pg_row row = {.rows = rows};
        const struct slice name = pg_octets(&row);
        const int64_t missing = pg_int(&row);

        snprintf(line->text, sizeof(line->text),
                 "the copy is incomplete: table %s.%.*s lacks %" PRId64 " of the %" PRId64
                 " rows that were looked for; copy it again, or see DAMAGE in x400d(8)",
                 line->schema, SLICE_ARG(name), missing, pg_int(&row));
        rc = X4_EUNSUPP;
    }
    PQclear(rows);
    return rc;
}
