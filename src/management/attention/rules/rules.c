/* SPDX-License-Identifier: Apache-2.0 */
/* Runs each rule of policy.c for every subject in its scope, such as every connector. This happens
 * every second while the console is open. */
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"
#include "management/monitor/monitor.h"
#include "management/queue/statistics.h"
#include "mta/active/active.h"

const char *connector_filter(const struct subject *s, const char *connector, const char *more)
{
    char quoted[2 * CONF_DN_MAX + 1];
    size_t len = 0;

    for (const char *p = connector; *p && len + 2 < sizeof(quoted); p++) {
        if (*p == '"' || *p == '\\')
            quoted[len++] = '\\';
        quoted[len++] = *p;
    }
    if (!more)
        return NULL;
    return TEXT("connector=\"%.*s\"%s%s", (int)len, quoted, *more ? " " : "", more);
}

const char *fault_key(const struct subject *s, const char *dn, enum direction direction)
{
    if (!dn || direction == UNDIRECTED)
        return NULL;
    if (gateway_of_connector(s, dn))
        return gateway_fault_key(
            s, dn,
            gateways_blamed_object(s->c, dn,
                                   direction == INBOUND ? FAULT_INBOUND : FAULT_OUTBOUND));
    return TEXT("%s %s", direction == INBOUND ? "in" : "out", dn);
}

static struct finding default_finding(const struct subject *s, const struct rule *rule)
{
    struct finding f = {.rule = rule, .count = 1, .duty = s->duty};

    switch (rule->scope) {
    case EACH_FAULT: f.urgent = true; break;
    case EACH_CONNECTOR:
    case EACH_QUEUE:
        f.queue = s->queue;
        f.object = s->queue->dn;
        f.count = s->queue->count - s->queue->held_count;
        f.urgent = s->queue->census.rank[MTA_RANK_URGENT].count > 0;
        f.is_in_maintenance =
            s->connector.maintenance_until_ms && !(rule->flags & DESPITE_MAINTENANCE);
        break;
    default: break;
    }
    return f;
}

/* In a cluster, the node that reports a gateway's faults may not have its queue, so their symptoms
 * cannot be grouped under them. That node cannot see late urgent mail, which must be notified even
 * during a grace period. */
static bool is_reported_with_gateway(const struct subject *s, const struct finding *f)
{
    const json_t *gateway = s->queue ? gateway_of_queue(s) : NULL;

    if (!gateway || f->rule->direction != OUTBOUND || mta_does_upkeep(s->c->p.mta))
        return false;
    if (f->urgent && !policy_is_air_traffic(s->c, s->queue->dn))
        return false;
    if (service_faults_first(json_object_get(gateway, "faults"), FAULT_OUTBOUND))
        return gateway_explains_queue(s);
    /* The symptoms outlast the fault until the connector's next attempt. */
    return connections_fail(s) &&
           gateways_recovered_after(s->c, s->queue->dn,
                                    s->queue->flows[MTA_WAY_OUT].flow.failed_ms);
}

static void test_rules(const struct subject *s, enum scope scope)
{
    const bool is_about_console = scope == EACH_CONSOLE || scope == EACH_PEER;

    if (s->duty && !mta_is_home(s->duty))
        return;
    /* Late mail, silent gateways and the like are normal in an inquiry, which refuses the fixes. */
    if (scope != EACH_FAULT && mta_is_inquiry(s->c->p.mta))
        return;
    for (const struct rule *rule = policy_rules; rule->name; rule++) {
        struct finding f;

        if (rule->scope != scope)
            continue;
        f = default_finding(s, rule);
        if (!rule->applies(s, &f) || !f.headline || !f.text)
            continue;
        if (is_about_console && x4_json_flag(s->console, "missed"))
            offer_to_dismiss_program(&f);
        if (!f.fault)
            f.fault = fault_key(s, f.object, rule->direction);
        f.is_explained |= f.is_in_maintenance || is_reported_with_gateway(s, &f);
        s->found(s->ctx, &f);
    }
}

/* In a cluster, a connector's events are reported by the node that reports its other alerts, so
 * that they can be grouped together. */
static void test_incidents(struct subject s)
{
    const struct mta_queue *upkeep = s.duty;

    for (s.incident = incidents_of_alerts(&s); s.incident; s.incident = s.incident->next) {
        const char *dn = s.incident->alerts->connector;
        const struct mta_queue *queue = dn ? mta_find_queue(s.c->p.mta, dn) : NULL;
        const bool is_partner =
            queue && directory_find(mta_directory(s.c->p.mta), dn) && !gateway_of_connector(&s, dn);

        s.duty = is_partner ? queue : upkeep;
        test_rules(&s, EACH_INCIDENT);
    }
}

static void test_flow(void *ctx, const char *dn, enum mta_way way, struct mta_flow *flow)
{
    struct subject *s = ctx;

    s->object = flow->flow.failures ? directory_find(mta_directory(s->c->p.mta), dn) : NULL;
    if (!s->object || s->object->class_->id == CONF_CONNECTOR)
        return;
    s->name = conf_dn_leaf(dn);
    s->way = way;
    s->failing[way]++;
    s->flow = flow;
    test_rules(s, EACH_FLOW);
}

static void test_drops(struct subject s)
{
    JSON_FOR(drop, s.drops) {
        s.drop = drop;
        test_rules(&s, EACH_DROP);
        JSON_FOR(fault, json_object_get(drop, "faults")) {
            s.drop_fault = fault;
            test_rules(&s, EACH_DROP_FAULT);
        }
    }
}

static void test_copies(struct subject s)
{
    json_t *copies = programs_copies(s.c);

    for (size_t i = 0; (s.copy = json_array_get(copies, i)) != NULL; i++)
        test_rules(&s, EACH_COPY);
    json_decref(copies);
}

static void test_gateway(struct subject s)
{
    JSON_FOR(fault, json_object_get(s.gateway, "faults")) {
        s.gateway_fault = service_fault_from_json(fault);
        test_rules(&s, EACH_GATEWAY_FAULT);
    }
    test_rules(&s, EACH_GATEWAY);
}

void attention_find_of_gateways(struct control *c, finding_fn *found, void *ctx)
{
    json_t *gateways = gateways_list(c);
    struct arena arena;
    struct subject s = {.c = c, .arena = &arena, .found = found, .ctx = ctx, .gateways = gateways};

    arena_init(&arena, CONTROL_ARENA);
    for (size_t i = 0; (s.gateway = json_array_get(gateways, i)) != NULL; i++)
        test_gateway(s);
    arena_free(&arena);
    json_decref(gateways);
}

static void test_failures(struct subject s, const json_t *failures, enum scope scope)
{
    JSON_FOR_MEMBER(host, failure, failures) {
        s.name = host;
        s.failure = failure;
        test_rules(&s, scope);
    }
}

void attention_find(struct control *c, struct arena *arena, finding_fn *found, void *ctx)
{
    struct subject s = {.c = c, .arena = arena, .found = found, .ctx = ctx};
    json_t *faults = control_faults(c);
    json_t *gateways = gateways_list(c);
    json_t *agents = programs_agents(c);
    json_t *consoles = programs_consoles(c);
    json_t *files = trust_files(c->p.connectors);
    json_t *nodes = c->cluster_view && mta_does_upkeep(c->p.mta) ? control_all_nodes(c) : NULL;

    s.gateways = gateways;
    s.drops = agents;
    s.has_faults = json_array_size(faults) > 0;
    queue_statistics_refresh(c->statistics);
    for (size_t i = 0; (s.fault = json_array_get(faults, i)) != NULL; i++)
        test_rules(&s, EACH_FAULT);
    json_decref(faults);
    for (size_t i = 0; (s.file = json_array_get(files, i)) != NULL; i++) {
        s.has_unusable_file |= x4_json_text(s.file, "problem") != NULL;
        test_rules(&s, EACH_FILE);
    }
    json_decref(files);
    for (size_t i = 0; (s.console = json_array_get(consoles, i)) != NULL; i++) {
        const json_t *peers = json_object_get(s.console, "peers");

        test_rules(&s, EACH_CONSOLE);
        for (size_t k = 0; (s.peer = json_array_get(peers, k)) != NULL; k++)
            test_rules(&s, EACH_PEER);
    }
    while ((s.queue = mta_next_queue(c->p.mta, s.queue)) != NULL) {
        if (!connector_figures(s.queue, &s.connector))
            continue;
        s.duty = s.queue;
        s.name = conf_dn_leaf(s.queue->dn);
        test_rules(&s, EACH_CONNECTOR);
        if (s.queue->count)
            test_rules(&s, EACH_QUEUE);
    }
    s.duty = mta_find_queue(c->p.mta, "(quarantine)");
    test_rules(&s, QUARANTINE);
    s.duty = mta_find_queue(c->p.mta, "(deferred)");
    test_rules(&s, RULE_HOLDS);
    s.duty = mta_find_queue(c->p.mta, MTA_UPKEEP_QUEUE);
    test_rules(&s, ONCE);
    mta_each_flow(c->p.mta, test_flow, &s);
    for (size_t i = 0; (s.gateway = json_array_get(gateways, i)) != NULL; i++)
        test_gateway(s);
    test_drops(s);
    test_copies(s);
    for (size_t i = 0; (s.token = json_array_get(tokens_in_use(c), i)) != NULL; i++)
        test_rules(&s, EACH_TOKEN);
    test_incidents(s);
    for (size_t i = 0; (s.node = json_array_get(nodes, i)) != NULL; i++)
        test_rules(&s, EACH_NODE);
    json_decref(nodes);
    test_failures(s, route_watch_destinations(c->route_watch), EACH_UNROUTED);
    failures_expire(c);
    test_failures(s, c->failures.crashed, EACH_CRASH);
    test_failures(s, c->failures.missing, EACH_MISSING_HOST);
    s.duty = NULL;
    test_rules(&s, THIS_NODE);
    json_decref(gateways);
    json_decref(agents);
    json_decref(consoles);
}
