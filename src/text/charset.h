/* SPDX-License-Identifier: Apache-2.0 */
/* The character sets in which we write X.400: IA5, T.61 (teletex), parts of ISO 8859, with the
 * escape sequences of ISO 2022 that general-text uses (RFC 1502), and UTF-8 as ISO-IR 196.
 * decoder.h reads these and many more; spelling.h writes a text that its set cannot hold. */
#pragma once

#include "base/buf.h"
#include "base/slice.h"
#include "text/utf8.h"

#include <stdbool.h>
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
/* Also of the sets that are only read: "KS X 1001". NULL: we do not have it. */
const char *charset_registration_name(int64_t registration);

/* Returns the part of a block of UTF-8 that can be processed. If more follows, the last character
 * is left out, because it may be incomplete. */
struct slice charset_utf8_block(struct slice in, bool more);
/* The character of an octet. The five that have none stand for the controls of their number. */
uint32_t charset_windows_1252(uint8_t octet);

/* The octets of one character; 0: the set does not have it. */
size_t charset_encode(uint32_t code, enum charset set, uint8_t octets[UTF8_MAX]);
/* Appends UTF-8 in the given set, without escape sequences; missing characters and invalid UTF-8
 * become '?'; returns their number. limit: maximum octets, or SIZE_MAX. */
size_t charset_from_utf8(struct slice utf8, enum charset set, size_t limit, struct buf *out);
/* Appends UTF-8 as the contents of a BMPString, or of a UniversalString when a character needs it;
 * returns the octets of a character, 2 or 4. */
unsigned charset_utf8_to_wide(struct slice utf8, size_t max_chars, struct buf *out);
/* The first set, in the order of enum charset without T.61, that holds all of it. */
enum charset charset_choose(struct slice utf8);
/* Appends the escape sequence that designates the set's upper half (ESC 2/13 4/1). */
void charset_put_designation(enum charset set, struct buf *out);

/* Appends in for a terminal: control characters but line feed and tab become '?', CR before LF and
 * control sequences for emphasis go away, broken UTF-8 becomes U+FFFD. After each line feed comes
 * indent blanks. */
void utf8_put_safe(struct slice in, unsigned indent, struct buf *out);
