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

static inline int store_get_total(struct store *store, struct slice mailbox,
                                  struct store_total *out)
{
    out->mailbox = mailbox;
    return store_get_totals(store, out, 1);
}
