/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the oldest item of a queue without visiting the others. The ready lists are in order of
 * arrival, so for most items their heads say all. The other items are "unsorted": those that are
 * held, waiting or taken, and those that were sent to the back of a ready list. They are also kept
 * in a binary heap by their arrival. One that is missing there for lack of memory is overlooked. */
#include "mta/queue/oldest.h"

enum { SLOT = sizeof(struct mta_item *) };

/* The slots are numbered from 1, so that the children of a slot n are 2n and 2n + 1. */
static struct mta_item *item_in(const struct buf *heap, size_t slot)
{
    struct mta_item *item;

    memcpy(&item, heap->p + (slot - 1) * SLOT, SLOT);
    return item;
}

static void put_in(struct buf *heap, size_t slot, struct mta_item *item)
{
    memcpy(heap->p + (slot - 1) * SLOT, &item, SLOT);
    item->unsorted_slot = (uint32_t)slot;
}

/* Fills a slot that is free with the item, which moves up or down until the heap is in order. */
static void settle(struct buf *heap, size_t slot, struct mta_item *item)
{
    const size_t last = heap->len / SLOT;

    for (; slot > 1 && item_in(heap, slot / 2)->arrival_ms > item->arrival_ms; slot /= 2)
        put_in(heap, slot, item_in(heap, slot / 2));
    for (size_t child; (child = 2 * slot) <= last; slot = child) {
        if (child < last && item_in(heap, child + 1)->arrival_ms < item_in(heap, child)->arrival_ms)
            child++;
        if (item_in(heap, child)->arrival_ms >= item->arrival_ms)
            break;
        put_in(heap, slot, item_in(heap, child));
    }
    put_in(heap, slot, item);
}

void mta_oldest_add(struct mta_item *item)
{
    struct buf *heap = &item->queue->unsorted;

    if (item->place == MTA_PLACE_NONE ||
        (item->place == MTA_PLACE_READY && item->turn_ms == item->arrival_ms))
        return;
    heap->error = 0; /* there may be memory again */
    buf_append(heap, &item, SLOT);
    if (!heap->error)
        settle(heap, heap->len / SLOT, item);
}

void mta_oldest_remove(struct mta_item *item)
{
    struct buf *heap = &item->queue->unsorted;
    struct mta_item *last;

    if (!item->unsorted_slot)
        return;
    last = item_in(heap, heap->len / SLOT);
    heap->len -= SLOT;
    if (last != item)
        settle(heap, item->unsorted_slot, last);
    item->unsorted_slot = 0;
}

/* If the head of a ready list is unsorted, the sorted items behind it have arrived after it,
 * unless it is a distress message. */
int64_t mta_queue_oldest(const struct mta_queue *q)
{
    const struct mta_item *oldest = q->unsorted.len ? item_in(&q->unsorted, 1) : NULL;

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
