/* SPDX-License-Identifier: Apache-2.0 */
/* An octet of a queued content changes on the disk. When all faults are over it is right again, as
 * after a restore, so the ledger expects the letter like any other: whole, or not at all.
 *
 *     900 damage node=1 size=70000 octet=5    in the next queued content of that size
 */
#pragma once

#include "node.h"

struct sim_damage {
    const struct sim_entry *due; /* waits for its content; NULL: none does */
    struct sim_node *node;       /* whose disk is damaged; NULL: none is */
    int64_t object;              /* the damaged one, by its id in the store */
    int64_t counted_from;        /* the time of the damage, or of its process's start */
    uint64_t reads_before;       /* of the damaged octet, that its process has not made */
    bool told;                   /* by that process */
};

/* The entry "damage". A world has only one at a time. */
void sim_damage_arm(struct sim_world *world, const struct sim_entry *entry);
/* After each step. */
void sim_damage_watch(struct sim_world *world);
/* The node has raised the event for damage. */
void sim_damage_told(struct sim_node *node);
void sim_damage_heal(struct sim_world *world);
