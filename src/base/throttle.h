/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a burst of things happen at once, and then one in each period: a token bucket. */
#pragma once

#include <stdint.h>

/* One has happened now. Takes and returns the earliest time for the next, which is 0 at first. */
static inline int64_t throttle_count(int64_t next_ms, int64_t now_ms, int period_ms, int burst)
{
    const int64_t earliest_ms = now_ms - (int64_t)burst * period_ms;

    if (next_ms > now_ms)
        return next_ms;
    return (next_ms > earliest_ms ? next_ms : earliest_ms) + period_ms;
}
