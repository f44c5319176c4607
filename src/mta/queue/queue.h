/* SPDX-License-Identifier: Apache-2.0 */
/* The queues in memory: one for each connector, with an item for each store_item. Items are small,
 * so that a million of them fit; envelopes stay in the store until they are needed. An item is in
 * exactly one place: the ready list of its rank, the waiting list (until next_ms), the held list,
 * or taken (a connector is sending it, or the MTA is deciding upon it).
 *
 * This room only keeps items in order and finds them; moving one changes nothing in the store,
 * which is the job of spool/. It also keeps what is known about the peer of each queue. It runs on
 * the event loop. Read queue.c first. */
#pragma once

#include "base/buf.h"
#include "conf/directory/directory.h"
#include "mta/config/capabilities.h"
#include "mta/core/core.h"
#include "mta/queue/failed_opens.h"
#include "mta/queue/failure.h"
#include "mta/queue/flows.h"
#include "mta/queue/ownership.h"
#include "mta/queue/peer_profile.h"

#include <limits.h>
#include <stdint.h>

/* Order of sending: urgent messages, reports and probes first (R7.1). */
enum mta_rank { MTA_RANK_URGENT, MTA_RANK_NORMAL, MTA_RANK_NON_URGENT, MTA_RANKS };

enum mta_place {
    MTA_PLACE_NONE,
    MTA_PLACE_READY,
    MTA_PLACE_WAITING,
    MTA_PLACE_HELD,
    MTA_PLACE_TAKEN
};

struct mta_content;
struct mta_request;
struct mta_rows;

/* See item_heap.h. */
enum mta_heap_use { MTA_HEAP_UNSORTED, MTA_HEAP_SEQUENCE, MTA_HEAP_USES };
struct mta_heap {
    struct buf slots;
    enum mta_heap_use use;
};

struct mta_item {
    struct list in_place; /* ready, waiting, held or taken list of its queue */
    struct list by_id;    /* bucket of the table of all items */
    struct list by_age;   /* of struct mta_ages */
    struct mta_queue *queue;
    struct mta_content *content;   /* being made for its next copy, see content.h; mostly NULL */
    struct mta_rows *rows;         /* see row_cache.h; mostly NULL */
    struct mta_sequence *sequence; /* see sequence.h; mostly NULL */
    int64_t id;
    int64_t object_id;
    int64_t arrival_ms;
    int64_t order_ms; /* the arrival, or later if the clock was set back before it */
    int64_t turn_ms;  /* sorts its list: next_ms; if ready order_ms, or later after a refusal */
    int64_t next_ms;
    int64_t expires_ms;
    uint64_t content_len;
    int refusals;       /* by the peer, over an open association */
    int attempts;       /* transfers and failed opens; stored when the item is put back */
    unsigned open_base; /* the queue's open_failures when the item came */
    uint32_t heap_slot[MTA_HEAP_USES]; /* 0: none */
    uint32_t folder;                   /* the same for all files of a drop folder; 0: other mail */
    uint8_t kind;                      /* enum store_kind */
    uint8_t rank;                      /* enum mta_rank */
    uint8_t place;                     /* enum mta_place */
    uint8_t lane;                      /* see lanes.h; 0 in a queue without lanes */
    uint8_t taken_from;                /* enum mta_place: before it was taken */
    uint8_t passing;                   /* enum mta_passing, see sequence.h */
    bool is_behind; /* if it is ready: it waits for an earlier item of its sequence */
    bool ranked;    /* by an operator */
    bool rewritten; /* its row has changed since it was made or loaded */
    bool in_doubt;  /* the next hop may have it already, and would recognize a duplicate (R2.14e) */
    bool refused_in_doubt; /* it is in doubt, and the peer has refused its last transfer */
    bool unoffered;        /* its row says that the next hop cannot have it, see send_clearance.c */
    bool uncleared;        /* the commit that clears it for sending has not ended */
    uint8_t breaks;        /* associations lost within its transfers */
    uint8_t early_retries; /* that came before the interval, and did not count */
    uint8_t retries_in_place; /* see mta_failed.keeps_place */
    bool interrupted;         /* a transfer that could be resumed has broken before */
    bool lacks_latest_time;   /* its envelope is known to have no latest delivery time */
    bool is_damage_logged;    /* an event has said why it cannot expire */
    bool too_long_at_start;   /* for the size limit of its connector */
    bool is_distress;         /* an ATS message with the priority SS */
    bool is_rerouted;         /* the commit that gives it another route has begun */
    bool is_overtaken;        /* an event has said that it stays behind in a diversion */
    bool had_open_route;      /* its connector was in service when it was routed */
    bool is_announced;        /* it is being committed for another home */
    uint8_t form;             /* of the copy that it may have, see mta_peer_form(); 0: unknown */
    uint8_t denials;          /* how often the peer has refused that copy */
    uint8_t failures;         /* of its transfers, counted up to MTA_FAILURES_TO_TELL */
    uint8_t waits;            /* how often it could not be offered again, see peer_check.c */
    uint32_t claimed_copy;    /* tag of the converted copy whose transfer has its claims; 0: none */
    uint32_t no_route;        /* mta.route_changes when no other route was found; 0: not tried */
};

/* An item with this turn_ms gets the place of its arrival, even if it has failed before. */
enum { MTA_TURN_OF_ARRIVAL = -1 };

/* A distress message waits no longer than this for its next call or transfer. */
enum { MTA_DISTRESS_RETRY_MS = 2000 };

/* A copy that the peer may have keeps its octets. After so many refusals it follows a change of the
 * configuration all the same, because that may be the cure. */
enum { MTA_CONCLUSIVE_DENIALS = 2 };

/* This many failed transfers raise an alert, and a refused item may be rerouted. */
enum { MTA_FAILURES_TO_TELL = 3 };

/* One broken association is mostly the network's fault. After so many within its transfers, an item
 * is suspected of causing them. */
enum { MTA_BREAKS_TO_SUSPECT = 2 };

static inline bool mta_item_is_suspect(const struct mta_item *item)
{
    return item->breaks >= MTA_BREAKS_TO_SUSPECT;
}

enum mta_rank mta_rank_of(enum store_kind kind, int priority);

/* When does a connector send? */
enum mta_activation {
    MTA_ACTIVE,      /* now */
    MTA_PAUSED,      /* after a pause */
    MTA_LATER,       /* at other times of the week */
    MTA_WHEN_CALLED, /* when the peer has opened an association */
    MTA_NEVER,       /* only after an operator has changed something */
};
/* At another home, as that has last published it. */
enum mta_activation mta_queue_activation(const struct mta_queue *queue);

/* The associations that could carry a queue's items. */
enum mta_associations { MTA_NO_ASSOCIATION, MTA_PEERS_ASSOCIATION, MTA_OWN_ASSOCIATION };

/* Implemented by connectors. */
struct mta_queue_ops {
    void (*kick)(void *ctx);                      /* there is something to send */
    enum mta_activation (*activation)(void *ctx); /* NULL: no route leads to the queue */
    /* For several nodes; both or neither. addresses: of mta_node_set_addresses() on any node. */
    bool (*can_call_from)(void *ctx, struct slice addresses);
    enum mta_associations (*associations)(void *ctx);
};

/* Progress of rerouting after a failed open, which goes in batches. */
struct mta_rerouting {
    size_t left;           /* ready items still to try */
    struct mta_item *next; /* the ready item to go on with; NULL: the first */
    int max_attempts;
    char why[256];
    int64_t began_at;       /* monotonic */
    uint32_t route_changes; /* those of the MTA then */
    bool is_way_back;       /* The queue works, and gives items to a better route that is back. */
};

/* The states of a connector's link, from the best to the worst (base/probation.h). */
enum mta_link_state { MTA_LINK_WORKING, MTA_LINK_ON_PROBATION, MTA_LINK_DOWN };

/* A queue as the alternate route of others, see requeue/diversion.c. The times are monotonic. */
struct mta_alternate {
    int64_t chosen_at;    /* when an item was last rerouted to it */
    int64_t needed_until; /* So long a distress message in another queue waits for it to open. */
    int64_t back_ms;      /* when it last came back into service, by the wall clock */
    int64_t stuck_ms;     /* when it last lost a stuck distress message, by the wall clock */
    bool awaits_older;    /* Its next item waits for older ones that are being rerouted. */
    bool was_paused;      /* It was diverted by hand at the last look for routes. */
    enum mta_link_state link_state; /* at the last look for routes. */
};

/* How long the suspect items of a queue let others pass, see send/suspect_items.c. */
struct mta_suspects {
    int64_t wait_until; /* monotonic: so long other items go first */
    int64_t broke_at;   /* monotonic: the last break */
    unsigned count;     /* of breaks in that time, */
    uint64_t shortest;  /* and the shortest content that had one */
};

/* What the outgoing flow of a queue does not say about the transfers that have failed in a row. */
struct mta_failed_transfers {
    int64_t last_ms;   /* 0: none has failed since the start */
    int64_t object_id; /* 0: they were of several objects */
    enum { MTA_TRANSFER_BROKE, MTA_TRANSFER_DEFERRED, MTA_TRANSFER_REJECTED } last_outcome;
    bool may_be_encoding; /* the form of its extensions may explain the last failure */
};

/* How fast a queue sends, and which of its items are being cleared, see spool/send_clearance.c. */
struct mta_clearance {
    int64_t second;                 /* monotonic */
    unsigned sent[2];               /* items in that second, and in the one before */
    unsigned takes;                 /* of items for sending */
    unsigned clearing;              /* commits under way */
    struct mta_request *withdrawal; /* for items whose clearing is taken back */
    bool has_cleared;               /* ready items may be cleared that nobody was offered */
    bool cannot_clear;              /* a commit has failed since the last housekeeping */
    int64_t cleared_at;             /* monotonic: when the last commit that cleared an item ended */
};

/* The fetch of the rows of the next items, see send/prefetch.c. */
struct mta_prefetch {
    struct mta *mta;
    struct mta_request *request; /* for the next items */
    unsigned takes;
    bool has_failed; /* since the last housekeeping */
};

/* Figures that can only be found by visiting every item. The management counts them in the
 * background. */
struct mta_census {
    struct {
        size_t count;
        size_t old, late; /* older than late_ms; those of them that could have left that long ago */
        int64_t oldest_ms;
        int64_t blocking_item; /* an item that keeps late mail of its sequence waiting, or 0 */
    } rank[MTA_RANKS];         /* without held items */
    size_t distress;           /* items with is_distress, held or not */
    int64_t distress_ms;       /* the arrival of the oldest of those */
    int64_t newest_distress_ms;
    size_t distress_in_doubt;
    size_t held_long;
    int64_t newest_held_long_ms, oldest_held_ms; /* times of arrival */
    size_t failing; /* items that are not held, and have had MTA_FAILURES_TO_TELL */
    size_t expiring;
    int64_t expiring_by_ms;     /* when the last of those expires */
    int64_t late_ms[MTA_RANKS]; /* the ages that count as late; 0: none */
    int64_t sendable_since_ms;  /* the end of the last or current planned wait, or 0 */
    bool urgent_passes;         /* Urgent mail is exempt from that wait. */
    bool has_limits;            /* late_ms has been read */
};

struct mta_queue {
    struct list link;  /* in mta->queues->all */
    struct list by_dn; /* in the MTA's hash table */
    struct mta_queues *all;
    char *dn;                        /* of the connector; or "(deferred)", "(quarantine)" */
    const struct mta_queue_ops *ops; /* NULL while no connector serves it */
    void *ctx;
    uint64_t limit_at_start; /* the size limit of the connector then; 0: none */
    struct list ready[MTA_RANKS];
    struct buf
        marks[MTA_RANKS + 1]; /* index of each ready list and the waiting list, see ready.c */
    struct mta_heap unsorted; /* the items that are not in order of arrival, see oldest.c */
    struct list waiting;      /* by next_ms, earliest first */
    struct list held;
    struct list taken;
    size_t count; /* all items */
    size_t ready_count;
    size_t behind_count;     /* ready items that may not be sent yet, see sequence.h */
    bool is_air_traffic;     /* valid with keeps_order */
    bool keeps_order;        /* the attribute of its connector */
    struct mta_lanes *lanes; /* NULL unless the connector leads to a SWIM gateway */
    struct mta_suspects suspects;
    struct mta_flow flows[MTA_WAYS];
    struct mta_traffic traffic;
    struct mta_failed_transfers failed_transfers;
    struct mta_clearance clearance;
    unsigned pending_io; /* commits and reads after which more items can be sent */
    /* So many items are being stored anew before their transfers, and will return to their places
     * (see commit_instead() in send/outbound.c). Once an item that needs no such commit has come up
     * behind them, the queue waits, so that they are not overtaken. */
    unsigned returning;
    bool awaits_returning;
    struct mta_prefetch prefetch;
    size_t waiting_count;
    size_t held_count;
    uint64_t octets;        /* contents of all items */
    unsigned open_failures; /* since the start, see mta_item.open_base */
    struct mta_failed_opens failed_opens;
    struct mta_rerouting rerouting;
    struct mta_alternate alternate;
    int64_t orphans_rest_until; /* monotonic; its connector is gone, see requeue/batch.c */
    int64_t held_rest_until;    /* monotonic; it was renamed, see requeue/renamed_queue.c */
    bool has_unmovable;         /* that rest is to begin */
    bool backlog;               /* a long queue was reported, and has not shrunk yet */
    struct mta_peer_profile profile;
    struct mta_capabilities capabilities; /* see rules.c */
    uint32_t capabilities_read;           /* mta.route_changes then */
    bool wanted;       /* items in other queues could take this route if it worked */
    bool open_retry;   /* The link is down or on probation, so other routes are preferred. */
    bool on_probation; /* with open_retry: the peer accepts connections */
    bool is_gateway_on_probation;       /* The connector's gateway has its own link on probation. */
    struct mta_census census, counting; /* the last whole one, and the one in progress */
    struct mta_ownership ownership;
};

static inline enum mta_link_state mta_queue_link_state(const struct mta_queue *q)
{
    if (!q->open_retry)
        return MTA_LINK_WORKING;
    return q->on_probation ? MTA_LINK_ON_PROBATION : MTA_LINK_DOWN;
}

void mta_queue_init(struct mta_queue *q);
/* Adds an item that is in no queue. */
void mta_queue_put(struct mta_queue *q, struct mta_item *item, enum mta_place place);
/* Removes the item from its queue. */
void mta_queue_remove(struct mta_item *item);
/* Moves it within its queue. */
void mta_queue_move(struct mta_item *item, enum mta_place place);
void mta_queue_set_rank(struct mta_item *item, enum mta_rank rank);
/* The first ready item of at least that urgency, or NULL. The second function skips the items that
 * are behind. */
struct mta_item *mta_queue_first(const struct mta_queue *q, enum mta_rank worst);
struct mta_item *mta_queue_first_sendable(const struct mta_queue *q, enum mta_rank worst);
/* The first distress message that is ready, or NULL. */
struct mta_item *mta_queue_distress(const struct mta_queue *q);
/* The ready item that is sent after this one, or NULL. */
struct mta_item *mta_queue_after(const struct mta_item *item);
/* Makes waiting items ready whose time has come. Returns how many. */
size_t mta_queue_wake(struct mta_queue *q, int64_t now_ms);
/* The state that the row of an item in this place has. */
enum store_item_state mta_stored_state(enum mta_place where);
/* Transfers and failed opens since the item came. */
int mta_item_attempts(const struct mta_item *item);
/* Failed opens never return a message; it expires by age. */
enum { MTA_OPENS_UNLIMITED = INT_MAX };
/* The earliest next_ms of a waiting item; INT64_MAX: none. */
int64_t mta_queue_next(const struct mta_queue *q);
/* The earliest arrival of its items; 0 if it is empty. */
int64_t mta_queue_oldest(const struct mta_queue *q);

/* All items by id. */
enum { MTA_TABLE_MIN = 1024 };
struct mta_table {
    struct list *bucket;
    size_t size; /* a power of two */
    size_t count;
};
int mta_table_init(struct mta_table *t);
void mta_table_free(struct mta_table *t);
void mta_table_add(struct mta_table *t, struct mta_item *item);
void mta_table_remove(struct mta_table *t, struct mta_item *item);
struct mta_item *mta_table_find(const struct mta_table *t, int64_t id);

/* Items by the time when their age must be checked: a timer wheel of lists, one for each
 * MTA_AGE_STEP_MS, so that only due items are touched. Items beyond its range are checked once in
 * each round. */
enum { MTA_AGE_STEP_MS = 5000, MTA_AGE_STEPS = 4096 };
struct mta_ages {
    struct list step[MTA_AGE_STEPS];
    struct list due;
    struct list soon;  /* in the present step, but after now_ms */
    int64_t present;   /* step, counted from 1970 */
    int64_t looked_at; /* of the last look, ms */
};
void mta_ages_init(struct mta_ages *ages, int64_t now_ms);
/* Schedules the item, or moves it to another time. */
void mta_ages_put(struct mta_ages *ages, struct mta_item *item, int64_t at_ms);
/* A due item, or NULL. The caller must schedule it again or drop it. */
struct mta_item *mta_ages_next(struct mta_ages *ages, int64_t now_ms);

/* ---- all queues of an MTA (queues.c) --------------------------------------------------------- */

enum { MTA_SEQUENCE_BUCKETS = 256 };

struct mta_queues {
    struct list all;
    struct list *by_dn; /* a hash table */
    size_t buckets;     /* of that, a power of two */
    size_t count;
    struct mta_table items;
    struct mta_ages ages;
    int64_t last_order_ms;                            /* the highest of any item since the start */
    struct list sequences[MTA_SEQUENCE_BUCKETS];      /* a hash table, see sequence.c */
    struct mta_object_flows *flows[MTA_FLOW_BUCKETS]; /* a hash table, see flows.c */
};

int mta_queues_init(struct mta *mta); /* X4_OK, X4_ENOMEM */
/* The queues must not have items any more, see mta_spool_free(). */
void mta_queues_free(struct mta *mta);
/* The queue of a connector; made if there is none. NULL: out of memory. */
struct mta_queue *mta_queue_of(struct mta *mta, const char *dn);
struct mta_queue *mta_find_queue(const struct mta *mta, const char *dn);
struct mta_queue *mta_next_queue(const struct mta *mta, const struct mta_queue *after);
/* Updates mta_queue.keeps_order after a change of the configuration. */
void mta_queues_follow_order(struct mta *mta);
/* A connector starts to serve its queue, or stops (ops NULL). */
void mta_serve(struct mta_queue *queue, const struct mta_queue_ops *ops, void *ctx);
/* Tells the queue's connector that there is something to send. */
void mta_kick(struct mta_queue *queue);

struct mta_item *mta_find_item(const struct mta *mta, int64_t id);
/* Items in all queues. */
size_t mta_item_count(const struct mta *mta);
size_t mta_quarantine_count(const struct mta *mta);

/* Visits all items in steps, between which the event loop may run. Items that come or go meanwhile
 * may be seen or not. */
struct mta_item_scan {
    void (*each)(void *ctx, const struct mta_item *item);
    void *ctx;
    size_t at, size; /* begin with 0 */
};

/* False: it was the last step. */
bool mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk);
