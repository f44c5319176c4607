/* SPDX-License-Identifier: Apache-2.0 */
/* Implements x400d --verify, --compact-backup and --compact (backup_tools.h). The first two unpack
 * a backup in a temporary directory, and never touch the configured store. */
#include "prog/x400d/backup_tools.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "confine/privileges.h"
#include "os/clock/clock.h"
#include "os/file/temporary.h"
#include "os/terminal/terminal.h"
#include "prog/x400d/recovery.h"
#include "store/backup/backup.h"
#include "store/backup/compact.h"
#include "store/backup/restore.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- the temporary directory ----------------------------------------------------------------- */

static int keep_name(sqlite3_vfs *vfs, const char *name, int size, char *out)
{
    (void)vfs;
    snprintf(out, (size_t)size, "%s", name);
    return SQLITE_OK;
}

/* The daemon's user may have no access to the parent directories, such as /var/backups/x400d. We
 * therefore change into the directory before dropping root, and stop SQLite from making paths
 * absolute. */
static int enter_as_user(struct daemon *d, const char *directory)
{
    const char *user = conf_str(&d->node, "user");

    if (chdir(directory))
        return recovery_fail(X4_EIO, directory, strerror(errno));
    if (geteuid() == 0 && user && chown(".", privileges_user(user), privileges_group(user)))
        return recovery_fail(X4_EDENIED, directory, strerror(errno));
    sqlite3_vfs_find(NULL)->xFullPathname = keep_name;
    return recovery_become_user(d);
}

typedef int unpacked_fn(struct daemon *d, struct store_restore *restore, const char *name);

static int unpack_here(struct daemon *d, FILE *backup, const char *name, unpacked_fn *use)
{
    struct store_restore restore;
    int error = store_restore_begin(&restore, ".", d->name);

    if (!error)
        error = store_restore_unpack(&restore, backup);
    if (error)
        error = recovery_fail(error == X4_ESYNTAX ? X4_EDAMAGED : error, name, restore.text);
    else
        error = use(d, &restore, name);
    store_restore_end(&restore);
    return error;
}

static int with_unpacked(struct daemon *d, const char *path, unpacked_fn *use)
{
    const bool is_piped = strcmp(path, "-") == 0;
    const char *parent = getenv("TMPDIR");
    FILE *backup = is_piped ? stdin : fopen(path, "rbe");
    char directory[PATH_MAX];
    struct temporary temporary;
    int error;

    if (!backup)
        return recovery_fail(X4_ENOTFOUND, path, strerror(errno));
    /* An output pipe that is closed early is reported as an error. */
    signal(SIGPIPE, SIG_IGN);
    snprintf(directory, sizeof(directory), "%s/x400d-backup.XXXXXX",
             parent && *parent ? parent : "/var/tmp");
    if (mkdtemp(directory) && temporary_begin(&temporary, directory)) {
        error = enter_as_user(d, directory);
        if (!error)
            error = unpack_here(d, backup, is_piped ? "the backup" : path, use);
        temporary_end(&temporary);
    } else {
        error = recovery_fail(X4_EIO, directory, strerror(errno));
    }
    if (!is_piped)
        fclose(backup);
    return error;
}

int backup_verify(struct daemon *d, const char *path)
{
    return with_unpacked(d, path, recovery_check_unpacked);
}

/* ---- compacting a backup --------------------------------------------------------------------- */

static void note_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

static int take_snapshot(struct store *store, struct store_backup *backup)
{
    struct store_txn *txn = backup ? store_begin(store) : NULL;
    int result = X4_ENOMEM;

    if (txn) {
        store_put_backup(txn, backup);
        store_commit(&txn, note_result, &result);
        store_flush(store);
    }
    return result;
}

static int write_archive(struct store_backup *backup)
{
    uint8_t octets[LIMIT_CHUNK];
    size_t got;

    terminal_expect_data();
    for (uint64_t at = 0; at < store_backup_size(backup); at += got) {
        const int error = store_backup_read(backup, at, octets, sizeof(octets), &got);

        if (error)
            return recovery_fail(error, "cannot read the unpacked backup", x4_strerror(error));
        if (fwrite(octets, 1, got, stdout) != got || fflush(stdout))
            return recovery_fail(X4_EIO, "cannot write the backup", strerror(errno));
    }
    return X4_OK;
}

static int compact_unpacked(struct daemon *d, struct store_restore *restore, const char *name)
{
    const struct store_params params = {
        .engine = &engine_sqlite, .directory = restore->unpacked, .owner = d->name};
    struct store_backup *backup;
    struct store *store;
    int error = store_open(&params, &store, d->why, sizeof(d->why));

    if (error)
        return recovery_fail(error == X4_EIO ? X4_EDAMAGED : error, name, d->why);
    backup = store_backup_new();
    error = take_snapshot(store, backup);
    if (error) {
        recovery_fail(error, name, x4_strerror(error));
    } else {
        store_backup_set_time(backup, restore->made_s);
        error = store_backup_compact(backup, store, store, 0);
        if (error)
            recovery_fail(error, name, store_backup_problem(backup));
        if (write_archive(backup))
            error = X4_EIO;
    }
    store_backup_end(&backup);
    store_close(&store);
    return error;
}

int backup_compact(struct daemon *d, const char *path)
{
    if (isatty(STDOUT_FILENO))
        return recovery_fail(X4_EINVAL, "--compact-backup", "redirect standard output to a file");
    return with_unpacked(d, path, compact_unpacked);
}

/* ---- compacting the store -------------------------------------------------------------------- */

/* The files are sparse, so their lengths say little about the space that they take. */
static double size_in_mib(const char *directory)
{
    static const char *const names[] = {"store.db", "store.db-wal", "contents"};
    int64_t size = 0;

    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        char path[PATH_MAX];
        struct stat about;

        snprintf(path, sizeof(path), "%s/%s", directory, names[i]);
        if (stat(path, &about) == 0)
            size += about.st_blocks * S_BLKSIZE;
    }
    return (double)size / MIB;
}

static int compact_locked(struct daemon *d)
{
    const char *directory = d->storage.name;
    const double before = size_in_mib(directory);
    char text[ENGINE_TEXT];
    int error = recovery_check(d);

    if (error)
        return recovery_fail(error, directory, "not compacted, because the check failed");
    error = compact_in_place(directory, text);
    if (error)
        return recovery_fail(error, directory, text);
    printf("%s: compacted from %.1f MiB to %.1f MiB\n", directory, before, size_in_mib(directory));
    return X4_OK;
}

int backup_compact_store(struct daemon *d)
{
    const struct lock_owner owner = {.name = d->name, .now_ms = clock_wall_ms()};
    struct lock lock = {.files = &files_system, .file = -1};
    char text[LOCK_TEXT];
    int error;

    if (d->storage.engine != &engine_sqlite)
        return recovery_fail(X4_ECONFIG, d->storage.name,
                             "the store is in PostgreSQL: stop all nodes and run VACUUM FULL");
    error = recovery_become_user(d);
    if (!error)
        error = recovery_check_exists(&d->storage);
    if (error)
        return error;
    error = lock_take(&lock, d->storage.name, &owner, text);
    if (error)
        return recovery_fail(error, "cannot compact the store", text);
    error = compact_locked(d);
    lock_release(&lock);
    return error;
}
