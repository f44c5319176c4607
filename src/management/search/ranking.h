/* SPDX-License-Identifier: Apache-2.0 */
/* Builds one sorted page from unsorted rows. It keeps the first rows in sort order starting at a
 * cursor, plus one extra row that starts the next page. A cursor holds sort keys instead of a row
 * number, so rows that are added or removed between two requests do not shift the pages. */
#pragma once

#include "base/arena.h"
#include "management/search/search.h"
#include "store/batch.h"

/* The sort position of a row. Ranks are compared by key, name, DN and ID. */
struct rank {
    int64_t id; /* must be first, for search_load_stored() */
    int64_t key;
    const char *name, *dn; /* Each must be either set in all rows or NULL in all rows. */
    bool reversed;         /* must be the same for all rows */
};

struct ranked {
    struct rank rank;
    const void *row;
    struct store_total total; /* if the row is a mailbox; zeros until it has been read */
};

struct ranking {
    const struct rank *from; /* the start of the page; NULL for the first page */
    size_t limit, count;
    bool has_more; /* best[limit] is the first row after the page */
    struct ranked *best;
};

/* Returns X4_OK or X4_ENOMEM. */
int ranking_init(struct ranking *r, size_t limit, struct arena *arena);
void ranking_add(struct ranking *r, const struct ranked *row);
/* Sorts the rows. Returns the page, which is best[0] to best[count - 1]. */
struct search_array ranking_finish(struct ranking *r);
