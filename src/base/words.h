/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the words that an option or attribute allows. They are given in one string, as in
 * "low|normal|high". */
#pragma once

#include "base/buf.h"

/* Returns the index of the value among the words, ignoring case, or -1 if it is none of them. */
int words_find(const char *words, struct slice value);

static inline int words_index(const char *words, const char *value)
{
    return words_find(words, slice_str(value));
}

/* Appends "low, normal or high". */
void words_print(const char *words, struct buf *out);

/* Edit distance; two exchanged neighbours count as one error. WORDS_FAR for words longer than that.
 */
enum { WORDS_FAR = 64 };
unsigned words_distance(struct slice a, struct slice b);
/* The word that was probably meant: at most a third of the letters are wrong. Absent: none. */
struct slice words_nearest(const char *words, struct slice typed);
