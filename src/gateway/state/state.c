/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the SQLite file state.db, unless its version is unknown, and runs statements on it (sql.h).
 * All threads share one connection under a lock. */
#include "gateway/state/sql.h"

#include "base/throttle.h"
#include "gateway/core/observations.h"
#include "gateway/state/expiry_clock.h"
#include "os/flush/flush.h"
#include "os/path_watch/path_watch.h"
#include "store/sqlite/btrfs.h"
#include "store/sqlite/log_vfs.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { SMALLEST_PAGE = 512, STATEMENTS = 128 };
enum { SHORT_LOG = 4 * MIB, LONG_LOG = 32 * MIB, AMPLE_ROOM = 16 * LONG_LOG };

/* A commit logs every page that it changes, and the short rows of one message are spread over about
 * a dozen pages, so small pages make a flush much faster. An existing file keeps its page size. The
 * cache is small too, because a commit that has split a page scans the whole cache. */
static const char schema[] =
    "PRAGMA page_size = 1024; PRAGMA cache_size = 500;"
    "PRAGMA journal_mode = WAL;" LOG_VFS_UNFLUSHED_COMMITS
    "PRAGMA journal_size_limit = 41943040; PRAGMA temp_store = MEMORY; BEGIN EXCLUSIVE;"
    "CREATE TABLE IF NOT EXISTS kept (kind TEXT NOT NULL, key BLOB NOT NULL,"
    " expires_ms INTEGER NOT NULL, value NOT NULL, UNIQUE (kind, key));"
    "CREATE INDEX IF NOT EXISTS kept_expiry ON kept (expires_ms); COMMIT";

struct state {
    const struct gateway *gateway;
    pthread_mutex_t lock;
    struct path_watch *directory; /* NULL for the read-only connection */
    struct log_vfs *vfs;
    sqlite3 *db;
    int claim;            /* a second descriptor of state.db, locked to exclude other gateways */
    int wal;              /* the write-ahead log, which exists while db is open */
    struct state *reader; /* the read-only connection for long queries, or NULL */
    const char *texts[STATEMENTS]; /* the SQL of each prepared statement */
    sqlite3_stmt *statements[STATEMENTS];
    unsigned depth; /* the transaction nesting depth of the thread that holds the lock */
    int failure;    /* the first error in the current transaction */
    struct throttle_log failure_log;
};

/* The version covers the SQL tables and the format of all their rows. It is stored as SQLite's
 * user_version, where 0 also means version 1. */
static int known_version(const struct gateway *g)
{
    return g->program->migrate ? g->program->state_version : 1;
}

/* This writes nothing to the database. With is_alone it locks all other processes out for good,
 * and SQLite then needs no file state.db-shm. */
static int read_version(sqlite3 *db, bool is_alone, int *version)
{
    sqlite3_stmt *q = NULL;
    int result = is_alone ? sqlite3_exec(db, "PRAGMA locking_mode = EXCLUSIVE", NULL, NULL, NULL)
                          : sqlite3_busy_timeout(db, STATE_BUSY_MS);

    if (!result)
        result = sqlite3_prepare_v2(db, "PRAGMA user_version", -1, &q, NULL);
    if (!result && sqlite3_step(q) == SQLITE_ROW)
        *version = sqlite3_column_int(q, 0);
    return result ? result : sqlite3_finalize(q);
}

/* A file that we refuse or only check must stay as it is. Closing it would normally copy in
 * whatever a killed gateway has left in the write-ahead log, so that is switched off. */
static void keep_log(sqlite3 *db)
{
    struct stat wal;

    if (stat(sqlite3_filename_wal(sqlite3_db_filename(db, "main")), &wal) == 0 && wal.st_size > 0)
        sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
}

static int refuse_version(const struct gateway *g, const char *path, int version, struct why *why)
{
    if (version < 0)
        return why_set(why, X4_EUNSUPP,
                       "%s has version %d, which no release of %s uses; restore a backup, or see "
                       "FILES in %s(8)",
                       path, version, g->program->name, g->program->name);
    return why_set(why, X4_EUNSUPP,
                   "%s has version %d, but this release supports version %d; run the newer %s that "
                   "wrote it, or restore a backup from before the upgrade",
                   path, version, known_version(g), g->program->name);
}

/* SQLite's own locks must let a backup in, so gateways exclude each other by a lock on the first
 * octet, which SQLite does not use. Closing this descriptor would release SQLite's locks too. */
static int claim(struct state *s, const char *path, struct why *why)
{
    struct flock first_octet = {.l_type = F_WRLCK, .l_len = 1};

    s->claim = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (s->claim < 0)
        return why_set(why, X4_EIO, "%s: %s", path, strerror(errno));
    if (fcntl(s->claim, F_OFD_SETLK, &first_octet) == 0)
        return X4_OK;
    return errno == EAGAIN ? why_set(why, X4_EBUSY, "%s is in use by another process", path)
                           : why_errno(why, path);
}

/* A checkpoint blocks all threads for three flushes, one of them with random writes. So let the
 * write-ahead log grow large between checkpoints, unless it could fill the disk first. */
static int set_checkpoint_interval(sqlite3 *db, const char *path)
{
    struct statvfs disk;
    const bool has_room =
        statvfs(path, &disk) == 0 && (uint64_t)disk.f_bavail * disk.f_frsize >= AMPLE_ROOM;
    sqlite3_stmt *q = NULL;
    const int result = sqlite3_prepare_v2(db, "PRAGMA page_size", -1, &q, NULL);

    if (!result && sqlite3_step(q) == SQLITE_ROW)
        sqlite3_wal_autocheckpoint(db,
                                   (has_room ? LONG_LOG : SHORT_LOG) / sqlite3_column_int(q, 0));
    return result ? result : sqlite3_finalize(q);
}

static int open_database(struct state *s, const char *path, bool is_alone, int *version)
{
    int result = sqlite3_open_v2(path, &s->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX,
                                 log_vfs_name(s->vfs));

    if (!result)
        result = read_version(s->db, is_alone, version);
    if (!result && *version >= 0 && *version <= known_version(s->gateway))
        result = sqlite3_exec(s->db, schema, NULL, NULL, NULL);
    return result ? result : set_checkpoint_interval(s->db, path);
}

static struct state *state_new(const struct gateway *g)
{
    struct state *s = malloc(sizeof(*s));

    if (s)
        *s = (struct state){g, PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP, .claim = -1, .wal = -1};
    return s;
}

/* Returns NULL after an error, for example on a full disk. */
static struct state *open_reader(const struct gateway *g, const char *path)
{
    static const char pragmas[] = "PRAGMA cache_size = 500; PRAGMA temp_store = MEMORY";
    struct state *s = state_new(g);
    int result;

    if (!s)
        return NULL;
    result = sqlite3_open_v2(path, &s->db, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX, NULL);
    if (!result) /* The pragmas read the database, so they may already meet a lock. */
        result = sqlite3_busy_timeout(s->db, STATE_BUSY_MS);
    if (!result)
        result = sqlite3_exec(s->db, pragmas, NULL, NULL, NULL);
    if (result)
        state_close(&s);
    return s;
}

int state_open_read_only(struct gateway *g, struct why *why)
{
    char path[PATH_MAX];
    int version = 0;

    snprintf(path, sizeof(path), "%s/state.db", conf_str(&g->node, "state"));
    if (access(path, R_OK))
        return why_errno(why, path);
    g->state = open_reader(g, path);
    if (!g->state || read_version(g->state->db, false, &version))
        return why_set(why, X4_EIO, "cannot read %s; it may be damaged, or the disk may be full",
                       path);
    return version < 0 || version > known_version(g) ? refuse_version(g, path, version, why)
                                                     : X4_OK;
}

struct state *state_reader(struct state *s)
{
    return s->reader ? s->reader : s;
}

/* x400-backup keeps a state whose backups.txt lists the backup that is being restored. A new
 * database does not descend from any backup, so that list must not outlive the old database. */
static void forget_backups_if_new(const struct state *s, const char *directory)
{
    char path[PATH_MAX];
    struct stat about;

    snprintf(path, sizeof(path), "%s/backups.txt", directory);
    if (fstat(s->claim, &about) == 0 && about.st_size == 0)
        unlink(path);
}

/* If the state directory has been replaced or unmounted, new data would be missing after a restart.
 * So commits then fail as on a full disk, and the senders on both sides keep their mail. */
static bool may_commit(void *directory, int64_t pages)
{
    (void)pages;
    return path_watch_state(directory) == PATH_IN_PLACE;
}

int state_check_directory(const struct state *s, struct why *why)
{
    const enum path_state found = path_watch_state(s->directory);

    if (found == PATH_IN_PLACE)
        return X4_OK;
    why_set(why, X4_EIO, "%s %s; restore the original before restarting the gateway",
            path_watch_path(s->directory), path_state_text(found));
    return why_blame(why, X4_EIO, FAULT_STORAGE);
}

int state_open(struct gateway *g, struct why *why)
{
    const char *directory = conf_str(&g->node, "state");
    struct state *s = state_new(g);
    char path[PATH_MAX];
    int result, error, version = 0;

    g->state = s;
    if (!s)
        return why_no_memory(why);
    /* SQLite's memory statistics would take a lock at each allocation. */
    (void)sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    if (mkdir(directory, 0700) && errno != EEXIST)
        return why_errno(why, directory);
    s->directory = path_watch_start(directory);
    if (!s->directory)
        return why_errno(why, directory);
    snprintf(path, sizeof(path), "%s/state.db", directory);
    error = claim(s, path, why);
    if (error)
        return error;
    forget_backups_if_new(s, directory);
    error = state_check(g, why);
    if (error)
        return error;
    btrfs_protect_index(path);
    if (log_vfs_new(NULL, &s->vfs))
        return why_no_memory(why);
    log_vfs_skip_commit_syncs(s->vfs);
    log_vfs_limit_commits(s->vfs, may_commit, s->directory);
    result = open_database(s, path, false, &version);
    /* A full disk has no room for state.db-shm. */
    if (result == SQLITE_IOERR || result == SQLITE_FULL) {
        sqlite3_close(s->db);
        result = open_database(s, path, true, &version);
    }
    if (version < 0 || version > known_version(g)) {
        keep_log(s->db);
        return refuse_version(g, path, version, why);
    }
    /* A failure, as on a full disk, is harmless, because 0 also means version 1. */
    if (!result && !version)
        sqlite3_exec(s->db, "PRAGMA user_version = 1", NULL, NULL, NULL);
    if (result == SQLITE_BUSY)
        return why_set(why, X4_EBUSY, "%s is in use by another process", path);
    if (result)
        return why_set(why, X4_EIO, "%s: %s", path, sqlite3_errmsg(s->db));
    s->wal = open(sqlite3_filename_wal(sqlite3_db_filename(s->db, "main")), O_RDONLY | O_CLOEXEC);
    if (s->wal < 0)
        return why_errno(why, path);
    expiry_clock_start(g);
    if (!g->program->migrate)
        return X4_OK;
    error = g->program->migrate(g, version, why);
    if (!error)
        s->reader = open_reader(g, path); /* Without it, long queries use the main connection. */
    return error;
}

/* The file is opened for writing, as at a start, because a killed gateway may have left the version
 * in the write-ahead log. That log is kept; one that is created here is removed again. */
int state_check(const struct gateway *g, struct why *why)
{
    char path[PATH_MAX];
    struct stat about;
    sqlite3 *db = NULL;
    int result, version = 0, error = X4_OK;

    snprintf(path, sizeof(path), "%s/state.db", conf_str(&g->node, "state"));
    if (stat(path, &about) == 0 && about.st_size % SMALLEST_PAGE == STATE_BACKUP_TRAILER)
        return why_set(why, X4_ECONFIG,
                       "%s is a backup file; move it out of the state directory and restore it "
                       "with %s --restore",
                       path, g->program->name);
    result = sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);
    if (!result)
        result = read_version(db, true, &version);
    if (version < 0 || version > known_version(g))
        error = refuse_version(g, path, version, why);
    else if (result == SQLITE_NOTADB || result == SQLITE_CORRUPT)
        error = why_set(why, X4_EIO, "%s: %s", path, sqlite3_errmsg(db));
    if (!result)
        keep_log(db);
    sqlite3_close(db);
    return error;
}

void state_close(struct state **state)
{
    if (!*state)
        return;
    state_close(&(*state)->reader);
    for (size_t i = 0; i < STATEMENTS; i++)
        sqlite3_finalize((*state)->statements[i]);
    /* SQLite deletes the write-ahead log by its path, which may now belong to another database. */
    if ((*state)->db && path_watch_check((*state)->directory) != PATH_IN_PLACE)
        sqlite3_db_config((*state)->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    sqlite3_close((*state)->db);
    path_watch_free(&(*state)->directory);
    log_vfs_free(&(*state)->vfs);
    if ((*state)->wal >= 0)
        close((*state)->wal);
    if ((*state)->claim >= 0)
        close((*state)->claim);
    free(*state);
    *state = NULL;
}

/* ---- statements ------------------------------------------------------------------------------ */

static int check(struct state *s, int result)
{
    if (result == SQLITE_OK)
        return X4_OK;
    if (throttle_may_log(&s->failure_log, clock_ms(), 1, MINUTE_MS)) {
        const int cause = log_vfs_errno(s->db, result);
        struct why why;

        if (state_check_directory(s, &why) == X4_OK)
            why_set(&why, X4_EIO, "%s", cause ? strerror(cause) : sqlite3_errstr(result));
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED, EV_STR("detail", why.text));
    }
    s->failure = X4_EIO;
    observe_suspicion(s->gateway, FAULT_INBOUND);
    return X4_EIO;
}

static int bind_value(sqlite3_stmt *q, int at, struct sql_value v)
{
    const struct slice *octets = v.from;

    switch (v.type) {
    case SQL_BOOL: return sqlite3_bind_int(q, at, *(const bool *)v.from);
    case SQL_UNSIGNED: return sqlite3_bind_int64(q, at, *(const unsigned *)v.from);
    case SQL_INT64: return sqlite3_bind_int64(q, at, *(const int64_t *)v.from);
    case SQL_STRING:
        return sqlite3_bind_text(q, at, *(const char *const *)v.from, -1, SQLITE_STATIC);
    case SQL_SLICE:
        return sqlite3_bind_text64(q, at, octets->p ? (const char *)octets->p : "", octets->len,
                                   SQLITE_STATIC, SQLITE_UTF8);
    default:
        return sqlite3_bind_blob64(q, at, octets->p ? (const char *)octets->p : "", octets->len,
                                   SQLITE_STATIC);
    }
}

static struct slice column_octets(struct query *q, int n, struct arena *arena)
{
    const void *p = sqlite3_column_text(q->statement, n);
    const size_t len = (size_t)sqlite3_column_bytes(q->statement, n);

    if (p && arena)
        p = arena_str(arena, slice_make(p, len));
    if (!p && len)
        q->error = X4_ENOMEM;
    return p ? slice_make(p, len) : SLICE_LIT("");
}

static void read_column(struct query *q, int n, struct arena *arena, struct sql_value v)
{
    switch (v.type) {
    case SQL_BOOL: *(bool *)v.to = sqlite3_column_int(q->statement, n); break;
    case SQL_UNSIGNED: *(unsigned *)v.to = (unsigned)sqlite3_column_int64(q->statement, n); break;
    case SQL_INT64: *(int64_t *)v.to = sqlite3_column_int64(q->statement, n); break;
    case SQL_STRING:
        *(const char **)v.to = sqlite3_column_type(q->statement, n) == SQLITE_NULL
                                   ? NULL
                                   : (const char *)column_octets(q, n, arena).p;
        break;
    default: *(struct slice *)v.to = column_octets(q, n, arena);
    }
}

struct query state_query(struct state *s, struct sql sql)
{
    int result = SQLITE_OK;
    int count;
    size_t i = 0;

    pthread_mutex_lock(&s->lock);
    while (s->statements[i] && s->texts[i] != sql.text)
        i++;
    assert(i + 1 < STATEMENTS && !sqlite3_stmt_busy(s->statements[i]));
    s->texts[i] = sql.text;
    if (!s->statements[i])
        result = sqlite3_prepare_v2(s->db, sql.text, -1, &s->statements[i], NULL);
    count = sqlite3_bind_parameter_count(s->statements[i]);
    for (int n = 0; !result && n < count; n++) {
        assert(sql.parameters[n].type != SQL_END);
        result = bind_value(s->statements[i], n + 1, sql.parameters[n]);
    }
    return (struct query){s, s->statements[i], check(s, result)};
}

bool query_next(struct query *q, struct arena *arena, const struct sql_value *into)
{
    if (q->error || sqlite3_step(q->statement) != SQLITE_ROW)
        return false;
    for (int n = 0; into && into[n].type != SQL_END; n++)
        read_column(q, n, arena, into[n]);
    return !q->error;
}

int query_end(struct query *q)
{
    const int error = check(q->state, sqlite3_reset(q->statement));

    pthread_mutex_unlock(&q->state->lock);
    return error ? error : q->error;
}

int state_row(struct state *s, struct sql sql, struct arena *arena, const struct sql_value *into)
{
    struct query q = state_query(s, sql);
    const bool is_found = query_next(&q, arena, into);
    const int error = query_end(&q);

    if (error)
        return error;
    return is_found ? X4_OK : X4_ENOTFOUND;
}

/* After some errors SQLite rolls back automatically, and would then commit each further statement
 * separately. So no more statements are run once a transaction has failed. */
int state_run(struct state *s, struct sql sql)
{
    struct query q = state_query(s, sql);

    if (s->depth)
        q.error = s->failure;
    query_next(&q, NULL, NULL);
    return query_end(&q);
}

int64_t state_insert(struct state *s, struct sql sql)
{
    int64_t rowid;

    state_begin(s);
    state_run(s, sql);
    rowid = sqlite3_last_insert_rowid(s->db);
    return state_end(s, X4_OK) ? X4_EIO : rowid;
}

int state_script(struct state *s, const char *text)
{
    int error = X4_OK;

    state_begin(s);
    if (!s->failure)
        error = check(s, sqlite3_exec(s->db, text, NULL, NULL, NULL));
    return state_end(s, error);
}

/* Take the write lock immediately. A deferred transaction that has already read would fail instead
 * of waiting for that lock. */
void state_begin(struct state *s)
{
    pthread_mutex_lock(&s->lock);
    if (!s->depth)
        s->failure = state_run(s, SQL("BEGIN IMMEDIATE"));
    s->depth++;
}

int state_end(struct state *s, int error)
{
    assert(s->depth);
    if (!s->failure)
        s->failure = error;
    error = s->failure;
    s->depth--;
    if (s->depth == 0) {
        if (!error)
            error = state_run(s, SQL("COMMIT"));
        if (!sqlite3_get_autocommit(s->db))
            state_run(s, SQL("ROLLBACK"));
    }
    pthread_mutex_unlock(&s->lock);
    return error;
}

/* A commit does everything except flush the write-ahead log. The flush is done here without the
 * lock, so that several threads can share it. */
int state_flush(struct state *s)
{
    if (fdatasync(s->wal) == 0 && flush_has_held(s->wal))
        return X4_OK;
    GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED, EV_STR("detail", strerror(errno)));
    return X4_EIO;
}

int state_test_write(struct state *s, struct why *why)
{
    static const struct state_table no_table = {"", 0};
    static const uint8_t filling[PIECE];

    if (state_check_directory(s, why))
        return X4_EIO;
    if (state_put(s, &no_table, SLICE_NONE, slice_make(filling, sizeof(filling))) ||
        state_delete(s, &no_table, SLICE_NONE) || state_flush(s)) {
        why_set(why, X4_EIO, "it cannot write to %s; the disk may be full",
                conf_str(&s->gateway->node, "state"));
        return why_blame(why, X4_EIO, FAULT_STORAGE);
    }
    return X4_OK;
}

int why_no_state(struct why *why)
{
    why_set(why, X4_EIO, "the gateway's state cannot be used");
    return why_blame(why, X4_EIO, FAULT_STORAGE);
}
