/* SPDX-License-Identifier: Apache-2.0 */
/* The entry "collect": over one link, the peer never calls, and the node fetches its mail. */
#pragma once

#include "plan.h"

struct sim_node;

struct sim_collect {
    const struct sim_entry *entry; /* NULL: the plan has none */
    int64_t first_fault;           /* of the plan */
    int64_t waits_since;           /* mail at the peer, and nothing moves; -1: none does */
    int64_t full_at;               /* when one of the two servers was last at a limit; -1: never */
    bool did_faults_last;          /* at the last step */
    bool excused;                  /* this wait */
};

/* Adds the entry to some plans. */
void sim_collect_generate(struct sim_plan *plan);
/* The plan's entry if it lets this node collect from this peer, or NULL. */
const struct sim_entry *sim_collects(const struct sim_plan *plan, int node, int peer);

void sim_collect_start(struct sim_world *world);
/* The invariant "collected", after each step. */
void sim_collect_watch(struct sim_world *world);
/* Is the world between two calls? */
bool sim_collect_is_quiet(const struct sim_world *world);
/* Is the node one of the two ends? */
bool sim_collect_concerns(const struct sim_world *world, const struct sim_node *node);
/* The events of the calls are stored, so the disks of both ends grow: their sim_disk_memory(). */
int64_t sim_collect_disk_memory(const struct sim_world *world);
