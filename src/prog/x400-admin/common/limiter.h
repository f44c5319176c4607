/* SPDX-License-Identifier: Apache-2.0 */
/* A counting semaphore with fair shares: it limits how many threads do something expensive at once,
 * and keeps one owner, such as an account or an address, from taking all slots. */
#pragma once

#include "base/list.h"

#include <pthread.h>

struct limiter_params {
    size_t slots;
    size_t per_owner; /* the most slots that one owner may hold */
    int wait_ms;
};

struct limiter {
    pthread_mutex_t lock;
    pthread_cond_t freed;
    struct limiter_params limits;
    struct list taken;
};

void limiter_init(struct limiter *limiter, struct limiter_params limits);
/* Returns NULL if no slot became free in time, or if there is no memory. */
struct limiter_slot *limiter_acquire(struct limiter *limiter, const char *owner);
/* The slot may be NULL. */
void limiter_release(struct limiter_slot *slot);
