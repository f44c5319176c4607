/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the route of one recipient, which is the connector that takes it next. It can also test
 * the route over a given connector, or find one under settings that are not yet active. */
#pragma once

#include "mta/queue/route.h"
#include "mta/work/parts.h"

struct mta_redirectors;

/* The routes on which a distress message has already failed, although they still count as
 * working. */
struct mta_tried {
    struct slice mta_name; /* excludes all connectors to this MTA; may be absent */
    /* excludes connectors where a distress message has stalled since this time */
    int64_t since_ms;
};

struct mta_route_query {
    const struct or_address *to;
    const char *from;     /* DN of the inbound connector, which is never chosen; or "" */
    const char *exclude;  /* DN of another connector to exclude, or "" */
    uint64_t content_len; /* 0 for reports, which have no size limit (R4.8b) */
    /* for the trace and 1984 checks; NULL for a report */
    const struct mts_envelope *envelope;
    const struct mts_envelope *sent_as;        /* for delivery restrictions; NULL: none apply */
    unsigned borrowed;                         /* spoofed senders; see struct mta_senders */
    const struct mta_redirectors *redirectors; /* also for restrictions; or NULL */
    const struct mts_report *report;           /* for the report's trace; NULL if not a report */
    uint32_t recipient;                        /* index in the envelope */
    bool accepts_probation;        /* for mta_find_working_route(): a link on probation will do */
    bool must_work;                /* only routes that work at present are wanted */
    struct mta_queue *stand_in;    /* see mta_suppose_route(); else NULL */
    struct mta_choices *choices;   /* cache shared by all recipients of the object, or NULL */
    const struct mta_tried *tried; /* routes to exclude, or NULL */
    struct buf *considered;        /* collects each struct mta_hop_candidate tried; may be NULL */
    int64_t at_ms;                 /* selects the edition of the AFTN tables; 0: now */
};

/* Sets *unassigned if the address is in the address space of our mailboxes, but no mailbox has it.
 * Unless that space is shared with other systems (share-address-space), such an address is routed
 * only if it is an AFTN address (stations.h), because a wide address space would cause a loop. */
int mta_is_unassigned(struct mta *mta, const struct or_address *to, bool *unassigned);
/* Returns true if the address is in the domain. For a private domain, the ADMD is ignored. */
bool mta_is_in_domain(const struct or_address *address, const struct mts_gdi *domain);

/* The best usable route. */
struct mta_route mta_find_route(struct mta *mta, const struct mta_route_query *query);
/* Like mta_find_route(), but finds no route if the connector is currently unable to send. */
struct mta_route mta_find_working_route(struct mta *mta, const struct mta_route_query *query);
/* Returns true if the address has a backup route, and one of its routes was recently unusable. */
bool mta_may_have_diverted(struct mta *mta, const struct or_address *to);
/* Returns the DN of the best connector, or NULL, under settings that have not been applied to the
 * connectors yet. A connector that is new, or closed only under the current settings, counts as
 * working; no queue is created for it. */
const char *mta_suppose_route(struct mta *mta, const struct mta_route_query *query);

/* The query for one recipient of a work, or for its report. */
struct mta_route_query mta_route_query_for(struct mta_work *work, uint32_t recipient,
                                           const char *exclude);
/* Returns the best route for one recipient, or for a report. Sets work->error if out of memory. */
struct mta_route mta_route_recipient(struct mta_work *work, uint32_t recipient,
                                     const char *exclude);
/* Returns the best route to an address, ignoring the object's properties and sender. */
struct mta_route mta_route_address(struct mta_work *work, const struct or_address *to);
/* Returns the route over this connector, ignoring its address spaces, if the connector is usable
 * for the recipient. */
struct mta_route mta_route_over(struct mta_work *work, uint32_t recipient, const char *dn);

/* Explains MTA_ROUTE_NOT_SHARED to the operator. The usual cause is a typing error, so
 * share-address-space is mentioned only if the address may belong to another MTA. */
const char *mta_explain_unassigned(struct mta *mta, const struct or_address *to,
                                   struct arena *arena);
