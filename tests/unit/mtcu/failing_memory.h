/* SPDX-License-Identifier: Apache-2.0 */
/* Simulates a host that runs out of memory, by wrapping malloc() and realloc(). */
#pragma once

#include <stddef.h>

/* Makes the nth allocation from now fail, counting from 1. Later allocations succeed, because their
 * failures would hide code that ignores the first one. */
void failing_memory_begin(size_t nth);
/* Returns true if that allocation was reached. */
bool failing_memory_end(void);
