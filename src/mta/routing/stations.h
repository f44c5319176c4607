/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the routes for a recipient, with two exceptions for the AFTN stations of a centre's own
 * State.
 *
 * A centre moves its stations from the AFTN to mailboxes one at a time. All stations of an airport
 * have the same organization and unit in their CAAS addresses, so the first mailbox makes the other
 * stations "unassigned" (see mta_is_unassigned()). They nevertheless keep the routes for their AFTN
 * prefix or their domain. Conversely, a route abroad with a short prefix is meant for the other
 * States of the region, and is not used for our own stations. */
#pragma once

#include "mta/config/letter_routes.h"

/* In the next two functions, at_ms selects the edition of the AFTN tables. */
enum { MTA_CURRENT_EDITION = 0 };

/* Finds the routes for an ordinary address (see mta_is_unassigned() for the exception). Returns
 * X4_OK or X4_ENOMEM. */
int mta_match_recipient(const struct mta *mta, int64_t at_ms, const struct or_address *to,
                        struct arena *arena, struct mta_matches *out);
/* The routes of an unassigned address. There are none unless it is an AFTN address. X4_OK,
 * X4_ENOMEM. */
int mta_match_unassigned(const struct mta *mta, int64_t at_ms, const struct or_address *to,
                         struct arena *arena, struct mta_matches *out);
/* Like mta_match_letters(), but with the exceptions for our own stations. A route for the prefix
 * itself is never removed. */
int mta_match_prefix(const struct mta *mta, int64_t at_ms, struct slice prefix, struct arena *arena,
                     struct mta_matches *out);
