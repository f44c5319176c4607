/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the site's mail rules, which reject, hold, redirect or copy a message for one recipient.
 *
 * A recipient meets the rules just before it is first delivered or routed: on arrival, after a list
 * or a redirection has added it, at its deferred delivery time, or on release from a rule's hold.
 * A recipient in a connector's queue has passed them, and does not meet them again. */
#pragma once

#include "mta/routing/rule_search.h"
#include "mta/work/work.h"

/* The name under which looping mail is held. It is no DN, so no configured rule has it. */
#define MTA_LOOP_HOLD "mail-loop"

/* Returns true if a rule has rejected, held or redirected the recipient, or the work has failed. */
bool mta_mail_rules_apply(struct mta_work *work, uint32_t recipient,
                          struct mta_destination *destination);
/* Creates the items for the held recipients. Call it after the work's last recipient. */
void mta_mail_rules_enqueue_held(struct mta_work *work);
/* If a rule has held the work's item, records that this rule must now let it pass, and returns
 * true. */
bool mta_mail_rules_release(struct mta_work *work);
/* Holds the recipient as a rule with the name MTA_LOOP_HOLD would. */
void mta_mail_rules_hold_loop(struct mta_work *work, uint32_t recipient);
/* Returns true if an operator has released the message from the rule with this lasting name. */
bool mta_mail_rules_was_released(struct mta_work *work, const char *name);
/* Returns true for a copy that one of our rules has made, and for messages derived from it. */
bool mta_is_rule_copy(const struct mta_work *work);
/* Returns true for a distress message or its acknowledgement. The sender decides what is distress,
 * so Internet mail does not count. */
bool mta_is_distress_traffic(struct mta_work *work);
/* Returns the current DN of the connector on which the original message arrived, or "". */
const char *mta_original_source(struct mta_work *work, struct arena *scratch);
/* Passes on to a derived message what the rules need to know about its parent. */
void mta_mail_rules_inherit(struct mta_work *derived, struct mta_work *parent, bool is_new_copy);

/* ---- rule_copy.c ----------------------------------------------------------------------------- */

/* Sends a copy to the rule's target, unless the target has already been sent one. */
void mta_rule_copy(struct mta_work *work, uint32_t recipient, const struct conf_rule *rule);
