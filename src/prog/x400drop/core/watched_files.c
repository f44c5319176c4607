/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the entries for the files of an "out" folder in a search tree, ordered by name. */
#include "prog/x400drop/core/watched_files.h"

#include "prog/x400drop/core/interchanges.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

struct watched_file *watched_file_new(const char *name, const char *state)
{
    struct watched_file *file = calloc(1, sizeof(*file));

    if (!file)
        return NULL;
    file->name = strdup(name);
    file->state = strdup(state);
    if (!file->name || !file->state)
        watched_file_free(&file);
    return file;
}

void watched_file_discard_scan(struct watched_file *file)
{
    if (file->scan)
        file_scan_clear(file->scan);
    free(file->scan);
    file->scan = NULL;
}

static void free_entry(void *entry)
{
    struct watched_file *file = entry;

    free(file->name);
    free(file->state);
    free(file->objection);
    watched_file_discard_scan(file);
    free(file);
}

void watched_file_free(struct watched_file **file)
{
    if (*file)
        free_entry(*file);
    *file = NULL;
}

static int compare_with_name(const void *name, const void *entry)
{
    const struct watched_file *file = entry;

    return strcmp(name, file->name);
}

static int compare_entries(const void *entry, const void *other)
{
    const struct watched_file *file = entry;

    return compare_with_name(file->name, other);
}

struct watched_file *watched_files_find(const struct watched_files *table, const char *name)
{
    struct watched_file **node = tfind(name, &table->tree, compare_with_name);

    return node ? *node : NULL;
}

bool watched_files_add(struct watched_files *table, struct watched_file *file)
{
    if (!tsearch(file, &table->tree, compare_entries)) {
        free_entry(file);
        return false;
    }
    table->count++;
    return true;
}

struct watched_file *watched_files_remove(struct watched_files *table, const char *name)
{
    struct watched_file *file = watched_files_find(table, name);

    if (!file)
        return NULL;
    tdelete(file, &table->tree, compare_entries);
    table->count--;
    return file;
}

void watched_files_clear(struct watched_files *table)
{
    tdestroy(table->tree, free_entry);
    *table = (struct watched_files){.tree = NULL};
}
