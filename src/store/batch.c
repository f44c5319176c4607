/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the reads of many rows in one call (batch.h). An engine with a database server gets
 * each call as a whole, to save round trips. For SQLite this file makes them out of single
 * reads. */
#include "store/batch.h"

#include "store/scan.h"
#include "store/state.h"

#include <stdlib.h>

static const struct engine_batch_ops *batch_ops(const struct store *store)
{
    return store->engine->ops->batch;
}

/* ---- items or deliveries, with their objects ------------------------------------------------- */

struct row_reading {
    struct store *store;
    const struct store_rows_wanted *wanted;
    store_row_fn *each;
    void *ctx;
    struct arena arena;
    uint8_t *chunk; /* for a head; NULL until one is needed */
    int error;
};

static bool ends_read(const struct row_reading *r, int error)
{
    if (!error || error == X4_ENOTFOUND || error == X4_EMISSING || error == X4_EDAMAGED)
        return false;
    return !r->wanted->past_errors || error == X4_EAGAIN || error == X4_ENOMEM;
}

static int read_head(struct row_reading *r, struct store_row *row)
{
    int rc;

    if (!r->chunk && !(r->chunk = malloc(LIMIT_CHUNK)))
        return X4_ENOMEM;
    row->head = slice_make(r->chunk, 0);
    rc = store_read_content(r->store, row->object.id, 0, r->chunk, LIMIT_CHUNK, &row->head.len);
    row->head_is_damaged = rc && rc != X4_ENOTFOUND;
    row->head_is_unreadable = row->head_is_damaged && rc != X4_EDAMAGED;
    if (rc == X4_ENOTFOUND) /* it has been deleted since its row was read */
        *row = (struct store_row){.index = row->index, .error = rc};
    return rc;
}

/* Reads the item or the delivery, and says which object goes with it. */
static int read_referrer(struct row_reading *r, struct store_row *row, int64_t *object_id)
{
    const int64_t id = r->wanted->ids[row->index];
    int rc = X4_OK;

    *object_id = id;
    if (r->wanted->table == STORE_OF_ITEMS) {
        rc = store_get_item(r->store, id, &r->arena, &row->item);
        *object_id = row->item.object_id;
    } else if (r->wanted->table == STORE_OF_DELIVERIES) {
        rc = store_get_delivery(r->store, id, &r->arena, &row->delivery);
        *object_id = row->delivery.object_id;
    }
    if (rc)
        *row = (struct store_row){.index = row->index, .error = rc};
    return rc;
}

static int read_row(struct row_reading *r, struct store_row *row)
{
    const enum store_part part = store_part_of(r->wanted, row->index);
    int64_t object_id;

    if (read_referrer(r, row, &object_id) || part == STORE_PART_NONE)
        return row->error;
    row->error = store_get_object(r->store, object_id, &r->arena, &row->object);
    /* The row and its object may both have been deleted between the two reads. */
    if (row->error == X4_ENOTFOUND && r->wanted->table != STORE_OF_OBJECTS &&
        read_referrer(r, row, &object_id) == X4_OK)
        row->error = X4_EMISSING;
    if ((row->error && row->error != X4_EDAMAGED) || !store_part_has_head(part, &row->object))
        return row->error;
    return read_head(r, row);
}

static void read_rows(void *ctx)
{
    struct row_reading *r = ctx;
    const size_t most = r->wanted->octets ? r->wanted->octets : SIZE_MAX;

    for (size_t i = 0, octets = 0; i < r->wanted->count && octets < most; i++) {
        struct store_row row = {.index = i};
        int rc;

        arena_reset(&r->arena);
        rc = read_row(r, &row);
        if (ends_read(r, rc))
            r->error = rc;
        if (r->error || !r->each(r->ctx, &row))
            return;
        octets += row.item.recipients.len + row.object.envelope.len + row.head.len;
    }
}

int store_get_rows(struct store *store, const struct store_rows_wanted *wanted, store_row_fn *each,
                   void *ctx)
{
    struct row_reading r = {.store = store, .wanted = wanted, .each = each, .ctx = ctx};

    if (wanted->count == 0)
        return X4_OK;
    if (batch_ops(store))
        return batch_ops(store)->get_rows(engine_to_read(store), wanted, each, ctx);
    arena_init(&r.arena, TXN_OCTETS_MAX);
    store_read_together(store, read_rows, &r);
    arena_free(&r.arena);
    free(r.chunk);
    return r.error;
}

/* ---- digests --------------------------------------------------------------------------------- */

int store_find_digests(struct store *store, const struct slice *digests, size_t count, bool *stored)
{
    int rc = X4_OK;

    if (batch_ops(store) && count)
        return batch_ops(store)->find_digests(engine_to_read(store), digests, count, stored);
    for (size_t n = 0; n < count && !rc; n++) {
        stored[n] = false;
        rc = store_scan(store, &(struct scan){SCAN_HAS_DIGEST, &stored[n], .name = digests[n]});
    }
    return rc;
}

/* ---- tracking -------------------------------------------------------------------------------- */

struct track_reading {
    struct store *store;
    const struct store_tracks_wanted *wanted;
    store_tracks_fn *each;
    void *ctx;
    size_t index;
    bool go_on;
    int error;
};

static bool pass_track(void *ctx, const struct store_track *track)
{
    struct track_reading *r = ctx;

    r->go_on = r->each(r->ctx, r->index, track);
    return r->go_on;
}

static void read_tracks(void *ctx)
{
    struct track_reading *r = ctx;

    for (; !r->error && r->go_on && r->index < r->wanted->count; r->index++)
        r->error = store_scan_track_after(r->store, r->wanted->mts_ids[r->index],
                                          r->index ? 0 : r->wanted->after, pass_track, r);
}

int store_scan_tracks(struct store *store, const struct store_tracks_wanted *wanted,
                      store_tracks_fn *each, void *ctx)
{
    struct track_reading r = {store, wanted, each, ctx, .go_on = true};

    if (batch_ops(store) && wanted->count)
        return batch_ops(store)->scan_tracks(engine_to_read(store), wanted, each, ctx);
    store_read_together(store, read_tracks, &r);
    return r.error;
}

static bool take_one(void *ctx, const struct store_track *track)
{
    *(struct store_track *)ctx = *track;
    return false;
}

int store_find_track_since(struct store *store, int64_t time_ms, int64_t *number)
{
    int64_t before = 0; /* all records up to this number are older than time_ms */
    int rc = X4_OK;

    *number = INT64_MAX; /* no record from this number on is older than time_ms */
    if (time_ms == INT64_MAX)
        return X4_OK;
    if (batch_ops(store))
        return batch_ops(store)->find_track_since(engine_to_read(store), time_ms, number);
    while (!rc && before + 1 < *number) {
        const int64_t middle = before + (*number - before) / 2;
        struct store_track last = {.number = 0};

        rc = store_scan_track_before(store, middle + 1, take_one, &last);
        if (last.number > before && last.time_ms >= time_ms)
            *number = last.number;
        else
            before = middle;
    }
    return rc;
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

int store_get_totals(struct store *store, struct store_total *totals, size_t count)
{
    int rc = X4_OK;

    for (size_t n = 0; n < count; n++)
        totals[n] = (struct store_total){.mailbox = totals[n].mailbox};
    if (batch_ops(store) && count)
        return batch_ops(store)->get_totals(engine_to_read(store), totals, count);
    for (size_t n = 0; n < count && !rc; n++)
        rc = store->engine->ops->get_total(engine_to_read(store), &totals[n]);
    return rc;
}

bool store_lacks_totals(struct store *store)
{
    const struct engine_batch_ops *ops = batch_ops(store);

    return ops && ops->lacks_totals(store->engine);
}

/* ---- notes ----------------------------------------------------------------------------------- */

struct note_reading {
    store_notes_fn *each;
    void *ctx;
    size_t index;
    int64_t left;
};

static bool pass_note(void *ctx, const struct store_note *note)
{
    struct note_reading *r = ctx;

    r->each(r->ctx, r->index, note);
    return --r->left > 0;
}

int store_scan_note_ranges(struct store *store, const struct store_notes_wanted *wanted,
                           store_notes_fn *each, void *ctx)
{
    int rc = X4_OK;

    if (batch_ops(store) && wanted->count)
        return batch_ops(store)->scan_note_ranges(engine_to_read(store), wanted, each, ctx);
    for (size_t i = 0; !rc && i < wanted->count; i++)
        rc = store_scan_notes(store, &wanted->ranges[i], pass_note,
                              &(struct note_reading){each, ctx, i, wanted->most});
    return rc;
}
