/* SPDX-License-Identifier: Apache-2.0 */
/* Opens, reads and writes sockets for a gateway's threads. The sockets do not block; each function
 * waits in poll(), so that it can keep a deadline and notice that the gateway stops. */
#include "gateway/core/connection.h"

#include "io/server_socket.h"
#include "os/net/dead_peer.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <sys/un.h>
#include <unistd.h>

enum { PEER_CHECK_MS = 2000 };

struct endpoint {
    union {
        struct sockaddr any;
        struct sockaddr_un path;
        struct io_addr ip;
    };
    socklen_t len;
    char text[128];
};

static struct endpoint endpoint_of(const char *address, uint16_t port)
{
    struct endpoint p = {.len = sizeof(p.ip)};

    if (io_addr_parse(address, port, &p.ip) == X4_OK) {
        io_addr_print(&p.ip, true, p.text);
        return p;
    }
    p.len = sizeof(p.path);
    p.path = (struct sockaddr_un){.sun_family = AF_UNIX};
    snprintf(p.path.sun_path, sizeof(p.path.sun_path), "%s", address);
    snprintf(p.text, sizeof(p.text), "%s", address);
    return p;
}

/* The options are for TCP. On a Unix socket they fail or have no effect. */
static int tune(int fd)
{
    if (fd >= 0) {
        io_socket_set(fd, SOL_SOCKET, SO_REUSEADDR, 1);
        net_keep_alive(fd);
        io_socket_set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    }
    return fd;
}

static int give_up(int fd, const struct endpoint *p, struct why *why)
{
    const int error = why_errno(why, p->text);

    if (fd >= 0)
        close(fd);
    return error;
}

/* Returns X4_ENET if the peer is dead. The socket is then shut down, so that later calls fail at
 * once. */
static int wait_for(int fd, short events, int stop, int64_t deadline)
{
    struct net_watch watch = {0};

    for (;;) {
        struct pollfd fds[] = {{.fd = fd, .events = events}, {.fd = stop, .events = POLLIN}};
        const int64_t left = deadline - clock_ms();
        const int64_t wait_ms = left < PEER_CHECK_MS ? left : PEER_CHECK_MS;

        if (poll(fds, 2, wait_ms < 0 ? 0 : (int)wait_ms) > 0)
            return fds[1].revents ? X4_ESTATE : X4_OK;
        if (left <= 0)
            return X4_ETIMEOUT;
        if (net_peer_is_dead(&watch, fd, clock_ms(), NET_DEAD_MS)) {
            net_discard_on_close(fd);
            shutdown(fd, SHUT_RDWR);
            return X4_ENET;
        }
    }
}

int connection_accept(int listener)
{
    const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

    return fd < 0 ? X4_ENET : tune(fd);
}

/* Returns false with errno set. */
static bool reach(int fd, const struct endpoint *p, int stop, int64_t deadline)
{
    int cause = ETIMEDOUT;
    socklen_t len = sizeof(cause);

    if (connect(fd, &p->any, p->len) && errno != EINPROGRESS)
        return false;
    if (wait_for(fd, POLLOUT, stop, deadline) == X4_OK)
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &cause, &len);
    errno = cause;
    return cause == 0;
}

int connection_open(struct conf_listener to, const char *from, int stop, int64_t deadline,
                    struct why *why)
{
    const struct endpoint p = endpoint_of(to.address, to.port);
    const int fd = tune(io_socket_open(p.any.sa_family));

    if (fd >= 0 && from) {
        const struct endpoint own = endpoint_of(from, 0);

        if (own.any.sa_family == p.any.sa_family && bind(fd, &own.any, own.len))
            return give_up(fd, &own, why);
    }
    return fd >= 0 && reach(fd, &p, stop, deadline) ? fd : give_up(fd, &p, why);
}

int connection_read(int fd, int stop, uint8_t to[PIECE], int64_t deadline)
{
    for (;;) {
        const int error =
            clock_ms() < deadline ? wait_for(fd, POLLIN, stop, deadline) : X4_ETIMEOUT;
        ssize_t got;

        if (error)
            return error;
        got = read(fd, to, PIECE);
        if (got >= 0 || errno != EAGAIN)
            return got > 0 ? (int)got : X4_ENET;
    }
}

static int send_all(int fd, struct slice octets, int flags, int64_t deadline)
{
    int error = X4_OK;

    while (!error && octets.len > 0) {
        const ssize_t sent = send(fd, octets.p, octets.len, MSG_NOSIGNAL | flags);

        if (sent >= 0)
            octets = slice_from(octets, (size_t)sent);
        else
            error = errno == EAGAIN ? wait_for(fd, POLLOUT, CONNECTION_NO_STOP, deadline) : X4_ENET;
    }
    return error;
}

int connection_write(int fd, struct slice octets, int64_t deadline)
{
    return send_all(fd, octets, 0, deadline);
}

int connection_end_segment(int fd, struct slice octets, int64_t deadline)
{
    return send_all(fd, octets, MSG_EOR, deadline);
}

int connection_flush(int fd, struct buf *output, int64_t deadline)
{
    const int error =
        output->error ? output->error : connection_write(fd, buf_view(output), deadline);

    buf_reset(output);
    return error;
}

bool connection_is_quiet(int fd, int64_t deadline)
{
    return wait_for(fd, POLLIN, CONNECTION_NO_STOP, deadline) == X4_ETIMEOUT;
}
