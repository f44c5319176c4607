/* SPDX-License-Identifier: Apache-2.0 */
/* What the threads of one node share in the PostgreSQL engine: struct engine_pg, the choice of the
 * server (failover.c), the problems that are reported to operators (conditions.c, health.c), lost
 * commits, and notifications.
 *
 * Each role has a connection of its own, which only one thread uses. The writer and the bulk writer
 * (for long contents) run on the store's two threads, the reader on the caller's, the watcher and
 * the maintenance on threads of the engine. Each reading thread of the store has a further engine,
 * of which only the reader is used. What passes between threads is atomic, or in struct pg_exchange
 * under its lock. Read failover.c first. */
#pragma once

#include "store/database.h"
#include "store/fetch.h"
#include "store/postgresql/node/lost_commits.h"
#include "store/postgresql/sql/group.h"
#include "store/postgresql/sql/schema.h"

#include <pthread.h>

enum {
    PG_NOTIFICATIONS_MAX =
        64 * 1024 * sizeof(struct store_notification), /* more become STORE_NOTIFY_MISSED */
    /* How long a commit waits for a lock that the commit of another node holds. */
    PG_LOCK_WAIT_MS = STORE_SLOW_COMMIT_MS + 1000,
    PG_NAME_MAX = 63, /* of any name in the server */
    PG_WARNINGS = 8,  /* kinds of warnings that are reported */
};

/* What a connection is for. */
enum pg_role {
    PG_WRITER,
    PG_READER, /* the caller's own, for the start and the stop */
    PG_WATCHER,
    PG_MAINTENANCE,
    PG_BULK,
    PG_FIRST_LANE,                                /* those of store/fetch.h */
    PG_ROLES = PG_FIRST_LANE + STORE_FETCH_BACKUP /* That last lane is only for SQLite. */
};

/* Attempts to open a connection that have failed in a row. */
struct pg_failure {
    int64_t first_ms, last_ms; /* 0: none */
    bool wrong_server;
    char text[ENGINE_TEXT];
};

struct pg_writer {
    struct pg_connection conn;
    int64_t session;
    _Atomic int64_t heartbeat; /* of the last group that is known to be stored */
    int64_t numbered_ms;
    int64_t locked_ms;    /* since when a lock is in the way; 0: none is */
    bool waits_for_nodes; /* all that time, only commits of other nodes had locks */
    union pg_value expire[PG_VALUES_MAX];
    bool expiring;
    struct pg_lookback unnumbered;
    int64_t highest_item;  /* the highest id of this epoch that an operation has named */
    int64_t counter_floor; /* for the counters of deliveries */
    bool tables_checked;   /* its tables have been checked since the connection was made */
    /* These are about the current group. */
    struct pg_group group;
    struct buf notifications;
    int64_t counter; /* of its latest delivery */
    int64_t made;    /* its latest new object, which needs no lock */
    bool has_events, takes_node, expires;
    struct { /* of the current transaction */
        bool begun;
        bool only_deletes_item; /* and changes no other item, delivery or object */
        bool has_bare_object;   /* it has created `made`, which has no item yet */
        size_t object_at;       /* where the group has the values of that object */
    } txn;
};

struct pg_bulk {
    struct engine base;
    struct engine_pg *owner;
    struct pg_connection conn;
    int64_t session, heartbeat;
    struct pg_group group;
};

/* A part of a content that was read before it was asked for. */
struct pg_window {
    int64_t object_id;
    uint64_t offset;
    uint64_t content_len;
    PGresult *rows; /* a row for each chunk; NULL: it is free */
    size_t len;     /* octets before the first damaged chunk */
};

struct pg_reader {
    struct pg_connection conn;
    struct checksummer *checksummer;
    int64_t used_ms;
    bool given_up; /* the store is being closed, and the server is silent */
    struct pg_window window;
};

struct pg_thread {
    struct pg_connection conn;
    pthread_t id;
    bool started;
    int wakeup_fd; /* an eventfd */
};

struct pg_condition {
    bool holds;
    bool reported;
    bool has_changed; /* it is to be reported again, with a new text */
    int64_t seen_ms;
    char text[ENGINE_TEXT];
};

/* What the threads leave for each other. */
struct pg_exchange {
    pthread_mutex_t lock;
    struct buf to_send, notified; /* struct store_notification */
    bool polled;
    PGresult *poll_result;   /* NULL: no answer */
    struct pg_server server; /* see pg_publish_server() */
    struct pg_failure failures[PG_ROLES];
    uint64_t warnings[PG_WARNINGS]; /* hashes of those that were reported */
    size_t warning_count;
    struct pg_history history;
    struct pg_condition conditions[DATABASE_CONDITIONS];
    int64_t slow_commit_ms, slow_read_ms; /* when the last slow one ended */
};

struct engine_pg {
    struct engine base;
    struct engine_pg *node; /* the engine that this one reads for, or else itself */
    char *address;
    char *name;
    char site[PG_SCHEMA_NAME_MAX + 8]; /* see PG_SITE */
    bool read_only;
    bool threaded;
    struct database_params params;
    void (*wake)(void *ctx);
    void *wake_ctx;
    struct pg_writer writer;
    struct pg_bulk bulk;
    struct pg_reader reader;
    struct pg_thread watcher;
    struct pg_thread maintenance;
    struct pg_exchange exchange;
    struct {
        _Atomic int64_t xmin, since_ms;
    } oldest_snapshot; /* the watcher's */
    struct {
        int fd;
        int64_t saved_ms;
        uint64_t hash; /* of what is in it */
    } history_file;
    _Atomic int64_t identity;       /* of exchange.server */
    _Atomic int64_t schema_version; /* see pg_connection */
    atomic_bool stop, stop_reading;
    _Atomic uint32_t contents_drawn; /* content numbers that both writers have used */
    atomic_bool upkeep;              /* this node does the upkeep */
    atomic_bool wants_poll;
    _Atomic int64_t size, reusable; /* octets of our files, and free octets within them */
};

static inline struct engine_pg *pg_of(struct engine *engine)
{
    return (struct engine_pg *)engine;
}

/* ---- threads.c ---- */
void pg_wake_caller(const struct engine_pg *e);
void pg_wake_thread(const struct pg_thread *thread);
/* Sleeps until the thread is woken, its connection has input, or that time has passed. */
void pg_sleep(struct pg_thread *thread, int ms);

/* ---- failover.c ---- */
/* Gives a connection its role, once. From then on its failures become conditions. */
void pg_set_role(struct engine_pg *e, enum pg_role role, struct pg_connection *conn);
/* Opens the connection unless it is open: the writer's to any server, the others to the writer's
 * server. X4_ELOST. */
int pg_connect(struct pg_connection *conn);
/* Says which server the other connections are to use. NULL: none, for now. */
void pg_publish_server(struct engine_pg *e, const struct pg_server *server);
bool pg_writer_is_disconnected(struct engine_pg *e);
/* Begins or ends the conditions that follow from the failures of pg_connect(). */
void pg_review_failures(struct engine_pg *e);

/* ---- conditions.c ---- */
/* Records a sign of the condition, or with text NULL that there is none. */
void pg_set_condition(struct engine_pg *e, enum database_condition condition, const char *text);
/* The same while the lock of the exchange is held. */
void pg_set_condition_locked(struct engine_pg *e, enum database_condition condition,
                             const char *text);
bool pg_condition(struct engine *engine, enum database_condition condition, char *text,
                  size_t size);
/* A commit has waited so long for those of other nodes. */
void pg_note_lock_wait(struct engine_pg *e, int waited_ms);
/* On the caller's thread: passes the changes on to database_params.condition. */
void pg_report_conditions(struct engine_pg *e);
void pg_observe(void *engine, const struct pg_connection *conn, int result); /* see pg_connection */

/* ---- health.c ---- */
/* Asks the server about its settings, standbys, snapshots and size, and sets the conditions. */
int pg_check_health(struct engine_pg *e, struct pg_connection *conn);
/* The check that the watcher runs each second: pg_check_health(), then the tables. It also ends the
 * conditions that no longer show. */
void pg_review_conditions(struct engine_pg *e);
/* Ends the connections of nodes that hold locks and have stopped talking to the server. */
int pg_end_stalled(struct pg_connection *conn);

/* ---- notifications.c ---- */
/* On any thread: hands an array of struct store_notification to the watcher. */
void pg_notify(struct engine_pg *e, const struct buf *notifications);
/* Empties a list of the exchange. The caller frees the result. */
struct buf pg_take_notifications(struct engine_pg *e, struct buf *list);
/* A list that has overflowed counts as one STORE_NOTIFY_MISSED. */
const struct store_notification *pg_notifications_of(const struct buf *list, size_t *count);
/* The following functions use the watcher's connection. pg_listen_again() also reports
 * STORE_NOTIFY_MISSED, because notifications may have been lost meanwhile. */
int pg_listen(struct engine_pg *e);
void pg_listen_again(struct engine_pg *e);
/* Sends unless it is too early. Returns how long the watcher may sleep, at most longest_ms. */
int pg_send_notifications(struct engine_pg *e, int64_t *next_ms, int longest_ms);
void pg_receive_notifications(struct engine_pg *e);
