/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps nodes and tools away from a database that a later branch (branches.h) has superseded.
 *
 * A node that has used the later branch remembers it. A node that was down or cut off during the
 * promotion does not, so one of its threads, the scout, keeps asking the other servers of its
 * address. If such a server continues our latest branch with a further one, the scout marks our
 * database as superseded, and disconnects all nodes from it. The mark is a row in `meta`, so it
 * also stops the other nodes and the tools, and lasts when that server cannot be reached again.
 *
 * A rehearsal of a takeover or restore also leaves a further branch. A server that no node is
 * connected to therefore supersedes nothing if our database has been used more recently.
 *
 * A running node that finds the mark does not move to another server, even if its own server stops.
 * Its site has missed a takeover, and only an operator can decide what becomes of it. */
#pragma once

#include "store/postgresql/connection/connection.h"

struct engine_pg;

/* Closes a new connection and fails if its server is superseded; see pg_connection.check_server. */
int pg_refuse_if_superseded(struct pg_connection *conn);
/* For a tool that only reads: asks the other servers once, and fails if one of them has superseded
 * the server of conn. It leaves no mark. */
int pg_refuse_if_other_is_later(struct engine_pg *e, struct pg_connection *conn);

void *pg_scout_main(void *engine);
/* Gives the scout a moment for its first round, so that a returning node does not even begin to
 * send its old queues. */
void pg_await_scout(struct engine_pg *e);
/* Fails the writer's connection with the reason for the scout's mark. */
int pg_explain_mark(struct engine_pg *e);
