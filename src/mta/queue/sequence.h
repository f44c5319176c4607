/* SPDX-License-Identifier: Apache-2.0 */
/* A sequence is a set of messages of one rank that must leave in their order of arrival: the
 * messages in the queue of a connector with keep-order, or else those of one drop folder. Only the
 * first item of a sequence may be sent. The others are "behind" until it has gone or is held,
 * however often its transfers fail.
 *
 * A folder's sequence spans all queues of this node, so that it also keeps its order when its
 * messages take different routes.
 *
 * Sequences are only an index in memory. An item that is behind stays in its ready list, after all
 * items that may be sent, and is listed, rerouted and expired like any other. */
#pragma once

#include "mta/queue/queue.h"

/* Whether later items of its sequence may pass an item, see send/passing_trial.h. A trial ends at
 * the latest when the item is ready again. */
enum mta_passing { MTA_PASSING_NEVER, MTA_PASSING_ON_TRIAL, MTA_PASSING_ALWAYS };

struct mta_sequence {
    struct list link;              /* in its bucket of mta_queues.sequences */
    const struct mta_queue *queue; /* with keep-order; NULL for a folder */
    uint32_t folder;
    uint8_t rank;
    struct mta_heap items;
    int64_t failed_item;     /* the item whose transfer failed last, or 0 */
    char failed_mts_id[128]; /* of that item, for alerts */
};

/* Only queue.c calls these two, and it updates mta_item.is_behind. An item that needs no sequence,
 * or for which there is no memory, joins none. Both return another item that has lost or gained the
 * first place, or NULL. */
struct mta_item *mta_sequence_join(struct mta_item *item);
struct mta_item *mta_sequence_leave(struct mta_item *item);

/* These two are in queue.c, because they move items. */
void mta_queue_set_passing(struct mta_item *item, enum mta_passing passing); /* if it waits */
/* Puts all items into the sequences that they belong to after a change of the configuration. */
void mta_queue_resequence(struct mta_queue *q);

/* Returns the first item of this item's sequence, or NULL if it has no sequence. */
struct mta_item *mta_sequence_first(const struct mta_item *item);
/* Returns the number of items that wait for this one. */
size_t mta_sequence_followers(const struct mta_item *item);
void mta_sequence_note_failure(const struct mta_item *item, struct slice mts_id);
/* Returns the MTS identifier if a transfer of the item has failed since the start, or NULL. */
const char *mta_sequence_failed_id(const struct mta_item *item);

void mta_sequences_init(struct mta_queues *queues);
/* The items must have been freed. */
void mta_sequences_free(struct mta_queues *queues);
