/* SPDX-License-Identifier: Apache-2.0 */
/* All statements that write to PostgreSQL, each with its name and the members of a struct
 * pg_write_statement (statements.h). The fragments that they share are in statements.c.
 *
 * They stand in the order in which they are sent. That must be the same on all nodes, also on those
 * of other releases, so that their locks do not cross.
 *
 * Their results arrive only after the commit, so each statement checks its own conditions and
 * raises an error if they fail (PG_UNLESS). OFFSET 0 keeps a subquery from becoming a join, which
 * might read a whole table. The frequent statements call unnest() in the list of columns, because
 * in FROM it first copies each array into a table. */

/* clang-format off */

/* ---- locks ---- */
/* Without this lock, two nodes that delete the last two references to an object at the same time
 * would each see the other's reference, and neither would delete the object. */
STATEMENT(STMT_LOCK_OBJECTS, "", {"I",
    "SELECT COUNT(*) FROM (SELECT FROM objects WHERE id = ANY ($1) ORDER BY id FOR UPDATE) o"})
/* Locks the counters of deliveries, and creates those that are missing. ON CONFLICT locks a row
 * that another node has just made. */
STATEMENT(STMT_LOCK_COUNTERS, "", {"I",
    "INSERT INTO meta SELECT wanted, 0 FROM"
    " (SELECT DISTINCT " COUNTER " AS wanted FROM unnest($1) counter ORDER BY 1 OFFSET 0) c"
    " WHERE (SELECT 1 FROM meta" PG_NEWEST("name", "wanted") " FOR NO KEY UPDATE) IS NULL"
    " ON CONFLICT (name) DO UPDATE SET value = 0 WHERE FALSE"})

/* ---- receptions ---- */
STATEMENT(STMT_DELETE_PARTIAL, "o", {"ii",
    "WITH p AS (DELETE FROM partials WHERE object_id = $1),"
    " f AS (DELETE FROM frames WHERE object_id = $1), s AS " DROP_TAIL_SUM
    " UPDATE loose SET node = $2 WHERE object_id = $1"})
/* $4: an unused number, for a content that has none yet. A reception may put its own chunks
 * again, but never touches a content that an object or another reception has. */
STATEMENT(STMT_PUT_CHUNKS, "oS", {"IIBII",
    "WITH n AS (SELECT unnest($1) AS object_id, unnest($2) AS seq, unnest($4) AS unused, unnest($5) AS sum),"
    " l AS (INSERT INTO loose OVERRIDING SYSTEM VALUE"
    "  SELECT object_id, MIN(unused), MIN(unused) >> 32 FROM n GROUP BY object_id HAVING"
    NO_SECOND("(SELECT chunked FROM objects WHERE id = object_id) IS NOT NULL"
              " OR MIN(seq) < " KEPT("n.object_id"), "object_id")
    "  ON CONFLICT (object_id) DO UPDATE SET node = excluded.node RETURNING object_id, content,"
    PG_UNLESS("EXISTS (SELECT FROM objects WHERE chunked = loose.content OFFSET 0) OR content = ANY ($4)"
              " AND EXISTS (SELECT FROM chunks WHERE content = loose.content OFFSET 0)",
              PG_EMISSING, "another message has that number: content", "content") "),"
    " k AS MATERIALIZED (SELECT " CONTENT_OF("n.object_id") ", seq, sum FROM n),"
    " s AS " PG_PUT_RECEIVED_SUM(PG_CHUNK_TOPIC, PG_CHUNK_NAME("content", "seq"), "sum", " FROM k") ","
    " d AS (DELETE FROM chunks WHERE ctid = ANY (ARRAY(SELECT"
    "  (SELECT ctid FROM chunks WHERE content = k.content AND seq = k.seq) FROM k)) RETURNING 1)"
    " INSERT INTO chunks SELECT " CONTENT_OF("c.object_id") ", seq, data"
    " FROM (SELECT unnest($1) AS object_id, unnest($2) AS seq, unnest($3) AS data) c"
    " WHERE (SELECT COUNT(*) FROM d) >= 0"}, /* so that the deletion comes first */
    .rows_max = CHUNKS_AT_ONCE)
/* These three are separate, so that each sees what was committed while the one before waited
 * for its lock. */
STATEMENT(STMT_MOVE_CHUNKS, "oo", {"iii", "UPDATE loose SET object_id = $2, node = $3 WHERE object_id = $1"})
STATEMENT(STMT_MOVE_PARTIAL, "oo", {"iib",
    AS_SEEN("UPDATE partials SET object_id = $2 WHERE object_id = $1 AND (length($3) = 0 OR state = $3)",
            "reception", "$1")})
STATEMENT(STMT_MOVE_FRAME, "oo", {"ii",
    "WITH s AS " DROP_TAIL_SUM " UPDATE frames SET object_id = $2 WHERE object_id = $1"})
STATEMENT(STMT_PUT_PARTIAL, "o", {"iibbiii",
    "WITH c AS (DELETE FROM chunks WHERE content = " RECEIVED " AND seq >= $2),"
    " l AS (DELETE FROM loose WHERE object_id = $1 AND $2 = 0),"
    " f AS (DELETE FROM frames WHERE object_id = $1 AND start >= $5),"
    " s AS " PG_PUT_RECEIVED_SUM(PG_TAIL_TOPIC, PG_SUMS_NAME("$1"), "$7", "")
    " INSERT INTO partials SELECT $1, $2, $3, $4 WHERE"
    COMPLETE_UNLESS("$2 > " KEPT("$1") " + (SELECT COUNT(*) FROM chunks WHERE content = " RECEIVED
                    " AND seq >= " KEPT("$1") " AND seq < $2 AND length(data) = $6)", "$1")
    "ON CONFLICT (object_id) DO UPDATE SET chunks = $2, state = $3, tail = $4"})
STATEMENT(STMT_PUT_FRAME, "o", {"iib", "INSERT INTO frames VALUES ($1, $2, $3)"})
STATEMENT(STMT_DROP_CHUNKS, "o", {"i",
    "WITH l AS (DELETE FROM loose WHERE object_id = $1 RETURNING content)"
    " INSERT INTO doomed (content) TABLE l"})

/* ---- objects ---- */
/* New objects with a short content, each with its sums and its first item. */
STATEMENT(STMT_NEW_OBJECTS, "O", {"IBBIIIRR",
    "WITH o AS (INSERT INTO objects (id, envelope, content, {object})"
    "  SELECT unnest($1), unnest($2), unnest($3), {object:unnest($#)}),"
    " s AS (" NEW_SUMS("id", "envelope", "content")
    "  FROM (SELECT unnest($1), unnest($4), unnest($5)) n (id, envelope, content)),"
    " i AS (" INTO_ITEMS " SELECT *, " RANK("priority")
    "  FROM (SELECT unnest($6), unnest($1), {item:unnest($#)}, {object:unnest($#)})"
    "  n (id, object_id, {item}, {object}) WHERE id > 0)"
    " SELECT" COMPLETE_UNLESS("TRUE", "object_id") "FROM loose WHERE object_id = ANY ($1)",
    {&record_item, &record_object}})
STATEMENT(STMT_PUT_OBJECT, "o", {"ibiir",
    "WITH i AS (UPDATE items SET {object:# = $#}, rank = " RANK("$4") " WHERE object_id = $1),"
    " s AS (" NEW_SUMS("$1", "$3", "0::BIGINT")
    "  ON CONFLICT (topic, name) DO UPDATE SET json = overlay(notes.json PLACING excluded.json FROM 1))"
    " INSERT INTO objects (id, envelope, {object}) VALUES ($1, $2, {object:$#})"
    " ON CONFLICT (id) DO UPDATE SET envelope = $2, {object:# = $#}", {&record_object}})

/* ---- items and deliveries ---- */
STATEMENT(STMT_SET_ITEMS, "Io", {"IIR", ALL_OF(
    "UPDATE items SET (id, object_id, {item}, {object}, rank) ="
    " (SELECT n.id, n.object_id, {item:n.#}, {object}, " RANK("priority") " FROM objects WHERE id = n.object_id)"
    " FROM (SELECT unnest($1), unnest($2), {item:unnest($#)}) n (id, object_id, {item})"
    " WHERE items.ctid = (SELECT ctid FROM items WHERE id = n.id"
    "  AND EXISTS (SELECT FROM objects WHERE id = n.object_id)) RETURNING 1"), {&record_item}})
STATEMENT(STMT_END_ITEMS, "Io", {"I", ALL_OF("DELETE FROM items WHERE id = ANY ($1) RETURNING 1")})
STATEMENT(STMT_PUT_ITEMS, "Io", {"IIR",
    INTO_ITEMS " SELECT *, " RANK("priority") " FROM unnest($1, $2, {item:$#}) n (id, object_id)"
    " LEFT JOIN LATERAL (SELECT {object} FROM objects WHERE id = object_id OFFSET 0) o ON TRUE"
    " WHERE" PG_UNLESS("kind IS NULL", PG_ENOTFOUND, "item refers to a missing object:", "object_id")
    "ON CONFLICT (id) DO UPDATE SET object_id = excluded.object_id, rank = excluded.rank,"
    " {item:# = excluded.#}, {object:# = excluded.#}", {&record_item}})
STATEMENT(STMT_PUT_DELIVERIES, "Do", {"IIR",
    "INSERT INTO deliveries (id, object_id, {delivery})"
    " SELECT * FROM unnest($1, $2, {delivery:$#}) n (id, object_id) WHERE"
    NO_OBJECT_IF("NOT EXISTS (SELECT FROM objects WHERE id = object_id OFFSET 0)")
    "ON CONFLICT (id) DO UPDATE SET object_id = excluded.object_id, {delivery:# = excluded.#}",
    {&record_delivery}})
/* All parts of the statement see the mailboxes as they were before it. "room" is the most entries,
 * and "space" the most octets, that a mailbox may have had before if it is to accept this delivery.
 * A counter keeps up with the clock, so that a restored database does not reuse ids, and with $5,
 * the value that the stored ids have reached. */
STATEMENT(STMT_ADD_DELIVERIES, "o", {"IIIIIIR",
    "WITH n AS (SELECT *, COUNT(NULLIF(attached, 1)) OVER (PARTITION BY counter ORDER BY place) AS nth,"
    "  NULLIF(quota, 0) - ROW_NUMBER() OVER box AS room,"
    "  NULLIF(size_quota, 0) - 1 + len - SUM(len) OVER box AS space"
    "  FROM (SELECT *, (SELECT content_len FROM objects WHERE id = object_id) AS len"
    "   FROM unnest($1, $2, $3, $4, $6, {delivery:$#}) WITH ORDINALITY"
    "   u (object_id, counter, attached, quota, size_quota, {delivery}, place) OFFSET 0) u"
    "  WINDOW box AS (PARTITION BY mailbox ORDER BY place)),"
    " c AS MATERIALIZED (SELECT counter, MAX(nth) AS drawn,"
    "  (SELECT ctid FROM meta" PG_NEWEST("name", COUNTER) ") AS at FROM n GROUP BY counter),"
    " l AS (UPDATE meta SET value = drawn + GREATEST(value, ($5)[1],"
    "   (LEAST(EXTRACT(EPOCH FROM now()), 4e9) * 512000)::BIGINT)"
    "  FROM c WHERE ctid = at RETURNING counter, value - drawn AS before),"
    " d AS (INSERT INTO deliveries (id, object_id, {delivery}) SELECT (((SELECT jsonb_object_agg(counter, before) FROM l)"
    "   ->> counter::TEXT)::BIGINT + nth) * 4096 + counter * 2 + attached,"
    "  object_id, {delivery} FROM n WHERE" NO_OBJECT_IF("len IS NULL") ")"
    " SELECT" PG_UNLESS("MIN(room) IS NOT NULL AND MIN(room) < " PG_TOTAL("entries", "n.mailbox")
                        " OR MIN(space) IS NOT NULL AND MIN(space) < " PG_TOTAL("octets", "n.mailbox"),
                        PG_EEXIST, "a mailbox is full: object", "MAX(object_id)")
    "FROM n WHERE quota > 0 OR size_quota > 0 GROUP BY mailbox", {&record_delivery}})
STATEMENT(STMT_DELETE_ITEMS, "io", {"I", "DELETE FROM items WHERE id = ANY ($1)"})
STATEMENT(STMT_SET_READ, "d", {"ii", "UPDATE deliveries SET seen = $2 WHERE id = $1"})
STATEMENT(STMT_DELETE_DELIVERIES, "do", {"I", "DELETE FROM deliveries WHERE id = ANY ($1)"})

/* ---- numbered entries, and moves between mailboxes ---- */
STATEMENT(STMT_SET_COUNTERS, "M", {"BR",
    "WITH hit AS (INSERT INTO ms_counters (mailbox, {counter}) SELECT * FROM unnest($1, {counter:$#}) ORDER BY 1"
    "  ON CONFLICT (mailbox) DO UPDATE SET {counter:# = excluded.#}"
    "  WHERE ms_counters.version < excluded.version RETURNING 1)"
    " SELECT" PG_UNLESS("COUNT(*) < cardinality($1)", PG_ESTALE, "modified concurrently: mailbox counter", "NULL")
    "FROM hit", {&record_counter}})
/* The lock waits for another node that is deleting or moving the delivery, or makes that wait. */
STATEMENT(STMT_PUT_NUMBERED, "md", {"BIR",
    "INSERT INTO ms_entries (mailbox, delivery_id, {numbered})"
    " SELECT * FROM unnest($1, $2, {numbered:$#}) n (mailbox, delivery_id)"
    " WHERE mailbox = (SELECT mailbox FROM deliveries WHERE id = delivery_id FOR SHARE)", {&record_numbered}})
/* Each entry is looked up by itself. A concurrent change would hide its row from an update by ctid,
 * so the update is written as an insertion that always meets the locked row. */
STATEMENT(STMT_RAISE_STATUS, "m", {"BII",
    "INSERT INTO ms_entries (mailbox, delivery_id, number, status, object_id, parent, type, created_ms, summary)"
    " SELECT box, delivery_id, wanted, raised, 0, 0, 0, 0, '' FROM (SELECT box, wanted, MAX(status) AS raised"
    "  FROM unnest($1, $2, $3) u (box, wanted, status) GROUP BY 1, 2 ORDER BY 1, 2) n,"
    " LATERAL (SELECT delivery_id FROM ms_entries WHERE mailbox = box AND number = wanted"
    "  AND status + 0 < raised FOR NO KEY UPDATE) e"
    " ON CONFLICT (mailbox, number) DO UPDATE SET status = excluded.status"})
/* These four are separate, so that each sees the entries that were committed while the one before
 * waited for its locks. */
STATEMENT(STMT_RENAME_COUNTER, "mm", {"bbi",
    "WITH former AS (INSERT INTO ms_counters (mailbox, renamed_in) VALUES ($1, $3)"
    OR_CHANGE_COUNTER "renamed_in = $3 RETURNING last_number)"
    " INSERT INTO ms_counters (mailbox, last_number) SELECT $2, last_number FROM former" OR_CHANGE_COUNTER
    "last_number = GREATEST(ms_counters.last_number, excluded.last_number), last_delivery = 0"})
STATEMENT(STMT_RENAME_NUMBERED, "mm", {"bb",
    "WITH d AS (DELETE FROM ms_entries WHERE mailbox = $2 RETURNING 1)"
    " UPDATE ms_entries SET mailbox = $2 WHERE mailbox = $1"
    " AND (SELECT COUNT(*) FROM d) >= 0"}) /* so that the deletion comes first */
/* The moved ids are from another counter of deliveries than $3, that of their new mailbox. It is
 * raised above them, or a reader that goes on after one of them could miss the next delivery. */
STATEMENT(STMT_MOVE_DELIVERIES, "mm", {"bbi",
    "WITH moved AS (UPDATE deliveries SET mailbox = $2 WHERE mailbox = $1 RETURNING id),"
    " c AS (INSERT INTO meta SELECT 'counter ' || $3, MAX(id) >> 12 FROM moved"
    "  WHERE id < 9000000000000000000 HAVING COUNT(*) > 0"
    "  ON CONFLICT (name) DO UPDATE SET value = GREATEST(meta.value, excluded.value))"
    " INSERT INTO ms_counters SELECT $2 WHERE EXISTS (TABLE moved)" OR_CHANGE_COUNTER "last_delivery = 0"})
STATEMENT(STMT_UNNUMBER_MAILBOXES, "m", {"B", "DELETE FROM ms_entries WHERE mailbox = ANY ($1)"})

/* ---- contents of objects, and objects that are no longer used ---- */
/* Gives an object the chunks that were received for it, and checks them as
 * content_is_complete() does. */
STATEMENT(STMT_ADOPT, "o", {"ii",
    "WITH o AS (SELECT kind, content_len, length(content) AS inside, chunked_len"
    "  FROM objects WHERE id = $1),"
    " l AS (DELETE FROM loose WHERE object_id = $1 AND EXISTS (TABLE o) RETURNING content),"
    " c AS (SELECT SUM(length(data)) AS total, MAX(seq * $2 + length(data)) AS reach"
    "  FROM chunks WHERE content = (TABLE l)),"
    " u AS (UPDATE objects SET chunked = l.content, chunked_len = total FROM l, c WHERE id = $1),"
    " s AS (" SET_CHUNK_SUMS("$1",
        "(SELECT string_agg(COALESCE(" PG_CHUNK_SUM("k") ", int8send(0)), '' ORDER BY seq)"
        " FROM chunks k WHERE content = (TABLE l))") " AND EXISTS (TABLE l)),"
    " r AS (DELETE FROM notes WHERE" PG_ARE_CHUNK_SUMS_OF("(TABLE l)") ")"
    " SELECT" NO_SECOND(KEPT("$1") " > 0", "$1") ","
    COMPLETE_UNLESS("total <> reach OR num_nonnulls(inside, total) > 1 OR content_len <> COALESCE("
                    "inside, total, chunked_len, CASE kind WHEN 2 THEN content_len ELSE 0 END)", "$1")
    "FROM o, c"})
STATEMENT(STMT_SHARE, "oo", {"ii",
    "WITH f AS (SELECT content, chunked, chunked_len FROM objects WHERE id = $1),"
    " t AS (SELECT num_nonnulls(content, chunked) FROM objects WHERE id = $2),"
    " u AS (UPDATE objects SET (content, chunked, chunked_len) = (TABLE f) WHERE id = $2),"
    " s AS (" SET_CHUNK_SUMS("$2", "(SELECT substr(json, 9) FROM notes WHERE" PG_ARE_SUMS_OF("$1") ")") ")"
    " SELECT" PG_UNLESS("NOT (EXISTS (TABLE f) AND EXISTS (TABLE t))", PG_ENOTFOUND,
                        "content is shared with a missing object: object", "$2") ","
    NO_SECOND("(TABLE t) > 0 OR EXISTS (SELECT FROM loose WHERE object_id = $2)", "$2")})
STATEMENT(STMT_DELETE_UNUSED, "o", {"I",
    "WITH g AS (DELETE FROM objects o WHERE id = ANY ($1)" IS_UNUSED("")
    "  RETURNING id, chunked, content IS NULL AS outside),"
    " s AS " PG_DELETE_SUMS(" FROM g") ","
    " l AS (DELETE FROM loose WHERE object_id = ANY (ARRAY(SELECT id FROM g WHERE outside))"
    "  AND " KEPT("loose.object_id") " = 0 RETURNING content)"
    " INSERT INTO doomed (content) SELECT chunked FROM g WHERE chunked IS NOT NULL UNION ALL TABLE l"})
/* Deletes an item, and its object if that is then unused, in one statement. It is only for a
 * transaction that does nothing else to any object, as when a message has been sent. */
STATEMENT(STMT_DELETE_SENT, "io", {"II",
    "WITH i AS (DELETE FROM items WHERE id = ANY ($1)),"
    " g AS (DELETE FROM objects o WHERE id = ANY ($2)" IS_UNUSED(" AND id <> ALL ($1)") " RETURNING id, chunked),"
    " s AS " PG_DELETE_SUMS(" FROM g")
    " INSERT INTO doomed (content) SELECT chunked FROM g WHERE chunked IS NOT NULL"})

/* ---- tracking, events, directory, digests ---- */
STATEMENT(STMT_PUT_TRACK, "", {"R", "INSERT INTO track ({track}) SELECT {track:unnest($#)}", {&record_track}})
STATEMENT(STMT_REDACT_TRACK, "", {"ib", "UPDATE track SET detail = $2 WHERE id = $1"})
STATEMENT(STMT_PUT_EVENTS, "", {"R", "INSERT INTO events_new ({event}) SELECT {event:unnest($#)}", {&record_event}})
STATEMENT(STMT_COPY_TRACK, "", {"IR",
    "INSERT INTO track (id, {track}) OVERRIDING SYSTEM VALUE SELECT * FROM unnest($1, {track:$#})",
    {&record_track}})
STATEMENT(STMT_COPY_EVENTS, "", {"IR",
    "INSERT INTO events (seq, {event}) SELECT * FROM unnest($1, {event:$#})", {&record_event}})
STATEMENT(STMT_RAISE_EPOCH, "", {"i", "UPDATE meta SET value = GREATEST(value, $1) WHERE name = 'epoch'"})
STATEMENT(STMT_PUT_ENTRIES, "E", {"BR",
    "INSERT INTO entries (dn, {entry}) SELECT * FROM unnest($1, {entry:$#})"
    " ON CONFLICT (dn) DO UPDATE SET {entry:# = excluded.#}", {&record_entry}})
STATEMENT(STMT_DELETE_ENTRY, "e", {"b", "DELETE FROM entries WHERE dn = $1"})
STATEMENT(STMT_PUT_NOTE, "n", {"bbr",
    "INSERT INTO notes (topic, name, {note}) VALUES ($1, $2, {note:$#})"
    " ON CONFLICT (topic, name) DO UPDATE SET {note:# = $#}", {&record_note}})
STATEMENT(STMT_DELETE_NOTE, "n", {"bb", "DELETE FROM notes WHERE topic = $1 AND name = $2"})
STATEMENT(STMT_PUT_DIGESTS, "G", {"BI",
    "INSERT INTO digests SELECT * FROM unnest($1, $2) ORDER BY 1"
    " ON CONFLICT (digest) DO UPDATE SET until_ms = excluded.until_ms"})
STATEMENT(STMT_CLAIM_DIGESTS, "g", {"BI", "INSERT INTO digests SELECT unnest($1), unnest($2) ORDER BY 1"})
/* This also sees the digests that later transactions of its round write. Then it fails without
 * cause, but only once. */
STATEMENT(STMT_EXPECT_ABSENT, "", {"B",
    "SELECT" PG_UNLESS("COUNT(*) > 0", PG_EEXIST, "duplicate: digests already recorded:", "COUNT(*)")
    "FROM digests WHERE digest = ANY ($1)"})
STATEMENT(STMT_ADVISORY_LOCK, NULL, {"b", PG_ADVISORY_LOCK("encode($1, 'hex')")})
/* $1: from pg_lookback(). */
STATEMENT(STMT_NUMBER_EVENTS, NULL, {"i",
    "WITH n AS (DELETE FROM events_new WHERE id = ANY (ARRAY(SELECT id FROM events_new"
    "  WHERE id > " PG_LAST_TAKEN("x400.numbered") " - $1 ORDER BY id LIMIT 20000)) RETURNING *),"
    " e AS (INSERT INTO events (seq, {event}) SELECT (SELECT COALESCE(MAX(seq), 0) FROM events)"
    "  + ROW_NUMBER() OVER (ORDER BY id), {event} FROM n)"
    " SELECT " PG_SET_TAKEN("x400.numbered", "MAX(id)") " FROM n HAVING COUNT(*) > 0"})
/* Deletes a portion of the expired rows. A setting of the session remembers whether there may be
 * more (pg_expire_more()). */
STATEMENT(STMT_EXPIRE, NULL, {"iiiii",
    "WITH t AS " EXPIRE_OLDEST("1", "track", "id", "$1") ", e AS " EXPIRE_OLDEST("2", "events", "seq", "$2") ","
    " d AS " EXPIRE_DUE("3", "digests") ", n AS " EXPIRE_DUE("4", "notes")
    " SELECT set_config('x400.expiring', (COUNT(*) >= $4)::TEXT, FALSE), set_config('x400.expired',"
    "  ARRAY[" LAST_KEY("t") "," LAST_KEY("e") "," LAST_KEY("d") "," LAST_KEY("n") "]::TEXT, FALSE)"
    " FROM (TABLE t UNION ALL TABLE e UNION ALL TABLE d UNION ALL TABLE n) gone"})

/* ---- between the nodes ---- */
STATEMENT(STMT_EXPECT, NULL, {"i",
    AS_SEEN("UPDATE meta SET value = value + 1 WHERE name = 'directory' AND value = $1",
            "directory", "$1")})
STATEMENT(STMT_SET_NODE, NULL, {"iiibbi",
    "UPDATE nodes SET directory = $2, flags = $3, addresses = $4, json = $5 WHERE epoch = $1 AND session = $6"})
/* A node is not taken over while the server is running a slow statement of its commit, just as if
 * the fence had locked its row already. Its connection is recognised by the node's name, so the
 * check is skipped if a later start of the node has that name too. */
STATEMENT(STMT_REFUSE_IF_COMMITTING, NULL, {"ii",
    "SELECT" PG_UNLESS("TRUE", PG_ETIMEOUT, "commit in progress: node", "epoch")
    "FROM nodes n WHERE epoch = $1 AND dead = 0"
    " AND NOT EXISTS (SELECT FROM nodes WHERE epoch > $1 AND name = n.name AND dead = 0)"
    " AND EXISTS (SELECT FROM pg_stat_activity WHERE" PG_IS_AT_WORK
    "  AND application_name = left(" PG_SITE " || ' writer ' || left(encode(n.name, 'escape'), 40), 63)"
    "  AND query_start > now() - $2 * INTERVAL '1 ms')"})
STATEMENT(STMT_TAKE_NODE, NULL, {"iii",
    AS_SEEN("UPDATE nodes SET dead = 1 WHERE epoch = $1 AND " PG_SESSION " = $2 AND beat = $3 AND dead = 0",
            "node", "$1")})
/* Waits for chunks that are being committed, so that the next statement sees them. */
STATEMENT(STMT_FENCE_BULK, NULL, {"i", "DELETE FROM meta WHERE name = " PG_BULK_ROW})
STATEMENT(STMT_CLEAN_UP_NODE, NULL, {"i",
    "WITH n AS (UPDATE nodes SET dead = 1 WHERE epoch = $1),"
    " c AS (DELETE FROM calls WHERE id >> 32 = $1), o AS (DELETE FROM orders WHERE id >> 32 = $1),"
    " k AS (DELETE FROM chunks WHERE ctid = ANY (ARRAY(SELECT k.ctid FROM loose, LATERAL (SELECT ctid"
    "  FROM chunks WHERE content = loose.content AND seq >= NULLIF(" KEPT("loose.object_id") ", 0)"
    "  OFFSET 0) k WHERE node = $1))),"
    " l AS (DELETE FROM loose WHERE node = $1 AND " KEPT("loose.object_id") " = 0 RETURNING content)"
    " INSERT INTO doomed (content) TABLE l"})
STATEMENT(STMT_FORGET_NODE, NULL, {"i", "DELETE FROM nodes WHERE epoch = $1 AND dead = 1"})
STATEMENT(STMT_ADD_QUEUE, NULL, {"bi", "INSERT INTO queues (dn, id) VALUES ($1, $2) ON CONFLICT DO NOTHING"})
STATEMENT(STMT_MOVE_QUEUE, NULL, {"biii",
    AS_SEEN("UPDATE queues SET home = $4, moves = moves + 1 WHERE dn = $1 AND id = $2 AND moves = $3",
            "queue", "$2")})
STATEMENT(STMT_SET_QUEUE, NULL, {"biiiib",
    "UPDATE queues SET activation = $3, open_retry = $4, length = $5, json = $6"
    " WHERE ctid = (SELECT ctid FROM queues" PG_NEWEST("dn", "$1") ") AND home = $2"})
STATEMENT(STMT_DROP_QUEUE, NULL, {"bi",
    "DELETE FROM queues WHERE dn = $1 AND home = $2"
    " AND NOT EXISTS (SELECT FROM items WHERE queue = $1)"})
STATEMENT(STMT_TAKE_CALL, NULL, {"ibi",
    "INSERT INTO calls SELECT $1, $2 WHERE"
    PG_UNLESS("(SELECT COUNT(*) FROM calls WHERE queue = $2) >= $3", PG_EBUSY,
              "associations are limited to", "$3")})
STATEMENT(STMT_END_CALL, NULL, {"i", "DELETE FROM calls WHERE id = $1"})
STATEMENT(STMT_PUT_REQUEST, NULL, {"iib", "INSERT INTO orders VALUES ($1, $2, $3)"})
STATEMENT(STMT_ANSWER_REQUEST, NULL, {"ib", "UPDATE orders SET answer = $2 WHERE id = $1"})
STATEMENT(STMT_DELETE_REQUEST, NULL, {"i", "DELETE FROM orders WHERE id = $1"})

/* clang-format on */
