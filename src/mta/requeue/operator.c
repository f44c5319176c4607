/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out an operator's command on one queued item: hold it, release it or undo the hold,
 * change its rank (its urgency in the queue), reroute it, delete it, or return it to its
 * originator. */
#include "mta/retain/track.h"

#include "mta/convert/rules.h"
#include "mta/dedup/resend.h"
#include "mta/loops/hidden_loops.h"
#include "mta/requeue/item_decision.h"
#include "mta/requeue/requeue.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/routing.h"

#include <stdlib.h>

static int find_movable(struct mta *mta, int64_t id, struct mta_item **item)
{
    *item = mta_find_item(mta, id);
    if (!*item)
        return X4_ENOTFOUND;
    return (*item)->place == MTA_PLACE_TAKEN ? X4_ESTATE : X4_OK;
}

/* Records who gave the command. */
static void track_command(struct mta *mta, struct store_txn *txn, const struct mta_item *item,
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

/* Stores the item as held, waiting or ready, and moves it there. */
static int move_to(struct mta *mta, struct mta_item *item, enum mta_place place,
                   struct mta_done done)
{
    const enum store_item_state state = mta_stored_state(place);
    struct store_txn *txn;
    const int error = mta_item_rewrite(mta, item, state, NULL, &txn);

    if (error)
        return error;
    track_command(mta, txn, item, state, done.user);
    store_commit(&txn, done.fn, done.ctx);
    mta_queue_move(item, place);
    if (place == MTA_PLACE_WAITING)
        mta_housekeeping_by(mta, item->next_ms);
    else if (place == MTA_PLACE_HELD)
        mta_item_end_lingering(item);
    return X4_OK;
}

int mta_hold(struct mta *mta, int64_t id, struct mta_done done)
{
    struct mta_item *item;
    const int error = find_movable(mta, id, &item);

    return error ? error : move_to(mta, item, MTA_PLACE_HELD, done);
}

/* A held item waits for its deferred delivery time again. */
static int release_to_wait(struct mta *mta, struct mta_item *item, struct mta_done done)
{
    return item->place == MTA_PLACE_HELD ? move_to(mta, item, MTA_PLACE_WAITING, done) : X4_EAGAIN;
}

/* ---- releasing ------------------------------------------------------------------------------- */

/* Finds out whether the item's connector has been removed while the item was held. The item then
 * stays in the queue, and a new connector of that name takes over the queue but may lead to quite
 * another MTA. An older message may also have been rerouted to the new connector, so what counts is
 * when the item came to the queue, not when it arrived. */
static int check_outlived(struct mta_lookups *lookups, struct mta_item *item, bool *has_outlived)
{
    struct mta_recipients recipients;
    struct arena arena;
    int64_t since_ms = item->arrival_ms;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mta_item_read(item, &arena, &recipients);
    if (!error && recipients.history.entered_ms)
        since_ms = recipients.history.entered_ms;
    arena_free(&arena);
    return error ? error : mta_was_removed_since(lookups, item->queue->dn, since_ms, has_outlived);
}

/* What a release does with an item that still belongs in its queue. */
typedef int release_fn(struct mta *mta, struct mta_item *item, struct mta_done done);

/* The release of a held item, which waits for the lookup whether the item's connector has been
 * replaced. */
struct release {
    struct mta_lookups lookups;
    struct mta_rows *rows; /* keep the item cached */
    release_fn *in_its_queue;
    struct mta_done done;
    char user[];
};

static void release_free(struct release *r)
{
    mta_rows_release(&r->rows);
    mta_lookups_free(&r->lookups);
    free(r);
}

static void notes_fetched(void *release, int error);

/* Frees the release once it is carried out. After an error the caller frees it. */
static int try_release(struct release *r)
{
    struct mta *mta = r->lookups.mta;
    struct mta_item *item;
    bool has_outlived;
    int error = find_movable(mta, r->rows->id, &item);

    if (!error && item->rows != r->rows) /* its queue has been at another node meanwhile */
        error = X4_EBUSY;
    mta_lookups_begin(&r->lookups);
    if (error || (error = check_outlived(&r->lookups, item, &has_outlived)))
        return error;
    if (mta_lookups_are_incomplete(&r->lookups)) {
        mta_lookups_fetch(&r->lookups, notes_fetched, r);
        return X4_OK;
    }
    error = has_outlived ? mta_item_redecide(mta, item, false, r->done)
                         : r->in_its_queue(mta, item, r->done);
    if (!error)
        release_free(r);
    return error;
}

static void notes_fetched(void *release, int error)
{
    struct release *r = release;
    const struct mta_done done = error == X4_ESTATE ? MTA_NO_CALLBACK : r->done;

    if (!error && (error = try_release(r)) == X4_OK)
        return;
    release_free(r);
    if (done.fn)
        done.fn(done.ctx, error);
}

static int release_held(struct mta *mta, struct mta_item *item, release_fn *in_its_queue,
                        struct mta_done done)
{
    const size_t user_size = done.user ? strlen(done.user) + 1 : 0;
    struct release *r = calloc(1, sizeof(*r) + user_size);
    int error;

    if (!r)
        return X4_ENOMEM;
    mta_lookups_init(&r->lookups, mta);
    r->in_its_queue = in_its_queue;
    r->done = done;
    if (done.user)
        r->done.user = memcpy(r->user, done.user, user_size);
    r->rows = mta_rows_use(mta_rows_find(mta, item->id));
    error = r->rows ? try_release(r) : X4_EBUSY;
    if (error)
        release_free(r);
    return error;
}

/* The item goes on with the attempts that it has, at the time that was planned for the next. */
static int put_back(struct mta *mta, struct mta_item *item, struct mta_done done)
{
    const bool waits = item->next_ms > mta_wall(mta);
    const int error = move_to(mta, item, waits ? MTA_PLACE_WAITING : MTA_PLACE_READY, done);

    if (!error)
        mta_kick(item->queue);
    return error;
}

static int make_ready(struct mta *mta, struct mta_item *item, struct mta_done done)
{
    item->attempts = 0;
    item->open_base = item->queue->open_failures;
    item->next_ms = 0;
    return put_back(mta, item, done);
}

int mta_release(struct mta *mta, int64_t id, bool now, struct mta_done done)
{
    struct mta_item *item;
    const int error = find_movable(mta, id, &item);

    if (error)
        return error;
    if (item->place == MTA_PLACE_HELD && *item->queue->dn == '/')
        return release_held(mta, item, make_ready, done);
    if (item->queue == mta->quarantine)
        return mta_quarantine_release(mta, item, done);
    if (item->queue == mta->deferred && item->next_ms > mta_wall(mta))
        return now ? mta_item_redecide(mta, item, true, done) : release_to_wait(mta, item, done);
    return make_ready(mta, item, done);
}

int mta_undo_hold(struct mta *mta, int64_t id, struct mta_done done)
{
    struct mta_item *item = mta_find_item(mta, id);

    if (!item || item->place != MTA_PLACE_HELD || item->queue == mta->quarantine)
        return X4_ESTATE;
    if (item->queue == mta->deferred)
        return release_to_wait(mta, item, done);
    return release_held(mta, item, put_back, done);
}

/* ---- other commands -------------------------------------------------------------------------- */

/* A hold for a delayed deletion exists only in memory, and must not reach the store. */
static enum store_item_state state_to_store(const struct mta_item *item)
{
    if (item->place == MTA_PLACE_HELD && mta_item_is_cached(item) && !item->rows->error)
        return item->rows->row->state;
    return mta_stored_state(item->place);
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
    error = mta_item_rewrite(mta, item, state_to_store(item), NULL, &txn);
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
        to ? mta_route_over(w, recipient, to) : mta_route_recipient(w, recipient, "");

    if (!route.queue || route.queue == w->replaced->queue ||
        mta_loop_is_found(w, recipient, &route))
        return false;
    mta_enqueue_recipient(w, &route, recipient);
    return true;
}

static bool decide_rerouting(struct mta_work *w, const struct mta_command *r)
{
    bool moved = false;

    for (size_t i = 0; i < mta_work_item_count(w); i++) {
        if (move_recipient(w, w->recipients.index[i], r->to))
            moved = true;
        else
            mta_enqueue_staying(w, w->recipients.index[i]);
    }
    if (!r->to && mta_rules_are_outdated(w)) { /* also for the recipients that stay */
        w->recipients.history.rules = mta_rules_for(w, w->replaced->queue);
        w->replaced->form = 0;
    } else if (!moved) {
        return false;
    }
    mta_track_command(w, "rerouted", r->user);
    mta_enqueue_groups(w);
    return true;
}

int mta_reroute(struct mta *mta, int64_t id, const char *to, struct mta_done done)
{
    struct mta_item *item;
    struct mta_work *w;
    int error = find_movable(mta, id, &item);

    if (error || (error = mta_work_load(mta, item, &w)))
        return error;
    if (mta_item_decide(w, decide_rerouting, (struct mta_command){done.user, to}))
        return mta_item_commit(&w, done);
    mta_work_free(&w);
    return X4_EEXIST;
}

bool mta_reroute_is_pointless(struct mta *mta, int64_t id, const char *to)
{
    struct mta_item *item;
    struct mta_work *w;
    bool would_change;
    uint8_t form;

    if (find_movable(mta, id, &item) || mta_work_load(mta, item, &w))
        return false;
    form = item->form;
    would_change = mta_item_decide(w, decide_rerouting, (struct mta_command){.to = to});
    mta_item_abandon(&w);
    item->form = form; /* The decision may have reset it. */
    return !would_change;
}

static bool decide_deletion(struct mta_work *w, const struct mta_command *command)
{
    mta_resend_note_deleted(w);
    if (w->kind != STORE_QUARANTINE)
        mta_track_command(w, "deleted", command->user);
    return true;
}

int mta_delete(struct mta *mta, int64_t id, struct mta_done done)
{
    struct mta_item *item;
    struct mta_work *w;
    int error = find_movable(mta, id, &item);

    if (error)
        return error;
    error = mta_work_load(mta, item, &w);
    if (error == X4_EBUSY)
        return error;
    if (error) /* an unreadable object can be deleted too */
        w = mta_work_new(mta, item->object_id);
    else
        mta_item_decide(w, decide_deletion, (struct mta_command){.user = done.user});
    if (!w)
        return X4_ENOMEM;
    w->replaced = item;
    return mta_item_commit(&w, done);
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
