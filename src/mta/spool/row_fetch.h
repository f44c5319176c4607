/* SPDX-License-Identifier: Apache-2.0 */
/* To work on a queued item takes its rows: the item's own, and its object with the envelope. They
 * are *at hand* if they are in the MTA's memory, and else have to be requested.
 *
 * These need an item at hand: the orders of mta.h and hold.h, mta_item_correspondents(),
 * mta_preview_item(), mta_item_rows(), and within the MTA mta_work_load(), mta_item_read() and
 * mta_item_rewrite(). Otherwise they read the store directly, which is only for a caller without an
 * event loop (see store_set_serving()). */
#pragma once

#include "mta/queue/queue.h"

enum { MTA_REQUEST_MAX = 256 }; /* items in one request */

/* True holds until the caller returns to the event loop, or has had the item processed. */
bool mta_item_is_cached(const struct mta_item *item);

/* X4_OK: the first `count` items of the request are at hand during the call. These are all, unless
 * their envelopes are large, and at least one. That an item is gone, damaged or unreadable is no
 * error here. Else count is 0: X4_EAGAIN, the store does not answer now; X4_ESTATE, it is being
 * closed; X4_ENOMEM. */
typedef void mta_items_fn(void *ctx, int result, size_t count);

/* Has these items at hand, then calls done(): once, and never from within. They may be items of
 * other nodes. *out is the request until just before done() is called, and then NULL; so it must
 * stay where it is. out may be NULL. X4_ENOMEM: done() will not be called. */
struct mta_request;
struct mta_items_wanted {
    const int64_t *ids;
    size_t count;      /* from 1 to MTA_REQUEST_MAX */
    bool with_content; /* short contents are fetched too */
    mta_items_fn *done;
    void *ctx;
};
int mta_request_items(struct mta *mta, const struct mta_items_wanted *wanted,
                      struct mta_request **out);
/* done() will not be called. *request may be NULL. mta_free() cancels all. */
void mta_request_cancel(struct mta_request **request);

/* The rows of an item at hand, with the changes that this node is committing; they are valid until
 * the item is changed or no longer at hand. The content may be absent. X4_ENOTFOUND: the item is
 * gone. X4_EDAMAGED: its object is missing or has changed; *out has what is known. */
int mta_item_rows(struct mta *mta, int64_t id, struct store_queued *out);
