/* SPDX-License-Identifier: Apache-2.0 */
/* Reads an APDU back from its partial (a reception saved in the store), octet for octet as it was
 * received. This serves to compare it with what a resuming peer repeats, and to make its digest.
 * The content is stored apart from the "frame", which is all other octets; the splitter of
 * p1/p1_in.h says from which of the two the next octets come. The content is read and used on a
 * reading thread, so that only a result comes back. */
#pragma once

#include "mta/core/core.h"
#include "mta/core/digest.h"
#include "p1/p1_in.h"

struct mta_replay;

/* Copies the frame. Returns NULL if memory is short. done() gets the results of
 * mta_replay_compare() and mta_replay_digest(); until then, neither the replay nor the digest may
 * be touched. Their errors are X4_EIO, X4_ENOMEM, X4_EAGAIN if the store cannot be read now, and
 * X4_ESTALE if another node has taken the partial. */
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
/* Hands the splitter to the caller, in the state that it has after the skipped octets. The replay
 * then starts again at offset 0. */
struct p1_in mta_replay_rewind(struct mta_replay *replay);

/* Starts a fetch that compares *octets with the next stored octets; its result is X4_EINVAL if they
 * differ. Takes over the buffer, and leaves *octets empty. */
void mta_replay_compare(struct mta_replay *replay, struct buf *octets);
/* Starts a fetch that puts the next octets into the digest, up to this offset. */
void mta_replay_digest(struct mta_replay *replay, struct mta_digest *digest, uint64_t end);
/* Returns the excerpt of the content (ipm/open/excerpt.h), once the digest has been made. */
struct slice mta_replay_excerpt(const struct mta_replay *replay);
