/* SPDX-License-Identifier: Apache-2.0 */
/* Which item an association takes, so that short mail does not wait behind long transfers. */
#pragma once

#include "mta/mta.h"

struct x400_assoc;
struct x400_connector;

/* Of a connector. */
struct x400_overtaking {
    int64_t held_up_ms; /* by long transfers that have ended, while other items were ready */
    bool is_due;        /* a spell begins with the next transfer */
    int64_t until;      /* monotonic: the end of the spell in which short items go first */
};

/* The item to send next, of at least that urgency. NULL: none is ready, or it is long and the
 * association is kept free. */
struct mta_item *x400_next_item(const struct x400_connector *c, enum mta_rank worst);
/* Is something ready, but nothing that one more association would take? */
bool x400_keeps_one_free(const struct x400_connector *c, enum mta_rank worst);
/* Would this item take up the association that is kept free? */
bool x400_is_one_too_many(const struct x400_connector *c, const struct mta_item *item);
/* The transfer of a->out begins. in_turn: it has overtaken nothing. */
void x400_overtaking_begin(struct x400_assoc *a, bool in_turn);
/* It is about to end, in whatever way. */
void x400_overtaking_end(struct x400_assoc *a, bool broke);
