/* SPDX-License-Identifier: Apache-2.0 */
/* Ends the work on an item in portions: a message that is released, or fails and has an alternate
 * recipient, may be for a long list. One work goes on at a time, since each holds its transaction
 * in memory. */
#include "mta/work.h"

#include "base/error.h"

enum { CHECKED_AT_ONCE = 1024 * 1024 };

struct conclusion {
    struct list link; /* of mta.concluding */
    struct io_timer *timer;
    struct mta_work *work; /* whose arena has this */
    bool (*step)(struct mta_work *work);
    struct mta_done done;
};

static struct conclusion *first(struct mta *mta)
{
    return LIST_ITEM(mta->concluding.next, struct conclusion, link);
}

/* Batches wait until all is concluded. */
static void plan_next(struct mta *mta)
{
    mta->io->ops->timer_set(list_empty(&mta->concluding) ? mta->batch : first(mta)->timer, 0);
}

static struct mta_work *take_work(struct conclusion *c)
{
    list_remove(&c->link);
    c->work->mta->io->ops->timer_free(&c->timer);
    return c->work;
}

static void check_portion(struct mta_work *w)
{
    const uint64_t from = w->content_len - w->unchecked;
    const uint64_t len = w->unchecked < CHECKED_AT_ONCE ? w->unchecked : CHECKED_AT_ONCE;

    w->error = store_check_content(w->mta->store, w->object_id, from, from + len);
    w->unchecked -= len;
}

bool mta_work_check_content(struct mta_work *w)
{
    if (!w->error && w->kind != STORE_PROBE) {
        w->unchecked = w->content_len;
        check_portion(w);
    }
    return !w->error && !w->unchecked;
}

static bool take_step(struct mta_work *w, bool (*step)(struct mta_work *work))
{
    if (!w->unchecked)
        return step(w);
    check_portion(w);
    return w->error != X4_OK;
}

static void go_on(void *ctx)
{
    struct conclusion *c = ctx;
    const struct mta_done done = c->done;
    struct mta_work *w;
    int error;

    if (!take_step(c->work, c->step)) {
        plan_next(c->work->mta);
        return;
    }
    w = take_work(c);
    plan_next(w->mta);
    error = mta_work_replace(&w, done);
    if (error && done.fn)
        done.fn(done.ctx, error);
}

/* The text of a failure is its caller's. Most have that of the one before. */
static void keep_texts(struct mta_work *w)
{
    const char *given = NULL, *kept = NULL;

    for (size_t i = 0; i < w->outcome_count; i++) {
        if (w->outcomes[i].supplementary != given) {
            given = w->outcomes[i].supplementary;
            kept = given ? arena_str(w->arena, slice_str(given)) : NULL;
        }
        if (given && !kept)
            w->error = X4_ENOMEM;
        w->outcomes[i].supplementary = kept;
    }
}

int mta_work_conclude_by(struct mta_work **work, bool (*step)(struct mta_work *work),
                         struct mta_done done)
{
    struct mta_work *w = *work;
    struct mta *mta = w->mta;
    struct conclusion *c = mta->hurried ? NULL : arena_alloc(w->arena, sizeof(*c));
    struct io_timer *timer = c ? mta->io->ops->timer_new(mta->io, go_on, c) : NULL;

    if (!timer) {
        while (!take_step(w, step))
            ;
        return mta_work_replace(work, done);
    }
    *c = (struct conclusion){.timer = timer, .work = w, .step = step, .done = {done.fn, done.ctx}};
    *work = NULL;
    keep_texts(w);
    if (w->replaced->place != MTA_PLACE_TAKEN)
        mta_queue_move(w->replaced, MTA_PLACE_TAKEN);
    list_push_back(&mta->concluding, &c->link);
    plan_next(mta);
    return X4_OK;
}

int mta_work_conclude(struct mta_work **work, struct mta_done done)
{
    if (!list_empty(&(*work)->tasks))
        return mta_work_conclude_by(work, mta_work_report_some, done);
    if ((*work)->outcome_count > 0)
        mta_work_report(*work);
    return mta_work_replace(work, done);
}

void mta_conclude_all(struct mta *mta)
{
    while (!list_empty(&mta->concluding))
        go_on(first(mta));
}

void mta_free_concluding(struct mta *mta)
{
    while (!list_empty(&mta->concluding)) {
        struct mta_work *w = take_work(first(mta));

        mta_work_free(&w);
    }
}
