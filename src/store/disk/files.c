/* SPDX-License-Identifier: Apache-2.0 */
#include "store/disk/files.h"

#include "base/error.h"
#include "os/flush/flush.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

int files_error(int error, const char *path, char *text, size_t size)
{
    snprintf(text, size, "%s: %s", path, strerror(-error));
    return x4_error_of_errno(-error);
}

static int result(int rc)
{
    return rc < 0 ? -errno : rc;
}

static long process(void *ctx)
{
    (void)ctx;
    return (long)getpid();
}

static int make_directory(void *ctx, const char *path)
{
    int rc = mkdir(path, 0700);

    (void)ctx;
    return result(rc ? rc : chmod(path, 0700)); /* whatever the umask */
}

static int sync_directory(void *ctx, const char *path)
{
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int rc = fd >= 0 && fsync(fd) == 0 && flush_has_held(fd) ? 0 : -errno;

    (void)ctx;
    if (fd >= 0)
        close(fd);
    return rc;
}

static int exists(void *ctx, const char *path)
{
    struct stat st;

    (void)ctx;
    return result(stat(path, &st));
}

static int64_t free_space(void *ctx, int file)
{
    struct statvfs vfs;

    (void)ctx;
    if (fstatvfs(file, &vfs) != 0)
        return INT64_MAX;
    return (int64_t)(vfs.f_bavail * vfs.f_frsize);
}

/* As in the percentage that df shows, the blocks that are reserved for root do not count. */
static int64_t capacity(void *ctx, int file)
{
    struct statvfs vfs;

    (void)ctx;
    if (fstatvfs(file, &vfs) != 0 || vfs.f_bfree > vfs.f_blocks)
        return 0;
    return (int64_t)((vfs.f_blocks - vfs.f_bfree + vfs.f_bavail) * vfs.f_frsize);
}

static int open_file(void *ctx, const char *path, bool for_writing)
{
    const int flags = for_writing ? O_RDWR | O_CREAT : O_RDONLY;
    int fd = open(path, flags | O_CLOEXEC | O_NOFOLLOW, 0600);
    int rc = result(fd >= 0 && for_writing ? fchmod(fd, 0600) : fd);

    (void)ctx;
    if (rc < 0 && fd >= 0)
        close(fd);
    return rc < 0 ? rc : fd;
}

static void close_file(void *ctx, int file)
{
    (void)ctx;
    close(file);
}

/* An open file description lock: the kernel releases it when the holder dies, and closing another
 * descriptor of the file does not. */
static int lock_file(void *ctx, int file)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int rc = result(fcntl(file, F_OFD_SETLK, &lock));

    (void)ctx;
    return rc == -EACCES ? -EAGAIN : rc;
}

static int64_t read_file(void *ctx, int file, void *to, size_t len, int64_t at)
{
    size_t got = 0;

    (void)ctx;
    while (got < len) {
        ssize_t n = pread(file, (uint8_t *)to + got, len - got, at + (int64_t)got);

        if (n == 0)
            break;
        if (n < 0 && errno != EINTR)
            return -errno;
        got += n > 0 ? (size_t)n : 0;
    }
    return (int64_t)got;
}

static int64_t size_file(void *ctx, int file)
{
    struct stat st;

    (void)ctx;
    return fstat(file, &st) != 0 ? -errno : st.st_size;
}

static int write_file(void *ctx, int file, struct slice from, int64_t at)
{
    (void)ctx;
    while (from.len > 0) {
        ssize_t n = pwrite(file, from.p, from.len, at);

        if (n < 0 && errno != EINTR)
            return -errno;
        if (n > 0) {
            from = slice_from(from, (size_t)n);
            at += n;
        }
    }
    return 0;
}

static int truncate_file(void *ctx, int file, int64_t size)
{
    (void)ctx;
    return result(ftruncate(file, size));
}

static int allocate_file(void *ctx, int file, int64_t from, int64_t len)
{
    int rc = len > 0 ? result(fallocate(file, FALLOC_FL_KEEP_SIZE, from, len)) : 0;

    (void)ctx;
    return rc == -EOPNOTSUPP || rc == -ENOSYS ? 0 : rc;
}

static int punch_file(void *ctx, int file, int64_t from, int64_t len)
{
    const int rc = result(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, from, len));

    (void)ctx;
    return rc == -ENOSYS || rc == -EINVAL ? -EOPNOTSUPP : rc;
}

static int64_t find_hole(void *ctx, int file, int64_t from, int64_t *end)
{
    const int64_t start = lseek(file, from, SEEK_HOLE);

    if (start < 0)
        return -errno;
    *end = lseek(file, start, SEEK_DATA);
    if (*end < 0) /* ENXIO means that no data follows. */
        *end = errno == ENXIO ? size_file(ctx, file) : -errno;
    return *end < 0 ? *end : start;
}

static int sync_file(void *ctx, int file)
{
    (void)ctx;
    return fdatasync(file) == 0 && flush_has_held(file) ? 0 : -errno;
}

const struct store_files files_system = {
    .process = process,
    .make_directory = make_directory,
    .sync_directory = sync_directory,
    .exists = exists,
    .free_space = free_space,
    .capacity = capacity,
    .open = open_file,
    .close = close_file,
    .lock = lock_file,
    .read = read_file,
    .size = size_file,
    .write = write_file,
    .truncate = truncate_file,
    .allocate = allocate_file,
    .punch = punch_file,
    .find_hole = find_hole,
    .sync = sync_file,
};
