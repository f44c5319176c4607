/* SPDX-License-Identifier: Apache-2.0 */
/* Reading of contents and partials. Contents are asked for in small pieces, from front to end, and
 * never change: so a round trip fetches a window, from which the next pieces come. */
#include "base/limits.h"
#include "store/postgresql/reader.h"
#include "store/record.h"

enum { WINDOW_CHUNKS = 4 };

static void close_window(struct pg_window *window)
{
    PQclear(window->rows);
    *window = (struct pg_window){.rows = NULL};
}

void pg_close_windows(struct pg_reader *reader, int64_t before_ms)
{
    for (struct pg_window *w = reader->windows; w < reader->windows + PG_WINDOWS; w++)
        if (w->rows && w->used_ms < before_ms)
            close_window(w);
}

static bool shows(const struct pg_window *w, int64_t object_id, uint64_t at)
{
    return w->object_id == object_id && at >= w->offset && at - w->offset < w->octets.len;
}

/* The one that has that octet, or else the one that was unused for longest. */
static struct pg_window *choose_window(struct pg_reader *reader, int64_t object_id, uint64_t at)
{
    struct pg_window *oldest = reader->windows;

    for (struct pg_window *w = reader->windows; w < reader->windows + PG_WINDOWS; w++) {
        if (shows(w, object_id, at))
            return w;
        if (w->used_ms < oldest->used_ms)
            oldest = w;
    }
    return oldest;
}

/* Who reads a little of the front often wants no more. A gap between chunks is damage, and yields
 * nothing. */
static int fetch(struct engine *engine, struct pg_window *w, int64_t object_id, uint64_t at,
                 size_t len)
{
    static const struct pg_statement get = {
        "iii", "SELECT content_len, COALESCE(o.content, (SELECT string_agg(data, '' ORDER BY seq)"
               " FROM chunks c WHERE c.content = chunked AND seq >= $2 AND seq < $2 + $3"
               " HAVING COUNT(*) = MAX(seq) - $2 + 1)) FROM objects o WHERE id = $1"};
    const int64_t first = (int64_t)(at / LIMIT_CHUNK);
    const int count = first || len > LIMIT_CHUNK ? WINDOW_CHUNKS : 1;
    struct pg_row row = {.row = 0};
    int rc;

    close_window(w);
    rc = pg_read(engine, &get, PG_VALUES({object_id}, {first}, {count}), &w->rows);
    if (rc || PQntuples(w->rows) == 0)
        return rc ? rc : X4_ENOTFOUND;
    row.rows = w->rows;
    w->object_id = object_id;
    w->offset = at - at % LIMIT_CHUNK;
    w->content_len = (uint64_t)pg_int(&row);
    w->octets = pg_octets(&row);
    return X4_OK;
}

/* Returns how many octets. */
static size_t give(struct content_span *span, struct slice octets, uint64_t from)
{
    const struct slice part = slice_sub(octets, (size_t)from, span->len - span->got);

    if (part.len)
        memcpy(span->to + span->got, part.p, part.len);
    span->got += part.len;
    return part.len;
}

/* A read from the front always asks, and so finds out whether the object is still there. */
static int read_windows(struct engine *engine, int64_t object_id, struct content_span *span)
{
    for (;;) {
        const uint64_t at = span->offset + span->got;
        struct pg_window *w = choose_window(&pg_of(engine)->reader, object_id, at);
        const int rc =
            at > 0 && shows(w, object_id, at) ? X4_OK : fetch(engine, w, object_id, at, span->len);
        size_t len;
        bool done;

        if (rc || at >= w->content_len || span->len == 0)
            return rc;
        len = give(span, w->octets, at - w->offset);
        if (len == 0)
            return X4_EDAMAGED;
        w->used_ms = pg_now_ms();
        done = span->got == span->len || at + len == w->content_len;
        if (!shows(w, object_id, at + len))
            close_window(w);
        if (done)
            return X4_OK;
    }
}

int pg_read_content(struct engine *engine, int64_t object_id, struct content_span *span)
{
    const struct pg_copy *copy = pg_find_copy(pg_of(engine), object_id);

    if (!copy || !slice_present(copy->object->content))
        return read_windows(engine, object_id, span);
    give(span, copy->object->content, span->offset);
    return X4_OK;
}

/* ---- partials -------------------------------------------------------------------------------- */

static struct store_partial partial_of(struct pg_row *row)
{
    struct store_partial p = {.chunks = (uint32_t)pg_int(row)};

    p.state = pg_octets(row);
    p.object_id = pg_int(row);
    return p;
}

/* X4_EIO also if the pieces of the frame do not follow each other. */
int pg_get_partial(struct engine *engine, int64_t object_id, struct arena *arena,
                   struct store_partial *out)
{
    static const struct pg_scan get = {
        {"i", "SELECT chunks, state, object_id, tail, f.* FROM partials, (SELECT"
              " COALESCE(string_agg(octets, '' ORDER BY start), ''), MAX(start + length(octets))"
              " FROM frames WHERE object_id = $1) f WHERE object_id = $1"}};
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({object_id}));

    if (pg_find(&c)) {
        *out = partial_of(&c.row);
        out->tail = pg_octets(&c.row);
        out->frame = pg_octets(&c.row);
        c.error = pg_int(&c.row) == (int64_t)out->frame.len
                      ? record_copy(&record_partial, arena, out, out)
                      : X4_EIO;
    }
    return pg_end(&c);
}

int pg_read_partial(struct engine *engine, int64_t object_id, uint32_t seq, void *to, size_t *got)
{
    static const struct pg_scan get = {
        {"ii", "SELECT CASE WHEN $2 = p.chunks THEN tail ELSE (SELECT data FROM chunks"
               " WHERE content = (SELECT content FROM loose WHERE object_id = $1) AND seq = $2) END"
               " FROM partials p WHERE object_id = $1 AND $2 <= p.chunks"}};
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({object_id}, {seq}));

    if (pg_find(&c)) {
        const struct slice data = pg_octets(&c.row);

        if (slice_present(data) && data.len <= LIMIT_CHUNK) {
            memcpy(to, data.p, data.len);
            *got = data.len;
        } else {
            c.error = X4_EIO;
        }
    }
    return pg_end(&c);
}

int pg_scan_partials(struct engine *engine, store_partial_fn *each, void *ctx)
{
    static const struct pg_scan scan = {{"ii", "SELECT chunks, state, object_id FROM partials"
                                               " WHERE object_id > $2 ORDER BY object_id LIMIT $1"},
                                        .keys = 1,
                                        .page_max = 256};
    struct pg_cursor c = pg_cursor(engine, &scan, NULL);

    for (bool go_on = true; go_on && pg_next(&c);) {
        const struct store_partial partial = partial_of(&c.row);

        go_on = each(ctx, &partial);
    }
    return pg_end(&c);
}
