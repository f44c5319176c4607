/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up a P1 association of the gateway on link/, with TLS if the gateway's configuration (the
 * node file) requires it. It sends our name and password in the bind, checks those of the MTA, and
 * lets the calling thread wait for the association's events. When the certificates have been
 * renewed, it checks the MTA's certificate again. */
#include "gateway/p1/association.h"

#include "gateway/p1/credentials.h"
#include "mts/time.h"
#include "p1/p1_bind.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

enum { CHECKPOINT_KIB = 32, OPEN_MS = 30 * SECOND_MS, BIND_MEMORY = 64 * 1024 };

/* ---- what the link calls --------------------------------------------------------------------- */

/* x400d checks a caller's certificate together with its name and password, and answers alike for
 * all three. So with TLS the usual text about name and password would lead the operator astray. */
static void explain_refusal(struct p1_association *a, const struct stack_refusal *refusal)
{
    if (!a->link.tls || refusal->bind_error != P1_BIND_AUTHENTICATION_ERROR)
        why_set(&a->why, X4_ENET, "%s", refusal->text);
    else if (credentials_check_own(a->gateway, &a->verdict))
        why_set(&a->why, X4_ENET,
                "the MTA rejected the gateway's certificate, name or password; see the MTA's log "
                "for details");
    if (refusal->bind_error == P1_BIND_AUTHENTICATION_ERROR)
        a->why.cause = FAULT_MTA_CREDENTIALS;
}

static void on_event(void *ctx, const struct stack_event *event)
{
    struct p1_association *a = ctx;

    if (a->handle && (a->result = a->handle(a->ctx, event)) != X4_OK)
        a->handle = NULL;
    if (a->result < 0) /* The handler's reason is the better one. */
        return;
    if (event->type == STACK_EV_REFUSED && !a->link.tls && !a->link.received)
        why_set(&a->why, X4_ENET, "%s before the MTA responded; the MTA may require TLS",
                event->u.refusal.text);
    else if (event->type == STACK_EV_REFUSED)
        explain_refusal(a, &event->u.refusal);
    else if (event->type == STACK_EV_ABORTED)
        why_set(&a->why, X4_ENET, "%s", event->u.abort.text);
    else if (event->type == STACK_EV_CLOSED)
        why_set(&a->why, X4_ENET, "the association was released");
}

static void on_ended(void *ctx)
{
    ((struct p1_association *)ctx)->over = true;
}

/* This is part of the handshake in both roles, so that a wrong peer never gets to a bind. */
static bool check_peer(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict)
{
    struct p1_association *a = ctx;

    a->generation = credentials_generation(a->gateway);
    return credentials_check(a->gateway, shown, a->initiator ? TLS_SERVER : TLS_CLIENT, verdict);
}

static void on_greeted(void *ctx, bool with_tls)
{
    struct p1_association *a = ctx;
    const bool required = a->gateway->credentials != NULL;

    if (required && !with_tls)
        tls_fail(&a->verdict, TLS_CHECK_REQUIRED, "the connection is not encrypted");
    else if (with_tls && !required)
        tls_fail(&a->verdict, TLS_CHECK_HANDSHAKE,
                 "the peer uses TLS, but the node configuration file sets tls: off");
    else if (with_tls && credentials_secure(a->gateway, &a->link, TLS_SERVER))
        tls_fail(&a->verdict, TLS_CHECK_HANDSHAKE, "%s", x4_strerror(X4_ENOMEM));
    if (a->verdict.failed)
        link_end(&a->link);
}

static const struct link_user as_initiator = {
    .check = check_peer, .event = on_event, .ended = on_ended};
static const struct link_user as_responder = {
    .greeted = on_greeted, .check_caller = check_peer, .event = on_event, .ended = on_ended};

/* ---- life ------------------------------------------------------------------------------------ */

static int start_link(struct p1_association *a, struct io_conn *conn)
{
    static atomic_uint connections;
    const struct conf_object *keys = &a->gateway->node;
    uint8_t selector[CONF_SELECTOR_MAX];
    char utctime[MTS_UTCTIME_LEN + 1];
    const struct stack_params params = {
        .initiator = a->initiator,
        .mode = STACK_NORMAL,
        .called.tsel = a->initiator ? conf_selector(keys, "mta-t-selector", selector) : SLICE_NONE,
        .max_tpdu = LIMIT_TPDU_DEFAULT,
        .checkpoint_kib = CHECKPOINT_KIB,
        .window = LIMIT_WINDOW,
        .open_timeout_ms = OPEN_MS,
        .answer_timeout_ms = (uint32_t)conf_int(keys, "timeout") * SECOND_MS,
        .connection_number = ((uint32_t)getpid() << 16) + connections++,
        .user_reference = conf_str(keys, "mta-name"),
        .utctime = utctime,
    };
    const int error =
        link_init(&a->link, &a->io.io, a->initiator ? &as_initiator : &as_responder, a);

    mts_utctime_print(clock_wall_ms(), utctime);
    return error ? error : link_accept(&a->link, conn, &params);
}

struct p1_association *p1_association_new(const struct gateway *g, int fd, bool initiator)
{
    struct p1_association *a = malloc(sizeof(*a));
    struct io_addr address;
    socklen_t len = sizeof(address.u);

    if (a)
        *a = (struct p1_association){.gateway = g, .initiator = initiator, .peer = "-"};
    if (!a ||
        start_link(a, blocking_io_init(&a->io, fd, initiator ? CONNECTION_NO_STOP : g->stop))) {
        close(fd);
        free(a);
        return NULL;
    }
    if (getpeername(fd, &address.u.any, &len) == 0)
        io_addr_print(&address, true, a->peer);
    if (initiator &&
        ((g->credentials && credentials_secure(g, &a->link, TLS_CLIENT)) || p1_association_bind(a)))
        p1_association_free(&a);
    return a;
}

void p1_association_free(struct p1_association **association)
{
    struct p1_association *a = *association;

    *association = NULL;
    if (!a)
        return;
    a->io.deadline = 0; /* The peer gets only what the kernel takes at once. */
    if (!a->over) {
        if (stack_is_open(a->link.stack))
            stack_abort(a->link.stack, RT_ABORT_TEMPORARY_PROBLEM, clock_ms());
        link_wake(&a->link);
        blocking_io_turn(&a->io);
    }
    link_free(&a->link);
    free(a);
}

/* The details go only into the log, because the text in a->why may end up in a report to a
 * stranger. */
static void log_tls_failure(struct p1_association *a)
{
    GATEWAY_EVENT(a->gateway, EVENT_GATEWAY_TLS_FAILED,
                  EV_STR("direction", a->initiator ? "outgoing" : "incoming"),
                  EV_STR("peer", a->peer), EV_STR("check", tls_check_name(a->verdict.failed)),
                  EV_STR("detail", a->verdict.text));
    why_set(&a->why, X4_ENET, "TLS failed; see the gateway's log for details");
}

int p1_association_run(struct p1_association *a, p1_handler *handle, void *ctx)
{
    int error = X4_OK;

    a->handle = handle;
    a->ctx = ctx;
    a->result = X4_OK;
    link_wake(&a->link); /* The caller may have made a request to the stack. */
    while (!error && a->handle)
        error = a->over ? X4_ENET : blocking_io_turn(&a->io);
    a->handle = NULL;
    if (error && !a->over)
        why_set(&a->why, error, "timed out waiting for a response");
    if (a->result < 0)
        error = a->result;
    if (error && error != X4_ESTATE &&
        (a->verdict.failed || link_tls_failed(&a->link, &a->verdict)))
        log_tls_failure(a);
    return error;
}

bool p1_association_is_outdated(const struct p1_association *a)
{
    return a->generation != credentials_generation(a->gateway);
}

bool p1_association_is_trusted(struct p1_association *a)
{
    if (!p1_association_is_outdated(a) || check_peer(a, tls_peer(a->link.tls), &a->verdict))
        return true;
    log_tls_failure(a);
    a->verdict.failed = TLS_PASSED; /* It has been logged once. */
    return false;
}

/* ---- the bind -------------------------------------------------------------------------------- */

int p1_association_bind(struct p1_association *a)
{
    const struct conf_object *keys = &a->gateway->node;
    const struct p1_bind bind = {.credentials = P1_CREDENTIALS_IA5,
                                 .mta_name = slice_str(conf_str(keys, "mta-name")),
                                 .password = slice_str(conf_str(keys, "password"))};
    struct buf octets;
    int error;

    buf_init(&octets, BUF_MIN);
    error = p1_bind_build(&bind, &octets);
    if (!error)
        error = (a->initiator ? stack_open : stack_accept)(a->link.stack, buf_view(&octets),
                                                           clock_ms());
    buf_wipe(&octets);
    return error;
}

int p1_association_check_bind(struct p1_association *a, struct slice bind)
{
    const struct conf_object *keys = &a->gateway->node;
    struct p1_bind shown;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, BIND_MEMORY);
    if (p1_bind_parse(bind, &arena, &shown) ||
        (shown.credentials != P1_CREDENTIALS_IA5 && shown.credentials != P1_CREDENTIALS_OCTETS))
        error = why_set(&a->why, X4_EDENIED, "the MTA did not send a name and password");
    else if (!p1_name_equal(shown.mta_name, slice_str(conf_str(keys, "remote-mta-name")), false))
        error = why_set(&a->why, X4_EDENIED, "the MTA name %.*s does not match remote-mta-name",
                        SLICE_ARG(shown.mta_name));
    else if (!p1_password_equal(shown.password, slice_str(conf_str(keys, "remote-password"))))
        error = why_set(&a->why, X4_EDENIED, "the MTA's password does not match remote-password");
    arena_wipe(&arena);
    return error;
}
