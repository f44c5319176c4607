/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers for parsers of text protocols that work on slices. They do for a slice what strspn(),
 * strpbrk() and strcasecmp() do for a string, skip a prefix, and read an octet in hexadecimal. A
 * NUL is never among a set of characters. */
#pragma once

#include "base/ascii.h"
#include "base/slice.h"

#define SCAN_DIGITS "0123456789"
#define SCAN_ALNUM  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" SCAN_DIGITS

/* Returns how many octets at the start of the text are among these characters. */
static inline size_t scan_span(struct slice text, const char *characters)
{
    size_t len = 0;

    while (len < text.len && text.p[len] && strchr(characters, text.p[len]))
        len++;
    return len;
}

/* Is every octet among these characters? That is also true of an empty text. */
static inline bool scan_has_only(struct slice text, const char *characters)
{
    return scan_span(text, characters) == text.len;
}

static inline bool scan_all(struct slice text, bool (*is_wanted)(uint8_t))
{
    while (text.len && is_wanted(*text.p))
        text = slice_from(text, 1);
    return text.len == 0;
}

static inline bool scan_has_any(struct slice text, const char *characters)
{
    while (*characters && !(text.len && memchr(text.p, *characters, text.len)))
        characters++;
    return *characters != '\0';
}

/* Is the text this word, in any case? */
static inline bool scan_is(struct slice text, const char *word)
{
    return slice_eq_nocase(text, slice_str(word));
}

/* If the text begins with the prefix, in any case, this moves *text behind it. */
static inline bool scan_skip(struct slice *text, const char *prefix)
{
    if (!slice_starts_with_nocase(*text, slice_str(prefix)))
        return false;
    *text = slice_from(*text, strlen(prefix));
    return true;
}

/* Reads the first two characters as hexadecimal digits. Returns their value, or -1. */
static inline int scan_hex_octet(struct slice text)
{
    if (text.len < 2 || ascii_hex_value(text.p[0]) < 0 || ascii_hex_value(text.p[1]) < 0)
        return -1;
    return ascii_hex_value(text.p[0]) * 16 + ascii_hex_value(text.p[1]);
}

/* Reads pairs of hexadecimal digits into text.len / 2 octets. False: a pair is something else. */
static inline bool scan_hex(struct slice text, uint8_t *to)
{
    for (int octet; (octet = scan_hex_octet(text)) >= 0; text = slice_from(text, 2))
        *to++ = (uint8_t)octet;
    return text.len < 2;
}

/* Takes 1 to max_digits decimal digits off the text. A number that is too large is UINT64_MAX. */
static inline bool scan_number(struct slice *text, size_t max_digits, uint64_t *number)
{
    uint64_t value = 0;
    size_t n = 0;

    for (; n < text->len && ascii_is_digit(text->p[n]); n++)
        value = value >= UINT64_MAX / 10 ? UINT64_MAX : value * 10 + (unsigned)(text->p[n] - '0');
    if (n == 0 || n > max_digits)
        return false;
    *number = value;
    *text = slice_from(*text, n);
    return true;
}
