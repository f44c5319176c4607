/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a long content ahead on a reading thread, so that the event loop does not wait for it
 * (stream.h). A stream has up to two windows (buffered ranges of the content): the one that is
 * being read, and the next. Large windows save round trips, but a thousand transfers cannot all
 * have them, so they shrink when memory is short. */
#include "store/stream.h"

#include "base/limits.h"
#include "store/state.h"

#include <assert.h>
#include <stdlib.h>

enum {
    WINDOWS = 2,
    LARGE_WINDOW = 4 * LIMIT_CHUNK,
    /* When all streams together have so much, a window is one chunk, and is fetched on demand. */
    AMPLE_OCTETS = 16 * 1024 * 1024,
};

struct window {
    struct store_fetch fetch;
    struct store_stream *stream;
    uint64_t offset;
    size_t len; /* 0: unused */
    bool busy;  /* being fetched: the reading thread owns `octets` */
    struct buf octets;
    int error;
};

struct store_stream {
    struct list link;    /* of store.streams */
    struct store *store; /* NULL: it is closed */
    struct store_stream_source source;
    int64_t object_id;
    void (*fetched)(void *ctx); /* NULL: to be freed when no window is busy */
    void *ctx;
    struct window windows[WINDOWS];
};

struct store_stream *store_stream_of(struct store *store, const struct store_stream_source *source,
                                     void (*fetched)(void *ctx), void *ctx)
{
    struct store_stream *s = malloc(sizeof(*s));

    if (!s)
        return NULL;
    *s = (struct store_stream){.store = store, .source = *source, .fetched = fetched, .ctx = ctx};
    list_push_back(&store->streams, &s->link);
    for (int i = 0; i < WINDOWS; i++)
        s->windows[i].stream = s;
    return s;
}

static int read_content(struct store *reader, void *ctx, uint64_t offset, struct buf *to)
{
    const struct store_stream *s = ctx;
    const size_t len = to->max;
    uint8_t *octets = buf_grow(to, len);

    return octets ? store_read_content(reader, s->object_id, offset, octets, len, &to->len)
                  : X4_ENOMEM;
}

struct store_stream *store_stream_new(struct store *store, int64_t object_id, uint64_t content_len,
                                      void (*fetched)(void *ctx), void *ctx)
{
    const struct store_stream_source source = {.len = content_len, .read = read_content};
    struct store_stream *s = store_stream_of(store, &source, fetched, ctx);

    if (s) {
        s->source.ctx = s;
        s->object_id = object_id;
    }
    return s;
}

static void close_window(struct window *w)
{
    assert(!w->busy);
    if (w->stream->store)
        w->stream->store->stream_octets -= w->len;
    buf_free(&w->octets);
    w->len = 0;
    w->error = X4_OK;
}

void store_stream_free(struct store_stream **stream)
{
    struct store_stream *s = *stream;

    if (!s)
        return;
    *stream = NULL;
    s->fetched = NULL;
    for (int i = 0; i < WINDOWS; i++) {
        if (s->windows[i].busy)
            return;
    }
    for (int i = 0; i < WINDOWS; i++)
        close_window(&s->windows[i]);
    list_remove(&s->link);
    if (s->source.release)
        s->source.release(s->source.ctx);
    free(s);
}

void streams_close(struct store *store)
{
    LIST_FOR_SAFE(struct store_stream, s, &store->streams, link) {
        list_remove(&s->link);
        s->store = NULL;
    }
}

/* ---- windows --------------------------------------------------------------------------------- */

static int fill(struct store *reader, void *ctx)
{
    struct window *w = ctx;
    const struct store_stream_source *source = &w->stream->source;
    const int error = source->read(reader, source->ctx, w->offset, &w->octets);

    return error || w->octets.len == w->len ? error : X4_EDAMAGED;
}

static void filled(void *ctx, int result)
{
    struct window *w = ctx;
    struct store_stream *s = w->stream;

    assert(w->busy);
    w->busy = false;
    w->error = result == X4_EAGAIN ? X4_ETIMEOUT : result;
    if (s->fetched)
        s->fetched(s->ctx);
    else
        store_stream_free(&s);
}

static struct window *window_with(struct store_stream *s, uint64_t at)
{
    for (struct window *w = s->windows; w < s->windows + WINDOWS; w++) {
        if (at >= w->offset && at - w->offset < w->len)
            return w;
    }
    return NULL;
}

static bool has_ample_memory(const struct store_stream *s)
{
    return s->store->stream_octets < AMPLE_OCTETS;
}

/* Returns the window with that octet, and fetches it unless it is there. A new window replaces any
 * but the one to keep. NULL: none is free yet. */
static struct window *open_window(struct store_stream *s, uint64_t at, const struct window *keep)
{
    struct window *w = window_with(s, at);
    size_t most;

    assert(at < s->source.len);
    if (w)
        return w;
    for (w = s->windows; w < s->windows + WINDOWS && (w == keep || w->busy); w++)
        ;
    if (w == s->windows + WINDOWS)
        return NULL;
    close_window(w);
    most = has_ample_memory(s) ? LARGE_WINDOW : LIMIT_CHUNK;
    w->offset = at - at % LIMIT_CHUNK;
    w->len = s->source.len - w->offset < most ? (size_t)(s->source.len - w->offset) : most;
    w->busy = true;
    buf_init(&w->octets, w->len);
    /* The memory is allocated on this thread, because heap_trim() cannot give back the end of
     * another thread's heap. If the allocation fails, so does the read. */
    (void)buf_reserve(&w->octets, w->len);
    s->store->stream_octets += w->len;
    w->fetch = (struct store_fetch){STORE_FETCH_CONTENT, fill, filled, w};
    store_fetch(s->store, &w->fetch);
    return w;
}

/* X4_OK: the window has its octets. One whose fetch has failed is closed, so that the next read
 * fetches it again. */
static int state_of(struct window *w)
{
    const int error = !w || w->busy ? X4_EAGAIN : w->error;

    if (error && error != X4_EAGAIN)
        close_window(w);
    return error;
}

static size_t copy_from(const struct window *w, uint64_t at, uint8_t *to, size_t len)
{
    const struct slice part = slice_sub(buf_view(&w->octets), (size_t)(at - w->offset), len);

    assert(!w->busy && !w->error && at - w->offset < w->len);
    memcpy(to, part.p, part.len);
    return part.len;
}

int store_stream_read(struct store_stream *s, uint64_t offset, void *to, size_t len, size_t *got)
{
    const size_t least = len < LIMIT_CHUNK ? len : LIMIT_CHUNK;
    struct window *first, *second = NULL;
    bool needs_second;
    uint64_t end;
    int error;

    *got = 0;
    if (offset >= s->source.len || len == 0)
        return X4_OK;
    if (!s->store)
        return X4_ESTATE;
    first = open_window(s, offset, NULL);
    if (!first)
        return X4_EAGAIN;
    end = first->offset + first->len;
    needs_second = end < s->source.len && end - offset < least;
    if (needs_second || (end < s->source.len && has_ample_memory(s)))
        second = open_window(s, end, first);
    for (struct window *w = s->windows; w < s->windows + WINDOWS; w++) {
        if (!w->busy && w->offset < first->offset)
            close_window(w);
    }
    error = state_of(first);
    if (!error && needs_second)
        error = state_of(second);
    if (error)
        return error;
    *got = copy_from(first, offset, to, len);
    if (*got < len && second && !second->busy && !second->error)
        *got += copy_from(second, end, (uint8_t *)to + *got, len - *got);
    return X4_OK;
}
