/* SPDX-License-Identifier: Apache-2.0 */
/* Decides the action for each recipient of a message or probe, in the order of X.411 clause 14:
 * delivery, list expansion, redirection, routing or failure.
 *
 * Every recipient for which this MTA is responsible gets exactly one of these results, in the
 * single transaction of the work (the object being processed). Lists and redirections create
 * further messages, which are processed in the same way and in the same transaction. A decision may
 * be repeated before it is stored (work/decision.h), so it must not change anything outside its
 * work. It runs on the event loop, in batches. Read decide.c first. */
#pragma once

#include "mta/config/restrictions.h"
#include "mta/work/work.h"

/* Processes the next batch of recipients of a newly accepted object (R2.1). Returns false if there
 * is more to do; yield to the event loop and call it again. */
bool mta_decide(struct mta_work *work);
/* Delivers or routes one recipient of a message or probe. */
void mta_decide_recipient(struct mta_work *work, uint32_t recipient);
/* Schedules the processing of a derived message or probe, with the parent's content and this
 * envelope. The envelope is a modified copy of the parent's (mts/amend.h), with `raw` cleared in
 * each modified recipient. X4_ENOMEM also becomes the parent's error. After other errors (too
 * large, trace full) the caller must fail the recipient. */
int mta_decide_further(struct mta_work *parent, const struct mts_envelope *envelope,
                       unsigned actions, const struct mta_redirectors *redirectors);
/* Like mta_decide_further(), for the extra copy sent to a forwarding recipient (redirect.h) or, if
 * `rule` is not NULL, to the target of that mail rule. A copy that is circling is stopped by
 * mta_end_circle(). */
int mta_decide_courtesy_copy(struct mta_work *parent, const struct mts_envelope *envelope,
                             const struct conf_object *rule, bool is_circling);

/* ---- dry_run.c ------------------------------------------------------------------------------- */

/* Decides on a hypothetical message (work/dry_run.h). Returns X4_OK or X4_ENOMEM. */
int mta_dry_run(struct mta_dry_run *run);
/* Takes the place of the item in which a rule would hold these recipients. */
void mta_dry_run_hold(struct mta_work *work, const struct mta_recipients *held);

/* ---- circle.c -------------------------------------------------------------------------------- */

/* Counts a recipient that is about to be expanded, redirected or copied. If its content has come
 * back too often, logs this and returns true; the caller must then call mta_end_circle(). */
bool mta_is_in_circle(struct mta_work *work, uint32_t recipient, bool is_for_rule_copy);
/* Holds the recipient. Distress traffic is failed instead. */
void mta_end_circle(struct mta_work *work, uint32_t recipient);

/* ---- borrowed_names.c ------------------------------------------------------------------------ */

/* Records which senders of a new object are spoofed, and logs a warning. Call it before
 * mta_decide(), with the beginning of the content. Returns false if the object belongs in
 * quarantine instead. */
bool mta_names_check(struct mta_work *work, struct slice beginning);
/* Remembers the senders of a message that has been routed, in case it comes back. */
void mta_names_note_exit(struct mta_work *work);

/* ---- own_mail.c ------------------------------------------------------------------------------ */

enum mta_origin {
    MTA_NOT_FROM_HERE,
    MTA_FROM_HERE_BUT_ALTERED, /* the peer may have forged the content, so it must not be relayed */
    MTA_FROM_HERE,
};

/* Remembers the content of a message that has been routed, if its originator is local. */
void mta_own_mail_note_exit(struct mta_work *work);
/* Finds out whether the local originator of an inbound message or probe has really sent it. */
enum mta_origin mta_own_mail_recognize(struct mta_work *work, struct slice beginning);

/* ---- failure.c ------------------------------------------------------------------------------- */

/* Fails a recipient. It is redirected if it has an alternate recipient. Otherwise the failure is
 * reported, unless that was done for an earlier copy of the message. Returns false if it was
 * redirected. */
bool mta_fail_recipient(struct mta_work *work, uint32_t recipient, int64_t reason,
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

/* Expands the list that the recipient names, rejects the message, or answers the probe. */
void mta_expand(struct mta_work *work, uint32_t recipient, const struct conf_object *list);

/* ---- empty_list.c ---------------------------------------------------------------------------- */

/* Returns true if the recipient must bounce because its list reaches nobody. This is not so for an
 * empty list within a local list that has other members. */
bool mta_list_is_dead_end(struct mta_work *work, uint32_t recipient, const struct conf_object *list,
                          struct ber_list expansions);
