/* SPDX-License-Identifier: Apache-2.0 */
/* The rules that put nodes on the operator's attention list: this node is not ready, it keeps an
 * old configuration, or another node has died. Only the node with the upkeep raises the last, so
 * that it is listed once. */
#include "management/attention/attention.h"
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

static bool is_not_ready(struct control *c, struct finding *f)
{
    const enum mta_node_state state = mta_node_state(c->p.mta);
    const bool drains = state == MTA_NODE_DRAINING;
    const bool mail_flows = state < MTA_NODE_FROZEN && is_any_other_ready(c);

    *f = (struct finding){.rule = "node-not-ready",
                          .level = mail_flows ? ATTENTION_LOOK : ATTENTION_STOPPED,
                          .alarm = !drains || (c->cluster_view && !mail_flows),
                          .headline = state == MTA_NODE_FROZEN ? "The database does not answer"
                                      : c->cluster_view && !mail_flows ? "No node is ready"
                                      : drains                         ? "A node is drained"
                                                                       : "A node does not work",
                          .text = control_why_not_ready(c->p.mta),
                          .count = 1,
                          .offers = {{"cluster"}}};
    return f->text != NULL;
}

static bool is_behind(struct control *c, struct arena *arena, struct finding *f)
{
    const char *why = control_why_outdated(c);

    *f = (struct finding){.rule = "node-behind",
                          .level = ATTENTION_LOOK,
                          .alarm = true,
                          .headline = "A node keeps an old configuration",
                          .text = why ? arena_str(arena, slice_str(why)) : NULL,
                          .count = 1,
                          .offers = {{"cluster"}}};
    return f->text != NULL;
}

static bool is_gone(json_t *node, struct arena *arena, struct finding *f)
{
    const char *name, *state;

    if (json_unpack(node, "{s:s, s:s}", "node", &name, "state", &state) ||
        strcmp(state, "gone") != 0)
        return false;
    *f = (struct finding){
        .rule = "node-gone",
        .level = ATTENTION_LOOK,
        .alarm = true,
        .part = arena_str(arena, slice_str(name)),
        .headline = "A node is gone",
        .text = arena_printf(arena, "%s has failed, and the others have taken over. Start it again",
                             name),
        .count = 1,
        .offers = {{"cluster"}}};
    return f->text != NULL;
}

void attention_find_nodes(struct control *c, struct arena *arena, finding_fn *found, void *ctx)
{
    const struct mta *mta = c->p.mta;
    json_t *nodes = c->cluster_view && mta_does_upkeep(mta) ? control_all_nodes(c) : NULL;
    const struct mta_queue *upkeep = mta_find_queue(mta, MTA_UPKEEP_QUEUE);
    struct finding f;

    if (is_not_ready(c, &f))
        found(ctx, &f);
    if (is_behind(c, arena, &f))
        found(ctx, &f);
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        if (is_gone(json_array_get(nodes, i), arena, &f)) {
            f.duty = upkeep;
            found(ctx, &f);
        }
    }
    json_decref(nodes);
}
