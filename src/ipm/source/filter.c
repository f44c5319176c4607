/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a source whose octets are computed from another one, such as a text in another character
 * set. The filter runs over the input once, and its state before each block is saved. A later read
 * runs it again on the blocks that it needs, so the output never has to be stored. */
#include "ipm/source/filter.h"

#include "base/error.h"

#include <assert.h>

struct block {
    struct ipm_source in;
    uint64_t at;
    struct ipm_filter filter; /* with its state as it was before this block */
};

/* Filters the block at *at into *out, which this initialises and the caller frees. */
static int run(const struct ipm_filter *filter, const struct ipm_source *in, uint64_t *at,
               struct buf *out)
{
    uint8_t octets[IPM_BLOCK];
    const bool more = in->len - *at > sizeof(octets);
    const size_t len = more ? sizeof(octets) : (size_t)(in->len - *at);
    const int error = ipm_source_read(in, *at, octets, len);
    size_t taken;

    buf_init(out, (size_t)IPM_BLOCK * IPM_FILTER_GROWTH);
    if (error)
        return error;
    taken = filter->run(filter->state, slice_make(octets, len), more, out);
    *at += taken;
    return taken ? out->error : X4_EINVAL;
}

static int read_block(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct block b = *(const struct block *)ctx;
    alignas(max_align_t) uint8_t state[IPM_FILTER_STATE_MAX];
    struct buf octets;
    struct slice part;
    int error;

    b.filter.state = memcpy(state, b.filter.state, b.filter.state_size);
    error = run(&b.filter, &b.in, &b.at, &octets);
    part = slice_sub(buf_view(&octets), (size_t)offset, len);
    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    buf_free(&octets);
    return error;
}

static struct block *new_block(const struct ipm_filter *filter, const struct ipm_source *in,
                               uint64_t at, struct arena *arena)
{
    struct block *b = arena_alloc(arena, sizeof(*b) + filter->state_size);

    assert(filter->state_size <= IPM_FILTER_STATE_MAX);
    if (!b)
        return NULL;
    *b = (struct block){*in, at, *filter};
    b->filter.state = b + 1;
    if (filter->state_size)
        memcpy(b->filter.state, filter->state, filter->state_size);
    return b;
}

int ipm_filter_step(const struct ipm_filter *filter, const struct ipm_source *in, uint64_t *at,
                    struct ipm_pieces *out)
{
    struct block *b = out ? new_block(filter, in, *at, out->arena) : NULL;
    struct buf octets;
    int error;

    if (out && !b)
        return arena_error(out->arena);
    error = run(filter, in, at, &octets);
    if (b)
        ipm_pieces_other(out, &(struct ipm_source){read_block, b, octets.len});
    buf_free(&octets);
    return error;
}

static int all_steps(const struct ipm_filter *filter, const struct ipm_source *in,
                     struct ipm_pieces *out)
{
    int error = X4_OK;

    for (uint64_t at = 0; at < in->len && !error;)
        error = ipm_filter_step(filter, in, &at, out);
    return error;
}

int ipm_filter_scan(const struct ipm_filter *filter, const struct ipm_source *in)
{
    return all_steps(filter, in, NULL);
}

int ipm_filter_source(const struct ipm_filter *filter, const struct ipm_source *in,
                      struct arena *arena, struct ipm_source *out)
{
    struct ipm_pieces blocks;
    int error;

    ipm_pieces_init(&blocks, in, arena);
    error = all_steps(filter, in, &blocks);
    return error ? error : ipm_pieces_source(&blocks, out);
}

/* ---- decoding -------------------------------------------------------------------------------- */

static size_t decode_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct ipm_decoding *f = state;

    text_decoder_feed(&f->decoder, in, more, out);
    if (out->len && memchr(out->p, 0, out->len)) {
        size_t kept = 0;

        for (size_t i = 0; i < out->len; i++) {
            if (out->p[i])
                out->p[kept++] = out->p[i];
        }
        out->len = kept;
    }
    f->made += out->len;
    return in.len;
}

struct ipm_filter ipm_decoding_filter(struct ipm_decoding *state)
{
    static_assert(sizeof(*state) <= IPM_FILTER_STATE_MAX, "a block keeps the decoder's state");

    return (struct ipm_filter){decode_block, state, sizeof(*state)};
}

int ipm_filter_decode(struct text_decoder *decoder, const struct ipm_source *in,
                      struct arena *arena, struct ipm_source *out)
{
    struct ipm_decoding f = {.decoder = *decoder};
    const struct ipm_filter filter = ipm_decoding_filter(&f);
    int error;

    do {
        f.made = 0;
        error = ipm_filter_scan(&filter, in);
    } while (!error && text_decoder_reconsider(&f.decoder));
    *decoder = f.decoder;
    if (error)
        return error;
    if (text_decoder_only_omits(decoder) && f.made == in->len) {
        *out = *in;
        return X4_OK;
    }
    text_decoder_rewind(&f.decoder);
    return ipm_filter_source(&filter, in, arena, out);
}
