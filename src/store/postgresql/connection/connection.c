/* SPDX-License-Identifier: Apache-2.0 */
/* Sends statements to PostgreSQL in a pipeline, preparing each once, waits for their results, and
 * turns the server's errors and warnings into ours. It notices if a connection pooler switches
 * sessions, and converts values between C and PostgreSQL's binary format. */
#include "store/postgresql/connection/connection.h"

#include "os/net/dead_peer.h"

#include <assert.h>
#include <endian.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

enum { OID_BYTEA_ARRAY = 1001, OID_BIGINT_ARRAY = 1016, BINARY = 1 };

/* The name of a setting that does not exist. check_session() provokes an error by reading it, and
 * we recognise that error by the name, which the server quotes in any language. */
#define OTHER_SESSION PG_SESSION_SETTING "_of_another_connection"

/* Our errors by the beginning of the SQLSTATE; any other is X4_EIO. Missing tables or rights count
 * as a lost connection, so that no transaction fails for them and all wait until they are back. */
static const struct {
    const char *state;
    int error;
    bool unfit;
} errors[] = {
    {"08", X4_ELOST},          /* connection exception */
    {"23505", X4_EEXIST},      /* unique violation */
    {"25006", X4_ELOST},       /* read-only: the primary is elsewhere now, or will be */
    {"25P03", X4_ELOST},       /* idle in a transaction */
    {"40P01", X4_ETIMEOUT},    /* deadlock */
    {"42501", X4_ELOST, true}, /* no permission */
    {"42703", X4_ELOST, true}, /* no such column */
    {"42804", X4_ELOST, true}, /* of another type */
    {"42883", X4_ELOST, true}, /* no such function or operator */
    {"42P01", X4_ELOST, true}, /* no such table */
    {"53100", X4_EFULL},       /* disk full */
    {"54000", X4_ELIMIT},      /* a key is too long for an index */
    {"55P03", X4_ETIMEOUT},    /* lock timeout */
    {"57", X4_ELOST},          /* operator intervention */
};

/* ---- errors ---------------------------------------------------------------------------------- */

/* Keeps a shortened message of libpq as the connection's text. Such a message has a line for each
 * attempt, often the same one, and indented hints; repetitions and hints are dropped. So is the
 * server's name at the beginning of a line, which pg_open() gives more briefly. */
static void keep_text(struct pg_connection *conn, const char *text)
{
    static const char opening[] = "connection to ", closing[] = " failed: ";
    size_t len = 0;

    conn->text[0] = 0;
    while (*text && len < sizeof(conn->text)) {
        size_t n = strcspn(text, "\n");
        const char *end = memmem(text, n, closing, strlen(closing));

        if (end && strncmp(text, opening, strlen(opening)) == 0)
            text = end + strlen(closing);
        n = strcspn(text, "\n");
        if (*text != '\t' && !memmem(conn->text, len, text, n))
            len += (size_t)snprintf(conn->text + len, sizeof(conn->text) - len, "%s%.*s",
                                    len ? "; " : "", (int)n, text);
        text += n + (text[n] != 0);
    }
}

int pg_fail(struct pg_connection *conn, int error, const char *text)
{
    snprintf(conn->text, sizeof(conn->text), "%s", text ? text : x4_strerror(error));
    return error;
}

int pg_drop(struct pg_connection *conn, const char *why)
{
    keep_text(conn, why ? why : PQerrorMessage(conn->pq));
    pg_close(conn);
    return X4_ELOST;
}

/* Has a pooler given us another session? Then the server does not know a statement that we have
 * prepared, or check_session() has failed. */
static bool shows_other_session(const char *state, const char *message)
{
    return strcmp(state, "26000") == 0 || (message && strstr(message, OTHER_SESSION));
}

/* Only the severity ERROR proves that nothing was committed; anything else counts as a lost
 * connection. The error's detail is left out of the text, because it quotes rows. */
static int error_of(struct pg_connection *conn, const PGresult *result)
{
    const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    const char *severity = PQresultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
    const char *message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);

    keep_text(conn, message ? message : PQresultErrorMessage(result));
    if (!state || !severity || strcmp(severity, "ERROR") != 0)
        return X4_ELOST;
    if (shows_other_session(state, message)) {
        conn->lost_session = true;
        keep_text(conn, "connection poolers in transaction mode are not supported; set pool_mode = "
                        "session, or connect directly to the server");
        return X4_ELOST;
    }
    if (strncmp(state, PG_REFUSAL, strlen(PG_REFUSAL)) == 0) {
        const long number = strtol(state + strlen(PG_REFUSAL), NULL, 10);

        return number > 0 ? (int)-number : X4_EIO;
    }
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (strncmp(state, errors[i].state, strlen(errors[i].state)) == 0) {
            conn->unfit = errors[i].unfit;
            return errors[i].error;
        }
    }
    return X4_EIO;
}

static bool has_field(const PGresult *notice, int field, const char *value)
{
    const char *found = PQresultErrorField(notice, field);

    return found && strcmp(found, value) == 0;
}

/* A server that crashes or is stopped at once says so in a warning. That needs no event, because
 * the lost connection has one. */
static bool announces_shutdown(const PGresult *notice)
{
    return has_field(notice, PG_DIAG_SQLSTATE, "57P01") ||
           has_field(notice, PG_DIAG_SQLSTATE, "57P02");
}

/* Most warnings have the same SQLSTATE, and words in the server's language, so they are told apart
 * by the server's source file that they come from. The dangerous one says that a commit has not
 * waited for the standby, and a warning without a file may be that one. Two warnings are caused by
 * us and are dropped: that VACUUM has skipped a locked table, and that a process which we wanted to
 * end has gone already. */
void pg_take_notice(void *ctx, const PGresult *notice)
{
    struct pg_connection *conn = ctx;
    const char *message = PQresultErrorField(notice, PG_DIAG_MESSAGE_PRIMARY);

    if (has_field(notice, PG_DIAG_SOURCE_FILE, "syncrep.c") ||
        (has_field(notice, PG_DIAG_SQLSTATE, "01000") &&
         !PQresultErrorField(notice, PG_DIAG_SOURCE_FILE)))
        conn->warned = true;
    else if (message && has_field(notice, PG_DIAG_SEVERITY_NONLOCALIZED, "WARNING") &&
             !has_field(notice, PG_DIAG_SQLSTATE, "55P03") &&
             !has_field(notice, PG_DIAG_SOURCE_FILE, "signalfuncs.c") &&
             !announces_shutdown(notice))
        snprintf(conn->warning, sizeof(conn->warning), "%s", message);
}

/* ---- closing --------------------------------------------------------------------------------- */

void pg_close(struct pg_connection *conn)
{
    PQfinish(conn->pq);
    conn->pq = NULL;
    conn->sent = conn->answered = conn->prepared_count = 0;
    conn->server.identity = 0;
    conn->behind_pooler = false;
}

void pg_close_if_wrong_server(struct pg_connection *conn)
{
    if (conn->wanted_identity && conn->server.identity &&
        conn->server.identity != *conn->wanted_identity)
        pg_drop(conn, "the node has switched to another database server");
}

bool pg_is_stopped(const struct pg_connection *conn, int silent_ms)
{
    return conn->stop && *conn->stop && silent_ms >= conn->stopping_ms;
}

/* ---- sending --------------------------------------------------------------------------------- */

static void count_command(struct pg_connection *conn, int accepted)
{
    if (accepted)
        conn->sent++;
    else if (conn->pq)
        pg_drop(conn, NULL);
}

/* Behind a pooler each transaction first proves that it runs in our own session, because only the
 * settings of that session make commits durable and select our schema. Prepared statements are no
 * proof, because some poolers carry them along. */
static void check_session(struct pg_connection *conn)
{
    char sql[256];

    snprintf(sql, sizeof(sql),
             "SELECT current_setting(CASE current_setting('" PG_SESSION_SETTING "', TRUE)"
             " WHEN '%s' THEN '" PG_SESSION_SETTING "' ELSE '" OTHER_SESSION "' END)",
             conn->session);
    count_command(conn, PQsendQueryParams(conn->pq, sql, 0, NULL, NULL, NULL, NULL, BINARY));
}

/* Statements that were prepared for another version of the tables have other columns. They stay in
 * the session unused, which is a few dozen for each upgrade. */
static void follow_schema(struct pg_connection *conn)
{
    const int version = conn->schema_version ? (int)*conn->schema_version : 0;

    if (version == conn->prepared_for)
        return;
    conn->prepared_for = version;
    conn->prepared_count = 0;
    conn->generation++;
}

/* The first statement of a transaction is preceded by checks of the server, the schema version and
 * the session. VACUUM skips the session check, because it must be the only statement in its
 * transaction, and is safe in any session. */
static void begin_statement(struct pg_connection *conn, const char *sql)
{
    if (conn->sent != conn->answered)
        return;
    pg_close_if_wrong_server(conn);
    follow_schema(conn);
    if (conn->behind_pooler && strncmp(sql, "VACUUM", strlen("VACUUM")) != 0)
        check_session(conn);
}

size_t pg_parameter_types(const struct pg_statement *statement, char types[PG_VALUES_MAX + 1])
{
    size_t count = strcspn(statement->types, "rR");
    const char *record = statement->types + count;

    memcpy(types, statement->types, count);
    for (size_t i = 0; i < SQL_TEMPLATE_RECORDS && record[i]; i++) {
        for (const struct record_field *f = statement->records[i]->fields; f->size; f++) {
            assert(count < PG_VALUES_MAX);
            if (f->use == RECORD_COLUMN)
                types[count++] = (record[i] == 'R' ? "IB" : "ib")[f->is_slice];
        }
    }
    types[count] = '\0';
    return count;
}

static Oid oid_of(char type)
{
    switch (type) {
    case 'i': return PG_OID_BIGINT;
    case 'I': return OID_BIGINT_ARRAY;
    case 'B': return OID_BYTEA_ARRAY;
    default: return PG_OID_BYTEA;
    }
}

static void prepare(struct pg_connection *conn, const struct pg_statement *statement,
                    const char *types, char *name, size_t size)
{
    Oid oids[PG_VALUES_MAX] = {0};
    unsigned at = 0;
    int count = 0;
    char *sql;

    while (at < conn->prepared_count && conn->prepared[at].statement != statement)
        at++;
    snprintf(name, size, "x%s_%u_%u", conn->session, conn->generation, at);
    if (at < conn->prepared_count)
        return;
    assert(at < PG_PREPARED_MAX);
    for (; types[count]; count++)
        oids[count] = oid_of(types[count]);
    conn->prepared[at].statement = statement;
    conn->prepared[at].command = conn->sent;
    conn->prepared_count++;
    sql = sql_template_expand(
        &(struct sql_template){statement->sql, conn->prepared_for, statement->records});
    if (sql)
        count_command(conn, PQsendPrepare(conn->pq, name, sql, count, oids));
    else
        pg_drop(conn, x4_strerror(X4_ENOMEM));
    free(sql);
}

void pg_send(struct pg_connection *conn, const struct pg_statement *statement,
             const union pg_value *values)
{
    uint64_t numbers[PG_VALUES_MAX];
    const char *octets[PG_VALUES_MAX] = {NULL};
    int lengths[PG_VALUES_MAX] = {0};
    int formats[PG_VALUES_MAX] = {0};
    char types[PG_VALUES_MAX + 1], name[48];
    int n = 0;

    begin_statement(conn, statement->sql);
    if (!conn->pq)
        return;
    pg_parameter_types(statement, types);
    for (; values && types[n]; n++) {
        struct slice s = slice_make(&numbers[n], sizeof(numbers[n]));

        if (types[n] == 'i')
            numbers[n] = htobe64((uint64_t)values[n].i);
        else
            s = values[n].b;
        octets[n] = s.len ? (const char *)s.p : "";
        lengths[n] = (int)s.len;
        formats[n] = BINARY;
    }
    prepare(conn, statement, types, name, sizeof(name));
    count_command(conn, PQsendQueryPrepared(conn->pq, name, n, octets, lengths, formats, BINARY));
}

void pg_send_once(struct pg_connection *conn, const char *sql)
{
    begin_statement(conn, sql);
    count_command(conn, PQsendQueryParams(conn->pq, sql, 0, NULL, NULL, NULL, NULL, BINARY));
}

/* ---- receiving ------------------------------------------------------------------------------- */

int pg_receive(struct pg_connection *conn)
{
    return PQconsumeInput(conn->pq) ? X4_OK : pg_drop(conn, NULL);
}

/* On a slow link, a long statement stays in the kernel's buffer for longer than the timeout. */
static bool is_output_moving(int fd, int64_t *unacknowledged)
{
    const int64_t before = *unacknowledged;

    *unacknowledged = net_unacknowledged(fd);
    return *unacknowledged < before;
}

/* The time of silence is counted in calls of poll() instead of by the clock, so that a pause of our
 * own process is not held against the server. */
static int await_result(struct pg_connection *conn)
{
    int64_t unacknowledged = 0;

    for (int silent_ms = 0;;) {
        const int unsent = PQflush(conn->pq);
        struct pollfd fd = {PQsocket(conn->pq), unsent ? POLLIN | POLLOUT : POLLIN, 0};

        if (unsent < 0 || PQstatus(conn->pq) != CONNECTION_OK)
            return pg_drop(conn, NULL);
        if (!PQisBusy(conn->pq))
            return X4_OK;
        if (silent_ms >= conn->timeout_ms || pg_is_stopped(conn, silent_ms))
            return pg_drop(conn, "the server is not responding");
        silent_ms = poll(&fd, 1, PG_POLL_MS) > 0 ? 0 : silent_ms + PG_POLL_MS;
        conn->waited_ms += silent_ms ? PG_POLL_MS : 0;
        if (silent_ms && is_output_moving(fd.fd, &unacknowledged))
            silent_ms = 0;
        if (silent_ms)
            pg_close_if_wrong_server(conn);
        if (!conn->pq || pg_receive(conn))
            return X4_ELOST;
    }
}

/* The server skips all commands after a failed one, also those that prepare. */
static void forget_skipped(struct pg_connection *conn)
{
    while (conn->prepared_count &&
           conn->prepared[conn->prepared_count - 1].command >= conn->answered)
        conn->prepared_count--;
}

int pg_commit(struct pg_connection *conn, PGresult **rows)
{
    PGresult *last = NULL;
    int rc = X4_OK;

    conn->warned = conn->unfit = conn->lost_session = false;
    conn->waited_ms = 0;
    if (conn->pq && !PQpipelineSync(conn->pq))
        pg_drop(conn, NULL);
    while (conn->pq && await_result(conn) == X4_OK) {
        PGresult *result = PQgetResult(conn->pq);

        if (!result) /* between two commands */
            continue;
        if (PQresultStatus(result) == PGRES_PIPELINE_SYNC) {
            PQclear(result);
            break;
        }
        PQclear(last);
        last = result;
        if (PQresultStatus(result) == PGRES_FATAL_ERROR) {
            rc = error_of(conn, result);
            forget_skipped(conn);
        }
        conn->answered++;
        if (rc == X4_ELOST)
            pg_close(conn);
    }
    conn->answered = conn->sent; /* the error of a failed commit belongs to no command */
    rc = conn->pq ? rc : X4_ELOST;
    if (conn->observe)
        conn->observe(conn->observer, conn, rc);
    conn->warning[0] = '\0';
    if (rows)
        *rows = rc ? NULL : last;
    if (rc || !rows)
        PQclear(last);
    return rc;
}

int pg_run(struct pg_connection *conn, const struct pg_statement *statement,
           const union pg_value *values, PGresult **rows)
{
    pg_send(conn, statement, values);
    return pg_commit(conn, rows);
}

int pg_run_ints(struct pg_connection *conn, const struct pg_statement *statement,
                const union pg_value *values, int64_t *const *out)
{
    PGresult *rows;
    const int rc = pg_run(conn, statement, values, &rows);

    for (struct pg_row row = {.rows = rows}; *out; out++)
        **out = pg_int(&row);
    PQclear(rows);
    return rc;
}

int pg_run_int(struct pg_connection *conn, const struct pg_statement *statement,
               const union pg_value *values, int64_t *out)
{
    return pg_run_ints(conn, statement, values, PG_INTO(out));
}

/* If its wait for the standby is cancelled, a commit succeeds with a mere warning. */
int pg_run_durably(struct pg_connection *conn, const struct pg_statement *statement,
                   const union pg_value *values, int64_t *out)
{
    const int rc = pg_run_int(conn, statement, values, out);

    return !rc && conn->warned ? pg_fail(conn, X4_ELOST, "the wait for the standby was cancelled")
                               : rc;
}

/* ---- values ---------------------------------------------------------------------------------- */

struct slice pg_octets(struct pg_row *row)
{
    const int column = row->column++;

    if (row->row >= PQntuples(row->rows) || column >= PQnfields(row->rows) ||
        PQgetisnull(row->rows, row->row, column))
        return SLICE_NONE;
    return slice_make(PQgetvalue(row->rows, row->row, column),
                      (size_t)PQgetlength(row->rows, row->row, column));
}

/* libpq ends each value with a NUL. */
const char *pg_text(struct pg_row *row)
{
    return (const char *)pg_octets(row).p;
}

/* Also for BOOLEAN and INTEGER. */
int64_t pg_int(struct pg_row *row)
{
    const struct slice s = pg_octets(row);
    uint64_t value = s.len && s.p[0] & 0x80 ? UINT64_MAX : 0;

    for (size_t i = 0; i < s.len; i++)
        value = value << 8 | s.p[i];
    return (int64_t)value;
}

void pg_record(struct pg_row *row, const struct record_shape *shape, void *out)
{
    for (const struct record_field *f = shape->fields; f->size; f++) {
        if (f->use != RECORD_MEMBER && f->is_slice)
            record_set_slice(f, out, pg_octets(row));
        else if (f->use != RECORD_MEMBER)
            record_set_number(f, out, pg_int(row));
    }
}

size_t pg_values_of(const struct record_shape *shape, const void *record, union pg_value *values)
{
    size_t count = 0;

    for (const struct record_field *f = shape->fields; f->size; f++) {
        if (f->use == RECORD_COLUMN && f->is_slice)
            values[count++].b = record_slice(f, record);
        else if (f->use == RECORD_COLUMN)
            values[count++].i = record_number(f, record);
    }
    return count;
}

void pg_array_begin(struct buf *array, char type, size_t count)
{
    buf_be32(array, 1); /* dimensions */
    buf_be32(array, 0); /* no NULL */
    buf_be32(array, type == 'I' ? PG_OID_BIGINT : PG_OID_BYTEA);
    buf_be32(array, (uint32_t)count);
    buf_be32(array, 1); /* the first index */
}

void pg_array_add(struct buf *array, char type, union pg_value value)
{
    const uint64_t number = htobe64((uint64_t)value.i);
    const struct slice s = type == 'I' ? slice_make(&number, sizeof(number)) : value.b;

    buf_be32(array, (uint32_t)s.len);
    buf_slice(array, s);
}
