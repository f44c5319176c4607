/* SPDX-License-Identifier: Apache-2.0 */
/* Detects loops inside our domain that the trace does not show, because an MTA on the way drops the
 * internal trace. Each transfer to such a next hop, called a passage, is remembered; an object that
 * would make the same passage again is in a loop. A copy with a converted content is checked once
 * more just before it is sent. */
#pragma once

#include "mta/queue/route.h"
#include "mta/work/work.h"

/* Returns true if this recipient (or the report) has taken this route before, although the trace
 * does not show it. */
bool mta_loop_is_found(struct mta_work *work, uint32_t recipient, const struct mta_route *route);
/* Records the transfer of a recipient to a next hop that hides the trace. */
void mta_loop_claim_passage(struct mta_work *work, uint32_t recipient,
                            const struct mta_queue *queue);
/* Counts and logs a loop that has been found here. Returns the reason for the report. */
const char *mta_loop_log(struct mta_work *work);

/* Whether a content is converted is known only when an association takes the item, long after
 * mta_loop_is_found() was asked. So a converted copy is checked once more. */
enum mta_copy_passage {
    MTA_COPY_MAY_GO,
    MTA_COPY_CLAIMED, /* the copy may be sent once the work is committed */
    MTA_COPY_LOOPS,   /* an object with the same converted content was already sent there */
};

/* Checks a recipient of an item that is about to be sent within our domain. checksum is the result
 * of mta_content_checksum(). A read that fails becomes the work's error. */
enum mta_copy_passage mta_loop_pass_converted(struct mta_work *work, uint32_t recipient,
                                              const struct mta_route *route, struct slice checksum);
