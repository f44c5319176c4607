/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's event loop: io.h with libuv. Everything here runs on the thread that calls
 * io_uv_run(), except the wake operation of io.h.
 *
 * Timers, listeners and connections belong to their creator. io_uv_free() closes any that remain,
 * without callbacks; their handles must not be used after it.
 *
 * Sockets: IPv6 sockets carry IPv6 only, so "every address" means listening on 0.0.0.0 and on [::].
 * A connection ends with X4_ETIMEOUT if the peer is dead (os/net/dead_peer.h). If the peer
 * acknowledges, but does not read, the owner has to end it. */
#pragma once

#include "io/io.h"

enum {
    IO_LINGER_MS = 5000,           /* bound of a graceful close */
    IO_OUT_MAX = 64 * 1024 * 1024, /* octets waiting in one connection; more ends it, X4_ELIMIT */
};

/* NULL: out of memory or file descriptors. Makes the process ignore SIGPIPE, because on_closed()
 * reports lost peers. */
struct io *io_uv_new(void);
/* Runs until io_uv_stop(). */
void io_uv_run(struct io *io);
/* From a callback: io_uv_run() returns after the current iteration. */
void io_uv_stop(struct io *io);
void io_uv_free(struct io **io);

/* Calls fn on the loop's thread whenever signum (SIGTERM, SIGINT, SIGHUP ...) arrives; the default
 * action no longer happens. X4_ENOMEM, X4_EINVAL. */
int io_uv_signal(struct io *io, int signum, void (*fn)(void *ctx, int signum), void *ctx);
/* Calls fn while fd is readable (level-triggered). The caller keeps fd open until
 * io_uv_unpoll_fd() or io_uv_free(). X4_ENOMEM, X4_EINVAL (not pollable), X4_EEXIST. */
int io_uv_poll_fd(struct io *io, int fd, void (*fn)(void *ctx), void *ctx);
void io_uv_unpoll_fd(struct io *io, int fd);

/* Could a listener be opened there? Binds without listening, so it takes no call, and is in
 * nobody's way. Errors and text are those of listen() in io.h. */
int io_uv_try_address(const struct io_listen_params *params, char *text, size_t size);
