/* SPDX-License-Identifier: Apache-2.0 */
/* Manages the disk space of the SQLite store, so that it keeps working on a disk that is nearly
 * full. What is in the write-ahead log must fit into the database, and a queue that has filled the
 * disk must be able to drain, which also takes space: for tracking, events and reports. So blocks
 * are allocated before they are needed, and new messages are refused while some are still free.
 * This file also limits the log's size, extends the log ahead of the commits to speed up flushes,
 * and reports the used and free space. */
#include "store/sqlite/sqlite.h"

#include <errno.h>
#include <stdio.h>

enum {
    AHEAD = SPACE_AHEAD,
    LOG_LEAST = 4 * AHEAD,     /* a new log always gets so much */
    LOG_MOST = 16 * LOG_LEAST, /* and is truncated to this after a burst */
    TIGHT = 8 * LOG_MOST,      /* if less than this is free, the log is kept short */
    LOG_STEP = 1024 * 1024,    /* the log is extended by so many zeros at a time, */
    LOG_ZEROS = 64 * 1024,     /* which are written in pieces of this size */
    SMALL_COMMIT = 64 * 1024,  /* octets of log; for larger ones zeros cost more than they save */
};

/* The disk is measured through a descriptor, because the event loop measures it and a path
 * lookup could block on a hung mount. */
static int file_on_disk(const struct engine_sqlite *e)
{
    return e->file >= 0 ? e->file : e->contents.file;
}

static int64_t free_on_disk(const struct engine_sqlite *e)
{
    return e->files->free_space(e->files->ctx, file_on_disk(e));
}

int64_t space_spare(const struct engine_sqlite *e)
{
    return free_on_disk(e) - e->reclaim.reserve;
}

/* ---- the database ---------------------------------------------------------------------------- */

/* Allocates the file's blocks up to end, if the disk has so many. */
static bool take(struct engine_sqlite *e, int64_t end)
{
    const struct store_files *files = e->files;
    int rc = files->allocate(files->ctx, e->file, e->allocated, end - e->allocated);

    if (rc >= 0)
        e->allocated = end;
    return rc >= 0;
}

/* Allocates ahead for a database that will have end octets after the next checkpoint. */
static void take_ahead(struct engine_sqlite *e, int64_t end)
{
    const int64_t wanted = end + AHEAD - e->allocated;

    if (wanted <= 0)
        return;
    /* The free space is checked first, because a failed allocation makes some file systems flush
     * everything. */
    if (free_on_disk(e) >= wanted && (take(e, end + 2 * AHEAD) || take(e, end + AHEAD)))
        return;
    if (end > e->allocated && free_on_disk(e) >= end - e->allocated)
        take(e, end);
}

/* A restored copy may have holes whose pages are in the log. A checkpoint allocates them, before
 * other services can take the space. */
static int open_holes(struct engine_sqlite *e)
{
    int rc = free_pages_find_holes(e);

    log_vfs_watch_pages(e->log, free_pages_before_logging, e);
    if (rc || e->holes.pages.count == 0)
        return rc;
    rc = log_checkpoint(e);
    if (!rc)
        rc = free_pages_find_holes(e);
    if (!rc)
        rc = free_pages_fill_ahead(e, e->unused / e->page_size, AHEAD);
    return rc == X4_EFULL ? X4_OK : rc;
}

int space_open(struct engine_sqlite *e)
{
    const struct store_files *files = e->files;
    int64_t pages = 0, unused = 0;
    int rc = query_number(query_begin(&e->writer, SQL_PAGE_SIZE, NULL), &e->page_size);

    if (!rc)
        rc = query_number(query_begin(&e->writer, SQL_PAGE_COUNT, NULL), &pages);
    if (!rc)
        rc = query_number(query_begin(&e->writer, SQL_FREE_PAGES, NULL), &unused);
    if (rc)
        return rc;
    e->pages = pages;
    e->unused = unused * e->page_size;
    e->allocated = files->size(files->ctx, e->file);
    /* blocks allocated before a crash are still there, so try even on a full disk */
    for (int64_t ahead = 2 * AHEAD; ahead >= 0 && !take(e, pages * e->page_size + ahead);)
        ahead -= AHEAD / 8;
    /* If there is no space even for what is in the log, the store opens all the same. */
    if (e->allocated < pages * e->page_size)
        e->allocated = pages * e->page_size;
    e->reclaim.cannot_punch = e->page_size != SQL_PAGE_OCTETS;
    return e->reclaim.cannot_punch ? X4_OK : open_holes(e);
}

struct reservation {
    struct engine_sqlite *e;
    int64_t pages, unused;
    bool is_refused;
};

static bool reserve(void *ctx, int64_t pages)
{
    struct reservation *r = ctx;
    struct engine_sqlite *e = r->e;

    take_ahead(e, pages * e->page_size);
    r->pages = pages;
    r->is_refused = pages * e->page_size > e->allocated;
    if (e->taking && (pages - r->unused) * e->page_size + AHEAD > e->allocated)
        r->is_refused = true;
    return !r->is_refused;
}

/* Get the page count from the WAL's VFS if possible. That costs nothing, whereas SQLite recompiles
 * the page_count pragma each time. */
int space_commit(struct engine_sqlite *e)
{
    struct reservation r = {e, e->pages};
    const bool vfs_reports_pages = log_vfs_limit_commits(e->log, reserve, &r);
    int rc = query_number(query_begin(&e->writer, SQL_FREE_PAGES, NULL), &r.unused);

    if (!rc)
        rc = free_pages_fill_ahead(e, r.unused, AHEAD);
    if (rc == X4_EFULL && !e->taking)
        rc = X4_OK;
    if (!rc && !vfs_reports_pages)
        rc = query_number(query_begin(&e->writer, SQL_PAGE_COUNT, NULL), &r.pages);
    if (!rc && !vfs_reports_pages)
        reserve(&r, r.pages);
    if (!rc && !r.is_refused)
        rc = query_run(query_begin(&e->writer, SQL_COMMIT, NULL));
    log_vfs_limit_commits(e->log, NULL, NULL);
    if (r.is_refused) {
        snprintf(e->writer.text, sizeof(e->writer.text), "%s: %s", e->path, strerror(ENOSPC));
        return X4_EFULL;
    }
    e->pages = r.pages;
    e->unused = r.unused * e->page_size;
    return rc;
}

/* ---- the log --------------------------------------------------------------------------------- */

static bool is_tight(const struct engine_sqlite *e)
{
    return space_spare(e) < TIGHT;
}

bool space_is_gone(const struct engine_sqlite *e)
{
    return free_on_disk(e) < AHEAD;
}

static int open_log_file(const struct engine_sqlite *e)
{
    return e->files->open(e->files->ctx, e->log_path, true);
}

void space_release_spare(struct engine_sqlite *e)
{
    const struct store_files *files = e->files;
    const int file = open_log_file(e);
    int64_t size;

    if (file < 0)
        return;
    size = files->size(files->ctx, file);
    if (size >= 0 && files->truncate(files->ctx, file, size) >= 0)
        (void)files->sync(files->ctx, file);
    files->close(files->ctx, file);
}

/* Allocates blocks for the log in advance, if possible, so that it has them when the disk is
 * full. */
static void keep_log_blocks(struct engine_sqlite *e)
{
    const struct store_files *files = e->files;
    const int64_t half = free_on_disk(e) / 2; /* the rest is for the database */
    const int file = open_log_file(e);

    if (file < 0)
        return;
    (void)files->allocate(files->ctx, file, 0, half < LOG_LEAST ? half : LOG_LEAST);
    files->close(files->ctx, file);
}

int space_limit_log(struct engine_sqlite *e)
{
    const int64_t limit = is_tight(e) ? LOG_LEAST : LOG_MOST;
    char text[60];
    int rc;

    if (limit == e->log_limit)
        return X4_OK;
    snprintf(text, sizeof(text), "PRAGMA journal_size_limit = %lld", (long long)limit);
    rc = conn_exec(&e->writer, text);
    if (!rc) {
        keep_log_blocks(e);
        e->log_limit = limit;
        e->log_extended = 0;
    }
    return rc;
}

static void append_zeros(const struct store_files *files, int file, int64_t end)
{
    static const uint8_t zeros[LOG_ZEROS];
    int64_t at = files->size(files->ctx, file);

    while (at >= 0 && at < end &&
           files->write(files->ctx, file, slice_make(zeros, LOG_ZEROS), at) >= 0)
        at += LOG_ZEROS;
}

/* A flush that makes the file longer must also write its inode and its map of blocks, and takes
 * twice as long. So the log is extended with zeros in steps, and only one flush in each step pays
 * for that. SQLite does not take zeros for a valid frame. If writing them fails, commits extend the
 * file themselves. The zeros are not worth writing for a log that is shorter than a step, or for
 * one that is so long that it will be truncated. */
void space_extend_log(struct engine_sqlite *e)
{
    const int64_t end = log_octets(e);
    int file;

    if (end < LOG_STEP || end > LOG_MOST - 2 * LOG_STEP || end + LOG_STEP / 4 < e->log_extended ||
        end > e->wal_commits * SMALL_COMMIT)
        return;
    e->log_extended = end + LOG_STEP;
    file = is_tight(e) ? -1 : open_log_file(e);
    if (file < 0)
        return;
    append_zeros(e->files, file, e->log_extended);
    e->files->close(e->files->ctx, file);
}

/* A checkpoint truncates the database to its pages, which frees the blocks that were allocated
 * ahead. So they are allocated again. */
void space_after_checkpoint(struct engine_sqlite *e)
{
    const int64_t size = e->files->size(e->files->ctx, e->file);

    if (size < 0)
        return;
    e->allocated = size;
    take_ahead(e, size);
}

void space_before_close(struct engine_sqlite *e)
{
    int yes = 1;

    e->keeps_space = e->writer.db && !e->distrust && free_on_disk(e) < TIGHT;
    if (!e->keeps_space)
        return;
    conn_exec(&e->writer, "PRAGMA journal_size_limit = -1");
    sqlite3_file_control(e->writer.db, "main", SQLITE_FCNTL_PERSIST_WAL, &yes);
}

void space_after_close(struct engine_sqlite *e)
{
    const int64_t size = e->keeps_space ? e->files->size(e->files->ctx, e->file) : -1;

    if (size >= 0)
        (void)e->files->allocate(e->files->ctx, e->file, size, AHEAD);
}

/* ---- what is free ---------------------------------------------------------------------------- */

void space_count(struct engine_sqlite *e)
{
    e->used = e->pages * e->page_size - e->unused + (int64_t)e->contents.used.count * LIMIT_CHUNK;
}

int64_t sqlite_used_space(struct engine *engine)
{
    return sqlite_of(engine)->used;
}

int64_t sqlite_free_space(struct engine *engine)
{
    return free_on_disk(sqlite_of(engine));
}

int64_t sqlite_capacity(struct engine *engine)
{
    const struct engine_sqlite *e = sqlite_of(engine);

    return e->files->capacity ? e->files->capacity(e->files->ctx, file_on_disk(e)) : 0;
}
