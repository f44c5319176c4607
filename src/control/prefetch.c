/* SPDX-License-Identifier: Apache-2.0 */
/* Requests wait until another thread has read what they need from the disk. */
#include "control/internal.h"

/* With a database it is round trips that take the time. So portions are larger, and are fetched by
 * store_begin_portion() alone: another thread's reads would only add to them. */
size_t control_portion(const struct control *c, size_t left)
{
    const size_t most = c->roster ? STORE_PORTION_MAX : CONTROL_AT_ONCE;

    return left < most ? left : most;
}

bool control_prefetch(struct control *c, struct store_prefetch *batch, const int64_t *items,
                      size_t count)
{
    for (size_t i = 0; !c->roster && i < count && i < CONTROL_AT_ONCE; i++) {
        const struct mta_item *item = mta_find_item(control_mta(c), items[i]);

        if (item && !store_is_recent(control_store(c), item->object_id)) {
            batch->pairs[batch->count].item_id = item->id;
            batch->pairs[batch->count++].object_id = item->object_id;
        }
    }
    if (!batch->count && !batch->scan &&
        (!batch->deliveries || store_is_recent(control_store(c), batch->after)))
        return false;
    return c->admin && store_prefetch(control_store(c), batch); /* only the API can wait */
}

void control_resume(void *reply)
{
    admin_reply_resume(reply);
}

bool control_scan_ahead(struct control *c, store_scan_fn *scan, void *ctx,
                        struct admin_reply *reply)
{
    struct store_prefetch batch = {
        .scan = scan, .scan_ctx = ctx, .done = control_resume, .ctx = reply};

    return control_prefetch(c, &batch, NULL, 0);
}
