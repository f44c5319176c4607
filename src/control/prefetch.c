/* SPDX-License-Identifier: Apache-2.0 */
/* Requests wait until another thread has read what they need from the disk. */
#include "control/internal.h"

#include <stdlib.h>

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

static void run_request(void *ctx)
{
    struct control_request *request = ctx;

    request->run(request);
    free(request);
}

void control_when_read(const struct control_request *request)
{
    const size_t dn_size = request->dn ? strlen(request->dn) + 1 : 0;
    struct control_request *copy = malloc(sizeof(*copy) + dn_size);
    struct store_prefetch batch = {.content = request->content, .done = run_request, .ctx = copy};

    if (!copy) {
        request->run(request);
        return;
    }
    *copy = *request;
    if (request->dn) {
        copy->dn = memcpy(copy + 1, request->dn, dn_size);
        batch.mailbox = slice_str(copy->dn);
        batch.after = request->id - 1;
        batch.deliveries = 1;
    }
    if (!control_prefetch(request->c, &batch, &request->id, request->dn ? 0 : 1))
        run_request(copy);
}
