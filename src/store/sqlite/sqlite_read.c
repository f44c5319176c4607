/* SPDX-License-Identifier: Apache-2.0 */
#include "base/limits.h"
#include "store/record.h"
#include "store/sqlite/sqlite.h"

#include <stdio.h>

/* A lookup by id: the row is read into a record, then copied into the caller's arena. */
struct lookup {
    enum sql_id id;
    const struct record_shape *shape;
    void (*fill)(const struct query *q, void *record);
};

static int look_up(struct engine *engine, const struct lookup *how, int64_t id, struct arena *arena,
                   void *out)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, how->id);
    int found = X4_ENOTFOUND;
    int rc;

    query_int(&q, id);
    if (query_row(&q)) {
        how->fill(&q, out);
        found = record_copy(how->shape, arena, out, out);
    }
    rc = query_end(&q);
    return rc ? rc : found;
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

/* The columns that items repeat, in the order of sql.c. */
static void fill_repeated(const struct query *q, int first, struct store_object *object)
{
    object->kind = (enum store_kind)query_get_int(q, first);
    object->priority = (int)query_get_int(q, first + 1);
    object->arrival_ms = query_get_int(q, first + 2);
    object->content_len = (uint64_t)query_get_int(q, first + 3);
    object->mts_id = query_get(q, first + 4);
    object->source = query_get(q, first + 5);
}

int sqlite_get_object(struct engine *engine, int64_t id, struct arena *arena,
                      struct store_object *out)
{
    struct engine_sqlite *e = sqlite_of(engine);
    struct query q = query_begin(&e->reader, SQL_GET_OBJECT);
    int found = X4_ENOTFOUND;
    int rc;

    query_int(&q, id);
    if (query_row(&q)) {
        *out = (struct store_object){.id = id, .envelope = query_get(&q, 1)};
        fill_repeated(&q, 2, out);
        found = record_copy(&record_object, arena, out, out);
        if (!found &&
            !checksum_matches_envelope(e->checksummer, out, checksum_at(query_get(&q, 0), 0)))
            found = X4_EDAMAGED;
    }
    rc = query_end(&q);
    return rc ? rc : found;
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
    struct query q = query_begin(c, SQL_HAS_PLACES);
    bool found;
    int rc;

    query_int(&q, object_id);
    found = query_row(&q);
    rc = query_end(&q);
    return rc ? rc : found ? X4_OK : X4_ENOTFOUND;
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
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_OBJECTS);
    bool go_on = true;

    query_int(&q, after);
    while (go_on && query_row(&q)) {
        const struct store_object_summary kept = {.object_id = query_get_int(&q, 0),
                                                  .content_len = (uint64_t)query_get_int(&q, 1),
                                                  .envelope_len = (uint64_t)query_get_int(&q, 2),
                                                  .mts_id = query_get(&q, 3),
                                                  .queued = query_get_int(&q, 4) != 0,
                                                  .first_mailbox = query_get(&q, 5),
                                                  .last_mailbox = query_get(&q, 6)};

        go_on = each(ctx, &kept);
    }
    return query_end(&q);
}

/* ---- items ----------------------------------------------------------------------------------- */

enum { ITEM_COLUMNS = 9 };

static void fill_item(const struct query *q, void *record)
{
    struct store_item *item = record;

    item->id = query_get_int(q, 0);
    item->object_id = query_get_int(q, 1);
    item->state = (enum store_item_state)query_get_int(q, 2);
    item->attempts = (int)query_get_int(q, 3);
    item->next_ms = query_get_int(q, 4);
    item->expires_ms = query_get_int(q, 5);
    item->queue = query_get(q, 6);
    item->recipients = query_get(q, 7);
    item->reason = query_get(q, 8);
}

int sqlite_get_item(struct engine *engine, int64_t id, struct arena *arena, struct store_item *out)
{
    static const struct lookup how = {SQL_GET_ITEM, &record_item, fill_item};

    return look_up(engine, &how, id, arena, out);
}

int sqlite_scan_items(struct engine *engine,
                      bool (*each)(void *ctx, const struct store_queued *queued), void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ITEMS);
    struct store_queued queued;
    bool go_on = true;

    while (go_on && query_row(&q)) {
        fill_item(&q, &queued.item);
        queued.object = (struct store_object){.id = queued.item.object_id};
        fill_repeated(&q, ITEM_COLUMNS, &queued.object);
        go_on = each(ctx, &queued);
    }
    return query_end(&q);
}

/* ---- deliveries ------------------------------------------------------------------------------ */

static void fill_delivery(const struct query *q, void *record)
{
    struct store_delivery *delivery = record;

    delivery->id = query_get_int(q, 0);
    delivery->object_id = query_get_int(q, 1);
    delivery->mailbox = query_get(q, 2);
    delivery->delivered_ms = query_get_int(q, 3);
    delivery->read = query_get_int(q, 4) != 0;
    delivery->envelope = query_get(q, 5);
}

int sqlite_get_delivery(struct engine *engine, int64_t id, struct arena *arena,
                        struct store_delivery *out)
{
    static const struct lookup how = {SQL_GET_DELIVERY, &record_delivery, fill_delivery};

    return look_up(engine, &how, id, arena, out);
}

int sqlite_scan_deliveries(struct engine *engine, const struct delivery_range *range,
                           bool (*each)(void *ctx, const struct store_delivery *delivery),
                           void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader,
                                 range->before ? SQL_SCAN_DELIVERIES_BEFORE : SQL_SCAN_DELIVERIES);
    struct store_delivery delivery;
    bool go_on = true;

    query_text(&q, range->mailbox);
    query_int(&q, range->before ? range->before : range->after);
    while (go_on && query_row(&q)) {
        fill_delivery(&q, &delivery);
        go_on = each(ctx, &delivery);
    }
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

int sqlite_next_mailbox(struct engine *engine, struct slice after, struct buf *out)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_NEXT_MAILBOX);
    bool found;
    int rc;

    query_text(&q, after);
    found = query_row(&q);
    if (found)
        buf_slice(out, query_get(&q, 0));
    rc = query_end(&q);
    return rc || found ? rc : X4_ENOTFOUND;
}

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

int sqlite_has_digest(struct engine *engine, struct slice digest, bool *out)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_HAS_DIGEST);

    query_blob(&q, digest);
    *out = query_row(&q);
    return query_end(&q);
}

static int read_track(struct query *q, bool (*each)(void *ctx, const struct store_track *track),
                      void *ctx)
{
    bool go_on = true;

    while (go_on && query_row(q)) {
        const struct store_track track = {.number = query_get_int(q, 0),
                                          .time_ms = query_get_int(q, 1),
                                          .mts_id = query_get(q, 2),
                                          .action = query_get(q, 3),
                                          .detail = query_get(q, 4)};

        go_on = each(ctx, &track);
    }
    return query_end(q);
}

int sqlite_scan_track(struct engine *engine, struct slice local_id, int64_t after,
                      bool (*each)(void *ctx, const struct store_track *track), void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_TRACK);

    query_text(&q, local_id);
    query_int(&q, after);
    return read_track(&q, each, ctx);
}

int sqlite_scan_track_before(struct engine *engine, int64_t before,
                             bool (*each)(void *ctx, const struct store_track *track), void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_TRACK_BEFORE);

    query_int(&q, before);
    return read_track(&q, each, ctx);
}

int sqlite_scan_events(struct engine *engine, const struct store_event_filter *range,
                       bool (*each)(void *ctx, const struct store_event *event), void *ctx)
{
    enum { AFTER, LAST, BEFORE, WAYS };
    const int way = range->before ? BEFORE : range->after == 0 && range->limit > 0 ? LAST : AFTER;
    const int64_t bounds[WAYS] = {range->after, range->limit, range->before};
    const bool grave = range->least >= SQL_GRAVE;
    static const enum sql_id statements[2][WAYS] = {
        {SQL_SCAN_EVENTS_AFTER, SQL_SCAN_EVENTS_LAST, SQL_SCAN_EVENTS_BEFORE},
        {SQL_SCAN_GRAVE_AFTER, SQL_SCAN_GRAVE_LAST, SQL_SCAN_GRAVE_BEFORE}};
    struct query q = query_begin(&sqlite_of(engine)->reader, statements[grave][way]);
    bool go_on = true;

    if (grave)
        query_int(&q, range->least);
    query_int(&q, bounds[way]);
    while (go_on && query_row(&q)) {
        const struct store_event event = {.seq = query_get_int(&q, 0),
                                          .time_ms = query_get_int(&q, 1),
                                          .number = (int)query_get_int(&q, 2),
                                          .severity = (int)query_get_int(&q, 3),
                                          .json = query_get(&q, 4)};

        go_on = each(ctx, &event);
    }
    return query_end(&q);
}

int sqlite_scan_notes(struct engine *engine, const struct store_note_range *range,
                      bool (*each)(void *ctx, const struct store_note *note), void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader,
                                 range->backward ? SQL_SCAN_NOTES_BACKWARD : SQL_SCAN_NOTES);
    bool go_on = true;

    query_text(&q, range->topic);
    query_text(&q, range->first);
    query_text(&q, range->last);
    while (go_on && query_row(&q)) {
        const struct store_note note = {.topic = range->topic,
                                        .key = query_get(&q, 0),
                                        .until_ms = query_get_int(&q, 1),
                                        .json = query_get(&q, 2)};

        go_on = each(ctx, &note);
    }
    return query_end(&q);
}

int sqlite_scan_entries(struct engine *engine,
                        bool (*each)(void *ctx, const struct store_entry *entry), void *ctx)
{
    struct query q = query_begin(&sqlite_of(engine)->reader, SQL_SCAN_ENTRIES);
    bool go_on = true;

    while (go_on && query_row(&q)) {
        const struct store_entry entry = {
            .dn = query_get(&q, 0), .class_name = query_get(&q, 1), .json = query_get(&q, 2)};

        go_on = each(ctx, &entry);
    }
    return query_end(&q);
}

/* ---- checking -------------------------------------------------------------------------------- */

/* These run only once, so their statements are not cached. *found: there was a row, and text has
 * its first column. */
static int run_check(struct conn *c, const char *statement, char *text, size_t size, bool *found)
{
    sqlite3_stmt *stmt = NULL;
    int rc = sqlite3_prepare_v2(c->db, statement, -1, &stmt, NULL);

    if (rc == SQLITE_OK)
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
