/* SPDX-License-Identifier: Apache-2.0 */
/* Monitors the running MTA: its status, faults, metrics and traffic history, and its connectors and
 * nodes. This module also has the commands that control them, such as pause and drain, and the bind
 * test for a peer.
 *
 * The status is most needed when something is wrong, so it is served from memory on the event loop
 * and never waits for the database. Statistics that are slow to compute are updated in the
 * background by the modules that own them. Read status.c first. */
#pragma once

#include "management/common/common.h"

/* Describes the state of the MTA in one line: either that it is healthy, or the number of faults
 * and the first fault. */
void control_describe(const struct control *control, char *text, size_t size);

/* Returns the API type Status without the health status, which management/attention/health/health.c
 * adds. */
json_t *control_status_json(struct control *c);
/* Returns the current faults of the node, its store and its listeners: [{kind, object, text}]. They
 * appear in the status as "problems", and are distinct from the alerts in attention/. */
json_t *control_faults(const struct control *c);
/* Sets the fault of a path that was replaced or unmounted, or clears it if text is NULL. */
void control_set_path_fault(struct control *c, const char *path, const char *text);
/* Appends a fault to a list in the format of control_faults(). Takes ownership of text. */
void control_add_fault(json_t *faults, const char *kind, const char *object, json_t *text);
/* Returns this node's counters that can be summed across nodes (API type Counts). */
json_t *control_counts(const struct control *c);

/* ---- nodes.c --------------------------------------------------------------------------------- */

bool control_is_stopping(const struct control *c);
const char *control_why_not_ready(const struct control *c); /* NULL: this node is ready */
/* Describes this node (API type ClusterNode), without its queues. */
json_t *control_own_node(const struct control *c);
/* Lists all nodes, sorted by name. A node that has been started several times appears once. */
json_t *control_all_nodes(const struct control *c);
/* Adds the counters and states of the other nodes to this node's status, so that it describes the
 * whole MTA. */
void control_add_other_nodes(const struct control *c, json_t *status);
/* Checks that the request is meant for this node. A request for another running node would have
 * been forwarded there, so any other name is an error. Returns false after an error reply. */
bool control_check_target_node(const struct control *c, const struct admin_query *query,
                               struct admin_reply *reply);
void control_add_node_faults(const struct control *c, json_t *faults);
void control_node_metrics(const struct control *c, struct admin_metrics *out);

/* Callbacks that are documented in struct admin_backend. ctx is the struct control. */
void control_metrics(void *ctx, struct admin_metrics *out);
void control_ping(void *ctx, struct directory *draft, const json_t *params,
                  struct admin_reply *reply);
/* Returns true if the listener fault belongs to a stack that serves user agents. */
bool control_is_user_listener_fault(const struct control *c, const json_t *fault);
