/* SPDX-License-Identifier: Apache-2.0 */
/* Time, timers, TCP, names and small files, as a table of functions. io/uv_*.c implements it with
 * libuv for the daemon, the simulator with virtual time. Everything runs on one thread, callbacks
 * included. A function never calls back before it has returned. */
#pragma once

#include "base/buf.h"

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

/* An address with port, IPv4 or IPv6. */
struct io_addr {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } u;
};
enum { IO_ADDR_TEXT = 64 };
/* "192.0.2.1:102", "[2001:db8::1]:102"; without the port when with_port is false. */
void io_addr_print(const struct io_addr *addr, bool with_port, char text[IO_ADDR_TEXT]);
/* A literal address, no names. X4_ESYNTAX. */
int io_addr_parse(const char *text, uint16_t port, struct io_addr *out);
bool io_addr_same_host(const struct io_addr *a, const struct io_addr *b);
bool io_addr_is_loopback(const struct io_addr *addr);
/* The network in which a host may choose its address: an IPv4 address as it is, the /64 of an IPv6
 * address; without port. All octets of *out are set. */
void io_addr_network(const struct io_addr *addr, struct io_addr *out);
uint16_t io_addr_port(const struct io_addr *addr);
/* "10.0.0.0/8", "2001:db8::/32" or a single address. An IPv4 address inside IPv6 counts as IPv4. */
struct io_prefix {
    struct io_addr addr;
    unsigned bits;
};
int io_prefix_parse(const char *text, struct io_prefix *out);
bool io_prefix_holds(const struct io_prefix *prefix, const struct io_addr *addr);

enum io_interface_kind {
    IO_INTERFACE_LAN,
    IO_INTERFACE_TUNNEL,   /* point-to-point, such as a VPN */
    IO_INTERFACE_INTERNAL, /* loopback or dummy: it has addresses, but leads to no network */
};
enum { IO_INTERFACE_NAME = 16 };
/* One address of this host. An interface with several addresses is listed once for each. */
struct io_interface {
    struct io_prefix subnet; /* the address itself, with its prefix length */
    char name[IO_INTERFACE_NAME];
    enum io_interface_kind kind;
};
struct io_interfaces {
    struct io_interface *items;
    size_t count;
};

struct io;
struct io_timer;
struct io_listener;
struct io_conn;
struct io_lookup;

/* Callbacks to the owner of a connection. on_closed() is the last one, and ends the handle; its
 * text gives the reason in words, without the peer's address if there was no connection yet.
 * on_data: octets as they arrive, valid during the call. on_writable: the kernel has accepted
 * everything from write(). */
struct io_conn_cb {
    void (*on_connected)(void *ctx); /* outgoing only */
    void (*on_data)(void *ctx, struct slice octets);
    void (*on_writable)(void *ctx);
    void (*on_closed)(void *ctx, int error, const char *text); /* X4_OK: peer's FIN or our close */
    /* May be NULL. Comes just before on_closed() if the connection has failed and the last octet
     * that was written has certainly not reached the peer. */
    void (*on_unsent)(void *ctx);
    /* May be NULL. Comes every few seconds while the peer's TCP is acknowledging a backlog of
     * output, with the number of octets that it has not acknowledged yet. */
    void (*on_progress)(void *ctx, size_t remaining);
};

struct io_connect_params {
    struct io_addr remote;
    const struct io_addr *local; /* bind the socket to this host first; NULL: the system chooses.
                                  * Port 0 = any */
    uint32_t timeout_ms;         /* 0: as long as the system tries */
};

struct io_listen_params {
    struct io_addr local; /* port 0: the kernel picks, see listener_addr() */
    bool freebind;        /* IP_FREEBIND: listen before the address is there */
    bool shared;          /* beside listeners for which listener_share() permits it */
    /* Must call accept() to accept the connection; otherwise it is closed. */
    void (*on_incoming)(void *ctx, struct io_conn *conn, const struct io_addr *remote,
                        const struct io_addr *local);
    /* A connection has arrived, but cannot be accepted. May be NULL. */
    void (*on_failed)(void *ctx, const char *text);
    void *ctx;
};

struct io_resolve_params {
    const char *name; /* copied */
    uint16_t port;    /* for the addresses */
    bool doubtful;    /* there was no answer before: other names come first */
    /* addrs are valid during the call; count is 0 with an error. */
    void (*done)(void *ctx, int error, const struct io_addr *addrs, unsigned count);
    void *ctx;
};

/* File descriptors that sockets leave free (or half of the process's limit, if that is less), so
 * that files can still be opened when there are too many connections. */
enum { IO_RESERVED_FILES = 128 };

struct io_ops {
    int64_t (*now)(struct io *io);  /* monotonic ms */
    int64_t (*wall)(struct io *io); /* ms since 1970 UTC */
    /* now() may stand still during a turn of the loop: this moves it on. NULL: there is no need. */
    void (*update_now)(struct io *io);
    struct io_timer *(*timer_new)(struct io *io, void (*fire)(void *ctx), void *ctx);
    void (*timer_set)(struct io_timer *t, int64_t delay_ms); /* resets; < 0 stops */
    void (*timer_free)(struct io_timer **t);                 /* *t may be NULL */
    /* text: the error in words, without the address. */
    int (*listen)(struct io *io, const struct io_listen_params *params, struct io_listener **out,
                  char *text, size_t size);
    void (*listener_addr)(const struct io_listener *l, struct io_addr *out);
    /* Permits a listener for all addresses on the port of this one, which is for a single address
     * and keeps its calls; or forbids it, which is the default. */
    void (*listener_share)(struct io_listener *l, bool shared);
    void (*listener_free)(struct io_listener **l);
    int (*connect)(struct io *io, const struct io_connect_params *params,
                   const struct io_conn_cb *cb, void *ctx, struct io_conn **out);
    void (*accept)(struct io_conn *conn, const struct io_conn_cb *cb, void *ctx);
    /* Copies what the kernel does not accept at once. Returns the number of waiting octets. */
    size_t (*write)(struct io_conn *conn, struct slice octets);
    /* From now on short writes do not wait for the end of the turn. NULL: they never do. */
    void (*no_collecting)(struct io_conn *conn);
    void (*pause)(struct io_conn *conn, bool paused); /* stop or go on reading */
    /* In on_data: the peer waits for our answer, which carries TCP's acknowledgement, too. So none
     * has to be sent separately. */
    void (*no_separate_ack)(struct io_conn *conn);
    /* Has the peer's TCP acknowledged everything that was written? */
    bool (*is_acknowledged)(struct io_conn *conn);
    /* Closes after the output is sent (graceful), or at once with a reset. No callback follows. */
    void (*close)(struct io_conn **conn, bool graceful);
    void (*conn_addrs)(const struct io_conn *conn, struct io_addr *local, struct io_addr *remote);
    /* Asks the system which source address it would use; nothing is sent. False: unknown. */
    bool (*source_for)(struct io *io, const struct io_addr *remote, struct io_addr *local);
    /* Lists the usable addresses of this host. After X4_OK the caller frees out->items. */
    int (*list_interfaces)(struct io *io, struct io_interfaces *out);
    /* Looks up a name. The lookup ends with done(), or with resolve_end(), after which done() is
     * not called. X4_EINVAL: it cannot be a name; X4_ENOMEM. */
    int (*resolve)(struct io *io, const struct io_resolve_params *params, struct io_lookup **out);
    void (*resolve_end)(struct io_lookup **lookup);
    /* A number that is different after the file has changed. */
    uint64_t (*file_stamp)(struct io *io, const char *path);
    /* Appends a small file, and waits for the disk. Returns why that failed, or NULL. */
    const char *(*file_read)(struct io *io, const char *path, struct buf *out);
    /* Calls run on another thread, and then done, which may be NULL, on the loop's: at the latest
     * when the loop is freed. False, or NULL: the caller has to do the work itself. */
    bool (*work)(struct io *io, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx);
    /* From any thread: has on_wake() called soon, on the loop's thread. */
    void (*wake)(struct io *io);
};

/* Implementations embed this as their first member. */
struct io {
    const struct io_ops *ops;
    void (*on_wake)(void *ctx);
    void *wake_ctx;
};
