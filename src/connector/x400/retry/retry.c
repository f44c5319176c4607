/* SPDX-License-Identifier: Apache-2.0 */
/* The retry schedule of a P1 connector; see retry.h. The table `rules` near the end lists what each
 * event does. */
#include "connector/x400/retry/retry.h"

#include "base/retry.h"
#include "base/units.h"
#include "mta/queue/queue.h"

#include <stdlib.h>

enum {
    EARLY_STEPS = 8,
    PERMANENT_FACTOR = 2,
    PAUSE_DOUBLINGS = 20,
    BLAMELESS_PAUSE_MS = 4 * SECOND_MS, /* the longest pause for messages that caused no break */
    CALL_BACK_MS = 15 * SECOND_MS,      /* between the first two call-backs */
    CALL_BACK_DOUBLINGS = 3,
    /* between distress attempts, if the peer might block a client that keeps retrying */
    DISTRESS_RESTRAINT_MS = 30 * SECOND_MS,
    /* One attempt a second for each of many peers would slow down the mail to the healthy ones. The
     * longer delay still finds a peer within 3 s, even if an attempt gives way to a regular one. */
    MANY_OUTAGES = 100,
    MANY_OUTAGES_DELAY_MS = 2400,
};

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t greatest(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* ---- the wait after a failed attempt --------------------------------------------------------- */

/* Returns 0 if there is no wait. */
static int64_t wait_end(const struct x400_retry *r)
{
    switch (r->wait.reason) {
    case X400_AFTER_FAILURE: return r->wait.until;
    case X400_PEER_CALLED: return r->call_backs.last_at;
    default: return 0;
    }
}

static int64_t open_interval(const struct x400_retry_input *in, bool is_permanent)
{
    return in->open_interval_ms * (is_permanent ? PERMANENT_FACTOR : 1);
}

/* The first retries come sooner than open-interval. The delays in each row add up to the default
 * interval, so the attempts that count towards max-open-retries come at the same times as without
 * early retries. The second row is for a permanent rejection. Such a peer is tried less often,
 * because it may block a client that keeps trying. */
static int64_t take_delay(struct x400_wait *wait, const struct x400_retry_input *in,
                          bool is_permanent)
{
    static const int early_s[][EARLY_STEPS] = {{2, 4, 8, 16, 30, 60, 120, 360},
                                               {5, 20, 75, 300, 800}};

    if (in->is_interval_set || wait->step == EARLY_STEPS || !early_s[is_permanent][wait->step])
        return open_interval(in, is_permanent);
    return (int64_t)early_s[is_permanent][wait->step++] * SECOND_MS;
}

static void begin_wait(struct x400_wait *wait, const struct x400_retry_input *in,
                       const struct x400_retry_failure *failure)
{
    if (!wait->continues || wait->until - in->now < SECOND_MS)
        wait->until = in->now + take_delay(wait, in, failure->is_permanent);
    if (failure->yields_to_peer)
        wait->until += SECOND_MS;
    wait->reason = X400_AFTER_FAILURE;
    wait->continues = false;
}

static void end_wait(struct x400_retry *r)
{
    /* Only the regular attempt lets the peer end all delays again. */
    if (r->wait.reason != X400_NOT_DELAYED && !r->wait.continues)
        r->call_backs.has_ended_delays = false;
    r->wait.reason = X400_NOT_DELAYED;
}

/* A wait without a failed attempt means that the peer only refused a further association. */
static void end_needless_wait(struct x400_retry *r, const struct x400_retry_input *in)
{
    if (!r->failures && !in->has_open)
        r->wait.reason = X400_NOT_DELAYED;
}

/* Whatever makes the peer reject us may be corrected there at any time, so each of its connections
 * is worth an attempt. But it may also connect all day and reject us all day, so these attempts
 * keep a growing distance. A connection that comes too soon still gets its attempt later, because
 * it may be the last one. */
static void plan_call_back(struct x400_retry *r, int64_t now)
{
    struct x400_call_backs *backs = &r->call_backs;
    int64_t at = now;

    if (backs->count) {
        const int64_t gap = (int64_t)CALL_BACK_MS << least(backs->count - 1, CALL_BACK_DOUBLINGS);

        at = greatest(now, backs->last_at + gap);
    }
    if (wait_end(r) <= at)
        return;
    r->wait.reason = X400_PEER_CALLED;
    r->wait.continues = true;
    backs->last_at = at;
    backs->count++;
}

/* ---- counting failures ----------------------------------------------------------------------- */

/* Routing avoids the connector for the whole interval, so that early retries do not draw mail to a
 * dead route. A node that keeps restarting must not use up max-open-retries faster than one that
 * keeps running, so an interval from before a restart or failover carries over. */
static bool failure_counts(struct x400_interval *interval, const struct x400_retry_input *in,
                           const struct x400_retry_failure *failure)
{
    const int64_t length = open_interval(in, failure->is_permanent);
    const int64_t age = failure->inherited_age_ms;

    if (age >= 0 && age < length)
        *interval = (struct x400_interval){.until = in->now - age + length, .is_avoided = true};
    if (in->now < interval->until || failure->is_only_collecting)
        return false;
    *interval = (struct x400_interval){.until = in->now + length, .is_avoided = true};
    return true;
}

int64_t x400_retry_avoided_until(const struct x400_retry *r)
{
    return r->interval.is_avoided ? r->interval.until : 0;
}

/* ---- the pause after a lost association ------------------------------------------------------ */

/* One message may be the cause of the breaks, and must not make the others wait for long. */
static int64_t pause_end(const struct x400_pause *pause, const struct x400_retry_input *in)
{
    if (in->now < pause->until && in->has_blameless_mail)
        return pause->until_for_blameless;
    return pause->until;
}

/* Associations that are lost during the pause do not count again. */
static void begin_pause(struct x400_retry *r, const struct x400_retry_input *in)
{
    struct x400_pause *pause = &r->pause;
    const int64_t doubled = (int64_t)SECOND_MS << least(pause->breaks, PAUSE_DOUBLINGS);
    const int64_t delay = least(doubled, in->open_interval_ms);

    if (in->now >= pause->until_for_blameless)
        pause->until_for_blameless = in->now + least(delay, BLAMELESS_PAUSE_MS);
    if (in->now < pause->until)
        return;
    pause->breaks++;
    pause->until = in->now + delay;
}

static void begin_pause_for_all(struct x400_retry *r, const struct x400_retry_input *in)
{
    begin_pause(r, in);
    r->pause.until_for_blameless = r->pause.until;
}

static void hold_refused_message(struct x400_retry *r, const struct x400_retry_input *in)
{
    r->refused_until = in->now + SECOND_MS;
}

/* ---- distress attempts ----------------------------------------------------------------------- */

static void plan_distress(struct x400_retry *r, int64_t at)
{
    r->distress.is_waiting = true;
    r->distress.due_at = at;
}

static void hurry_distress(struct x400_retry *r, const struct x400_retry_input *in)
{
    plan_distress(r, r->tried ? in->now : r->distress.not_before);
}

/* The association first gets a moment to take the message. */
static void time_distress(struct x400_retry *r, const struct x400_retry_input *in)
{
    if (!r->distress.is_waiting)
        plan_distress(r, (in->has_open ? in->now : r->began_at) + MTA_DISTRESS_RETRY_MS);
}

static void keep_wait(struct x400_retry *r, const struct x400_retry_input *in)
{
    (void)in;
    if (r->wait.reason != X400_NOT_DELAYED)
        r->wait.continues = true;
}

bool x400_retry_allows_distress(const struct x400_retry *r, const struct x400_retry_input *in,
                                unsigned unanswered)
{
    return unanswered <= in->addresses || in->now >= r->began_at + DISTRESS_RESTRAINT_MS;
}

/* ---- extra attempts -------------------------------------------------------------------------- */

/* An open-interval that is set is obeyed, except for our own gateways, on whose connectors x400ctl
 * sets it. */
static bool makes_extra_attempts(const struct x400_retry_input *in)
{
    return !in->is_interval_set || in->is_local_gateway;
}

/* The addresses are tried in turn, and share the delay, because any of them may return. */
static void plan_extra(struct x400_outage *outage, const struct x400_retry_input *in)
{
    int64_t delay = retry_delay_ms(in->now - outage->since, INT64_MAX);

    if (outage->next_at)
        return;
    if (in->addresses > 1)
        delay /= in->addresses;
    else if (in->outages > MANY_OUTAGES)
        delay = greatest(delay, MANY_OUTAGES_DELAY_MS);
    outage->next_at = in->now + greatest(delay, X400_EXTRA_GAP_MS);
}

static void review_outage(struct x400_outage *outage, const struct x400_retry_input *in,
                          const struct x400_retry_failure *failure)
{
    if (!outage->is_tracked)
        return;
    if (in->has_open) { /* The peer has refused only a further association. */
        *outage = (struct x400_outage){.is_tracked = false};
        return;
    }
    if (failure->is_permanent)
        outage->was_rejected = true;
    if (failure->is_extra || !failure->is_unavailable)
        outage->next_at = 0;
    if (failure->is_unavailable)
        plan_extra(outage, in);
}

static bool take_extra(struct x400_retry *r, const struct x400_retry_input *in)
{
    const bool is_delayed = in->now < wait_end(r) || in->now < x400_retry_avoided_until(r);
    const bool is_near_regular = llabs(wait_end(r) - in->now) < X400_EXTRA_GAP_MS ||
                                 in->now - r->began_at < X400_EXTRA_GAP_MS;

    r->outage.next_at = 0;
    if (!is_delayed && !in->is_connecting)
        return false; /* Any mail now causes a regular attempt. */
    plan_extra(&r->outage, in);
    return !is_near_regular && x400_retry_allows_extra(r, in);
}

bool x400_retry_allows_extra(const struct x400_retry *r, const struct x400_retry_input *in)
{
    /* A peer that has rejected us may look unreachable because it has blocked our address. */
    if (!makes_extra_attempts(in) || r->outage.was_rejected)
        return false;
    return !r->distress.is_waiting && in->now >= pause_end(&r->pause, in);
}

static void begin_extra(struct x400_retry *r, const struct x400_retry_input *in)
{
    (void)in;
    r->outage.address++;
}

/* A refusal of the dialogue mode or of a recovery needs a second attempt. */
static void plan_second_extra(struct x400_retry *r, const struct x400_retry_input *in)
{
    r->outage.next_at = in->now + RETRY_SHORTEST_MS;
}

/* This happens once in an outage, because some name servers give a new answer each time. */
static void hurry_extra(struct x400_retry *r, const struct x400_retry_input *in)
{
    if (!r->outage.next_at || r->outage.has_moved)
        return;
    r->outage.has_moved = true;
    r->outage.next_at = in->now + X400_EXTRA_GAP_MS;
}

/* ---- events ---------------------------------------------------------------------------------- */

/* The outage is tracked before anything has failed, because the attempt may hang. */
static void begin_attempt(struct x400_retry *r, const struct x400_retry_input *in)
{
    r->began_at = in->now;
    r->distress.was_early = r->distress.is_waiting && in->now < wait_end(r);
    if (r->distress.is_waiting)
        r->distress.due_at = r->distress.not_before = in->now + MTA_DISTRESS_RETRY_MS;
    if (!makes_extra_attempts(in))
        return;
    if (r->outage.is_tracked) {
        plan_extra(&r->outage, in);
        return;
    }
    r->outage = (struct x400_outage){.is_tracked = true,
                                     .since = in->now,
                                     .next_at = in->now + RETRY_SHORTEST_MS,
                                     .address = r->address};
}

static void restart_schedule(struct x400_retry *r, const struct x400_retry_input *in)
{
    (void)in;
    r->tried = 0;
    r->wait.step = 0;
    r->call_backs.count = 0;
    /* A peer whose associations keep breaking must not end each pause by connecting to us. */
    if (!r->pause.breaks)
        r->call_backs.has_ended_delays = false;
}

/* The parts of the state that an event can reset. */
enum {
    WAIT = 1 << 0,
    CONTINUATION = 1 << 1, /* of the wait after the next failure */
    AVOIDANCE = 1 << 2,    /* by routing */
    FAILURES = 1 << 3,
    PAUSE = 1 << 4,
    LONG_PAUSE = 1 << 5, /* the part that exceeds the pause for blameless mail */
    BREAKS = 1 << 6,
    ENDED_DELAYS = 1 << 7,
    DISTRESS = 1 << 8,
    OUTAGE = 1 << 9,
    REJECTION = 1 << 10,
    DELAYS = WAIT | CONTINUATION | AVOIDANCE | PAUSE,
};

static const struct rule {
    unsigned resets;
    void (*then)(struct x400_retry *r, const struct x400_retry_input *in);
} rules[X400_RETRY_EVENTS] = {
    [X400_EV_ATTEMPT_BEGAN] = {.then = begin_attempt},
    [X400_EV_EXTRA_BEGAN] = {.then = begin_extra},
    [X400_EV_EXTRA_CONNECTED] = {.then = plan_second_extra},
    [X400_EV_OPENED] = {.resets = WAIT | CONTINUATION | AVOIDANCE | FAILURES | OUTAGE,
                        .then = restart_schedule},

    [X400_EV_CONFIRMED] = {.resets = BREAKS | LONG_PAUSE | ENDED_DELAYS},
    [X400_EV_REFUSED] = {.then = hold_refused_message},
    [X400_EV_PROGRESS] = {.resets = BREAKS},
    [X400_EV_BROKE] = {.then = begin_pause},
    [X400_EV_HUNG_UP] = {.then = begin_pause_for_all},
    [X400_EV_ENDED] = {.then = end_needless_wait},

    [X400_EV_DISTRESS_UNSERVED] = {.then = hurry_distress},
    [X400_EV_DISTRESS_SERVED] = {.then = time_distress},
    [X400_EV_DISTRESS_CALLS] = {.then = keep_wait},
    [X400_EV_DISTRESS_GONE] = {.resets = DISTRESS},

    [X400_EV_TRY_NOW] = {.resets = DELAYS},
    [X400_EV_RECONFIGURED] = {.resets = DELAYS | REJECTION},
    [X400_EV_FIRST_ADDRESS] = {.resets = WAIT},
    [X400_EV_OTHER_ADDRESS] = {.then = hurry_extra},
    [X400_EV_PROBATION_LAPSED] = {.resets = BREAKS | LONG_PAUSE},
    [X400_EV_QUEUE_LEFT] = {.resets = DELAYS | FAILURES | OUTAGE},
};

static void reset(struct x400_retry *r, unsigned parts)
{
    if (parts & WAIT)
        r->wait.reason = X400_NOT_DELAYED;
    if (parts & CONTINUATION)
        r->wait.continues = false;
    if (parts & AVOIDANCE)
        r->interval.is_avoided = false;
    if (parts & FAILURES)
        r->failures = 0;
    if (parts & PAUSE)
        r->pause.until = r->pause.until_for_blameless = 0;
    if (parts & LONG_PAUSE)
        r->pause.until = least(r->pause.until, r->pause.until_for_blameless);
    if (parts & BREAKS)
        r->pause.breaks = 0;
    if (parts & ENDED_DELAYS)
        r->call_backs.has_ended_delays = false;
    if (parts & DISTRESS)
        r->distress.is_waiting = false;
    if (parts & OUTAGE)
        r->outage = (struct x400_outage){.is_tracked = false};
    if (parts & REJECTION)
        r->outage.was_rejected = false;
}

void x400_retry_note(struct x400_retry *r, const struct x400_retry_input *in,
                     enum x400_retry_event event)
{
    reset(r, rules[event].resets);
    if (rules[event].then)
        rules[event].then(r, in);
}

enum x400_failure_effect x400_retry_failed(struct x400_retry *r, const struct x400_retry_input *in,
                                           const struct x400_retry_failure *failure)
{
    review_outage(&r->outage, in, failure);
    if (failure->is_extra)
        return X400_IGNORED;
    if (failure->has_address)
        x400_retry_avoid_address(r, failure->address);
    if (++r->tried < in->addresses)
        return X400_NEXT_ADDRESS;
    r->tried = 0;
    begin_wait(&r->wait, in, failure);
    if (failure->is_permanent && r->distress.is_waiting)
        r->distress.not_before = in->now + DISTRESS_RESTRAINT_MS;
    if (in->has_open)
        return X400_STILL_OPEN;
    r->failures++;
    return failure_counts(&r->interval, in, failure) ? X400_COUNTED : X400_UNCOUNTED;
}

/* The peer's first connection ends all delays, and another does so only after a regular attempt or
 * a confirmed transfer. The connections in between only shorten the wait, so they cannot cause a
 * storm of attempts. */
bool x400_retry_peer_called(struct x400_retry *r, const struct x400_retry_input *in)
{
    const bool is_delayed = in->now < x400_retry_next(r, in, X400_REGULAR).at;

    plan_call_back(r, in->now);
    if (r->call_backs.has_ended_delays || (!is_delayed && !in->is_connecting))
        return false;
    r->call_backs.has_ended_delays = true;
    reset(r, WAIT | AVOIDANCE | PAUSE);
    return !is_delayed;
}

/* Several associations to one address may fail, and must not skip the following addresses. */
void x400_retry_avoid_address(struct x400_retry *r, unsigned address)
{
    if (address == r->address)
        r->address++;
}

void x400_retry_keep_address(struct x400_retry *r, unsigned address)
{
    r->address = address;
}

/* ---- the next attempt ------------------------------------------------------------------------ */

struct x400_attempt x400_retry_next(const struct x400_retry *r, const struct x400_retry_input *in,
                                    enum x400_attempt_kind kind)
{
    const int64_t paused_until = pause_end(&r->pause, in);

    if (kind == X400_DISTRESS && r->distress.is_waiting)
        return (struct x400_attempt){r->distress.due_at, r->address, X400_FOR_DISTRESS};
    if (kind == X400_EXTRA && r->outage.next_at)
        return (struct x400_attempt){r->outage.next_at, r->outage.address, X400_DURING_OUTAGE};
    if (kind != X400_REGULAR)
        return (struct x400_attempt){.at = INT64_MAX, .reason = X400_NOT_PLANNED};
    if (paused_until > greatest(in->now, wait_end(r)))
        return (struct x400_attempt){paused_until, r->address, X400_AFTER_BREAK};
    return (struct x400_attempt){wait_end(r), r->address, r->wait.reason};
}

bool x400_retry_take(struct x400_retry *r, const struct x400_retry_input *in,
                     enum x400_attempt_kind kind)
{
    if (in->now < x400_retry_next(r, in, kind).at)
        return false;
    switch (kind) {
    case X400_REGULAR: end_wait(r); break;
    case X400_DISTRESS: plan_distress(r, in->now + MTA_DISTRESS_RETRY_MS); break;
    case X400_EXTRA: return take_extra(r, in);
    }
    return true;
}
