/* SPDX-License-Identifier: Apache-2.0 */
/* Work that may affect a million items at once, such as expiry, is done in small batches, so that
 * it never blocks the event loop. A batch bounces expired items, routes deferred items that are
 * due, and reroutes items whose connector is failing or was removed. The remaining work is derived
 * from the queues rather than kept in a list, so it also continues after a crash. */
#pragma once

#include "mta/spool/row_fetch.h"

struct mta_batch {
    struct io_timer *timer;      /* runs the next batch */
    unsigned waits;              /* times the next batch was postponed for a busy disk */
    struct mta_request *request; /* fetches the rows of the batch's items */
    unsigned awaiting_lookups;   /* number of decisions waiting for a store read */
    int64_t gathers_until;       /* Until then, repeated failures of connectors share one batch. */
    bool has_no_attached_orphan; /* true once verified, until a connector changes */
};

/* Runs one batch. Further batches are scheduled automatically. */
void mta_run_batch(void *mta);
/* Returns true if the batch must wait until this item is cached; the batch is then rescheduled
 * automatically. `expired` means that the item comes from mta_ages_next(), not from the ready or
 * held items of its queue. */
bool mta_batch_must_wait(struct mta *mta, struct mta_item *item, bool expired);
/* Returns true if the batch must stop, because it has reached its read limit or is waiting for
 * items. */
bool mta_batch_is_full(const struct mta *mta);
/* For an item whose expiry time has passed: returns true if that may only be due to a wrong clock.
 */
bool mta_item_is_spared(const struct mta *mta, const struct mta_item *item);
