/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the sockets on which our programs listen, TCP and Unix. The event loop, the control socket
 * and the daemons with threads all get theirs here. A Unix socket that a dead process has left
 * behind can be recognised and removed. The sockets do not block. A function that makes one returns
 * its descriptor, or -1 with errno, because each caller words failures differently. */
#pragma once

#include "io/io.h"

#include <sys/types.h>

enum io_tcp_flags {
    /* The address need not exist yet, as when another node of the cluster still has it. */
    IO_FREEBIND = 1,
    IO_SHARED = 2,     /* It may share the port; see listener_share() in io.h. */
    IO_DUAL_STACK = 4, /* An IPv6 socket also takes connections over IPv4. */
};

/* These two also serve for connections that we open or have accepted. */
int io_socket_open(int family);
/* Errors are ignored, because the socket is usable without an option that this kernel lacks. */
void io_socket_set(int fd, int level, int name, int value);

int io_listen_tcp(const struct io_addr *address, unsigned flags);
/* Binds without listening, so that the socket takes no connection and blocks no other listener. */
int io_bind_tcp(const struct io_addr *address, unsigned flags);

/* Replaces a stale socket, and fails with EADDRINUSE if anything else is at the path. Nobody can
 * connect before the socket has its mode and group. A group of (gid_t)-1 leaves it as it is. */
int io_listen_unix(const char *path, mode_t mode, gid_t group, int backlog);
/* Says what is at the path, without waiting and without changing it: 0 if a process listens there,
 * ECONNREFUSED for a stale socket, on which nobody listens any more, ENOTSOCK for any other kind of
 * file, ENOENT for nothing, or another value of errno if that cannot be found out. */
int io_probe_unix(const char *path);
/* Like io_probe_unix(), but removes a stale socket if it may. */
int io_remove_stale_unix(const char *path);
