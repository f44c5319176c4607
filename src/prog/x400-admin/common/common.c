/* SPDX-License-Identifier: Apache-2.0 */
/* Two helpers for all of x400-admin. One copies a JSON value that threads share, under its lock.
 * The other prints an error on standard error, for the start of the program and for the options
 * that change an account from the shell. */
#include "prog/x400-admin/common/common.h"

#include <stdio.h>

json_t *copy_under_lock(pthread_mutex_t *lock, json_t *const *value, const char *member)
{
    json_t *copy;

    pthread_mutex_lock(lock);
    copy = json_deep_copy(member ? json_object_get(*value, member) : *value);
    pthread_mutex_unlock(lock);
    return copy;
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
