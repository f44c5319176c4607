/* SPDX-License-Identifier: Apache-2.0 */
/* Active/active: several nodes that are one MTA over a shared store (docs/internals/active.md).
 *
 * Every node accepts mail. Each queue is in the memory of one node, its home, which alone sends and
 * changes its items. This room keeps the node's lease, watches the other nodes, decides which node
 * is the home of which queue, and keeps exactly the items of our queues in memory. It promises that
 * no two nodes send from one queue at the same time, and that every stored item reaches the memory
 * of a home even if notifications are lost. It expects of the store what store/shared.h says.
 *
 * The rest of the MTA reaches it through the table in mta/core/node.h, which also serves a single
 * node. This header is for setting it up, and for code that runs only in a cluster, which publishes
 * the state of this node, asks about other nodes, moves queues and sends notifications. Everything
 * runs on the event loop, except the reads that are handed to store_fetch(). Read node.c first. */
#pragma once

#include "mta/core/node.h"
#include "mta/queue/queue.h"
#include "store/shared.h"

/* A queue without items. Its home does the work that only one node may do. */
#define MTA_UPKEEP_QUEUE "(upkeep)"

/* Makes the node a member of the cluster. It must have no queues yet. X4_ENOMEM. */
int mta_cluster_new(struct mta *mta);
/* Reads the state of the cluster, and begins heartbeats and polls. Items arrive later. */
int mta_cluster_start(struct mta *mta);
void mta_cluster_free(struct mta *mta); /* also on a single node */

/* ---- the rows of nodes ----------------------------------------------------------------------- */

/* These three functions set what this node publishes in its row: the version of the directory in
 * force, its figures for operators, and the addresses that its connectors can call from. Texts are
 * copied, which may fail with X4_ENOMEM. */
void mta_node_set_directory(struct mta *mta, int64_t version);
int mta_node_set_json(struct mta *mta, struct slice json);
int mta_node_set_addresses(struct mta *mta, struct slice addresses);

/* The state that a row's flags stand for. A node that is starting counts as frozen. */
enum mta_node_state mta_node_state_of(int flags);
/* For how long the heartbeat of another node has stood still. */
int64_t mta_node_silence_ms(const struct mta *mta, int64_t epoch);
/* Is it certain that every node that is not taken for dead still lived at that time (monotonic)? */
bool mta_all_nodes_lived_at(const struct mta *mta, int64_t time);
/* By how much this node's clock is at least ahead of the store's; negative if it is behind. */
int64_t mta_node_skew_ms(const struct mta *mta);

/* ---- queues ---------------------------------------------------------------------------------- */

/* Gives a queue to the node with this epoch, as soon as none of its items is in use. X4_ESTATE: it
 * is not ours; X4_ENOTFOUND: that node cannot take it. */
int mta_give_queue(struct mta *mta, const char *dn, int64_t to);
/* Asks the queue's home to give the queue to this node, because the peer has offered to take its
 * mail here. If again is set, we ask only if the home is known not to reach the peer. Nothing
 * happens if the queue is ours, so a single node may call this too. */
void mta_want_queue(struct mta *mta, const struct mta_queue *queue, bool again);
/* Sends a notification about a queue, in a transaction of its own. */
void mta_notify_about(struct mta *mta, const struct mta_queue *queue,
                      enum store_notification_kind kind, int64_t id);
/* May the notification be about this queue? It carries only a hash of the queue's name. */
bool mta_notification_concerns(const struct store_notification *notification,
                               const struct mta_queue *queue);
