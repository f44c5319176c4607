/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD that counts the calls by which a program's main thread changes files or
 * talks to a server. With KILL_AT=N the process gets SIGKILL in place of the N-th. With FAIL_AT=N
 * that one call fails as on a full disk. It says on standard error that it has struck. With
 * KILL_ON=TEXT the process is killed when it receives that text. With SLOW_ON=TEXT, reading that
 * text from a file or a socket seems to take three seconds. With KILL_AFTER_BYTES=N the process is
 * killed as soon as SQLite has written more than N bytes. */
#undef _FORTIFY_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static _Atomic int seconds_lost;

static bool is_due(const char *variable, long step)
{
    const char *value = getenv(variable);

    return value && strtol(value, NULL, 10) == step;
}

static bool strikes(const char *call)
{
    static long step;

    if (gettid() != getpid())
        return false;
    step++;
    if (!is_due("KILL_AT", step) && !is_due("FAIL_AT", step))
        return false;
    fprintf(stderr, "struck at %s\n", call);
    if (is_due("KILL_AT", step))
        raise(SIGKILL);
    errno = ENOSPC;
    return true;
}

/* The program never reads a draft, a log or a nameless file that a kill has left, so the next step
 * stands for a write to those. */
static bool is_worth_striking(int fd)
{
    char link[32], path[4096] = "";
    struct stat about;

    if (fd <= STDERR_FILENO || fstat(fd, &about))
        return false;
    if (!S_ISREG(about.st_mode))
        return S_ISSOCK(about.st_mode);
    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    return getenv("FAIL_AT") || readlink(link, path, sizeof(path) - 1) < 0 ||
           (about.st_nlink && !(fcntl(fd, F_GETFL) & O_APPEND) && !strstr(path, "/.work/draft"));
}

#pragma GCC visibility push(default)

int renameat(int oldfd, const char *old, int newfd, const char *new)
{
    return strikes(__func__) ? -1 : (int)syscall(SYS_renameat2, oldfd, old, newfd, new, 0);
}

int unlinkat(int fd, const char *name, int flag)
{
    const bool changes = faccessat(fd, name, F_OK, 0) == 0;

    return changes && strikes(__func__) ? -1 : (int)syscall(SYS_unlinkat, fd, name, flag);
}

int mkdirat(int fd, const char *path, mode_t mode)
{
    const bool changes = faccessat(fd, path, F_OK, 0) != 0;

    return changes && strikes(__func__) ? -1 : (int)syscall(SYS_mkdirat, fd, path, mode);
}

/* A kill here would leave the same as one at the next step. Nothing is flushed, because that
 * is slow and makes no difference to a process that is killed. */
int fsync(int fd)
{
    (void)fd;
    return getenv("FAIL_AT") && strikes(__func__) ? -1 : 0;
}

ssize_t write(int fd, const void *buf, size_t n)
{
    return is_worth_striking(fd) && strikes(__func__) ? -1 : syscall(SYS_write, fd, buf, n);
}

ssize_t writev(int fd, const struct iovec *iovec, int count)
{
    return is_worth_striking(fd) && strikes(__func__) ? -1 : syscall(SYS_writev, fd, iovec, count);
}

ssize_t send(int fd, const void *buf, size_t n, int flags)
{
    return strikes(__func__) ? -1 : sendto(fd, buf, n, flags, NULL, 0);
}

static bool has_text(const char *variable, const void *octets, ssize_t len)
{
    const char *text = getenv(variable);

    return len > 0 && text && memmem(octets, (size_t)len, text, strlen(text));
}

/* As with fsync(), a kill would leave the same as one at the next step. */
ssize_t recv(int fd, void *buf, size_t n, int flags)
{
    const ssize_t got = recvfrom(fd, buf, n, flags, NULL, NULL);

    if (has_text("KILL_ON", buf, got))
        raise(SIGKILL);
    if (has_text("SLOW_ON", buf, got))
        seconds_lost += 3;
    return got > 0 && getenv("FAIL_AT") && strikes(__func__) ? -1 : got;
}

ssize_t pread(int fd, void *buf, size_t nbytes, off_t offset)
{
    const ssize_t got = syscall(SYS_pread64, fd, buf, nbytes, offset);

    if (has_text("SLOW_ON", buf, got))
        seconds_lost += 3;
    return got;
}

ssize_t pwrite64(int fd, const void *buf, size_t n, off64_t offset)
{
    static _Atomic size_t total;
    const char *limit = getenv("KILL_AFTER_BYTES");
    const ssize_t written = syscall(SYS_pwrite64, fd, buf, n, offset);

    total += n;
    if (limit && total > strtoul(limit, NULL, 10))
        raise(SIGKILL);
    return written;
}

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
    if (syscall(SYS_clock_gettime, clock_id, tp))
        return -1;
    if (clock_id != CLOCK_REALTIME)
        tp->tv_sec += seconds_lost;
    return 0;
}
