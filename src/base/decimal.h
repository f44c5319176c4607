/* SPDX-License-Identifier: Apache-2.0 */
/* Prints an integer into a buffer. It is for code that every message passes, such as logging, where
 * printf() would take ten times as long. */
#pragma once

#include "base/buf.h"

/* Appends the value, with zeros in front if it has fewer digits than least, which is at most 19. */
static inline void decimal_print(struct buf *out, int64_t value, unsigned least)
{
    char text[sizeof("-9223372036854775808")];
    uint64_t rest = value < 0 ? -(uint64_t)value : (uint64_t)value;
    size_t at = sizeof(text);

    do {
        text[--at] = (char)('0' + rest % 10);
        rest /= 10;
    } while (at > 1 && (rest || sizeof(text) - at < least));
    if (value < 0)
        text[--at] = '-';
    buf_append(out, text + at, sizeof(text) - at);
}
