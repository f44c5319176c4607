/* SPDX-License-Identifier: Apache-2.0 */
/* Small helpers for the text of Internet protocols, which is ASCII: testing for it, and trimming
 * blanks. */
#pragma once

#include "base/slice.h"

static inline bool text_is_ascii(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (text.p[i] > 0x7f)
            return false;
    }
    return true;
}

/* A space or a control character. */
static inline bool text_is_blank(uint8_t c)
{
    return c <= ' ' || c == 0x7f;
}

/* Returns the text without spaces and control characters at its two ends. */
static inline struct slice text_trim(struct slice text)
{
    while (text.len && text_is_blank(text.p[0]))
        text = slice_from(text, 1);
    while (text.len && text_is_blank(text.p[text.len - 1]))
        text.len--;
    return text;
}
