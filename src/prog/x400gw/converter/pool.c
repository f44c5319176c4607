/* SPDX-License-Identifier: Apache-2.0 */
/* Lends x400gw's converter processes to its threads and keeps those that may be used again. It ends
 * one when it has had its share of messages, has been idle too long or has old settings, or when
 * its place is needed for a new one. */
#include "prog/x400gw/converter/pool.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

/* The process that forks converters waits while at_once of them are alive, even if they are idle.
 * So the pool counts them too, and ends an idle one when it needs the place for a new one. */
struct converter_pool {
    pthread_mutex_t lock;
    pthread_cond_t returned;
    size_t at_once;
    int64_t uses_max, patience_ms;
    uint64_t generation;
    atomic_bool last_has_failed;
    size_t busy_count, idle_count;
    struct converter_handle idle[]; /* the first has waited longest */
};

struct converter_pool *converter_pool_new(const struct gateway *g,
                                          const struct sandbox_params *params)
{
    const size_t at_once = (size_t)params->at_once;
    struct converter_pool *pool = malloc(sizeof(*pool) + at_once * sizeof(pool->idle[0]));

    if (pool)
        *pool = (struct converter_pool){
            .lock = PTHREAD_MUTEX_INITIALIZER,
            .returned = PTHREAD_COND_INITIALIZER,
            .at_once = at_once,
            .uses_max = conf_int(&g->node, "messages-per-converter"),
            .patience_ms = (int64_t)params->silence_s * SECOND_MS,
        };
    return pool;
}

void converter_pool_free(struct converter_pool **pool)
{
    if (*pool)
        converter_pool_retire(*pool);
    free(*pool);
    *pool = NULL;
}

bool converter_pool_note_result(struct converter_pool *pool, bool has_failed)
{
    return atomic_exchange(&pool->last_has_failed, has_failed);
}

static struct converter_handle remove_idle(struct converter_pool *pool, size_t at)
{
    const struct converter_handle handle = pool->idle[at];

    pool->idle_count--;
    memmove(&pool->idle[at], &pool->idle[at + 1], (pool->idle_count - at) * sizeof(handle));
    return handle;
}

static void end_longest_idle(struct converter_pool *pool)
{
    close(remove_idle(pool, 0).fd);
}

/* Takes the idle converter that has worked most recently, so that those which the load does not
 * need stay idle and are ended. */
static bool take_idle(struct converter_pool *pool, enum frame_kind direction,
                      struct converter_handle *out)
{
    for (size_t i = pool->idle_count; i-- > 0;) {
        if (pool->idle[i].direction == direction) {
            *out = remove_idle(pool, i);
            return true;
        }
    }
    return false;
}

/* Waits for a free place, and returns false if all converters stay busy for too long. Otherwise out
 * is an idle converter, or has no fd yet, and then the caller may start a new one. */
static bool take_place(struct converter_pool *pool, struct converter_needs needs,
                       struct converter_handle *out)
{
    const int64_t until = clock_ms() + pool->patience_ms;
    bool late = false;

    while (pool->busy_count == pool->at_once) {
        if (late)
            return false;
        late = !clock_wait(&pool->returned, &pool->lock, until);
    }
    pool->busy_count++;
    if (!needs.fresh && take_idle(pool, needs.direction, out))
        return true;
    if (pool->busy_count + pool->idle_count > pool->at_once)
        end_longest_idle(pool);
    out->generation = pool->generation;
    return true;
}

int converter_pool_take(struct converter_pool *pool, struct converter_needs needs,
                        struct converter_handle *out)
{
    bool placed;

    *out = (struct converter_handle){.direction = needs.direction, .fd = -1};
    pthread_mutex_lock(&pool->lock);
    placed = take_place(pool, needs, out);
    pthread_mutex_unlock(&pool->lock);
    if (!placed)
        return X4_EBUSY;
    if (out->fd < 0)
        out->fd = sandbox_open(needs.file);
    if (out->fd >= 0)
        return X4_OK;
    converter_pool_give_back(pool, out, false);
    return out->fd;
}

void converter_pool_give_back(struct converter_pool *pool, const struct converter_handle *handle,
                              bool fit)
{
    struct converter_handle kept = *handle;

    kept.served++;
    pthread_mutex_lock(&pool->lock);
    assert(pool->busy_count > 0 && pool->busy_count + pool->idle_count <= pool->at_once);
    kept.idle_since_ms = clock_ms();
    if (fit && kept.served < pool->uses_max && kept.generation == pool->generation)
        pool->idle[pool->idle_count++] = kept;
    else if (kept.fd >= 0)
        close(kept.fd);
    pool->busy_count--;
    pthread_cond_signal(&pool->returned);
    pthread_mutex_unlock(&pool->lock);
}

void converter_pool_release(struct converter_pool *pool, int64_t idle_ms)
{
    pthread_mutex_lock(&pool->lock);
    while (pool->idle_count > 0 && clock_ms() - pool->idle[0].idle_since_ms >= idle_ms)
        end_longest_idle(pool);
    pthread_mutex_unlock(&pool->lock);
}

void converter_pool_retire(struct converter_pool *pool)
{
    pthread_mutex_lock(&pool->lock);
    pool->generation++;
    while (pool->idle_count > 0)
        end_longest_idle(pool);
    pthread_mutex_unlock(&pool->lock);
}
