/* SPDX-License-Identifier: Apache-2.0 */
/* Opens or tests a socket on which a daemon listens. The daemon's configuration names it by one
 * value, which is either an IP address with a port or the path of a Unix socket. */
#pragma once

#include "conf/node/node.h"
#include "io/server_socket.h"

enum { DAEMON_LISTENER_NAME = sizeof(((struct conf_listener *)NULL)->address) };

struct daemon_listener {
    struct conf_listener at;
    unsigned tcp_flags; /* enum io_tcp_flags */
    mode_t mode;        /* of a Unix socket */
    const char *group;  /* of a Unix socket; NULL: the daemon's own */
};

/* Returns the socket, or -1 with errno. In both cases name is the path, or the address with its
 * port; for port 0 that is the one which the kernel has chosen. */
int daemon_listen(const struct daemon_listener *listener, char name[DAEMON_LISTENER_NAME]);
/* For the option -t: says on standard output what would keep the daemon from listening there. That
 * does not make the test fail, because it may be run while the daemon that is about to be restarted
 * still has the socket. */
void daemon_test_listener(const char *program, const struct daemon_listener *listener);
