/* SPDX-License-Identifier: Apache-2.0 */
/* Stream sockets, Unix or TCP, on which a thread waits until a deadline. Functions that make one
 * return its descriptor, or an error. */
#pragma once

#include "gateway/gateway.h"

enum { CONNECTION_NO_STOP = -1 };

int wire_accept(int listener);
/* from: our host address; may be NULL. */
int connection_open(const struct conf_listener *to, const char *from, int64_t deadline,
                    struct why *why);
/* The number of octets. X4_ENET: the end; X4_ETIMEOUT; X4_ESTATE: stop is readable. */
int connection_read(int fd, int stop, uint8_t to[PIECE], int64_t deadline);
/* All of them. X4_ENET, X4_ETIMEOUT. */
int connection_write(int fd, struct slice octets, int64_t deadline);
/* The same, and empties the buffer. */
int connection_flush(int fd, struct buf *output, int64_t deadline);
/* Is there nothing to read, not even the end, until the deadline? 0: just now. */
bool connection_is_quiet(int fd, int64_t deadline);
