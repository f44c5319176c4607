/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a peer within its limit of incoming associations. An idle association is ended to make way
 * for a new one. In an active/active cluster the limit holds for all nodes together, so each
 * incoming association reserves a row in the store, and its bind waits for that commit. */
#include "connector/x400/state/state.h"

#include "base/error.h"
#include "store/shared.h"

#include <assert.h>
#include <stdlib.h>

enum {
    WAIT_MS = 2 * STORE_DEAD_MS,
    AGAIN_MS = 100,
    IDLE_MS = 3 * 1000, /* after this, an association may be ended for the sake of another */
};

struct x400_reservation {
    struct x400_assoc *a; /* NULL: the association has ended before the commit */
    enum { RESERVATION_TO_ASK, RESERVATION_ASKED, RESERVATION_ANSWERED, RESERVATION_DONE } step;
    struct connector_reservation row;
    int result;
    unsigned tries;
    unsigned limit; /* with which the store was asked */
    int64_t since, ask_at;
    bool last_try;
    struct x400_caller caller;
    uint8_t token[TLS_DIGEST];
    struct mta_refresh_wait partials;
};

unsigned x400_incoming_limit(const struct x400_connector *c)
{
    return c->profile.max_associations + c->profile.urgent_associations;
}

/* Some MTAs leave idle associations open, by mistake or for later use. When a limit is reached, the
 * incoming association that has been idle longest is released, and the new one accepted. */
bool x400_end_idle_incoming(struct x400 *x, const struct x400_connector *c)
{
    struct x400_assoc *oldest = NULL;

    LIST_FOR(struct x400_assoc, a, &x->associations, link) {
        const int64_t idle = x400_now(x) - a->idle_since;

        if (a->initiator || a->state != X400_OPEN || (c && a->connector != c) || a->pending ||
            !stack_is_idle(a->stack) || stack_is_unfinished(a->stack) || idle < IDLE_MS ||
            (oldest && oldest->idle_since <= a->idle_since))
            continue;
        oldest = a;
    }
    if (!oldest)
        return false;
    x400_assoc_finish(oldest);
    x400_reservation_release(oldest);
    return true;
}

/* ---- reservations in a shared store ---------------------------------------------------------- */

static void answered(void *ctx, int result)
{
    struct x400_reservation *s = ctx;

    if (!s->a) {
        free(s);
        return;
    }
    s->step = RESERVATION_ANSWERED;
    s->result = result;
    link_wake(&s->a->tcp_link);
}

/* The bind goes on even if the list of partly received messages could not be read, because a
 * resumption checks the identifier again. */
static void partials_refreshed(void *ctx, int result)
{
    struct x400_reservation *s = ctx;

    (void)result;
    link_wake(&s->a->tcp_link);
}

/* Asks the store for a reservation. While the commit runs, the list of partly received messages is
 * read again, because it shows whether the peer has used this connection identifier at another node
 * (x400_recover_opened()). */
static void ask(struct x400_reservation *s)
{
    const struct x400_connector *c = s->a->connector;
    struct store_txn *txn = store_begin(mta_store(c->x->mta));

    assert(s->step == RESERVATION_TO_ASK);
    if (!txn) {
        answered(s, X4_ENOMEM);
        return;
    }
    s->step = RESERVATION_ASKED;
    s->result = X4_OK;
    s->tries++;
    /* A refusal is final only when all nodes are known to be alive, because one that has died may
     * still hold reservations for this peer. */
    s->last_try =
        mta_all_nodes_lived_at(c->x->mta, s->since) || x400_now(c->x) > s->since + WAIT_MS;
    s->limit = x400_incoming_limit(c);
    store_take_call(txn, &(struct store_call){s->row.id, slice_str(c->base.queue->dn)},
                    (int)s->limit);
    if (s->caller.token)
        x400_claim_token(txn, c->x->mta, s->token);
    store_commit(&txn, answered, s);
    if (c->profile.resumes && !mta_refresh_is_awaited(&s->partials))
        mta_in_refresh_partials(c->x->mta, &s->partials);
}

int x400_reservation_ask(struct x400_assoc *a, const struct x400_caller *caller)
{
    struct x400_reservation *s = calloc(1, sizeof(*s));

    if (!s)
        return X4_ENOMEM;
    assert(!a->reservation && !a->initiator);
    a->reservation = s;
    s->a = a;
    s->partials = (struct mta_refresh_wait){.done = partials_refreshed, .ctx = s};
    s->since = x400_now(a->x);
    s->row.id = store_new_id(mta_store(a->x->mta));
    list_push_back(&a->x->all->reservations, &s->row.link);
    s->caller.kind = caller->kind;
    s->caller.open = (struct stack_open){
        /* Members that point into the stack's event are left out, because they do not outlive
         * it. */
        .mode = caller->open.mode,
        .two_way_alternate = caller->open.two_way_alternate,
        .offers_version_2 = caller->open.offers_version_2,
        .recover = caller->open.recover ? stack_origin(a->stack) : NULL,
    };
    if (caller->token)
        s->caller.token = memcpy(s->token, caller->token, TLS_DIGEST);
    ask(s);
    return X4_OK;
}

void x400_reservation_release(struct x400_assoc *a)
{
    struct x400_reservation *s = a->reservation;

    if (!s)
        return;
    a->reservation = NULL;
    list_remove(&s->row.link);
    mta_refresh_cancel(&s->partials);
    if (s->result == X4_OK)
        connectors_end_call(a->x->all, s->row.id);
    if (s->step == RESERVATION_ASKED)
        s->a = NULL;
    else
        free(s);
}

static void ask_again_later(struct x400_reservation *s)
{
    struct x400_connector *c = s->a->connector;

    if (s->tries == 1 && !x400_end_idle_incoming(c->x, c))
        mta_notify_about(c->x->mta, c->base.queue, STORE_NOTIFY_CROWDED, 0);
    s->step = RESERVATION_TO_ASK;
    s->ask_at = x400_now(c->x) + AGAIN_MS;
}

const struct x400_caller *x400_reservation_poll(struct x400_assoc *a, int *error)
{
    struct x400_reservation *s = a->reservation;

    if (s->step == RESERVATION_DONE || a->abort_why || a->refused_here)
        return NULL;
    if (x400_why_binds_are_refused(a)) {
        *error = X4_ESTATE;
        return &s->caller;
    }
    if (s->step == RESERVATION_ANSWERED && s->result == X4_EBUSY &&
        (s->tries == 1 || !s->last_try)) {
        ask_again_later(s);
    } else if (s->step == RESERVATION_ANSWERED &&
               (s->result || !mta_refresh_is_awaited(&s->partials))) {
        s->step = RESERVATION_DONE;
        *error = s->result;
        /* The store has granted a place that a lowered limit may no longer allow. */
        if (!s->result && x400_incoming_limit(a->connector) < s->limit)
            *error = X4_EBUSY;
        return &s->caller;
    } else if (s->step == RESERVATION_TO_ASK && x400_now(a->x) >= s->ask_at) {
        ask(s);
    }
    return NULL;
}

static bool is_held(const struct x400 *x, int64_t id)
{
    LIST_FOR(const struct connector_reservation, row, &x->all->reservations, link) {
        if (row->id == id)
            return true;
    }
    return false;
}

void x400_reservations_audit(struct x400 *x, const struct store_poll *polled_state)
{
    for (size_t i = 0; i < polled_state->call_count; i++) {
        const int64_t id = polled_state->calls[i].id;

        if (store_epoch_of(id) == store_epoch(mta_store(x->mta)) && !is_held(x, id))
            connectors_end_call(x->all, id);
    }
}
