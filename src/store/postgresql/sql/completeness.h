/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a node from using a copy of the database that lacks rows, as a dump that was restored in
 * part or a logical replica that is still being filled does.
 *
 * A row of meta tells a copy from the original. It holds the id of the transaction that wrote it,
 * and in a copy another transaction has written it. Only copies are checked, so damage within the
 * original stops no start; that is dealt with message by message. */
#pragma once

#include "store/postgresql/sql/sql.h"

/* Have the rows been copied since a node last marked them, or has none ever done so? */
#define PG_IS_COPIED                                                                               \
    "NOT EXISTS (SELECT FROM meta WHERE name = 'original' AND value = xmin::TEXT::BIGINT)"

/* Follows the references of the oldest and the newest mail. X4_EUNSUPP: the text says which table
 * lacks rows. */
int pg_check_copy(struct pg_connection *conn);
/* No reference would show that all rows of items, deliveries, digests or entries are missing. So
 * these two leave evidence of such rows in meta. The maintenance runs the first in each round. A
 * node runs the second after it has left, which has an effect only if it was the last. */
extern const struct pg_statement pg_record_evidence;
extern const struct pg_statement pg_record_evidence_at_stop;
/* Marks the tables as the original. */
extern const struct pg_statement pg_mark_original;
