/* SPDX-License-Identifier: Apache-2.0 */
/* In X.410 mode PP confirms an object whose extensions it cannot decode, and discards it. Until a
 * peer has sent an extension itself, nothing tells it from one that keeps to X.411. So what it has
 * confirmed stays on a shelf, and is sent again if it turns out to be PP. */
#pragma once

#include "mta/retain/sweep.h"
#include "mta/work/work.h"

#define MTA_DISCARD_COPIES "(perhaps unread)"

/* Appends what the shelf has to know of the copy that is made of the work's item. */
void mta_discard_label(struct mta_work *work, struct buf *out);
/* The peer has confirmed a copy that has a label. */
void mta_discard_note_sent(struct mta *mta, const struct mta_queue *queue);
/* In the transaction that deletes the item. With an empty label it does nothing. */
void mta_discard_keep_copy(struct mta *mta, struct store_txn *txn, int64_t object_id,
                           struct slice label);

/* Another node has learned something of a peer, and may have put a copy on the shelf. */
void mta_discard_review_soon(struct mta *mta);
/* For housekeeping. */
void mta_discard_review_if_due(struct mta *mta);

extern const struct mta_sweep_ops mta_discard_review;

/* ---- encoding_probe.c ------------------------------------------------------------------------ */

/* Queues a probe for the peer of this queue, in the transaction of copy. It has the originator and
 * the first recipient of that copy, because the peer is known to accept these, and to have a way
 * back through us. A copy that lacks them sets its error to X4_EMISSING. */
void mta_encoding_probe_queue(struct mta_work *copy, struct mta_queue *queue);
