/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the true character set of a text, because labels in mail are often missing or wrong. It
 * gathers evidence while the text is decoded by its label, and at the end decides whether to decode
 * it again in another set. docs/internals/text.md has the rules as a table. */
#include "base/ascii.h"
#include "text/decoder_internal.h"
#include "text/graphic_sets.h"

enum {
    LABEL_MAX = 40, /* RFC 2978 2.3 */
    LAST_LATIN = 0x24f,
    /* In a Latin alphabet, at most one in this many octets above 127 follows two others. */
    ONE_CROWDED_IN = 8,
    /* If at most one in this many octets above 127 is lost, the text is damaged rather than in
     * another set. */
    ONE_LOST_IN = 8,
    /* From this many two-octet sequences of UTF-8 on, they are no longer chance. The number depends
     * on the kind of set that the label names. */
    TELLING_IN_LATIN = 2,
    TELLING_IN_ALPHABETS = 4,
    TELLING_IN_PAIRS = 8,
};

/* ---- evidence -------------------------------------------------------------------------------- */

/* Two octets of another set are often UTF-8 by chance, as ß“ is in windows-1252, but seldom that of
 * a character which anybody uses. */
static bool is_likely(uint32_t code)
{
    static const uint32_t ranges[][2] = {
        {0xa0, 0x17f},    {0x1a0, 0x1b0},   {0x218, 0x21b},     {0x300, 0x30c}, {0x386, 0x3ce},
        {0x400, 0x45f},   {0x5d0, 0x5ea},   {0x621, 0x64a},     {0x900, 0xeff}, {0x10a0, 0x11ff},
        {0x1e00, 0xd7a3}, {0xfb00, 0xfffd}, {0x1f000, 0x2ffff},
    };

    for (size_t i = 0; i < sizeof(ranges) / sizeof(ranges[0]); i++) {
        if (code <= ranges[i][1])
            return code >= ranges[i][0];
    }
    return false;
}

static void end_sequence(struct text_evidence *seen)
{
    struct slice sequence = slice_make(seen->sequence, seen->length);

    if (!utf8_take(&sequence, &seen->code)) {
        seen->bad++;
    } else if (is_likely(seen->code)) {
        seen->likely++;
        seen->of_latin1 += seen->code <= 0xff;
        seen->long_ones += seen->length > 2;
    } else {
        seen->unlikely++;
    }
}

static void see_as_utf8(struct text_evidence *seen, uint8_t octet)
{
    if (seen->missing && (octet & 0xc0) == 0x80) {
        seen->sequence[seen->length - seen->missing] = octet;
        if (--seen->missing == 0)
            end_sequence(seen);
        return;
    }
    seen->bad += seen->missing > 0;
    seen->missing = 0;
    if (utf8_length(octet) > 1) {
        seen->length = (uint8_t)utf8_length(octet);
        seen->missing = (uint8_t)(seen->length - 1);
        seen->sequence[0] = octet;
    } else if (octet >= 0x80) {
        seen->bad++;
    }
}

/* Notes the escape sequences that show ISO 2022. Those that terminals use too, such as ESC ( B and
 * ESC [ m, do not count. */
static void see_escape(struct text_evidence *seen, uint8_t intermediate, uint8_t next)
{
    if (intermediate == '$' ? next && strchr("@AB()*+", next) : intermediate == '(' && next == 'I')
        seen->designates = seen->designates_pairs = true;
    else if (intermediate == '-' ? next >= 'A' && next <= 'z' : intermediate == '%' && next == 'G')
        seen->designates = true;
    else if (intermediate == '(')
        seen->designates |= graphic_set_is_variant(graphic_set_by_final(SET_94, next));
}

static bool is_small_letter(uint8_t octet)
{
    return octet >= 'a' && octet <= 'z';
}

static void see_neighbours(struct text_evidence *seen, uint8_t first, uint8_t second)
{
    seen->letter_in_word |=
        (first >= 0xc0 && ascii_is_alpha(second)) || (second >= 0xc0 && ascii_is_alpha(first));
    seen->utf8_in_word |=
        (first >= 0x80 && is_small_letter(second)) || (second >= 0x80 && is_small_letter(first));
}

static bool is_plain(uint8_t octet)
{
    return octet >= ' ' && octet < 0x80;
}

void evidence_gather(struct text_evidence *seen, struct slice in, bool more)
{
    for (size_t i = 0; i < in.len; i++) {
        const uint8_t octet = in.p[i];

        if (is_plain(octet) && is_plain(seen->before[0]) && is_plain(seen->before[1])) {
            while (i + 1 < in.len && is_plain(in.p[i + 1]))
                i++;
            seen->before[1] = in.p[i];
            continue;
        }
        see_as_utf8(seen, octet);
        if (seen->before[0] == ESC)
            see_escape(seen, seen->before[1], octet);
        see_neighbours(seen, seen->before[1], octet);
        seen->has_c1 |= octet >= 0x80 && octet < 0xa0;
        seen->high += octet >= 0x80;
        seen->crowded += (octet & seen->before[0] & seen->before[1]) >= 0x80;
        seen->has_nul |= octet == 0;
        seen->has_crlf |= octet == '\n' && seen->before[1] == '\r';
        seen->before[0] = seen->before[1];
        seen->before[1] = octet;
    }
    if (!more)
        see_as_utf8(seen, 0);
}

/* ---- the first octets ------------------------------------------------------------------------ */

static bool is_wide(uint8_t encoding)
{
    return encoding >= ENCODING_UTF16 && encoding <= ENCODING_UTF32_BE;
}

static size_t byte_order_mark(const struct text_decoder *d, struct slice in, uint8_t *encoding)
{
    const bool utf32 = d->claimed >= ENCODING_UTF32 && d->claimed <= ENCODING_UTF32_BE;
    const struct {
        struct slice octets;
        uint8_t encoding;
        bool counts;
    } marks[] = {
        {SLICE_LIT("\xef\xbb\xbf"), ENCODING_UTF8, true},
        {SLICE_LIT("\0\0\xfe\xff"), ENCODING_UTF32_BE, true},
        {SLICE_LIT("\xff\xfe\0\0"), ENCODING_UTF32_LE, utf32},
        {SLICE_LIT("\xff\xfe"), ENCODING_UTF16_LE, true},
        {SLICE_LIT("\xfe\xff"), ENCODING_UTF16_BE, true},
    };

    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++) {
        if (marks[i].counts && slice_starts_with(in, marks[i].octets)) {
            *encoding = marks[i].encoding;
            return marks[i].octets.len;
        }
    }
    return 0;
}

/* Without a byte order mark, the zero octets of Latin letters and blanks show the byte order. */
static uint8_t wide_order(uint8_t encoding, struct slice in)
{
    int big_endian = 0;

    if (encoding == ENCODING_UTF32)
        return in.p[0] ? ENCODING_UTF32_LE : ENCODING_UTF32_BE;
    for (size_t i = 0; i < in.len && i < TEXT_LOOKAHEAD; i++)
        big_endian += in.p[i] ? 0 : i % 2 ? -1 : 1;
    return big_endian > 0 ? ENCODING_UTF16_BE : ENCODING_UTF16_LE;
}

size_t detect_at_beginning(struct text_decoder *d, struct slice in)
{
    uint8_t marked = ENCODING_NONE;
    const size_t len = d->encoding == ENCODING_X400 ? 0 : byte_order_mark(d, in, &marked);

    if (len && d->attempt == 0) {
        if (marked != d->encoding)
            d->report.basis = TEXT_EVIDENT;
        d->encoding = marked;
        d->settled = true;
    } else if (d->encoding == ENCODING_UTF16 || d->encoding == ENCODING_UTF32) {
        d->encoding = wide_order(d->encoding, in);
    }
    return len;
}

/* ---- all octets ------------------------------------------------------------------------------ */

static bool choose(struct text_decoder *d, uint8_t encoding, enum text_basis basis)
{
    d->encoding = encoding;
    d->report.basis = basis;
    d->settled = true;
    return true;
}

static bool is_latin(enum code_table_id table)
{
    return code_table_at(table, 0, 0xe9) <= LAST_LATIN;
}

/* Tells whether there are too many runs of octets above 127 for a text in a Latin alphabet. */
static bool is_crowded(const struct text_evidence *seen)
{
    return seen->crowded > seen->high / ONE_CROWDED_IN;
}

/* Tells whether the evidence for UTF-8 outweighs a label under which nothing was lost. Short words
 * in capitals can be valid UTF-8 by chance, as ФЗ is in ISO 8859-5. So it takes octets that no real
 * text in the labelled set would have. */
static bool outweighs_label(const struct text_decoder *d)
{
    const struct text_evidence *seen = &d->seen;
    const struct encoding *e = &encodings[d->encoding];
    const enum code_table_id table = e->scheme == SCHEME_ISO_2022 ? graphic_sets[d->at.g[1]].table
                                                                  : (enum code_table_id)e->table;

    if (seen->has_c1 || seen->long_ones || seen->utf8_in_word)
        return true;
    return is_latin(table) ? seen->of_latin1 || seen->likely >= TELLING_IN_LATIN
                           : seen->likely >= TELLING_IN_ALPHABETS;
}

/* Tells whether the text is UTF-8 although another set is stated. Chinese and Korean names of two
 * characters can be valid UTF-8 by chance, so the labels of these sets are not given up as
 * easily. */
static bool is_utf8_instead(const struct text_decoder *d)
{
    const struct text_evidence *seen = &d->seen;
    const enum scheme scheme = encodings[d->encoding].scheme;
    const bool has_pairs =
        (scheme >= SCHEME_PAIRS && scheme <= SCHEME_EUC_TW) || d->report.other_set;

    if (seen->bad || !seen->high)
        return false;
    if (d->report.lost)
        return seen->likely > 0;
    /* Programs set MIME labels by habit, but choose an escape sequence or T.61 on purpose. So we
     * believe these as long as the octets are valid in the set. */
    if (d->encoding == ENCODING_X400 && !seen->has_c1 &&
        (!d->at.g1_presumed || d->first_g1 == CHARSET_T61))
        return false;
    if (has_pairs)
        return seen->long_ones >= 2 || seen->likely >= TELLING_IN_PAIRS;
    return seen->likely > seen->unlikely && outweighs_label(d);
}

/* Tells whether the label may be right after all. That is so if the only evidence for UTF-8 is one
 * character, which by the label is a capital letter and a sign that may follow one: "AMANHÃ…" in
 * windows-1252 reads "AMANHÅ" in UTF-8. The first octet 0xc2 is excepted, because few words end in
 * that letter, while common signs of UTF-8 begin with it. */
static bool may_be_as_labelled(const struct text_decoder *d)
{
    enum { NO_BREAK_SPACE = 0xa0, EN_DASH = 0x2013, ELLIPSIS = 0x2026, FIRST_OF_C3 = 0xc0 };
    const struct encoding *e = &encodings[d->encoding];
    uint32_t sign;

    if (d->x400 || e->scheme != SCHEME_OCTETS || d->report.lost || d->seen.high != 2 ||
        d->seen.code < FIRST_OF_C3)
        return false;
    sign = code_table_at((enum code_table_id)e->table, 0, (uint8_t)(0x80 | (d->seen.code & 0x3f)));
    return sign == NO_BREAK_SPACE || (sign >= EN_DASH && sign <= ELLIPSIS);
}

static enum text_basis fallback_basis(const struct text_decoder *d)
{
    const struct encoding *e = &encodings[d->fallback];
    const bool latin = e->scheme == SCHEME_OCTETS && is_latin((enum code_table_id)e->table);

    return d->unknown_label || (latin && is_crowded(&d->seen)) ? TEXT_GUESSED : TEXT_ASSUMED;
}

/* Tells whether a teletex string is really ISO 8859-1. Only octets without a meaning in T.61 can
 * show that: the ü of ISO 8859-1, for example, is a valid þ there. */
static bool is_latin1_instead_of_t61(const struct text_decoder *d)
{
    return d->first_g1 == CHARSET_T61 && !d->at.g1_designated && d->at.strays > d->at.accents &&
           d->seen.letter_in_word && !is_crowded(&d->seen);
}

/* If a general text uses the left or right half of the code without an escape sequence for it, we
 * choose the set from its parameters. */
static bool judge_undesignated(struct text_decoder *d)
{
    const bool variant = graphic_set_is_variant(d->named_g0);
    const bool left_open =
        d->named_g0 && !d->at.g0_designated && (variant || (!d->seen.high && !d->at.g1_designated));
    const bool right_open = d->rivals_g1 && d->at.g1_presumed;

    if (!left_open && !right_open)
        return false;
    if (left_open && d->named_g0 != SET_UNKNOWN)
        d->first_g0 = d->named_g0;
    if (right_open && d->names_latin1 && !is_crowded(&d->seen))
        d->first_g1 = CHARSET_8859_1;
    choose(d, ENCODING_X400,
           right_open || !variant || d->rivals_g0 ? TEXT_GUESSED : TEXT_AS_LABELLED);
    /* A two-octet set in the left half is only a trial, which the next pass may revoke. */
    d->settled = variant || !d->first_g0;
    return true;
}

static bool judge_x400(struct text_decoder *d)
{
    if (d->attempt > 0) {
        d->first_g0 = d->report.lost ? CHARSET_ASCII : d->first_g0;
        return d->report.lost && choose(d, ENCODING_X400, TEXT_GUESSED);
    }
    if (d->at.g[1] != CHARSET_UTF8 && !d->report.unknown_set && is_utf8_instead(d)) {
        d->upper_half = ENCODING_UTF8;
        return choose(d, ENCODING_X400, TEXT_EVIDENT);
    }
    if (is_latin1_instead_of_t61(d)) {
        d->upper_half = ENCODING_1252;
        return choose(d, ENCODING_X400, TEXT_GUESSED);
    }
    /* The unknown set may be a coding that changes both halves, so even the ASCII is in doubt. */
    if (d->report.unknown_set && !d->report.lost)
        d->report.basis = TEXT_GUESSED;
    if (d->at.g[1] != CHARSET_ASCII || d->labelled || d->report.unknown_set || !d->report.lost ||
        !d->seen.high)
        return judge_undesignated(d);
    d->upper_half = d->fallback;
    return choose(d, ENCODING_X400, fallback_basis(d));
}

/* Judges a text that was read as UTF-8, because its label said so or because it had none. */
static bool judge_utf8(struct text_decoder *d)
{
    if (d->x400 && d->seen.designates) {
        d->upper_half = d->seen.high && !d->seen.bad ? ENCODING_UTF8 : ENCODING_NONE;
        return choose(d, ENCODING_X400, TEXT_EVIDENT);
    }
    if (d->seen.bad <= d->seen.likely) { /* at worst damaged, or with a footer in another set */
        if (!d->labelled && d->seen.high)
            d->report.basis = TEXT_EVIDENT;
        return false;
    }
    return choose(d, d->fallback, fallback_basis(d));
}

/* Tries in turn the sets that programs are known to send under this label by mistake. The first
 * that loses nothing is taken; if there is none, the label stands. */
static bool try_mistaken(struct text_decoder *d)
{
    const char *next =
        d->attempt < MISTAKEN_MAX ? encodings[d->claimed].mistaken_for[d->attempt] : NULL;

    if (!next)
        return d->attempt > 0 && choose(d, d->claimed, TEXT_AS_LABELLED);
    d->encoding = encoding_by_label(next);
    d->report.basis = TEXT_GUESSED;
    return true;
}

static bool seems_mistaken(const struct text_decoder *d)
{
    switch (encodings[d->encoding].scheme) {
    case SCHEME_OCTETS: return d->report.lost > 0;
    case SCHEME_ISO_2022:
        return d->seen.high && !d->seen.designates &&
               (d->report.lost || d->encoding == ENCODING_2022_JP);
    default: return d->report.lost > d->seen.high / ONE_LOST_IN;
    }
}

bool detect_at_end(struct text_decoder *d)
{
    const enum scheme scheme = encodings[d->encoding].scheme;

    if (d->encoding == ENCODING_X400)
        return judge_x400(d);
    if (d->attempt > 0)
        return d->report.lost && try_mistaken(d);
    /* CR LF in single octets shows that a text labelled UTF-16 or UTF-32 was recoded without a
     * change of its label. */
    if (is_wide(d->encoding))
        return d->seen.has_crlf && !d->seen.has_nul && !d->seen.bad &&
               choose(d, ENCODING_UTF8, TEXT_EVIDENT);
    if (d->seen.designates_pairs && !d->seen.high && scheme != SCHEME_ISO_2022)
        return choose(d, d->x400 ? ENCODING_X400 : ENCODING_2022_JP, TEXT_EVIDENT);
    if (scheme == SCHEME_UTF8)
        return judge_utf8(d);
    if (is_utf8_instead(d))
        return choose(d, ENCODING_UTF8, may_be_as_labelled(d) ? TEXT_GUESSED : TEXT_EVIDENT);
    return seems_mistaken(d) && try_mistaken(d);
}

/* ---- the name -------------------------------------------------------------------------------- */

static bool is_fit_label(const char *label)
{
    const size_t len =
        strspn(label, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.+");

    return len <= LABEL_MAX && !label[len];
}

static const char *name_in_x400(const struct text_decoder *d)
{
    const char *name = graphic_sets[d->at.g[1]].mime_name;

    if (d->upper_half)
        return encodings[d->upper_half].name;
    if (d->first_g0 || d->at.has_variant || (d->rivals_g1 && d->at.g1_presumed))
        return "unknown-8bit";
    if (!d->report.other_set && !d->report.unknown_set && !d->at.g[2] && !d->at.g[3])
        return name ? name : d->seen.high ? "unknown-8bit" : "us-ascii";
    if (d->seen.high || d->report.unknown_set)
        return "unknown-8bit";
    if (d->at.g[1] == SET_KS_X_1001)
        return encodings[ENCODING_2022_KR].name;
    return d->at.g[1] == SET_GB_2312 ? encodings[ENCODING_2022_CN].name : "iso-2022-jp-2";
}

const char *detected_charset_name(const struct text_decoder *d)
{
    const bool by_escapes = d->encoding == ENCODING_2022_JP && d->claimed != ENCODING_2022_JP;

    if (d->encoding == ENCODING_X400 || (by_escapes && d->at.g[1] != SET_KATAKANA))
        return name_in_x400(d);
    if (d->report.basis == TEXT_GUESSED && d->unknown_label && is_fit_label(d->unknown_label))
        return d->unknown_label;
    if (d->encoding == ENCODING_UTF8 && !d->labelled && !d->seen.high)
        return encodings[ENCODING_UNSTATED].name;
    return encodings[d->encoding].name;
}
