/* SPDX-License-Identifier: Apache-2.0 */
#include "base/limits.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"

#include <stdio.h>

static struct conn *reader_of(struct engine *engine)
{
    return &sqlite_of(engine)->reader;
}

/* Reads the record with that id, and copies it into the caller's arena. */
static int look_up(struct query q, const struct record_shape *shape, struct arena *arena, void *out)
{
    if (!query_row(&q))
        return query_end_with(&q, X4_ENOTFOUND);
    query_get_record(&q, 0, shape, out);
    return query_end_with(&q, record_copy(shape, arena, out, out));
}

/* Reads the next row of a scan, if there is one. */
static bool next_record(struct query *q, const struct record_shape *shape, void *out)
{
    return query_row(q) && query_get_record(q, 0, shape, out);
}

/* SQLite keeps its lock while any statement is open. If this one fails, each takes its own. */
void sqlite_read_together(struct engine *engine, void (*read)(void *ctx), void *ctx)
{
    struct query q = query_begin(reader_of(engine), SQL_ANY_ROW, NULL);

    (void)query_row(&q);
    read(ctx);
    (void)query_end(&q);
}

/* ---- objects and contents -------------------------------------------------------------------- */

int sqlite_get_object(struct engine *engine, int64_t id, struct arena *arena,
                      struct store_object *out)
{
    struct engine_sqlite *e = sqlite_of(engine);
    struct query q = QUERY(&e->reader, SQL_GET_OBJECT, AS_INT(id));
    int found = X4_ENOTFOUND;

    if (query_row(&q)) {
        *out = (struct store_object){.id = id, .envelope = query_get(&q, 1)};
        query_get_record(&q, 2, &record_object, out);
        found = record_copy(&record_object, arena, out, out);
        if (!found &&
            !checksum_matches_envelope(e->checksummer, out, checksum_at(query_get(&q, 0), 0)))
            found = X4_EDAMAGED;
    }
    return query_end_with(&q, found);
}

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

int sqlite_scan_objects(struct engine *engine, int64_t after, store_object_summary_fn *each,
                        void *ctx)
{
    struct query q = QUERY(reader_of(engine), SQL_SCAN_OBJECTS, AS_INT(after));
    struct store_object_summary summary;

    while (next_record(&q, &record_summary, &summary) && each(ctx, &summary))
        ;
    return query_end(&q);
}

/* ---- items ----------------------------------------------------------------------------------- */

int sqlite_get_item(struct engine *engine, int64_t id, struct arena *arena, struct store_item *out)
{
    return look_up(QUERY(reader_of(engine), SQL_GET_ITEM, AS_INT(id)), &record_item, arena, out);
}

int sqlite_scan_items(struct engine *engine, store_queued_fn *each, void *ctx)
{
    struct query q = query_begin(reader_of(engine), SQL_SCAN_ITEMS, NULL);
    struct store_queued queued;
    bool go_on = true;

    while (go_on && query_row(&q)) {
        const int column = query_get_record(&q, 0, &record_item, &queued.item);

        queued.object = (struct store_object){.id = queued.item.object_id};
        query_get_record(&q, column, &record_object, &queued.object);
        go_on = each(ctx, &queued);
    }
    return query_end(&q);
}

/* ---- deliveries ------------------------------------------------------------------------------ */

int sqlite_get_delivery(struct engine *engine, int64_t id, struct arena *arena,
                        struct store_delivery *out)
{
    return look_up(QUERY(reader_of(engine), SQL_GET_DELIVERY, AS_INT(id)), &record_delivery, arena,
                   out);
}

int sqlite_scan_deliveries(struct engine *engine, const struct delivery_range *range,
                           store_delivery_fn *each, void *ctx)
{
    struct query q =
        QUERY(reader_of(engine), range->before ? SQL_SCAN_DELIVERIES_BEFORE : SQL_SCAN_DELIVERIES,
              AS_TEXT(range->mailbox), AS_INT(range->before ? range->before : range->after));
    struct store_delivery delivery;

    while (next_record(&q, &record_delivery, &delivery) && each(ctx, &delivery))
        ;
    return query_end(&q);
}

int sqlite_tally_deliveries(struct engine *engine, struct slice mailbox, struct store_tally *out)
{
    struct query q = QUERY(reader_of(engine), SQL_TALLY_DELIVERIES, AS_TEXT(mailbox),
                           AS_INT(out->last), AS_INT(STORE_TALLY_STEP));

    if (query_row(&q)) {
        out->entries += query_get_int(&q, 0);
        out->unread += query_get_int(&q, 1);
        out->last = query_get_int(&q, 2);
    }
    return query_end(&q);
}

int sqlite_scan_mailboxes(struct engine *engine, struct slice after, unsigned limit,
                          store_name_fn *each, void *ctx)
{
    struct query q = QUERY(reader_of(engine), SQL_SCAN_MAILBOXES, AS_TEXT(after), AS_INT(limit));

    while (query_row(&q))
        each(ctx, query_get(&q, 0));
    return query_end(&q);
}

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

int sqlite_has_digest(struct engine *engine, struct slice digest, bool *out)
{
    struct query q = QUERY(reader_of(engine), SQL_HAS_DIGEST, AS_BLOB(digest));

    *out = query_row(&q);
    return query_end(&q);
}

int sqlite_scan_digests(struct engine *engine, store_digest_fn *each, void *ctx)
{
    struct query q = query_begin(reader_of(engine), SQL_SCAN_DIGESTS, NULL);

    while (query_row(&q) && each(ctx, query_get(&q, 0), query_get_int(&q, 1)))
        ;
    return query_end(&q);
}

static int read_track(struct query q, store_track_fn *each, void *ctx)
{
    struct store_track track;

    while (next_record(&q, &record_track, &track) && each(ctx, &track))
        ;
    return query_end(&q);
}

int sqlite_scan_track(struct engine *engine, struct slice local_id, int64_t after,
                      store_track_fn *each, void *ctx)
{
    return read_track(QUERY(reader_of(engine), SQL_SCAN_TRACK, AS_TEXT(local_id), AS_INT(after)),
                      each, ctx);
}

int sqlite_scan_track_before(struct engine *engine, int64_t before, store_track_fn *each, void *ctx)
{
    return read_track(QUERY(reader_of(engine), SQL_SCAN_TRACK_BEFORE, AS_INT(before)), each, ctx);
}

int sqlite_scan_events(struct engine *engine, const struct store_event_filter *range,
                       store_event_fn *each, void *ctx)
{
    enum { AFTER, LAST, BEFORE, WAYS };
    const int way = range->before ? BEFORE : range->after == 0 && range->limit > 0 ? LAST : AFTER;
    const int64_t bounds[WAYS] = {range->after, range->limit, range->before};
    const bool grave = range->least >= SQL_GRAVE;
    static const enum sql_id statements[2][WAYS] = {
        {SQL_SCAN_EVENTS_AFTER, SQL_SCAN_EVENTS_LAST, SQL_SCAN_EVENTS_BEFORE},
        {SQL_SCAN_GRAVE_AFTER, SQL_SCAN_GRAVE_LAST, SQL_SCAN_GRAVE_BEFORE}};
    struct conn *c = reader_of(engine);
    struct query q = grave ? QUERY(c, statements[1][way], AS_INT(range->least), AS_INT(bounds[way]))
                           : QUERY(c, statements[0][way], AS_INT(bounds[way]));
    struct store_event event;

    while (next_record(&q, &record_event, &event) && each(ctx, &event))
        ;
    return query_end(&q);
}

static int read_notes(struct query q, store_note_fn *each, void *ctx)
{
    struct store_note note;

    while (next_record(&q, &record_note, &note) && each(ctx, &note))
        ;
    return query_end(&q);
}

int sqlite_scan_notes(struct engine *engine, const struct store_note_range *range,
                      store_note_fn *each, void *ctx)
{
    return read_notes(QUERY(reader_of(engine),
                            range->backward ? SQL_SCAN_NOTES_BACKWARD : SQL_SCAN_NOTES,
                            AS_TEXT(range->topic), AS_TEXT(range->first), AS_TEXT(range->last)),
                      each, ctx);
}

int sqlite_scan_all_notes(struct engine *engine, store_note_fn *each, void *ctx)
{
    return read_notes(query_begin(reader_of(engine), SQL_SCAN_ALL_NOTES, NULL), each, ctx);
}

int sqlite_scan_entries(struct engine *engine, store_entry_fn *each, void *ctx)
{
    struct query q = query_begin(reader_of(engine), SQL_SCAN_ENTRIES, NULL);
    struct store_entry entry;

    while (next_record(&q, &record_entry, &entry) && each(ctx, &entry))
        ;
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
        *what = "content that is not in its file";
        return X4_OK;
    }
    if (len == i->len && slice_eq(blocks, buf_view(&i->blocks)))
        return X4_OK; /* shared */
    rc = contents_claim(&i->seen, blocks);
    if (rc == X4_EDUP) {
        *what = "content that shares its place with another";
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
