/* SPDX-License-Identifier: Apache-2.0 */
/* Runs fetches, the reads that the event loop hands to other threads so that it need not wait
 * (store/fetch.h). Each of three threads takes them from its own queue, and store_dispatch() hands
 * the results back. In a store without threads they run on the caller's thread. This file also
 * detects reads that would block the event loop. */
#include "store/state.h"

#include <assert.h>
#include <stdlib.h>

static struct store_fetch *take_first(struct list *list)
{
    struct store_fetch *first;

    if (list_empty(list))
        return NULL;
    first = LIST_ITEM(list->next, struct store_fetch, link);
    list_remove(&first->link);
    return first;
}

/* Called without the lock. */
static void end_fetch(struct fetcher *f, struct store_fetch *fetch, int result)
{
    bool is_first;

    fetch->result = result;
    pthread_mutex_lock(&f->lock);
    is_first = list_empty(&f->ended);
    list_push_back(&f->ended, &fetch->link);
    pthread_mutex_unlock(&f->lock);
    if (is_first && f->threaded && f->wake)
        f->wake(f->wake_ctx);
}

/* ---- the threads ----------------------------------------------------------------------------- */

/* Opening is tried for each fetch until it works, because a database may come back. */
static int read_with(struct fetch_thread *t, struct store **reader, struct store_fetch *fetch)
{
    struct store_params params = t->fetcher->params;
    char text[ENGINE_TEXT];
    int rc = X4_OK;

    params.lane = (int)t->lane;
    if (!*reader)
        rc = store_open(&params, reader, text, sizeof(text));
    if (rc)
        return rc == X4_ENOMEM ? rc : X4_EAGAIN;
    return fetch->read(*reader, fetch->ctx);
}

/* NULL: the thread is to end. */
static struct store_fetch *await_fetch(struct fetch_thread *t)
{
    struct fetcher *f = t->fetcher;
    struct store_fetch *fetch = NULL;

    pthread_mutex_lock(&f->lock);
    while (!f->stopped && !(fetch = take_first(&t->wanted)))
        pthread_cond_wait(&t->work, &f->lock);
    pthread_mutex_unlock(&f->lock);
    return fetch;
}

static void *thread_main(void *ctx)
{
    struct fetch_thread *t = ctx;
    struct store *reader = NULL;
    struct store_fetch *fetch;

    while ((fetch = await_fetch(t)) != NULL)
        end_fetch(t->fetcher, fetch, read_with(t, &reader, fetch));
    store_close(&reader);
    return NULL;
}

/* ---- the caller's side ----------------------------------------------------------------------- */

int fetcher_open(struct store *store, const struct store_params *params)
{
    struct fetcher *f = &store->fetcher;

    *f = (struct fetcher){
        .threaded = params->threaded, .wake = params->wake, .wake_ctx = params->wake_ctx};
    list_init(&f->ended);
    pthread_mutex_init(&f->lock, NULL);
    for (int lane = 0; lane < STORE_FETCH_LANES; lane++) {
        f->threads[lane] = (struct fetch_thread){f, (enum store_fetch_lane)lane};
        list_init(&f->threads[lane].wanted);
        pthread_cond_init(&f->threads[lane].work, NULL);
    }
    f->directory = params->directory ? strdup(params->directory) : NULL;
    f->vfs = params->vfs ? strdup(params->vfs) : NULL;
    f->params = (struct store_params){.engine = params->engine,
                                      .directory = f->directory,
                                      .vfs = f->vfs,
                                      .files = params->files,
                                      .read_only = true,
                                      .parent = store->engine};
    if ((params->directory && !f->directory) || (params->vfs && !f->vfs)) {
        fetcher_close(store);
        return X4_ENOMEM;
    }
    return X4_OK;
}

void store_fetch(struct store *store, struct store_fetch *fetch)
{
    struct fetcher *f = &store->fetcher;
    struct fetch_thread *t = &f->threads[fetch->lane];

    assert(fetch->lane < STORE_FETCH_LANES && fetch->read && fetch->done);
    f->pending++;
    if (f->threaded && !f->stopped && !t->started)
        t->started = pthread_create(&t->id, NULL, thread_main, t) == 0;
    if (f->stopped || (f->threaded && !t->started)) {
        end_fetch(f, fetch, f->stopped ? X4_ESTATE : X4_ENOMEM);
        return;
    }
    pthread_mutex_lock(&f->lock);
    list_push_back(&t->wanted, &fetch->link);
    pthread_mutex_unlock(&f->lock);
    pthread_cond_signal(&t->work);
}

unsigned store_fetches_pending(const struct store *store)
{
    return store->fetcher.pending;
}

bool store_lane_answers(const struct store *store, enum store_fetch_lane lane)
{
    return !store->fetcher.unanswered[lane];
}

void store_run_fetches(struct store *store)
{
    struct fetcher *f = &store->fetcher;
    struct store_fetch *fetch;

    assert(!f->reading);
    f->reading = true;
    for (int lane = 0; lane < STORE_FETCH_LANES && !f->threaded; lane++) {
        while ((fetch = take_first(&f->threads[lane].wanted)) != NULL)
            end_fetch(f, fetch, fetch->read(store, fetch->ctx));
    }
    f->reading = false;
}

static struct store_fetch *take_ended(struct fetcher *f)
{
    struct store_fetch *fetch;

    pthread_mutex_lock(&f->lock);
    fetch = take_first(&f->ended);
    pthread_mutex_unlock(&f->lock);
    return fetch;
}

/* One call completes no more fetches than were pending at its start. Otherwise a done() that hands
 * over another fetch could keep the event loop here for ever. */
unsigned fetcher_complete(struct store *store)
{
    struct fetcher *f = &store->fetcher;
    const unsigned most = f->pending;
    struct store_fetch *fetch;
    unsigned n = 0;

    while (n < most && (fetch = take_ended(f)) != NULL) {
        assert(f->pending > 0);
        f->pending--;
        f->unanswered[fetch->lane] = fetch->result == X4_EAGAIN;
        n++;
        fetch->done(fetch->ctx, fetch->result);
    }
    if (n && n == most && f->pending && f->threaded && f->wake)
        f->wake(f->wake_ctx);
    return n;
}

void store_stop_fetching(struct store *store)
{
    const struct engine_shared_ops *shared = store->engine->ops->shared;
    struct fetcher *f = &store->fetcher;
    struct store_fetch *fetch;

    if (shared && shared->stop_reading)
        shared->stop_reading(store->engine);
    pthread_mutex_lock(&f->lock);
    f->stopped = true;
    pthread_mutex_unlock(&f->lock);
    for (struct fetch_thread *t = f->threads; t < f->threads + STORE_FETCH_LANES; t++) {
        pthread_cond_signal(&t->work);
        if (t->started)
            pthread_join(t->id, NULL);
        t->started = false;
        while ((fetch = take_first(&t->wanted)) != NULL)
            end_fetch(f, fetch, X4_ESTATE);
    }
    while (fetcher_complete(store))
        ;
}

void fetcher_close(struct store *store)
{
    struct fetcher *f = &store->fetcher;

    store_stop_fetching(store);
    assert(!f->pending);
    for (int lane = 0; lane < STORE_FETCH_LANES; lane++)
        pthread_cond_destroy(&f->threads[lane].work);
    pthread_mutex_destroy(&f->lock);
    free(f->directory);
    free(f->vfs);
}

/* ---- reads that should have been fetches ----------------------------------------------------- */

void store_set_serving(struct store *store, bool serving)
{
    const char *strict = getenv("X400_STRICT_READS");

    store->fetcher.serving = serving && strict && strcmp(strict, "1") == 0;
}

struct engine *engine_to_read(const struct store *store)
{
    const bool event_loop_would_wait = store->fetcher.serving && !store->fetcher.reading;

    assert(!event_loop_would_wait);
    return store->engine;
}
