/* SPDX-License-Identifier: Apache-2.0 */
/* Several nodes as one MTA over a shared store (docs/internals/active.md). Every node accepts; each
 * queue is in the memory of one node, its home, which alone sends and changes its items. mta_load()
 * starts all this if the store is shared. With a store of its own a node is the home of everything,
 * for ever, and these functions say so. */
#pragma once

#include "mta/mta.h"

/* Of several reasons not to work, the last counts. */
enum mta_node_state {
    MTA_NODE_READY,
    MTA_NODE_DRAINING,    /* by order: refuses binds, ends associations, gives its queues away */
    MTA_NODE_WRONG_CLOCK, /* the same, because its clock is far from the store's */
    MTA_NODE_FROZEN,      /* the store does not answer: refuses binds, sends nothing */
    MTA_NODE_FENCED,      /* it was taken for dead: the process must end */
};
enum mta_node_state mta_node_state(const struct mta *mta);
/* "ready", "draining", "wrong-clock", "frozen", "fenced" */
const char *mta_node_state_name(enum mta_node_state state);

/* Begins or ends draining. Listeners stay open, and transfers may finish within stop-timeout. */
void mta_node_drain(struct mta *mta, bool drain);
/* Has it given away all queues that another node can take, and do the others know that it drains?
 * Until then they may give it more. */
bool mta_node_has_handed_over(const struct mta *mta);

/* Is this node the home of the queue? Otherwise the queue has no items in memory. */
bool mta_is_home(const struct mta_queue *queue);
/* Is it, and has it read all items? Until then mta_find_item() may miss one. */
bool mta_queue_is_loaded(const struct mta_queue *queue);
/* Items of the queue; of another home's, as that has last told. */
size_t mta_queue_length(const struct mta_queue *queue);
/* The epoch of its home; 0: it has none, or the store is not shared. */
int64_t mta_queue_home(const struct mta_queue *queue);
/* Does this node do what only one may do? It is then the home of "(upkeep)". */
bool mta_does_upkeep(const struct mta *mta);
/* Is ours the newest directory that we know of? That covers every item in memory whose queue had no
 * connector when it was read. */
bool mta_directory_is_current(struct mta *mta);
/* Gives a queue to the node with this epoch, as soon as none of its items is in use. X4_ESTATE: it
 * is not ours; X4_ENOTFOUND: that node cannot take it. */
int mta_give_queue(struct mta *mta, const char *dn, int64_t to);

/* The MTA asks for the looks, beats, and writes this node's row. These two go into it: the version
 * of the directory in force, and JSON for operators, which is copied (X4_ENOMEM). */
void mta_node_set_directory(struct mta *mta, int64_t version);
int mta_node_set_json(struct mta *mta, struct slice json);
/* The state that a row tells by its flags; frozen while that node starts. */
enum mta_node_state mta_node_state_of(int flags);
/* For how long the beat of another node has stood still. */
int64_t mta_node_silence_ms(const struct mta *mta, int64_t epoch);
/* By how much this node's clock is ahead of the store's, at least. */
int64_t mta_node_skew_ms(const struct mta *mta);

/* ---- for connectors -------------------------------------------------------------------------- */

/* changed() follows a change of the node's state, or of whose a queue is. There is one observer. */
void mta_node_observe(struct mta *mta, void (*changed)(void *ctx), void *ctx);
/* Those that connectors can call from on this machine; the text is opaque. X4_ENOMEM. */
int mta_node_set_addresses(struct mta *mta, struct slice addresses);
/* A shared store tells upper from lower case. A queue is spelled as its row is, and while it has
 * none as this DN, so that all nodes make the same. */
void mta_queue_spell(struct mta_queue *queue, struct slice dn);
/* May a transfer of the queue's items begin here? */
bool mta_may_send(const struct mta *mta, const struct mta_queue *queue);
/* Is it certain at this very moment that no other node has taken our queues? */
bool mta_has_lease(const struct mta *mta);
/* Is it certain that all nodes that are not taken for dead still lived at that time (monotonic)? */
bool mta_all_nodes_lived_at(const struct mta *mta, int64_t time);
/* Has a read failed only because the store does not answer for now? */
bool mta_is_stalled(const struct mta *mta);
/* The peer offers to take its mail at this node: asks the home for the queue. again: only if the
 * home is known not to reach the peer. */
void mta_want_queue(struct mta *mta, const struct mta_queue *queue, bool again);
/* News about a queue, in a transaction of their own; and whether some are about this one. */
void mta_notify_about(struct mta *mta, const struct mta_queue *queue,
                      enum store_notification_kind kind, int64_t id);
bool mta_notification_concerns(const struct store_notification *notification,
                               const struct mta_queue *queue);
