/* SPDX-License-Identifier: Apache-2.0 */
/* Contents and envelopes that the store has lost, or finds changed. They are neither sent,
 * delivered nor shown. */
#pragma once

#include "mta/queue/queue.h"
#include "store/inspect.h"

/* The latest objects that were found damaged; 0: a free place. */
struct mta_damage {
    int64_t object_ids[STORE_TRUNCATED_NAMED];
    unsigned next;
    bool is_in_review;
};

/* Tells of what the store has missed at its opening. */
void mta_damage_load(struct mta *mta);
/* Raises the event soon, unless the object is known as damaged. what: the consequence, for people.
 */
void mta_damage_found(struct mta *mta, int64_t object_id, const char *what);
/* Holds an item that is taken and at hand. It goes on when an operator releases it, if its content
 * is whole again by then, and expires like any other. */
void mta_damage_hold(struct mta *mta, struct mta_item *item);
/* For an item that is taken, after reading it or its object has failed: holds it if it is damaged,
 * and else lets it wait for another try. */
void mta_damage_set_aside(struct mta *mta, struct mta_item *item, int error);
/* What an error of decoding means for octets that were decoded before they were stored. */
int mta_damage_of_decoding(int error);
/* Are these not the recipients of an item as they were stored? (item_record.c) */
bool mta_damage_in_recipients(struct slice octets);
/* Had the store still any of the objects that were found damaged, at the last review? */
bool mta_damage_remains(const struct mta *mta);
/* Begins a review, which housekeeping does too. */
void mta_damage_review(struct mta *mta);

/* A review in its three steps, for who must know when it has ended. The second is for a fetch. */
struct mta_damage_review {
    int64_t object_ids[STORE_TRUNCATED_NAMED];
    size_t gone; /* the first so many */
};
void mta_damage_begin_review(const struct mta *mta, struct mta_damage_review *out);
int mta_damage_read(struct store *reader, struct mta_damage_review *review);
void mta_damage_end_review(struct mta *mta, const struct mta_damage_review *review);
