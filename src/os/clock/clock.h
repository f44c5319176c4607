/* SPDX-License-Identifier: Apache-2.0 */
/* System clocks, for threads and programs that have no event loop. Code on the event loop gets the
 * time from io/io.h instead, so that tests can run it in virtual time. */
#pragma once

#include <pthread.h>
#include <stdint.h>
#include <time.h>

int64_t clock_read_ns(clockid_t clock);

/* Returns the monotonic time, which is used for all deadlines. */
int64_t clock_ms(void);

/* Returns the time since 1970 UTC. It jumps when the system clock is set. */
int64_t clock_wall_ms(void);

struct timespec clock_timespec(int64_t ms);

/* Waits for the condition. Returns false if clock_ms() has reached the deadline first. */
bool clock_wait(pthread_cond_t *condition, pthread_mutex_t *lock, int64_t until_ms);
