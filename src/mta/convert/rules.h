/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion rules of a queue item record which content types, body parts and character sets
 * its next hop accepted when the item was queued. They are stored with the item before any octet is
 * sent. They follow changes to the connector only while the next hop cannot have a copy. A resent
 * copy therefore has the same octets, so the peer can detect the duplicate. */
#pragma once

#include "mta/work/work.h"

/* Returns the packed rules for the work's object in this queue, under the current configuration. */
uint32_t mta_rules_for(const struct mta_work *w, struct mta_queue *queue);
/* Returns the peer's traits for a new item in this queue; see mta_profile_traits(). */
int64_t mta_traits_of_queue(const struct mta *mta, struct mta_queue *queue);
/* Returns the rules that are stored with the work's item. */
uint32_t mta_rules_of(const struct mta_work *w);
struct mta_capabilities mta_rules_unpack(uint32_t rules);
/* Returns true if the item was queued by a release that converted contents in another way. */
bool mta_rules_are_of_another_converter(const struct mta_work *w);
/* Returns true if the stored rules differ from those of the current configuration. */
bool mta_rules_are_outdated(const struct mta_work *w);
/* Returns true if the stored rules must not change, because the next hop may already have all or
 * part of a copy built with them. */
bool mta_rules_are_binding(const struct mta_item *item);
