/* SPDX-License-Identifier: Apache-2.0 */
/* Distinguishes a missing route from an unknown user, for the alert about unroutable mail. */
#pragma once

#include "mta/routing/routes.h"

/* Returns true if no address space matches the address, and no local recipient has the same domain,
 * organization and units. */
bool mta_lacks_route(struct mta *mta, const struct or_address *to);

/* Returns the part of the address that a route would normally specify, as text in the arena, or
 * NULL if out of memory. This is the domain, with the organization if there is no PRMD, and in our
 * own domain with the organization and units. An address without a country is returned whole.
 */
const char *mta_destination_text(const struct mta *mta, const struct or_address *to,
                                 struct arena *arena);
