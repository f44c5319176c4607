/* SPDX-License-Identifier: Apache-2.0 */
/* Writing with fsync(). */
#include "os/file/durable.h"

#include "os/flush/flush.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BLOCK = 64 * 1024 };

static const char *parent_of(const char *path, char room[PATH_MAX])
{
    snprintf(room, PATH_MAX, "%s", path);
    return dirname(room);
}

static bool flush_and_close(int fd, bool is_written)
{
    const bool is_flushed = is_written && durable_flush(fd);

    return close(fd) == 0 && is_flushed;
}

bool durable_flush_folder(const char *path)
{
    const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    return fd >= 0 && flush_and_close(fd, true);
}

bool durable_make_folder(const char *path, mode_t mode)
{
    char room[PATH_MAX];
    const char *parent = parent_of(path, room);

    if (access(path, F_OK) == 0)
        return true;
    return errno == ENOENT && strcmp(parent, path) != 0 && durable_make_folder(parent, mode) &&
           (mkdir(path, mode) == 0 || errno == EEXIST) && durable_flush_folder(parent);
}

static bool copy_to(int fd, const struct ipm_source *octets)
{
    uint8_t block[BLOCK];

    for (uint64_t at = 0; at < octets->len;) {
        const size_t len = octets->len - at < BLOCK ? (size_t)(octets->len - at) : BLOCK;
        ssize_t written;

        errno = EIO;
        if (ipm_source_read(octets, at, block, len))
            return false;
        written = write(fd, block, len);
        if (written <= 0)
            return false;
        at += (uint64_t)written;
    }
    return true;
}

bool durable_fill(int fd, const struct ipm_source *octets)
{
    return flush_and_close(fd, copy_to(fd, octets));
}

bool unflushed_fill(int fd, const struct ipm_source *octets)
{
    const bool is_written = copy_to(fd, octets);

    return close(fd) == 0 && is_written;
}

bool durable_write(const char *path, const struct ipm_source *octets, mode_t mode)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);

    return fd >= 0 && durable_fill(fd, octets);
}

bool durable_close(FILE *file)
{
    const bool is_flushed = fflush(file) == 0 && !ferror(file) && durable_flush(fileno(file));

    return fclose(file) == 0 && is_flushed;
}

static bool write_and_flush_parent(const char *path, int flags, struct slice octets, mode_t mode)
{
    const struct ipm_source source = ipm_source_of(&octets);
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | flags, mode);
    char room[PATH_MAX];

    return fd >= 0 && durable_fill(fd, &source) && durable_flush_folder(parent_of(path, room));
}

bool durable_create(const char *path, struct slice octets, mode_t mode)
{
    unlink(path);
    return write_and_flush_parent(path, O_EXCL, octets, mode);
}

bool durable_append(const char *path, struct slice octets, mode_t mode)
{
    return write_and_flush_parent(path, O_APPEND, octets, mode);
}

/* A folder cannot be flushed without the right to read it, or on some file systems, which is no
 * reason to fail. */
bool durable_rename(const char *from, const char *to)
{
    char room[PATH_MAX];

    return rename(from, to) == 0 &&
           (durable_flush_folder(parent_of(to, room)) || errno == EACCES || errno == EINVAL);
}

bool durable_replace(const char *path, struct slice octets, mode_t mode)
{
    const struct ipm_source source = ipm_source_of(&octets);
    char fresh[PATH_MAX + sizeof(".new")];

    snprintf(fresh, sizeof(fresh), "%s.new", path);
    unlink(fresh);
    return durable_write(fresh, &source, mode) && durable_rename(fresh, path);
}

bool durable_flush(int fd)
{
    return fsync(fd) == 0 && flush_has_held(fd);
}

bool durable_make_folder_at(int parent, const char *name, mode_t mode)
{
    if (mkdirat(parent, name, mode) != 0)
        return errno == EEXIST;
    return durable_flush(parent);
}
