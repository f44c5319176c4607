/* SPDX-License-Identifier: Apache-2.0 */
/* Distribution lists. Members share the number of their list, so a letter that names a list is
 * accounted for by address, not by number. */
#pragma once

#include "plan.h"

#include <jansson.h>

enum {
    SIM_WRONG_USER = 60, /* a member who never exists */
    SIM_LIST_USER = 80,  /* and above: the names of lists */
    SIM_LISTS = 8,
    SIM_REACH = SIM_TO * (SIM_LISTS + 1), /* recipients and members of a letter */
};

struct sim_fate;
struct sim_letter;
struct sim_member_fact;

/* ---- in the plan (lists.c) ------------------------------------------------------------------- */

/* Gives some plans lists, and letters to them. */
void sim_lists_generate(struct sim_plan *plan, bool always);
/* Makes all links speak 1988 P1. */
void sim_leave_1984(struct sim_plan *plan);
/* Appends the lists of a node to its directory. */
void sim_lists_put(const struct sim_plan *plan, int node, struct buf *out);
/* The entry of the list that a recipient is, or NULL. */
const struct sim_entry *sim_list_of(const struct sim_plan *plan, int recipient);
/* All that a letter reaches: its recipients, then members. */
struct sim_reach {
    int to[SIM_REACH];
    unsigned count;
    unsigned lists; /* among them */
    unsigned ways;  /* recipients and members, with repetitions */
};
/* stops, unless NULL, says which lists have not been expanded. */
struct sim_reach sim_lists_reach(const struct sim_plan *plan, const struct sim_entry *letter,
                                 bool (*stops)(const void *ctx, int list), const void *ctx);
bool sim_is_among(int recipient, const int *all, unsigned count);

/* ---- in the ledger (lists_judge.c) ----------------------------------------------------------- */

/* An entry of the mailbox of a user (node * 100 + user). */
void sim_lists_take(struct sim_world *world, const struct sim_letter *letter, int mailbox,
                    const json_t *entry);
/* Counts the copies in a member's mailbox, and the reports on the member in the originator's. */
struct sim_fate sim_lists_fate(const struct sim_world *world, const struct sim_letter *letter,
                               int member);
void sim_lists_judge(struct sim_world *world, const struct sim_letter *letter);
