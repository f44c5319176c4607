/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/sqlite_conn.h"

#include "store/sql_template.h"
#include "store/sqlite/log_vfs.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

static int map_error(int extended)
{
    if (extended == SQLITE_IOERR_NOMEM)
        return X4_ENOMEM;
    switch (extended & 0xff) {
    case SQLITE_OK:
    case SQLITE_ROW:
    case SQLITE_DONE: return X4_OK;
    case SQLITE_FULL:
    case SQLITE_TOOBIG: return X4_EFULL;
    case SQLITE_NOMEM: return X4_ENOMEM;
    case SQLITE_BUSY:
    case SQLITE_LOCKED: return X4_EBUSY;
    case SQLITE_READONLY: return X4_EREADONLY;
    case SQLITE_PERM:
    case SQLITE_AUTH: return X4_EDENIED;
    case SQLITE_CONSTRAINT: return X4_EEXIST;
    default: return X4_EIO;
    }
}

/* cause: errno, 0: unknown. */
static void note_text(struct conn *c, const char *what, int cause, int code)
{
    const char *name = c->db ? sqlite3_db_filename(c->db, "main") : NULL;

    snprintf(c->text, sizeof(c->text), "%s: %s%s%s (SQLite error %d)", name ? name : "store", what,
             cause ? ": " : "", cause ? strerror(cause) : "", code);
}

int conn_error(struct conn *c)
{
    const int code = c->db ? sqlite3_extended_errcode(c->db) : SQLITE_NOMEM;
    const int error = map_error(code);

    note_text(c, c->db ? sqlite3_errmsg(c->db) : "out of memory", log_vfs_errno(c->db, code), code);
    return error ? error : X4_EIO;
}

int conn_file_error(struct conn *c, int code)
{
    note_text(c, sqlite3_errstr(code), errno, code);
    return map_error(code);
}

/* SQLite opens a file read-only if it cannot be written, without saying why. */
static int check_writable(struct conn *c, const char *path)
{
    sqlite3_vfs *vfs = NULL;
    int writable = 0;
    int cause;

    if (sqlite3_db_readonly(c->db, "main") != 1)
        return X4_OK;
    sqlite3_file_control(c->db, "main", SQLITE_FCNTL_VFS_POINTER, &vfs);
    errno = 0;
    if (vfs)
        vfs->xAccess(vfs, path, SQLITE_ACCESS_READWRITE, &writable);
    cause = errno ? errno : EROFS;
    note_text(c, "cannot be written", cause, SQLITE_READONLY);
    return x4_error_of_errno(cause);
}

void conn_keep_log(struct conn *c)
{
    if (c->db)
        sqlite3_db_config(c->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
}

int conn_exec(struct conn *c, const char *sql)
{
    return sqlite3_exec(c->db, sql, NULL, NULL, NULL) == SQLITE_OK ? X4_OK : conn_error(c);
}

void conn_rollback(struct conn *c)
{
    /* After some errors SQLite has already rolled back. A rollback cannot fail otherwise: what is
     * not committed does not exist. */
    if (c->db && !sqlite3_get_autocommit(c->db))
        sqlite3_exec(c->db, "ROLLBACK", NULL, NULL, NULL);
}

int conn_finish(struct conn *c, int result)
{
    const int rc = result ? result : conn_exec(c, "COMMIT");

    conn_rollback(c);
    return rc;
}

int conn_changes(const struct conn *c)
{
    return sqlite3_changes(c->db);
}

int conn_prepare(struct conn *c, const char *sql, unsigned flags, sqlite3_stmt **out)
{
    char *text = sql_template_expand(&(struct sql_template){sql, .schema = INT_MAX});
    int rc = X4_OK;

    if (!text)
        rc = conn_file_error(c, SQLITE_NOMEM);
    else if (sqlite3_prepare_v3(c->db, text, -1, flags, out, NULL) != SQLITE_OK)
        rc = conn_error(c);
    free(text);
    return rc;
}

int conn_refuse(struct conn *c, int error, const char *what, int64_t id)
{
    snprintf(c->text, sizeof(c->text), "%s %lld", what, (long long)id);
    return error;
}

/* The SQL function local_id(), which is much faster than INSTR() and SUBSTR(). The schema must not
 * use it, so that other programs can open the database. */
static void local_id(sqlite3_context *call, [[maybe_unused]] int count, sqlite3_value **values)
{
    const void *text = sqlite3_value_blob(values[0]);
    const struct slice id =
        store_local_id(slice_make(text ? text : "", (size_t)sqlite3_value_bytes(values[0])));

    sqlite3_result_text(call, (const char *)id.p, (int)id.len, SQLITE_TRANSIENT);
}

int conn_open(struct conn *c, const char *path, const char *vfs, int flags, const char *setup)
{
    int rc;

    *c = (struct conn){.db = NULL};
    rc = sqlite3_open_v2(path, &c->db, flags | SQLITE_OPEN_NOMUTEX, vfs);
    if (rc == SQLITE_OK)
        rc = sqlite3_create_function(c->db, "local_id", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC, NULL,
                                     local_id, NULL, NULL);
    if (rc != SQLITE_OK) {
        rc = conn_error(c);
    } else {
        sqlite3_extended_result_codes(c->db, 1);
        sqlite3_busy_timeout(c->db, CONN_BUSY_MS);
        rc = flags & SQLITE_OPEN_READWRITE ? check_writable(c, path) : X4_OK;
        if (!rc)
            rc = conn_exec(c, setup);
    }
    if (rc)
        conn_close(c);
    return rc;
}

void conn_close(struct conn *c)
{
    assert(!c->running);
    for (int i = 0; i < SQL_COUNT; i++) {
        sqlite3_finalize(c->cached[i]);
        c->cached[i] = NULL;
    }
    sqlite3_close(c->db);
    c->db = NULL;
}

/* ---- executions ------------------------------------------------------------------------------ */

static void end_reading(struct readers *readers)
{
    uint_fast64_t seen = readers->state;

    assert(seen % READERS_IDLE_ONCE > 0);
    while (!atomic_compare_exchange_weak(
        &readers->state, &seen, seen - 1 + (seen % READERS_IDLE_ONCE == 1 ? READERS_IDLE_ONCE : 0)))
        ;
}

static void note(struct query *q, int rc)
{
    if (rc != SQLITE_OK && !q->error)
        q->error = conn_error(q->conn);
}

static void bind_int(struct query *q, int64_t value)
{
    note(q, sqlite3_bind_int64(q->stmt, ++q->bound, value));
}

static void bind_octets(struct query *q, struct slice value, bool is_binary)
{
    const char *p = value.p ? (const char *)value.p : "";

    if (is_binary)
        note(q, sqlite3_bind_blob64(q->stmt, ++q->bound, p, value.len, SQLITE_STATIC));
    else
        note(q, sqlite3_bind_text64(q->stmt, ++q->bound, p, value.len, SQLITE_STATIC, SQLITE_UTF8));
}

static void bind_columns(struct query *q, const struct record_shape *shape, const void *record)
{
    for (const struct record_field *f = shape->fields; f->size; f++) {
        if (f->use == RECORD_COLUMN && f->is_slice)
            bind_octets(q, record_slice(f, record), f->is_binary);
        else if (f->use == RECORD_COLUMN)
            bind_int(q, record_number(f, record));
    }
}

static void bind_value(struct query *q, const struct sql_value *v)
{
    if (v->as == BIND_INT)
        bind_int(q, v->number);
    else if (v->as == BIND_COLUMNS)
        bind_columns(q, v->shape, v->record);
    else if (v->as == BIND_BLOB_OR_NULL && !slice_present(v->octets))
        note(q, sqlite3_bind_null(q->stmt, ++q->bound));
    else
        bind_octets(q, v->octets, v->as != BIND_TEXT);
}

struct query query_begin(struct conn *c, enum sql_id id, const struct sql_value *values)
{
    struct query q = {.conn = c, .id = id, .stmt = c->cached[id]};

    c->cached[id] = NULL;
    if (c->running++ == 0 && c->readers)
        c->readers->state++;
    if (!q.stmt)
        q.error = conn_prepare(c, sql_text[id], SQLITE_PREPARE_PERSISTENT, &q.stmt);
    for (; values && values->as != BIND_END && !q.error; values++)
        bind_value(&q, values);
    return q;
}

bool query_row(struct query *q)
{
    int rc = q->error ? SQLITE_DONE : sqlite3_step(q->stmt);

    if (rc != SQLITE_ROW && rc != SQLITE_DONE)
        q->error = conn_error(q->conn);
    q->column = 0;
    return rc == SQLITE_ROW;
}

int64_t query_get_int(const struct query *q, int column)
{
    return sqlite3_column_int64(q->stmt, column);
}

struct slice query_get(const struct query *q, int column)
{
    sqlite3_value *value = sqlite3_column_value(q->stmt, column);
    const void *p = sqlite3_value_blob(value);
    const int len = sqlite3_value_bytes(value);

    if (!p && sqlite3_value_type(value) != SQLITE_NULL)
        p = ""; /* SQLite returns NULL for empty values */
    return slice_make(p, p ? (size_t)len : 0);
}

void *query_take(void *query, const struct record_shape *shape, void *record)
{
    struct query *q = query;

    for (const struct record_field *f = shape->fields; f->size; f++) {
        if (f->use != RECORD_MEMBER && f->is_slice)
            record_set_slice(f, record, query_get(q, q->column++));
        else if (f->use != RECORD_MEMBER)
            record_set_number(f, record, query_get_int(q, q->column++));
    }
    return record;
}

int query_end(struct query *q)
{
    struct conn *c = q->conn;

    sqlite3_reset(q->stmt);
    if (c->cached[q->id])
        sqlite3_finalize(q->stmt);
    else
        c->cached[q->id] = q->stmt;
    q->stmt = NULL;
    if (--c->running == 0 && c->readers)
        end_reading(c->readers);
    return q->error;
}

int query_end_with(struct query *q, int result)
{
    const int rc = query_end(q);

    return rc ? rc : result;
}

int query_run(struct query q)
{
    while (query_row(&q))
        ;
    return query_end(&q);
}

int query_find(struct query q)
{
    return query_end_with(&q, query_row(&q) ? X4_OK : X4_ENOTFOUND);
}

int query_number(struct query q, int64_t *value)
{
    if (query_row(&q))
        *value = query_get_int(&q, 0);
    return query_end(&q);
}

int query_scan(struct query q, struct scan *scan)
{
    while (query_row(&q) && scan_row(scan, query_take, &q))
        ;
    return query_end(&q);
}
