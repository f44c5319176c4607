/* SPDX-License-Identifier: Apache-2.0 */
/* An address whose holder changes while mail is under way: U50 of the node that has the entry
 * "lodging". Its lodgers are numbered from 0. Each has a mailbox with a second address, which tells
 * his number, so the directory itself shows which changes have survived a crash. Their letters are
 * in the ledger like all others, as those of one user. What a removed mailbox has left behind
 * counts as delivered if the API lists it.
 *
 *     0 lodging node=1
 *     900 leaves node=1 how=1    0 removed, 1 moved, 2 moved without a successor
 *
 * An MTA tells by its clock who had an address when, so there are no lodgers at a node whose clock
 * the plan sets. In a cluster, a lodger leaves only when all members know of him and the others
 * have no commit under way. */
#pragma once

#include "node.h"

enum { SIM_LODGER_USER = 50, SIM_LODGERS = 16 };

/* "how" of the entry "leaves". A successor gets the first name that is free, so after two removals
 * there is a namesake. */
enum sim_leaving { SIM_REMOVED, SIM_MOVED, SIM_MOVED_WITHOUT_SUCCESSOR, SIM_LEAVINGS };

struct sim_letter;

struct sim_lodgers {
    /* When the change was ordered that ends the time of the lodger before. It may have to be
     * ordered again. By the node's clock; 0: never. */
    struct {
        int64_t first_ms, last_ms;
    } ordered[SIM_LODGERS + 1];
};

bool sim_is_lodging(const struct sim_plan *plan, int address);
/* Appends to the site of a node the lodgers that a directory has; NULL: the first one. */
void sim_lodgers_put(const struct sim_node *node, const struct directory *directory,
                     struct buf *out);
/* The number of the latest lodger, or -1 while the members of a cluster differ in that. */
int sim_lodger_now(const struct sim_node *node);
/* The entry "leaves". */
void sim_lodger_leaves(struct sim_world *world, const struct sim_entry *entry);
/* Tells the ledger what lies in the lodgers' mailboxes, and what removed ones have left. */
void sim_lodgers_collect(struct sim_world *world, struct sim_node *node);
/* May this entry, which is a letter or a report on it, lie in that mailbox or in those orphans? */
void sim_lodgers_judge(const struct sim_node *node, const char *mailbox,
                       const struct sim_letter *letter, const json_t *entry);
