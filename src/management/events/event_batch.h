/* SPDX-License-Identifier: Apache-2.0 */
/* A batch of stored events together with the notes that say who has acknowledged or taken them. A
 * reading thread fills it, and the event loop uses it afterwards. */
#pragma once

#include "management/events/event_group.h"

enum { EVENT_BATCH_MAX = 320 };

struct event_batch {
    struct arena arena;
    const struct store_event *events[EVENT_BATCH_MAX];
    size_t count;
    struct event_notes notes;
    int error;
};

void event_batch_init(struct event_batch *batch, bool for_rows); /* see struct event_notes */
void event_batch_clear(struct event_batch *batch);
/* Adds a copy. */
void event_batch_add(struct event_batch *batch, const struct store_event *event);
/* Call this when all events have been added. It also returns the error of an addition that has
 * failed. */
int event_batch_read_notes(struct event_batch *batch, struct store *reader);
