/* SPDX-License-Identifier: Apache-2.0 */
/* A stored message, probe or report in memory, which all its queue items share, and a cache of
 * decoded envelopes. A message to thousands of recipients behind hundreds of connectors has an item
 * for each connector, and decoding all recipients again for each item would cost too much. A queued
 * message never changes, so such an envelope is decoded once and cached. */
#pragma once

#include "base/list.h"
#include "mts/report.h"
#include "store/store.h"

struct content_buffer;

enum { MTA_LONG_ENVELOPE = 512 * 1024 }; /* beyond these octets, a reading thread decodes it */

struct mta_envelope {
    unsigned users;                 /* rows, works, and the cache while it is in it */
    struct store_object *object;    /* a short content may be present */
    struct content_buffer *content; /* a long one that has just been received, or NULL */
    bool is_counted;
    /* These are set once it has been in the cache. */
    struct list link;
    int64_t used_ms;
    /* These are set once it has been in the cache, if it is long, or if it has taken over the
     * envelope that was decoded on reception. */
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

/* Copies the object and decodes a long envelope. The caller is its only user. It may run on any
 * thread. Returns NULL if memory is short. */
struct mta_envelope *mta_envelope_new(const struct store_object *object);
/* These add and remove a user; the envelope is freed with its last one. envelope may be NULL, and
 * so may *envelope. */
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
/* Drops the envelopes that nobody has asked for since this time (monotonic). One that still has
 * other users stays valid for them. */
void mta_envelope_cache_forget(struct mta_envelope_cache *all, int64_t since_ms);
