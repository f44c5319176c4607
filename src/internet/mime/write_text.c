/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares a text for the body of an Internet mail: it turns all line ends into CR LF, and surveys
 * the lines to choose the character set and the transfer encoding. It also writes the header fields
 * that declare both, and whole text parts. */
#include "internet/mime/write.h"

/* Counts the special octets up to the next line ending or NUL, and returns the length of that run.
 */
static size_t scan_run(struct mime_lines *lines, struct slice in)
{
    for (size_t i = 0; i < in.len; i++) {
        const uint8_t c = in.p[i];

        if (c >= ' ' && c < 0x7f)
            continue;
        if (!c || c == '\r' || c == '\n')
            return i;
        lines->beyond_ascii += c > 0x7f;
        lines->controls += c <= 0x7f && c != '\t';
    }
    return in.len;
}

static void extend_line(struct mime_lines *lines, struct slice run)
{
    const struct slice unmatched = slice_from(lines->delimiter, lines->matched);
    const size_t overlap = run.len < unmatched.len ? run.len : unmatched.len;

    if (lines->matched == lines->column && overlap && memcmp(run.p, unmatched.p, overlap) == 0) {
        lines->matched += overlap;
        lines->has_delimiter |= overlap == unmatched.len;
    }
    lines->column += run.len;
    lines->too_long |= lines->column > MIME_LINE_MAX;
    lines->len += run.len;
    lines->after_cr &= run.len == 0;
}

static void end_line(struct mime_lines *lines, uint8_t c, struct buf *out)
{
    if (c == '\r' || !lines->after_cr) {
        lines->column = lines->matched = 0;
        lines->len += 2;
        if (out)
            buf_text(out, "\r\n");
    }
    lines->after_cr = c == '\r';
}

void mime_lines_add(struct mime_lines *lines, struct slice in, struct buf *out)
{
    if (!slice_present(lines->delimiter))
        lines->delimiter = SLICE_LIT("--" MIME_BOUNDARY_PREFIX);
    while (in.len) {
        const size_t run = scan_run(lines, in);

        extend_line(lines, slice_sub(in, 0, run));
        if (out)
            buf_append(out, in.p, run);
        if (run < in.len && in.p[run])
            end_line(lines, in.p[run], out);
        in = slice_from(in, run + 1);
    }
}

enum transfer_encoding mime_lines_encoding(const struct mime_lines *lines, bool last)
{
    const uint64_t quoted = lines->beyond_ascii + lines->controls;

    if (!quoted && !lines->too_long && !lines->has_delimiter && !(last && lines->column))
        return TRANSFER_7BIT;
    /* Quoted-printable adds two octets for each one that it quotes; base64 adds a third of the
     * whole length. */
    return 2 * quoted > lines->len / 3 ? TRANSFER_BASE64 : TRANSFER_QUOTED_PRINTABLE;
}

void mime_end_header(struct buf *out, enum transfer_encoding encoding)
{
    if (encoding != TRANSFER_7BIT)
        buf_printf(out, "Content-Transfer-Encoding: %s\r\n", transfer_encoding_name(encoding));
    buf_text(out, "\r\n");
}

void mime_put_text_type(struct buf *out, const char *type, const struct mime_lines *lines)
{
    buf_printf(out, "Content-Type: %s; charset=%s\r\n", type,
               lines->beyond_ascii ? "utf-8" : "us-ascii");
}

void mime_put_text_part(struct buf *out, const char *type, struct slice utf8)
{
    struct mime_lines lines = {0};
    struct transfer_encoder encoder = {0};
    struct buf text;

    buf_init(&text, out->max);
    mime_lines_add(&lines, utf8, &text);
    buf_fail(out, text.error);
    encoder.encoding = mime_lines_encoding(&lines, false);
    mime_put_text_type(out, type, &lines);
    mime_end_header(out, encoder.encoding);
    transfer_encode(&encoder, buf_view(&text), out);
    transfer_end(&encoder, out);
    buf_free(&text);
}
