/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the threads of one node share in the PostgreSQL engine: struct engine_pg, the
 * choice of server (failover.c), the problems reported to operators (conditions.c, health.c,
 * standbys.c), lost commits, branches, and notifications.
 *
 * Each role has its own connection, used by only one thread. The writer and the bulk writer (for
 * long contents) run on the store's two writer threads, the reader on the caller's thread, and the
 * watcher and maintenance on the engine's own threads. Each reader thread of the store has an
 * additional engine instance, and uses only its reader. Data shared between threads is either
 * atomic or protected by the lock in struct pg_exchange. Read failover.c first. */
#pragma once

#include "base/probation.h"
#include "store/database.h"
#include "store/fetch.h"
#include "store/postgresql/node/lost_commits.h"
#include "store/postgresql/sql/group.h"
#include "store/postgresql/sql/schema.h"

#include <pthread.h>

enum {
    /* A notification list that exceeds this size is replaced by STORE_NOTIFY_MISSED. */
    PG_NOTIFICATIONS_MAX = 64 * 1024 * sizeof(struct store_notification),
    /* How long a commit waits for a lock that the commit of another node holds. */
    PG_LOCK_WAIT_MS = STORE_SLOW_COMMIT_MS + 1000,
    PG_NAME_MAX = 63, /* PostgreSQL's maximum identifier length */
    PG_WARNINGS = 8,  /* maximum number of distinct warnings reported */
};

/* What a connection is for. */
enum pg_role {
    PG_WRITER,
    PG_READER, /* used on the caller's thread during startup and shutdown */
    PG_WATCHER,
    PG_MAINTENANCE,
    PG_BULK,
    PG_FIRST_LANE,                                /* the reader threads (store/fetch.h) */
    PG_ROLES = PG_FIRST_LANE + STORE_FETCH_BACKUP /* The backup lane is only for SQLite. */
};

/* A series of consecutive failures to connect. */
struct pg_failure {
    int64_t first_ms, last_ms; /* 0 if there has been no failure */
    bool wrong_server;
    char text[ENGINE_TEXT];
};

struct pg_writer {
    struct pg_connection conn;
    int64_t session;
    _Atomic int64_t heartbeat; /* the value written by the last confirmed group commit */
    int64_t numbered_ms;
    struct probation probation;
    int64_t locked_ms;    /* when the writer became blocked by a lock, or 0 */
    bool waits_for_nodes; /* since locked_ms, only other nodes' commits have held locks */
    union pg_value expire[PG_VALUES_MAX];
    bool expiring;
    struct pg_lookback unnumbered;
    int64_t highest_item;  /* the highest item id of this epoch used in any operation */
    int64_t counter_floor; /* lower bound for the counters in delivery ids */
    bool tables_checked;   /* the schema has been checked since connecting */
    /* The state of the current group commit: */
    struct pg_group group;
    struct buf notifications;
    int64_t counter; /* the counter of the group's latest delivery */
    int64_t made;    /* the group's most recently created object, which needs no lock */
    bool has_events, takes_node, expires;
    struct { /* the state of the current transaction */
        bool begun;
        bool only_deletes_item; /* deletes an item, and changes no other item, delivery or object */
        bool has_bare_object;   /* has created the object `made`, which has no item yet */
        size_t object_at;       /* the position of that object's values in the group */
    } txn;
};

struct pg_bulk {
    struct engine base;
    struct engine_pg *owner;
    struct pg_connection conn;
    int64_t session, heartbeat;
    struct pg_group group;
};

/* A read-ahead buffer for part of a content. */
struct pg_window {
    int64_t object_id;
    uint64_t offset;
    uint64_t content_len;
    PGresult *rows; /* one row per chunk; NULL if the buffer is unused */
    size_t len;     /* octets before the first damaged chunk */
};

struct pg_reader {
    struct pg_connection conn;
    struct checksummer *checksummer;
    int64_t used_ms;
    bool given_up; /* the store is closing, and the server is not responding */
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
    bool has_changed; /* the text has changed and must be reported again */
    int64_t seen_ms;
    char text[ENGINE_TEXT];
};

/* Data that is passed between threads. */
struct pg_exchange {
    pthread_mutex_t lock;
    struct buf to_send, notified; /* struct store_notification */
    bool polled;
    PGresult *poll_result;   /* NULL if the server did not respond */
    struct pg_server server; /* see pg_publish_server() */
    struct pg_failure failures[PG_ROLES];
    uint64_t warnings[PG_WARNINGS]; /* hashes of the warnings already reported */
    size_t warning_count;
    struct pg_history history;
    struct pg_lineage lineage;
    struct pg_condition conditions[DATABASE_CONDITIONS];
    int64_t slow_commit_ms, slow_read_ms; /* end times of the last slow commit and read */
};

struct engine_pg {
    struct engine base;
    struct engine_pg *node; /* the node's main engine, which may be this one */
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
    struct pg_thread scout; /* asks the other servers of the address; see superseded.h */
    int scouted_fd;         /* an eventfd that the scout signals after each round */
    struct pg_exchange exchange;
    struct {
        _Atomic int64_t xmin, since_ms;
    } oldest_snapshot; /* maintained by the watcher thread */
    struct {
        bool are_expected;
        int64_t position, moved_ms; /* of the standby that is furthest behind */
        int64_t idle_since_ms;      /* 0 while all standbys are receiving the WAL */
    } standbys;                     /* maintained by the watcher thread */
    struct {
        int fd;
        int64_t saved_ms;
        uint64_t hash; /* hash of the file's contents */
        int64_t flushed_branch;
    } history_file;
    _Atomic int64_t identity;       /* the identity of exchange.server */
    _Atomic int64_t schema_version; /* see pg_connection */
    atomic_bool stop, stop_reading;
    _Atomic uint32_t contents_drawn; /* content numbers that both writers have used */
    atomic_bool upkeep;              /* this node performs cluster-wide maintenance */
    atomic_bool wants_poll;
    atomic_bool has_marked_database;  /* The scout has found the database to be superseded. */
    atomic_bool has_found_mark;       /* The writer must stay with its superseded server. */
    atomic_bool awaits_confirmations; /* see pg_review_unconfirmed() */
    _Atomic int64_t size, reusable;   /* octets of our files, and free octets within them */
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
/* Assigns a connection's role. Call it once; the connection's failures are then reported as
 * conditions. */
void pg_set_role(struct engine_pg *e, enum pg_role role, struct pg_connection *conn);
/* Opens the connection if it is closed. The writer may connect to any server; all other roles use
 * the writer's server. Errors: X4_ELOST. */
int pg_connect(struct pg_connection *conn);
/* Sets the server that the other connections must use, or NULL if none is available. */
void pg_publish_server(struct engine_pg *e, const struct pg_server *server);
bool pg_writer_is_disconnected(struct engine_pg *e);
/* Begins or ends the conditions that follow from the failures of pg_connect(). */
void pg_review_failures(struct engine_pg *e);

/* ---- conditions.c ---- */
/* Marks the condition as active, or as inactive if text is NULL. */
void pg_set_condition(struct engine_pg *e, enum database_condition condition, const char *text);
/* Like pg_set_condition(), for callers that already hold exchange.lock. */
void pg_set_condition_locked(struct engine_pg *e, enum database_condition condition,
                             const char *text);
bool pg_condition(struct engine *engine, enum database_condition condition, char *text,
                  size_t size);
/* Records how long a commit has waited for the commits of other nodes. */
void pg_note_lock_wait(struct engine_pg *e, int waited_ms);
/* On the caller's thread: passes the changes on to database_params.condition. */
void pg_report_conditions(struct engine_pg *e);
void pg_observe(void *engine, const struct pg_connection *conn, int result); /* see pg_connection */

/* ---- health.c ---- */
/* Asks the server about its settings, standbys, snapshots and size, and sets the conditions. */
int pg_check_health(struct engine_pg *e, struct pg_connection *conn);
/* The check that the watcher runs each second: pg_check_health(), then the tables. It also ends the
 * conditions that no longer apply. */
void pg_review_conditions(struct engine_pg *e);
/* Ends the connections of nodes that hold locks and have stopped talking to the server. */
int pg_end_stalled(struct pg_connection *conn);

/* ---- standbys.c ---- */
/* Not every receiver of the WAL is a standby. Logical subscribers are recognised by being connected
 * to a database. Backup programs could be recognised by replaying nothing, but our role mostly may
 * not see that, and then we go by their usual names. */
#define PG_FROM_STANDBYS                                                                           \
    " FROM pg_stat_replication WHERE pid IN (SELECT pid FROM pg_stat_activity WHERE datid IS "     \
    "NULL)"                                                                                        \
    " AND CASE WHEN state IS NULL"                                                                 \
    "  THEN application_name !~ '^(pg_basebackup|pg_receive|pg_probackup|barman|wal-g)'"           \
    "  ELSE replay_lsn IS NOT NULL END"
/* Sets the conditions about standbys that are gone, not streaming or behind. */
void pg_review_standbys(struct engine_pg *e, struct pg_connection *conn);

/* ---- notifications.c ---- */
/* On any thread: hands an array of struct store_notification to the watcher. */
void pg_notify(struct engine_pg *e, const struct buf *notifications);
/* Moves a list out of the exchange, leaving it empty. The caller frees the result. */
struct buf pg_take_notifications(struct engine_pg *e, struct buf *list);
/* A list that has overflowed counts as one STORE_NOTIFY_MISSED. */
const struct store_notification *pg_notifications_of(const struct buf *list, size_t *count);
/* The following functions use the watcher's connection. pg_listen_again() also reports
 * STORE_NOTIFY_MISSED, because notifications may have been lost meanwhile. */
int pg_listen(struct engine_pg *e);
void pg_listen_again(struct engine_pg *e);
/* Sends the pending notifications, subject to a rate limit. Returns how long the watcher may sleep,
 * at most longest_ms. */
int pg_send_notifications(struct engine_pg *e, int64_t *next_ms, int longest_ms);
void pg_receive_notifications(struct engine_pg *e);
