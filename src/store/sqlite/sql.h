/* SPDX-License-Identifier: Apache-2.0 */
/* SQLite's schema and statements: parameters are $1, $2 ... in the order of their first use, text
 * is compared by octets, and rows are found only by declared keys. Lists of columns in
 * braces are explained in store/sql_template.h. */
#pragma once

enum {
    SQL_SCHEMA_VERSION = 8,
    SQL_OLDEST_VERSION = 2,
    SQL_PARTIALS_VERSION = 5,
    SQL_SUMS_VERSION = 7,
    SQL_TOTALS_VERSION = 8,
    SQL_READABLE_VERSION = 5, /* from this one on, tools can check a store without upgrading it */
};

/* Lists of statements, ending with NULL: sql_schema creates a new store, each step upgrades a store
 * by one version. */
extern const char *const sql_schema[];
extern const char *const *const sql_steps[SQL_SCHEMA_VERSION];

enum sql_id {
#define STATEMENT(id, text) id,
#include "store/sqlite/statements.inc"
#undef STATEMENT
    SQL_COUNT
};
extern const char *const sql_text[SQL_COUNT];
/* Lets a reader find the checksums of a store before SQL_SUMS_VERSION. */
extern const char sql_view_of_sums[];
/* Lets a reader find the sizes of mailboxes in a store before SQL_TOTALS_VERSION. */
extern const char sql_view_of_totals[];
/* Several statements, for items and deliveries. */
extern const char sql_rebuild_indexes[];

/* Integrity checks: each statement returns the id of one invalid row, or no row. */
struct sql_check {
    const char *what;
    const char *statement;
    int since; /* the version of the schema that has its tables */
};
enum { SQL_CHECKS = 12 };
extern const struct sql_check sql_checks[SQL_CHECKS];
