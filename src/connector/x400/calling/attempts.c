/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a connector may call its peer now, and sets its timer for when it next has to
 * act. It passes events on to ../retry/retry.h, and acts on a failed call: the peer's next address
 * is tried, or else the failure is logged and reported to the queue. */
#include "connector/x400/calling/calling.h"

#include "base/units.h"
#include "conf/directory/index/aftn.h"

#include <stdio.h>

enum { NO_WAKE_UP = -1, HOURS_LOOK_MS = MINUTE_MS };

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

unsigned x400_address_count(const struct x400_profile *p)
{
    unsigned n = 0;

    for (unsigned i = 0; i < p->host_count; i++)
        n += p->host[i].callable ? p->host[i].found_count : 0;
    return n;
}

void x400_prefer_next_address(struct x400_connector *c, const struct x400_assoc *a)
{
    if (a->initiator)
        x400_retry_avoid_address(&c->retry, a->host_at);
}

bool x400_has_open(const struct x400_connector *c)
{
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_OPEN && (a->initiator || a->two_way))
            return true;
    }
    return false;
}

struct x400_assoc *x400_find_outbound(const struct x400_connector *c, enum x400_state state)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator && a->state == state)
            return a;
    }
    return NULL;
}

/* ---- the retry schedule ---------------------------------------------------------------------- */

struct x400_retry_input x400_situation(const struct x400_connector *c)
{
    const int64_t now = x400_now(c->x);
    /* The search for blameless mail can be long, and matters only during a pause. */
    const bool is_pausing = now < c->retry.pause.until;

    return (struct x400_retry_input){
        .now = now,
        .open_interval_ms = c->profile.open_interval_ms,
        .is_interval_set = !c->profile.opens_early,
        .is_local_gateway = c->profile.is_local_gateway,
        .has_open = x400_has_open(c),
        .is_connecting = x400_find_outbound(c, X400_CONNECTING) != NULL,
        .has_blameless_mail = is_pausing && mta_out_should_reconnect(c->x->mta, c->base.queue),
        .addresses = x400_address_count(&c->profile),
        .outages = c->x->outage_count,
    };
}

void x400_note_event(struct x400_connector *c, enum x400_retry_event event)
{
    const struct x400_retry_input in = x400_situation(c);

    x400_retry_note(&c->retry, &in, event);
    x400_outage_follow(c);
}

struct x400_attempt x400_next_attempt(const struct x400_connector *c, enum x400_attempt_kind kind)
{
    const struct x400_retry_input in = x400_situation(c);

    return x400_retry_next(&c->retry, &in, kind);
}

bool x400_take_attempt(struct x400_connector *c, enum x400_attempt_kind kind)
{
    const struct x400_retry_input in = x400_situation(c);
    const bool is_due = x400_retry_take(&c->retry, &in, kind);

    x400_outage_follow(c);
    return is_due;
}

bool x400_is_delayed(const struct x400_connector *c)
{
    return x400_now(c->x) < x400_next_attempt(c, X400_REGULAR).at;
}

/* ---- when ------------------------------------------------------------------------------------ */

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

    return p->enabled && !c->base.removed && !c->x->all->draining &&
           mta_may_send(c->x->mta, c->base.queue) && c->home.address_until <= x400_now(c->x) &&
           (p->schedule == CONF_ALWAYS || (p->schedule == CONF_TIMES && !x400_off_hours(c)));
}

/* Milliseconds until x400_dispatch() has to run again, or NO_WAKE_UP if it waits for a kick. */
static int64_t next_wake_up(struct x400_connector *c)
{
    const int64_t avoided_ms = x400_retry_avoided_until(&c->retry) - x400_now(c->x);
    int64_t wait = x400_next_attempt(c, X400_REGULAR).at - x400_now(c->x);

    if (wait > 0)
        return wait;
    if (!connector_sendable(&c->base))
        return avoided_ms > 0 ? avoided_ms : NO_WAKE_UP;
    if (x400_off_hours(c)) { /* at short intervals, because the system clock may be set */
        wait = x400_hours_change(c) - x400_now(c->x);
        return wait < HOURS_LOOK_MS ? wait : HOURS_LOOK_MS;
    }
    return c->profile.two_way ? X400_TURN_TIMEOUT_MS + 1 : NO_WAKE_UP;
}

/* Returns the shorter of two delays. A negative value of `left` is ignored. */
static int64_t shorter_delay(int64_t wait, int64_t left)
{
    if (left < 0)
        return wait;
    if (wait == NO_WAKE_UP || left < wait)
        return left;
    return wait;
}

/* Shortens a delay so that it ends no later than `at`, if that time is set and in the future. */
static int64_t limit_delay(const struct x400_connector *c, int64_t at, int64_t wait)
{
    if (at == INT64_MAX || at <= x400_now(c->x))
        return wait;
    return shorter_delay(wait, at - x400_now(c->x));
}

bool x400_set_wake_up(struct x400_connector *c)
{
    int64_t retry_wait = next_wake_up(c);
    int64_t wait, collect_at;
    bool is_collection_first;

    retry_wait = limit_delay(c, c->retry.refused_until, retry_wait);
    retry_wait = limit_delay(c, x400_next_attempt(c, X400_DISTRESS).at, retry_wait);
    wait = shorter_delay(retry_wait, connector_pause_wait_ms(&c->base));
    wait = limit_delay(c, c->distress.stuck_at, wait);
    wait = limit_delay(c, c->probation_lapses_at, wait);
    collect_at = x400_collect_next_check(c);
    is_collection_first = wait == NO_WAKE_UP || collect_at - x400_now(c->x) < wait;
    if (collect_at != INT64_MAX && is_collection_first)
        c->x->io->ops->timer_set(c->base.timer, collect_at - x400_now(c->x));
    else if (wait != NO_WAKE_UP)
        c->x->io->ops->timer_set(c->base.timer, wait);
    return retry_wait != NO_WAKE_UP || connector_is_paused(&c->base);
}

/* ---- after a failure ------------------------------------------------------------------------- */

/* Keeps the failure to show to operators. A removed connector is skipped because its profile is no
 * longer valid, and one with an open association because its mail still flows. */
static void keep_failure(struct x400_connector *c, const struct x400_failure *failure)
{
    struct mta_flow *out = &c->base.queue->flows[MTA_WAY_OUT];
    const bool is_first = !c->failure;

    if (c->base.removed || x400_has_open(c))
        return;
    x4_json_replace(&c->failure, x400_failure_json(failure, &c->profile));
    c->base.queue->traffic.failures_out++;
    mta_flow_failed(c->x->mta, out, MTA_STAGE_BIND, x4_json_text(c->failure, "summary"));
    if (is_first)
        c->failing_since = out->flow.failed_ms;
}

/* The next connection attempt would take the full open-timeout to fail, and an idle link makes no
 * attempts. Recording the failure raises the alert now, and makes management/ retry the link. */
void x400_link_has_died(const struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;
    char why[FLOW_WHY_SIZE];

    if (!x400_may_open(c) || !conf_aftn_is_air_traffic(c->profile.object->json))
        return;
    LIST_FOR(const struct x400_assoc, other, &c->associations, in_connector) {
        if (other->state == X400_OPEN && !other->connection_failed)
            return;
    }
    snprintf(why, sizeof(why), "%s has stopped responding", c->profile.remote_name);
    mta_flow_failed(c->x->mta, &c->base.queue->flows[MTA_WAY_OUT], MTA_STAGE_BIND, why);
}

bool x400_failure_is_new(const struct x400_connector *c, enum x400_cause cause)
{
    if (c->retry.distress.was_early && c->failure)
        return false;
    if (!c->profile.may_stay_busy || cause != X400_CAUSE_BUSY)
        return true;
    return !c->failure || !throttle_is_muted(&c->peer_busy_log, x400_now(c->x));
}

/* If two MTAs connect to each other at the same moment, each using its last free association, both
 * are rejected as busy. With equal retry intervals this would repeat forever, so one of them waits
 * longer. */
static bool needs_extra_delay(const struct x400_connector *c, enum x400_cause cause)
{
    return cause == X400_CAUSE_BUSY && !c->base.removed && x400_is_full(c->x) &&
           strcasecmp(c->profile.local_name, c->profile.remote_name) > 0;
}

static enum x400_failure_effect plan_retry(struct x400_connector *c, const struct x400_assoc *a,
                                           const struct x400_failure *failure)
{
    const int64_t inherited_ms = c->base.queue->failed_opens.inherited_ms;
    const struct x400_retry_input in = x400_situation(c);
    const struct x400_retry_failure facts = {
        .is_extra = a && x400_is_extra_attempt(a),
        .has_address = a != NULL,
        .address = a ? a->host_at : 0,
        .is_permanent = failure->permanent,
        .is_unavailable = x400_is_unavailable(a, failure),
        .yields_to_peer = needs_extra_delay(c, failure->cause),
        .is_only_collecting = x400_collect_is_due(c) && !connector_sendable(&c->base),
        .inherited_age_ms = inherited_ms ? x400_wall(c->x) - inherited_ms : -1,
    };
    const enum x400_failure_effect effect = x400_retry_failed(&c->retry, &in, &facts);

    x400_outage_follow(c);
    return effect;
}

static void log_failure(struct x400_connector *c, const struct x400_assoc *a,
                        const struct x400_failure *failure, unsigned attempt, int64_t delay)
{
    const struct x400_profile *p = &c->profile;
    const char *local = a && *a->local_text ? a->local_text : "any";
    const int limit = p->max_open_retries == MTA_OPENS_UNLIMITED ? 0 : p->max_open_retries;
    json_t *refusal = failure->mismatch ? x400_failure_json(failure, p) : NULL;
    /* A partner that does not know our source address reports a wrong name or password. */
    const char *cause = x4_json_text(refusal, "fix") ? x4_json_text(refusal, "summary") : NULL;

    c->peer_busy_log = (struct throttle_log){0};
    if (failure->cause == X400_CAUSE_BUSY) /* This line mutes the next ones. */
        throttle_may_log(&c->peer_busy_log, x400_now(c->x), 1, THROTTLE_LOG_PERIOD_MS);
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_FAILED, EV_STR("connector", c->base.dn),
              EV_STR("peer", a ? a->peer_text : "-"), EV_STR("local", local),
              EV_INT("attempt", attempt), EV_INT("limit", limit), EV_STR("detail", failure->text),
              EV_STR("likely-cause", cause));
    json_decref(refusal);
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_RETRY, EV_STR("connector", c->base.dn),
              EV_INT("seconds", delay / SECOND_MS), EV_INT("attempt", attempt + 1),
              EV_INT("limit", limit));
}

void x400_connector_failed(struct x400_connector *c, const struct x400_assoc *a,
                           struct x400_failure failure)
{
    const char *text = failure.text;
    const struct x400_profile *p = &c->profile;
    const unsigned attempt = c->retry.failures + 1;
    const int64_t failed_at = x400_now(c->x); /* Starting a timer may advance the clock. */
    struct x400_source_mismatch mismatch;
    enum x400_failure_effect effect;

    if (a && !c->base.removed &&
        x400_find_source_mismatch(c->x, p, &a->source.address, &a->peer, &mismatch))
        failure.mismatch = &mismatch;
    if (a && !a->tcp_link.tls && !a->tcp_link.received)
        failure = x400_failure_unanswered(failure);
    failure.is_tls_mismatch = a && link_has_tls_mismatch(&a->tcp_link);
    effect = plan_retry(c, a, &failure);
    if (effect == X400_IGNORED)
        return;
    snprintf(c->last_error, sizeof(c->last_error), "%s: %s", a ? a->peer_text : "-",
             text ? text : "-");
    if (effect == X400_NEXT_ADDRESS) {
        connector_kick(&c->base);
        return;
    }
    if (x400_failure_is_new(c, failure.cause))
        log_failure(c, a, &failure, attempt, c->retry.wait.until - failed_at);
    keep_failure(c, &failure);
    if (effect == X400_COUNTED)
        mta_queue_open_failed(c->x->mta, c->base.queue, p->max_open_retries, text);
    else if (effect == X400_UNCOUNTED)
        mta_queue_open_failed_early(c->x->mta, c->base.queue, p->max_open_retries, text);
    x400_collect_not_opened(c, &failure);
    x400_hosts_refresh(c, X400_HOSTS_FRESH_MS);
    x400_set_wake_up(c);
}
