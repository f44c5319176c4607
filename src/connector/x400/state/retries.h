/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of a connector's state that carry out extra attempts and watch distress messages.
 * ../retry/retry.h decides when attempts are made. */
#pragma once

#include <stdint.h>

/* Kept for as long as an outage is tracked: calling/outage.h. */
struct x400_extra_attempts {
    struct io_timer *timer;
    int64_t timer_at;              /* the time for which it is set; 0: it is stopped */
    struct x400_assoc *connecting; /* an extra attempt that waits for TCP, and is in no list yet */
};

/* The distress messages that wait for a confirmation: stuck_distress.c. */
struct x400_distress {
    unsigned addresses_skipped; /* unresponsive addresses given up early for the queued messages */
    int64_t timed_item;
    int64_t timed_since, wait_ms;
    int64_t stuck_at;     /* when that item counts as stuck; 0: none is timed */
    int64_t confirmed_ms; /* when the last timed item was confirmed, by the wall clock */
    struct mta_request *fetch;
};
