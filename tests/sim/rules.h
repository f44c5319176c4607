/* SPDX-License-Identifier: Apache-2.0 */
/* Mail rules in a plan, and a model of what they must do. Each MTA tests its entries in plan order.
 *
 *     0 rule node=1 action=0 for=130 from=200     N1 rejects the mail of N2's U0 for its U30
 *     0 rule node=2 action=1 for=130 larger=500   N2 holds long mail for that name
 *     0 rule node=1 action=2 for=131 urgent=1 to=202
 *     0 rule node=3 action=3 to=139               N3 copies all mail to U39 of N1
 *
 * U30 to U33 have no mailbox, and only their own MTA rejects or redirects their mail, so the result
 * does not depend on the route. Holds and copies may be anywhere. U39 is the mailbox for copies,
 * and copies for U38 bounce. Held mail is released when the faults have ended, if not before. */
#pragma once

#include "deputies.h"

enum { SIM_COPY_USER = 39 };

struct sim_letter;
struct sim_node;

bool sim_has_rules(const struct sim_plan *plan);
/* Follows the rules from lead->to. Does nothing unless that is one of U30 to U33. */
void sim_rules_follow(const struct sim_plan *plan, const struct sim_entry *letter,
                      struct sim_lead *lead);
/* Appends the rules and the mailbox for copies to the directory of a node. */
void sim_rules_put(const struct sim_plan *plan, int node, struct buf *out);
/* Books an entry of the mailbox for copies. */
void sim_rules_take_copy(struct sim_node *node, struct sim_letter *letter, const json_t *entry);
/* Checks that a delivered recipient was held and copied as the rules of the first MTA demand. */
void sim_rules_judge(struct sim_world *world, const struct sim_letter *letter, int recipient);
/* Adds rules, and letters that meet them, to a third of the plans. */
void sim_rules_generate(struct sim_plan *plan, int64_t span);
