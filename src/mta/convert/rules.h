/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion rules of a queue item say which content types, body parts and character sets its
 * next hop accepted when the item entered the queue. They are stored with the item, before any
 * octet is sent. They follow a change of the connector only as long as the next hop cannot have a
 * copy. So a copy that is sent again has the same octets, by which the peer recognizes the
 * duplicate. The functions pack and unpack the rules, and say whether they are outdated and may
 * still be replaced. */
#pragma once

#include "mta/work/work.h"

/* Packs the rules for the work's object in this queue, by the configuration in force. */
uint32_t mta_rules_for(const struct mta_work *w, struct mta_queue *queue);
/* Returns the rules that are stored with the work's item. */
uint32_t mta_rules_of(const struct mta_work *w);
struct mta_capabilities mta_rules_unpack(uint32_t rules);
/* Would the configuration in force give other rules than the stored ones? */
bool mta_rules_are_outdated(const struct mta_work *w);
/* May the next hop have a copy, or the beginning of one, that was made by the stored rules? If so,
 * they must not change. */
bool mta_rules_are_binding(const struct mta_item *item);
