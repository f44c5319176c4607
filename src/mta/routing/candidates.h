/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses among the connectors whose address spaces match a recipient (R2.11). It says why a
 * connector cannot take the recipient, and picks the best of the usable ones. */
#pragma once

#include "mta/config/settings.h"
#include "mta/routing/routes.h"
#include "route/route.h"

/* A connector whose address space matches, with the properties by which it is ranked. */
struct mta_hop_candidate {
    struct mta_queue *queue; /* NULL: no connector can be used */
    enum mta_no_route why;   /* why queue is NULL */
    const struct route_candidate *row;
    unsigned group; /* same value for equally specific address spaces */
    const struct mta_next_hop *hop;
    enum mta_activation activation;
    bool passed; /* the object has already visited this next hop */
};

/* Ranks two usable candidates whose address spaces are equally specific. Returns a negative value
 * if `a` is better, and 0 if they share the load according to their queue lengths. */
int mta_compare_candidates(const struct mta_hop_candidate *a, const struct mta_hop_candidate *b);
/* Returns true if the candidate's connector is currently able to send. */
bool mta_candidate_works(const struct mta_hop_candidate *way);
bool mta_candidate_is_on_probation(const struct mta_hop_candidate *c);
enum mta_activation mta_candidate_activation(const struct mta_queue *queue,
                                             const struct mta_next_hop *hop);
/* Returns the reason why this next hop cannot be used for the recipient, or MTA_ROUTE_FOUND if it
 * can. */
enum mta_no_route mta_candidate_obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                         const struct mta_route_query *query);
/* Returns true if the matching address spaces belong to more than one connector. */
bool mta_has_several_routes(const struct route_matches *all);
/* Returns the leading matches, which are the only ones that the mail may take. A less specific
 * route, such as the default route, is never a backup, because its MTA may not know the recipient,
 * and may not be trusted with the mail. But if the most specific routes lead only back to the
 * inbound connector `from`, that MTA has passed the mail on to us, and the next routes count too.
 * This lets several MTAs that share an address space form a chain. */
struct route_matches mta_eligible_routes(const struct mta_settings *s,
                                         const struct route_matches *all, const char *from);
/* Returns the best candidate among the eligible routes. */
struct mta_hop_candidate mta_best_candidate(struct mta *mta, const struct route_matches *all,
                                            const struct mta_route_query *query,
                                            struct arena *arena);
/* Returns the candidate that would replace a failed one. The traces are ignored. */
struct mta_hop_candidate mta_best_backup(struct mta *mta, const struct route_matches *all,
                                         const struct mta_route_query *query,
                                         const struct mta_hop_candidate *failed);
