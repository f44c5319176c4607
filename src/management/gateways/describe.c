/* SPDX-License-Identifier: Apache-2.0 */
/* Puts what is known of the gateways into the API's answers and the metrics. The sentence about a
 * gateway and the advice are made here, so that x400ctl, the console and the list of what needs
 * attention all say the same. */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "base/units.h"
#include "management/common/cluster_view.h"
#include "management/common/handlers.h"

#include <string.h>

static bool is_listed(const struct known_gateway *k)
{
    return !k->is_elsewhere || k->best;
}

/* Sets the members that describe the gateway by its first fault. */
static void add_state(json_t *row, const json_t *first, const char *unit)
{
    const struct service_fault fault = service_fault_from_json(first);
    const struct fault_kind *kind = &fault_kinds[fault.cause];
    const char *name = x4_json_text(row, "name");
    const bool is_stopped = kind->effect == EFFECT_NOT_RUNNING;

    if (!first) {
        json_object_set_new(row, "summary",
                            json_sprintf(x4_json_text_is(row, "state", "running")
                                             ? "The gateway %s is running"
                                             : "The status of the gateway %s is not known yet",
                                         name));
        return;
    }
    json_object_update_new(
        row, json_pack("{s:o, s:s*, s:o*}", "summary", gateways_fault_summary(name, &fault),
                       "advice", kind->advice, "command", fault_command(fault.cause, unit)));
    gateway_fault_add_flags(row, fault.cause);
    if (kind->flags & FAULT_IS_SILENCE)
        json_object_set_new(row, "silent", json_true());
    if (kind->effect == EFFECT_NEEDS_REVIEW)
        return;
    if (x4_json_text_is(row, "state", "running"))
        json_object_del(row, "since-ms");
    json_object_update_new(row, json_pack("{s:s, s:s}", "state", is_stopped ? "stopped" : "blocked",
                                          "why", fault.text));
}

json_t *gateways_fault_summary(const char *name, const struct service_fault *fault)
{
    const struct fault_kind *kind = &fault_kinds[fault->cause];

    if (kind->effect == EFFECT_NOT_RUNNING)
        return json_sprintf("The gateway %s %s: %s", name, kind->headline, fault->text);
    return json_sprintf("The gateway %s is running, but %s", name, fault->text);
}

/* A starting gateway may briefly miss its mail server, which Pacemaker starts after it. If that
 * fault took the blame for the connector's older outage, the outage would be notified again. */
static bool is_brief_within_outage(const struct mta_queue *queue, const json_t *fault,
                                   int64_t now_ms)
{
    const struct flow *out = queue ? &queue->flows[MTA_WAY_OUT].flow : NULL;
    const int64_t minute_ago_ms = now_ms - MINUTE_MS;

    if (!out || !out->failures || out->failing_since_ms > minute_ago_ms)
        return false;
    return x4_json_int(fault, "since-ms") > minute_ago_ms;
}

static void remember_blame(const struct control *c, struct known_gateway *k, const json_t *faults)
{
    const int64_t now_ms = mta_wall(c->p.mta);

    if (service_faults_first(faults, FAULT_OUTBOUND))
        k->recovered_ms = INT64_MAX;
    else if (k->recovered_ms > now_ms)
        k->recovered_ms = now_ms;
    for (enum fault_direction direction = 0; direction < FAULT_UNDIRECTED; direction++) {
        json_t *first = service_faults_first(faults, direction);
        const bool keeps_blame = direction == FAULT_OUTBOUND && k->blamed[direction] &&
                                 is_brief_within_outage(gateway_queue(c, k), first, now_ms);

        if (first && !keeps_blame)
            x4_json_replace(&k->blamed[direction], json_incref(first));
    }
}

static json_t *row_of(struct control *c, const struct known_gateway *k)
{
    static const char *const observation_keys[] = {"state", "since-ms", "source", "node",
                                                   "other-answers"};
    static const char *const report_keys[] = {"program",     "version",    "started-ms",
                                              "certificate", "other-side", "counts",
                                              "channel",     "flows",      "listen-addresses"};
    static const char *const persistent_keys[] = {"version", "certificate", "channel"};
    const json_t *last = json_object_get(c->gateways->heard[HEARD_GATEWAYS], k->dn);
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *object = directory_find(directory, k->dn);
    json_t *faults = gateway_faults(c, k);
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
    if (gateway_is_hidden_from_nodes(c, connector))
        json_object_set_new(row, "warning",
                            json_sprintf("Other nodes cannot connect to the gateway on a loopback "
                                         "address. %s",
                                         fault_kinds[FAULT_LOOPBACK].advice));
    if (row)
        add_state(row, json_array_get(faults, 0), k->program->unit);
    json_object_set_new(row, "faults", faults);
    return row;
}

json_t *gateways_list(struct control *c)
{
    const struct gateways *all = gateways_current(c);
    json_t *list = json_array();

    for (size_t i = 0; all && i < all->count; i++) {
        json_t *row = is_listed(all->known[i]) ? row_of(c, all->known[i]) : NULL;

        remember_blame(c, all->known[i], json_object_get(row, "faults"));
        json_array_append_new(list, row);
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

const char *gateways_blamed_object(struct control *c, const char *connector,
                                   enum fault_direction direction)
{
    const struct known_gateway *k = behind(c, connector);

    return x4_json_text_or(k ? k->blamed[direction] : NULL, "object", FAULT_OF_OTHER_SIDE);
}

bool gateways_recovered_after(struct control *c, const char *connector, int64_t failed_ms)
{
    const struct known_gateway *k = behind(c, connector);

    return k && k->recovered_ms != INT64_MAX && failed_ms <= k->recovered_ms;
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

bool gateways_cannot_send(struct control *c, const char *connector)
{
    const struct known_gateway *k = c->gateways ? behind(c, connector) : NULL;
    json_auto_t *row = k ? row_of(c, k) : NULL;

    if (!x4_json_text_is(row, "state", "blocked"))
        return x4_json_text_is(row, "state", "stopped");
    JSON_FOR(fault, json_object_get(row, "faults")) {
        if (!x4_json_text_is(fault, "direction", "in"))
            return true;
    }
    return false;
}

void gateways_explain_connector(struct control *c, json_t *state)
{
    const struct known_gateway *k = behind(c, x4_json_text(state, "connector"));
    json_t *failure = json_object_get(state, "failure"), *row;
    json_t *out = json_object_get(json_object_get(state, "flows"), "out");
    const struct mta_queue *queue = k ? gateway_queue(c, k) : NULL;

    if (!k)
        return;
    json_object_set_new(state, "gateway", json_string(k->dn));
    if (queue && queue->failed_transfers.last_outcome == MTA_TRANSFER_DEFERRED) {
        if (!failure && *x4_json_text_or(state, "last-error", ""))
            json_object_set(state, "last-error", k->last_deferral);
        if (queue->flows[MTA_WAY_OUT].stage == MTA_STAGE_TRANSFER)
            json_object_set(out, "why", k->last_deferral);
    }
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

json_t *gateways_explain_item(struct control *c, const struct mta_item *item, const char *mts_id)
{
    const struct mta_failed_transfers *failed = &item->queue->failed_transfers;
    const bool may_be_deferred = failed->last_outcome == MTA_TRANSFER_DEFERRED || !failed->last_ms;
    const struct known_gateway *k = may_be_deferred ? behind(c, item->queue->dn) : NULL;
    char key[DEFERRAL_KEY_SIZE];
    json_t *words;

    if (!k)
        return NULL;
    words = mts_id ? json_object_get(c->gateways->deferrals, records_deferral_key(k, mts_id, key))
                   : NULL;
    if (words || item->place != MTA_PLACE_WAITING)
        return json_incref(words);
    return json_string("deferred by the gateway; see tracking or the gateway's log for the reason");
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
