/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the running x400d as a node, and the table of operations that differ between a
 * single node and a member of an active/active cluster (docs/internals/active.md).
 *
 * The MTA, the connectors and management/ call through this table instead of testing whether the
 * store is shared. Other functions report what the node may currently do, pause queue processing
 * while the store is unreachable, and notify an observer of changes. Every MTA starts with the
 * single-node table, under which it owns all queues and sends no notifications. On a shared store,
 * mta/active replaces the table. Everything runs on the event loop. */
#pragma once

#include "base/list.h"
#include "store/store.h"

struct mta;
struct mta_item;
struct mta_queue;

/* If several states apply, the last one listed takes precedence. A single node uses only the first
 * two. */
enum mta_node_state {
    MTA_NODE_READY,
    MTA_NODE_DRAINING,    /* on command: rejects binds, closes associations, hands over queues */
    MTA_NODE_WRONG_CLOCK, /* like draining, because its clock disagrees with the other nodes */
    MTA_NODE_FROZEN,      /* the store is unreachable: rejects binds and sends nothing */
    MTA_NODE_FENCED,      /* declared dead by the other nodes; the process must exit */
};

/* Which node allocated a store id. */
enum mta_maker { MTA_THIS_NODE, MTA_LIVING_NODE, MTA_DEAD_NODE };

struct mta_node_ops {
    /* ---- permission to act ---- */

    /* Returns true if it is currently certain that no other node has taken over our queues. */
    bool (*has_lease)(const struct mta *mta);
    /* Returns true if this read error is a temporary store outage. If the callback is NULL, no
     * error counts as an outage. */
    bool (*is_outage)(const struct mta *mta, int result);
    /* Brings the state up to date after mta_node_drain(). */
    void (*follow_drain)(struct mta *mta);

    /* ---- queue ownership ---- */

    /* Sets the ownership of a new queue. If the callback is NULL, this node owns the queue. */
    void (*assign_queue)(struct mta *mta, struct mta_queue *queue);
    enum mta_maker (*maker_of)(const struct mta *mta, int64_t id);
    /* Starts handing over this node's queues before it stops. */
    void (*hand_over)(struct mta *mta);
    /* Returns true if this node has handed over every queue that another node can accept, and the
     * other nodes have seen that it is draining. Until then, they may assign it more queues. */
    bool (*has_handed_over)(const struct mta *mta);
    /* Records an orderly shutdown, so that it is not shown as a node failure. Draining records this
     * too, but may be interrupted by the loss of the lease or by a second signal. */
    void (*leave)(struct mta *mta);

    /* ---- notifying other nodes; NULL on a single node ---- */

    /* Notifies the nodes that serve the queues of these new items, which the transaction stores. */
    void (*announce_items)(struct mta *mta, struct store_txn *txn, struct list *items);
    /* Called when the transaction of announce_items() has finished. Unlinks and frees the items
     * that this node must not keep in memory. */
    void (*items_committed)(struct mta *mta, struct list *items);
    /* Publishes an update to the peer's profile, in the transaction that accepts the object that
     * caused it. */
    void (*announce_profile)(struct store_txn *txn, const struct mta_queue *queue);
    /* Makes the transaction fail if another node has already done the action that the key names. */
    void (*claim)(struct store_txn *txn, struct slice key, int64_t until_ms);

    /* ---- preventing removed items from being reloaded; NULL on a single node ---- */

    void (*item_dropped)(struct mta *mta, int64_t id); /* the item is no longer in memory */
    /* Creates a tombstone, which replaces a sent item until its deletion is durable. May return
     * NULL. */
    struct mta_item *(*tombstone_new)(struct mta *mta, const struct mta_item *item);
    void (*tombstone_free)(struct mta *mta, struct mta_item *tombstone);

    /* ---- flags for the rest of the MTA; all false on a single node ---- */

    /* Queues can move between nodes. An item that is not in memory may therefore still exist, an
     * item's row may disappear, and peer profiles and our source addresses must be published. */
    bool shares_queues;
    /* A peer can resume an interrupted reception on another node. The list of saved receptions is
     * therefore refreshed before each search, and a reception that is missing from the store has
     * moved rather than been lost. */
    bool shares_partials;
    /* Other nodes run concurrently, so state that a single node keeps in memory must be coordinated
     * through commits: loop detection, the limit on inbound associations, strong bind tokens and
     * pauses. */
    bool settles_in_store;
};

extern const struct mta_node_ops mta_single_node;

/* A part of struct mta. */
struct mta_node {
    const struct mta_node_ops *ops;
    enum mta_node_state state;
    bool is_draining;
    bool is_stalled;
    bool is_suspended; /* see mta_node_suspend() */
    /* another node is responsible for cluster-wide maintenance; see mta_does_upkeep() */
    bool lacks_upkeep;
    /* The configuration version active on this node, and the highest version seen in the store.
     * Maintained only on a shared store. */
    int64_t directory, newest_directory;
    void (*changed)(void *ctx);
    void *changed_ctx;
};

const struct mta_node_ops *mta_node_ops(const struct mta *mta);

enum mta_node_state mta_node_state(const struct mta *mta);
/* "ready", "draining", "wrong-clock", "frozen", "fenced" */
const char *mta_node_state_name(enum mta_node_state state);
/* Registers a callback for changes to the node's state or to the owner of a queue. There can be
 * only one observer. */
void mta_node_observe(struct mta *mta, void (*changed)(void *ctx), void *ctx);
void mta_node_notify_observer(struct mta *mta);

bool mta_has_lease(const struct mta *mta);
/* Returns true if the MTA must not process queue items at present. */
bool mta_is_halted(const struct mta *mta);
/* Returns true if this node performs the cluster-wide maintenance, such as expiring records. */
bool mta_does_upkeep(const struct mta *mta);
/* Returns true if our configuration is the newest known version. Only then may items whose
 * connector is missing be rerouted, because another node may have queued them for a newly added
 * connector. */
bool mta_directory_is_current(const struct mta *mta);

/* Returns the result of a read unchanged, unless it shows that the store is unreachable. In that
 * case, pauses queue processing (the MTA is "stalled") and returns X4_EBUSY. */
int mta_read_result(struct mta *mta, int result);
/* Returns true if a read found the store unreachable, and the store has not responded since. */
bool mta_is_stalled(const struct mta *mta);
