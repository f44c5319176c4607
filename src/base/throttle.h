/* SPDX-License-Identifier: Apache-2.0 */
/* A token bucket, which limits how often something may happen: a burst at once, and after that once
 * in each period. */
#pragma once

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

/* The limit on a log line that may be repeated for a long time. It is all zero at first, and
 * clearing it starts a new burst. */
struct throttle_log {
    int64_t next_ms;
    bool has_logged;
};

/* The usual period for a fault that can recur every second for days. */
enum { THROTTLE_LOG_PERIOD_MS = 10 * 60 * 1000 };

static inline bool throttle_is_muted(const struct throttle_log *log, int64_t now_ms)
{
    return log->has_logged && log->next_ms > now_ms;
}

/* Counts a line, and returns true if it may be logged: `lines` at once, and after that one in each
 * period. now_ms may be monotonic or the wall clock. */
static inline bool throttle_may_log(struct throttle_log *log, int64_t now_ms, int lines,
                                    int period_ms)
{
    if (!log->has_logged) /* A time of 0 would shorten the first burst just after a boot. */
        log->next_ms = INT64_MIN;
    if (log->next_ms > now_ms + period_ms) /* The clock has been set back. */
        log->next_ms = now_ms;
    if (throttle_is_muted(log, now_ms))
        return false;
    log->next_ms = throttle_count(log->next_ms, now_ms, period_ms, lines - 1);
    log->has_logged = true;
    return true;
}
