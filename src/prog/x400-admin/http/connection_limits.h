/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks open HTTP connections to prevent connection exhaustion. Slow connections are closed, and
 * anonymous connections (without a session so far) cannot displace those of signed-in users. */
#pragma once

#include "base/list.h"
#include "io/io.h"
#include "os/net/dead_peer.h"

#include <stdatomic.h>

enum { CLIENTS_MAX = 768, ANONYMOUS_MAX = 256, ANONYMOUS_PER_SOURCE = 64 };

struct client {
    struct list link;
    int fd;
    struct net_watch watch;
    char source[IO_ADDR_TEXT];
    atomic_bool signed_in;
    /* The time since which we have been waiting for a request, or for the rest of one. It is
     * INT64_MAX while the client is waiting for us. */
    _Atomic int64_t awaited_since_ms;
    struct credentials *credentials;
};

/* If there are too many anonymous connections, an old one is closed, so that a new client always
 * gets a chance to sign in. */
void clients_add(struct client *client);
void clients_remove(struct client *client);
/* Also closes the connections of dead clients, so it must be called every few seconds. */
void clients_close_slow(int64_t timeout_ms);
