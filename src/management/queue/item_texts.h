/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of a queued item that filters test, and a cache of them. An operator refines a filter,
 * turns pages and previews an order, and browsers poll; each time all items are tested. So what a
 * search has read is kept for a while. Only searches fill the cache, and it is freed as a whole:
 * relaying does nothing for it. */
#pragma once

#include "management/search/heading.h"
#include "store/batch.h"

/* Spelled as in the API. NULL: the item has none. */
struct queue_texts {
    struct queue_texts *next; /* in the cache */
    int64_t id;
    const char *reason; /* in the cache it is out of date if the item is rewritten */
    const char *originator, *mts_id, *content_id;
    const struct heading *heading; /* NULL: it has not been read */
    size_t count;
    const char *recipients[];
};

/* On the loop: a search holds the cache for its life. queue_cache_hold() returns NULL if memory is
 * short, which does as a cache that keeps nothing. */
struct queue_cache *queue_cache_hold(struct control *c);
void queue_cache_release(struct queue_cache **cache);
/* Searches that begin from now on get a new one. */
void queue_cache_forget(struct control *c);

/* Its contents belong to the one thread on which searches run. NULL: they have to be read. */
const struct queue_texts *queue_cache_find(const struct queue_cache *cache, int64_t id);
/* Makes them in the arena, and caches a copy. NULL: the envelope cannot be decoded, or the search
 * has an error. */
const struct queue_texts *queue_texts_make(struct search *s, struct queue_cache *cache,
                                           const struct store_row *stored, struct arena *arena);
