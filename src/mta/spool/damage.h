/* SPDX-License-Identifier: Apache-2.0 */
/* Deals with contents and envelopes that the store has lost, or whose checksum no longer fits. They
 * are never sent, delivered or shown. The damage is logged, their items are held for an operator,
 * and the status warns until a review finds that all such objects have been deleted. */
#pragma once

#include "mta/queue/queue.h"
#include "store/inspect.h"

/* The latest objects that were found damaged; 0: a free place. */
struct mta_damage {
    int64_t object_ids[STORE_TRUNCATED_NAMED];
    unsigned next;
    unsigned reviews; /* under way */
};

/* Logs the contents that the store found missing when it was opened. */
void mta_damage_load(struct mta *mta);
/* Logs the damage as soon as the message's identifier has been fetched, unless the object is
 * already known to be damaged. what tells people the consequence. */
void mta_damage_found(struct mta *mta, int64_t object_id, const char *what);
/* Holds an item that is taken and cached, because its content is damaged. An operator can release
 * it once the content is whole again; otherwise it expires like any other. */
void mta_damage_hold(struct mta *mta, struct mta_item *item);
/* Call this for a taken item after reading it or its object has failed. It holds the item if the
 * error means damage, and otherwise lets it wait for another try. */
void mta_damage_set_aside(struct mta *mta, struct mta_item *item, int error);
/* Everything was decoded before it was stored. So this turns an error of decoding stored octets
 * into X4_EDAMAGED, unless memory was short. */
int mta_damage_of_decoding(int error);
/* Are the stored recipients of an item damaged? */
bool mta_damage_in_recipients(struct slice octets);
/* Did the store still have any of the damaged objects at the last review? */
bool mta_has_damage(const struct mta *mta);
/* Begins a review: a fetch that finds out which of the damaged objects have been deleted since.
 * Without a callback, one that is under way is enough. False: none has begun, and done will not be
 * called. */
bool mta_damage_review(struct mta *mta, struct mta_done done);
