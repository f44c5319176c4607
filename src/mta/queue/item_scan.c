/* SPDX-License-Identifier: Apache-2.0 */
/* Visits all items in memory, a few hash buckets at a time, so that counting or searching a million
 * of them does not hold up the event loop. */
#include "mta/core/state.h"
#include "mta/queue/queue.h"

enum { BUCKETS_AT_ONCE = 64, AHEAD = 16, CACHE_LINE = 64 };

/* Items lie all over the heap, so a scan would spend its time waiting for memory. This has the
 * processor load an item into its cache ahead of time. */
static void ask_for(const struct list *link)
{
    for (size_t at = 0; at < sizeof(struct mta_item); at += CACHE_LINE)
        __builtin_prefetch((const char *)link + at);
}

/* The hash table may grow between two steps. The items of a bucket then spread over the buckets
 * whose numbers have the same low bits. We visit those together, so that no item is missed or seen
 * twice. */
bool mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk)
{
    const struct mta_table *t = &mta->queues->items;

    if (!walk->size)
        walk->size = t->size;
    for (int n = 0; n < BUCKETS_AT_ONCE && walk->at < walk->size; n++, walk->at++) {
        for (size_t bucket = walk->at; bucket < t->size; bucket += walk->size) {
            ask_for(t->bucket[(bucket + AHEAD) % t->size].next);
            ask_for(t->bucket[(bucket + AHEAD) % t->size].prev);
            LIST_FOR(struct mta_item, item, &t->bucket[bucket], by_id)
                walk->each(walk->ctx, item);
        }
    }
    return walk->at < walk->size;
}
