/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages to which each mail rule has applied since this node started. Like the other
 * counters, a match counts only when its decision has been committed. The counts are for display
 * only, so a match is dropped if memory is short. */
#pragma once

#include "mta/work/work.h"

/* Records a match in the work's decision. Several recipients count as one message. */
void mta_rule_matches_note(struct mta_work *work, const struct conf_object *rule);
/* Adds the matches of a committed decision to the totals. */
void mta_rule_matches_confirm(struct mta *mta, const json_t *matched_rules);
/* Counts a match at once, for mail that a gateway has refused. */
void mta_rule_matches_add(struct mta *mta, const struct conf_object *rule);
/* Forgets the rules that a change of the configuration has removed. */
void mta_rule_matches_follow(struct mta *mta);
int64_t mta_rule_matches(const struct mta *mta, const struct conf_object *rule);
