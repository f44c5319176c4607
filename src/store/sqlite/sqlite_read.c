/* SPDX-License-Identifier: Apache-2.0 */
#include "base/limits.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"

#include <stdio.h>

static struct conn *reader_of(struct engine *engine)
{
    return &sqlite_of(engine)->reader;
}

/* SQLite keeps its lock while any statement is open. If this one fails, each takes its own. */
void sqlite_read_together(struct engine *engine, void (*read)(void *ctx), void *ctx)
{
    struct query q = query_begin(reader_of(engine), SQL_ANY_ROW, NULL);

    (void)query_row(&q);
    read(ctx);
    (void)query_end(&q);
}

/* ---- contents -------------------------------------------------------------------------------- */

/* The columns of SQL_GET_CONTENT. Blocks and sums are those from the first chunk of the span on. */
enum { COLUMN_STATED, COLUMN_INSIDE, COLUMN_PLACED, COLUMN_BLOCKS, COLUMN_SUMS };

static int read_inside(struct engine_sqlite *e, const struct query *q, struct content_span *span)
{
    const struct slice content = query_get(q, COLUMN_INSIDE);
    const struct slice part = slice_sub(content, (size_t)span->offset, span->len);

    if (content.len != (uint64_t)query_get_int(q, COLUMN_STATED) ||
        !checksum_matches(e->checksummer, content, checksum_at(query_get(q, COLUMN_SUMS), 0)))
        return X4_EDAMAGED;
    if (part.len)
        memcpy(span->to, part.p, part.len);
    span->got = part.len;
    return X4_OK;
}

static int read_blocks(struct engine_sqlite *e, const struct query *q, struct content_span *span)
{
    const uint64_t len = (uint64_t)query_get_int(q, COLUMN_STATED);
    const uint64_t skipped = span->offset - span->offset % LIMIT_CHUNK;
    int rc = len == (uint64_t)query_get_int(q, COLUMN_PLACED) ? X4_OK : X4_EDAMAGED;

    for (uint64_t i = 0; !rc && span->got < span->len && span->offset + span->got < len; i++) {
        const size_t from = (span->offset + span->got) % LIMIT_CHUNK;
        struct place place = contents_place(query_get(q, COLUMN_BLOCKS), len - skipped, i);
        size_t n = span->len - span->got;

        if (place.len <= from)
            return X4_EDAMAGED;
        if (n > place.len - from)
            n = place.len - from;
        place.sum = checksum_at(query_get(q, COLUMN_SUMS), i);
        rc = sums_read(e, place, from, span->to + span->got, n);
        span->got += n;
    }
    return rc;
}

/* The statement stays open while blocks are read, so that they are not reused, see
 * contents_commit(). Missing content is damage, except for a probe, whose content nobody reads. */
int sqlite_read_content(struct engine *engine, int64_t object_id, struct content_span *span)
{
    struct engine_sqlite *e = sqlite_of(engine);
    const int64_t blocks_at = (int64_t)(1 + span->offset / LIMIT_CHUNK * CONTENTS_NUMBER);
    const int64_t blocks_len = (int64_t)((span->len / LIMIT_CHUNK + 2) * CONTENTS_NUMBER);
    struct query q = QUERY(&e->reader, SQL_GET_CONTENT, AS_INT(blocks_at), AS_INT(blocks_len),
                           AS_INT(object_id));
    bool in_file = false;
    int failed = X4_ENOTFOUND;
    int rc;

    if (query_row(&q)) {
        in_file = slice_present(query_get(&q, COLUMN_BLOCKS));
        failed = X4_OK;
        if (in_file)
            failed = read_blocks(e, &q, span);
        else if (slice_present(query_get(&q, COLUMN_INSIDE)))
            failed = read_inside(e, &q, span);
        else if (span->len > 0 && span->offset < (uint64_t)query_get_int(&q, COLUMN_STATED))
            failed = X4_EDAMAGED;
    }
    rc = query_end(&q);
    /* A server in another process may have reused the blocks, unless the object still exists. */
    if (!rc && in_file && !e->reader.readers)
        rc = query_find(QUERY(&e->reader, SQL_HAS_PLACES, AS_INT(object_id)));
    return rc ? rc : failed;
}

/* ---- records --------------------------------------------------------------------------------- */

static struct query select_events(struct conn *c, const struct store_event_filter *filter)
{
    static const enum sql_id statements[2][EVENT_WAYS] = {
        {SQL_SCAN_EVENTS_AFTER, SQL_SCAN_EVENTS_BEFORE, SQL_SCAN_EVENTS_LAST},
        {SQL_SCAN_GRAVE_AFTER, SQL_SCAN_GRAVE_BEFORE, SQL_SCAN_GRAVE_LAST}};
    int64_t bound;
    const enum event_way way = scan_event_way(filter, &bound);

    if (filter->least >= SQL_GRAVE)
        return QUERY(c, statements[1][way], AS_INT(filter->least), AS_INT(bound));
    return QUERY(c, statements[0][way], AS_INT(bound));
}

int sqlite_scan(struct engine *engine, struct scan *s)
{
    const struct sql_value id = AS_INT(s->id), name = AS_TEXT(s->name);
    struct conn *c = reader_of(engine);
    int rc = X4_OK;

    s->checksummer = sqlite_of(engine)->checksummer;
    switch (s->kind) {
    case SCAN_OBJECT: return query_scan(QUERY(c, SQL_GET_OBJECT, id), s);
    case SCAN_ITEM: return query_scan(QUERY(c, SQL_GET_ITEM, id), s);
    case SCAN_DELIVERY: return query_scan(QUERY(c, SQL_GET_DELIVERY, id), s);
    case SCAN_HAS_DIGEST: return query_scan(QUERY(c, SQL_HAS_DIGEST, AS_BLOB(s->name)), s);
    case SCAN_OBJECTS: return query_scan(QUERY(c, SQL_SCAN_OBJECTS, id), s);
    case SCAN_PARTIALS: return query_scan(query_begin(c, SQL_SCAN_PARTIALS, NULL), s);
    case SCAN_ITEMS: return query_scan(query_begin(c, SQL_SCAN_ITEMS, NULL), s);
    case SCAN_ENTRIES: return query_scan(query_begin(c, SQL_SCAN_ENTRIES, NULL), s);
    case SCAN_COUNTERS: return query_scan(query_begin(c, SQL_SCAN_COUNTERS, NULL), s);
    case SCAN_DIGESTS: return query_scan(query_begin(c, SQL_SCAN_DIGESTS, NULL), s);
    case SCAN_ALL_NOTES: return query_scan(query_begin(c, SQL_SCAN_ALL_NOTES, NULL), s);
    case SCAN_DELIVERIES_AFTER: return query_scan(QUERY(c, SQL_SCAN_DELIVERIES, name, id), s);
    case SCAN_DELIVERIES_BEFORE:
        return query_scan(QUERY(c, SQL_SCAN_DELIVERIES_BEFORE, name, id), s);
    case SCAN_MAILBOXES: return query_scan(QUERY(c, SQL_SCAN_MAILBOXES, name, AS_INT(s->limit)), s);
    case SCAN_TRACK_AFTER: return query_scan(QUERY(c, SQL_SCAN_TRACK, name, id), s);
    case SCAN_TRACK_BEFORE: return query_scan(QUERY(c, SQL_SCAN_TRACK_BEFORE, id), s);
    case SCAN_ARRIVALS: return sqlite_scan_arrivals(c, s);
    case SCAN_EVENTS: return query_scan(select_events(c, s->events), s);
    case SCAN_NOTES:
        return query_scan(QUERY(c, s->notes->backward ? SQL_SCAN_NOTES_BACKWARD : SQL_SCAN_NOTES,
                                AS_TEXT(s->notes->topic), AS_TEXT(s->notes->first),
                                AS_TEXT(s->notes->last)),
                          s);
    case SCAN_SELECTED: return numbered_scan(c, s);
    case SCAN_BY_NUMBERS:
        for (size_t i = 0; i < s->count && !s->has_ended && !rc; i++)
            rc = query_scan(QUERY(c, SQL_GET_NUMBERED, name, AS_INT(s->ids[i])), s);
        return rc;
    default: return X4_EUNSUPP;
    }
}

int sqlite_get_total(struct engine *engine, struct store_total *total)
{
    struct query q = QUERY(reader_of(engine), SQL_GET_TOTAL, AS_TEXT(total->mailbox));

    if (query_row(&q)) {
        total->entries = query_get_int(&q, 0);
        total->unread = query_get_int(&q, 1);
        total->octets = query_get_int(&q, 2);
        total->last = query_get_int(&q, 3);
    }
    return query_end(&q);
}

/* ---- checking -------------------------------------------------------------------------------- */

/* These run only once, so their statements are not cached. *found: there was a row, and text has
 * its first column. */
static int run_check(struct conn *c, const char *statement, char *text, size_t size, bool *found)
{
    sqlite3_stmt *stmt = NULL;
    int rc = conn_prepare(c, statement, 0, &stmt);

    if (rc)
        return rc;
    rc = sqlite3_step(stmt);
    *found = rc == SQLITE_ROW;
    if (*found)
        snprintf(text, size, "%s", (const char *)sqlite3_column_text(stmt, 0));
    rc = rc == SQLITE_ROW || rc == SQLITE_DONE ? X4_OK : conn_error(c);
    sqlite3_finalize(stmt);
    return rc;
}

/* Contents in the order of their first blocks, so that shared ones follow each other. */
struct inspection {
    const struct contents *file;
    struct contents seen; /* blocks that have been seen; without a file */
    struct buf blocks;    /* of the previous content */
    uint64_t len;
};

/* *what: what is wrong with the blocks of an object, or NULL. */
static int inspect(struct inspection *i, struct slice blocks, uint64_t len, const char **what)
{
    int rc;

    if (!contents_is_whole(blocks, len, contents_size(i->file))) {
        *what = "content is missing from the contents file";
        return X4_OK;
    }
    if (len == i->len && slice_eq(blocks, buf_view(&i->blocks)))
        return X4_OK; /* shared */
    rc = contents_claim(&i->seen, blocks);
    if (rc == X4_EDUP) {
        *what = "content overlaps that of another object";
        return X4_OK;
    }
    i->len = len;
    buf_reset(&i->blocks);
    buf_slice(&i->blocks, blocks);
    return rc ? rc : i->blocks.error;
}

/* Are the blocks of all contents within the file, and does each belong to only one? */
static int check_places(struct engine_sqlite *e, char *text, size_t size)
{
    struct query q = QUERY(&e->reader, SQL_SCAN_PLACES_BY_CONTENT, AS_INT(LIMIT_CHUNK));
    struct inspection i = {.file = &e->contents, .seen = {.file = -1, .text = e->reader.text}};
    const char *what = NULL;
    int failed = X4_OK;
    int rc;

    buf_init(&i.blocks, CONTENTS_BLOCKS_OCTETS);
    while (!failed && !what && query_row(&q)) {
        failed = inspect(&i, query_get(&q, 2), (uint64_t)query_get_int(&q, 1), &what);
        if (what)
            snprintf(text, size, "%s: %lld", what, (long long)query_get_int(&q, 0));
    }
    buf_free(&i.blocks);
    contents_close(&i.seen);
    rc = query_end(&q);
    return rc ? rc : what ? X4_EIO : failed;
}

int sqlite_check(struct engine *engine, char *text, size_t size)
{
    struct conn *c = reader_of(engine);
    char value[ENGINE_TEXT] = "";
    bool found = false;
    int rc = run_check(c, "PRAGMA integrity_check(1)", value, sizeof(value), &found);

    if (!rc && strcmp(value, "ok") != 0) {
        snprintf(text, size, "database is damaged: %s", value);
        return X4_EIO;
    }
    for (int i = 0; i < SQL_CHECKS && !rc; i++) {
        if (sql_checks[i].since > sqlite_of(engine)->schema)
            continue;
        rc = run_check(c, sql_checks[i].statement, value, sizeof(value), &found);
        if (rc || !found)
            continue;
        snprintf(text, size, "%s: %s", sql_checks[i].what, value);
        return X4_EIO;
    }
    if (rc) {
        snprintf(text, size, "%s", c->text);
        return rc;
    }
    return check_places(sqlite_of(engine), text, size);
}
