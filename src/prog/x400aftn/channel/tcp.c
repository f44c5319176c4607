/* SPDX-License-Identifier: Apache-2.0 */
/* A channel over one TCP connection, which either end may open. */
#include "prog/x400aftn/channel/internal.h"

#include "base/throttle.h"
#include "base/units.h"
#include "gateway/core/admission.h"
#include "gateway/core/node.h"
#include "io/server_socket.h"
#include "os/net/dead_peer.h"
#include "os/net/orphans.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum {
    CALL_MS = 5 * SECOND_MS,
    ORPHAN_MS = MINUTE_MS, /* longer than the kernel waits between an orphan's retransmissions */
    STALLED_MS = 2 * SECOND_MS,
    /* What lies in the kernel can be lost with the connection, and no distress message can overtake
     * it. So it is kept to a few messages. */
    UNSENT = 2 * KIB,
    UNREAD = 64 * KIB,
    REFUSALS_LOGGED = 6,
    /* A path with a wrong MTU silently drops long packets, so one long message would block the
     * circuit. Segments of these sizes fit the minimum MTU of IPv6 (1280) and of IPv4 (576). */
    SEGMENT = 1200,
    SMALL_SEGMENT = 512,
};

struct tcp_link {
    int fd;
    struct net_watch watch;
    int64_t check_at;
    size_t segment_max;
    size_t segment_len; /* bytes that may share a segment with the next write */
    bool has_lost_packets;
};

static int fd_of(const struct channel *c)
{
    return ((const struct tcp_link *)c->link)->fd;
}

static bool is_centre(const struct conf_object *node, const struct io_addr *caller)
{
    struct io_addr peer;

    for (size_t i = 0; i < conf_count(node, "peer"); i++) {
        if (!io_addr_parse(conf_item(node, "peer", i), 0, &peer) &&
            io_addr_same_host(&peer, caller))
            return true;
    }
    return conf_count(node, "peer") == 0;
}

static void log_refusal(struct channel *c, const struct io_addr *caller)
{
    char text[IO_ADDR_TEXT];
    bool is_logged;

    pthread_mutex_lock(&c->lock);
    is_logged = throttle_may_log(&c->refusal_log, clock_ms(), REFUSALS_LOGGED, MINUTE_MS);
    pthread_mutex_unlock(&c->lock);
    io_addr_print(caller, false, text);
    if (is_logged)
        GATEWAY_EVENT(c->gateway, EVENT_AFTN_CALL_REFUSED, EV_STR("circuit", c->name),
                      EV_STR("peer", text));
}

void channel_accept(struct channel *c, int fd)
{
    const bool takes_calls =
        !journal_head(c->journal).is_closed && admission_check(c->gateway, NULL) == X4_OK;
    struct io_addr caller;
    socklen_t len = sizeof(caller.u);

    if (takes_calls && getpeername(fd, &caller.u.any, &len) == 0) {
        if (is_centre(&c->gateway->node, &caller))
            fd = atomic_exchange(&c->call, fd);
        else
            log_refusal(c, &caller);
        eventfd_write(c->wake, 1);
    }
    if (fd >= 0)
        close(fd);
}

/* A gateway that was killed just after the link failed has left output in the kernel. If the centre
 * still reads that connection, the old messages must arrive before anything that we send now. The
 * link works again, so the next retransmission is either acknowledged or rejected. */
static int await_old_output(struct channel *c, int fd, bool was_accepted, struct why *why)
{
    const int64_t deadline = clock_ms() + ORPHAN_MS;
    const bool is_first_connection = channel_progress(c).connection == 0;

    while (is_first_connection && clock_ms() < deadline &&
           net_has_orphaned_output(fd, was_accepted)) {
        why_set(why, X4_ENET, "the connection of the previous gateway process is still closing");
        channel_set_state(c, why);
        if (!connection_is_quiet(c->gateway->stop, clock_ms() + CHANNEL_TICK_MS))
            return X4_ENET;
    }
    return X4_OK;
}

static int tcp_open(struct channel *c, struct why *why)
{
    const struct gateway *g = c->gateway;
    int fd = atomic_exchange(&c->call, -1);
    const bool was_accepted = fd >= 0;
    struct tcp_link *link = c->link;
    const bool may_be_narrow = link->has_lost_packets || channel_status(c).is_on_probation;

    why_set(why, X4_ENET, "the centre has not connected");
    if (fd < 0 && conf_str(&g->node, "call"))
        fd = connection_open(node_address(g, "call"), conf_str(&g->node, "call-from"), g->stop,
                             clock_ms() + CALL_MS, why);
    if (fd < 0)
        return X4_ENET;
    if (await_old_output(c, fd, was_accepted, why)) {
        close(fd);
        return X4_ENET;
    }
    io_socket_set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT);
    io_socket_set(fd, SOL_SOCKET, SO_RCVBUF, UNREAD);
    *link = (struct tcp_link){.fd = fd, .segment_max = may_be_narrow ? SMALL_SEGMENT : SEGMENT};
    return X4_OK;
}

/* If the gateway ends while packets are being lost, the kernel must not keep retransmitting. The
 * old messages would arrive after their repetitions and after newer messages. A killed process
 * cannot choose how to close, so the choice is made in advance. */
static void choose_how_to_close(struct tcp_link *link, int64_t now)
{
    if (net_stalled_ms(&link->watch, link->fd, now) >= STALLED_MS)
        net_discard_on_close(link->fd);
    else
        net_deliver_on_close(link->fd);
}

/* Fails if the centre is unreachable. One that has stopped reading keeps its connection. */
static int check_output(struct channel *c, struct why *why)
{
    struct tcp_link *link = c->link;
    const int64_t now = clock_ms();

    if (now < link->check_at)
        return X4_OK;
    link->check_at = now + CHANNEL_TICK_MS;
    if (net_peer_is_dead(&link->watch, link->fd, now, NET_CIRCUIT_DEAD_MS)) {
        link->has_lost_packets = true;
        net_discard_on_close(link->fd);
        return why_set(why, X4_ENET, "the centre is not responding; packets are being lost");
    }
    choose_how_to_close(link, now);
    return X4_OK;
}

static int tcp_read(struct channel *c, uint8_t to[PIECE], struct why *why)
{
    const int wait_ms = c->in_flight.is_polled ? CHANNEL_POLL_MS : CHANNEL_TICK_MS;
    ssize_t got;

    if (c->call >= 0)
        return why_set(why, X4_ENET, "the centre has opened a new connection");
    if (check_output(c, why))
        return X4_ENET;
    if (!channel_wait(c, fd_of(c), to ? POLLIN : POLLRDHUP, wait_ms))
        return X4_EAGAIN;
    got = to ? read(fd_of(c), to, PIECE) : 0;
    if (got < 0)
        return errno == EAGAIN ? X4_EAGAIN : why_errno(why, "cannot read from the connection");
    if (got == 0)
        return why_set(why, X4_ENET, "the centre has closed the connection");
    return (int)got;
}

/* TCP_MAXSEG has no effect on a connection that is already established, so the segments are ended
 * explicitly. Short messages can still share one, which matters on a link that loses packets. */
static int write_segments(struct tcp_link *link, struct slice octets, int64_t deadline)
{
    if (link->segment_len + octets.len >= link->segment_max && net_unacknowledged(link->fd) == 0)
        link->segment_len = 0;
    while (link->segment_len + octets.len >= link->segment_max) {
        const size_t room = link->segment_max - link->segment_len;
        const int error = connection_end_segment(link->fd, slice_sub(octets, 0, room), deadline);

        if (error)
            return error;
        octets = slice_from(octets, room);
        link->segment_len = 0;
    }
    link->segment_len += octets.len;
    return connection_write(link->fd, octets, deadline);
}

/* Polls before writing. Otherwise the kernel would accept data for a connection that the centre has
 * closed, and would buffer more than UNSENT bytes. On a plain circuit, the write waits until the
 * receiving thread closes the connection. With ACK it needs a timeout, because that thread waits
 * for the ACKs to be written. */
static int tcp_write(struct channel *c, int64_t serial, struct slice octets, struct why *why)
{
    struct pollfd link = {fd_of(c), POLLOUT | POLLRDHUP};
    const int64_t deadline = c->is_plain ? INT64_MAX : clock_ms() + c->patience_ms;
    int error = X4_ETIMEOUT;

    (void)serial;
    if (poll(&link, 1, c->is_plain ? -1 : (int)c->patience_ms) > 0) {
        if (link.revents == POLLOUT)
            error = write_segments(c->link, octets, deadline);
        else
            error = X4_ENET;
    }
    if (error)
        why_set(why, error,
                error == X4_ETIMEOUT ? "the centre is not accepting data"
                                     : "the centre has closed the connection");
    return error;
}

static int64_t tcp_unacknowledged(const struct channel *c)
{
    return net_unacknowledged(fd_of(c));
}

static bool tcp_is_window_full(const struct channel *c)
{
    return net_is_window_full(fd_of(c));
}

static bool tcp_is_closed_by_centre(const struct channel *c)
{
    struct pollfd link = {fd_of(c), POLLRDHUP};

    return poll(&link, 1, 0) > 0 && link.revents == POLLRDHUP;
}

/* The shutdown also ends a write that waits. */
static int tcp_drain(struct channel *c, uint8_t to[PIECE])
{
    shutdown(fd_of(c), SHUT_RDWR);
    return (int)read(fd_of(c), to, PIECE);
}

/* Only check_output() asks for a reset, and only for a silent centre. A reset could make a live
 * centre discard messages that its TCP has acknowledged, and that we have reported as delivered.
 * Without a reset, the unconfirmed messages may arrive twice. */
static void tcp_close(struct channel *c)
{
    pthread_mutex_lock(&c->writing);
    close(fd_of(c));
    pthread_mutex_unlock(&c->writing);
}

const struct medium tcp_medium = {.size = sizeof(struct tcp_link),
                                  .open = tcp_open,
                                  .read = tcp_read,
                                  .write = tcp_write,
                                  .unacknowledged = tcp_unacknowledged,
                                  .is_window_full = tcp_is_window_full,
                                  .is_closed_by_centre = tcp_is_closed_by_centre,
                                  .drain = tcp_drain,
                                  .close = tcp_close};
