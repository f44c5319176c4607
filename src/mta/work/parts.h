/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of a work (work.h) that belong to the rooms above, one type for each room. They are
 * embedded in the work, because a relayed message should cost no further allocation, and because a
 * round of a decision is undone by copying the work back. Each part begins as zeros. */
#pragma once

#include "mta/core/digest.h"
#include "mts/report.h"

/* dedup/: digests that are made when first needed. */
struct mta_work_dedup {
    uint8_t identity[MTA_DIGEST]; /* see mta_claim_identity() */
    uint8_t timeless[MTA_DIGEST]; /* the same without the submission time */
    uint8_t lists[MTA_DIGEST];    /* see mta_claim_lists() */
    bool has_identity, has_timeless, has_lists;
    bool has_arrived; /* at the next hop, although that has never confirmed it */
};

/* Recipients that go to the same queue. */
struct mta_group {
    struct mta_queue *queue;
    uint32_t *recipients;
    uint32_t count;
    bool claimed; /* their transfer has a claim */
};

enum { MTA_CHOICE_BUCKETS = 16 };

/* The choices made for one object among connectors that share an address space, so that they are
 * not compared again for each recipient. They rest on the settings and the state of the queues, and
 * so hold only until the event loop goes on. All zero but the arena: there are none yet. */
struct mta_choices {
    struct arena *arena;
    struct mta_choice *buckets[MTA_CHOICE_BUCKETS];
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

/* report/: the recipients that have ended here, and are owed a report. */
struct mta_work_report {
    struct mts_outcome *outcomes;
    size_t count;
    size_t reported;       /* the first so many have had their report */
    unsigned lists_passed; /* if the work is a report: in this transaction */
};

/* decide/: how far the decision upon the recipients has come. */
struct mta_work_decide {
    uint32_t decided;                  /* recipients so far */
    const struct mta_refusal *refusal; /* why all of them fail; or NULL */
    const bool *excused;               /* by recipient: from a loop in the trace; or NULL */
    bool is_returned_by_operator;      /* so no alternate recipient is tried */
    struct mta_redirected *redirected; /* the task that takes more redirections, or NULL */
    const char *trace_start;           /* see redirect.c; NULL: there is none */
    bool has_trace_start;              /* that has been looked for */
    /* These are only used in the root. */
    size_t derived_octets;    /* of all envelopes of further messages */
    uint32_t listed;          /* recipients that its lists know of, see expand.c */
    struct ber_list exempted; /* dl-exempted-recipients that they do not know of yet */
};

/* requeue/: a new decision upon a queued item, see item_decision.h. */
struct mta_work;
struct mta_work_requeue {
    struct mta_item_decision *decision;  /* or NULL */
    bool (*step)(struct mta_work *work); /* see mta_decide_fn; or NULL */
};
