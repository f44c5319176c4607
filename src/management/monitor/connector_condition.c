/* SPDX-License-Identifier: Apache-2.0 */
/* The only place that determines how a connector is doing, for inbound and for outbound mail. The
 * health status counts these conditions, and x400ctl and the console display them. */
#include "management/monitor/connector_condition.h"

#include "management/gateways/gateways.h"

/* From the least to the most noteworthy. */
enum tone { IDLE, OK, BUSY, OFF, WARN, BAD };
static const char *const tones[] = {"idle", "ok", "busy", "off", "warn", "bad"};

struct condition {
    enum { PASSES, STOPS } mail;
    enum tone tone;
    const char *word;
    const char *text, *detail; /* The sentence is the connector's name, followed by these two. */
};

static const struct condition idle = {PASSES, IDLE, "idle", "is idle"};
static const struct condition connected = {PASSES, OK, "connected", "is connected"};

/* `row` only refines the description, and is NULL if no description is needed. */
static struct condition outbound_state(const struct control *c, const struct mta_queue *queue,
                                       const struct connector_figures *f, const json_t *row)
{
    const struct mta_flow *out = &queue->flows[MTA_WAY_OUT];
    const char *why = x4_json_text_or(json_object_get(row, "failure"), "summary", out->flow.why);
    const bool urgent_passes = x4_json_flag(json_object_get(row, "pause"), "urgent-passes");
    /* Unlike f->failure, the flow survives a restart. A gateway reports its own state. */
    const bool has_failed = out->flow.failures && !gateways_use_connector(c, queue->dn);
    const bool cannot_connect = f->failure || (has_failed && out->stage == MTA_STAGE_BIND);

    if (!f->enabled)
        return (struct condition){STOPS, OFF, "disabled", "is disabled: ",
                                  "outbound mail is queued, and inbound connections are rejected"};
    if (mta_is_inquiry(control_mta(c)))
        return (struct condition){STOPS, OFF, "closed", "is closed: ", "x400d is in inquiry mode"};
    if (f->maintenance_until_ms)
        return (struct condition){STOPS, OFF, "maintenance", "is paused for maintenance"};
    if (f->paused)
        return (struct condition){
            STOPS, OFF, "paused",
            "is paused: ", urgent_passes ? "only urgent mail is sent" : "all mail remains queued"};
    if (f->activation == MTA_LATER)
        return (struct condition){STOPS, OFF, "scheduled", "is outside its scheduled hours"};
    if (f->activation == MTA_NEVER)
        return (struct condition){STOPS, OFF, "closed", "connects only on operator request"};
    if (json_is_null(json_object_get(row, "home")))
        return (struct condition){STOPS, BAD, "no home", "is stopped: ", "no node owns its queue"};
    /* A failing connector is still shown as failing during a retry, so that its status does not
     * flicker. */
    if (cannot_connect && queue->count > queue->held_count)
        return (struct condition){STOPS, WARN, "retrying", "is retrying: ", why};
    if (cannot_connect)
        return (struct condition){STOPS, WARN, "failed",
                                  "failed to connect on the last attempt: ", why};
    if (has_failed && out->failed_transfers >= FLOW_FAILURES)
        return (struct condition){STOPS, WARN, "retrying", "is retrying: ", why};
    if (x4_json_text_is(row, "state", "retrying"))
        return (struct condition){PASSES, WARN, "retrying", "is waiting to retry a transfer"};
    if (x4_json_text_is(row, "state", "opening"))
        return (struct condition){PASSES, BUSY, "opening", "is connecting"};
    return f->associations > f->incoming ? connected : idle;
}

static struct condition inbound_state(const struct mta_queue *queue,
                                      const struct connector_figures *f, struct condition outbound)
{
    const struct mta_flow *in = &queue->flows[MTA_WAY_IN];

    if (f->activation == MTA_NEVER)
        return outbound;
    /* One rejection is shown, but does not count as an outage until it raises an alert. */
    if (in->flow.failures && in->stage == MTA_STAGE_BIND)
        return (struct condition){PASSES, WARN, "refused", "needs attention: ", in->flow.why};
    return f->incoming ? connected : idle;
}

/* An alert overrides a healthier state. The exception is a minor alert about a connector that is
 * closed or cannot connect, because queued mail is expected then. */
static struct condition with_alert(struct condition own, const json_t *alert)
{
    const bool stops_mail = x4_json_flag(alert, "stops-mail");

    if (!alert || own.tone == BAD || (own.mail == STOPS && !stops_mail))
        return own;
    if (own.mail == STOPS && own.tone == WARN)
        return (struct condition){STOPS, BAD, "stopped", "is stopped: ", own.detail};
    return (struct condition){stops_mail ? STOPS : own.mail, stops_mail ? BAD : WARN,
                              x4_json_text(alert, "word"), "needs attention. ",
                              x4_json_text(alert, "summary")};
}

struct conditions {
    struct condition in, out;
    struct condition without_alerts; /* the outbound state */
    bool pass_mail;
};

static struct conditions conditions_of(const struct control *c, const struct mta_queue *queue,
                                       const json_t *alerts, const json_t *row)
{
    const json_t *own_alerts = json_object_get(alerts, queue->dn);
    struct connector_figures figures = {.enabled = false};
    struct condition own, in, out;

    connector_figures(queue, &figures);
    own = outbound_state(c, queue, &figures, row);
    in = with_alert(inbound_state(queue, &figures, own), json_object_get(own_alerts, "in"));
    out = with_alert(own, json_object_get(own_alerts, "out"));
    return (struct conditions){
        in, out, own, in.mail == PASSES && out.mail == PASSES && !gateways_stop_mail(c, queue->dn)};
}

bool connector_passes_mail(const struct control *c, const struct mta_queue *queue,
                           const json_t *alerts)
{
    return conditions_of(c, queue, alerts, NULL).pass_mail;
}

/* A gateway reports its own state, so it needs no traffic to be known to work. */
bool connector_is_untested(const struct control *c, const struct mta_queue *queue)
{
    if (queue->flows[MTA_WAY_IN].flow.succeeded_ms || queue->flows[MTA_WAY_OUT].flow.succeeded_ms)
        return false;
    return !gateways_use_connector(c, queue->dn);
}

static json_t *condition_json(const struct mta_queue *queue, struct condition c)
{
    return json_pack(
        "{s:s, s:s, s:o}", "tone", tones[c.tone], "word", c.word, "text",
        json_sprintf("“%s” %s%s", conf_dn_leaf(queue->dn), c.text, c.detail ? c.detail : ""));
}

static bool has_level(const json_t *alerts, const char *key, const char *level)
{
    return x4_json_text_is(json_object_get(alerts, key), "level", level);
}

/* Released clients expect a warning's level as the word, and the tone "bad" only for a refusal. */
static struct condition overall_condition(const struct conditions *both, const json_t *alerts)
{
    const json_t *worst = json_object_get(alerts, "any");
    const struct condition worse = both->in.tone > both->out.tone ? both->in : both->out;
    const bool is_refused = has_level(alerts, "any", "refused");
    const bool is_critical = has_level(alerts, "any", "stopped") ||
                             has_level(alerts, "in", "stopped") ||
                             has_level(alerts, "out", "stopped");

    if (!worst || is_critical)
        return with_alert(worse, worst);
    if (both->without_alerts.tone == BAD || (both->without_alerts.tone == OFF && !is_refused))
        return both->without_alerts;
    return (struct condition){worse.mail, is_refused ? BAD : WARN, x4_json_text(worst, "level"),
                              "needs attention. ", x4_json_text(worst, "summary")};
}

void connector_add_condition(const struct control *c, const struct mta_queue *queue,
                             const json_t *alerts, json_t *row)
{
    const json_t *worst_alert = json_object_get(json_object_get(alerts, queue->dn), "any");
    const struct conditions both = conditions_of(c, queue, alerts, row);
    json_t *condition =
        condition_json(queue, overall_condition(&both, json_object_get(alerts, queue->dn)));

    json_object_update_new(condition,
                           json_pack("{s:o, s:o, s:b, s:b}", "in", condition_json(queue, both.in),
                                     "out", condition_json(queue, both.out), "passes-mail",
                                     both.pass_mail, "untested", connector_is_untested(c, queue)));
    json_object_set_new(row, "condition", condition);
    if (worst_alert)
        json_object_set_new(row, "attention",
                            json_pack("{s:s, s:s}", "level", x4_json_text(worst_alert, "level"),
                                      "summary", x4_json_text(worst_alert, "summary")));
}
