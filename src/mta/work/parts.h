/* SPDX-License-Identifier: Apache-2.0 */
/* The state that other rooms of the MTA (dedup, routing, report, decide, requeue) keep about an
 * object in processing, with one type for each room. These parts are embedded in struct mta_work
 * (work.h), because a relayed message should cost no further allocation, and because a round of a
 * decision is undone by copying the work back. Each part begins as zeros. */
#pragma once

#include "mta/core/digest.h"
#include "mts/report.h"

/* dedup/: digests that are made when first needed. */
struct mta_work_dedup {
    uint8_t identity[MTA_DIGEST]; /* see mta_claim_identity() */
    uint8_t timeless[MTA_DIGEST]; /* the same without the submission time */
    uint8_t lists[MTA_DIGEST];    /* see mta_claim_lists() */
    bool has_identity, has_timeless, has_lists;
    bool has_arrived; /* the next hop has the item, although it has never confirmed that */
};

/* Recipients that go to the same queue. */
struct mta_group {
    struct mta_queue *queue;
    uint32_t *recipients;
    uint32_t count;
    bool claimed; /* their transfer has a claim */
};

enum { MTA_CHOICE_BUCKETS = 16 };

/* What routing has found out about the traces of one object. */
struct mta_trace_memo {
    struct ber_list internal;
    bool is_decoded;
    const char *last_dn; /* of the connector that was looked for last */
    bool has_passed_last;
};

/* Caches the choices that were made for one object among connectors that share an address space, so
 * that these are not compared again for each recipient. The choices depend on the settings and the
 * state of the queues, and so hold only until we return to the event loop. An empty cache is all
 * zeros except for the arena. */
struct mta_choices {
    struct arena *arena;
    struct mta_choice *buckets[MTA_CHOICE_BUCKETS];
    struct mta_trace_memo trace;
};

/* routing/: where the recipients go. */
struct mta_work_routing {
    struct mta_group *groups;
    size_t group_count;
    size_t group_capacity;             /* a power of two */
    struct mta_group **group_by_queue; /* a hash table of twice as many places */
    struct mta_choices choices;        /* for one portion of recipients */
    const char *source;                /* see mta_current_source(); NULL: not asked for yet */
    const struct mta_redirectors *redirectors; /* see restrictions.h; or NULL */
};

/* report/: the recipients that have ended here, and for which a report is due. */
struct mta_work_report {
    struct mts_outcome *outcomes;
    size_t count;
    size_t reported;       /* the first so many have had their report */
    unsigned lists_passed; /* lists that a report has passed within this transaction */
};

/* decide/: how far the decision upon the recipients has come. */
struct mta_work_decide {
    uint32_t decided;                  /* recipients so far */
    const struct mta_refusal *refusal; /* why all of them fail; or NULL */
    const bool *excused;               /* per recipient: the trace is no loop for it; or NULL */
    bool is_returned_by_operator;      /* so no alternate recipient is tried */
    struct mta_redirected *redirected; /* the task that takes more redirections, or NULL */
    struct mta_redirected *copied;     /* the same for courtesy copies */
    const char *trace_start;           /* see redirect.c; NULL: there is none */
    bool has_trace_start;              /* that has been looked for */
    /* These are used only in the root, which is the work that owns the transaction. */
    size_t derived_octets;      /* of all envelopes of further messages */
    uint32_t listed;            /* recipients that list expansion has noted, see expand.c */
    struct ber_list exempted;   /* dl-exempted-recipients that it has yet to note */
    struct mta_task *postponed; /* see mta_work_postpone_task(); or NULL */
};

/* requeue/: a new decision upon a queued item, see item_decision.h. */
struct mta_work;
struct mta_work_requeue {
    struct mta_item_decision *decision;  /* or NULL */
    bool (*step)(struct mta_work *work); /* see mta_decide_fn; or NULL */
    size_t resume_at;                    /* see mta_decide_fn */
    uint32_t route_changes;              /* of the MTA, when a rerouting began */
    bool has_moved;                      /* that has found a route for some recipient */
};
