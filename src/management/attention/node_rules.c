/* SPDX-License-Identifier: Apache-2.0 */
/* The rules that put nodes on the list of what needs an operator: this node is not ready, it keeps
 * an old configuration, or another node has died. A dead node is reported only by the one node that
 * does the cluster's housekeeping (the "upkeep"), so that it is listed once. */
#include "management/attention/rules.h"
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
    const struct control *c = s->c;
    const enum mta_node_state state = mta_node_state(c->p.mta);
    const bool drains = state == MTA_NODE_DRAINING;
    const bool mail_flows = state < MTA_NODE_FROZEN && is_any_other_ready(c);

    f->level = mail_flows ? ATTENTION_LOOK : f->level;
    f->alarm = !drains || (c->cluster_view && !mail_flows);
    f->headline = state == MTA_NODE_FROZEN         ? "The database does not answer"
                  : c->cluster_view && !mail_flows ? "No node is ready"
                  : drains                         ? "A node is drained"
                                                   : "A node does not work";
    f->text = control_why_not_ready(c->p.mta);
    f->offers[0].action = "cluster";
    return f->text != NULL;
}

bool node_is_behind(const struct subject *s, struct finding *f)
{
    const char *why = control_why_outdated(s->c);

    f->headline = "A node keeps an old configuration";
    f->text = why ? TEXT("%s", why) : NULL;
    f->offers[0].action = "cluster";
    return why != NULL;
}

bool node_is_gone(const struct subject *s, struct finding *f)
{
    const char *name = x4_json_text(s->node, "node");

    if (!name || !x4_json_text_is(s->node, "state", "gone"))
        return false;
    f->part = TEXT("%s", name);
    f->headline = TEXT("Node %s is gone", name);
    f->text = TEXT("%s has failed, and the others have taken over. Start it again", name);
    f->offers[0].action = "cluster";
    return true;
}
