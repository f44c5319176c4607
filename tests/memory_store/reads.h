/* SPDX-License-Identifier: Apache-2.0 */
/* The reads of store/batch.h for a single key, over any engine. */
#pragma once

#include "base/error.h"
#include "store/batch.h"

static inline int store_find_digest(struct store *store, struct slice digest)
{
    bool stored = false;
    const int error = store_find_digests(store, &digest, 1, &stored);

    return error || stored ? error : X4_ENOTFOUND;
}

static inline bool store_has_digest(struct store *store, struct slice digest)
{
    return store_find_digest(store, digest) == X4_OK;
}

/* Adds the entries after tally->last. */
static inline int store_tally_on(struct store *store, struct slice mailbox,
                                 struct store_tally *tally)
{
    return store_tally_mailboxes(store,
                                 &(struct store_tallies_wanted){&mailbox, tally, 1, INT64_MAX});
}

static inline int store_tally_deliveries(struct store *store, struct slice mailbox,
                                         struct store_tally *out)
{
    *out = (struct store_tally){.entries = 0};
    return store_tally_on(store, mailbox, out);
}
