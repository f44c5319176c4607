/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the table of the statements that write (statements.inc), and has the fragments of SQL that
 * they are put together from. */
#include "store/postgresql/sql/statements.h"

/* The server copies an array several times, which gets slow once it outgrows the caches. */
enum { CHUNKS_AT_ONCE = 4 };

/* clang-format off */

#define RANK(priority) "CASE " priority " WHEN 2 THEN 0 WHEN 0 THEN 1 ELSE 2 END"
#define KEPT(id)       "COALESCE((SELECT chunks FROM partials p WHERE p.object_id = " id "), 0)"
#define COUNTER        "'counter ' || counter"
#define RECEIVED       "(SELECT content FROM loose WHERE object_id = $1)"
#define DROP_TAIL_SUM  "(DELETE FROM notes WHERE topic = " PG_TAIL_TOPIC " AND name = " PG_SUMS_NAME("$1") ")"
/* The sums of the chunks follow that of the envelope. */
#define SET_CHUNK_SUMS(id, sums)                                                                   \
    "UPDATE notes SET json = overlay(json PLACING COALESCE(" sums ", '') FROM 9) WHERE" PG_ARE_SUMS_OF(id)
#define NO_SECOND(condition, id)                                                                   \
    PG_UNLESS(condition, PG_EEXIST, "content already exists: object", id)
#define COMPLETE_UNLESS(condition, id)                                                             \
    PG_UNLESS(condition, PG_EMISSING, "content is incomplete or duplicated: object", id)
#define NO_OBJECT_IF(condition)                                                                    \
    PG_UNLESS(condition, PG_ENOTFOUND, "delivery refers to a missing object:", "object_id")
#define ALL_OF(rows)                                                                               \
    "WITH found AS (" rows ") SELECT"                                                              \
    PG_UNLESS("COUNT(*) < cardinality($1)", PG_ENOTFOUND, "the row was already deleted", "NULL")   \
    "FROM found"
#define AS_SEEN(update, what, id)                                                                  \
    "WITH hit AS (" update " RETURNING 1) SELECT"                                                  \
    PG_UNLESS("COUNT(*) = 0", PG_ESTALE, "modified concurrently: " what, id) "FROM hit"
/* Each portion of an expiry goes on at the key where the one before ended. $5 is 0 for the
 * first. */
#define EXPIRED_TO(n)                                                                              \
    "(SELECT COALESCE((CASE WHEN $5 > 0 THEN current_setting('x400.expired') END::BIGINT[])[" n "],"\
    " -9223372036854775807))"
#define LAST_KEY(gone) "(SELECT COALESCE(MAX(key), 9223372036854775807) FROM " gone ")"
/* The newest row stays, so that the numbers continue after it. Rows that were written while the
 * clock was ahead are passed over, or they would hold up all later ones. */
#define EXPIRE_OLDEST(n, table, key, before)                                                       \
    "(DELETE FROM " table " WHERE time_ms < " before " AND " key " = ANY (ARRAY(SELECT " key       \
    " FROM " table " WHERE " key " >= " EXPIRED_TO(n) " AND " key " < (SELECT MAX(" key ") FROM " table ")" \
    " AND time_ms < GREATEST($3, " before ") ORDER BY 1 LIMIT $4)) RETURNING " key " AS key)"
#define EXPIRE_DUE(n, table)                                                                       \
    "(DELETE FROM " table " WHERE ctid = ANY (ARRAY(SELECT ctid FROM " table                       \
    " WHERE until_ms >= " EXPIRED_TO(n) " AND until_ms < $3 ORDER BY until_ms LIMIT $4"            \
    " FOR UPDATE SKIP LOCKED)) RETURNING until_ms AS key)"
#define INTO_ITEMS "INSERT INTO items (id, object_id, {item}, {object}, rank)"
#define NEW_SUMS(id, envelope, content)                                                            \
    "INSERT INTO notes SELECT " PG_SUMS_TOPIC ", " PG_SUMS_NAME(id) ", 9223372036854775807,"       \
    " int8send(" envelope ") || COALESCE(int8send(NULLIF(" content ", 0)), '')"
#define OR_CHANGE_COUNTER " ON CONFLICT (mailbox) DO UPDATE SET version = ms_counters.version + 1, "
#define CONTENT_OF(object_id) "(SELECT content FROM l WHERE l.object_id = " object_id ")"
#define IS_UNUSED(items)                                                                           \
    " AND NOT EXISTS (SELECT FROM items WHERE object_id = o.id" items " OFFSET 0)"                 \
    " AND NOT EXISTS (SELECT FROM deliveries WHERE object_id = o.id OFFSET 0)"

const struct pg_write_statement pg_write_statements[STMT_COUNT] = {
#define STATEMENT(id, ...) [id] = {__VA_ARGS__},
#include "store/postgresql/sql/statements.inc"
};

/* clang-format on */
