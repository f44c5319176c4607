/* SPDX-License-Identifier: Apache-2.0 */
/* Manages the cached database rows of queue items (row_cache.h). It counts their users and their
 * memory, and frees them with their last user. It keeps rows that will be needed soon, and changed
 * rows until their commit has ended. */
#include "mta/spool/row_cache.h"

#include "mta/core/state.h"
#include "mta/spool/spool.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

enum { FULL_OCTETS = 16 * 1024 * 1024 };

void mta_row_cache_init(struct mta_row_cache *all)
{
    list_init(&all->requests);
    list_init(&all->wanted);
    list_init(&all->lingering);
    list_init(&all->changing);
}

bool mta_row_cache_is_full(const struct mta *mta)
{
    return mta->spool->rows.octets >= FULL_OCTETS;
}

bool mta_item_is_cached(const struct mta_item *item)
{
    return item->rows && item->rows->is_loaded;
}

/* ---- life ------------------------------------------------------------------------------------ */

struct mta_rows *mta_rows_new(struct mta *mta, int64_t id, struct mta_item *item)
{
    struct mta_rows *rows = malloc(sizeof(*rows));

    assert(!item || item->id == id);
    if (!rows)
        return NULL;
    *rows = (struct mta_rows){.mta = mta, .users = 1, .id = id, .part = STORE_PART_OBJECT};
    list_init(&rows->wanted);
    list_init(&rows->lingering);
    list_init(&rows->changing);
    if (item) {
        mta_item_forget_rows(item);
        item->rows = rows;
        rows->item = item;
        rows->object_id = item->object_id;
    }
    return rows;
}

/* The memory of an envelope that several items share is counted only for the first of them. */
void mta_rows_fill(struct mta_rows *rows, struct store_item *row, struct mta_envelope *envelope)
{
    assert(!rows->is_loaded);
    rows->is_loaded = true;
    rows->row = row;
    rows->envelope = mta_envelope_use(envelope);
    rows->octets = sizeof(*rows) + (row ? sizeof(*row) + row->queue.len + row->recipients.len : 0) +
                   (envelope ? mta_envelope_count_once(envelope) : 0);
    rows->mta->spool->rows.octets += rows->octets;
    list_remove(&rows->wanted);
}

struct mta_rows *mta_rows_use(struct mta_rows *rows)
{
    if (rows)
        rows->users++;
    return rows;
}

void mta_rows_release(struct mta_rows **handle)
{
    struct mta_rows *rows = *handle;

    assert(!rows || rows->users > 0);
    *handle = NULL;
    if (!rows || --rows->users > 0)
        return;
    if (rows->item)
        rows->item->rows = NULL;
    rows->mta->spool->rows.octets -= rows->octets;
    list_remove(&rows->wanted);
    mta_envelope_release(&rows->envelope);
    free(rows->row);
    free(rows);
}

/* Being in one of these lists counts as a user. */
static void enter(struct mta_rows *rows, struct list *link, struct list *list)
{
    rows->users += list_empty(link);
    list_move_back(list, link);
}

static void leave(struct mta_rows *rows, struct list *link)
{
    if (list_empty(link))
        return;
    list_remove(link);
    mta_rows_release(&rows);
}

void mta_item_linger(struct mta_item *item)
{
    struct mta_rows *rows = item->rows;

    if (!rows || !rows->is_loaded)
        return;
    rows->lingers_since = mta_now(rows->mta);
    enter(rows, &rows->lingering, &rows->mta->spool->rows.lingering);
}

void mta_item_end_lingering(struct mta_item *item)
{
    if (item->rows)
        leave(item->rows, &item->rows->lingering);
}

void mta_item_forget_rows(struct mta_item *item)
{
    struct mta_rows *rows = item->rows;

    if (!rows)
        return;
    item->rows = NULL;
    rows->item = NULL;
    leave(rows, &rows->lingering);
}

static void end_changes(struct mta *mta, bool of_all)
{
    LIST_FOR_SAFE(struct mta_rows, rows, &mta->spool->rows.changing, changing) {
        if (!of_all && !store_has_completed(mta->store, rows->commit))
            return;
        leave(rows, &rows->changing);
    }
}

static void end_lingering(struct mta *mta, int64_t since_ms)
{
    LIST_FOR_SAFE(struct mta_rows, rows, &mta->spool->rows.lingering, lingering) {
        if (rows->lingers_since > since_ms)
            return;
        leave(rows, &rows->lingering);
    }
}

void mta_row_cache_trim(struct mta *mta, int64_t since_ms)
{
    end_changes(mta, false);
    end_lingering(mta, since_ms);
}

void mta_row_cache_free(struct mta *mta)
{
    mta_requests_free(mta);
    end_changes(mta, true);
    end_lingering(mta, INT64_MAX);
}

/* ---- using them ------------------------------------------------------------------------------ */

int mta_rows_error(const struct mta_rows *rows)
{
    assert(rows->is_loaded);
    if (rows->error)
        return rows->error;
    if (rows->object_error == X4_ENOTFOUND ||
        (rows->object_id && rows->row->object_id != rows->object_id))
        return X4_EDAMAGED;
    return rows->object_error;
}

int mta_item_rows(struct mta *mta, int64_t id, struct store_queued *out)
{
    const struct mta_rows *rows = mta_rows_find(mta, id);

    *out = (struct store_queued){.item.id = id};
    if (!rows)
        return X4_EBUSY;
    if (rows->row)
        out->item = *rows->row;
    if (rows->envelope)
        out->object = *rows->envelope->object;
    return mta_rows_error(rows);
}

int mta_rows_change(struct mta_rows *rows, const struct store_item *row)
{
    struct store_item *copy = record_clone(&record_item, row);

    assert(rows->is_loaded);
    if (!copy)
        return X4_ENOMEM;
    free(rows->row);
    rows->row = copy;
    rows->commit = store_next_commit(rows->mta->store);
    enter(rows, &rows->changing, &rows->mta->spool->rows.changing);
    return X4_OK;
}
