/* SPDX-License-Identifier: Apache-2.0 */
/* The texts of a queued item that filters test, and a cache of them. */
#pragma once

#include "control/internal.h"

/* Spelled as in the API. NULL: the item has none. */
struct queue_texts {
    struct queue_texts *next; /* in the cache */
    int64_t id;
    const char *reason; /* in the cache it is out of date if the item is rewritten */
    const char *originator, *mts_id, *content_id;
    const struct or_address **addresses; /* of the recipients; not in the cache */
    size_t count;
    const char *recipients[]; /* see queue_texts_recipient() */
};

/* Reads them from the store into the arena, and caches a copy. NULL: they cannot be read. */
struct queue_texts *queue_texts_read(struct control *c, const struct mta_item *item,
                                     struct arena *arena);
/* Valid in this step of the event loop. NULL: they have to be read. */
struct queue_texts *queue_texts_cached(const struct control *c, const struct mta_item *item);
/* Printed when first needed, since there may be 32767. arena: as in queue_texts_read(). */
const char *queue_texts_recipient(struct queue_texts *t, size_t n, struct arena *arena);
void queue_texts_forget(struct control *c);
