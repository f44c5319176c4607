/* SPDX-License-Identifier: Apache-2.0 */
/* Generates the delivery and non-delivery reports for the recipients of a message or probe, and
 * delivers or routes both generated and received reports (R4). A report that returns to a list is
 * forwarded to the sender or the list's owner. This module also delivers to the dead-letter
 * mailbox.
 *
 * A report is generated in the same transaction as the result that it reports, so a required report
 * is never lost. There are no reports on reports: an undeliverable report becomes a dead letter.
 * Everything runs on the event loop, within a decision. Read report.c first. */
#pragma once

#include "mta/work/work.h"

/* Records the final outcome for a recipient, so that the requested report is generated. */
void mta_report_add_outcome(struct mta_work *work, const struct mts_outcome *outcome);
/* Like mta_report_add_outcome(), for a delivery that has just succeeded. */
void mta_report_add_delivery(struct mta_work *work, uint32_t recipient, enum mts_type_of_user type);
/* Runs the next batch of the work's tasks (work/derive.h). When no tasks are left, generates and
 * routes the next required report. Returns true when everything is done. */
bool mta_report_some(struct mta_work *work);

/* Delivers or routes a report. Returns false if neither is possible, and the report has become a
 * dead letter. */
bool mta_decide_report(struct mta_work *work);
/* Turns a report into a dead letter. `looped` means that the cause is a mail loop. */
void mta_report_drop(struct mta_work *work, const char *why, bool looped);
/* Delivers the object to the dead-letter mailbox, if the server has one. `recipient` is the
 * intended recipient, and `detail` explains why delivery failed. */
void mta_dead_letter(struct mta_work *work, uint32_t recipient, const char *detail);
/* The MTS identifier of the subject of a report, for events. */
const char *mta_report_subject(struct mta_work *report);

/* ---- list_report.c --------------------------------------------------------------------------- */

/* Forwards a report that is addressed to this list. Returns false if the report has become a dead
 * letter. */
bool mta_list_report(struct mta_work *work, const struct mta_reporting_list *list);
/* Delivers or routes a changed copy of the work's report. list is the list that has made the copy,
 * or NULL. */
void mta_report_pass_on(struct mta_work *work, const struct mta_reporting_list *list,
                        const struct mts_apdu *copy, bool with_content);

/* ---- bounce_attribution.c -------------------------------------------------------------------- */

/* These functions supply the data for bounce alerts (work/bounces.h): a recipient that failed here,
 * a successful delivery, and an inbound report after it has been routed. */
void mta_bounce_note_failure(struct mta_work *work, const struct mts_outcome *failure);
void mta_bounce_note_delivery(struct mta_work *work, const char *mailbox);
void mta_bounce_note_report(struct mta_work *work);
/* Records that the rule with this DN has made a copy, so that a failure can be attributed to it. */
void mta_bounce_note_copy(struct mta_work *work, const char *rule, struct slice copy_local_id);
