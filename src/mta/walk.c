/* SPDX-License-Identifier: Apache-2.0 */
/* Visits all items in steps. */
#include "mta/internal.h"

enum { BUCKETS_AT_ONCE = 64 };

/* The table may double between two steps. The items of a bucket are then spread over those whose
 * numbers have the same low bits, so none is missed and none is seen twice. */
bool mta_walk_step(const struct mta *mta, struct mta_walk *walk)
{
    const struct mta_table *t = &mta->items;

    if (!walk->size)
        walk->size = t->size;
    for (int n = 0; n < BUCKETS_AT_ONCE && walk->at < walk->size; n++, walk->at++) {
        for (size_t bucket = walk->at; bucket < t->size; bucket += walk->size) {
            LIST_EACH(it, &t->bucket[bucket])
            {
                walk->each(walk->ctx, LIST_ITEM(it, struct mta_item, by_id));
            }
        }
    }
    return walk->at < walk->size;
}
