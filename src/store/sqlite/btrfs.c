/* SPDX-License-Identifier: Apache-2.0 */
/* Two measures protect the WAL index (btrfs.h). Copy-on-write is switched off for this one file, so
 * that it is overwritten in place, while the database keeps the checksums of btrfs. That does not
 * help just after a snapshot, or if btrfs has no space for metadata. So a VFS also makes the index
 * writable before each lock under which SQLite modifies it, and refuses the lock if that fails. */
#include "store/sqlite/btrfs.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

/* These are part of SQLite's format for the index. */
enum {
    REGION_SIZE = 32768,
    FIRST_READ_MARK_LOCK = 4,
    IN_USE_LOCK_OFFSET = 128, /* Each process that has the index open holds a read lock here. */
};

/* ---- the VFS --------------------------------------------------------------------------------- */

static sqlite3_vfs *base_vfs;

/* Our state for a database file, stored directly after the base VFS's file structure. */
struct guard {
    sqlite3_io_methods methods;
    const sqlite3_io_methods *base;
    int regions; /* number of WAL index regions mapped by this connection */
};

static struct guard *guard_of(sqlite3_file *file)
{
    return (void *)((char *)file + base_vfs->szOsFile);
}

static bool make_index_writable(sqlite3_file *file)
{
    const struct guard *guard = guard_of(file);

    for (int region = 0; region < guard->regions; region++) {
        volatile void *start = NULL;

        if (guard->base->xShmMap(file, region, REGION_SIZE, false, &start) != SQLITE_OK || !start)
            continue;
        if (madvise((void *)(uintptr_t)start, REGION_SIZE, MADV_POPULATE_WRITE) && errno == EFAULT)
            return false;
    }
    return true;
}

static int map_index(sqlite3_file *file, int region, int size, int extend, volatile void **out)
{
    struct guard *guard = guard_of(file);
    const int rc = guard->base->xShmMap(file, region, size, extend, out);

    if (rc == SQLITE_OK && *out && region >= guard->regions)
        guard->regions = region + 1;
    return rc;
}

static int unmap_index(sqlite3_file *file, int also_delete)
{
    guard_of(file)->regions = 0;
    return guard_of(file)->base->xShmUnmap(file, also_delete);
}

/* A reader that cannot lock a read mark to advance it uses the mark as it is, so reads succeed. */
static int lock_index(sqlite3_file *file, int first, int count, int flags)
{
    if (flags == (SQLITE_SHM_LOCK | SQLITE_SHM_EXCLUSIVE) && !make_index_writable(file))
        return first >= FIRST_READ_MARK_LOCK ? SQLITE_BUSY : SQLITE_FULL;
    return guard_of(file)->base->xShmLock(file, first, count, flags);
}

/* The last connection takes this lock for its final checkpoint. */
static int lock_database(sqlite3_file *file, int level)
{
    if (level == SQLITE_LOCK_EXCLUSIVE && !make_index_writable(file))
        return SQLITE_FULL;
    return guard_of(file)->base->xLock(file, level);
}

static int open_file(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags, int *out)
{
    const int rc = base_vfs->xOpen(base_vfs, name, file, flags, out);
    struct guard *guard = guard_of(file);

    (void)vfs;
    if (rc != SQLITE_OK || !(flags & SQLITE_OPEN_MAIN_DB))
        return rc;
    *guard = (struct guard){.methods = *file->pMethods, .base = file->pMethods};
    guard->methods.xShmMap = map_index;
    guard->methods.xShmUnmap = unmap_index;
    guard->methods.xShmLock = lock_index;
    guard->methods.xLock = lock_database;
    file->pMethods = &guard->methods;
    return SQLITE_OK;
}

/* Registers our VFS as the default, because read-only connections modify the index too. */
static void register_vfs(void)
{
    static sqlite3_vfs vfs;

    base_vfs = sqlite3_vfs_find(NULL);
    if (!base_vfs)
        return;
    vfs = *base_vfs;
    vfs.zName = "x400d-btrfs";
    vfs.szOsFile += (int)sizeof(struct guard);
    vfs.xOpen = open_file;
    sqlite3_vfs_register(&vfs, true);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* btrfs changes this flag only for an empty file without the flag for compression. Failures are
 * ignored, because the database works without the flag. */
static void disable_copy_on_write(const char *index)
{
    struct flock in_use = {.l_type = F_WRLCK, .l_start = IN_USE_LOCK_OFFSET, .l_len = 1};
    const int fd = open(index, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);

    if (fd < 0)
        return;
    if (fcntl(fd, F_OFD_SETLK, &in_use) == 0 && ftruncate(fd, 0) == 0) {
        ioctl(fd, FS_IOC_SETFLAGS, &(int){0});
        ioctl(fd, FS_IOC_SETFLAGS, &(int){FS_NOCOW_FL});
    }
    close(fd);
}

void btrfs_protect_index(const char *database)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    char index[PATH_MAX];
    struct statfs system;

    if (statfs(database, &system) != 0 || (uint32_t)system.f_type != BTRFS_SUPER_MAGIC)
        return;
    snprintf(index, sizeof(index), "%s-shm", database);
    disable_copy_on_write(index);
    pthread_once(&once, register_vfs);
}
