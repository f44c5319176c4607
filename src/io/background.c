/* SPDX-License-Identifier: Apache-2.0 */
#include "io/background.h"

#include "base/list.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>

struct task {
    struct list link; /* of the waiting ones, or of those that have been done */
    void (*run)(void *ctx);
    void (*done)(void *ctx);
    void *ctx;
};

struct background {
    pthread_t thread;
    pthread_mutex_t lock; /* of the lists, and of ending */
    pthread_cond_t more;
    struct list waiting;
    struct list ended;
    void (*wake)(void *ctx);
    void *wake_ctx;
    bool threaded;
    bool started; /* the thread, with the first task */
    bool ending;
};

/* The next one, or NULL when there will be none. The lock is held. */
static struct task *next_task(struct background *a)
{
    struct task *t;

    while (list_empty(&a->waiting) && !a->ending)
        pthread_cond_wait(&a->more, &a->lock);
    if (list_empty(&a->waiting))
        return NULL;
    t = LIST_ITEM(a->waiting.next, struct task, link);
    list_remove(&t->link);
    return t;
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

/* Signals are for the event loop's thread. */
static bool start(struct background *a)
{
    sigset_t all, before;

    if (a->started || !a->threaded)
        return a->started;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    a->started = pthread_create(&a->thread, NULL, work, a) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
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
    a->started = a->threaded = false; /* what is to be done now is done at once */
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
    list_init(&t->link);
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
    struct task *t = NULL;

    pthread_mutex_lock(&a->lock);
    if (!list_empty(&a->ended)) {
        t = LIST_ITEM(a->ended.next, struct task, link);
        list_remove(&t->link);
    }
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
