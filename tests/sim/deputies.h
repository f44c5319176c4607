/* SPDX-License-Identifier: Apache-2.0 */
/* Redirections in a plan: the entries "deputy" and "default", and the originator's options. A
 * redirected recipient keeps his number, so the ledger has one fate for him, wherever he leads.
 *
 *     0 deputy node=1 user=71 to=272               U71 of N1 is away; also disabled=1, or quota=2
 *     0 deputy node=1 user=72 rejects=200 to=101   U72 takes nothing from U0 of N2
 *     0 deputy node=1 user=77 quota=9 from=5000 until=9000 to=101
 *     0 default node=2 to=100                      the default recipient of N2
 *     900 send node=3 alternate=101 redirect=1 to=171
 *
 * redirect=1 prohibits redirection, and redirect=2 allows the default recipient. In such plans,
 * lists get the absent member U78. */
#pragma once

#include "plan.h"

#include <jansson.h>

/* Where a recipient of a letter leads. */
struct sim_lead {
    int to;             /* the last name */
    int or_stays;       /* a mailbox on the way that takes letters at times; 0: none */
    int64_t diagnostic; /* with which it must fail there; -1: none */
    bool restricted;    /* it must fail there, for its originator */
    unsigned steps;
};
struct sim_lead sim_deputies_lead(const struct sim_plan *plan, const struct sim_entry *letter,
                                  int to);
/* The entry of a mailbox with a deputy, or NULL. */
const struct sim_entry *sim_deputy_of(const struct sim_plan *plan, int recipient);
/* The member of lists whose deputy this is, and under whose name he is accounted for; or itself. */
int sim_absent_member(const struct sim_plan *plan, int recipient);

/* For the directory of a node: attributes of its server, and mailboxes. */
void sim_deputies_put_server(const struct sim_plan *plan, int node, struct buf *out);
void sim_deputies_put_mailboxes(const struct sim_plan *plan, int node, struct buf *out);
void sim_deputies_put_options(const struct sim_plan *plan, const struct sim_entry *letter,
                              json_t *envelope);
/* Adds redirections, and letters that meet them, to a third of the plans. */
void sim_deputies_generate(struct sim_plan *plan, int64_t span, bool always);
/* Returns true if a link uses 1984 P1, or may be changed to it. */
bool sim_has_1984(const struct sim_plan *plan);
