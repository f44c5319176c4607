/* SPDX-License-Identifier: Apache-2.0 */
/* Lets only so many threads do a thing at once, and nobody take all places. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct limiter_params {
    size_t slots;
    size_t per_owner; /* of one owner */
    int wait_ms;
};

struct limiter *limiter_new(const struct limiter_params *limits);
void limiter_free(struct limiter **limiter);
/* False: no place became free in time. owner is borrowed until limiter_release() gets that pointer.
 */
bool limiter_acquire(struct limiter *limiter, const char *owner);
void limiter_release(struct limiter *limiter, const char *owner);
