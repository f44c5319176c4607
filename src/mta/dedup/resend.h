/* SPDX-License-Identifier: Apache-2.0 */
/* Objects that were returned or deleted, and are sent again: see resend.c. */
#pragma once

#include "mta/work/work.h"

/* Decides whether a duplicate APDU is processed again, because some recipients were returned or
 * deleted. Gives it a new digest. It has been decoded, if it can be. exact: the digest of its
 * octets. */
bool mta_resend_accept(struct mta_work *work, const uint8_t exact[MTA_DIGEST]);
/* Was the recipient returned before this resend? */
bool mta_resend_was_returned(struct mta_work *work, uint32_t recipient);
/* Is the result the same as before for all recipients? */
bool mta_resend_had_no_effect(const struct mta_work *work);
/* Logs that this recipient is now delivered to or forwarded. */
void mta_resend_log(struct mta_work *work, uint32_t recipient);
/* The work's item ends unsent. If the next hop may have it all the same, a resend must get the same
 * trace, so that it is known there by its octets. */
void mta_resend_keep_arrival(struct mta_work *work);
/* The time of arrival for that trace. */
int64_t mta_resend_first_arrival(const struct mta_work *work);
/* Claims that an operator deletes the item, so that a copy is accepted again. */
void mta_resend_note_deleted(struct mta_work *work);
