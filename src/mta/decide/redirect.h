/* SPDX-License-Identifier: Apache-2.0 */
/* Redirection (R3.3): a recipient ends here, and goes on under another name in a further message.
 */
#pragma once

#include "mta/work/work.h"

enum { MTA_REDIRECTIONS = 16 }; /* of one recipient; more count as a loop */
#define MTA_IN_A_CIRCLE "the redirections lead in a circle"

/* Does what the mailbox has decided instead of a delivery: redirects, or fails the recipient. */
void mta_redirect_or_fail(struct mta_work *work, uint32_t recipient,
                          const struct mta_verdict *verdict);
/* The last chance of a recipient that fails: the originator's alternate recipient, or the default
 * recipient. False: it fails, perhaps for another reason now. */
bool mta_redirect_failed(struct mta_work *work, struct mts_outcome *failure);
/* The address of the default recipient for an unknown name; NULL: none. X4_OK, X4_ENOMEM. */
int mta_default_recipient(const struct mta *mta, const struct or_address *unknown,
                          const char **out);
/* The recipient ends here. If it was redirected, a later copy cannot be this one, come round. */
void mta_redirect_note_end(struct mta_work *work, uint32_t recipient);
/* Has the mailbox got this recipient's copy through a redirection? Noted at each delivery. */
bool mta_dedup_deputy_has_copy(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_deputy_copy(struct mta_work *work, uint32_t recipient);
