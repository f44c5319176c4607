/* SPDX-License-Identifier: Apache-2.0 */
/* Runs long tasks of the event loop on one background thread, and hands each finished task back to
 * the loop. */
#include "io/background.h"

#include "base/list.h"
#include "io/thread.h"

#include <stdlib.h>

struct task {
    struct list link; /* in the list waiting or ended */
    void (*run)(void *ctx);
    void (*done)(void *ctx);
    void *ctx;
};

struct background {
    pthread_t thread;
    pthread_mutex_t lock; /* protects the lists and ending */
    pthread_cond_t more;
    struct list waiting;
    struct list ended;
    void (*wake)(void *ctx);
    void *wake_ctx;
    bool threaded;
    bool started; /* The thread is started with the first task. */
    bool ending;
};

/* Returns NULL if the list is empty. The caller holds the lock. */
static struct task *take_first(struct list *tasks)
{
    struct task *t = list_empty(tasks) ? NULL : LIST_ITEM(tasks->next, struct task, link);

    if (t)
        list_remove(&t->link);
    return t;
}

/* Waits for a task. Returns NULL when there will be none any more. The caller holds the lock. */
static struct task *next_task(struct background *a)
{
    while (list_empty(&a->waiting) && !a->ending)
        pthread_cond_wait(&a->more, &a->lock);
    return take_first(&a->waiting);
}

static void *work(void *ctx)
{
    struct background *a = ctx;
    struct task *t;

    pthread_mutex_lock(&a->lock);
    while ((t = next_task(a)) != NULL) {
        pthread_mutex_unlock(&a->lock);
        t->run(t->ctx);
        pthread_mutex_lock(&a->lock);
        list_push_back(&a->ended, &t->link);
        a->wake(a->wake_ctx);
    }
    pthread_mutex_unlock(&a->lock);
    return NULL;
}

/* Starts the thread if that is allowed and has not been done. Returns whether it runs. */
static bool start(struct background *a)
{
    if (!a->started && a->threaded)
        a->started = io_thread_start(&a->thread, NULL, work, a) == 0;
    return a->started;
}

struct background *background_new(void (*wake)(void *ctx), void *ctx, bool threaded)
{
    struct background *a = calloc(1, sizeof(*a));

    if (!a)
        return NULL;
    a->wake = wake;
    a->wake_ctx = ctx;
    a->threaded = threaded;
    list_init(&a->waiting);
    list_init(&a->ended);
    pthread_mutex_init(&a->lock, NULL);
    pthread_cond_init(&a->more, NULL);
    return a;
}

void background_free(struct background **background)
{
    struct background *a = *background;

    if (!a)
        return;
    pthread_mutex_lock(&a->lock);
    a->ending = true;
    pthread_cond_signal(&a->more);
    pthread_mutex_unlock(&a->lock);
    if (a->started)
        pthread_join(a->thread, NULL);
    a->started = a->threaded = false; /* From now on a task is done at once. */
    background_dispatch(a);
    pthread_cond_destroy(&a->more);
    pthread_mutex_destroy(&a->lock);
    free(a);
    *background = NULL;
}

bool background_try(struct background *a, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx)
{
    struct task *t = start(a) ? malloc(sizeof(*t)) : NULL;

    if (!t)
        return false;
    *t = (struct task){.run = run, .done = done, .ctx = ctx};
    pthread_mutex_lock(&a->lock);
    list_push_back(&a->waiting, &t->link);
    pthread_cond_signal(&a->more);
    pthread_mutex_unlock(&a->lock);
    return true;
}

void background_run(struct background *a, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx)
{
    if (background_try(a, run, done, ctx))
        return;
    run(ctx);
    if (done)
        done(ctx);
}

static struct task *take_ended(struct background *a)
{
    struct task *t;

    pthread_mutex_lock(&a->lock);
    t = take_first(&a->ended);
    pthread_mutex_unlock(&a->lock);
    return t;
}

void background_dispatch(struct background *a)
{
    struct task *t;

    while ((t = take_ended(a)) != NULL) {
        if (t->done)
            t->done(t->ctx);
        free(t);
    }
}
