/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a reception that can be resumed. checkpoints.c saves such a reception, and
 * resumption.c takes one up again and compares the octets that the peer repeats. This declares the
 * functions by which they call each other. */
#pragma once

#include "mta/accept/partial_replay.h"
#include "mta/accept/reception.h"

enum { MTA_RESUMABLE_NAMES = (2 * MTA_KEYS + 1) * MTA_IN_NAME };

struct mta_resumable {
    void (*secured)(void *ctx, uint32_t checkpoint, int result); /* NULL: no longer wanted */
    mta_done_fn *on_resumed;                                     /* NULL: no longer wanted */
    void *ctx;
    unsigned window;
    struct io_timer *timer;
    struct mta_partial *partial; /* NULL: nothing was saved */
    struct buf frame;            /* the octets that are not content */
    size_t frame_saved;
    int64_t saved_as;          /* the id of its partial; 0: it has none yet */
    struct mta_replay *replay; /* while the peer repeats what we have, and for the digest */
    uint64_t to_repeat;        /* octets that we have, and that the peer is still to send again */
    struct buf repeated;       /* those that it has sent, and that are still to be compared */
    bool comparing;            /* while this is set nothing is saved or confirmed */
    unsigned unsaved;          /* checkpoints received since saving last began */
    uint32_t checkpoint;       /* the last checkpoint received */
    uint32_t being_saved;      /* the last checkpoint when saving began */
    bool saving;
    bool eager;        /* the peer is slow, or waits for us, so saving is not delayed */
    bool is_unsavable; /* it is malformed, or exceeds a limit */
    bool resumed;
    bool left; /* what the store has is no longer this reception's */
    struct mta_partial_state state;
    size_t names_len;
    uint8_t names[MTA_RESUMABLE_NAMES]; /* what the state points to */
};

/* ---- checkpoints.c --------------------------------------------------------------------------- */

/* Sets the error of the reception, unless it has one already. X4_OK changes nothing. */
void mta_resumable_fail(struct mta_in *in, int error);
/* Fails the reception with X4_EINVAL and logs why. This is for a peer that sends something that
 * does not fit the saved part. */
void mta_resumable_refuse(struct mta_in *in, const char *why);
/* Copies a key into r->names. */
struct mta_in_key mta_resumable_copy_key(struct mta_resumable *r, const struct mta_in_key *key);
/* Saves all that has been received, in a transaction that counts in in->outstanding. If there is
 * nothing to write, an empty transaction still calls done in its turn. If this commit takes the
 * partial over from another node, former_state is the partial's state as it was read. */
void mta_resumable_save(struct mta_in *in, struct slice former_state, mta_done_fn *done);
void mta_resumable_save_if_due(struct mta_in *in);

/* ---- resumption.c ---------------------------------------------------------------------------- */

/* Starts comparing the octets that the peer repeats with the saved ones, and returns the rest,
 * which are new. */
struct slice mta_resumption_put(struct mta_in *in, struct slice octets);
/* Is called when the splitter has finished. Checks the length of the APDU, and starts making its
 * digest, which counts in in->outstanding. */
void mta_resumption_end(struct mta_in *in);
