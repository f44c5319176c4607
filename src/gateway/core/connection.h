/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts, opens, reads and writes Unix and TCP connections for a gateway's threads. Opening,
 * reading and writing block the calling thread until they are done or a deadline has passed. A
 * function that makes a connection returns its descriptor, or a negative error. A dead peer
 * (os/net/dead_peer.h) counts as the end of the connection. */
#pragma once

#include "conf/node/node.h"
#include "gateway/core/core.h"

enum { CONNECTION_NO_STOP = -1 };

int connection_accept(int listener);
/* `from` is the source address, or NULL for any. The connection attempt is cancelled when `stop`
 * becomes readable. */
int connection_open(struct conf_listener to, const char *from, int stop, int64_t deadline,
                    struct why *why);
/* Returns the number of octets, X4_ENET at the end of the connection, X4_ETIMEOUT, or X4_ESTATE if
 * the descriptor stop has become readable. */
int connection_read(int fd, int stop, uint8_t to[PIECE], int64_t deadline);
/* Writes all the octets, or returns X4_ENET or X4_ETIMEOUT. */
int connection_write(int fd, struct slice octets, int64_t deadline);
/* Like connection_write(), but later output does not share a TCP segment with these octets. */
int connection_end_segment(int fd, struct slice octets, int64_t deadline);
/* Writes the buffer like connection_write(), and empties it. */
int connection_flush(int fd, struct buf *output, int64_t deadline);
/* Returns true if neither data nor the end of the connection has arrived by the deadline. With a
 * deadline of 0 it does not wait. */
bool connection_is_quiet(int fd, int64_t deadline);
