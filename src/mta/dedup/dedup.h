/* SPDX-License-Identifier: Apache-2.0 */
/* Makes sure that each recipient gets a message once, and each originator a result once, although
 * neighbours send an object again whenever they have missed our acknowledgement. It also spares a
 * mailbox a second copy through lists or deputies, and tells from reports that an item in doubt has
 * arrived.
 *
 * What has happened is remembered as digests in the store, for the time of duplicate-memory. They
 * are written in the transaction of the decision, which fails and is made anew if another one has
 * written the same digest first. So these functions may only be called within a decision
 * (work/decision.h), on the event loop. The digests are a stored format. Read claim.h first. */
#pragma once

#include "mta/work/work.h"

/* ---- the same APDU again (repeated_apdu.c) --------------------------------------------------- */

/* Sets work->digest, and says whether that APDU is known to have been accepted before. A duplicate
 * that the decision does not know of yet is found out when its claim is committed. exact is the
 * digest of all octets of the APDU. */
bool mta_apdu_is_repeated(struct mta_work *work, const uint8_t exact[MTA_DIGEST], bool decoded);
/* Claims the digest of an APDU for the time of duplicate-memory, in the work's transaction. */
void mta_apdu_claim(struct mta_work *work, const uint8_t digest[MTA_DIGEST]);

/* ---- the same recipient in another APDU (dedup.c) -------------------------------------------- */

/* May the recipient be delivered to? Not if an earlier copy has been, which is then logged as a
 * duplicate. */
bool mta_dedup_may_deliver(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_delivered(struct mta_work *work, uint32_t recipient);
/* Has the mailbox already got this recipient's copy through a redirection? The second function
 * records such a copy, and is called at each delivery. */
bool mta_dedup_deputy_has_copy(struct mta_work *work, uint32_t recipient);
void mta_dedup_note_deputy_copy(struct mta_work *work, uint32_t recipient);
/* Has the mailbox or list with this DN got the message already, under any recipient number? */
bool mta_dedup_has_copy(struct mta_work *work, uint32_t recipient, const char *dn);
void mta_dedup_note_copy(struct mta_work *work, uint32_t recipient, const char *dn, bool is_list);
/* Is an entry for this recipient needless, because the mailbox has the message under another name?
 * Never for a recipient that the originator has named. The second function is called at each
 * delivery, and records one that has followed a redirection. */
bool mta_dedup_has_under_other_name(struct mta_work *work, uint32_t recipient, const char *dn);
void mta_dedup_note_other_name(struct mta_work *work, uint32_t recipient, const char *dn);
/* Follows mta_dedup_note_copy() for a mailbox whose deputy gets a copy too, which a list may lead
 * back to it. */
void mta_dedup_note_kept(struct mta_work *work, uint32_t recipient, const char *dn);
/* Logs and tracks that the mailbox or list gets no second copy. Returns true if the originator has
 * named it directly, and so must still get a result for it. */
bool mta_dedup_spare_copy(struct mta_work *work, uint32_t recipient, const char *dn);
/* May the recipient be reported as failed? If so, the failure is claimed, so that it is reported
 * only once. looped says that its cause is a loop. */
bool mta_dedup_may_give_up(struct mta_work *work, uint32_t recipient, bool looped);
/* Has a report shown that an item in doubt has arrived at the next hop? Also true while a report is
 * being stored that may show it; the work then fails with X4_EBUSY. */
bool mta_dedup_has_arrived(struct mta_work *work);
/* Removes from a report the results that the originator has already been told. Returns false if
 * none is left. */
bool mta_dedup_filter_report(struct mta_work *work);
bool mta_is_redirected(const struct mta_work *work, uint32_t recipient); /* by its history */
