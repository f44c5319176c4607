/* SPDX-License-Identifier: Apache-2.0 */
/* Reads single records from PostgreSQL and scans its tables, with one function for each read of the
 * engine, and checks that the tables are consistent with each other. Where a statement says "id +
 * 0", it selects a particular index; see sql/schema.c. */
#include "store/postgresql/read/read.h"
#include "store/record.h"

#include <stdio.h>

enum {
    PAGE = 1000,
    PAGE_OF_LARGE = 128,
    PAGE_OF_DIGESTS = 10000,
    CHECK_TIMEOUT_MS = 24 * 3600 * 1000
};

/* ---- objects and items ----------------------------------------------------------------------- */

int pg_get_object(struct engine *engine, int64_t id, struct arena *arena, struct store_object *out)
{
    static const struct pg_scan get = {
        {"i", "SELECT {object*}, envelope," PG_SUMS("$1", "1", "8") " FROM objects WHERE id = $1"}};
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({id}));

    if (pg_find(&c)) {
        *out = (struct store_object){.id = id};
        pg_record(&c.row, &record_object, out);
        out->envelope = pg_octets(&c.row);
        c.error = record_copy(&record_object, arena, out, out);
        if (!c.error && !checksum_matches_envelope(pg_of(engine)->reader.checksummer, out,
                                                   checksum_at(pg_octets(&c.row), 0)))
            c.error = X4_EDAMAGED;
    }
    return pg_end(&c);
}

static int get_record(struct pg_cursor c, const struct record_shape *shape, struct arena *arena,
                      void *out)
{
    if (pg_find(&c)) {
        pg_record(&c.row, shape, out);
        c.error = record_copy(shape, arena, out, out);
    }
    return pg_end(&c);
}

int pg_get_item(struct engine *engine, int64_t id, struct arena *arena, struct store_item *out)
{
    static const struct pg_scan get = {{"i", "SELECT " PG_ITEM " FROM items WHERE id = $1"}};

    return get_record(pg_cursor(engine, &get, PG_VALUES({id})), &record_item, arena, out);
}

int pg_give_queued(struct pg_cursor c, store_queued_fn *each, void *ctx)
{
    struct store_queued queued;

    for (bool go_on = true; go_on && pg_next_record(&c, &record_item, &queued.item);) {
        queued.object = (struct store_object){.id = queued.item.object_id};
        pg_record(&c.row, &record_object, &queued.object);
        go_on = each(ctx, &queued);
    }
    return pg_end(&c);
}

#define PAGE_OF(queue)                                                                             \
    " FROM items WHERE queue = " queue " AND (rank, arrival_ms, id + 0) > ($2, $3, $4)"            \
    " ORDER BY rank, arrival_ms, id + 0 LIMIT $1"

/* The index is ordered by queue first. So the statement hops from queue to queue, and merges the
 * next page of each. */
int pg_scan_items(struct engine *engine, store_queued_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"iiii",
         "WITH RECURSIVE q (dn) AS ((SELECT queue FROM items ORDER BY queue LIMIT 1)"
         " UNION ALL SELECT (SELECT queue FROM items WHERE queue > dn ORDER BY queue LIMIT 1)"
         " FROM q WHERE dn IS NOT NULL) SELECT " PG_QUEUED ", rank, arrival_ms, id FROM q,"
         " LATERAL (SELECT *" PAGE_OF("dn") ") i ORDER BY rank, arrival_ms, id LIMIT $1"},
        .keys = 3,
        .page_max = PAGE};

    return pg_give_queued(pg_cursor(engine, &scan, PG_VALUES({-1})), each, ctx);
}

int pg_scan_queue(struct engine *engine, const struct store_page *page, store_queued_fn *each,
                  void *ctx)
{
    static const struct pg_scan scan = {{"iiiib", "SELECT " PG_QUEUED PAGE_OF("$5")}};
    const struct store_place *after = &page->after;
    const union pg_value *values = PG_VALUES({page->limit}, {after->rank}, {after->arrival_ms},
                                             {after->id}, {.b = page->queue});

    return pg_give_queued(pg_cursor(engine, &scan, values), each, ctx);
}

int pg_scan_lengths(struct engine *engine, store_length_fn *each, void *ctx)
{
    static const struct pg_scan scan = {{"", "SELECT queue, COUNT(*) FROM items GROUP BY queue"}};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);

    for (bool go_on = true; go_on && pg_next(&c);) {
        const struct slice queue = pg_octets(&c.row);

        go_on = each(ctx, queue, pg_int(&c.row));
    }
    return pg_end(&c);
}

/* ---- deliveries ------------------------------------------------------------------------------ */

int pg_get_delivery(struct engine *engine, int64_t id, struct arena *arena,
                    struct store_delivery *out)
{
    static const struct pg_scan get = {
        {"i", "SELECT " PG_DELIVERY " FROM deliveries WHERE id = $1"}};

    return get_record(pg_cursor(engine, &get, PG_VALUES({id})), &record_delivery, arena, out);
}

#define IN_MAILBOX(beyond, order)                                                                  \
    ", id FROM deliveries WHERE mailbox = $3 AND id + 0 " beyond " $2 ORDER BY id + 0 " order      \
    " LIMIT $1"

int pg_scan_deliveries(struct engine *engine, const struct delivery_range *range,
                       store_delivery_fn *each, void *ctx)
{
    static const struct pg_scan scans[] = {
        {{"iib", "SELECT " PG_DELIVERY IN_MAILBOX(">", "ASC")}, 1, PAGE_OF_LARGE, true},
        {{"iib", "SELECT " PG_DELIVERY IN_MAILBOX("<", "DESC")}, 1, PAGE_OF_LARGE, true}};
    const int64_t from = range->before ? range->before : range->after;
    struct pg_cursor c =
        pg_cursor(engine, &scans[range->before != 0], PG_VALUES({from}, {.b = range->mailbox}));
    struct store_delivery delivery;

    while (pg_next_record(&c, &record_delivery, &delivery) && each(ctx, &delivery))
        ;
    return pg_end(&c);
}

/* ---- tracking, events ------------------------------------------------------------------------ */

static int give_track(struct pg_cursor c, store_track_fn *each, void *ctx)
{
    struct store_track track;

    while (pg_next_record(&c, &record_track, &track) && each(ctx, &track))
        ;
    return pg_end(&c);
}

int pg_scan_track(struct engine *engine, struct slice local_id, int64_t after, store_track_fn *each,
                  void *ctx)
{
    static const struct pg_scan scan = {{"iib",
                                         "SELECT " PG_TRACK ", id FROM track WHERE " PG_LOCAL_ID
                                         " = $3 AND id + 0 > $2 ORDER BY id + 0 LIMIT $1"},
                                        1,
                                        PAGE};

    return give_track(pg_cursor(engine, &scan, PG_VALUES({after}, {.b = local_id})), each, ctx);
}

int pg_scan_track_before(struct engine *engine, int64_t before, store_track_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ii", "SELECT " PG_TRACK ", id FROM track WHERE id < $2 ORDER BY id DESC LIMIT $1"},
        1,
        PAGE,
        true};

    return give_track(pg_cursor(engine, &scan, PG_VALUES({before})), each, ctx);
}

#define EVENTS "SELECT seq, {event*}, seq AS last FROM events WHERE "
#define GRAVE  "severity >= 2 AND severity >= $3"

int pg_scan_events(struct engine *engine, const struct store_event_filter *range,
                   store_event_fn *each, void *ctx)
{
    enum { AFTER, BEFORE, LAST, WAYS };
    static const struct pg_scan scans[2][WAYS] = {
        {{{"ii", EVENTS "seq > $2 ORDER BY seq LIMIT $1"}, 1, PAGE},
         {{"ii", EVENTS "seq < $2 ORDER BY seq DESC LIMIT $1"}, 1, PAGE, true},
         {{"i", "SELECT * FROM (" EVENTS "TRUE ORDER BY seq DESC LIMIT $1) newest ORDER BY seq"}}},
        {{{"iii", EVENTS GRAVE " AND seq + 0 > $2 ORDER BY seq + 0 LIMIT $1"}, 1, PAGE},
         {{"iii", EVENTS GRAVE " AND seq + 0 < $2 ORDER BY seq + 0 DESC LIMIT $1"}, 1, PAGE, true},
         {{"ii", "SELECT * FROM (" EVENTS "severity >= 2 AND severity >= $2"
                 " ORDER BY seq + 0 DESC LIMIT $1) newest ORDER BY seq"}}}};
    const int way = range->before ? BEFORE : range->after == 0 && range->limit > 0 ? LAST : AFTER;
    const int64_t bounds[WAYS] = {range->after, range->before, range->limit};
    struct pg_cursor c = pg_cursor(engine, &scans[range->least >= SQL_GRAVE][way],
                                   PG_VALUES({bounds[way]}, {range->least}));
    struct store_event event;

    while (pg_next_record(&c, &record_event, &event) && each(ctx, &event))
        ;
    return pg_end(&c);
}

/* ---- directory, notes, requests -------------------------------------------------------------- */

int pg_directory_version(struct engine *engine, int64_t *out)
{
    static const struct pg_scan get = {{"", "SELECT value FROM meta WHERE name = 'directory'"}};
    struct pg_cursor c = pg_cursor(engine, &get, NULL);

    *out = pg_next(&c) ? pg_int(&c.row) : 0;
    return pg_end(&c);
}

/* The directory is not read in pages, because a change between two pages would mix two versions of
 * it. */
int pg_scan_entries(struct engine *engine, store_entry_fn *each, void *ctx)
{
    static const struct pg_scan scan = {{"", "SELECT dn, {entry*} FROM entries ORDER BY dn"}};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);
    struct store_entry entry;

    while (pg_next_record(&c, &record_entry, &entry) && each(ctx, &entry))
        ;
    return pg_end(&c);
}

static int give_notes(struct pg_cursor c, store_note_fn *each, void *ctx)
{
    struct store_note note;

    while (pg_next_record(&c, &record_note, &note) && each(ctx, &note))
        ;
    return pg_end(&c);
}

/* The first page includes the key at which it begins ($2). Later pages, for which $3 is 1, begin
 * after it. */
#define NOTES(between, order)                                                                      \
    "SELECT " PG_NOTE ", name, 1 FROM notes WHERE topic = $5 AND name BETWEEN " between            \
    " AND ($3 = 0 OR name <> $2) ORDER BY name " order " LIMIT $1"

int pg_scan_notes(struct engine *engine, const struct store_note_range *range, store_note_fn *each,
                  void *ctx)
{
    static const struct pg_scan scans[] = {
        {{"ibibb", NOTES("$2 AND $4", "ASC")}, 2, PAGE_OF_LARGE},
        {{"ibibb", NOTES("$4 AND $2", "DESC")}, 2, PAGE_OF_LARGE}};
    const struct slice from = range->backward ? range->last : range->first;
    const struct slice to = range->backward ? range->first : range->last;
    const union pg_value *values = PG_VALUES({.b = from}, {0}, {.b = to}, {.b = range->topic});

    return give_notes(pg_cursor(engine, &scans[range->backward], values), each, ctx);
}

int pg_scan_requests(struct engine *engine, store_request_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"i", "SELECT id, node, what, answer" PG_OUR_REQUESTS " ORDER BY id"}};
    struct pg_cursor c = pg_cursor(engine, &scan, PG_VALUES({engine->epoch}));
    struct store_request request;

    while (pg_next_record(&c, &record_request, &request) && each(ctx, &request))
        ;
    return pg_end(&c);
}

/* ---- for a copy of the store ----------------------------------------------------------------- */

int pg_scan_digests(struct engine *engine, store_digest_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ib", "SELECT until_ms, digest FROM digests WHERE digest > $2 ORDER BY digest LIMIT $1"},
        1,
        PAGE_OF_DIGESTS};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);

    for (bool go_on = true; go_on && pg_next(&c);) {
        const int64_t until_ms = pg_int(&c.row);

        go_on = each(ctx, pg_octets(&c.row), until_ms);
    }
    return pg_end(&c);
}

int pg_scan_all_notes(struct engine *engine, store_note_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ibb", "SELECT " PG_NOTE ", topic, name FROM notes WHERE (topic, name) > ($2, $3)"
                " AND topic NOT IN (" PG_SUMS_TOPIC ", " PG_CHUNK_TOPIC ", " PG_TAIL_TOPIC ")"
                " ORDER BY topic, name LIMIT $1"},
        2,
        PAGE_OF_LARGE};

    return give_notes(pg_cursor(engine, &scan, NULL), each, ctx);
}

/* Deliveries get their ids from counters, so they may lie beyond the current epoch. Such an id is
 * the counter's value followed by 12 bits, so the value shifted by 20 is its epoch. */
int pg_highest_epoch(struct engine *engine, int64_t *out)
{
    static const struct pg_scan get = {
        {"i", "SELECT GREATEST($1, (SELECT MAX(id) >> 32 FROM deliveries),"
              " (SELECT MAX(value) >> 20 FROM meta WHERE name LIKE 'counter %'))"}};
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({engine->epoch}));

    if (pg_find(&c))
        *out = pg_int(&c.row);
    return pg_end(&c);
}

/* ---- checking -------------------------------------------------------------------------------- */

/* The recursion jumps from name to name in the index, where DISTINCT would read every delivery. */
int pg_scan_mailboxes(struct engine *engine, struct slice after, unsigned limit,
                      store_name_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"bi", "WITH RECURSIVE names (name, n) AS (SELECT $1, 0 UNION ALL"
               " SELECT (SELECT mailbox FROM deliveries WHERE mailbox > name"
               " ORDER BY mailbox LIMIT 1), n + 1 FROM names WHERE name IS NOT NULL AND n < $2)"
               " SELECT name FROM names WHERE n > 0 AND name IS NOT NULL ORDER BY n"}};
    struct pg_cursor c = pg_cursor(engine, &scan, PG_VALUES({.b = after}, {limit}));

    while (pg_next(&c))
        each(ctx, pg_octets(&c.row));
    return pg_end(&c);
}

/* "|| ''" keeps the planner from searching the index of mailboxes for the object. */
#define MAILBOX_OF(order)                                                                          \
    " (SELECT mailbox FROM deliveries WHERE object_id = o.id ORDER BY mailbox || ''::BYTEA " order \
    " LIMIT 1),"

int pg_scan_objects(struct engine *engine, int64_t after, store_object_summary_fn *each, void *ctx)
{
    static const struct pg_scan scan = {
        {"ii", "SELECT id, CASE kind WHEN 2 THEN 0 ELSE content_len END, length(envelope)::BIGINT,"
               " mts_id, (SELECT COUNT(*) FROM items WHERE object_id = o.id)," MAILBOX_OF("ASC")
                   MAILBOX_OF("DESC") " id FROM objects o WHERE id > $2 ORDER BY id LIMIT $1"},
        .keys = 1,
        .page_max = PAGE};
    struct pg_cursor c = pg_cursor(engine, &scan, PG_VALUES({after}));
    struct store_object_summary summary;

    while (pg_next_record(&c, &record_summary, &summary) && each(ctx, &summary))
        ;
    return pg_end(&c);
}

/* The server is silent while it goes through all tables, so the timeout is long. TCP notices if the
 * server has gone. */
int pg_check(struct engine *engine, char *text, size_t size)
{
    static const struct pg_scan check = {
        {"", "SELECT 'item without its object', id FROM items"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'delivery without its object', id FROM deliveries"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'item that contradicts its object', id FROM items"
             "  WHERE ({object}) <> (SELECT {object} FROM objects WHERE id = object_id)"
             " UNION ALL SELECT 'content that is incomplete, or there twice', id FROM objects o"
             "  WHERE kind <> 2 AND content_len <> COALESCE(length(content), 0)"
             "  + (SELECT COALESCE(SUM(length(data)), 0) FROM chunks WHERE content = chunked)"
             " UNION ALL SELECT 'frame without its partial', object_id FROM frames"
             "  WHERE object_id NOT IN (SELECT object_id FROM partials)"
             " UNION ALL SELECT 'content that nothing owns', content FROM chunks c"
             "  WHERE NOT EXISTS (SELECT FROM objects WHERE chunked = c.content)"
             "  AND content NOT IN (SELECT content FROM loose UNION ALL SELECT content FROM doomed)"
             " UNION ALL SELECT 'object that nothing refers to', id FROM objects o WHERE kind <> 3"
             "  AND NOT EXISTS (SELECT FROM items WHERE object_id = o.id)"
             "  AND NOT EXISTS (SELECT FROM deliveries WHERE object_id = o.id) LIMIT 1"}};
    struct pg_cursor c = pg_cursor(engine, &check, NULL);
    struct pg_connection *conn = &pg_of(engine)->reader.conn;
    const int timeout_ms = conn->timeout_ms;

    conn->timeout_ms = CHECK_TIMEOUT_MS;
    if (pg_next(&c)) {
        const struct slice what = pg_octets(&c.row);

        snprintf(text, size, "%.*s: %lld", SLICE_ARG(what), (long long)pg_int(&c.row));
        c.error = X4_EIO;
    } else if (c.error) {
        snprintf(text, size, "%s", conn->text);
    }
    conn->timeout_ms = timeout_ms;
    return pg_end(&c);
}
