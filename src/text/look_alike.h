/* SPDX-License-Identifier: Apache-2.0 */
/* Finds characters in a name that cannot be seen, or that pass for a character of ASCII: the curly
 * apostrophe and the dashes of a word processor, or a Cyrillic letter in a Latin word. Accents, and
 * words that are wholly in another script, are what they seem and are left alone. */
#pragma once

#include "base/buf.h"

struct look_alike {
    uint32_t code;
    const char *what; /* "a curly apostrophe" */
};

/* Returns whether UTF-8 text has such characters. If so, *first is the first of them, and the text
 * as people would type it is appended to plain. */
bool look_alike_find(struct slice text, struct look_alike *first, struct buf *plain);
