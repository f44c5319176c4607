/* SPDX-License-Identifier: Apache-2.0 */
/* Collects copies of stored events on a reading thread, because the events that a scan passes are
 * valid only during its callback. It then reads, in one request to the store, the notes that say
 * who has acknowledged or taken them. */
#include "management/events/event_batch.h"

#include "base/error.h"

#include <assert.h>

void event_batch_init(struct event_batch *b, bool for_rows)
{
    *b = (struct event_batch){.notes.for_rows = for_rows};
    arena_init(&b->arena, CONTROL_ARENA);
}

void event_batch_clear(struct event_batch *b)
{
    event_notes_clear(&b->notes);
    arena_free(&b->arena);
    b->count = 0;
}

void event_batch_add(struct event_batch *b, const struct store_event *event)
{
    struct store_event *copy = arena_array(&b->arena, 1, sizeof(*copy));

    assert(b->count < EVENT_BATCH_MAX);
    if (copy) {
        *copy = *event;
        copy->json = event->json.len ? arena_dup(&b->arena, event->json) : SLICE_LIT("");
    }
    if (copy && slice_present(copy->json))
        b->events[b->count++] = copy;
    else
        b->error = X4_ENOMEM;
}

int event_batch_read_notes(struct event_batch *b, struct store *reader)
{
    if (b->error || b->count == 0)
        return b->error;
    return event_notes_read(&b->notes, reader, b->events, b->count);
}
