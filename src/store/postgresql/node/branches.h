/* SPDX-License-Identifier: Apache-2.0 */
/* Records in the database each time that it has been promoted, recovered, copied or upgraded, so
 * that any node can notice a possible loss of commits, and no node returns to a former primary.
 *
 * The first node to see such a change starts a new branch, and adds it to a list in the table
 * `meta`. A branch is identified by its start time. PostgreSQL's timeline number only reveals the
 * change: it cannot identify a branch, because two servers can be promoted to the same number, and
 * pg_upgrade resets it. See "Branches" in docs/internals/postgresql.md. */
#pragma once

#include "store/postgresql/connection/connection.h"

struct engine_pg;
struct pg_node_run;

/* A subquery for all branches, each with the last epoch that was issued before it began. */
#define PG_BRANCHES                                                                                \
    "(SELECT substr(name, 8)::BIGINT AS id, value AS last_epoch FROM meta"                         \
    " WHERE name ~ '^branch [0-9]+$' OFFSET 0) branches"
#define PG_HAS_BRANCH(id) "EXISTS (SELECT FROM meta WHERE name = 'branch ' || " id ")"
#define PG_LATEST_BRANCH  "(SELECT COALESCE(MAX(id), 0) FROM " PG_BRANCHES ")"

/* An operator stores this timeline to declare that the database was set back on purpose. */
enum { PG_TIMELINE_SET_BACK = -1 };

/* What a node knows about the branches of its database. The members are 0 if it knows nothing. */
struct pg_lineage {
    int64_t first;  /* identifies the database, whatever its address */
    int64_t latest; /* A server that has the first branch but not this one is superseded. */
    int64_t joined; /* the branch on which the node's run began */
};

struct pg_lineage pg_known_lineage(struct engine_pg *e);
/* Starts a new branch if the database needs one, and remembers the latest branch. `run` is the
 * node's evidence that no commits are missing. Call this before the node writes to a server, and
 * before a copy is marked as the original. */
int pg_follow_branch(struct engine_pg *e, struct pg_connection *conn,
                     const struct pg_node_run *run);
/* Records a possible loss if a node has died without confirming its commits on the new branch. */
void pg_review_unconfirmed(struct engine_pg *e, struct pg_connection *conn);
/* Sends a statement that ends the wait for confirmations. */
void pg_send_end_of_confirmations(struct pg_connection *conn);
