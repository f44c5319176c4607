/* SPDX-License-Identifier: Apache-2.0 */
/* A stream has two windows of its content: the one where the last read ended, and the next. */
#include "base/limits.h"
#include "store/bulk.h"
#include "store/front.h"

#include <stdlib.h>

enum { WINDOWS = 2 };

struct window {
    struct store_stream *stream;
    uint64_t offset; /* UINT64_MAX: unused */
    bool busy;       /* then the following are the other thread's */
    uint8_t *octets;
    size_t len; /* 0: that read has failed; the reader's own will say why */
};

struct store_stream {
    struct store *store; /* NULL: to be freed when no window is busy */
    int64_t object_id;
    uint64_t content_len;
    uint64_t position;
    void (*fetched)(void *ctx);
    void *ctx;
    struct window windows[WINDOWS];
};

struct store_stream *store_stream_new(struct store *store, int64_t object_id, uint64_t content_len,
                                      void (*fetched)(void *ctx), void *ctx)
{
    struct store_stream *s;

    if (content_len <= LIMIT_CHUNK || !store_is_shared(store) || !(s = malloc(sizeof(*s))))
        return NULL;
    *s = (struct store_stream){store, object_id, content_len, .fetched = fetched, .ctx = ctx};
    for (int i = 0; i < WINDOWS; i++)
        s->windows[i] = (struct window){s, UINT64_MAX};
    return s;
}

void store_stream_free(struct store_stream **stream)
{
    struct store_stream *s = *stream;

    if (!s)
        return;
    *stream = NULL;
    s->store = NULL;
    for (int i = 0; i < WINDOWS; i++)
        if (s->windows[i].busy)
            return;
    for (int i = 0; i < WINDOWS; i++)
        free(s->windows[i].octets);
    free(s);
}

/* On the other thread. */
static void fill(struct store *store, void *ctx)
{
    struct window *w = ctx;

    if (!w->octets)
        w->octets = malloc(STORE_STREAM_WINDOW);
    if (w->octets)
        (void)store_read_content(store, w->stream->object_id, w->offset, w->octets,
                                 STORE_STREAM_WINDOW, &w->len);
}

static void filled(void *ctx)
{
    struct window *w = ctx;
    struct store_stream *s = w->stream;

    w->busy = false;
    if (s->store)
        s->fetched(s->ctx);
    else
        store_stream_free(&s);
}

static struct window *window_for(struct store_stream *s, uint64_t at)
{
    return &s->windows[at / STORE_STREAM_WINDOW % WINDOWS];
}

static void aim(struct window *w, uint64_t offset)
{
    const struct store_prefetch batch = {.scan = fill, .scan_ctx = w, .done = filled, .ctx = w};

    w->offset = offset;
    w->len = 0;
    w->busy = store_prefetch(w->stream->store, &batch);
}

bool store_stream_enter(struct store_stream *s, size_t len)
{
    bool ready = true;
    uint64_t offset;

    if (!s)
        return true;
    offset = s->position - s->position % STORE_STREAM_WINDOW;
    for (int i = 0; i < WINDOWS && offset < s->content_len; i++, offset += STORE_STREAM_WINDOW) {
        struct window *w = window_for(s, offset);

        if (!w->busy && w->offset != offset)
            aim(w, offset);
        if (w->busy && offset < s->position + len)
            ready = false;
    }
    s->store->sharing.stream = ready ? s : NULL;
    return ready;
}

void store_stream_leave(struct store_stream *s)
{
    if (s)
        s->store->sharing.stream = NULL;
}

bool stream_read(struct store_stream *s, int64_t object_id, struct content_span *span)
{
    size_t got = 0;

    if (object_id != s->object_id)
        return false;
    s->position = span->offset + span->len;
    while (got < span->len && span->offset + got < s->content_len) {
        const uint64_t at = span->offset + got;
        const struct window *w = window_for(s, at);
        struct slice part;

        if (w->busy || at < w->offset || at - w->offset >= w->len)
            return false;
        part = slice_sub(slice_make(w->octets, w->len), (size_t)(at - w->offset), span->len - got);
        memcpy(span->to + got, part.p, part.len);
        got += part.len;
    }
    span->got = got;
    return true;
}
