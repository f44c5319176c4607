/* SPDX-License-Identifier: Apache-2.0 */
/* Reads an APDU back from its partial, octet for octet as it was received. A splitter says whether
 * the next octets come from the content or from the frame. */
#pragma once

#include "p1/p1_in.h"
#include "store/store.h"

struct mta_replay {
    struct p1_in split; /* has taken all that was read or skipped */
    struct store *store;
    int64_t id;
    int64_t next_id; /* to which the partial is being moved, or 0 */
    const struct buf *frame;
    uint32_t seq; /* of the chunk, */
    size_t got;   /* which has so many octets */
    uint8_t chunk[LIMIT_CHUNK];
};

/* Borrows the frame. NULL: out of memory. */
struct mta_replay *mta_replay_new(struct store *store, int64_t id, const struct buf *frame);
void mta_replay_free(struct mta_replay **replay);
/* From 1 to most octets, valid until the next call. X4_EIO: there are none. Of a shared store also
 * X4_EAGAIN, and X4_ESTALE: another node has taken the partial. */
int mta_replay_next(struct mta_replay *replay, uint64_t most, struct slice *out, bool *is_content);
/* Moves on to this offset without reading the content. */
int mta_replay_skip(struct mta_replay *replay, uint64_t offset);
