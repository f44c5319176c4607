/* SPDX-License-Identifier: Apache-2.0 */
/* Reads small files that are replaced while a daemon runs, such as certificates, and gives each a
 * stamp that shows when it has changed. */
#include "io/file.h"
#include "io/uv_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECOND_NS = 1000 * 1000 * 1000, MIXER = 1000003, PASSWD_LINE = 1024, DENIAL_TEXT = 128 };

/* The stamp uses the inode's ctime, which changes with the contents and also with owner and
 * mode. */
uint64_t io_file_stamp(const char *path)
{
    struct stat st;
    uint64_t changed;

    if (stat(path, &st))
        return (uint64_t)errno;
    changed = (uint64_t)st.st_ctim.tv_sec * SECOND_NS + (uint64_t)st.st_ctim.tv_nsec;
    return (changed * MIXER + st.st_ino) * MIXER + (uint64_t)st.st_size;
}

static const char *read_whole(int fd, struct buf *out)
{
    struct stat st;
    uint8_t *room;
    ssize_t len;

    if (fstat(fd, &st) || !S_ISREG(st.st_mode))
        return "not a regular file";
    if (st.st_size == 0)
        return "the file is empty";
    room = buf_grow(out, (size_t)st.st_size);
    if (!room)
        return "the file is too large";
    len = read(fd, room, (size_t)st.st_size);
    if (len < 0)
        return strerror(errno);
    return len == st.st_size ? NULL : "the file changed while it was being read";
}

/* Operators try a file as root, so they are told whose rights count. The name is not asked of the
 * name service, whose modules may make system calls that the daemon has given up. */
static const char *denial(void)
{
    static thread_local char text[DENIAL_TEXT];
    const uid_t uid = geteuid();
    FILE *users = fopen("/etc/passwd", "re");
    struct passwd entry, *user = NULL;
    char line[PASSWD_LINE], number[sizeof("4294967295")];

    while (users && fgetpwent_r(users, &entry, line, sizeof(line), &user) == 0 &&
           user->pw_uid != uid)
        user = NULL;
    snprintf(number, sizeof(number), "%u", (unsigned)uid);
    snprintf(text, sizeof(text), "%s (the user %.32s must be able to read it)", strerror(EACCES),
             user ? user->pw_name : number);
    if (users)
        fclose(users);
    return text;
}

const char *io_file_read(const char *path, struct buf *out)
{
    /* a FIFO must not block */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
    const char *why = fd >= 0 ? read_whole(fd, out) : errno == EACCES ? denial() : strerror(errno);

    if (fd >= 0)
        close(fd);
    return why;
}

uint64_t uv_op_file_stamp(struct io *io, const char *path)
{
    (void)io;
    return io_file_stamp(path);
}

const char *uv_op_file_read(struct io *io, const char *path, struct buf *out)
{
    (void)io;
    return io_file_read(path, out);
}

const char *io_file_reader(void *unused, const char *path, struct buf *out)
{
    (void)unused;
    return io_file_read(path, out);
}

/* Each family of distributions keeps its CA certificates in another file. If none exists, the first
 * is returned, so that the error names a file. */
const char *io_file_system_anchors(void)
{
    static const char *const files[] = {
        "/etc/ssl/certs/ca-certificates.crt",                /* Debian and Ubuntu */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora and RHEL */
        "/etc/ssl/ca-bundle.pem",                            /* SUSE */
    };

    for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++) {
        if (access(files[i], F_OK) == 0)
            return files[i];
    }
    return files[0];
}
