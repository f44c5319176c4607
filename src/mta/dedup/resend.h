/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts a duplicate again for recipients that bounced or were deleted the first time, and so
 * never received the message. Deletions by an operator are recorded for this purpose. The original
 * arrival time is also kept, so that a resend gets the same trace and a next hop that already has
 * the message detects the duplicate. */
#pragma once

#include "mta/work/work.h"

/* Decides whether a duplicate APDU is processed again, and if so gives the work a new digest. The
 * APDU must have been decoded if it can be. exact is the digest of its octets. */
bool mta_resend_accept(struct mta_work *work);
/* Returns true if the recipient bounced before this resend. */
bool mta_resend_was_returned(struct mta_work *work, uint32_t recipient);
/* Returns true if every recipient has the same result as before the resend. */
bool mta_resend_had_no_effect(const struct mta_work *work);
/* Logs that this recipient is now delivered to or forwarded. */
void mta_resend_log(struct mta_work *work, uint32_t recipient);
/* Saves the arrival time of an item that leaves its queue unconfirmed but may have reached the next
 * hop. A resend then gets the same trace, so that the next hop can detect the duplicate. */
void mta_resend_keep_arrival(struct mta_work *work);
/* The time of arrival that the trace of a copy shows. */
int64_t mta_resend_first_arrival(const struct mta_work *work);
/* Records that an operator deletes the item, so that the same message is accepted if it arrives
 * again. */
void mta_resend_note_deleted(struct mta_work *work);
