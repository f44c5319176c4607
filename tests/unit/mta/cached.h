/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA works only on items whose rows are cached, and its callers fetch them first. A test that
 * gives a command between two steps of the event loop reads them at once instead. */
#pragma once

#include "mta/spool/spool.h"
#include "store/record.h"

#include <stdlib.h>

/* In a test that takes memory away, the rows may stay unloaded. */
static inline bool cache_row(void *ctx, const struct store_row *found)
{
    struct mta_rows *rows = ctx;
    struct store_item *row = found->item.id ? record_clone(&record_item, &found->item) : NULL;
    struct store_object object = found->object;
    struct mta_envelope *envelope;

    rows->error = found->item.id ? X4_OK : found->error;
    rows->object_error = rows->error || found->error == X4_EMISSING ? X4_ENOTFOUND : found->error;
    object.content = found->error || found->head_is_damaged ? SLICE_NONE : found->head;
    envelope = mta_envelope_new(&object);
    if (envelope && (row || rows->error))
        mta_rows_fill(rows, row,
                      !rows->object_error || rows->object_error == X4_EDAMAGED ? envelope : NULL);
    else
        free(row);
    mta_envelope_release(&envelope);
    return true;
}

/* Caches the rows of the item for some seconds, if there is such an item. Returns the id. */
static inline int64_t cached(struct mta *mta, int64_t id)
{
    const struct store_rows_wanted wanted = {STORE_OF_ITEMS, &id, 1, STORE_PART_SHORT_HEAD,
                                             .past_errors = true};
    struct mta_item *item = mta_find_item(mta, id);
    struct mta_rows *rows = item && !mta_item_is_cached(item) ? mta_rows_new(mta, id, item) : NULL;

    if (rows && store_get_rows(mta_store(mta), &wanted, cache_row, rows) == X4_OK)
        mta_item_linger(item);
    mta_rows_release(&rows);
    return id;
}

/* Takes the next ready item of a queue, whether it is cleared for sending or not. */
static inline struct mta_item *take_cached(struct mta *mta, struct mta_queue *q,
                                           enum mta_rank worst)
{
    struct mta_item *item = mta_queue_first(q, worst);

    if (item) {
        cached(mta, item->id);
        mta_queue_move(item, MTA_PLACE_TAKEN);
    }
    return item;
}
