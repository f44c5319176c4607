/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the reads that survey a store for checks, copies and the status (inspect.h). They list
 * all objects, mailboxes or deliveries, verify the chunks of a content, and report the space in use
 * and the contents that a truncated file has lost. */
#include "store/inspect.h"

#include "base/limits.h"
#include "store/scan.h"
#include "store/state.h"

#include <stdlib.h>

enum { NAMES_AT_ONCE = 256 };

int store_scan_objects(struct store *store, int64_t after, store_object_summary_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_OBJECTS, ctx, {.object = each}, .id = after});
}

int store_scan_mailboxes(struct store *store, struct slice after, unsigned limit,
                         store_name_fn *each, void *ctx)
{
    return store_scan(
        store,
        &(struct scan){SCAN_MAILBOXES, ctx, {.mailbox = each}, .limit = limit, .name = after});
}

struct delivery_walk {
    struct store *store;
    store_delivery_fn *each;
    void *ctx;
    struct buf last; /* mailbox */
    unsigned names;  /* of this page */
    bool ended;
    int error;
};

static bool pass_delivery(void *ctx, const struct store_delivery *delivery)
{
    struct delivery_walk *w = ctx;

    w->ended = !w->each(w->ctx, delivery);
    return !w->ended;
}

static void walk_mailbox(void *ctx, struct slice name)
{
    struct delivery_walk *w = ctx;

    if (w->ended || w->error)
        return;
    if (++w->names == NAMES_AT_ONCE)
        buf_slice(&w->last, name);
    w->error = w->last.error ? w->last.error
                             : store_scan_deliveries_after(w->store, name, 0, pass_delivery, w);
}

int store_scan_all_deliveries(struct store *store, store_delivery_fn *each, void *ctx)
{
    struct delivery_walk w = {store, each, ctx};
    int rc;

    buf_init(&w.last, LIMIT_ORADDR_TEXT);
    do {
        struct buf after = w.last;

        buf_init(&w.last, LIMIT_ORADDR_TEXT);
        w.names = 0;
        rc = store_scan_mailboxes(store, buf_view(&after), NAMES_AT_ONCE, walk_mailbox, &w);
        buf_free(&after);
    } while (!rc && !w.error && !w.ended && w.names == NAMES_AT_ONCE);
    buf_free(&w.last);
    return rc ? rc : w.error;
}

int64_t store_capacity(struct store *store)
{
    const struct engine_ops *ops = store->engine->ops;

    return ops->capacity ? ops->capacity(store->engine) : 0;
}

int64_t store_used_space(struct store *store)
{
    const struct engine_ops *ops = store->engine->ops;

    return ops->used_space ? ops->used_space(store->engine) : 0;
}

int store_check_content(struct store *store, int64_t object_id, uint64_t from, uint64_t end)
{
    uint8_t *chunk;
    size_t got;
    int rc = X4_OK;

    if (from >= end)
        return X4_OK;
    chunk = malloc(LIMIT_CHUNK);
    if (!chunk)
        return X4_ENOMEM;
    for (uint64_t at = from - from % LIMIT_CHUNK; !rc && at < end; at += LIMIT_CHUNK)
        rc = store_read_content(store, object_id, at, chunk, LIMIT_CHUNK, &got);
    free(chunk);
    return rc;
}

const struct store_truncated *store_truncated(const struct store *store)
{
    return &store->engine->cut;
}

int64_t store_former_schema(const struct store *store)
{
    return store->engine->former_schema;
}
