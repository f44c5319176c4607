/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the database connections of a node, and keeps them all at the same server when the address
 * names several and the primary changes. It reports the database as unreachable when they fail.
 *
 * The writer chooses the server, because only the writer finds out whether a server has all our
 * commits. The others follow once it has seen that the tables there are complete. In a half-filled
 * copy of the database a reader would take good mail for damaged, and the maintenance would remove
 * contents whose owners have not arrived yet. */
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"
#include "store/postgresql/node/superseded.h"

#include <stdio.h>

enum {
    /* After a failover or a restart the other connections may fail until the writer has noticed it,
     * so their failures are reported only after this time. */
    FOLLOWING_MS = 2000,
    /* A reader tries again only when it is needed, so a failure counts as current for this long. */
    FAILURE_LASTS_MS = 10 * 1000,
};

/* Does this connection choose the server? In a tool that only reads there is no writer to do it. */
static bool chooses(const struct engine_pg *e, int role)
{
    return role == PG_WRITER || e->read_only;
}

void pg_set_role(struct engine_pg *e, enum pg_role role, struct pg_connection *conn)
{
    conn->observe = pg_observe;
    conn->observer = e;
    conn->check_server = role == PG_WRITER ? pg_refuse_if_superseded : NULL;
    conn->schema_version = &e->schema_version;
    conn->role = (int)role;
    conn->wanted_identity = chooses(e, conn->role) ? NULL : &e->identity;
}

/* ---- failures -------------------------------------------------------------------------------- */

static bool is_current(const struct pg_failure *f)
{
    return f->first_ms && clock_ms() - f->last_ms < FAILURE_LASTS_MS;
}

/* The writer's failure says most, because it names all servers. That of the maintenance is left
 * out, because mail goes on without it. */
static struct pg_failure failure_to_report(const struct pg_failure *failures)
{
    if (failures[PG_WRITER].first_ms)
        return failures[PG_WRITER];
    for (int role = 0; role < PG_ROLES; role++) {
        const struct pg_failure *f = &failures[role];

        if (role != PG_MAINTENANCE && is_current(f) && f->last_ms - f->first_ms >= FOLLOWING_MS)
            return *f;
    }
    return (struct pg_failure){.first_ms = 0};
}

void pg_review_failures(struct engine_pg *e)
{
    struct pg_failure f;

    pthread_mutex_lock(&e->exchange.lock);
    f = failure_to_report(e->exchange.failures);
    pg_set_condition_locked(e, DATABASE_UNREACHABLE, f.first_ms && !f.wrong_server ? f.text : NULL);
    pg_set_condition_locked(e, DATABASE_WRONG_SERVER, f.wrong_server ? f.text : NULL);
    pthread_mutex_unlock(&e->exchange.lock);
}

bool pg_writer_is_disconnected(struct engine_pg *e)
{
    bool is_away;

    pthread_mutex_lock(&e->exchange.lock);
    is_away = e->exchange.failures[PG_WRITER].first_ms;
    pthread_mutex_unlock(&e->exchange.lock);
    return is_away;
}

static void note_outcome(struct engine_pg *e, const struct pg_connection *conn, bool wrong_server)
{
    struct pg_exchange *x = &e->exchange;
    struct pg_failure *f = &x->failures[conn->role];

    pthread_mutex_lock(&x->lock);
    if (!conn->pq) {
        f->first_ms = is_current(f) ? f->first_ms : clock_ms();
        f->last_ms = clock_ms();
        f->wrong_server = wrong_server;
        memcpy(f->text, conn->text, sizeof(f->text));
    } else if (chooses(e, conn->role)) {
        memset(x->failures, 0, sizeof(x->failures));
    } else {
        f->first_ms = 0;
    }
    pthread_mutex_unlock(&x->lock);
    pg_review_failures(e);
}

/* ---- opening --------------------------------------------------------------------------------- */

void pg_publish_server(struct engine_pg *e, const struct pg_server *server)
{
    pthread_mutex_lock(&e->exchange.lock);
    e->exchange.server = server ? *server : (struct pg_server){.identity = 0};
    e->identity = e->exchange.server.identity;
    pthread_mutex_unlock(&e->exchange.lock);
    if (e->watcher.wakeup_fd >= 0)
        pg_wake_thread(&e->watcher);
}

int pg_connect(struct pg_connection *conn)
{
    static const char *const roles[] = {"writer", "reader",      "watcher",        "keeper",
                                        "bulk",   "reader mail", "reader content", "reader admin"};
    static_assert(sizeof(roles) / sizeof(roles[0]) == PG_ROLES, "each has a name");
    struct engine_pg *e = conn->observer;
    const bool follows = !chooses(e, conn->role);
    const struct pg_server *only = NULL;
    struct pg_server server;
    char name[128];
    bool wrong_server;

    pg_close_if_wrong_server(conn);
    if (conn->pq)
        return X4_OK;
    snprintf(name, sizeof(name), "%s %s %.40s", e->site, roles[conn->role], e->name);
    name[PG_NAME_MAX] = '\0';
    pthread_mutex_lock(&e->exchange.lock);
    server = e->exchange.server;
    pthread_mutex_unlock(&e->exchange.lock);
    if (follows && !server.identity)
        return pg_fail(conn, X4_ELOST,
                       "the node has not found a database server with all required tables");
    if (follows)
        only = &server;
    else if (e->has_found_mark && *conn->server.port)
        only = &conn->server;
    wrong_server = pg_open(conn, e->address, name, only) == X4_OK && follows &&
                   conn->server.identity != server.identity;
    if (wrong_server)
        pg_drop(conn,
                "new connections reach a different server from the one that this node writes to");
    if (conn->pq && !follows && conn->server.identity != server.identity)
        pg_publish_server(e, NULL);
    note_outcome(e, conn, wrong_server);
    return conn->pq ? X4_OK : X4_ELOST;
}
