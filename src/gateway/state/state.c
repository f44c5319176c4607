/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the gateway's persistent store of keys and values (state.h) in the SQLite file
 * state.db, and refuses a file of an unknown version. It also keeps lists and counters, and deletes
 * rows that have expired. All rows are in one SQL table, whose column "kind" tells the tables of
 * state.h apart. All threads share one connection under a lock. */
#include "gateway/state/state.h"

#include "gateway/core/observations.h"
#include "gateway/state/pack.h"
#include "store/sqlite/log_vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* The version covers the SQL table and the form of all its rows, the program's included. It is
 * SQLite's user_version. A file in which that is 0 has version 1 too. */
enum { STATE_VERSION = 1 };
enum { SMALLEST_PAGE = 512, CHECKPOINT_OCTETS = 4 * MIB };

/* For statements that concern no particular table. */
static const struct state_table no_table = {"", 0};

/* A commit logs each page that it has changed, and the short rows of one message lie in about a
 * dozen. So small pages make a flush much shorter. An existing file keeps the size that it has.
 * The cache is small too, because a commit that has split a page walks through all of it. */
static const char schema[] =
    "PRAGMA page_size = 1024; PRAGMA cache_size = 500;"
    "PRAGMA journal_mode = WAL;" LOG_VFS_UNFLUSHED_COMMITS
    "PRAGMA journal_size_limit = 8388608; PRAGMA temp_store = MEMORY; BEGIN EXCLUSIVE;"
    "CREATE TABLE IF NOT EXISTS kept (kind TEXT NOT NULL, key BLOB NOT NULL,"
    " expires_ms INTEGER NOT NULL, value NOT NULL, UNIQUE (kind, key));"
    "CREATE INDEX IF NOT EXISTS kept_expiry ON kept (expires_ms); COMMIT";

enum parameter { NOW = 1, KIND, KEY, EXPIRES, VALUE };
enum statement {
    GET,
    PUT,
    DELETE,
    SCAN,
    APPEND,
    WITHDRAW,
    LIST,
    WRITTEN,
    ADD,
    SUM,
    SWEEP,
    BEGIN,
    COMMIT,
    ROLLBACK,
    STATEMENTS
};
static const char *const texts[STATEMENTS] = {
    [GET] = "SELECT value FROM kept WHERE kind = ?2 AND key = ?3 AND expires_ms > ?1",
    /* REPLACE would move the row, and so change twice as many pages. */
    [PUT] = ("INSERT INTO kept VALUES (?2, ?3, ?4, ?5) ON CONFLICT (kind, key) DO UPDATE SET"
             " expires_ms = ?4, value = ?5"),
    [DELETE] = "DELETE FROM kept WHERE kind = ?2 AND key = ?3",
    [SCAN] = ("SELECT key, value FROM kept WHERE kind = ?2 AND key >= ?3"
              " AND key < CAST(?3 || x'ff' AS BLOB) AND expires_ms > ?1 ORDER BY key DESC"),
    [APPEND] = ("INSERT INTO kept VALUES (?2, CAST(?3 ||"
                " printf('%016x', (SELECT max(rowid) FROM kept)) AS BLOB), ?4, ?5)"),
    [WITHDRAW] = "DELETE FROM kept WHERE rowid = ?5",
    [LIST] = ("SELECT value FROM kept WHERE kind = ?2 AND key > ?3"
              " AND key < CAST(?3 || 'g' AS BLOB) AND expires_ms > ?1 ORDER BY key"),
    [WRITTEN] = ("SELECT key, value, expires_ms FROM kept INDEXED BY kept_expiry WHERE kind = ?2"
                 " AND expires_ms BETWEEN ?4 AND ?5 ORDER BY expires_ms"),
    [ADD] = ("INSERT INTO kept VALUES (?2, ?3, ?4, ?5) ON CONFLICT (kind, key) DO UPDATE SET"
             " value = iif(expires_ms > ?1, value, 0) + ?5,"
             " expires_ms = iif(expires_ms > ?1, expires_ms, ?4)"),
    [SUM] = "SELECT value FROM kept WHERE kind = ?2 AND key = ?3",
    [SWEEP] = ("DELETE FROM kept WHERE rowid IN"
               " (SELECT rowid FROM kept WHERE expires_ms <= ?1 LIMIT 2000)"),
    /* After it has read, a transaction would fail instead of waiting for the writer's lock. */
    [BEGIN] = "BEGIN IMMEDIATE",
    [COMMIT] = "COMMIT",
    [ROLLBACK] = "ROLLBACK",
};

struct state {
    const struct gateway *gateway;
    pthread_mutex_t lock;
    struct log_vfs *vfs;
    sqlite3 *db;
    int claim; /* state.db once more, for the lock that keeps a second gateway out */
    int wal;   /* the write-ahead log, which exists while db is open */
    sqlite3_stmt *statements[STATEMENTS];
    unsigned depth;       /* of the transactions of the thread that has the lock */
    int failure;          /* their first error */
    int64_t silent_until; /* No further failure is logged before this time. */
};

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
                       "%s has version %d, which no %s writes; restore a copy of it, or see "
                       "FILES in %s(8)",
                       path, version, g->program->name, g->program->name);
    return why_set(why, X4_EUNSUPP,
                   "%s has version %d, and this program knows %d; run the later %s that wrote "
                   "it, or restore a copy from before the upgrade",
                   path, version, STATE_VERSION, g->program->name);
}

/* A failure, as on a full disk, does no harm: without the number the file has version 1 too. */
static void write_version(sqlite3 *db)
{
    _Static_assert(STATE_VERSION == 1, "a later version is written in the transaction of its step");
    sqlite3_exec(db, "PRAGMA user_version = 1", NULL, NULL, NULL);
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

/* A checkpoint holds up all threads for three flushes. SQLite counts the log in pages, so small
 * ones would make that frequent. */
static int space_checkpoints(sqlite3 *db)
{
    sqlite3_stmt *q = NULL;
    const int result = sqlite3_prepare_v2(db, "PRAGMA page_size", -1, &q, NULL);

    if (!result && sqlite3_step(q) == SQLITE_ROW)
        sqlite3_wal_autocheckpoint(db, CHECKPOINT_OCTETS / sqlite3_column_int(q, 0));
    return result ? result : sqlite3_finalize(q);
}

static int open_database(struct state *s, const char *path, bool is_alone, int *version)
{
    int result = sqlite3_open_v2(path, &s->db, SQLITE_OPEN_READWRITE, log_vfs_name(s->vfs));

    if (!result)
        result = read_version(s->db, is_alone, version);
    if (!result && *version >= 0 && *version <= STATE_VERSION)
        result = sqlite3_exec(s->db, schema, NULL, NULL, NULL);
    return result ? result : space_checkpoints(s->db);
}

int state_open(struct gateway *g, struct why *why)
{
    const char *directory = conf_str(&g->node, "state");
    struct state *s = g->state = malloc(sizeof(*s));
    char path[PATH_MAX];
    int result, error, version = 0;

    if (!s)
        return why_no_memory(why);
    *s = (struct state){
        .gateway = g, .lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP, .claim = -1, .wal = -1};
    if (mkdir(directory, 0700) && errno != EEXIST)
        return why_errno(why, directory);
    snprintf(path, sizeof(path), "%s/state.db", directory);
    error = claim(s, path, why);
    if (!error)
        error = state_check(g, why);
    if (error)
        return error;
    if (log_vfs_new(NULL, &s->vfs))
        return why_no_memory(why);
    log_vfs_skip_commit_syncs(s->vfs);
    result = open_database(s, path, false, &version);
    /* A full disk has no room for state.db-shm. */
    if (result == SQLITE_IOERR || result == SQLITE_FULL) {
        sqlite3_close(s->db);
        result = open_database(s, path, true, &version);
    }
    if (version < 0 || version > STATE_VERSION) {
        keep_log(s->db);
        return refuse_version(g, path, version, why);
    }
    if (!result && !version)
        write_version(s->db);
    for (size_t i = 0; !result && i < STATEMENTS; i++)
        result = sqlite3_prepare_v2(s->db, texts[i], -1, &s->statements[i], NULL);
    if (result == SQLITE_BUSY)
        return why_set(why, X4_EBUSY, "%s is in use by another process", path);
    if (result)
        return why_set(why, X4_EIO, "%s: %s", path, sqlite3_errmsg(s->db));
    s->wal = open(sqlite3_filename_wal(sqlite3_db_filename(s->db, "main")), O_RDONLY | O_CLOEXEC);
    return s->wal < 0 ? why_errno(why, path) : X4_OK;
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
        return why_set(why, X4_ECONFIG, "%s is a backup; move it away, and give it to %s --restore",
                       path, g->program->name);
    result = sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);
    if (!result)
        result = read_version(db, true, &version);
    if (version < 0 || version > STATE_VERSION)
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
    for (size_t i = 0; i < STATEMENTS; i++)
        sqlite3_finalize((*state)->statements[i]);
    sqlite3_close((*state)->db);
    log_vfs_free(&(*state)->vfs);
    if ((*state)->wal >= 0)
        close((*state)->wal);
    if ((*state)->claim >= 0)
        close((*state)->claim);
    free(*state);
    *state = NULL;
}

static void bind_octets(sqlite3_stmt *q, enum parameter at, struct slice octets)
{
    sqlite3_bind_blob64(q, (int)at, octets.p ? (const void *)octets.p : "", octets.len,
                        SQLITE_STATIC);
}

/* A statement ignores the parameters that it does not have. */
static sqlite3_stmt *bound(struct state *s, enum statement which, const struct state_table *table,
                           struct slice key)
{
    sqlite3_stmt *q = s->statements[which];
    const int64_t now = clock_wall_ms();

    sqlite3_bind_int64(q, NOW, now);
    sqlite3_bind_text(q, KIND, table->name, -1, SQLITE_STATIC);
    bind_octets(q, KEY, key);
    sqlite3_bind_int64(q, EXPIRES, now + table->keep_ms);
    return q;
}

/* Takes the lock, which end() releases. */
static sqlite3_stmt *begin(struct state *s, enum statement which, const struct state_table *table,
                           struct slice key)
{
    pthread_mutex_lock(&s->lock);
    return bound(s, which, table, key);
}

static int check(struct state *s, int result)
{
    if (result && clock_ms() >= s->silent_until) {
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED,
                      EV_STR("detail", sqlite3_errstr(result)));
        s->silent_until = clock_ms() + (int64_t)60 * SECOND_MS;
    }
    if (result) {
        s->failure = X4_EIO;
        observe_way(s->gateway, WAY_IN, WAY_SUSPECT, NULL);
    }
    return result ? X4_EIO : X4_OK;
}

static int unlock(struct state *s, int result)
{
    const int error = check(s, result);

    pthread_mutex_unlock(&s->lock);
    return error;
}

/* Releases the lock, and returns the result of the statement's step. */
static int end(struct state *s, sqlite3_stmt *q)
{
    return unlock(s, sqlite3_reset(q));
}

static int run(sqlite3_stmt *q)
{
    sqlite3_step(q);
    return sqlite3_reset(q);
}

int state_get(struct state *s, const struct state_table *table, struct slice key,
              struct arena *arena, struct slice *value)
{
    sqlite3_stmt *q = begin(s, GET, table, key);
    int error = X4_ENOTFOUND;

    if (sqlite3_step(q) == SQLITE_ROW) {
        const void *p = sqlite3_column_blob(q, 0);

        *value =
            arena_dup(arena, p ? slice_make(p, (size_t)sqlite3_column_bytes(q, 0)) : SLICE_LIT(""));
        error = value->p ? X4_OK : X4_ENOMEM;
    }
    return end(s, q) ? X4_EIO : error;
}

int state_put(struct state *s, const struct state_table *table, struct slice key,
              struct slice value)
{
    return state_put_all(s, &(struct state_row){table, key, value}, 1);
}

void state_begin(struct state *s)
{
    pthread_mutex_lock(&s->lock);
    if (s->depth++ == 0)
        s->failure = check(s, run(s->statements[BEGIN]));
}

int state_end(struct state *s, int error)
{
    error = s->failure = s->failure ? s->failure : error;
    if (--s->depth == 0) {
        if (!error)
            error = check(s, run(s->statements[COMMIT]));
        if (!sqlite3_get_autocommit(s->db))
            run(s->statements[ROLLBACK]);
    }
    pthread_mutex_unlock(&s->lock);
    return error;
}

/* After some errors SQLite has rolled back itself, and would commit each further statement on its
 * own. So nothing is written in a transaction that has failed. */
static int write_rows(struct state *s, enum statement which, const struct state_row *rows,
                      size_t count)
{
    state_begin(s);
    for (size_t i = 0; !s->failure && i < count; i++) {
        sqlite3_stmt *q = bound(s, which, rows[i].table, rows[i].key);

        bind_octets(q, VALUE, rows[i].value);
        check(s, run(q));
    }
    return state_end(s, X4_OK);
}

int state_put_all(struct state *s, const struct state_row *rows, size_t count)
{
    return write_rows(s, PUT, rows, count);
}

int state_delete(struct state *s, const struct state_table *table, struct slice key)
{
    return write_rows(s, DELETE, &(struct state_row){table, key}, 1);
}

static struct slice column(sqlite3_stmt *q, int n)
{
    const void *p = sqlite3_column_blob(q, n);

    return p ? slice_make(p, (size_t)sqlite3_column_bytes(q, n)) : SLICE_LIT("");
}

int state_scan(struct state *s, const struct state_table *table, struct slice prefix,
               bool (*visit)(void *ctx, struct slice key, struct slice value), void *ctx)
{
    sqlite3_stmt *q = begin(s, SCAN, table, prefix);

    while (sqlite3_step(q) == SQLITE_ROW && visit(ctx, column(q, 0), column(q, 1)))
        continue;
    return end(s, q);
}

/* Flushing the write-ahead log is all that a commit leaves out. It is done here without the lock,
 * so that threads can share a flush. */
int state_flush(struct state *s)
{
    if (fdatasync(s->wal) == 0)
        return X4_OK;
    GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED, EV_STR("detail", strerror(errno)));
    return X4_EIO;
}

int state_try(struct state *s, struct why *why)
{
    static const uint8_t filling[PIECE];

    if (state_put(s, &no_table, SLICE_NONE, slice_make(filling, sizeof(filling))) ||
        state_delete(s, &no_table, SLICE_NONE) || state_flush(s))
        return why_set(why, X4_EIO, "it cannot write to %s, whose disk may be full",
                       conf_str(&s->gateway->node, "state"));
    return X4_OK;
}

int64_t state_append(struct state *s, const struct state_table *table, struct slice key,
                     const struct buf *entry)
{
    sqlite3_stmt *q;
    int64_t number;

    if (entry->error)
        return entry->error;
    q = begin(s, APPEND, table, key);
    bind_octets(q, VALUE, buf_view(entry));
    sqlite3_step(q);
    number = sqlite3_last_insert_rowid(s->db);
    return end(s, q) ? X4_EIO : number;
}

void state_withdraw(struct state *s, int64_t entry)
{
    sqlite3_stmt *q = begin(s, WITHDRAW, &no_table, SLICE_NONE);

    sqlite3_bind_int64(q, VALUE, entry);
    unlock(s, run(q));
}

int state_list(struct state *s, const struct state_table *table, struct slice key, struct buf *out)
{
    sqlite3_stmt *q = begin(s, LIST, table, key);

    while (sqlite3_step(q) == SQLITE_ROW) {
        const void *p = sqlite3_column_blob(q, 0);

        if (p)
            buf_append(out, p, (size_t)sqlite3_column_bytes(q, 0));
    }
    return end(s, q) ? X4_EIO : out->error;
}

int state_written(struct state *s, const struct state_table *table, struct time_span span,
                  struct buf *out)
{
    sqlite3_stmt *q = begin(s, WRITTEN, table, SLICE_NONE);

    sqlite3_bind_int64(q, EXPIRES, span.from_ms + table->keep_ms);
    sqlite3_bind_int64(q, VALUE, span.until_ms + table->keep_ms);
    while (sqlite3_step(q) == SQLITE_ROW) {
        pack_number(out, sqlite3_column_int64(q, 2) - table->keep_ms);
        pack_octets(out, column(q, 0));
        pack_octets(out, column(q, 1));
    }
    return end(s, q) ? X4_EIO : out->error;
}

int64_t state_add(struct state *s, const struct state_table *table, struct slice key,
                  int64_t amount)
{
    sqlite3_stmt *q = begin(s, ADD, table, key);
    int64_t sum = 0;
    int result;

    sqlite3_bind_int64(q, VALUE, amount);
    result = run(q);
    if (result)
        return unlock(s, result);
    q = bound(s, SUM, table, key);
    if (sqlite3_step(q) == SQLITE_ROW)
        sum = sqlite3_column_int64(q, 0);
    return end(s, q) ? X4_EIO : sum;
}

void state_sweep(struct state *s)
{
    unlock(s, run(begin(s, SWEEP, &no_table, SLICE_NONE)));
}

int why_no_state(struct why *why)
{
    return why_set(why, X4_EIO, "the gateway's state cannot be used");
}
