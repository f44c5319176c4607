/* SPDX-License-Identifier: Apache-2.0 */
/* Contents and envelopes that the store has lost, or finds changed. They are neither sent,
 * delivered nor shown. */
#pragma once

#include "mta/mta.h"
#include "store/inspect.h"

/* The latest objects that were found damaged; 0: a free place. */
struct mta_damage {
    int64_t object_ids[STORE_CUT_NAMED];
    unsigned next;
};

/* Tells of what the store has missed at its opening. */
void mta_damage_load(struct mta *mta);
/* Raises the event, unless the object is known as damaged. what: the consequence, for people. */
void mta_damage_found(struct mta *mta, int64_t object_id, const char *what);
/* Holds an item that is taken. It goes on when an operator releases it, if its content is whole
 * again by then, and expires like any other. */
void mta_damage_hold(struct mta *mta, struct mta_item *item);
/* For an item that is taken, after reading it or its object has failed: holds it if it is damaged,
 * and else lets it wait for another try. */
void mta_damage_set_aside(struct mta *mta, struct mta_item *item, int error);
/* What an error of decoding means for octets that were decoded before they were stored. */
int mta_damage_of_decoding(int error);
/* Are these not the recipients of an item as they were stored? (item_record.c) */
bool mta_damage_in_recipients(struct slice octets);
/* Has the store still any of the objects that were found damaged? */
bool mta_damage_remains(struct mta *mta);
