/* SPDX-License-Identifier: Apache-2.0 */
/* Provides the statistics of the running MTA for /v1/status, /v1/cluster and /metrics, and collects
 * its current faults, such as a full disk or an unresponsive database. */
#include "base/units.h"
#include "conf/directory/edit/partner_sheet.h"
#include "management/common/context.h"
#include "management/common/handlers.h"
#include "management/events/alerts.h"
#include "management/gateways/gateways.h"
#include "management/mailbox/dead_letters.h"
#include "management/monitor/monitor.h"
#include "management/queue/statistics.h"
#include "management/storage/disk_usage.h"
#include "mta/accept/inbound.h"
#include "mta/core/node.h"
#include "mta/spool/damage.h"
#include "store/bulk.h"
#include "store/database.h"
#include "store/sqlite/wal_audit.h"

#include <stdio.h>
#include <time.h>

void control_add_fault(json_t *faults, const char *kind, const char *object, json_t *text)
{
    json_array_append_new(
        faults, json_pack("{s:s, s:s, s:o}", "kind", kind, "object", object, "text", text));
}

bool control_is_user_listener_fault(const struct control *c, const json_t *fault)
{
    const struct conf_object *stack =
        directory_find(mta_directory(c->p.mta), x4_json_text_or(fault, "object", ""));

    return stack && conf_serves_users(stack);
}

static void add_store_fault(const struct control *c, json_t *list, json_t *text)
{
    control_add_fault(list, "store", c->p.store_path, text);
}

/* Adds a fault that is independent of the store's other faults, and has its own alert. */
static void add_store_part_fault(const struct control *c, json_t *list, const char *part,
                                 json_t *text)
{
    json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:o}", "kind", "store", "object",
                                          c->p.store_path, "part", part, "text", text));
}

static void add_conditions(const struct control *c, json_t *list, enum database_condition from,
                           enum database_condition to)
{
    static const char *const words[DATABASE_CONDITIONS] = {
        [DATABASE_UNREACHABLE] = "cannot connect",
        [DATABASE_WRONG_SERVER] = "points to the wrong server",
        [DATABASE_POOLED] = "cannot be used through this connection pooler",
        [DATABASE_FORGETFUL] = "has lost commits",
        [DATABASE_LOCKED] = "commits are blocked",
        [DATABASE_AWAITS_STANDBY] = "commits are waiting for the standby",
        [DATABASE_FULL] = "is full",
        [DATABASE_UNFIT] = "has the wrong schema",
        [DATABASE_FAILING] = "is failing",
        [DATABASE_SLOW] = "is slow",
        [DATABASE_UNSAFE] = "may lose accepted mail in a crash or failover",
        [DATABASE_OLD_SNAPSHOT] = "is growing because of an old snapshot",
        [DATABASE_UNKEPT] = "maintenance (reclaiming space or upgrading) failed",
        [DATABASE_WARNS] = "reported a warning",
        [DATABASE_STANDBY_GONE] = "is missing a standby",
        [DATABASE_STANDBY_STRANDED] = "has a standby that is not streaming",
        [DATABASE_STANDBY_BEHIND] = "has a standby that is behind",
        [DATABASE_HAS_FORGOTTEN] = "has lost commits",
        [DATABASE_POSSIBLE_LOSS] = "may have lost commits",
    };

    for (enum database_condition i = from; i < to; i++) {
        char text[512];
        const size_t len = (size_t)snprintf(text, sizeof(text), "%s: ", words[i]);

        if (store_has_condition(control_store(c), i, text + len, sizeof(text) - len))
            add_store_fault(c, list, control_text(slice_str(text)));
    }
}

static int64_t required_mib(const struct control *c)
{
    const int64_t octets = mta_required_space(c->p.mta);

    return octets > 0 ? octets / MIB : 0;
}

static void add_store_faults(const struct control *c, json_t *list)
{
    struct store *store = control_store(c);
    const int64_t left = store_free_space(store) / MIB;
    const int64_t wanted = required_mib(c);
    int error;
    const char *fault = store_write_fault(store, &error);
    const struct log_audit *audit = store_log_audit(store);
    char largest[CONTROL_TEXT];

    disk_usage_name_largest(c->disk_usage, largest, sizeof(largest));
    add_conditions(c, list, 0, DATABASE_FIRST_WARNING);
    if (fault && !store_reports_as_condition(store, error))
        add_store_fault(c, list,
                        json_sprintf("cannot be written, %s: %s", x4_strerror(error), fault));
    if (left < wanted)
        add_store_fault(
            c, list,
            json_sprintf("only %lld MiB free, %lld MiB required: refusing new messages%s",
                         (long long)left, (long long)wanted, largest));
    if (mta_is_inquiry(c->p.mta))
        add_store_part_fault(
            c, list, "inquiry",
            json_string(
                "was opened with --inquiry: it is only read, and no mail is received or sent"));
    if (audit && audit->has_copy && log_audit_has_copy(audit->files, audit->database))
        add_store_part_fault(c, list, "log",
                             json_sprintf("has lost commits because its write-ahead log was "
                                          "damaged: see event 20104, then %s",
                                          log_audit_advice(audit->files, audit->database)));
    if (mta_has_damage(c->p.mta))
        control_add_fault(
            list, "content", c->p.store_path,
            json_string("has damaged or missing messages: see event 20101, and run x400d --check"));
}

/* Lost commits cannot be repaired, so this fault lasts until an operator acknowledges its
 * events. */
static void add_lost_commits(const struct control *c, json_t *list)
{
    const int64_t count = control_count_losses(c);

    if (count)
        control_add_fault(list, "database", c->p.store_path,
                          json_sprintf("%s lost commits, and accepted mail may be lost: see event "
                                       "%d for the period affected (%lld not acknowledged)",
                                       control_loss_is_unproven(c) ? "may have" : "has",
                                       EVENT_DATABASE_FORGETFUL, (long long)count));
}

void control_set_path_fault(struct control *c, const char *path, const char *text)
{
    if (!c->path_faults)
        c->path_faults = json_object();
    if (text)
        json_object_set_new(c->path_faults, path, json_string(text));
    else
        json_object_del(c->path_faults, path);
}

static void add_path_faults(const struct control *c, json_t *list)
{
    const char *path;
    json_t *text;

    json_object_foreach(c->path_faults, path, text)
    {
        control_add_fault(list, "path", path, json_copy(text));
    }
}

json_t *control_faults(const struct control *c)
{
    json_t *list = json_array();

    control_add_node_faults(c, list);
    add_path_faults(c, list);
    if (!json_object_get(c->path_faults, c->p.store_path))
        add_store_faults(c, list);
    add_lost_commits(c, list);
    connectors_add_faults(c->p.connectors, list);
    return list;
}

void control_describe(const struct control *c, char *text, size_t size)
{
    json_t *list = control_faults(c);
    const json_t *first = json_array_get(list, 0);

    snprintf(text, size, "healthy");
    if (first)
        snprintf(text, size, "problems: %zu; %s: %s", json_array_size(list),
                 x4_json_text(first, "object"), x4_json_text(first, "text"));
    json_decref(list);
}

static json_t *zone_json(int64_t now_ms)
{
    const time_t now = (time_t)(now_ms / SECOND_MS);
    struct tm local = {.tm_zone = "UTC"};

    localtime_r(&now, &local);
    return json_pack("{s:s, s:i}", "name", local.tm_zone, "offset-s", (int)local.tm_gmtoff);
}

static void add_machine(const struct control *c, json_t *body)
{
    const struct conf_object *server = mta_server(c->p.mta);
    const int64_t now = mta_wall(c->p.mta);

    json_object_update_new(body, json_pack("{s:s, s:I, s:o, s:{s:I, s:I}}", "server", server->dn,
                                           "now-ms", (json_int_t)now, "zone", zone_json(now),
                                           "disk", "free-mib",
                                           (json_int_t)(store_free_space(control_store(c)) / MIB),
                                           "limit-mib", (json_int_t)required_mib(c)));
    disk_usage_describe(c->disk_usage, json_object_get(body, "disk"));
}

/* Adds the list to body unless it is empty, and takes its reference. */
static void put_unless_empty(json_t *body, const char *name, json_t *list)
{
    if (json_array_size(list))
        json_object_set(body, name, list);
    json_decref(list);
}

json_t *control_counts(const struct control *c)
{
    const struct mta *mta = c->p.mta;
    const struct mta_counters *n = mta_counters(mta);
    json_int_t queued = 0, held = 0, waiting = 0;
    json_t *body = json_object();

    for (struct mta_queue *q = mta_next_queue(mta, NULL); q; q = mta_next_queue(mta, q)) {
        queued += (json_int_t)q->count;
        held += (json_int_t)q->held_count;
        waiting += (json_int_t)q->waiting_count;
    }
    const struct {
        const char *name;
        json_int_t value;
    } numbers[] = {
        {"associations", connectors_association_count(c->p.connectors)},
        {"users", connectors_count_users(c->p.connectors).bound},
        {"queued", queued},
        {"held", held},
        {"deferred", waiting},
        {"received", (json_int_t)n->received},
        {"submitted", (json_int_t)n->submitted},
        {"sent", (json_int_t)n->sent},
        {"delivered", (json_int_t)n->delivered},
        {"non-delivered", (json_int_t)n->non_delivered},
        {"reports", (json_int_t)n->reports_made},
        {"duplicates", (json_int_t)n->duplicates},
        {"quarantined", (json_int_t)n->quarantined},
        {"quarantine", (json_int_t)mta_quarantine_count(mta)},
        {"expiring", (json_int_t)queue_statistics_total(c->statistics)->expiring},
    };
    for (size_t i = 0; i < sizeof(numbers) / sizeof(*numbers); i++)
        json_object_set_new(body, numbers[i].name, json_integer(numbers[i].value));
    json_object_set_new(body, "priorities",
                        queue_statistics_json(queue_statistics_total(c->statistics)));
    return body;
}

json_t *control_status_json(struct control *c)
{
    struct mta *mta = c->p.mta;
    const struct conf_object *stack = conf_main_stack(mta_directory(mta), mta_server(mta));
    json_t *warnings = json_array(), *body;

    disk_usage_refresh(c->disk_usage);
    body =
        json_pack("{s:s, s:s, s:s, s:s, s:o, s:o, s:o}", "mta-name",
                  conf_str(mta_server(mta), "mta-name"), "version", c->p.version, "node", c->p.node,
                  "store", c->p.store_path, "calls", connectors_calls(c->p.connectors), "listeners",
                  connectors_listeners(c->p.connectors), "problems", control_faults(c));
    add_conditions(c, warnings, DATABASE_FIRST_WARNING, DATABASE_LOSS_AT_START);
    put_unless_empty(body, "warnings", warnings);
    if (stack)
        put_unless_empty(body, "public-hosts", conf_public_hosts(mta_directory(mta), stack));
    put_unless_empty(body, "certificates", trust_files(c->p.connectors));
    json_object_update_new(body,
                           json_pack("{s:I, s:I, s:I, s:I}", "revision",
                                     (json_int_t)directory_revision(mta_directory(mta)),
                                     "started-ms", (json_int_t)c->p.started_ms, "uptime-s",
                                     (json_int_t)((mta_wall(mta) - c->p.started_ms) / SECOND_MS),
                                     "store-pending",
                                     (json_int_t)store_pending(control_store(c)) +
                                         (json_int_t)store_bulk_pending(control_store(c))));
    queue_statistics_refresh(c->statistics);
    json_object_update_new(body, control_counts(c));
    if (queue_statistics_time(c->statistics))
        json_object_set_new(body, "counted-ms", json_integer(queue_statistics_time(c->statistics)));
    json_object_set_new(body, "dead-letters",
                        json_integer((json_int_t)dead_letters_count(c->dead_letters)));
    json_object_set_new(body, "unacknowledged", control_unacknowledged(c));
    if (c->cluster_view)
        control_add_other_nodes(c, body);
    add_machine(c, body);
    return body;
}

/* x400d does not run without the lock on a store of its own, so the node that answers has owned the
 * store since its start. */
void control_cluster(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;

    (void)query;
    admin_reply_json(reply,
                     json_pack("{s:s, s:s, s:s, s:{s:s, s:s, s:I}, s:o, s:b, s:o}", "node",
                               c->p.node, "mta-name", conf_str(mta_server(c->p.mta), "mta-name"),
                               "version", c->p.version, "store", "path", c->p.store_path, "owner",
                               c->p.node, "since-ms", (json_int_t)c->p.started_ms, "addresses",
                               connectors_addresses(c->p.connectors), "shared",
                               c->cluster_view != NULL, "nodes", control_all_nodes(c)));
}

static void call_metrics(struct control *c, struct admin_metrics *out)
{
    struct guard_counters n;

    connectors_count_calls(c->p.connectors, &n);
    admin_metric(out, ADMIN_COUNTER, "x400d_calls_refused_total",
                 "Incoming connections closed because of a limit");
    for (int i = 0; i < GUARD_LIMITS; i++)
        admin_metric_value(out, "limit", guard_limit_name((enum guard_limit)i), (double)n.acted[i]);
    admin_metric(out, ADMIN_COUNTER, "x400d_failed_binds_total",
                 "Incoming connections without a successful bind");
    admin_metric_value(out, NULL, NULL, (double)n.failed_binds);
    admin_metric(out, ADMIN_GAUGE, "x400d_connections_unbound",
                 "Incoming connections that have not bound yet");
    admin_metric_value(out, NULL, NULL, (double)n.unbound);
    admin_metric(out, ADMIN_GAUGE, "x400d_sources_blocked", "Sources blocked after failed binds");
    admin_metric_value(out, NULL, NULL, (double)n.blocked);
}

static void kind_metrics(const struct control *c, struct admin_metrics *out)
{
    json_t *metrics = connectors_list(c->p.connectors, CONNECTOR_METRICS);

    JSON_FOR(metric, metrics) {
        const char *name = x4_json_text_or(metric, "name", "");

        admin_metric(out, strstr(name, "_total") ? ADMIN_COUNTER : ADMIN_GAUGE, name,
                     x4_json_text(metric, "help"));
        JSON_FOR_MEMBER(value, number, json_object_get(metric, "values"))
            admin_metric_value(out, x4_json_text(metric, "label"), value,
                               json_number_value(number));
    }
    json_decref(metrics);
}

static void fault_metrics(const struct control *c, struct admin_metrics *out)
{
    json_t *list = control_faults(c);

    admin_metric(out, ADMIN_GAUGE, "x400d_problems", "Number of problems listed by x400ctl status");
    admin_metric_value(out, NULL, NULL, (double)json_array_size(list));
    json_decref(list);
    if (!c->cluster_view)
        return;
    admin_metric(out, ADMIN_GAUGE, "x400d_lost_commit_alarms",
                 "Unacknowledged events about lost database commits");
    admin_metric_value(out, NULL, NULL, (double)control_count_losses(c));
}

void control_metrics(void *ctx, struct admin_metrics *out)
{
    struct control *c = ctx;
    const struct mta_counters *n = mta_counters(c->p.mta);
    const struct {
        const char *name, *help;
        uint64_t value;
    } counters[] = {
        {"x400d_received_total", "Messages, probes and reports received from peers", n->received},
        {"x400d_submitted_total", "Messages and probes submitted locally", n->submitted},
        {"x400d_sent_total", "Messages, probes and reports sent to peers", n->sent},
        {"x400d_delivered_total", "Recipients delivered to local mailboxes", n->delivered},
        {"x400d_non_delivered_total", "Recipients not delivered", n->non_delivered},
        {"x400d_reports_total", "Reports generated", n->reports_made},
        {"x400d_duplicates_total", "Duplicates dropped", n->duplicates},
        {"x400d_quarantined_total", "APDUs quarantined", n->quarantined},
        {"x400d_loops_total", "Loops detected", n->loops},
        {"x400d_dead_letters_total", "Objects kept in the dead-letter mailbox", n->dead_letters},
        {"x400d_expired_total", "Items expired in a queue", n->expired},
        {"x400d_octets_in_total", "Bytes of APDUs received", n->octets_in},
        {"x400d_octets_out_total", "Bytes of APDUs sent", n->octets_out},
    };

    for (size_t i = 0; i < sizeof(counters) / sizeof(counters[0]); i++) {
        admin_metric(out, ADMIN_COUNTER, counters[i].name, counters[i].help);
        admin_metric_value(out, NULL, NULL, (double)counters[i].value);
    }
    admin_metric(out, ADMIN_GAUGE, "x400d_build_info", "Always 1, with the version as a label");
    admin_metric_value(out, "version", c->p.version, 1);
    admin_metric(out, ADMIN_GAUGE, "x400d_start_time_seconds", "When this node was started");
    admin_metric_value(out, NULL, NULL, (double)c->p.started_ms / SECOND_MS);
    call_metrics(c, out);
    kind_metrics(c, out);
    fault_metrics(c, out);
    control_node_metrics(c, out);
    gateways_metrics(c, out);
    admin_metric(out, ADMIN_GAUGE, "x400d_queue_length", "Items in a queue");
    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q)) {
        /* Only one node reports each queue, so that sums over the nodes are right. */
        if (mta_is_home(q) || (!mta_queue_home(q) && mta_does_upkeep(c->p.mta)))
            admin_metric_value(out, "queue", q->dn, (double)mta_queue_length(q));
    }
}
