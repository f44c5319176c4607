/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about gateways, and about the cases of an AFTN gateway. A stopped or blocked gateway
 * raises an alert even if nothing is queued, because mail from its other side is then queued where
 * the MTA cannot see it. */
#include "base/units.h"
#include "conf/directory/index/served.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/certificates.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"
#include "store/shared.h"

#include <stdlib.h>

/* Restarting a healthy gateway raises no alert. */
enum { RESTART_MS = 2 * SECOND_MS };

/* A disabled connector shows that the gateway is meant to be out of use. */
bool gateway_is_disabled(const struct subject *s, const json_t *gateway)
{
    const char *dn = x4_json_text(gateway, "connector");
    const struct conf_object *connector =
        dn ? directory_find(mta_directory(control_mta(s->c)), dn) : NULL;

    return connector && !conf_bool(connector, "enabled");
}

static bool is_faulty(const struct subject *s, const json_t *gateway, const char *state)
{
    return x4_json_text_is(gateway, "state", state) && !gateway_is_disabled(s, gateway);
}

const json_t *gateway_of_connector(const struct subject *s, const char *dn)
{
    JSON_FOR(gateway, s->gateways) {
        if (x4_json_text_is(gateway, "connector", dn))
            return gateway;
    }
    return NULL;
}

const json_t *gateway_of_queue(const struct subject *s)
{
    return gateway_of_connector(s, s->queue->dn);
}

bool gateway_explains_queue(const struct subject *s)
{
    const json_t *gateway = gateway_of_queue(s);

    if (!gateway)
        return false;
    return is_faulty(s, gateway, "stopped") || is_faulty(s, gateway, "blocked");
}

const char *gateway_fault_key(const struct subject *s, const char *connector, const char *object)
{
    return connector ? TEXT("gateway %s %s", object, connector) : NULL;
}

/* While a gateway is stopped, its other faults are shown under that alert. */
static void attribute_to(const struct subject *s, struct finding *f, const char *object)
{
    const char *connector = x4_json_text(s->gateway, "connector");

    f->fault = gateway_fault_key(s, connector, object);
    if (x4_json_text_is(s->gateway, "state", "stopped") && strcmp(object, FAULT_OF_PROCESS) != 0)
        f->causes[0] = gateway_fault_key(s, connector, FAULT_OF_PROCESS);
}

static const char *fault_of_certificate(const struct subject *s)
{
    return TEXT("gateway-certificate:%s", x4_json_text_or(s->gateway, "gateway", ""));
}

/* The queue's length says nothing about inbound mail, or about a single target. */
static size_t queued_by_fault(const struct subject *s)
{
    if (s->gateway_fault.direction == FAULT_INBOUND || s->gateway_fault.cause == FAULT_TARGET)
        return 0;
    return (size_t)x4_json_int(s->gateway, "queued");
}

/* Describes the subject's fault if it has this effect. */
static bool describe(const struct subject *s, struct finding *f, enum fault_effect effect)
{
    const struct service_fault *fault = &s->gateway_fault;
    const struct fault_kind *kind = &fault_kinds[fault->cause];
    const struct conf_object *gateway = directory_find(mta_directory(control_mta(s->c)),
                                                       x4_json_text_or(s->gateway, "gateway", ""));
    const size_t queued = queued_by_fault(s);
    json_t *summary, *command;

    if (kind->effect != effect || !gateway || gateway_is_disabled(s, s->gateway))
        return false;
    summary = gateways_fault_summary(conf_dn_leaf(gateway->dn), fault);
    command = fault_command(fault->cause, conf_served_by(gateway)->unit);
    f->object = TEXT("%s", gateway->dn);
    if (fault_affects(fault->direction, FAULT_INBOUND))
        f->inbound_connector = TEXT("%s", x4_json_text_or(s->gateway, "connector", ""));
    if (fault_affects(fault->direction, FAULT_OUTBOUND))
        f->outbound_connector = TEXT("%s", x4_json_text_or(s->gateway, "connector", ""));
    f->since_ms = fault->since_ms;
    f->count = queued ? queued : 1;
    f->headline = TEXT("The gateway %s %s", conf_dn_leaf(gateway->dn), kind->headline);
    f->text = summary ? TEXT("%s", json_string_value(summary)) : NULL;
    if (f->text && queued)
        f->text = TEXT("%s. %zu %s queued for the gateway", f->text, queued,
                       queued == 1 ? "message is" : "messages are");
    if (f->text && kind->advice)
        f->text = TEXT("%s. %s", f->text, kind->advice);
    f->summary = f->text;
    attribute_to(s, f, fault->object);
    offer(f, x4_json_text(s->gateway, "aftn-address") ? "aftn-channel" : "gateway", NULL);
    if (command)
        offer(f, "command", TEXT("%s", json_string_value(command)));
    if ((kind->flags & (FAULT_AWAITS_MAIL | FAULT_IS_SILENCE)) &&
        !x4_json_text_is(s->gateway, "state", "stopped"))
        offer_to_dismiss_program(f);
    json_decref(summary);
    json_decref(command);
    return true;
}

bool gateway_is_stopped(const struct subject *s, struct finding *f)
{
    const int64_t stopped_ms = mta_wall(control_mta(s->c)) - s->gateway_fault.since_ms;
    const bool was_healthy = json_array_size(json_object_get(s->gateway, "faults")) == 1;
    const bool may_be_restarting = was_healthy && stopped_ms >= 0 && stopped_ms < RESTART_MS;

    if (may_be_restarting && !x4_json_int(s->gateway, "queued"))
        return false;
    f->is_worse = true; /* Notify the stop even if one of its symptoms has been notified. */
    return describe(s, f, EFFECT_NOT_RUNNING);
}

/* Returns the key of the gateway's fault with this cause, or NULL if it has no such fault. */
static const char *key_of_cause(const struct subject *s, enum fault_cause cause)
{
    const struct service_fault fault = gateway_fault(cause, "", 0);

    if (!service_faults_find(json_object_get(s->gateway, "faults"), &fault))
        return NULL;
    return gateway_fault_key(s, x4_json_text(s->gateway, "connector"), fault.object);
}

static void add_root_causes(const struct subject *s, struct finding *f, const char *connector)
{
    const char *certificate_of_mta = certificate_fault_of_connector(s, connector);

    switch (s->gateway_fault.cause) {
    case FAULT_TARGET:
    case FAULT_SOURCE: f->causes[0] = key_of_cause(s, FAULT_BROKER); break;
    /* If the state's disk also holds the outgoing folder, filling it makes the circuit fail too. */
    case FAULT_CIRCUIT: f->causes[0] = key_of_cause(s, FAULT_STORAGE); break;
    case FAULT_INBOUND_FAILS: f->causes[0] = STORE_FAULT; break;
    case FAULT_UNREACHED:
    case FAULT_MTA_CREDENTIALS:
        f->causes[0] = certificate_of_mta ? fault_of_certificate(s) : NULL;
        f->causes[1] = certificate_of_mta;
        f->causes[2] = key_of_cause(s, FAULT_TLS_MISMATCH);
        break;
    case FAULT_MTA_UNAVAILABLE:
        f->causes[0] = STORE_FAULT;
        f->causes[1] = certificate_of_mta;
        f->causes[2] = key_of_cause(s, FAULT_TLS_MISMATCH);
        break;
    default: break;
    }
}

bool gateway_is_blocked(const struct subject *s, struct finding *f)
{
    const struct service_fault *fault = &s->gateway_fault;
    const char *connector = x4_json_text(s->gateway, "connector");
    const struct mta_queue *queue = connector ? mta_find_queue(control_mta(s->c), connector) : NULL;
    const bool is_air_traffic =
        policy_is_air_traffic(s->c, x4_json_text_or(s->gateway, "gateway", ""));
    const bool may_clear = describe(s, f, EFFECT_MAY_CLEAR);

    if (!may_clear && !describe(s, f, EFFECT_STOPS_MAIL))
        return false;
    if (strcmp(fault->object, FAULT_OF_OTHER_SIDE) != 0)
        f->part = TEXT("%s", fault->object);
    if (fault->cause == FAULT_CHANNEL_CLOSED) /* Acknowledging it does not cover a dead circuit. */
        f->part = "closed";
    f->needs_operator = !may_clear || is_air_traffic;
    if (!f->needs_operator)
        f->state = "retrying";
    if (queue && f->text && fault->cause == FAULT_TARGET)
        swim_describe_backlog(s, f, queue);
    if (queue && mta_is_home(queue) && fault->direction == FAULT_OUTBOUND)
        f->queue = queue;
    if (!f->causes[0])
        add_root_causes(s, f, connector);
    return true;
}

bool gateway_is_silent(const struct subject *s, struct finding *f)
{
    return describe(s, f, EFFECT_NEEDS_REVIEW);
}

bool gateway_is_on_loopback(const struct subject *s, struct finding *f)
{
    const char *warning = x4_json_text(s->gateway, "warning");

    if (!warning || !is_faulty(s, s->gateway, "running"))
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->headline = TEXT("Only one node can connect to the gateway %s",
                       x4_json_text_or(s->gateway, "name", ""));
    f->text = TEXT("%s", warning);
    offer(f, "gateway", NULL);
    return true;
}

bool gateway_certificate_is_due(const struct subject *s, struct finding *f)
{
    const json_t *certificate = json_object_get(s->gateway, "certificate");
    const int64_t days = certificate_days_left(s->c, certificate);
    const char *when =
        certificate_is_due(s->c, certificate) ? certificate_expiry_text(s->arena, days) : NULL;

    if (!when)
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->file = TEXT("%s", x4_json_text_or(certificate, "file", ""));
    f->headline = TEXT("The certificate of the gateway %s %s",
                       x4_json_text_or(s->gateway, "name", ""), days ? "expires soon" : when);
    f->text =
        TEXT("The gateway's certificate %s %s. Replace it and its key; no restart is required",
             x4_json_text_or(certificate, "file", ""), when);
    offer(f, "gateway", NULL);
    return true;
}

bool gateway_certificate_expired(const struct subject *s, struct finding *f)
{
    if (certificate_days_left(s->c, json_object_get(s->gateway, "certificate")) != 0)
        return false;
    f->fault = fault_of_certificate(s);
    return gateway_certificate_is_due(s, f);
}

/* ---- the control position of an AFTN gateway ------------------------------------------------- */

/* A message can be delivered before the gateway's next poll reports its case. Other nodes learn of
 * that up to two seconds later. */
enum { CASE_FOLLOWS_MS = SECOND_MS, CASE_SPREADS_MS = 3 * SECOND_MS };

bool aftn_alarm_covers(const struct subject *s, const struct control_alert *alert)
{
    const bool is_fresh =
        llabs(mta_wall(control_mta(s->c)) - alert->first_ms) <
        (store_is_shared(control_store(s->c)) ? CASE_SPREADS_MS : CASE_FOLLOWS_MS);
    const json_t *gateway;

    for (size_t i = 0; alert->mts_id && (gateway = json_array_get(s->gateways, i)) != NULL; i++) {
        const json_t *channel = json_object_get(gateway, "channel");
        const json_t *cases = json_object_get(json_object_get(channel, "alarm"), "distress");

        if (x4_json_text(gateway, "aftn-address") &&
            (is_fresh || json_object_get(cases, alert->mts_id) ||
             gateways_is_confirming(s->c, alert->mts_id)))
            return true;
    }
    return false;
}

static bool has_circuit_fault(const struct subject *s)
{
    JSON_FOR(fault, json_object_get(s->gateway, "faults")) {
        if (x4_json_text_is(fault, "object", FAULT_OF_OTHER_SIDE))
            return true;
    }
    return false;
}

/* Groups the alarms caused by a failed AFTN circuit with the alert for the blocked gateway. Some
 * alarms remain open after the circuit has recovered, until an operator confirms them. */
static void attribute_to_circuit(const struct subject *s, struct finding *f)
{
    const bool is_recent = mta_wall(control_mta(s->c)) - f->since_ms < AFTERMATH_MS;
    const bool is_working = !x4_json_text_is(s->gateway, "state", "unknown") &&
                            !has_circuit_fault(s) &&
                            !x4_json_text(json_object_get(s->gateway, "channel"), "problem");
    const bool has_recovered = is_working && !is_recent;

    /* If the whole outage happened while x400d was stopped, nobody has been notified yet. */
    if (has_recovered && f->since_ms < s->c->p.started_ms)
        return;
    f->part = "circuit";
    f->newest = 0;
    f->is_immediate = is_recent;
    f->is_aftermath = has_recovered;
    if (!has_recovered)
        attribute_to(s, f, FAULT_OF_OTHER_SIDE);
}

/* Reports all alarms of a gateway as one finding, so that the alert is not resolved until the last
 * alarm is closed. */
bool aftn_has_alarm(const struct subject *s, struct finding *f)
{
    const json_t *channel = json_object_get(s->gateway, "channel");
    const json_t *alarm = json_object_get(channel, "alarm");
    const char *origin = x4_json_text(alarm, "origin");

    if (!alarm)
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->since_ms = x4_json_int(alarm, "time-ms");
    f->count = (size_t)x4_json_int(channel, "alarms");
    f->newest = f->since_ms;
    f->urgent = true;
    f->is_immediate = true;
    f->is_distress = json_object_get(alarm, "distress") != NULL;
    f->is_aftermath = x4_json_flag(alarm, "announced"); /* Its notice has been notified. */
    f->headline =
        TEXT("%s (gateway %s)%s%s", x4_json_text_or(alarm, "title", ""),
             x4_json_text_or(s->gateway, "name", ""), origin ? ": " : "", origin ? origin : "");
    if (f->headline)
        f->text = TEXT("%s. %zu alarm%s to be confirmed at the control position", f->headline,
                       f->count, f->count == 1 ? " needs" : "s need");
    f->summary = f->text;
    offer(f, "aftn-cases", TEXT("%s", x4_json_text_or(alarm, "case", "")));
    if (x4_json_flag(channel, "only-circuit-alarms"))
        attribute_to_circuit(s, f);
    return true;
}

bool aftn_has_cases(const struct subject *s, struct finding *f)
{
    const json_t *channel = json_object_get(s->gateway, "channel");
    const json_int_t count = x4_json_int(channel, "cases") - x4_json_int(channel, "alarms");

    if (count <= 0)
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->count = (size_t)count;
    f->headline = TEXT("The gateway %s has %zu open case%s",
                       x4_json_text_or(s->gateway, "name", ""), f->count, plural(f->count));
    f->text = TEXT("%zu case%s action at the control position", f->count,
                   count == 1 ? " needs" : "s need");
    offer(f, "aftn-cases", NULL);
    if (x4_json_flag(channel, "only-circuit-cases")) {
        f->part = "circuit";
        attribute_to(s, f, FAULT_OF_OTHER_SIDE);
    }
    return true;
}

bool aftn_holds_distress(const struct subject *s, struct finding *f)
{
    if (!x4_json_int(json_object_get(s->gateway, "channel"), "held-distress") ||
        !aftn_has_cases(s, f))
        return false;
    f->is_distress = f->urgent = true;
    f->headline = TEXT("The gateway %s still holds a distress message (SS)",
                       x4_json_text_or(s->gateway, "name", ""));
    return true;
}
