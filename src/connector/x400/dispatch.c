/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a connector opens associations, and to which address. This depends on its queue,
 * schedule, retry timer and limits. x400_dispatch() runs only from the connector's timer, which
 * x400_connector_kick() sets. */
#include "connector/x400/state/state.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/spool/row_fetch.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    NO_WAKE_UP = -1,
    HOURS_LOOK_MS = 60 * SECOND_MS,
    FAR_MS = 20,      /* from this round trip on, the line is slower than the disks, */
    FAR_MESSAGES = 4, /* and every so many messages get another association */
};

void x400_connector_kick(struct x400_connector *c)
{
    c->x->io->ops->timer_set(c->timer, 0);
}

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

    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->urgent == urgent)
            n += a->initiator || (a->two_way && a->state == X400_OPEN && !turn_overdue(a));
    }
    return n;
}

/* ---- addresses ------------------------------------------------------------------------------- */

const struct io_addr *x400_address_at(const struct x400_profile *p, unsigned n)
{
    for (unsigned i = 0; i < p->host_count; i++) {
        const struct x400_host *h = &p->host[i];

        if (!h->callable)
            continue;
        if (n < h->found_count)
            return &h->found[n];
        n -= h->found_count;
    }
    return NULL;
}

static unsigned address_count(const struct x400_profile *p)
{
    unsigned n = 0;

    for (unsigned i = 0; i < p->host_count; i++)
        n += p->host[i].callable ? p->host[i].found_count : 0;
    return n;
}

/* ---- opening --------------------------------------------------------------------------------- */

bool x400_off_hours(struct x400_connector *c)
{
    return c->profile.schedule == CONF_TIMES &&
           !schedule_is_open(&c->times, &c->profile.week, x400_wall(c->x));
}

int64_t x400_hours_change(struct x400_connector *c)
{
    if (c->profile.schedule != CONF_TIMES)
        return INT64_MAX;
    schedule_is_open(&c->times, &c->profile.week, x400_wall(c->x));
    return x400_now(c->x) + c->times.until - x400_wall(c->x);
}

bool x400_may_open(struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;

    return p->enabled && !c->removed && !c->x->draining && mta_may_send(c->x->mta, c->queue) &&
           !x400_awaits_address(c) &&
           (p->schedule == CONF_ALWAYS || (p->schedule == CONF_TIMES && !x400_off_hours(c)));
}

static void call(struct x400_connector *c, bool urgent)
{
    const struct io_addr *addr;
    unsigned count = address_count(&c->profile);

    if (count == 0) {
        if (x400_names_are_asked(c))
            return;
        x400_connector_failed(
            c, NULL,
            x400_failure(X400_CAUSE_NO_ADDRESS, c->profile.host_count
                                                    ? "no address of the remote hosts is known"
                                                    : "remote-hosts is empty"));
        return;
    }
    addr = x400_address_at(&c->profile, c->host_at % count);
    x400_assoc_call(c, addr, urgent);
}

/* Checks the total, too: after a limit was lowered, there may be too many of one kind. */
static bool has_room(const struct x400_connector *c, bool urgent)
{
    const struct x400_profile *p = &c->profile;
    const unsigned have_urgent = usable(c, true);

    return usable(c, false) + have_urgent < p->max_associations + p->urgent_associations &&
           (!urgent || have_urgent < p->urgent_associations);
}

int x400_connector_call(struct x400_connector *c)
{
    const bool urgent = usable(c, false) >= c->profile.max_associations;

    if (x400_is_full(c->x) || !has_room(c, urgent))
        return X4_EBUSY;
    call(c, urgent);
    return X4_OK;
}

/* Messages that justify another association. A message takes one round trip and opening an
 * association three, so with a distant peer it pays off after a few messages. */
static size_t messages_for_each(const struct x400_connector *c)
{
    const size_t threshold = c->profile.threshold;

    return c->round_trip_ms >= FAR_MS && threshold > FAR_MESSAGES ? FAR_MESSAGES : threshold;
}

/* If every association is taken up by a long transfer, their number; else 0. */
static unsigned all_taken_up(const struct x400_connector *c)
{
    unsigned n = 0;

    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        n += !a->urgent && a->out && a->out_long_at == INT64_MAX;
    }
    return n && n >= usable(c, false) ? n : 0;
}

/* Number of associations wanted for the queue: one, and another for each threshold of messages, or
 * to pass long transfers. Those reserved for urgent messages come on top, as they do not help the
 * others. */
static unsigned wanted(const struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;
    size_t ready = x400_sendable(c);
    size_t n = 1 + ready / messages_for_each(c);

    if (ready == 0)
        return 0;
    if (n <= all_taken_up(c))
        n = all_taken_up(c) + 1;
    return n > p->max_associations ? p->max_associations : (unsigned)n;
}

static bool urgent_waits(const struct x400_connector *c)
{
    return !list_empty(&c->queue->ready[MTA_RANK_URGENT]);
}

void x400_tell_full(const struct x400_connector *c, const char *direction)
{
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_SERVER_FULL,
              EV_INT("limit", conf_int(mta_server(c->x->mta), "max-associations")),
              EV_STR("connector", c->dn), EV_STR("direction", direction));
}

void x400_kick_limited(struct x400 *x)
{
    LIST_EACH(it, &x->connectors)
    {
        struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (c->limited)
            x400_connector_kick(c);
    }
}

/* Releases an idle association of a connector that has nothing to send. */
static void end_an_idle_one(struct x400 *x)
{
    LIST_EACH(it, &x->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->initiator && a->state == X400_OPEN && stack_is_idle(a->stack) &&
            x400_sendable(a->connector) == 0 && !x400_is_collecting(a)) {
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

static bool has_open(const struct x400_connector *c)
{
    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->state == X400_OPEN && (a->initiator || a->two_way))
            return true;
    }
    return false;
}

enum mta_activation x400_connector_activation(struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;

    if (!p->enabled || p->schedule == CONF_NEVER)
        return MTA_NEVER;
    if (x400_is_paused(c))
        return MTA_PAUSED;
    if (p->schedule == CONF_ALWAYS || has_open(c))
        return MTA_ACTIVE;
    if (p->schedule == CONF_REMOTE_INITIATED)
        return MTA_WHEN_CALLED;
    return x400_off_hours(c) ? MTA_LATER : MTA_ACTIVE;
}

/* One association is opened first, and the others when it is open. Otherwise a peer that is down
 * would use up several attempts at once. */
static bool first_is_opening(const struct x400_connector *c)
{
    return usable(c, false) + usable(c, true) && (c->open_attempts || !has_open(c));
}

/* Ends a retry delay that is over. */
static bool may_attempt(struct x400_connector *c)
{
    if (!x400_may_open(c) || x400_now(c->x) < x400_next_attempt(c))
        return false;
    if (c->retry_at) {
        c->retry_at = 0;
        c->hinted = false;
    }
    return true;
}

static void collect(struct x400_connector *c)
{
    if (!x400_collect_look(c) || !may_attempt(c) || !has_room(c, false) || is_limited(c))
        return;
    c->monologue_only = false; /* the peer may allow it by now */
    x400_connector_call(c);
}

/* An association is free for the next item, which only waits for a commit or a fetch. */
static bool waits_for_store(const struct x400_connector *c)
{
    const struct mta_item *next = mta_queue_first(c->queue, MTA_RANK_NON_URGENT);

    return next && (next->uncleared || (c->queue->prefetch.request && !mta_item_is_cached(next)));
}

static void open_more(struct x400_connector *c)
{
    const unsigned have = usable(c, false);
    bool urgent, needed;

    if (!may_attempt(c) || first_is_opening(c) || (have && waits_for_store(c)))
        return;
    urgent = have >= c->profile.max_associations && urgent_waits(c);
    needed = urgent || (c->open_attempts ? x400_sendable(c) > 0 : have < wanted(c));
    if (!needed || !has_room(c, urgent) || x400_keeps_one_free(c, MTA_RANK_NON_URGENT) ||
        is_limited(c))
        return;
    call(c, urgent);
    if (have && usable(c, false) < wanted(c))
        x400_connector_kick(c);
}

/* A broken transfer gets its association back, although its item is not ready, or is the peer's. */
static void call_to_recover(struct x400_connector *c)
{
    if (!x400_may_open(c) || x400_is_paused(c))
        c->recovery.calls_due = 0;
    while (c->recovery.calls_due && x400_now(c->x) >= x400_next_attempt(c) &&
           usable(c, false) < c->profile.max_associations && has_room(c, false) &&
           !x400_is_full(c->x)) {
        c->recovery.calls_due--;
        call(c, false);
    }
}

static void use_open(struct x400_connector *c)
{
    LIST_EACH_SAFE(it, &c->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (!x400_sendable(c))
            return;
        if (a->state != X400_OPEN)
            continue;
        if (x400_assoc_can_send(a) && (a->initiator || a->two_way)) {
            x400_send_next(a);
            link_wake(&a->line);
        } else if (a->two_way) {
            x400_want_turn(a);
            link_wake(&a->line);
        }
    }
}

/* Passes on turns that were kept for a message which was about to enter the queue, or to be cleared
 * for sending. Another association may have taken that message. */
static void give_turns_back(struct x400_connector *c)
{
    LIST_EACH_SAFE(it, &c->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->state == X400_OPEN && a->two_way && (!a->initiator || a->peer_wants_turn) &&
            stack_has_turn(a->stack))
            link_wake(&a->line);
    }
}

/* Milliseconds until x400_dispatch() has to run again, or NO_WAKE_UP if it waits for a kick. */
static int64_t next_wake_up(struct x400_connector *c)
{
    int64_t wait = x400_next_attempt(c) - x400_now(c->x);

    if (wait > 0)
        return wait;
    if (!x400_sendable(c))
        return c->avoided_until > x400_now(c->x) ? c->avoided_until - x400_now(c->x) : NO_WAKE_UP;
    if (x400_off_hours(c)) { /* at short intervals, because the system clock may be set */
        wait = x400_hours_change(c) - x400_now(c->x);
        return wait < HOURS_LOOK_MS ? wait : HOURS_LOOK_MS;
    }
    return c->profile.two_way ? X400_TURN_TIMEOUT_MS + 1 : NO_WAKE_UP;
}

/* The same with the end of a pause: at short intervals, because the system clock may be set. */
static int64_t or_end_of_pause(const struct x400_connector *c, int64_t wait)
{
    int64_t left;

    if (!c->pause.json)
        return wait;
    left = c->pause.until_ms - x400_wall(c->x);
    left = left < 0 ? 0 : left < HOURS_LOOK_MS ? left : HOURS_LOOK_MS;
    return wait == NO_WAKE_UP || left < wait ? left : wait;
}

/* Replaces a pending kick. False: there is nothing to wait for, except the next collection. */
static bool set_wake_up(struct x400_connector *c)
{
    const int64_t wait = or_end_of_pause(c, next_wake_up(c));
    const int64_t look = x400_collect_next_look(c);

    if (look != INT64_MAX && (wait == NO_WAKE_UP || look < x400_now(c->x) + wait))
        c->x->io->ops->timer_set(c->timer, look - x400_now(c->x));
    else if (wait != NO_WAKE_UP)
        c->x->io->ops->timer_set(c->timer, wait);
    return wait != NO_WAKE_UP;
}

void x400_dispatch(void *ctx)
{
    struct x400_connector *c = ctx;

    if (c->removed) {
        x400_connector_drop_if_done(c);
        return;
    }
    if (c->pause.json && !x400_is_paused(c)) {
        json_decref(c->pause.json);
        c->pause.json = NULL;
    }
    x400_follow_address(c);
    if (x400_await_bookmarks(c))
        return;
    if (c->recovery.calls_due)
        call_to_recover(c);
    if (!x400_sendable(c)) {
        give_turns_back(c);
        /* With nothing to send, we cannot find out whether the peer is back. So after the delay it
         * counts as usable: otherwise messages with another route would never try it. */
        if (!set_wake_up(c) && mta_may_send(c->x->mta, c->queue))
            mta_queue_end_open_retry(c->queue);
        collect(c);
        return;
    }
    set_wake_up(c); /* first, so that a kick from the calls below takes precedence */
    use_open(c);
    if (x400_sendable(c))
        open_more(c);
    collect(c);
    if (x400_next_attempt(c) > x400_now(c->x) || x400_off_hours(c))
        set_wake_up(c); /* except while we may not call */
}

/* ---- results --------------------------------------------------------------------------------- */

/* After a restart or a failover the peer is called at once. But a node that keeps restarting must
 * not use up the attempts faster than one that runs. */
static void inherit_interval(struct x400_connector *c, int64_t interval)
{
    const int64_t last_ms = c->queue->failed_opens.inherited_ms;
    const int64_t left = last_ms + interval - x400_wall(c->x);

    if (last_ms && left > 0 && left <= interval)
        c->avoided_until = c->attempt_until = x400_now(c->x) + left;
}

/* Counts a failed attempt for the queued messages, unless another association is open and serves
 * them. Attempts before the retry time do not count towards max-open-retries; they are made at
 * first, when the peer has called us, or an association was lost soon after it opened. Nor do calls
 * that are only made to collect. */
static void note_failure(struct x400_connector *c, int64_t interval, const char *text)
{
    const int max = c->profile.max_open_retries;
    const int64_t now = x400_now(c->x);

    if (has_open(c))
        return;
    c->open_attempts++;
    inherit_interval(c, interval);
    if (now < c->attempt_until || (x400_collect_is_due(c) && !x400_sendable(c))) {
        mta_queue_open_failed_early(c->x->mta, c->queue, max, text);
        return;
    }
    c->attempt_until = now + interval;
    c->avoided_until = c->attempt_until; /* early retries must not draw mail to a dead route */
    mta_queue_open_failed(c->x->mta, c->queue, max, text);
}

/* A removed connector has no valid profile; one with an open association passes mail. */
static void keep_failure(struct x400_connector *c, const struct x400_failure *failure)
{
    if (c->removed || has_open(c))
        return;
    if (!c->failure)
        c->failing_since = x400_wall(c->x);
    json_decref(c->failure);
    c->failure = x400_failure_json(failure, &c->profile);
}

void x400_connector_failed(struct x400_connector *c, const struct x400_assoc *a,
                           struct x400_failure failure)
{
    const char *text = failure.text;
    const char *peer = a ? a->peer_text : "-";
    const char *local = a && *a->local_text ? a->local_text : "any";
    const struct x400_profile *p = &c->profile;
    unsigned count = address_count(p);
    const unsigned attempt = c->open_attempts + 1;
    const int limit = p->max_open_retries == MTA_OPENS_UNLIMITED ? 0 : p->max_open_retries;
    int64_t delay;

    snprintf(c->last_error, sizeof(c->last_error), "%s: %s", peer, text ? text : "-");
    c->host_at++;
    if (++c->host_tried < count) { /* try the other addresses first */
        x400_connector_kick(c);
        return;
    }
    c->host_tried = 0;
    delay = x400_retry_delay(c, failure.permanent);
    c->retry_at = x400_now(c->x) + delay;
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_FAILED, EV_STR("connector", c->dn),
              EV_STR("peer", peer), EV_STR("local", local), EV_INT("attempt", attempt),
              EV_INT("limit", limit), EV_STR("detail", text));
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_RETRY, EV_STR("connector", c->dn),
              EV_INT("seconds", delay / SECOND_MS), EV_INT("attempt", attempt + 1),
              EV_INT("limit", limit));
    keep_failure(c, &failure);
    note_failure(c, x400_open_interval(c, failure.permanent), text);
    x400_collect_not_opened(c, &failure);
    x400_names_doubt(c);
    set_wake_up(c);
}

/* Gives up connection attempts without an answer: the peer may have been down when they began. */
static bool give_up_calls(struct x400_connector *c)
{
    bool any = false;

    LIST_EACH_SAFE(it, &c->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->state != X400_CONNECTING)
            continue;
        x400_assoc_free(a);
        any = true;
    }
    return any;
}

/* The peer has called us, so it is up, and we may be able to call it. This allows one early
 * attempt; the next one only after the retry timer has fired or a transfer has succeeded. So a peer
 * that calls often does not use up the attempts. */
void x400_peer_has_called(struct x400_connector *c)
{
    const bool waits = x400_next_attempt(c) > x400_now(c->x);

    if (!c->hinted && (waits || give_up_calls(c))) {
        c->hinted = true;
        x400_connector_may_call(c);
    }
    x400_connector_kick(c);
}

void x400_connector_opened(struct x400_connector *c, struct x400_assoc *a)
{
    c->opened++;
    if (!a->initiator && !a->two_way) {
        x400_peer_has_called(c);
        return;
    }
    if (c->open_attempts)
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_CONNECTOR_RECOVERED, EV_STR("connector", c->dn),
                  EV_INT("attempts", c->open_attempts));
    c->open_attempts = 0;
    c->early_opens = 0;
    c->avoided_until = 0;
    c->host_tried = 0;
    c->retry_at = 0;
    c->hinted = c->hinted && c->breaks;
    *c->last_error = '\0';
    json_decref(c->failure);
    c->failure = NULL;
    mta_queue_end_open_retry(c->queue);
    x400_connector_kick(c);
}

void x400_connector_lost(struct x400_connector *c)
{
    if (!c->open_attempts && !has_open(c)) /* the peer has only refused a further association */
        c->retry_at = 0;
    x400_connector_kick(c); /* opens another one if messages remain */
}
