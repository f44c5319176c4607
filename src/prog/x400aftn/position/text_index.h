/* SPDX-License-Identifier: Apache-2.0 */
/* The text index lets a search skip most of the journal. It is the FTS5 table "search", which knows
 * the trigrams in each field of each block of entries. A thread writes it afterwards, so a message
 * does not wait for it. It only proposes entries, and the filter decides. */
#pragma once

#include "filter/filter.h"
#include "prog/x400aftn/position/entries.h"

/* The entries that may fit a filter. A step of 1 begins with the oldest, and -1 with the newest. */
struct candidates {
    int step;
    int64_t unindexed; /* From this serial on, all are candidates. */
    int64_t block;     /* the one that the query has found last, or -1 */
    struct buf match;
    struct query query;
};

/* from is the serial at which the walk begins. candidates_end() must follow, and has any error. */
void candidates_begin(struct candidates *c, const struct gateway *g, const struct filter *filter,
                      int64_t from, int step);
/* Returns this serial, or the next one that is a candidate; that is 0 before the oldest. */
int64_t candidates_next(struct candidates *c, int64_t serial);
int candidates_end(struct candidates *c);
