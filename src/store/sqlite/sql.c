/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/sql.h"

#include "store/checksum.h"

#include <stddef.h>

/* ---- schema ---------------------------------------------------------------------------------- */

#define KEY " INTEGER PRIMARY KEY"

/* The local part of an MTS identifier's text, "EX1.1]", which is often all that people know of it;
 * the whole text if it has no ';'. See store_local_id(). */
#define LOCAL_ID                                                                                   \
    "(CASE INSTR(mts_id, ';') WHEN 0 THEN mts_id ELSE SUBSTR(mts_id, INSTR(mts_id, ';') + 1) END)"

/* Warnings and errors: few among many events. */
#define GRAVE "severity >= 2"

/* A content is known by its first block, which no other has. */
#define FIRST_BLOCK "SUBSTR(blocks, 1, 4)"

#define PLACES_BY_CONTENT "CREATE INDEX places_by_content ON places (" FIRST_BLOCK ")"
#define TRACK_BY_LOCAL_ID "CREATE INDEX track_by_local_id ON track (" LOCAL_ID ", id)"
#define DELIVERIES_UNREAD "CREATE INDEX deliveries_unread ON deliveries (mailbox) WHERE seen = 0"
#define EVENTS_GRAVE      "CREATE INDEX events_grave ON events (seq) WHERE " GRAVE
#define NOTES                                                                                      \
    ("CREATE TABLE notes (topic TEXT NOT NULL, name TEXT NOT NULL, until_ms BIGINT NOT NULL,"      \
     " json TEXT NOT NULL, PRIMARY KEY (topic, name))")
#define NOTES_BY_TIME "CREATE INDEX notes_by_time ON notes (until_ms)"
#define PARTIALS                                                                                   \
    ("CREATE TABLE partials (object_id" KEY ", state BYTEA NOT NULL, blocks BYTEA NOT NULL,"       \
     " tail BYTEA NOT NULL)")
#define FRAMES                                                                                     \
    ("CREATE TABLE frames (object_id BIGINT NOT NULL, start BIGINT NOT NULL,"                      \
     " octets BYTEA NOT NULL, PRIMARY KEY (object_id, start))")

/* objects: one row per APDU; content is there when it fits one chunk, and comes last, so that
 *     reading the other columns does not touch it.
 * places: longer contents, which lie in the file "contents", see store/disk/contents.h. The
 *     numbers of the blocks, 4 octets each, the first chunk's first. Objects that share a content
 *     have the same.
 * partials, frames: see struct store_partial. A frame is in pieces, so that each is written once.
 * items: repeats what a queue scan needs of the object, so that 100,000 are read from compact pages
 *     without touching envelopes. rank is the order of service: 0 urgent, 1 normal, 2 non-urgent.
 * track, events: numbered in the order in which they were put. */
const char *const sql_schema[] = {
    "CREATE TABLE meta (name TEXT NOT NULL PRIMARY KEY, value BIGINT NOT NULL)",
    "CREATE TABLE objects (id" KEY ", kind INTEGER NOT NULL, priority INTEGER NOT NULL,"
    " arrival_ms BIGINT NOT NULL, content_len BIGINT NOT NULL, mts_id TEXT NOT NULL,"
    " source TEXT NOT NULL, envelope BYTEA NOT NULL, content BYTEA)",
    "CREATE TABLE places (object_id" KEY ", length BIGINT NOT NULL, blocks BYTEA NOT NULL)",
    PLACES_BY_CONTENT,
    "CREATE TABLE items (id" KEY ", object_id BIGINT NOT NULL, state INTEGER NOT NULL,"
    " attempts INTEGER NOT NULL, next_ms BIGINT NOT NULL, expires_ms BIGINT NOT NULL,"
    " queue TEXT NOT NULL, recipients BYTEA NOT NULL, reason TEXT NOT NULL,"
    " kind INTEGER NOT NULL, priority INTEGER NOT NULL, rank INTEGER NOT NULL,"
    " arrival_ms BIGINT NOT NULL, content_len BIGINT NOT NULL, mts_id TEXT NOT NULL,"
    " source TEXT NOT NULL)",
    "CREATE INDEX items_by_rank ON items (rank, arrival_ms, id)",
    "CREATE INDEX items_by_object ON items (object_id)",
    "CREATE TABLE deliveries (id" KEY ", object_id BIGINT NOT NULL, mailbox TEXT NOT NULL,"
    " delivered_ms BIGINT NOT NULL, seen INTEGER NOT NULL, envelope BYTEA NOT NULL)",
    "CREATE INDEX deliveries_by_mailbox ON deliveries (mailbox, id)",
    "CREATE INDEX deliveries_by_object ON deliveries (object_id)",
    DELIVERIES_UNREAD,
    "CREATE TABLE digests (digest BYTEA NOT NULL PRIMARY KEY, until_ms BIGINT NOT NULL)"
    " WITHOUT ROWID",
    "CREATE INDEX digests_by_time ON digests (until_ms)",
    "CREATE TABLE track (id" KEY ", time_ms BIGINT NOT NULL, mts_id TEXT NOT NULL,"
    " action TEXT NOT NULL, detail TEXT NOT NULL)",
    TRACK_BY_LOCAL_ID,
    "CREATE TABLE events (seq" KEY ", time_ms BIGINT NOT NULL, number INTEGER NOT NULL,"
    " severity INTEGER NOT NULL, json TEXT NOT NULL)",
    EVENTS_GRAVE,
    "CREATE TABLE entries (dn TEXT NOT NULL PRIMARY KEY, class_name TEXT NOT NULL,"
    " json TEXT NOT NULL)",
    NOTES,
    NOTES_BY_TIME,
    PARTIALS,
    FRAMES,
    /* epoch: see store_new_id(); fence: counts recoveries after I/O errors */
    "INSERT INTO meta (name, value) VALUES ('epoch', 0), ('fence', 0)",
    NULL,
};

/* Step 2 adds indexes of shared contents, of tracking by local identifier, and of unread mail and
 * of warnings and errors alone. The tables that it drops were never used by a release. */
static const char *const from_2[] = {
    "DROP TABLE chunks",
    "DROP TABLE loose",
    "DROP INDEX track_by_mts_id",
    PLACES_BY_CONTENT,
    TRACK_BY_LOCAL_ID,
    DELIVERIES_UNREAD,
    EVENTS_GRAVE,
    NULL,
};

static const char *const from_3[] = {NOTES, NOTES_BY_TIME, NULL};
static const char *const from_4[] = {PARTIALS, FRAMES, NULL};

const char *const *const sql_steps[SQL_SCHEMA_VERSION] = {[2] = from_2, [3] = from_3, [4] = from_4};

/* ---- statements ------------------------------------------------------------------------------ */

/* SQLite treats $1 as a name and numbers names in the order of their first use, so these must be in
 * order. */

#define RANK "CASE priority WHEN 2 THEN 0 WHEN 0 THEN 1 ELSE 2 END"

/* A changed octet in a reference could show or send somebody else's message. The indexes have a
 * second copy of each, so a row r that one of them contradicts is given an id that no object has.
 */
#define CONFIRMED_BY(table, index, column)                                                         \
    "EXISTS (SELECT 1 FROM " table " INDEXED BY " index " WHERE " column " = r." column            \
    " AND id = r.id)"
#define OBJECT_IF(confirmed) "CASE WHEN " confirmed " THEN object_id ELSE -id END"
#define ITEM_CONFIRMED       CONFIRMED_BY("items", "items_by_object", "object_id")
#define ITEM_OBJECT          OBJECT_IF(ITEM_CONFIRMED)
#define OBJECT_CONFIRMED     CONFIRMED_BY("deliveries", "deliveries_by_object", "object_id")
#define MAILBOX_CONFIRMED    CONFIRMED_BY("deliveries", "deliveries_by_mailbox", "mailbox")
#define DELIVERY_REST        ", {delivery} FROM deliveries AS r"
#define DELIVERIES_WITH(mailbox_confirmed)                                                         \
    "SELECT id, " OBJECT_IF(OBJECT_CONFIRMED " AND " mailbox_confirmed) DELIVERY_REST
/* A scan has the name from the index, so it asks the table. */
#define DELIVERIES_OF_MAILBOX                                                                      \
    DELIVERIES_WITH("$1 = (SELECT mailbox FROM deliveries WHERE id = r.id)") " WHERE mailbox = $1"
#define NOTES_IN_RANGE                                                                             \
    "SELECT topic, name, {note} FROM notes WHERE topic = $1 AND name >= $2 AND name <= $3"

#define INTO_ITEMS                                                                                 \
    " INTO items (id, object_id, rank, {item}, {object})"                                          \
    " SELECT $1, $2, " RANK ", {item:$#}, {object} FROM objects WHERE id = $2"
#define EVENTS "SELECT seq, {event} FROM events"

/* A list of sums begins with the 8 octets of the envelope's, see store/checksum.h. */
#define SUMS_NAMED " WHERE topic = '" SQL_OBJECT_SUMS "' AND name = "
#define PUT_SUMS                                                                                   \
    "INSERT INTO notes (topic, name, until_ms, json)"                                              \
    " VALUES ($1, CAST($2 AS TEXT), 9223372036854775807, $3)"                                      \
    " ON CONFLICT (topic, name) DO UPDATE SET json = "

const char *const sql_text[SQL_COUNT] = {
    [SQL_BEGIN] = "BEGIN IMMEDIATE",
    [SQL_COMMIT] = "COMMIT",
    [SQL_GET_META] = "SELECT value FROM meta WHERE name = $1",
    [SQL_SET_META] = "INSERT INTO meta (name, value) VALUES ($1, $2)"
                     " ON CONFLICT (name) DO UPDATE SET value = excluded.value",
    [SQL_RAISE_EPOCH] = "UPDATE meta SET value = MAX(value, $1) WHERE name = 'epoch'",
    [SQL_MAX_ID] = "SELECT MAX(id) FROM (SELECT MAX(id) AS id FROM objects"
                   " UNION ALL SELECT MAX(id) FROM items UNION ALL SELECT MAX(id) FROM deliveries"
                   " UNION ALL SELECT MAX(object_id) FROM partials) AS ids",
    [SQL_LAST_EVENT] = "SELECT COALESCE(MAX(seq), 0) FROM events",
    [SQL_LAST_TRACK] = "SELECT COALESCE(MAX(id), 0) FROM track",

    [SQL_INSERT_OBJECT] = "INSERT INTO objects (id, envelope, content, {object})"
                          " VALUES ($1, $2, $3, {object:$#}) ON CONFLICT DO NOTHING",
    [SQL_UPDATE_OBJECT] = "INSERT INTO objects (id, envelope, content, {object})"
                          " VALUES ($1, $2, $3, {object:$#})"
                          " ON CONFLICT (id) DO UPDATE SET envelope = $2, {object:# = $#}",
    [SQL_UPDATE_ITEMS_OF_OBJECT] = "UPDATE items SET (rank, {object}) = (SELECT " RANK ", {object}"
                                   " FROM objects WHERE id = $1) WHERE object_id = $1",
    [SQL_PUT_PLACES] = "INSERT INTO places (object_id, length, blocks) VALUES ($1, $2, $3)",
    [SQL_HAS_PLACES] = "SELECT 1 FROM places WHERE object_id = $1",
    [SQL_SHARE_INSIDE] = "UPDATE objects SET content = (SELECT content FROM objects WHERE id = $1)"
                         " WHERE id = $2",
    [SQL_SHARE_PLACES] = "INSERT INTO places (object_id, length, blocks)"
                         " SELECT o.id, p.length, p.blocks FROM places AS p, objects AS o"
                         " WHERE p.object_id = $1 AND o.id = $2",
    [SQL_TAKE_PLACES] = "DELETE FROM places WHERE object_id = $1 RETURNING blocks",
    [SQL_ANY_OWNER] = "SELECT 1 FROM places WHERE " FIRST_BLOCK " = $1 LIMIT 1",
    [SQL_SCAN_PLACES] = "SELECT object_id, length, blocks FROM places",
    [SQL_SCAN_PLACES_BY_CONTENT] =
        "SELECT object_id, length, blocks, " FIRST_BLOCK " AS content FROM places UNION ALL"
        " SELECT object_id, LENGTH(blocks) / 4 * $1, blocks, " FIRST_BLOCK " FROM partials"
        " ORDER BY content, object_id",
    [SQL_OBJECT_SIZE] =
        "SELECT o.kind, o.content_len, LENGTH(o.content), p.length FROM objects AS o"
        " LEFT JOIN places AS p ON p.object_id = o.id WHERE o.id = $1",
    /* DELETE with RETURNING would do both, but makes a temporary table each time. TYPEOF() does not
     * read the content. */
    [SQL_UNUSED_OBJECT] = "SELECT TYPEOF(content) = 'null' FROM objects WHERE id = $1"
                          " AND NOT EXISTS (SELECT 1 FROM items WHERE object_id = $1)"
                          " AND NOT EXISTS (SELECT 1 FROM deliveries WHERE object_id = $1)",
    [SQL_DELETE_OBJECT] = "DELETE FROM objects WHERE id = $1",
    [SQL_SCAN_OBJECTS] =
        "SELECT id, CASE kind WHEN 2 THEN 0 ELSE content_len END, LENGTH(envelope), mts_id,"
        " EXISTS (SELECT 1 FROM items WHERE object_id = o.id),"
        " (SELECT MIN(+mailbox) FROM deliveries WHERE object_id = o.id),"
        " (SELECT MAX(+mailbox) FROM deliveries WHERE object_id = o.id)"
        " FROM objects AS o WHERE id > $1 ORDER BY id",

    [SQL_PUT_SUMS] = PUT_SUMS "CAST(SUBSTR(json, 1, 8) || SUBSTR(excluded.json, 9) AS BLOB)",
    [SQL_PUT_ENVELOPE_SUM] =
        PUT_SUMS "CAST(SUBSTR(excluded.json, 1, 8) || SUBSTR(json, 9) AS BLOB)",
    [SQL_GET_SUMS] =
        "SELECT SUBSTR(json, 9) FROM notes WHERE topic = $1 AND name = CAST($2 AS TEXT)",
    [SQL_SHARE_SUMS] = "UPDATE notes SET json = CAST(SUBSTR(json, 1, 8) || COALESCE("
                       "(SELECT SUBSTR(json, 9) FROM notes" SUMS_NAMED
                       "CAST($1 AS TEXT)), '') AS BLOB)" SUMS_NAMED "CAST($2 AS TEXT)",
    [SQL_DELETE_SUMS] = "DELETE FROM notes WHERE topic = $1 AND name = CAST($2 AS TEXT)",

    [SQL_PUT_PARTIAL] =
        "INSERT INTO partials (object_id, state, blocks, tail) VALUES ($1, $2, $3, $4)"
        " ON CONFLICT (object_id) DO UPDATE SET state = excluded.state,"
        " blocks = excluded.blocks, tail = excluded.tail",
    [SQL_DELETE_PARTIAL] = "DELETE FROM partials WHERE object_id = $1",
    [SQL_GET_PARTIAL] = "SELECT object_id, state, blocks, tail FROM partials WHERE object_id = $1",
    [SQL_SCAN_PARTIALS] = "SELECT object_id, state, blocks FROM partials ORDER BY object_id",
    [SQL_PUT_FRAME] = "INSERT INTO frames (object_id, start, octets) VALUES ($1, $2, $3)",
    [SQL_CUT_FRAME] = "DELETE FROM frames WHERE object_id = $1 AND start >= $2",
    [SQL_GET_FRAME] = "SELECT start, octets FROM frames WHERE object_id = $1 ORDER BY start",

    /* For a statement that could fail halfway, SQLite saves each page before it changes it. That
     * doubles the cost of SQL_PUT_ITEM, so a new item goes without. */
    [SQL_INSERT_ITEM] = "INSERT OR IGNORE" INTO_ITEMS,
    [SQL_PUT_ITEM] = "INSERT" INTO_ITEMS " ON CONFLICT (id) DO UPDATE SET object_id = $2,"
                     " rank = excluded.rank, {item:# = $#}, {object:# = excluded.#}",
    [SQL_DELETE_ITEM] = "DELETE FROM items WHERE id = $1",
    [SQL_PUT_DELIVERY] = "INSERT INTO deliveries (id, object_id, {delivery})"
                         " SELECT $1, $2, {delivery:$#} FROM objects WHERE id = $2"
                         " ON CONFLICT (id) DO UPDATE SET object_id = $2, {delivery:# = $#}",
    [SQL_DELETE_DELIVERY] = "DELETE FROM deliveries WHERE id = $1",
    [SQL_SET_READ] = "UPDATE deliveries SET seen = $1 WHERE id = $2",
    [SQL_MOVE_DELIVERIES] = "UPDATE deliveries SET mailbox = $1 WHERE mailbox = $2",
    /* The recursion jumps from name to name in the index, where DISTINCT would read every row. */
    [SQL_SCAN_MAILBOXES] =
        "WITH RECURSIVE names (name, n) AS (SELECT $1, 0 UNION ALL"
        " SELECT (SELECT mailbox FROM deliveries WHERE mailbox > name ORDER BY mailbox LIMIT 1),"
        " n + 1 FROM names WHERE name IS NOT NULL AND n < $2)"
        " SELECT name FROM names WHERE n > 0 AND name IS NOT NULL ORDER BY n",
    [SQL_ANY_REFERENCE_BELOW] = "SELECT id FROM items WHERE object_id < $1"
                                " UNION ALL SELECT id FROM deliveries WHERE object_id < $1 LIMIT 1",
    /* Asks the tables, and SQL_UNUSED_OBJECT the indexes. Kind 3, quarantine, needs no reference.
     */
    [SQL_NEXT_ORPHAN] = "SELECT id FROM objects WHERE id > $1"
                        " AND id NOT IN (SELECT +object_id FROM items NOT INDEXED)"
                        " AND id NOT IN (SELECT +object_id FROM deliveries NOT INDEXED)"
                        " AND kind <> 3 ORDER BY id LIMIT 1",

    [SQL_PUT_DIGEST] = "INSERT INTO digests (digest, until_ms) VALUES ($1, $2)"
                       " ON CONFLICT (digest) DO UPDATE SET until_ms = excluded.until_ms",
    [SQL_CLAIM_DIGEST] = "INSERT INTO digests (digest, until_ms) VALUES ($1, $2)"
                         " ON CONFLICT DO NOTHING",
    [SQL_PUT_TRACK] = "INSERT INTO track (id, {track}) VALUES ($1, {track:$#})",
    [SQL_PUT_EVENT] = "INSERT INTO events (seq, {event}) VALUES ($1, {event:$#})",
    [SQL_PUT_ENTRY] = "INSERT INTO entries (dn, {entry}) VALUES ($1, {entry:$#})"
                      " ON CONFLICT (dn) DO UPDATE SET {entry:# = $#}",
    [SQL_DELETE_ENTRY] = "DELETE FROM entries WHERE dn = $1",
    [SQL_PUT_NOTE] = "INSERT INTO notes (topic, name, {note}) VALUES ($1, $2, {note:$#})"
                     " ON CONFLICT (topic, name) DO UPDATE SET {note:# = $#}",
    [SQL_DELETE_NOTE] = "DELETE FROM notes WHERE topic = $1 AND name = $2",
    [SQL_EXPIRE_NOTES] = "DELETE FROM notes WHERE (topic, name) IN"
                         " (SELECT topic, name FROM notes WHERE until_ms < $1 LIMIT $2)",
    /* The newest record stays, so that the numbers continue after it. */
    [SQL_EXPIRE_TRACK] = "DELETE FROM track WHERE time_ms < $1 AND id < (SELECT MAX(id) FROM track)"
                         " AND id IN (SELECT id FROM track ORDER BY id LIMIT $2)",
    [SQL_EXPIRE_EVENTS] =
        "DELETE FROM events WHERE time_ms < $1 AND seq < (SELECT MAX(seq) FROM events)"
        " AND seq IN (SELECT seq FROM events ORDER BY seq LIMIT $2)",
    [SQL_EXPIRE_DIGESTS] =
        "DELETE FROM digests WHERE digest IN"
        " (SELECT digest FROM digests WHERE until_ms < $1 ORDER BY until_ms LIMIT $2)",

    [SQL_GET_OBJECT] =
        "SELECT (SELECT SUBSTR(json, 1, 8) FROM notes" SUMS_NAMED "CAST($1 AS TEXT)),"
        " envelope, {object} FROM objects WHERE id = $1",
    [SQL_GET_CONTENT] =
        "SELECT o.content_len, o.content, p.length, SUBSTR(p.blocks, $1, $2),"
        " (SELECT SUBSTR(json, 2 * $1 + 7, 2 * $2) FROM notes" SUMS_NAMED "CAST($3 AS TEXT))"
        " FROM objects AS o LEFT JOIN places AS p ON p.object_id = o.id WHERE o.id = $3",
    [SQL_GET_ITEM] = "SELECT id, " ITEM_OBJECT ", {item} FROM items AS r WHERE id = $1",
    [SQL_SCAN_ITEMS] =
        "SELECT id, object_id, {item}, {object} FROM items ORDER BY rank, arrival_ms, id",
    [SQL_HAS_DIGEST] = "SELECT 1 FROM digests WHERE digest = $1",
    [SQL_SCAN_DELIVERIES] = DELIVERIES_OF_MAILBOX " AND id > $2 ORDER BY id",
    [SQL_SCAN_DELIVERIES_BEFORE] = DELIVERIES_OF_MAILBOX " AND id < $2 ORDER BY id DESC",
    [SQL_TALLY_DELIVERIES] =
        "SELECT entries, (SELECT COUNT(*) FROM deliveries"
        " WHERE mailbox = $1 AND seen = 0 AND id > $2 AND id <= newest), newest"
        " FROM (SELECT COUNT(*) AS entries, COALESCE(MAX(id), $2) AS newest FROM (SELECT id"
        " FROM deliveries WHERE mailbox = $1 AND id > $2 ORDER BY id LIMIT $3) AS ids) AS portion",
    [SQL_COUNT_DELIVERIES] =
        "SELECT COUNT(*) FROM (SELECT 1 FROM deliveries WHERE mailbox = $1 LIMIT $2) AS some",
    [SQL_GET_DELIVERY] = DELIVERIES_WITH(MAILBOX_CONFIRMED) " WHERE id = $1",
    [SQL_SCAN_TRACK] =
        "SELECT id, {track} FROM track WHERE " LOCAL_ID " = $1 AND id > $2 ORDER BY id",
    [SQL_SCAN_TRACK_BEFORE] = "SELECT id, {track} FROM track WHERE id < $1 ORDER BY id DESC",
    [SQL_SCAN_EVENTS_AFTER] = EVENTS " WHERE seq > $1 ORDER BY seq",
    [SQL_SCAN_EVENTS_LAST] = "SELECT * FROM (" EVENTS " ORDER BY seq DESC LIMIT $1) ORDER BY seq",
    [SQL_SCAN_GRAVE_AFTER] = EVENTS " WHERE " GRAVE " AND severity >= $1 AND seq > $2 ORDER BY seq",
    [SQL_SCAN_GRAVE_LAST] = "SELECT * FROM (" EVENTS " WHERE " GRAVE
                            " AND severity >= $1 ORDER BY seq DESC LIMIT $2) ORDER BY seq",
    [SQL_SCAN_EVENTS_BEFORE] = EVENTS " WHERE seq < $1 ORDER BY seq DESC",
    [SQL_SCAN_GRAVE_BEFORE] =
        EVENTS " WHERE " GRAVE " AND severity >= $1 AND seq < $2 ORDER BY seq DESC",
    [SQL_SCAN_ENTRIES] = "SELECT dn, {entry} FROM entries ORDER BY dn",
    [SQL_SCAN_NOTES] = NOTES_IN_RANGE " ORDER BY name",
    [SQL_SCAN_NOTES_BACKWARD] = NOTES_IN_RANGE " ORDER BY name DESC",
    [SQL_SCAN_ALL_NOTES] = "SELECT topic, name, {note} FROM notes"
                           " WHERE topic NOT IN ('" SQL_OBJECT_SUMS "', '" SQL_PARTIAL_SUMS "')",
    [SQL_SCAN_DIGESTS] = "SELECT digest, until_ms FROM digests",

    [SQL_ANY_ROW] = "SELECT 1 FROM sqlite_master WHERE rowid > 0",
    [SQL_PAGE_SIZE] = "PRAGMA page_size",
    [SQL_PAGE_COUNT] = "PRAGMA page_count",
    [SQL_FREE_PAGES] = "PRAGMA freelist_count",
};

/* New indexes would confirm any row, so those that the old ones contradict get for good the object
 * that reads have given them. */
#define REBUILD(table, confirmed)                                                                  \
    "CREATE TEMP TABLE contradicted AS SELECT id FROM " table " AS r NOT INDEXED"                  \
    " WHERE NOT (" confirmed "); REINDEX " table "; UPDATE " table " SET object_id = -id"          \
    " WHERE id IN (SELECT id FROM contradicted); DROP TABLE contradicted;"

const char sql_rebuild_indexes[] = REBUILD("items", ITEM_CONFIRMED)
    REBUILD("deliveries", OBJECT_CONFIRMED " AND " MAILBOX_CONFIRMED);

/* ---- checks ---------------------------------------------------------------------------------- */

const struct sql_check sql_checks[SQL_CHECKS] = {
    {"item without its object",
     "SELECT id FROM items WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"delivery without its object",
     "SELECT id FROM deliveries WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"item that contradicts its object",
     "SELECT i.id FROM items AS i JOIN objects AS o ON o.id = i.object_id"
     " WHERE ({object:i.#}) <> ({object:o.#}) LIMIT 1"},
    /* kind 3 is quarantine, which needs no reference */
    {"object that nothing refers to",
     "SELECT id FROM objects WHERE kind <> 3 AND id NOT IN (SELECT object_id FROM items)"
     " AND id NOT IN (SELECT object_id FROM deliveries) LIMIT 1"},
    {"content with a wrong length",
     "SELECT id FROM objects WHERE content IS NOT NULL AND LENGTH(content) <> content_len LIMIT 1"},
    /* kind 2 is a probe, which has a length but no content */
    {"content that is incomplete",
     "SELECT o.id FROM objects AS o LEFT JOIN places AS p ON p.object_id = o.id WHERE o.kind <> 2"
     " AND o.content IS NULL AND COALESCE(p.length, 0) <> o.content_len LIMIT 1"},
    {"content that is there twice", "SELECT id FROM objects WHERE content IS NOT NULL"
                                    " AND id IN (SELECT object_id FROM places) LIMIT 1"},
    {"frame without its partial",
     "SELECT object_id FROM frames"
     " WHERE object_id NOT IN (SELECT object_id FROM partials) LIMIT 1"},
    {"content that nothing owns",
     "SELECT object_id FROM places WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"checksums that nothing owns",
     "SELECT name FROM notes WHERE topic = '" SQL_OBJECT_SUMS "'"
     " AND CAST(name AS INTEGER) NOT IN (SELECT id FROM objects)"
     " UNION ALL SELECT name FROM notes WHERE topic = '" SQL_PARTIAL_SUMS "'"
     " AND CAST(name AS INTEGER) NOT IN (SELECT object_id FROM partials) LIMIT 1"},
};
