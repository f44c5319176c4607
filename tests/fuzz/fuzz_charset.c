/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_text */
/* words: src/text/encodings.c */
/* A label, a line feed, and any octets. Under that label, and in the set of X.400 that its length
 * chooses, they give UTF-8 of a bounded length, the same in blocks as at once. Its spelling in that
 * set can be read without loss. */
#include "text/decoder.h"
#include "text/spelling.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void decode_in_blocks(struct text_decoder *d, struct slice in, struct buf *out)
{
    buf_reset(out);
    do {
        const struct slice block = slice_sub(in, 0, 1 + in.len % 13);

        in = slice_from(in, block.len);
        text_decoder_feed(d, block, in.len > 0, out);
    } while (in.len);
}

static void spell(struct slice text, enum charset set)
{
    struct speller speller = {.set = set, .in_iso_2022 = true};
    struct text_decoder d = text_decoder_for_set(set, NULL);
    struct buf octets, again;

    buf_init(&octets, SPELLING_GROWTH * text.len + 1);
    buf_init(&again, 3 * octets.max);
    speller_feed(&speller, slice_sub(text, 0, text.len / 2), true, &octets);
    speller_feed(&speller, slice_from(text, text.len / 2), false, &octets);
    text_decoder_take_literally(&d);
    if (octets.error ||
        (text_decoder_run(d, buf_view(&octets), &again).lost && set != CHARSET_UTF8))
        abort();
    buf_free(&octets);
    buf_free(&again);
}

static void decode(struct text_decoder d, struct slice in, enum charset set)
{
    struct text_report report;
    struct buf whole, blocks;
    int repeated = 0;

    buf_init(&whole, 3 * in.len + 1);
    buf_init(&blocks, whole.max);
    report = text_decoder_run(d, in, &whole);
    do
        decode_in_blocks(&d, in, &blocks);
    while (text_decoder_reconsider(&d) && ++repeated <= 3);
    if (repeated > 3 || whole.error || !utf8_valid(buf_view(&whole)) ||
        !slice_eq(buf_view(&whole), buf_view(&blocks)) || report.lost != d.report.lost ||
        strcmp(report.charset, d.report.charset) != 0)
        abort();
    spell(buf_view(&whole), set);
    buf_free(&whole);
    buf_free(&blocks);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char label[64] = "";
    size_t len = 0;
    struct slice in;
    enum charset set;

    for (; len < size && len + 1 < sizeof(label) && data[len] != '\n'; len++)
        label[len] = (char)data[len];
    in = slice_from(slice_make(size ? data : (const uint8_t *)"", size), len + 1);
    set = (enum charset)(len % CHARSET_COUNT);
    decode(text_decoder_for_label(label, NULL), in, set);
    decode(text_decoder_for_set(set, NULL), in, set);
    decode(text_decoder_for_set(CHARSET_IA5, label), in, set);
    return 0;
}
