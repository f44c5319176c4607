/* SPDX-License-Identifier: Apache-2.0 */
/* Explains to operators which connector the router chooses for an address, and why it passes over
 * the others. */
#pragma once

#include "mta/routing/routes.h"

struct mta_candidate {
    const char *connector; /* DN */
    const char *space;     /* the matching address space */
    int cost;
    bool matched, usable;
    bool is_backup;          /* can take over if the chosen connector fails */
    const char *routed_by;   /* for an AFTN route: DN of the connector or edition that defines it */
    const char *attribute;   /* the attribute that determined the match, or "" */
    const char *why;         /* human-readable explanation */
    const char *passed_over; /* why a usable connector was not chosen, or NULL */
};

enum { MTA_CANDIDATES = 64 };

struct mta_route_explained {
    const char *mailbox; /* DN, if the recipient is local */
    const char *list;    /* DN, if it is a list; set by mta_route_resolve() */
    struct mta_candidate candidate[MTA_CANDIDATES];
    size_t count;
    int chosen;                 /* index, -1: none */
    const char *no_route;       /* why there is neither mailbox nor connector; else NULL */
    bool is_unknown;            /* the failure is due to the address alone */
    bool needs_1988;            /* the failure is due to connectors with 1984 P1 */
    bool is_sending;            /* the chosen connector can send now */
    bool has_backups_marked;    /* is_backup of the candidates is valid */
    const char *working_backup; /* DN of the best backup if it can send now, or NULL */
};

/* With is_brief, returns only the chosen candidate, without explanations. */
int mta_route_explain(struct mta *mta, const struct mta_route_query *query, bool is_brief,
                      struct arena *arena, struct mta_route_explained *out);
