/* SPDX-License-Identifier: Apache-2.0 */
/* Detects and reports commits that the database has lost through a restore, or a failover to a
 * lagging standby.
 *
 * Each commit increments the heartbeat, a counter in the node's row. The node samples this counter
 * over time, and saves the samples in a file for its next start. If the database has a lower value,
 * the samples identify the lost time span. The node must then exit and cannot store an event, so it
 * leaves a note (a small value in the store). The node that performs cluster-wide maintenance logs
 * an event for each note, and logs it again if it expires before an operator has acknowledged
 * it.
 *
 * A node cannot report a loss if its host was lost together with the database. The other nodes then
 * report a possible loss in the same way (branches.h). */
#pragma once

#include "store/postgresql/node/branches.h"

struct engine_pg;

enum { PG_SAMPLES = 64 };

/* The heartbeat samples of one run of a node. Older samples are further apart. */
struct pg_history {
    int64_t epoch;
    int64_t count;
    struct pg_sample {
        int64_t wall_ms, heartbeat;
    } samples[PG_SAMPLES];
};

/* What a node knows about its current or previous run. All members are 0 if it knows nothing. */
struct pg_node_run {
    struct pg_history history;
    struct pg_lineage lineage;
    bool is_complete; /* The history includes the last commit, which it may not after a crash. */
    bool was_synchronous; /* The last commits waited for a standby. */
};

/* clang-format off */
/* The until_ms of a loss whose event has not been stored yet. */
#define PG_UNREPORTED "9223372036854775807"
#define PG_HAS_UNREPORTED_LOSS                                                                     \
    "EXISTS (SELECT FROM notes WHERE topic = '" DATABASE_LOSSES "' AND until_ms + 0 = " PG_UNREPORTED ")"
/* The time of the last tracking record or event before the given time. */
#define PG_LAST_RECORD_BEFORE(ms)                                                                  \
    "GREATEST((SELECT time_ms FROM track WHERE time_ms < " ms " ORDER BY id DESC LIMIT 1),"        \
    " (SELECT time_ms FROM events WHERE time_ms < " ms " ORDER BY seq DESC LIMIT 1))"
/* clang-format on */

/* Opens the history file, and reads the previous run from it. Call it before connecting. */
void pg_open_history(struct engine_pg *e, struct pg_node_run *previous);
/* Compares the previous run with the database. Call it before joining the cluster. */
int pg_check_last_start(struct engine_pg *e, struct pg_connection *conn,
                        const struct pg_node_run *previous);
/* Starts the history of this run. Call it after joining the cluster. */
int pg_begin_history(struct engine_pg *e, struct pg_connection *conn);
void pg_current_run(struct engine_pg *e, struct pg_node_run *out);
/* Takes a sample, and writes the file. For one thread at a time. */
void pg_save_history(struct engine_pg *e);
void pg_close_history(struct engine_pg *e);
/* Called when a connection that writes has found that commits are lost (is_certain), or that the
 * node is fenced, which may be because its row is lost. Records the loss, if there is one, and
 * returns X4_EFENCED. X4_ELOST: the database did not answer, so try again. */
int pg_fence_node(struct engine_pg *e, struct pg_connection *conn, bool is_certain);
/* Records that commits may be missing from since_ms until the start of the branch. */
int pg_record_possible_loss(struct pg_connection *conn, int64_t since_ms, int64_t branch);
/* Determines whether DATABASE_LOSS_AT_START applies. Call it after joining the cluster. */
int pg_find_unacknowledged_loss(struct engine_pg *e, struct pg_connection *conn);
/* Ends DATABASE_LOSS_AT_START when the loss is acknowledged. Sets DATABASE_HAS_FORGOTTEN or
 * DATABASE_POSSIBLE_LOSS for the first note whose event is not in the database yet. */
void pg_review_losses(struct engine_pg *e, struct pg_connection *conn);
