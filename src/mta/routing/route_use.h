/* SPDX-License-Identifier: Apache-2.0 */
/* Describes how the routes of an AFTN prefix are used, for listings of the routing table. */
#pragma once

#include "mta/queue/queue.h"
#include "route/route.h"

struct mta_route_use {
    /* The leading matches, which contain the main route and its backup routes. Fallback to some of
     * their connectors may be forbidden; see mta_route_role(). */
    struct route_matches routes;
    const struct mta_queue *chosen; /* where new mail is queued; NULL if out of memory */
    bool is_sending;                /* whether the chosen connector works at present */
    const struct mta_queue *backup; /* a working connector that would take over, or NULL */
};

/* `all` must not be empty. */
struct mta_route_use mta_route_use(struct mta *mta, const struct route_matches *all);
