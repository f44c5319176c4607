/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps an array of pointers in the order of the names of the structs that they point to, so that
 * one is found quickly and all are listed in a stable order. Each struct begins with a pointer to
 * its name. The owner has the array, and removes and frees elements itself. */
#pragma once

#include <stddef.h>

/* NULL: none has this name. */
void *sorted_table_find(const void *table, size_t count, const char *name);
/* Allocates a struct of this size, filled with zeros except for a copy of the name, and inserts it.
 * The array must have a free place, and no element of that name. NULL: out of memory. */
void *sorted_table_add(void *table, size_t *count, const char *name, size_t size);
