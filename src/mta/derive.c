/* SPDX-License-Identifier: Apache-2.0 */
/* Derived objects, such as reports: made within the transaction of their parent. */
#include "mta/work.h"

void mta_derive_begin(const struct mta_work *parent, struct mta_work *w, struct arena *arena,
                      int64_t now_ms)
{
    *w = (struct mta_work){
        .mta = parent->mta,
        .txn = parent->txn,
        .arena = arena,
        .object_id = store_new_id(parent->mta->store),
        .source = "",
        .from_other_md = true,
        .arrival_ms = now_ms,
    };
    list_init(&w->items);
}

void mta_derive_put(const struct mta_work *parent, struct mta_work *w, bool with_content)
{
    if (with_content)
        w->content_len = parent->content_len;
    mta_work_put_object(w, SLICE_NONE);
    if (w->content_len)
        store_share_content(w->txn, parent->object_id, w->object_id);
}

void mta_derive_end(struct mta_work *parent, struct mta_work *w)
{
    if (!parent->error)
        parent->error = w->error;
    if (list_empty(&w->items) && !w->deliveries) /* deletes the object, which nothing refers to */
        store_delete_item(w->txn, w->object_id, w->object_id);
    while (!list_empty(&w->items)) {
        struct list *item = w->items.next;

        list_remove(item);
        list_push_back(&parent->items, item);
    }
}
