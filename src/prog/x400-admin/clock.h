/* SPDX-License-Identifier: Apache-2.0 */
/* Time in milliseconds. */
#pragma once

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/* Since 1970 UTC. */
int64_t clock_wall_ms(void);
/* Never goes back. */
int64_t clock_ms(void);
/* False: clock_ms() has reached until_ms. */
bool clock_wait(pthread_cond_t *condition, pthread_mutex_t *lock, int64_t until_ms);
