/* SPDX-License-Identifier: Apache-2.0 */
/* One connection of a user agent: accepts it, starts TLS, hands the events of its association to
 * the bind and to the ports, and ends it. */
#include "base/units.h"
#include "connector/common/calls.h"
#include "connector/common/traces.h"
#include "connector/common/trust.h"
#include "connector/user/bind/bind.h"
#include "connector/user/frame/rejection.h"
#include "connector/user/user.h"
#include "ms/operations.h"
#include "p3/p3.h"

#include <stdlib.h>

/* ---- the end --------------------------------------------------------------------------------- */

struct last_agent {
    const struct mta *mta;
    char caller[IO_ADDR_TEXT];
    const char *mailbox;
    struct mta_flow *flow;
};

static void keep_most_recent_agent(void *ctx, const char *dn, enum mta_way way, struct mta_flow *f)
{
    struct last_agent *last = ctx;

    if (way != MTA_WAY_IN || strcmp(f->caller, last->caller) != 0)
        return;
    if (mta_find_queue(last->mta, dn))
        return;
    if (!last->flow || f->flow.succeeded_ms > last->flow->flow.succeeded_ms) {
        last->mailbox = dn;
        last->flow = f;
    }
}

static bool has_failed_at_tls(struct user_connection *c)
{
    struct tls_verdict verdict;

    if (c->base.link.tls)
        return link_tls_failed(&c->base.link, &verdict);
    return c->stack->profile.tls == CONF_TLS_REQUIRED;
}

/* Attributes a TLS failure to the user agent that last bound from the same address, unless that
 * agent is bound now. A client that gets past TLS but never binds is more likely a monitoring
 * system or a port scan. */
static void record_tls_failure(struct user_connection *c, const char *why)
{
    struct last_agent last = {c->base.mta};
    const struct open_mailbox *open;

    if (c->binding || !has_failed_at_tls(c))
        return;
    io_addr_print(&c->peer, false, last.caller);
    mta_each_flow(c->base.mta, keep_most_recent_agent, &last);
    if (!last.flow)
        return;
    open = open_mailbox_find(c->users, last.mailbox);
    if (open && !list_empty(&open->base.associations))
        return;
    if (!last.flow->flow.failures || last.flow->stage == MTA_STAGE_GREETING)
        mta_flow_failed(c->base.mta, last.flow, MTA_STAGE_GREETING, why);
}

/* A client that has sent nothing is not logged, because monitoring systems test ports that way. */
static void log_end(struct user_connection *c, const char *why)
{
    const struct user_assoc *a = &c->base;

    if (c->is_bound) {
        LOG_EVENT(a->all->log, connectors_wall(a->all), EVENT_USER_UNBOUND,
                  EV_INT("association", a->number), EV_STR("mailbox", a->mailbox->dn),
                  EV_INT("operations", c->operations), EV_STR("detail", why));
    } else if (!a->link.ungreeted && !user_bind_is_refused(c) &&
               calls_may_log(a->all, &c->ticket)) {
        LOG_EVENT(a->all->log, connectors_wall(a->all), EVENT_USER_CALL_FAILED,
                  EV_STR("peer", a->peer_text), EV_STR("local", c->local_text),
                  EV_STR("detail", why));
        record_tls_failure(c, why);
    }
}

static void end_association(struct user_connection *c, const char *why)
{
    struct user_assoc *a = &c->base;
    struct users *users = c->users;

    if (a->has_ended)
        return;
    log_end(c, why);
    a->has_ended = true;
    list_remove(&a->in_mailbox);
    list_remove(&c->in_open_mailbox);
    users->bound[a->protocol] -= c->is_bound;
    users->receiving -= c->receiving;
    for (size_t i = 0; users->ports[i]; i++) {
        if (c->open_ports & 1u << i && users->ports[i]->close)
            users->ports[i]->close(a, c->port_states[i]);
    }
    if (c->binding)
        user_bind_end(c);
}

void user_connection_dismiss(struct user_connection *c, const char *why)
{
    user_abort(&c->base, why);
    end_association(c, why);
}

void user_connection_cut(struct user_connection *c, const char *why)
{
    if (!c->ticket.source)
        return; /* The connection has gone, and only a port retains the struct. */
    end_association(c, why);
    guard_end(c->base.all->guard, &c->ticket);
    link_free(&c->base.link);
    c->users->connection_count--;
    user_release(&c->base);
}

static void ended(void *ctx)
{
    user_connection_cut(ctx, "the connection was closed");
}

static void evict(struct guard_ticket *ticket)
{
    user_connection_cut(LIST_ITEM(ticket, struct user_connection, ticket),
                        "dropped to make room for a newer connection");
}

/* ---- events ---------------------------------------------------------------------------------- */

/* Returns why the call cannot go on, or NULL. */
static const char *secure(struct user_connection *c, bool with_tls)
{
    const struct connector_stack *s = c->stack;

    if (!with_tls)
        return s->profile.tls == CONF_TLS_REQUIRED
                   ? "the connection is unencrypted, but the stack requires TLS"
                   : NULL;
    if (s->profile.tls == CONF_TLS_OFF)
        return "the client uses TLS, but TLS is disabled on the stack (tls: off)";
    if (link_secure(&c->base.link, trust_identity(c->base.all, s->object), TLS_SERVER,
                    !conf_bool(s->object, "allow-tls12")))
        return x4_strerror(X4_ENOMEM);
    return NULL;
}

static void greeted(void *ctx, bool with_tls)
{
    struct user_connection *c = ctx;
    const char *why = c->base.has_ended ? NULL : secure(c, with_tls);

    if (why)
        end_association(c, why);
    if (c->base.has_ended)
        link_end(&c->base.link);
}

static void pass_to_port(struct user_connection *c, const struct rose_event *event)
{
    for (size_t i = 0; c->users->ports[i]; i++) {
        const struct user_port *port = c->users->ports[i];
        const bool is_open = c->open_ports & (1u << i);

        if (is_open && port->serves(event->invocation->operation)) {
            port->event(&c->base, c->port_states[i], event);
            return;
        }
    }
    user_reject(&c->base, event->invocation, ROSE_UNRECOGNIZED_OPERATION,
                "the operation is not available on this association");
}

static void invoked(struct user_connection *c, const struct rose_event *event)
{
    c->operations++;
    c->users->operations[c->base.protocol]++;
    if (c->base.is_leaving) {
        rose_reject(c->base.link.rose, event->invocation, ROSE_RESOURCE_LIMITATION);
        c->has_rejected_operation = true;
        return;
    }
    pass_to_port(c, event);
}

static void log_pending_rejection(struct user_connection *c)
{
    struct rose_rejection rejection;

    if (c->is_bound && rose_take_rejection(c->base.link.rose, &rejection))
        user_log_rejection(&c->base, &rejection);
}

static void handle(void *ctx, const struct rose_event *event)
{
    struct user_connection *c = ctx;
    struct user_assoc *a = &c->base;
    struct tls_verdict verdict;

    if (a->has_ended)
        return;
    c->active_at = connectors_now(a->all);
    log_pending_rejection(c);
    switch (event->type) {
    case ROSE_EV_BIND: user_bind_begin(c, event->value); break;
    case ROSE_EV_INVOKE: invoked(c, event); break;
    case ROSE_EV_UNBIND:
        a->is_leaving = c->awaits_release = true;
        a->has_left_output = !link_is_acknowledged(&a->link);
        break;
    case ROSE_EV_RELEASED: end_association(c, "released by the user agent"); break;
    case ROSE_EV_REFUSED:
    case ROSE_EV_ABORTED:
        end_association(c, link_tls_failed(&a->link, &verdict) ? verdict.text : event->end.text);
        break;
    default:
        if (event->invocation)
            pass_to_port(c, event);
    }
}

static void release_when_settled(struct user_connection *c)
{
    c->awaits_release = false;
    for (size_t i = 0; c->users->ports[i]; i++) {
        const struct user_port *port = c->users->ports[i];

        if (c->open_ports & 1u << i && port->settle && !port->settle(&c->base, c->port_states[i]))
            c->awaits_release = true;
    }
    if (!c->awaits_release)
        rose_release(user_rose(&c->base));
}

static int64_t look(void *ctx)
{
    struct user_connection *c = ctx;
    int64_t at = c->binding ? user_bind_continue(c) : INT64_MAX;
    const char *why;

    if (!c->is_bound || c->base.has_ended)
        return at;
    log_pending_rejection(c);
    why = user_disconnect_reason(c, &at);
    if (why) {
        user_connection_dismiss(c, why);
        return INT64_MAX;
    }
    for (size_t i = 0; c->users->ports[i]; i++) {
        const struct user_port *port = c->users->ports[i];
        const int64_t wanted = c->open_ports & 1u << i && port->look
                                   ? port->look(&c->base, c->port_states[i])
                                   : INT64_MAX;

        at = wanted < at ? wanted : at;
    }
    if (c->awaits_release)
        release_when_settled(c);
    return at;
}

/* ---- the beginning --------------------------------------------------------------------------- */

static const struct link_user link_user = {.greeted = greeted,
                                           .anonymous_caller = true,
                                           .rose_event = handle,
                                           .look = look,
                                           .ended = ended};

/* A user agent may show or print a message before it answers the delivery, so it gets more time for
 * that than for the rest of a PDU. */
static int start_link(struct user_connection *c, struct io_conn *conn)
{
    const struct conf_object *server = mta_server(c->base.mta);
    const struct connector_stack_profile *p = &c->stack->profile;
    const uint32_t answer_ms = (uint32_t)(conf_int(server, "answer-timeout") * SECOND_MS);
    const struct rose_params params = {
        .contexts = {&p3_mts_access, &ms_access},
        .called = {connector_selector_slice(&p->called.t), connector_selector_slice(&p->called.s),
                   connector_selector_slice(&p->called.p)},
        .max_tpdu = p->max_tpdu,
        .bind_timeout_ms = (uint32_t)(conf_int(server, "open-timeout") * SECOND_MS),
        .pdu_timeout_ms = answer_ms,
        .answer_timeout_ms = answer_ms * 5 / 2,
    };
    const int error = link_init(&c->base.link, c->base.all->io, &link_user, c);

    return error ? error : link_accept_rose(&c->base.link, conn, &params);
}

void user_connection_accept(struct users *users, const struct connector_stack *stack,
                            struct io_conn *conn, const struct io_addr *remote,
                            const struct io_addr *local)
{
    struct connectors *all = users->all;
    const struct guard_call call = {.remote = remote,
                                    .connections = users->connection_count,
                                    .now = connectors_now(all),
                                    .callers = GUARD_USERS};
    struct guard_verdict verdict;
    struct user_connection *c =
        calls_admit(all, &call, local, &verdict) ? malloc(sizeof(*c)) : NULL;

    if (!c)
        return;
    *c = (struct user_connection){
        .base = {.all = all, .mta = all->mta, .number = ++all->last_association},
        .users = users,
        .references = 1,
        .stack = stack,
        .peer = *remote,
        .connected_at = call.now,
    };
    users->references++;
    users->connection_count++;
    list_push_back(&users->connections, &c->in_users);
    list_init(&c->in_open_mailbox);
    list_init(&c->base.in_mailbox);
    io_addr_print(remote, true, c->base.peer_text);
    c->local = *local;
    io_addr_print(local, true, c->local_text);
    guard_take(all->guard, &call, &verdict, &c->ticket);
    c->ticket.evict = evict;
    if (start_link(c, conn))
        user_connection_cut(c, x4_strerror(X4_ENOMEM));
    else
        traces_offer(all, &c->base.link, &(struct traced_connection){.remote = remote});
}
