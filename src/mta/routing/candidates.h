/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the connectors whose address spaces match a recipient (R2.11), for routes.c. */
#pragma once

#include "mta/routing/routes.h"

/* A matching route with the properties that decide. */
struct mta_way {
    struct mta_queue *queue; /* NULL: there is none, */
    enum mta_no_route why;   /* for this reason */
    const struct route_candidate *row;
    unsigned group; /* of equally specific address spaces */
    const struct mta_next_hop *hop;
    enum mta_activation activation;
    bool passed; /* the report has been there */
};

bool mta_way_works(const struct mta_way *way);
enum mta_activation mta_way_activation(const struct mta_queue *queue,
                                       const struct mta_next_hop *hop);
/* Why this next hop cannot take it; MTA_ROUTE_FOUND: it can. */
enum mta_no_route mta_way_obstacle(struct mta *mta, const struct mta_next_hop *hop,
                                   const struct mta_route_query *query);
/* Do the traces of a report show this next hop? The arena is for the internal one. */
bool mta_report_has_passed(const struct mta *mta, const struct mts_report *report,
                           const struct mta_next_hop *hop, struct arena *arena);
/* The best of the most specific group that has a usable one. */
struct mta_way mta_best_way(struct mta *mta, const struct route_matches *all,
                            const struct mta_route_query *query, struct arena *arena);
