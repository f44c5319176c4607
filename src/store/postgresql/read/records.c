/* SPDX-License-Identifier: Apache-2.0 */
/* Reads single records from PostgreSQL and scans its tables, with one statement for each kind of
 * scan, and checks that the tables are consistent with each other. Where a statement says "id +
 * 0", it selects a particular index; see sql/schema.c. */
#include "store/postgresql/read/read.h"

#include <stdio.h>

enum {
    PAGE = 1000,
    PAGE_OF_ARRIVALS = 1024, /* A batch of a search is a multiple of this. */
    PAGE_OF_LARGE = 128,
    PAGE_OF_PARTIALS = 256,
    PAGE_OF_DIGESTS = 10000,
    CHECK_TIMEOUT_MS = 24 * 3600 * 1000
};

/* ---- scans ----------------------------------------------------------------------------------- */

#define QUEUED PG_ITEM ", {object*}"
#define IN_MAILBOX(beyond, order)                                                                  \
    ", id FROM deliveries WHERE mailbox = $3 AND id + 0 " beyond " $2 ORDER BY id + 0 " order      \
    " LIMIT $1"
#define EVENTS    "SELECT seq, {event*}, seq AS last FROM events WHERE "
#define IS_SEVERE "severity >= 2 AND severity >= $3"
/* The first page includes the key at which it begins ($2). Later pages, for which $3 is 1, begin
 * after it. */
#define NOTES(between, order)                                                                      \
    "SELECT " PG_NOTE ", name, 1 FROM notes WHERE topic = $5 AND name BETWEEN " between            \
    " AND ($3 = 0 OR name <> $2) ORDER BY name " order " LIMIT $1"
/* "|| ''" keeps the planner from searching the index of mailboxes for the object. */
#define MAILBOX_OF(order)                                                                          \
    " (SELECT mailbox FROM deliveries WHERE object_id = o.id ORDER BY mailbox || ''::BYTEA " order \
    " LIMIT 1),"

/* clang-format off */
static const struct pg_scan statements[] = {
    [SCAN_OBJECT] = {{"i",
        "SELECT" PG_SUMS("$1", "1", "8") ", envelope, {object*} FROM objects WHERE id = $1"}},
    [SCAN_ITEM] = {{"i", "SELECT " PG_ITEM " FROM items WHERE id = $1"}},
    [SCAN_DELIVERY] = {{"i", "SELECT " PG_DELIVERY " FROM deliveries WHERE id = $1"}},
    [SCAN_OBJECTS] = {{"ii",
        "SELECT id, CASE kind WHEN 2 THEN 0 ELSE content_len END, length(envelope)::BIGINT,"
        " mts_id, (SELECT COUNT(*) FROM items WHERE object_id = o.id)," MAILBOX_OF("ASC")
        MAILBOX_OF("DESC") " id FROM objects o WHERE id > $2 ORDER BY id LIMIT $1"}, 1, PAGE},
    [SCAN_PARTIALS] = {{"ii", "SELECT chunks, state, object_id FROM partials"
        " WHERE object_id > $2 ORDER BY object_id LIMIT $1"}, 1, PAGE_OF_PARTIALS},
    [SCAN_ITEMS] = {{"ii", "SELECT " PG_ITEM ", kind, priority, arrival_ms, content_len, id"
        " FROM items WHERE id > $2 ORDER BY id LIMIT $1"}, 1, PAGE},
    [SCAN_DELIVERIES_AFTER] =
        {{"iib", "SELECT " PG_DELIVERY IN_MAILBOX(">", "ASC")}, 1, PAGE_OF_LARGE, true},
    [SCAN_DELIVERIES_BEFORE] =
        {{"iib", "SELECT " PG_DELIVERY IN_MAILBOX("<", "DESC")}, 1, PAGE_OF_LARGE, true},
    /* The recursion jumps from name to name in the index, where DISTINCT would read every
     * delivery. */
    [SCAN_MAILBOXES] = {{"bi", "WITH RECURSIVE names (name, n) AS (SELECT $1, 0 UNION ALL"
        " SELECT (SELECT mailbox FROM deliveries WHERE mailbox > name"
        " ORDER BY mailbox LIMIT 1), n + 1 FROM names WHERE name IS NOT NULL AND n < $2)"
        " SELECT name FROM names WHERE n > 0 AND name IS NOT NULL ORDER BY n"}},
    [SCAN_TRACK_AFTER] = {{"iib", "SELECT " PG_TRACK ", id FROM track WHERE " PG_LOCAL_ID
        " = $3 AND id + 0 > $2 ORDER BY id + 0 LIMIT $1"}, 1, PAGE},
    [SCAN_TRACK_BEFORE] = {{"ii", "SELECT " PG_TRACK ", id FROM track"
        " WHERE id < $2 ORDER BY id DESC LIMIT $1"}, 1, PAGE, true},
    /* $3 limits the number of other records. Their size is limited too, because a page holds many
     * rows. */
    [SCAN_ARRIVALS] = {{"iii", "SELECT " PG_TRACK ", CASE WHEN $3 = 0 THEN '' ELSE (SELECT CASE"
        " WHEN COUNT(*) = 0 THEN ' ' WHEN COUNT(*) = $3 OR SUM(length(step)) > 8192 THEN ''"
        " ELSE string_agg(step, '\n') END FROM (SELECT"
        "  CASE mts_id WHEN a.mts_id THEN action ELSE '?' || action END || detail AS step FROM track"
        "  WHERE " PG_LOCAL_ID " = substr(a.mts_id, position(';'::BYTEA IN a.mts_id) + 1)"
        "  AND id <> a.id LIMIT $3) steps) END, id FROM track a"
        " WHERE id < $2 AND " SQL_IS_ARRIVAL " ORDER BY id DESC LIMIT $1"}, 1, PAGE_OF_ARRIVALS, true},
    /* The configuration is not read in pages, because a change between two pages would mix two
     * versions. */
    [SCAN_ENTRIES] = {{"", "SELECT dn, {entry*} FROM entries ORDER BY dn"}},
    [SCAN_DIGESTS] = {{"ib", "SELECT digest, until_ms, digest FROM digests"
        " WHERE digest > $2 ORDER BY digest LIMIT $1"}, 1, PAGE_OF_DIGESTS},
    [SCAN_ALL_NOTES] = {{"ibb",
        "SELECT " PG_NOTE ", topic, name FROM notes WHERE (topic, name) > ($2, $3)"
        " AND topic NOT IN (" PG_SUMS_TOPIC ", " PG_CHUNK_TOPIC ", " PG_TAIL_TOPIC ")"
        " ORDER BY topic, name LIMIT $1"}, 2, PAGE_OF_LARGE},
    [SCAN_QUEUE] = {{"iiiib", "SELECT " QUEUED " FROM items WHERE queue = $5"
        " AND (rank, arrival_ms, id + 0) > ($2, $3, $4) ORDER BY rank, arrival_ms, id + 0 LIMIT $1"}},
    [SCAN_IDS] = {{"I", "SELECT " QUEUED " FROM items WHERE id = ANY ($1)"}},
    [SCAN_LENGTHS] = {{"", "SELECT queue, COUNT(*) FROM items GROUP BY queue"}},
    [SCAN_REQUESTS] = {{"i", "SELECT id, node, what, answer" PG_OUR_REQUESTS " ORDER BY id"}},
    [SCAN_DIRECTORY_VERSION] = {{"", "SELECT value FROM meta WHERE name = 'directory'"}},
    /* Deliveries get their ids from counters, so they may lie beyond the current epoch. Such an id
     * is the counter's value followed by 12 bits, so the value shifted by 20 is its epoch. */
    [SCAN_HIGHEST_EPOCH] = {{"i", "SELECT GREATEST($1, (SELECT MAX(id) >> 32 FROM deliveries),"
        " (SELECT MAX(value) >> 20 FROM meta WHERE name LIKE 'counter %'))"}},
};
/* clang-format on */

static struct pg_cursor select_events(struct engine *engine,
                                      const struct store_event_filter *filter)
{
    static const struct pg_scan scans[2][EVENT_WAYS] = {
        {{{"ii", EVENTS "seq > $2 ORDER BY seq LIMIT $1"}, 1, PAGE},
         {{"ii", EVENTS "seq < $2 ORDER BY seq DESC LIMIT $1"}, 1, PAGE, true},
         {{"i", "SELECT * FROM (" EVENTS "TRUE ORDER BY seq DESC LIMIT $1) newest ORDER BY seq"}}},
        {{{"iii", EVENTS IS_SEVERE " AND seq + 0 > $2 ORDER BY seq + 0 LIMIT $1"}, 1, PAGE},
         {{"iii", EVENTS IS_SEVERE " AND seq + 0 < $2 ORDER BY seq + 0 DESC LIMIT $1"},
          1,
          PAGE,
          true},
         {{"ii", "SELECT * FROM (" EVENTS "severity >= 2 AND severity >= $2"
                 " ORDER BY seq + 0 DESC LIMIT $1) newest ORDER BY seq"}}}};
    int64_t bound;
    const struct pg_scan *scan = &scans[filter->least >= SQL_GRAVE][scan_event_way(filter, &bound)];

    return pg_cursor(engine, scan, PG_VALUES({bound}, {filter->least}));
}

static struct pg_cursor select_notes(struct engine *engine, const struct store_note_range *range)
{
    static const struct pg_scan scans[] = {
        {{"ibibb", NOTES("$2 AND $4", "ASC")}, 2, PAGE_OF_LARGE},
        {{"ibibb", NOTES("$4 AND $2", "DESC")}, 2, PAGE_OF_LARGE}};
    const struct slice from = range->backward ? range->last : range->first;
    const struct slice to = range->backward ? range->first : range->last;

    return pg_cursor(engine, &scans[range->backward],
                     PG_VALUES({.b = from}, {0}, {.b = to}, {.b = range->topic}));
}

static struct pg_cursor select_rows(struct engine *engine, const struct scan *s)
{
    const struct pg_scan *sql = &statements[s->kind];
    const struct store_page *page = s->page;

    switch (s->kind) {
    case SCAN_ARRIVALS:
        return pg_cursor(engine, sql,
                         PG_VALUES({s->id}, {s->with_others ? STORE_SHARED_OTHERS_LIMIT : 0}));
    case SCAN_EVENTS: return select_events(engine, s->events);
    case SCAN_NOTES: return select_notes(engine, s->notes);
    case SCAN_MAILBOXES: return pg_cursor(engine, sql, PG_VALUES({.b = s->name}, {s->limit}));
    case SCAN_IDS: return pg_cursor_for_keys(engine, sql, NULL, s->count);
    case SCAN_QUEUE:
        return pg_cursor(engine, sql,
                         PG_VALUES({page->limit}, {page->after.rank}, {page->after.arrival_ms},
                                   {page->after.id}, {.b = page->queue}));
    case SCAN_DIGESTS:
    case SCAN_ALL_NOTES: return pg_cursor(engine, sql, NULL);
    case SCAN_REQUESTS:
    case SCAN_HIGHEST_EPOCH: return pg_cursor(engine, sql, PG_VALUES({engine->epoch}));
    /* Unused parameters are ignored. */
    default: return pg_cursor(engine, sql, PG_VALUES({s->id}, {.b = s->name}));
    }
}

int pg_scan(struct engine *engine, struct scan *scan)
{
    if (scan->kind == SCAN_SELECTED || scan->kind == SCAN_BY_NUMBERS || scan->kind == SCAN_COUNTERS)
        return pg_scan_numbered(engine, scan);
    scan->checksummer = pg_of(engine)->reader.checksummer;
    return pg_deliver_rows(select_rows(engine, scan), scan);
}

/* ---- checking -------------------------------------------------------------------------------- */

/* The server is silent while it goes through all tables, so the timeout is long. TCP notices if the
 * server has gone. */
int pg_check(struct engine *engine, char *text, size_t size)
{
    static const struct pg_scan check = {
        {"", "SELECT what, id::TEXT FROM (SELECT 'item without its object' AS what, id FROM items"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'delivery without its object', id FROM deliveries"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'item is inconsistent with its object', id FROM items"
             "  WHERE ({object}) <> (SELECT {object} FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'incomplete or duplicated content', id FROM objects o"
             "  WHERE kind <> 2 AND content_len <> COALESCE(length(content), 0)"
             "  + (SELECT COALESCE(SUM(length(data)), 0) FROM chunks WHERE content = chunked)"
             " UNION ALL SELECT 'frame without its partial transfer', object_id FROM frames"
             "  WHERE object_id NOT IN (SELECT object_id FROM partials)"
             " UNION ALL SELECT 'orphaned content', content FROM chunks c"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE chunked = c.content)"
             "  AND content NOT IN (SELECT content FROM loose UNION ALL SELECT content FROM doomed)"
             " UNION ALL SELECT 'unreferenced object', id FROM objects o WHERE kind <> 3"
             "  AND NOT EXISTS (SELECT FROM items WHERE object_id = o.id)"
             "  AND NOT EXISTS (SELECT FROM deliveries WHERE object_id = o.id)) faults"
             " UNION ALL SELECT 'wrong totals of mailbox', encode(mailbox, 'escape')"
             "  FROM (" SQL_MISCOUNTS("{totals}") ") miscounts LIMIT 1"}};
    struct pg_cursor c = pg_cursor(engine, &check, NULL);
    struct pg_connection *conn = &pg_of(engine)->reader.conn;
    const int timeout_ms = conn->timeout_ms;

    conn->timeout_ms = CHECK_TIMEOUT_MS;
    if (pg_next(&c)) {
        const struct slice what = pg_octets(&c.row);

        snprintf(text, size, "%.*s: %s", SLICE_ARG(what), pg_text(&c.row));
        c.error = X4_EIO;
    } else if (c.error) {
        snprintf(text, size, "%s", conn->text);
    }
    conn->timeout_ms = timeout_ms;
    return pg_end(&c);
}
