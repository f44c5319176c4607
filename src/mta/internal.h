/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA's state, and what its files share about queues and items. How one object is processed
 * stands in work.h. */
#pragma once

#include "base/limits.h"
#include "conf/parties.h"
#include "mta/accept/inbound.h"
#include "mta/accept/partials.h"
#include "mta/config/next_hop.h"
#include "mta/core/node.h"
#include "mta/mta.h"
#include "mta/routing/loop_cache.h"
#include "mta/send/outbound.h"
#include "mta/spool/damage.h"
#include "mta/spool/envelope_cache.h"
#include "mta/spool/row_cache.h"
#include "mta/work/serialize.h"
#include "route/route.h"

enum {
    MTA_HOUSEKEEPING_MS = 5000, /* interval of housekeeping */

    /* Work on many items goes in batches, so that it never holds up the event loop. A batch ends
     * when it has reached one of these: */
    MTA_BATCH = 16,                 /* items processed */
    MTA_BATCH_OCTETS = 64 * 1024,   /* octets of their envelopes: some have 32767 recipients */
    MTA_BATCH_LOOKS = 1024,         /* items whose age was checked */
    MTA_RECIPIENTS_AT_ONCE = 1024,  /* recipients of a new object that were decided upon */
    MTA_REPORTED_AT_ONCE = 2048,    /* recipients in a report that is made here */
    MTA_BATCH_PENDING = 256 * 1024, /* octets that wait for the disk. Then the next batch comes */
    MTA_CONGESTED_MS = 20,          /* this much later, */
    MTA_BATCH_WAITS = 50,           /* and after so many delays in any case */

    MTA_REROUTE_BATCH = 1000,        /* items tried after a failed open while none has a route */
    MTA_CONGESTED = 4 * 1024 * 1024, /* octets waiting for the disk: read no more from peers */
    MTA_REPAIR_MS = 60 * 1000,       /* until the next try after running out of memory */
    MTA_REROUTES = 10,               /* times that one item may be rerouted (R2.14d) */
    MTA_ARENA = 3 * LIMIT_ENVELOPE_ARENA, /* of a work: envelope, its decoded form, decisions */
    MTA_DOUBT_OPENS = 144,                /* failed opens before an item in doubt is rerouted */
    MTA_DOUBT_MS = 60 * 60 * 1000, /* an item in doubt is kept so much longer than its age allows */
};

enum { MTA_SENDERS = 2 }; /* of a message, see restrict.h */

/* Everything that follows from the directory. mta_adopt() replaces it as a whole. */
struct mta_settings {
    struct directory *directory;
    struct arena arena;
    const struct conf_object *server;
    struct mts_identity identity;
    struct mts_age_limits ages;
    uint64_t size_limit;      /* octets of content, 0: none */
    const char *dead_letters; /* DN of the mailbox, NULL: none */
    size_t queue_alarm;       /* queue length that is reported, 0: never */
    int64_t min_free;         /* octets of disk that must stay free */
    uint64_t return_max;      /* contents larger than this are not returned */
    int64_t duplicate_ms;     /* how long digests are kept */
    int64_t track_ms, events_ms;
    bool keep_message_events;
    bool track_subjects;
    bool has_lists;
    bool archive;
    int64_t archive_ms;
    char token[9]; /* of local identifiers, from the MTA name */
    struct route_table *routes;
    struct mta_next_hop *next_hops; /* by route target */
    size_t next_hop_count;
    struct slice *own_names; /* that connectors give this MTA; see mta_has_own_name() */
    size_t own_name_count;
    struct conf_sender senders[MTA_SENDERS]; /* that were judged last */
    struct conf_sender redirector;           /* likewise, of those who hand mail to a deputy */
};

struct mta {
    struct io *io;
    struct store *store;
    struct log *log;
    char *store_name;
    char *server_dn;
    struct mta_settings *settings; /* NULL: not configured yet */
    json_t *former_names;          /* see identifiers.c; NULL: there are none */
    struct mta_local local;
    const struct mta_next_hop_ops *next_hops;
    struct mta_sweep *archive_expiry, *discard_review;
    int64_t discard_review_at; /* monotonic: a pass is due then; 0: only the hourly one */
    struct mta_receipts *receipts;
    struct list queues;
    struct list *queue_by_dn; /* hashed, queue_buckets lists */
    size_t queue_buckets;     /* a power of two */
    size_t queue_count;
    struct mta_queue *deferred;       /* waits for deferred delivery times */
    struct mta_queue *quarantine;     /* APDUs that could not be decoded */
    struct list unfinished_deletes;   /* of sent items, see item_delete.c */
    int64_t retry_deletes_at;         /* wall clock */
    struct list failed;               /* pending works that failed; their callbacks are due */
    struct list deciding;             /* new objects that are being decided upon in portions */
    struct list concluding;           /* the same for items, see conclude.c */
    unsigned awaiting_lookups;        /* works on items that wait for a fetch */
    struct mta_lookup_lanes *fetches; /* see answers.h */
    struct list confirmed_events;     /* see decision.c */
    struct list partial;              /* receptions that can be resumed, newest first */
    struct mta_refresh *refresh;      /* of those that other nodes keep */
    bool is_stopping;                 /* the MTA stops: no more portions */
    uint32_t route_changes;           /* events that may have given queued items another route */
    struct mta_table items;
    struct mta_ages ages;
    struct io_timer *batch;            /* runs the next batch */
    unsigned batch_waits;              /* delays of the next batch */
    size_t batch_octets;               /* of envelopes read in this batch */
    struct mta_request *batch_request; /* for the items of the next batch */
    struct io_timer *housekeeping;
    int64_t housekeeping_at; /* wall clock time of the next run, 0: not set */
    bool no_room;            /* the disk is nearly full */
    int64_t next_expire_ms;  /* next clean-up of tracking, events, digests */
    int64_t started_ms;      /* monotonic */
    bool inquiry;            /* see struct mta_params */
    struct mta_damage damage;
    struct mta_counters counters;
    struct mta_loop_cache loop_cache; /* recent transfers inside the domain */
    struct mta_envelope_cache envelopes;
    struct mta_row_cache row_cache;
    struct mta_serializer lines;
    struct mta_node node;
    struct mta_cluster *cluster; /* of mta/active; NULL on a single node */
};

/* The next hop behind a connector of the directory in force. False: there is no such connector. */
bool mta_describe_next_hop(const struct mta *mta, const char *dn, struct mta_next_hop *out);
/* Makes the routing table. Reuses what has not changed since the settings in force. */
int mta_routes_make(const struct mta *mta, struct mta_settings *s, char *text, size_t size);
/* Does one of the connectors put this name into the trace? */
bool mta_has_own_name(const struct mta_settings *s, struct slice name);

/* ---- queues.c -------------------------------------------------------------------------------- */

int mta_queues_init(struct mta *mta); /* X4_OK, X4_ENOMEM */
void mta_queues_free(struct mta *mta);
uint64_t mta_hash(struct slice text); /* whatever its case */

/* ---- items ----------------------------------------------------------------------------------- */

/* Adds a new item to its queue and to the MTA's tables. */
void mta_item_add(struct mta *mta, struct mta_item *item, struct mta_queue *queue,
                  enum mta_place place);
/* The same for a row of the store, in doubt unless it is unoffered. NULL: out of memory. */
struct mta_item *mta_item_load(struct mta *mta, struct mta_queue *queue,
                               const struct store_queued *row);
/* Notes the size limit that holds when its items are loaded. */
void mta_queue_note_limit(const struct mta *mta, struct mta_queue *queue);
void mta_item_drop(struct mta *mta, struct mta_item **item);
/* Decides upon a reception that has ended, or lets it wait in line. */
void mta_in_finish(struct mta_in *in);
void mta_in_free_deciding(struct mta *mta);
/* Must batches wait for works on items? They are run again by these. */
bool mta_item_decisions_are_busy(const struct mta *mta);
void mta_item_decisions_finish(struct mta *mta);
void mta_item_decisions_free(struct mta *mta);
/* Tells the queue's connector that there is something to send. */
void mta_kick(struct mta_queue *queue);
/* Processing an item failed for a reason that will pass: puts it back to where it was, and lets
 * MTA_REPAIR_MS go by. */
void mta_item_retry_later(struct mta *mta, struct mta_item *item);
/* Logs that a commit has failed, unless the store tells that itself. */
void mta_log_write_failure(struct mta *mta, int error);

#define MTA_NO_CALLBACK ((struct mta_done){.fn = NULL})

/* Returns a message to its originator, in any place of its queue. */
int mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                    struct mta_done done);
/* Releases a deferred item before its time. Traces will contain the time of release. */
int mta_item_release(struct mta *mta, struct mta_item *item, struct mta_done done);

/* ---- reroute.c ------------------------------------------------------------------------------- */

/* Moves those recipients of an item to other connectors that have a working route; the others stay.
 * The traces of the copies record the attempt (R2.14). why: what is wrong with this connector.
 * False: nothing was moved. An item in doubt is only moved as the last resort. If it shows only
 * later that nothing can be moved, the item is put back, or with or_return returned for that
 * reason. */
bool mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                      const struct mta_failed *why, bool or_return);
/* After a failed open: tries other routes for at most so many items. Returns how many it tried. */
size_t mta_queue_reroute(struct mta *mta, struct mta_queue *queue, size_t most);
/* Routes one item anew. */
int mta_item_redecide(struct mta *mta, struct mta_item *item, struct mta_done done);
/* Routes the ready items of a queue anew, at most so many. Returns how many. */
size_t mta_queue_redecide(struct mta *mta, struct mta_queue *queue, size_t most);

/* ---- housekeeping.c -------------------------------------------------------------------------- */

void mta_housekeeping(void *mta);
/* Housekeeping must run at this time (wall clock) at the latest. */
void mta_housekeeping_by(struct mta *mta, int64_t wall_ms);
/* Runs one batch of what can be much at once: returns expired items, routes deferred ones whose
 * time has come, and those whose connector was removed. More batches follow by themselves, and
 * after a crash too. */
void mta_run_batch(void *mta);
/* Must the batch wait until this item is at hand? It then runs again by itself. expired: the
 * item comes from mta_ages_next(), not from the ready items of its queue. */
bool mta_batch_must_wait(struct mta *mta, struct mta_item *item, bool expired);
/* Has this batch read so much that others must have their turn, or does it wait for items? */
bool mta_batch_is_full(const struct mta *mta);
/* Checks the free space on the disk. */
void mta_check_room(struct mta *mta);
/* Reports queues that have grown too long. */
void mta_check_queues(struct mta *mta);

/* ---- item_delete.c --------------------------------------------------------------------------- */

/* Deletes an item that was sent, in this transaction, which it commits. If the disk fails, the
 * deletion is tried again. discard_label: see perhaps_unread.h. */
void mta_delete_sent(struct mta *mta, const struct mta_item *item, struct slice discard_label,
                     struct store_txn **txn);
void mta_retry_deletes(struct mta *mta);
void mta_free_deletes(struct mta *mta);
