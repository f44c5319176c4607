/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a node from using a copy of the database that lacks rows, such as a dump that was restored
 * in part or a logical replica that is still being filled.
 *
 * A row of the table `meta` tells a copy from the original. Its value is the id of the transaction
 * that wrote it, which no longer fits in a copy, because there another transaction has written the
 * row. Only copies are checked, so damage within the original stops no start; that is dealt with
 * message by message. */
#pragma once

#include "store/postgresql/sql/sql.h"

/* True if the tables have been copied since a node last marked them as the original, or if no node
 * has ever marked them. */
#define PG_IS_COPIED                                                                               \
    "NOT EXISTS (SELECT FROM meta WHERE name = 'original' AND value = xmin::TEXT::BIGINT)"

/* Follows the references of the oldest and the newest mail. X4_EUNSUPP: the text says which table
 * lacks rows. */
int pg_check_copy(struct pg_connection *conn);
/* No reference would show that all rows of items, deliveries, digests or entries are missing. So
 * these two statements record in meta that there are such rows. The maintenance runs the first in
 * each round. A node runs the second after it has left the cluster, which has an effect only if it
 * was the last node. */
extern const struct pg_statement pg_record_evidence;
extern const struct pg_statement pg_record_evidence_at_stop;
/* Marks the tables as the original. */
extern const struct pg_statement pg_mark_original;
