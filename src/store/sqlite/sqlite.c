/* SPDX-License-Identifier: Apache-2.0 */
/* The sqlite engine: one database with a write-ahead log, one connection for writing and one for
 * reading. With synchronous=FULL the log is flushed at every commit, and one commit serves a group
 * of transactions. */
#include "store/sqlite/sqlite.h"

#include "os/clock/clock.h"
#include "store/sqlite/btrfs.h"
#include "store/sqlite/directory.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define DATABASE "store.db"

/* Pages of 4 KiB, because a small message changes about seven pages a little, and each is written
 * to the log as a whole. No mmap: an I/O error would be a signal instead of an error value. Small
 * page caches, because contents would fill any size: the writer's needs the inner pages of the
 * tables, the reader's what it is reading. Deleted data is overwritten because of passwords. The
 * log file is kept, as overwriting is cheaper than appending, and truncated after a burst:
 * space_limit_log(). engine_upkeep() runs the checkpoints. */
#define SETUP_BOTH "PRAGMA mmap_size = 0; PRAGMA temp_store = MEMORY;"
#define SETUP_WRITER                                                                               \
    "PRAGMA page_size = 4096; PRAGMA cache_size = -6144;" SETUP_BOTH                               \
    "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"                                        \
    "PRAGMA secure_delete = ON; PRAGMA cell_size_check = ON;"                                      \
    "PRAGMA wal_autocheckpoint = 0;"
#define SETUP_READER SETUP_BOTH "PRAGMA cache_size = -1024; PRAGMA query_only = ON;"

static_assert((int)LOCK_TEXT <= (int)ENGINE_TEXT && (int)CONTENTS_TEXT <= (int)ENGINE_TEXT,
              "the writer's text takes those of the lock and of the contents");

/* Epochs are seconds since 2020-01-01, so that a restored backup starts above all ids that were
 * used after it was made. An epoch is always greater than all epochs in the database. */
static const int64_t EPOCH_START_S = 1577836800;
static const int64_t EPOCH_MAX = 0x7ffffff0;

/* ---- the directory --------------------------------------------------------------------------- */

static int make_directory(const struct store_files *files, const char *path, char *text)
{
    char parent[PATH_MAX];
    char *slash;
    int rc = files->make_directory(files->ctx, path);

    if (rc == -EEXIST)
        return X4_OK;
    snprintf(parent, sizeof(parent), "%s", path);
    slash = strrchr(parent, '/');
    if (slash)
        slash[slash == parent ? 1 : 0] = 0;
    if (rc >= 0)
        rc = files->sync_directory(files->ctx, slash ? parent : ".");
    return rc < 0 ? files_error(rc, path, text, ENGINE_TEXT) : X4_OK;
}

/* Creates the database as an empty file with the right mode, which SQLite also uses for its log. */
static int make_file(struct engine_sqlite *e, const char *directory, char *text)
{
    const struct store_files *files = e->files;
    int rc = files->open(files->ctx, e->path, true);

    if (rc >= 0) {
        e->file = rc;
        rc = files->sync_directory(files->ctx, directory);
    }
    return rc < 0 ? files_error(rc, e->path, text, ENGINE_TEXT) : X4_OK;
}

/* ---- schema and epoch ------------------------------------------------------------------------ */

static int get_meta(struct conn *c, const char *name, int64_t *value)
{
    struct query q = QUERY(c, SQL_GET_META, AS_TEXT(slice_str(name)));

    if (!query_row(&q))
        return query_end_with(&q, X4_ENOTFOUND);
    *value = query_get_int(&q, 0);
    return query_end(&q);
}

static int set_meta(struct conn *c, const char *name, int64_t value)
{
    return query_run(QUERY(c, SQL_SET_META, AS_TEXT(slice_str(name)), AS_INT(value)));
}

/* 0: the database is empty. */
static int schema_version(struct conn *c, int64_t *version)
{
    *version = 0;
    if (sqlite3_table_column_metadata(c->db, "main", "meta", "value", NULL, NULL, NULL, NULL,
                                      NULL) != SQLITE_OK) {
        /* SQLITE_ERROR means that the table does not exist; other errors are real ones. */
        return (sqlite3_errcode(c->db) & 0xff) == SQLITE_ERROR ? X4_OK : conn_error(c);
    }
    return get_meta(c, "schema", version);
}

/* X4_ESTATE: only a reader cannot use it, because the writer has not brought it up to date. */
static int refuse_version(int64_t version, const char *path, char *text)
{
    const bool is_known =
        version <= SQL_SCHEMA_VERSION && (!version || version >= SQL_OLDEST_VERSION);
    const char *why = is_known                       ? "start the server once to upgrade it"
                      : version > SQL_SCHEMA_VERSION ? "it was written by a newer version"
                                                     : "it was not written by a released version";

    snprintf(text, ENGINE_TEXT, "%s has schema version %lld; this program supports %d to %d: %s",
             path, (long long)version, SQL_OLDEST_VERSION, SQL_SCHEMA_VERSION, why);
    return is_known ? X4_ESTATE : X4_EUNSUPP;
}

static int run_schemas(struct conn *c, const char *const *statements)
{
    int rc = X4_OK;

    for (; *statements && !rc; statements++)
        rc = conn_exec(c, *statements);
    return rc;
}

/* Creates or upgrades the tables, in one transaction. */
static int upgrade(struct conn *c, int64_t version)
{
    int rc = conn_exec(c, "BEGIN IMMEDIATE");

    if (!rc && version == 0)
        rc = run_schemas(c, sql_schema);
    for (; version > 0 && version < SQL_SCHEMA_VERSION && !rc; version++)
        rc = run_schemas(c, sql_steps[version]);
    if (!rc)
        rc = set_meta(c, "schema", SQL_SCHEMA_VERSION);
    return conn_finish(c, rc);
}

static int64_t clock_epoch(int64_t now_ms)
{
    int64_t epoch = now_ms / 1000 - EPOCH_START_S;

    return epoch < 0 || epoch > EPOCH_MAX ? 0 : epoch;
}

static int start_epoch(struct engine_sqlite *e, int64_t now_ms)
{
    struct conn *c = &e->writer;
    int64_t stored = 0;
    int64_t top = 0;
    int rc = conn_exec(c, "BEGIN IMMEDIATE");

    if (!rc)
        rc = get_meta(c, "epoch", &stored);
    if (!rc)
        rc = query_number(query_begin(c, SQL_MAX_ID, NULL), &top);
    e->base.epoch = (stored > top >> 32 ? stored : top >> 32) + 1;
    if (e->base.epoch < clock_epoch(now_ms))
        e->base.epoch = clock_epoch(now_ms);
    if (!rc)
        rc = set_meta(c, "epoch", e->base.epoch);
    return conn_finish(c, rc);
}

/* ---- opening --------------------------------------------------------------------------------- */

static int open_writer(struct engine_sqlite *e)
{
    int rc =
        conn_open(&e->writer, e->path, log_vfs_name(e->log), SQLITE_OPEN_READWRITE, SETUP_WRITER);

    e->log_limit = 0;
    if (!rc) {
        log_watch(e);
        rc = space_limit_log(e);
    }
    return rc;
}

/* Blocks of unfinished receptions are truncated before anything is written: on a full disk they may
 * be the only free space. */
static int claim_contents(struct engine_sqlite *e, int64_t version)
{
    int rc = content_claim_all(e);

    if (!rc && version >= SQL_PARTIALS_VERSION)
        rc = partial_restore_all(e);
    return rc || !space_is_gone(e) ? rc : contents_trim(&e->contents);
}

static int upgrade_and_start(struct engine_sqlite *e, int64_t now_ms)
{
    int64_t version;
    int rc = schema_version(&e->writer, &version);

    if (!rc && version != SQL_SCHEMA_VERSION) {
        rc = upgrade(&e->writer, version);
        e->base.former_schema = version;
    }
    if (rc && version) {
        const size_t len = strlen(e->writer.text);

        snprintf(e->writer.text + len, ENGINE_TEXT - len,
                 "; the store was not upgraded, and the previous release can still open it");
    }
    return rc ? rc : start_epoch(e, now_ms);
}

/* The last run may have used the log up to its last block. After a checkpoint it starts anew. */
static int first_commits(struct engine_sqlite *e, int64_t now_ms)
{
    int rc = upgrade_and_start(e, now_ms);

    if (rc != X4_EFULL)
        return rc;
    rc = log_checkpoint(e);
    return rc ? rc : upgrade_and_start(e, now_ms);
}

static int open_for_writing(struct engine_sqlite *e, int64_t now_ms)
{
    char *text = e->writer.text;
    int64_t version;
    int rc;

    btrfs_protect_index(e->path);
    rc = log_vfs_new(e->vfs, &e->log);
    if (rc) {
        snprintf(text, ENGINE_TEXT, "%s", x4_strerror(rc));
        return rc;
    }
    rc = open_writer(e);
    if (rc == X4_EFULL) {
        /* SQLite truncates the log's index, and a full disk may not give its blocks back. */
        conn_close(&e->writer);
        space_release_spare(e);
        rc = open_writer(e);
    }
    if (!rc)
        rc = schema_version(&e->writer, &version);
    if (!rc)
        rc = log_move_again(&e->writer);
    if (!rc && (version > SQL_SCHEMA_VERSION || (version && version < SQL_OLDEST_VERSION)))
        return refuse_version(version, e->path, text);
    if (!rc && version)
        rc = claim_contents(e, version);
    if (!rc)
        rc = first_commits(e, now_ms);
    if (!rc)
        rc = sums_open(e);
    if (!rc)
        rc = space_open(e);
    if (rc != X4_EBUSY)
        return rc;
    /* not another x400d, because we hold the lock */
    snprintf(text, ENGINE_TEXT, "%s: another program is writing to the database", e->path);
    return X4_ETIMEOUT;
}

/* The reader also keeps the log's index alive while the writer is reopened, see
 * engine_recover(). */
static int open_reader(struct engine_sqlite *e, char *text)
{
    int64_t version = 0;
    int rc = conn_open(&e->reader, e->path, e->vfs, SQLITE_OPEN_READONLY, SETUP_READER);

    if (!rc)
        rc = schema_version(&e->reader, &version);
    if (!rc && version < SQL_SUMS_VERSION)
        rc = conn_exec(&e->reader, sql_view_of_sums);
    if (!rc && version < SQL_TOTALS_VERSION)
        rc = conn_exec(&e->reader, sql_view_of_totals);
    if (rc)
        snprintf(text, ENGINE_TEXT, "%s", e->reader.text);
    else if (version < SQL_READABLE_VERSION || version > SQL_SCHEMA_VERSION)
        rc = refuse_version(version, e->path, text);
    e->schema = version;
    return rc;
}

static void engine_close(struct engine **engine)
{
    struct engine_sqlite *e = sqlite_of(*engine);

    /* SQLite removes the log by its path, where there may now be the log of another store. */
    if (path_watch_check(e->directory) != PATH_IN_PLACE)
        e->distrust = true;
    if (e->distrust) { /* the contents of the log must stay there */
        conn_keep_log(&e->reader);
        conn_keep_log(&e->writer);
    }
    if (e->secret && !e->distrust)
        (void)log_wipe(e); /* if this fails, the log is removed */
    space_before_close(e);
    conn_close(&e->reader);
    conn_close(&e->writer); /* last, because it moves the log into the database */
    if (e->file >= 0) {
        space_after_close(e);
        e->files->close(e->files->ctx, e->file);
    }
    contents_close(&e->contents);
    bitmap_free(&e->holes.pages);
    log_vfs_free(&e->log);
    lock_release(&e->lock);
    path_watch_free(&e->directory);
    checksummer_free(&e->checksummer);
    buf_free(&e->swept);
    free(e->chunk);
    free(e->path);
    free(e->log_path);
    free(e->vfs);
    free(e);
    *engine = NULL;
}

/* Until the reader is opened, all failures are explained in the writer's text. */
static int open_locked(struct engine_sqlite *e, const struct store_params *params)
{
    char *text = e->writer.text;
    const int64_t now_ms = params->now_ms ? params->now_ms : clock_wall_ms();
    const struct lock_owner owner = {.name = params->owner, .now_ms = now_ms};
    int rc = make_directory(e->files, params->directory, text);

    if (!rc && params->watch_directory && !(e->directory = path_watch_start(params->directory)))
        rc = files_error(-errno, params->directory, text, ENGINE_TEXT);
    if (!rc)
        rc = lock_take(&e->lock, params->directory, &owner, text);
    if (!rc)
        rc = make_file(e, params->directory, text);
    if (!rc)
        rc = contents_open(&e->contents, e->files, params->directory, true, text);
    if (!rc)
        rc = log_examine(e, text);
    if (!rc)
        rc = log_rewrite(e, text);
    return rc ? rc : open_for_writing(e, now_ms);
}

static int open_unlocked(struct engine_sqlite *e, const struct store_params *params)
{
    char *text = e->writer.text;
    int rc = params->parent ? sqlite_check_directory(sqlite_of(params->parent), text) : X4_OK;

    if (rc)
        return rc;
    rc = e->files->exists(e->files->ctx, e->path);
    if (rc < 0)
        return files_error(rc, e->path, text, ENGINE_TEXT);
    return contents_open(&e->contents, e->files, params->directory, false, text);
}

static int engine_open(const struct store_params *params, struct engine **out, char *text)
{
    struct engine_sqlite *e = calloc(1, sizeof(*e));
    int rc = X4_OK;

    if (!e)
        return X4_ENOMEM;
    /* SQLite's memory statistics take a lock at each allocation, which both threads would share.
     * The call fails if a store is already open; then it has been made before. */
    (void)sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    *out = &e->base;
    e->base.ops = &engine_sqlite;
    e->files = params->files ? params->files : &files_system;
    e->checkpoint_pages = params->checkpoint_pages;
    buf_init(&e->swept, SIZE_MAX);
    e->file = -1;
    e->lock = (struct lock){.files = e->files, .file = -1};
    if (!params->directory || asprintf(&e->path, "%s/" DATABASE, params->directory) < 0)
        e->path = NULL;
    if (!e->path || asprintf(&e->log_path, "%s-wal", e->path) < 0)
        e->log_path = NULL;
    e->vfs = params->vfs ? strdup(params->vfs) : NULL;
    e->checksummer = checksummer_new();
    e->chunk = malloc(LIMIT_CHUNK);
    if (!e->log_path || (params->vfs && !e->vfs) || !e->checksummer || !e->chunk) {
        snprintf(e->writer.text, ENGINE_TEXT, "%s",
                 params->directory ? "out of memory" : "no directory");
        rc = params->directory ? X4_ENOMEM : X4_EINVAL;
    } else if (!params->read_only) {
        rc = open_locked(e, params);
    } else {
        rc = open_unlocked(e, params);
    }
    if (rc)
        snprintf(text, ENGINE_TEXT, "%s", e->writer.text);
    else
        rc = open_reader(e, text);
    if (rc)
        engine_close(out);
    else if (params->parent || !params->read_only)
        e->reader.readers = &(params->parent ? sqlite_of(params->parent) : e)->readers;
    return rc;
}

/* ---- committing ------------------------------------------------------------------------------ */

/* After a failed flush the system may have dropped the data although reads still return it, and the
 * frames of the failed commit are in the log, where recovery after a crash would regard them as
 * valid. SQLite itself ignores them, because their index, kept by the reader's connection, ends
 * before them. So the writer starts with a new connection and an empty cache and commits something
 * small. This overwrites the first of these frames, and since the checksums form a chain, the rest
 * become invalid. Frames that were moved into the database may be lost too, so they are moved
 * again. */
static int engine_recover(struct engine *engine)
{
    struct engine_sqlite *e = sqlite_of(engine);
    char why[ENGINE_TEXT];
    int rc = log_move_again(&e->writer);

    e->distrust = true;
    e->numbers_known = false;
    if (!rc)
        rc = sqlite_check_directory(e, e->writer.text);
    if (rc)
        return rc;
    snprintf(why, sizeof(why), "%s", e->writer.text);
    conn_close(&e->writer);
    rc = open_writer(e);
    if (!rc)
        rc = conn_exec(&e->writer, "UPDATE meta SET value = value + 1 WHERE name = 'fence'");
    if (!rc) {
        e->distrust = false;
        snprintf(e->writer.text, sizeof(e->writer.text), "%s", why); /* not reported yet */
    }
    return rc;
}

static int engine_begin(struct engine *engine)
{
    struct engine_sqlite *e = sqlite_of(engine);
    int rc = X4_OK;

    if (e->lock.file < 0)
        return X4_EDENIED;
    if (path_watch_state(e->directory) != PATH_IN_PLACE)
        rc = sqlite_check_directory(e, e->writer.text);
    if (!rc && e->indexes_wrong)
        rc = index_repair_rebuild(e);
    e->taking = false;
    if (!rc && e->distrust)
        rc = engine_recover(engine);
    if (!rc && e->full && e->wal_pages > 0)
        rc = log_checkpoint(e);
    e->full = false;
    if (!rc)
        rc = query_run(query_begin(&e->writer, SQL_BEGIN, NULL));
    if (!rc && !e->numbers_known) {
        rc = query_number(query_begin(&e->writer, SQL_LAST_EVENT, NULL), &e->last_event);
        if (!rc)
            rc = query_number(query_begin(&e->writer, SQL_LAST_TRACK, NULL), &e->last_track);
        e->numbers_known = !rc;
    }
    if (rc)
        conn_rollback(&e->writer);
    return rc;
}

/* Contents must be durable before the transaction that assigns them to an object. */
static int engine_commit(struct engine *engine)
{
    struct engine_sqlite *e = sqlite_of(engine);
    const bool sync = e->adopted || contents_are_due(&e->contents);
    int rc = sync ? contents_sync(&e->contents) : X4_OK;

    if (!rc && e->backup) /* A backup opens the log by its path. */
        rc = sqlite_check_directory(e, e->writer.text);
    if (!rc)
        rc = space_commit(e);
    e->full = rc == X4_EFULL;
    if (!rc) {
        if (e->backup)
            log_hold(e);
        e->contents.held = atomic_load(&e->hold) == BACKUP_HELD;
        const uint64_t readers = e->readers.state;

        contents_commit(&e->contents, readers / READERS_IDLE_ONCE, readers % READERS_IDLE_ONCE > 0);
        e->adopted = false;
    }
    return rc;
}

static void engine_rollback(struct engine *engine)
{
    struct engine_sqlite *e = sqlite_of(engine);

    conn_rollback(&e->writer);
    contents_rollback(&e->contents);
    e->numbers_known = false;
    e->adopted = false;
    e->backup = NULL;
}

static const char *engine_text(const struct engine *engine)
{
    return ((const struct engine_sqlite *)engine)->writer.text;
}

/* ---- upkeep ---------------------------------------------------------------------------------- */

int sqlite_run_alone(struct engine_sqlite *e, int (*work)(struct engine_sqlite *e))
{
    int rc = engine_begin(&e->base);

    if (rc)
        return rc;
    rc = work(e);
    if (!rc)
        rc = engine_commit(&e->base);
    if (rc)
        engine_rollback(&e->base);
    return rc;
}

static int engine_upkeep(struct engine *engine, bool *more)
{
    struct engine_sqlite *e = sqlite_of(engine);
    int rc = X4_OK;

    *more = false;
    if (e->lock.file < 0 || e->distrust || path_watch_state(e->directory) != PATH_IN_PLACE)
        return X4_OK;
    partial_free_cache(e);
    if (e->expiring)
        rc = sqlite_run_alone(e, sqlite_expire_portion);
    if (!rc && e->secret && !engine->awaited)
        rc = log_wipe(e);
    else if (!rc && log_is_long(e))
        rc = log_checkpoint(e);
    if (!rc)
        rc = reclaim_upkeep(e, more);
    if (rc == X4_EIO)
        engine_recover(engine);
    if (!rc)
        space_extend_log(e);
    space_count(e);
    *more |= e->expiring || (e->secret && engine->awaited);
    return rc;
}

const struct engine_ops engine_sqlite = {
    .open = engine_open,
    .close = engine_close,
    .begin = engine_begin,
    .apply = sqlite_apply,
    .test = sqlite_test,
    .settle = sqlite_settle,
    .commit = engine_commit,
    .rollback = engine_rollback,
    .recover = engine_recover,
    .upkeep = engine_upkeep,
    .text = engine_text,
    .read_content = sqlite_read_content,
    .read_together = sqlite_read_together,
    .get_partial = sqlite_get_partial,
    .read_partial = sqlite_read_partial,
    .get_total = sqlite_get_total,
    .scan = sqlite_scan,
    .find_unnumbered = sqlite_find_unnumbered,
    .count_numbered = sqlite_count_numbered,
    .check = sqlite_check,
    .free_space = sqlite_free_space,
    .capacity = sqlite_capacity,
    .used_space = sqlite_used_space,
    .allocation_step = TRUNK_OCTETS + SPACE_AHEAD,
    .stranded_space = sqlite_stranded_space,
    .review_space = sqlite_review_space,
};
