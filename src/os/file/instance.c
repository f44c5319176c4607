/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the identity of a service's directory from its marker file (instance.h). */
#include "os/file/instance.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* Inode numbers are reused, so a time is needed too. Not all file systems record the creation. */
static json_t *identity_of(const char *file)
{
    struct statx about;
    struct statx_timestamp created;

    /* A service must also start on a full disk, where the file cannot be created. */
    if (statx(AT_FDCWD, file, AT_SYMLINK_NOFOLLOW, STATX_INO | STATX_BTIME | STATX_MTIME, &about))
        return json_string("unmarked");
    created = about.stx_mask & STATX_BTIME ? about.stx_btime : about.stx_mtime;
    return json_sprintf("%llu %lld.%09u", (unsigned long long)about.stx_ino,
                        (long long)created.tv_sec, created.tv_nsec);
}

json_t *instance_describe(const char *directory, const char *marker)
{
    char file[PATH_MAX], host[HOST_NAME_MAX + 1] = "";
    unsigned long long run;
    int fd;

    snprintf(file, sizeof(file), "%s/%s", directory, marker);
    fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (fd >= 0)
        close(fd);
    gethostname(host, sizeof(host) - 1);
    if (getentropy(&run, sizeof(run)))
        return NULL;
    return json_pack("{s:o, s:o, s:s, s:s, s:s}", "id", identity_of(file), "run",
                     json_sprintf("%016llx", run), "host", host, "directory", directory, "marker",
                     marker);
}
