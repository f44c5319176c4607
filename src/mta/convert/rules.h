/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion rules of an item are the capabilities of its next hop, as they were when the item
 * entered the queue. They are stored with it, and so before any octet is sent. They follow a change
 * of the connector only as long as the next hop cannot have a copy. That keeps the octets of a
 * repeated copy the same, whatever happens in between. */
#pragma once

#include "mta/work/work.h"

/* Packs the rules for the work's object in this queue, by the configuration in force. */
uint32_t mta_rules_for(const struct mta_work *w, struct mta_queue *queue);
/* Those that are stored with the work's item. */
uint32_t mta_rules_of(const struct mta_work *w);
struct mta_capabilities mta_rules_unpack(uint32_t rules);
/* Has the configuration changed since they were stored? */
bool mta_rules_are_outdated(const struct mta_work *w);
/* May the next hop have a copy, or the beginning of one, that was made by them? */
bool mta_rules_are_binding(const struct mta_item *item);
