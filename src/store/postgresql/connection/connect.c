/* SPDX-License-Identifier: Apache-2.0 */
/* Opens a connection to one of the servers that an address names, and sets up its session. libpq
 * can go through a list of hosts itself, but it stops at the first that answers and refuses, such
 * as a standby without a free connection. So it is given one server at a time, beginning with the
 * last good one, until one takes writes. If none does, the error names each refusal. */
#include "os/clock/clock.h"
#include "os/net/dead_peer.h"
#include "store/postgresql/connection/connection.h"

#include <inttypes.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

enum { REFUSALS_MAX = 8, OLDEST_VERSION = 150000 };

/* TCP gives up on a dead host after this time, sooner than connect_timeout gives up on a slow
 * one. */
enum { CONNECTING_MS = 900 };

#define DEFAULT_PORT "5432"

/* One call of pg_open(). */
struct opening {
    struct pg_connection *conn;
    struct pg_address address;
    const char *name;
    PQconninfoOption *options; /* with what the environment and a service file add */
    char refusals[REFUSALS_MAX][ENGINE_TEXT];
    size_t refusal_count;
    bool is_denied; /* see pg_connection.check_server */
};

/* ---- one server ------------------------------------------------------------------------------ */

/* The settings of each session. Queues go from empty to long within seconds, so a query plan must
 * not depend on statistics: it is made once, and uses indexes. Parameters hold mail and passwords,
 * so they are kept out of the server's error messages. The TCP settings let the server notice a
 * dead node; they are a struct net_timing. A setting that the server's version does not know is
 * skipped. */
static const struct pg_statement settings = {
    "bbiiii",
    "SELECT set_config(name, value, FALSE) FROM (VALUES ('search_path', encode($1, 'escape')),"
    " ('" PG_SESSION_SETTING "', encode($2, 'escape')),"
    " ('plan_cache_mode', 'force_generic_plan'), ('jit', 'off'), ('enable_seqscan', 'off'),"
    " ('enable_bitmapscan', 'off'), ('enable_hashjoin', 'off'), ('enable_mergejoin', 'off'),"
    " ('enable_material', 'off'), ('enable_sort', 'off'), ('max_parallel_workers_per_gather', '0'),"
    " ('default_transaction_isolation', 'read committed'), ('client_min_messages', 'warning'),"
    " ('log_parameter_max_length_on_error', '0'), ('lock_timeout', '200ms'),"
    " ('statement_timeout', '0'), ('idle_session_timeout', '0'), ('transaction_timeout', '0'),"
    " ('idle_in_transaction_session_timeout', '10s'), ('client_connection_check_interval', '1s'),"
    " ('tcp_keepalives_idle', $3::TEXT), ('tcp_keepalives_interval', $4::TEXT),"
    " ('tcp_keepalives_count', $5::TEXT), ('tcp_user_timeout', $6::TEXT),"
    " ('synchronous_commit', CASE current_setting('synchronous_commit')"
    "  WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END)) AS settings (name, value)"
    " WHERE name = '" PG_SESSION_SETTING "' OR current_setting(name, TRUE) IS NOT NULL"};

/* A query asks whether the server takes writes, because a connection pooler would only repeat the
 * status that it once got from a server. */
static const struct pg_statement about = {
    "", "SELECT (EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000000)::BIGINT,"
        " pg_backend_pid(), pg_is_in_recovery(), current_setting('transaction_read_only') = 'on'"};

/* Starts connecting. With server NULL it only lets libpq complete the options, which is the only
 * way to learn what a service file says. One option is then made invalid, so that libpq does not
 * connect. */
static PGconn *start(const struct opening *o, const struct pg_server *server)
{
    /* x400d sets this variable to the host's minimum, which no URI or service file may lower. */
    const char *lowest = getenv("PGSSLMINPROTOCOLVERSION");
    /* The address (dbname) may override the options listed before it. GSS encryption is off because
     * Kerberos would ask the kernel's keyring. */
    const char *const options[][2] = {
        {"connect_timeout", "2"},
        {"gssencmode", "disable"},
        {"dbname", o->address.uri},
        {"ssl_min_protocol_version", lowest && strcmp(lowest, "TLSv1.3") == 0 ? lowest : NULL},
        {"target_session_attrs", server ? "any" : "invalid"},
        {"password", server ? NULL : "not looked up"},
        {"client_encoding", "SQL_ASCII"}, /* no conversion, so none can be missing */
        {"application_name", o->name},
        {"host", server ? server->host : NULL},
        {"hostaddr", server ? server->address : NULL},
        {"port", server ? server->port : NULL},
        {NULL, NULL},
    };
    enum { COUNT = sizeof(options) / sizeof(options[0]) };
    const char *keywords[COUNT];
    const char *values[COUNT];

    for (size_t i = 0; i < COUNT; i++) {
        keywords[i] = options[i][0];
        values[i] = options[i][1];
    }
    return PQconnectStartParams(keywords, values, true);
}

static int lose_with_complaint(struct pg_connection *conn)
{
    if (PQconnectionNeedsPassword(conn->pq))
        return pg_drop(conn, "the server requires a password: the passfile must have a matching "
                             "line, be owned by the user that runs x400d, and have mode 0600");
    return pg_drop(conn, NULL);
}

static int option_or(const struct opening *o, const char *keyword, int otherwise)
{
    const char *value = pg_option(o->options, keyword);

    return *value ? (int)strtol(value, NULL, 10) : otherwise;
}

/* libpq's own options in the address take precedence. */
static void detect_dead_server(const struct opening *o, int limit_ms)
{
    const struct net_timing usual = net_timing_for(limit_ms);
    const struct net_timing timing = {.idle_s = option_or(o, "keepalives_idle", usual.idle_s),
                                      .interval_s =
                                          option_or(o, "keepalives_interval", usual.interval_s),
                                      .probes = option_or(o, "keepalives_count", usual.probes),
                                      .limit_ms = option_or(o, "tcp_user_timeout", usual.limit_ms)};

    if (option_or(o, "keepalives", true))
        net_keep_alive_unwatched(PQsocket(o->conn->pq), timing);
}

static int await_connection(const struct opening *o)
{
    const long seconds = strtol(pg_option(o->options, "connect_timeout"), NULL, 10);
    struct pg_connection *conn = o->conn;
    PostgresPollingStatusType state = PGRES_POLLING_WRITING;

    conn->waited_ms = 0;
    while (state != PGRES_POLLING_OK) {
        struct pollfd fd = {PQsocket(conn->pq), state == PGRES_POLLING_READING ? POLLIN : POLLOUT,
                            0};

        if (state == PGRES_POLLING_FAILED || PQstatus(conn->pq) == CONNECTION_BAD)
            return lose_with_complaint(conn);
        if ((seconds > 0 && conn->waited_ms / 1000 >= seconds) ||
            pg_is_stopped(conn, conn->waited_ms))
            return pg_drop(conn, "the server is not responding");
        detect_dead_server(o, CONNECTING_MS); /* libpq may have replaced the socket */
        if (poll(&fd, 1, PG_POLL_MS) > 0)
            state = PQconnectPoll(conn->pq);
        else
            conn->waited_ms += PG_POLL_MS;
    }
    return X4_OK;
}

static void name_session(struct pg_connection *conn)
{
    uint64_t number;

    if (getrandom(&number, sizeof(number), GRND_NONBLOCK) != sizeof(number))
        number = (uint64_t)clock_ms() << 32 ^ (uintptr_t)conn;
    snprintf(conn->session, sizeof(conn->session), "%016" PRIx64, number);
}

/* A connection pooler may give us a session in which another client has run LISTEN, so that is
 * undone first. A pooler is recognised by the process id that it makes up, which differs from the
 * server's. */
static int set_up(struct pg_connection *conn, int64_t *identity)
{
    const struct net_timing tcp = net_timing_for(NET_NODE_DEAD_MS);
    int64_t process, is_standby, is_read_only;

    name_session(conn);
    pg_send_once(conn, "UNLISTEN *");
    pg_send(conn, &settings,
            PG_VALUES({.b = slice_str(conn->schema)}, {.b = slice_str(conn->session)},
                      {.i = tcp.idle_s}, {.i = tcp.interval_s}, {.i = tcp.probes},
                      {.i = tcp.limit_ms}));
    if (pg_run_ints(conn, &about, NULL, PG_INTO(identity, &process, &is_standby, &is_read_only))) {
        pg_close(conn);
        return X4_ELOST;
    }
    conn->behind_pooler = process != PQbackendPID(conn->pq);
    if (is_standby)
        return pg_drop(conn, "the server is a read-only standby");
    if (is_read_only)
        return pg_drop(conn, "the server is read-only");
    return X4_OK;
}

static int open_at(struct opening *o, struct pg_server server)
{
    struct pg_connection *conn = o->conn;
    int rc;

    conn->pq = start(o, &server);
    PQsetNoticeReceiver(conn->pq, pg_take_notice, conn);
    if (await_connection(o))
        return X4_ELOST;
    if (PQsetnonblocking(conn->pq, true) || !PQenterPipelineMode(conn->pq))
        return pg_drop(conn, NULL);
    if (PQserverVersion(conn->pq) < OLDEST_VERSION)
        return pg_drop(conn, "the server is older than PostgreSQL 15");
    detect_dead_server(o, NET_DATABASE_DEAD_MS);
    if (set_up(conn, &server.identity))
        return X4_ELOST;
    rc = conn->check_server ? conn->check_server(conn) : X4_OK;
    o->is_denied = rc == X4_EDENIED;
    if (rc)
        return X4_ELOST;
    conn->server = server;
    return X4_OK;
}

/* ---- refusals -------------------------------------------------------------------------------- */

static void refuse(struct opening *o, const struct pg_server *server, const char *why)
{
    const bool has_both =
        *server->host && *server->address && strcmp(server->host, server->address) != 0;
    const bool has_port = strcmp(server->port, DEFAULT_PORT) != 0;
    char text[4 * ENGINE_TEXT];

    if (o->refusal_count == REFUSALS_MAX)
        return;
    snprintf(text, sizeof(text), "%s%s%s%s%s%s%s", server->host, has_both ? " at " : "",
             has_both || !*server->host ? server->address : "", has_port ? " port " : "",
             has_port ? server->port : "", *server->host || *server->address ? ": " : "", why);
    snprintf(o->refusals[o->refusal_count++], ENGINE_TEXT, "%.*s", ENGINE_TEXT - 1, text);
}

static size_t length_if_cut(const struct opening *o, size_t most)
{
    size_t len = 0;

    for (size_t i = 0; i < o->refusal_count; i++)
        len += strnlen(o->refusals[i], most) + strlen("; ");
    return len;
}

/* Joins the refusals into one text. If they do not all fit, the longest are cut. */
static void join_refusals(const struct opening *o)
{
    char *text = o->conn->text;
    size_t most = ENGINE_TEXT;
    size_t len = 0;

    while (length_if_cut(o, most) > ENGINE_TEXT)
        most--;
    for (size_t i = 0; i < o->refusal_count; i++)
        len += (size_t)snprintf(text + len, ENGINE_TEXT - len, "%s%.*s", i ? "; " : "", (int)most,
                                o->refusals[i]);
}

/* ---- the list -------------------------------------------------------------------------------- */

static void try_server(struct opening *o, const struct pg_server *server)
{
    if (!o->conn->pq && !o->is_denied && open_at(o, *server))
        refuse(o, server, o->conn->text);
}

static bool is_same_host(const struct pg_server *a, const struct pg_server *b)
{
    return strcmp(a->host, b->host) == 0 && strcmp(a->port, b->port) == 0;
}

/* Tries either the last good address of a name, or all its others. */
static void try_addresses(struct opening *o, struct pg_server server, const struct addrinfo *found,
                          bool last_good)
{
    for (; found; found = found->ai_next) {
        if (getnameinfo(found->ai_addr, found->ai_addrlen, server.address, sizeof(server.address),
                        NULL, 0, NI_NUMERICHOST) == 0 &&
            (strcmp(server.address, o->conn->server.address) == 0) == last_good)
            try_server(o, &server);
    }
}

/* While the name service does not answer, the address that the name last had is used. */
static void try_host(struct opening *o, const struct pg_server *server)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    int error;

    if (*server->address || strchr("/@", *server->host)) { /* also the default socket */
        try_server(o, server);
        return;
    }
    error = getaddrinfo(server->host, NULL, &hints, &found);
    if (!error) {
        try_addresses(o, *server, found, true);
        try_addresses(o, *server, found, false);
        freeaddrinfo(found);
    } else if (error == EAI_AGAIN && is_same_host(server, &o->conn->server)) {
        try_server(o, &o->conn->server);
    } else {
        refuse(o, server, gai_strerror(error));
    }
}

/* Takes the first element off a comma-separated list. The last element is never taken off, so that
 * one port serves all hosts. True: there are more. */
static bool take_element(const char **list, char *text, size_t size)
{
    const size_t len = strcspn(*list, ",");
    const bool has_more = (*list)[len];

    snprintf(text, size, "%.*s", (int)len, *list);
    *list += has_more ? len + 1 : 0;
    return has_more;
}

/* Tries either the last good host of the address, or all its others. */
static void try_hosts(struct opening *o, bool last_good)
{
    const char *hosts = pg_option(o->options, "host");
    const char *addresses = pg_option(o->options, "hostaddr");
    const char *ports = pg_option(o->options, "port");
    const struct pg_server *last = &o->conn->server;

    for (bool has_more = true; has_more && !o->conn->pq && !o->is_denied;) {
        struct pg_server server = {.identity = 0};
        bool is_last_good;

        has_more = take_element(&hosts, server.host, sizeof(server.host));
        has_more |= take_element(&addresses, server.address, sizeof(server.address));
        (void)take_element(&ports, server.port, sizeof(server.port));
        if (!*server.port) /* an empty value would not replace the address's list */
            snprintf(server.port, sizeof(server.port), DEFAULT_PORT);
        is_last_good = is_same_host(&server, last) &&
                       (!*server.address || strcmp(server.address, last->address) == 0);
        if (is_last_good == last_good)
            try_host(o, &server);
    }
}

static int read_options(struct opening *o, const char *address)
{
    PGconn *unconnected;

    if (pg_split_address(address, &o->address))
        return X4_ENOMEM;
    unconnected = start(o, NULL);
    o->options = PQconninfo(unconnected);
    PQfinish(unconnected);
    return o->options ? X4_OK : X4_ENOMEM;
}

static int open_one_of(struct opening *o, const char *address, const struct pg_server *only,
                       bool tries_last_good)
{
    struct pg_connection *conn = o->conn;

    pg_close(conn);
    if (read_options(o, address)) {
        free(o->address.uri);
        return pg_drop(conn, x4_strerror(X4_ENOMEM));
    }
    memcpy(conn->schema, o->address.schema, sizeof(conn->schema));
    if (only) {
        try_server(o, only);
    } else {
        if (tries_last_good)
            try_hosts(o, true);
        try_hosts(o, false);
    }
    if (!conn->pq)
        join_refusals(o);
    PQconninfoFree(o->options);
    free(o->address.uri);
    return conn->pq ? X4_OK : X4_ELOST;
}

int pg_open(struct pg_connection *conn, const char *address, const char *name,
            const struct pg_server *only)
{
    return open_one_of(&(struct opening){.conn = conn, .name = name}, address, only, true);
}

int pg_open_other(struct pg_connection *conn, const char *address, const char *name)
{
    return open_one_of(&(struct opening){.conn = conn, .name = name}, address, NULL, false);
}
