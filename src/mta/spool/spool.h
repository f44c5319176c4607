/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the in-memory items consistent with their rows in the store: loads, rewrites and drops
 * items, caches the rows that will be needed soon, and holds items whose rows are damaged.
 *
 * The event loop never reads the store, so a caller must fetch an item's rows into the cache before
 * sending or changing it (row_fetch.h, the file to read first). The spool does not decode envelopes
 * or decide what happens to a message. It runs on the event loop, except for the read callbacks of
 * its fetches. */
#pragma once

#include "mta/spool/damage.h"
#include "mta/spool/envelope_cache.h"
#include "mta/spool/item_record.h"
#include "mta/spool/restored.h"
#include "mta/spool/row_cache.h"
#include "mta/spool/row_fetch.h"

struct mta_spool {
    struct mta_row_cache rows;
    struct mta_envelope_cache envelopes;
    struct mta_damage damage;
    int64_t restored_until_ms; /* see restored.h; 0 if nothing has been restored */
};

/* An item may own a converted content, which mta/convert makes. The spool has to free it without
 * knowing its type, so struct mta_content begins with these functions. */
struct mta_content_ops {
    bool (*is_busy)(const struct mta_content *content);
    void (*free)(struct mta_content **content);
};

/* Returns an item that is in no queue yet, or NULL if out of memory. */
struct mta_item *mta_item_new(int64_t id, int64_t object_id);
/* Adds a new item to its queue and to the MTA's tables. */
void mta_item_add(struct mta *mta, struct mta_item *item, struct mta_queue *queue,
                  enum mta_place place);
/* Creates an item from a row of the store, and adds it to the queue. Unless the row says that it
 * was never offered, the next hop may have it, so it is in doubt. So is a restored item. Returns
 * NULL if out of memory. */
struct mta_item *mta_item_load(struct mta *mta, struct mta_queue *queue,
                               const struct store_queued *row);
/* Remembers the size limit that the queue's connector has at the time when its items are loaded. */
void mta_queue_note_limit(const struct mta *mta, struct mta_queue *queue);
void mta_item_drop(struct mta *mta, struct mta_item **item);
/* Call this when processing a taken item has failed for a temporary reason. The item is tried again
 * after MTA_REPAIR_MS, but one that was held stays held. */
void mta_item_retry_later(struct mta *mta, struct mta_item *item);
void mta_item_free(struct mta_item *item);

void mta_free_items(struct list *items);
/* Frees the items of all queues, and the caches, when the MTA is freed. */
void mta_spool_free(struct mta *mta);
