/* SPDX-License-Identifier: Apache-2.0 */
/* Decides anew upon a queued item, as when it is rerouted or returned, and commits the result in
 * place of the item. A decision guesses what the store has, and is repeated in another "round" if
 * it has guessed wrongly. Each round starts from the item as it was loaded. A round may be long,
 * because a message that is released or goes to an alternate recipient may be for a large list. It
 * is then done in portions, and only one such round goes on at a time, because each holds its whole
 * transaction in memory. */
#include "mta/work/derive.h"

#include "mta/report/report.h"
#include "mta/requeue/batch.h"
#include "mta/requeue/item_decision.h"
#include "mta/retain/track.h"

#include <assert.h>
#include <stdlib.h>

/* Batches pause while so many decisions wait for their lookups, because store_pending() does not
 * show the memory that these take. */
enum { WAITING_MAX = 64 };

struct mta_item_decision {
    struct list link;       /* of mta_works.redeciding, or by itself */
    struct io_timer *timer; /* for the next portion, while it is in that list */
    struct mta_work *work;
    struct mta_work loaded; /* the work before its first round */
    struct arena arena;     /* of the round under way */
    struct mta_decision decision;
    mta_decide_fn *decide;
    bool has_changes; /* what decide() has returned */
    bool is_waiting;  /* it counts in mta_batch.awaiting_lookups */
    struct mta_pending *pending;
    struct mta_done done;
    struct mta_command command;
    max_align_t detail[];
};

/* ---- rounds ---------------------------------------------------------------------------------- */

static void decision_free(struct mta_item_decision *c)
{
    list_remove(&c->link);
    c->decision.lookups.mta->io->ops->timer_free(&c->timer);
    mta_decision_free(&c->decision);
    arena_free(&c->arena);
    free(c->pending);
    free(c);
}

/* The work is freed first, because its tasks lie in the arena of the round. */
void mta_item_abandon(struct mta_work **work)
{
    struct mta_item_decision *c = (*work)->requeue.decision;

    mta_work_free(work);
    if (c)
        decision_free(c);
}

static void restore_work(struct mta_item_decision *c)
{
    struct mta_work *w = c->work;

    store_abandon(&w->txn);
    mta_work_drop_tasks(w);
    mta_free_items(&w->items);
    arena_free(&c->arena);
    arena_init(&c->arena, MTA_ARENA);
    *w = c->loaded;
    w->txn = store_begin(w->mta->store);
    if (!w->txn)
        w->error = X4_ENOMEM;
}

static void begin_round(struct mta_item_decision *c)
{
    struct mta_work *w = c->work;

    w->arena = &c->arena;
    mta_decision_begin(&c->decision, w);
    if (!w->error)
        mta_track_doubt(w);
    c->has_changes = !w->error && c->decide(w, &c->command);
}

static bool lacks_results(const struct mta_item_decision *c)
{
    return mta_lookups_are_incomplete(&c->decision.lookups);
}

static void put_back(struct mta *mta, struct mta_item *item)
{
    assert(item->place == MTA_PLACE_TAKEN);
    mta_queue_move(item, (enum mta_place)item->taken_from);
    if (item->place == MTA_PLACE_WAITING)
        mta_housekeeping_by(mta, item->next_ms);
    mta_kick(item->queue);
}

/* The work has failed, and its item stays. */
static int give_up(struct mta_work **work, int error)
{
    struct mta *mta = (*work)->mta;
    struct mta_item *item = (*work)->replaced;

    if (error == X4_EDAMAGED) /* while the work still keeps the item cached */
        mta_damage_hold(mta, item);
    else
        mta_item_retry_later(mta, item);
    mta_item_abandon(work);
    return error;
}

static void commit(struct mta_work *w, struct mta_pending *p, struct mta_done done)
{
    assert(w->replaced->place == MTA_PLACE_TAKEN);
    store_end_item(w->txn, w->replaced->id, w->replaced->object_id);
    p->done = done.fn;
    p->ctx = done.ctx;
    mta_work_commit(w, p);
}

/* Commits the round, or has its lookups fetched for the next. After an error the work is gone, and
 * done has not been called. */
static int end_round(struct mta_item_decision *c)
{
    struct mta_work *w = c->work;
    struct mta *mta = w->mta;
    struct mta_item *item = w->replaced;

    if (lacks_results(c)) {
        restore_work(c);
        if (!mta_decision_revise(&c->decision, false))
            return give_up(&w, X4_EBUSY);
        c->is_waiting = true;
        mta->batch->awaiting_lookups++;
        return X4_OK;
    }
    if (w->error)
        return give_up(&w, w->error);
    if (!c->has_changes) {
        mta_decision_confirm(&c->decision);
        mta_item_abandon(&w);
        mta_item_end_lingering(item);
        put_back(mta, item);
        return X4_EEXIST;
    }
    if (!c->pending && !(c->pending = calloc(1, sizeof(*c->pending))))
        return give_up(&w, X4_ENOMEM);
    commit(w, c->pending, c->done);
    return X4_OK;
}

/* ---- portions -------------------------------------------------------------------------------- */

static struct mta_item_decision *first(struct mta *mta)
{
    return LIST_ITEM(mta->works->redeciding.next, struct mta_item_decision, link);
}

/* Sets the timer for the next portion of a decision, or for the batch that has waited for all of
 * them. */
static void plan_next(struct mta *mta)
{
    mta->io->ops->timer_set(
        list_empty(&mta->works->redeciding) ? mta->batch->timer : first(mta)->timer, 0);
}

static bool take_step(struct mta_item_decision *c)
{
    struct mta_work *w = c->work;

    if (w->requeue.resume_at) {
        c->has_changes = c->decide(w, &c->command);
        return !c->has_changes || w->error;
    }
    return w->requeue.step ? w->requeue.step(w) : mta_report_some(w);
}

static void notify_failure(struct mta_done done, int error)
{
    if (error && done.fn)
        done.fn(done.ctx, error);
}

static void next_portion(void *ctx)
{
    struct mta_item_decision *c = ctx;
    struct mta *mta = c->work->mta;
    const struct mta_done done = c->done;
    const bool is_complete = take_step(c);

    if (is_complete) {
        list_remove(&c->link);
        mta->io->ops->timer_free(&c->timer);
    }
    plan_next(mta);
    if (is_complete)
        notify_failure(done, end_round(c));
}

/* Does what follows the decide function: tasks, reports, and the end of the round. */
static int complete_round(struct mta_item_decision *c)
{
    struct mta_work *w = c->work;
    struct mta *mta = w->mta;
    const bool is_long = w->requeue.step || w->requeue.resume_at || mta_work_has_tasks(w);

    if (!c->has_changes || w->error || (!is_long && w->report.count == 0))
        return end_round(c);
    if (is_long && !mta->is_stopping)
        c->timer = mta->io->ops->timer_new(mta->io, next_portion, c);
    if (c->timer) {
        list_push_back(&mta->works->redeciding, &c->link);
        plan_next(mta);
        return X4_OK;
    }
    while (!take_step(c))
        ;
    return end_round(c);
}

/* ---- struct mta_decision_ops ----------------------------------------------------------------- */

static void decide_again(void *ctx, int error)
{
    struct mta_item_decision *c = ctx;
    struct mta_work *w = c->work;
    struct mta *mta = w->mta;
    const struct mta_done done = c->done;

    assert(!c->is_waiting || mta->batch->awaiting_lookups > 0);
    if (c->is_waiting && mta->batch->awaiting_lookups-- == WAITING_MAX)
        mta->io->ops->timer_set(mta->batch->timer, 0);
    c->is_waiting = false;
    if (error) {
        notify_failure(done, give_up(&w, error));
        return;
    }
    restore_work(c);
    begin_round(c);
    notify_failure(done, complete_round(c));
}

static void drop(void *ctx)
{
    struct mta_work *w = ((struct mta_item_decision *)ctx)->work;

    mta_item_abandon(&w);
}

static void end(void *ctx)
{
    ((struct mta_item_decision *)ctx)->pending = NULL;
    drop(ctx);
}

/* ---- for those who work on items ------------------------------------------------------------- */

static const char *copy_text(struct mta_work *w, const char *text)
{
    const char *kept = text ? arena_str(w->arena, slice_str(text)) : NULL;

    if (text && !kept)
        w->error = X4_ENOMEM;
    return kept;
}

bool mta_item_decide(struct mta_work *w, mta_decide_fn *decide, struct mta_command command)
{
    static const struct mta_decision_ops ops = {decide_again, end, drop};
    struct mta_item_decision *c = calloc(1, sizeof(*c) + command.detail.len);

    assert(list_empty(&w->items) && list_empty(&w->tasks));
    assert(w->replaced && !w->requeue.decision);
    w->requeue.decision = c;
    if (!c) {
        w->error = X4_ENOMEM;
        return true;
    }
    list_init(&c->link);
    arena_init(&c->arena, MTA_ARENA);
    mta_decision_init(&c->decision, w->mta, &ops, c);
    c->command = command;
    if (command.detail.len)
        c->command.detail.p = memcpy(c->detail, command.detail.p, command.detail.len);
    c->command.user = copy_text(w, command.user);
    c->command.to = copy_text(w, command.to);
    c->command.why.text = copy_text(w, command.why.text);
    c->decide = decide;
    c->work = w;
    w->memo.names = NULL; /* each round fills these caches for itself */
    w->memo.abridged = NULL;
    w->routing.source = NULL;
    c->loaded = *w;
    begin_round(c);
    if (c->has_changes || w->error || lacks_results(c))
        return true;
    mta_decision_confirm(&c->decision);
    restore_work(c);
    w->requeue.decision = NULL;
    decision_free(c);
    return w->error != X4_OK;
}

int mta_item_commit(struct mta_work **work, struct mta_done done)
{
    struct mta_work *w = *work;
    struct mta_pending *p;

    *work = NULL;
    if (w->replaced->place != MTA_PLACE_TAKEN)
        mta_queue_move(w->replaced, MTA_PLACE_TAKEN);
    if (w->requeue.decision) {
        w->requeue.decision->done = (struct mta_done){done.fn, done.ctx};
        return complete_round(w->requeue.decision);
    }
    p = w->error ? NULL : calloc(1, sizeof(*p));
    if (!p)
        return give_up(&w, w->error ? w->error : X4_ENOMEM);
    commit(w, p, done);
    mta_item_abandon(&w);
    return X4_OK;
}

int mta_item_carry_out(struct mta *mta, struct mta_item *item, mta_decide_fn *decide,
                       struct mta_command command, struct mta_done done)
{
    struct mta_work *w;
    const int error = mta_work_load(mta, item, &w);

    if (item->place != MTA_PLACE_TAKEN)
        mta_queue_move(item, MTA_PLACE_TAKEN);
    if (error) {
        mta_damage_set_aside(mta, item, error);
        return error;
    }
    command.user = done.user;
    mta_item_decide(w, decide, command);
    return mta_item_commit(&w, done);
}

bool mta_item_check_content(struct mta_work *w)
{
    const int error =
        w->kind == STORE_PROBE
            ? X4_OK
            : mta_lookup_check_content(mta_work_lookups(w), w->object_id, w->content_len);

    if (error && error != X4_EAGAIN)
        w->error = error;
    return !error;
}

bool mta_item_decisions_are_busy(const struct mta *mta)
{
    return !list_empty(&mta->works->redeciding) || mta->batch->awaiting_lookups >= WAITING_MAX;
}

void mta_item_decisions_finish(struct mta *mta)
{
    while (!list_empty(&mta->works->redeciding))
        next_portion(first(mta));
}

void mta_item_decisions_free(struct mta *mta)
{
    while (!list_empty(&mta->works->redeciding))
        drop(first(mta));
}
