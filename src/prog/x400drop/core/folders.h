/* SPDX-License-Identifier: Apache-2.0 */
/* The folder tree as a whole, and listings of folders. Only the main thread uses these. */
#pragma once

#include "prog/x400drop/core/core.h"
#include "prog/x400drop/core/files.h"

/* Checks that the top folder can be used. Except for a test, root must not use another user's
 * folders, because it would leave files there that the service cannot access. */
int folders_check_top(struct drop *d, bool only_test);
/* Opens the top folder without locking it or creating anything. */
int folders_open_top(struct drop *d);
/* Like folders_open_top(), for a command that works beside the service. Root permanently becomes
 * the owner of the folders, so that nothing in them can misuse its rights, and so that the
 * service can access the files that it creates. */
int folders_open_for_command(struct drop *d);
/* Returns false if the service has stopped, or only runs with --once. */
bool folders_are_served(const struct drop *d);
/* Raises a warning while the disk has less free space than "disk-alarm" requires. */
void folders_check_space(struct drop *d);
/* Opens the top folder, locks it against a second x400drop, and creates any missing folders. */
int folders_open(struct drop *d);
void folders_close(struct drop *d);
/* Returns true if x400drop has used these folders before, but its records in WORK are gone.
 * folders_open() then starts new records, and leaves a marker file that the operator deletes. */
bool folders_lack_records(struct drop *d);
/* Returns when that marker was created, by the clock of the file system, or 0 if there is none. */
int64_t folders_records_lost_ms(struct drop *d);
/* Raises a warning while that marker exists. */
void folders_check_records(struct drop *d);
/* Fails, and raises a fault, while the top folder or one of our state folders has been replaced or
 * unmounted. We must not switch to the replacement: a new folder lacks the records of what was
 * sent, and a copy has outdated records. The partners' folders are looked up at each use, so they
 * may be replaced. */
int folders_check_in_place(struct drop *d);
/* Creates a partner's "in" folder and, if sends is true, also "out", "status" and "failed". The
 * pseudo partner "unknown" gets "out" if any partner has edi-ids. */
int folders_make_for(struct drop *d, const char *partner, bool sends);
/* Removes a folder with the files in it. It need not exist. */
int folder_remove(struct drop *d, struct path path);
/* Calls visit() for each name until it returns an error. Hidden names are skipped, except in
 * "out". */
typedef int folder_visit_fn(struct drop *d, int folder, const char *name, void *ctx);
int folder_each(struct drop *d, struct path path, folder_visit_fn *visit, void *ctx);
/* Returns X4_EEXIST if there is any file in the folder. */
int folder_check_empty(struct drop *d, struct path path);

/* Statistics of the files in a folder, excluding hidden files, descriptions and markers. */
struct file_count {
    bool (*filter)(const struct drop *d, const struct stat *about); /* may be NULL */
    bool is_of_received_mail;
    size_t count;
    int64_t oldest_ms, newest_ms; /* when these files were put into the folder */
    struct path oldest;
};
int folder_count(struct drop *d, struct path path, struct file_count *files);
