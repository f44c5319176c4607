/* SPDX-License-Identifier: Apache-2.0 */
#include "store/postgresql/copied.h"

#include "base/limits.h"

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

/* clang-format on */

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
