/* SPDX-License-Identifier: Apache-2.0 */
/* The characters that act on what displays a text, instead of being displayed. Whatever shows a
 * stranger's text to people (terminals, logs, file names) asks here which they are. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* C0, DEL and C1, with which a terminal is given commands; Unicode's own line ends; and the marks,
 * embeddings, overrides and isolates of its Bidi_Control property, with which a name that ends in
 * "fdp.exe" can be made to look like a PDF file. */
static inline bool text_is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0x61c || code == 0x200e ||
           code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}
