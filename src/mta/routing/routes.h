/* SPDX-License-Identifier: Apache-2.0 */
/* Routing of one recipient: which connector takes it next. */
#pragma once

#include "mta/internal.h"

struct mta_choice;
struct mta_redirectors;
struct mta_work;

enum { MTA_CHOICE_BUCKETS = 16 };

/* The choices made for one object among connectors that share an address space, so that they are
 * not compared again for each recipient. They rest on the settings and the state of the queues, and
 * so hold only until the event loop goes on. All zero but the arena: there are none yet. */
struct mta_choices {
    struct arena *arena;
    struct mta_choice *buckets[MTA_CHOICE_BUCKETS];
};

struct mta_route_query {
    const struct or_address *to;
    const char *from;     /* DN of the connector it came from, which is never chosen; "" none */
    const char *exclude;  /* DN of another connector that cannot take it, "" none */
    uint64_t content_len; /* 0 for reports, which have no size limit (R4.8b) */
    const struct mts_envelope *envelope; /* to see whether it has a 1984 form; NULL: a report */
    const struct mts_envelope *sent_as;  /* for delivery restrictions; NULL: none apply */
    const struct mta_redirectors *redirectors; /* likewise, or NULL */
    const struct mts_report *report;           /* to see where it has been; NULL: it is none */
    uint32_t recipient;                        /* index in the envelope */
    bool must_work;                            /* only routes that work at present are wanted */
    struct mta_queue *stand_in;                /* see mta_suppose_route(); else NULL */
    struct mta_choices *choices; /* shared with the object's other recipients, or NULL */
};

/* Why there is no route. Of several reasons the last one in this list is given. */
enum mta_no_route {
    MTA_ROUTE_FOUND,      /* there is one */
    MTA_ROUTE_UNKNOWN,    /* no address space matches */
    MTA_ROUTE_NOT_SHARED, /* an address of our own mailboxes' kind, but no mailbox */
    MTA_ROUTE_BACK,       /* the only route leads back */
    MTA_ROUTE_NO_ADDRESS, /* the recipient has only a directory name */
    MTA_ROUTE_RESTRICTED, /* the sender may not use any connector left */
    MTA_ROUTE_TOO_LONG,   /* it exceeds the size limit of every connector left (R2.11) */
    MTA_ROUTE_1984,       /* it has no 1984 form, which every connector left needs (R9.4) */
    MTA_ROUTE_NOMEM,      /* out of memory */
};

struct mta_route {
    struct mta_queue *queue; /* NULL: there is no route, */
    enum mta_no_route why;   /* for this reason */
    bool to_1984;            /* as in struct mta_next_hop */
    enum mta_trace_visibility trace;
};

/* The best usable route. */
struct mta_route mta_find_route(struct mta *mta, const struct mta_route_query *query);
/* The same, unless its connector does not send at present. */
struct mta_route mta_find_working_route(struct mta *mta, const struct mta_route_query *query);
/* The DN of the best connector, or NULL, under settings that the connectors do not know yet. One
 * that is new or has been closed counts as working, and no queue is made for it. */
const char *mta_suppose_route(struct mta *mta, const struct mta_route_query *query);

/* The query for one recipient of a work, or for its report. */
struct mta_route_query mta_route_query_for(struct mta_work *work, uint32_t recipient,
                                           const char *exclude);
/* The best route for one recipient of a work, or for its report. Out of memory is the work's error.
 */
struct mta_route mta_route_recipient(struct mta_work *work, uint32_t recipient,
                                     const char *exclude);
/* The best route to an address, whatever the object is and whoever has sent it. */
struct mta_route mta_route_address(struct mta_work *work, const struct or_address *to);
/* The route over this connector, whatever its address spaces are, if it can take the recipient. */
struct mta_route mta_route_over(struct mta_work *work, uint32_t recipient, const char *dn);
/* The mailbox of an address, or NULL. Out of memory is the work's error. */
const void *mta_work_mailbox(struct mta_work *work, const struct or_address *address);
