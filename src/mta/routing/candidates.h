/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the connectors whose address spaces match a recipient (R2.11), for routes.c. */
#pragma once

#include "mta/routing/routes.h"
#include "route/route.h"

/* A matching route with the properties that decide. */
struct mta_hop_candidate {
    struct mta_queue *queue; /* NULL: there is none, */
    enum mta_no_route why;   /* for this reason */
    const struct route_candidate *row;
    unsigned group; /* of equally specific address spaces */
    const struct mta_next_hop *hop;
    enum mta_activation activation;
    bool passed; /* the report has been there */
};

bool mta_candidate_works(const struct mta_hop_candidate *way);
enum mta_activation mta_candidate_activation(const struct mta_queue *queue,
                                             const struct mta_next_hop *hop);
/* Why this next hop cannot take it; MTA_ROUTE_FOUND: it can. */
enum mta_no_route mta_candidate_obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                         const struct mta_route_query *query);
/* Do the traces of a report show this next hop? The arena is for the internal one. */
bool mta_report_has_passed(const struct mta *mta, const struct mts_report *report,
                           const struct mta_next_hop *hop, struct arena *arena);
/* The best of the most specific group that has a usable one. */
struct mta_hop_candidate mta_best_candidate(struct mta *mta, const struct route_matches *all,
                                            const struct mta_route_query *query,
                                            struct arena *arena);
