/* SPDX-License-Identifier: Apache-2.0 */
/* The result of routing one recipient (routing/routes.h): the queue that takes it next, or the
 * reason why there is none. */
#pragma once

#include "mta/config/next_hop.h"
#include "mta/queue/queue.h"

/* Why there is no route. If several reasons apply, the last one listed is reported. */
enum mta_no_route {
    MTA_ROUTE_FOUND,      /* a route was found */
    MTA_ROUTE_UNKNOWN,    /* no address space matches */
    MTA_ROUTE_NOT_SHARED, /* the address is in our mailboxes' address space, but is unassigned */
    MTA_ROUTE_NOT_HERE,   /* the address is in our own domain, and the only route leads back */
    MTA_ROUTE_BACK,       /* the address is in another domain, and the only route leads back */
    MTA_ROUTE_NO_ADDRESS, /* the recipient has only a directory name */
    MTA_ROUTE_RESTRICTED, /* the sender may not use any remaining connector */
    MTA_ROUTE_TOO_LONG,   /* the content is too large for every remaining connector (R2.11) */
    MTA_ROUTE_1984,       /* all remaining connectors need 1984 P1; cannot downgrade (R9.4) */
    MTA_ROUTE_LABEL,      /* every remaining connector would drop the security label */
    MTA_ROUTE_NOMEM,      /* out of memory */
};

struct mta_route {
    struct mta_queue *queue; /* NULL: there is no route */
    enum mta_no_route why;   /* why there is no route */
    bool to_1984;            /* as in struct mta_next_hop */
    enum mta_trace_visibility trace;
};
