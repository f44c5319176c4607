/* SPDX-License-Identifier: Apache-2.0 */
/* The object of queued items in memory, which all its items share. A message to thousands of
 * recipients behind hundreds of connectors has an item for each connector, and to decode all
 * recipients for each item would cost their product. A queued message never changes, so such an
 * envelope is cached in its decoded form. */
#pragma once

#include "base/list.h"
#include "mts/report.h"
#include "store/store.h"

struct content_buffer;

struct mta_envelope {
    unsigned users;                 /* rows, works, and the cache while it is in it */
    struct store_object *object;    /* a short content may be present */
    struct content_buffer *content; /* a long one that has just been received, or NULL */
    bool is_counted;
    /* These are set once it has been in the cache. */
    struct list link;
    int64_t used_ms;
    /* So are these, and also if it has taken over what its reception has decoded. */
    bool is_decoded;
    struct arena arena;
    struct mts_apdu apdu;
    struct slice stored;    /* the octets that apdu points into */
    const char *originator; /* as in struct mta_work; both may be NULL */
    const char **names;
};

struct mta_envelope_cache {
    struct list entries; /* the one that was used last comes first */
    size_t octets;
};

/* A copy with one user; on any thread. NULL: out of memory. */
struct mta_envelope *mta_envelope_new(const struct store_object *object);
/* Becomes a further user. envelope may be NULL, and so may *envelope. With its last user it goes.
 */
struct mta_envelope *mta_envelope_use(struct mta_envelope *envelope);
void mta_envelope_release(struct mta_envelope **envelope);
/* Returns its size to the first caller and 0 to all others, so that a shared envelope counts once
 * in the row cache. */
size_t mta_envelope_count_once(struct mta_envelope *envelope);
/* Is all of the content in memory? Only then can it be read with the function below, which returns
 * less than len at its end. */
bool mta_envelope_has_content(const struct mta_envelope *envelope);
size_t mta_envelope_read_content(const struct mta_envelope *envelope, uint64_t offset, void *to,
                                 size_t len);

/* NULL: it is not cached. */
struct mta_envelope *mta_envelope_cache_find(const struct mta_envelope_cache *all,
                                             int64_t object_id);
/* Adds a decoded envelope, or marks one that is there as just used. The time is monotonic. */
void mta_envelope_cache_put(struct mta_envelope_cache *all, struct mta_envelope *envelope,
                            int64_t now_ms);
/* Forgets those that nobody has asked for since this time (monotonic). Works keep theirs. */
void mta_envelope_cache_forget(struct mta_envelope_cache *all, int64_t since_ms);
