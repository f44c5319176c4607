/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes text in any character set into UTF-8. All text from Internet mail and X.400 is decoded
 * here (docs/internals/text.md).
 *
 * Whether a label (the declared character set) is true is known only at the end of a text. So the
 * decoder believes it, gathers evidence as it goes, and may then ask for the text again:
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
    TEXT_ASSUMED, /* there was no usable label, and the fallback set looks right */
    TEXT_GUESSED, /* it may well be in another set */
};

struct text_report {
    /* The MIME name under which the original octets should travel: the set that they were read
     * in, a label that we do not know, or "unknown-8bit". It may be the caller's label. */
    const char *charset;
    uint64_t lost; /* characters that could not be read; U+FFFD stands for each */
    enum text_basis basis;
    bool unknown_set; /* ISO 2022 names a set that we do not have */
    bool other_set;   /* it names a set that we read but cannot write (East Asia) */
};

/* Should the reader be told, and get the original octets? */
static inline bool text_is_doubtful(const struct text_report *report)
{
    return report->lost || report->basis == TEXT_GUESSED;
}

enum { TEXT_LOOKAHEAD = 8 }; /* octets of the longest character or escape sequence */

/* The evidence that the octets give about their character set, whatever their label says. */
struct text_evidence {
    uint32_t high, crowded; /* octets above 127; those that follow two such */
    /* Sequences of UTF-8 for characters in daily use, for rare ones, and malformed ones. */
    uint32_t likely, unlikely, bad;
    uint32_t long_ones;         /* the likely ones of three and four octets */
    uint32_t of_latin1;         /* the likely ones that ISO 8859-1 has */
    uint32_t code;              /* the last character of UTF-8 */
    uint8_t sequence[UTF8_MAX]; /* the sequence of UTF-8 in progress */
    uint8_t length, missing;
    uint8_t before[2];
    bool designates, designates_pairs, has_nul, has_crlf;
    bool has_c1;         /* octets 128 to 159 */
    bool letter_in_word; /* a letter of ISO 8859-1 stands beside one of ASCII */
    bool utf8_in_word;   /* what may be UTF-8 stands beside a small letter of ASCII */
};

/* The state of a stateful encoding, such as ISO 2022, at some point of a text. */
struct text_position {
    uint8_t g[4], left, right, single_shift; /* ISO 2022: G0 to G3, and which are invoked */
    bool has_g1;
    bool g0_designated, g1_designated;
    bool g1_presumed;         /* G1 was used before any designation */
    bool has_variant;         /* a national ISO 646 was named, other than Japan's or China's */
    uint8_t sequence;         /* enum sequence_state */
    int8_t level;             /* half lines above the line, or below it */
    bool level_marked;        /* a ^ or _ has been written for this level */
    uint32_t accents, strays; /* T.61: letters with an accent; octets without a meaning */
    bool begun, shifted;      /* shifted: UTF-7 or HZ has left its ASCII mode */
    uint8_t bit_count;
    uint16_t surrogate;
    uint32_t bits;
    uint8_t held[TEXT_LOOKAHEAD], held_len;
};

struct text_decoder {
    struct text_report report; /* complete when reconsidering has returned false */

    /* The rest is private. Encodings are indices into the table of encodings.c. */
    const char *unknown_label;
    uint8_t claimed, fallback, encoding;
    uint8_t first_g0, first_g1;
    uint8_t named_g0; /* the set that a general text names instead of ASCII, if any */
    /* rivals_g0 and rivals_g1 say that the parameters name several sets which could be in G0 or
     * G1. */
    bool rivals_g0, rivals_g1, names_latin1;
    uint8_t upper_half; /* if not 0, the encoding of octets above 127, whatever is designated */
    uint8_t attempt;
    bool labelled, x400, literal, settled;
    struct text_position at;
    struct text_evidence seen;
};

/* Makes a decoder for MIME. label may be NULL, and is borrowed. fallback names the set for text
 * that has no usable label and is not UTF-8; NULL means windows-1252. */
struct text_decoder text_decoder_for_label(const char *label, const char *fallback);
/* Makes a decoder for a string of X.400: IA5String (CHARSET_IA5), TeletexString (CHARSET_T61), or
 * any string of ISO 2022 that begins with this set in its upper half. CHARSET_NONE stands for a set
 * that we do not have. */
struct text_decoder text_decoder_for_set(enum charset upper, const char *fallback);
/* Makes a decoder for general text, from the registration numbers in its parameters. */
struct text_decoder text_decoder_for_registrations(const int64_t *registrations, size_t count,
                                                   const char *fallback);
/* Makes a new decoder for X.400 behave as in release 0.2: the label is believed, and IA5 is read as
 * ISO 8859-1. */
void text_decoder_take_literally(struct text_decoder *d);

/* Consumes all of in and appends UTF-8, at most three octets for each. Where a text is cut into
 * blocks makes no difference. Control characters are passed on, except for the control functions of
 * ISO 2022 and teletex, and a byte order mark at the beginning. */
void text_decoder_feed(struct text_decoder *d, struct slice in, bool more, struct buf *out);
/* Call this after the last block. If it returns true, the decoder has chosen another character set
 * and must be fed the text again from the start. That happens at most three times. */
bool text_decoder_reconsider(struct text_decoder *d);
/* Once text_decoder_reconsider() has returned false, this prepares the decoder to read the same
 * text again in the same way. */
void text_decoder_rewind(struct text_decoder *d);

/* Once text_decoder_reconsider() has returned false, this tells whether the text was valid UTF-8,
 * so that decoding left out at most a byte order mark. */
bool text_decoder_only_omits(const struct text_decoder *d);

/* Runs all passes over a text in memory, and appends the result to out. */
struct text_report text_decoder_run(struct text_decoder d, struct slice in, struct buf *out);
/* Runs text_decoder_run() with text_decoder_for_set(). Returns the number of characters lost. */
size_t charset_to_utf8(struct slice in, enum charset upper, struct buf *out);
/* Decodes a BMPString (width 2) or a UniversalString (width 4). Returns the number of characters
 * lost. */
size_t charset_wide_to_utf8(struct slice in, unsigned width, struct buf *out);

/* Returns our name for the set of a label, which is the same for all its aliases, or NULL if we do
 * not know the label. */
const char *text_label_name(const char *label);
/* Can this label serve as a fallback? One that cannot is treated like NULL. */
bool text_label_can_fall_back(const char *label);
