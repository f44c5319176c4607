/* SPDX-License-Identifier: Apache-2.0 */
#include "base/limits.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"

#include <stdio.h>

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
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_ANY_ROW);

    (void)query_row(&q);
    read(ctx);
    (void)query_end(&q);
}

/* ---- objects and contents -------------------------------------------------------------------- */

int sqlite_get_object(struct engine *engine, int64_t id, struct arena *arena,
                      struct store_object *out)
{
    struct engine_sqlite *e = sqlite_of(engine);
    struct query q = query_begin_id(&e->reader, SQL_GET_OBJECT, id);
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

/* A server in another process may reuse blocks that were just read, so checks that the object still
 * exists. */
static int check_still_there(struct conn *c, int64_t object_id)
{
    struct query q = query_begin_id(c, SQL_HAS_PLACES, object_id);

    return query_find(&q);
}

/* The statement stays open while blocks are read, so that they are not reused, see
 * contents_commit(). Missing content is damage, except for a probe, whose content nobody reads. */
int sqlite_read_content(struct engine *engine, int64_t object_id, struct content_span *span)
{
    struct engine_sqlite *e = sqlite_of(engine);
    struct query q = query_begin(&e->reader, SQL_GET_CONTENT);
    bool in_file = false;
    int failed = X4_ENOTFOUND;
    int rc;

    query_int(&q, (int64_t)(1 + span->offset / LIMIT_CHUNK * 4));
    query_int(&q, (int64_t)((span->len / LIMIT_CHUNK + 2) * 4));
    query_int(&q, object_id);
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
    if (!rc && in_file && !e->reader.readers)
        rc = check_still_there(&e->reader, object_id);
    return rc ? rc : failed;
}

int sqlite_scan_objects(struct engine *engine, int64_t after, store_object_summary_fn *each,
                        void *ctx)
{
    struct query q = query_begin_id(&sqlite_of(engine)->reader, SQL_SCAN_OBJECTS, after);
    struct store_object_summary summary;

    while (next_record(&q, &record_summary, &summary) && each(ctx, &summary))
        ;
    return query_end(&q);
}

/* ---- items ----------------------------------------------------------------------------------- */

int sqlite_get_item(struct engine *engine, int64_t id, struct arena *arena, struct store_item *out)
{
    return look_up(query_begin_id(&sqlite_of(engine)->reader, SQL_GET_ITEM, id), &record_item,
                   arena, out);
}

int sqlite_scan_items(struct engine *engine, store_queued_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ITEMS);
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
    return look_up(query_begin_id(&sqlite_of(engine)->reader, SQL_GET_DELIVERY, id),
                   &record_delivery, arena, out);
}

int sqlite_scan_deliveries(struct engine *engine, const struct delivery_range *range,
                           store_delivery_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader,
                                 range->before ? SQL_SCAN_DELIVERIES_BEFORE : SQL_SCAN_DELIVERIES);
    struct store_delivery delivery;

    query_text(&q, range->mailbox);
    query_int(&q, range->before ? range->before : range->after);
    while (next_record(&q, &record_delivery, &delivery) && each(ctx, &delivery))
        ;
    return query_end(&q);
}

int sqlite_tally_deliveries(struct engine *engine, struct slice mailbox, struct store_tally *out)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_TALLY_DELIVERIES);

    query_text(&q, mailbox);
    query_int(&q, out->last);
    query_int(&q, STORE_TALLY_STEP);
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
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_MAILBOXES);

    query_text(&q, after);
    query_int(&q, limit);
    while (query_row(&q))
        each(ctx, query_get(&q, 0));
    return query_end(&q);
}

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

int sqlite_has_digest(struct engine *engine, struct slice digest, bool *out)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_HAS_DIGEST);

    query_blob(&q, digest);
    *out = query_row(&q);
    return query_end(&q);
}

int sqlite_scan_digests(struct engine *engine, store_digest_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_DIGESTS);

    while (query_row(&q) && each(ctx, query_get(&q, 0), query_get_int(&q, 1)))
        ;
    return query_end(&q);
}

static int read_track(struct query *q, store_track_fn *each, void *ctx)
{
    struct store_track track;

    while (next_record(q, &record_track, &track) && each(ctx, &track))
        ;
    return query_end(q);
}

int sqlite_scan_track(struct engine *engine, struct slice local_id, int64_t after,
                      store_track_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_TRACK);

    query_text(&q, local_id);
    query_int(&q, after);
    return read_track(&q, each, ctx);
}

int sqlite_scan_track_before(struct engine *engine, int64_t before, store_track_fn *each, void *ctx)
{
    struct query q = query_begin_id(&sqlite_of(engine)->reader, SQL_SCAN_TRACK_BEFORE, before);

    return read_track(&q, each, ctx);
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
    struct query q = query_begin(&sqlite_of(engine)->reader, statements[grave][way]);
    struct store_event event;

    if (grave)
        query_int(&q, range->least);
    query_int(&q, bounds[way]);
    while (next_record(&q, &record_event, &event) && each(ctx, &event))
        ;
    return query_end(&q);
}

static int read_notes(struct query *q, store_note_fn *each, void *ctx)
{
    struct store_note note;

    while (next_record(q, &record_note, &note) && each(ctx, &note))
        ;
    return query_end(q);
}

int sqlite_scan_notes(struct engine *engine, const struct store_note_range *range,
                      store_note_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader,
                                 range->backward ? SQL_SCAN_NOTES_BACKWARD : SQL_SCAN_NOTES);

    query_text(&q, range->topic);
    query_text(&q, range->first);
    query_text(&q, range->last);
    return read_notes(&q, each, ctx);
}

int sqlite_scan_all_notes(struct engine *engine, store_note_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ALL_NOTES);

    return read_notes(&q, each, ctx);
}

int sqlite_scan_entries(struct engine *engine, store_entry_fn *each, void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ENTRIES);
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
    struct query q = query_begin(&e->reader, SQL_SCAN_PLACES_BY_CONTENT);
    struct inspection i = {.file = &e->contents, .seen = {.file = -1}};
    const char *what = NULL;
    int failed = X4_OK;
    int rc;

    query_int(&q, LIMIT_CHUNK);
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
    struct conn *c = &sqlite_of(engine)->reader;
    char value[ENGINE_TEXT] = "";
    bool found = false;
    int rc = run_check(c, "PRAGMA integrity_check(1)", value, sizeof(value), &found);

    if (!rc && strcmp(value, "ok") != 0) {
        snprintf(text, size, "database is damaged: %s", value);
        return X4_EIO;
    }
    for (int i = 0; i < SQL_CHECKS && !rc; i++) {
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
