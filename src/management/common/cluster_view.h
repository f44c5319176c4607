/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes and queues of a cluster, as of the last poll of the shared store. Each node publishes
 * its statistics in its database row, so any node can describe the whole MTA without querying the
 * others. This file also detects unresponsive nodes, and database faults that would block a
 * commit. */
#pragma once

#include "management/common/common.h"

struct cluster_node {
    int64_t epoch;
    const char *name;
    bool dead;
    int flags;
    int speaks;      /* highest database schema version that the node supports */
    int64_t version; /* version of the node's active configuration */
    /* JSON text: the node's result of control_own_node(), plus a "digest" of its alerts. Empty
     * while the node is starting. */
    struct slice figures;
    struct slice addresses; /* see connector/common/address_list.h */
};

/* A snapshot is valid only until the caller returns to the event loop, because the next poll
 * replaces it. */
struct cluster_snapshot {
    struct cluster_node *nodes; /* sorted by epoch */
    size_t node_count;
    const char **queues; /* the DN of each queue */
    size_t queue_count;
    struct arena arena; /* owns the memory of the members above */
};

struct store_poll;

/* Replaces the view with a copy of the poll result. Keeps the old view if out of memory. */
void cluster_view_update(struct cluster_snapshot *view, const struct store_poll *poll);
/* Returns the current snapshot, which is empty unless the store is shared. */
const struct cluster_snapshot *cluster_snapshot(const struct control *c);
/* Returns true if a database fault would block commits until it is resolved. Reads may still
 * work. */
bool control_commits_wait(const struct control *c);
/* Returns NULL if the node that was started with this epoch is dead or unknown. */
const struct cluster_node *cluster_live_node(const struct control *c, int64_t epoch);
/* Returns true if a node of this name has not been declared dead. */
bool cluster_node_is_running(const struct control *c, const char *name);
/* Returns true if the node is a remote node whose last heartbeat is older than the lease period. */
bool cluster_node_is_silent(const struct control *c, const struct cluster_node *node);
