/* SPDX-License-Identifier: Apache-2.0 */
/* Lets ipm/ read a file in pieces, so that its size does not matter. */
#include "cli/mail/mail.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

static int read_at(void *file, uint64_t offset, void *to, size_t len, size_t *got)
{
    const ssize_t count = pread(fileno(file), to, len, (off_t)offset);

    *got = count < 0 ? 0 : (size_t)count;
    return count < 0 ? x4_error_of_errno(errno) : X4_OK;
}

bool file_source(FILE *file, struct ipm_source *out)
{
    struct stat st;

    if (fstat(fileno(file), &st) != 0 || !S_ISREG(st.st_mode))
        return false;
    *out = (struct ipm_source){.read = read_at, .ctx = file, .len = (uint64_t)st.st_size};
    return true;
}
