/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the mail of a peer that never calls. At the configured times, or on an operator's
 * command, we open a two-way alternate association, and give the peer the turn (the right to send)
 * although it has not asked for it. A collection is complete when the turn is back. Failures are
 * recorded and logged, and the state of collecting is shown in the API. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"
#include "base/units.h"

#include <assert.h>

enum {
    QUIET_MS = 10 * SECOND_MS, /* some peers keep the turn until they are asked for it */
    CLOCK_MS = 60 * SECOND_MS, /* between two checks of the system clock, which may be set */
    SEARCH_STEPS = 2000,       /* for a time that both schedules allow */
};

static void forget_failure(struct x400_collection *k)
{
    x4_json_replace(&k->failure, NULL);
}

void x400_collect_configure(struct x400_connector *c, bool changed)
{
    struct x400_collection *k = &c->collect;

    k->when = conf_schedule(c->profile.object, "collect", &k->week);
    k->interval_ms = conf_int(c->profile.object, "collect-interval") * SECOND_MS;
    k->times = (struct schedule_cache){.open = false};
    if (changed && k->failure)
        k->is_waiting = false;
    if (changed && k->when == CONF_NEVER)
        forget_failure(k);
}

int x400_collect_now(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);

    if (!c->profile.two_way)
        return X4_EINVAL;
    if (!x400_may_open(c))
        return X4_ESTATE;
    c->collect.commanded = true;
    x400_note_event(c, X400_EV_TRY_NOW);
    connector_kick(base);
    return X4_OK;
}

/* ---- when ------------------------------------------------------------------------------------ */

static bool is_within_times(struct x400_connector *c)
{
    struct x400_collection *k = &c->collect;

    return k->when == CONF_TIMES ? schedule_is_open(&k->times, &k->week, x400_wall(c->x))
                                 : k->when == CONF_ALWAYS;
}

static int64_t interval_left(const struct x400_connector *c)
{
    const struct x400_collection *k = &c->collect;
    const int64_t left = k->waiting_since + k->interval_ms - x400_now(c->x);

    return k->is_waiting && left > 0 ? left : 0;
}

static bool is_scheduled_now(struct x400_connector *c)
{
    return is_within_times(c) && !interval_left(c) && !connector_is_in_maintenance(&c->base);
}

bool x400_collect_is_due(struct x400_connector *c)
{
    if (!c->collect.commanded && !is_scheduled_now(c))
        return false;
    return !c->collect.with && x400_may_open(c);
}

/* When the times of collect next begin or end, by the wall clock; INT64_MAX if there are none. */
static int64_t times_change(struct x400_connector *c)
{
    is_within_times(c);
    return c->collect.when == CONF_TIMES ? c->collect.times.until : INT64_MAX;
}

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

int64_t x400_collect_next_check(struct x400_connector *c)
{
    int64_t wait;

    if (c->collect.when == CONF_NEVER)
        return INT64_MAX;
    wait = earlier(CLOCK_MS, times_change(c) - x400_wall(c->x));
    if (interval_left(c))
        wait = earlier(wait, interval_left(c));
    return earlier(x400_now(c->x) + wait, x400_hours_change(c));
}

/* The first moment from this one on that both collect and schedule allow; 0: there is none. */
static int64_t first_allowed(const struct x400_connector *c, int64_t wall)
{
    struct schedule_cache own = {.open = false}, calls = {.open = false};

    for (int i = 0; i < SEARCH_STEPS; i++) {
        if (c->collect.when == CONF_TIMES && !schedule_is_open(&own, &c->collect.week, wall))
            wall = own.until;
        else if (c->profile.schedule == CONF_TIMES &&
                 !schedule_is_open(&calls, &c->profile.week, wall))
            wall = calls.until;
        else
            return wall;
    }
    return 0;
}

int64_t x400_collect_next_ms(struct x400_connector *c)
{
    const int64_t wall = x400_wall(c->x);
    const int64_t retry = wall + x400_next_attempt(c, X400_REGULAR).at - x400_now(c->x);
    const int64_t after_interval = earlier(wall + interval_left(c), times_change(c));

    if (c->collect.when == CONF_NEVER || c->collect.with || !c->profile.enabled ||
        c->profile.schedule == CONF_NEVER)
        return 0;
    return first_allowed(c, retry > after_interval ? retry : after_interval);
}

/* ---- how it ends ----------------------------------------------------------------------------- */

static void start_interval(struct x400_connector *c)
{
    c->collect.with = NULL;
    c->collect.commanded = false;
    c->collect.is_waiting = true;
    c->collect.waiting_since = x400_now(c->x);
    connector_kick(&c->base);
}

static void complete(struct x400_connector *c, uint64_t count)
{
    struct x400_collection *k = &c->collect;

    if (count || k->commanded || k->failure)
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_COLLECTED, EV_STR("connector", c->base.dn),
                  EV_INT("count", count));
    forget_failure(k);
    k->last_ms = x400_wall(c->x);
    k->last_count = count;
    start_interval(c);
}

/* Records a failed collection, and takes ownership of `why`. A repeated reason is logged only once.
 * A collection requested by an operator is not retried. */
static void fail(struct x400_connector *c, json_t *why)
{
    struct x400_collection *k = &c->collect;

    if (k->commanded || !json_equal(why, k->failure))
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_NOT_COLLECTED, EV_STR("connector", c->base.dn),
                  EV_STR("detail", json_string_value(why)));
    if (!k->failure)
        k->failing_since = x400_wall(c->x);
    x4_json_replace(&k->failure, why);
    k->is_refused = false;
    k->with = NULL;
    k->commanded = false;
}

void x400_collect_not_opened(struct x400_connector *c, const struct x400_failure *failure)
{
    json_t *refusal;

    if (!x400_collect_is_due(c))
        return;
    refusal = x400_failure_json(failure, &c->profile);
    fail(c, json_incref(json_object_get(refusal, "summary")));
    json_decref(refusal);
    c->collect.is_refused = failure->cause == X400_CAUSE_DIALOGUE;
    /* The retry timer does not run in this case, because we can still send in monologue. */
    if (failure->cause == X400_CAUSE_DIALOGUE)
        start_interval(c);
}

void x400_collect_lost(struct x400_assoc *a, const char *why)
{
    struct x400_connector *c = a->connector;

    if (!x400_is_collecting(a))
        return;
    if (a->state == X400_CLOSING || !x400_may_open(c)) { /* we wanted it to end */
        start_interval(c);
        return;
    }
    if (a->received > c->collect.before)
        x400_note_event(c, X400_EV_PROGRESS);
    fail(c, json_sprintf("the association was interrupted: %s", why ? why : "-"));
    x400_note_event(c, X400_EV_BROKE);
}

/* ---- the turn -------------------------------------------------------------------------------- */

static void hand_over(struct x400_assoc *a)
{
    a->connector->collect.before_turn = a->received;
    if (stack_has_turn(a->stack))
        x400_turn_please(a, X400_PLEASE_NON_URGENT);
    link_wake(&a->tcp_link);
}

static void begin(struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;

    if (!a->initiator) { /* the peer has called after all, and gets the turn anyway */
        complete(c, 0);
        return;
    }
    assert(!c->collect.with); /* a connector has one collection at a time */
    c->collect.with = a;
    c->collect.before = a->received;
    hand_over(a);
}

bool x400_collect_if_due(struct x400_connector *c)
{
    bool opening = false;

    c->collect.commanded = c->collect.commanded && c->profile.two_way && x400_may_open(c);
    if (!is_within_times(c))
        c->collect.is_waiting = false; /* Each period of the schedule begins with a collection. */
    if (!x400_collect_is_due(c))
        return false;
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_OPEN && a->two_way && stack_is_open(a->stack)) {
            begin(a);
            return false;
        }
        opening = opening || (a->initiator && a->state < X400_OPEN);
    }
    return !opening;
}

int64_t x400_collect_quiet_until(const struct x400_assoc *a)
{
    if (!x400_is_collecting(a) || a->state != X400_OPEN || a->asked_turn ||
        !stack_is_idle(a->stack) || stack_has_turn(a->stack))
        return INT64_MAX;
    return a->idle_since + QUIET_MS;
}

void x400_collect_turn_is_back(struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;

    if (!x400_is_collecting(a) || a->state != X400_OPEN)
        return;
    if (a->asked_turn && a->received > c->collect.before_turn) {
        hand_over(a); /* our request for the turn may have interrupted the peer */
        return;
    }
    if (c->collect.failure)
        x400_note_event(c, X400_EV_PROGRESS);
    complete(c, a->received - c->collect.before);
    x400_kick_limited(a->x);
    /* The association is released now, because frequent collections would keep it from ever being
     * idle for long enough. */
    if (!c->collect.last_count && !c->base.queue->count)
        x400_assoc_finish(a);
}

/* ---- for the API ----------------------------------------------------------------------------- */

static json_t *number_if(bool present, int64_t number)
{
    return present ? json_integer(number) : NULL;
}

json_t *x400_collect_json(struct x400_connector *c)
{
    const struct x400_collection *k = &c->collect;
    const int64_t next = x400_collect_next_ms(c);

    if (k->when == CONF_NEVER && !k->commanded && !k->last_ms && !k->failure)
        return NULL;
    return json_pack("{s:b, s:o*, s:o*, s:o*, s:O*, s:o*}", "under-way", k->with || k->commanded,
                     "next-ms", number_if(next, next), "last-ms", number_if(k->last_ms, k->last_ms),
                     "last-count", number_if(k->last_ms, (int64_t)k->last_count), "failure",
                     k->failure, "failing-since-ms", number_if(k->failure, k->failing_since));
}
