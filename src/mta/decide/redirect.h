/* SPDX-License-Identifier: Apache-2.0 */
/* Redirection (R3.3) replaces a recipient by a derived message to another address: the mailbox's
 * forwarding recipient, the originator's alternate recipient, this MTA's default recipient, or the
 * target of a contact. These functions redirect a recipient that a mailbox has not accepted or that
 * is about to fail. They also record where a redirection ended, so that later copies count as
 * duplicates. */
#pragma once

#include "mta/work/work.h"

/* Handles a recipient whose mailbox has not accepted the message: redirects it to the forwarding
 * recipient, or fails it. */
void mta_redirect_or_fail(struct mta_work *work, uint32_t recipient,
                          const struct mta_verdict *verdict);
/* Sends an extra copy to the forwarding recipient of a mailbox that has just received the message.
 * The copy is a redirection that requests no report, because the delivery to the mailbox is the
 * reported result. */
void mta_redirect_copy(struct mta_work *work, uint32_t recipient, const char *deputy);
/* Tries to redirect a failing recipient to the originator's alternate recipient, or to the default
 * recipient. Returns false if the caller must still fail it; the reason in *failure may then have
 * changed. */
bool mta_redirect_failed(struct mta_work *work, struct mts_outcome *failure);
/* Records that a redirected recipient has ended at this MTA. A later copy under its first name is
 * then known to be a duplicate, because the first copy never left and so cannot have come back in a
 * loop. */
void mta_redirect_note_end(struct mta_work *work, uint32_t recipient);
/* Returns true if the originator has prohibited the reassignment of recipients. */
bool mta_redirect_is_prohibited(struct mta_work *work);
