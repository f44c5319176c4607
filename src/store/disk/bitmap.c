/* SPDX-License-Identifier: Apache-2.0 */
/* A set of numbers that grows on demand (bitmap.h). */
#include "store/disk/bitmap.h"

#include <stdlib.h>
#include <string.h>

enum { WORD_BITS = 64 };

void bitmap_free(struct bitmap *set)
{
    free(set->words);
    *set = (struct bitmap){.words = NULL};
}

bool bitmap_has(const struct bitmap *set, uint32_t number)
{
    const uint32_t word = number / WORD_BITS;

    return word < set->word_count && (set->words[word] >> number % WORD_BITS & 1);
}

bool bitmap_add(struct bitmap *set, uint32_t number)
{
    const uint32_t word = number / WORD_BITS;

    if (word >= set->word_count) {
        const uint32_t word_count = word + 1 + set->word_count / 2;
        uint64_t *words = reallocarray(set->words, word_count, sizeof(*words));

        if (!words)
            return false;
        memset(words + set->word_count, 0, (word_count - set->word_count) * sizeof(*words));
        set->words = words;
        set->word_count = word_count;
    }
    set->count += !bitmap_has(set, number);
    set->words[word] |= UINT64_C(1) << number % WORD_BITS;
    return true;
}

void bitmap_remove(struct bitmap *set, uint32_t number)
{
    if (!bitmap_has(set, number))
        return;
    set->count--;
    set->words[number / WORD_BITS] &= ~(UINT64_C(1) << number % WORD_BITS);
}

uint32_t bitmap_first_absent(const struct bitmap *set, uint32_t from)
{
    while (bitmap_has(set, from)) {
        const uint32_t word = from / WORD_BITS;

        from = set->words[word] == UINT64_MAX ? (word + 1) * WORD_BITS : from + 1;
    }
    return from;
}
