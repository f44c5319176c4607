/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a saved reception back from the store on a reading thread, to compare it with the octets
 * that a peer repeats, or to make its digest (partial_replay.h). */
#include "mta/accept/partial_replay.h"

#include "ipm/open/excerpt.h"
#include "mta/core/state.h"
#include "store/fetch.h"

#include <stdlib.h>

/* One fetch digests only this many chunks, so that other contents get their turn on the reading
 * thread. */
enum { PORTION = 8 };

struct mta_replay {
    struct store *store;
    bool may_move;
    struct store_fetch fetch;
    mta_done_fn *done;
    void *ctx;
    int64_t id;
    int64_t next_id; /* or 0 */
    struct buf frame;
    struct buf expected;
    struct mta_digest *digest; /* NULL: it compares */
    uint64_t end;
    /* What the reading thread changes: */
    struct store *reader;
    struct p1_in split; /* has taken all that was read or skipped */
    uint32_t seq;       /* number of the chunk in the buffer below */
    size_t got;         /* octets in that chunk */
    uint8_t chunk[LIMIT_CHUNK];
    uint8_t excerpt[IPM_EXCERPT_MAX];
    size_t excerpt_len;
};

/* ---- reading --------------------------------------------------------------------------------- */

static int read_chunk(struct mta_replay *r, uint32_t seq)
{
    int error = store_read_partial(r->reader, r->id, seq, r->chunk, &r->got);

    if (error == X4_ENOTFOUND && r->next_id)
        error = store_read_partial(r->reader, r->next_id, seq, r->chunk, &r->got);
    if (!error && seq == 0)
        r->excerpt_len = ipm_excerpt(slice_make(r->chunk, r->got), r->excerpt);
    if (error == X4_ENOTFOUND && r->may_move)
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
        *out = slice_from(buf_view(&r->frame), (size_t)(r->split.position - r->split.content_len));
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

int mta_replay_skip(struct mta_replay *replay, uint64_t offset)
{
    struct slice skipped;
    bool is_content;
    int error = X4_OK;

    while (!error && replay->split.position < offset)
        error = step(replay, offset - replay->split.position, true, &skipped, &is_content);
    return error;
}

static int compare(struct mta_replay *r)
{
    struct slice theirs = buf_view(&r->expected), ours;
    bool is_content;

    for (; theirs.len; theirs = slice_from(theirs, ours.len)) {
        const int error = step(r, theirs.len, false, &ours, &is_content);

        if (error)
            return error;
        if (!slice_eq(ours, slice_sub(theirs, 0, ours.len)))
            return X4_EINVAL;
    }
    return X4_OK;
}

static int digest_portion(struct mta_replay *r)
{
    const uint64_t most = r->split.position + (uint64_t)PORTION * LIMIT_CHUNK;
    const uint64_t end = most < r->end ? most : r->end;

    while (r->split.position < end) {
        struct slice octets;
        bool is_content;
        const int error = step(r, end - r->split.position, false, &octets, &is_content);

        if (error)
            return error;
        mta_digest_put(r->digest, octets);
        if (is_content)
            mta_digest_put_content(r->digest, octets);
    }
    return X4_OK;
}

static int read_on(struct store *reader, void *ctx)
{
    struct mta_replay *r = ctx;

    r->reader = reader;
    return r->digest ? digest_portion(r) : compare(r);
}

/* ---- on the event loop ----------------------------------------------------------------------- */

static void fetched(void *ctx, int result)
{
    struct mta_replay *r = ctx;

    buf_free(&r->expected);
    if (!result && r->digest && r->split.position < r->end)
        store_fetch(r->store, &r->fetch);
    else
        r->done(r->ctx, result == X4_ESTATE ? X4_EAGAIN : result);
}

void mta_replay_compare(struct mta_replay *replay, struct buf *octets)
{
    replay->expected = *octets;
    buf_init(octets, replay->expected.max);
    store_fetch(replay->store, &replay->fetch);
}

void mta_replay_digest(struct mta_replay *replay, struct mta_digest *digest, uint64_t end)
{
    replay->digest = digest;
    replay->end = end;
    store_fetch(replay->store, &replay->fetch);
}

struct slice mta_replay_excerpt(const struct mta_replay *replay)
{
    return slice_make(replay->excerpt, replay->excerpt_len);
}

void mta_replay_follow(struct mta_replay *replay, int64_t next_id)
{
    replay->next_id = next_id;
}

struct p1_in mta_replay_rewind(struct mta_replay *replay)
{
    const struct p1_in split = replay->split;

    p1_in_init(&replay->split, NULL, NULL);
    return split;
}

/* The splitter keeps up to another copy of the frame. */
size_t mta_replay_memory(const struct mta_replay *replay)
{
    return sizeof(*replay) + 2 * replay->frame.cap + replay->expected.cap;
}

struct mta_replay *mta_replay_new(struct mta *mta, int64_t id, struct slice frame,
                                  mta_done_fn *done, void *ctx)
{
    struct mta_replay *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    r->store = mta_store(mta);
    r->may_move = mta_node_ops(mta)->shares_partials;
    r->fetch = (struct store_fetch){
        .lane = STORE_FETCH_CONTENT, .read = read_on, .done = fetched, .ctx = r};
    r->done = done;
    r->ctx = ctx;
    r->id = id;
    p1_in_init(&r->split, NULL, NULL);
    buf_init(&r->frame, frame.len + 1);
    buf_slice(&r->frame, frame);
    if (r->frame.error)
        mta_replay_free(&r);
    return r;
}

void mta_replay_free(struct mta_replay **replay)
{
    if (*replay) {
        p1_in_free(&(*replay)->split);
        buf_free(&(*replay)->frame);
    }
    free(*replay);
    *replay = NULL;
}
