/* SPDX-License-Identifier: Apache-2.0 */
/* In air traffic, one message that the peer cannot take must not stop all others until an operator
 * acts. So directly after a further failure of such a message, the next one is tried. If that fails
 * too, the peer is at fault, and the order stays. Only if the peer accepts other mail does the
 * message lose its place in its sequence (mta/queue/sequence.h). */
#pragma once

#include "mta/queue/queue.h"

/* The item has failed, and now waits for its retry. */
void mta_trial_note_failure(struct mta *mta, struct mta_item *item, const struct mta_failed *f);
void mta_trial_note_sent(struct mta_queue *q);
