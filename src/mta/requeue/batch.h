/* SPDX-License-Identifier: Apache-2.0 */
/* Work that may concern a million items at once, such as their expiry, is done in small batches, so
 * that it never holds up the event loop. A batch returns expired items, routes deferred ones whose
 * time has come, and reroutes those whose connector fails or was removed. It keeps no list of what
 * is left to do. It finds that in the queues, and so goes on after a crash too. */
#pragma once

#include "mta/spool/row_fetch.h"

struct mta_batch {
    struct io_timer *timer;      /* runs the next batch */
    unsigned waits;              /* how often that has been put off for a busy disk */
    struct mta_request *request; /* for the rows of its items */
    unsigned awaiting_lookups;   /* decisions upon items that wait for a fetch */
};

/* Runs one batch: returns expired items, routes deferred ones whose time has come, and reroutes
 * those whose connector fails or was removed. More batches follow by themselves, also after a
 * crash. */
void mta_run_batch(void *mta);
/* Must the batch wait until this item is cached? It then runs again by itself. expired says that
 * the item comes from mta_ages_next(), and not from the ready or held items of its queue. */
bool mta_batch_must_wait(struct mta *mta, struct mta_item *item, bool expired);
/* Has this batch read so much that others must have their turn, or does it wait for items? */
bool mta_batch_is_full(const struct mta *mta);
