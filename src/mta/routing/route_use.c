/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the router for the best route, and for the route that would replace it (route_use.h). */
#include "mta/routing/route_use.h"

#include "mta/routing/candidates.h"

struct mta_route_use mta_route_use(struct mta *mta, const struct route_matches *all)
{
    const struct mta_route_query anything = {.from = "", .exclude = ""};
    const struct mta_hop_candidate best = mta_best_candidate(mta, all, &anything, NULL);
    const struct mta_hop_candidate backup = mta_best_backup(mta, all, &anything, &best);
    const unsigned last_group = backup.queue ? backup.group : all->items[0].group;
    struct mta_route_use use = {.routes = *all,
                                .chosen = best.queue,
                                .is_sending = mta_candidate_works(&best),
                                .backup = mta_candidate_works(&backup) ? backup.queue : NULL};

    while (use.routes.items[use.routes.count - 1].group != last_group)
        use.routes.count--;
    return use;
}
