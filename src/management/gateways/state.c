/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks whether each configured gateway is running. A gateway reports its status every two seconds
 * and at shutdown. A gateway that does not report is tested with a connection (calls.c). */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "base/units.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "mta/active/active.h"
#include "mta/requeue/diversion.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    TICK_MS = SECOND_MS,
    DESCRIPTION_MAX = 64 * KIB,
    TAKEOVER_S = 30, /* A copy may replace a gateway that has not reported for this long. */
};

struct known_gateway *gateway_find(const struct gateways *all, const char *dn)
{
    for (size_t i = 0; dn && i < all->count; i++) {
        if (conf_dn_equal(all->known[i]->dn, dn))
            return all->known[i];
    }
    return NULL;
}

/* If no connector is configured for the gateway, use the connector that the gateway reported, which
 * it finds by its MTA name. */
const struct conf_object *gateway_connector_object(const struct control *c,
                                                   const struct known_gateway *k)
{
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *o = directory_find(directory, k->dn);
    const char *reported = x4_json_text_or(json_object_get(k->best, "told"), "connector", "");

    return directory_find(directory,
                          o ? x4_json_text_or(o->json, "connector", reported) : reported);
}

const char *gateway_connector(const struct control *c, const struct known_gateway *k)
{
    const struct conf_object *o = gateway_connector_object(c, k);

    return o ? o->dn : NULL;
}

const struct mta_queue *gateway_queue(const struct control *c, const struct known_gateway *k)
{
    const char *dn = gateway_connector(c, k);

    return dn ? mta_find_queue(c->p.mta, dn) : NULL;
}

static json_t *faults_of(const json_t *observation)
{
    return json_object_get(json_object_get(observation, "told"), "faults");
}

/* Stores the gateway's fault. Otherwise, after a restart of x400d, a stopped gateway would appear
 * healthy until its first test. */
static void remember_fault(struct gateways *all, const char *dn, json_t *observation)
{
    const json_t *last = json_object_get(all->heard[HEARD_FAULTS], dn);
    const char *why = x4_json_text(observation, "why");
    const bool has_same_faults =
        json_array_size(faults_of(last)) == json_array_size(faults_of(observation));
    const bool has_changed =
        why ? !x4_json_text_is(last, "why", why) || !has_same_faults : last != NULL;

    if (has_changed)
        observations_set(all, HEARD_FAULTS, dn, why ? observation : NULL);
}

/* ---- the gateways of the configuration ------------------------------------------------------- */

static struct known_gateway *find_or_add(struct gateways *all, const struct conf_object *o)
{
    const char *dn = o->dn;
    struct known_gateway *k = gateway_find(all, dn);

    if (k)
        return k;
    if (all->count == KNOWN_GATEWAYS_MAX)
        return NULL;
    k = calloc(1, sizeof(*k));
    if (!k)
        return NULL;
    snprintf(k->dn, sizeof(k->dn), "%s", dn);
    k->program = conf_served_by(o);
    k->class_id = o->class_->id;
    k->best = json_incref(json_object_get(all->heard[HEARD_FAULTS], dn));
    k->own = store_is_shared(control_store(all->task.c)) ? NULL : json_incref(k->best);
    k->unreached =
        json_incref(json_object_get(json_object_get(all->heard[HEARD_GATEWAYS], dn), "unreached"));
    k->heard_at = control_now(all->task.c);
    k->test_at = k->heard_at + SILENCE_MS;
    all->known[all->count++] = k;
    task_wake_in(all, TICK_MS);
    return k;
}

static void free_known(struct known_gateway *k)
{
    json_decref(k->own);
    json_decref(k->best);
    json_decref(k->last_deferral);
    json_decref(k->unreached);
    json_decref(k->channel);
    json_decref(k->blamed[FAULT_INBOUND]);
    json_decref(k->blamed[FAULT_OUTBOUND]);
    free(k);
}

struct gateways *gateways_current(struct control *c)
{
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *site, *o = NULL;
    struct gateways *all = c->gateways;
    size_t kept = 0;

    if (!all || all->revision == directory_revision(directory))
        return all;
    all->revision = directory_revision(directory);
    for (size_t i = 0; i < all->count; i++) {
        if (directory_find(directory, all->known[i]->dn)) {
            all->known[kept++] = all->known[i];
        } else {
            remember_fault(all, all->known[i]->dn, NULL);
            observations_set(all, HEARD_GATEWAYS, all->known[i]->dn, NULL);
            observations_set(all, HEARD_DISMISSALS, all->known[i]->dn, NULL);
            free_known(all->known[i]);
        }
    }
    all->count = kept;
    site = directory_above(directory, mta_server(c->p.mta), CONF_SITE);
    while (site && (o = conf_next_served(directory, o))) {
        struct known_gateway *k;

        if (!conf_is_gateway(o->class_) || !conf_dn_is_below(o->dn, site->dn))
            continue;
        k = find_or_add(all, o);
        if (k) {
            k->is_elsewhere = conf_gateway_is_elsewhere(directory, o, mta_server(c->p.mta));
            k->reachability_test_at = 0;
        }
    }
    return all;
}

/* ---- observations ---------------------------------------------------------------------------- */

/* A live status report takes precedence over other observations. Otherwise the newer one wins. */
static bool is_better(const json_t *observation, const json_t *best)
{
    if (!best)
        return true;
    if (is_reporting(observation) != is_reporting(best))
        return is_reporting(observation);
    return x4_json_int(observation, "as-of-ms") > x4_json_int(best, "as-of-ms");
}

static void keep_if_better(struct known_gateway *k, json_t *observation)
{
    if (json_is_object(observation) && is_better(observation, k->best))
        x4_json_replace(&k->best, json_incref(observation));
}

/* If the gateway's state has not changed, "since-ms" defaults to its previous value. */
void gateway_set_observation(struct gateways *all, struct known_gateway *k, json_t *observation)
{
    const struct control *c = all->task.c;
    const char *state = x4_json_text_or(observation, "state", "");
    const bool is_same_state = x4_json_text_is(k->best, "state", state);
    const bool is_still_reporting = is_reporting(observation) && is_reporting(k->own);

    if (!observation)
        return;
    if (!json_object_get(observation, "since-ms"))
        json_object_set_new(
            observation, "since-ms",
            json_integer(is_same_state ? x4_json_int(k->best, "since-ms") : mta_wall(c->p.mta)));
    json_object_set_new(
        observation, "as-of-ms",
        json_integer(is_still_reporting ? x4_json_int(k->own, "as-of-ms") : mta_wall(c->p.mta)));
    if (c->cluster_view)
        json_object_set_new(observation, "node", json_string(c->p.node));
    x4_json_replace(&k->own, observation);
    x4_json_replace(&k->best, json_incref(observation));
    if (!c->cluster_view)
        remember_fault(all, k->dn, observation);
}

json_t *gateways_published(const struct control *c)
{
    const struct gateways *all = c->gateways;
    json_t *observations, *unreached;

    if (!all)
        return NULL;
    observations = json_object();
    if (!observations)
        return NULL;
    unreached = json_object();
    for (size_t i = 0; i < all->count; i++) {
        const struct known_gateway *k = all->known[i];
        const struct mta_queue *q = gateway_queue(c, k);

        json_object_set(observations, k->dn, k->own);
        /* Publish null (unknown) unless this node owns the queue. Other nodes may still read this
         * value after this node has become the owner. */
        json_object_set(unreached, k->dn, q && mta_is_home(q) ? k->unreached : json_null());
    }
    return json_pack("{s:o, s:o, s:o, s:o}", "sightings", observations, "unreached", unreached,
                     "deferrals", json_copy(all->latest), "console-addresses",
                     programs_console_addresses(c));
}

static void merge_node_observations(struct gateways *all, const struct cluster_node *node)
{
    json_t *row = x4_json_parse(node->figures);
    const json_t *published = json_object_get(row, "gateways");
    char dn[CONF_DN_MAX + 1];

    for (size_t i = 0; i < all->count; i++) {
        struct known_gateway *k = all->known[i];
        json_t *unreached = json_object_get(json_object_get(published, "unreached"), k->dn);
        const struct mta_queue *queue = gateway_queue(all->task.c, k);
        const bool node_owns_queue = queue && mta_queue_home(queue) == node->epoch;

        keep_if_better(k, json_object_get(json_object_get(published, "sightings"), k->dn));
        if (published && node_owns_queue && !json_is_null(unreached))
            x4_json_replace(&k->unreached, json_incref(unreached));
    }
    JSON_FOR_MEMBER(key, words, json_object_get(published, "deferrals")) {
        struct known_gateway *k;

        snprintf(dn, sizeof(dn), "%.*s", (int)strcspn(key, "\n"), key);
        k = gateway_find(all, dn);
        if (k && json_is_string(words) &&
            records_keep_deferral(all->deferrals, KEPT_DEFERRALS_MAX, key, words))
            x4_json_replace(&k->last_deferral, json_incref(words));
    }
    json_decref(row);
}

/* An observation disappears with the node that published it, so every node keeps the last fault
 * until it has newer information. The reports of a running gateway are not kept, because they would
 * make it appear alive indefinitely. */
static void remember_in_cluster(struct gateways *all, struct known_gateway *k)
{
    json_t *last = json_object_get(all->heard[HEARD_FAULTS], k->dn);

    if (!is_reporting(last))
        keep_if_better(k, last);
    remember_fault(all, k->dn, is_reporting(k->best) ? NULL : k->best);
}

/* The gist, which decides whether the store is updated, must include every value that an alert
 * depends on. */
void gateway_save_report(struct gateways *all, const struct known_gateway *k)
{
    json_t *reported = json_object_get(k->best, "told");
    json_t *channel = json_object_get(reported, "channel");

    if (is_reporting(k->best))
        observations_update(
            all, HEARD_GATEWAYS, k->dn,
            json_pack("{s:s*, s:O, s:O*}", "node", x4_json_text(k->best, "node"), "told", reported,
                      "unreached", k->unreached),
            json_pack("[O?, O?, s?, O?, O?, I, I]", k->unreached,
                      json_object_get(reported, "faults"), x4_json_text(reported, "version"),
                      json_object_get(reported, "certificate"), json_object_get(channel, "alarm"),
                      (json_int_t)x4_json_int(channel, "alarms"),
                      (json_int_t)x4_json_int(channel, "cases")));
}

static bool reports_probation(const struct known_gateway *k)
{
    return x4_json_flag(json_object_get(json_object_get(k->best, "told"), "other-side"),
                        "probation");
}

/* P1 has no way to accept mail and also ask for other routes to be preferred. All queues are
 * visited, because a gateway may have been removed or given another connector. */
static void steer_routing(const struct gateways *all)
{
    struct mta *mta = all->task.c->p.mta;
    const struct mta_queue *avoided[KNOWN_GATEWAYS_MAX];
    size_t count = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (reports_probation(all->known[i]))
            avoided[count++] = gateway_queue(all->task.c, all->known[i]);
    }
    for (struct mta_queue *q = mta_next_queue(mta, NULL); q; q = mta_next_queue(mta, q)) {
        bool is_avoided = false;

        for (size_t i = 0; i < count; i++)
            is_avoided |= avoided[i] == q;
        if (is_avoided == q->is_gateway_on_probation)
            continue;
        q->is_gateway_on_probation = is_avoided;
        mta_diversion_wake_connector(q);
    }
}

static void tick(void *ctx)
{
    struct gateways *all = ctx;
    struct control *c = all->task.c;
    const struct cluster_snapshot *view = cluster_snapshot(c);

    gateways_current(c);
    for (size_t i = 0; i < all->count; i++) {
        struct known_gateway *k = all->known[i];

        if (is_reporting(k->own) && control_now(c) >= k->heard_at + SILENCE_MS)
            gateway_set_observation(all, k,
                                    json_pack("{s:s, s:s*, s:O}", "state",
                                              x4_json_text(k->own, "why") ? "blocked" : "unknown",
                                              "why", x4_json_text(k->own, "why"), "told",
                                              json_object_get(k->own, "told")));
        x4_json_replace(&k->best, json_incref(k->own));
    }
    for (const struct cluster_node *n = view->nodes; n && n < view->nodes + view->node_count; n++) {
        if (!n->dead && !cluster_node_is_silent(c, n) && n->epoch != store_epoch(control_store(c)))
            merge_node_observations(all, n);
    }
    for (size_t i = 0; i < all->count; i++) {
        gateway_save_report(all, all->known[i]);
        if (c->cluster_view)
            remember_in_cluster(all, all->known[i]);
        gateway_test_if_due(all, all->known[i]);
        records_log_suppressed(all, all->known[i]);
    }
    steer_routing(all);
    if (all->count)
        task_wake_in(all, TICK_MS);
}

/* ---- gateway reports ------------------------------------------------------------------------- */

/* Returns the members of an ObservedGateway that this release supports, or NULL if any is
 * invalid. */
static json_t *read_description(json_t *given)
{
    static const char *const names[] = {"program",         "version",  "mta-name", "connector",
                                        "started-ms",      "stopping", "counts",   "certificate",
                                        "other-side",      "port",     "flows",    "faults",
                                        "listen-addresses"};
    json_t *reported;

    if (json_dumpb(given, NULL, 0, JSON_COMPACT) > DESCRIPTION_MAX ||
        json_unpack_ex(given, NULL, JSON_VALIDATE_ONLY,
                       "{s:s, s:s, s:s, s?s, s?s, s:I, s:b, s:{s:I, s:I, s:I, s:I, s:I}, "
                       "s?{s:s, s:I}, s?{s:I, s?s}, s?I, s?[], s?{}}",
                       "program", "version", "mta-name", "object", "connector", "started-ms",
                       "stopping", "counts", "to-x400", "from-x400", "refused", "returned",
                       "deferred", "certificate", "file", "ends-ms", "other-side", "since-ms",
                       "problem", "port", "faults", "listen-addresses"))
        return NULL;
    reported = json_object();
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
        json_object_set_new(reported, names[i], json_deep_copy(json_object_get(given, names[i])));
    return reported;
}

/* A gateway that has not loaded its settings cannot report its DN, so it is identified by the MTA
 * name that it uses in binds. */
static struct known_gateway *find_reporting_gateway(struct gateways *all, const json_t *given)
{
    const struct directory *directory = mta_directory(all->task.c->p.mta);
    const char *dn = x4_json_text(given, "object");
    const struct conf_object *object = dn ? directory_find(directory, dn) : NULL;

    if (object && conf_is_gateway(object->class_))
        return find_or_add(all, object);
    for (size_t i = 0; i < all->count; i++) {
        const struct conf_object *connector = gateway_connector_object(all->task.c, all->known[i]);

        if (connector && slice_eq_nocase(slice_str(conf_str(connector, "remote-mta-name")),
                                         slice_str(x4_json_text(given, "mta-name"))))
            return all->known[i];
    }
    return NULL;
}

/* A restarted gateway has not detected its faults yet, so the previous faults remain until it has
 * repeated its checks. A fault keeps its start time even if its cause changes, so that its grace
 * period ends. */
static void continue_faults(json_t *reported, const json_t *last, bool is_starting, int64_t now_ms)
{
    json_t *faults = json_object_get(reported, "faults");

    JSON_FOR(old, json_object_get(last, "faults")) {
        if (is_starting) {
            gateway_faults_add(faults, service_fault_from_json(old));
            json_object_set(reported, "flows", json_object_get(last, "flows"));
        }
        JSON_FOR(fault, faults) {
            if (json_equal(json_object_get(fault, "object"), json_object_get(old, "object")) &&
                x4_json_int(old, "since-ms") <= now_ms)
                json_object_set(fault, "since-ms", json_object_get(old, "since-ms"));
        }
    }
}

static json_t *observation_from_report(json_t *reported)
{
    const json_t *first = json_array_get(json_object_get(reported, "faults"), 0);
    json_t *blocked;

    if (x4_json_flag(reported, "stopping"))
        return json_pack("{s:s, s:s, s:s, s:O}", "source", "told", "state", "stopped", "why",
                         "it was stopped", "told", reported);
    if (!first)
        return json_pack("{s:s, s:s, s:O, s:O}", "source", "told", "state", "running", "since-ms",
                         json_object_get(reported, "started-ms"), "told", reported);
    blocked = json_pack("{s:s, s:s, s:s*, s:O*, s:O}", "source", "told", "state", "blocked", "why",
                        x4_json_text(first, "text"), "since-ms", json_object_get(first, "since-ms"),
                        "told", reported);
    gateway_fault_add_flags(blocked, service_fault_from_json(first).cause);
    return blocked;
}

static void accept_report(struct gateways *all, struct known_gateway *k, json_t *reported,
                          const json_t *body)
{
    const int64_t started_ms = x4_json_int(reported, "started-ms");
    const int64_t serial = x4_json_int(body, "serial");
    const json_t *last =
        json_object_get(json_object_get(all->heard[HEARD_GATEWAYS], k->dn), "told");
    const bool is_starting = x4_json_flag(json_object_get(body, "gateway"), "starting") ||
                             started_ms != x4_json_int(last, "started-ms");

    json_object_set(reported, "channel",
                    k->channel ? k->channel : json_object_get(last, "channel"));
    continue_faults(reported, last, is_starting, mta_wall(all->task.c->p.mta));
    gateway_set_observation(all, k, observation_from_report(reported));
    gateway_save_report(all, k);
    steer_routing(all);
    k->heard_at = control_now(all->task.c);
    k->test_at = k->heard_at + SILENCE_MS;
    if (started_ms != k->started_ms || serial != k->serial)
        records_process(all, k, body);
    if (started_ms != k->started_ms)
        k->reachability_test_at = 0;
    k->started_ms = started_ms;
    k->serial = serial;
}

static bool admit_instance(struct gateways *all, const struct known_gateway *k, const json_t *body,
                           struct admin_reply *reply)
{
    const struct mta_queue *queue = gateway_queue(all->task.c, k);
    const bool is_stopping = x4_json_flag(json_object_get(body, "gateway"), "stopping");
    const struct instance_report report = {directory_find(mta_directory(all->task.c->p.mta), k->dn),
                                           json_object_get(body, "instance"),
                                           is_stopping ? 0 : TAKEOVER_S};

    if (report.instance && !instance_admit(all, &report, reply))
        return false;
    /* A connector to a loopback address leads the node on the copy's host to the copy. */
    if (queue && instance_has_copy(all, report.service))
        mta_want_queue(all->task.c->p.mta, queue, true);
    return true;
}

void gateway_receive_report(struct gateways *all, const json_t *body, struct admin_reply *reply)
{
    json_t *given = json_object_get(body, "gateway");
    json_t *reported = read_description(given);
    const char *fault = reported ? records_validate(body) : "gateway: must be an ObservedGateway";
    struct known_gateway *k = !fault ? find_reporting_gateway(all, given) : NULL;
    const unsigned kinds = admin_reply_rights(reply) & API_GATEWAY;

    if (fault) {
        admin_reply_error(reply, X4_EINVAL, "%s", fault);
    } else if (!instance_is_valid(json_object_get(body, "instance"))) {
        admin_reply_error(reply, X4_EINVAL, "instance: must be a ServiceInstance");
    } else if (!k) {
        admin_reply_error(reply, X4_ENOTFOUND, "gateway not found in the configuration");
    } else if (kinds && !(kinds & k->program->rights)) {
        admin_reply_error(
            reply, X4_EDENIED,
            "permission denied: the client is not authorized for this type of gateway");
    } else if (control_commits_wait(all->task.c)) {
        /* The gateway buffers a limited number of records and sends them again. */
        admin_reply_error(reply, X4_EAGAIN, "the database is not responding");
    } else if (admit_instance(all, k, body, reply)) {
        const json_t *dismissal = json_object_get(all->heard[HEARD_DISMISSALS], k->dn);

        accept_report(all, k, reported, body);
        admin_reply_json(reply, json_pack("{s:i, s:b, s:O*, s:O*, s:O*, s:O*}", "valid-s",
                                          SILENCE_MS / SECOND_MS, "heeds-probation", true, "faults",
                                          json_object_get(reported, "faults"), "flows",
                                          json_object_get(reported, "flows"), "dismissed-ms",
                                          json_object_get(dismissal, "heard-ms"), "dismissed",
                                          json_object_get(dismissal, "object")));
    }
    json_decref(reported);
}

/* ---- lifecycle ------------------------------------------------------------------------------- */

static void clear(void *ctx)
{
    struct gateways *all = ctx;

    for (size_t i = 0; i < all->count; i++)
        free_known(all->known[i]);
    for (size_t i = 0; i < HEARD_KINDS; i++) {
        json_decref(all->heard[i]);
        json_decref(all->fetched[i]);
    }
}

struct gateways *gateways_new(struct control *c)
{
    struct gateways *all = task_new_with_timer(c, NULL, sizeof(*all), clear, tick);

    if (!all)
        return NULL;
    all->revision = -1;
    list_init(&all->waiters);
    all->deferrals = task_keep(all, json_object());
    all->latest = task_keep(all, json_object());
    all->tracked = task_keep(all, json_object());
    observations_load(all);
    task_wake_in(all, TICK_MS);
    return all;
}
