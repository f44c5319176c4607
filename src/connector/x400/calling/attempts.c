/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a connector may call its peer now, and sets its timer for when it next has to
 * act. It also handles a failed call: the peer's next address is tried, or else the failure is
 * logged, a retry is planned, and the failure is counted towards max-open-retries of the queued
 * messages. */
#include "connector/x400/calling/calling.h"

#include "base/units.h"
#include "conf/directory/index/aftn.h"

#include <stdio.h>

enum { NO_WAKE_UP = -1, HOURS_LOOK_MS = MINUTE_MS, BUSY_LOG_INTERVAL_MS = 10 * MINUTE_MS };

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

/* Several associations to one address may fail, and must not skip the following addresses. */
void x400_prefer_next_address(struct x400_connector *c, const struct x400_assoc *a)
{
    if (a->initiator && a->host_at == c->host_at)
        c->host_at++;
}

bool x400_has_open(const struct x400_connector *c)
{
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_OPEN && (a->initiator || a->two_way))
            return true;
    }
    return false;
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
    int64_t wait = x400_next_attempt(c) - x400_now(c->x);

    if (wait > 0)
        return wait;
    if (!connector_sendable(&c->base))
        return c->avoided_until > x400_now(c->x) ? c->avoided_until - x400_now(c->x) : NO_WAKE_UP;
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
    if (!at || at <= x400_now(c->x))
        return wait;
    return shorter_delay(wait, at - x400_now(c->x));
}

bool x400_set_wake_up(struct x400_connector *c)
{
    int64_t retry_wait = next_wake_up(c);
    int64_t wait, collect_at;
    bool is_collection_first;

    retry_wait = limit_delay(c, c->refused_until, retry_wait);
    retry_wait = limit_delay(c, c->distress.due_at, retry_wait);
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

/* After a restart or a failover the peer is called at once. But a node that keeps restarting must
 * not use up max-open-retries faster than one that keeps running, so the interval since the last
 * counted failure carries over. */
static void inherit_interval(struct x400_connector *c, int64_t interval)
{
    const int64_t last_ms = c->base.queue->failed_opens.inherited_ms;
    const int64_t left = last_ms + interval - x400_wall(c->x);

    if (last_ms && left > 0 && left <= interval)
        c->avoided_until = c->attempt_until = x400_now(c->x) + left;
}

/* Counts a failed attempt for the queued messages, unless another association is open and serves
 * them. Attempts before open-interval has passed do not count towards max-open-retries. We make
 * those as quick first retries, when the peer has called us, and when an association was lost soon
 * after it opened. Calls that are only made to collect mail do not count either. */
static void note_failure(struct x400_connector *c, int64_t interval, const char *text)
{
    const int max = c->profile.max_open_retries;
    const int64_t now = x400_now(c->x);

    if (x400_has_open(c))
        return;
    c->open_attempts++;
    inherit_interval(c, interval);
    if (now < c->attempt_until || (x400_collect_is_due(c) && !connector_sendable(&c->base))) {
        mta_queue_open_failed_early(c->x->mta, c->base.queue, max, text);
        return;
    }
    c->attempt_until = now + interval;
    c->avoided_until = c->attempt_until; /* early retries must not draw mail to a dead route */
    mta_queue_open_failed(c->x->mta, c->base.queue, max, text);
}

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
    if (c->distress.is_extra && c->failure)
        return false;
    if (!c->profile.may_stay_busy || cause != X400_CAUSE_BUSY)
        return true;
    return !c->failure || x400_now(c->x) >= c->busy_told_until;
}

/* If two MTAs connect to each other at the same moment, each using its last free association, both
 * are rejected as busy. With equal retry intervals this would repeat forever, so one of them waits
 * longer. */
static bool needs_extra_delay(const struct x400_connector *c, enum x400_cause cause)
{
    return cause == X400_CAUSE_BUSY && !c->base.removed && x400_is_full(c->x) &&
           strcasecmp(c->profile.local_name, c->profile.remote_name) > 0;
}

void x400_connector_failed(struct x400_connector *c, const struct x400_assoc *a,
                           struct x400_failure failure)
{
    const char *text = failure.text;
    const char *peer = a ? a->peer_text : "-";
    const char *local = a && *a->local_text ? a->local_text : "any";
    const struct x400_profile *p = &c->profile;
    unsigned count = x400_address_count(p);
    const unsigned attempt = c->open_attempts + 1;
    const int limit = p->max_open_retries == MTA_OPENS_UNLIMITED ? 0 : p->max_open_retries;
    struct x400_source_mismatch mismatch;
    int64_t delay;

    if (a && !c->base.removed &&
        x400_find_source_mismatch(c->x, p, &a->source.address, &a->peer, &mismatch))
        failure.mismatch = &mismatch;
    if (a && !a->tcp_link.tls && !a->tcp_link.received)
        failure = x400_failure_unanswered(failure);
    failure.is_tls_mismatch = a && link_has_tls_mismatch(&a->tcp_link);
    x400_outage_note_failure(c, a, &failure);
    if (a && x400_is_extra_attempt(a))
        return;
    snprintf(c->last_error, sizeof(c->last_error), "%s: %s", peer, text ? text : "-");
    if (a)
        x400_prefer_next_address(c, a);
    c->host_tried++;
    if (c->host_tried < count) { /* try the other addresses first */
        connector_kick(&c->base);
        return;
    }
    c->host_tried = 0;
    delay = x400_retry_delay(c, failure.permanent);
    if (needs_extra_delay(c, failure.cause))
        delay += SECOND_MS;
    c->retry_at = x400_now(c->x) + delay;
    if (failure.permanent && c->distress.due_at)
        c->distress.not_before = x400_now(c->x) + X400_DISTRESS_RESTRAINT_MS;
    if (x400_failure_is_new(c, failure.cause)) {
        json_t *refusal = failure.mismatch ? x400_failure_json(&failure, p) : NULL;
        /* A partner that does not know our source address reports a wrong name or password. */
        const char *cause = x4_json_text(refusal, "fix") ? x4_json_text(refusal, "summary") : NULL;

        c->busy_told_until =
            failure.cause == X400_CAUSE_BUSY ? x400_now(c->x) + BUSY_LOG_INTERVAL_MS : 0;
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_FAILED, EV_STR("connector", c->base.dn),
                  EV_STR("peer", peer), EV_STR("local", local), EV_INT("attempt", attempt),
                  EV_INT("limit", limit), EV_STR("detail", text), EV_STR("likely-cause", cause));
        json_decref(refusal);
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_OPEN_RETRY, EV_STR("connector", c->base.dn),
                  EV_INT("seconds", delay / SECOND_MS), EV_INT("attempt", attempt + 1),
                  EV_INT("limit", limit));
    }
    keep_failure(c, &failure);
    note_failure(c, x400_open_interval(c, failure.permanent), text);
    x400_collect_not_opened(c, &failure);
    x400_hosts_refresh(c, X400_HOSTS_FRESH_MS);
    x400_set_wake_up(c);
}
