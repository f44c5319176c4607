/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the route of one recipient, which is the connector that takes it next, and explains that
 * choice to operators. It can also test the route over a given connector, or find one under
 * settings that are not yet active. */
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

/* ---- routing, explained ---------------------------------------------------------------------- */

/* Explains MTA_ROUTE_NOT_SHARED to the operator. The usual cause is a typing error, so
 * share-address-space is mentioned only if the address may belong to another MTA. */
const char *mta_explain_unassigned(struct mta *mta, const struct or_address *to,
                                   struct arena *arena);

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

struct mta_route_question {
    const struct or_address *to;
    const char *from; /* DN of the connector that the message comes from, or NULL */
    uint64_t content_len;
    const struct mts_envelope *sent_as; /* for delivery restrictions; NULL: none apply */
    /* These two are for callers that ask about many addresses, because explaining each row costs
     * far more than routing. */
    bool is_brief;               /* return only the chosen candidate, without explanations */
    struct mta_choices *choices; /* cache for questions that differ only in `to`, or NULL */
    int64_t at_ms;               /* selects the edition of the AFTN tables; 0: now */
    /* sent_as also has the priority, content type and label, and `from` is NULL only for a
     * submission. */
    bool is_fully_specified;
    bool is_distress;  /* so that only some rules apply */
    bool is_copy;      /* of a rule or a mailbox, and not yet passed to a list's members */
    bool is_rule_copy; /* so that no rules apply */
    const struct mta_redirectors *redirectors; /* as in struct mta_route_query */
    struct mta_queue *stand_in;                /* likewise */
};

int mta_route_explain(struct mta *mta, const struct mta_route_question *question,
                      struct arena *arena, struct mta_route_explained *out);
