/* SPDX-License-Identifier: Apache-2.0 */
/* A token bucket, which limits how often something may happen: a burst at once, and after that once
 * in each period. */
#pragma once

#include "base/units.h"

#include <stdbool.h>
#include <stdint.h>

/* Counts one occurrence, and returns the earliest time at which the next one is allowed. next_ms is
 * the result of the previous call, or 0 at first. An occurrence before that time is not counted. */
static inline int64_t throttle_count(int64_t next_ms, int64_t now_ms, int period_ms, int burst)
{
    const int64_t earliest_ms = now_ms - (int64_t)burst * period_ms;

    if (next_ms > now_ms)
        return next_ms;
    return (next_ms > earliest_ms ? next_ms : earliest_ms) + period_ms;
}

/* The limit for an event that can recur every second for days: the first nine are logged, and then
 * one every ten minutes. *next_ms must be INT64_MIN at first, because 0 is a recent time if the
 * host has just booted. */
static inline bool throttle_may_log(int64_t *next_ms, int64_t now_ms)
{
    enum { BURST = 8, PERIOD_MS = 10 * MINUTE_MS };

    if (*next_ms > now_ms)
        return false;
    *next_ms = throttle_count(*next_ms, now_ms, PERIOD_MS, BURST);
    return true;
}
