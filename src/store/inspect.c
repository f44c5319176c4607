/* SPDX-License-Identifier: Apache-2.0 */
#include "store/inspect.h"

#include "base/limits.h"
#include "store/front.h"

#include <stdlib.h>

int store_scan_objects(struct store *store, int64_t after, store_kept_fn *each, void *ctx)
{
    const struct engine_ops *ops = store->engine->ops;

    return ops->scan_objects ? ops->scan_objects(engine_to_read(store), after, each, ctx)
                             : X4_EUNSUPP;
}

int store_next_mailbox(struct store *store, struct slice after, struct buf *out)
{
    const struct engine_ops *ops = store->engine->ops;
    const int rc =
        ops->next_mailbox ? ops->next_mailbox(engine_to_read(store), after, out) : X4_EUNSUPP;

    return rc ? rc : out->error;
}

int store_scan_mailboxes(struct store *store, struct slice after, unsigned limit,
                         store_name_fn *each, void *ctx)
{
    struct buf names[2];
    int rc = X4_OK;

    if (store->engine->ops->scan_mailboxes)
        return store->engine->ops->scan_mailboxes(engine_to_read(store), after, limit, each, ctx);
    buf_init(&names[0], LIMIT_ORADDR_TEXT);
    buf_init(&names[1], LIMIT_ORADDR_TEXT);
    for (unsigned i = 0; i < limit && !rc; i++) {
        struct buf *name = &names[i % 2];

        buf_reset(name);
        rc = store_next_mailbox(store, after, name);
        after = buf_view(name);
        if (!rc)
            each(ctx, after);
    }
    buf_free(&names[0]);
    buf_free(&names[1]);
    return rc == X4_ENOTFOUND ? X4_OK : rc;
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

const struct store_cut *store_cut(const struct store *store)
{
    return &store->engine->cut;
}
