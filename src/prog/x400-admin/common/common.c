/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the errors of x400-admin that go to standard error: those of its start, and of the
 * commands that mend an account from the shell. */
#include "prog/x400-admin/common/common.h"

#include <stdio.h>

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
