/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the ready and the waiting items of a queue in order. Only queue.c uses this. */
#pragma once

#include "mta/queue/queue.h"

enum { MTA_MARKS_OCTETS = 16 * 1024 * 1024 };

/* An item's rank and place must not change between adding and removing it. */
void mta_ready_add(struct mta_item *item);
void mta_ready_remove(struct mta_item *item);

/* The order within one list. */
static inline bool mta_ready_precedes(const struct mta_item *a, const struct mta_item *b)
{
    if (a->turn_ms != b->turn_ms)
        return a->turn_ms < b->turn_ms;
    return a->object_id != b->object_id ? a->object_id < b->object_id : a->id < b->id;
}
