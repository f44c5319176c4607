/* SPDX-License-Identifier: Apache-2.0 */
/* The one way from octets to UTF-8, for Internet mail and X.400 (docs/internals/text.md).
 *
 * Whether a label is true is known only at the end of a text. So the decoder believes it, gathers
 * evidence as it goes, and may then ask for the text again:
 *
 *     struct text_decoder d = text_decoder_for_label(label, fallback);
 *     do {
 *         forget what was made; for each block: text_decoder_feed(&d, block, more, &out);
 *     } while (text_decoder_reconsider(&d));
 *
 * A decoder owns nothing. A copy of it goes on from where the copy was made. */
#pragma once

#include "text/charset.h"
#include "text/utf8.h"

/* Says on what grounds the character set of a text was chosen. */
enum text_basis {
    TEXT_AS_LABELLED,
    TEXT_EVIDENT, /* the octets show their set: byte order mark, UTF-8, escape sequences */
    TEXT_ASSUMED, /* in the fallback, for want of a usable label, and it looks like that */
    TEXT_GUESSED, /* it may well be in another set */
};

struct text_report {
    /* The MIME name under which the original octets should travel: the set that they were read
     * in, a label that we do not know, or "unknown-8bit". It may be the caller's label. */
    const char *charset;
    uint64_t lost; /* characters that could not be read; U+FFFD stands for each */
    enum text_basis basis;
    bool unknown_set; /* ISO 2022 names a set that we do not have */
    bool other_set;   /* or one that we can read and not write, such as those of East Asia */
};

/* Should the reader be told, and get the original octets? */
static inline bool text_is_doubtful(const struct text_report *report)
{
    return report->lost || report->basis == TEXT_GUESSED;
}

enum { TEXT_LOOKAHEAD = 8 }; /* octets of the longest character or escape sequence */

/* What the octets say about themselves, whatever their label. */
struct text_evidence {
    uint32_t high, crowded;         /* octets above 127; those that follow two such */
    uint32_t likely, unlikely, bad; /* sequences of UTF-8: characters of daily use, others, none */
    uint32_t long_ones;             /* the likely ones of three and four octets */
    uint32_t of_latin1;             /* those of ISO 8859-1 */
    uint32_t code;                  /* the last character of UTF-8 */
    uint8_t sequence[UTF8_MAX];     /* the one in progress */
    uint8_t length, missing;
    uint8_t before[2];
    bool designates, designates_pairs, has_nul, has_crlf;
    bool has_c1;         /* octets 128 to 159 */
    bool letter_in_word; /* a letter of ISO 8859-1 stands beside one of ASCII */
    bool utf8_in_word;   /* what may be UTF-8 stands beside a small letter of ASCII */
};

/* The state of a coding at some point of a text. */
struct text_position {
    uint8_t g[4], left, right, single_shift; /* ISO 2022: G0 to G3, and which are invoked */
    bool has_g1;
    bool g0_designated, g1_designated;
    bool g1_presumed;         /* it was used before any designation */
    bool has_variant;         /* of ISO 646, but for those of Japan and China */
    uint8_t sequence;         /* enum sequence_state */
    int8_t level;             /* half lines above the line, or below it */
    bool level_marked;        /* by ^ or _ */
    uint32_t accents, strays; /* T.61: letters with an accent; octets without a meaning */
    bool begun, shifted;      /* shifted: UTF-7 and HZ are beyond ASCII */
    uint8_t bit_count;
    uint16_t surrogate;
    uint32_t bits;
    uint8_t held[TEXT_LOOKAHEAD], held_len;
};

struct text_decoder {
    struct text_report report; /* complete when reconsidering has returned false */

    /* The rest is private. Encodings are places in the table of encodings.c. */
    const char *unknown_label;
    uint8_t claimed, fallback, encoding;
    uint8_t first_g0, first_g1;
    uint8_t named_g0; /* general text that does not name ASCII: what it names in its place */
    bool rivals_g0, rivals_g1, names_latin1; /* rivals: several sets that it names could be there */
    uint8_t upper_half; /* if not 0, the encoding of octets above 127, whatever is designated */
    uint8_t attempt;
    bool labelled, x400, literal, settled;
    struct text_position at;
    struct text_evidence seen;
};

/* For MIME. label may be NULL, and is borrowed. fallback: the label of text that has no usable one
 * and is not UTF-8; NULL: windows-1252. */
struct text_decoder text_decoder_for_label(const char *label, const char *fallback);
/* For X.400: IA5String (CHARSET_IA5), TeletexString (CHARSET_T61), or any string of ISO 2022 that
 * begins with this upper half. CHARSET_NONE: with one that we do not have. */
struct text_decoder text_decoder_for_set(enum charset upper, const char *fallback);
/* For general text, by the registrations in its parameters. */
struct text_decoder text_decoder_for_registrations(const int64_t *registrations, size_t count,
                                                   const char *fallback);
/* Makes a new decoder for X.400 read as release 0.2 has: the label is believed, and IA5 is
 * ISO 8859-1. */
void text_decoder_take_literally(struct text_decoder *d);

/* Takes all of in and appends UTF-8, at most three octets for each. Where a text is cut into blocks
 * makes no difference. Control characters stay, but for the control functions of ISO 2022 and
 * teletex, and a byte order mark at the beginning. */
void text_decoder_feed(struct text_decoder *d, struct slice in, bool more, struct buf *out);
/* Call this after the last block. If it returns true, the decoder has chosen another character set
 * and must be fed the text again from the start. That happens at most three times. */
bool text_decoder_reconsider(struct text_decoder *d);
/* After reconsidering: to read the same text once more, in the same way. */
void text_decoder_rewind(struct text_decoder *d);

/* After reconsidering: was the text good UTF-8, of which at most a mark was left out? */
bool text_decoder_only_omits(const struct text_decoder *d);

/* Runs all passes over a text in memory, and appends the result to out. */
struct text_report text_decoder_run(struct text_decoder d, struct slice in, struct buf *out);
/* The same with text_decoder_for_set(); returns the number of characters lost. */
size_t charset_to_utf8(struct slice in, enum charset upper, struct buf *out);
/* BMPString (width 2) or UniversalString (width 4). */
size_t charset_wide_to_utf8(struct slice in, unsigned width, struct buf *out);

/* Our name for the set of a label, the same for all its labels; NULL: it names none that we know.
 */
const char *text_label_name(const char *label);
/* Can this label serve as a fallback? One that cannot is treated like NULL. */
bool text_label_can_fall_back(const char *label);
