/* SPDX-License-Identifier: Apache-2.0 */
#include "store/prefetch.h"

#include "base/error.h"
#include "base/limits.h"
#include "store/ahead.h"
#include "store/engine.h"

#include <stdlib.h>

struct prefetch {
    struct list link;
    struct store_prefetch batch;
};

static struct prefetch *first_of(struct list *list)
{
    return list_empty(list) ? NULL : LIST_ITEM(list->next, struct prefetch, link);
}

/* ---- the thread ------------------------------------------------------------------------------ */

struct reader {
    struct store *store;
    struct store_prefetch *batch;
    uint8_t *octets;
};

static void read_one(const struct reader *r, int64_t item_id, int64_t object_id)
{
    /* a stream will fetch what is longer */
    const size_t len = item_id && store_is_shared(r->store) ? LIMIT_CHUNK : PREFETCH_OCTETS;
    struct store_object object;
    struct store_item item;
    struct arena arena;
    size_t got;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (item_id)
        store_will_read(r->store, item_id, object_id);
    if (r->batch->offset == 0)
        (void)store_get_object(r->store, object_id, &arena, &object);
    if (item_id)
        (void)store_get_item(r->store, item_id, &arena, &item);
    if (r->batch->content)
        (void)store_read_content(r->store, object_id, r->batch->offset, r->octets, len, &got);
    arena_free(&arena);
}

static void read_pairs(void *ctx)
{
    const struct reader *r = ctx;

    for (unsigned i = 0; i < r->batch->count; i++)
        read_one(r, r->batch->pairs[i].item_id, r->batch->pairs[i].object_id);
}

static bool read_delivery(void *ctx, const struct store_delivery *delivery)
{
    struct reader *r = ctx;

    read_one(r, 0, delivery->object_id);
    return --r->batch->deliveries > 0;
}

static bool read_event(void *ctx, const struct store_event *event)
{
    struct reader *r = ctx;

    (void)event;
    return --r->batch->events.limit > 0;
}

/* Called with the lock held, which it releases while it reads. */
static void read_batch(struct prefetcher *p, struct store *store, uint8_t *octets)
{
    struct prefetch *next = LIST_ITEM(p->wanted.next, struct prefetch, link);
    struct reader r = {store, &next->batch, octets};
    bool first;

    list_remove(&next->link);
    pthread_mutex_unlock(&p->lock);
    if (store && next->batch.content) /* may take long, and a lock keeps the log from shrinking */
        read_pairs(&r);
    else if (store && next->batch.count)
        store_read_together(store, read_pairs, &r);
    if (store && next->batch.deliveries && next->batch.before)
        (void)store_scan_deliveries_before(store, next->batch.mailbox, next->batch.before,
                                           read_delivery, &r);
    else if (store && next->batch.deliveries)
        (void)store_scan_deliveries_after(store, next->batch.mailbox, next->batch.after,
                                          read_delivery, &r);
    if (store && next->batch.events.limit)
        (void)store_scan_events_of(store, &next->batch.events, read_event, &r);
    if (store && next->batch.scan)
        next->batch.scan(store, next->batch.scan_ctx);
    pthread_mutex_lock(&p->lock);
    first = list_empty(&p->read);
    list_push_back(&p->read, &next->link);
    if (first && p->wake) {
        pthread_mutex_unlock(&p->lock);
        p->wake(p->wake_ctx);
        pthread_mutex_lock(&p->lock);
    }
}

/* Without memory or a second store nothing is read ahead, and the caller waits for the disk. */
static void *thread_main(void *ctx)
{
    struct prefetcher *p = ctx;
    uint8_t *octets = malloc(PREFETCH_OCTETS);
    struct store *store = NULL;
    char text[ENGINE_TEXT];

    pthread_mutex_lock(&p->lock);
    while (!p->stop) {
        if (list_empty(&p->wanted)) {
            pthread_cond_wait(&p->work, &p->lock);
            continue;
        }
        if (octets && !store) { /* for each batch, because a database may come back */
            pthread_mutex_unlock(&p->lock);
            (void)store_open(&p->params, &store, text, sizeof(text));
            pthread_mutex_lock(&p->lock);
        }
        read_batch(p, store, octets);
    }
    pthread_mutex_unlock(&p->lock);
    store_close(&store);
    free(octets);
    return NULL;
}

/* ---- the caller's side ----------------------------------------------------------------------- */

int prefetcher_open(struct prefetcher *p, const struct store_params *params)
{
    *p = (struct prefetcher){.threaded = params->threaded && !params->read_only,
                             .wake = params->wake,
                             .wake_ctx = params->wake_ctx};
    list_init(&p->wanted);
    list_init(&p->read);
    pthread_mutex_init(&p->lock, NULL);
    pthread_cond_init(&p->work, NULL);
    p->directory = params->directory ? strdup(params->directory) : NULL;
    p->vfs = params->vfs ? strdup(params->vfs) : NULL;
    p->params = (struct store_params){.engine = params->engine,
                                      .directory = p->directory,
                                      .vfs = p->vfs,
                                      .files = params->files,
                                      .read_only = true};
    if ((params->directory && !p->directory) || (params->vfs && !p->vfs)) {
        prefetcher_close(p);
        return X4_ENOMEM;
    }
    return X4_OK;
}

bool prefetcher_add(struct prefetcher *p, const struct store_prefetch *batch)
{
    struct prefetch *new = p->closing ? NULL : calloc(1, sizeof(*new));

    if (new && p->threaded && !p->started)
        p->started = pthread_create(&p->thread, NULL, thread_main, p) == 0;
    if (!new || (p->threaded && !p->started)) {
        free(new);
        return false;
    }
    new->batch = *batch;
    p->pending++;
    pthread_mutex_lock(&p->lock);
    list_push_back(p->threaded ? &p->wanted : &p->read, &new->link);
    pthread_cond_signal(&p->work);
    pthread_mutex_unlock(&p->lock);
    return true;
}

static struct prefetch *take_read(struct prefetcher *p)
{
    struct prefetch *next;

    pthread_mutex_lock(&p->lock);
    next = first_of(&p->read);
    if (next)
        list_remove(&next->link);
    pthread_mutex_unlock(&p->lock);
    return next;
}

unsigned prefetcher_complete(struct prefetcher *p)
{
    struct prefetch *next;
    unsigned n = 0;

    while (p->pending > 0 && (next = take_read(p)) != NULL) {
        p->pending--;
        if (next->batch.done)
            next->batch.done(next->batch.ctx);
        free(next);
        n++;
    }
    return n;
}

void prefetcher_stop(struct prefetcher *p)
{
    p->closing = true;
    pthread_mutex_lock(&p->lock);
    p->stop = true;
    pthread_cond_signal(&p->work);
    pthread_mutex_unlock(&p->lock);
    if (p->started)
        pthread_join(p->thread, NULL);
    p->started = false;
    while (!list_empty(&p->wanted)) {
        struct prefetch *next = first_of(&p->wanted);

        list_remove(&next->link);
        list_push_back(&p->read, &next->link);
    }
    prefetcher_complete(p);
}

void prefetcher_close(struct prefetcher *p)
{
    prefetcher_stop(p);
    pthread_cond_destroy(&p->work);
    pthread_mutex_destroy(&p->lock);
    free(p->directory);
    free(p->vfs);
}
