/* SPDX-License-Identifier: Apache-2.0 */
/* Redirection (R3.3): a recipient ends here, and goes on under another name in a further message.
 */
#pragma once

#include "mta/work/work.h"

/* Does what the mailbox has decided instead of a delivery: redirects, or fails the recipient. */
void mta_redirect_or_fail(struct mta_work *work, uint32_t recipient,
                          const struct mta_verdict *verdict);
/* The last chance of a recipient that fails: the originator's alternate recipient, or the default
 * recipient. False: it fails, perhaps for another reason now. */
bool mta_redirect_failed(struct mta_work *work, struct mts_outcome *failure);
/* The recipient ends here. If it was redirected, a later copy cannot be this one, come round. */
void mta_redirect_note_end(struct mta_work *work, uint32_t recipient);
