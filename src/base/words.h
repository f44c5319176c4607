/* SPDX-License-Identifier: Apache-2.0 */
/* The words that a value may be, in one string: "low|normal|high". */
#pragma once

#include "base/buf.h"

/* Which of them it is, in any case, 0 the first; -1: none. */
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
