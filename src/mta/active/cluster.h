/* SPDX-License-Identifier: Apache-2.0 */
/* What the files behind home.h share, and what the rest of the MTA tells them. Numbers of rules are
 * those of docs/internals/active.md. */
#pragma once

#include "mta/internal.h"
#include "store/fetch.h"

/* A node that can commit but not read for so long stops beating, so that others get its queues. */
enum { MTA_READ_OUTAGE_MS = 10 * 1000 };

/* A living node, also this one. */
struct mta_member {
    int64_t epoch, session, heartbeat;
    int64_t seen_at, lived_at, still_since; /* monotonic */
    int64_t moved_at;                       /* when its beat was last seen to move, */
    int64_t our_heartbeat;                  /* and ours at that time */
    bool is_slow; /* a takeover has found it committing, and its beats are far apart since */
    bool takes_queues;
    size_t queues;
    struct slice addresses; /* valid during a look */
};

struct mta_audit {
    enum { MTA_AUDIT_IDLE, MTA_AUDIT_COUNTING, MTA_AUDIT_WAITING } step;
    int64_t next_at;
    struct store_fetch fetch;
    struct buf lengths; /* each an int64_t and a DN with its NUL; the fetch's while it counts */
};

/* Times are monotonic. */
struct mta_cluster {
    int flags_seen; /* of our own row at the last look: the state that the other nodes know */
    struct store_listener listener;
    struct io_timer *tick;
    int64_t epoch;
    int64_t started_at, answered_at;
    int64_t unserved_since; /* while it is frozen */
    bool is_freeze_logged;
    bool is_shown_alive; /* the last poll came in time, and has shown that this node counts as alive
                          */
    uint64_t polls;
    int64_t read_outage_ms; /* in which commits have worked, but looks or reads have not */
    bool poll_again;        /* the look under way may be too old */
    bool poll_failed;       /* the last one */
    bool probing;
    struct store_fetch probe; /* finds out whether reads are answered again */
    int64_t newest_directory; /* the highest version that the store has shown */
    bool fenced;
    int64_t skew_ms;
    int64_t wall_lead_ms; /* of the wall clock over the monotonic one, when that was measured */
    bool is_skew_logged;

    struct mta_member *members;
    size_t member_count;
    int64_t newest_epoch; /* that any look has had */
    bool taking;          /* a node for dead */

    /* for our rows */
    int64_t directory;
    struct buf addresses, json;
    bool publishing;
    int64_t lengths_at, balance_at;

    struct mta_queue *upkeep;
    struct io_timer *reader;
    unsigned page;                     /* items that it reads at a time; the simulator uses few */
    struct buf notified;               /* ids of items still to be read */
    bool wants_directory;              /* its version is to be read with them */
    int64_t gather_until;              /* before which they are not fetched, unless they are many */
    struct mta_item_fetch *item_fetch; /* NULL: none is under way */
    struct mta_table unsettled;        /* items that a commit of ours is adding or deleting */
    struct mta_audit audit;
};

/* ---- home.c: this node ----------------------------------------------------------------------- */

int mta_cluster_new(struct mta *mta); /* X4_ENOMEM */
int mta_cluster_start(struct mta *mta);
void mta_cluster_free(struct mta *mta);
int64_t mta_fresh_now(const struct mta *mta);
void mta_poll_soon(struct mta *mta);
void mta_node_notify_observer(struct mta *mta);
/* The store has shown this version of the directory. */
void mta_note_directory(struct mta *mta, int64_t version);

/* ---- home_nodes.c: the others ---------------------------------------------------------------- */

/* unbroken: the store has served us ever since the last look. X4_ENOMEM. */
int mta_members_review(struct mta *mta, const struct store_poll *poll, bool is_continuous);
struct mta_member *mta_member(const struct mta *mta, int64_t epoch); /* or NULL */
/* Before the first commit: as if there had been one at the start. So this measures how long commits
 * take, and gives no right to anything. */
int64_t mta_lease_end(const struct mta *mta);
/* NULL: this node has been taken for dead. */
const struct store_node *mta_own_row(const struct mta *mta, const struct store_poll *poll);
bool mta_epoch_is_dead(const struct mta *mta, int64_t epoch);

/* ---- home_rows.c: what nodes tell each other ------------------------------------------------- */

/* Brings the tenures up to date, and adopts what has become ours. */
void mta_published_read(struct mta *mta, const struct store_poll *poll);
/* Writes those of our rows that differ from the look. */
void mta_published_write(struct mta *mta, const struct store_poll *poll);
/* Leaves in the row what the next home should know. */
void mta_published_hand_over(struct store_txn *txn, const struct mta_queue *queue,
                             int64_t doubt_until_ms);
void mta_queue_learn_profile(struct mta_queue *queue, int64_t traits);
/* Tells the other nodes what a peer has just shown, in the transaction that accepts its object.
 * This node may die before it next writes its rows. */
void mta_queue_announce_profile(struct store_txn *txn, const struct mta_queue *queue);
enum mta_activation mta_queue_activation(const struct mta_queue *queue);
int64_t mta_queue_tag(const struct mta_queue *queue); /* for store_notification.about */

/* ---- home_moves.c: who gets which queue ------------------------------------------------------ */

void mta_placement_review(struct mta *mta);
void mta_placement_wanted(struct mta *mta, struct mta_queue *queue, int64_t by);

/* ---- home_items.c: the items of our queues --------------------------------------------------- */

void mta_queue_adopt(struct mta *mta, struct mta_queue *queue);
/* Its items leave the memory. Returns the latest arrival of one in doubt, or 0. */
int64_t mta_queue_unload(struct mta *mta, struct mta_queue *queue);
/* New items are about to be committed; and that has ended. Those that are not for our memory are
 * then removed from the list. */
void mta_items_committing(struct mta *mta, struct store_txn *txn, struct list *items);
void mta_items_committed(struct mta *mta, struct list *items);
/* Stands for an item that was sent until its deletion is durable. NULL: there is no need. */
struct mta_item *mta_tombstone_new(struct mta *mta, const struct mta_item *item);
void mta_tombstone_free(struct mta *mta, struct mta_item **tombstone);

/* ---- home_fetch.c: reading them -------------------------------------------------------------- */

void mta_items_read_queue(struct mta *mta, struct mta_queue *queue);
/* News may have been lost. */
void mta_items_read_again(struct mta *mta);
void mta_items_fetch_by_id(struct mta *mta, const struct mta_queue *queue, int64_t id);
void mta_items_read(void *mta);
/* What makes the rows of a fetch out of date: an item or its ghost leaves the memory (on any
 * store); a queue comes or goes. */
void mta_items_note_departure(struct mta *mta, int64_t id);
void mta_items_note_move(struct mta *mta);

/* ---- home_audit.c ---------------------------------------------------------------------------- */

enum { MTA_AUDIT_MS = 60 * 1000 };
void mta_audit_review(struct mta *mta, bool is_continuous);
