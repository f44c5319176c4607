/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which thread sends next. Distress goes first, and the others in order of arrival.
 *
 * A sender also waits here while the centre's TCP window is closed or the line is busy, and
 * ordinary mail waits during the probation of a plain circuit. Its message has no number yet, so
 * distress can overtake it, and the MTA can still send it by another route. */
#include "prog/x400aftn/channel/internal.h"

#include <assert.h>

/* A transfer is deferred after this time. If x400d's answer-timeout of 120 s expired instead, x400d
 * would have to assume that the message may have been sent. */
enum { LONGEST_WAIT_MS = 90 * SECOND_MS };
/* x400d must know of a congested line before the deferral, which it would otherwise count as a
 * failure of the message. */
enum { CONGESTION_MS = LONGEST_WAIT_MS - 10 * SECOND_MS };

struct waiter {
    struct list in_channel;
    enum channel_traffic traffic;
    int64_t since_ms;
};

/* On a slow line, a backlog that is written first would delay the repetition by minutes. */
static bool yields_to_lost_distress(const struct channel *c, const struct waiter *w)
{
    return w->traffic == CHANNEL_ORDINARY && clock_ms() < c->awaits_distress_until;
}

/* ---- with c->lock held ----------------------------------------------------------------------- */

static bool is_held_by_probation(const struct channel *c, const struct waiter *w)
{
    return w->traffic == CHANNEL_ORDINARY && c->is_plain && probation_applies(&c->probation);
}

static const struct waiter *next_waiter(const struct channel *c)
{
    const struct waiter *first = NULL;

    LIST_FOR(const struct waiter, w, &c->waiters, in_channel) {
        if (w->traffic == CHANNEL_DISTRESS)
            return w;
        if (!first && !is_held_by_probation(c, w) && !yields_to_lost_distress(c, w))
            first = w;
    }
    return first;
}

/* x400d may have an alternate for a message that it offered before it knew of the stall. */
static bool must_defer(const struct channel *c, const struct waiter *w)
{
    const int64_t stall_known_at = c->stalled_since + CHANNEL_SPREAD_MS;

    if (!c->status.is_up || channel_blockage(c, &c->status))
        return true;
    if (c->stalled_since && w->since_ms < stall_known_at && clock_ms() >= stall_known_at)
        return true;
    return clock_ms() - w->since_ms >= LONGEST_WAIT_MS;
}

/* The kernel does not signal that the window has opened, so the next sender polls it. Only the
 * channel's own thread cannot defer, and distress may be queued for it while it waits. */
static bool wait_until_next(struct channel *c, struct waiter *w, bool may_defer)
{
    for (;;) {
        bool is_next;

        if (!may_defer && journal_aftn_queue(c->journal) == JOURNAL_AFTN_DISTRESS)
            w->traffic = CHANNEL_DISTRESS;
        if (may_defer && c->line_speed && !c->stalled_since &&
            clock_ms() - w->since_ms >= CONGESTION_MS)
            c->is_congested = true;
        is_next = !c->is_turn_taken && next_waiter(c) == w;
        if (is_next && !channel_is_output_full(c))
            return true;
        if (may_defer && must_defer(c, w))
            return false;
        clock_wait(&c->changed, &c->lock,
                   clock_ms() + (is_next ? CHANNEL_POLL_MS : CHANNEL_TICK_MS));
    }
}

/* ---- taking and ending a turn ---------------------------------------------------------------- */

static bool acquire(struct channel *c, struct waiter w, bool may_defer)
{
    bool has_turn;

    list_init(&w.in_channel);
    pthread_mutex_lock(&c->lock);
    list_push_back(&c->waiters, &w.in_channel);
    has_turn = wait_until_next(c, &w, may_defer);
    list_remove(&w.in_channel);
    if (has_turn) {
        c->is_turn_taken = true;
        c->turn_connection = c->progress.connection;
        c->is_turn_for_distress = w.traffic == CHANNEL_DISTRESS;
        c->is_turn_restricted = c->is_plain && probation_applies(&c->probation);
    }
    pthread_mutex_unlock(&c->lock);
    return has_turn;
}

void channel_end_turn(struct channel *c)
{
    pthread_mutex_lock(&c->lock);
    assert(c->is_turn_taken);
    c->is_turn_taken = false;
    pthread_cond_broadcast(&c->changed);
    pthread_mutex_unlock(&c->lock);
}

/* Deals with the messages that an earlier connection has left unconfirmed. `error` is the result of
 * checking the circuit. Ends the turn on failure. */
static int begin_turn(struct channel *c, int error, struct why *why)
{
    if (!error && c->is_closing)
        error = why_set(why, X4_ENET, "the AFTN channel %s is being closed", c->name);
    if (!error)
        error = channel_review_unproven(c, why);
    if (!error && !c->is_turn_restricted)
        error = channel_repeat_in_flight(c, why);
    if (error || c->is_turn_restricted)
        channel_list_in_flight(c);
    if (!error && journal_head(c->journal).unconfirmed)
        error = channel_settle(c, why);
    if (error)
        channel_end_turn(c);
    return error;
}

int channel_take_turn(struct channel *c, enum channel_traffic traffic, struct why *why)
{
    const struct waiter w = {.traffic = traffic, .since_ms = clock_ms()};

    while (acquire(c, w, true)) {
        const int error = begin_turn(c, channel_check_up(c, why), why);

        if (error || !yields_to_lost_distress(c, &w))
            return error;
        channel_end_turn(c); /* This turn has discovered the loss. */
    }
    if (channel_check_up(c, why))
        return X4_ENET;
    return why_set(why, X4_EBUSY, "the AFTN channel %s is still busy with earlier messages",
                   c->name);
}

/* The channel's own thread also sends while the centre acknowledges nothing, in order to test it.
 */
int channel_take_own_turn(struct channel *c, struct why *why)
{
    const struct waiter w = {.traffic = CHANNEL_SERVICE, .since_ms = clock_ms()};

    acquire(c, w, false);
    if (c->is_plain && channel_status(c).is_looped) {
        channel_send_line_test(c);
        return begin_turn(c, channel_check_up(c, why), why);
    }
    return begin_turn(c, channel_check_link(c, why), why);
}

bool channel_has_waiting_mail(struct channel *c)
{
    bool has_mail = false;

    pthread_mutex_lock(&c->lock);
    LIST_FOR(const struct waiter, w, &c->waiters, in_channel)
        has_mail |= w->traffic == CHANNEL_ORDINARY;
    pthread_mutex_unlock(&c->lock);
    return has_mail || channel_has_in_flight(c);
}
