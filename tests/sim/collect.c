/* SPDX-License-Identifier: Apache-2.0 */
#include "collect.h"

#include "world.h"

#include <string.h>

enum {
    SECOND = 1000,
    CALL_MS = 60 * SECOND,   /* from the end of the interval to the first transfer */
    SETTLE_MS = 60 * SECOND, /* until connections that died in a fault are noticed */
    STREAM = 0xc011,
};

static bool is_kind(const struct sim_entry *e, const char *kind)
{
    return !e->off && strcmp(e->kind->name, kind) == 0;
}

static bool can_collect(const struct sim_entry *link)
{
    return link && is_kind(link, "link") && sim_get(link, "twa") && !sim_get(link, "times");
}

void sim_collect_generate(struct sim_plan *plan)
{
    struct sim_rng rng = sim_rng_make(plan->seed, STREAM);

    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry link = plan->entry[i];
        struct sim_entry *e;

        if (!can_collect(&link) || !sim_rng_percent(&rng, 20))
            continue;
        e = sim_plan_add(plan, 0, "collect");
        *sim_arg(e, "node") = sim_get(&link, "a");
        *sim_arg(e, "peer") = sim_get(&link, "b");
        *sim_arg(e, "every") = sim_rng_between(&rng, 60, 600);
        return;
    }
}

static const struct sim_entry *find(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (is_kind(e, "collect") && sim_get(e, "every") > 0 &&
            sim_get(e, "node") <= sim_site_nodes(plan) &&
            sim_get(e, "peer") <= sim_site_nodes(plan) &&
            can_collect(sim_site_link(plan, (int)sim_get(e, "node"), (int)sim_get(e, "peer"))))
            return e;
    }
    return NULL;
}

const struct sim_entry *sim_collects(const struct sim_plan *plan, int node, int peer)
{
    const struct sim_entry *e = find(plan);

    return e && sim_get(e, "node") == node && sim_get(e, "peer") == peer ? e : NULL;
}

void sim_collect_start(struct sim_world *w)
{
    w->collect = (struct sim_collect){
        .entry = find(w->plan), .first_fault = INT64_MAX, .waits_since = -1, .full_at = -1};
    for (size_t i = w->plan->count; i-- > 0;) {
        const struct sim_entry *e = &w->plan->entry[i];

        if (!e->off && e->kind->fault && strcmp(e->kind->fault, "robot") != 0)
            w->collect.first_fault = e->at;
    }
}

static const struct sim_node *node_of(const struct sim_world *w, const char *role)
{
    return &w->node[sim_get(w->collect.entry, role)];
}

static bool is_transferring(const struct x400_connector *c)
{
    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->out || a->in)
            return true;
    }
    return false;
}

static bool mail_waits(const struct sim_node *node, const struct sim_node *peer)
{
    const struct sim_world *w = node->world;
    bool waits = false;
    char dn[SIM_DN];

    if (!node->running)
        return false;
    snprintf(dn, sizeof(dn), SIM_CONNECTIONS "%s", node->name);
    for (const struct sim_node *n = peer; n <= &w->node[w->processes]; n++) {
        if (n->number != peer->number)
            continue;
        if (!n->running || is_transferring(x400_find(n->x400, dn)))
            return false;
        waits |= x400_find(n->x400, dn)->base.queue->ready_count > 0;
    }
    return waits;
}

/* Could a process of the node make or take no further call? */
static bool is_full(const struct sim_node *node)
{
    const struct sim_world *w = node->world;

    for (const struct sim_node *n = node; n <= &w->node[w->processes]; n++) {
        if (n->number == node->number && n->running &&
            (x400_is_full(n->x400) ||
             n->x400->association_count >= conf_int(mta_server(n->mta), "max-connections")))
            return true;
    }
    return false;
}

/* A call that finds a server full is made again after the whole interval. */
static void judge_wait(struct sim_world *w, int64_t most, bool do_faults_last)
{
    struct sim_collect *k = &w->collect;
    const int64_t now = sim_now(w);

    if (now - k->waits_since <= most)
        return;
    if (k->full_at >= k->waits_since && now - k->full_at <= most)
        k->excused = k->excused || sim_excuse(w, SIM_X_SERVER_FULL, 0);
    else if (do_faults_last)
        k->excused = k->excused || sim_excuse(w, SIM_X_FAULTS_LAST, 0);
    else
        sim_violated(w, "collected", 0,
                     "mail has waited at %s for %lld s, and %s does not fetch it",
                     node_of(w, "peer")->name, (long long)(now - k->waits_since) / SECOND,
                     node_of(w, "node")->name);
}

void sim_collect_watch(struct sim_world *w)
{
    struct sim_collect *k = &w->collect;
    const int64_t now = sim_now(w);
    const bool sound = now < k->first_fault;
    const bool do_faults_last = !sound && !w->healed;

    if (!k->entry)
        return;
    if (k->did_faults_last && !do_faults_last) /* The wait counts from the end of the faults. */
        k->waits_since = -1;
    k->did_faults_last = do_faults_last;
    if (k->waits_since >= 0) {
        if (is_full(node_of(w, "node")) || is_full(node_of(w, "peer")))
            k->full_at = now;
        judge_wait(w, sim_get(k->entry, "every") * SECOND + CALL_MS + (sound ? 0 : SETTLE_MS),
                   do_faults_last);
    }
    if (!mail_waits(node_of(w, "node"), node_of(w, "peer"))) {
        k->waits_since = -1;
        k->excused = false;
    } else if (k->waits_since < 0) {
        k->waits_since = now;
    }
}

static bool is_on_hook(const struct sim_node *n)
{
    return n->running && !n->x400->association_count && !n->control->recorder->txn;
}

bool sim_collect_is_quiet(const struct sim_world *w)
{
    return !w->collect.entry || (is_on_hook(node_of(w, "node")) && is_on_hook(node_of(w, "peer")));
}

bool sim_collect_concerns(const struct sim_world *w, const struct sim_node *n)
{
    return w->collect.entry && (n == node_of(w, "node") || n == node_of(w, "peer"));
}

int64_t sim_collect_disk_memory(const struct sim_world *w)
{
    if (!w->collect.entry)
        return 0;
    return sim_disk_memory(node_of(w, "node")->disk) + sim_disk_memory(node_of(w, "peer")->disk);
}
