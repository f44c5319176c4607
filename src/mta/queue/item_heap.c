/* SPDX-License-Identifier: Apache-2.0 */
/* A binary heap of items by their arrival; see item_heap.h. */
#include "mta/queue/item_heap.h"

enum { SLOT = sizeof(struct mta_item *), HEAP_OCTETS = 1024 * 1024 * 1024 };

void mta_heap_init(struct mta_heap *heap, enum mta_heap_use use)
{
    buf_init(&heap->slots, HEAP_OCTETS);
    heap->use = use;
}

size_t mta_heap_count(const struct mta_heap *heap)
{
    return heap->slots.len / SLOT;
}

/* The slots are numbered from 1, so that the children of a slot n are 2n and 2n + 1. */
static struct mta_item *item_in(const struct mta_heap *heap, size_t slot)
{
    struct mta_item *item;

    memcpy(&item, heap->slots.p + (slot - 1) * SLOT, SLOT);
    return item;
}

static void put_in(struct mta_heap *heap, size_t slot, struct mta_item *item)
{
    memcpy(heap->slots.p + (slot - 1) * SLOT, &item, SLOT);
    item->heap_slot[heap->use] = (uint32_t)slot;
}

/* The heap of unsorted items yields the greatest age, which a time in the future would hide. */
static int64_t time_of(const struct mta_heap *heap, const struct mta_item *item)
{
    return heap->use == MTA_HEAP_SEQUENCE ? item->order_ms : item->arrival_ms;
}

static bool is_older(const struct mta_heap *heap, const struct mta_item *a,
                     const struct mta_item *b)
{
    if (time_of(heap, a) != time_of(heap, b))
        return time_of(heap, a) < time_of(heap, b);
    return a->object_id != b->object_id ? a->object_id < b->object_id : a->id < b->id;
}

/* Fills a slot that is free with the item, which moves up or down until the heap is in order. */
static void settle(struct mta_heap *heap, size_t slot, struct mta_item *item)
{
    const size_t last = mta_heap_count(heap);

    for (; slot > 1 && is_older(heap, item, item_in(heap, slot / 2)); slot /= 2)
        put_in(heap, slot, item_in(heap, slot / 2));
    for (size_t child; (child = 2 * slot) <= last; slot = child) {
        if (child < last && is_older(heap, item_in(heap, child + 1), item_in(heap, child)))
            child++;
        if (!is_older(heap, item_in(heap, child), item))
            break;
        put_in(heap, slot, item_in(heap, child));
    }
    put_in(heap, slot, item);
}

bool mta_heap_add(struct mta_heap *heap, struct mta_item *item)
{
    heap->slots.error = 0; /* there may be memory again */
    buf_append(&heap->slots, &item, SLOT);
    if (heap->slots.error)
        return false;
    settle(heap, mta_heap_count(heap), item);
    return true;
}

void mta_heap_remove(struct mta_heap *heap, struct mta_item *item)
{
    struct mta_item *last;

    if (!item->heap_slot[heap->use])
        return;
    last = item_in(heap, mta_heap_count(heap));
    heap->slots.len -= SLOT;
    if (last != item)
        settle(heap, item->heap_slot[heap->use], last);
    item->heap_slot[heap->use] = 0;
}

struct mta_item *mta_heap_first(const struct mta_heap *heap)
{
    return heap->slots.len ? item_in(heap, 1) : NULL;
}
