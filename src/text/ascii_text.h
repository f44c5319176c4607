/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers for the ASCII text of Internet protocols: checking for ASCII, and trimming white
 * space. */
#pragma once

#include "base/slice.h"

static inline bool text_is_ascii(struct slice text)
{
    uint64_t bits = 0, eight;
    size_t at = 0;

    for (; at + sizeof(eight) <= text.len; at += sizeof(eight)) {
        memcpy(&eight, text.p + at, sizeof(eight));
        bits |= eight;
    }
    for (; at < text.len; at++)
        bits |= text.p[at];
    return (bits & 0x8080808080808080U) == 0;
}

/* Returns true for a space or a control character. */
static inline bool text_is_blank(uint8_t c)
{
    return c <= ' ' || c == 0x7f;
}

/* Returns the text without leading and trailing spaces and control characters. */
static inline struct slice text_trim(struct slice text)
{
    while (text.len && text_is_blank(text.p[0]))
        text = slice_from(text, 1);
    while (text.len && text_is_blank(text.p[text.len - 1]))
        text.len--;
    return text;
}
