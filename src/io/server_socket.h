/* SPDX-License-Identifier: Apache-2.0 */
/* Opens TCP and Unix listening sockets for the event loop, the control socket and the threaded
 * daemons. A stale Unix socket left by a dead process can be detected and removed. All sockets are
 * non-blocking. Functions that create a socket return its descriptor, or -1 with errno set, so that
 * each caller can write its own error message. */
#pragma once

#include "io/io.h"

#include <sys/types.h>

enum io_tcp_flags {
    /* The address need not exist yet, as when another node of the cluster still has it. */
    IO_FREEBIND = 1,
    IO_SHARED = 2,     /* The port may be shared; see listener_share() in io.h. */
    IO_DUAL_STACK = 4, /* An IPv6 socket also accepts connections over IPv4. */
};

/* The next two functions are also used for outbound and accepted connections. */
int io_socket_open(int family);
/* Errors are ignored, because the socket is usable without an option that this kernel lacks. */
void io_socket_set(int fd, int level, int name, int value);

int io_listen_tcp(const struct io_addr *address, unsigned flags);
/* Binds without listening, so that the socket accepts no connection and blocks no other listener.
 */
int io_bind_tcp(const struct io_addr *address, unsigned flags);
/* Returns true if this host does not have the address. Give port 0. */
bool io_address_is_unavailable(const struct io_addr *address);

/* Replaces a stale socket, and fails with EADDRINUSE if anything else is at the path. Nobody can
 * connect before the socket has its mode and group. A group of (gid_t)-1 leaves it as it is. */
int io_listen_unix(const char *path, mode_t mode, gid_t group, int backlog);
/* Checks the path without blocking or modifying it. Returns 0 if a process is listening,
 * ECONNREFUSED for a stale socket, ENOTSOCK for another type of file, ENOENT if the path does not
 * exist, or another errno value if the check fails. */
int io_probe_unix(const char *path);
/* Like io_probe_unix(), but removes a stale socket if permitted. */
int io_remove_stale_unix(const char *path);
