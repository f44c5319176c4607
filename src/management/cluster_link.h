/* SPDX-License-Identifier: Apache-2.0 */
/* Connects management/ to the other nodes that share the store. It passes on what polls and
 * notifications show (nodes, a new configuration, new events), and publishes this node's figures in
 * its row for the others to read. */
#pragma once

#include "management/common/common.h"

/* Sets the context's cluster_view. It is a task, which task_free() ends after the store is closed.
 * NULL: out of memory. */
struct cluster_link *cluster_link_new(struct control *c);
/* Reads the state of the cluster once, and begins to publish this node's figures. */
void cluster_link_start(struct cluster_link *link);
