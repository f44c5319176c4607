/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about gateways, and about the cases of an AFTN gateway. A stopped or blocked gateway
 * raises an alert even if nothing is queued, because mail from its other side is then queued where
 * the MTA cannot see it. */
#include "base/units.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/certificates.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"
#include "store/shared.h"

#include <stdlib.h>

/* Restarting a healthy gateway raises no alert. */
enum { RESTART_MS = 2 * SECOND_MS };

/* A disabled connector shows that the gateway is meant to be out of use. */
static bool is_disabled(const struct subject *s, const json_t *gateway)
{
    const char *dn = x4_json_text(gateway, "connector");
    const struct conf_object *connector =
        dn ? directory_find(mta_directory(control_mta(s->c)), dn) : NULL;

    return connector && !conf_bool(connector, "enabled");
}

static bool is_faulty(const struct subject *s, const json_t *gateway, const char *state)
{
    return x4_json_text_is(gateway, "state", state) && !is_disabled(s, gateway);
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

static const char *fault_of_gateway(const struct subject *s)
{
    return fault_key(s, x4_json_text(s->gateway, "connector"), OUTBOUND);
}

static const char *fault_of_certificate(const struct subject *s)
{
    return TEXT("gateway-certificate:%s", x4_json_text_or(s->gateway, "gateway", ""));
}

static const char *queued_sentence(const struct subject *s, size_t queued)
{
    if (!queued)
        return "";
    return TEXT("%zu %s queued for it. ", queued, queued == 1 ? "message is" : "messages are");
}

static void describe(const struct subject *s, struct finding *f, const char *headline,
                     const char *opening)
{
    const size_t queued = (size_t)x4_json_int(s->gateway, "queued");
    const char *waiting = queued_sentence(s, queued);
    const char *advice = x4_json_text_or(s->gateway, "advice", "");

    if (!waiting)
        return;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->since_ms = x4_json_int(s->gateway, "since-ms");
    f->count = queued ? queued : 1;
    f->fault = fault_of_gateway(s);
    f->headline = TEXT("The gateway %s %s", x4_json_text_or(s->gateway, "name", ""), headline);
    f->text = TEXT("The gateway %s %s. %s%s", opening, x4_json_text_or(s->gateway, "why", ""),
                   waiting, advice);
    f->summary = TEXT("%s. %s%s", x4_json_text_or(s->gateway, "summary", ""), waiting, advice);
    offer(f, x4_json_text(s->gateway, "aftn-address") ? "aftn-channel" : "gateway", NULL);
    if (x4_json_text(s->gateway, "command"))
        offer(f, "command", TEXT("%s", x4_json_text_or(s->gateway, "command", "")));
    if (x4_json_flag(s->gateway, "silent") || x4_json_flag(s->gateway, "awaits-mail"))
        offer_to_dismiss_program(f);
}

static bool may_be_restarting(const struct subject *s)
{
    const int64_t stopped_ms = mta_wall(control_mta(s->c)) - x4_json_int(s->gateway, "since-ms");
    const json_t *flows = json_object_get(s->gateway, "flows");
    const bool was_healthy = !x4_json_int(json_object_get(flows, "in"), "failures") &&
                             !x4_json_int(json_object_get(flows, "out"), "failures");
    const bool has_just_stopped = stopped_ms >= 0 && stopped_ms < RESTART_MS;

    return was_healthy && has_just_stopped && !x4_json_int(s->gateway, "queued");
}

bool gateway_is_stopped(const struct subject *s, struct finding *f)
{
    if (!is_faulty(s, s->gateway, "stopped") || may_be_restarting(s))
        return false;
    f->is_worse = true; /* Unlike a blocked gateway, a stopped gateway cannot recover by itself. */
    if (x4_json_flag(s->gateway, "other-answers"))
        describe(s, f, "is not responding", "is not responding:");
    else
        describe(s, f, "is not running", "is not running:");
    return true;
}

/* Open associations can outlast a certificate. An alert that is grouped under the certificate is
 * not notified, so a failed circuit, broker or disk must keep its own row. */
static bool is_blocked_only_by_tls(const json_t *gateway)
{
    const json_t *outbound = json_object_get(json_object_get(gateway, "flows"), "out");
    const char *why = x4_json_text_or(gateway, "why", "");

    if (x4_json_text(json_object_get(gateway, "other-side"), "problem"))
        return false;
    if (x4_json_flag(gateway, "link-fault") || x4_json_int(outbound, "failures"))
        return false;
    if (strstr(why, "its connector cannot connect"))
        return strstr(why, "TLS") || strstr(why, "certificate");
    return strstr(why, "TLS failed") != NULL; /* from the gateway, which reports only a text */
}

bool gateway_is_blocked(const struct subject *s, struct finding *f)
{
    if (!is_faulty(s, s->gateway, "blocked"))
        return false;
    if (x4_json_flag(s->gateway, "link-fault"))
        describe(s, f, "has a failing target or source", "is running, but");
    else
        describe(s, f, "is blocked", "is running, but");
    if (is_blocked_only_by_tls(s->gateway)) {
        f->causes[0] = fault_of_certificate(s);
        f->causes[1] = certificate_fault_of_connector(s, x4_json_text(s->gateway, "connector"));
    }
    return true;
}

bool gateway_is_silent(const struct subject *s, struct finding *f)
{
    if (!x4_json_flag(s->gateway, "silent") || !is_faulty(s, s->gateway, "running"))
        return false;
    describe(s, f, "is not reporting to x400d", "");
    f->text = f->summary;
    f->fault = NULL; /* Mail still flows, so do not group late mail under this alert. */
    return true;
}

bool gateway_is_outdated(const struct subject *s, struct finding *f)
{
    const char *version = x4_json_text(s->gateway, "version");

    if (!version || strverscmp(version, "0.4") >= 0 || is_disabled(s, s->gateway))
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->headline = TEXT("The gateway %s is outdated", x4_json_text_or(s->gateway, "name", ""));
    f->text = TEXT("It runs release %s, which does not enforce the restrictions on security labels "
                   "and spoofed senders. Upgrade and restart the gateway",
                   version);
    offer(f, "gateway", NULL);
    return true;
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
        certificate_is_due("certificate", days) ? certificate_expiry_text(s->arena, days) : NULL;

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

/* Groups the alarms caused by a failed AFTN circuit with the alert for the blocked gateway. Some
 * alarms remain open after the circuit has recovered, until an operator confirms them. */
static void attribute_to_circuit(const struct subject *s, struct finding *f)
{
    const bool is_recent = mta_wall(control_mta(s->c)) - f->since_ms < AFTERMATH_MS;
    const bool is_working = x4_json_text_is(s->gateway, "state", "running") &&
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
        f->fault = fault_of_gateway(s);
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
        f->fault = fault_of_gateway(s);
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
