/* SPDX-License-Identifier: Apache-2.0 */
/* Connects to the broker, and passes octets through TLS. */
#include "prog/x400swim/broker/stream.h"

#include "base/retry.h"
#include "gateway/core/connection.h"
#include "io/io.h"

#include <sys/socket.h>
#include <unistd.h>

/* ---- reading and writing --------------------------------------------------------------------- */

static const char *tls_advice(enum tls_check failed)
{
    switch (failed) {
    case TLS_CHECK_OWN: return "check broker-certificate, and the CAs that the broker trusts";
    case TLS_CHECK_NAME: return "the URL in broker must have a name from the broker's certificate";
    case TLS_CHECK_CHAIN: return "check that broker-trust-anchors has the broker's CA";
    case TLS_CHECK_VALIDITY: return "check the broker's certificate and this host's clock";
    case TLS_CHECK_USAGE: return "check the broker's certificate";
    default: return "check that this is the broker's TLS port, and check its TLS settings";
    }
}

static int explain_tls(const struct stream *s, struct why *why)
{
    const struct tls_verdict *failure = tls_failure(s->tls);

    return why_set(why, X4_ENET, "TLS with the broker %s failed: %s; %s", s->server->name,
                   failure->text, tls_advice(failure->failed));
}

/* A full socket becomes writable only when much of its buffer is free, which takes longer than the
 * timeout on a slow line. With a single octet, a write that has timed out can be repeated. */
static int write_when_there_is_room(const struct stream *s, struct slice octet)
{
    int64_t in_transit;
    int error;

    do {
        in_transit = net_unacknowledged(s->fd);
        error = connection_write(s->fd, octet, clock_ms() + s->broker->timeout_ms);
    } while (error == X4_ETIMEOUT && net_unacknowledged(s->fd) < in_transit);
    return error;
}

static int write_to_socket(const struct stream *s, struct slice octets, struct why *why)
{
    int error = X4_OK;

    while (!error && octets.len > 0) {
        const ssize_t sent = send(s->fd, octets.p, octets.len, MSG_NOSIGNAL);

        if (sent < 0)
            error = write_when_there_is_room(s, slice_sub(octets, 0, 1));
        octets = slice_from(octets, sent < 0 ? 1 : (size_t)sent);
    }
    if (error != X4_ETIMEOUT)
        return error ? X4_ELOST : X4_OK;
    return why_set(why, X4_ENET,
                   "the broker %s has not read any data for %d s; check the network, and whether "
                   "the broker is short of memory or disk space",
                   s->server->name, (int)(s->broker->timeout_ms / SECOND_MS));
}

static int flush_tls(const struct stream *s, struct why *why)
{
    const int error = write_to_socket(s, tls_output(s->tls), why);

    tls_sent(s->tls);
    return error;
}

int stream_write(struct stream *s, struct slice octets, struct why *why)
{
    int error = X4_OK;

    if (!s->tls)
        return write_to_socket(s, octets, why);
    while (!error && octets.len > 0) {
        const size_t taken = tls_write(s->tls, octets);

        octets = slice_from(octets, taken);
        error = taken > 0 ? flush_tls(s, why) : X4_ELOST;
    }
    return error;
}

/* Returns the number of octets, or an error of stream_read(). */
static int read_from_socket(struct stream *s, int stop, int64_t until, uint8_t to[PIECE])
{
    int result;

    /* connection_read() does not read at all after its deadline. */
    if (until > clock_ms())
        result = connection_read(s->fd, stop, to, until);
    else if (stop != CONNECTION_NO_STOP && !connection_is_quiet(stop, 0))
        result = X4_ESTATE;
    else if (connection_is_quiet(s->fd, 0))
        result = X4_ETIMEOUT;
    else
        result = connection_read(s->fd, stop, to, clock_ms() + s->broker->timeout_ms);
    return result == X4_ENET ? X4_ELOST : result;
}

/* connection_read() cannot notice a dead peer during waits as short as ours. */
static int check_peer(struct stream *s, struct why *why)
{
    if (!net_peer_is_dead(&s->watch, s->fd, clock_ms(), NET_DEAD_MS))
        return X4_ETIMEOUT;
    net_discard_on_close(s->fd);
    return why_set(why, X4_ENET,
                   "the broker %s no longer acknowledges TCP packets; check its host and the "
                   "network",
                   s->server->name);
}

int stream_read(struct stream *s, int stop, int64_t until, struct why *why)
{
    uint8_t octets[PIECE];
    int count;

    buf_reset(&s->input);
    if (s->tls && tls_state(s->tls) == TLS_CLOSED)
        return X4_ELOST;
    count = read_from_socket(s, stop, until, octets);
    if (count < 0)
        return count == X4_ETIMEOUT ? check_peer(s, why) : count;
    if (s->tls) {
        tls_input(s->tls, slice_make(octets, (size_t)count), &s->input);
        /* This sends handshake messages and alerts. If that fails, so does the next read. */
        flush_tls(s, &(struct why){""});
    } else {
        buf_append(&s->input, octets, (size_t)count);
    }
    if (s->input.error)
        return why_set(why, X4_ENET, "out of memory");
    return s->tls && tls_state(s->tls) == TLS_FAILED ? explain_tls(s, why) : X4_OK;
}

/* ---- connecting ------------------------------------------------------------------------------ */

static int connect_in_slices(const struct broker *b, struct conf_listener to, struct why *why)
{
    int64_t left_ms = b->timeout_ms;
    int64_t deadline;
    int fd;

    do {
        const int64_t slice_ms = retry_connect_slice_ms(left_ms, b->timeout_ms);

        left_ms -= slice_ms;
        deadline = clock_ms() + slice_ms;
        fd = connection_open(to, NULL, b->g->stop, deadline, why);
    } while (fd < 0 && left_ms > 0 && clock_ms() >= deadline);
    return fd;
}

static int connect_to_address(const struct stream *s, const struct addrinfo *address,
                              struct why *why)
{
    const struct broker *b = s->broker;
    struct conf_listener to = {.port = (uint16_t)s->server->url.port};
    struct io_addr parsed;

    if (getnameinfo(address->ai_addr, address->ai_addrlen, to.address, sizeof(to.address), NULL, 0,
                    NI_NUMERICHOST) != 0 ||
        io_addr_parse(to.address, to.port, &parsed) != X4_OK)
        return why_set(why, X4_ENET, "its address is not supported");
    if (!s->tls && !io_addr_is_loopback(&parsed))
        return why_set(why, X4_ENET, "%s is not a loopback address, and so requires TLS",
                       to.address);
    return connect_in_slices(b, to, why);
}

static int connect_socket(struct stream *s, const struct addrinfo *address, struct why *why)
{
    s->fd = connect_to_address(s, address, why);
    if (!connection_is_quiet(s->broker->g->stop, 0))
        return X4_ESTATE;
    if (s->fd >= 0)
        return X4_OK;
    /* The reason begins with the IP address, which may be all that the URL specifies. */
    if (!slice_has_prefix(slice_str(why->text), s->server->name))
        why_set(why, X4_ENET, "%s: %s", s->server->name, why->text);
    return why_set(why, X4_ENET,
                   "cannot connect to the broker %s; check that it is running and reachable",
                   why->text);
}

static int handshake(struct stream *s, struct why *why)
{
    const int64_t deadline = clock_ms() + s->broker->timeout_ms;
    int error = flush_tls(s, why);

    while (!error && tls_state(s->tls) == TLS_HANDSHAKING)
        error =
            clock_ms() < deadline ? stream_read(s, s->broker->g->stop, deadline, why) : X4_ETIMEOUT;
    if (error != X4_ELOST && error != X4_ETIMEOUT)
        return error;
    return why_set(why, X4_ENET, "TLS with the broker %s failed: the broker %s; %s",
                   s->server->name,
                   error == X4_ELOST ? "closed the connection" : "did not answer in time",
                   tls_advice(TLS_CHECK_HANDSHAKE));
}

int stream_open(struct stream *s, struct endpoint endpoint, struct why *why)
{
    int error = X4_OK;

    *s = (struct stream){.broker = endpoint.server->broker,
                         .server = endpoint.server,
                         .address_id = endpoint.address_id,
                         .fd = -1};
    buf_init(&s->input, 2 * (size_t)PIECE); /* TLS needs room beyond the octets that were read. */
    if (s->server->url.has_tls)
        error = broker_start_tls(s->server, &s->tls, why);
    if (!error)
        error = connect_socket(s, endpoint.address, why);
    return error || !s->tls ? error : handshake(s, why);
}

void stream_close(struct stream *s)
{
    if (s->fd >= 0 && s->tls) {
        tls_close(s->tls);
        connection_write(s->fd, tls_output(s->tls), 0);
    }
    if (s->fd >= 0)
        close(s->fd);
    s->fd = -1;
    tls_free(&s->tls);
    buf_free(&s->input);
}
