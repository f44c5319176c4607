/* SPDX-License-Identifier: Apache-2.0 */
/* The per-object state of the other MTA modules (dedup, routing, report, decide, requeue), with one
 * type for each module. These parts are embedded in struct mta_work (work.h), so that a relayed
 * message needs no further allocation, and so that a round of a decision can be undone by restoring
 * a copy of the work. Each part is initially zeroed. */
#pragma once

#include "mta/core/digest.h"
#include "mts/report.h"

/* State for dedup/: digests that are computed on first use. */
struct mta_work_dedup {
    uint8_t identity[MTA_DIGEST]; /* see mta_claim_identity() */
    uint8_t timeless[MTA_DIGEST]; /* the identity without the submission time */
    uint8_t lists[MTA_DIGEST];    /* see mta_claim_lists() */
    bool has_identity, has_timeless, has_lists;
    bool has_arrived; /* the next hop has the item, although it has never confirmed that */
};

/* Recipients that go to the same queue. */
struct mta_group {
    struct mta_queue *queue;
    uint32_t *recipients;
    uint32_t count;
    bool claimed; /* the transfer has been recorded for loop detection */
};

enum { MTA_CHOICE_BUCKETS = 16 };

/* Cached results of searching one object's traces. */
struct mta_trace_memo {
    struct ber_list internal;
    bool is_decoded;
    const char *last_dn; /* DN of the connector that was searched for last */
    bool has_passed_last;
};

/* Caches one object's choices among connectors that share an address space, so that the connectors
 * are not compared again for each recipient. The choices depend on the settings and the state of
 * the queues, so they are valid only until we return to the event loop. An empty cache is all zeros
 * except for the arena. */
struct mta_choices {
    struct arena *arena;
    struct mta_choice *buckets[MTA_CHOICE_BUCKETS];
    struct mta_trace_memo trace;
};

/* State for routing/: the recipients, grouped by queue. */
struct mta_work_routing {
    struct mta_group *groups;
    size_t group_count;
    size_t group_capacity;                     /* a power of two */
    struct mta_group **group_by_queue;         /* hash table with 2 * group_capacity slots */
    struct mta_choices choices;                /* valid for one batch of recipients */
    const char *source;                        /* cached result of mta_current_source(), or NULL */
    const struct mta_redirectors *redirectors; /* see restrictions.h; or NULL */
    const struct mta_fingerprint *fingerprint; /* in the root: see mta_fingerprint_of() */
};

/* State for report/: the recipients whose final outcome must be reported. */
struct mta_work_report {
    struct mts_outcome *outcomes;
    size_t count;
    size_t reported;       /* number of outcomes already reported */
    unsigned lists_passed; /* lists that a report has passed within this transaction */
};

/* State for decide/: progress through the recipients. */
struct mta_work_decide {
    uint32_t decided;                  /* number of recipients processed */
    const struct mta_refusal *refusal; /* why all recipients fail, or NULL */
    bool is_originator_refused;        /* see mta_names_check() */
    bool is_only_looping;              /* a loop is the only reason; set if there are mail rules */
    const bool *excused;               /* per recipient: the second visit is not a loop; or NULL */
    bool is_returned_by_operator;      /* if set, no alternate recipient is tried */
    struct mta_redirected *redirected; /* the task that collects further redirections, or NULL */
    struct mta_redirected *copied;     /* the task that collects forwarded copies, or NULL */
    struct mta_rule_hold *holds;       /* the recipients that mail rules hold, or NULL */
    bool is_circling_copy;             /* a mail rule's copy that must not be passed on */
    const struct conf_rule *acting_rule; /* is rejecting or redirecting the recipient; or NULL */
    const char *trace_start;             /* see redirect.c; NULL: there is none */
    bool has_trace_start;                /* trace_start has been computed */
    /* These are used only in the root, which is the work that owns the transaction. */
    size_t derived_octets;      /* total envelope size of the derived messages */
    uint32_t listed;            /* recipients that list expansion has noted, see expand.c */
    struct ber_list exempted;   /* dl-exempted-recipients not yet recorded by list expansion */
    struct mta_task *postponed; /* see mta_work_postpone_task(); or NULL */
};

/* State for requeue/: the reprocessing of a queued item; see item_decision.h. */
struct mta_work;
struct mta_work_requeue {
    struct mta_item_decision *decision;  /* may be NULL */
    bool (*step)(struct mta_work *work); /* see mta_decide_fn; or NULL */
    size_t resume_at;                    /* see mta_decide_fn */
    uint32_t route_changes;              /* mta->route_changes when the rerouting began */
    bool has_moved;                      /* at least one recipient has been rerouted */
};
