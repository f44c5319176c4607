/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the contents of messages, and partials (the saved parts of unfinished receptions), and
 * verifies their checksums. Callers ask for a content in small pieces, from front to end, and it
 * never changes. So one round trip fetches a window of several chunks, from which the next pieces
 * are served. A thread reads one content at a time, and so needs only one window. */
#include "base/limits.h"
#include "store/postgresql/read/read.h"
#include "store/record.h"

enum {
    WINDOW_CHUNKS = 4,
    CHUNKS_MAX =
        INT32_MAX / CHECKSUM_OCTETS - 2 * WINDOW_CHUNKS, /* beyond any content; for substr() */
};

void pg_close_window(struct pg_window *window)
{
    PQclear(window->rows);
    *window = (struct pg_window){.rows = NULL};
}

static bool shows(const struct pg_window *w, int64_t object_id, uint64_t at)
{
    return w->object_id == object_id && at >= w->offset && at - w->offset < w->len;
}

enum { SEQ_COLUMN = 2 };

static struct slice chunk_of(const struct pg_window *w, size_t nth)
{
    return pg_octets(&(struct pg_row){w->rows, (int)nth, SEQ_COLUMN + 1});
}

/* Returns the length of the chunks that come before the first damaged one. A missing chunk or one
 * of the wrong length is detected even if there are no checksums. */
static size_t sound_part(struct checksummer *checksummer, const struct pg_window *w,
                         struct slice sums)
{
    size_t len = 0;

    for (int i = 0; i < PQntuples(w->rows) && w->offset + len < w->content_len; i++) {
        const int64_t seq = pg_int(&(struct pg_row){w->rows, i, SEQ_COLUMN});
        const uint64_t at = w->offset + len, left = w->content_len - at;
        const struct slice chunk = chunk_of(w, (size_t)i);

        if ((uint64_t)seq != at / LIMIT_CHUNK ||
            chunk.len != (left < LIMIT_CHUNK ? left : LIMIT_CHUNK) ||
            !checksum_matches(checksummer, chunk, checksum_at(sums, (uint64_t)i)))
            break;
        len += chunk.len;
    }
    return len;
}

/* A caller that reads a little of the front often wants no more, and gets only one chunk. A content
 * that is in the object's row counts as chunk 0. */
static int fetch(struct engine *engine, struct pg_window *w, int64_t object_id, uint64_t at,
                 size_t len)
{
    /* clang-format off */
    static const struct pg_statement get = {"iii",
        "SELECT content_len, sums, COALESCE(seq, 0), COALESCE(data, content)"
        " FROM (SELECT content_len, content, chunked," PG_SUMS("$1", "9 + 8 * $2::INTEGER", "8 * $3::INTEGER")
        "  AS sums FROM objects WHERE id = $1 OFFSET 0) o LEFT JOIN LATERAL (SELECT seq, data FROM chunks c"
        "  WHERE c.content = chunked AND seq >= $2 AND seq < $2 + $3 ORDER BY seq OFFSET 0) k ON TRUE"};
    /* clang-format on */
    const int64_t first = at / LIMIT_CHUNK < CHUNKS_MAX ? (int64_t)(at / LIMIT_CHUNK) : CHUNKS_MAX;
    const int count = first || len > LIMIT_CHUNK ? WINDOW_CHUNKS : 1;
    struct pg_row row = {.row = 0};
    struct slice sums;
    int rc;

    pg_close_window(w);
    rc = pg_read(engine, &get, PG_VALUES({object_id}, {first}, {count}), &w->rows);
    if (rc || PQntuples(w->rows) == 0)
        return rc ? rc : X4_ENOTFOUND;
    row.rows = w->rows;
    w->object_id = object_id;
    w->offset = at - at % LIMIT_CHUNK;
    w->content_len = (uint64_t)pg_int(&row);
    sums = pg_octets(&row);
    w->len = sound_part(pg_of(engine)->reader.checksummer, w, sums);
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

/* A read at offset 0 always asks the server, and so finds out whether the object is still there. */
int pg_read_content(struct engine *engine, int64_t object_id, struct content_span *span)
{
    struct pg_window *w = &pg_of(engine)->reader.window;

    for (;;) {
        const uint64_t at = span->offset + span->got;
        const int rc =
            at > 0 && shows(w, object_id, at) ? X4_OK : fetch(engine, w, object_id, at, span->len);
        size_t len;
        bool done;

        if (rc || at >= w->content_len || span->len == 0)
            return rc;
        if (!shows(w, object_id, at))
            return X4_EDAMAGED;
        len = give(span, chunk_of(w, (at - w->offset) / LIMIT_CHUNK), at % LIMIT_CHUNK);
        done = span->got == span->len || at + len == w->content_len;
        if (!shows(w, object_id, at + len))
            pg_close_window(w);
        if (done)
            return X4_OK;
    }
}

/* ---- partials -------------------------------------------------------------------------------- */

/* Compares the octets with the sum in the next column. */
static bool fits_sum(struct pg_cursor *c, struct slice octets)
{
    return checksum_matches(pg_of(c->engine)->reader.checksummer, octets,
                            checksum_at(pg_octets(&c->row), 0));
}

/* X4_EIO also if the pieces of the frame do not follow each other. */
int pg_get_partial(struct engine *engine, int64_t object_id, struct arena *arena,
                   struct store_partial *out)
{
    /* clang-format off */
    static const struct pg_scan get = {{"i",
        "SELECT chunks, state, object_id, tail, f.*," PG_TAIL_SUM("p") " FROM partials p,"
        " (SELECT COALESCE(string_agg(octets, '' ORDER BY start), ''), MAX(start + length(octets))"
        " FROM frames WHERE object_id = $1) f WHERE object_id = $1"}};
    /* clang-format on */
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({object_id}));

    if (pg_find(&c)) {
        *out = (struct store_partial){.object_id = 0};
        pg_record(&c.row, &record_partial, out);
        out->tail = pg_octets(&c.row);
        out->frame = pg_octets(&c.row);
        c.error = pg_int(&c.row) == (int64_t)out->frame.len
                      ? record_copy(&record_partial, arena, out, out)
                      : X4_EIO;
        if (!c.error && !fits_sum(&c, out->tail))
            c.error = X4_EDAMAGED;
    }
    return pg_end(&c);
}

int pg_read_partial(struct engine *engine, int64_t object_id, uint32_t seq, void *to, size_t *got)
{
    /* clang-format off */
    static const struct pg_scan get = {{"ii",
        "SELECT CASE WHEN $2 = p.chunks THEN tail ELSE data END,"
        " CASE WHEN $2 = p.chunks THEN" PG_TAIL_SUM("p") " ELSE sum END"
        " FROM partials p LEFT JOIN (SELECT data," PG_CHUNK_SUM("k") " AS sum FROM chunks k"
        " WHERE content = (SELECT content FROM loose WHERE object_id = $1) AND seq = $2"
        " OFFSET 0) c ON TRUE WHERE object_id = $1 AND $2 <= p.chunks"}};
    /* clang-format on */
    struct pg_cursor c = pg_cursor(engine, &get, PG_VALUES({object_id}, {seq}));

    if (pg_find(&c)) {
        const struct slice data = pg_octets(&c.row);

        if (slice_present(data) && data.len <= LIMIT_CHUNK && fits_sum(&c, data)) {
            memcpy(to, data.p, data.len);
            *got = data.len;
        } else {
            c.error = X4_EDAMAGED;
        }
    }
    return pg_end(&c);
}
