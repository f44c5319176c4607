/* SPDX-License-Identifier: Apache-2.0 */
/* The search behind mta_find_route(), with the intermediate results that an explanation of the
 * route needs (forecast/explain.h). */
#pragma once

#include "mta/config/letter_routes.h"
#include "mta/routing/candidates.h"

#define MTA_UNKNOWN_RECIPIENT "no local recipient has this address"

struct mta_route_search {
    /* Set by the caller. The search clears query.from if the mail may go back to its gateway, and
     * is_unassigned if the address has a route nevertheless. */
    struct mta_route_query query;
    bool is_unassigned; /* see mta_is_unassigned() */

    struct mta_matches matches;
    struct mta_hop_candidate best;
};

/* The matches are in the arena. `best` is left unchanged if an error is returned. */
int mta_search_routes(struct mta *mta, struct mta_route_search *search, struct arena *arena);
/* Returns true if one of the matches belongs to the connector. */
bool mta_has_route_over(const struct mta *mta, const struct route_matches *all, const char *dn);
