/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a source (source.h) whose octets a filter computes from another one, a block at a time, for
 * example to decode a text into UTF-8, for which the filter is here. A filter may also merely
 * examine its input. Only the filter's state at the start of each block is kept, so the result can
 * be read anywhere and needs almost no memory. Each read computes the blocks that it touches again,
 * so callers should read 64 KB at once. */
#pragma once

#include "ipm/source/pieces.h"
#include "text/decoder.h"

enum { IPM_BLOCK = 16 * 1024, IPM_FILTER_GROWTH = 8, IPM_FILTER_STATE_MAX = 256 };

struct ipm_filter {
    /* Filters in, appends at most IPM_FILTER_GROWTH blocks to out, and returns the number of octets
     * consumed. If more follows, in is a whole block, whose end may be left for the next call.
     * Consuming nothing fails with X4_EINVAL. */
    size_t (*run)(void *state, struct slice in, bool more, struct buf *out);
    void *state;
    size_t state_size; /* the state is copied by memcpy(); may be 0 if no output is kept */
};

/* Passes all of in through the filter, which is left in its last state. *out is valid as long as
 * the arena and the data behind in. out may be the same as in. */
int ipm_filter_source(const struct ipm_filter *filter, const struct ipm_source *in,
                      struct arena *arena, struct ipm_source *out);
/* Runs the filter over all of in and discards its output. This is for filters that only examine the
 * input. */
int ipm_filter_scan(const struct ipm_filter *filter, const struct ipm_source *in);
/* Filters the one block at *at, and moves *at on. The result is appended to out unless that is
 * NULL. */
int ipm_filter_step(const struct ipm_filter *filter, const struct ipm_source *in, uint64_t *at,
                    struct ipm_pieces *out);

struct ipm_decoding {
    struct text_decoder decoder;
    uint64_t made; /* octets */
};
/* Returns the filter that decodes a text into UTF-8 and drops its NULs. */
struct ipm_filter ipm_decoding_filter(struct ipm_decoding *state);
/* Decodes a whole text, in as many passes as the decoder asks for. The decoder must be a new one,
 * and has its report afterwards. */
int ipm_filter_decode(struct text_decoder *decoder, const struct ipm_source *in,
                      struct arena *arena, struct ipm_source *out);
