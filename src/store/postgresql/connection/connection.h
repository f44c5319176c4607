/* SPDX-License-Identifier: Apache-2.0 */
/* One connection to a PostgreSQL server, by way of libpq: opening it (connect.c), sending
 * statements and reading their results (connection.c, which is the file to read first).
 *
 * A connection is used by one thread at a time, and its functions wait for the server up to a
 * timeout. It is always in pipeline mode: all statements up to pg_commit() are one transaction and
 * one round trip. Values are binary and of two types only, BIGINT and BYTEA, so that neither the
 * encoding nor the locale of the database affects us. This folder knows nothing of our tables. */
#pragma once

#include "store/engine.h"
#include "store/postgresql/connection/address.h"
#include "store/sql_template.h"

#include <libpq-fe.h>
#include <stdatomic.h>

enum {
    PG_VALUES_MAX = 32,
    PG_PREPARED_MAX = 112,
    PG_TIMEOUT_MS = 10 * 1000,
    PG_POLL_MS = 100,
    PG_OID_BYTEA = 17,
    PG_OID_BIGINT = 20,
};

/* Our statements raise errors of their own with this class of SQLSTATE, followed by the negated
 * enum x4_error. */
#define PG_REFUSAL "X4"

/* The server's setting in which each session keeps its pg_connection.session. */
#define PG_SESSION_SETTING "x400.session"

struct pg_statement {
    /* The types of the parameters: i BIGINT, b BYTEA; I and B are arrays of them. At the end, r
     * stands for the columns of the next of the records, and R for arrays of them. */
    const char *types;
    const char *sql; /* a template, see store/sql_template.h */
    const struct record_shape *records[SQL_TEMPLATE_RECORDS];
};
/* Expands the type string to one letter per parameter. Returns the number of parameters. */
size_t pg_parameter_types(const struct pg_statement *statement, char types[PG_VALUES_MAX + 1]);

union pg_value {
    int64_t i;
    struct slice b; /* absent counts as empty; an array is in its binary form */
};
#define PG_VALUES(...) ((const union pg_value[PG_VALUES_MAX]){__VA_ARGS__})

/* The address and identity of a database server. */
struct pg_server {
    char host[256];
    char address[64]; /* numeric; empty for a Unix socket */
    char port[16];
    /* The time at which the server was started, which identifies it. Names and addresses may lead
     * to several servers, and a standby has the same system identifier as its primary. */
    int64_t identity;
};

struct pg_connection {
    PGconn *pq;              /* NULL: closed */
    int timeout_ms;          /* how long to wait for a response from the server */
    const atomic_bool *stop; /* may be NULL; once set, the timeout is stopping_ms */
    int stopping_ms;
    /* May be NULL. If the server's identity differs from this value, the connection is closed
     * instead of used. */
    const _Atomic int64_t *wanted_identity;
    /* May be NULL. The version of the tables, which pg_check_schema() sets for all connections of a
     * node. Statements use the columns that this version has. */
    _Atomic int64_t *schema_version;
    uint64_t sent, answered; /* numbers of commands sent and answered */
    /* Set by the last successful pg_open(): */
    struct pg_server server;
    char schema[PG_SCHEMA_NAME_MAX + 1];
    char session[17]; /* a random session identifier */
    bool behind_pooler;
    /* Set by the last pg_commit(): */
    bool warned;               /* the server has given up waiting for the standby */
    bool unfit;                /* a table, column or privilege is missing */
    bool lost_session;         /* a pooler has given the transaction another session */
    int waited_ms;             /* lower bound on the time spent waiting for the server */
    char warning[ENGINE_TEXT]; /* any other warning, for observe() */
    /* May be NULL. Called at the end of each pg_commit(). */
    void (*observe)(void *observer, const struct pg_connection *conn, int result);
    /* May be NULL. Called by pg_open() for each writable server. To refuse the server, it closes
     * the connection and returns an error. After X4_EDENIED, no further server is tried. */
    int (*check_server)(struct pg_connection *conn);
    void *observer;
    int role; /* for the observer's own use */
    struct {
        const struct pg_statement *statement;
        uint64_t command;
    } prepared[PG_PREPARED_MAX];
    unsigned prepared_count;
    int prepared_for;       /* the schema version of the prepared statements */
    unsigned generation;    /* counts changes of prepared_for; part of statement names */
    char text[ENGINE_TEXT]; /* the last error message */
};

/* Connects to a writable server: to `only`, or if that is NULL to one of the servers of
 * the address, beginning with conn->server. name is shown in pg_stat_activity. X4_ELOST: conn->text
 * says why each server has failed. */
int pg_open(struct pg_connection *conn, const char *address, const char *name,
            const struct pg_server *only);
/* Like pg_open(), but tries only the hosts of the address other than that of conn->server. */
int pg_open_other(struct pg_connection *conn, const char *address, const char *name);
void pg_close(struct pg_connection *conn);
/* Closes the connection after a failure, and returns X4_ELOST. If why is NULL, the text of the
 * error comes from libpq. */
int pg_drop(struct pg_connection *conn, const char *why);
/* Sets the error message and returns error. If text is NULL, the error's standard message is
 * used. */
int pg_fail(struct pg_connection *conn, int error, const char *text);
/* Closes the connection if its server is not the one of wanted_identity. */
void pg_close_if_wrong_server(struct pg_connection *conn);
/* Returns true if we are shutting down and should stop waiting after silent_ms without a
 * response. */
bool pg_is_stopped(const struct pg_connection *conn, int silent_ms);
void pg_take_notice(void *conn, const PGresult *notice); /* libpq notice receiver */

/* These two send a statement; a failure shows only in pg_commit(). The statement of pg_send() must
 * be static, because it is prepared once and recognised by its address. */
void pg_send(struct pg_connection *conn, const struct pg_statement *statement,
             const union pg_value *values);
void pg_send_once(struct pg_connection *conn, const char *sql);
/* Ends the transaction and waits for its outcome. Unless rows is NULL, it gets the result of the
 * last statement, for PQclear(), or NULL on failure. X4_ELOST: the connection is closed, and the
 * outcome unknown. X4_ETIMEOUT: waiting for a lock timed out. */
int pg_commit(struct pg_connection *conn, PGresult **rows);
/* Sends and commits. */
int pg_run(struct pg_connection *conn, const struct pg_statement *statement,
           const union pg_value *values, PGresult **rows);
/* As pg_run(), for a result of one row of numbers. They are stored through out, which is made with
 * PG_INTO(), and are 0 if there is no row. */
#define PG_INTO(...) ((int64_t *const[]){__VA_ARGS__, NULL})
int pg_run_ints(struct pg_connection *conn, const struct pg_statement *statement,
                const union pg_value *values, int64_t *const *out);
/* As pg_run_ints(), for a single number. */
int pg_run_int(struct pg_connection *conn, const struct pg_statement *statement,
               const union pg_value *values, int64_t *out);
/* As pg_run_int(), but fails unless the commit has reached the synchronous standby, if there is
 * one. */
int pg_run_durably(struct pg_connection *conn, const struct pg_statement *statement,
                   const union pg_value *values, int64_t *out);
/* Reads asynchronous input from the server, such as notifications. Errors: X4_ELOST. */
int pg_receive(struct pg_connection *conn);

/* A position in a result. Each of the functions below reads at it and advances the column. An SQL
 * NULL gives 0, or an absent slice. */
struct pg_row {
    const PGresult *rows;
    int row;
    int column;
};
int64_t pg_int(struct pg_row *row);
struct slice pg_octets(struct pg_row *row);
const char *pg_text(struct pg_row *row);
/* Reads the keys and columns of a record, as "id, {item*}" selects them. */
void pg_record(struct pg_row *row, const struct record_shape *shape, void *out);
/* Writes the columns of a record, but not its keys, as values. Returns how many. */
size_t pg_values_of(const struct record_shape *shape, const void *record, union pg_value *values);

/* These build an array of type I or B in binary format: first the header, then count values. */
void pg_array_begin(struct buf *array, char type, size_t count);
void pg_array_add(struct buf *array, char type, union pg_value value);
