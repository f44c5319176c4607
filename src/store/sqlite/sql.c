/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/sql.h"

#include "store/arrivals.h"
#include "store/checksum.h"
#include "store/numbered.h"
#include "store/totals.h"

#include <stddef.h>

/* ---- schema ---------------------------------------------------------------------------------- */

#define KEY " INTEGER PRIMARY KEY"

/* The local part of an MTS identifier's text, "EX1.1]", which is often all that people know of it;
 * the whole text if it has no ';'. See store_local_id(). */
#define LOCAL_ID_OF(id)                                                                            \
    "(CASE INSTR(" id ", ';') WHEN 0 THEN " id " ELSE SUBSTR(" id ", INSTR(" id ", ';') + 1) END)"
#define LOCAL_ID LOCAL_ID_OF("mts_id")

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
#define SUMS           ("CREATE TABLE IF NOT EXISTS sums (id" KEY ", list BYTEA NOT NULL)")
#define COUNTER_COLUMN " BIGINT NOT NULL DEFAULT 0"
#define MESSAGE_STORE                                                                              \
    ("CREATE TABLE ms_counters (mailbox TEXT NOT NULL PRIMARY KEY, last_number" COUNTER_COLUMN     \
     ", last_delivery" COUNTER_COLUMN ", version BIGINT NOT NULL DEFAULT 1,"                       \
     " renamed_in" COUNTER_COLUMN ") WITHOUT ROWID;"                                               \
     "CREATE TABLE ms_entries (mailbox TEXT NOT NULL, delivery_id BIGINT NOT NULL,"                \
     " number BIGINT NOT NULL, object_id BIGINT NOT NULL, parent BIGINT NOT NULL,"                 \
     " type INTEGER NOT NULL, status INTEGER NOT NULL, created_ms BIGINT NOT NULL,"                \
     " summary BYTEA NOT NULL, PRIMARY KEY (mailbox, number));"                                    \
     "CREATE INDEX ms_entries_by_delivery ON ms_entries (delivery_id);"                            \
     "CREATE INDEX ms_entries_by_status ON ms_entries (mailbox, status, number, parent);"          \
     "CREATE INDEX ms_entries_by_time ON ms_entries (mailbox, created_ms, number)")

/* clang-format off */
#define LENGTH_OF(row) "(SELECT content_len FROM objects WHERE id = " row ".object_id)"
#define ADD_NEW_ROW                                                                                \
    " INSERT INTO totals VALUES (new.mailbox, 1, new.seen = 0, COALESCE(" LENGTH_OF("new") ", 0))" \
    " ON CONFLICT (mailbox) DO UPDATE SET entries = entries + 1,"                                  \
    " unread = unread + excluded.unread, octets = octets + excluded.octets;"
/* If damage has destroyed the object, its length is unknown, and the others are added up again. */
#define SUBTRACT_OLD_ROW                                                                           \
    " UPDATE totals SET entries = entries - 1, unread = unread - (old.seen = 0),"                  \
    " octets = COALESCE(octets - " LENGTH_OF("old") ", (SELECT SUM(" LENGTH_OF("d") ")"            \
    "  FROM deliveries AS d WHERE mailbox = old.mailbox), 0) WHERE mailbox = old.mailbox;"         \
    " DELETE FROM totals WHERE mailbox = old.mailbox"                                              \
    " AND NOT EXISTS (SELECT 1 FROM deliveries WHERE mailbox = old.mailbox);"
#define TOTALS                                                                                     \
    ("CREATE TABLE totals (mailbox TEXT NOT NULL PRIMARY KEY, entries BIGINT NOT NULL,"            \
     " unread BIGINT NOT NULL, octets BIGINT NOT NULL) WITHOUT ROWID;"                             \
     "CREATE TRIGGER totals_insert AFTER INSERT ON deliveries BEGIN" ADD_NEW_ROW " END;"           \
     "CREATE TRIGGER totals_delete AFTER DELETE ON deliveries BEGIN" SUBTRACT_OLD_ROW " END;"      \
     "CREATE TRIGGER totals_update AFTER UPDATE ON deliveries BEGIN" ADD_NEW_ROW SUBTRACT_OLD_ROW " END;" \
     "CREATE TRIGGER totals_resize AFTER UPDATE ON objects WHEN new.content_len <> old.content_len" \
     " BEGIN UPDATE totals SET octets = octets + (new.content_len - old.content_len) * d.n FROM"   \
     " (SELECT mailbox, COUNT(*) AS n FROM deliveries WHERE object_id = new.id GROUP BY 1) AS d"   \
     " WHERE totals.mailbox = d.mailbox; END")
#define RECOUNT "DELETE FROM totals; INSERT INTO totals " SQL_SUM_BY_MAILBOX(SQL_SHARES("deliveries"))
/* clang-format on */

/* objects: one row per APDU; content is there when it fits one chunk, and comes last, so that
 *     reading the other columns does not touch it.
 * places: longer contents, which lie in the file "contents", see store/disk/contents.h. The
 *     numbers of the blocks, 4 octets each, the first chunk's first. Objects that share a content
 *     have the same.
 * partials, frames: see struct store_partial. A frame is in pieces, so that each is written once.
 * items: repeats what a queue scan needs of the object, so that 100,000 are read from compact pages
 *     without touching envelopes. Nothing reads rank, but dropping it would rewrite every row.
 * sums: the checksums of an object under its id, and those of a partial under the negative one.
 * ms_counters, ms_entries: see store/numbered.h.
 * totals: see store/totals.h. Triggers keep a row for each mailbox that has entries.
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
    "CREATE INDEX items_by_object ON items (object_id)",
    "CREATE TABLE deliveries (id" KEY ", object_id BIGINT NOT NULL, mailbox TEXT NOT NULL,"
    " delivered_ms BIGINT NOT NULL, seen INTEGER NOT NULL, envelope BYTEA NOT NULL)",
    "CREATE INDEX deliveries_by_mailbox ON deliveries (mailbox, id)",
    "CREATE INDEX deliveries_by_object ON deliveries (object_id)",
    DELIVERIES_UNREAD,
    "CREATE TABLE digests (digest BYTEA NOT NULL PRIMARY KEY, until_ms BIGINT NOT NULL)"
    " WITHOUT ROWID",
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
    MESSAGE_STORE,
    SUMS,
    TOTALS,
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
static const char *const from_5[] = {MESSAGE_STORE, NULL};

/* Step 6 spares each flush four pages. Checksums were notes, which have two indexes. */
#define NOTED_SUMS(table, id, topic)                                                               \
    id ", json FROM " table " CROSS JOIN notes ON topic = '" topic "' AND name = CAST(" id         \
       " AS TEXT)"
#define SUMS_IN_NOTES                                                                              \
    "SELECT " NOTED_SUMS("objects", "id", SQL_OBJECT_SUMS) " UNION ALL SELECT -" NOTED_SUMS(       \
        "partials", "object_id", SQL_PARTIAL_SUMS)
static const char *const from_6[] = {
    "PRAGMA secure_delete = FAST", /* Else each freed page, which has no secret, fills the log. */
    "DROP INDEX IF EXISTS items_by_rank",
    "DROP INDEX IF EXISTS digests_by_time",
    SUMS,
    ("INSERT INTO sums " SUMS_IN_NOTES),
    ("DELETE FROM notes WHERE topic IN ('" SQL_OBJECT_SUMS "', '" SQL_PARTIAL_SUMS "')"),
    "PRAGMA secure_delete = ON",
    NULL,
};
const char sql_view_of_sums[] =
    "PRAGMA query_only = OFF; CREATE TEMP VIEW sums (id, list) AS " SUMS_IN_NOTES
    "; PRAGMA query_only = ON";

static const char *const from_7[] = {TOTALS, (RECOUNT), NULL};
const char sql_view_of_totals[] =
    "PRAGMA query_only = OFF; CREATE TEMP VIEW totals (mailbox, entries, unread, octets) "
    "AS " SQL_SUM_BY_MAILBOX(SQL_SHARES("deliveries")) "; PRAGMA query_only = ON";

const char *const *const sql_steps[SQL_SCHEMA_VERSION] = {
    [2] = from_2, [3] = from_3, [4] = from_4, [5] = from_5, [6] = from_6, [7] = from_7};

/* ---- statements, and their fragments ----------------------------------------------------------
 */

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

/* The parameters are the mailbox, the first and the last number, and whether children count. */
#define WITH_STATUS(status)                                                                        \
    " FROM ms_entries INDEXED BY ms_entries_by_status WHERE mailbox = $1"                          \
    " AND number BETWEEN $2 AND $3 AND ($4 OR parent = 0) AND status = " status
#define NUMBERED          "SELECT mailbox, delivery_id, {numbered}"
#define OR_CHANGE_COUNTER " ON CONFLICT (mailbox) DO UPDATE SET version = version + 1, "

/* A list of sums begins with the 8 octets of the envelope's, see store/checksum.h. */
#define PUT_SUMS                                                                                   \
    "INSERT INTO sums (id, list) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET list = "

const char *const sql_text[SQL_COUNT] = {
#define STATEMENT(id, text) [id] = (text),
#include "store/sqlite/statements.inc"
};

/* New indexes would confirm any row, so those that the old ones contradict get for good the object
 * that reads have given them. */
#define REBUILD(table, confirmed)                                                                  \
    "CREATE TEMP TABLE contradicted AS SELECT id FROM " table " AS r NOT INDEXED"                  \
    " WHERE NOT (" confirmed "); REINDEX " table "; UPDATE " table " SET object_id = -id"          \
    " WHERE id IN (SELECT id FROM contradicted); DROP TABLE contradicted;"

const char sql_rebuild_indexes[] = REBUILD("items", ITEM_CONFIRMED)
    REBUILD("deliveries", OBJECT_CONFIRMED " AND " MAILBOX_CONFIRMED) RECOUNT;

/* ---- checks ---------------------------------------------------------------------------------- */

const struct sql_check sql_checks[SQL_CHECKS] = {
    {"item without its object",
     "SELECT id FROM items WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"delivery without its object",
     "SELECT id FROM deliveries WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"item is inconsistent with its object",
     "SELECT i.id FROM items AS i JOIN objects AS o ON o.id = i.object_id"
     " WHERE ({object:i.#}) <> ({object:o.#}) LIMIT 1"},
    /* kind 3 is quarantine, which needs no reference */
    {"unreferenced object",
     "SELECT id FROM objects WHERE kind <> 3 AND id NOT IN (SELECT object_id FROM items)"
     " AND id NOT IN (SELECT object_id FROM deliveries) LIMIT 1"},
    {"content length mismatch",
     "SELECT id FROM objects WHERE content IS NOT NULL AND LENGTH(content) <> content_len LIMIT 1"},
    /* kind 2 is a probe, which has a length but no content */
    {"incomplete content",
     "SELECT o.id FROM objects AS o LEFT JOIN places AS p ON p.object_id = o.id WHERE o.kind <> 2"
     " AND o.content IS NULL AND COALESCE(p.length, 0) <> o.content_len LIMIT 1"},
    {"duplicated content", "SELECT id FROM objects WHERE content IS NOT NULL"
                           " AND id IN (SELECT object_id FROM places) LIMIT 1"},
    {"frame without its partial transfer",
     "SELECT object_id FROM frames"
     " WHERE object_id NOT IN (SELECT object_id FROM partials) LIMIT 1"},
    {"orphaned content",
     "SELECT object_id FROM places WHERE object_id NOT IN (SELECT id FROM objects) LIMIT 1"},
    {"orphaned checksums", "SELECT ABS(id) FROM sums WHERE id NOT IN (SELECT id FROM objects)"
                           " AND -id NOT IN (SELECT object_id FROM partials) LIMIT 1"},
    {"sequence number without its delivery",
     "SELECT delivery_id FROM ms_entries AS e WHERE NOT EXISTS"
     " (SELECT 1 FROM deliveries WHERE id = e.delivery_id AND mailbox = e.mailbox) LIMIT 1",
     .since = 6},
    {"wrong totals of mailbox", SQL_MISCOUNTS("totals") " LIMIT 1", .since = 8},
};
