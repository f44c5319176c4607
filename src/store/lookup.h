/* SPDX-License-Identifier: Apache-2.0 */
/* For who decides first and reads later: the commit checks what was taken for granted, and if it
 * objects, many things are looked up at once. Each lookup is one round trip to a database. */
#pragma once

#include "store/store.h"

/* Digests of one size, one after the other. */
struct store_digests {
    struct slice octets;
    size_t size; /* of each; not 0 */
};

static inline size_t store_digests_count(struct store_digests digests)
{
    return digests.octets.len / digests.size;
}

static inline struct slice store_digests_at(struct store_digests digests, size_t n)
{
    return slice_sub(digests.octets, n * digests.size, digests.size);
}

/* The transaction fails with X4_EEXIST if the store has one of these. It must not put or claim them
 * itself. Unlike a claim this writes nothing, so it does not see what another node is committing at
 * the same moment. */
void store_expect_absent(struct store_txn *txn, struct store_digests digests);

/* Sets stored[n] for each digest. */
int store_find_digests(struct store *store, struct store_digests digests, bool *stored);

struct store_count {
    struct slice mailbox;
    int64_t enough;  /* counting may stop here */
    int64_t entries; /* the result */
};
int store_count_deliveries(struct store *store, struct store_count *counts, size_t count);

/* The first note of each range that has one; n is the index of the range. All have a last key. */
typedef void store_found_fn(void *ctx, size_t n, struct slice json);
int store_find_notes(struct store *store, const struct store_note_range *ranges, size_t count,
                     store_found_fn *found, void *ctx);
