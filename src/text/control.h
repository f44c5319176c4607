/* SPDX-License-Identifier: Apache-2.0 */
/* Tells which characters control the program that displays a text, instead of being displayed. Code
 * that shows a stranger's text to people (terminals, logs, file names) uses this to keep them
 * out. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* These are C0, DEL and C1, with which a terminal is given commands; Unicode's own line ends; and
 * the marks, embeddings, overrides and isolates of its Bidi_Control property, with which a name
 * that ends in "fdp.exe" can be made to look like a PDF file. */
static inline bool text_is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0x61c || code == 0x200e ||
           code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}
