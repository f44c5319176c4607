/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/state.h"

#include "base/units.h"
#include "clock/clock.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define DAYS(n) ((int64_t)(n)*DAY_MS)
#define FOREVER (INT64_MAX / 2)

/* Of the table and of all its rows, also those of mixer/rows.h. It is SQLite's user_version; a file
 * without one, where that is 0, has version 1. */
enum { STATE_VERSION = 1 };

static const struct table {
    const char *name;
    int64_t keep_ms;
} tables[STATE_TABLES] = {
    [MIXER_IDS] = {"ids", DAYS(MIXER_IDS_DAYS)},
    [MIXER_SENT] = {"sent", DAYS(MIXER_SENT_DAYS)},
    [MIXER_ALIASES] = {"aliases", FOREVER},
    [STATE_DONE] = {"done", DAYS(14)}, /* longer than an MTA repeats a message */
    [STATE_ATTEMPTS] = {"attempts", DAYS(14)},
    [STATE_OFFERS] = {"offers", DAYS(14)},
    [STATE_VERSIONS] = {"versions", DAYS(15)}, /* renewed daily while in use */
    [STATE_FAILURES] = {"failures", DAYS(14)},
    [STATE_RATES] = {"rates", (int64_t)60 * SECOND_MS},
    [STATE_SETTINGS] = {"settings", FOREVER},
};

static const char schema[] =
    "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
    "PRAGMA journal_size_limit = 8388608; PRAGMA temp_store = MEMORY; BEGIN EXCLUSIVE;"
    "CREATE TABLE IF NOT EXISTS kept (kind TEXT NOT NULL, key BLOB NOT NULL,"
    " expires_ms INTEGER NOT NULL, value NOT NULL, UNIQUE (kind, key));"
    "CREATE INDEX IF NOT EXISTS kept_expiry ON kept (expires_ms); COMMIT";

enum parameter { NOW = 1, KIND, KEY, EXPIRES, VALUE };
enum statement {
    GET,
    PUT,
    APPEND,
    WITHDRAW,
    LIST,
    ADD,
    SWEEP,
    BEGIN,
    COMMIT,
    ROLLBACK,
    STATEMENTS
};
static const char *const texts[STATEMENTS] = {
    [GET] = "SELECT value FROM kept WHERE kind = ?2 AND key = ?3 AND expires_ms > ?1",
    [PUT] = "REPLACE INTO kept VALUES (?2, ?3, ?4, ?5)",
    [APPEND] = ("INSERT INTO kept VALUES (?2, CAST(?3 ||"
                " printf('%016x', (SELECT max(rowid) FROM kept)) AS BLOB), ?4, ?5)"),
    [WITHDRAW] = "DELETE FROM kept WHERE rowid = ?5",
    [LIST] = ("SELECT value FROM kept WHERE kind = ?2 AND key > ?3"
              " AND key < CAST(?3 || 'g' AS BLOB) AND expires_ms > ?1 ORDER BY key"),
    [ADD] = ("INSERT INTO kept VALUES (?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE SET"
             " value = iif(expires_ms > ?1, value, 0) + ?5,"
             " expires_ms = iif(expires_ms > ?1, expires_ms, ?4) RETURNING value"),
    [SWEEP] = ("DELETE FROM kept WHERE rowid IN"
               " (SELECT rowid FROM kept WHERE expires_ms <= ?1 LIMIT 2000)"),
    [BEGIN] = "BEGIN",
    [COMMIT] = "COMMIT",
    [ROLLBACK] = "ROLLBACK",
};

struct state {
    const struct gateway *gateway;
    pthread_mutex_t lock;
    sqlite3 *db;
    int wal; /* its write-ahead log, which stays while db is open */
    sqlite3_stmt *statements[STATEMENTS];
    int64_t silent_until; /* about failures */
};

/* Writes nothing. From this reading on the file is locked, so its version cannot change. */
static int read_version(sqlite3 *db, int *version)
{
    sqlite3_stmt *q = NULL;
    int result = sqlite3_exec(db, "PRAGMA locking_mode = EXCLUSIVE", NULL, NULL, NULL);

    if (!result)
        result = sqlite3_prepare_v2(db, "PRAGMA user_version", -1, &q, NULL);
    if (!result && sqlite3_step(q) == SQLITE_ROW)
        *version = sqlite3_column_int(q, 0);
    return result ? result : sqlite3_finalize(q);
}

/* Closing would move what a killed gateway has left in the log into the file. */
static void keep_log(sqlite3 *db)
{
    struct stat wal;

    if (stat(sqlite3_filename_wal(sqlite3_db_filename(db, "main")), &wal) == 0 && wal.st_size > 0)
        sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
}

static int refuse_version(const char *path, int version, struct why *why)
{
    if (version < 0)
        return why_set(why, X4_EUNSUPP,
                       "%s has version %d, which no x400gw writes; restore a copy of it, or see "
                       "FILES in x400gw(8)",
                       path, version);
    return why_set(why, X4_EUNSUPP,
                   "%s has version %d, and this program knows %d; run the later x400gw that wrote "
                   "it, or restore a copy from before the upgrade",
                   path, version, STATE_VERSION);
}

/* A failure, as on a full disk, does no harm: without the number the file has version 1 too. */
static void write_version(sqlite3 *db)
{
    _Static_assert(STATE_VERSION == 1, "a later version is written in the transaction of its step");
    sqlite3_exec(db, "PRAGMA user_version = 1", NULL, NULL, NULL);
}

int state_open(struct gateway *g, struct why *why)
{
    const char *directory = conf_str(&g->node.keys, "state");
    struct state *s = g->state = malloc(sizeof(*s));
    char path[PATH_MAX];
    int result, version = 0;

    if (!s)
        return why_no_memory(why);
    *s = (struct state){.gateway = g, .lock = PTHREAD_MUTEX_INITIALIZER, .wal = -1};
    if (mkdir(directory, 0700) && errno != EEXIST)
        return why_errno(why, directory);
    snprintf(path, sizeof(path), "%s/state.db", directory);
    result = sqlite3_open(path, &s->db);
    if (!result)
        result = read_version(s->db, &version);
    if (version < 0 || version > STATE_VERSION) {
        keep_log(s->db);
        return refuse_version(path, version, why);
    }
    if (!result)
        result = sqlite3_exec(s->db, schema, NULL, NULL, NULL);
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

/* It opens the file as a start does, because a killed gateway may have left the version in the log.
 * But that log is not moved into the file, and one that is made here is removed. */
int state_check(const struct gateway *g, struct why *why)
{
    char path[PATH_MAX];
    sqlite3 *db = NULL;
    int result, version = 0, error = X4_OK;

    snprintf(path, sizeof(path), "%s/state.db", conf_str(&g->node.keys, "state"));
    result = sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);
    if (!result)
        result = read_version(db, &version);
    if (version < 0 || version > STATE_VERSION)
        error = refuse_version(path, version, why);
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
    if ((*state)->wal >= 0)
        close((*state)->wal);
    free(*state);
    *state = NULL;
}

static void bind_octets(sqlite3_stmt *q, enum parameter at, struct slice octets)
{
    sqlite3_bind_blob64(q, (int)at, octets.p ? (const void *)octets.p : "", octets.len,
                        SQLITE_STATIC);
}

/* A statement ignores the parameters that it does not have. */
static sqlite3_stmt *bound(struct state *s, enum statement which, unsigned table, struct slice key)
{
    sqlite3_stmt *q = s->statements[which];
    const int64_t now = clock_wall_ms();

    sqlite3_bind_int64(q, NOW, now);
    sqlite3_bind_text(q, KIND, tables[table].name, -1, SQLITE_STATIC);
    bind_octets(q, KEY, key);
    sqlite3_bind_int64(q, EXPIRES, now + tables[table].keep_ms);
    return q;
}

/* Takes the lock. */
static sqlite3_stmt *begin(struct state *s, enum statement which, unsigned table, struct slice key)
{
    pthread_mutex_lock(&s->lock);
    return bound(s, which, table, key);
}

static int unlock(struct state *s, int result)
{
    if (result && clock_ms() >= s->silent_until) {
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED,
                      EV_STR("detail", sqlite3_errstr(result)));
        s->silent_until = clock_ms() + (int64_t)60 * SECOND_MS;
    }
    pthread_mutex_unlock(&s->lock);
    return result ? X4_EIO : X4_OK;
}

/* Releases the lock. Returns the result of the statement's step. */
static int end(struct state *s, sqlite3_stmt *q)
{
    return unlock(s, sqlite3_reset(q));
}

static int run(sqlite3_stmt *q)
{
    sqlite3_step(q);
    return sqlite3_reset(q);
}

int state_get(struct state *s, unsigned table, struct slice key, struct arena *arena,
              struct slice *value)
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

int state_put(struct state *s, unsigned table, struct slice key, struct slice value)
{
    return state_put_all(s, &(struct state_row){table, key, value}, 1);
}

int state_put_all(struct state *s, const struct state_row *rows, size_t count)
{
    int result;

    pthread_mutex_lock(&s->lock);
    result = run(s->statements[BEGIN]);
    for (size_t i = 0; !result && i < count; i++) {
        sqlite3_stmt *q = bound(s, PUT, rows[i].table, rows[i].key);

        bind_octets(q, VALUE, rows[i].value);
        result = run(q);
    }
    if (!result)
        result = run(s->statements[COMMIT]);
    if (!sqlite3_get_autocommit(s->db)) /* after some errors SQLite has done so itself */
        run(s->statements[ROLLBACK]);
    return unlock(s, result);
}

/* This is all that "synchronous = FULL" would add. Without the lock, threads share their flushes.
 */
int state_flush(struct state *s)
{
    if (fdatasync(s->wal) == 0)
        return X4_OK;
    GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_STATE_FAILED, EV_STR("detail", strerror(errno)));
    return X4_EIO;
}

int64_t state_append(struct state *s, unsigned table, struct slice key, const struct buf *entry)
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
    sqlite3_stmt *q = begin(s, WITHDRAW, 0, SLICE_NONE);

    sqlite3_bind_int64(q, VALUE, entry);
    sqlite3_step(q);
    end(s, q);
}

int state_list(struct state *s, unsigned table, struct slice key, struct buf *out)
{
    sqlite3_stmt *q = begin(s, LIST, table, key);

    while (sqlite3_step(q) == SQLITE_ROW) {
        const void *p = sqlite3_column_blob(q, 0);

        if (p)
            buf_append(out, p, (size_t)sqlite3_column_bytes(q, 0));
    }
    return end(s, q) ? X4_EIO : out->error;
}

int64_t state_add(struct state *s, unsigned table, struct slice key, int64_t amount)
{
    sqlite3_stmt *q = begin(s, ADD, table, key);
    int64_t sum = 0;

    sqlite3_bind_int64(q, VALUE, amount);
    while (sqlite3_step(q) == SQLITE_ROW)
        sum = sqlite3_column_int64(q, 0);
    return end(s, q) ? X4_EIO : sum;
}

void state_sweep(struct state *s)
{
    sqlite3_stmt *q = begin(s, SWEEP, 0, SLICE_NONE);

    sqlite3_step(q);
    end(s, q);
}

int why_no_state(struct why *why)
{
    return why_set(why, X4_EIO, "the gateway's state cannot be used");
}

static int memory_get(void *ctx, enum mixer_table table, struct slice key, struct arena *arena,
                      struct slice *value)
{
    return state_get(ctx, table, key, arena, value);
}

static int memory_put(void *ctx, enum mixer_table table, struct slice key, struct slice value)
{
    return state_put(ctx, table, key, value);
}

struct mixer_memory state_memory(struct state *s)
{
    return (struct mixer_memory){.get = memory_get, .put = memory_put, .ctx = s};
}
