/* SPDX-License-Identifier: Apache-2.0 */
/* The files of an "out" folder that may be sent in this round, and their order. */
#pragma once

#include "prog/x400drop/core/watched_files.h"

#include <sys/types.h>
#include <time.h>

/* A station's candidates have no times and no inode, so they are sorted by name. */
struct candidate {
    struct watched_file *seen; /* an entry of partner.watched */
    struct timespec modified, changed;
    ino_t inode;
    enum ats_priority priority;
    bool must_wait, is_new;
};

int compare_times(struct timespec a, struct timespec b);
/* Sorts distress messages first, and otherwise into the order of writing. */
void candidates_sort(struct candidate *candidates, size_t count);
