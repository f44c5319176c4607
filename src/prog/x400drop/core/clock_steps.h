/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how far the clock has been set back. Files are sent in the order of their timestamps, so
 * those that are written after such a step would otherwise pass the earlier ones. */
#pragma once

#include <stdint.h>
#include <sys/stat.h>

/* All members are 0 before the first listing of a folder. */
struct clock_steps {
    int64_t offset_ms;          /* the wall clock minus clock_ms(), at the last listing */
    int64_t future_ms;          /* how far the first listing's files were ahead of the clock */
    int64_t set_back_s;         /* the sum of the known steps */
    int64_t earlier_set_back_s; /* that sum before the last listing */
};

void clock_steps_begin_listing(struct clock_steps *steps, bool is_first);
/* Notices a step before the start. Pass only local files, because a file server has its own clock.
 */
void clock_steps_note_old_file(struct clock_steps *steps, const struct stat *about);
/* Returns the seconds to add to the timestamps of a file that is seen for the first time. */
int64_t clock_steps_before_file(const struct clock_steps *steps, const struct stat *about);
