/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches the rows of queued items into the cache. To send or change an item takes its own row and
 * that of its object, with the envelope, and the event loop must not wait for the store to read
 * them.
 *
 * The commands of requeue/requeue.h, mta_item_correspondents(), mta_preview_item(),
 * mta_item_rows(), mta_work_load(), mta_item_read() and mta_item_rewrite() need a cached item, and
 * fail with X4_EBUSY otherwise. */
#pragma once

#include "mta/queue/queue.h"

enum { MTA_REQUEST_MAX = 256 }; /* items in one request */

/* Once this is true, it stays true until the caller returns to the event loop or has the item
 * processed. */
bool mta_item_is_cached(const struct mta_item *item);

/* Is called when a request has ended. With X4_OK the first `count` items of the request are cached
 * during the call. That is all of them unless their envelopes are large, and at least one. An item
 * that is gone, damaged or unreadable is no error here. After an error count is 0, and the result
 * is X4_EAGAIN if the store does not answer now, X4_ESTATE if it is being closed, or X4_ENOMEM. */
typedef void mta_items_fn(void *ctx, int result, size_t count);

struct mta_items_wanted {
    const int64_t *ids;
    size_t count;      /* from 1 to MTA_REQUEST_MAX */
    bool with_content; /* short contents are fetched too */
    mta_items_fn *done;
    void *ctx;
};
/* Caches these items, which may also be those of other nodes, and then calls done() once, but never
 * before this function has returned. *out is set to the request, and to NULL just before done() is
 * called, so that variable must stay where it is. out may be NULL. After X4_ENOMEM, done() is not
 * called. */
int mta_request_items(struct mta *mta, const struct mta_items_wanted *wanted,
                      struct mta_request **out);
/* Makes sure that done() is not called. *request may be NULL. mta_free() cancels all requests. */
void mta_request_cancel(struct mta_request **request);

/* The rows of a cached item, with the changes that this node is committing; they are valid until
 * the item is changed or no longer cached. The content may be absent. X4_ENOTFOUND: the item is
 * gone. X4_EDAMAGED: its object is missing or has changed; *out has what is known. */
int mta_item_rows(struct mta *mta, int64_t id, struct store_queued *out);
