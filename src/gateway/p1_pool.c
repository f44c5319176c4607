/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/p1_pool.h"

#include "base/units.h"
#include "clock/clock.h"
#include "gateway/connection.h"
#include "gateway/p1_association.h"

#include <pthread.h>
#include <stdlib.h>

enum { ASSOCIATIONS = 8, RELEASE_MS = 2 * SECOND_MS }; /* a connector allows 9 by default */

struct p1_pool {
    const struct gateway *gateway;
    pthread_mutex_t lock;
    pthread_cond_t returned;
    struct line {
        bool taken; /* by a thread, which alone uses the other members then */
        struct assoc *assoc;
        int64_t used;
    } lines[ASSOCIATIONS];
};

/* ---- one association ------------------------------------------------------------------------- */

static int await_accept(struct assoc *a, int64_t deadline, struct why *why)
{
    struct stack_event event;
    const int error = assoc_next(a, deadline, &event, why);

    if (error)
        return error;
    return assoc_check_bind(a, event.type == STACK_EV_OPENED ? event.u.open.bind : SLICE_NONE, why);
}

static struct assoc *call(const struct gateway *g, int64_t deadline, struct why *why)
{
    const int fd = connection_open(&g->node.mta, g->node.p1.address, deadline, why);
    struct assoc *a;

    if (fd < 0)
        return NULL;
    a = assoc_new(g, fd, true);
    if (!a || assoc_bind(a) ? why_no_memory(why) : await_accept(a, deadline, why))
        assoc_free(&a);
    return a;
}

static int send_segment(struct assoc *a, struct slice *head, struct run *rest, size_t want)
{
    uint8_t room[PIECE];
    struct slice segment = slice_sub(*head, 0, want);

    *head = slice_from(*head, segment.len);
    if (segment.len == 0)
        segment = run_take(rest, room, want < sizeof(room) ? want : sizeof(room));
    return segment.p ? stack_send_segment(a->stack, segment, clock_ms()) : X4_EIO;
}

static bool says_taken(const struct stack_event *e)
{
    return e->type == STACK_EV_SENT || (e->type == STACK_EV_NOT_SENT && e->u.failure.completed) ||
           (e->type == STACK_EV_ABORTED && e->u.abort.transfer_completed);
}

static int transfer(struct assoc *a, struct slice head, struct run rest, int64_t deadline,
                    struct why *why)
{
    int error = stack_transfer(a->stack, head.len + rest.len, clock_ms());

    while (!error) {
        struct stack_event event = {.type = STACK_EV_NONE};

        error = assoc_next(a, deadline, &event, why);
        if (says_taken(&event))
            return X4_OK;
        if (error)
            return error;
        if (event.type == STACK_EV_NOT_SENT)
            return why_set(why, X4_EBUSY, "%s", event.u.failure.text);
        if (event.type == STACK_EV_SEND)
            error = send_segment(a, &head, &rest, event.u.want);
    }
    return why_set(why, error, "%s", x4_strerror(error));
}

static void release(struct assoc **a)
{
    const int64_t now = clock_ms();
    struct stack_event event;
    struct why why;
    int error = stack_close((*a)->stack, now);

    while (!error)
        error = assoc_next(*a, now + RELEASE_MS, &event, &why);
    assoc_free(a);
}

/* ---- the pool -------------------------------------------------------------------------------- */

/* One with an association, if there is any. */
static struct line *best_free(struct p1_pool *pool, bool may_call, bool *any_taken)
{
    struct line *closed = NULL;

    *any_taken = false;
    for (struct line *line = pool->lines; line < pool->lines + ASSOCIATIONS; line++) {
        if (line->taken)
            *any_taken = true;
        else if (line->assoc)
            return line;
        else if (may_call && !closed)
            closed = line;
    }
    return closed;
}

static struct line *take(struct p1_pool *pool, bool may_call, int64_t deadline)
{
    const struct timespec until = clock_timespec(deadline);
    struct line *line;
    bool any_taken;

    pthread_mutex_lock(&pool->lock);
    while (!(line = best_free(pool, may_call, &any_taken)) && any_taken && clock_ms() < deadline)
        pthread_cond_clockwait(&pool->returned, &pool->lock, CLOCK_MONOTONIC, &until);
    if (line)
        line->taken = true;
    pthread_mutex_unlock(&pool->lock);
    return line;
}

static void give_back(struct p1_pool *pool, struct line *line)
{
    pthread_mutex_lock(&pool->lock);
    line->used = clock_ms();
    line->taken = false;
    pthread_cond_broadcast(&pool->returned);
    pthread_mutex_unlock(&pool->lock);
}

/* An MTA may allow fewer associations than we have lines. So after a call has failed, the message
 * waits for one of those in use. */
static struct line *take_open(struct p1_pool *pool, int64_t deadline, struct why *why)
{
    struct line *line;

    why_set(why, X4_EBUSY, "it is busy with other messages");
    for (bool may_call = true; (line = take(pool, may_call, deadline)); may_call = false) {
        if (line->assoc &&
            !connection_is_quiet(line->assoc->fd, 0)) /* the MTA has ended it meanwhile */
            assoc_free(&line->assoc);
        if (!line->assoc)
            line->assoc = call(pool->gateway, deadline, why);
        if (line->assoc)
            break;
        give_back(pool, line);
    }
    return line;
}

int p1_pool_send(struct p1_pool *pool, struct slice head, struct run rest, int64_t deadline,
                 struct why *why)
{
    struct why cause;
    struct line *line = take_open(pool, deadline, &cause);
    const int error = line ? transfer(line->assoc, head, rest, deadline, &cause) : X4_EBUSY;

    if (line && (error || !stack_is_open(line->assoc->stack)))
        assoc_free(&line->assoc);
    if (line)
        give_back(pool, line);
    return error ? why_set(why, error, "the X.400 MTA is not available: %s", cause.text) : X4_OK;
}

void p1_pool_release(struct p1_pool *pool, int64_t idle_ms)
{
    for (struct line *line = pool->lines; line < pool->lines + ASSOCIATIONS; line++) {
        bool idle;

        pthread_mutex_lock(&pool->lock);
        idle = !line->taken && line->assoc && clock_ms() - line->used >= idle_ms;
        line->taken |= idle;
        pthread_mutex_unlock(&pool->lock);
        if (idle) {
            release(&line->assoc);
            give_back(pool, line);
        }
    }
}

struct p1_pool *p1_pool_new(const struct gateway *g)
{
    struct p1_pool *pool = malloc(sizeof(*pool));

    if (pool)
        *pool = (struct p1_pool){g, PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER};
    return pool;
}

void p1_pool_free(struct p1_pool **pool)
{
    if (*pool)
        p1_pool_release(*pool, 0);
    free(*pool);
    *pool = NULL;
}
