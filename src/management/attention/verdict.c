/* SPDX-License-Identifier: Apache-2.0 */
/* Sums up the problems of each node in a digest, and words the verdict from all digests.
 *
 * A digest is {figures, worst}. The figures of nodes are added up; they count the problems by
 * level, the connectors that pass no mail, and the mail behind those that cannot be opened. "worst"
 * is the one problem that would give the verdict its words. */
#include "management/attention/verdict.h"

#include "base/duration.h"
#include "base/json_time.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/events/alerts.h"
#include "management/gateways/gateways.h"
#include "mta/core/node.h"

const char *const verdict_levels[] = {
    [VERDICT_OK] = "ok", [VERDICT_WARNING] = "warning", [VERDICT_CRITICAL] = "critical"};

/* Events say what has happened, and the other rules say what is so now. Anybody who can call us can
 * cause a warning, so events leave the verdict as it is, unless mail may have been lost. */
enum verdict_level verdict_level_of(const struct finding *finding)
{
    if (finding->level == ATTENTION_STOPPED)
        return VERDICT_CRITICAL;
    return finding->event || finding->level == ATTENTION_SOLVED ? VERDICT_OK : VERDICT_WARNING;
}

/* ---- the digest of this node ----------------------------------------------------------------- */

struct digesting {
    const struct control *c;
    json_t *digest;
    json_t *by_connector; /* see attention_by_connector() */
};

static bool passes_mail(const struct digesting *d, const struct mta_queue *queue)
{
    const struct control *c = d->c;
    const json_t *worst = json_object_get(d->by_connector, queue->dn);
    struct connector_figures connector;

    return !x4_json_text_is(worst, "level", "stopped") &&
           !x4_json_text_is(worst, "level", "refused") && connector_figures(queue, &connector) &&
           !connector.failure && !connector.paused &&
           (connector.activation == MTA_ACTIVE || connector.activation == MTA_WHEN_CALLED) &&
           !gateways_stop_mail(c, queue->dn);
}

static json_t *digest_new(const struct digesting *d)
{
    const struct control *c = d->c;
    json_int_t not_passing = 0;
    json_t *windows = json_object();

    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q)) {
        struct connector_figures connector;

        if (!mta_is_home(q) || !connector_figures(q, &connector))
            continue;
        not_passing += !passes_mail(d, q);
        if (connector.maintenance_until_ms)
            json_object_set_new(windows, conf_dn_leaf(q->dn),
                                time_json(connector.maintenance_until_ms));
    }
    return json_pack("{s:{s:I, s:o}}", "figures", "not-passing", not_passing, "windows", windows);
}

enum { RANK_DISTRESS = -2, RANK_HALTED = -1 };

/* The lower, the worse. After distress comes a node that does not work, because it tries nothing,
 * and so its connectors look well. */
static int rank_of(const struct finding *f)
{
    const bool halts = f->level == ATTENTION_STOPPED && strcmp(f->rule, "node-not-ready") == 0;
    const int gravity = VERDICT_CRITICAL - (int)verdict_level_of(f);

    if (f->level == ATTENTION_STOPPED && f->is_distress)
        return RANK_DISTRESS;
    return halts ? RANK_HALTED
                 : (gravity * ATTENTION_SOLVED + (int)f->level) * 4 +
                       2 * (f->event || f->is_explained) + !f->urgent;
}

static void keep_if_worse(json_t *digest, json_t *problem)
{
    const json_t *worst = json_object_get(digest, "worst");
    const int64_t order = x4_json_int(problem, "rank") - x4_json_int(worst, "rank");

    if (problem && (!worst || order < 0 ||
                    (!order && x4_json_int(problem, "since-ms") < x4_json_int(worst, "since-ms"))))
        json_object_set(digest, "worst", problem);
}

static json_t *mail_in(const struct mta_queue *queue)
{
    return queue && queue->count ? json_pack("{s:I, s:I}", "queued", (json_int_t)queue->count,
                                             "oldest-ms", (json_int_t)mta_queue_oldest(queue))
                                 : NULL;
}

static void add_problem(void *ctx, const char *id, const struct finding *f, int64_t since_ms)
{
    const struct control *c = ((struct digesting *)ctx)->c;
    json_t *digest = ((struct digesting *)ctx)->digest;
    const struct mta_queue *queue = f->object ? mta_find_queue(c->p.mta, f->object) : NULL;
    const bool is_stopped = strcmp(f->rule, "cannot-open") == 0;
    json_t *figures = json_pack("{s:{s:i}, s:i, s:o*}", "matters", attention_levels[f->level], 1,
                                "stopped-connectors", is_stopped, "stopped-mail",
                                is_stopped ? mail_in(queue) : NULL);
    json_t *problem =
        json_pack("{s:i, s:I, s:i, s:s, s:b, s:s, s:s, s:b, s:o*}", "rank", rank_of(f), "since-ms",
                  (json_int_t)since_ms, "verdict", (int)verdict_level_of(f), "rule", f->rule,
                  "is-soon", f->level == ATTENTION_SOON, "headline", f->headline, "node", c->p.node,
                  "passes-no-mail", queue && !passes_mail(ctx, queue), "mail", mail_in(queue));

    (void)id;
    control_add_figures(json_object_get(digest, "figures"), figures);
    keep_if_worse(digest, problem);
    json_decref(figures);
    json_decref(problem);
}

static void keep_worst_of_object(void *by_object, const char *id, const struct finding *f,
                                 int64_t since_ms)
{
    const json_t *kept = f->object ? json_object_get(by_object, f->object) : NULL;

    (void)id;
    (void)since_ms;
    if (!f->object || verdict_level_of(f) == VERDICT_OK)
        return;
    for (unsigned level = 0; level <= f->level; level++) {
        if (x4_json_text_is(kept, "level", attention_levels[level]))
            return;
    }
    json_object_set_new(by_object, f->object,
                        json_pack("{s:s, s:o}", "level", attention_levels[f->level], "summary",
                                  finding_summary(f)));
}

json_t *attention_by_connector(struct control *c)
{
    json_t *by_object = json_object();

    attention_evaluate(c);
    attention_each_open(c, keep_worst_of_object, by_object);
    return by_object;
}

/* An event, such as a loss by a restore, does not say whether mail passes now. */
static void keep_worst_state(void *by_object, const char *id, const struct finding *f,
                             int64_t since_ms)
{
    if (!f->event)
        keep_worst_of_object(by_object, id, f, since_ms);
}

json_t *attention_digest(struct control *c)
{
    struct digesting d = {c, NULL, json_object()};

    attention_evaluate(c);
    attention_each_open(c, keep_worst_state, d.by_connector);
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
        keep_if_worse(digest, json_object_get(other, "worst"));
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
        f->passing += mta_is_home(q) || cluster_living_node(c, mta_queue_home(q));
    }
    if (f->passing < 0) /* Two nodes have counted a connector that is moving between them. */
        f->passing = 0;
}

static void say_flow(struct buf *out, const struct facts *f)
{
    json_t *windows = json_object_get(f->figures, "windows");
    const char *first = json_object_iter_key(json_object_iter(windows));
    const long long count = (long long)json_object_size(windows);

    if (!f->connectors)
        buf_text(out, "No connector leads to another MTA yet");
    else if (!f->passing)
        buf_text(out, count < f->connectors ? "No connector passes mail" : "");
    else if (f->passing < f->connectors)
        buf_printf(out, "Mail flows on %lld of %lld connectors", f->passing, f->connectors);
    else if (f->connectors <= 2)
        buf_text(out, f->connectors == 1 ? "Mail flows" : "Mail flows on both connectors");
    else
        buf_printf(out, "Mail flows on all %lld connectors", f->connectors);
    if (first)
        buf_printf(out, "%s%s is in maintenance until %s", count < f->connectors ? "; " : "", first,
                   x4_json_text_or(windows, first, ""));
    if (count > 1)
        buf_printf(out, " (one of %lld windows)", count);
}

static void say_waiting(struct buf *out, const struct facts *f, const json_t *mail)
{
    const long long queued = x4_json_int(mail, "queued");
    char age[DURATION_TEXT];

    if (queued)
        buf_printf(out, "%lld %s for %s.", queued,
                   queued == 1 ? "message waits" : "messages wait, the oldest",
                   duration_text(f->now_ms - x4_json_int(mail, "oldest-ms"), age));
}

static void say_nothing_is_wrong(struct buf *headline, struct buf *detail, const struct facts *f)
{
    say_flow(headline, f);
    if (f->worst)
        buf_printf(detail, "%s.", x4_json_text_or(f->worst, "headline", ""));
    else
        buf_text(detail,
                 f->connectors ? "Nothing needs you." : "Mail reaches only the mailboxes here.");
}

static void say_what_is_wrong(struct buf *headline, struct buf *detail, const struct facts *f)
{
    const json_t *worst = f->worst;
    const long long stopped = x4_json_int(f->figures, "stopped-connectors");
    const bool several = stopped > 1 && x4_json_text_is(worst, "rule", "cannot-open");
    const json_t *mail =
        several ? json_object_get(f->figures, "stopped-mail") : json_object_get(worst, "mail");

    if (several)
        buf_printf(headline, "Mail is stopped on %lld connectors", stopped);
    else
        buf_text(headline, x4_json_text_or(worst, "headline", ""));
    if (x4_json_int(worst, "rank") == RANK_HALTED) {
        buf_printf(detail, "No mail flows on %s.", x4_json_text_or(worst, "node", ""));
    } else if (x4_json_text_is(worst, "rule", "store") ||
               x4_json_text_is(worst, "rule", "listener")) {
        buf_text(detail, "Mail for this MTA may be waiting at its peers.");
    } else if (x4_json_int(worst, "verdict") == VERDICT_CRITICAL && !mail && f->connectors &&
               f->passing == f->connectors) {
        buf_text(detail, "No connector has failed.");
    } else if (x4_json_flag(worst, "is-soon") || !mail) {
        /* Such a problem may last for weeks, and must not hide whether mail flows. */
        say_flow(detail, f);
        buf_u8(detail, '.');
    } else {
        say_waiting(detail, f, mail);
        if (f->connectors > 1 && x4_json_flag(worst, "passes-no-mail")) {
            buf_u8(detail, ' ');
            say_flow(detail, f);
            buf_u8(detail, '.');
        }
    }
}

json_t *verdict_from(const struct control *c, json_t *digest)
{
    struct facts f = {.figures = json_object_get(digest, "figures"), .now_ms = mta_wall(c->p.mta)};
    json_t *problems = json_object(), *verdict;
    struct buf headline, detail;
    int64_t level;

    add_other_nodes(c, digest);
    f.worst = json_object_get(digest, "worst");
    count_connectors(c, &f);
    level = x4_json_int(f.worst, "verdict");
    level = level < VERDICT_OK || level > VERDICT_CRITICAL ? VERDICT_CRITICAL : level;
    buf_init(&headline, CONF_DN_MAX + CONTROL_TEXT);
    buf_init(&detail, CONF_DN_MAX + CONTROL_TEXT);
    if (level != VERDICT_OK) {
        say_what_is_wrong(&headline, &detail, &f);
    } else if (control_first_count(c) != FIRST_COUNT_DONE || control_awaits_loss_alert(c)) {
        level = VERDICT_WARNING;
        buf_text(&headline, "The MTA has not read all its alarms since its start");
        buf_text(&detail, "Ask again in a few seconds.");
    } else {
        say_nothing_is_wrong(&headline, &detail, &f);
    }
    for (int i = 0; i < ATTENTION_SOLVED; i++)
        json_object_set_new(
            problems, attention_levels[i],
            json_integer(x4_json_int(json_object_get(f.figures, "matters"), attention_levels[i])));
    verdict =
        json_pack("{s:s, s:o, s:o, s:o, s:{s:I, s:I}}", "level", verdict_levels[level], "text",
                  control_string_of(&headline, ""), "detail", control_string_of(&detail, ""),
                  "matters", problems, "connectors", "all", f.connectors, "passing", f.passing);
    json_decref(digest);
    return verdict;
}
