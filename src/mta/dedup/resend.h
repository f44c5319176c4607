/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts a duplicate once more for those of its recipients that were returned or deleted the first
 * time, and so have never received it. For that it records an operator's deletions. It also keeps
 * the first time of arrival, so that a resend gets the same trace and a next hop that has the
 * message recognizes it. */
#pragma once

#include "mta/work/work.h"

/* Decides whether a duplicate APDU is processed again, and if so gives the work a new digest. The
 * APDU must have been decoded if it can be. exact is the digest of its octets. */
bool mta_resend_accept(struct mta_work *work, const uint8_t exact[MTA_DIGEST]);
/* Was the recipient returned before this resend? */
bool mta_resend_was_returned(struct mta_work *work, uint32_t recipient);
/* Is the result the same as before for all recipients? */
bool mta_resend_had_no_effect(const struct mta_work *work);
/* Logs that this recipient is now delivered to or forwarded. */
void mta_resend_log(struct mta_work *work, uint32_t recipient);
/* Saves the time of arrival of an item that leaves its queue unconfirmed, if the next hop may have
 * it all the same. A resend then gets the same trace, so that the next hop recognizes it by its
 * octets. */
void mta_resend_keep_arrival(struct mta_work *work);
/* The time of arrival that the trace of a copy shows. */
int64_t mta_resend_first_arrival(const struct mta_work *work);
/* Records that an operator deletes the item, so that the same message is accepted if it arrives
 * again. */
void mta_resend_note_deleted(struct mta_work *work);
