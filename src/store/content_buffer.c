/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the chunks of a received content in memory for as long as a transaction or the MTA refers
 * to them (content_buffer.h). The content can be read from there at any offset, without the
 * store. */
#include "store/content_buffer.h"

#include "base/limits.h"

#include <assert.h>
#include <stdlib.h>

struct content_buffer {
    unsigned users;
    size_t *total;
    size_t len;
    uint32_t count;
    struct buf chunks[CONTENT_BUFFER_CHUNKS];
};

struct content_buffer *content_buffer_new(size_t *total)
{
    struct content_buffer *c = calloc(1, sizeof(*c));

    if (c) {
        c->users = 1;
        c->total = total;
    }
    return c;
}

struct content_buffer *content_buffer_ref(struct content_buffer *c)
{
    assert(c->users > 0);
    c->users++;
    return c;
}

void content_buffer_unref(struct content_buffer **content)
{
    struct content_buffer *c = *content;

    *content = NULL;
    if (!c || --c->users > 0)
        return;
    assert(*c->total >= c->len);
    *c->total -= c->len;
    for (uint32_t i = 0; i < c->count; i++)
        buf_free(&c->chunks[i]);
    free(c);
}

bool content_buffer_add(struct content_buffer *c, uint32_t seq, struct buf *data)
{
    if (seq != c->count || seq == CONTENT_BUFFER_CHUNKS || c->len != (size_t)seq * LIMIT_CHUNK ||
        data->len == 0 || data->len > LIMIT_CHUNK)
        return false;
    c->chunks[c->count++] = *data;
    c->len += data->len;
    *c->total += data->len;
    buf_init(data, data->max);
    return true;
}

struct slice content_buffer_chunk(const struct content_buffer *c, uint32_t seq)
{
    assert(seq < c->count);
    return buf_view(&c->chunks[seq]);
}

uint64_t content_buffer_len(const struct content_buffer *c)
{
    return c->len;
}

size_t content_buffer_read(const struct content_buffer *c, uint64_t offset, void *to, size_t len)
{
    size_t got = 0;

    while (got < len && offset + got < c->len) {
        const size_t at = (size_t)offset + got;
        const struct slice part =
            slice_sub(buf_view(&c->chunks[at / LIMIT_CHUNK]), at % LIMIT_CHUNK, len - got);

        memcpy((uint8_t *)to + got, part.p, part.len);
        got += part.len;
    }
    return got;
}
