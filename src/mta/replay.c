/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/replay.h"

#include "base/error.h"
#include "store/shared.h"

#include <stdlib.h>

struct mta_replay *mta_replay_new(struct store *store, int64_t id, const struct buf *frame)
{
    struct mta_replay *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    p1_in_init(&r->split, NULL, NULL);
    r->store = store;
    r->id = id;
    r->frame = frame;
    return r;
}

void mta_replay_free(struct mta_replay **replay)
{
    if (*replay)
        p1_in_free(&(*replay)->split);
    free(*replay);
    *replay = NULL;
}

static int read_chunk(struct mta_replay *r, uint32_t seq)
{
    int error = store_read_partial(r->store, r->id, seq, r->chunk, &r->got);

    if (error == X4_ENOTFOUND && r->next_id)
        error = store_read_partial(r->store, r->next_id, seq, r->chunk, &r->got);
    if (error == X4_ENOTFOUND && store_is_shared(r->store))
        return X4_ESTALE;
    return !error || error == X4_ENOMEM || error == X4_EAGAIN ? error : X4_EIO;
}

static int read_content(struct mta_replay *r, struct slice *out)
{
    const uint32_t seq = (uint32_t)(r->split.content_len / LIMIT_CHUNK);
    int error = X4_OK;

    if (seq != r->seq || !r->got)
        error = read_chunk(r, seq);
    r->seq = seq;
    *out = slice_from(slice_make(r->chunk, r->got), r->split.content_len % LIMIT_CHUNK);
    return error;
}

/* The splitter does not look at content, so any octets will do to skip it. */
static int step(struct mta_replay *r, uint64_t most, bool skip, struct slice *out, bool *is_content)
{
    const size_t len =
        p1_in_run(&r->split, most < LIMIT_CHUNK ? (size_t)most : LIMIT_CHUNK, is_content);
    int error = X4_OK;

    if (!*is_content)
        *out = slice_from(buf_view(r->frame), (size_t)(r->split.position - r->split.content_len));
    else if (skip)
        *out = slice_make(r->chunk, len);
    else
        error = read_content(r, out);
    *out = slice_sub(*out, 0, len);
    if (error || !out->len)
        return error ? error : X4_EIO;
    p1_in_put(&r->split, *out);
    return !r->split.error || r->split.error == X4_ENOMEM ? r->split.error : X4_EIO;
}

int mta_replay_next(struct mta_replay *replay, uint64_t most, struct slice *out, bool *is_content)
{
    return step(replay, most, false, out, is_content);
}

int mta_replay_skip(struct mta_replay *replay, uint64_t offset)
{
    struct slice skipped;
    bool is_content;
    int error = X4_OK;

    while (!error && replay->split.position < offset)
        error = step(replay, offset - replay->split.position, true, &skipped, &is_content);
    return error;
}
