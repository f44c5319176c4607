/* SPDX-License-Identifier: Apache-2.0 */
/* Lists all faults of a gateway: those that it has reported, and those that only x400d can see.
 * The gateway's state, its advice and its alerts are all derived from this list. */
#include "management/gateways/known.h"

#include "conf/node/keys.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"

static void add(json_t *faults, enum fault_cause cause, const char *text, int64_t since_ms)
{
    if (text)
        gateway_faults_add(faults, gateway_fault(cause, text, since_ms));
}

/* ---- faults that only x400d can see ---------------------------------------------------------- */

/* A gateway with a certificate for P1 requires TLS, and one without refuses it. Returns why that
 * does not fit the connector, or NULL. */
static const char *tls_mismatch(const struct conf_object *connector, const json_t *told)
{
    const json_t *certificate = json_object_get(told, "certificate");
    const bool requires_tls = certificate && !x4_json_flag(certificate, "p1-unencrypted");

    if (!told || (conf_enum(connector, "tls") != 0) == requires_tls)
        return NULL;
    return requires_tls ? "it requires TLS, which is disabled on its connector"
                        : "its connector uses TLS, which is disabled in the gateway's node "
                          "configuration file";
}

/* Any node may take over the connector's queue, and would then connect to its own host. If the
 * stack is on loopback too, all nodes share one host. */
bool gateway_is_hidden_from_nodes(const struct control *c, const struct conf_object *connector)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);
    const struct conf_object *stack =
        connector ? directory_follow(mta_directory(c->p.mta), connector, "stack") : NULL;
    const char *called = stack ? conf_item(connector, "remote-hosts", 0) : NULL;
    const char *own = stack ? conf_item(stack, "local-addresses", 0) : NULL;
    const bool share_one_host = own && conf_is_local(own);
    bool has_other_node = false;

    for (size_t i = 0; i < view->node_count; i++)
        has_other_node |= strcmp(view->nodes[i].name, c->p.node) != 0;
    if (!has_other_node || share_one_host)
        return false;
    return called && conf_is_local(called);
}

static void add_connector_faults(json_t *faults, const struct control *c,
                                 const struct known_gateway *k, const struct conf_object *connector)
{
    add(faults, FAULT_TLS_MISMATCH, tls_mismatch(connector, json_object_get(k->best, "told")), 0);
    if (k->unreached && gateway_is_hidden_from_nodes(c, connector))
        add(faults, FAULT_LOOPBACK,
            "only one cluster node can connect to it, because it uses a loopback address", 0);
    add(faults, FAULT_UNREACHED, json_string_value(k->unreached), 0);
}

/* Returns true if a message such as a flight plan has been in the gateway or its folder for longer
 * than the connector's late-urgent limit. */
static bool holds_old_mail(const struct control *c, const struct conf_object *connector,
                           const json_t *told)
{
    const json_t *oldest = json_object_get(json_object_get(told, "channel"), "oldest-open");
    const int64_t limit_ms = conf_int(connector, "late-urgent") * MINUTE_MS;

    return oldest && limit_ms && x4_json_int(oldest, "time-ms") < mta_wall(c->p.mta) - limit_ms;
}

static const char *effect_of_silence(const struct known_gateway *k, const json_t *last)
{
    if (k->class_id == CONF_SWIM_GATEWAY)
        return "configuration changes do not reach it, and failures of its links to the broker "
               "raise no alert";
    if (!last)
        return "failures of its mail to X.400 raise no alert";
    if (k->class_id == CONF_AFTN_GATEWAY)
        return "it accepts no commands, and new cases appear only in the control position's "
               "mailbox";
    return "it defers all mail to X.400";
}

/* A connection test only proves that the gateway accepts mail from X.400, so its other faults
 * remain. An Internet mail gateway that has lost the control socket cannot check recipients. The
 * last report has "dismissed" if an operator has confirmed that no reports are expected. */
static void add_silence(json_t *faults, const struct control *c, const struct known_gateway *k)
{
    const json_t *last = json_object_get(c->gateways->heard[HEARD_GATEWAYS], k->dn);
    const char *node = x4_json_text(last, "node");
    const bool defers_mail = last && k->class_id == CONF_GATEWAY;
    json_t *text = json_sprintf("is not reporting to %s%s, so %s", node ? "node " : "x400d",
                                node ? node : "", effect_of_silence(k, last));

    if (!x4_json_flag(last, "dismissed"))
        add(faults, defers_mail ? FAULT_CONTROL_LOST : FAULT_SILENT, json_string_value(text), 0);
    json_decref(text);
    JSON_FOR(fault, json_object_get(json_object_get(last, "told"), "faults")) {
        if (!x4_json_text_is(fault, "object", FAULT_OF_OTHER_SIDE))
            gateway_faults_add(faults, service_fault_from_json(fault));
    }
}

static enum fault_cause cause_of_stop(const json_t *observation, bool has_connector)
{
    if (x4_json_flag(observation, "other-answers"))
        return FAULT_OTHER_ANSWERS;
    return has_connector ? FAULT_NOT_RUNNING : FAULT_NO_CONNECTOR;
}

json_t *gateway_faults(const struct control *c, const struct known_gateway *k)
{
    const struct conf_object *connector = gateway_connector_object(c, k);
    const json_t *told = json_object_get(k->best, "told");
    const char *why = x4_json_text(k->best, "why");
    const int64_t since_ms = x4_json_int(k->best, "since-ms");
    const bool is_tested = x4_json_text_is(k->best, "source", "tested");
    const json_t *reported = json_object_get(told, "faults");
    json_t *faults = json_array();

    if (x4_json_text_is(k->best, "state", "stopped"))
        add(faults, cause_of_stop(k->best, connector != NULL), why, since_ms);
    else if (is_tested && why)
        add(faults, FAULT_BUSY, why, since_ms);
    else if (is_tested)
        add_silence(faults, c, k);
    /* Stopping the gateway does not fix its faults. */
    if (connector)
        add_connector_faults(faults, c, k, connector);
    JSON_FOR(fault, reported)
        gateway_faults_add(faults, service_fault_from_json(fault));
    if (connector && holds_old_mail(c, connector, told))
        add(faults, FAULT_OLD_MAIL,
            "a message in its journal has been awaiting collection for longer than late-urgent", 0);
    return faults;
}
