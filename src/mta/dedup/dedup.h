/* SPDX-License-Identifier: Apache-2.0 */
/* Duplicate detection. Ensures that each recipient gets a message once, and each originator gets a
 * result once, although neighbours resend an object whenever they miss our acknowledgement. It also
 * suppresses second copies caused by lists or forwarding, and uses reports to confirm that an item
 * in doubt has arrived.
 *
 * Past actions are stored as digests, for the period set by duplicate-memory. They are written in
 * the decision's transaction, which fails and is retried if another transaction wrote the same
 * digest first. These functions may therefore only be called within a decision (work/decision.h),
 * on the event loop. The digests are a stored format. Read claim.h first. */
#pragma once

#include "mta/work/work.h"

/* ---- the same APDU again (repeated_apdu.c) --------------------------------------------------- */

/* Sets work->digest, and returns true if the APDU is known to have been accepted before. Any other
 * duplicate is detected when its claim is committed. `exact` is the digest of all octets of the
 * APDU. */
bool mta_apdu_is_repeated(struct mta_work *work, const uint8_t exact[MTA_DIGEST], bool decoded);
/* Claims the digest of an APDU for the time of duplicate-memory, in the work's transaction. */
void mta_apdu_claim(struct mta_work *work, const uint8_t digest[MTA_DIGEST]);

/* ---- the same recipient in another APDU (dedup.c) -------------------------------------------- */

/* Returns false, and logs a duplicate, if an earlier copy was already delivered to the
 * recipient. */
bool mta_dedup_may_deliver(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_delivered(struct mta_work *work, uint32_t recipient);
/* Returns true if the mailbox has already received this recipient's copy through a redirection. The
 * second function records such a copy, and is called for each delivery. */
bool mta_dedup_deputy_has_copy(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_deputy_copy(struct mta_work *work, uint32_t recipient);
/* Returns true if the mailbox or list with this DN has already received the message, under any
 * recipient number. */
bool mta_dedup_has_copy(struct mta_work *work, uint32_t recipient, const char *dn);
void mta_dedup_note_copy(struct mta_work *work, uint32_t recipient, const char *dn, bool is_list);
/* Returns true if the delivery is redundant, because the mailbox already has the message under
 * another name. Always false for a recipient addressed by the originator. The second function is
 * called for each delivery, and records deliveries that follow a redirection. */
bool mta_dedup_has_under_other_name(struct mta_work *work, uint32_t recipient, const char *dn);
void mta_dedup_note_other_name(struct mta_work *work, uint32_t recipient, const char *dn);
/* Call after mta_dedup_note_copy() for a mailbox that also forwards a copy, because a list may send
 * that copy back to the mailbox. */
void mta_dedup_note_kept(struct mta_work *work, uint32_t recipient, const char *dn);
/* Logs and tracks that the mailbox or list gets no second copy. Returns true if the originator has
 * named it directly, and so must still get a result for it. */
bool mta_dedup_spare_copy(struct mta_work *work, uint32_t recipient, const char *dn);
/* Returns true if the recipient may be reported as failed, and claims the failure so that it is
 * reported only once. `looped` means that the cause is a mail loop. */
bool mta_dedup_may_give_up(struct mta_work *work, uint32_t recipient, bool looped);
/* Returns true if a report proves that an item in doubt reached the next hop. Also returns true
 * while a report that may prove this is being stored; the work then fails with X4_EBUSY. */
bool mta_dedup_has_arrived(struct mta_work *work);
/* Removes the results that the originator has already received from a report. Returns false if no
 * results remain. */
bool mta_dedup_filter_report(struct mta_work *work);
/* Returns true if the recipient has a redirection history. */
bool mta_is_redirected(const struct mta_work *work, uint32_t recipient);

/* ---- keys of earlier formats (migration.c) --------------------------------------------------- */

/* Unlike the functions above, these are called at the start and by housekeeping. */
int mta_former_keys_load(struct mta *mta);
void mta_former_keys_review(struct mta *mta);
