/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes text in any character set into UTF-8. All text from Internet mail and X.400 is decoded
 * here (docs/internals/text.md).
 *
 * A label (the declared character set) can only be verified at the end of a text. The decoder
 * starts with the label, collects evidence while decoding, and may then require another pass:
 *
 *     struct text_decoder d = text_decoder_for_label(label, fallback);
 *     do {
 *         discard the output; for each block: text_decoder_feed(&d, block, more, &out);
 *     } while (text_decoder_reconsider(&d));
 *
 * A decoder owns no memory. It can be copied, and the copy resumes from the same position. */
#pragma once

#include "text/charset.h"
#include "text/utf8.h"

/* How the character set of a text was determined. */
enum text_basis {
    TEXT_AS_LABELLED,
    TEXT_EVIDENT, /* detected from a byte order mark, valid UTF-8 or escape sequences */
    TEXT_ASSUMED, /* there was no usable label, and the fallback set is plausible */
    TEXT_GUESSED, /* the chosen character set may well be wrong */
};

struct text_report {
    /* The MIME charset name to use for the original octets: the set in which they were decoded, an
     * unrecognised label, or "unknown-8bit". May point to the caller's label. */
    const char *charset;
    uint64_t lost; /* number of undecodable characters, each replaced by U+FFFD */
    enum text_basis basis;
    bool unknown_set; /* the ISO 2022 text uses an unsupported character set */
    bool other_set;   /* the text uses an East Asian set that we can decode but not encode */
};

/* Returns true if the recipient should be warned and given the original octets. */
static inline bool text_is_doubtful(const struct text_report *report)
{
    return report->lost || report->basis == TEXT_GUESSED;
}

enum { TEXT_LOOKAHEAD = 8 }; /* octets of the longest character or escape sequence */

/* Statistics on the input, used to detect its character set independently of the label. */
struct text_evidence {
    uint32_t high;    /* number of octets above 127 */
    uint32_t crowded; /* number of octets above 127 that follow two others above 127 */
    /* Counts of UTF-8 sequences: common characters, rare characters, and malformed sequences. */
    uint32_t likely, unlikely, bad;
    uint32_t long_ones;         /* common characters encoded in three or four octets */
    uint32_t of_latin1;         /* common characters that exist in ISO 8859-1 */
    uint32_t code;              /* the most recent UTF-8 character */
    uint8_t sequence[UTF8_MAX]; /* the incomplete UTF-8 sequence being read */
    uint8_t length, missing;
    uint8_t before[2];
    bool designates, designates_pairs, has_nul, has_crlf;
    bool has_c1;         /* the text contains octets from 128 to 159 */
    bool letter_in_word; /* an ISO 8859-1 letter is adjacent to an ASCII letter */
    bool utf8_in_word;   /* a possible UTF-8 sequence is adjacent to a lower-case ASCII letter */
};

/* The state of a stateful encoding, such as ISO 2022, at some point of a text. */
struct text_position {
    uint8_t g[4], left, right, single_shift; /* ISO 2022: G0 to G3, and which are invoked */
    bool has_g1;
    bool g0_designated, g1_designated;
    bool g1_presumed; /* G1 was used before any designation */
    /* a national ISO 646 variant was designated (not Japanese or Chinese) */
    bool has_variant;
    uint8_t sequence;         /* enum sequence_state */
    int8_t level;             /* superscript or subscript offset, in half lines */
    bool level_marked;        /* a ^ or _ has been written for this level */
    uint32_t accents, strays; /* T.61: counts of accented letters and of undefined octets */
    bool begun, shifted;      /* shifted: UTF-7 or HZ has left its ASCII mode */
    uint8_t bit_count;
    uint16_t surrogate;
    uint32_t bits;
    uint8_t held[TEXT_LOOKAHEAD], held_len;
};

struct text_decoder {
    struct text_report report; /* final once text_decoder_reconsider() has returned false */

    /* The rest is private. Encodings are indices into the table of encodings.c. */
    const char *unknown_label;
    uint8_t claimed, fallback, encoding;
    uint8_t first_g0, first_g1;
    uint8_t named_g0; /* the G0 set that a general text declares instead of ASCII, if any */
    /* rivals_g0 and rivals_g1 are set if the parameters declare several candidate sets for G0 or
     * G1. */
    bool rivals_g0, rivals_g1, names_latin1;
    uint8_t upper_half; /* if not 0, the encoding of octets above 127, whatever is designated */
    uint8_t attempt;
    bool labelled, x400, settled;
    struct text_position at;
    struct text_evidence seen;
};

/* Creates a decoder for MIME text. label may be NULL, and must outlive the decoder. fallback is the
 * character set for text that has no usable label and is not UTF-8; NULL means windows-1252. */
struct text_decoder text_decoder_for_label(const char *label, const char *fallback);
/* Creates a decoder for an X.400 string: IA5String (CHARSET_IA5), TeletexString (CHARSET_T61), or
 * any ISO 2022 string with this initial set in its upper half. CHARSET_NONE means an unsupported
 * set. */
struct text_decoder text_decoder_for_set(enum charset upper, const char *fallback);
/* Creates a decoder for general text, from the registration numbers in its parameters. */
struct text_decoder text_decoder_for_registrations(const int64_t *registrations, size_t count,
                                                   const char *fallback);
/* Makes a fresh X.400 decoder use the declared character set, whatever the octets look like. */
void text_decoder_take_literally(struct text_decoder *d);

/* Consumes the whole input and appends UTF-8, at most three octets per input octet. The result does
 * not depend on block boundaries. Control characters are passed through, except for ISO 2022 and
 * teletex control functions and a leading byte order mark. */
void text_decoder_feed(struct text_decoder *d, struct slice in, bool more, struct buf *out);
/* Call this after the last block. If it returns true, the decoder has chosen another character set
 * and must be fed the text again from the start. That happens at most three times. */
bool text_decoder_reconsider(struct text_decoder *d);
/* Once text_decoder_reconsider() has returned false, this prepares the decoder to read the same
 * text again in the same way. */
void text_decoder_rewind(struct text_decoder *d);

/* Returns true if the text was valid UTF-8, so that decoding removed at most a byte order mark.
 * Call this after text_decoder_reconsider() has returned false. */
bool text_decoder_only_omits(const struct text_decoder *d);

/* Runs all passes over a text in memory, and appends the result to out. */
struct text_report text_decoder_run(struct text_decoder d, struct slice in, struct buf *out);
/* Runs text_decoder_run() with text_decoder_for_set(). Returns the number of characters lost. */
size_t charset_to_utf8(struct slice in, enum charset upper, struct buf *out);
/* Decodes a BMPString (width 2) or a UniversalString (width 4). Returns the number of characters
 * lost. */
size_t charset_wide_to_utf8(struct slice in, unsigned width, struct buf *out);

/* Returns the canonical name for a character set label or alias, or NULL if the label is
 * unknown. */
const char *text_label_name(const char *label);
/* Returns true if the label can be used as a fallback character set. An unusable fallback is
 * treated as NULL. */
bool text_label_can_fall_back(const char *label);
