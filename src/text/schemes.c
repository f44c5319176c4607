/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes one character of each encoding scheme other than ISO 2022: single octets, UTF-8, UTF-16,
 * UTF-32 and UTF-7, and the multi-octet codes of East Asia.
 *
 * After a bad character the decoder has to find the start of the next. So a bad first octet is
 * dropped together with its second, unless that is ASCII and may be the next character. */
#include "base/ascii.h"
#include "text/decoder_internal.h"
#include "text/transfer.h"

enum { HIGH_SURROGATE = 0xd800, LOW_SURROGATE = 0xdc00, SURROGATES = 0x400, PLANE_1 = 0x10000 };

void decoding_put(struct decoding *x, uint32_t code)
{
    if (code > CODE_TABLE_SINGLE_MAX) {
        utf8_put(code >> 16, x->out);
        code &= 0xffff;
    }
    x->decoder->report.lost += code == 0;
    utf8_put(code ? code : UTF8_REPLACEMENT, x->out);
}

static size_t put_taking(struct decoding *x, uint32_t code, size_t octets)
{
    decoding_put(x, code);
    return octets;
}

/* Returns 0 beyond the end of the input, since 0 is never the continuation of a character. */
static uint8_t octet_at(struct slice in, size_t i)
{
    return i < in.len ? in.p[i] : 0;
}

static bool is_between(uint32_t value, uint32_t first, uint32_t last)
{
    return value >= first && value <= last;
}

/* ---- East Asia ------------------------------------------------------------------------------- */

uint32_t scheme_square_at(enum code_table_id table, uint8_t row, uint8_t cell)
{
    const uint32_t code = code_table_at(table, row | 0x80u, cell | 0x80u);
    unsigned place, lead, trail;

    if (code || table != TABLE_JIS_0208)
        return code;
    /* Windows fills the empty rows with what it has at the same place in Shift_JIS: ①, ㈱, 髙. */
    place = ((row & 0x7fu) - 0x21) * 94 + ((cell & 0x7fu) - 0x21);
    lead = place / 188;
    trail = place % 188;
    return code_table_at(TABLE_SHIFT_JIS, lead + (lead < 0x1f ? 0x81 : 0xc1),
                         trail + (trail < 0x3f ? 0x40 : 0x41));
}

static size_t take_pair(struct decoding *x, enum code_table_id table, struct slice in)
{
    const uint32_t code = code_table_at(table, in.p[0], octet_at(in, 1));
    const bool leads = is_between(in.p[0], 0x81, 0xfe);

    return put_taking(x, code, code || (leads && octet_at(in, 1) >= 0x80) ? 2 : 1);
}

static size_t take_shift_jis(struct decoding *x, struct slice in)
{
    if (is_between(in.p[0], 0x81, 0x9f) || is_between(in.p[0], 0xe0, 0xfc))
        return take_pair(x, TABLE_SHIFT_JIS, in);
    return put_taking(x, code_table_at(TABLE_KATAKANA, 0, in.p[0]), 1);
}

static size_t take_gb18030(struct decoding *x, struct slice in)
{
    enum { EURO = 0x20ac, CELLS = 1260, ROW_OF_PLANE_1 = 150 };
    unsigned row, cell;

    if (in.p[0] == 0x80) /* as Windows has it */
        return put_taking(x, EURO, 1);
    if (in.p[0] == 0xff || !ascii_is_digit(octet_at(in, 1)) ||
        !is_between(octet_at(in, 2), 0x81, 0xfe) || !ascii_is_digit(octet_at(in, 3)))
        return take_pair(x, TABLE_GBK, in);
    row = (in.p[0] - 0x81u) * 10 + (in.p[1] - 0x30u);
    cell = (in.p[2] - 0x81u) * 10 + (in.p[3] - 0x30u);
    if (row >= ROW_OF_PLANE_1) {
        const uint32_t code = PLANE_1 + (row - ROW_OF_PLANE_1) * CELLS + cell;

        return put_taking(x, code <= CODE_TABLE_SINGLE_MAX ? code : 0, 4);
    }
    return put_taking(x, code_table_at(TABLE_GB18030, row, cell), 4);
}

/* Decodes the two octets of an EUC character, which follow a prefix of the given length. */
static size_t take_square(struct decoding *x, enum code_table_id table, struct slice in,
                          size_t prefix)
{
    const uint8_t row = octet_at(in, prefix), cell = octet_at(in, prefix + 1);

    if (!is_between(row, 0xa1, 0xfe))
        return put_taking(x, 0, prefix ? prefix : 1);
    if (!is_between(cell, 0xa1, 0xfe))
        return put_taking(x, 0, prefix + 1 + (cell >= 0x80));
    return put_taking(x, scheme_square_at(table, row, cell), prefix + 2);
}

static size_t take_euc_jp(struct decoding *x, enum code_table_id table, struct slice in)
{
    if (in.p[0] == 0x8e && octet_at(in, 1) >= 0x80)
        return put_taking(x, code_table_at(TABLE_KATAKANA, 0, in.p[1]), 2);
    if (in.p[0] == 0x8f)
        return take_square(x, table == TABLE_JIS_0208 ? TABLE_JIS_0212 : TABLE_JIS_0213_2, in, 1);
    return take_square(x, table, in, 0);
}

static size_t take_euc_tw(struct decoding *x, struct slice in)
{
    const unsigned plane = octet_at(in, 1) - 0xa0u;

    if (in.p[0] != 0x8e || !is_between(plane, 1, 16))
        return take_square(x, TABLE_CNS_1, in, 0);
    if (plane <= 7)
        return take_square(x, (enum code_table_id)(TABLE_CNS_1 + plane - 1), in, 2);
    return take_square(x, plane == 15 ? TABLE_CNS_15 : TABLE_NONE, in, 2);
}

/* Decodes HZ (RFC 1843). */
static size_t take_hz(struct decoding *x, struct slice in)
{
    bool *shifted = &x->decoder->at.shifted;
    const uint8_t first = in.p[0], second = octet_at(in, 1);

    if (first >= 0x80)
        return take_gb18030(x, in);
    if (first == '~' && (second == '{' || second == '}')) {
        *shifted = second == '{';
        return 2;
    }
    if (first == '~' && (second == '\n' || (second == '\r' && octet_at(in, 2) == '\n')))
        return second == '\n' ? 2 : 3;
    if (*shifted && is_between(first, 0x21, 0x7e)) {
        return is_between(second, 0x21, 0x7e)
                   ? put_taking(x, scheme_square_at(TABLE_GBK, first, second), 2)
                   : put_taking(x, 0, 1);
    }
    *shifted = *shifted && first != '\n';
    buf_u8(x->out, first);
    return first == '~' && second == '~' ? 2 : 1;
}

/* ---- Unicode --------------------------------------------------------------------------------- */

static size_t take_utf8(struct decoding *x, struct slice in)
{
    struct slice rest = in;
    const size_t wanted = in.p[0] >= 0xf0 ? 4 : in.p[0] >= 0xe0 ? 3 : 1;
    uint32_t code;
    size_t len = 1;

    if (utf8_take(&rest, &code))
        return put_taking(x, code, in.len - rest.len);
    while (len < wanted && (octet_at(in, len) & 0xc0) == 0x80)
        len++;
    return put_taking(x, 0, len);
}

static void put_code_point(struct decoding *x, uint32_t code)
{
    if (code > CODE_TABLE_SINGLE_MAX || code - HIGH_SURROGATE < 2 * SURROGATES)
        decoding_put(x, 0);
    else
        utf8_put(code, x->out);
}

static void end_surrogate(struct decoding *x)
{
    if (x->decoder->at.surrogate)
        decoding_put(x, 0);
    x->decoder->at.surrogate = 0;
}

static void put_utf16_unit(struct decoding *x, uint32_t unit)
{
    uint16_t *waiting = &x->decoder->at.surrogate;

    if (*waiting && unit - LOW_SURROGATE < SURROGATES) {
        unit = PLANE_1 + (*waiting - (uint32_t)HIGH_SURROGATE) * SURROGATES + unit - LOW_SURROGATE;
        *waiting = 0;
    }
    end_surrogate(x);
    if (unit - HIGH_SURROGATE < SURROGATES)
        *waiting = (uint16_t)unit;
    else
        put_code_point(x, unit);
}

static size_t take_wide(struct decoding *x, struct slice in, size_t width, bool big_endian)
{
    uint32_t unit = 0;

    if (in.len < width)
        return put_taking(x, 0, in.len);
    for (size_t i = 0; i < width; i++)
        unit = unit << 8 | in.p[big_endian ? i : width - 1 - i];
    if (width == 2)
        put_utf16_unit(x, unit);
    else
        put_code_point(x, unit);
    return width;
}

static void leave_utf7(struct decoding *x)
{
    struct text_position *at = &x->decoder->at;

    end_surrogate(x);
    if (at->bit_count >= 6 || at->bits)
        decoding_put(x, 0);
    at->shifted = false;
    at->bits = at->bit_count = 0;
}

/* Decodes UTF-7 (RFC 2152). */
static size_t take_utf7(struct decoding *x, struct slice in)
{
    struct text_position *at = &x->decoder->at;
    const int digit = base64_value(in.p[0]);

    if (at->shifted && digit >= 0) {
        at->bits = at->bits << 6 | (uint32_t)digit;
        at->bit_count += 6;
        if (at->bit_count >= 16) {
            at->bit_count -= 16;
            put_utf16_unit(x, at->bits >> at->bit_count);
            at->bits &= (1u << at->bit_count) - 1;
        }
        return 1;
    }
    if (at->shifted) {
        leave_utf7(x);
        if (in.p[0] == '-')
            return 1;
    }
    if (in.p[0] >= 0x80)
        return put_taking(x, 0, 1);
    at->shifted = in.p[0] == '+' && base64_value(octet_at(in, 1)) >= 0;
    if (!at->shifted)
        buf_u8(x->out, in.p[0]);
    return in.p[0] == '+' && octet_at(in, 1) == '-' ? 2 : 1;
}

/* ---- any ------------------------------------------------------------------------------------- */

static size_t take_beyond_ascii(struct decoding *x, const struct encoding *e, struct slice in)
{
    enum { USER_DEFINED = 0xf700 };
    const enum code_table_id table = (enum code_table_id)e->table;

    switch (e->scheme) {
    case SCHEME_UTF8: return take_utf8(x, in);
    case SCHEME_PAIRS: return take_pair(x, table, in);
    case SCHEME_SHIFT_JIS: return take_shift_jis(x, in);
    case SCHEME_GB18030: return take_gb18030(x, in);
    case SCHEME_EUC_JP: return take_euc_jp(x, table, in);
    case SCHEME_EUC_TW: return take_euc_tw(x, in);
    case SCHEME_USER_DEFINED: return put_taking(x, USER_DEFINED + (uint32_t)in.p[0], 1);
    default: return put_taking(x, code_table_at(table, 0, in.p[0]), 1);
    }
}

size_t scheme_take(struct decoding *x, const struct encoding *encoding, struct slice in)
{
    switch (encoding->scheme) {
    case SCHEME_ISO_2022: return iso2022_take(x, in);
    case SCHEME_HZ: return take_hz(x, in);
    case SCHEME_UTF7: return take_utf7(x, in);
    case SCHEME_UTF16_LE: return take_wide(x, in, 2, false);
    case SCHEME_UTF16_BE: return take_wide(x, in, 2, true);
    case SCHEME_UTF32_LE: return take_wide(x, in, 4, false);
    case SCHEME_UTF32_BE: return take_wide(x, in, 4, true);
    default: break;
    }
    if (in.p[0] >= 0x80 || (in.p[0] && encoding->scheme == SCHEME_OCTETS_ALL))
        return take_beyond_ascii(x, encoding, in);
    buf_u8(x->out, in.p[0]);
    return 1;
}

void scheme_end(struct decoding *x)
{
    leave_utf7(x); /* UTF-16 may end in half a pair too; other schemes leave nothing open */
}
