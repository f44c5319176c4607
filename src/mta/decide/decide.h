/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what becomes of each recipient of a message or probe, in the order of X.411 clause 14: it
 * is delivered, expanded as a list, redirected, routed, or it fails.
 *
 * Every recipient that this MTA is responsible for gets exactly one of these results, in the one
 * transaction of the work (the object under decision). Lists and redirections make further
 * messages, which are decided upon in the same way and the same transaction. A decision may be made
 * several times before it is stored (work/decision.h), so it changes nothing outside its work. It
 * runs on the event loop, in portions. Read decide.c first. */
#pragma once

#include "mta/config/restrictions.h"
#include "mta/work/work.h"

/* Processes an object that has just been accepted (R2.1): the next portion of its recipients.
 * False: call it again, after other work. */
bool mta_decide(struct mta_work *work);
/* Delivers or routes one recipient of a message or probe. */
void mta_decide_recipient(struct mta_work *work, uint32_t recipient);
/* Adds a task that decides upon a further message or probe with the parent's content and this
 * envelope. The envelope is a changed copy of the parent's (mts/amend.h), in which the member raw
 * of each changed recipient is cleared. X4_ENOMEM also becomes the parent's error. After other
 * errors (too large, trace full) the caller fails the recipient. */
int mta_decide_further(struct mta_work *parent, const struct mts_envelope *envelope,
                       unsigned actions, const struct mta_redirectors *redirectors);
/* The same for the courtesy copies of deputies (redirect.h). */
int mta_decide_courtesy_copy(struct mta_work *parent, const struct mts_envelope *envelope);

/* ---- borrowed_names.c ------------------------------------------------------------------------ */

/* Notes in the work's history which senders of a new message or probe are borrowed, and warns of
 * that. False: the originators of its connector refuse it. */
bool mta_names_admit(struct mta_work *work);
/* Remembers the senders of a message that has been routed, in case it comes back. */
void mta_names_note_exit(struct mta_work *work);

/* ---- failure.c ------------------------------------------------------------------------------- */

/* Fails a recipient. It is redirected if it has an alternate recipient. Otherwise the failure is
 * reported, unless that was done for an earlier copy of the message. */
void mta_fail_recipient(struct mta_work *work, uint32_t recipient, int64_t reason,
                        int64_t diagnostic, const char *text);
/* Fails all recipients that this MTA is responsible for, and makes the reports at once. */
void mta_fail_all(struct mta_work *work, int64_t reason, int64_t diagnostic, const char *text);
/* Fails the recipient, or drops the report, after mta_loop_is_found() has found it in a loop. */
void mta_fail_loop(struct mta_work *work, uint32_t recipient);
/* Records a failure that is certain and has not been reported before, without trying an alternate.
 * Its reason is unable-to-transfer. */
void mta_fail_finally(struct mta_work *work, uint32_t recipient, int64_t diagnostic,
                      const char *text);

/* ---- expand.c -------------------------------------------------------------------------------- */

/* Expands a recipient, refuses it, or answers the probe. False: it is no list of ours. */
bool mta_expand(struct mta_work *work, uint32_t recipient);
