/* SPDX-License-Identifier: Apache-2.0 */
/* A connection to a SQLite database, its prepared statements, and functions that run them. */
#pragma once

#include "store/scan.h"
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
/* Commits if the work so far had this result without an error, and else rolls back. */
int conn_finish(struct conn *c, int result);
/* Rows the last statement has inserted, changed or deleted. */
int conn_changes(const struct conn *c);
/* Prepares a statement, which may be a template (store/sql_template.h). flags: SQLITE_PREPARE_...
 */
int conn_prepare(struct conn *c, const char *sql, unsigned flags, sqlite3_stmt **out);
/* Sets the error text to "what id" and returns error. */
int conn_refuse(struct conn *c, int error, const char *what, int64_t id);

/* The value of a parameter. An absent slice is bound as an empty one, unless it may be NULL.
 * AS_COLUMNS stands for as many parameters as the record has columns, without its keys. */
struct sql_value {
    enum { BIND_END, BIND_INT, BIND_TEXT, BIND_BLOB, BIND_BLOB_OR_NULL, BIND_COLUMNS } as;
    union {
        int64_t number;
        struct slice octets;
        struct {
            const struct record_shape *shape;
            const void *record;
        };
    };
};
/* clang-format off */
#define AS_INT(value)           {BIND_INT, .number = (value)}
#define AS_TEXT(value)          {BIND_TEXT, .octets = (value)}
#define AS_BLOB(value)          {BIND_BLOB, .octets = (value)}
#define AS_BLOB_OR_NULL(value)  {BIND_BLOB_OR_NULL, .octets = (value)}
#define AS_COLUMNS(kind, value) {BIND_COLUMNS, .shape = (kind), .record = (value)}
/* clang-format on */

/* One execution of a statement. Its first error is kept until query_end(), and so must be the
 * octets that are bound. Executions of the same statement may nest. */
struct query {
    struct conn *conn;
    enum sql_id id;
    sqlite3_stmt *stmt;
    int bound;
    int column; /* the next one for query_take() */
    int error;
};
/* values ends with BIND_END, or is NULL if there are no parameters. */
struct query query_begin(struct conn *c, enum sql_id id, const struct sql_value *values);
#define QUERY(c, id, ...) query_begin(c, id, (const struct sql_value[]){__VA_ARGS__, {BIND_END}})
/* True when there is a (next) row; false at the end and after an error. */
bool query_row(struct query *q);
int64_t query_get_int(const struct query *q, int column);
/* Valid until the next query_row() or query_end(); never absent, but for NULL. */
struct slice query_get(const struct query *q, int column);
/* Fills the keys and columns of a record from the next columns of the row, and returns it. */
scan_take_fn query_take;
/* Ends the execution; the error, if there was one. */
int query_end(struct query *q);
/* The same, but without an error of its own it returns that result. */
int query_end_with(struct query *q, int result);

/* These four run a statement and end its execution. This one is for those that give no rows. */
int query_run(struct query q);
/* X4_ENOTFOUND: it gives no row. */
int query_find(struct query q);
/* Takes the number in its first row. *value stays as it is if there is none. */
int query_number(struct query q, int64_t *value);
int query_scan(struct query q, struct scan *scan);
