/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes and queues, as the last look at a shared store has shown them. Each node
 * keeps its figures in its row, so the state of the whole MTA is known without asking anybody. */
#pragma once

#include "management/control.h"

struct cluster_node {
    int64_t epoch;
    const char *name;
    bool dead;
    int flags;
    int64_t version;      /* of its directory */
    struct slice figures; /* control_own_node() there; empty while it starts */
};

/* Valid until the loop goes on. */
struct cluster_snapshot {
    struct cluster_node *nodes; /* by epoch */
    size_t node_count;
    const char **queues; /* DNs */
    size_t queue_count;
};

struct cluster_view *cluster_view_new(struct control *c);   /* NULL: out of memory */
void cluster_view_free(struct cluster_view **cluster_view); /* after the store is closed */
/* Begins to tell the others this node's figures. */
void cluster_view_publish(struct cluster_view *cluster_view);
/* Empty unless the store is shared. */
const struct cluster_snapshot *cluster_snapshot(const struct control *c);
/* A commit would wait for as long as a trouble of the database lasts. Reads may still work. */
bool control_commits_wait(const struct control *c);
/* NULL: it is dead or unknown. */
const struct cluster_node *cluster_living_node(const struct control *c, int64_t epoch);
/* Is it another node, whose lease has run out? */
bool cluster_node_is_silent(const struct control *c, const struct cluster_node *node);

/* ---- nodes.c --------------------------------------------------------------------------------- */

const char *control_why_not_ready(const struct mta *mta); /* NULL: it is */
/* This node as a ClusterNode of the API, without its queues. */
json_t *control_own_node(const struct control *c);
/* Each name once, by name. */
json_t *control_all_nodes(const struct control *c);
/* Makes the status of this node that of the MTA. */
void control_add_other_nodes(const struct control *c, json_t *status);
void control_add_node_problems(const struct control *c, json_t *problems);
void control_node_metrics(const struct control *c, struct admin_metrics *out);
/* Adds numbers to those of the same name, at any depth; of instants the earlier stays. */
void control_add_up(json_t *sum, const json_t *more);
