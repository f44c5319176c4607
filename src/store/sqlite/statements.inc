/* SPDX-License-Identifier: Apache-2.0 */
/* The statements of the SQLite engine, each with its name. sql.h makes enum sql_id of the names;
 * sql.c makes the table of the texts, and has the fragments that they share.
 *
 * SQLite treats $1 as a name and numbers names in the order of their first use, so parameters must
 * appear in order. */

/* clang-format off */

STATEMENT(SQL_BEGIN, "BEGIN IMMEDIATE")
STATEMENT(SQL_COMMIT, "COMMIT")

/* ---- meta ---- */
STATEMENT(SQL_GET_META, "SELECT value FROM meta WHERE name = $1")
STATEMENT(SQL_SET_META, "INSERT INTO meta (name, value) VALUES ($1, $2)"
    " ON CONFLICT (name) DO UPDATE SET value = excluded.value")
STATEMENT(SQL_RAISE_EPOCH, "UPDATE meta SET value = MAX(value, $1) WHERE name = 'epoch'")
STATEMENT(SQL_MAX_ID, "SELECT MAX(id) FROM (SELECT MAX(id) AS id FROM objects"
    " UNION ALL SELECT MAX(id) FROM items UNION ALL SELECT MAX(id) FROM deliveries"
    " UNION ALL SELECT MAX(object_id) FROM partials) AS ids")
STATEMENT(SQL_LAST_EVENT, "SELECT COALESCE(MAX(seq), 0) FROM events")
STATEMENT(SQL_LAST_TRACK, "SELECT COALESCE(MAX(id), 0) FROM track")

/* ---- objects and contents ---- */
STATEMENT(SQL_INSERT_OBJECT, "INSERT INTO objects (id, envelope, content, {object})"
    " VALUES ($1, $2, $3, {object:$#}) ON CONFLICT DO NOTHING")
/* This is run only if the row exists. It is written as an insertion so that it takes the same
 * parameters as SQL_INSERT_OBJECT. */
STATEMENT(SQL_UPDATE_OBJECT, "INSERT INTO objects (id, envelope, content, {object})"
    " VALUES ($1, $2, $3, {object:$#})"
    " ON CONFLICT (id) DO UPDATE SET envelope = $2, {object:# = $#}")
STATEMENT(SQL_UPDATE_ITEMS_OF_OBJECT,
    "UPDATE items SET (rank, {object}) = (SELECT " RANK ", {object}"
    " FROM objects WHERE id = $1) WHERE object_id = $1")
STATEMENT(SQL_PUT_PLACES, "INSERT INTO places (object_id, length, blocks) VALUES ($1, $2, $3)")
STATEMENT(SQL_HAS_PLACES, "SELECT 1 FROM places WHERE object_id = $1")
STATEMENT(SQL_SHARE_INSIDE,
    "UPDATE objects SET content = (SELECT content FROM objects WHERE id = $1)"
    " WHERE id = $2")
STATEMENT(SQL_SHARE_PLACES, "INSERT INTO places (object_id, length, blocks)"
    " SELECT o.id, p.length, p.blocks FROM places AS p, objects AS o"
    " WHERE p.object_id = $1 AND o.id = $2")
STATEMENT(SQL_OWN_BLOCKS, "SELECT blocks FROM places WHERE object_id = $1")
STATEMENT(SQL_DELETE_PLACES, "DELETE FROM places WHERE object_id = $1")
STATEMENT(SQL_OTHER_OWNER,
    "SELECT 1 FROM places WHERE " FIRST_BLOCK " = $1 AND object_id <> $2 LIMIT 1")
STATEMENT(SQL_SCAN_PLACES, "SELECT object_id, length, blocks FROM places")
STATEMENT(SQL_SCAN_PLACES_BY_CONTENT,
    "SELECT object_id, length, blocks, " FIRST_BLOCK " AS content FROM places UNION ALL"
    " SELECT object_id, LENGTH(blocks) / 4 * $1, blocks, " FIRST_BLOCK " FROM partials"
    " ORDER BY content, object_id")
STATEMENT(SQL_OBJECT_SIZE,
    "SELECT o.kind, o.content_len, LENGTH(o.content), p.length FROM objects AS o"
    " LEFT JOIN places AS p ON p.object_id = o.id WHERE o.id = $1")
/* One DELETE with RETURNING could replace this statement and the next, but makes a temporary table
 * each time. TYPEOF() does not read the content. */
STATEMENT(SQL_UNUSED_OBJECT, "SELECT TYPEOF(content) = 'null' FROM objects WHERE id = $1"
    " AND NOT EXISTS (SELECT 1 FROM items WHERE object_id = $1)"
    " AND NOT EXISTS (SELECT 1 FROM deliveries WHERE object_id = $1)")
STATEMENT(SQL_DELETE_OBJECT, "DELETE FROM objects WHERE id = $1")
STATEMENT(SQL_SCAN_OBJECTS,
    "SELECT id, CASE kind WHEN 2 THEN 0 ELSE content_len END, LENGTH(envelope), mts_id,"
    " EXISTS (SELECT 1 FROM items WHERE object_id = o.id),"
    " (SELECT MIN(+mailbox) FROM deliveries WHERE object_id = o.id),"
    " (SELECT MAX(+mailbox) FROM deliveries WHERE object_id = o.id)"
    " FROM objects AS o WHERE id > $1 ORDER BY id")

/* ---- checksums ---- */
STATEMENT(SQL_PUT_SUMS, PUT_SUMS "CAST(SUBSTR(list, 1, 8) || SUBSTR($2, 9) AS BLOB)")
STATEMENT(SQL_PUT_ENVELOPE_SUM, PUT_SUMS "CAST(SUBSTR($2, 1, 8) || SUBSTR(list, 9) AS BLOB)")
STATEMENT(SQL_GET_SUMS, "SELECT SUBSTR(list, 9) FROM sums WHERE id = $1")
STATEMENT(SQL_SHARE_SUMS, "UPDATE sums SET list = CAST(SUBSTR(list, 1, 8) || COALESCE("
    "(SELECT SUBSTR(list, 9) FROM sums WHERE id = $1), '') AS BLOB) WHERE id = $2")
STATEMENT(SQL_DELETE_SUMS, "DELETE FROM sums WHERE id = $1")

/* ---- partials ---- */
STATEMENT(SQL_PUT_PARTIAL,
    "INSERT INTO partials (object_id, state, blocks, tail) VALUES ($1, $2, $3, $4)"
    " ON CONFLICT (object_id) DO UPDATE SET state = excluded.state,"
    " blocks = excluded.blocks, tail = excluded.tail")
STATEMENT(SQL_DELETE_PARTIAL, "DELETE FROM partials WHERE object_id = $1")
STATEMENT(SQL_GET_PARTIAL,
    "SELECT LENGTH(blocks) / 4, state, object_id, blocks, tail FROM partials WHERE object_id = $1")
STATEMENT(SQL_SCAN_PARTIALS,
    "SELECT LENGTH(blocks) / 4, state, object_id, blocks FROM partials ORDER BY object_id")
STATEMENT(SQL_PUT_FRAME, "INSERT INTO frames (object_id, start, octets) VALUES ($1, $2, $3)")
STATEMENT(SQL_CUT_FRAME, "DELETE FROM frames WHERE object_id = $1 AND start >= $2")
STATEMENT(SQL_GET_FRAME, "SELECT start, octets FROM frames WHERE object_id = $1 ORDER BY start")

/* ---- items and deliveries ---- */
/* For a statement that could fail halfway, SQLite saves each page before it changes it. That
 * doubles the cost of SQL_PUT_ITEM, so a new item is written with this statement, which avoids
 * it. */
STATEMENT(SQL_INSERT_ITEM, "INSERT OR IGNORE" INTO_ITEMS)
STATEMENT(SQL_PUT_ITEM, "INSERT" INTO_ITEMS " ON CONFLICT (id) DO UPDATE SET object_id = $2,"
    " rank = excluded.rank, {item:# = $#}, {object:# = excluded.#}")
STATEMENT(SQL_DELETE_ITEM, "DELETE FROM items WHERE id = $1")
STATEMENT(SQL_PUT_DELIVERY, "INSERT INTO deliveries (id, object_id, {delivery})"
    " SELECT $1, $2, {delivery:$#} FROM objects WHERE id = $2"
    " ON CONFLICT (id) DO UPDATE SET object_id = $2, {delivery:# = $#}")
STATEMENT(SQL_DELETE_DELIVERY, "DELETE FROM deliveries WHERE id = $1")
STATEMENT(SQL_SET_READ, "UPDATE deliveries SET seen = $1 WHERE id = $2")
STATEMENT(SQL_ANY_DELIVERY, "SELECT 1 FROM deliveries WHERE mailbox = $1")
STATEMENT(SQL_MOVE_DELIVERIES, "UPDATE deliveries SET mailbox = $1 WHERE mailbox = $2")
/* The recursion jumps from name to name in the index, where DISTINCT would read every row. */
STATEMENT(SQL_SCAN_MAILBOXES, "WITH RECURSIVE names (name, n) AS (SELECT $1, 0 UNION ALL"
    " SELECT (SELECT mailbox FROM deliveries WHERE mailbox > name ORDER BY mailbox LIMIT 1),"
    " n + 1 FROM names WHERE name IS NOT NULL AND n < $2)"
    " SELECT name FROM names WHERE n > 0 AND name IS NOT NULL ORDER BY n")
STATEMENT(SQL_ANY_REFERENCE_BELOW, "SELECT id FROM items WHERE object_id < $1"
    " UNION ALL SELECT id FROM deliveries WHERE object_id < $1 LIMIT 1")
/* This looks for references in the tables themselves, whereas SQL_UNUSED_OBJECT looks in the
 * indexes. An object of kind 3, quarantine, is kept without a reference. */
STATEMENT(SQL_NEXT_ORPHAN, "SELECT id FROM objects WHERE id > $1"
    " AND id NOT IN (SELECT +object_id FROM items NOT INDEXED)"
    " AND id NOT IN (SELECT +object_id FROM deliveries NOT INDEXED)"
    " AND kind <> 3 ORDER BY id LIMIT 1")

/* ---- numbered entries ---- */
STATEMENT(SQL_SET_COUNTER, "INSERT INTO ms_counters (mailbox, {counter}) VALUES ($1, {counter:$#})"
    " ON CONFLICT (mailbox) DO UPDATE SET {counter:# = $#} WHERE version < excluded.version")
STATEMENT(SQL_REWIND_COUNTER,
    "INSERT INTO ms_counters (mailbox) VALUES ($1)" OR_CHANGE_COUNTER "last_delivery = 0")
STATEMENT(SQL_LEAVE_COUNTER,
    "INSERT INTO ms_counters (mailbox, renamed_in) VALUES ($1, $2)" OR_CHANGE_COUNTER "renamed_in = $2")
STATEMENT(SQL_INHERIT_COUNTER, "INSERT INTO ms_counters (mailbox, last_number)"
    " SELECT $1, last_number FROM ms_counters WHERE mailbox = $2"
    OR_CHANGE_COUNTER "last_number = MAX(last_number, excluded.last_number), last_delivery = 0")
STATEMENT(SQL_SKIP_NUMBERS, "UPDATE ms_counters SET version = version + 1,"
    " last_number = MIN(last_number + " SQL_NUMBERS_SKIPPED("$1") ", 2147483647)")
STATEMENT(SQL_PUT_NUMBERED, "INSERT INTO ms_entries (mailbox, delivery_id, {numbered})"
    " SELECT $1, $2, {numbered:$#} FROM deliveries WHERE id = $2 AND mailbox = $1")
STATEMENT(SQL_RAISE_STATUS,
    "UPDATE ms_entries SET status = $1 WHERE mailbox = $2 AND number = $3 AND +status < $1")
STATEMENT(SQL_RENAME_NUMBERED, "UPDATE ms_entries SET mailbox = $1 WHERE mailbox = $2")
STATEMENT(SQL_UNNUMBER_DELIVERY, "DELETE FROM ms_entries WHERE delivery_id = $1")
STATEMENT(SQL_UNNUMBER_MAILBOX, "DELETE FROM ms_entries WHERE mailbox = $1")
STATEMENT(SQL_GET_COUNTER, "SELECT $1, {counter},"
    " (SELECT MAX(last_number) FROM ms_counters WHERE mailbox IN ('', $1)),"
    " (SELECT MAX(created_ms) FROM ms_entries WHERE mailbox = $1),"
    " (SELECT MAX(id) FROM deliveries WHERE mailbox = $1)"
    " FROM (SELECT 1) LEFT JOIN ms_counters ON mailbox = $1")
STATEMENT(SQL_SCAN_COUNTERS, "SELECT mailbox, {counter} FROM ms_counters")
STATEMENT(SQL_SCAN_UNNUMBERED, "SELECT id FROM deliveries WHERE mailbox = $1 AND id > $2"
    " AND NOT EXISTS (SELECT 1 FROM ms_entries WHERE delivery_id = id) ORDER BY id")
STATEMENT(SQL_NUMBERS_OF_TIMES, "SELECT (SELECT number FROM ms_entries"
    "  WHERE mailbox = $1 AND created_ms >= $2 ORDER BY created_ms, number LIMIT 1),"
    " (SELECT number FROM ms_entries"
    "  WHERE mailbox = $1 AND created_ms <= $3 ORDER BY created_ms DESC, number DESC LIMIT 1)")
/* SQLite merges the three ranges of the index as it goes. $5 has the bits of the statuses. */
STATEMENT(SQL_SCAN_NUMBERED, NUMBERED WITH_STATUS("0 AND $5 & 1")
    " UNION ALL " NUMBERED WITH_STATUS("1 AND $5 & 2")
    " UNION ALL " NUMBERED WITH_STATUS("2 AND $5 & 4") " ORDER BY number LIMIT $6")
STATEMENT(SQL_COUNT_NUMBERED, "SELECT (SELECT COUNT(*)" WITH_STATUS("$5") "),"
    " (SELECT MIN(number)" WITH_STATUS("$5") "), (SELECT MAX(number)" WITH_STATUS("$5") ")")
STATEMENT(SQL_GET_NUMBERED, NUMBERED " FROM ms_entries WHERE mailbox = $1 AND number = $2")

/* ---- digests, tracking, events, directory, notes ---- */
STATEMENT(SQL_PUT_DIGEST, "INSERT INTO digests (digest, until_ms) VALUES ($1, $2)"
    " ON CONFLICT (digest) DO UPDATE SET until_ms = excluded.until_ms")
STATEMENT(SQL_CLAIM_DIGEST, "INSERT INTO digests (digest, until_ms) VALUES ($1, $2)"
    " ON CONFLICT DO NOTHING")
STATEMENT(SQL_PUT_TRACK, "INSERT INTO track (id, {track}) VALUES ($1, {track:$#})")
STATEMENT(SQL_REDACT_TRACK, "UPDATE track SET detail = $1 WHERE id = $2")
STATEMENT(SQL_PUT_EVENT, "INSERT INTO events (seq, {event}) VALUES ($1, {event:$#})")
STATEMENT(SQL_PUT_ENTRY, "INSERT INTO entries (dn, {entry}) VALUES ($1, {entry:$#})"
    " ON CONFLICT (dn) DO UPDATE SET {entry:# = $#}")
STATEMENT(SQL_DELETE_ENTRY, "DELETE FROM entries WHERE dn = $1")
STATEMENT(SQL_PUT_NOTE, "INSERT INTO notes (topic, name, {note}) VALUES ($1, $2, {note:$#})"
    " ON CONFLICT (topic, name) DO UPDATE SET {note:# = $#}")
STATEMENT(SQL_DELETE_NOTE, "DELETE FROM notes WHERE topic = $1 AND name = $2")
STATEMENT(SQL_EXPIRE_NOTES, "DELETE FROM notes WHERE (topic, name) IN"
    " (SELECT topic, name FROM notes WHERE until_ms < $1 LIMIT $2)")
/* The newest record stays, so that the numbers continue after it. Records from $2 on were written
 * while the clock was ahead. They are passed over, or they would hold up all later ones. */
STATEMENT(SQL_EXPIRE_TRACK,
    "DELETE FROM track WHERE time_ms < $1 AND id < (SELECT MAX(id) FROM track)"
    " AND id IN (SELECT id FROM track WHERE time_ms < $2 ORDER BY id LIMIT $3)")
STATEMENT(SQL_EXPIRE_EVENTS,
    "DELETE FROM events WHERE time_ms < $1 AND seq < (SELECT MAX(seq) FROM events)"
    " AND seq IN (SELECT seq FROM events WHERE time_ms < $2 ORDER BY seq LIMIT $3)")
STATEMENT(SQL_PORTION_OF_DIGESTS, "SELECT MAX(digest), COUNT(*) FROM"
    " (SELECT digest FROM digests WHERE digest > $1 ORDER BY digest LIMIT $2)")
STATEMENT(SQL_EXPIRE_DIGESTS,
    "DELETE FROM digests WHERE digest > $1 AND digest <= $2 AND until_ms < $3")

/* ---- reading ---- */
STATEMENT(SQL_GET_OBJECT,
    "SELECT (SELECT SUBSTR(list, 1, 8) FROM sums WHERE id = $1),"
    " envelope, {object} FROM objects WHERE id = $1")
STATEMENT(SQL_GET_CONTENT, "SELECT o.content_len, o.content, p.length, SUBSTR(p.blocks, $1, $2),"
    " (SELECT SUBSTR(list, 2 * $1 + 7, 2 * $2) FROM sums WHERE id = $3)"
    " FROM objects AS o LEFT JOIN places AS p ON p.object_id = o.id WHERE o.id = $3")
STATEMENT(SQL_GET_ITEM, "SELECT id, " ITEM_OBJECT ", {item} FROM items AS r WHERE id = $1")
STATEMENT(SQL_SCAN_ITEMS,
    "SELECT id, object_id, {item}, kind, priority, arrival_ms, content_len FROM items ORDER BY id")
STATEMENT(SQL_HAS_DIGEST, "SELECT 1 FROM digests WHERE digest = $1")
STATEMENT(SQL_SCAN_DELIVERIES, DELIVERIES_OF_MAILBOX " AND id > $2 ORDER BY id")
STATEMENT(SQL_SCAN_DELIVERIES_BEFORE, DELIVERIES_OF_MAILBOX " AND id < $2 ORDER BY id DESC")
STATEMENT(SQL_GET_TOTAL, "SELECT entries, unread, octets,"
    " (SELECT MAX(id) FROM deliveries WHERE mailbox = $1) FROM totals WHERE mailbox = $1")
STATEMENT(SQL_GET_USAGE, "SELECT entries, octets FROM totals WHERE mailbox = $1")
STATEMENT(SQL_GET_DELIVERY, DELIVERIES_WITH(MAILBOX_CONFIRMED) " WHERE id = $1")
STATEMENT(SQL_SCAN_TRACK,
    "SELECT id, {track} FROM track WHERE " LOCAL_ID " = $1 AND id > $2 ORDER BY id")
STATEMENT(SQL_SCAN_TRACK_BEFORE, "SELECT id, {track} FROM track WHERE id < $1 ORDER BY id DESC")
STATEMENT(SQL_SCAN_ARRIVALS,
    "SELECT id, {track}, '' FROM track WHERE id < $1 AND " SQL_IS_ARRIVAL " ORDER BY id DESC")
STATEMENT(SQL_SCAN_ARRIVALS_WITH_OTHERS,
    "SELECT a.id, {track:a.#}, o.mts_id, o.action, o.detail FROM track a LEFT JOIN track o"
    " ON " LOCAL_ID_OF("o.mts_id") " = local_id(a.mts_id) AND o.id <> a.id"
    " WHERE a.id < $1 AND a." SQL_IS_ARRIVAL " ORDER BY a.id DESC")
STATEMENT(SQL_SCAN_EVENTS_AFTER, EVENTS " WHERE seq > $1 ORDER BY seq")
STATEMENT(SQL_SCAN_EVENTS_LAST,
    "SELECT * FROM (" EVENTS " ORDER BY seq DESC LIMIT $1) ORDER BY seq")
STATEMENT(SQL_SCAN_GRAVE_AFTER,
    EVENTS " WHERE " GRAVE " AND severity >= $1 AND seq > $2 ORDER BY seq")
STATEMENT(SQL_SCAN_GRAVE_LAST, "SELECT * FROM (" EVENTS " WHERE " GRAVE
    " AND severity >= $1 ORDER BY seq DESC LIMIT $2) ORDER BY seq")
STATEMENT(SQL_SCAN_EVENTS_BEFORE, EVENTS " WHERE seq < $1 ORDER BY seq DESC")
STATEMENT(SQL_SCAN_GRAVE_BEFORE,
    EVENTS " WHERE " GRAVE " AND severity >= $1 AND seq < $2 ORDER BY seq DESC")
STATEMENT(SQL_SCAN_ENTRIES, "SELECT dn, {entry} FROM entries ORDER BY dn")
STATEMENT(SQL_SCAN_NOTES, NOTES_IN_RANGE " ORDER BY name")
STATEMENT(SQL_SCAN_NOTES_BACKWARD, NOTES_IN_RANGE " ORDER BY name DESC")
STATEMENT(SQL_SCAN_ALL_NOTES, "SELECT topic, name, {note} FROM notes")
STATEMENT(SQL_SCAN_DIGESTS, "SELECT digest, until_ms FROM digests")

/* ---- SQLite's own ---- */
STATEMENT(SQL_ANY_ROW, "SELECT 1 FROM sqlite_master WHERE rowid > 0")
STATEMENT(SQL_PAGE_SIZE, "PRAGMA page_size")
STATEMENT(SQL_PAGE_COUNT, "PRAGMA page_count")
STATEMENT(SQL_FREE_PAGES, "PRAGMA freelist_count")

/* clang-format on */
