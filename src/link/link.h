/* SPDX-License-Identifier: Apache-2.0 */
/* A link is a TCP connection with the OSI stack above it, and perhaps TLS in between, driven by the
 * event loop. Its user (the code that owns it) handles the stack's events and makes requests to the
 * stack. The link makes or accepts the connection, starts TLS on request, moves octets, runs timers
 * and stops reading when necessary. The stack is that of P1 (osi/stack) or that of remote
 * operations (osi/rose), depending on the function that opens or accepts the link.
 *
 * All work happens in callbacks of the event loop. After a request to the stack from outside the
 * link's callbacks, the user calls link_wake(). So a request has no effects before it returns, and
 * a link ends in only one place, the callback ended(). */
#pragma once

#include "io/io.h"
#include "osi/rose/rose.h"
#include "osi/stack/stack.h"
#include "tls/session.h"

struct link_user {
    /* Called when link_connect() has succeeded. The user must call link_open() or link_end(). */
    void (*connected)(void *ctx);
    /* Called when a client's first octet arrives. The user may call link_secure() or link_end().
     * May be NULL. */
    void (*greeted)(void *ctx, bool with_tls);
    /* When we are the TLS client, checks that the server is the peer that we want. Nothing from the
     * stack has been sent to it yet. */
    bool (*check)(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict);
    /* When we are the TLS client, gives the host name to ask for (SNI), or NULL. May be NULL. */
    const char *(*server_name)(void *ctx);
    /* When we are the TLS server, checks the client's certificate. If this is NULL, the user checks
     * tls_peer() after identifying the client. */
    bool (*check_caller)(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict);
    /* When we are the TLS server, clients are not asked for a certificate. When we are the client,
     * link_secure() needs no identity. */
    bool anonymous_caller;
    /* Only the event callback for the link's kind of stack is required. */
    void (*event)(void *ctx, const struct stack_event *event);
    void (*rose_event)(void *ctx, const struct rose_event *event);
    /* Called when all events have been handled, so that the user can make requests that depend
     * on the state or the clock. Returns the monotonic time by which it must be called again. May
     * be NULL. */
    int64_t (*look)(void *ctx);
    /* The connection has ended, or failed to open. Events that result from this follow. May be
     * NULL. */
    void (*closed)(void *ctx, int error, const char *text);
    /* The last callback. The user frees the link, or connects again if it was not opened. */
    void (*ended)(void *ctx);
};

/* Receives the unencrypted data of a link, for a protocol trace (trace/trace.h). An observer may
 * remove itself from the link in any of these callbacks. */
struct link;
struct link_observer {
    void (*data)(struct link *l, bool is_sent, struct slice octets);
    /* error_text is NULL if the connection was closed normally. */
    void (*closed)(struct link *l, bool is_by_us, const char *error_text);
    void (*freed)(struct link *l);
};

/* Users read stack, rose, tls, received, heard_at, unheard, has_unsent and unread_since only. */
struct link {
    struct io *io;
    const struct link_user *user;
    void *ctx;
    struct io_conn *conn; /* NULL before connecting and after closing */
    /* Once the link is opened or accepted, it has a driver and one of the two stacks. */
    const struct link_driver *driver;
    struct stack *stack;
    struct rose *rose;
    struct tls_session *tls;        /* NULL if the connection is not encrypted */
    struct link_observer *observer; /* usually NULL */
    struct io_timer *timer;
    uint64_t received; /* octets */
    int64_t heard_at;  /* when the peer accepted our connection, or last sent data */
    /* The number of octets passed to TCP, and how many of them the peer had accepted when
     * unread_since was set. */
    uint64_t sent, taken;
    uint64_t acknowledged; /* by the peer's TCP, when that last restarted the timeouts */
    /* The time since which the peer has accepted less than 1 KiB of our output, or INT64_MAX if no
     * output is pending. */
    int64_t unread_since;
    bool blocked;    /* the TCP output buffer is full */
    bool unheard;    /* the peer does not read, so we do not read from it */
    bool held;       /* the user has stopped reading */
    bool deferring;  /* the user has suspended event delivery */
    bool behind;     /* events were deferred; new input would pile up until they are handled */
    bool ungreeted;  /* inbound connection on which no data has arrived yet */
    bool has_unsent; /* the connection has failed before the end of our output was transmitted */
    bool peer_wants_tls; /* the peer answered our unencrypted data with a TLS alert */
    bool paused;
    bool due; /* work() must run again */
    bool over;
};

/* Fails only with X4_ENOMEM. link_free() may be called after a failure, and on a struct of
 * zeros. */
int link_init(struct link *l, struct io *io, const struct link_user *user, void *ctx);
/* If it returns an error, there are no callbacks. */
int link_connect(struct link *l, const struct io_connect_params *params);
/* Opens an association; call it from connected(). bind is the encoded MTABindArgument. */
int link_open(struct link *l, const struct stack_params *params, struct slice bind);
/* Accepts an incoming connection; call it from io_listen_params.on_incoming. An initiator that has
 * opened the connection by other means may call it too, and then calls stack_open() itself.
 * X4_ENOMEM. */
int link_accept(struct link *l, struct io_conn *conn, const struct stack_params *params);
/* Like link_open() and link_accept(), for remote operations. bind is the encoded bind argument of
 * the application context. */
int link_open_rose(struct link *l, const struct rose_params *params, struct slice bind);
int link_accept_rose(struct link *l, struct io_conn *conn, const struct rose_params *params);
/* Starts TLS; call it from connected() or greeted(). The handshake counts towards the stack's open
 * timeout. If TLS fails, the stack sees a closed connection. Errors: X4_ENOMEM. */
int link_secure(struct link *l, const struct tls_bundle *identity, enum tls_role role,
                bool only_1_3);
/* Returns true if the link uses TLS and the handshake has not succeeded, or not yet. */
bool link_is_shaking(const struct link *l);
/* Call this at the stack's last event. Returns true, and sets verdict, if a TLS failure ended the
 * connection. */
bool link_tls_failed(const struct link *l, struct tls_verdict *verdict);
/* Call this from greeted() if the client uses TLS and must not, or the reverse. It sends a TLS
 * alert, by which the client can tell a wrong setting from a server that is restarting. */
void link_send_tls_refusal(struct link *l);
/* Returns true if the peer's response shows that its TLS settings do not match ours. A closed
 * connection does not count, because a proxy also closes connections while its server is down. */
bool link_has_tls_mismatch(const struct link *l);
void link_wake(struct link *l);
/* Ends the link without telling the peer; ended() follows soon. */
void link_end(struct link *l);
/* Closes the connection at once, with a reset; link_free() follows. */
void link_reset(struct link *l);
/* Must not be called from the link's own callbacks, except from ended(). Output that was written is
 * still sent. */
void link_free(struct link *l);

/* Stops reading from the peer, or resumes. */
void link_hold(struct link *l, bool held);
/* Suspends reading and event delivery while the user waits for something that it needs to handle
 * the events. Even the final event is withheld, so the wait must be bounded. */
void link_defer_events(struct link *l, bool deferring);
/* Disables output batching: output is written to the kernel before other connections are served. */
void link_no_collecting(struct link *l);
/* The peer is waiting for our reply: TCP need not send a separate acknowledgement. */
void link_no_separate_ack(struct link *l);
/* Returns true if the peer's TCP has acknowledged all output of the stack. */
bool link_is_acknowledged(struct link *l);
/* Returns false if the connection is closed. */
bool link_local_addr(const struct link *l, struct io_addr *local);
