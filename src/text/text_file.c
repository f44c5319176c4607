/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a text file that a user has saved, whether as UTF-8 with a byte order mark or as the UTF-16
 * that programs on Windows write. */
#include "text/text_file.h"

#include "text/decoder.h"

enum { SAMPLE = 64 };

/* Every second octet of the beginning is 0, as in UTF-16 of Latin text. */
static bool has_zeros_at(struct slice in, size_t first)
{
    size_t len = in.len < SAMPLE ? in.len : SAMPLE;

    if (in.len < 4 || in.len % 2)
        return false;
    for (size_t i = 0; i < len; i++) {
        if ((in.p[i] == 0) != (i % 2 == first))
            return false;
    }
    return true;
}

struct slice text_file_to_utf8(struct slice in, struct buf *room)
{
    const struct slice front = slice_sub(in, 0, 2);

    if (slice_starts_with(in, SLICE_LIT("\xef\xbb\xbf")))
        return slice_from(in, 3);
    if (!slice_eq(front, SLICE_LIT("\xff\xfe")) && !slice_eq(front, SLICE_LIT("\xfe\xff")) &&
        !has_zeros_at(in, 0) && !has_zeros_at(in, 1))
        return in;
    (void)text_decoder_run(text_decoder_for_label("utf-16", NULL), in, room);
    return room->error ? in : buf_view(room);
}
