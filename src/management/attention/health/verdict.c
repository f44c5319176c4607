/* SPDX-License-Identifier: Apache-2.0 */
/* Summarizes the alerts of each node in a digest, and builds the health status from all digests.
 *
 * A digest is {figures, worst}. The figures of all nodes are added up. They count the alerts, the
 * connectors that pass no mail, and the mail queued for stopped connectors. "worst" is the alert
 * that provides the headline. */
#include "management/attention/health/verdict.h"

#include "base/duration.h"
#include "base/json_time.h"
#include "management/attention/rules/rules.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/events/alerts.h"
#include "management/monitor/connector_condition.h"
#include "management/monitor/monitor.h"
#include "mta/core/node.h"

const char *const verdict_levels[] = {
    [ALERT_NOTICE] = "ok", [ALERT_WARNING] = "warning", [ALERT_CRITICAL] = "critical"};

/* ---- the digest of this node ----------------------------------------------------------------- */

struct digest_builder {
    const struct control *c;
    json_t *digest;
    json_t *by_connector; /* most severe finding of each connector, by DN */
};

static json_t *digest_new(const struct digest_builder *d)
{
    const struct control *c = d->c;
    json_int_t not_passing = 0;
    json_int_t untested_count = 0;
    json_int_t scheduled = 0;
    json_t *windows = json_object();
    json_t *untested = json_object();

    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q)) {
        struct connector_figures connector;

        if (!mta_is_home(q) || !connector_figures(q, &connector))
            continue;
        if (!connector_passes_mail(c, q, d->by_connector)) {
            not_passing++;
        } else if (connector_is_untested(c, q)) {
            if (untested_count == 0)
                json_object_set_new(untested, partner_name(conf_dn_leaf(q->dn)), json_integer(1));
            untested_count++;
        }
        if (connector.activation == MTA_LATER && !connector.paused)
            scheduled++;
        if (connector.maintenance_until_ms)
            json_object_set_new(windows, conf_dn_leaf(q->dn),
                                time_json(connector.maintenance_until_ms));
    }
    return json_pack("{s:{s:I, s:o, s:I, s:o, s:I}}", "figures", "not-passing", not_passing,
                     "windows", windows, "untested", untested_count, "first-untested", untested,
                     "scheduled", scheduled);
}

enum { RANK_DISTRESS = -2, RANK_HALTED = -1 };

/* Ranks a finding for the headline; a lower rank is more serious. A halted node comes right after
 * distress, because it attempts nothing and its connectors therefore look healthy. The values must
 * not change, because they are compared with ranks from the other nodes of a cluster. */
static int rank_of(const struct finding *f)
{
    const bool halts = f->severity == ALERT_CRITICAL &&
                       (finding_is(f, "node-not-ready") || finding_is(f, "inquiry"));
    const int severity_rank = ALERT_CRITICAL - (int)f->severity;
    /* Among notices, a current condition ranks ahead of past events. */
    const bool is_state_notice = f->severity == ALERT_NOTICE && !f->event;
    const int level = is_state_notice ? 0 : (int)f->level;
    const bool is_secondary = f->event || f->is_explained;
    int rank;

    if (f->severity == ALERT_CRITICAL && f->is_distress)
        return RANK_DISTRESS;
    if (halts)
        return RANK_HALTED;
    rank = severity_rank * ATTENTION_SOLVED + level;
    /* Break ties in favour of primary findings, and then in favour of urgent mail. */
    rank = 2 * rank + (is_secondary ? 1 : 0);
    return 2 * rank + (f->urgent ? 0 : 1);
}

static bool is_worse(const json_t *problem, const json_t *other)
{
    if (x4_json_int(problem, "rank") != x4_json_int(other, "rank"))
        return x4_json_int(problem, "rank") < x4_json_int(other, "rank");
    return x4_json_int(problem, "since-ms") < x4_json_int(other, "since-ms");
}

static void keep_if_worse(json_t *holder, const char *key, json_t *problem)
{
    const json_t *worst = json_object_get(holder, key);

    if (!problem)
        return;
    if (!worst || is_worse(problem, worst))
        json_object_set(holder, key, problem);
}

static json_t *queued_mail_json(const struct mta_queue *queue)
{
    if (!queue || !queue->count)
        return NULL;
    return json_pack("{s:I, s:I}", "queued", (json_int_t)queue->count, "oldest-ms",
                     (json_int_t)mta_queue_oldest(queue));
}

static void add_problem(void *ctx, const char *id, const struct finding *f, int64_t since_ms)
{
    const struct digest_builder *d = ctx;
    const struct control *c = d->c;
    const struct mta_queue *queue = f->object ? mta_find_queue(c->p.mta, f->object) : NULL;
    const bool is_stopped = finding_is(f, "cannot-open") && f->severity == ALERT_CRITICAL;
    json_t *figures =
        json_pack("{s:{s:i}, s:{s:i}, s:i, s:o*}", "alerts", alert_severities[f->severity],
                  !f->part_of, "matters", attention_levels[f->level], 1, "stopped-connectors",
                  is_stopped, "stopped-mail", is_stopped ? queued_mail_json(queue) : NULL);
    json_t *problem = json_pack(
        "{s:i, s:I, s:i, s:s, s:b, s:s, s:s, s:b, s:o*, s:s*}", "rank", rank_of(f), "since-ms",
        (json_int_t)since_ms, "verdict", (int)f->severity, "rule", f->rule->name, "is-soon",
        f->level == ATTENTION_SOON, "headline", f->headline, "node", c->p.node, "passes-no-mail",
        queue && !connector_passes_mail(c, queue, d->by_connector), "mail", queued_mail_json(queue),
        "state", f->state);

    (void)id;
    control_add_figures(json_object_get(d->digest, "figures"), figures);
    if (!f->part_of)
        keep_if_worse(d->digest, "worst", problem);
    json_decref(figures);
    json_decref(problem);
}

static void keep_for(json_t *by_object, const char *dn, const char *key, json_t *alert)
{
    if (!dn)
        return;
    if (!json_object_get(by_object, dn))
        json_object_set_new(by_object, dn, json_object());
    keep_if_worse(json_object_get(by_object, dn), key, alert);
}

static void keep_worst_of_object(void *by_object, const char *id, const struct finding *f,
                                 int64_t since_ms)
{
    const bool is_notice = f->severity == ALERT_NOTICE;
    const bool is_critical = f->severity == ALERT_CRITICAL;
    const bool is_inbound = f->rule->direction == INBOUND || (f->rule->flags & AFFECTS_INBOUND);
    const bool stops_mail = is_critical || (!is_notice && (f->rule->flags & STOPS_MAIL));
    const char *word = is_critical ? "stopped" : f->rule->word;
    json_t *alert;

    (void)id;
    alert =
        json_pack("{s:i, s:I, s:s, s:s, s:o, s:b}", "rank", rank_of(f), "since-ms",
                  (json_int_t)since_ms, "level", attention_levels[f->level], "word",
                  word ? word : "warning", "summary", finding_summary(f), "stops-mail", stops_mail);
    if (!is_notice)
        keep_for(by_object, f->object, "any", alert);
    /* A past event does not show whether mail is flowing now. */
    if (word && !f->event) {
        keep_for(by_object, f->object, is_inbound ? "in" : "out", alert);
        keep_for(by_object, f->inbound_connector, "in", alert);
        keep_for(by_object, f->outbound_connector, "out", alert);
    }
    json_decref(alert);
}

static void keep_finding_of_other_node(void *ctx, const struct finding *found)
{
    const struct digest_builder *d = ctx;
    struct finding f = *found;

    policy_apply(d->c, &f, &(struct policy_history){.has_escalated = false});
    keep_worst_of_object(d->by_connector, NULL, &f, f.since_ms);
}

json_t *attention_by_connector(struct control *c)
{
    json_t *by_object = json_object();

    attention_evaluate(c);
    attention_each_open(c, keep_worst_of_object, by_object);
    if (!mta_does_upkeep(
            c->p.mta)) /* Another node has the alerts about our connectors' gateways. */
        attention_find_of_gateways(c, keep_finding_of_other_node,
                                   &(struct digest_builder){c, NULL, by_object});
    return by_object;
}

json_t *attention_digest(struct control *c)
{
    struct digest_builder d = {c, NULL, attention_by_connector(c)};

    d.digest = digest_new(&d);
    attention_each_open(c, add_problem, &d);
    json_decref(d.by_connector);
    return d.digest;
}

/* ---- the whole MTA --------------------------------------------------------------------------- */

/* A node that is cut off from the database knows only what the others said before that. */
static void add_other_nodes(const struct control *c, json_t *digest)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count && mta_node_state(c->p.mta) < MTA_NODE_FROZEN; i++) {
        const struct cluster_node *n = &view->nodes[i];
        json_t *published, *other;

        if (n->dead || strcmp(n->name, c->p.node) == 0 || cluster_node_is_silent(c, n))
            continue;
        published = x4_json_parse(n->figures);
        other = json_object_get(published, "digest");
        control_add_figures(json_object_get(digest, "figures"), json_object_get(other, "figures"));
        keep_if_worse(digest, "worst", json_object_get(other, "worst"));
        json_decref(published);
    }
}

struct facts {
    const json_t *figures, *worst;
    long long connectors, passing;
    int64_t now_ms;
};

static void count_connectors(const struct control *c, struct facts *f)
{
    f->passing = -x4_json_int(f->figures, "not-passing");
    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q)) {
        if (!connector_figures(q, &(struct connector_figures){0}))
            continue;
        f->connectors++;
        f->passing += mta_is_home(q) || cluster_live_node(c, mta_queue_home(q));
    }
    if (f->passing < 0) /* Two nodes have counted a connector that is moving between them. */
        f->passing = 0;
}

static const char *first_key(const struct facts *f, const char *figure)
{
    return json_object_iter_key(json_object_iter(json_object_get(f->figures, figure)));
}

static void describe_working_connectors(struct buf *out, long long working, long long connectors)
{
    if (working < connectors)
        buf_printf(out, "Mail is flowing on %lld of %lld connectors", working, connectors);
    else if (connectors <= 2)
        buf_text(out, connectors == 1 ? "Mail is flowing" : "Mail is flowing on both connectors");
    else
        buf_printf(out, "Mail is flowing on all %lld connectors", connectors);
}

/* Describes the mail flow. A connector counts as working only if it has connected at least once. */
static void describe_mail_flow(struct buf *out, const struct facts *f)
{
    const json_t *windows = json_object_get(f->figures, "windows");
    const char *window = first_key(f, "windows");
    const char *partner = first_key(f, "first-untested");
    const long long window_count = (long long)json_object_size(windows);
    const long long untested = x4_json_int(f->figures, "untested");
    const long long scheduled = x4_json_int(f->figures, "scheduled");
    const size_t start = out->len;

    if (!f->connectors)
        buf_text(out, "No connector is configured yet");
    else if (f->passing > untested)
        describe_working_connectors(out, f->passing - untested, f->connectors);
    else if (window_count + untested + scheduled < f->connectors)
        buf_text(out, "No connector is fully working");
    if (partner) {
        buf_printf(out, "%s%s", out->len > start ? "; " : "", partner);
        if (untested > 1)
            buf_printf(out, " and %lld more", untested - 1);
        buf_printf(out, " %s never connected", untested > 1 ? "have" : "has");
    }
    if (scheduled)
        buf_printf(out, "%s%lld %s outside scheduled hours", out->len > start ? "; " : "",
                   scheduled, scheduled == 1 ? "connector is" : "connectors are");
    if (window)
        buf_printf(out, "%s%s is in maintenance until %s", out->len > start ? "; " : "", window,
                   x4_json_text_or(windows, window, ""));
    if (window_count > 1)
        buf_printf(out, " (one of %lld maintenance windows)", window_count);
}

static void describe_queued_mail(struct buf *out, const struct facts *f, const json_t *mail)
{
    const long long queued = x4_json_int(mail, "queued");
    char age[DURATION_TEXT];

    if (queued)
        buf_printf(out, "%lld message%s queued, oldest %s.", queued, plural((size_t)queued),
                   duration_text(f->now_ms - x4_json_int(mail, "oldest-ms"), age));
}

static void describe_healthy_state(struct buf *headline, struct buf *detail, const struct facts *f)
{
    const bool awaits_retry =
        x4_json_text(f->worst, "state") && !x4_json_text_is(f->worst, "state", "planned");

    if (awaits_retry) {
        buf_text(headline, x4_json_text_or(f->worst, "headline", ""));
        describe_queued_mail(detail, f, json_object_get(f->worst, "mail"));
        buf_printf(detail, "%sNo action is needed yet.", detail->len ? " " : "");
        return;
    }
    describe_mail_flow(headline, f);
    if (f->worst)
        buf_printf(detail, "%s.", x4_json_text_or(f->worst, "headline", ""));
    else
        buf_text(detail,
                 f->connectors ? "No active alerts." : "Mail can reach only local mailboxes.");
}

static void describe_worst_alert(struct buf *headline, struct buf *detail, const struct facts *f)
{
    const json_t *worst = f->worst;
    const long long stopped = x4_json_int(f->figures, "stopped-connectors");
    const bool several = stopped > 1 && x4_json_text_is(worst, "rule", "cannot-open");
    const json_t *mail =
        several ? json_object_get(f->figures, "stopped-mail") : json_object_get(worst, "mail");
    const bool is_critical = x4_json_int(worst, "verdict") == ALERT_CRITICAL;
    const bool all_connectors_pass = f->connectors && f->passing == f->connectors;

    if (several)
        buf_printf(headline, "Mail is stopped on %lld connectors", stopped);
    else
        buf_text(headline, x4_json_text_or(worst, "headline", ""));
    if (x4_json_int(worst, "rank") == RANK_HALTED) {
        buf_printf(detail, "No mail is flowing on %s.", x4_json_text_or(worst, "node", ""));
    } else if (x4_json_text_is(worst, "rule", "store") ||
               x4_json_text_is(worst, "rule", "listener") ||
               (is_critical && x4_json_text_is(worst, "rule", "listen-address"))) {
        buf_text(detail, "Mail for this MTA may be queued at its partners.");
    } else if (x4_json_text_is(worst, "rule", "bounces-mailbox")) {
        buf_text(detail, "Senders get non-delivery reports.");
    } else if (is_critical && !mail && all_connectors_pass) {
        buf_text(detail, "No connector has failed.");
    } else if (x4_json_flag(worst, "is-soon") || !mail) {
        /* This kind of alert may last for weeks, so also show whether mail is flowing. */
        describe_mail_flow(detail, f);
        buf_u8(detail, '.');
    } else {
        describe_queued_mail(detail, f, mail);
        if (f->connectors > 1 && x4_json_flag(worst, "passes-no-mail")) {
            buf_u8(detail, ' ');
            describe_mail_flow(detail, f);
            buf_u8(detail, '.');
        }
    }
}

static json_t *counts_of(const struct facts *f, const char *figure, const char *const *names,
                         int count)
{
    json_t *counts = json_object();

    for (int i = 0; i < count; i++)
        json_object_set_new(
            counts, names[i],
            json_integer(x4_json_int(json_object_get(f->figures, figure), names[i])));
    return counts;
}

json_t *verdict_from(const struct control *c, json_t *digest)
{
    struct facts f = {.figures = json_object_get(digest, "figures"), .now_ms = mta_wall(c->p.mta)};
    json_t *verdict;
    struct buf headline, detail;
    int64_t level;

    add_other_nodes(c, digest);
    f.worst = json_object_get(digest, "worst");
    count_connectors(c, &f);
    level = x4_json_int(f.worst, "verdict");
    if (level < ALERT_NOTICE || level > ALERT_CRITICAL) /* unknown severity from a newer node */
        level = ALERT_CRITICAL;
    buf_init(&headline, CONF_DN_MAX + CONTROL_TEXT);
    buf_init(&detail, CONF_DN_MAX + CONTROL_TEXT);
    if (!c->cluster_view && control_is_stopping(c)) {
        level = ALERT_CRITICAL;
        buf_text(&headline, "The MTA is stopping");
        buf_text(&detail, "It is finishing its transfers, and accepts no connections.");
    } else if (level != ALERT_NOTICE) {
        describe_worst_alert(&headline, &detail, &f);
    } else if (control_first_count(c) != FIRST_COUNT_DONE || control_awaits_loss_alert(c)) {
        level = ALERT_WARNING;
        buf_text(&headline, "The MTA is still loading its alerts");
        buf_text(&detail, "Try again in a few seconds.");
    } else {
        describe_healthy_state(&headline, &detail, &f);
    }
    verdict =
        json_pack("{s:s, s:o, s:o, s:o, s:o, s:{s:I, s:I}}", "level", verdict_levels[level], "text",
                  control_string_of(&headline, ""), "detail", control_string_of(&detail, ""),
                  "matters", counts_of(&f, "matters", attention_levels, ATTENTION_SOLVED), "alerts",
                  counts_of(&f, "alerts", alert_severities, ALERT_CRITICAL + 1), "connectors",
                  "all", f.connectors, "passing", f.passing);
    json_decref(digest);
    return verdict;
}
