/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies characters that control the display instead of being displayed. Code that puts
 * untrusted text into terminals, logs or file names uses this to filter them out. */
#pragma once

#include <stdint.h>

/* Returns true for C0, DEL and C1, which can send commands to a terminal; for the Unicode line and
 * paragraph separators; and for the Bidi_Control characters, which can make a name that ends in
 * "fdp.exe" look like a PDF file. */
static inline bool text_is_control(uint32_t code)
{
    if (code < 0xa0)
        return code < 0x20 || code >= 0x7f;
    if (code == 0x61c || code == 0x200e || code == 0x200f) /* directional marks */
        return true;
    if (code >= 0x2028 && code <= 0x202e) /* separators, embeddings and overrides */
        return true;
    return code >= 0x2066 && code <= 0x2069; /* directional isolates */
}
