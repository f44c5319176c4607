/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes texts that switch between character sets by ISO 2022: X.400's general text (RFC 1502) and
 * teletex, and the ISO-2022-* sets of Internet mail. Escape sequences designate sets as G0 to G3.
 * Shifts invoke one of these into the left half of the code (octets below 128) or into the
 * right. */
#include "text/control_sequence.h"
#include "text/decoder_internal.h"
#include "text/graphic_sets.h"
#include "text/t61.h"

#include <uchar.h>

/* Control characters of the upper half (C1). Each can also be written as ESC followed by its code
 * minus C1_BY_ESCAPE. */
enum {
    PARTIAL_LINE_DOWN = 0x8b,
    PARTIAL_LINE_UP = 0x8c,
    SINGLE_SHIFT_2 = 0x8e,
    SINGLE_SHIFT_3 = 0x8f,
    CONTROL_SEQUENCE_INTRODUCER = 0x9b,
    C1_BY_ESCAPE = 0x40,
};

/* ---- control functions ----------------------------------------------------------------------- */

/* Carries out the control functions of T.61 3.3.3. Any other counts as a lost character. */
static void obey_control(struct decoding *x, uint8_t control)
{
    struct text_position *at = &x->decoder->at;
    const int step = control == PARTIAL_LINE_UP ? 1 : control == PARTIAL_LINE_DOWN ? -1 : 0;

    if (control == CONTROL_SEQUENCE_INTRODUCER) {
        at->sequence = SEQUENCE_PARAMETERS;
    } else if (step && step != at->level) {
        at->level = (int8_t)(at->level + step);
        at->level_marked = false;
    } else {
        decoding_put(x, 0);
    }
}

/* Returns false if the octet cannot be part of the control sequence. The unfinished sequence then
 * counts as a lost character. */
static bool continue_sequence(struct decoding *x, uint8_t octet)
{
    struct text_position *at = &x->decoder->at;
    const enum sequence_state next = sequence_next((enum sequence_state)at->sequence, octet);

    at->sequence = (uint8_t)(sequence_is_incomplete(next) ? next : SEQUENCE_NONE);
    if (next == SEQUENCE_EDITING || next == SEQUENCE_BROKEN)
        decoding_put(x, 0);
    return next != SEQUENCE_BROKEN;
}

void iso2022_end(struct decoding *x)
{
    if (x->decoder->at.sequence)
        (void)continue_sequence(x, 0);
}

/* Handles an octet of raised or lowered text. Digits and signs become Unicode's superscripts or
 * subscripts, and true is returned. Anything else is left to the caller, after a ^ or _ has been
 * written to mark the run. */
static bool put_off_line(struct decoding *x, uint8_t octet)
{
    static const char plain[] = "0123456789+-=()";
    static const char16_t raised[] = u"⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾", lowered[] = u"₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎";
    struct text_position *at = &x->decoder->at;
    const char *found = at->left || at->g[0] ? NULL : memchr(plain, octet, sizeof(plain) - 1);

    if (found) {
        decoding_put(x, (at->level > 0 ? raised : lowered)[found - plain]);
    } else if (octet == '\n' || octet == '\f') {
        at->level = 0;
    } else if ((octet & 0x7f) > ' ' && !at->level_marked) {
        buf_u8(x->out, at->level > 0 ? '^' : '_');
        at->level_marked = true;
    }
    return found != NULL;
}

/* ---- escape sequences ------------------------------------------------------------------------ */

static void designate(struct text_decoder *d, unsigned g, uint8_t set)
{
    d->at.g[g] = set;
    d->at.has_g1 |= g == 1;
    d->at.g0_designated |= g == 0;
    d->at.g1_designated |= g == 1;
    d->at.has_variant |= graphic_set_is_variant(set) && graphic_sets[set].table > TABLE_646_CN;
    if (set == SET_UNKNOWN || set == SET_UNKNOWN_PAIRS)
        d->report.unknown_set = true;
    else if (set >= CHARSET_COUNT)
        d->report.other_set = true;
}

/* Carries out a shift. One to G2 or G3 is ignored while no set has been designated there. */
static void shift(struct text_position *at, uint8_t final)
{
    const uint8_t g = strchr("Nn}", final) ? 2 : strchr("Oo|", final) ? 3 : 0;

    if (final == '~')
        at->right = 1;
    if (!g || at->g[g] == CHARSET_ASCII)
        return;
    if (final == 'N' || final == 'O')
        at->single_shift = g;
    else if (final == 'n' || final == 'o')
        at->left = g;
    else
        at->right = g;
}

/* ESC 2/5 switches to another coding system. We know only UTF-8, and treat it as a set in the right
 * half, since its left half is ASCII. */
static uint8_t other_coding(struct slice sequence)
{
    if (slice_eq(sequence, SLICE_LIT("%G")) ||
        (sequence.len == 3 && sequence.p[1] == '/' && strchr("GHI", sequence.p[2])))
        return CHARSET_UTF8;
    return SET_UNKNOWN;
}

/* Carries out an escape sequence, given as its intermediate octets (at least one) and its final
 * octet. */
static void obey(struct text_decoder *d, struct slice sequence)
{
    const bool pairs = sequence.p[0] == '$';
    const struct slice rest = slice_from(sequence, pairs);
    const uint8_t final = sequence.p[sequence.len - 1];
    const uint8_t target = rest.len == 1 ? '(' : rest.p[0]; /* ESC 2/4 F is short for G0 */
    const enum set_size size = pairs ? SET_94_BY_94 : target < ',' ? SET_94 : SET_96;

    if (target == '%' && sequence.len == 2 && final == '@') {
        d->at.g[1] = CHARSET_ASCII; /* the return from UTF-8 */
    } else if (target == '%') {
        designate(d, 1, other_coding(sequence));
        d->at.right = 1;
    } else if (target >= '(') {
        designate(d, target & 3u, graphic_set_by_final(size, rest.len <= 2 ? final : 0));
    }
    /* Announcers, revisions and sets of control characters change nothing that we keep. */
}

static size_t take_escape(struct decoding *x, struct slice in)
{
    size_t last = 1;

    in = slice_sub(in, 0, TEXT_LOOKAHEAD);
    while (last < in.len && in.p[last] >= 0x20 && in.p[last] < 0x30)
        last++;
    if (last == in.len || in.p[last] < 0x30 || in.p[last] >= 0x7f) {
        decoding_put(x, 0);
        return 1;
    }
    if (last == 1 && in.p[1] >> 5 == 2 && !strchr("NO", in.p[1]))
        obey_control(x, (uint8_t)(in.p[1] + C1_BY_ESCAPE));
    else if (last == 1)
        shift(&x->decoder->at, in.p[1]);
    else
        obey(x->decoder, slice_sub(in, 1, last));
    return last + 1;
}

/* ---- characters ------------------------------------------------------------------------------ */

/* In T.61 an accent comes before its letter, so both octets are decoded together. */
static size_t take_t61(struct decoding *x, struct slice in)
{
    const uint8_t octet = in.p[0] | 0x80, base = in.len > 1 ? in.p[1] : 0;
    const uint32_t accent = t61_accent(octet);
    uint32_t code = t61_compose(base, accent);

    x->decoder->at.accents += code != 0;
    if (!accent || base < 0x20 || base >= 0x7f) {
        /* An accent at the very end is no evidence against T.61; it only shows that the string was
         * cut. */
        x->decoder->at.strays += accent ? in.len > 1 : !t61_code(octet);
        decoding_put(x, accent ? 0 : t61_code(octet));
        return 1;
    }
    /* Before a blank, these three accents are the ASCII characters of the same shape. */
    if (base == ' ' && (octet == 0xc1 || octet == 0xc3 || octet == 0xc4))
        code = octet == 0xc1 ? '`' : octet == 0xc3 ? '^' : '~';
    decoding_put(x, code ? code : base);
    if (!code)
        decoding_put(x, accent);
    return 2;
}

static size_t take_utf8_octets(struct decoding *x, struct slice in)
{
    struct slice rest = in;
    uint32_t code = 0;

    if (in.p[0] < 0x80 || !utf8_take(&rest, &code))
        rest = slice_from(in, 1);
    decoding_put(x, code);
    return in.len - rest.len;
}

static bool is_graphic(uint8_t octet)
{
    return (octet & 0x7f) > 0x20 && (octet & 0x7f) < 0x7f;
}

static size_t take_from(struct decoding *x, uint8_t place, struct slice in)
{
    const struct graphic_set *set = &graphic_sets[place];
    const uint8_t octet = in.p[0];
    const bool lower_half = graphic_set_is_variant(place);

    if (place == CHARSET_T61)
        return take_t61(x, in);
    if (place == CHARSET_UTF8)
        return take_utf8_octets(x, in);
    x->decoder->report.unknown_set |= place == SET_UNKNOWN;
    x->decoder->report.other_set |= place > SET_UNKNOWN_PAIRS;
    if (set->size != SET_94_BY_94) {
        decoding_put(x, code_table_at(set->table, 0, lower_half ? octet & 0x7fu : octet | 0x80u));
        return 1;
    }
    if (in.len < 2 || !is_graphic(octet) || !is_graphic(in.p[1]) || (octet ^ in.p[1]) & 0x80) {
        decoding_put(x, 0);
        return 1;
    }
    decoding_put(x, scheme_square_at(set->table, octet, in.p[1]));
    return 2;
}

static size_t take_right(struct decoding *x, struct slice in)
{
    struct text_decoder *d = x->decoder;
    const uint8_t octet = in.p[0], set = d->at.g[d->at.right];

    if (d->upper_half)
        return scheme_take(x, &encodings[d->upper_half], in);
    d->at.g1_presumed |= d->at.right == 1 && !d->at.g1_designated;
    if (octet >= 0xa0 || set == CHARSET_UTF8)
        return take_from(x, set, in);
    if (octet == SINGLE_SHIFT_2 || octet == SINGLE_SHIFT_3)
        shift(&d->at, octet == SINGLE_SHIFT_2 ? 'N' : 'O');
    if (d->at.single_shift)
        return 1;
    if (set == CHARSET_T61 || (d->first_g1 == CHARSET_T61 && set != CHARSET_8859_1)) {
        obey_control(x, octet);
        return 1;
    }
    /* Programs on Windows declare ISO 8859-1 but use the quotes and the euro sign of windows-1252,
     * so we read these octets as windows-1252. */
    decoding_put(x, set == CHARSET_8859_1 ? code_table_at(TABLE_1252, 0, octet) : 0);
    return 1;
}

size_t iso2022_take(struct decoding *x, struct slice in)
{
    struct text_position *at = &x->decoder->at;
    const uint8_t octet = in.p[0], once = at->single_shift;

    if (at->sequence && continue_sequence(x, octet))
        return 1;
    if (at->level && !once && put_off_line(x, octet))
        return 1;
    at->single_shift = 0;
    at->g1_presumed |= at->left == 1 && !at->g1_designated && is_graphic(octet);
    if (once && (octet & 0x7f) >= 0x20)
        return take_from(x, at->g[once], in);
    if (octet == ESC)
        return take_escape(x, in);
    if (octet >= 0x80)
        return take_right(x, in);
    if (octet == SHIFT_OUT || octet == SHIFT_IN)
        at->left = octet == SHIFT_OUT && at->has_g1;
    else if (is_graphic(octet) && (at->left || at->g[0] != CHARSET_ASCII))
        return take_from(x, at->g[at->left], in);
    else
        buf_u8(x->out, octet);
    return 1;
}
