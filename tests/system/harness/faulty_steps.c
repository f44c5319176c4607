/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD that counts the calls by which a program's main thread changes files or
 * talks to a server. With KILL_AT=N the process gets SIGKILL in place of the N-th. With FAIL_AT=N
 * that one call fails as on a full disk. It says on standard error that it has struck. With
 * KILL_ON=TEXT the process is killed when it receives that text. */
#undef _FORTIFY_SOURCE
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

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
    struct stat about;
    const bool is_file = fd > STDERR_FILENO && fstat(fd, &about) == 0 && S_ISREG(about.st_mode);

    return is_file && strikes(__func__) ? -1 : syscall(SYS_write, fd, buf, n);
}

ssize_t send(int fd, const void *buf, size_t n, int flags)
{
    return strikes(__func__) ? -1 : sendto(fd, buf, n, flags, NULL, 0);
}

ssize_t recv(int fd, void *buf, size_t n, int flags)
{
    const ssize_t got = recvfrom(fd, buf, n, flags, NULL, NULL);
    const char *text = getenv("KILL_ON");

    if (got > 0 && text && memmem(buf, (size_t)got, text, strlen(text)))
        raise(SIGKILL);
    return got > 0 && strikes(__func__) ? -1 : got;
}
