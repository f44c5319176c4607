/* SPDX-License-Identifier: Apache-2.0 */
/* A socket on which a daemon listens because its configuration says so. There it is one value,
 * which is either an IP address with a port or the path of a Unix socket. */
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
 * is no fault, because the test also runs beside the daemon that is about to be restarted. */
void daemon_test_listener(const char *program, const struct daemon_listener *listener);
