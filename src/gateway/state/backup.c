/* SPDX-License-Identifier: Apache-2.0 */
/* Creates and restores backups of state.db (backup.h). A backup is a compacted copy of the
 * database, followed by a trailer with the gateway's name and a checksum, because SQLite's pages
 * have none. The copy is read in one transaction, which does not block a running gateway.
 *
 * A backup must not run a checkpoint while the gateway is running. If the gateway restarted its log
 * at the same moment, SQLite before 3.51.3 would treat the new commits as already checkpointed, and
 * lose them (https://sqlite.org/wal.html, "The WAL-Reset Bug"). */
#include "gateway/state/backup.h"

#include "confine/privileges.h"
#include "gateway/state/digest.h"
#include "gateway/state/state.h"
#include "os/file/durable.h"
#include "os/file/source.h"
#include "os/file/temporary.h"
#include "store/sqlite/vacuum.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <signal.h>
#include <sqlite3.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#define RESTORING "restoring" /* the name of state.db until it is whole */

enum { STEPS_BETWEEN_POLLS = 1000 }; /* counted in SQLite VM instructions */

struct trailer {
    char gateway[STATE_BACKUP_TRAILER - DIGEST_OCTETS]; /* "x400aftn G1", and zeros */
    struct digest digest;                               /* of all that comes before it */
};

/* A backup that is being written. */
struct part {
    char path[PATH_MAX];
    int fd;
};

static struct trailer trailer_of(const struct gateway *g)
{
    struct trailer t = {.gateway = ""};

    snprintf(t.gateway, sizeof(t.gateway), "%s %s", g->program->name,
             conf_str(&g->node, "mta-name"));
    return t;
}

static bool sum_file(int fd, off_t len, struct digest *out)
{
    const struct ipm_source source = descriptor_source(&fd, (uint64_t)len);

    return digest_of_source(SLICE_LIT(""), &source, out) == X4_OK;
}

static int become_owner(const char *folder, struct why *why)
{
    const struct passwd *owner;
    struct stat about;

    if (stat(folder, &about))
        return why_errno(why, folder);
    if (about.st_uid == geteuid())
        return X4_OK;
    owner = getpwuid(about.st_uid);
    if (!owner)
        return why_set(why, X4_EDENIED, "the owner of %s is not a known user on this host", folder);
    return privileges_drop(owner->pw_name, why->text, sizeof(why->text));
}

/* ---- checking and compacting ----------------------------------------------------------------- */

static int is_fault(void *ctx, int columns, char **values, char **names)
{
    (void)ctx, (void)columns, (void)names;
    return !values[0] || strcmp(values[0], "ok") != 0;
}

/* The quick check reads every page, and its first statement rejects an empty file. The full check
 * also compares the indexes with their tables, which is slow for a large journal. So it is only run
 * on a copy, where it holds up neither the gateway's checkpoints nor a restore. */
static const char quick_check[] = "SELECT 1 FROM kept LIMIT 0; PRAGMA quick_check(1)";
static const char full_check[] = "PRAGMA integrity_check(1)";

static int check_database(sqlite3 *db, const char *check, const char *path, struct why *why)
{
    const int result = sqlite3_exec(db, check, is_fault, NULL, NULL);

    if (result == SQLITE_ABORT || result == SQLITE_CORRUPT)
        return why_set(why, X4_EDAMAGED, "%s is damaged", path);
    if (result == SQLITE_BUSY)
        return why_set(why, X4_EBUSY, "%s is locked; restart the gateway", path);
    return result ? why_set(why, X4_EIO, "%s: %s", path, sqlite3_errmsg(db)) : X4_OK;
}

/* The caller must close *db, even after an error. */
static int open_checked(const char *folder, sqlite3 **db, struct why *why)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/state.db", folder);
    if (access(path, F_OK))
        return why_errno(why, path);
    if (sqlite3_open_v2(path, db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI, NULL))
        return why_set(why, X4_EIO, "%s: %s", path, sqlite3_errmsg(*db));
    sqlite3_busy_timeout(*db, STATE_BUSY_MS);
    return check_database(*db, quick_check, path, why);
}

int state_verify(const char *folder, struct why *why)
{
    sqlite3 *db = NULL;
    int error = become_owner(folder, why);

    if (!error)
        error = open_checked(folder, &db, why);
    sqlite3_close(db);
    return error;
}

int state_inspect(struct gateway *g, struct why *why)
{
    const char *folder = conf_str(&g->node, "state");
    char path[PATH_MAX];
    int error;

    snprintf(path, sizeof(path), "%s/state.db", folder);
    if (access(path, F_OK) && errno == ENOENT)
        return why_set(why, X4_ENOTFOUND,
                       "%s does not exist; the gateway creates it at its first start", path);
    error = become_owner(folder, why);
    return error ? error : state_open_read_only(g, why);
}

/* The exclusive lock cannot be acquired while a gateway has the database open. Once acquired, it is
 * held until the connection is closed. */
int state_compact(const char *folder, struct why *why)
{
    static const char lock[] =
        "PRAGMA busy_timeout = 0; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT";
    sqlite3 *db = NULL;
    int error = become_owner(folder, why);

    if (!error)
        error = open_checked(folder, &db, why);
    if (!error && sqlite3_exec(db, lock, NULL, NULL, NULL))
        error = why_set(why, X4_EBUSY, "%s is in use; stop the gateway first", folder);
    if (!error && vacuum_in_place(db))
        error = why_set(why, X4_EIO, "cannot compact %s: %s", folder, sqlite3_errmsg(db));
    sqlite3_close(db);
    return error;
}

/* ---- backup ---------------------------------------------------------------------------------- */

/* A backup can fill the disk: the gateway's write-ahead log grows while we read, and the copy may
 * be on the same disk. */
static int is_disk_space_low(void *node)
{
    struct statvfs disk;

    return statvfs(conf_str(node, "state"), &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize / MIB <
               (uint64_t)conf_int(node, "minimum-free-disk");
}

static int copy_database(const struct gateway *g, sqlite3 *from, const struct part *part,
                         struct why *why)
{
    struct conf_object node = g->node;
    int result;

    sqlite3_progress_handler(from, STEPS_BETWEEN_POLLS, is_disk_space_low, &node);
    result = vacuum_into(from, part->fd);
    sqlite3_progress_handler(from, 0, NULL, NULL);
    if (result == SQLITE_INTERRUPT || is_disk_space_low(&node))
        return why_set(why, X4_EIO, "the disk of %s has less free space than minimum-free-disk",
                       conf_str(&node, "state"));
    if (result)
        return why_set(why, X4_EIO, "cannot copy to %s: %s", part->path, sqlite3_errstr(result));
    return X4_OK;
}

static int check_copy(const struct part *part, struct why *why)
{
    sqlite3 *db = NULL;
    int error;

    if (vacuum_open_copy(part->fd, &db))
        error = why_set(why, X4_EIO, "%s: %s", part->path, sqlite3_errmsg(db));
    else
        error = check_database(db, full_check, part->path, why);
    sqlite3_close(db);
    return error;
}

static int copy_as_owner(const struct gateway *g, const struct part *part, struct why *why)
{
    const char *folder = conf_str(&g->node, "state");
    sqlite3 *from = NULL;
    int error = become_owner(folder, why);

    prctl(PR_SET_PDEATHSIG, SIGKILL); /* Set this after changing user, which resets it. */
    if (!error)
        error = open_checked(folder, &from, why);
    if (!error)
        error = copy_database(g, from, part, why);
    sqlite3_close(from);
    return error ? error : check_copy(part, why);
}

/* This process keeps its rights, which it needs to give the backup its name. */
static int copy_in_child(const struct gateway *g, const struct part *part, struct why *why)
{
    struct why *told =
        mmap(NULL, sizeof(*told), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int status = 0, error = X4_OK;
    pid_t child;

    if (told == MAP_FAILED)
        return why_no_memory(why);
    child = fork();
    if (child == 0)
        _exit(copy_as_owner(g, part, told) != X4_OK);
    if (child < 0 || waitpid(child, &status, 0) < 0)
        error = why_errno(why, "cannot start a process");
    else if (status)
        error = why_set(why, X4_EIO, "%.*s", (int)sizeof(told->text) - 1,
                        WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : told->text);
    munmap(told, sizeof(*told));
    return error;
}

/* The file must be new, because in a shared folder somebody else could have made one of that name.
 * Its lock tells a backup that still runs from one that was killed. */
static int create_part(struct part *part, struct why *why)
{
    const int old = open(part->path, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

    if (old >= 0) {
        if (flock(old, LOCK_EX | LOCK_NB) == 0)
            unlink(part->path);
        close(old);
    }
    part->fd = open(part->path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (part->fd < 0 && errno != EEXIST)
        return why_errno(why, part->path);
    if (part->fd < 0 || (flock(part->fd, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK))
        return why_set(why, X4_EBUSY, "another backup is writing %s", part->path);
    return X4_OK;
}

static bool append_trailer(const struct gateway *g, int fd)
{
    struct trailer t = trailer_of(g);
    const off_t len = lseek(fd, 0, SEEK_END);

    errno = ENOSPC; /* A short write sets none. */
    return len > 0 && write(fd, t.gateway, sizeof(t.gateway)) == sizeof(t.gateway) &&
           sum_file(fd, len + (off_t)sizeof(t.gateway), &t.digest) &&
           write(fd, &t.digest, sizeof(t.digest)) == sizeof(t.digest) && durable_flush(fd);
}

static int check_target(const struct gateway *g, const char *path, struct why *why)
{
    char state_path[PATH_MAX];
    struct stat target, state;
    const bool exists = stat(path, &target) == 0;

    snprintf(state_path, sizeof(state_path), "%s/state.db", conf_str(&g->node, "state"));
    if (strcmp(path, "-") == 0 || (exists && !S_ISREG(target.st_mode)))
        return why_set(why, X4_EINVAL, "%s is not a regular file", path);
    if (exists && stat(state_path, &state) == 0 && state.st_dev == target.st_dev &&
        state.st_ino == target.st_ino)
        return why_set(why, X4_EINVAL, "%s is the live state database", path);
    return X4_OK;
}

int state_backup(const struct gateway *g, const char *path, struct why *why)
{
    struct part part = {.fd = -1};
    struct temporary temporary = {0};
    int error = check_target(g, path, why);

    snprintf(part.path, sizeof(part.path), "%s.part", path);
    if (!error)
        error = create_part(&part, why);
    if (!error && !temporary_begin(&temporary, part.path))
        error = why_errno(why, part.path);
    if (!error) {
        error = copy_in_child(g, &part, why);
        if (!error && !(append_trailer(g, part.fd) && durable_rename(part.path, path)))
            error = why_errno(why, path);
        temporary_end(&temporary);
    }
    if (part.fd >= 0)
        close(part.fd);
    return error ? why_set(why, X4_EIO, "backup failed: %s", why->text) : X4_OK;
}

/* ---- restore --------------------------------------------------------------------------------- */

/* len is that of the database in the file. */
static int verify(const struct gateway *g, const char *path, int fd, off_t len, struct why *why)
{
    const struct trailer ours = trailer_of(g);
    struct trailer t;
    struct digest found;

    if (len <= 0 || pread(fd, &t, sizeof(t), len) != sizeof(t) ||
        !sum_file(fd, len + (off_t)sizeof(t.gateway), &found) ||
        !slice_eq(digest_view(&found), digest_view(&t.digest)))
        return why_set(why, X4_EDAMAGED,
                       "%s is damaged or incomplete, or was not created by %s --backup", path,
                       g->program->name);
    if (memcmp(t.gateway, ours.gateway, sizeof(t.gateway)) != 0)
        return why_set(why, X4_EINVAL,
                       "%s is a backup of %.*s, but the node configuration file is for %s", path,
                       (int)sizeof(t.gateway), t.gateway, ours.gateway);
    return X4_OK;
}

/* An old write-ahead log would destroy the restored database, and an old seal would keep x400aftn
 * from noticing the restore. */
static int check_empty(const char *folder, struct why *why)
{
    DIR *names = opendir(folder);
    int error = X4_OK;

    if (!names)
        return why_errno(why, folder);
    for (const struct dirent *e; !error && (e = readdir(names));) {
        if (*e->d_name != '.' && strcmp(e->d_name, "lost+found") != 0 &&
            strcmp(e->d_name, RESTORING) != 0)
            error = why_set(
                why, X4_EEXIST,
                "%s is not empty; stop the gateway and move all files out of this directory",
                folder);
    }
    closedir(names);
    return error;
}

static bool write_temporary(struct temporary *temporary, const char *path,
                            const struct ipm_source *octets)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    if (fd < 0)
        return false;
    if (temporary_begin(temporary, path))
        return durable_fill(fd, octets);
    close(fd);
    return false;
}

static int put_back(const char *folder, const struct ipm_source *database, struct why *why)
{
    char part[PATH_MAX], path[PATH_MAX];
    struct temporary temporary = {0};
    int error =
        durable_make_folder(folder, 0700) ? become_owner(folder, why) : why_errno(why, folder);

    if (!error)
        error = check_empty(folder, why);
    if (error)
        return error;
    snprintf(part, sizeof(part), "%s/" RESTORING, folder);
    snprintf(path, sizeof(path), "%s/state.db", folder);
    unlink(part);
    /* Unlike rename(), link() fails if a gateway has started meanwhile and made a state. */
    if (!write_temporary(&temporary, part, database) || link(part, path) || unlink(part) ||
        !durable_flush_folder(folder))
        error = why_errno(why, path);
    temporary_end(&temporary);
    return error;
}

int state_restore(const struct gateway *g, const char *path, bool only_test, struct why *why)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    const off_t len = fd < 0 ? 0 : lseek(fd, 0, SEEK_END) - STATE_BACKUP_TRAILER;
    const struct ipm_source database = descriptor_source(&fd, (uint64_t)len);
    int error = fd < 0 ? why_errno(why, path) : verify(g, path, fd, len, why);

    if (!error && !only_test)
        error = put_back(conf_str(&g->node, "state"), &database, why);
    if (fd >= 0)
        close(fd);
    if (!error)
        return X4_OK;
    return why_set(why, X4_EIO, "%s%s", only_test ? "" : "nothing was restored: ", why->text);
}
