/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a position in a sorted array. Unlike bsearch(), it also finds the place of a missing key.
 */
#pragma once

#include <stddef.h>

/* Returns the number of leading items for which compare(item, key) is negative. The order of the
 * arguments lets the function that has sorted the array serve here too. */
static inline size_t bisect(const void *key, const void *items, size_t count, size_t size,
                            int (*compare)(const void *item, const void *key))
{
    size_t low = 0, high = count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (compare((const char *)items + middle * size, key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}
