/* SPDX-License-Identifier: Apache-2.0 */
/* A counting semaphore with fair shares: it limits how many threads do something expensive at once,
 * and keeps one owner, such as an account or an address, from taking all slots. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct limiter_params {
    size_t slots;
    size_t per_owner; /* the most slots that one owner may hold */
    int wait_ms;
};

struct limiter *limiter_new(const struct limiter_params *limits);
void limiter_free(struct limiter **limiter);
/* Returns false if no slot became free in time. The limiter keeps the pointer owner, and
 * limiter_release() must get that very pointer. */
bool limiter_acquire(struct limiter *limiter, const char *owner);
void limiter_release(struct limiter *limiter, const char *owner);
