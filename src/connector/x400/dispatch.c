/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a connector opens associations, and to which address. This depends on its queue,
 * schedule, retry timer and limits. x400_dispatch() runs only from the connector's timer, which
 * connector_kick() sets. */
#include "connector/x400/x400.h"

#include "base/error.h"
#include "mta/send/lane_sorter.h"
#include "mta/spool/row_fetch.h"

enum {
    FAR_MS = 20,      /* from this round trip on, the network is slower than the disks, */
    FAR_MESSAGES = 4, /* and every so many messages get another association */
};

/* Does the peer keep the turn although we asked for it? Then we open another association. */
static bool turn_overdue(const struct x400_assoc *a)
{
    return a->asked_turn && x400_now(a->x) - a->asked_at > X400_TURN_TIMEOUT_MS;
}

/* Number of associations that can carry our messages: those that we opened, and two-way alternate
 * ones, where we can ask for the turn. urgent: only those reserved for urgent messages, else only
 * the others. */
static unsigned usable(const struct x400_connector *c, bool urgent)
{
    unsigned n = 0;

    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->urgent == urgent && !x400_is_extra_attempt(a))
            n += a->initiator || (a->two_way && a->state == X400_OPEN && !turn_overdue(a));
    }
    return n;
}

/* ---- opening --------------------------------------------------------------------------------- */

static void call(struct x400_connector *c, bool urgent)
{
    x400_extra_attempts_give_way(c);
    x400_note_event(c, X400_EV_ATTEMPT_BEGAN);
    x400_extra_attempts_begin(c);
    if (x400_address_count(&c->profile) == 0) {
        if (!list_empty(&c->lookups))
            return;
        x400_connector_failed(
            c, NULL,
            x400_failure(X400_CAUSE_NO_ADDRESS,
                         c->profile.host_count
                             ? "no IP address is known for any host in remote-hosts"
                             : "remote-hosts is empty"));
        return;
    }
    x400_assoc_call(c, x400_next_attempt(c, X400_REGULAR).address, urgent);
}

/* Each lane may have an association, or targets that hang could occupy all of them. */
static unsigned association_limit(const struct x400_connector *c)
{
    return c->base.queue->lanes ? MTA_LANES : c->profile.max_associations;
}

/* Checks the total, too: after a limit was lowered, there may be too many of one kind. */
static bool has_room(const struct x400_connector *c, bool urgent)
{
    const struct x400_profile *p = &c->profile;
    const unsigned have_urgent = usable(c, true);

    return usable(c, false) + have_urgent < association_limit(c) + p->urgent_associations &&
           (!urgent || have_urgent < p->urgent_associations);
}

/* Opens one more association now. X4_EBUSY: the limit is reached. */
static int x400_connector_call(struct x400_connector *c)
{
    const bool urgent = usable(c, false) >= association_limit(c);

    if (x400_is_full(c->x) || !has_room(c, urgent))
        return X4_EBUSY;
    call(c, urgent);
    return X4_OK;
}

int x400_open_now(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);

    if (c->profile.schedule == CONF_NEVER || x400_off_hours(c))
        return X4_ESTATE;
    x400_note_event(c, X400_EV_TRY_NOW);
    return x400_connector_call(c);
}

/* Messages that justify another association. A message takes one round trip and opening an
 * association three, so with a distant peer it pays off after a few messages. */
static size_t messages_for_each(const struct x400_connector *c)
{
    const size_t threshold = c->profile.threshold;

    return c->round_trip_ms >= FAR_MS && threshold > FAR_MESSAGES ? FAR_MESSAGES : threshold;
}

/* If every association is taken up by a long transfer, their number; else 0. With keep-order any
 * transfer counts, because only what is more urgent, or is in another lane, gets a further
 * association. */
static unsigned all_taken_up(const struct x400_connector *c)
{
    unsigned n = 0;

    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector)
        n += !a->urgent && a->out && (a->out_long_at == INT64_MAX || x400_sends_in_order(c));
    return n && n >= usable(c, false) ? n : 0;
}

/* Number of associations wanted for the queue: one, and another for each threshold of messages, or
 * to pass long transfers. Those reserved for urgent messages come on top, as they do not help the
 * others. */
static unsigned wanted(const struct x400_connector *c)
{
    size_t ready = connector_sendable(&c->base);
    size_t n = c->base.queue->lanes ? 1 : 1 + ready / messages_for_each(c);

    if (ready == 0)
        return 0;
    if (n <= all_taken_up(c))
        n = all_taken_up(c) + 1;
    return n > association_limit(c) ? association_limit(c) : (unsigned)n;
}

static bool urgent_waits(const struct x400_connector *c)
{
    return mta_queue_first_sendable(c->base.queue, MTA_RANK_URGENT) != NULL;
}

/* Releases an idle association of a connector that has nothing to send. */
static void end_an_idle_one(struct x400 *x)
{
    LIST_FOR(struct x400_assoc, a, &x->associations, link) {
        if (a->initiator && a->state == X400_OPEN && stack_is_idle(a->stack) &&
            connector_sendable(&a->connector->base) == 0 && !x400_is_collecting(a)) {
            x400_assoc_finish(a);
            return;
        }
    }
}

/* Has the server reached its limit of associations? Logged once, until there is room again. */
static bool is_limited(struct x400_connector *c)
{
    bool limited = x400_is_full(c->x);

    if (limited && !c->limited)
        x400_tell_full(c, "outgoing");
    c->limited = limited;
    if (limited)
        end_an_idle_one(c->x);
    return limited;
}

enum mta_activation x400_connector_activation(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);
    const struct x400_profile *p = &c->profile;

    if (!p->enabled || p->schedule == CONF_NEVER)
        return MTA_NEVER;
    if (connector_is_paused(&c->base))
        return MTA_PAUSED;
    if (p->schedule == CONF_ALWAYS || x400_has_open(c))
        return MTA_ACTIVE;
    if (p->schedule == CONF_REMOTE_INITIATED)
        return MTA_WHEN_CALLED;
    return x400_off_hours(c) ? MTA_LATER : MTA_ACTIVE;
}

/* One association is opened first, and the others when it is open. Otherwise a peer that is down
 * would use up several attempts at once. */
static bool first_is_opening(const struct x400_connector *c)
{
    return usable(c, false) + usable(c, true) && (c->retry.failures || !x400_has_open(c));
}

/* Ends a retry delay that is over. */
static bool may_attempt(struct x400_connector *c)
{
    return x400_may_open(c) && x400_take_attempt(c, X400_REGULAR);
}

static void collect(struct x400_connector *c)
{
    if (!x400_collect_if_due(c) || !may_attempt(c) || !has_room(c, false) || is_limited(c))
        return;
    c->fallback.until = 0; /* the peer may allow two-way alternate by now */
    x400_connector_call(c);
}

/* An association is free for the next item, which only waits for a commit or a fetch. */
static bool waits_for_store(const struct x400_connector *c)
{
    const struct mta_item *next = mta_queue_first_sendable(c->base.queue, MTA_RANK_NON_URGENT);

    return next &&
           (next->uncleared || (c->base.queue->prefetch.request && !mta_item_is_cached(next)));
}

static void open_more(struct x400_connector *c)
{
    const unsigned have = usable(c, false);
    bool urgent, needed;

    if (!may_attempt(c) || first_is_opening(c) || (have && waits_for_store(c)))
        return;
    urgent = have >= association_limit(c) && urgent_waits(c);
    needed = urgent || (c->retry.failures ? connector_sendable(&c->base) > 0 : have < wanted(c));
    if (!needed || !has_room(c, urgent) || x400_keeps_one_free(c, MTA_RANK_NON_URGENT) ||
        is_limited(c))
        return;
    call(c, urgent);
    if (have && usable(c, false) < wanted(c))
        connector_kick(&c->base);
}

/* A broken transfer gets its association back, although its item is not ready, or is the peer's. */
static void call_to_recover(struct x400_connector *c)
{
    if (!x400_may_open(c) || connector_is_paused(&c->base))
        c->recovery.calls_due = 0;
    while (c->recovery.calls_due && !x400_is_delayed(c) &&
           usable(c, false) < association_limit(c) && has_room(c, false) && !x400_is_full(c->x)) {
        c->recovery.calls_due--;
        call(c, false);
    }
}

static void use_open(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector) {
        if (!connector_sendable(&c->base))
            return;
        if (a->state != X400_OPEN)
            continue;
        if (x400_assoc_can_send(a) && (a->initiator || a->two_way)) {
            x400_send_next(a);
            link_wake(&a->tcp_link);
        } else if (a->two_way) {
            x400_want_turn(a);
            link_wake(&a->tcp_link);
        }
    }
}

/* Passes on turns that were kept for a message which was about to enter the queue, or to be cleared
 * for sending. Another association may have taken that message. */
static void give_turns_back(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_OPEN && a->two_way && (!a->initiator || a->peer_wants_turn) &&
            stack_has_turn(a->stack))
            link_wake(&a->tcp_link);
    }
}

/* The delay after a failed open is over, and there is nothing to send. Usually the peer then counts
 * as usable, because otherwise messages with another route would never try it. But while two peers
 * that stand in for each other are both down, a message would use up its reroutes between them, and
 * newer ones would pass it on the one that returns. So a gateway, or a peer with keep-order, is
 * called until it accepts. A link on probation needs an association to prove itself. */
static void reconsider_peer(struct x400_connector *c)
{
    const bool is_down = mta_queue_link_state(c->base.queue) == MTA_LINK_DOWN;
    const bool must_accept = is_down && (c->profile.may_stay_busy || c->profile.keeps_order);

    if ((must_accept || x400_needs_idle_test(c)) && !x400_has_open(c)) {
        if (first_is_opening(c))
            return;
        if (may_attempt(c) && x400_connector_call(c) == X4_OK)
            return;
    }
    if (mta_queue_link_state(c->base.queue) != MTA_LINK_ON_PROBATION)
        x400_link_is_reachable(c);
}

/* ---- distress -------------------------------------------------------------------------------- */

static bool has_room_for_distress(const struct x400_connector *c)
{
    return has_room(c, usable(c, false) >= association_limit(c));
}

/* Would another association help a distress message, in this queue or in one that fails too? */
static bool distress_needs_call(const struct x400_connector *c)
{
    const struct mta_queue *q = c->base.queue;
    const struct mta_item *item = mta_queue_distress(q);

    if (item && q->lanes) { /* The first distress message may be for a failing target. */
        item = mta_lanes_next(q, MTA_RANK_NON_URGENT);
        if (!item || !item->is_distress)
            return false;
    }
    if (item)
        return connector_sendable(&c->base) && !x400_is_one_too_many(c, item);
    return mta_queue_link_state(q) == MTA_LINK_DOWN && x400_now(c->x) < q->alternate.needed_until &&
           !connector_is_paused(&c->base);
}

static bool blocks_next_address(const struct x400_connector *c, const struct x400_assoc *opening)
{
    const bool is_silent = x400_now(c->x) - opening->tcp_link.heard_at >= MTA_DISTRESS_RETRY_MS / 2;

    return is_silent && !has_room_for_distress(c) && x400_distress_may_skip_address(c);
}

/* Calls that hang count as failed for routing, and the next goes to another address. The oldest
 * keeps its whole open-timeout, because the line may only be slow. Returns whether to call again: a
 * frozen peer finds all connections that its machine has accepted, and may take them for a flood.
 */
static bool pass_hanging_calls(struct x400_connector *c)
{
    struct x400_assoc *newest = NULL;
    unsigned count = 0, accepted = 0;
    struct x400_retry_input in;

    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator && a->state < X400_OPEN && !a->is_extra) {
            newest = a;
            accepted += a->state != X400_CONNECTING;
            count++;
        }
    }
    if (!count)
        return true;
    x400_prefer_next_address(c, newest);
    if (count > 1 && (newest->state == X400_CONNECTING || !has_room(c, false))) {
        x400_assoc_free(newest);
    } else if (blocks_next_address(c, newest)) {
        c->distress.addresses_skipped++;
        x400_assoc_free(newest);
    }
    if (x400_has_open(c))
        return true;
    mta_queue_open_failed_early(
        c->x->mta, c->base.queue, c->profile.max_open_retries,
        "the remote MTA is not responding, and a distress message is queued");
    in = x400_situation(c);
    return x400_retry_allows_distress(&c->retry, &in, accepted);
}

static enum x400_retry_event distress_state(struct x400_connector *c)
{
    if (!distress_needs_call(c) || !x400_may_open(c))
        return X400_EV_DISTRESS_GONE;
    if (usable(c, false) == all_taken_up(c) && !usable(c, true))
        return X400_EV_DISTRESS_UNSERVED;
    return X400_EV_DISTRESS_SERVED;
}

static void call_for_distress(struct x400_connector *c)
{
    x400_note_event(c, distress_state(c));
    if (!x400_take_attempt(c, X400_DISTRESS) || !pass_hanging_calls(c))
        return;
    if (!has_room_for_distress(c))
        x400_distress_make_room(c);
    x400_note_event(c, X400_EV_DISTRESS_CALLS);
    if (!is_limited(c))
        x400_connector_call(c);
}

/* ---- all of it ------------------------------------------------------------------------------- */

/* The first connection after a start must not use the wrong source address only because our own
 * host name is not resolved yet. */
static bool await_public_hosts(struct x400_connector *c)
{
    const struct io_addr *remote = x400_address_at(&c->profile, 0);

    if (!remote || !list_empty(&c->associations) || !x400_may_open(c))
        return false;
    if (!x400_awaits_public_hosts(c->x, &c->profile, remote))
        return false;
    c->x->io->ops->timer_set(c->base.timer, X400_PUBLIC_HOSTS_POLL_MS);
    return true;
}

void x400_dispatch(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);

    x400_follow_address(c);
    if (base->queue->lanes)
        mta_lanes_sort(base->queue);
    x400_watch_distress(c);
    if (x400_await_checkpoints(c) || await_public_hosts(c))
        return;
    x400_follow_probation(c);
    if (c->recovery.calls_due)
        call_to_recover(c);
    call_for_distress(c);
    if (!connector_sendable(&c->base)) {
        give_turns_back(c);
        if (!x400_set_wake_up(c) && mta_may_send(c->x->mta, c->base.queue))
            reconsider_peer(c);
        collect(c);
        return;
    }
    x400_set_wake_up(c); /* first, so that a kick from the calls below takes precedence */
    use_open(c);
    if (connector_sendable(&c->base))
        open_more(c);
    collect(c);
    if (x400_is_delayed(c) || x400_off_hours(c))
        x400_set_wake_up(c); /* except while we may not call */
}
