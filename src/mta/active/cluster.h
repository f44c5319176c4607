/* SPDX-License-Identifier: Apache-2.0 */
/* This node's view of its cluster, and the module's internal functions. Rule numbers in the
 * module's comments refer to docs/internals/active.md. Times are monotonic. */
#pragma once

#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/spool/spool.h"
#include "store/fetch.h"

enum {
    /* If a node can commit but cannot read for this long, it stops its heartbeats so that other
     * nodes take over its queues. */
    MTA_READ_OUTAGE_MS = 10 * 1000,
    MTA_AUDIT_MS = 60 * 1000,
};

/* A live cluster node, possibly this node. */
struct mta_member {
    int64_t epoch, session, heartbeat;
    int64_t seen_at;       /* time of the last poll that listed the node */
    int64_t lived_at;      /* latest time at which the node is known to have been alive */
    int64_t still_since;   /* start of the heartbeat timeout; may be in the future */
    int64_t moved_at;      /* when its heartbeat was last seen to advance */
    int64_t our_heartbeat; /* our own heartbeat at moved_at */
    /* A takeover failed because the node was committing, and its heartbeats have been infrequent
     * since then. */
    bool is_slow;
    bool takes_queues;
    /* queues that the node owns or is about to get; recounted at each poll */
    size_t queues;
    struct slice addresses; /* valid only while a poll is being handled */
};

struct mta_audit {
    enum { MTA_AUDIT_IDLE, MTA_AUDIT_COUNTING, MTA_AUDIT_WAITING } step;
    int64_t next_at;
    struct store_fetch fetch;
    /* For each queue, an int64_t and a NUL-terminated DN. Owned by the reader thread during the
     * count. */
    struct buf lengths;
};

struct mta_cluster {
    /* This node (node.c). */
    int64_t epoch;
    struct store_listener listener;
    struct io_timer *tick;
    int64_t started_at;
    int64_t unserved_since; /* start of the store outage, while the node is frozen */
    bool is_freeze_logged;
    bool fenced;

    /* This node's clock (clocks.c). */
    int64_t skew_ms;           /* how far it is ahead of the store's */
    int64_t published_skew_ms; /* follows skew_ms, without its noise */
    int64_t agreed_at;         /* when it last agreed with the other nodes */
    int64_t time_confirmed_at; /* when the cluster time last needed no change */
    int64_t pending_offset_ms; /* of the cluster time, while a jump waits to be adopted */
    int64_t pending_since;
    bool has_agreed;
    bool is_clock_wrong;
    bool is_skew_logged;
    struct buf json_with_skew;

    /* Polls, and the test fetch that detects when reads work again (node.c). */
    uint64_t polls;
    int64_t answered_at;    /* when the last poll was answered */
    bool is_shown_alive;    /* the last poll came in time, and this node counted as alive in it */
    bool poll_again;        /* the poll in progress may be out of date */
    bool poll_failed;       /* the last poll had no answer */
    int64_t read_outage_ms; /* time in which commits have worked, but reads have not */
    bool probing;
    struct store_fetch probe;

    /* All nodes (members.c). */
    struct mta_member *members;
    size_t member_count;
    int64_t newest_epoch; /* highest epoch seen in any poll */
    /* our own flags at the last poll, which is the state that other nodes see */
    int flags_seen;
    bool has_namesake; /* see mta_node_has_namesake() */
    bool taking;       /* a commit that declares a node dead is in progress */

    /* Published state (published_state.c) and queue placement (placement.c). */
    struct buf addresses, json;
    bool publishing;    /* a commit is in progress */
    int64_t lengths_at; /* when the lengths of our queues are next written */
    int64_t balance_at; /* no queue is handed over for load balancing before this time */
    struct mta_queue *upkeep;

    /* The items of our queues (items.c, item_fetch.c, audit.c). */
    struct mta_table unsettled; /* items that one of our commits is adding or deleting */
    struct io_timer *reader;
    unsigned page;        /* number of items per read; small in the simulator */
    struct buf notified;  /* ids of notified items that are still to be read */
    bool wants_directory; /* also read the configuration version in the next fetch */
    /* until this time, notified ids are fetched only if there are many */
    int64_t gather_until;
    struct mta_item_fetch *item_fetch; /* the fetch in progress, or NULL */
    struct mta_audit audit;
};

/* Functions without a comment are operations of struct mta_node_ops, which describes them. */

/* ---- node.c: this node ----------------------------------------------------------------------- */

/* Returns the expiry time of the lease. Before the first commit, the lease is counted from the
 * start of the node. The result is therefore only a measure of commit latency, and does not prove
 * that the node holds a lease. */
int64_t mta_lease_end(const struct mta *mta);
/* Requests a poll that starts after this call. */
void mta_poll_soon(struct mta *mta);
/* Records that the store has this version of the directory. */
void mta_note_directory(struct mta *mta, int64_t version);

/* ---- clocks.c: whose clock is wrong ---------------------------------------------------------- */

/* Learns the cluster time from the first poll, and starts the clock guard. The store has read its
 * clock within the last span_ms. */
void mta_clocks_start(struct mta *mta, const struct store_poll *poll, int64_t span_ms);
/* Updates skew_ms, is_clock_wrong and the cluster time. */
void mta_clocks_compare(struct mta *mta, const struct store_poll *poll, int64_t span_ms);
/* Call this instead for the first poll after an outage of the store. */
void mta_clocks_allow_for_outage(struct mta_cluster *cluster);
/* Returns the JSON for this node's row, with the skew added. It is valid until the next call. */
struct slice mta_clocks_add_skew(struct mta_cluster *cluster);

/* ---- members.c: membership ------------------------------------------------------------------- */

/* Updates the list of live nodes from a poll. is_continuous means that the store has been available
 * since the previous poll. May fail with X4_ENOMEM. */
int mta_members_review(struct mta *mta, const struct store_poll *poll, bool is_continuous);
/* Returns the node with this epoch, or NULL if it is dead or has not appeared in a poll yet. */
struct mta_member *mta_member(const struct mta *mta, int64_t epoch);
/* Returns this node's row in the poll, or NULL if this node has been declared dead. */
const struct store_node *mta_own_row(const struct mta *mta, const struct store_poll *poll);
/* Returns true if a poll has shown that the node with this epoch is dead. Epoch 0 (no node) counts
 * as dead. */
bool mta_epoch_is_dead(const struct mta *mta, int64_t epoch);
enum mta_maker mta_members_maker_of(const struct mta *mta, int64_t id);

/* ---- published_state.c: the rows of nodes and queues ----------------------------------------- */

/* Brings the ownership of all queues up to date, and adopts those that have become ours. */
void mta_published_read(struct mta *mta, const struct store_poll *poll);
/* Rewrites our rows if the poll shows that they are out of date. */
void mta_published_write(struct mta *mta, const struct store_poll *poll);
/* Saves the state that the queue's next owner needs in the queue's row. */
void mta_published_hand_over(struct store_txn *txn, const struct mta_queue *queue,
                             int64_t doubt_until_ms);
/* Adopts the peer profile that another node has recorded for this queue. */
void mta_queue_learn_profile(struct mta_queue *queue, int64_t packed);
/* Returns the value that identifies the queue in store_notification.about. */
int64_t mta_queue_tag(const struct mta_queue *queue);
/* Marks the queue as owned by an unknown other node, until a poll shows its owner. */
void mta_queue_forget_home(struct mta *mta, struct mta_queue *queue);
void mta_queue_announce_profile(struct store_txn *txn, const struct mta_queue *queue);
void mta_published_leave(struct mta *mta);

/* ---- placement.c: who gets which queue ------------------------------------------------------- */

/* Acquires and hands over queues, based on the last poll. */
void mta_placement_review(struct mta *mta);
/* Handles a request for the queue from the node with epoch `by`; see mta_want_queue(). */
void mta_placement_wanted(struct mta *mta, struct mta_queue *queue, int64_t by);
bool mta_placement_has_handed_over(const struct mta *mta);

/* ---- items.c: which items are in memory ------------------------------------------------------ */

/* Starts loading the items of a queue that this node has acquired. */
void mta_queue_adopt(struct mta *mta, struct mta_queue *queue);
/* Drops the queue's items from memory. Returns the latest arrival time of an item in doubt (one
 * that the peer may already have), or 0. */
int64_t mta_queue_unload(struct mta *mta, struct mta_queue *queue);
void mta_items_announce(struct mta *mta, struct store_txn *txn, struct list *items);
void mta_items_committed(struct mta *mta, struct list *items);
struct mta_item *mta_tombstone_new(struct mta *mta, const struct mta_item *item);
void mta_tombstone_free(struct mta *mta, struct mta_item *tombstone);

/* ---- item_fetch.c: loading items ------------------------------------------------------------- */

/* These three functions schedule a read of one whole queue, of all our queues (when notifications
 * may have been lost), and of one item. */
void mta_items_read_queue(struct mta *mta, struct mta_queue *queue);
void mta_items_read_again(struct mta *mta);
void mta_items_fetch_by_id(struct mta *mta, const struct mta_queue *queue, int64_t id);
/* Begins the next fetch that is due. This is the callback of the timer mta_cluster.reader. */
void mta_items_read(void *mta);
/* These functions record the two changes that invalidate the fetch in progress: an item or its
 * tombstone is removed from memory, or a queue moves to or from this node. */
void mta_items_note_departure(struct mta *mta, int64_t id);
void mta_items_note_move(struct mta *mta);

/* ---- audit.c --------------------------------------------------------------------------------- */

/* Runs the next step of the audit if it is due. Called after each poll. */
void mta_audit_review(struct mta *mta, bool is_continuous);
