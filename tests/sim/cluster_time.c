/* SPDX-License-Identifier: Apache-2.0 */
/* The invariant "cluster-time". The judge needs the time by which a member works, to tell whether a
 * letter had expired, and only the member knows that time exactly. So that the judge does not share
 * an error in it, the time is checked against the simulated clocks. A cluster may follow clocks
 * that agree, or a plausible clock at startup. From there, a single clock may lead it only closer
 * to the true time (docs/guide/troubleshooting.md). */
#include "base/units.h"
#include "world.h"

#include <stdlib.h>

enum {
    AGREEMENT_MS = 5 * SECOND_MS, /* Clocks that differ by no more than this agree. */
    DOWNTIME_MS = 5 * DAY_MS,     /* A starting member cannot detect a smaller error. */
};

/* The clock of the database's host is never wrong. */
static int64_t error_of(const struct sim_cluster *c, int64_t wall_ms)
{
    return wall_ms - c->db_host->ops->wall(c->db_host);
}

static int64_t error_of_host(const struct sim_node *n)
{
    return error_of(&n->world->cluster, sim_node_io(n)->ops->wall(sim_node_io(n)));
}

static void allow_error(struct sim_cluster *c, int64_t error_ms)
{
    if (llabs(error_ms) > c->allowed_time_error_ms)
        c->allowed_time_error_ms = llabs(error_ms);
}

void sim_cluster_clock_set(const struct sim_node *n)
{
    struct sim_cluster *c = &n->world->cluster;

    for (const struct sim_member *m = c->member; m < c->member + c->members; m++) {
        if (m->node != n && llabs(error_of_host(m->node) - error_of_host(n)) <= AGREEMENT_MS)
            allow_error(c, error_of_host(n));
    }
}

/* A starting member takes a plausible time from its own clock or from the row of another member,
 * which may still show a clock that has since been corrected. */
void sim_cluster_clock_started(const struct sim_node *n)
{
    struct sim_world *w = n->world;

    for (const struct sim_entry *e = w->plan->entry; e < w->plan->entry + w->next; e++) {
        if (e->off || e->kind != sim_kind_find("clock") || sim_get(e, "node") != n->number)
            continue;
        if (llabs(sim_get(e, "ahead")) <= DOWNTIME_MS)
            allow_error(&w->cluster, sim_get(e, "ahead"));
    }
}

/* A member uses its own clock if that agrees with the cluster's, which may itself be that of a
 * member that agrees with the reference. */
int64_t sim_cluster_time(const struct sim_node *n)
{
    const int64_t wall_ms = mta_wall(n->mta);
    const int64_t error_ms = error_of(&n->world->cluster, wall_ms);

    if (llabs(error_ms) > n->world->cluster.allowed_time_error_ms + (int64_t)2 * AGREEMENT_MS)
        sim_violated(n->world, "cluster-time", 0, "%s works by a time that is off by %lld s",
                     n->label, (long long)(error_ms / SECOND_MS));
    return wall_ms;
}
