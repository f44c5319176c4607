/* SPDX-License-Identifier: Apache-2.0 */
/* Redirections in a plan: the entries "deputy" and "default", and the originator's options. A
 * redirected recipient keeps his number, so the ledger has one fate for him, wherever he leads. */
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
