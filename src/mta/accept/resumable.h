/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a reception that can be resumed. checkpoints.c saves such a reception, and
 * resumption.c takes one up again. */
#pragma once

#include "mta/accept/partial_replay.h"
#include "mta/accept/reception.h"

enum { MTA_RESUMABLE_NAMES = (2 * MTA_KEYS + 1) * MTA_IN_NAME };

struct mta_resumable {
    void (*secured)(void *ctx, uint32_t checkpoint, int result); /* NULL: nobody listens any more */
    mta_done_fn *on_resumed;                                     /* likewise */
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
    bool comparing;            /* until then nothing is saved, so no checkpoint is confirmed */
    unsigned unsaved;          /* checkpoints */
    uint32_t checkpoint;       /* the last one, */
    uint32_t being_saved;      /* and the last one when saving began */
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

/* Makes this the reception's error, unless it is X4_OK or there is one. */
void mta_resumable_fail(struct mta_in *in, int error);
/* The same, and logs why, if what the peer sends does not fit what is kept. */
void mta_resumable_refuse(struct mta_in *in, const char *why);
/* Copies a key into r->names. */
struct mta_in_key mta_resumable_copy_key(struct mta_resumable *r, const struct mta_in_key *key);
/* Saves all that has come, as one of the outstanding transactions. If there is nothing to write, an
 * empty transaction still calls done in its turn. If this commit takes the partial over from
 * another node, former_state is its state as it was read. */
void mta_resumable_save(struct mta_in *in, struct slice former_state, mta_done_fn *done);
void mta_resumable_save_if_due(struct mta_in *in);

/* ---- resumption.c ---------------------------------------------------------------------------- */

/* Has those octets compared that the peer repeats, and returns the rest. */
struct slice mta_resumption_put(struct mta_in *in, struct slice octets);
/* The splitter has finished: makes the digest, as one of the outstanding. */
void mta_resumption_end(struct mta_in *in);
