/* SPDX-License-Identifier: Apache-2.0 */
/* Compares numbers in the way of qsort() and bsearch(): the result is -1, 0 or 1. */
#pragma once

#include <stdint.h>

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* Compares two int64_t, or structs that begin with one. */
static inline int compare_int64(const void *a, const void *b)
{
    return COMPARE(*(const int64_t *)a, *(const int64_t *)b);
}
