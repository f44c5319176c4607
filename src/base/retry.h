/* SPDX-License-Identifier: Apache-2.0 */
/* The delay between attempts to connect to a counterpart that is unreachable or shutting down.
 * Mail must resume within 3 s of the counterpart's return, or within a tenth of the outage if that
 * is longer. The delays are shorter than that, to leave time for connecting and binding.
 *
 * Do not use this schedule after a rejected bind or password, because frequent attempts may get
 * the account locked. */
#pragma once

#include <stdint.h>

enum {
    RETRY_SHORTEST_MS = 1000,
    RETRY_OUTAGE_DIVISOR = 16,
};

/* outage_ms is the time since the first of the consecutive failures, on a monotonic clock. The
 * result never exceeds longest_ms. */
static inline int64_t retry_delay_ms(int64_t outage_ms, int64_t longest_ms)
{
    int64_t delay_ms = outage_ms / RETRY_OUTAGE_DIVISOR;

    if (delay_ms < RETRY_SHORTEST_MS)
        delay_ms = RETRY_SHORTEST_MS;
    return delay_ms < longest_ms ? delay_ms : longest_ms;
}

/* The kernel doubles the interval between its SYN packets, and so finds a returning host late. A
 * caller that waits for one connection therefore starts it again every few seconds. The last third
 * of its timeout is not divided, for the sake of slow lines. Returns how long to wait next. */
static inline int64_t retry_connect_slice_ms(int64_t left_ms, int64_t timeout_ms)
{
    enum { SLICE_MS = 5000 };

    return left_ms - SLICE_MS >= timeout_ms / 3 ? SLICE_MS : left_ms;
}
