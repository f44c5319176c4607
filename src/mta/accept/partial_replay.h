/* SPDX-License-Identifier: Apache-2.0 */
/* Reads an APDU back from its partial, octet for octet as it was received, to compare it with what
 * a peer repeats and to make its digest. A partial has the content and the "frame", which is all
 * other octets; a splitter says from which of them the next octets come. The content is read and
 * used on a reading thread, so that only a result comes back. */
#pragma once

#include "mta/core/core.h"
#include "mta/core/digest.h"
#include "p1/p1_in.h"

struct mta_replay;

/* Copies the frame. done() gets the results of the two fetches below; until then, neither the
 * replay nor the digest may be touched. Errors: X4_EIO, X4_ENOMEM; X4_EAGAIN: the store cannot be
 * read now; X4_ESTALE: another node has taken the partial. NULL: out of memory. */
struct mta_replay *mta_replay_new(struct mta *mta, int64_t id, struct slice frame,
                                  mta_done_fn *done, void *ctx);
void mta_replay_free(struct mta_replay **replay);
/* This may also be called during a fetch. */
size_t mta_replay_memory(const struct mta_replay *replay);
/* Notes that the partial is being moved to this id, so that its chunks are looked for under
 * both. */
void mta_replay_follow(struct mta_replay *replay, int64_t next_id);
/* Moves on to this offset without reading the content. X4_EIO, X4_ENOMEM. */
int mta_replay_skip(struct mta_replay *replay, uint64_t offset);
/* Gives away the splitter, which has taken all that was skipped, and starts over. */
struct p1_in mta_replay_rewind(struct mta_replay *replay);

/* Starts a fetch that compares these with the next octets; its result is X4_EINVAL if they differ.
 * Takes them over, and leaves *octets empty. */
void mta_replay_compare(struct mta_replay *replay, struct buf *octets);
/* Starts a fetch that puts the next octets into the digest, up to this offset. */
void mta_replay_digest(struct mta_replay *replay, struct mta_digest *digest, uint64_t end);
/* After that: the excerpt of the content (ipm/open/excerpt.h). */
struct slice mta_replay_excerpt(const struct mta_replay *replay);
