/* SPDX-License-Identifier: Apache-2.0 */
/* A binary heap of items by their arrival. Each item records its slot in the heap, so that any item
 * can be removed quickly. An item can be in one heap of each enum mta_heap_use. */
#pragma once

#include "mta/queue/queue.h"

void mta_heap_init(struct mta_heap *heap, enum mta_heap_use use);
/* Returns false if there is no memory. */
bool mta_heap_add(struct mta_heap *heap, struct mta_item *item);
/* Does nothing if the item is not in the heap. */
void mta_heap_remove(struct mta_heap *heap, struct mta_item *item);
/* Returns the item that arrived first, or NULL. */
struct mta_item *mta_heap_first(const struct mta_heap *heap);
size_t mta_heap_count(const struct mta_heap *heap);
