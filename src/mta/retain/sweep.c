/* SPDX-License-Identifier: Apache-2.0 */
/* Puts entries into system mailboxes, and sweeps through these in portions (sweep.h). */
#include "mta/retain/sweep.h"

#include "base/json.h"
#include "mta/core/clock.h"
#include "mta/work/work.h"
#include "store/deliver.h"
#include "store/fetch.h"
#include "store/mailbox_watch.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { EXPECT_MS = 50, LABEL_MAX = 4 * LIMIT_ORADDR_TEXT };

struct mta_sweep {
    struct mta *mta; /* NULL: it is gone, and the fetch under way frees this */
    const struct mta_sweep_ops *ops;
    struct io_timer *timer;
    unsigned waits; /* calls of mta_sweep_done() before the next step */
    bool running, expects, failed;
    bool at_end;
    bool fetching;
    struct store_fetch fetch;
    /* The reading thread's while it is fetching: */
    char mailbox[CONF_DN_MAX + 1]; /* "" between passes */
    int64_t after;                 /* the last row of this pass so far */
    struct mta_sweep_portion portion;
    size_t octets; /* of its labels */
    bool is_cut;   /* more rows may follow it */
    bool lacks_memory;
};

int mta_system_mailbox_put(struct mta *mta, struct store_txn *txn, struct mta_system_entry e)
{
    char text[LABEL_MAX];
    const size_t len = e.label ? json_dumpb(e.label, text, sizeof(text), JSON_COMPACT) : 0;
    const struct store_delivery row = {.object_id = e.object_id,
                                       .mailbox = slice_str(e.mailbox),
                                       .delivered_ms = mta_wall(mta),
                                       .read = true, /* saves an index entry */
                                       .envelope = slice_make(text, len)};

    assert(*e.mailbox != '/');
    json_decref(e.label);
    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    (e.is_attached ? store_attach : store_deliver_unordered)(txn, &row);
    return X4_OK;
}

json_t *mta_system_mailbox_label(const struct store_delivery *row)
{
    return x4_json_parse(row->envelope);
}

/* ---- on the reading thread ------------------------------------------------------------------- */

static bool keep_row(void *sweep, const struct store_delivery *row)
{
    struct mta_sweep *s = sweep;
    struct store_delivery *copy = &s->portion.rows[s->portion.count++];

    assert(s->portion.count <= s->ops->portion);
    *copy = *row;
    copy->mailbox = slice_str(s->mailbox);
    copy->envelope = arena_dup(&s->portion.arena, row->envelope);
    s->lacks_memory = copy->envelope.len != row->envelope.len;
    s->octets += row->envelope.len;
    s->is_cut = s->portion.count == s->ops->portion || s->octets >= MTA_BATCH_OCTETS;
    return !s->is_cut && !s->lacks_memory;
}

static int read_portion(struct store *reader, void *sweep)
{
    struct mta_sweep *s = sweep;
    struct mta_sweep_portion *p = &s->portion;
    size_t scanned;
    int error;

    p->rows = arena_array(&p->arena, s->ops->portion, sizeof(*p->rows));
    if (!p->rows)
        return X4_ENOMEM;
    error = store_scan_deliveries_after(reader, slice_str(s->mailbox), s->after, keep_row, s);
    if (s->lacks_memory)
        return X4_ENOMEM;
    if (error || !p->count || !s->ops->read)
        return error == X4_ENOTFOUND ? X4_OK : error;
    scanned = p->count;
    error = s->ops->read(reader, p);
    s->is_cut |= p->count < scanned;
    return error;
}

/* ---- on the event loop ----------------------------------------------------------------------- */

static void step_in(struct mta_sweep *s, int64_t ms)
{
    s->running = true;
    s->mta->io->ops->timer_set(s->timer, ms);
}

void mta_sweep_done(void *sweep, int result)
{
    struct mta_sweep *s = sweep;

    assert(s->waits > 0);
    s->failed |= result != X4_OK;
    if (--s->waits == 0)
        step_in(s, 0);
}

enum mta_swept mta_sweep_by_age(struct mta *mta, const struct store_delivery *row, int64_t keep_ms)
{
    const struct clock_guard *clock = mta_clock(mta);
    const int64_t age_ms = clock->last.wall_ms - row->delivered_ms;

    if (clock_guard_has_expired(clock, row->delivered_ms, keep_ms))
        return MTA_SWEPT_REMOVE;
    if (clock_guard_is_waiting(clock))
        return MTA_SWEPT_END;
    /* If the clock was wrong when the entry was written, expired entries may still follow. */
    return age_ms < 0 || age_ms > keep_ms ? MTA_SWEPT_KEEP : MTA_SWEPT_END;
}

/* False: the portion ends here. */
static bool sweep_row(struct mta_sweep *s, size_t n, struct store_txn **removals)
{
    const struct store_delivery *row = &s->portion.rows[n];

    switch (s->ops->each(s->mta, &s->portion, n)) {
    case MTA_SWEPT_REMOVE:
        if (!*removals)
            *removals = store_begin(s->mta->store);
        if (*removals)
            store_delete_delivery(*removals, row->id, row->object_id);
        s->failed |= !*removals;
        break;
    case MTA_SWEPT_KEEP: break;
    case MTA_SWEPT_BUSY: s->waits++; break;
    case MTA_SWEPT_FAILED: s->failed = true; break;
    case MTA_SWEPT_END: s->at_end = true; return false;
    }
    s->after = row->id;
    return true;
}

static void free_carried(struct mta_sweep *s)
{
    if (s->portion.carried)
        s->ops->free_carried(s->portion.carried);
    s->portion.carried = NULL;
}

static void end_pass(struct mta_sweep *s)
{
    free_carried(s);
    s->running = false;
    if (s->failed || s->expects)
        step_in(s, s->failed ? MTA_HOUSEKEEPING_MS : EXPECT_MS);
    *s->mailbox = '\0';
    s->at_end = s->failed = false;
}

static bool must_stop(struct mta_sweep *s)
{
    if (mta_does_upkeep(s->mta) && !mta_is_halted(s->mta))
        return s->mta->is_stopping;
    s->expects = mta_does_upkeep(s->mta); /* goes on as soon as the node does */
    s->failed = false;
    return true;
}

static void sweep_portion(struct mta_sweep *s, int result)
{
    struct store_txn *removals = NULL;

    s->failed |= mta_read_result(s->mta, result) != X4_OK;
    if (must_stop(s) || result) {
        end_pass(s);
        return;
    }
    s->at_end = !s->is_cut;
    s->waits++;
    for (size_t n = 0; n < s->portion.count && sweep_row(s, n, &removals); n++)
        ;
    if (removals && s->ops->next_mailbox)
        store_announce(removals, slice_str(s->mailbox), STORE_MAILBOX_DELETED);
    if (removals)
        store_commit(&removals, mta_sweep_done, s);
    else
        mta_sweep_done(s, X4_OK);
}

static void fetched(void *sweep, int result)
{
    struct mta_sweep *s = sweep;

    s->fetching = false;
    if (s->mta)
        sweep_portion(s, result);
    arena_free(&s->portion.arena);
    if (!s->mta)
        mta_sweep_free(&s);
}

static bool enter_next_mailbox(struct mta_sweep *s)
{
    const char *only = *s->mailbox ? NULL : s->ops->mailbox;
    const char *next = s->ops->next_mailbox ? s->ops->next_mailbox(s->mta, s->mailbox) : only;

    snprintf(s->mailbox, sizeof(s->mailbox), "%s", next ? next : "");
    s->after = 0;
    s->at_end = false;
    return next != NULL;
}

static void step(void *sweep)
{
    struct mta_sweep *s = sweep;
    struct store *store = s->mta->store;

    assert(!s->fetching && s->waits == 0);
    if (must_stop(s) || ((s->at_end || !*s->mailbox) && !enter_next_mailbox(s))) {
        end_pass(s);
        return;
    }
    if (s->after == 0 && !store_pending(store) && list_empty(&s->mta->works->deciding) &&
        list_empty(&s->mta->works->redeciding))
        s->expects = false;
    s->portion = (struct mta_sweep_portion){.carried = s->portion.carried};
    arena_init(&s->portion.arena, MTA_ARENA);
    s->octets = 0;
    s->is_cut = s->lacks_memory = false;
    s->fetching = true;
    store_fetch(store, &s->fetch);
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
    *s = (struct mta_sweep){
        .mta = mta,
        .ops = ops,
        .fetch = {.lane = STORE_FETCH_ADMIN, .read = read_portion, .done = fetched, .ctx = s}};
    s->timer = mta->io->ops->timer_new(mta->io, step, s);
    if (!s->timer)
        mta_sweep_free(&s);
    return s;
}

void mta_sweep_free(struct mta_sweep **sweep)
{
    struct mta_sweep *s = *sweep;

    *sweep = NULL;
    if (!s)
        return;
    if (s->mta)
        s->mta->io->ops->timer_free(&s->timer);
    s->mta = NULL;
    if (s->fetching)
        return;
    free_carried(s);
    free(s);
}
