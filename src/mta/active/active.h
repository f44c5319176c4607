/* SPDX-License-Identifier: Apache-2.0 */
/* Active/active clusters: several nodes act as one MTA over a shared store
 * (docs/internals/active.md).
 *
 * Every node accepts mail. Each queue is loaded on one node, its home, and only that node sends and
 * changes its items. This module renews the node's lease, monitors the other nodes, assigns queues
 * to nodes, and keeps exactly the items of our queues in memory. It guarantees that two nodes never
 * send from the same queue at the same time, and that every stored item is loaded by a home node
 * even if notifications are lost. Its requirements on the store are in store/shared.h.
 *
 * The rest of the MTA uses this module through the table in mta/core/node.h, which also has a
 * single-node implementation. This header is for setup and for cluster-only code: publishing this
 * node's state, querying other nodes, moving queues and sending notifications. Everything runs on
 * the event loop, except for reads passed to store_fetch(). Read node.c first. */
#pragma once

#include "mta/core/node.h"
#include "mta/queue/queue.h"
#include "store/shared.h"

/* A pseudo-queue without items. The node that owns it performs the cluster-wide maintenance. */
#define MTA_UPKEEP_QUEUE "(upkeep)"

/* Makes the node a member of the cluster. It must have no queues yet. May fail with X4_ENOMEM. */
int mta_cluster_new(struct mta *mta);
/* Reads the state of the cluster, and starts heartbeats and polls. Queue items are loaded later. */
int mta_cluster_start(struct mta *mta);
void mta_cluster_free(struct mta *mta); /* also safe to call on a single node */

/* ---- the rows of nodes ----------------------------------------------------------------------- */

/* These three functions set the values that this node publishes in its database row: its
 * configuration version, its statistics for operators, and the source addresses available to its
 * connectors. Strings are copied, which may fail with X4_ENOMEM. */
void mta_node_set_directory(struct mta *mta, int64_t version);
int mta_node_set_json(struct mta *mta, struct slice json);
int mta_node_set_addresses(struct mta *mta, struct slice addresses);

/* Converts the flags of a node's row to a state. A starting node counts as frozen. */
enum mta_node_state mta_node_state_of(int flags);
/* Returns true if these flags of a dead node show that it was stopped or drained on purpose. */
bool mta_node_has_stopped_in_order(int flags);
/* Returns true if a node that started before this one is running under the same name. */
bool mta_node_has_namesake(const struct mta *mta);
/* Returns how long another node's heartbeat has not advanced. */
int64_t mta_node_silence_ms(const struct mta *mta, int64_t epoch);
/* Returns true if every node that has not been declared dead is known to have been alive at this
 * monotonic time. */
bool mta_all_nodes_lived_at(const struct mta *mta, int64_t time);
/* The member of a node's published JSON that holds its skew. It is not meant for operators. */
#define MTA_SKEW_MEMBER "skew-ms"
/* Returns a lower bound on how far this node's clock is ahead of the store's clock; negative if it
 * is behind. */
int64_t mta_node_skew_ms(const struct mta *mta);
/* Returns the time that the database server's clock shows, estimated from the last poll. */
int64_t mta_database_time(const struct mta *mta);

/* ---- queues ---------------------------------------------------------------------------------- */

/* Hands a queue over to the node with epoch `to`, as soon as none of its items is in use. Returns
 * X4_ESTATE if we do not own the queue, or X4_ENOTFOUND if that node cannot accept it. */
int mta_give_queue(struct mta *mta, const char *dn, int64_t to);
/* Asks the queue's owner to hand the queue over, because the peer has offered to receive its mail
 * from this node. With `again`, asks only if the owner is known to be unable to reach the peer.
 * Does nothing if we own the queue, so it is also safe on a single node. */
void mta_want_queue(struct mta *mta, const struct mta_queue *queue, bool again);
/* Sends a notification about a queue, in a transaction of its own. */
void mta_notify_about(struct mta *mta, const struct mta_queue *queue,
                      enum store_notification_kind kind, int64_t id);
/* Returns true if the notification may refer to this queue. The notification carries only a hash of
 * the queue's name. */
bool mta_notification_concerns(const struct store_notification *notification,
                               const struct mta_queue *queue);
