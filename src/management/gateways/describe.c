/* SPDX-License-Identifier: Apache-2.0 */
/* Puts what is known of the gateways into the API's answers and the metrics. The sentence about a
 * gateway and the advice are made here, so that x400ctl, the console and the list of what needs
 * attention all say the same. */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "base/units.h"
#include "conf/node/keys.h"
#include "management/common/cluster_view.h"
#include "management/common/handlers.h"

#include <errno.h>
#include <string.h>

static bool is_listed(const struct known_gateway *k)
{
    return !k->is_elsewhere || k->best;
}

/* A gateway with a certificate for P1 requires TLS, and one without refuses it. Returns why that
 * does not fit the connector, or NULL. */
static const char *tls_mismatch(const struct conf_object *connector, const json_t *told)
{
    const json_t *certificate = json_object_get(told, "certificate");
    const bool requires_tls =
        certificate && !json_is_true(json_object_get(certificate, "p1-unencrypted"));

    if (!connector || (conf_enum(connector, "tls") != 0) == requires_tls)
        return NULL;
    return requires_tls ? "it requires TLS, which is disabled on its connector"
                        : "its connector uses TLS, which is disabled in the gateway's node "
                          "configuration file";
}

#define LOOPBACK_FAULT "only one cluster node can connect to it, because it uses a loopback address"
#define LOOPBACK_REMEDY                                                                            \
    "Use the address of the gateway's host for p1-listen in its node configuration file and for "  \
    "remote-hosts on its connector, then restart the gateway"

/* Any node may become the home of the connector's queue, and would then call its own machine. If
 * the stack is on loopback too, all nodes share one machine. */
static bool is_hidden_from_nodes(const struct control *c, const struct conf_object *connector)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);
    const struct conf_object *stack =
        connector ? directory_follow(mta_directory(c->p.mta), connector, "stack") : NULL;
    const char *called = stack ? conf_item(connector, "remote-hosts", 0) : NULL;
    const char *own = stack ? conf_item(stack, "local-addresses", 0) : NULL;
    bool has_other_node = false;

    for (size_t i = 0; i < view->node_count; i++)
        has_other_node |= strcmp(view->nodes[i].name, c->p.node) != 0;
    return has_other_node && called && conf_is_local(called) && !(own && conf_is_local(own));
}

/* remedy is the advice if the gateway and its connector do not fit each other, and else NULL. */
static void add_words(json_t *row, const char *program, const char *remedy)
{
    const char *name = x4_json_text(row, "name"), *why = x4_json_text_or(row, "why", "");
    const bool is_told = x4_json_text_is(row, "source", "told");
    const bool is_denied = is_told && x4_json_text(row, "domain") && strstr(why, strerror(EACCES));
    json_t *summary, *command = NULL;
    const char *advice = NULL;

    if (x4_json_text_is(row, "state", "running")) {
        summary = json_sprintf("The gateway %s is running", name);
    } else if (x4_json_text_is(row, "state", "blocked")) {
        summary = json_sprintf("The gateway %s is running, but %s", name, why);
        if (remedy) {
            advice = remedy;
        } else if (x4_json_flag(row, "awaits-mail")) {
            advice = "The next successful delivery resolves this alert, or you can dismiss it";
        } else if (x4_json_text_is(json_object_get(row, "channel"), "state", "closed")) {
            advice = "Reopen the channel when it is ready to carry traffic";
        } else if (json_object_get(row, "channel") && !strstr(why, "keeps failing")) {
            advice = "Check the link, and contact the remote AFTN centre";
        } else if (x4_json_flag(row, "link-fault")) {
            advice = "The gateway keeps retrying. Check the broker, the gateway's targets and "
                     "sources, and the broker settings in its node configuration file";
            command = json_sprintf("journalctl -u %s -n 20", program);
        } else if (is_denied) {
            advice = "Add the gateway's user to the group that has access to the socket (with "
                     "Postfix: usermod -aG postdrop x400gw), and restart the gateway";
            command = json_sprintf("systemctl restart %s", program);
        } else if (is_told && strstr(why, "the mail server is not available")) {
            advice = "Check smtp in the gateway's node configuration file, and start the mail "
                     "server, such as Postfix";
            command = json_string("systemctl start postfix");
        } else {
            advice = is_told ? "The gateway keeps retrying. See its log for details"
                             : "See its log for the cause";
            command = json_sprintf("journalctl -u %s -n 20", program);
        }
    } else if (x4_json_flag(row, "other-answers")) {
        summary = json_sprintf("The gateway %s is not responding: %s", name, why);
        advice = "Assign the gateway a dedicated port, using p1-listen in its node configuration "
                 "file and remote-port on its connector. If it already has one, see its log for "
                 "why it rejects the connection";
        command = json_sprintf("journalctl -u %s -n 20", program);
    } else if (x4_json_text_is(row, "state", "stopped")) {
        summary = json_sprintf("The gateway %s is not running: %s", name, why);
        advice = x4_json_text(row, "connector")
                     ? "Start it"
                     : "Set the gateway's connector attribute, then start the gateway";
        command = json_sprintf("systemctl start %s", program);
    } else {
        summary = json_sprintf("The status of the gateway %s is not known yet", name);
    }
    json_object_update_new(row, json_pack("{s:o, s:s*, s:o*}", "summary", summary, "advice", advice,
                                          "command", command));
}

static const char *effect_of_silence(const struct known_gateway *k, const json_t *last)
{
    if (!last && k->class_id != CONF_SWIM_GATEWAY)
        return "failures of its mail to X.400 raise no alert. Release 0.2.0 does "
               "not report its status";
    if (k->class_id == CONF_SWIM_GATEWAY)
        return "configuration changes do not reach the gateway, and failures of its links to the "
               "broker raise no alert";
    if (k->class_id == CONF_AFTN_GATEWAY)
        return "the gateway accepts no commands, and new cases appear "
               "only in the control position's mailbox";
    return "the gateway defers all mail to X.400";
}

/* Flags a gateway that accepts connections but sends no status reports. A connection test only
 * proves that it accepts mail from X.400. An Internet mail gateway without the control socket
 * defers all mail to X.400, because it uses the socket to check each recipient. last is the
 * gateway's last report, which has "dismissed" if an operator has confirmed that no reports are
 * expected. */
static void add_silence(json_t *row, const struct known_gateway *k, const json_t *last)
{
    const char *node = x4_json_text(last, "node");
    json_t *why =
        json_sprintf("is not reporting to %s%s", node ? "node " : "x400d", node ? node : "");
    const char *effect = effect_of_silence(k, last);

    if (why && !x4_json_flag(last, "dismissed")) {
        json_object_update_new(
            row, json_pack("{s:b, s:o, s:o}", "silent", true, "summary",
                           json_sprintf("The gateway %s accepts connections, but %s",
                                        conf_dn_leaf(k->dn), json_string_value(why)),
                           "advice",
                           json_sprintf(
                               "Start x400d on the gateway's host, or correct the control setting "
                               "in the gateway's node configuration file. Until then, %s",
                               effect)));
        if (last && k->class_id == CONF_GATEWAY)
            json_object_update_new(row, json_pack("{s:s, s:O}", "state", "blocked", "why", why));
    }
    json_decref(why);
}

/* Returns true if a message such as a flight plan has been in the gateway or its folder for longer
 * than the connector's late-urgent limit. */
static bool holds_old_mail(const struct control *c, const struct conf_object *connector,
                           const json_t *told)
{
    const json_t *oldest = json_object_get(json_object_get(told, "channel"), "oldest-open");
    int64_t limit_ms;

    if (!connector || !oldest)
        return false;
    limit_ms = conf_int(connector, "late-urgent") * MINUTE_MS;
    return limit_ms && x4_json_int(oldest, "time-ms") < mta_wall(c->p.mta) - limit_ms;
}

/* Returns the reason why mail cannot pass a gateway that itself reports no fault, and sets *remedy.
 * Returns NULL if there is no such reason. */
static const char *find_blockage(struct control *c, const struct known_gateway *k,
                                 const struct conf_object *connector, const char **remedy)
{
    const json_t *told = json_object_get(k->best, "told");
    const char *tls_fault = told ? tls_mismatch(connector, told) : NULL;

    if (tls_fault) {
        *remedy = "Use the same TLS setting at both ends";
        return tls_fault;
    }
    if (k->unreached && is_hidden_from_nodes(c, connector)) {
        *remedy = LOOPBACK_REMEDY;
        return LOOPBACK_FAULT;
    }
    if (json_is_string(k->unreached)) {
        *remedy = "Check that p1-listen in the gateway's node configuration file matches "
                  "remote-hosts and remote-port on its connector, and that the MTA names and "
                  "passwords match";
        return json_string_value(k->unreached);
    }
    if (holds_old_mail(c, connector, told)) {
        *remedy = "Run x400ctl aftn status to identify the message. Ask the AFTN centre whether "
                  "it is collecting its mail";
        return "a message in its journal has been awaiting collection for longer than late-urgent";
    }
    return NULL;
}

static json_t *row_of(struct control *c, const struct known_gateway *k)
{
    static const char *const observation_keys[] = {
        "state", "why", "since-ms", "source", "node", "other-answers", "awaits-mail", "link-fault"};
    static const char *const report_keys[] = {"program",    "version", "started-ms", "certificate",
                                              "other-side", "counts",  "channel",    "flows"};
    static const char *const persistent_keys[] = {"version", "certificate", "channel"};
    const json_t *last = json_object_get(c->gateways->heard[HEARD_GATEWAYS], k->dn);
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *object = directory_find(directory, k->dn);
    const char *mismatch = NULL;
    const char *remedy = NULL;
    bool has_no_known_fault;
    const struct conf_object *connector = gateway_connector_object(c, k);
    const struct mta_queue *queue = gateway_queue(c, k);
    const json_t *told = json_object_get(k->best, "told");
    json_t *row =
        json_pack("{s:s, s:s, s:s*, s:s*, s:I, s:s}", "gateway", k->dn, "name", conf_dn_leaf(k->dn),
                  "domain", object ? x4_json_text(object->json, "domain") : NULL, "connector",
                  connector ? connector->dn : NULL, "queued",
                  (json_int_t)(queue ? mta_queue_length(queue) : 0), "state", "unknown");

    if (object) {
        json_object_set(row, "aftn-address", json_object_get(object->json, "aftn-address"));
        json_object_set(row, "default-originator",
                        json_object_get(object->json, "default-originator"));
    }
    for (size_t i = 0; i < sizeof(observation_keys) / sizeof(*observation_keys); i++)
        json_object_set(row, observation_keys[i], json_object_get(k->best, observation_keys[i]));
    for (size_t i = 0; i < sizeof(report_keys) / sizeof(*report_keys); i++)
        json_object_set(row, report_keys[i], json_object_get(told, report_keys[i]));
    for (size_t i = 0; i < sizeof(persistent_keys) / sizeof(*persistent_keys); i++)
        json_object_set(row, persistent_keys[i],
                        json_object_get(json_object_get(last, "told"), persistent_keys[i]));
    has_no_known_fault = told ? x4_json_text_is(row, "state", "running") : !k->best;
    if (has_no_known_fault)
        mismatch = find_blockage(c, k, connector, &remedy);
    if (is_hidden_from_nodes(c, connector))
        json_object_set_new(row, "warning",
                            json_string("Other nodes cannot connect to the gateway on a loopback "
                                        "address. " LOOPBACK_REMEDY));
    if (mismatch) {
        json_object_update_new(row, json_pack("{s:s, s:s}", "state", "blocked", "why", mismatch));
        json_object_del(row, "since-ms");
    }
    if (row)
        add_words(row, k->program->unit, remedy);
    if (x4_json_text_is(row, "source", "tested") && x4_json_text_is(row, "state", "running"))
        add_silence(row, k, last);
    return row;
}

json_t *gateways_list(struct control *c)
{
    const struct gateways *all = gateways_current(c);
    json_t *list = json_array();

    for (size_t i = 0; all && i < all->count; i++) {
        if (is_listed(all->known[i]))
            json_array_append_new(list, row_of(c, all->known[i]));
    }
    return list;
}

void control_gateways(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    /* A gateway makes this request only to check that this release accepts its status reports. */
    admin_reply_json(reply,
                     admin_reply_rights(reply) & API_GATEWAY ? json_array() : gateways_list(ctx));
}

void control_aftn_channels(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    json_t *list = gateways_list(ctx);

    (void)query;
    for (size_t i = json_array_size(list); i-- > 0;) {
        if (!x4_json_text(json_array_get(list, i), "aftn-address"))
            json_array_remove(list, i);
    }
    admin_reply_json(reply, list);
}

/* ---- the gateway's words for what P1 cannot say ---------------------------------------------- */

static const struct known_gateway *behind(struct control *c, const char *connector)
{
    const struct gateways *all = gateways_current(c);

    for (size_t i = 0; all && connector && i < all->count; i++) {
        const char *dn = gateway_connector(c, all->known[i]);

        if (dn && is_listed(all->known[i]) && conf_dn_equal(dn, connector))
            return all->known[i];
    }
    return NULL;
}

bool gateways_is_exception(struct slice text)
{
    return slice_find(text, SLICE_LIT("receiving ability")) != NULL;
}

bool gateways_use_connector(const struct control *c, const char *connector)
{
    return c->gateways && behind(c->gateways->task.c, connector);
}

bool gateways_stop_mail(const struct control *c, const char *connector)
{
    const struct known_gateway *k = c->gateways ? behind(c->gateways->task.c, connector) : NULL;
    json_t *row = k ? row_of(c->gateways->task.c, k) : NULL;
    const int64_t ends_ms = x4_json_int(json_object_get(row, "certificate"), "ends-ms");
    const bool certificate_expired = ends_ms && ends_ms <= mta_wall(c->p.mta);
    const bool stops = json_object_get(row, "why") || certificate_expired;

    json_decref(row);
    return stops;
}

void gateways_explain_connector(struct control *c, json_t *state)
{
    const struct known_gateway *k = behind(c, x4_json_text(state, "connector"));
    json_t *failure = json_object_get(state, "failure"), *row;
    json_t *out = json_object_get(json_object_get(state, "flows"), "out");

    if (!k)
        return;
    json_object_set_new(state, "gateway", json_string(k->dn));
    if (gateways_is_exception(slice_str(x4_json_text(state, "last-error"))))
        json_object_set(state, "last-error", k->last_deferral);
    if (gateways_is_exception(slice_str(x4_json_text(out, "why"))))
        json_object_set(out, "why", k->last_deferral);
    row = row_of(c, k);
    if (json_object_get(row, "why"))
        json_object_set(state, "gateway-trouble", json_object_get(row, "summary"));
    if (failure && x4_json_text_is(row, "source", "told") && json_object_get(row, "why")) {
        failure = json_copy(failure); /* The connector shares it with us. */
        json_object_set(failure, "summary", json_object_get(row, "summary"));
        /* If it has stopped or lacks its other side, no attribute is at fault. */
        if (json_object_get(row, "command") ||
            json_object_get(json_object_get(row, "other-side"), "problem"))
            json_object_update_new(failure, json_pack("{s:[], s:[]}", "fields", "peer-fields"));
        json_object_set_new(state, "failure", failure);
        json_object_set(state, "last-error", json_object_get(row, "summary"));
    }
    json_decref(row);
}

json_t *gateways_explain_item(struct control *c, const char *connector, const char *mts_id,
                              struct slice reason)
{
    const struct known_gateway *k = gateways_is_exception(reason) ? behind(c, connector) : NULL;
    char key[DEFERRAL_KEY_SIZE];
    json_t *words;

    if (!k)
        return NULL;
    words = mts_id ? json_object_get(c->gateways->deferrals, records_deferral_key(k, mts_id, key))
                   : NULL;
    return words ? json_incref(words)
                 : json_string(
                       "deferred by the gateway; see tracking or the gateway's log for the reason");
}

/* ---- metrics --------------------------------------------------------------------------------- */

static void put_states(const json_t *list, struct admin_metrics *out)
{
    admin_metric(out, ADMIN_GAUGE, "x400d_gateway_up",
                 "Whether a gateway is running; absent if its state is unknown");
    JSON_FOR(row, list) {
        if (!x4_json_text_is(row, "state", "unknown"))
            admin_metric_value(out, "gateway", x4_json_text(row, "gateway"),
                               !x4_json_text_is(row, "state", "stopped"));
    }
    admin_metric(out, ADMIN_GAUGE, "x400d_gateway_blocked",
                 "Whether a gateway is running but cannot relay mail, for example because its mail "
                 "server is down");
    JSON_FOR(row, list)
        admin_metric_value(out, "gateway", x4_json_text(row, "gateway"),
                           x4_json_text_is(row, "state", "blocked"));
}

/* In a cluster a gateway's figures come from the node that has them first-hand, so that sums over
 * the nodes are right. */
void gateways_metrics(struct control *c, struct admin_metrics *out)
{
    static const struct {
        enum admin_metric_type type;
        const char *name, *group, *member, *help;
        double unit;
    } figures[] = {
        {ADMIN_COUNTER, "x400d_gateway_to_x400_total", "counts", "to-x400",
         "Messages and reports that a gateway has relayed to X.400", 1},
        {ADMIN_COUNTER, "x400d_gateway_from_x400_total", "counts", "from-x400",
         "Messages and reports that a gateway has relayed from X.400", 1},
        {ADMIN_COUNTER, "x400d_gateway_refused_total", "counts", "refused",
         "Recipients of mail to X.400 that a gateway has rejected", 1},
        {ADMIN_COUNTER, "x400d_gateway_returned_total", "counts", "returned",
         "Recipients of mail from X.400 that a gateway has bounced", 1},
        {ADMIN_COUNTER, "x400d_gateway_deferred_total", "counts", "deferred",
         "Transfer attempts from X.400 that a gateway has deferred", 1},
        {ADMIN_GAUGE, "x400d_gateway_certificate_end_timestamp_seconds", "certificate", "ends-ms",
         "Expiry time of a gateway's certificate", SECOND_MS},
        {ADMIN_GAUGE, "x400d_aftn_cases", "channel", "cases",
         "Open cases at the control position of an AFTN gateway", 1},
        {ADMIN_GAUGE, "x400d_aftn_alarms", "channel", "alarms",
         "Open alarms at the control position of an AFTN gateway", 1},
    };
    const char *unnamed = c->cluster_view ? "" : c->p.node;
    json_t *list = gateways_list(c);

    if (json_array_size(list))
        put_states(list, out);
    for (size_t f = 0; json_array_size(list) && f < sizeof(figures) / sizeof(*figures); f++) {
        admin_metric(out, figures[f].type, figures[f].name, figures[f].help);
        JSON_FOR(row, list) {
            const json_t *group = json_object_get(row, figures[f].group);

            if (group && strcmp(x4_json_text_or(row, "node", unnamed), c->p.node) == 0)
                admin_metric_value(out, "gateway", x4_json_text(row, "gateway"),
                                   (double)x4_json_int(group, figures[f].member) / figures[f].unit);
        }
    }
    json_decref(list);
}
