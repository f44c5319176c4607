/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of a mailbox, for entries.c and for the archive, which the store keeps as one. */
#pragma once

#include "control/search/search.h"
#include "store/batch.h"

/* The beginning of such a source's struct. */
struct delivery_search {
    struct search search;
    const char *mailbox;
    bool oldest_first;
    bool needs_heads; /* of the contents */
    /* Describes the row, calls search_offer() and returns its result. The delivery exists. */
    bool (*offer)(struct search *s, void *row, const struct store_row *stored);
};

/* A scan() that calls take(s, delivery) for each. */
int deliveries_scan(struct search *s, struct store *reader,
                    bool (*take)(void *s, const struct store_delivery *delivery));
/* A load() for rows that begin with a struct store_delivery. */
int deliveries_load(struct search *s, struct store *reader, void **rows, size_t count);
