/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, checks and upgrades the tables, accepts a copy of them if it is complete, repairs their
 * sequences, and lets a node join the cluster of those that use them. */
#pragma once

#include "store/postgresql/sql/sql.h"

/* steps[n] is the list of statements that leads from version n to n + 1, and ends with NULL. A step
 * only adds, because nodes that are running go on with the statements that they have. */
struct pg_schema {
    int version;
    const char *const *const *steps;
};
extern const struct pg_schema pg_schema;

/* X4_ENOTFOUND: there are no tables. X4_EUNSUPP: they are of a later version, or incomplete. */
int pg_check_schema(struct pg_connection *conn, const struct pg_schema *schema, int64_t *version);
/* Checks tables that have been copied (completeness.h), and marks them as the original if they are
 * complete. */
int pg_adopt_copy(struct pg_connection *conn, const struct pg_schema *schema);
/* Makes the tables if there are none, and adds a row for this start of the node. */
int pg_join(struct pg_connection *conn, const struct pg_schema *schema, const char *name,
            int64_t *epoch);
/* Finds out whether the tables could be made, and leaves none. */
int pg_try_creating_tables(struct pg_connection *conn, const struct pg_schema *schema);
/* Takes the next step of the schema, if there is one and all live nodes know it. */
int pg_upgrade(struct pg_connection *conn, const struct pg_schema *schema);
/* If release 0.2 has made the table `nodes`, adds the column `session` to its primary key
 * (dead_rows.h says why). It does nothing if the table is locked or not ours to alter. */
int pg_widen_key_of_nodes(struct pg_connection *conn);

/* Raises each sequence that is behind its table (sequences.c). Unless counter_floor is NULL, it
 * gets the highest value that a counter of deliveries is known to have had. */
int pg_repair_sequences(struct pg_connection *conn, int64_t *counter_floor);
/* Was the connection's last X4_EEXIST caused by a sequence that gave a number in use, and not by a
 * real duplicate? */
bool pg_drew_used_number(const struct pg_connection *conn);
/* Asks whether the database may have been set back. If so, it begins a transaction that does what
 * store_skip_numbers() describes. The caller ends that with what makes the answer "no". */
int pg_skip_numbers_if(struct pg_connection *conn, const struct pg_statement *question,
                       const union pg_value *values);
