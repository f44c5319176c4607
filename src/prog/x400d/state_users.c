/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the processes that use a state directory (state_users.h). */
#include "prog/x400d/state_users.h"

#include "base/error.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_same_file(const char *one, const char *other)
{
    struct stat a, b;

    return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev &&
           a.st_ino == b.st_ino;
}

/* For a process in a container, the same path may be another directory. A directory that has been
 * removed may still be in use. */
static bool sees_our_directory(long pid, const char *directory)
{
    char root[PATH_MAX], path[2 * PATH_MAX];

    snprintf(root, sizeof(root), "/proc/%ld/root", pid);
    snprintf(path, sizeof(path), "%s%s", root, directory);
    return access(path, F_OK) == 0 ? is_same_file(path, directory) : is_same_file(root, "/");
}

static bool leads_into(const char *link, const char *directory)
{
    const size_t len = strlen(directory);
    char target[PATH_MAX];

    return readlink(link, target, sizeof(target)) > (ssize_t)len &&
           memcmp(target, directory, len) == 0 && target[len] == '/';
}

static bool print_processes_with_open_files(const char *directory)
{
    long printed = 0;
    glob_t links;

    if (glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, NULL, &links))
        return false;
    for (char **link = links.gl_pathv; *link; link++) {
        const long pid = strtol(*link + strlen("/proc/"), NULL, 10);

        if (pid == printed || !leads_into(*link, directory) || !sees_our_directory(pid, directory))
            continue;
        printf("process %ld\n", pid);
        printed = pid;
    }
    globfree(&links);
    return printed != 0;
}

/* Returns a lock on the part of the file that begins at `start`, or one of the type F_UNLCK. */
static struct flock lock_from(int fd, off_t start)
{
    struct flock lock = {.l_type = F_WRLCK, .l_start = start};

    if (fcntl(fd, F_GETLK, &lock))
        lock.l_type = F_UNLCK;
    return lock;
}

/* Only SQLite's locks name their process. A gateway's own lock on the first octet does not, and
 * neither does x400drop's flock(). */
static void print_lock_holder(const char *directory, const char *name)
{
    struct flock lock;
    char path[PATH_MAX];
    int fd;

    snprintf(path, sizeof(path), "%s/%s", directory, name);
    fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return;
    lock = lock_from(fd, 1);
    if (lock.l_type == F_UNLCK)
        lock = lock_from(fd, 0);
    if (lock.l_type != F_UNLCK && lock.l_pid > 0)
        printf("process %ld\n", (long)lock.l_pid);
    else if (lock.l_type != F_UNLCK || (flock(fd, LOCK_SH | LOCK_NB) && errno == EWOULDBLOCK))
        puts("another process");
    close(fd);
}

/* Our daemons hide their open files from a caller without CAP_SYS_PTRACE, such as an ordinary user,
 * or root in a container. Their locks still show. */
int state_users_print(const char *directory)
{
    if (!print_processes_with_open_files(directory)) {
        print_lock_holder(directory, "state.db");
        print_lock_holder(directory, ".work/lock");
    }
    return X4_OK;
}
