/* SPDX-License-Identifier: Apache-2.0 */
/* What this node knows of its cluster, and the functions that the files of this room share. The
 * numbered rules in their comments are those of docs/internals/active.md. Times are monotonic. */
#pragma once

#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/spool/spool.h"
#include "store/fetch.h"

enum {
    /* A node that can commit but not read for so long ends its heartbeats, so that the others take
     * its queues. */
    MTA_READ_OUTAGE_MS = 10 * 1000,
    MTA_AUDIT_MS = 60 * 1000,
};

/* A living node, which may be this one. */
struct mta_member {
    int64_t epoch, session, heartbeat;
    int64_t seen_at;       /* the last poll that showed it */
    int64_t lived_at;      /* the latest time at which it is known to have lived */
    int64_t still_since;   /* its silence counts from here, which may lie in the future */
    int64_t moved_at;      /* when its heartbeat was last seen to advance */
    int64_t our_heartbeat; /* our own heartbeat at moved_at */
    /* A takeover has failed because the node was committing, and its heartbeats have been far apart
     * since. */
    bool is_slow;
    bool takes_queues;
    size_t queues;          /* that it has or is about to get; counted anew at each poll */
    struct slice addresses; /* valid only while a poll is being handled */
};

struct mta_audit {
    enum { MTA_AUDIT_IDLE, MTA_AUDIT_COUNTING, MTA_AUDIT_WAITING } step;
    int64_t next_at;
    struct store_fetch fetch;
    /* For each queue an int64_t and a DN with its NUL. It belongs to the reading thread while that
     * counts. */
    struct buf lengths;
};

struct mta_cluster {
    /* This node (node.c). */
    int64_t epoch;
    struct store_listener listener;
    struct io_timer *tick;
    int64_t started_at;
    int64_t unserved_since; /* while it is frozen */
    bool is_freeze_logged;
    bool fenced;
    int64_t skew_ms;
    int64_t wall_lead_ms; /* of the wall clock over the monotonic one, when the skew was measured */
    bool is_skew_logged;

    /* Polls, and the trial fetch that finds out whether reads are answered again (node.c). */
    uint64_t polls;
    int64_t answered_at;    /* when the last poll was answered */
    bool is_shown_alive;    /* the last poll came in time, and this node counted as alive in it */
    bool poll_again;        /* the poll under way may be too old */
    bool poll_failed;       /* the last poll had no answer */
    int64_t read_outage_ms; /* time in which commits have worked, but reads have not */
    bool probing;
    struct store_fetch probe;

    /* All nodes (members.c). */
    struct mta_member *members;
    size_t member_count;
    int64_t newest_epoch; /* that any poll has shown */
    int flags_seen;       /* of our own row at the last poll: the state that the others know */
    bool taking;          /* a commit is under way that takes a node for dead */

    /* What we publish (published_state.c), and the moves of queues (placement.c). */
    struct buf addresses, json;
    bool publishing;    /* a commit is under way */
    int64_t lengths_at; /* when the lengths of our queues are next written */
    int64_t balance_at; /* before this, no queue is given away only to even out the load */
    struct mta_queue *upkeep;

    /* The items of our queues (items.c, item_fetch.c, audit.c). */
    struct mta_table unsettled; /* those that a commit of ours is adding or deleting */
    struct io_timer *reader;
    unsigned page;                     /* items read at a time; the simulator uses few */
    struct buf notified;               /* ids of notified items that are still to be read */
    bool wants_directory;              /* the directory's version is to be read with them */
    int64_t gather_until;              /* until then, ids are only fetched if many */
    struct mta_item_fetch *item_fetch; /* NULL: none is under way */
    struct mta_audit audit;
};

/* Functions without a comment are operations of struct mta_node_ops, which describes them. */

/* ---- node.c: this node ----------------------------------------------------------------------- */

/* Reads the clock anew, because the process may have been stopped within this turn of the loop. */
int64_t mta_fresh_now(const struct mta *mta);
/* Returns when the lease ends. Before the first commit, the lease is counted from the start of the
 * node. So this only measures how long commits take, and does not prove that the node has a
 * lease. */
int64_t mta_lease_end(const struct mta *mta);
/* Asks for a poll that is newer than this moment. */
void mta_poll_soon(struct mta *mta);
/* Notes that the store has this version of the directory. */
void mta_note_directory(struct mta *mta, int64_t version);

/* ---- members.c: who lives -------------------------------------------------------------------- */

/* Updates the list of living nodes from a poll. is_continuous says that the store has served us
 * ever since the previous poll. X4_ENOMEM. */
int mta_members_review(struct mta *mta, const struct store_poll *poll, bool is_continuous);
/* NULL: it is dead, or no poll has shown it yet. */
struct mta_member *mta_member(const struct mta *mta, int64_t epoch);
/* NULL: this node has been taken for dead. */
const struct store_node *mta_own_row(const struct mta *mta, const struct store_poll *poll);
/* Has a poll shown that the node with this epoch no longer lives? Epoch 0, which stands for no
 * node, counts as dead. */
bool mta_epoch_is_dead(const struct mta *mta, int64_t epoch);
enum mta_maker mta_members_maker_of(const struct mta *mta, int64_t id);

/* ---- published_state.c: the rows of nodes and queues ----------------------------------------- */

/* Brings the ownership of all queues up to date, and adopts those that have become ours. */
void mta_published_read(struct mta *mta, const struct store_poll *poll);
/* Writes those of our rows that differ from the poll. */
void mta_published_write(struct mta *mta, const struct store_poll *poll);
/* Leaves in the queue's row what its next home should know. */
void mta_published_hand_over(struct store_txn *txn, const struct mta_queue *queue,
                             int64_t doubt_until_ms);
/* Takes over what another node has learnt of the queue's peer. */
void mta_queue_learn_profile(struct mta_queue *queue, int64_t packed);
/* What stands for the queue in store_notification.about. */
int64_t mta_queue_tag(const struct mta_queue *queue);
/* From now on the queue counts as served elsewhere, until a poll says where. */
void mta_queue_forget_home(struct mta *mta, struct mta_queue *queue);
void mta_queue_announce_profile(struct store_txn *txn, const struct mta_queue *queue);
void mta_published_leave(struct mta *mta);

/* ---- placement.c: who gets which queue ------------------------------------------------------- */

/* Takes and gives queues as the last poll suggests. */
void mta_placement_review(struct mta *mta);
/* The node with this epoch has asked for the queue, see mta_want_queue(). */
void mta_placement_wanted(struct mta *mta, struct mta_queue *queue, int64_t by);
bool mta_placement_has_handed_over(const struct mta *mta);

/* ---- items.c: which items are in memory ------------------------------------------------------ */

/* The queue has become ours. Begins to read its items. */
void mta_queue_adopt(struct mta *mta, struct mta_queue *queue);
/* Drops the queue's items from memory. Returns the latest arrival time of an item in doubt (one
 * that the peer may already have), or 0. */
int64_t mta_queue_unload(struct mta *mta, struct mta_queue *queue);
void mta_items_announce(struct mta *mta, struct store_txn *txn, struct list *items);
void mta_items_committed(struct mta *mta, struct list *items);
struct mta_item *mta_tombstone_new(struct mta *mta, const struct mta_item *item);
void mta_tombstone_free(struct mta *mta, struct mta_item *tombstone);

/* ---- item_fetch.c: reading them -------------------------------------------------------------- */

/* These three order a read: of one queue from its beginning, of all our queues because
 * notifications may have been lost, and of one item. */
void mta_items_read_queue(struct mta *mta, struct mta_queue *queue);
void mta_items_read_again(struct mta *mta);
void mta_items_fetch_by_id(struct mta *mta, const struct mta_queue *queue, int64_t id);
/* Begins the next fetch that is due. This is the callback of the timer mta_cluster.reader. */
void mta_items_read(void *mta);
/* These report the two changes that make the rows of the current fetch out of date: an item or its
 * tombstone leaves the memory, or a queue comes to this node or leaves it. */
void mta_items_note_departure(struct mta *mta, int64_t id);
void mta_items_note_move(struct mta *mta);

/* ---- audit.c --------------------------------------------------------------------------------- */

/* Takes the audit's next step if that is due. It is called after each poll. */
void mta_audit_review(struct mta *mta, bool is_continuous);
