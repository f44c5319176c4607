/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers in the store when attempts to open an association for a queue have failed. They count
 * as attempts for all items that were waiting, and that must still hold after a restart or a
 * failover. The functions record a failure, count those since a given time, and load them at the
 * start or when a queue moves to this node. */
#pragma once

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

struct mta;
struct mta_queue;
struct store;

struct mta_failed_opens {
    struct mta_failed_open *list; /* oldest first, thinned out if they are many; or NULL */
    size_t count;
    int64_t total; /* the number of the next one */
    /* time of the last one, if an earlier run or another node has counted it; else 0 */
    int64_t inherited_ms;
};

/* Records a failed open that counts as an attempt. */
void mta_failed_opens_note(struct mta *mta, struct mta_queue *queue);
/* Returns how many opens have failed after that time. Because a long list is thinned out, the
 * result may be too low, but never too high. */
unsigned mta_failed_opens_since(const struct mta_queue *queue, int64_t wall_ms);
/* Loads the failed opens of all queues at the start, before the items. X4_OK, or an error of
 * reading the store. */
int mta_failed_opens_load(struct mta *mta);
/* These load the failed opens of one queue that moves to this node. The first runs on a reading
 * thread, as mta_notes_scan(). The second applies the notes, as an mta_notes_fn. */
int mta_failed_opens_read(struct store *reader, const char *dn, json_t **notes);
void mta_failed_opens_inherit(void *mta, int result, json_t *notes);
void mta_failed_opens_free(struct mta_failed_opens *opens);
