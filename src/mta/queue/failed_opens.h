/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the failed opens of a queue count for its items after a restart or a failover. */
#pragma once

#include "base/buf.h"

#include <stddef.h>
#include <stdint.h>

struct mta;
struct mta_queue;
struct store;

struct mta_failed_opens {
    struct mta_failed_open *list; /* oldest first, thinned out if they are many; or NULL */
    size_t count;
    int64_t total;        /* the number of the next one */
    int64_t inherited_ms; /* of the last one, if an earlier run or home has counted it; else 0 */
};

/* An open has failed, and counts. */
void mta_failed_opens_note(struct mta *mta, struct mta_queue *queue);
/* How many came later than that time. It may be too few, but never too many. */
unsigned mta_failed_opens_since(const struct mta_queue *queue, int64_t wall_ms);
/* At the start, before items are loaded: of all queues. X4_OK, or an error of reading the store. */
int mta_failed_opens_load(struct mta *mta);
/* The same for a queue that comes to this node, in two steps. The first is for a fetch, and leaves
 * note empty if there is none. */
int mta_failed_opens_read(struct store *reader, const char *dn, struct buf *note);
void mta_failed_opens_inherit(struct mta *mta, struct slice note);
void mta_failed_opens_free(struct mta_failed_opens *opens);
