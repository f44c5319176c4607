/* SPDX-License-Identifier: Apache-2.0 */
/* Mail normally never returns over the connector on which it arrived. But the stations on an AFTN
 * circuit, and the applications behind a SWIM gateway, can only write to each other through us.
 * Only these gateways get mail back, because they have a guard against loops, and only as the main
 * route: a neighbour that is merely the alternate would hand the message to us again. A gateway to
 * Internet mail gets only reports back. */
#pragma once

#include "mta/config/letter_routes.h"
#include "mta/routing/routes.h"

/* Returns 1 if the query's inbound connector may be chosen, 0 if not, or X4_ENOMEM. There must be
 * at least one match. */
int mta_may_send_back(const struct mta *mta, const struct mta_matches *matches,
                      const struct mta_route_query *query);
