/* SPDX-License-Identifier: Apache-2.0 */
/* Two helpers for all of x400-admin. One copies a JSON value that threads share, under its lock.
 * The other prints an error on standard error, for the start of the program and for the options
 * that change an account from the shell. */
#include "prog/x400-admin/common/common.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

json_t *copy_under_lock(pthread_mutex_t *lock, json_t *const *value, const char *member)
{
    json_t *copy;

    pthread_mutex_lock(lock);
    copy = json_deep_copy(member ? json_object_get(*value, member) : *value);
    pthread_mutex_unlock(lock);
    return copy;
}

int console_open_nameless_file(const struct console *console)
{
    char path[PATH_MAX];
    int fd;

    snprintf(path, sizeof(path), "%s/export-XXXXXX", console->state);
    fd = mkostemp(path, O_CLOEXEC);
    if (fd >= 0)
        unlink(path);
    return fd;
}

int console_fail(int error, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    fputs("x400-admin: ", stderr);
    vfprintf(stderr, format, args);
    fputc('\n', stderr);
    va_end(args);
    return error;
}
