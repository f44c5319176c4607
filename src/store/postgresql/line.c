/* SPDX-License-Identifier: Apache-2.0 */
#include "store/postgresql/line.h"

#include <assert.h>
#include <endian.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { OID_BYTEA_ARRAY = 1001, OID_BIGINT_ARRAY = 1016, BINARY = 1, POLL_MS = 100 };

/* Queues go from empty to long within seconds, so a plan must not depend on statistics: it is made
 * once, and goes by indexes. Parameters hold mail and passwords, which stay out of the server's
 * errors. The server notices a dead node as soon as we notice a dead server. */
static const char setup[] =
    "SELECT set_config(name, value, FALSE) FROM (VALUES ('search_path', 'x400'),"
    " ('plan_cache_mode', 'force_generic_plan'), ('jit', 'off'), ('enable_seqscan', 'off'),"
    " ('enable_bitmapscan', 'off'), ('enable_hashjoin', 'off'), ('enable_mergejoin', 'off'),"
    " ('enable_material', 'off'), ('enable_sort', 'off'), ('max_parallel_workers_per_gather', '0'),"
    " ('default_transaction_isolation', 'read committed'), ('client_min_messages', 'warning'),"
    " ('log_parameter_max_length_on_error', '0'), ('lock_timeout', '200ms'),"
    " ('statement_timeout', '0'), ('idle_session_timeout', '0'),"
    " ('idle_in_transaction_session_timeout', '10s'), ('client_connection_check_interval', '1s'),"
    " ('tcp_keepalives_idle', '2'), ('tcp_keepalives_interval', '1'), ('tcp_keepalives_count', "
    "'3'),"
    " ('synchronous_commit', CASE current_setting('synchronous_commit')"
    "  WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END)) AS settings (name, value)";

/* By the beginning of the SQLSTATE. Any other is X4_EIO. Without the right tables nothing is
 * given up: all waits, as for a server that is away. */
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

int64_t pg_now_ms(void)
{
    struct timespec t;

    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* ---- errors ---------------------------------------------------------------------------------- */

/* libpq writes a line for each attempt, often the same, and indented hints. */
static void keep_text(struct pg_line *line, const char *text)
{
    static const char opening[] = "connection to ";
    size_t len = 0;

    line->text[0] = 0;
    while (*text && len < sizeof(line->text)) {
        size_t n;

        if (strncmp(text, opening, strlen(opening)) == 0)
            text += strlen(opening);
        n = strcspn(text, "\n");
        if (*text != '\t' && !memmem(line->text, len, text, n))
            len += (size_t)snprintf(line->text + len, sizeof(line->text) - len, "%s%.*s",
                                    len ? "; " : "", (int)n, text);
        text += n + (text[n] != 0);
    }
}

static int lose(struct pg_line *line, const char *why)
{
    keep_text(line, why ? why : PQerrorMessage(line->conn));
    pg_close(line);
    return X4_ELOST;
}

/* Only a plain ERROR says that nothing was committed. Its detail is left out: it quotes rows. */
static int error_of(struct pg_line *line, const PGresult *result)
{
    const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    const char *severity = PQresultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
    const char *message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);

    keep_text(line, message ? message : PQresultErrorMessage(result));
    if (!state || !severity || strcmp(severity, "ERROR") != 0)
        return X4_ELOST;
    if (strncmp(state, PG_REFUSAL, strlen(PG_REFUSAL)) == 0) {
        const long number = strtol(state + strlen(PG_REFUSAL), NULL, 10);

        return number > 0 ? (int)-number : X4_EIO;
    }
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (strncmp(state, errors[i].state, strlen(errors[i].state)) == 0) {
            line->unfit = errors[i].unfit;
            return errors[i].error;
        }
    }
    return X4_EIO;
}

static void on_notice(void *ctx, const PGresult *notice)
{
    struct pg_line *line = ctx;
    const char *state = PQresultErrorField(notice, PG_DIAG_SQLSTATE);

    line->warned |= state && strcmp(state, "01000") == 0;
}

/* ---- opening --------------------------------------------------------------------------------- */

static const char *option(const PQconninfoOption *options, const char *keyword)
{
    for (; options->keyword; options++)
        if (options->val && strcmp(options->keyword, keyword) == 0)
            return options->val;
    return "";
}

/* With an unescaped '/' or '@' in a password, parts of it would count as host or database, and be
 * shown. libpq's complaints quote the address, so they are not passed on. */
int pg_describe(const char *address, char *text, size_t size)
{
    PQconninfoOption *options = PQconninfoParse(address, NULL);
    const char *slashes = strstr(address, "//");
    const char *at = strrchr(address, '@');
    const bool good = options && slashes && (!at || at == strpbrk(slashes + 2, "@/?"));

    if (good)
        snprintf(text, size, "postgresql://%s/%s",
                 *option(options, "host") == '/' ? "" : option(options, "host"),
                 option(options, "dbname"));
    else
        snprintf(text, size,
                 "must be like postgresql://USER@HOST:PORT,HOST:PORT/DATABASE?NAME=VALUE,"
                 " with parameters of libpq, and %%XX for any of @ / ? & %% in a value");
    PQconninfoFree(options);
    return good ? X4_OK : X4_ECONFIG;
}

void pg_parameter(const char *address, const char *keyword, char *text, size_t size)
{
    PQconninfoOption *options = PQconninfoParse(address, NULL);
    const char *value = NULL;

    for (const PQconninfoOption *o = options; o && o->keyword; o++) {
        if (strcmp(o->keyword, keyword) == 0)
            value = o->val || !o->envvar ? o->val : getenv(o->envvar);
    }
    snprintf(text, size, "%s", value ? value : "");
    PQconninfoFree(options);
}

/* libpq gives a dead host 2 s at least, before it tries the next; TCP can be told to give it less.
 */
#define CONNECTING_MS 900
#define QUOTED(text)  #text
#define TEXT_OF(name) QUOTED(name)

static void relax_timeout(int socket)
{
    const int connected_ms = 3000;
    int ms = 0;
    socklen_t len = sizeof(ms);

    if (getsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, &len) == 0 && ms == CONNECTING_MS)
        (void)setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &connected_ms,
                         sizeof(connected_ms));
}

/* An empty value would not replace the address's list. */
static const char *port_of(const struct pg_line *line)
{
    const char *port = PQport(line->conn);

    return port && *port ? port : "5432";
}

int pg_open(struct pg_line *line, const char *address, const char *name,
            const struct pg_line *beside)
{
    /* The address may override what comes before it. Kerberos asks the kernel's keyring. */
    const char *const options[][2] = {
        {"connect_timeout", "2"},
        {"tcp_user_timeout", TEXT_OF(CONNECTING_MS)},
        {"keepalives_idle", "1"},
        {"keepalives_interval", "1"},
        {"gssencmode", "disable"},
        {"dbname", address},
        {"target_session_attrs", "read-write"},
        {"client_encoding", "SQL_ASCII"}, /* no conversion, so none can be missing */
        {"application_name", name},
        {"host", beside ? PQhost(beside->conn) : NULL},
        {"hostaddr", beside ? PQhostaddr(beside->conn) : NULL},
        {"port", beside ? port_of(beside) : NULL},
        {NULL, NULL},
    };
    enum { COUNT = sizeof(options) / sizeof(options[0]) };
    const char *keywords[COUNT];
    const char *values[COUNT];

    for (size_t i = 0; i < COUNT; i++) {
        keywords[i] = options[i][0];
        values[i] = options[i][1];
    }
    pg_close(line);
    line->conn = PQconnectdbParams(keywords, values, true);
    if (PQstatus(line->conn) != CONNECTION_OK && PQconnectionNeedsPassword(line->conn))
        return lose(line, "the server wants a password: passfile must have a line for it,"
                          " belong to the user of x400d, and have mode 0600");
    if (PQstatus(line->conn) != CONNECTION_OK || PQsetnonblocking(line->conn, true) ||
        !PQenterPipelineMode(line->conn))
        return lose(line, NULL);
    if (PQserverVersion(line->conn) < 150000)
        return lose(line, "the server is older than PostgreSQL 15");
    relax_timeout(PQsocket(line->conn));
    pg_send_once(line, setup);
    if (pg_commit(line, NULL))
        pg_close(line);
    return line->conn ? X4_OK : X4_ELOST;
}

void pg_close(struct pg_line *line)
{
    PQfinish(line->conn);
    line->conn = NULL;
    line->sent = line->answered = line->prepared_count = 0;
}

/* ---- sending --------------------------------------------------------------------------------- */

static void count_command(struct pg_line *line, int accepted)
{
    if (accepted)
        line->sent++;
    else if (line->conn)
        lose(line, NULL);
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

static void prepare(struct pg_line *line, const struct pg_statement *statement, char *name,
                    size_t size)
{
    Oid types[PG_VALUES_MAX] = {0};
    unsigned at = 0;
    int count = 0;

    while (at < line->prepared_count && line->prepared[at].statement != statement)
        at++;
    snprintf(name, size, "s%u", at);
    if (at < line->prepared_count)
        return;
    assert(at < PG_PREPARED_MAX);
    for (; statement->types[count]; count++)
        types[count] = oid_of(statement->types[count]);
    line->prepared[at].statement = statement;
    line->prepared[at].command = line->sent;
    line->prepared_count++;
    count_command(line, PQsendPrepare(line->conn, name, statement->sql, count, types));
}

void pg_send(struct pg_line *line, const struct pg_statement *statement,
             const union pg_value *values)
{
    uint64_t numbers[PG_VALUES_MAX];
    const char *octets[PG_VALUES_MAX] = {NULL};
    int lengths[PG_VALUES_MAX] = {0};
    int formats[PG_VALUES_MAX] = {0};
    char name[16];
    int n = 0;

    if (!line->conn)
        return;
    for (; values && statement->types[n]; n++) {
        struct slice s = slice_make(&numbers[n], sizeof(numbers[n]));

        if (statement->types[n] == 'i')
            numbers[n] = htobe64((uint64_t)values[n].i);
        else
            s = values[n].b;
        octets[n] = s.len ? (const char *)s.p : "";
        lengths[n] = (int)s.len;
        formats[n] = BINARY;
    }
    prepare(line, statement, name, sizeof(name));
    count_command(line, PQsendQueryPrepared(line->conn, name, n, octets, lengths, formats, BINARY));
}

void pg_send_once(struct pg_line *line, const char *sql)
{
    count_command(line, PQsendQueryParams(line->conn, sql, 0, NULL, NULL, NULL, NULL, BINARY));
}

/* ---- receiving ------------------------------------------------------------------------------- */

int pg_receive(struct pg_line *line)
{
    return PQconsumeInput(line->conn) ? X4_OK : lose(line, NULL);
}

/* Silence is counted in polls, so that a pause of our own is not blamed on the server. */
static int await_result(struct pg_line *line)
{
    for (int silent_ms = 0;;) {
        const int unsent = PQflush(line->conn);
        struct pollfd fd = {PQsocket(line->conn), unsent ? POLLIN | POLLOUT : POLLIN, 0};

        if (unsent < 0 || PQstatus(line->conn) != CONNECTION_OK)
            return lose(line, NULL);
        if (!PQisBusy(line->conn))
            return X4_OK;
        if (silent_ms >= line->patience_ms || (line->stop && *line->stop))
            return lose(line, "the server does not answer");
        silent_ms = poll(&fd, 1, POLL_MS) > 0 ? 0 : silent_ms + POLL_MS;
        line->waited_ms += silent_ms ? POLL_MS : 0;
        if (pg_receive(line))
            return X4_ELOST;
    }
}

/* The server skips all commands after a failed one, also those that prepare. */
static void forget_skipped(struct pg_line *line)
{
    while (line->prepared_count &&
           line->prepared[line->prepared_count - 1].command >= line->answered)
        line->prepared_count--;
}

int pg_commit(struct pg_line *line, PGresult **rows)
{
    PGresult *last = NULL;
    int rc = X4_OK;

    line->warned = line->unfit = false;
    line->waited_ms = 0;
    PQsetNoticeReceiver(line->conn, on_notice, line);
    if (line->conn && !PQpipelineSync(line->conn))
        lose(line, NULL);
    while (line->conn && await_result(line) == X4_OK) {
        PGresult *result = PQgetResult(line->conn);

        if (!result) /* between two commands */
            continue;
        if (PQresultStatus(result) == PGRES_PIPELINE_SYNC) {
            PQclear(result);
            break;
        }
        PQclear(last);
        last = result;
        if (PQresultStatus(result) == PGRES_FATAL_ERROR) {
            rc = error_of(line, result);
            forget_skipped(line);
        }
        line->answered++;
        if (rc == X4_ELOST)
            pg_close(line);
    }
    line->answered = line->sent; /* a failed commit is an answer to no command */
    rc = line->conn ? rc : X4_ELOST;
    if (line->observe)
        line->observe(line->observer, line, rc);
    if (rows)
        *rows = rc ? NULL : last;
    if (rc || !rows)
        PQclear(last);
    return rc;
}

int pg_run(struct pg_line *line, const struct pg_statement *statement, const union pg_value *values,
           PGresult **rows)
{
    pg_send(line, statement, values);
    return pg_commit(line, rows);
}

int pg_run_int(struct pg_line *line, const struct pg_statement *statement,
               const union pg_value *values, int64_t *out)
{
    PGresult *rows;
    const int rc = pg_run(line, statement, values, &rows);

    *out = PQntuples(rows) ? pg_int(&(struct pg_row){.rows = rows}) : 0;
    PQclear(rows);
    return rc;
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

/* Also for BOOLEAN and INTEGER. */
int64_t pg_int(struct pg_row *row)
{
    const struct slice s = pg_octets(row);
    uint64_t value = s.len && s.p[0] & 0x80 ? UINT64_MAX : 0;

    for (size_t i = 0; i < s.len; i++)
        value = value << 8 | s.p[i];
    return (int64_t)value;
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
