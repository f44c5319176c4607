/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes base64 and quoted-printable, the transfer encodings of MIME (RFC 2045), and decodes
 * base64. The state is kept between calls, so data can be passed in blocks of any size. */
#include "text/transfer.h"

enum { QUOTED_LINE = 76 };

const char *transfer_encoding_name(enum transfer_encoding encoding)
{
    static const char *const names[] = {"7bit", "quoted-printable", "base64"};

    return names[encoding];
}

/* The value of each digit plus one, so that 0 marks the octets that are no digits. */
static const uint8_t base64_values[256] = {
    ['A'] = 1,  ['B'] = 2,  ['C'] = 3,  ['D'] = 4,  ['E'] = 5,  ['F'] = 6,  ['G'] = 7,  ['H'] = 8,
    ['I'] = 9,  ['J'] = 10, ['K'] = 11, ['L'] = 12, ['M'] = 13, ['N'] = 14, ['O'] = 15, ['P'] = 16,
    ['Q'] = 17, ['R'] = 18, ['S'] = 19, ['T'] = 20, ['U'] = 21, ['V'] = 22, ['W'] = 23, ['X'] = 24,
    ['Y'] = 25, ['Z'] = 26, ['a'] = 27, ['b'] = 28, ['c'] = 29, ['d'] = 30, ['e'] = 31, ['f'] = 32,
    ['g'] = 33, ['h'] = 34, ['i'] = 35, ['j'] = 36, ['k'] = 37, ['l'] = 38, ['m'] = 39, ['n'] = 40,
    ['o'] = 41, ['p'] = 42, ['q'] = 43, ['r'] = 44, ['s'] = 45, ['t'] = 46, ['u'] = 47, ['v'] = 48,
    ['w'] = 49, ['x'] = 50, ['y'] = 51, ['z'] = 52, ['0'] = 53, ['1'] = 54, ['2'] = 55, ['3'] = 56,
    ['4'] = 57, ['5'] = 58, ['6'] = 59, ['7'] = 60, ['8'] = 61, ['9'] = 62, ['+'] = 63, ['/'] = 64,
};

int base64_value(uint8_t c)
{
    return base64_values[c] - 1;
}

/* Decodes groups of four digits, up to the first other character. Returns the number of groups. */
static size_t read_whole_groups(struct slice in, uint8_t *to)
{
    size_t count = 0;

    for (; count < in.len / 4; count++) {
        const uint8_t *digits = in.p + 4 * count;
        const uint32_t bits =
            (base64_values[digits[0]] - 1U) << 18 | (base64_values[digits[1]] - 1U) << 12 |
            (base64_values[digits[2]] - 1U) << 6 | (base64_values[digits[3]] - 1U);

        /* Any other character has the value 0, so its subtraction has wrapped around. */
        if (bits >> 24)
            break;
        *to++ = (uint8_t)(bits >> 16);
        *to++ = (uint8_t)(bits >> 8);
        *to++ = (uint8_t)bits;
    }
    return count;
}

size_t base64_read(struct base64_reader *reader, struct slice in, uint8_t *to)
{
    struct base64_reader r = *reader;
    const size_t groups = r.count == 0 ? read_whole_groups(in, to) : 0;
    size_t made = 3 * groups;

    for (size_t i = 4 * groups; i < in.len; i++) {
        const unsigned value = base64_values[in.p[i]];

        if (value) {
            r.bits = (r.bits & 0xff) << 6 | (value - 1);
            r.count += 6;
        } else if (in.p[i] == '=') {
            r.count = 0;
        }
        if (r.count >= 8) {
            r.count -= 8;
            to[made++] = (uint8_t)(r.bits >> r.count);
        }
    }
    *reader = r;
    return made;
}

size_t base64_write(struct slice in, uint8_t *to)
{
    static const uint8_t digits[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    size_t made = 0;

    for (size_t i = 0; i < in.len; i += 3) {
        const size_t left = in.len - i;
        const uint32_t bits = (uint32_t)in.p[i] << 16 |
                              (left > 1 ? (uint32_t)in.p[i + 1] << 8 : 0) |
                              (left > 2 ? (uint32_t)in.p[i + 2] : 0);

        to[made++] = digits[bits >> 18];
        to[made++] = digits[bits >> 12 & 63];
        to[made++] = left > 1 ? digits[bits >> 6 & 63] : '=';
        to[made++] = left > 2 ? digits[bits & 63] : '=';
    }
    return made;
}

size_t base64_write_line(struct slice in, uint8_t *to)
{
    size_t made = base64_write(in, to);

    to[made++] = '\r';
    to[made++] = '\n';
    return made;
}

static void release_line(struct transfer_encoder *e, struct buf *out)
{
    uint8_t line[BASE64_LINE_OUT];

    buf_append(out, line, base64_write_line(slice_make(e->held, e->held_len), line));
    e->held_len = 0;
}

static void encode_base64(struct transfer_encoder *e, struct slice in, struct buf *out)
{
    while (in.len) {
        const struct slice part = slice_sub(in, 0, BASE64_LINE_IN - e->held_len);

        memcpy(e->held + e->held_len, part.p, part.len);
        e->held_len += part.len;
        in = slice_from(in, part.len);
        if (e->held_len == BASE64_LINE_IN)
            release_line(e, out);
    }
}

static void break_line(struct transfer_encoder *e, const char *end, struct buf *out)
{
    buf_text(out, end);
    e->column = 0;
}

static void put_quoted(struct transfer_encoder *e, uint8_t c, bool literal, struct buf *out)
{
    static const uint8_t hex[] = "0123456789ABCDEF";
    const uint8_t code[] = {'=', hex[c >> 4], hex[c & 15]};
    const struct slice written = literal ? slice_make(&c, 1) : slice_make(code, sizeof(code));

    if (e->column + written.len >= QUOTED_LINE)
        break_line(e, "=\r\n", out);
    buf_slice(out, written);
    e->column += written.len;
}

/* A blank is held back until the next character is known, because at the end of a line it has to be
 * quoted, or it may get lost. */
static void release_blank(struct transfer_encoder *e, bool literal, struct buf *out)
{
    if (e->held_len)
        put_quoted(e, e->held[0], literal, out);
    e->held_len = 0;
}

static bool is_literal(uint8_t c)
{
    return c > ' ' && c <= '~' && c != '=';
}

/* Returns how many octets at the front can be copied to the current line as they are. */
static size_t literal_run(const struct transfer_encoder *e, struct slice in)
{
    size_t run = 0;

    for (size_t i = 0; i < in.len && e->column + i + 1 < QUOTED_LINE; i++) {
        if (is_literal(in.p[i]))
            run = i + 1;
        else if (in.p[i] != ' ')
            break;
    }
    return run;
}

static void encode_quoted(struct transfer_encoder *e, struct slice in, struct buf *out)
{
    for (size_t i = 0; i < in.len; i++) {
        const uint8_t c = in.p[i];
        size_t run;

        if (c == '\r')
            continue;
        release_blank(e, c != '\n', out);
        run = literal_run(e, slice_from(in, i));
        if (run) {
            buf_append(out, in.p + i, run);
            e->column += run;
            i += run - 1;
        } else if (c == '\n') {
            break_line(e, "\r\n", out);
        } else if (c == ' ' || c == '\t') {
            e->held[e->held_len++] = c;
        } else {
            put_quoted(e, c, is_literal(c), out);
        }
    }
}

void transfer_encode(struct transfer_encoder *e, struct slice in, struct buf *out)
{
    switch (e->encoding) {
    case TRANSFER_7BIT: buf_slice(out, in); break;
    case TRANSFER_QUOTED_PRINTABLE: encode_quoted(e, in, out); break;
    case TRANSFER_BASE64: encode_base64(e, in, out); break;
    }
}

void transfer_end(struct transfer_encoder *e, struct buf *out)
{
    if (e->encoding == TRANSFER_BASE64 && e->held_len)
        release_line(e, out);
    release_blank(e, true, out);
    if (e->column)
        break_line(e, "=\r\n", out);
}

bool base64_decode_strict(struct slice text, struct buf *out)
{
    struct base64_reader reader = {0, 0};
    size_t digits = 0, padding = 0;
    uint8_t block[4096];

    for (size_t i = 0; i < text.len; i++) {
        if (text.p[i] == '=')
            padding++;
        else if (base64_value(text.p[i]) >= 0 && padding == 0)
            digits++;
        else if (text.p[i] != '\n' && text.p[i] != '\r')
            return false;
    }
    if (digits % 4 == 1 || padding != (4 - digits % 4) % 4)
        return false;
    for (size_t at = 0; at < text.len; at += sizeof(block))
        buf_append(out, block, base64_read(&reader, slice_sub(text, at, sizeof(block)), block));
    return !out->error;
}
