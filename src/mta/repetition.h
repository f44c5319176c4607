/* SPDX-License-Identifier: Apache-2.0 */
/* Some peers stamp the trace anew at each attempt, so a repeated APDU has other octets. A relay
 * that passed it on would have it delivered twice by every MTA that goes by octets. */
#pragma once

#include "mta/work.h"

/* A digest of the received object and its connector that leaves out the times in its trace. False:
 * it has none, because the object may have been here before, and only those times would show it. */
bool mta_work_timeless_digest(struct mta_work *work, uint8_t out[MTA_DIGEST]);
