/* SPDX-License-Identifier: Apache-2.0 */
/* Drives one OSI association on the event loop. It moves octets between the TCP connection, TLS if
 * there is any, and the OSI stack, passes the stack's events to the link's user, and runs the
 * stack's timer. It stops reading when the user asks for that, or when the peer does not read what
 * we send. link.h describes the interface. */
#include "link/link.h"

#include "base/error.h"
#include "link/driver.h"

enum {
    KIB = 1024,
    /* Input shorter than this may be a bind with a password, and is wiped. */
    BIND_MAX = 4 * KIB,
    TCP_ENOUGH = 256 * 1024,            /* octets waiting in TCP before we stop writing */
    UNREAD_MAX = 2 * STACK_OUTPUT_HIGH, /* octets waiting for TCP before we stop reading */
};

/* A record with the fatal alert unexpected_message (RFC 8446, 5.1 and 6). */
static const uint8_t tls_refusal[] = {21, 3, 3, 0, 2, 2, 10};

static int64_t now(const struct link *l)
{
    return l->io->ops->now(l->io);
}

/* ---- octets ---------------------------------------------------------------------------------- */

static bool has_tls_ended(const struct link *l)
{
    return tls_state(l->tls) == TLS_CLOSED || tls_state(l->tls) == TLS_FAILED;
}

/* Passes octets from TCP to the stack. With TLS they are decrypted into plain, which the stack's
 * events then point into. */
static void receive_octets(struct link *l, struct slice octets, struct buf *plain)
{
    const bool is_first_plain_answer = !l->tls && l->sent && !l->received;

    /* The stack cannot parse a TLS alert. It learns of the failure when the peer closes. */
    if (is_first_plain_answer && octets.len && octets.p[0] == tls_refusal[0]) {
        l->peer_wants_tls = true;
        return;
    }
    l->received += octets.len;
    if (l->tls) {
        tls_input(l->tls, octets, plain);
        octets = buf_view(plain);
    }
    if (l->observer)
        l->observer->data(l, false, octets);
    l->driver->input(l, octets, now(l));
}

static bool write_tcp(struct link *l, struct slice octets)
{
    if (!octets.len)
        return false;
    l->blocked = l->io->ops->write(l->conn, octets) > TCP_ENOUGH;
    l->sent += octets.len;
    return true;
}

/* Passes output of the stack and of TLS to TCP. False: there is none, or TCP accepts no more. */
static bool send_octets(struct link *l)
{
    struct slice octets = l->driver ? l->driver->output(l) : SLICE_NONE;
    bool written;

    if (!l->conn || l->blocked)
        return false;
    if (l->tls) {
        octets.len = tls_write(l->tls, octets);
        written = write_tcp(l, tls_output(l->tls));
        tls_sent(l->tls);
    } else {
        written = write_tcp(l, octets);
    }
    if (!octets.len)
        return written;
    if (l->observer)
        l->observer->data(l, true, octets);
    l->driver->sent(l, octets.len);
    return written;
}

static void observe_close(struct link *l, bool is_by_us, const char *error_text)
{
    if (l->observer)
        l->observer->closed(l, is_by_us, error_text);
}

/* Closes the connection in an orderly way, so that what has been written is still sent. */
static void close_connection(struct link *l)
{
    observe_close(l, !l->tls || tls_state(l->tls) != TLS_CLOSED, NULL);
    if (l->tls) {
        tls_close(l->tls);
        write_tcp(l, tls_output(l->tls));
    }
    l->io->ops->close(&l->conn, true);
}

/* If TLS has ended, closes the connection and tells the stack so. Returns true if it has done
 * that. */
static bool end_with_tls(struct link *l)
{
    if (!l->tls || !l->conn || !l->driver || !has_tls_ended(l))
        return false;
    close_connection(l);
    l->driver->closed(l, now(l));
    return true;
}

/* ---- back-pressure --------------------------------------------------------------------------- */

static void pause_or_read(struct link *l)
{
    const bool paused = l->held || l->unheard || l->deferring || l->behind;

    if (paused == l->paused)
        return;
    l->paused = paused;
    if (l->conn)
        l->io->ops->pause(l->conn, paused);
    if (l->driver && l->driver->pause_changed)
        l->driver->pause_changed(l, now(l));
}

void link_hold(struct link *l, bool held)
{
    l->held = held;
    pause_or_read(l);
}

void link_defer_events(struct link *l, bool deferring)
{
    if (l->deferring && !deferring)
        link_wake(l);
    l->deferring = deferring;
    pause_or_read(l);
}

/* Stops reading from a peer that sends without reading: our acknowledgements would pile up. */
static void check_reader(struct link *l)
{
    const size_t waiting = l->conn ? l->io->ops->write(l->conn, SLICE_NONE) : 0;
    const uint64_t taken = l->sent - waiting;

    l->unheard = l->blocked && !l->driver->is_duplex && l->driver->output(l).len > UNREAD_MAX;
    pause_or_read(l);
    if (waiting == 0)
        l->unread_since = INT64_MAX;
    else if (l->unread_since == INT64_MAX || taken >= l->taken + KIB)
        l->unread_since = now(l);
    else
        return;
    l->taken = taken;
}

/* ---- work ------------------------------------------------------------------------------------ */

static bool deliver_event(struct link *l)
{
    if (!l->driver || l->over || l->deferring)
        return false;
    /* Sending the output may make room for the next segment. */
    return l->driver->deliver(l) || (send_octets(l) && l->driver->deliver(l));
}

static int64_t look(struct link *l)
{
    const int64_t user_at = l->user->look ? l->user->look(l->ctx) : INT64_MAX;
    const int64_t stack_at = l->driver ? l->driver->deadline(l) : INT64_MAX;

    return stack_at < user_at ? stack_at : user_at;
}

static void set_timer(struct link *l, int64_t at)
{
    const int64_t delay = at - now(l);

    l->io->ops->timer_set(l->timer, at == INT64_MAX ? -1 : delay > 0 ? delay : 0);
}

/* Handles events and sends output until there is nothing more to do. */
static void work(struct link *l)
{
    int64_t at = INT64_MAX;

    do {
        l->due = false;
        while (deliver_event(l))
            continue;
        l->behind = l->deferring;
        /* The deferred events will outlive the input buffer. Giving the stack empty input makes it
         * copy what it has borrowed from there. */
        if (l->deferring && l->driver)
            l->driver->input(l, SLICE_LIT(""), now(l));
        if (l->driver)
            check_reader(l);
        if (!l->over)
            at = look(l);
        else if (l->driver && l->driver->is_duplex)
            l->blocked = false;
    } while (send_octets(l) || l->due || end_with_tls(l));
    if (l->over)
        l->user->ended(l->ctx);
    else
        set_timer(l, at);
}

void link_wake(struct link *l)
{
    l->due = true;
    l->io->ops->timer_set(l->timer, 0);
}

void link_end(struct link *l)
{
    l->over = true;
    link_wake(l);
}

/* ---- callbacks of the loop ------------------------------------------------------------------- */

static void on_timer(void *ctx)
{
    struct link *l = ctx;

    if (l->driver && l->driver->timeout)
        l->driver->timeout(l, now(l));
    work(l);
}

static void on_connected(void *ctx)
{
    struct link *l = ctx;

    l->heard_at = l->io->ops->now(l->io);
    l->user->connected(l->ctx);
    work(l);
}

static void on_data(void *ctx, struct slice octets)
{
    struct link *l = ctx;
    struct buf plain;

    l->heard_at = l->io->ops->now(l->io);
    buf_init(&plain, SIZE_MAX); /* It needs at most one TLS record more than the input. */
    if (l->ungreeted && octets.len) {
        l->ungreeted = false;
        l->user->greeted(l->ctx, octets.p[0] == TLS_FIRST_OCTET);
    }
    if (!l->over)
        receive_octets(l, octets, &plain);
    work(l);
    if (plain.len && plain.len < BIND_MAX) /* it may have held a password */
        explicit_bzero(plain.p, plain.len);
    buf_free(&plain);
}

static void on_writable(void *ctx)
{
    struct link *l = ctx;

    if (!l->blocked)
        return;
    l->blocked = false;
    work(l);
}

static void on_closed(void *ctx, int error, const char *text)
{
    struct link *l = ctx;

    l->conn = NULL; /* already closed */
    if (!text)
        text = x4_strerror(error);
    observe_close(l, false, error ? text : NULL);
    if (l->user->closed)
        l->user->closed(l->ctx, error, text);
    if (l->driver)
        l->driver->closed(l, now(l));
    else
        l->over = true;
    work(l);
}

static void on_unsent(void *ctx)
{
    struct link *l = ctx;

    l->has_unsent = true;
}

/* On a slow line, the kernel's buffer holds minutes of output. The peer cannot answer a PDU that
 * has not reached it, so each KiB that it receives restarts the timeouts. */
static void on_progress(void *ctx, size_t remaining)
{
    struct link *l = ctx;

    if (!l->driver || l->sent < l->acknowledged + remaining + KIB)
        return;
    l->acknowledged = l->sent - remaining;
    if (l->unread_since != INT64_MAX)
        l->unread_since = now(l);
    l->driver->progress(l, now(l));
    link_wake(l);
}

static const struct io_conn_cb callbacks = {
    .on_connected = on_connected,
    .on_data = on_data,
    .on_writable = on_writable,
    .on_closed = on_closed,
    .on_unsent = on_unsent,
    .on_progress = on_progress,
};

/* ---- life ------------------------------------------------------------------------------------ */

int link_init(struct link *l, struct io *io, const struct link_user *user, void *ctx)
{
    *l = (struct link){.io = io, .user = user, .ctx = ctx, .unread_since = INT64_MAX};
    l->timer = io->ops->timer_new(io, on_timer, l);
    return l->timer ? X4_OK : X4_ENOMEM;
}

int link_connect(struct link *l, const struct io_connect_params *params)
{
    l->over = false;
    return l->io->ops->connect(l->io, params, &callbacks, l, &l->conn);
}

int link_open(struct link *l, const struct stack_params *params, struct slice bind)
{
    l->stack = stack_new(params);
    if (!l->stack)
        return X4_ENOMEM;
    l->driver = &link_rtse_driver;
    return stack_open(l->stack, bind, now(l));
}

int link_open_rose(struct link *l, const struct rose_params *params, struct slice bind)
{
    l->rose = rose_new(params);
    if (!l->rose)
        return X4_ENOMEM;
    l->driver = &link_rose_driver;
    return rose_bind(l->rose, bind);
}

static int take_connection(struct link *l, struct io_conn *conn, const struct link_driver *driver)
{
    l->driver = driver;
    l->conn = conn;
    l->ungreeted = l->user->greeted != NULL;
    l->io->ops->accept(conn, &callbacks, l);
    link_wake(l); /* starts the timeout for the caller's first PDU */
    return X4_OK;
}

int link_accept(struct link *l, struct io_conn *conn, const struct stack_params *params)
{
    l->stack = stack_new(params);
    return l->stack ? take_connection(l, conn, &link_rtse_driver) : X4_ENOMEM;
}

int link_accept_rose(struct link *l, struct io_conn *conn, const struct rose_params *params)
{
    l->rose = rose_new(params);
    return l->rose ? take_connection(l, conn, &link_rose_driver) : X4_ENOMEM;
}

void link_reset(struct link *l)
{
    if (!l->conn)
        return;
    observe_close(l, true, "reset by the local side");
    l->io->ops->close(&l->conn, false);
}

void link_free(struct link *l)
{
    if (l->conn)
        close_connection(l);
    if (l->observer)
        l->observer->freed(l);
    tls_free(&l->tls);
    if (l->timer)
        l->io->ops->timer_free(&l->timer);
    stack_free(&l->stack);
    rose_free(&l->rose);
    l->driver = NULL;
}

/* ---- the connection -------------------------------------------------------------------------- */

void link_no_separate_ack(struct link *l)
{
    if (l->conn)
        l->io->ops->no_separate_ack(l->conn);
}

void link_no_collecting(struct link *l)
{
    if (l->conn && l->io->ops->no_collecting)
        l->io->ops->no_collecting(l->conn);
}

bool link_is_acknowledged(struct link *l)
{
    return l->conn && l->driver->output(l).len == 0 && l->io->ops->is_acknowledged(l->conn);
}

bool link_local_addr(const struct link *l, struct io_addr *local)
{
    struct io_addr remote;

    if (l->conn)
        l->io->ops->conn_addrs(l->conn, local, &remote);
    return l->conn != NULL;
}

/* ---- TLS ------------------------------------------------------------------------------------- */

int link_secure(struct link *l, const struct tls_bundle *identity, enum tls_role role,
                bool only_1_3)
{
    const char *server_name = l->user->server_name ? l->user->server_name(l->ctx) : NULL;
    const struct tls_params params = {.identity = identity,
                                      .server_name = server_name,
                                      .role = role,
                                      .only_1_3 = only_1_3,
                                      .anonymous_client = l->user->anonymous_caller,
                                      .check = role == TLS_CLIENT ? l->user->check
                                                                  : l->user->check_caller,
                                      .ctx = l->ctx};

    l->tls = tls_new(&params);
    return l->tls ? X4_OK : X4_ENOMEM;
}

bool link_is_shaking(const struct link *l)
{
    return l->tls && !tls_handshake_succeeded(l->tls);
}

void link_send_tls_refusal(struct link *l)
{
    if (l->conn)
        write_tcp(l, slice_make(tls_refusal, sizeof(tls_refusal)));
}

bool link_has_tls_mismatch(const struct link *l)
{
    return l->peer_wants_tls || (link_is_shaking(l) && tls_state(l->tls) == TLS_FAILED);
}

bool link_tls_failed(const struct link *l, struct tls_verdict *verdict)
{
    if (l->tls && tls_state(l->tls) == TLS_FAILED)
        *verdict = *tls_failure(l->tls);
    else if (!link_is_shaking(l))
        return false;
    else if (l->conn)
        tls_fail(verdict, TLS_CHECK_HANDSHAKE, "the TLS handshake timed out");
    else
        tls_fail(verdict, TLS_CHECK_HANDSHAKE, "the connection ended during the TLS handshake%s",
                 l->received ? "" : "; the peer may not support TLS or any of our ciphers");
    return true;
}
