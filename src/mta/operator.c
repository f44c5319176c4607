/* SPDX-License-Identifier: Apache-2.0 */
/* What operators do with items: hold, release, reorder, reroute, delete, return. */
#include "mta/track.h"

#include "base/error.h"
#include "mta/former_holder.h"
#include "mta/hold.h"
#include "mta/quarantine.h"
#include "mta/resend.h"
#include "mta/terms.h"

#include <stdlib.h>

static int find_movable(struct mta *mta, int64_t id, struct mta_item **item)
{
    *item = mta_find_item(mta, id);
    if (!*item)
        return X4_ENOTFOUND;
    return (*item)->place == MTA_PLACE_TAKEN ? X4_ESTATE : X4_OK;
}

/* Tracks who gave the order. */
static void track_order(struct mta *mta, struct store_txn *txn, const struct mta_item *item,
                        enum store_item_state state, const char *user)
{
    const struct mta_envelope *e =
        item->rows && !item->rows->object_error ? item->rows->envelope : NULL;
    char *mts_id = user && e && e->object->mts_id.len ? slice_strdup(e->object->mts_id) : NULL;

    if (mts_id)
        mta_track(mta, txn, mts_id, state == STORE_HELD ? "held" : "released",
                  json_pack("{s:s, s:s}", "user", user, "connector", item->queue->dn));
    free(mts_id);
}

static int save_state(struct mta *mta, struct mta_item *item, enum store_item_state state,
                      const char *reason, struct mta_done done)
{
    struct store_txn *txn;
    int error = mta_item_rewrite(mta, item, state, reason, &txn);

    if (error)
        return error;
    track_order(mta, txn, item, state, done.user);
    store_commit(&txn, done.fn, done.ctx);
    return X4_OK;
}

int mta_hold(struct mta *mta, int64_t id, struct mta_done done)
{
    return mta_hold_for(mta, id, NULL, done);
}

int mta_hold_for(struct mta *mta, int64_t id, const char *reason, struct mta_done done)
{
    struct mta_item *item;
    int error = find_movable(mta, id, &item);

    if (!error)
        error = save_state(mta, item, STORE_HELD, reason, done);
    if (error)
        return error;
    mta_queue_move(item, MTA_PLACE_HELD);
    mta_item_end_lingering(item);
    return X4_OK;
}

/* A held item waits for its deferred delivery time again. */
static int release_to_wait(struct mta *mta, struct mta_item *item, struct mta_done done)
{
    int error = X4_EAGAIN;

    if (item->place == MTA_PLACE_HELD)
        error = save_state(mta, item, STORE_DEFERRED, NULL, done);
    if (error)
        return error;
    mta_queue_move(item, MTA_PLACE_WAITING);
    mta_housekeeping_by(mta, item->next_ms);
    return X4_OK;
}

/* A held item stays in the queue of a removed connector. A new connector of that name takes over
 * the queue, but may lead to quite another MTA. */
static int check_outlived(struct mta *mta, struct mta_item *item, bool *has_outlived)
{
    struct mta_recipients recipients;
    struct store_item row;
    struct arena arena;
    int error;

    *has_outlived = false;
    if (item->place != MTA_PLACE_HELD || *item->queue->dn != '/')
        return X4_OK;
    error = mta_was_removed_since(mta, item->queue->dn, item->arrival_ms, has_outlived);
    if (error || !*has_outlived)
        return error;
    /* An older message may have been rerouted to the new connector. */
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mta_item_read(mta, item, &arena, &row, &recipients);
    if (!error && recipients.history.entered_ms)
        error = mta_was_removed_since(mta, item->queue->dn, recipients.history.entered_ms,
                                      has_outlived);
    arena_free(&arena);
    return error;
}

int mta_release(struct mta *mta, int64_t id, bool now, struct mta_done done)
{
    struct mta_item *item;
    bool has_outlived;
    int error = find_movable(mta, id, &item);

    if (error || (error = check_outlived(mta, item, &has_outlived)))
        return error;
    if (has_outlived)
        return mta_item_redecide(mta, item, done);
    if (item->queue == mta->quarantine)
        return mta_quarantine_release(mta, item, done);
    if (item->queue == mta->deferred && item->next_ms > mta_wall(mta))
        return now ? mta_item_release(mta, item, done) : release_to_wait(mta, item, done);
    item->attempts = 0;
    item->open_base = item->queue->open_failures;
    item->next_ms = 0;
    error = save_state(mta, item, STORE_READY, NULL, done);
    if (error)
        return error;
    mta_queue_move(item, MTA_PLACE_READY);
    mta_kick(item->queue);
    return X4_OK;
}

int mta_undo_hold(struct mta *mta, int64_t id, struct mta_done done)
{
    struct mta_item *item = mta_find_item(mta, id);
    bool waits, has_outlived;
    int error;

    if (!item || item->place != MTA_PLACE_HELD || item->queue == mta->quarantine)
        return X4_ESTATE;
    if (item->queue == mta->deferred)
        return release_to_wait(mta, item, done);
    error = check_outlived(mta, item, &has_outlived);
    if (error || has_outlived)
        return error ? error : mta_item_redecide(mta, item, done);
    waits = item->next_ms > mta_wall(mta);
    error = save_state(mta, item, waits ? STORE_DEFERRED : STORE_READY, NULL, done);
    if (error)
        return error;
    mta_queue_move(item, waits ? MTA_PLACE_WAITING : MTA_PLACE_READY);
    if (waits)
        mta_housekeeping_by(mta, item->next_ms);
    mta_kick(item->queue);
    return X4_OK;
}

int mta_set_rank(struct mta *mta, int64_t id, enum mta_rank rank, struct mta_done done)
{
    struct mta_item *item;
    uint8_t former_rank;
    bool was_ranked;
    struct store_txn *txn;
    int error = find_movable(mta, id, &item);

    if (error)
        return error;
    former_rank = item->rank;
    was_ranked = item->ranked;
    item->rank = (uint8_t)rank; /* for the row only: its place in the queue depends on the rank */
    item->ranked = true;
    error = mta_item_rewrite(mta, item, mta_item_stored_state(item), NULL, &txn);
    item->rank = former_rank;
    if (error) {
        item->ranked = was_ranked;
        return error;
    }
    store_commit(&txn, done.fn, done.ctx);
    mta_queue_set_rank(item, rank);
    mta_kick(item->queue);
    return X4_OK;
}

/* False: the recipient has no other route. */
static bool move_recipient(struct mta_work *w, uint32_t recipient, const char *to)
{
    const struct mta_route route =
        to ? mta_work_route_over(w, recipient, to) : mta_work_find_route(w, recipient, "");

    if (!route.queue || route.queue == w->replaced->queue ||
        mta_work_is_looping(w, recipient, &route))
        return false;
    mta_work_route(w, &route, recipient);
    return true;
}

int mta_reroute(struct mta *mta, int64_t id, const char *to, struct mta_done done)
{
    struct mta_item *item;
    struct mta_work *w;
    bool moved;
    int error = find_movable(mta, id, &item);

    if (error || (error = mta_work_load(mta, item, &w)))
        return error;
    moved = w->kind == STORE_REPORT && move_recipient(w, 0, to);
    for (size_t i = 0; w->kind != STORE_REPORT && i < w->recipients.count; i++) {
        if (move_recipient(w, w->recipients.index[i], to))
            moved = true;
        else
            mta_work_keep(w, w->recipients.index[i]);
    }
    if (!to && mta_terms_are_old(w)) { /* also for the recipients that stay */
        w->recipients.history.terms = mta_terms_for(w, item->queue);
        item->form = 0;
    } else if (!moved) {
        error = w->error ? w->error : X4_EEXIST;
        mta_work_free(&w);
        return error;
    }
    mta_track_order(w, "rerouted", done.user);
    mta_work_queue(w);
    return mta_work_replace(&w, done);
}

int mta_delete(struct mta *mta, int64_t id, struct mta_done done)
{
    struct mta_item *item;
    struct mta_work *w;
    int error = find_movable(mta, id, &item);

    if (error)
        return error;
    error = mta_work_load(mta, item, &w);
    if (!error) {
        mta_work_note_deleted(w);
        if (w->kind != STORE_QUARANTINE)
            mta_track_order(w, "deleted", done.user);
    } else if (error == X4_EBUSY) {
        return error;
    } else { /* an unreadable object can be deleted too */
        w = mta_work_new(mta, item->object_id);
    }
    if (!w)
        return X4_ENOMEM;
    w->replaced = item;
    return mta_work_replace(&w, done);
}

int mta_return(struct mta *mta, int64_t id, int64_t reason, int64_t diagnostic,
               struct mta_done done)
{
    const struct mta_failed why = {
        .reason = reason,
        .diagnostic = diagnostic,
        .text = "returned by the operator",
        .ordered = true,
    };
    struct mta_item *item;
    int error = find_movable(mta, id, &item);

    if (error)
        return error;
    if (item->queue == mta->quarantine)
        return mta_quarantine_return(mta, item, &why, done);
    return mta_item_return(mta, item, &why, done);
}
