/* SPDX-License-Identifier: Apache-2.0 */
/* Tables that a dump or logical replication has filled may lack rows. A row of meta tells such a
 * copy from the original: it holds the id of the transaction that wrote it, and in a copy another
 * transaction has. So damage within the original, which is held message by message, stops no start.
 */
#pragma once

#include "store/postgresql/sql/sql.h"

/* Have the rows been copied since a node last marked them, or has none ever done so? */
#define PG_IS_COPIED                                                                               \
    "NOT EXISTS (SELECT FROM meta WHERE name = 'original' AND value = xmin::TEXT::BIGINT)"

/* Looks at the oldest and the newest mail. X4_EUNSUPP: the text says which table lacks rows. */
int pg_check_copy(struct pg_connection *conn);
/* No reference shows that all rows of items, deliveries, digests or entries are missing. So these
 * leave evidence of them in meta: the keeper in each round, and a node after it has left, which
 * counts if it was the last. */
int pg_record_evidence(struct pg_connection *conn);
int pg_record_evidence_at_stop(struct pg_connection *conn);
/* With the transaction under way, the tables become the original. */
void pg_send_mark_of_original(struct pg_connection *conn);
