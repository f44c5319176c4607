/* SPDX-License-Identifier: Apache-2.0 */
#include "store/content_buffer.h"

#include "base/limits.h"

#include <stdlib.h>

struct store_content {
    unsigned users;
    size_t *total;
    size_t len;
    uint32_t count;
    struct buf chunks[STORE_CONTENT_CHUNKS];
};

struct store_content *store_content_new(size_t *total)
{
    struct store_content *c = calloc(1, sizeof(*c));

    if (c) {
        c->users = 1;
        c->total = total;
    }
    return c;
}

struct store_content *store_content_use(struct store_content *c)
{
    c->users++;
    return c;
}

void store_content_release(struct store_content **content)
{
    struct store_content *c = *content;

    *content = NULL;
    if (!c || --c->users > 0)
        return;
    *c->total -= c->len;
    for (uint32_t i = 0; i < c->count; i++)
        buf_free(&c->chunks[i]);
    free(c);
}

bool store_content_add(struct store_content *c, uint32_t seq, struct buf *data)
{
    if (seq != c->count || seq == STORE_CONTENT_CHUNKS || c->len != (size_t)seq * LIMIT_CHUNK ||
        data->len == 0 || data->len > LIMIT_CHUNK)
        return false;
    c->chunks[c->count++] = *data;
    c->len += data->len;
    *c->total += data->len;
    buf_init(data, data->max);
    return true;
}

struct slice store_content_chunk(const struct store_content *c, uint32_t seq)
{
    return buf_view(&c->chunks[seq]);
}

uint64_t store_content_len(const struct store_content *c)
{
    return c->len;
}

size_t store_content_read(const struct store_content *c, uint64_t offset, void *to, size_t len)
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
