/* SPDX-License-Identifier: Apache-2.0 */
/* Decompresses a gzip file (RFC 1952) with zlib, up to a size limit. */
#define ZLIB_CONST
#include "aviation/swim/message.h"

#include <limits.h>
#include <zlib.h>

enum {
    GZIP_ONLY = 16 + MAX_WBITS, /* the value with which inflateInit2() requires a gzip header */
    OUTPUT_PIECE = 16 * 1024,
};

static int inflate_all(z_stream *stream, struct buf *out)
{
    for (;;) {
        uint8_t piece[OUTPUT_PIECE];
        int status;

        stream->next_out = piece;
        stream->avail_out = sizeof(piece);
        status = inflate(stream, Z_NO_FLUSH);
        buf_append(out, piece, sizeof(piece) - stream->avail_out);
        if (out->error)
            return out->error;
        if (status == Z_STREAM_END && stream->avail_in == 0)
            return X4_OK;
        /* A file may consist of several members, whose contents are concatenated. */
        if (status == Z_STREAM_END)
            status = inflateReset(stream);
        if (status != Z_OK)
            return status == Z_MEM_ERROR ? X4_ENOMEM : X4_ESYNTAX;
    }
}

int swim_gunzip(struct slice compressed, size_t max, struct arena *arena, struct slice *out)
{
    z_stream stream = {.next_in = compressed.p, .avail_in = (uInt)compressed.len};
    struct buf plain;
    int error;

    *out = SLICE_NONE;
    if (compressed.len > UINT_MAX)
        return X4_ELIMIT;
    if (inflateInit2(&stream, GZIP_ONLY) != Z_OK)
        return X4_ENOMEM;
    buf_init(&plain, max);
    error = inflate_all(&stream, &plain);
    inflateEnd(&stream);
    if (!error)
        *out = arena_adopt(arena, &plain);
    /* A copy needs less room. If it fails too, the arena records whether its limit was the cause.
     */
    if (!error && !slice_present(*out))
        *out = arena_dup(arena, buf_view(&plain));
    buf_free(&plain);
    if (!error && !slice_present(*out))
        return X4_ENOMEM;
    return error;
}
