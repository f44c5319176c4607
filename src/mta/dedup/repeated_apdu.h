/* SPDX-License-Identifier: Apache-2.0 */
/* Some peers stamp the trace anew at each attempt, so a repeated APDU has other octets. A relay
 * that passed it on would have it delivered twice by every MTA that goes by octets. */
#pragma once

#include "mta/work/work.h"

/* Gives the work its digest, and says whether that APDU is known to have been accepted, durably. If
 * not, the claim finds it. exact: the digest of its octets. */
bool mta_apdu_is_repeated(struct mta_work *work, const uint8_t exact[MTA_DIGEST], bool decoded);
/* For duplicate-memory, in the work's transaction. */
void mta_apdu_claim(struct mta_work *work, const uint8_t digest[MTA_DIGEST]);
