/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and inserts the elements of an array that is sorted by name. events/alerts.c and
 * attention/attention.c keep their entries this way, to find one quickly and to list all in a
 * stable order. */
#include "management/common/sorted_table.h"

#include <stdlib.h>
#include <string.h>

static int compare_with(const void *name, const void *element)
{
    return strcmp(name, **(char **const *)element);
}

void *sorted_table_find(const void *table, size_t count, const char *name)
{
    void *const *found = bsearch(name, table, count, sizeof(void *), compare_with);

    return found ? *found : NULL;
}

void *sorted_table_add(void *table, size_t *count, const char *name, size_t size)
{
    void **elements = table;
    char **added = calloc(1, size + strlen(name) + 1);
    size_t at = *count;

    if (!added)
        return NULL;
    *added = memcpy((char *)added + size, name, strlen(name) + 1);
    for (; at > 0 && compare_with(name, &elements[at - 1]) < 0; at--)
        elements[at] = elements[at - 1];
    elements[at] = added;
    ++*count;
    return added;
}
