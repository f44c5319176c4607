/* SPDX-License-Identifier: Apache-2.0 */
#include "control/id_heap.h"

void id_heap_push(struct buf *heap, int64_t id)
{
    size_t at = heap->len / sizeof(id);
    int64_t *ids;

    buf_append(heap, &id, sizeof(id));
    if (heap->error)
        return;
    ids = (void *)heap->p;
    for (; at > 0 && ids[(at - 1) / 2] > id; at = (at - 1) / 2)
        ids[at] = ids[(at - 1) / 2];
    ids[at] = id;
}

int64_t id_heap_pop(struct buf *heap)
{
    int64_t *ids = (void *)heap->p;
    const size_t count = heap->len / sizeof(*ids) - 1;
    const int64_t lowest = ids[0], last = ids[count];
    size_t at = 0;

    for (size_t child = 1; child < count; child = 2 * at + 1) {
        if (child + 1 < count && ids[child + 1] < ids[child])
            child++;
        if (last <= ids[child])
            break;
        ids[at] = ids[child];
        at = child;
    }
    ids[at] = last;
    heap->len -= sizeof(*ids);
    return lowest;
}
