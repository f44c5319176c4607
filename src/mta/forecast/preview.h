/* SPDX-License-Identifier: Apache-2.0 */
/* Shows an operator which queued items would take another route under settings that are prepared
 * but not yet active. */
#pragma once

#include "mta/config/config.h"
#include "mta/queue/queue.h"

/* The pointers in this struct are valid only during the call to changed(). */
struct mta_route_change {
    const struct mta_item *item;
    const char *mts_id;
    const struct or_address *recipient; /* the first that loses its route, or else changes it */
    const char *to;                     /* DN of a connector or mailbox; NULL: no route */
};

struct mta_preview {
    struct mta_settings *settings;
    void (*changed)(void *ctx, const struct mta_route_change *change);
    void *ctx;
    size_t octets; /* total size of the envelopes read so far */
};

/* Returns true if the item is in the queue of a connector. */
bool mta_item_is_routed(const struct mta *mta, const struct mta_item *item);
/* Calls changed() if the item's route would change. An item that no longer exists is not an error.
 * Must not run while other settings are being prepared. */
int mta_preview_item(struct mta *mta, int64_t item, struct mta_preview *preview);
