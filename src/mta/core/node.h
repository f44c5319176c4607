/* SPDX-License-Identifier: Apache-2.0 */
/* The running x400d as a node: its state, and the table of everything that a single node and a
 * member of an active/active cluster do differently (docs/internals/active.md).
 *
 * The MTA, its connectors and the management call this table instead of asking whether the store is
 * shared. Further functions say what the node may do at present, stall its work on items when a
 * read finds no answer, and tell an observer of changes. Every MTA begins with the table of a
 * single node, which serves all queues for ever and has nobody to tell. On a shared store
 * mta/active replaces it. All of this runs on the event loop. */
#pragma once

#include "base/list.h"
#include "store/store.h"

struct mta;
struct mta_item;
struct mta_queue;

/* If several states apply, the last in this list counts. A single node has only the first two. */
enum mta_node_state {
    MTA_NODE_READY,
    MTA_NODE_DRAINING,    /* on command it refuses binds, ends associations and gives queues away */
    MTA_NODE_WRONG_CLOCK, /* it does the same because its clock is far from the store's */
    MTA_NODE_FROZEN,      /* the store does not answer, so it refuses binds and sends nothing */
    MTA_NODE_FENCED,      /* the other nodes have taken it for dead, and the process must end */
};

/* The node that has made an id of the store. */
enum mta_maker { MTA_THIS_NODE, MTA_LIVING_NODE, MTA_DEAD_NODE };

struct mta_node_ops {
    /* ---- may this node act? ---- */

    /* Is it certain at this very moment that no other node has taken our queues? */
    bool (*has_lease)(const struct mta *mta);
    /* May anything expire by the wall clock? Not if the clock has been set and has not been checked
     * since. */
    bool (*trusts_clock)(const struct mta *mta);
    /* Does this result of a read mean only that the store has to be asked again later? NULL: none
     * does. */
    bool (*is_outage)(const struct mta *mta, int result);
    /* Brings the state up to date after mta_node_drain(). */
    void (*follow_drain)(struct mta *mta);

    /* ---- who serves what ---- */

    /* Sets the ownership of a new queue, which is ours if this is NULL. */
    void (*assign_queue)(struct mta *mta, struct mta_queue *queue);
    enum mta_maker (*maker_of)(const struct mta *mta, int64_t id);
    /* The node is about to stop, and begins to give its queues to the others. */
    void (*hand_over)(struct mta *mta);
    /* Has this node given away every queue that another can take, and do the others know that it is
     * draining? Until they know, they may give it more queues. */
    bool (*has_handed_over)(const struct mta *mta);
    /* Records that the node stops on command, so that its end is not shown as a failure. Draining
     * records that too, but may be cut short by the loss of the lease or by a second signal. */
    void (*leave)(struct mta *mta);

    /* ---- what the other nodes must learn; NULL on a single node ---- */

    /* Notifies the nodes that serve the queues of these new items, which the transaction stores. */
    void (*announce_items)(struct mta *mta, struct store_txn *txn, struct list *items);
    /* Is called when that transaction has ended. Removes from the list, and frees, the items that
     * this node is not to keep in memory. */
    void (*items_committed)(struct mta *mta, struct list *items);
    /* Passes on what we have learnt about the queue's peer from an object that the transaction
     * accepts. */
    void (*announce_profile)(struct store_txn *txn, const struct mta_queue *queue);
    /* Makes the transaction fail if another node has already done the action that the key names. */
    void (*claim)(struct store_txn *txn, struct slice key, int64_t until_ms);

    /* ---- what must not be read back from the store; NULL on a single node ---- */

    void (*item_dropped)(struct mta *mta, int64_t id); /* the item is no longer in memory */
    /* A tombstone stands for a sent item until its deletion is durable. It may be NULL. */
    struct mta_item *(*tombstone_new)(struct mta *mta, const struct mta_item *item);
    void (*tombstone_free)(struct mta *mta, struct mta_item *tombstone);

    /* ---- rules that the rest of the MTA follows; none holds for a single node ---- */

    /* A queue can move to another node. So an item that is not in memory may still exist, its row
     * may vanish, and what is known of a peer or of our calling addresses has to be published. */
    bool shares_queues;
    /* A peer can resume an interrupted reception at another node. So the list of saved receptions
     * is fetched before it is searched, and one that is gone from the store has moved to another
     * node, and is not lost. */
    bool shares_partials;
    /* Other nodes decide at the same time. So what a single node settles in memory is settled by a
     * commit: loops, the limit of incoming associations, the tokens of strong binds, pauses. */
    bool settles_in_store;
    /* A node of release 0.2.0 may be running, which recognizes a duplicate only by its octets. */
    bool claims_exact_octets;
};

extern const struct mta_node_ops mta_single_node;

/* A part of struct mta. */
struct mta_node {
    const struct mta_node_ops *ops;
    enum mta_node_state state;
    bool is_draining;
    bool is_stalled;
    bool is_suspended; /* see mta_node_suspend() */
    bool lacks_upkeep; /* this node does not do the upkeep, see mta_does_upkeep() */
    /* The version of the directory in force here, and the highest that the store has shown. Only a
     * shared store counts them. */
    int64_t directory, newest_directory;
    void (*changed)(void *ctx);
    void *changed_ctx;
};

const struct mta_node_ops *mta_node_ops(const struct mta *mta);

enum mta_node_state mta_node_state(const struct mta *mta);
/* "ready", "draining", "wrong-clock", "frozen", "fenced" */
const char *mta_node_state_name(enum mta_node_state state);
/* changed() is called after the state of the node has changed, or the home of a queue. There can be
 * only one observer. */
void mta_node_observe(struct mta *mta, void (*changed)(void *ctx), void *ctx);
void mta_node_notify_observer(struct mta *mta);

bool mta_has_lease(const struct mta *mta);
/* Must the MTA leave its items alone for now? */
bool mta_is_halted(const struct mta *mta);
/* Does this node do the work that only one may do, such as expiring records? */
bool mta_does_upkeep(const struct mta *mta);
/* Is our directory the newest that we know of? Only then may items whose connector is missing be
 * routed anew, because another node may have queued them for a connector that it has just added. */
bool mta_directory_is_current(const struct mta *mta);

/* Passes the result of a read through. If it means that the store is out of reach, work on items
 * pauses (the MTA is "stalled"), and X4_EBUSY is returned instead. */
int mta_read_result(struct mta *mta, int result);
/* Has a read found no answer, and has the store not answered since? */
bool mta_is_stalled(const struct mta *mta);
