/* SPDX-License-Identifier: Apache-2.0 */
/* Guards against a peer that loses mail silently. In X.410 mode, PP (another MTA product) confirms
 * an object whose extensions it cannot decode, and discards it. Until a peer has sent an extension
 * itself, we cannot tell whether it is PP or keeps to X.411. So the copies that it has confirmed
 * stay in a system mailbox, and are sent again if it turns out to be PP. A review in the background
 * decides that, deletes the copies that are no longer needed, and probes a peer that sends nothing.
 */
#pragma once

#include "mta/retain/sweep.h"
#include "mta/work/work.h"

#define MTA_DISCARD_COPIES "(perhaps unread)"

/* Appends the label under which the copy of the work's item is kept: its connector, peer and
 * recipients. */
void mta_discard_label(struct mta_work *work, struct buf *out);
/* Plans a review of the kept copies, because the peer has confirmed one that has a label. */
void mta_discard_note_sent(struct mta *mta, const struct mta_queue *queue);
/* Keeps the copy, in the transaction that deletes its item. With an empty label it does nothing. */
void mta_discard_keep_copy(struct mta *mta, struct store_txn *txn, int64_t object_id,
                           struct slice label);

/* Plans a review, because another node has learnt something of a peer and may have kept a copy. */
void mta_discard_review_soon(struct mta *mta);
/* For housekeeping. */
void mta_discard_review_if_due(struct mta *mta);

extern const struct mta_sweep_ops mta_discard_review;

/* ---- encoding_probe.c ------------------------------------------------------------------------ */

/* Queues a probe for the peer of this queue, in the transaction of the work of a kept copy. The
 * probe has the originator and the first recipient of that copy, because the peer is known to
 * accept these and to have a way back through us. If the copy lacks them, the work's error becomes
 * X4_EMISSING. */
void mta_encoding_probe_queue(struct mta_work *copy, struct mta_queue *queue);
