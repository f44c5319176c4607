/* SPDX-License-Identifier: Apache-2.0 */
/* Reads items and their objects on a thread of its own, through a second store opened read-only.
 * The results are thrown away: the purpose is that the system has them in memory afterwards. */
#pragma once

#include "base/list.h"
#include "store/store.h"

#include <pthread.h>

enum { PREFETCH_OCTETS = 1024 * 1024 }; /* of a content at a time */

struct prefetcher {
    struct store_params params; /* of the second store */
    char *directory;
    char *vfs;
    bool threaded; /* false: nothing is read, because the caller's thread would wait all the same */
    void (*wake)(void *ctx);
    void *wake_ctx;
    bool started; /* with the first batch */
    bool closing;
    unsigned pending; /* batches whose done() has not been called */
    pthread_t thread;
    pthread_mutex_t lock; /* guards the following members */
    pthread_cond_t work;
    struct list wanted; /* struct prefetch */
    struct list read;
    bool stop;
};

/* X4_ENOMEM. */
int prefetcher_open(struct prefetcher *p, const struct store_params *params);
/* Ends the thread, and calls done() for all batches. */
void prefetcher_stop(struct prefetcher *p);
void prefetcher_close(struct prefetcher *p); /* stops, and frees */
/* As store_prefetch(). */
bool prefetcher_add(struct prefetcher *p, const struct store_prefetch *batch);
/* Calls done() for the batches that have been read. Returns how many. */
unsigned prefetcher_complete(struct prefetcher *p);
