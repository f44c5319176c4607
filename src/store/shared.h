/* SPDX-License-Identifier: Apache-2.0 */
/* What a store offers when several nodes have it open at once (docs/internals/active.md): rows for
 * nodes and queues; polls, which read those rows; notifications and API requests between nodes; and
 * the lease, the time for which a node may act without reaching the database again. Its operations
 * take over a dead node, move a queue to another node, and count incoming associations against a
 * limit for all nodes.
 *
 * store_open() joins the cluster: it adds a row for this start of the node, named params.owner,
 * under a new epoch (the number of that start). store_close() marks that row dead if it can. A
 * read-only opening has no row.
 *
 * Every group of commits ends with the fence, a statement that advances the heartbeat in that row.
 * If the row is marked dead, the group fails with X4_EFENCED. So do all later commits, and the
 * process must end. A group that fails in this way after its connection was lost may nevertheless
 * have been stored.
 *
 * While the connection to the store is lost, commits wait and reads fail with X4_EAGAIN. Only
 * store_flush() and store_close() give up: then all commits end with X4_ELOST for good, and it is
 * unknown whether the oldest were stored.
 *
 * Functions marked "any store" also work on one that is not shared; the others yield X4_EUNSUPP. */
#pragma once

#include "store/store.h"

/* These are measured by monotonic clocks. */
enum {
    STORE_POLL_MS = 200,
    STORE_HEARTBEAT_MS = 400,
    /* The lease counts from a moment at which other nodes could not yet see this node's last
     * successful commit. */
    STORE_LEASE_MS = 1200,
    /* A node is dead if its heartbeat stands still for so long, although polls are answered. */
    STORE_DEAD_MS = 1600,
    STORE_SLOW_COMMIT_MS = 5000, /* commits that take up to this are slow, but no fault */
};

bool store_is_shared(const struct store *store); /* any store */
int64_t store_epoch(const struct store *store);  /* any store */
/* The epoch of the node that has made an id. */
static inline int64_t store_epoch_of(int64_t id)
{
    return id >> 32;
}
/* Any store. The number of transactions whose completions have not run yet. */
uint64_t store_commits_in_flight(const struct store *store);

/* ---- what is kept ---------------------------------------------------------------------------- */

/* What a node publishes about itself. The store does not interpret it, and begins with zeros. */
struct store_node_state {
    int64_t directory; /* the version that is in force there */
    int flags;
    struct slice addresses; /* text: those that its machine has now */
    struct slice json;      /* for operators */
};

/* One start of a node. */
struct store_node {
    int64_t epoch;
    struct slice name;
    int64_t session;   /* grows with each new connection of its writer */
    int64_t heartbeat; /* grows with each group */
    bool dead;         /* for good */
    int speaks;        /* the highest schema that its program knows */
    struct store_node_state state;
};

/* What the home of a queue, the node that serves it, publishes about it. The store does not
 * interpret it, and begins with zeros. */
struct store_queue_state {
    int activation;
    bool open_retry;
    int64_t length;
    struct slice json; /* all else that other nodes need to know */
};

struct store_queue {
    struct slice dn; /* compared by its octets, as store_item.queue is */
    int64_t id;      /* tells a row from an earlier one of that DN */
    int64_t home;    /* an epoch, which may be dead or have no row any more; 0: none */
    int64_t moves;   /* from 0; grows by one with each store_move_queue() */
    struct store_queue_state state;
};

/* One incoming association, counted against its connector's limit. The node that has it is
 * store_epoch_of(id). */
struct store_call {
    int64_t id;
    struct slice queue;
};

/* A request of the API that the node store_epoch_of(id) has forwarded to another. */
struct store_request {
    int64_t id;
    int64_t to;
    struct slice what;   /* JSON */
    struct slice answer; /* JSON; absent: not done yet */
};

/* ---- polls and notifications ----------------------------------------------------------------- */

/* The cluster at one moment between store_ask_poll() and the answer. So it may be older than a
 * commit whose completion has run, and newer than one whose completion has not. */
struct store_poll {
    const struct store_node *nodes; /* by epoch, also the dead */
    size_t node_count;
    const struct store_queue *queues; /* by DN */
    size_t queue_count;
    const struct store_call *calls; /* by id */
    size_t call_count;
    int64_t directory;  /* its version */
    int64_t clock_ms;   /* the store's wall clock */
    int64_t last_event; /* seq */
    bool has_requests;  /* store_scan_requests() would find some */
};

/* Nodes of different releases exchange these numbers, so none may change. */
enum store_notification_kind {
    STORE_NOTIFY_MISSED,    /* from the store: notifications may have been lost */
    STORE_NOTIFY_ITEM,      /* there is a new item */
    STORE_NOTIFY_MAILBOX,   /* see mailbox_watch.h */
    STORE_NOTIFY_HOMES,     /* nodes or homes have changed, so poll now */
    STORE_NOTIFY_DIRECTORY, /* the directory has a new version */
    STORE_NOTIFY_REQUEST,   /* there is a new request, or an answer */
    STORE_NOTIFY_NOTE,      /* a note has changed */
    STORE_NOTIFY_MTA,       /* not used */
    STORE_NOTIFY_WANTED,    /* a peer waits for its queue at this node */
    STORE_NOTIFY_CALLED,    /* a peer that its home cannot reach has called */
    STORE_NOTIFY_CROWDED,   /* a peer has reached its limit of associations */
    STORE_NOTIFY_PEER,      /* a peer has shown what it can read */
    STORE_NOTIFY_RECEIPT,   /* a receipt is to be sent */
    STORE_NOTIFY_CANCELLED, /* a deferred item has been deleted */
    STORE_NOTIFY_KINDS
};

/* The store does not interpret the two numbers. */
struct store_notification {
    enum store_notification_kind kind;
    int64_t id;
    /* Says what the notification is about, so that nodes that it does not concern can skip it: the
     * hash of a queue's name, an epoch, or a topic of notes. */
    int64_t about;
};

/* Called by store_dispatch(); each may be NULL. Arguments are valid during the call. */
struct store_listener {
    struct store_listener *next; /* the store's */
    /* poll is NULL if the store did not answer. */
    void (*polled)(void *ctx, const struct store_poll *poll);
    void (*notified)(void *ctx, const struct store_notification *notification, size_t count);
    /* This is called once, before the first completion with X4_EFENCED. */
    void (*fenced)(void *ctx);
    void *ctx;
};

/* Any store. All listeners get everything, in the order in which they were added. */
void store_listen(struct store *store, struct store_listener *listener);
void store_unlisten(struct store *store, struct store_listener *listener);
/* Leads to one call of polled(). It does nothing while a poll is under way. */
void store_ask_poll(struct store *store);
/* A poll that the caller waits for, as at the start. Listeners do not get it. */
int store_poll_now(struct store *store, struct arena *arena, struct store_poll *out);
/* Any store. Notifies all other nodes after the commit. A notification may be late or come twice.
 * It is lost only if the sender dies or is fenced, or if STORE_NOTIFY_MISSED follows. */
void store_notify(struct store_txn *txn, enum store_notification_kind kind, int64_t id,
                  int64_t about);

/* ---- the lease ------------------------------------------------------------------------------- */

/* Sets the monotonic clock, in ms, by which the lease is measured. NULL takes it away. */
void store_set_clock(struct store *store, int64_t (*now)(void *ctx), void *ctx);
/* Any store. Returns the time until which no other node can take this one for dead. That is
 * INT64_MAX if the store is not shared, and INT64_MIN if the node is fenced or has committed
 * nothing since the clock was set. */
int64_t store_lease(const struct store *store);
/* Commits an empty transaction if the lease is STORE_HEARTBEAT_MS old. The caller does this every
 * STORE_POLL_MS. */
void store_heartbeat(struct store *store);

/* ---- writing --------------------------------------------------------------------------------- */

/* Any store. As store_put_item() and store_delete_item(), but a shared store fails with
 * X4_ENOTFOUND if the item is gone, which means that somebody else has decided about it. */
void store_set_item(struct store_txn *txn, const struct store_item *item);
void store_end_item(struct store_txn *txn, int64_t item_id, int64_t object_id);
/* Any store. A shared one advances the directory's version, which begins at 0, by one. The commit
 * fails with X4_ESTALE if the version was not the given one. */
void store_expect(struct store_txn *txn, int64_t directory);

void store_set_node(struct store_txn *txn, const struct store_node_state *state); /* this one's */
/* Marks another node dead, and deletes its calls, the requests from it, and the chunks that it has
 * put and that belong to neither an object nor a partial. Its queues stay until store_move_queue()
 * moves them. X4_ESTALE: the node is dead already, its row differs from `seen`, or our connection
 * was lost meanwhile. X4_EBUSY: the node is committing. */
void store_take_node(struct store_txn *txn, const struct store_node *seen);
/* Deletes the row if it is dead. */
void store_forget_node(struct store_txn *txn, int64_t epoch);

/* Adds a row without a home, unless there is one of that DN. */
void store_add_queue(struct store_txn *txn, struct slice dn);
/* Makes the node with the epoch `to` the home of a queue; 0 leaves it without one. X4_ESTALE: the
 * row's dn, id or moves differ from `seen`. The caller must take care to move only its own queues
 * and those without a living home. */
void store_move_queue(struct store_txn *txn, const struct store_queue *seen, int64_t to);
/* These two do nothing unless this node is the queue's home. A queue that has items is not
 * dropped. */
void store_set_queue(struct store_txn *txn, struct slice dn, const struct store_queue_state *state);
void store_drop_queue(struct store_txn *txn, struct slice dn);

/* Counts an incoming association. call->id is from store_new_id(). X4_EBUSY: all nodes together
 * already have `limit` calls of that queue. */
void store_take_call(struct store_txn *txn, const struct store_call *call, int limit);
void store_end_call(struct store_txn *txn, int64_t id);

/* request->id is from store_new_id(). The first two send STORE_NOTIFY_REQUEST, about the epoch that
 * is to act next. Answering or deleting a request that is gone does nothing. */
void store_put_request(struct store_txn *txn, const struct store_request *request);
void store_answer_request(struct store_txn *txn, int64_t id, struct slice answer);
void store_delete_request(struct store_txn *txn, int64_t id);

/* Tells the store whether this node does the work that only one should: numbering events,
 * reclaiming space, upgrading the schema. Two may safely do so for a moment. */
void store_set_upkeep(struct store *store, bool ours);

/* ---- reading, as in store.h ------------------------------------------------------------------ */

/* A place in the order of a queue's pages; zeros: before the first. */
struct store_place {
    int rank; /* 0 urgent, 1 normal, 2 non-urgent */
    int64_t arrival_ms;
    int64_t id;
};
struct store_place store_place_of(const struct store_queued *queued);

struct store_page {
    struct slice queue;
    struct store_place after;
    unsigned limit; /* fewer are given only at the end */
};
int store_scan_queue(struct store *store, const struct store_page *page, store_queued_fn *each,
                     void *ctx);
/* Gives the items with these ids, as far as they exist, in any order. */
int store_scan_ids(struct store *store, const int64_t *ids, size_t count, store_queued_fn *each,
                   void *ctx);
/* Gives each queue that has items, and their number, in any order. It makes no difference whether
 * the queue has a row (struct store_queue). */
typedef bool store_length_fn(void *ctx, struct slice queue, int64_t items);
int store_scan_lengths(struct store *store, store_length_fn *each, void *ctx);
/* The requests to this node that have no answer, and those from it that have one, by id. */
typedef bool store_request_fn(void *ctx, const struct store_request *request);
int store_scan_requests(struct store *store, store_request_fn *each, void *ctx);
/* Any store; the version is 0 if it is not shared. Read it before store_scan_entries(), which then
 * gives that version or a later one. */
int store_directory_version(struct store *store, int64_t *out);
