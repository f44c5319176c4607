/* SPDX-License-Identifier: Apache-2.0 */
/* A TCP connection to the broker, with TLS unless the URL is amqp://. It knows nothing of AMQP. */
#pragma once

#include "os/net/dead_peer.h"
#include "prog/x400swim/broker/settings.h"

#include <netdb.h>

/* A server, and one of the IP addresses of its host. */
struct endpoint {
    struct broker_server *server;
    const struct addrinfo *address;
    uint64_t address_id; /* identifies the address across DNS lookups */
};

struct stream {
    struct broker *broker;
    struct broker_server *server;
    uint64_t address_id;
    int fd;                  /* negative if there is no connection */
    struct tls_session *tls; /* NULL without TLS */
    struct net_watch watch;
    struct buf input; /* the result of the last read */
};

/* Returns X4_ESTATE if the gateway is to stop. Call stream_close() even after an error. */
int stream_open(struct stream *s, struct endpoint endpoint, struct why *why);
void stream_close(struct stream *s);

/* Replaces s->input with the next octets, of which there may be none. If `until` has passed, it
 * reads only what has already arrived. Returns X4_OK, or:
 *
 *   X4_ETIMEOUT  Nothing has arrived. *why is not set.
 *   X4_ESTATE    The descriptor `stop` is readable. *why is not set.
 *   X4_ELOST     The connection has ended, and only AMQP can tell why. *why is not set.
 *   X4_ENET      The connection has failed, for the reason in *why. */
int stream_read(struct stream *s, int stop, int64_t until, struct why *why);
/* Returns X4_OK, X4_ELOST or X4_ENET, as above. */
int stream_write(struct stream *s, struct slice octets, struct why *why);
