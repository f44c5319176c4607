/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes and queues of a cluster, as the last poll of the shared store has shown them. Each node
 * publishes its figures in its row, so any node can describe the whole MTA without asking the
 * others. The functions also tell whether a node has fallen silent, and whether the database is in
 * such a state that a commit would hang. */
#pragma once

#include "management/common/common.h"

struct cluster_node {
    int64_t epoch;
    const char *name;
    bool dead;
    int flags;
    int speaks;      /* the highest schema of the database that its program knows */
    int64_t version; /* of the configuration that is in force there */
    /* What control_own_node() gives on that node, and the "digest" of its problems, as JSON. It is
     * empty while the node starts. */
    struct slice figures;
};

/* A snapshot is valid only until its user returns to the event loop, because the next poll replaces
 * it. */
struct cluster_snapshot {
    struct cluster_node *nodes; /* by epoch */
    size_t node_count;
    const char **queues; /* DNs */
    size_t queue_count;
    struct arena arena; /* holds the above */
};

struct store_poll;

/* Replaces the view with a copy of a poll's result. If memory is short, the last view stays. */
void cluster_view_update(struct cluster_snapshot *view, const struct store_poll *poll);
/* Empty unless the store is shared. */
const struct cluster_snapshot *cluster_snapshot(const struct control *c);
/* Whether the database has a fault that would make a commit hang for as long as it lasts. Reads
 * may still work. */
bool control_commits_wait(const struct control *c);
/* Returns NULL if the node that was started with this epoch is dead or unknown. */
const struct cluster_node *cluster_living_node(const struct control *c, int64_t epoch);
/* Whether the node is not this one, and has shown no heartbeat for longer than its lease lasts. */
bool cluster_node_is_silent(const struct control *c, const struct cluster_node *node);
