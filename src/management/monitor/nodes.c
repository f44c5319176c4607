/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the nodes of the MTA for operators, in the API, the status and the metrics, and carries
 * out the commands to drain, resume and forget a node. It judges whether this node is ready or
 * broken. An x400d that is not part of an active/active cluster is shown as the only node. */
#include "base/error.h"
#include "base/json.h"
#include "management/common/cluster_view.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/events/alerts.h"
#include "management/monitor/monitor.h"
#include "mta/active/active.h"
#include "store/shared.h"
#include "store/sqlite/directory.h"

/* ---- this node ------------------------------------------------------------------------------- */

/* A node that is frozen or fenced is described as such, because that is the more serious state. */
bool control_is_stopping(const struct control *c)
{
    return connectors_are_stopping(c->p.connectors) &&
           mta_node_state(c->p.mta) <= MTA_NODE_DRAINING;
}

const char *control_why_not_ready(const struct control *c)
{
    static const char *const texts[] = {
        [MTA_NODE_DRAINING] =
            "connections are refused and no mail is sent until the node is resumed",
        [MTA_NODE_WRONG_CLOCK] =
            "connections are refused: the clock is out of sync with the other nodes",
        [MTA_NODE_FROZEN] = "connections are refused: the database is not responding",
        [MTA_NODE_FENCED] =
            "the node is exiting: it was declared dead, or the database has lost its commits",
    };

    if (control_is_stopping(c))
        return "connections are refused: x400d is stopping";
    return texts[mta_node_state(c->p.mta)];
}

void control_add_node_faults(const struct control *c, json_t *faults)
{
    if (control_why_not_ready(c))
        control_add_fault(faults, "node", c->p.node, json_string(control_why_not_ready(c)));
    if (control_why_outdated(c))
        control_add_fault(
            faults, "node", c->p.node,
            json_sprintf("is using an outdated configuration: %s", control_why_outdated(c)));
}

/* Returns the reason why this node is considered failed, or NULL. Only faults that a restart or a
 * failover might fix are considered. A full store is excluded, because only sending mail frees
 * space. */
static const char *why_broken(const struct control *c, const json_t *faults)
{
    json_t *listeners = connectors_listeners(c->p.connectors);
    const bool listens = json_array_size(listeners) > 0;
    bool listens_for_mtas = false;
    int error;

    JSON_FOR(listener, listeners) {
        if (!x4_json_text_is(listener, "serves", "users"))
            listens_for_mtas = true;
    }
    json_decref(listeners);
    /* Do not report a failure if the store directory was replaced: a cluster manager would restart
     * x400d, and the new process would open the wrong store. */
    if (path_watch_state(store_directory_watch(control_store(c))) != PATH_IN_PLACE)
        return NULL;
    if (store_write_fault(control_store(c), &error) && error != X4_EFULL)
        return "cannot write to the store";
    for (size_t i = 0; !listens_for_mtas && i < json_array_size(faults); i++) {
        const json_t *fault = json_array_get(faults, i);

        if (!x4_json_text_is(fault, "kind", "listener"))
            continue;
        if (!listens)
            return "is not listening on any address";
        if (!control_is_user_listener_fault(c, fault))
            return "is not listening for MTA connections";
    }
    return NULL;
}

static const char *own_state(const struct control *c, bool has_fault)
{
    const enum mta_node_state state =
        control_is_stopping(c) ? MTA_NODE_DRAINING : mta_node_state(c->p.mta);

    if (state == MTA_NODE_DRAINING && mta_node_ops(c->p.mta)->has_handed_over(c->p.mta) &&
        !connectors_have_bound_connections(c->p.connectors))
        return "drained";
    if (state == MTA_NODE_READY && !has_fault && control_awaits_loss_alert(c))
        /* An operator who waits for "ready" must find the alarm about lost commits afterwards. */
        return "starting";
    return state == MTA_NODE_READY && has_fault ? "broken" : mta_node_state_name(state);
}

json_t *control_own_node(const struct control *c)
{
    const struct mta *mta = c->p.mta;
    json_t *faults = control_faults(c);
    const char *why = control_why_not_ready(c);

    if (!why)
        why = why_broken(c, faults);
    return json_pack("{s:s, s:s, s:s*, s:s, s:I, s:I, s:o, s:o}", "node", c->p.node, "state",
                     own_state(c, why != NULL), "why", why, "version", c->p.version, "started-ms",
                     (json_int_t)c->p.started_ms, "revision",
                     (json_int_t)directory_revision(mta_directory(mta)), "problems", faults,
                     "counts", control_counts(c));
}

/* ---- all nodes ------------------------------------------------------------------------------- */

static json_t *queues_of(const struct control *c, int64_t epoch)
{
    json_t *list = json_array();

    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q)) {
        const bool exists = *q->dn != '/' || q->ops || mta_queue_length(q);

        if (exists && (!c->cluster_view || mta_queue_home(q) == epoch))
            json_array_append_new(list, json_string(q->dn));
    }
    return list;
}

static json_t *this_node(const struct control *c)
{
    json_t *node = control_own_node(c);

    json_object_set_new(node, "self", json_true());
    json_object_set_new(node, "queues", queues_of(c, store_epoch(control_store(c))));
    return node;
}

/* Returns the state of another node as we see it, or NULL if the state that it has published itself
 * is to be shown. */
static const char *seen_state(const struct control *c, const struct cluster_node *n)
{
    if (n->dead)
        return mta_node_has_stopped_in_order(n->flags) ? "stopped" : "gone";
    if (mta_node_state(c->p.mta) >= MTA_NODE_FROZEN)
        return "unknown";
    return !n->figures.len ? "starting" : cluster_node_is_silent(c, n) ? "silent" : NULL;
}

static json_t *other_node(const struct control *c, const struct cluster_node *n)
{
    json_t *node = json_pack("{s:s, s:s*, s:b, s:o}", "node", n->name, "state", seen_state(c, n),
                             "self", false, "queues", queues_of(c, n->epoch));
    json_t *published = x4_json_parse(n->figures);

    json_object_del(published, "digest");
    json_object_del(published, "occurrences");
    json_object_del(published, MTA_SKEW_MEMBER);
    json_object_del(published, "gateways"); /* That is for management/gateways. */
    if (seen_state(c, n)) {
        json_object_del(published, "why");
        json_object_del(published, "problems");
    }
    if (n->dead)
        json_object_del(published, "counts");
    json_object_update_missing_new(node, published);
    return node;
}

/* The view has one element for each start of a node. For each name that the list lacks, this adds
 * the latest start among the dead nodes or among the living ones, as dead says. The list stays
 * sorted by name. */
static void add_last_starts(const struct control *c, json_t *list, bool dead)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = view->node_count; i-- > 0;) {
        size_t at = 0;
        int order = 1;

        if (view->nodes[i].dead != dead)
            continue;
        while (at < json_array_size(list) &&
               (order = strcmp(view->nodes[i].name,
                               x4_json_text_or(json_array_get(list, at), "node", ""))) > 0)
            at++;
        if (order != 0)
            json_array_insert_new(list, at, other_node(c, &view->nodes[i]));
    }
}

/* Living nodes take precedence over dead ones of the same name, because somebody may have started a
 * running node a second time, and that later start may have joined the cluster and failed. */
json_t *control_all_nodes(const struct control *c)
{
    json_t *list = json_pack("[o]", this_node(c));

    add_last_starts(c, list, false);
    add_last_starts(c, list, true);
    return list;
}

static size_t count_homeless(const struct control *c)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);
    size_t count = 0;

    for (size_t i = 0; i < view->queue_count; i++) {
        const struct mta_queue *q = mta_find_queue(c->p.mta, view->queues[i]);

        count += q && !cluster_live_node(c, mta_queue_home(q));
    }
    return count;
}

void control_add_other_nodes(const struct control *c, json_t *status)
{
    json_t *nodes = control_all_nodes(c);
    json_t *states = json_object();
    size_t queued = 0;

    JSON_FOR(node, nodes) {
        json_object_set(states, x4_json_text_or(node, "node", ""), json_object_get(node, "state"));
        if (!x4_json_flag(node, "self"))
            control_add_figures(status, json_object_get(node, "counts"));
    }
    for (struct mta_queue *q = mta_next_queue(c->p.mta, NULL); q; q = mta_next_queue(c->p.mta, q))
        queued += mta_queue_length(q); /* accurate even while a queue moves between nodes */
    json_object_set_new(status, "queued", json_integer((json_int_t)queued));
    json_object_set_new(status, "nodes", states);
    json_decref(nodes);
}

void control_node_metrics(const struct control *c, struct admin_metrics *out)
{
    json_t *nodes = control_all_nodes(c);

    admin_metric(out, ADMIN_GAUGE, "x400d_node_ready",
                 "Whether a node is accepting connections and sending mail");
    JSON_FOR(node, nodes)
        admin_metric_value(out, "node", x4_json_text_or(node, "node", ""),
                           strcmp(x4_json_text_or(node, "state", ""), "ready") == 0);
    if (c->cluster_view) {
        admin_metric(out, ADMIN_GAUGE, "x400d_node_queues", "Queues owned by a node");
        JSON_FOR(node, nodes)
            admin_metric_value(out, "node", x4_json_text_or(node, "node", ""),
                               (double)json_array_size(json_object_get(node, "queues")));
        admin_metric(out, ADMIN_GAUGE, "x400d_queues_without_home", "Queues not owned by any node");
        admin_metric_value(out, NULL, NULL, (double)count_homeless(c));
        admin_metric(out, ADMIN_GAUGE, "x400d_clock_ahead_seconds",
                     "How far this node's clock is ahead of the database server's");
        admin_metric_value(out, NULL, NULL, (double)mta_node_skew_ms(c->p.mta) / 1000);
    }
    json_decref(nodes);
}

/* ---- requests -------------------------------------------------------------------------------- */

void control_nodes(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    admin_reply_json(reply, control_all_nodes(ctx));
}

bool control_check_target_node(const struct control *c, const struct admin_query *query,
                               struct admin_reply *reply)
{
    const char *name = admin_query_text(query, "node");

    if (!name || strcmp(name, c->p.node) == 0)
        return true;
    admin_reply_error(reply, X4_ENOTFOUND, "node '%s' is not running; the local node is %s", name,
                      c->p.node);
    return false;
}

void control_node(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    if (control_check_target_node(ctx, query, reply))
        admin_reply_json(reply, this_node(ctx));
}

static void log_command(const struct control *c, const char *node, const char *action,
                        struct admin_reply *reply)
{
    CONTROL_EVENT(c, EVENT_NODE_ORDERED, EV_STR("node", node), EV_STR("action", action),
                  EV_STR("user", admin_reply_user(reply)));
}

static void drain(struct control *c, const struct admin_query *query, bool on,
                  struct admin_reply *reply)
{
    if (!control_check_target_node(c, query, reply))
        return;
    if (!on && connectors_are_stopping(c->p.connectors)) {
        admin_reply_error(
            reply, X4_ESTATE,
            "node %s is stopping and cannot be resumed; start it again after it has stopped",
            c->p.node);
        return;
    }
    log_command(c, c->p.node, on ? "drain" : "resume", reply);
    mta_node_drain(c->p.mta, on);
    admin_reply_json(reply, this_node(c));
}

void control_drain_node(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    drain(ctx, query, true, reply);
}

void control_resume_node(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    drain(ctx, query, false, reply);
}

void control_claim_address(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const char *const reasons[] = {
        [CLAIM_HELD] = "this node has the address",
        [CLAIM_FREE] = "no other node is keeping the address",
        [CLAIM_NOT_READY] = "this node is not ready",
        [CLAIM_RELEASED] = "this node is returning the address to the node that normally has it",
        [CLAIM_ELSEWHERE] = "another node has the address, or is taking it",
        [CLAIM_TOO_MANY] = "there are too many virtual addresses",
    };
    struct control *c = ctx;
    const char *text = admin_query_text(query, "address");
    const char *owner = admin_query_text(query, "owner");
    enum connector_claim claim;
    struct io_addr address;
    json_t *faults, *why;

    if (io_addr_parse(text, 0, &address) != X4_OK) {
        admin_reply_error(reply, X4_EINVAL, "'%s' is not an IP address", text);
        return;
    }
    faults = control_faults(c);
    claim = connectors_claim_address(c->p.connectors, &address, strcmp(owner, c->p.node) == 0,
                                     !control_why_not_ready(c) && why_broken(c, faults));
    json_decref(faults);
    if (strcmp(owner, c->p.node) == 0 || cluster_node_is_running(c, owner))
        why = json_string(reasons[claim]);
    else
        why = json_sprintf("%s; no node named %s is running", reasons[claim], owner);
    admin_reply_json(reply, json_pack("{s:s, s:b, s:o}", "node", c->p.node, "claims",
                                      claim == CLAIM_HELD || claim == CLAIM_FREE, "why", why));
}

static bool is_list_of_host_names(const json_t *hosts)
{
    enum { HOSTS_MAX = 32, HOST_NAME_LENGTH = 255 };

    if (!json_is_array(hosts) || json_array_size(hosts) > HOSTS_MAX)
        return false;
    JSON_FOR(host, hosts) {
        if (json_string_length(host) == 0 || json_string_length(host) > HOST_NAME_LENGTH)
            return false;
    }
    return true;
}

void control_missing_hosts(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    json_t *hosts = json_object_get(query->body, "hosts");
    json_t *planned = json_object_get(query->body, "planned");

    if (!is_list_of_host_names(hosts) || (planned && !is_list_of_host_names(planned))) {
        admin_reply_error(reply, X4_EINVAL,
                          "hosts and planned must be lists of at most 32 host names");
        return;
    }
    failures_set_missing(ctx, hosts, planned);
    admin_reply_json(reply, json_pack("{s:O, s:O*}", "hosts", hosts, "planned", planned));
}

/* Checks that the named node is known and is not running. Returns false after an error reply. */
static bool has_ended(const struct control *c, const char *name, struct admin_reply *reply)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);
    bool runs = strcmp(name, c->p.node) == 0, known = false;

    for (size_t i = 0; i < view->node_count; i++) {
        if (strcmp(view->nodes[i].name, name) == 0) {
            known = true;
            runs |= !view->nodes[i].dead;
        }
    }
    if (runs)
        admin_reply_error(reply, X4_ESTATE, "node %s is running; stop it first", name);
    else if (!known)
        admin_reply_error(reply, X4_ENOTFOUND, "unknown node '%s'", name);
    return known && !runs;
}

void control_forget_node(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    const struct cluster_snapshot *view = cluster_snapshot(c);
    const char *name = x4_json_text_or(query->params, "node", "");
    struct store_txn *txn;
    struct task *t;

    if (!has_ended(c, name, reply))
        return;
    t = task_with_answer(ctx, reply, json_pack("{s:s, s:s}", "node", name, "state", "forgotten"));
    txn = t ? task_begin(t) : NULL;
    if (!txn)
        return;
    for (size_t i = 0; i < view->node_count; i++) {
        if (strcmp(view->nodes[i].name, name) == 0)
            store_forget_node(txn, view->nodes[i].epoch);
    }
    /* Once the dead node's row is deleted, a node that has never seen the row cannot notice the
     * death. It must read its queues again all the same (rule 3 of docs/internals/active.md), and
     * this notification makes it do so. */
    store_notify(txn, STORE_NOTIFY_MISSED, 0, 0);
    log_command(c, name, "leave the list", reply);
    failures_forget_crash(ctx, name);
    task_commit(t, &txn, NULL);
}
