/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about nodes: this node is not ready, has an outdated configuration or a duplicate name,
 * or a host has failed. A failed node is reported only by the node that does the cluster's
 * housekeeping (the "upkeep"), so that it is listed once. */
#include "management/attention/rules/rules.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/monitor/monitor.h"
#include "mta/active/active.h"

static bool is_any_other_ready(const struct control *c)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *n = &view->nodes[i];

        if (!n->dead && mta_node_state_of(n->flags) == MTA_NODE_READY &&
            strcmp(n->name, c->p.node) != 0)
            return true;
    }
    return false;
}

bool node_is_not_ready(const struct subject *s, struct finding *f)
{
    switch (mta_node_state(s->c->p.mta)) {
    /* This includes a single node that is stopping, because a planned restart should notify nobody.
     * The health status shows the stop (verdict.c). */
    case MTA_NODE_READY: return false;
    case MTA_NODE_FROZEN: f->headline = "The database is not responding"; break;
    case MTA_NODE_DRAINING:
        f->headline = control_is_stopping(s->c) ? "A node is stopping" : "A node is drained";
        break;
    default: f->headline = "A node is not working";
    }
    f->text = control_why_not_ready(s->c);
    offer(f, "cluster", NULL);
    return true;
}

bool node_is_drained(const struct subject *s, struct finding *f)
{
    return mta_node_state(s->c->p.mta) == MTA_NODE_DRAINING && node_is_not_ready(s, f);
}

bool no_node_is_ready(const struct subject *s, struct finding *f)
{
    const enum mta_node_state state = mta_node_state(s->c->p.mta);

    if (!node_is_not_ready(s, f))
        return false;
    if (state < MTA_NODE_FROZEN && is_any_other_ready(s->c))
        return false;
    if (s->c->cluster_view && state != MTA_NODE_FROZEN)
        f->headline = "No node is ready";
    return true;
}

bool node_is_behind(const struct subject *s, struct finding *f)
{
    const char *why = control_why_outdated(s->c);

    f->headline = "A node is using an outdated configuration";
    f->text = why ? TEXT("%s", why) : NULL;
    f->offers[0].action = "cluster";
    return why != NULL;
}

bool node_has_namesake(const struct subject *s, struct finding *f)
{
    if (!s->c->cluster_view || !mta_node_has_namesake(s->c->p.mta))
        return false;
    f->headline = TEXT("Two nodes are named %s", s->c->p.node);
    f->text =
        "Only one of them is listed and can be managed by name. Set a unique node-name in the "
        "node configuration file of each host, and restart x400d where you changed it";
    offer(f, "cluster", NULL);
    return true;
}

/* A crash and the absence of the same host are one fault, and so cause one notification. */
static void describe_failed_host(const struct subject *s, struct finding *f, const char *host)
{
    f->part = TEXT("%s", host);
    f->fault = TEXT("node-gone:%s", host);
    f->newest = x4_json_int(json_object_get(s->c->failures.crashed, host), "serial");
}

bool host_is_missing(const struct subject *s, struct finding *f)
{
    describe_failed_host(s, f, s->name);
    f->since_ms = x4_json_int(s->failure, "since-ms");
    f->needs_operator = !x4_json_flag(s->failure, "planned");
    f->headline = TEXT("The cluster has lost its redundancy: %s is down", s->name);
    f->text = "Mail will stop if another host fails. Check the cluster with crm_mon -1 and "
              "corosync-quorumtool, and start the missing host";
    return true;
}

bool node_has_crashed(const struct subject *s, struct finding *f)
{
    const bool is_failover = !s->c->cluster_view && strcmp(s->name, s->c->p.node) != 0;
    const bool is_running = !s->c->cluster_view || cluster_node_is_running(s->c, s->name);

    describe_failed_host(s, f, s->name);
    f->since_ms = x4_json_int(s->failure, "since-ms");
    /* This alert may end, or x400d may crash again, before the usual delay has passed. A node of a
     * cluster that stays down is notified by node-gone, with the delay. */
    f->is_immediate = is_running;
    if (is_failover)
        f->headline = TEXT("x400d has failed on %s, and %s has taken over", s->name, s->c->p.node);
    else if (is_running)
        f->headline = TEXT("x400d has failed on %s, and has been restarted", s->name);
    else
        f->headline = TEXT("x400d has failed on %s", s->name);
    f->text = TEXT("Look for a crash, a lack of memory or a power failure in the logs of %s, then "
                   "dismiss this alert. If the host was reverted to a snapshot, later mail may be "
                   "missing: see RECOVERY in x400d(8)",
                   s->name);
    offer(f, "dismiss", NULL);
    return true;
}

bool node_is_gone(const struct subject *s, struct finding *f)
{
    const char *name = x4_json_text(s->node, "node");

    if (!name || !x4_json_text_is(s->node, "state", "gone"))
        return false;
    describe_failed_host(s, f, name);
    f->headline = TEXT("Node %s is down", name);
    f->text = TEXT("%s has failed, and the other nodes have taken over. After a takeover by a "
                   "second site, keep it off and run x400ctl node forget. Otherwise start it again",
                   name);
    f->offers[0].action = "cluster";
    return true;
}
