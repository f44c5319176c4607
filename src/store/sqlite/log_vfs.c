/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/log_vfs.h"

#include "base/error.h"
#include "base/slice.h"
#include "os/flush/flush.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* SQLite never writes more than the largest page at once. */
enum { HELD_MAX = 64 * 1024, HEADER = 32, FRAME_HEADER = 24, NAME_ROOM = 40 };

/* The methods of the database's file, except for two. */
struct database_methods {
    sqlite3_io_methods methods; /* first */
    const sqlite3_io_methods *base;
    int witness; /* our own descriptor of the log, for flush_has_held(), or -1 */
    int cause;   /* errno of that check, until the next sync; 0: it has not failed */
};

struct log_vfs {
    sqlite3_vfs vfs; /* first; a copy of base's, whose pAppData its functions look for */
    sqlite3_vfs *base;
    struct database_methods database;
    char name[NAME_ROOM];
    bool padded; /* a log is padded to whole sectors */
    bool skips_commit_syncs;
    bool (*fits)(void *ctx, int64_t pages);
    void *fits_ctx;
    log_page_fn *watch;
    void *watch_ctx;
};

struct log_file {
    sqlite3_file file; /* first */
    uint8_t *held;     /* octets written but not yet passed on; NULL: none so far */
    int len;
    struct log_vfs *vfs;
    sqlite3_int64 at;      /* their offset */
    sqlite3_int64 written; /* end of the data that log_truncate() has to overwrite */
    int64_t base[];        /* the other VFS's file */
};

static struct log_file *log_of(sqlite3_file *file)
{
    return (struct log_file *)file;
}

static sqlite3_file *base_of(sqlite3_file *file)
{
    return (sqlite3_file *)log_of(file)->base;
}

#define BASE(file, method) base_of(file)->pMethods->method

/* After a failure the data is dropped, as SQLite does with the frames of a failed transaction. */
static int hand_down(sqlite3_file *file)
{
    struct log_file *f = log_of(file);
    const int len = f->len;

    f->len = 0;
    if (f->at + len > f->written)
        f->written = f->at + len;
    return len ? BASE(file, xWrite)(base_of(file), f->held, len, f->at) : SQLITE_OK;
}

/* Without memory, writes are not combined. The buffer contains pages with whatever is in the
 * database. */
static bool can_hold(struct log_file *f, int len)
{
    if (!f->held)
        f->held = sqlite3_malloc(HELD_MAX);
    return f->held && len <= HELD_MAX;
}

static int admit_frame(const struct log_vfs *v, struct slice header)
{
    const uint64_t page = slice_big_endian(slice_sub(header, 0, 4));
    /* Only the last frame of a commit has the number of pages. Without it the others are void. */
    const uint64_t pages = slice_big_endian(slice_sub(header, 4, 4));

    if (pages && v->fits && !v->fits(v->fits_ctx, (int64_t)pages))
        return SQLITE_FULL;
    return v->watch ? v->watch(v->watch_ctx, (uint32_t)page, pages != 0) : SQLITE_OK;
}

static int log_write(sqlite3_file *file, const void *from, int len, sqlite3_int64 at)
{
    struct log_file *f = log_of(file);
    int rc = len == FRAME_HEADER ? admit_frame(f->vfs, slice_make(from, FRAME_HEADER)) : SQLITE_OK;

    if (rc) {
        f->len = 0;
        return rc;
    }
    if (at != f->at + f->len || len > HELD_MAX - f->len)
        rc = hand_down(file);
    if (rc)
        return rc;
    if (!can_hold(f, len)) {
        f->written = at + len > f->written ? at + len : f->written;
        return BASE(file, xWrite)(base_of(file), from, len, at);
    }
    if (!f->len)
        f->at = at;
    memcpy(f->held + f->len, from, (size_t)len);
    f->len += len;
    return SQLITE_OK;
}

static int log_read(sqlite3_file *file, void *to, int len, sqlite3_int64 at)
{
    int rc = hand_down(file);

    return rc ? rc : BASE(file, xRead)(base_of(file), to, len, at);
}

static int check_sync(struct database_methods *m, int rc)
{
    m->cause = rc || m->witness < 0 || flush_has_held(m->witness) ? 0 : errno;
    return m->cause ? SQLITE_IOERR_FSYNC : rc;
}

/* Overwrites the header first, because without it the rest of the log is ignored. Otherwise, after
 * a power failure that left some old frames, these would be taken for new ones. */
static int wipe(sqlite3_file *file)
{
    static const uint8_t zeros[HELD_MAX];
    struct log_file *f = log_of(file);
    int rc = BASE(file, xWrite)(base_of(file), zeros, HEADER, 0);

    if (!rc)
        rc = check_sync(&f->vfs->database, BASE(file, xSync)(base_of(file), SQLITE_SYNC_NORMAL));
    for (sqlite3_int64 at = HEADER; at < f->written && !rc; at += HELD_MAX) {
        const sqlite3_int64 left = f->written - at;

        rc = BASE(file, xWrite)(base_of(file), zeros, left < HELD_MAX ? (int)left : HELD_MAX, at);
    }
    if (!rc)
        rc = check_sync(&f->vfs->database, BASE(file, xSync)(base_of(file), SQLITE_SYNC_NORMAL));
    if (!rc)
        f->written = 0;
    return rc;
}

/* Overwrites a log that is to be emptied: it may contain passwords, and its blocks will be needed
 * again. */
static int log_truncate(sqlite3_file *file, sqlite3_int64 size)
{
    int rc = hand_down(file);

    if (rc)
        return rc;
    return size == 0 ? wipe(file) : BASE(file, xTruncate)(base_of(file), size);
}

static int log_sync(sqlite3_file *file, int flags)
{
    int rc = hand_down(file);

    if (rc || (log_of(file)->vfs->skips_commit_syncs && flags == SQLITE_SYNC_NORMAL))
        return rc;
    return check_sync(&log_of(file)->vfs->database, BASE(file, xSync)(base_of(file), flags));
}

static int log_size(sqlite3_file *file, sqlite3_int64 *size)
{
    int rc = hand_down(file);

    return rc ? rc : BASE(file, xFileSize)(base_of(file), size);
}

static int log_control(sqlite3_file *file, int op, void *arg)
{
    int rc = hand_down(file);

    return rc ? rc : BASE(file, xFileControl)(base_of(file), op, arg);
}

static int log_close(sqlite3_file *file)
{
    int failed = hand_down(file);
    int rc = BASE(file, xClose)(base_of(file));

    close(log_of(file)->vfs->database.witness);
    log_of(file)->vfs->database.witness = -1;
    sqlite3_free(log_of(file)->held);
    return failed ? failed : rc;
}

static int log_lock(sqlite3_file *file, int level)
{
    return BASE(file, xLock)(base_of(file), level);
}

static int log_unlock(sqlite3_file *file, int level)
{
    return BASE(file, xUnlock)(base_of(file), level);
}

static int log_check_lock(sqlite3_file *file, int *out)
{
    return BASE(file, xCheckReservedLock)(base_of(file), out);
}

static int log_sector_size(sqlite3_file *file)
{
    return BASE(file, xSectorSize)(base_of(file));
}

static int log_characteristics(sqlite3_file *file)
{
    return BASE(file, xDeviceCharacteristics)(base_of(file));
}

/* A log is neither mapped nor shared, so version 1 of the methods is enough. */
static const sqlite3_io_methods log_methods = {
    .iVersion = 1,
    .xClose = log_close,
    .xRead = log_read,
    .xWrite = log_write,
    .xTruncate = log_truncate,
    .xSync = log_sync,
    .xFileSize = log_size,
    .xLock = log_lock,
    .xUnlock = log_unlock,
    .xCheckReservedLock = log_check_lock,
    .xFileControl = log_control,
    .xSectorSize = log_sector_size,
    .xDeviceCharacteristics = log_characteristics,
};

static int open_log(struct log_vfs *v, const char *name, sqlite3_file *file, int flags, int *out)
{
    struct log_file *f = log_of(file);
    int rc;

    *f = (struct log_file){.vfs = v};
    rc = v->base->xOpen(v->base, name, base_of(file), flags, out);
    f->file.pMethods = base_of(file)->pMethods ? &log_methods : NULL;
    if (rc)
        return rc;
    BASE(file, xFileSize)(base_of(file), &f->written);
    /* A log has no locks that closing this would drop. That of a simulated disk is not found. */
    v->database.witness = open(name, O_RDONLY | O_CLOEXEC);
    return v->database.witness >= 0 || errno == ENOENT ? SQLITE_OK : SQLITE_CANTOPEN;
}

/* ---- the database and the log's index -------------------------------------------------------- */

/* The index is a memory-mapped file. If the disk is full when a page of it is first written, the
 * process gets a signal and ends; allocating the space beforehand gives an error instead. */
static int map_index(sqlite3_file *file, int region, int size, int extend, volatile void **out)
{
    const struct database_methods *m = (const void *)file->pMethods;
    int rc = m->base->xShmMap(file, region, size, extend, out);

    if (rc != SQLITE_OK || !*out ||
        madvise((void *)(uintptr_t)*out, (size_t)size, MADV_POPULATE_WRITE) == 0 || errno != EFAULT)
        return rc;
    *out = NULL; /* SQLite would use it in spite of the error */
    return SQLITE_FULL;
}

static int sync_database(sqlite3_file *file, int flags)
{
    struct database_methods *m = (void *)(uintptr_t)file->pMethods;

    return check_sync(m, m->base->xSync(file, flags));
}

static void guard_database(struct log_vfs *v, sqlite3_file *database)
{
    if (database->pMethods->iVersion < 2 || !database->pMethods->xShmMap)
        return;
    v->database = (struct database_methods){.methods = *database->pMethods, database->pMethods, -1};
    v->database.methods.xShmMap = map_index;
    v->database.methods.xSync = sync_database;
    database->pMethods = &v->database.methods;
}

/* On devices where a write can damage neighbouring data, SQLite pads the log to the end of a
 * sector, and writes part of that after the sync. This VFS does not handle such logs. */
static bool is_padded(sqlite3_file *database)
{
    return !(database->pMethods->xDeviceCharacteristics(database) &
             SQLITE_IOCAP_POWERSAFE_OVERWRITE);
}

static int vfs_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags, int *out)
{
    struct log_vfs *v = (struct log_vfs *)vfs;
    int rc;

    if (flags & SQLITE_OPEN_WAL && !v->padded)
        return open_log(v, name, file, flags, out);
    rc = v->base->xOpen(v->base, name, file, flags, out);
    if (rc == SQLITE_OK && flags & SQLITE_OPEN_MAIN_DB) {
        v->padded |= is_padded(file);
        guard_database(v, file);
    }
    return rc;
}

int log_vfs_new(const char *base, struct log_vfs **out)
{
    struct log_vfs *v;
    sqlite3_vfs *real = sqlite3_vfs_find(base);

    if (!real)
        return X4_ENOTFOUND;
    v = malloc(sizeof(*v));
    if (!v)
        return X4_ENOMEM;
    *v = (struct log_vfs){.vfs = *real, .base = real, .database.witness = -1};
    snprintf(v->name, sizeof(v->name), "x400d's log %p", (void *)v);
    v->vfs.zName = v->name;
    v->vfs.szOsFile = (int)sizeof(struct log_file) + real->szOsFile;
    v->vfs.xOpen = vfs_open;
    if (sqlite3_vfs_register(&v->vfs, 0) != SQLITE_OK) {
        free(v);
        return X4_ENOMEM;
    }
    *out = v;
    return X4_OK;
}

void log_vfs_skip_commit_syncs(struct log_vfs *v)
{
    v->skips_commit_syncs = true;
}

bool log_vfs_limit_commits(struct log_vfs *v, bool (*fits)(void *ctx, int64_t pages), void *ctx)
{
    v->fits = fits;
    v->fits_ctx = ctx;
    return !v->padded;
}

void log_vfs_watch_pages(struct log_vfs *v, log_page_fn *watch, void *ctx)
{
    v->watch = watch;
    v->watch_ctx = ctx;
}

int log_vfs_errno(sqlite3 *db, int code)
{
    static const int files[] = {SQLITE_FCNTL_JOURNAL_POINTER, SQLITE_FCNTL_FILE_POINTER};
    int cause = (code & 0xff) == SQLITE_CANTOPEN ? sqlite3_system_errno(db) : 0;

    for (size_t i = 0; i < 2 && cause == 0 && (code & 0xff) == SQLITE_IOERR; i++) {
        sqlite3_file *file = NULL;

        sqlite3_file_control(db, "main", files[i], &file);
        if (file && file->pMethods == &log_methods)
            cause = log_of(file)->vfs->database.cause;
        if (file && file->pMethods && cause == 0)
            file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &cause);
    }
    return cause;
}

const char *log_vfs_name(const struct log_vfs *v)
{
    return v->name;
}

void log_vfs_free(struct log_vfs **vfs)
{
    if (!*vfs)
        return;
    sqlite3_vfs_unregister(&(*vfs)->vfs);
    free(*vfs);
    *vfs = NULL;
}
