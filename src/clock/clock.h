/* SPDX-License-Identifier: Apache-2.0 */
/* The machine's clocks, for threads and programs that have no event loop. Code on the event loop
 * asks io/io.h for the time instead, so that tests can run it under virtual time. */
#pragma once

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

static inline int64_t clock_read_ns(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* The monotonic clock, which never goes back. All deadlines are on it. */
static inline int64_t clock_ms(void)
{
    return clock_read_ns(CLOCK_MONOTONIC) / 1000000;
}

/* Since 1970 UTC. It jumps when the machine's time is set. */
static inline int64_t clock_wall_ms(void)
{
    return clock_read_ns(CLOCK_REALTIME) / 1000000;
}

static inline struct timespec clock_timespec(int64_t ms)
{
    return (struct timespec){(time_t)(ms / 1000), (long)(ms % 1000) * 1000000};
}

/* Waits for the condition. Returns false if clock_ms() has reached the deadline first. */
static inline bool clock_wait(pthread_cond_t *condition, pthread_mutex_t *lock, int64_t until_ms)
{
    const struct timespec until = clock_timespec(until_ms);

    return pthread_cond_clockwait(condition, lock, CLOCK_MONOTONIC, &until) == 0;
}
