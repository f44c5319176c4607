/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes and queues of a cluster, as the last poll of the shared store has shown them. Each node
 * publishes its figures in its row, so any node can describe the whole MTA without asking the
 * others. */
#pragma once

#include "management/common/common.h"

struct cluster_node {
    int64_t epoch;
    const char *name;
    bool dead;
    int flags;
    int64_t version;      /* of its directory */
    struct slice figures; /* control_own_node() there; empty while it starts */
};

/* It is valid until control returns to the event loop. */
struct cluster_snapshot {
    struct cluster_node *nodes; /* by epoch */
    size_t node_count;
    const char **queues; /* DNs */
    size_t queue_count;
    struct arena arena; /* holds the above */
};

struct store_poll;

/* Takes over the result of a poll. If memory is short, the last view stays. */
void cluster_view_update(struct cluster_snapshot *view, const struct store_poll *poll);
/* Empty unless the store is shared. */
const struct cluster_snapshot *cluster_snapshot(const struct control *c);
/* Would a commit wait for as long as some trouble of the database lasts? Reads may still work. */
bool control_commits_wait(const struct control *c);
/* NULL: it is dead or unknown. */
const struct cluster_node *cluster_living_node(const struct control *c, int64_t epoch);
/* Is it another node, whose lease has run out? */
bool cluster_node_is_silent(const struct control *c, const struct cluster_node *node);
