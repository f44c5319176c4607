/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the delivery and non-delivery reports that are due for the recipients of a message or
 * probe, and delivers or routes reports, whether they were made here or received (R4). A report
 * that comes back to a list is passed on to the sender or the list's owner. This room also delivers
 * to the dead-letter mailbox.
 *
 * A report is made in the transaction of its subject, so a recipient never ends without the report
 * that is due to it. There is no report on a report: one that can go nowhere becomes a dead letter.
 * All of it runs on the event loop, within a decision. Read report.c first. */
#pragma once

#include "mta/work/work.h"

/* Notes that a recipient has ended here, so that it gets the report that was requested. */
void mta_report_add_outcome(struct mta_work *work, const struct mts_outcome *outcome);
/* The same for a recipient that has got the message just now. */
void mta_report_add_delivery(struct mta_work *work, uint32_t recipient, enum mts_type_of_user type);
/* Does the next portion of the work's tasks (work/derive.h). When none are left, it makes and
 * routes the next report that the outcomes require. Returns true when everything is done. */
bool mta_report_some(struct mta_work *work);

/* Delivers or routes a report. False: neither is possible, and it is a dead letter. */
bool mta_decide_report(struct mta_work *work);
/* Makes a report a dead letter. looped: because of a loop. */
void mta_report_drop(struct mta_work *work, const char *why, bool looped);
/* Delivers the object to the dead-letter mailbox, if the server has one. recipient is the one for
 * whom it was meant, and detail says why it cannot go there. */
void mta_dead_letter(struct mta_work *work, uint32_t recipient, const char *detail);
/* The MTS identifier of the subject of a report, for events. */
const char *mta_report_subject(struct mta_work *report);

/* ---- list_report.c --------------------------------------------------------------------------- */

/* Passes a report on whose destination is this list. False: it is a dead letter. */
bool mta_list_report(struct mta_work *work, const struct mta_reporting_list *list);
/* Delivers or routes a changed copy of the work's report. list is the list that has made the copy,
 * or NULL. */
void mta_report_pass_on(struct mta_work *work, const struct mta_reporting_list *list,
                        const struct mts_apdu *copy, bool with_content);

/* ---- bounce_attribution.c -------------------------------------------------------------------- */

/* These feed the alerts about bounces (work/bounces.h) with a recipient that we have failed, with
 * a delivery, and with a received report after it has been routed. */
void mta_bounce_note_failure(struct mta_work *work, const struct mts_outcome *failure);
void mta_bounce_note_delivery(struct mta_work *work, const char *mailbox);
void mta_bounce_note_report(struct mta_work *work);
