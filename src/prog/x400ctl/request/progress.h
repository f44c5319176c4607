/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the progress of a long search on standard error, if that is a terminal. */
#pragma once

#include <stdint.h>

struct progress {
    int64_t began_ms;   /* on the monotonic clock; 0: progress is not shown */
    int64_t reached_ms; /* the time back to which the records have been searched; 0: unknown */
    bool is_visible;
};

void progress_begin(struct progress *progress);
/* Prints or updates the progress line, once the search has run for a second. */
void progress_show(struct progress *progress);
/* Erases the line. Call this before printing anything else. */
void progress_hide(struct progress *progress);
