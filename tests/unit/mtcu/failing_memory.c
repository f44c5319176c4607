/* SPDX-License-Identifier: Apache-2.0 */
/* See failing_memory.h. */
#include "failing_memory.h"

void *__real_realloc(void *memory, size_t size);
void *__wrap_realloc(void *memory, size_t size);
void *__wrap_malloc(size_t size);

static size_t countdown; /* 0 if no failure is pending */

void failing_memory_begin(size_t nth)
{
    countdown = nth;
}

bool failing_memory_end(void)
{
    const bool has_failed = countdown == 0;

    countdown = 0;
    return has_failed;
}

void *__wrap_realloc(void *memory, size_t size)
{
    if (countdown > 0 && --countdown == 0)
        return NULL;
    return __real_realloc(memory, size);
}

void *__wrap_malloc(size_t size)
{
    return __wrap_realloc(NULL, size);
}
