/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes a text of any character set into UTF-8, a block at a time. This file sets a decoder up
 * from a MIME label or from X.400's parameters, and carries a character that is cut in two from one
 * block to the next. schemes.c and iso2022.c decode the characters, and detection.c decides whether
 * the label was true. */
#include "text/decoder_internal.h"
#include "text/graphic_sets.h"

#include <assert.h>

enum { IR_IA5 = 2, IR_T61_LEFT = 102 };

/* ---- beginning ------------------------------------------------------------------------------- */

void text_decoder_rewind(struct text_decoder *d)
{
    const struct encoding *e = &encodings[d->encoding];

    d->report.lost = 0;
    d->report.unknown_set = d->report.other_set = false;
    d->at = (struct text_position){.right = 1};
    if (e->scheme != SCHEME_ISO_2022)
        return;
    d->at.g[0] = d->first_g0;
    d->at.g[1] = d->x400 ? d->first_g1 : (uint8_t)e->table;
    /* IA5 has no second set, so SHIFT OUT means nothing there until one is designated. */
    d->at.has_g1 = d->claimed != ENCODING_UTF8 || !d->x400;
}

/* A fallback only says what the octets above 127 mean in a text that is not UTF-8. So it must be a
 * stateless encoding that has ASCII below. */
static bool can_fall_back(uint8_t encoding)
{
    const enum scheme scheme = encodings[encoding].scheme;

    return scheme != SCHEME_UTF8 && scheme != SCHEME_OCTETS_ALL && scheme < SCHEME_ISO_2022;
}

bool text_label_can_fall_back(const char *label)
{
    return can_fall_back(encoding_by_label(label));
}

static struct text_decoder begin(struct text_decoder d, const char *fallback)
{
    d.fallback = encoding_by_label(fallback);
    if (!can_fall_back(d.fallback))
        d.fallback = ENCODING_1252;
    d.encoding = d.claimed;
    d.report.charset = "unknown-8bit";
    text_decoder_rewind(&d);
    return d;
}

struct text_decoder text_decoder_for_label(const char *label, const char *fallback)
{
    const uint8_t found = encoding_by_label(label);
    const bool labelled = found > ENCODING_UNSTATED;

    return begin((struct text_decoder){.claimed = labelled ? found : ENCODING_UTF8,
                                       .labelled = labelled,
                                       .unknown_label = found == ENCODING_NONE ? label : NULL},
                 fallback);
}

static struct text_decoder for_g1(uint8_t set, const char *fallback)
{
    return begin((struct text_decoder){.claimed = ENCODING_X400,
                                       .first_g1 = set,
                                       .labelled = set != CHARSET_ASCII,
                                       .x400 = true},
                 fallback);
}

struct text_decoder text_decoder_for_set(enum charset upper, const char *fallback)
{
    /* In IA5 an escape is a character like any other (RFC 2157 6.1), until it designates a set. */
    if (upper == CHARSET_IA5)
        return begin((struct text_decoder){.claimed = ENCODING_UTF8,
                                           .first_g1 = CHARSET_8859_1,
                                           .x400 = true},
                     fallback);
    return for_g1(upper == CHARSET_NONE ? SET_UNKNOWN : (uint8_t)upper, fallback);
}

/* General text may name several sets without saying which is in the right half at first. This ranks
 * them, and of those with the highest rank the last is taken. */
static int claim_to_right_half(uint8_t set)
{
    const enum code_table_id table = graphic_sets[set].table;

    if (set == CHARSET_ASCII || graphic_set_is_variant(set))
        return 0;
    if (set == SET_UNKNOWN)
        return 1;
    return set == SET_KATAKANA || table == TABLE_JIS_0212 || table > TABLE_CNS_1 ? 2 : 3;
}

/* Notes what could be in the left half of a text that designates nothing there. */
static void name_left_half(struct text_decoder *d, const int64_t *registrations, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (registrations[i] == CHARSET_IR_ASCII || registrations[i] == IR_IA5 ||
            registrations[i] == IR_T61_LEFT)
            return;
    }
    for (size_t i = 0; i < count; i++) {
        const uint8_t set = graphic_set_by_registration(registrations[i]);

        if (set != SET_UNKNOWN && !graphic_set_is_variant(set) &&
            graphic_sets[set].size != SET_94_BY_94)
            continue;
        d->rivals_g0 |= d->named_g0 && d->named_g0 != set;
        if (!graphic_set_is_variant(d->named_g0))
            d->named_g0 = set;
    }
}

struct text_decoder text_decoder_for_registrations(const int64_t *registrations, size_t count,
                                                   const char *fallback)
{
    uint8_t g1 = CHARSET_ASCII;
    struct text_decoder d;

    for (size_t i = 0; i < count; i++) {
        const uint8_t set = graphic_set_by_registration(registrations[i]);

        if (claim_to_right_half(set) && claim_to_right_half(set) >= claim_to_right_half(g1))
            g1 = set;
    }
    d = for_g1(g1, fallback);
    for (size_t i = 0; i < count; i++) {
        const uint8_t set = graphic_set_by_registration(registrations[i]);

        d.rivals_g1 |= set != g1 && claim_to_right_half(set);
        d.names_latin1 |= set == CHARSET_8859_1;
    }
    name_left_half(&d, registrations, count);
    return d;
}

void text_decoder_take_literally(struct text_decoder *d)
{
    d->encoding = ENCODING_X400;
    d->settled = true;
    text_decoder_rewind(d);
}

/* ---- blocks ---------------------------------------------------------------------------------- */

/* Returns how many octets at the front are ASCII that can be copied as it is. This is the fast path
 * for most text. */
static size_t plain_run(const struct text_decoder *d, struct slice in)
{
    const enum scheme scheme = encodings[d->encoding].scheme;
    size_t n = 0;

    if (scheme == SCHEME_ISO_2022
            ? d->at.left || d->at.g[0] || d->at.single_shift || d->at.sequence || d->at.level
            : scheme == SCHEME_OCTETS_ALL || scheme > SCHEME_ISO_2022)
        return 0;
    while (n < in.len && in.p[n] < 0x80 && (in.p[n] >= ' ' || in.p[n] == '\r' || in.p[n] == '\n'))
        n++;
    return n;
}

/* Decodes what begins within the first `limit` octets; returns the number taken. */
static size_t take(struct decoding *x, struct slice in, size_t limit)
{
    struct text_decoder *d = x->decoder;
    size_t done = 0;

    if (limit && !d->at.begun) {
        d->at.begun = true;
        done = detect_at_beginning(d, in);
    }
    while (done < limit) {
        const size_t plain = plain_run(d, slice_sub(in, done, limit - done));

        if (plain)
            buf_append(x->out, in.p + done, plain);
        done += plain ? plain : scheme_take(x, &encodings[d->encoding], slice_from(in, done));
    }
    return done;
}

/* Returns the offset before which any character that begins is sure to be complete in this
 * block. */
static size_t sure_part(struct slice in, bool more)
{
    if (!more)
        return in.len;
    return in.len < TEXT_LOOKAHEAD ? 0 : in.len - TEXT_LOOKAHEAD + 1;
}

static void hold(struct text_position *at, struct slice rest)
{
    assert(rest.len <= sizeof(at->held));
    at->held_len = (uint8_t)rest.len;
    if (rest.len)
        memcpy(at->held, rest.p, rest.len);
}

/* Decodes the octets that were held back from the last block, completing them from the front of
 * *in, and moves *in behind what was used. */
static void take_held(struct decoding *x, struct slice *in, bool more)
{
    struct text_position *at = &x->decoder->at;
    const struct slice front = slice_sub(*in, 0, TEXT_LOOKAHEAD);
    const size_t held = at->held_len;
    uint8_t octets[2 * TEXT_LOOKAHEAD];
    const struct slice joined = slice_make(octets, held + front.len);
    const size_t sure = sure_part(joined, more || front.len < in->len);
    size_t done;

    memcpy(octets, at->held, held);
    if (front.len)
        memcpy(octets + held, front.p, front.len);
    done = take(x, joined, sure < held ? sure : held);
    hold(at, done < held ? slice_from(joined, done) : SLICE_NONE);
    *in = slice_from(*in, done < held ? in->len : done - held);
}

void text_decoder_feed(struct text_decoder *d, struct slice in, bool more, struct buf *out)
{
    struct decoding x = {d, out};

    if (d->attempt == 0 && !d->settled)
        evidence_gather(&d->seen, in, more);
    if (d->at.held_len)
        take_held(&x, &in, more);
    if (in.len)
        hold(&d->at, slice_from(in, take(&x, in, sure_part(in, more))));
    if (!more) {
        iso2022_end(&x);
        scheme_end(&x);
    }
}

bool text_decoder_reconsider(struct text_decoder *d)
{
    if (!d->settled && detect_at_end(d)) {
        d->attempt++;
        text_decoder_rewind(d);
        return true;
    }
    d->settled = true;
    d->report.charset = detected_charset_name(d);
    return false;
}

bool text_decoder_only_omits(const struct text_decoder *d)
{
    return d->encoding == ENCODING_UTF8 && !d->report.lost;
}

/* ---- texts in memory ------------------------------------------------------------------------- */

struct text_report text_decoder_run(struct text_decoder d, struct slice in, struct buf *out)
{
    const size_t start = out->len;

    do {
        out->len = start;
        text_decoder_feed(&d, in, false, out);
    } while (text_decoder_reconsider(&d));
    return d.report;
}

size_t charset_to_utf8(struct slice in, enum charset upper, struct buf *out)
{
    return (size_t)text_decoder_run(text_decoder_for_set(upper, NULL), in, out).lost;
}

/* BMPString has no surrogate pairs, but senders use them, so we read it as UTF-16. */
size_t charset_wide_to_utf8(struct slice in, unsigned width, struct buf *out)
{
    const struct text_decoder d = {.claimed = width == 2 ? ENCODING_UTF16_BE : ENCODING_UTF32_BE,
                                   .settled = true};

    return (size_t)text_decoder_run(begin(d, NULL), in, out).lost;
}
