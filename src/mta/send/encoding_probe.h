/* SPDX-License-Identifier: Apache-2.0 */
/* A peer that only receives never shows how it encodes extensions, so the copies that it may have
 * discarded (perhaps_unread.h) would wait in vain. The MTA therefore makes it speak: it sends a
 * probe without extensions, which no user gets, and for which only the MTA asks for a report. */
#pragma once

#include "mta/work/work.h"

/* Queues a probe for the peer of this queue, in the transaction of copy. It has the originator and
 * the first recipient of that copy, because the peer is known to accept these, and to have a way
 * back through us. A copy that lacks them sets its error to X4_EMISSING. */
void mta_encoding_probe_queue(struct mta_work *copy, struct mta_queue *queue);

/* Is the work's object such a probe, or a report on one? */
bool mta_is_encoding_probe(const struct mta_work *work);
bool mta_is_encoding_probe_report(const struct mta_work *work);

/* The end of the local identifier of such a probe. No user can choose that. */
#define MTA_ENCODING_PROBE_SUFFIX ".enc"
