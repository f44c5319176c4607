/* SPDX-License-Identifier: Apache-2.0 */
/* Manages SQLite's write-ahead log: checks it for damage and rewrites it at opening, runs the
 * checkpoints that move its frames into the database, suspends those during a backup, and empties
 * the log when it holds secrets. The rule behind most of this is that a frame which SQLite regards
 * as moved must be on disk in the database, because the log, its only other copy, is soon
 * overwritten. */
#include "store/sqlite/sqlite.h"
#include "store/state.h"

#include <errno.h>

enum {
    /* A checkpoint is due when the log has grown by so many pages (32 MiB): enough that pages which
     * change often, or contents that are soon deleted, are written only once, but few enough for a
     * short checkpoint. */
    CHECKPOINT_PAGES = 8192,
    CHECKPOINT_PAGES_LEAST = 256,
    LOG_SHARE = 8, /* the log may grow by this fraction of the free space before it is moved */
    REWRITE_OCTETS = 256 * 1024,
    WIPE_WAIT_MS = 100, /* for readers of other processes: the store's own take less time */
};

/* The index of the log, see https://sqlite.org/walformat.html. */
enum {
    INDEX_REGION = 32 * 1024,
    INDEX_VERSION_AT = 0,
    INDEX_VERSION = 3007000,
    INDEX_MOVED_AT = 96, /* nBackfill: frames that are already in the database */
    LOCK_CHECKPOINT = 1,
};

/* ---- opening --------------------------------------------------------------------------------- */

int log_examine(struct engine_sqlite *e, char *text)
{
    int rc;

    e->audit = (struct log_audit){.files = e->files, .database = e->path};
    rc = log_audit_settle(&e->audit);
    return rc < 0 ? files_error(rc, e->log_path, text, ENGINE_TEXT) : X4_OK;
}

const struct log_audit *store_log_audit(const struct store *store)
{
    return store->engine->ops == &engine_sqlite ? &sqlite_of(store->engine)->audit : NULL;
}

/* Writes the same octets at the same offsets, so that readers see no change and a full disk has
 * space for it. */
static int rewrite(const struct store_files *files, int file, uint8_t *octets)
{
    int64_t at = 0;

    for (;;) {
        const int64_t n = files->read(files->ctx, file, octets, REWRITE_OCTETS, at);
        int rc;

        if (n <= 0)
            return n < 0 ? (int)n : files->sync(files->ctx, file);
        rc = files->write(files->ctx, file, slice_make(octets, (size_t)n), at);
        if (rc < 0)
            return rc;
        at += n;
    }
}

int log_rewrite(struct engine_sqlite *e, char *text)
{
    const struct store_files *files = e->files;
    uint8_t *octets;
    int file;
    int rc;

    if (files->exists(files->ctx, e->log_path) < 0)
        return X4_OK;
    octets = sqlite3_malloc(REWRITE_OCTETS); /* there may be passwords in it */
    file = octets ? files->open(files->ctx, e->log_path, true) : -ENOMEM;
    rc = file;
    if (file >= 0) {
        rc = rewrite(files, file, octets);
        files->close(files->ctx, file);
    }
    sqlite3_free(octets);
    return rc < 0 ? files_error(rc, e->log_path, text, ENGINE_TEXT) : X4_OK;
}

/* ---- what SQLite takes for moved ------------------------------------------------------------- */

static sqlite3_file *file_of(struct conn *c)
{
    sqlite3_file *file = NULL;

    if (c->db)
        sqlite3_file_control(c->db, "main", SQLITE_FCNTL_FILE_POINTER, &file);
    return file && file->pMethods && file->pMethods->iVersion >= 2 ? file : NULL;
}

int log_move_again(struct conn *c)
{
    const int exclusive = SQLITE_SHM_EXCLUSIVE;
    sqlite3_file *file = file_of(c);
    volatile void *index = NULL;
    int rc;

    if (!file || file->pMethods->xShmMap(file, 0, INDEX_REGION, 0, &index) != SQLITE_OK || !index)
        return X4_OK; /* no index: SQLite recreates it from the log */
    if (*(volatile uint32_t *)(volatile void *)((volatile uint8_t *)index + INDEX_VERSION_AT) !=
        INDEX_VERSION)
        return conn_refuse(c, X4_EIO, "the write-ahead log index has an unknown version: SQLite",
                           sqlite3_libversion_number());
    rc = file->pMethods->xShmLock(file, LOCK_CHECKPOINT, 1, SQLITE_SHM_LOCK | exclusive);
    if (rc != SQLITE_OK)
        return conn_refuse(
            c, X4_EIO, "another program is checkpointing the write-ahead log: SQLite error", rc);
    __atomic_store_n(
        (volatile uint32_t *)(volatile void *)((volatile uint8_t *)index + INDEX_MOVED_AT), 0,
        __ATOMIC_SEQ_CST);
    file->pMethods->xShmLock(file, LOCK_CHECKPOINT, 1, SQLITE_SHM_UNLOCK | exclusive);
    return X4_OK;
}

/* SQLite flushes the database only when a checkpoint reaches the end of the log, but also counts
 * the frames moved before as done. If they were lost, they would not be moved again. */
static int sync_database(struct conn *c)
{
    sqlite3_file *file = file_of(c);
    int rc = file ? file->pMethods->xSync(file, SQLITE_SYNC_NORMAL) : SQLITE_OK;

    return rc == SQLITE_OK ? X4_OK : conn_file_error(c, rc);
}

/* ---- checkpoints ----------------------------------------------------------------------------- */

static int note_length(void *ctx, sqlite3 *db, const char *name, int pages)
{
    struct engine_sqlite *e = ctx;

    (void)db;
    (void)name;
    if (pages < e->wal_checked)
        e->wal_checked = 0; /* the log has started again from the beginning */
    e->wal_commits = pages < e->wal_pages ? 1 : e->wal_commits + 1;
    e->wal_pages = pages;
    return SQLITE_OK;
}

void log_watch(struct engine_sqlite *e)
{
    sqlite3_wal_hook(e->writer.db, note_length, e);
}

int64_t log_octets(const struct engine_sqlite *e)
{
    return e->wal_pages > 0 ? LOG_HEAD + e->wal_pages * (FRAME_HEAD + e->page_size) : 0;
}

static bool exceeds_share(const struct engine_sqlite *e, int pages, int64_t available)
{
    return pages * e->page_size > available / LOG_SHARE;
}

bool log_is_long(const struct engine_sqlite *e)
{
    const int grown = e->wal_pages - e->wal_checked;

    return grown >= (e->checkpoint_pages ? e->checkpoint_pages : CHECKPOINT_PAGES) ||
           (grown >= CHECKPOINT_PAGES_LEAST && exceeds_share(e, grown, space_spare(e)));
}

/* ---- backups --------------------------------------------------------------------------------- */

/* Is a backup reading the files? Then the log must not be moved, unless the store itself needs the
 * space. */
static bool log_is_held(struct engine_sqlite *e)
{
    int held = BACKUP_HELD;

    if (atomic_load(&e->hold) != BACKUP_HELD)
        return false;
    /* A backup is worth more than the reserve for other services. */
    const bool is_too_long = e->wal_pages >= CHECKPOINT_PAGES_LEAST &&
                             exceeds_share(e, e->wal_pages, sqlite_free_space(&e->base));

    if (!e->full && !is_too_long)
        return true;
    atomic_compare_exchange_strong(&e->hold, &held, BACKUP_LOST);
    return false;
}

void log_hold(struct engine_sqlite *e)
{
    const struct store_files *files = e->files;
    struct store_snapshot *b = e->backup;
    const int64_t contents = files->size(files->ctx, e->contents.file);
    const int64_t end = (int64_t)e->contents.end * LIMIT_CHUNK;

    b->files = files;
    b->file[0] = (struct backup_file){"store.db", e->file, files->size(files->ctx, e->file)};
    /* The log is included even if it is empty, so that unpacking replaces an existing one. */
    b->file[1] =
        (struct backup_file){"store.db-wal", files->open(files->ctx, e->log_path, false), 0};
    b->file[1].size = log_octets(e);
    b->file[2] =
        (struct backup_file){"contents", e->contents.file, contents < end ? contents : end};
    b->hold = &e->hold;
    atomic_store(&e->hold, BACKUP_HELD);
    e->backup = NULL;
}

/* ---- checkpoints ----------------------------------------------------------------------------- */

static int has_begun_anew(struct engine_sqlite *e)
{
    e->wal_checked = 0;
    e->wal_pages = 0;
    e->wal_commits = 0;
    space_after_checkpoint(e);
    return space_limit_log(e);
}

/* Moves the log into the database. This runs on the writer's own thread, because only then can the
 * checkpoint reach the end of the log, so that the next commit starts the log from its beginning.
 * Readers do not wait for it. A long read can keep it from finishing; then it is repeated when the
 * log has grown by the same amount again. */
int log_checkpoint(struct engine_sqlite *e)
{
    struct conn *c = &e->writer;
    int pages = 0;
    int moved = 0;
    int rc;

    if (log_is_held(e))
        return X4_OK;
    rc = sqlite3_wal_checkpoint_v2(c->db, NULL, SQLITE_CHECKPOINT_PASSIVE, &pages, &moved);
    e->wal_checked = e->wal_pages;
    if (rc != SQLITE_OK)
        return rc == SQLITE_BUSY ? X4_OK : conn_error(c);
    if (moved < pages)
        return sync_database(c);
    return has_begun_anew(e);
}

int log_wipe(struct engine_sqlite *e)
{
    struct conn *c = &e->writer;
    int rc;

    if (log_is_held(e))
        return X4_OK;
    sqlite3_busy_timeout(c->db, WIPE_WAIT_MS);
    rc = sqlite3_wal_checkpoint_v2(c->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    sqlite3_busy_timeout(c->db, CONN_BUSY_MS);
    if (rc != SQLITE_OK)
        return rc == SQLITE_BUSY ? sync_database(c) : conn_error(c);
    e->secret = false;
    return has_begun_anew(e);
}
