/* SPDX-License-Identifier: Apache-2.0 */
/* Names the character sets in which we write X.400, and encodes UTF-8 text in them. They are IA5,
 * T.61 (teletex), parts of ISO 8859 with the escape sequences of ISO 2022 that general-text uses
 * (RFC 1502), and UTF-8 as ISO-IR 196. It also chooses a set that holds a text, and makes a
 * stranger's text safe for a terminal.
 *
 * decoder.h reads these sets and many more; spelling.h finds substitutes for the characters that a
 * set lacks. */
#pragma once

#include "base/buf.h"
#include "base/slice.h"
#include "text/utf8.h"

#include <stdint.h>

/* These numbers are stored, so they cannot change. */
enum charset {
    CHARSET_ASCII,  /* nothing in the upper half */
    CHARSET_8859_1, /* those of ISO 8859: the part is the upper half, ASCII the lower */
    CHARSET_8859_2,
    CHARSET_8859_5,
    CHARSET_8859_6,
    CHARSET_8859_7,
    CHARSET_8859_8,
    CHARSET_8859_9,
    CHARSET_8859_3,
    CHARSET_8859_4,
    CHARSET_8859_10,
    CHARSET_8859_15,
    CHARSET_T61, /* ISO-IR 103, accents in front of their letter */
    CHARSET_UTF8,
    CHARSET_COUNT,
    CHARSET_NONE = -1,
    CHARSET_IA5 = -2, /* reading only: it should be ASCII, and may be anything */
};

/* The registrations of the control characters, and of ASCII as lower half */
enum { CHARSET_IR_C0 = 1, CHARSET_IR_ASCII = 6 };

const char *charset_name(enum charset set); /* "ISO 8859-1" */
/* The number in the International Register of Coded Character Sets: 100 is ISO 8859-1. */
int charset_registration(enum charset set);
/* CHARSET_NONE: not one of ours. The registrations of lower halves (2, 6, 102) and of control
 * characters (1, 77, 106, 107) are CHARSET_ASCII. */
enum charset charset_by_registration(int64_t registration);
/* Returns the name of a registered set, including those that we only read, such as "KS X 1001".
 * Returns NULL for a set that we do not have. */
const char *charset_registration_name(int64_t registration);

/* Returns the part of a block of UTF-8 that can be processed. If more follows, the last character
 * is left out, because it may be incomplete. */
struct slice charset_utf8_block(struct slice in, bool more);
/* Returns the character of an octet in windows-1252. The five undefined octets give the control
 * characters with the same numbers. */
uint32_t charset_windows_1252(uint8_t octet);

/* Encodes one character, and returns the number of its octets, or 0 if the set lacks it. */
size_t charset_encode(uint32_t code, enum charset set, uint8_t octets[UTF8_MAX]);
/* Converts UTF-8 to the given set and appends at most limit octets (SIZE_MAX for no limit), without
 * escape sequences. Missing characters and invalid UTF-8 become '?'. Returns how many did. */
size_t charset_from_utf8(struct slice utf8, enum charset set, size_t limit, struct buf *out);
/* Converts UTF-8 to the contents of a BMPString, or of a UniversalString if a character needs that,
 * and appends them. Returns the octets per character, 2 or 4. */
unsigned charset_utf8_to_wide(struct slice utf8, size_t max_chars, struct buf *out);
/* Returns the first set that holds the whole text, in the order of enum charset but skipping
 * T.61. */
enum charset charset_choose(struct slice utf8);
/* Appends the escape sequence that designates the set's upper half (ESC 2/13 4/1). */
void charset_put_designation(enum charset set, struct buf *out);

/* Appends a text in a form that is safe for a terminal. Control characters other than line feed and
 * tab become '?', a CR before LF and control sequences for emphasis are dropped, and broken UTF-8
 * becomes U+FFFD. Each line feed is followed by indent blanks. */
void utf8_put_safe(struct slice in, unsigned indent, struct buf *out);
