/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, checks and upgrades the tables, validates a copied database, repairs sequences, and
 * registers a node in the cluster. */
#pragma once

#include "store/postgresql/sql/sql.h"

/* steps[n] is the NULL-terminated list of statements that upgrade version n to n + 1. A step may
 * only add to the schema, because running nodes continue to use their existing statements. */
struct pg_schema {
    int version;
    const char *const *const *steps;
};
extern const struct pg_schema pg_schema;

/* X4_ENOTFOUND: there are no tables. X4_EUNSUPP: they are of a later version, or incomplete. */
int pg_check_schema(struct pg_connection *conn, const struct pg_schema *schema, int64_t *version);
/* As pg_check_schema(), for a node that is about to write. Converts tables that are too old for
 * that. */
int pg_prepare_schema(struct pg_connection *conn, const struct pg_schema *schema);
/* Checks tables that have been copied (completeness.h), and marks them as the original if they are
 * complete. */
int pg_adopt_copy(struct pg_connection *conn, const struct pg_schema *schema);
/* Creates the tables if necessary, and adds a row for this run of the node. */
int pg_join(struct pg_connection *conn, const struct pg_schema *schema, const char *name,
            int64_t *epoch);
/* Tests whether the tables can be created, without leaving any behind. */
int pg_try_creating_tables(struct pg_connection *conn, const struct pg_schema *schema);
/* Applies the next schema upgrade, if there is one and all live nodes support it. */
int pg_upgrade(struct pg_connection *conn, const struct pg_schema *schema);
/* Sends statements that take the lock which keeps nodes from joining until the next commit. */
void pg_lock_schema(struct pg_connection *conn);
/* Corrects the totals of all mailboxes if the table meta has the row `recount`. */
int pg_recount_if_requested(struct pg_connection *conn);

/* Raises each sequence that is behind its table (sequences.c). Unless counter_floor is NULL, it
 * gets the highest value that a counter of deliveries is known to have had. */
int pg_repair_sequences(struct pg_connection *conn, int64_t *counter_floor);
/* Returns true if the last X4_EEXIST was caused by a sequence returning a number already in use,
 * rather than by a real duplicate. */
bool pg_is_sequence_collision(const struct pg_connection *conn);
/* Runs the query `question` to test whether the database may have been restored to an earlier
 * state. If so, starts a transaction that skips numbers like store_skip_numbers(). The caller must
 * complete that transaction with a change that makes the query false. */
int pg_skip_numbers_if(struct pg_connection *conn, const struct pg_statement *question,
                       const union pg_value *values);
void pg_skip_numbers(struct pg_connection *conn); /* likewise, without a condition */
