/* SPDX-License-Identifier: Apache-2.0 */
/* Opens listening TCP and Unix sockets, and tells a Unix socket that a crashed process has left
 * behind from one that is in use. */
#include "io/server_socket.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

int io_socket_open(int family)
{
    return socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

/* Closes the socket without losing errno, and returns -1. */
static int give_up(int fd)
{
    const int cause = errno;

    close(fd);
    errno = cause;
    return -1;
}

void io_socket_set(int fd, int level, int name, int value)
{
    (void)setsockopt(fd, level, name, &value, sizeof(value));
}

int io_bind_tcp(const struct io_addr *address, unsigned flags)
{
    const int fd = io_socket_open(address->u.any.sa_family);

    if (fd < 0)
        return -1;
    io_socket_set(fd, SOL_SOCKET, SO_REUSEADDR, 1);
    if (address->u.any.sa_family == AF_INET6 && !(flags & IO_DUAL_STACK))
        io_socket_set(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1);
    if (flags & IO_FREEBIND)
        io_socket_set(fd, IPPROTO_IP, IP_FREEBIND, 1);
    if (flags & IO_SHARED)
        io_socket_set(fd, SOL_SOCKET, SO_REUSEPORT, 1);
    return bind(fd, &address->u.any, sizeof(address->u)) ? give_up(fd) : fd;
}

bool io_address_is_unavailable(const struct io_addr *address)
{
    const int fd = io_bind_tcp(address, 0);

    if (fd < 0)
        return errno == EADDRNOTAVAIL;
    close(fd);
    return false;
}

int io_listen_tcp(const struct io_addr *address, unsigned flags)
{
    const int fd = io_bind_tcp(address, flags);

    if (fd < 0)
        return -1;
    if (listen(fd, SOMAXCONN))
        return give_up(fd);
    if (flags & IO_SHARED) /* Later sockets must not share the address. */
        io_socket_set(fd, SOL_SOCKET, SO_REUSEPORT, 0);
    return fd;
}

/* Makes a socket, and the address for it. */
static int open_unix(const char *path, struct sockaddr_un *address)
{
    const size_t len = strlen(path);

    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (len >= sizeof(address->sun_path)) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address->sun_path, path, len);
    return io_socket_open(AF_UNIX);
}

int io_probe_unix(const char *path)
{
    struct sockaddr_un address;
    struct stat file;
    int fd, found = 0;

    if (lstat(path, &file))
        return errno;
    if (!S_ISSOCK(file.st_mode))
        return ENOTSOCK;
    fd = open_unix(path, &address);
    if (fd < 0)
        return errno;
    /* EAGAIN comes from a process that listens, but whose backlog is full. */
    if (connect(fd, (const struct sockaddr *)&address, sizeof(address)) && errno != EAGAIN)
        found = errno;
    close(fd);
    return found;
}

int io_remove_stale_unix(const char *path)
{
    const int found = io_probe_unix(path);

    if (found == ECONNREFUSED)
        unlink(path);
    return found;
}

int io_listen_unix(const char *path, mode_t mode, gid_t group, int backlog)
{
    struct sockaddr_un address;
    const int fd = open_unix(path, &address);
    int cause;

    if (fd < 0)
        return -1;
    io_remove_stale_unix(path);
    if (fchmod(fd, 0600) || bind(fd, (const struct sockaddr *)&address, sizeof(address)))
        return give_up(fd);
    if ((group == (gid_t)-1 || chown(path, (uid_t)-1, group) == 0) && chmod(path, mode) == 0 &&
        listen(fd, backlog) == 0)
        return fd;
    cause = errno;
    unlink(path);
    errno = cause;
    return give_up(fd);
}
