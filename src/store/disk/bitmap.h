/* SPDX-License-Identifier: Apache-2.0 */
/* A set of block or page numbers, with a bit for each. Zeroed memory is an empty set. */
#pragma once

#include <stdint.h>

struct bitmap {
    uint64_t *words;
    uint32_t word_count;
    uint32_t count; /* numbers in the set */
};

void bitmap_free(struct bitmap *set);
bool bitmap_has(const struct bitmap *set, uint32_t number);
/* Returns false if out of memory. */
bool bitmap_add(struct bitmap *set, uint32_t number);
void bitmap_remove(struct bitmap *set, uint32_t number);
/* Returns the lowest number that is at least from and is not in the set. */
uint32_t bitmap_first_absent(const struct bitmap *set, uint32_t from);
