/* SPDX-License-Identifier: Apache-2.0 */
/* An association from the MTA. */
#include "gateway/server.h"

#include "base/units.h"
#include "clock/clock.h"
#include "gateway/in_force.h"
#include "gateway/p1_association.h"
#include "io/io.h"
#include "p1/p1_bind.h"
#include "prog/x400gw/to_internet/to_internet.h"

enum {
    SMTP_IDLE_MS = 2 * SECOND_MS, /* the connection occupies a process of the mail server */
    GREETING_MS = 20 * SECOND_MS, /* less than an MTA waits for the answer to its bind */
};

struct session {
    const struct gateway *gateway;
    struct assoc *assoc;
    struct smtp_connection smtp_connection;
    bool receiving;
    struct p1_in apdu;
    struct spool content;
    struct why why;
};

static void tell_stranger(const struct session *s)
{
    struct io_addr address;
    socklen_t len = sizeof(address.u);
    char peer[IO_ADDR_TEXT] = "-";

    if (getpeername(s->assoc->fd, &address.u.any, &len) == 0)
        io_addr_print(&address, true, peer);
    GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_BIND_REFUSED, EV_STR("peer", peer),
                  EV_STR("detail", s->why.text));
}

static bool can_pass_mail(struct session *s)
{
    struct settings *settings = in_force_get(s->gateway, &s->why);
    bool can;

    s->smtp_connection.deadline = clock_ms() + GREETING_MS;
    can = settings && smtp_connection_open(&s->smtp_connection, s->gateway, settings->mixer->domain,
                                           &s->why) == X4_OK;
    settings_unref(&settings);
    return can;
}

/* Trouble that concerns all messages is shown here, so that the MTA does not offer each of them. */
static int on_open(struct session *s, struct slice bind)
{
    if (assoc_check_bind(s->assoc, bind, &s->why)) {
        tell_stranger(s);
        return stack_refuse(s->assoc->stack, P1_BIND_AUTHENTICATION_ERROR, clock_ms());
    }
    if (!can_pass_mail(s)) {
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_BUSY, EV_STR("detail", s->why.text));
        return stack_refuse(s->assoc->stack, P1_BIND_BUSY, clock_ms());
    }
    return assoc_bind(s->assoc);
}

/* What is too long is only counted: its envelope is enough for a report. */
static void take_content(void *ctx, struct slice octets)
{
    struct session *s = ctx;

    spool_write(&s->content,
                slice_sub(octets, 0, (size_t)(gateway_max_size(s->gateway) - s->content.len)));
}

static void forget_apdu(struct session *s)
{
    if (s->receiving)
        p1_in_free(&s->apdu);
    spool_close(&s->content);
    s->receiving = false;
}

static void on_start(struct session *s)
{
    forget_apdu(s);
    s->receiving = true;
    p1_in_init(&s->apdu, take_content, s);
    spool_open(&s->content, s->gateway);
}

static int on_end(struct session *s)
{
    const int error = to_internet_pass(s->gateway, &s->apdu, &s->content, &s->smtp_connection);

    forget_apdu(s);
    if (error) /* never for good: what cannot pass is reported, and acknowledged */
        return stack_receive_failed(s->assoc->stack, true, clock_ms());
    return stack_receive_secured(s->assoc->stack, clock_ms());
}

static int on_event(struct session *s, const struct stack_event *event)
{
    struct stack *stack = s->assoc->stack;

    switch (event->type) {
    case STACK_EV_OPEN_IND: return on_open(s, event->u.open.bind);
    case STACK_EV_TURN_PLEASE: return stack_turn_give(stack, clock_ms());
    case STACK_EV_RECEIVE_START: on_start(s); break;
    case STACK_EV_RECEIVE_DATA: p1_in_put(&s->apdu, event->u.data); break;
    case STACK_EV_RECEIVE_CHECKPOINT: /* promises nothing, as no transfer is resumed */
        return stack_checkpoint_secured(stack, event->u.checkpoint, clock_ms());
    case STACK_EV_RECEIVE_END: return on_end(s);
    case STACK_EV_RECEIVE_DROPPED: forget_apdu(s); break;
    default: break;
    }
    return X4_OK;
}

static int step(struct session *s)
{
    const int64_t idle_ms = s->smtp_connection.client ? SMTP_IDLE_MS : DAY_MS;
    const int64_t deadline = s->receiving ? gateway_deadline(s->gateway) : clock_ms() + idle_ms;
    struct stack_event event;
    const int error = assoc_next(s->assoc, deadline, &event, &s->why);

    if (error == X4_ETIMEOUT && !s->receiving && s->smtp_connection.client) {
        smtp_connection_close(&s->smtp_connection);
        return X4_OK;
    }
    return error ? error : on_event(s, &event);
}

void serve_p1(const struct gateway *g, int fd)
{
    struct session s = {.gateway = g, .assoc = assoc_new(g, fd, false)};

    while (s.assoc && step(&s) == X4_OK)
        continue;
    assoc_free(&s.assoc);
    forget_apdu(&s);
    smtp_connection_close(&s.smtp_connection);
}
