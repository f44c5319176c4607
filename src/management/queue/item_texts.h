/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of a queued item that filters test, and a cache of them. An operator refines a filter,
 * turns pages and previews a command, and browsers poll. Each time all items are tested, so what a
 * search has read is kept for a while. Only searches fill the cache, and it is freed as a whole, so
 * it costs the relaying of mail nothing. */
#pragma once

#include "management/search/heading.h"
#include "store/batch.h"

/* The texts are spelled as in the API. A text is NULL if the item has none. */
struct queue_texts {
    struct queue_texts *next; /* in the cache */
    int64_t id;
    /* Why it is held or deferred. The cached copy is out of date once the item's row has
     * changed. */
    const char *reason;
    const char *originator, *mts_id, *content_id;
    const struct heading *heading; /* NULL: it has not been read */
    size_t count;
    const char *recipients[];
};

/* A search holds the cache until task_release(); call both on the event loop. If memory is short
 * the result is NULL, which works as a cache that keeps nothing. */
struct queue_cache *queue_cache_hold(struct control *c);

/* Only the thread on which searches run may use the cache's contents. Returns NULL if the item's
 * texts have to be read. */
struct queue_texts *queue_cache_find(const struct queue_cache *cache, int64_t id);
/* Makes the texts in the cache, or else in scratch. Returns NULL if the envelope cannot be decoded,
 * or if the search has an error. */
const struct queue_texts *queue_texts_make(struct search *s, struct queue_cache *cache,
                                           const struct store_row *stored, struct arena *scratch);
