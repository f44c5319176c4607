/* SPDX-License-Identifier: Apache-2.0 */
/* Detects loops through a neighbour that resubmits mail as a new message, with a new identifier and
 * trace and without our histories. The envelope cannot show such a loop. Instead we count how often
 * the same content returns to the list or redirection that sent it, and fail the recipient at a
 * limit. Non-delivery reports that would sustain the loop are suppressed. */
#pragma once

#include "mta/work/work.h"

#define MTA_KEEPS_COMING_BACK "the same content keeps coming back as a new message"

/* Records that a list or a redirection sends the content of this derived message to a connector. */
void mta_resubmission_note_exit(struct mta_work *work, const struct mta_queue *queue);
/* Returns true if a list or a redirection previously sent this content over the connector from
 * which it has now arrived. */
bool mta_resubmission_has_returned(struct mta_work *work);
/* Counts one pass of a recipient that is about to be expanded or redirected. If there have been too
 * many, logs this and returns true; the caller must then fail the recipient. */
bool mta_resubmission_ends_loop(struct mta_work *work, uint32_t recipient);
/* The same for the copy that a mail rule is about to make for this recipient. */
bool mta_resubmission_ends_copy_loop(struct mta_work *work, uint32_t recipient);
/* Counts the failure of a recipient. If its report would sustain a loop, logs this and returns
 * true; the caller must then make the message a dead letter instead of reporting. */
bool mta_resubmission_withholds_report(struct mta_work *work, uint32_t recipient);
