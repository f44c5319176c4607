/* SPDX-License-Identifier: Apache-2.0 */
/* The turn of a two-way alternate association: when we ask the peer for it, and when we give it. */
#include "connector/x400/transfer/transfer.h"

enum {
    SHARE_MS = 5 * 1000, /* a peer with messages no more urgent than ours waits so long */
    AGAIN_MS = 5 * 1000, /* between two requests for the turn while the peer sends */
    QUEUE_WAIT_MS = 2 * 1000,
};

enum mta_rank x400_worst_rank(const struct x400_assoc *a)
{
    return a->urgent ? MTA_RANK_URGENT : connector_worst_rank(&a->connector->base);
}

/* Priority of the most urgent message that we could send over this association; INT64_MAX: none. */
static int64_t own_priority(const struct x400_assoc *a)
{
    static const int64_t priority[MTA_RANKS] = {[MTA_RANK_URGENT] = X400_PLEASE_URGENT,
                                                [MTA_RANK_NORMAL] = X400_PLEASE_NORMAL,
                                                [MTA_RANK_NON_URGENT] = X400_PLEASE_NON_URGENT};
    const struct mta_item *first;

    if (!connector_sendable(&a->connector->base) ||
        mta_out_is_blocked(a->x->mta, a->connector->base.queue, x400_worst_rank(a)) ||
        (!a->out && x400_keeps_one_free(a->connector, x400_worst_rank(a))))
        return INT64_MAX;
    first = mta_queue_first_sendable(a->connector->base.queue, x400_worst_rank(a));
    return first ? priority[first->rank] : INT64_MAX;
}

/* ---- we have it ------------------------------------------------------------------------------ */

bool x400_peer_comes_first(const struct x400_assoc *a)
{
    if (!a->two_way || !a->peer_wants_turn)
        return false;
    return a->peer_priority < own_priority(a) || x400_now(a->x) - a->peer_asked_at >= SHARE_MS;
}

/* A peer that collects its mail hangs up when the turn comes back. */
int64_t x400_queue_awaited_until(const struct x400_assoc *a)
{
    if (!a->two_way || !a->reservation || a->peer_wants_turn ||
        x400_now(a->x) >= a->bound_at + QUEUE_WAIT_MS)
        return INT64_MAX;
    if (mta_queue_is_loaded(a->connector->base.queue) && !connector_sendable(&a->connector->base))
        return INT64_MAX;
    return a->bound_at + QUEUE_WAIT_MS;
}

/* An item may have become ready since the connector was last dispatched. It would lose its
 * precedence; and a peer that collects would take the turn for the end of its mail, and hang up. */
static void send_what_is_ready(struct x400_assoc *a)
{
    if ((a->initiator && !a->peer_wants_turn) || !a->two_way || a->abort_why ||
        !x400_assoc_can_send(a))
        return;
    x400_send_next(a);
    if (a->out)
        link_wake(&a->tcp_link);
}

void x400_pass_turn(struct x400_assoc *a)
{
    send_what_is_ready(a);
    if (a->state != X400_OPEN || !a->two_way || a->claim || !stack_has_turn(a->stack) ||
        !stack_is_idle(a->stack) || (a->initiator && !a->peer_wants_turn))
        return;
    if (!a->initiator &&
        (a->connector->base.queue->pending_io || x400_queue_awaited_until(a) != INT64_MAX))
        return; /* keep it: messages for the peer are about to enter the queue */
    if ((a->connector->base.queue->pending_io || x400_await_checkpoints(a->connector)) &&
        own_priority(a) != INT64_MAX && !x400_peer_comes_first(a))
        return; /* our next message only waits for the store */
    if (stack_turn_give(a->stack, x400_now(a->x)) != X4_OK)
        return;
    a->peer_wants_turn = false;
    if (x400_is_collecting(a))
        a->idle_since = x400_now(a->x);
    if (connector_sendable(&a->connector->base))
        connector_kick(&a->connector->base); /* to ask for it again */
}

/* ---- the peer has it ------------------------------------------------------------------------- */

int64_t x400_turn_withheld_since(const struct x400_assoc *a)
{
    if (a->state != X400_OPEN || !a->asked_turn || !stack_is_idle(a->stack))
        return INT64_MAX;
    return a->asked_at > a->idle_since ? a->asked_at : a->idle_since;
}

void x400_want_turn(struct x400_assoc *a)
{
    const int64_t now = x400_now(a->x);
    const int64_t priority = own_priority(a);

    if (a->state != X400_OPEN || !a->two_way || stack_has_turn(a->stack) || priority == INT64_MAX)
        return;
    if (a->asked_turn && now - a->pleased_at < AGAIN_MS)
        return;
    if (!a->asked_turn)
        a->asked_at = now;
    if (stack_turn_please(a->stack, priority, now) != X4_OK)
        return;
    a->asked_turn = true;
    a->pleased_at = now;
}

void x400_recall_turn(struct x400_assoc *a)
{
    a->asked_turn = true;
    a->asked_at = a->pleased_at = x400_now(a->x);
    stack_turn_please(a->stack, X400_PLEASE_NON_URGENT, a->asked_at);
}

void x400_ask_again(struct x400_assoc *a, bool lost)
{
    if (!a->asked_turn)
        return;
    if (x400_is_collecting(a) && own_priority(a) == INT64_MAX)
        a->asked_turn = false; /* it had more after all: recalled again when it is silent */
    if (lost)
        a->pleased_at = x400_now(a->x) - AGAIN_MS;
    connector_kick(&a->connector->base);
}
