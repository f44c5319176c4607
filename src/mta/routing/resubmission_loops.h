/* SPDX-License-Identifier: Apache-2.0 */
/* Circles through a neighbour that submits what it gets as a new message: with a new identifier and
 * trace, and without our histories. No envelope shows such a circle, so its rounds are counted. */
#pragma once

#include "mta/work/work.h"

#define MTA_KEEPS_COMING_BACK "the same content keeps coming back as a new message"

/* A list or a redirection sends the content of this further message to a connector. */
void mta_resubmission_note_exit(struct mta_work *work, const struct mta_queue *queue);
/* Has one sent this content over the connector from which the work has come? */
bool mta_resubmission_has_returned(struct mta_work *work);
/* Counts a round of a recipient that is about to be expanded or redirected. True: there have been
 * too many, which is logged; the caller fails the recipient. */
bool mta_resubmission_ends_loop(struct mta_work *work, uint32_t recipient);
/* Counts the failure of a recipient. True: its report would keep a circle going, and must not be
 * made; that is logged, and the message is a dead letter. */
bool mta_resubmission_withholds_report(struct mta_work *work, uint32_t recipient);
