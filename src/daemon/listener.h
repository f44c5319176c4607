/* SPDX-License-Identifier: Apache-2.0 */
/* Opens or tests a daemon's listening socket, which is configured as either an IP address with a
 * port or a Unix socket path. */
#pragma once

#include "conf/node/node.h"
#include "io/server_socket.h"

enum { DAEMON_LISTENER_NAME = sizeof(((struct conf_listener *)NULL)->address) };

struct daemon_listener {
    struct conf_listener at;
    unsigned tcp_flags; /* enum io_tcp_flags */
    mode_t mode;        /* permissions of a Unix socket */
    const char *group;  /* group of a Unix socket; NULL for the daemon's own group */
};

/* Returns the socket, or -1 with errno set. In both cases `name` receives the path, or the address
 * and port. For port 0, it shows the port that the kernel assigned. */
int daemon_listen(const struct daemon_listener *listener, char name[DAEMON_LISTENER_NAME]);
/* Adds {"IP address": whether this host has it} to the API type ListenAddresses, unless the
 * listener is a Unix socket or on loopback. A socket keeps listening without any error when its
 * address is removed, so x400d raises an alert from this report. */
void daemon_report_address(const struct conf_listener *at, json_t *addresses);
/* For the -t option: prints any reason why the daemon could not listen on this socket. This does
 * not fail the test, because a running instance of the daemon may still be using the socket. */
void daemon_test_listener(const char *program, const struct daemon_listener *listener);
