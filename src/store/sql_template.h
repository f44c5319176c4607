/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the columns of a record (record.c) into the text of an SQL statement, so that no statement
 * of either engine has a list of its own. An engine expands a statement once, when it prepares it.
 *
 *     {item}                 state, attempts, ...
 *     {item:# = excluded.#}  state = excluded.state, attempts = excluded.attempts, ...
 *     {item:$#}              $3, $4, ...   (numbered after the statement's own $1 and $2)
 *     {item*}                as {item}, for reading: a column that the database does not have yet
 *                            is not left out, but gives an empty value
 *     {totals}               that table (totals.h), or a query that stands in for it
 */
#pragma once

#include "store/record.h"

enum { SQL_TEMPLATE_RECORDS = 2 };
/* The first version of PostgreSQL's schema with the table of totals. Nodes work with a database of
 * release 0.8 while they add that table, because counting a large one would delay the start. */
enum { SQL_SHARED_TOTALS_SCHEMA = 3 };

struct sql_template {
    const char *sql;
    int schema; /* columns that a later version of the schema adds are left out */
    /* The records whose columns are parameters, in parameter order. The array has
     * SQL_TEMPLATE_RECORDS entries, or ends earlier with NULL. It is required only if there are two
     * records. */
    const struct record_shape *const *records;
};

/* Returns the expanded statement, which the caller must free, or NULL if out of memory. */
char *sql_template_expand(const struct sql_template *template);
