/* SPDX-License-Identifier: Apache-2.0 */
/* Caches the text fields of queued items for filtering. Every refined filter, new page, command
 * preview and browser poll tests all items again, so the fields that a search has read are kept for
 * a while. Only searches fill the cache, and it is freed as a whole, so it adds no cost to relaying
 * mail. */
#pragma once

#include "management/search/heading.h"
#include "store/batch.h"

/* The strings are formatted as in the API, and are NULL if the item has no such field. */
struct queue_texts {
    struct queue_texts *next; /* next entry in the cache's hash bucket */
    int64_t id;
    /* The reason why the item is held or deferred. The cached copy is out of date once the item's
     * row has changed. */
    const char *reason;
    const char *held_by; /* lasting name of the mail rule that holds the item */
    const char *originator, *mts_id, *content_id;
    const struct heading *heading; /* NULL if the heading has not been read */
    size_t count;
    const char *recipients[];
};

/* Acquires the cache for a search, which releases it with task_release(). Call both on the event
 * loop. Returns NULL if out of memory; the functions below treat NULL as a disabled cache. */
struct queue_cache *queue_cache_hold(struct control *c);

/* Only the thread on which searches run may use the cache's contents. Returns NULL if the item's
 * texts have to be read. */
struct queue_texts *queue_cache_find(const struct queue_cache *cache, int64_t id);
/* Extracts an item's texts into the cache or, if they do not fit, into scratch. Returns NULL if the
 * envelope cannot be decoded or the search has failed. */
const struct queue_texts *queue_texts_make(struct search *s, struct queue_cache *cache,
                                           const struct store_row *stored, struct arena *scratch);
