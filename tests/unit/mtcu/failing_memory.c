/* SPDX-License-Identifier: Apache-2.0 */
/* See failing_memory.h. */
#include "failing_memory.h"

#include <stdint.h>

void *__real_realloc(void *memory, size_t size);
void *__wrap_realloc(void *memory, size_t size);
void *__wrap_malloc(size_t size);

size_t allocations_left = SIZE_MAX;

void *__wrap_realloc(void *memory, size_t size)
{
    if (allocations_left == 0)
        return NULL;
    allocations_left--;
    return __real_realloc(memory, size);
}

void *__wrap_malloc(size_t size)
{
    return __wrap_realloc(NULL, size);
}
