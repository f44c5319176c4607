/* SPDX-License-Identifier: Apache-2.0 */
/* Detects and reports commits that the database has lost, by a failover to a standby that lagged or
 * by a restore.
 *
 * Each commit raises a counter in the node's row, its heartbeat. The node remembers which value
 * that had at which time, also in a file for its next start. If the database has a lower value,
 * these samples give the span of time that is lost. The node then ends and can store no event, so
 * it leaves a note (a small value in the store). The one node that does the cluster's upkeep raises
 * the event for each note, and again if the event expires before an operator has acknowledged
 * it. */
#pragma once

#include "store/postgresql/connection/connection.h"

struct engine_pg;

enum { PG_SAMPLES = 64 };

/* The heartbeat of one start of a node. The older the samples, the further apart they are. */
struct pg_history {
    int64_t epoch;
    int64_t count;
    struct pg_sample {
        int64_t wall_ms, heartbeat;
    } samples[PG_SAMPLES];
};

/* Before joining: opens the file, and compares the database with what the last start left there. */
int pg_check_last_start(struct engine_pg *e, struct pg_connection *conn);
/* Takes a sample, and writes the file. For one thread at a time. */
void pg_save_history(struct engine_pg *e);
void pg_close_history(struct engine_pg *e);
/* Called when a connection that writes has found that commits are lost (is_certain), or that the
 * node is fenced, which may be because its row is lost. Records the loss, if there is one, and
 * returns X4_EFENCED. X4_ELOST: the database did not answer, so try again. */
int pg_fence_node(struct engine_pg *e, struct pg_connection *conn, bool is_certain);
/* After joining: finds out whether DATABASE_LOSS_AT_START holds. */
int pg_find_unacknowledged_loss(struct engine_pg *e, struct pg_connection *conn);
/* Ends DATABASE_LOSS_AT_START when the loss is acknowledged. Sets DATABASE_HAS_FORGOTTEN for the
 * first note whose event is not in the database yet. */
void pg_review_losses(struct engine_pg *e, struct pg_connection *conn);
