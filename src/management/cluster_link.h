/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the rooms to the other nodes that share the store. It passes on what polls and
 * notifications show (nodes, a new configuration, new events), and publishes this node's figures in
 * its row for the others to read. */
#pragma once

#include "management/common/common.h"

struct cluster_link *cluster_link_new(struct control *c); /* NULL: out of memory */
void cluster_link_free(struct cluster_link **link);       /* after the store is closed */
/* Begins to tell the others this node's figures. */
void cluster_link_start(struct cluster_link *link);
