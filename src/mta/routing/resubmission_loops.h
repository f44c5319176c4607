/* SPDX-License-Identifier: Apache-2.0 */
/* Detects loops through a neighbour that submits what it gets as a new message, with a new
 * identifier and trace and without our histories. No envelope shows such a loop. So we count how
 * often the same content comes back to a list or a redirection that has sent it out, and have the
 * recipient fail at a limit. Failure reports that would keep such a loop going are withheld. */
#pragma once

#include "mta/work/work.h"

#define MTA_KEEPS_COMING_BACK "the same content keeps coming back as a new message"

/* Notes that a list or a redirection sends the content of this further message to a connector. */
void mta_resubmission_note_exit(struct mta_work *work, const struct mta_queue *queue);
/* Has a list or a redirection sent this content over the very connector from which it has now
 * come? */
bool mta_resubmission_has_returned(struct mta_work *work);
/* Counts a round of a recipient that is about to be expanded or redirected. True: there have been
 * too many, which is logged; the caller fails the recipient. */
bool mta_resubmission_ends_loop(struct mta_work *work, uint32_t recipient);
/* Counts the failure of a recipient. True: its report would keep a loop going, which is logged. The
 * caller then makes the message a dead letter instead of reporting. */
bool mta_resubmission_withholds_report(struct mta_work *work, uint32_t recipient);
