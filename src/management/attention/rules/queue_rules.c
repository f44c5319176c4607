/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about a connector's queued mail: it is stopped, late, held or about to expire. */
#include "base/duration.h"
#include "base/units.h"
#include "base/words.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "management/monitor/connector_condition.h"
#include "management/queue/queue.h"
#include "management/queue/statistics.h"
#include "mta/queue/sequence.h"

enum { MINUTES_PER_HOUR = 60, DISTRESS_GRACE_MS = 10 * SECOND_MS };

/* connector.failure is empty after a restart until the next attempt fails, so the stored outbound
 * flow is checked too. */
bool connections_fail(const struct subject *s)
{
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];

    if (s->connector.failure)
        return true;
    return out->flow.failures && out->stage == MTA_STAGE_BIND;
}

static bool is_stopped(const struct subject *s)
{
    const struct connector_figures *c = &s->connector;

    if (!connections_fail(s))
        return false;
    if (c->activation == MTA_PAUSED) /* A paused connector may still send urgent mail. */
        return c->sendable;
    return c->activation == MTA_ACTIVE && s->queue->count > s->queue->held_count;
}

void offer_items(const struct subject *s, struct finding *f, const char *terms, const char *order)
{
    const char *filter = connector_filter(s, s->name, terms);

    offer(f, "queue", filter);
    offer(f, order, filter);
}

const char *mail_headline(const struct subject *s, const char *mail, const char *state)
{
    return TEXT("%s %s%s %s", mail, strncmp(s->name, "to ", 3) == 0 ? "" : "for ", s->name, state);
}

const char *age_text(const struct subject *s, int64_t since_ms)
{
    char age[DURATION_TEXT];
    const char *text = TEXT("%s", duration_text(mta_wall(s->c->p.mta) - since_ms, age));

    return text ? text : "unknown";
}

bool connector_is_stopped(const struct subject *s, const char *dn)
{
    struct subject other = *s;

    other.queue = mta_find_queue(s->c->p.mta, dn);
    if (!other.queue || !other.queue->count || !mta_is_home(other.queue))
        return false;
    return connector_figures(other.queue, &other.connector) && is_stopped(&other);
}

const char *with_fix(const struct subject *s, const char *reason)
{
    const json_t *failure = s->connector.failure;
    const char *fix = x4_json_text(failure, "fix");

    if (fix && x4_json_text_is(failure, "summary", reason))
        return TEXT("%s. %s", reason, fix);
    return TEXT("%s", reason);
}

void describe_retries(const struct subject *s, struct finding *f)
{
    const struct flow *out = &s->queue->flows[MTA_WAY_OUT].flow;
    const json_t *failure = s->connector.failure;

    if (!connector_is_untested(s->c, s->queue)) {
        f->state = "retrying";
        f->notice_headline = TEXT("Retrying the connection to %s", partner_name(s->name));
    } else {
        f->state = "never-connected";
        f->notice_headline = TEXT("%s has never connected, retrying", partner_name(s->name));
    }
    f->failed_ms = out->failures ? out->failed_ms : 0;
    f->needs_operator = failure && !x4_json_flag(failure, "transient");
    if (!x4_json_text_is(failure, "layer", "TCP"))
        f->causes[0] = certificate_fault_of_connector(s, s->queue->dn);
    else
        f->causes[0] = address_fault_of_connector(s, s->queue->dn);
}

bool awaits_first_attempt(const struct subject *s)
{
    const struct mta_census *n = &s->queue->census;
    const int64_t failed_ms = s->queue->flows[MTA_WAY_OUT].flow.failed_ms;

    for (int rank = 0; rank < MTA_RANKS; rank++) {
        if (n->rank[rank].count && n->rank[rank].oldest_ms <= failed_ms)
            return false;
    }
    return s->connector.activation == MTA_LATER;
}

bool cannot_open(const struct subject *s, struct finding *f)
{
    const struct flow *out = &s->queue->flows[MTA_WAY_OUT].flow;
    const json_t *failure = s->connector.failure;
    const char *field = json_string_value(json_array_get(json_object_get(failure, "fields"), 0));
    const bool has_known_fix = x4_json_text(failure, "fix") != NULL;
    /* The end of the connector's scheduled hours does not resolve the alert. */
    const bool was_stopped =
        s->connector.activation == MTA_LATER && connections_fail(s) && f->count;

    if (!is_stopped(s) && !was_stopped)
        return false;
    if (gateway_explains_queue(s))
        return false;
    f->is_explained = awaits_first_attempt(s);
    f->since_ms = out->failures ? out->failing_since_ms : s->connector.failing_since_ms;
    f->headline = outage_headline(s);
    f->text = with_fix(s, x4_json_text_or(failure, "summary", out->why));
    describe_retries(s, f);
    if (field && has_known_fix)
        offer(f, "edit", TEXT("%s", field));
    if (s->connector.has_test)
        offer(f, "test", NULL);
    if (field && !has_known_fix)
        offer(f, "edit", TEXT("%s", field));
    offer(f, "reroute", connector_filter(s, s->name, "-state:held"));
    offer(f, "open", NULL);
    return true;
}

bool cannot_collect(const struct subject *s, struct finding *f)
{
    if (!s->connector.not_collected || s->connector.activation == MTA_NEVER)
        return false;
    f->is_explained = is_stopped(s);
    f->since_ms = s->connector.not_collected_since_ms;
    f->headline = TEXT("Mail cannot be collected from %s", partner_name(s->name));
    f->text = with_fix(s, s->connector.not_collected);
    describe_retries(s, f);
    f->needs_operator |= s->connector.is_collection_refused;
    if (s->connector
            .is_collection_refused) /* Outbound mail still works, and can fail separately. */
        f->fault = TEXT("cannot-collect:%s", s->queue->dn);
    if (s->connector.has_test)
        offer(f, "test", NULL);
    return true;
}

/* Adds the message that later mail is waiting for to an alert, if there still is one. */
static void name_blocking_item(const struct subject *s, struct finding *f, int64_t id)
{
    const struct mta_item *item = mta_find_item(s->c->p.mta, id);
    const size_t followers = item ? mta_sequence_followers(item) : 0;
    const char *mts_id = followers ? mta_sequence_failed_id(item) : NULL;

    if (!followers || !f->text)
        return;
    f->text =
        TEXT("%s. Item %lld%s%s%s blocks %zu later message%s, which must stay in order. To let "
             "later mail pass, run: x400ctl queue hold %lld",
             f->text, (long long)id, mts_id ? " (" : "", mts_id ? mts_id : "", mts_id ? ")" : "",
             followers, plural(followers), (long long)id);
}

/* All three rules "late-PRIORITY" use this function. If the connector is stopped or closed, that
 * alert already explains the delay, and only urgent mail gets an entry of its own. */
bool mail_is_late(const struct subject *s, struct finding *f)
{
    const enum mta_rank rank =
        (enum mta_rank)words_index(API_PRIORITIES, f->rule->name + strlen("late-"));
    const struct mta_census *n = &s->queue->census;
    const long long minutes = n->late_ms[rank] / MINUTE_MS;
    const bool is_closed =
        s->connector.activation != MTA_ACTIVE && s->connector.activation != MTA_WHEN_CALLED;
    const bool cannot_send_now = is_closed || is_stopped(s);
    const bool is_covered = cannot_send_now && rank != MTA_RANK_URGENT;
    const int64_t age_ms = mta_wall(s->c->p.mta) - n->rank[rank].oldest_ms;
    const bool partner_collects = s->connector.activation == MTA_WHEN_CALLED;
    char age[DURATION_TEXT];

    if (!n->rank[rank].old)
        return false;
    f->count = n->rank[rank].old;
    f->urgent = f->is_worse = rank == MTA_RANK_URGENT;
    /* Planned downtime raises no new alert about late mail, but keeps an existing one open. */
    f->is_explained = !n->rank[rank].late || is_covered;
    f->since_ms = n->rank[rank].oldest_ms;
    if (n->sendable_since_ms > f->since_ms && n->sendable_since_ms < mta_wall(s->c->p.mta))
        f->since_ms = n->sendable_since_ms;
    f->since_ms += n->late_ms[rank];
    f->headline = mail_headline(s, f->urgent ? "Urgent mail" : "Mail", "is delayed");
    f->text = TEXT("%zu %s message%s older than %lld min, oldest %s%s", f->count,
                   control_rank_name(rank), plural(f->count), minutes, duration_text(age_ms, age),
                   partner_collects ? ". The partner has not collected its mail" : "");
    name_blocking_item(s, f, n->rank[rank].blocking_item);
    offer_items(s, f, TEXT("priority:%s age>%lldm -state:held", control_rank_name(rank), minutes),
                "reroute");
    return true;
}

/* Applies to a queued distress message. If the connector may still send it, the alert is delayed by
 * a few seconds. This includes paused connectors, which usually still send urgent mail. */
bool distress_waits(const struct subject *s, struct finding *f)
{
    const struct mta_census *n = &s->queue->census;
    const bool is_shut =
        s->connector.activation == MTA_LATER || s->connector.activation == MTA_NEVER;
    const bool is_recent = mta_wall(s->c->p.mta) - n->distress_ms < DISTRESS_GRACE_MS;

    if (!n->distress)
        return false;
    if (is_recent && !is_shut && !is_stopped(s))
        return false;
    f->newest = n->newest_distress_ms;
    f->count = n->distress;
    f->is_distress = true;
    f->since_ms = n->distress_ms;
    f->urgent = true;
    f->headline = mail_headline(s, "A distress message", "has not been sent");
    f->text = TEXT("%zu distress message%s (SS) still queued, oldest %s. Use another route, or "
                   "telephone the recipient",
                   f->count, plural(f->count), age_text(s, n->distress_ms));
    if (f->text && n->distress_in_doubt)
        f->text = TEXT("%s. The peer may already have received %s, so an alternate route or "
                       "x400ctl queue reroute --in-doubt may deliver it twice",
                       f->text, f->count == 1 ? "it" : "one");
    offer_items(s, f, "priority:urgent", "reroute");
    return true;
}

bool expires_soon(const struct subject *s, struct finding *f)
{
    const int64_t left = s->queue->census.expiring_by_ms - mta_wall(s->c->p.mta);
    const long long minutes = (left > 0 ? left : 0) / MINUTE_MS + 1;

    f->count = s->queue->census.expiring;
    if (!f->count)
        return false;
    f->headline = mail_headline(s, "Mail", "is about to expire");
    f->text = TEXT("%zu message%s will expire within %lld %s", f->count, plural(f->count),
                   minutes > MINUTES_PER_HOUR ? minutes / MINUTES_PER_HOUR + 1 : minutes,
                   minutes > MINUTES_PER_HOUR ? "h" : "min");
    offer_items(s, f, TEXT("expires<%lldm", minutes), "reroute");
    return true;
}

bool has_backlog(const struct subject *s, struct finding *f)
{
    if (!s->queue->backlog)
        return false;
    f->is_explained = is_stopped(s);
    f->count = s->queue->count;
    f->headline = mail_headline(s, "Mail", "is building up");
    f->text = TEXT("a backlog of %zu message%s is queued, oldest %s", f->count, plural(f->count),
                   age_text(s, mta_queue_oldest(s->queue)));
    offer_items(s, f, "", NULL);
    return true;
}

static const char *why_closed(const struct connector_figures *connector)
{
    if (!connector->enabled)
        return "disabled";
    return connector->paused ? "paused" : "outside its scheduled hours";
}

bool connector_is_closed(const struct subject *s, struct finding *f)
{
    const struct connector_figures *c = &s->connector;

    if (!f->count || c->activation == MTA_ACTIVE || c->activation == MTA_WHEN_CALLED)
        return false;
    f->headline = mail_headline(s, "Mail", "is queued");
    f->text = TEXT("the connector is %s, with %zu message%s queued, oldest %s", why_closed(c),
                   f->count, plural(f->count), age_text(s, mta_queue_oldest(s->queue)));
    if (c->enabled && !c->paused)
        offer(f, "edit", "schedule");
    else
        offer(f, c->enabled ? "resume" : "enable", NULL);
    offer_items(s, f, "-state:held", NULL);
    return true;
}

bool is_out_of_schedule(const struct subject *s, struct finding *f)
{
    const bool is_planned = s->queue->census.sendable_since_ms > mta_wall(s->c->p.mta);

    f->state = "planned";
    return is_planned && connector_is_closed(s, f);
}

bool held_long(const struct subject *s, struct finding *f)
{
    long long minutes;

    f->count = s->queue->census.held_long;
    if (!f->count || !s->queue->held_count)
        return false;
    minutes = conf_int(mta_server(s->c->p.mta), "held-alarm");
    f->grown_ms = s->queue->census.newest_held_long_ms;
    f->headline = mail_headline(s, "Mail", "is held");
    f->text = TEXT("%zu held message%s older than %lld min, oldest %s", f->count, plural(f->count),
                   minutes, age_text(s, s->queue->census.oldest_held_ms));
    offer_items(s, f, TEXT("state:held age>%lldm", minutes), "release");
    return true;
}

/* ---- mail that mail rules hold --------------------------------------------------------------- */

#define HELD_BY_RULE "state:held rule:*"

/* A release is not offered, because this mail is meant to be inspected first. */
bool held_long_by_rule(const struct subject *s, struct finding *f)
{
    const long long minutes = conf_int(mta_server(s->c->p.mta), "held-alarm");

    if (!s->duty->held_count || !s->duty->census.held_long)
        return false;
    f->count = s->duty->census.held_long;
    f->grown_ms = s->duty->census.newest_held_long_ms;
    f->headline = "Mail that a rule holds has not been released";
    f->text = TEXT("%zu message%s held by mail rules for more than %lld min, oldest %s", f->count,
                   plural(f->count), minutes, age_text(s, s->duty->census.oldest_held_ms));
    offer(f, "queue", HELD_BY_RULE);
    return true;
}

bool distress_held_by_rule(const struct subject *s, struct finding *f)
{
    const struct mta_census *census = &s->duty->census;

    if (!s->duty->held_count || !census->distress)
        return false;
    if (mta_wall(s->c->p.mta) - census->distress_ms < DISTRESS_GRACE_MS)
        return false;
    f->newest = census->newest_distress_ms;
    f->count = census->distress;
    f->since_ms = census->distress_ms;
    f->urgent = f->is_distress = true;
    f->headline = "A mail rule holds a distress message";
    f->text = TEXT("%zu distress message%s (SS) held by mail rules, oldest %s", f->count,
                   plural(f->count), age_text(s, census->distress_ms));
    offer(f, "queue", HELD_BY_RULE " priority:urgent");
    return true;
}
