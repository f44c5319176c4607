/* SPDX-License-Identifier: Apache-2.0 */
/* A connection to a SQLite database, its prepared statements, and functions that run them. */
#pragma once

#include "store/engine.h"
#include "store/record.h"
#include "store/sqlite/sql.h"

#include <sqlite3.h>
#include <stdatomic.h>

/* Other processes (tools) hold locks only for moments, so this is more than enough. */
enum { CONN_BUSY_MS = 10000 };

/* Tells the writer whether one of the connections that read, on whatever thread, may still see what
 * a commit has deleted. The low bits count those that are executing a statement, and the others the
 * moments at which none was. */
struct readers {
    atomic_uint_fast64_t state;
};
enum { READERS_IDLE_ONCE = 256 };

struct conn {
    sqlite3 *db;
    sqlite3_stmt *cached[SQL_COUNT]; /* prepared, idle */
    char text[ENGINE_TEXT];          /* the last error in words */
    unsigned running;                /* executions */
    struct readers *readers;         /* NULL: it is not counted among any */
};

/* flags: SQLITE_OPEN_...; setup: pragmas. vfs may be NULL. On failure the connection is closed. */
int conn_open(struct conn *c, const char *path, const char *vfs, int flags, const char *setup);
void conn_close(struct conn *c);
/* Returns SQLite's last error as an enum x4_error and keeps its text. */
int conn_error(struct conn *c);
/* The same for an error of the VFS that SQLite does not know of. */
int conn_file_error(struct conn *c, int code);
/* Closing the connection will not move the log into the database. */
void conn_keep_log(struct conn *c);
/* Statements without parameters and results. */
int conn_exec(struct conn *c, const char *sql);
void conn_rollback(struct conn *c);
/* Rows the last statement has inserted, changed or deleted. */
int conn_changes(const struct conn *c);
/* Prepares a statement, which may be a template (store/sql_template.h). flags: SQLITE_PREPARE_...
 */
int conn_prepare(struct conn *c, const char *sql, unsigned flags, sqlite3_stmt **out);
/* Runs a statement without parameters. */
int conn_run(struct conn *c, enum sql_id id);
/* Runs a statement whose only parameter is an id. */
int conn_run_id(struct conn *c, enum sql_id id, int64_t value);
/* Asks for one number, with a statement without parameters; 0 if there is no row. */
int conn_ask(struct conn *c, enum sql_id id, int64_t *value);
/* Sets the error text to "what id" and returns error. */
int conn_refuse(struct conn *c, int error, const char *what, int64_t id);

/* One execution of a statement. The first error sticks, so that binding reads straight down.
 * Octets that are bound must stay until query_end(). Executions of the same statement may nest. */
struct query {
    struct conn *conn;
    enum sql_id id;
    sqlite3_stmt *stmt;
    int bound;
    int error;
};
struct query query_begin(struct conn *c, enum sql_id id);
/* The same, and binds an id as the first parameter. */
struct query query_begin_id(struct conn *c, enum sql_id id, int64_t value);
void query_int(struct query *q, int64_t value);
void query_text(struct query *q, struct slice value); /* absent: "" */
void query_blob(struct query *q, struct slice value); /* absent: empty */
void query_null(struct query *q);
/* Binds the columns of a record, but not its keys. */
void query_columns(struct query *q, const struct record_shape *shape, const void *record);
/* True when there is a (next) row; false at the end and after an error. */
bool query_row(struct query *q);
int64_t query_get_int(const struct query *q, int column);
/* Valid until the next query_row() or query_end(); never absent, but for NULL. */
struct slice query_get(const struct query *q, int column);
/* Fills the keys and columns of a record from that column on, and returns the next one. */
int query_get_record(const struct query *q, int column, const struct record_shape *shape,
                     void *record);
/* Ends the execution; the error, if there was one. */
int query_end(struct query *q);
/* The same, but without an error of its own it returns that result. */
int query_end_with(struct query *q, int result);
/* Runs a statement and ends the execution. X4_ENOTFOUND: it gives no row. */
int query_find(struct query *q);
/* Runs a statement that gives no rows, and ends the execution. */
int query_run(struct query *q);
