/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/sweep.h"

#include "base/error.h"
#include "mta/internal.h"
#include "store/deliver.h"

#include <stdlib.h>

enum { EXPECT_MS = 50, LABEL_MAX = 4 * LIMIT_ORADDR_TEXT };

struct mta_sweep {
    struct mta *mta;
    const struct mta_sweep_ops *ops;
    struct io_timer *timer;
    int64_t after;  /* the last row of this pass so far */
    unsigned waits; /* calls of mta_sweep_done() before the next step */
    bool running, expects, failed;
    bool read_ahead; /* the next portion */
    bool at_end;
};

struct portion {
    struct mta_sweep *sweep;
    struct store_txn *removals;
    unsigned rows;
    size_t octets;
};

static int put_row(struct store_txn *txn, struct store_delivery row, json_t *label,
                   void (*put)(struct store_txn *txn, const struct store_delivery *row))
{
    char text[LABEL_MAX];
    const size_t len = label ? json_dumpb(label, text, sizeof(text), JSON_COMPACT) : 0;

    json_decref(label);
    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    row.envelope = slice_make(text, len);
    put(txn, &row);
    return X4_OK;
}

static struct store_delivery row_of(struct mta *mta, const char *shelf, int64_t object_id)
{
    return (struct store_delivery){.object_id = object_id,
                                   .mailbox = slice_str(shelf),
                                   .delivered_ms = mta_wall(mta),
                                   .read = true}; /* saves an index entry */
}

int mta_shelve(struct mta *mta, struct store_txn *txn, const char *shelf, int64_t object_id,
               json_t *label)
{
    return put_row(txn, row_of(mta, shelf, object_id), label, store_shelve);
}

int mta_shelve_attached(struct mta *mta, struct store_txn *txn, const char *shelf,
                        int64_t object_id, json_t *label)
{
    return put_row(txn, row_of(mta, shelf, object_id), label, store_attach);
}

json_t *mta_shelf_label(const struct store_delivery *row)
{
    return json_loadb((const char *)row->envelope.p, row->envelope.len, 0, NULL);
}

static void step_in(struct mta_sweep *s, int64_t ms)
{
    s->running = true;
    s->mta->io->ops->timer_set(s->timer, ms);
}

void mta_sweep_done(void *sweep, int result)
{
    struct mta_sweep *s = sweep;

    s->failed |= result != X4_OK;
    if (--s->waits == 0)
        step_in(s, 0);
}

static void was_read(void *sweep)
{
    step_in(sweep, 0);
}

static bool sweep_row(void *ctx, const struct store_delivery *row)
{
    struct portion *p = ctx;
    struct mta_sweep *s = p->sweep;

    s->after = row->id;
    switch (s->ops->each(s->mta, row, &p->octets)) {
    case MTA_SWEPT_REMOVE:
        if (!p->removals)
            p->removals = store_begin(s->mta->store);
        if (p->removals)
            store_delete_delivery(p->removals, row->id, row->object_id);
        s->failed |= !p->removals;
        break;
    case MTA_SWEPT_KEEP: break;
    case MTA_SWEPT_BUSY: s->waits++; break;
    case MTA_SWEPT_FAILED: s->failed = true; break;
    case MTA_SWEPT_END: return false;
    }
    s->at_end = ++p->rows < s->ops->portion && p->octets < MTA_BATCH_OCTETS;
    return s->at_end;
}

static bool note_object(void *object_id, const struct store_delivery *row)
{
    *(int64_t *)object_id = row->object_id;
    return false;
}

/* False: there is no need, as for an empty shelf. */
static bool read_ahead(struct mta_sweep *s)
{
    const struct store_prefetch batch = {.mailbox = slice_str(s->ops->shelf),
                                         .after = s->after,
                                         .deliveries = s->ops->portion,
                                         .content = s->ops->content,
                                         .done = was_read,
                                         .ctx = s};
    struct store *store = s->mta->store;
    int64_t first = 0;

    (void)store_scan_deliveries_after(store, batch.mailbox, s->after, note_object, &first);
    return first && !store_is_recent(store, first) && store_prefetch(store, &batch);
}

static void end_pass(struct mta_sweep *s)
{
    if (s->ops->end)
        s->ops->end(s->mta);
    s->running = false;
    if (s->failed || s->expects)
        step_in(s, s->failed ? MTA_HOUSEKEEPING_MS : EXPECT_MS);
    s->after = 0;
    s->at_end = s->failed = false;
}

static void step(void *sweep)
{
    struct mta_sweep *s = sweep;
    struct store *store = s->mta->store;
    struct portion p = {.sweep = s};
    int error;

    if (!mta_does_upkeep(s->mta) || mta_is_halted(s->mta)) {
        s->expects = mta_does_upkeep(s->mta); /* goes on as soon as the node does */
        s->failed = false;
        s->at_end = true;
    }
    if (s->at_end || s->mta->hurried) {
        end_pass(s);
        return;
    }
    s->read_ahead = !s->read_ahead && read_ahead(s);
    if (s->read_ahead)
        return;
    if (s->after == 0 && !store_pending(store) && list_empty(&s->mta->deciding) &&
        list_empty(&s->mta->concluding))
        s->expects = false;
    s->at_end = true;
    s->waits++;
    error = store_scan_deliveries_after(store, slice_str(s->ops->shelf), s->after, sweep_row, &p);
    s->failed |= error != X4_ENOTFOUND && mta_read_result(s->mta, error) != X4_OK;
    if (p.removals)
        store_commit(&p.removals, mta_sweep_done, s);
    else
        mta_sweep_done(s, X4_OK);
}

void mta_sweep_start(struct mta_sweep *s)
{
    if (!s->running)
        step_in(s, 0);
}

void mta_sweep_expect(struct mta_sweep *s)
{
    s->expects = true;
    if (!s->running)
        step_in(s, EXPECT_MS);
}

struct mta_sweep *mta_sweep_new(struct mta *mta, const struct mta_sweep_ops *ops)
{
    struct mta_sweep *s = malloc(sizeof(*s));

    if (!s)
        return NULL;
    *s = (struct mta_sweep){.mta = mta, .ops = ops};
    s->timer = mta->io->ops->timer_new(mta->io, step, s);
    if (!s->timer)
        mta_sweep_free(&s);
    return s;
}

void mta_sweep_free(struct mta_sweep **sweep)
{
    struct mta_sweep *s = *sweep;

    if (s && s->timer)
        s->mta->io->ops->timer_free(&s->timer);
    free(s);
    *sweep = NULL;
}
