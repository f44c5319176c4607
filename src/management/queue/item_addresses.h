/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the senders and recipients of selected items, for the dry run of a bulk command. Addresses
 * are not kept in memory, so this reads the envelope of each item on a reader thread. */
#pragma once

#include "base/json_tally.h"
#include "management/search/search.h"

struct queue_addresses {
    struct search search;
    struct tally senders, recipients; /* The sender of a report is "". */
    size_t examined;                  /* items whose addresses were counted */
    struct arena texts;
};

/* items is an array of count elements of this size, each of which begins with the ID of an item. It
 * is copied. Start the result with search_run(). Returns NULL if out of memory. */
struct queue_addresses *queue_addresses_new(struct control *c, const void *items, size_t count,
                                            size_t size);
