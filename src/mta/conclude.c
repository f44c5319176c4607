/* SPDX-License-Identifier: Apache-2.0 */
/* Ends the work on an item in portions: a deferred message may be for a long list. */
#include "mta/work.h"

#include "base/error.h"

struct conclusion {
    struct list link; /* of mta.concluding */
    struct io_timer *timer;
    struct mta_work *work; /* whose arena has this */
    struct mta_done done;
};

static struct mta_work *take_work(struct conclusion *c)
{
    list_remove(&c->link);
    c->work->mta->io->ops->timer_free(&c->timer);
    return c->work;
}

static void go_on(void *ctx)
{
    struct conclusion *c = ctx;
    const struct mta_done done = c->done;
    struct mta_work *w;

    if (!mta_work_report_some(c->work)) {
        c->work->mta->io->ops->timer_set(c->timer, 0);
        return;
    }
    w = take_work(c);
    w->mta->io->ops->timer_set(w->mta->batch, 0); /* it has waited for this */
    if (mta_work_replace(&w, done) != X4_OK && done.fn)
        done.fn(done.ctx, X4_ENOMEM);
}

int mta_work_conclude(struct mta_work **work, struct mta_done done)
{
    struct mta_work *w = *work;
    struct mta *mta = w->mta;
    struct conclusion *c =
        list_empty(&w->tasks) || mta->hurried ? NULL : arena_alloc(w->arena, sizeof(*c));
    struct io_timer *timer = c ? mta->io->ops->timer_new(mta->io, go_on, c) : NULL;

    if (!timer) {
        if (w->kind != STORE_REPORT)
            mta_work_report(w);
        return mta_work_replace(work, done);
    }
    *c = (struct conclusion){.timer = timer, .work = w, .done = {done.fn, done.ctx}};
    *work = NULL;
    list_push_back(&mta->concluding, &c->link);
    mta->io->ops->timer_set(timer, 0);
    return X4_OK;
}

void mta_conclude_all(struct mta *mta)
{
    while (!list_empty(&mta->concluding))
        go_on(LIST_ITEM(mta->concluding.next, struct conclusion, link));
}

void mta_free_concluding(struct mta *mta)
{
    while (!list_empty(&mta->concluding)) {
        struct mta_work *w = take_work(LIST_ITEM(mta->concluding.next, struct conclusion, link));

        mta_work_free(&w);
    }
}
