/* SPDX-License-Identifier: Apache-2.0 */
/* Calls the MTA and transfers APDUs to it, over a pool of associations that all threads share. It
 * opens an association when one is needed, and releases those that are idle. */
#include "gateway/p1/p1.h"

#include "gateway/core/admission.h"
#include "gateway/core/node.h"
#include "gateway/core/observations.h"
#include "gateway/p1/association.h"

#include <assert.h>
#include <stdlib.h>

enum {
    ASSOCIATIONS = 8, /* A connector of x400d allows 9 by default. */
    RELEASE_MS = 2 * SECOND_MS,
};

struct p1_pool {
    const struct gateway *gateway;
    pthread_mutex_t lock;
    pthread_cond_t returned;
    struct slot {
        bool taken; /* While a thread has taken the slot, it alone uses the other members. */
        struct p1_association *association;
        int64_t used_ms;
    } slots[ASSOCIATIONS];
};

/* ---- one association ------------------------------------------------------------------------- */

static int on_opening(void *association, const struct stack_event *event)
{
    if (event->type != STACK_EV_OPENED)
        return X4_OK;
    return p1_association_check_bind(association, event->u.open.bind) ? X4_EDENIED : P1_DONE;
}

static struct p1_association *call(const struct gateway *g, int64_t deadline, struct why *why)
{
    const struct conf_listener own = node_address(g, "p1-listen");
    const int fd = connection_open(node_address(g, "mta"), own.address, g->cancel, deadline, why);
    struct p1_association *a = fd >= 0 ? p1_association_new(g, fd, true) : NULL;
    int error;

    if (fd >= 0 && !a)
        why_no_memory(why);
    if (!a)
        return NULL;
    a->io.deadline = deadline;
    a->io.stop = g->cancel;
    error = p1_association_run(a, on_opening, a);
    if (error) {
        *why = a->why;
        if (error == X4_EDENIED || a->verdict.failed)
            why->cause = FAULT_MTA_CREDENTIALS;
        p1_association_free(&a);
        return NULL;
    }
    a->io.stop = CONNECTION_NO_STOP;
    return a;
}

/* What is still to be sent of an APDU. */
struct transfer {
    struct p1_association *association;
    struct slice head;
    struct run rest;
};

static int send_segment(struct transfer *t, size_t want)
{
    struct p1_association *a = t->association;
    uint8_t buffer[PIECE];
    struct slice segment = slice_sub(t->head, 0, want);
    int error;

    t->head = slice_from(t->head, segment.len);
    if (segment.len == 0)
        segment = run_take(&t->rest, buffer, want < sizeof(buffer) ? want : sizeof(buffer));
    error = segment.p ? stack_send_segment(a->link.stack, segment, clock_ms()) : X4_EIO;
    return error ? why_set(&a->why, error, "%s", x4_strerror(error)) : X4_OK;
}

static int on_transferring(void *ctx, const struct stack_event *e)
{
    struct transfer *t = ctx;

    switch (e->type) {
    case STACK_EV_SEND: return send_segment(t, e->u.want);
    case STACK_EV_SENT: return P1_DONE;
    case STACK_EV_ABORTED: return e->u.abort.transfer_completed ? P1_DONE : X4_OK;
    case STACK_EV_NOT_SENT:
        return e->u.failure.completed
                   ? P1_DONE
                   : why_set(&t->association->why, X4_EBUSY, "%s", e->u.failure.text);
    default: return X4_OK;
    }
}

static int transfer(struct transfer t, int64_t deadline, struct why *why)
{
    struct p1_association *a = t.association;
    int error = stack_transfer(a->link.stack, t.head.len + t.rest.len, clock_ms());

    if (error)
        return why_set(why, error, "%s", x4_strerror(error));
    a->io.deadline = deadline;
    error = p1_association_run(a, on_transferring, &t);
    return error ? why_set(why, error, "%s", a->why.text) : X4_OK;
}

static int on_releasing(void *unused, const struct stack_event *event)
{
    (void)unused;
    return event->type == STACK_EV_CLOSED ? P1_DONE : X4_OK;
}

static void release(struct p1_association **a)
{
    (*a)->io.deadline = clock_ms() + RELEASE_MS;
    if (stack_close((*a)->link.stack, clock_ms()) == X4_OK)
        p1_association_run(*a, on_releasing, NULL);
    p1_association_free(a);
}

/* ---- the pool -------------------------------------------------------------------------------- */

/* Prefers a slot whose association is open. An empty slot will do only if may_call is set. */
static struct slot *best_free(struct p1_pool *pool, bool may_call, bool *any_taken)
{
    struct slot *empty = NULL;

    *any_taken = false;
    for (struct slot *slot = pool->slots; slot < pool->slots + ASSOCIATIONS; slot++) {
        if (slot->taken)
            *any_taken = true;
        else if (slot->association)
            return slot;
        else if (may_call && !empty)
            empty = slot;
    }
    return empty;
}

static struct slot *take(struct p1_pool *pool, bool may_call, int64_t deadline)
{
    struct slot *slot;
    bool any_taken;

    pthread_mutex_lock(&pool->lock);
    while (!(slot = best_free(pool, may_call, &any_taken)) && any_taken && clock_ms() < deadline)
        clock_wait(&pool->returned, &pool->lock, deadline);
    if (slot)
        slot->taken = true;
    pthread_mutex_unlock(&pool->lock);
    return slot;
}

static void give_back(struct p1_pool *pool, struct slot *slot)
{
    pthread_mutex_lock(&pool->lock);
    assert(slot->taken);
    slot->used_ms = clock_ms();
    slot->taken = false;
    pthread_cond_broadcast(&pool->returned);
    pthread_mutex_unlock(&pool->lock);
}

/* An MTA may allow fewer associations than the pool has slots. So after a call has failed, the
 * message waits for one of the associations that are in use. */
static struct slot *take_open(struct p1_pool *pool, int64_t deadline, struct why *why)
{
    struct slot *slot;

    if (admission_check(pool->gateway, why))
        return NULL;
    why_set(why, X4_EBUSY, "all connections are busy with other messages");
    for (bool may_call = true; (slot = take(pool, may_call, deadline)); may_call = false) {
        /* Input on an idle association means that the MTA has ended it. */
        if (slot->association && !connection_is_quiet(slot->association->io.fd, 0))
            p1_association_free(&slot->association);
        if (slot->association && p1_association_is_outdated(slot->association))
            release(&slot->association);
        if (!slot->association)
            slot->association = call(pool->gateway, deadline, why);
        if (slot->association)
            break;
        give_back(pool, slot);
    }
    return slot;
}

static int fail_at_mta(struct why *why, int error)
{
    const enum fault_cause cause = why->cause == FAULT_OTHER ? FAULT_MTA_UNAVAILABLE : why->cause;

    why_set(why, error, "the X.400 MTA is not available: %s", why->text);
    return why_blame(why, error, cause);
}

int p1_pool_send(struct p1_pool *pool, struct slice head, struct run rest, int64_t deadline,
                 struct why *why)
{
    struct why failure;
    struct slot *slot = take_open(pool, deadline, &failure);
    int error = X4_EBUSY;

    if (slot) {
        error = transfer((struct transfer){slot->association, head, rest}, deadline, &failure);
        if (error || !stack_is_open(slot->association->link.stack))
            p1_association_free(&slot->association);
        give_back(pool, slot);
    }
    if (error) {
        fail_at_mta(&failure, error);
        *why = failure;
    }
    observe_check(pool->gateway, CHECK_MTA, slot ? X4_OK : error, why);
    if (error)
        observe_failure(pool->gateway, FAULT_INBOUND, why->text);
    else
        observe_success(pool->gateway, FAULT_INBOUND);
    return error;
}

int p1_pool_try(struct p1_pool *pool, int64_t deadline, struct why *why)
{
    struct slot *slot = take_open(pool, deadline, why);

    if (!slot)
        return fail_at_mta(why, X4_EBUSY);
    give_back(pool, slot);
    return X4_OK;
}

void p1_pool_release(struct p1_pool *pool, int64_t idle_ms)
{
    for (struct slot *slot = pool->slots; slot < pool->slots + ASSOCIATIONS; slot++) {
        bool idle;

        pthread_mutex_lock(&pool->lock);
        idle = !slot->taken && slot->association && clock_ms() - slot->used_ms >= idle_ms;
        slot->taken |= idle;
        pthread_mutex_unlock(&pool->lock);
        if (idle) {
            release(&slot->association);
            give_back(pool, slot);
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
