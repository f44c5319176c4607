/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the oldest item of a queue without visiting the others. The ready lists are in order of
 * arrival, so for most items their heads say all. The other items are "unsorted": those that are
 * held, waiting or taken, and those that were sent to the back of a ready list. They are also kept
 * in a binary heap by their arrival. One that is missing there for lack of memory is overlooked. */
#include "mta/queue/oldest.h"

#include "mta/queue/item_heap.h"

void mta_oldest_add(struct mta_item *item)
{
    const bool is_sorted = item->place == MTA_PLACE_READY && item->turn_ms == item->arrival_ms;

    if (item->place != MTA_PLACE_NONE && !is_sorted)
        (void)mta_heap_add(&item->queue->unsorted, item);
}

void mta_oldest_remove(struct mta_item *item)
{
    mta_heap_remove(&item->queue->unsorted, item);
}

/* If the head of a ready list is unsorted, the sorted items behind it have arrived after it,
 * unless it is a distress message. */
int64_t mta_queue_oldest(const struct mta_queue *q)
{
    const struct mta_item *oldest = mta_heap_first(&q->unsorted);

    for (int rank = 0; rank < MTA_RANKS; rank++) {
        LIST_FOR(const struct mta_item, item, &q->ready[rank], in_place) {
            if (!oldest || item->arrival_ms < oldest->arrival_ms)
                oldest = item;
            if (!item->is_distress)
                break;
        }
    }
    return oldest ? oldest->arrival_ms : 0;
}
