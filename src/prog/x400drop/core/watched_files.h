/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the files that wait in an "out" folder, which outgoing/pick.c keeps from one listing
 * to the next. A folder can hold many thousands of files, so an entry must be small. */
#pragma once

#include "ipm/open/ats.h"

/* An entry describes one version of a file, and is replaced when the file changes. */
struct watched_file {
    char *name;
    char *state;        /* identifies the version */
    int64_t arrived_ms; /* the clock_ms() value when the first version appeared */
    int64_t put_ms;     /* the change time of the first version */
    int64_t since_ms;   /* the clock_ms() value when this version was first seen */
    int64_t set_back_s; /* see clock_steps_before_file() */
    bool has_changed;   /* An earlier version was seen. */
    bool is_taken;      /* The file has left the folder, so another one with its name is new. */

    bool has_passed;        /* The content has passed all checks but that for repetitions. */
    char *objection;        /* why the content may not be sent, or NULL */
    struct file_scan *scan; /* the progress or result of the scan, or NULL */

    bool is_peeked; /* ats_file_peek() has set the remaining members. */
    bool has_end;
    enum ats_priority priority;
};

/* A table is empty if it is zeroed. It owns its entries, and all that they point to. */
struct watched_files {
    void *tree;
    size_t count;
};

/* Returns NULL if there is no memory. */
struct watched_file *watched_file_new(const char *name, const char *state);
void watched_file_discard_scan(struct watched_file *file);
void watched_file_free(struct watched_file **file);

struct watched_file *watched_files_find(const struct watched_files *table, const char *name);
/* The name must not be in the table yet. Returns false and frees the entry if there is no memory.
 */
bool watched_files_add(struct watched_files *table, struct watched_file *file);
/* Removes an entry, and passes it to the caller. Returns NULL if there is no such entry. */
struct watched_file *watched_files_remove(struct watched_files *table, const char *name);
void watched_files_clear(struct watched_files *table);
