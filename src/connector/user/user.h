/* SPDX-License-Identifier: Apache-2.0 */
/* The kind of connector that serves user agents: P3 and P7, at the stacks that have serves: users.
 * It has no connectors and no queue. docs/internals/users.md has the design.
 *
 * This folder has the life of a connection (connection.c, timeouts.c), and follows the
 * configuration and the node (user.c). bind/ authenticates the caller. The operations are carried
 * out by ports (ports.c), each in a room of its own, and frame/ is what they build on. */
#pragma once

#include "connector/user/frame/state.h"

extern const struct connector_kind user_kind;
extern const struct user_port *const user_ports[];

/* ---- connection.c ---------------------------------------------------------------------------- */

void user_connection_accept(struct users *users, const struct connector_stack *stack,
                            struct io_conn *conn, const struct io_addr *remote,
                            const struct io_addr *local);
/* Aborts the association, and closes its ports before it returns. The connection goes soon. */
void user_connection_dismiss(struct user_connection *c, const char *why);
/* Ends the connection at once, without a word to the peer. Not from the callbacks of its link. */
void user_connection_cut(struct user_connection *c, const char *why);

/* ---- timeouts.c ------------------------------------------------------------------------------ */

/* Returns why a bound user has to go now. Otherwise it returns NULL, and lowers *ask_at to the
 * monotonic time at which that may change. */
const char *user_must_go(struct user_connection *c, int64_t *ask_at);

/* ---- view.c ---------------------------------------------------------------------------------- */

void users_list(const struct users *users, const char *mailbox, json_t *list);
void users_list_metrics(const struct users *users, json_t *list);
