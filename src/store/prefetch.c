/* SPDX-License-Identifier: Apache-2.0 */
/* Reads items and their objects on another thread. The results are thrown away: the purpose is that
 * the system has them in memory afterwards. */
#include "base/limits.h"
#include "store/ahead.h"
#include "store/front.h"

#include <stdlib.h>

struct prefetch {
    struct store_fetch fetch;
    struct store_prefetch batch;
};

struct reader {
    struct store *store;
    struct store_prefetch *batch;
    uint8_t *octets;
};

static void read_one(const struct reader *r, int64_t item_id, int64_t object_id)
{
    /* a stream will fetch what is longer */
    const size_t len = item_id && store_is_shared(r->store) ? LIMIT_CHUNK : PREFETCH_OCTETS;
    struct store_object object;
    struct store_item item;
    struct arena arena;
    size_t got;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (r->batch->offset == 0)
        (void)store_get_object(r->store, object_id, &arena, &object);
    if (item_id)
        (void)store_get_item(r->store, item_id, &arena, &item);
    if (r->batch->content)
        (void)store_read_content(r->store, object_id, r->batch->offset, r->octets, len, &got);
    arena_free(&arena);
}

static void read_pairs(void *ctx)
{
    const struct reader *r = ctx;

    for (unsigned i = 0; i < r->batch->count; i++)
        read_one(r, r->batch->pairs[i].item_id, r->batch->pairs[i].object_id);
}

static bool read_delivery(void *ctx, const struct store_delivery *delivery)
{
    struct reader *r = ctx;

    read_one(r, 0, delivery->object_id);
    return --r->batch->deliveries > 0;
}

static bool read_event(void *ctx, const struct store_event *event)
{
    struct reader *r = ctx;

    (void)event;
    return --r->batch->events.limit > 0;
}

static int read_batch(struct store *store, void *ctx)
{
    struct prefetch *next = ctx;
    struct reader r = {store, &next->batch, NULL};

    if (!store->read_only) /* the caller's thread would wait all the same */
        return X4_OK;
    if (next->batch.content && !(r.octets = malloc(PREFETCH_OCTETS)))
        return X4_ENOMEM;
    if (next->batch.content) /* may take long, and a lock keeps the log from shrinking */
        read_pairs(&r);
    else if (next->batch.count)
        store_read_together(store, read_pairs, &r);
    if (next->batch.deliveries && next->batch.before)
        (void)store_scan_deliveries_before(store, next->batch.mailbox, next->batch.before,
                                           read_delivery, &r);
    else if (next->batch.deliveries)
        (void)store_scan_deliveries_after(store, next->batch.mailbox, next->batch.after,
                                          read_delivery, &r);
    if (next->batch.events.limit)
        (void)store_scan_events_of(store, &next->batch.events, read_event, &r);
    if (next->batch.scan)
        next->batch.scan(store, next->batch.scan_ctx);
    free(r.octets);
    return X4_OK;
}

static void batch_read(void *ctx, int result)
{
    struct prefetch *next = ctx;

    (void)result;
    if (next->batch.done)
        next->batch.done(next->batch.ctx);
    free(next);
}

bool store_prefetch(struct store *store, const struct store_prefetch *batch)
{
    struct prefetch *new = store->fetcher.stopped ? NULL : calloc(1, sizeof(*new));

    if (!new)
        return false;
    new->batch = *batch;
    new->fetch = (struct store_fetch){STORE_FETCH_ADMIN, read_batch, batch_read, new};
    store_fetch(store, &new->fetch);
    return true;
}
