/* SPDX-License-Identifier: Apache-2.0 */
/* Limits how many threads do something at once, in all and for each owner, and lets the others wait
 * for a while. */
#include "prog/x400-admin/common/limiter.h"

#include "clock/clock.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct limiter {
    pthread_mutex_t lock;
    pthread_cond_t freed;
    struct limiter_params limits;
    size_t taken;
    const char *owners[];
};

struct limiter *limiter_new(const struct limiter_params *limits)
{
    struct limiter *limiter = malloc(sizeof(*limiter) + limits->slots * sizeof(limiter->owners[0]));

    if (limiter)
        *limiter = (struct limiter){PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, *limits};
    return limiter;
}

void limiter_free(struct limiter **limiter)
{
    free(*limiter);
    *limiter = NULL;
}

static bool has_slot(const struct limiter *limiter, const char *owner)
{
    size_t own = 0;

    for (size_t i = 0; i < limiter->taken; i++)
        own += strcmp(limiter->owners[i], owner) == 0;
    return limiter->taken < limiter->limits.slots && own < limiter->limits.per_owner;
}

bool limiter_acquire(struct limiter *limiter, const char *owner)
{
    const int64_t until = clock_ms() + limiter->limits.wait_ms;
    bool entered;

    pthread_mutex_lock(&limiter->lock);
    do
        entered = has_slot(limiter, owner);
    while (!entered && clock_wait(&limiter->freed, &limiter->lock, until));
    if (entered)
        limiter->owners[limiter->taken++] = owner;
    pthread_mutex_unlock(&limiter->lock);
    return entered;
}

void limiter_release(struct limiter *limiter, const char *owner)
{
    size_t i = 0;

    pthread_mutex_lock(&limiter->lock);
    while (i < limiter->taken && limiter->owners[i] != owner)
        i++;
    assert(i < limiter->taken);
    limiter->owners[i] = limiter->owners[--limiter->taken];
    pthread_cond_broadcast(&limiter->freed);
    pthread_mutex_unlock(&limiter->lock);
}
