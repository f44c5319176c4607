/* SPDX-License-Identifier: Apache-2.0 */
/* Redirection (R3.3): a recipient ends here, and goes on under another name in a further message.
 * That name is the deputy of its mailbox, the alternate recipient that the originator has named, or
 * the default recipient of this MTA, or the target of a contact. The functions redirect a recipient
 * that a mailbox has not accepted or that is about to fail, and note where a redirected one has
 * ended, so that later copies count as duplicates. */
#pragma once

#include "mta/work/work.h"

/* Acts on the verdict of a mailbox that has not accepted the message: redirects the recipient to
 * the mailbox's deputy, or fails it. */
void mta_redirect_or_fail(struct mta_work *work, uint32_t recipient,
                          const struct mta_verdict *verdict);
/* Sends a courtesy copy to the deputy of a mailbox that has just got the message. It is a
 * redirected recipient that asks for no report, because the mailbox's delivery is the recipient's
 * result. */
void mta_redirect_copy(struct mta_work *work, uint32_t recipient, const char *deputy);
/* Tries the last chances of a recipient that fails: the originator's alternate recipient, and the
 * default recipient. Returns false if the caller must still fail it; *failure may then give another
 * reason. */
bool mta_redirect_failed(struct mta_work *work, struct mts_outcome *failure);
/* Notes that a redirected recipient has ended at this MTA. A later copy under its first name is
 * then known to be a duplicate, because the first copy never left and so cannot have come back in a
 * loop. */
void mta_redirect_note_end(struct mta_work *work, uint32_t recipient);
