/* SPDX-License-Identifier: Apache-2.0 */
/* Starts and stops the HTTP server of x400-admin, and has its callbacks for libmicrohttpd. They
 * take each request of a browser through validation to its handler, pass on or collect its body
 * within limits on memory and time, and add the security headers to the answer. */
#include "prog/x400-admin/http/http.h"

#include "api/spec/target.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/http/connection_limits.h"
#include "prog/x400-admin/http/identity.h"
#include "prog/x400-admin/https/https.h"
#include "prog/x400-admin/https/trial_handshake.h"

#include <assert.h>
#include <microhttpd.h>
#include <poll.h>
#include <stdlib.h>

enum {
    HEAD_MAX = 48 * 1024,
    STACK = 1024 * 1024,
    UNREAD_S = 150, /* for so long a browser may leave an answer unread */
    /* A body must arrive at this many octets per second, on average. */
    ANONYMOUS_RATE = 4000,
    SIGNED_IN_RATE = 100,
    /* A client that has signed in may get this far ahead of its rate. TLS delivers a body in
     * records of 16 KiB, each of which may take longer than request-timeout. */
    SIGNED_IN_LEAD_MS = 120 * 1000,
    /* A refused body is read and dropped up to this length, because closing at once may lose the
     * refusal. */
    DRAIN_MAX = 1024 * 1024,
    LINGER_MS = 2000,
    HELD_MAX = 128 * 1024 * 1024,
};

static const struct {
    const char *name, *value;
} protections[] = {
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
     "connect-src 'self'; font-src 'self'; form-action 'self'; base-uri 'none'; "
     "frame-ancestors 'none'; require-trusted-types-for 'script'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "no-referrer"},
    {"Cross-Origin-Opener-Policy", "same-origin"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"Cache-Control", "no-store"},
};

/* A request belongs to its connection and is freed with it, because libmicrohttpd does not report
 * the end of a malformed one. */
struct connection {
    struct client client;
    struct request request;
    struct limiter_slot *application_slot; /* set once a token has been used on the connection */
    bool should_linger;
};

static void clear_request(struct request *r)
{
    if (r->end)
        r->end(r);
    free(r->state);
    json_decref(r->token);
    buf_free(&r->unsent);
    limiter_release(r->slot);
    api_call_close(&r->call);
    if (r->response)
        MHD_destroy_response(r->response);
    r->console->held -= r->held;
    buf_wipe(&r->body);
    free(r->target);
    free(r->path);
    *r = (struct request){
        .console = r->console, .connection = r->connection, .verified = r->verified};
    buf_init(&r->unsent, UNSENT_MAX);
}

static struct connection *arrived(struct console *console, struct MHD_Connection *connection)
{
    struct connection *c = calloc(1, sizeof(*c));
    char address[IO_ADDR_TEXT];

    if (!c)
        return NULL;
    c->request = (struct request){.console = console, .connection = connection};
    c->client.fd =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    c->client.awaited_since_ms = clock_ms();
    identity_address(&c->request, address);
    syntax_source(address, c->client.source);
    if (identity_tls(&c->request))
        c->client.credentials = https_attach(console, identity_tls(&c->request));
    clients_add(&c->client);
    return c;
}

static void connection_changed(void *ctx, struct MHD_Connection *connection, void **context,
                               enum MHD_ConnectionNotificationCode what)
{
    struct connection *c = *context;

    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        *context = arrived(ctx, connection);
    } else if (c) {
        clients_remove(&c->client);
        clear_request(&c->request);
        json_decref(c->request.verified.token);
        limiter_release(c->application_slot);
        https_release(c->client.credentials);
        free(c);
    }
}

/* Only this callback sees the target as it was sent. */
static void *request_began(void *ctx, const char *target, struct MHD_Connection *connection)
{
    struct connection *c =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;

    (void)ctx;
    if (c) {
        clear_request(&c->request);
        c->request.target = strdup(target ? target : "");
    }
    if (target && !api_target_fits(target, TARGET_MAX))
        api_target_drop_query(target);
    return c;
}

/* Many HTTP libraries read the response only after sending the whole body. Closing the socket
 * would give them a reset instead of our refusal (RFC 9112, 9.6). The rest of the body is therefore
 * dropped, until the client pauses or the request timeout closes the connection. */
static void linger(const struct connection *c)
{
    struct pollfd input = {c->client.fd, POLLIN};
    uint8_t dropped[STREAM_BLOCK];

    while (!c->request.console->stopping && poll(&input, 1, LINGER_MS) > 0) {
        if (recv(input.fd, dropped, sizeof(dropped), MSG_DONTWAIT) <= 0)
            return;
    }
}

static void request_ended(void *ctx, struct MHD_Connection *connection, void **context,
                          enum MHD_RequestTerminationCode why)
{
    struct connection *c = *context;

    (void)ctx;
    (void)connection;
    if (!c)
        return;
    clear_request(&c->request);
    c->client.awaited_since_ms = clock_ms();
    if (c->should_linger && why == MHD_REQUEST_TERMINATED_COMPLETED_OK)
        linger(c);
}

static enum MHD_Result send_reply(struct request *r)
{
    if (!r->response)
        return MHD_NO;
    for (size_t i = 0; i < sizeof(protections) / sizeof(protections[0]); i++) {
        if (!MHD_get_response_header(r->response, protections[i].name))
            reply_header(r, protections[i].name, protections[i].value);
    }
    if (identity_tls(r))
        reply_header(r, "Strict-Transport-Security", "max-age=31536000");
    return MHD_queue_response(r->connection, r->status, r->response);
}

static bool admit_application(struct connection *c)
{
    struct request *r = &c->request;

    if (!r->token || c->application_slot)
        return true;
    c->application_slot = limiter_acquire(&r->console->application_connections, r->person.account);
    if (!c->application_slot)
        reply_busy(r, "connections of applications");
    return c->application_slot != NULL;
}

static enum MHD_Result take_head(struct connection *c)
{
    struct request *r = &c->request;
    const int64_t length = request_length(r);

    c->client.awaited_since_ms = INT64_MAX;
    if (validate_head(r) && admit_application(c)) {
        assert(!r->handler->begin == !r->handler->take);
        if (r->person.rights)
            c->client.signed_in = true;
        if (r->handler->begin)
            r->handler->begin(r);
        else
            buf_init(&r->body, (size_t)r->handler->body_max + 1);
    }
    c->client.awaited_since_ms = clock_ms();
    if (!r->status || (length >= 0 && length <= DRAIN_MAX))
        return MHD_YES;
    c->should_linger = r->handler && r->handler->accepts_tokens;
    return send_reply(r);
}

static void hold(struct request *r, struct slice piece)
{
    r->held += piece.len;
    r->console->held += piece.len;
    buf_slice(&r->body, piece);
    if (r->body.error || (r->held > DRAIN_MAX && r->console->held > HELD_MAX))
        reply_busy(r, "large requests");
}

static enum MHD_Result take_body(struct connection *c, struct slice piece)
{
    struct request *r = &c->request;
    const int64_t rate = c->client.signed_in ? SIGNED_IN_RATE : ANONYMOUS_RATE;
    const int64_t lead_max_ms = c->client.signed_in ? SIGNED_IN_LEAD_MS : 0;
    int64_t late_ms = clock_ms() - c->client.awaited_since_ms;

    r->received += piece.len;
    if (r->status) /* A refused request's body is dropped, and does not extend the timeout. */
        return MHD_YES;
    c->client.awaited_since_ms = INT64_MAX;
    if (validate_length(r, r->handler->body_max) && validate_session(r))
        (r->handler->take ? r->handler->take : hold)(r, piece);
    late_ms -= (int64_t)piece.len * 1000 / rate;
    c->client.awaited_since_ms = clock_ms() - (late_ms > -lead_max_ms ? late_ms : -lead_max_ms);
    return MHD_YES;
}

static enum MHD_Result handle(void *ctx, struct MHD_Connection *connection, const char *url,
                              const char *method, const char *version, const char *data,
                              size_t *size, void **context)
{
    const struct slice piece = slice_make(data, *size);
    struct connection *c = *context;

    (void)ctx;
    (void)connection;
    (void)url;
    *size = 0;
    if (!c || !c->request.target)
        return MHD_NO;
    if (!c->request.method) {
        c->request.method = method;
        return take_head(c);
    }
    if (piece.len > 0)
        return take_body(c, piece);
    c->client.awaited_since_ms = INT64_MAX;
    /* The end of a chunked body can come long after its last piece, so the session is checked once
     * more. That is not done for a body of known length, which may have been acted upon by now and
     * may itself have ended the session. */
    if (!c->request.status && (request_length(&c->request) >= 0 || validate_session(&c->request)))
        c->request.handler->answer(&c->request);
    if (c->request.needs_chunks && strcmp(version, MHD_HTTP_VERSION_1_0) == 0)
        reply_from_spool(&c->request);
    return send_reply(&c->request);
}

/* libmicrohttpd wants credentials at its start, though https_attach() replaces them. */
struct MHD_Daemon *http_start(struct console *console, int fd, bool tls)
{
    const unsigned flags = MHD_USE_THREAD_PER_CONNECTION | MHD_USE_POLL_INTERNAL_THREAD |
                           MHD_USE_ITC | (tls ? MHD_USE_TLS : 0);
    const struct https_pem *own = tls ? https_own_pem(console->tls) : NULL;
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_LISTEN_SOCKET, fd},
        {MHD_OPTION_CONNECTION_LIMIT, CLIENTS_MAX},
        {MHD_OPTION_CONNECTION_MEMORY_LIMIT, HEAD_MAX},
        {MHD_OPTION_CONNECTION_TIMEOUT, UNREAD_S},
        {MHD_OPTION_THREAD_STACK_SIZE, STACK},
        {MHD_OPTION_NOTIFY_CONNECTION, (intptr_t)connection_changed, console},
        {MHD_OPTION_URI_LOG_CALLBACK, (intptr_t)request_began},
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)request_ended},
        {own ? MHD_OPTION_HTTPS_PRIORITIES : MHD_OPTION_END, 0,
         (void *)(uintptr_t)handshake_priorities()},
        {MHD_OPTION_HTTPS_MEM_CERT, 0, own ? own->certificates.p : NULL},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, own ? own->key.p : NULL},
        {MHD_OPTION_END},
    };

    return MHD_start_daemon(flags, 0, NULL, NULL, handle, NULL, MHD_OPTION_ARRAY, options,
                            MHD_OPTION_END);
}

void http_stop(struct MHD_Daemon *server)
{
    if (server)
        MHD_stop_daemon(server);
}
