/* SPDX-License-Identifier: Apache-2.0 */
/* Builds one sorted page of a list whose rows do not come in the wanted order. Of all rows that are
 * added, it keeps those that sort first from a cursor on, and one more, which begins the next page.
 * A cursor holds sort keys and not a row number, so rows that come or go between two pages do not
 * shift the others. */
#pragma once

#include "base/arena.h"
#include "management/search/search.h"
#include "store/batch.h"

/* The place of a row in the order. Ranks are compared by key, name, DN and id. */
struct rank {
    int64_t id; /* first, for search_load_stored() */
    int64_t key;
    const char *name, *dn; /* Each may be NULL, but then in all ranks of the list. */
    bool reversed;         /* It is the same in all ranks of the list. */
};

struct ranked {
    struct rank rank;
    const void *row;
    struct store_tally tally; /* of a mailbox */
};

struct ranking {
    const struct rank *from; /* NULL: the beginning */
    size_t limit, count;
    bool has_more; /* best[limit] is the first row after the page */
    struct ranked *best;
};

/* Returns X4_OK or X4_ENOMEM. */
int ranking_init(struct ranking *r, size_t limit, struct arena *arena);
void ranking_add(struct ranking *r, const struct ranked *row);
/* Sorts the rows. Returns the page, which is best[0] to best[count - 1]. */
struct search_array ranking_finish(struct ranking *r);
