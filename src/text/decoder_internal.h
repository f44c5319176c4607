/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the parts of the text decoder: the table of encodings, the code that decodes one
 * character of each, and the detection of wrong labels. Private to text/. */
#pragma once

#include "text/code_tables.h"
#include "text/decoder.h"
#include "text/iso2022.h"

/* How octets are grouped into characters. Those before ISO 2022 have no state. */
enum scheme {
    SCHEME_UTF8,
    SCHEME_OCTETS,     /* one octet per character; ASCII below 128 */
    SCHEME_OCTETS_ALL, /* one octet per character, all from the table */
    SCHEME_PAIRS,      /* one octet for ASCII, two for any other character */
    SCHEME_SHIFT_JIS,
    SCHEME_GB18030,
    SCHEME_EUC_JP,
    SCHEME_EUC_TW,
    SCHEME_ISO_2022,
    SCHEME_HZ,
    SCHEME_UTF7,
    SCHEME_UTF16_LE,
    SCHEME_UTF16_BE,
    SCHEME_UTF32_LE,
    SCHEME_UTF32_BE,
    SCHEME_USER_DEFINED,
};

/* ---- encodings.c ----------------------------------------------------------------------------- */

enum { MISTAKEN_MAX = 2 };

struct encoding {
    const char *name;
    enum scheme scheme;
    unsigned table; /* enum code_table_id; with ISO 2022 the place of the first G1 */
    const char *labels;
    const char *mistaken_for[MISTAKEN_MAX]; /* what programs write under this label by mistake */
};

/* Indices into encodings[]. */
enum {
    ENCODING_NONE,
    ENCODING_UNSTATED, /* labels that say nothing about octets above 127 */
    ENCODING_UTF8,
    ENCODING_UTF16, /* either order */
    ENCODING_UTF16_LE,
    ENCODING_UTF16_BE,
    ENCODING_UTF32,
    ENCODING_UTF32_LE,
    ENCODING_UTF32_BE,
    ENCODING_1252,
    ENCODING_X400,
    ENCODING_2022_JP,
    ENCODING_2022_KR,
    ENCODING_2022_CN,
};

extern const struct encoding encodings[];

uint8_t encoding_by_label(const char *label);

/* ---- schemes.c, iso2022.c -------------------------------------------------------------------- */

struct decoding {
    struct text_decoder *decoder;
    struct buf *out;
};

/* Each takes a character or a control function and returns the number of its octets. in has
 * TEXT_LOOKAHEAD octets or all that are left. */
size_t scheme_take(struct decoding *x, const struct encoding *encoding, struct slice in);
size_t iso2022_take(struct decoding *x, struct slice in);
/* These are called at the end of the text, and count what is unfinished as lost. */
void iso2022_end(struct decoding *x);
void scheme_end(struct decoding *x);
/* Appends a character that a code table has given. The code 0 counts as a lost character. */
void decoding_put(struct decoding *x, uint32_t code);
/* A character of a set of 94 by 94; the high bits of the octets are ignored. */
uint32_t scheme_square_at(enum code_table_id table, uint8_t row, uint8_t cell);

/* ---- detection.c ----------------------------------------------------------------------------- */

void evidence_gather(struct text_evidence *seen, struct slice in, bool more);
/* Looks at the first octets for a byte order mark, whose length is returned, or for the byte order
 * of UTF-16. */
size_t detect_at_beginning(struct text_decoder *d, struct slice in);
/* Weighs the evidence after a pass. Returns true if it has chosen another way to read the text. */
bool detect_at_end(struct text_decoder *d);
/* Returns the name for text_report.charset. */
const char *detected_charset_name(const struct text_decoder *d);
