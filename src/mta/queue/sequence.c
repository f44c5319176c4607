/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the sequence of an item, and the first item of each sequence; see sequence.h. */
#include "mta/queue/sequence.h"

#include "base/hash.h"
#include "mta/queue/item_heap.h"

#include <stdio.h>
#include <stdlib.h>

/* Distress messages must be able to pass each other, and lanes keep an order of their own. Mail
 * that is deferred, or that a mail rule holds, is not in the queue of a connector. */
static bool needs_sequence(const struct mta_item *item)
{
    const struct mta_queue *q = item->queue;

    if (!q->keeps_order && !item->folder)
        return false;
    if (item->passing != MTA_PASSING_NEVER)
        return false;
    return item->kind == STORE_MESSAGE && !item->is_distress && !q->lanes && *q->dn == '/';
}

/* Creates the sequence if it does not exist. Returns NULL if there is no memory. */
static struct mta_sequence *sequence_for(const struct mta_item *item)
{
    const struct mta_queue *queue = item->queue->keeps_order ? item->queue : NULL;
    const uint32_t folder = queue ? 0 : item->folder;
    const uint32_t hash = queue ? hash32(slice_make(&queue, sizeof(queue))) : folder;
    struct list *bucket = &item->queue->all->sequences[hash % MTA_SEQUENCE_BUCKETS];
    struct mta_sequence *created;

    LIST_FOR(struct mta_sequence, s, bucket, link) {
        if (s->queue == queue && s->folder == folder && s->rank == item->rank)
            return s;
    }
    created = malloc(sizeof(*created));
    if (!created)
        return NULL;
    *created = (struct mta_sequence){.queue = queue, .folder = folder, .rank = item->rank};
    mta_heap_init(&created->items, MTA_HEAP_SEQUENCE);
    list_push_back(bucket, &created->link);
    return created;
}

static void sequence_free(struct mta_sequence *s)
{
    list_remove(&s->link);
    buf_free(&s->items.slots);
    free(s);
}

struct mta_item *mta_sequence_join(struct mta_item *item)
{
    struct mta_sequence *s = !item->sequence && needs_sequence(item) ? sequence_for(item) : NULL;
    struct mta_item *former_first;

    if (!s)
        return NULL;
    former_first = mta_heap_first(&s->items);
    if (!mta_heap_add(&s->items, item)) {
        if (!former_first)
            sequence_free(s);
        return NULL;
    }
    item->sequence = s;
    return mta_heap_first(&s->items) == item ? former_first : NULL;
}

struct mta_item *mta_sequence_leave(struct mta_item *item)
{
    struct mta_sequence *s = item->sequence;
    const bool was_first = mta_sequence_first(item) == item;

    if (!s)
        return NULL;
    item->sequence = NULL;
    mta_heap_remove(&s->items, item);
    if (mta_heap_count(&s->items))
        return was_first ? mta_heap_first(&s->items) : NULL;
    sequence_free(s);
    return NULL;
}

struct mta_item *mta_sequence_first(const struct mta_item *item)
{
    return item->sequence ? mta_heap_first(&item->sequence->items) : NULL;
}

size_t mta_sequence_followers(const struct mta_item *item)
{
    return mta_sequence_first(item) == item ? mta_heap_count(&item->sequence->items) - 1 : 0;
}

void mta_sequence_note_failure(const struct mta_item *item, struct slice mts_id)
{
    struct mta_sequence *s = item->sequence;

    if (!s)
        return;
    s->failed_item = item->id;
    snprintf(s->failed_mts_id, sizeof(s->failed_mts_id), "%.*s", SLICE_ARG(mts_id));
}

const char *mta_sequence_failed_id(const struct mta_item *item)
{
    const struct mta_sequence *s = item->sequence;

    return s && s->failed_item == item->id ? s->failed_mts_id : NULL;
}

void mta_sequences_init(struct mta_queues *queues)
{
    for (size_t i = 0; i < MTA_SEQUENCE_BUCKETS; i++)
        list_init(&queues->sequences[i]);
}

void mta_sequences_free(struct mta_queues *queues)
{
    for (size_t i = 0; i < MTA_SEQUENCE_BUCKETS; i++) {
        LIST_FOR_SAFE(struct mta_sequence, s, &queues->sequences[i], link)
            sequence_free(s);
    }
}
