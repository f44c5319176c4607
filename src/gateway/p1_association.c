/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/p1_association.h"

#include "base/units.h"
#include "clock/clock.h"
#include "gateway/connection.h"
#include "mts/time.h"
#include "p1/p1_bind.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

enum { CHECKPOINT_KIB = 32, OPEN_MS = 30 * SECOND_MS, BIND_MEMORY = 64 * 1024 };

static struct stack *make_stack(const struct conf_object *keys, bool initiator)
{
    static atomic_uint connections;
    uint8_t selector[CONF_SELECTOR_MAX];
    char utctime[MTS_UTCTIME_LEN + 1];

    mts_utctime_print(clock_wall_ms(), utctime);
    return stack_new(&(struct stack_params){
        .initiator = initiator,
        .mode = STACK_NORMAL,
        .called.tsel = initiator ? conf_selector(keys, "mta-t-selector", selector) : SLICE_NONE,
        .max_tpdu = LIMIT_TPDU_DEFAULT,
        .checkpoint_kib = CHECKPOINT_KIB,
        .window = LIMIT_WINDOW,
        .open_timeout_ms = OPEN_MS,
        .answer_timeout_ms = (uint32_t)conf_int(keys, "timeout") * SECOND_MS,
        .connection_number = ((uint32_t)getpid() << 16) + connections++,
        .user_reference = conf_str(keys, "mta-name"),
        .utctime = utctime,
    });
}

struct assoc *assoc_new(const struct gateway *g, int fd, bool initiator)
{
    struct stack *stack = make_stack(&g->node.keys, initiator);
    struct assoc *a = stack ? malloc(sizeof(*a)) : NULL;

    if (a) {
        *a = (struct assoc){.gateway = g, .stack = stack, .fd = fd, .initiator = initiator};
    } else {
        stack_free(&stack);
        close(fd);
    }
    return a;
}

void assoc_free(struct assoc **a)
{
    struct stack_event event;
    struct stack *stack = *a ? (*a)->stack : NULL;

    if (!stack)
        return;
    if (stack_is_open(stack))
        stack_abort(stack, RT_ABORT_TEMPORARY_PROBLEM, clock_ms());
    while (stack_next(stack, &event))
        continue;
    connection_write((*a)->fd, stack_output(stack), 0);
    close((*a)->fd);
    stack_free(&stack);
    free(*a);
    *a = NULL;
}

int assoc_bind(struct assoc *a)
{
    const struct conf_object *keys = &a->gateway->node.keys;
    const struct p1_bind bind = {.credentials = P1_CREDENTIALS_IA5,
                                 .mta_name = slice_str(conf_str(keys, "mta-name")),
                                 .password = slice_str(conf_str(keys, "password"))};
    struct buf octets;
    int error;

    buf_init(&octets, BUF_MIN);
    error = p1_bind_build(&bind, &octets);
    if (!error)
        error = (a->initiator ? stack_open : stack_accept)(a->stack, buf_view(&octets), clock_ms());
    buf_wipe(&octets);
    return error;
}

int assoc_check_bind(const struct assoc *a, struct slice bind, struct why *why)
{
    const struct conf_object *keys = &a->gateway->node.keys;
    struct p1_bind shown;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, BIND_MEMORY);
    if (p1_bind_parse(bind, &arena, &shown) ||
        (shown.credentials != P1_CREDENTIALS_IA5 && shown.credentials != P1_CREDENTIALS_OCTETS))
        error = why_set(why, X4_EDENIED, "it shows no name and password");
    else if (!p1_name_equal(shown.mta_name, slice_str(conf_str(keys, "remote-mta-name")), false))
        error = why_set(why, X4_EDENIED, "its name %.*s is not remote-mta-name",
                        SLICE_ARG(shown.mta_name));
    else if (!p1_password_equal(shown.password, slice_str(conf_str(keys, "remote-password"))))
        error = why_set(why, X4_EDENIED, "its password is not remote-password");
    arena_wipe(&arena);
    return error;
}

static void send_output(struct assoc *a, int64_t deadline)
{
    const struct slice output = stack_output(a->stack);
    const int error = connection_write(a->fd, output, deadline);

    stack_sent(a->stack, output.len);
    if (error)
        stack_closed(a->stack, clock_ms());
}

static int await_input(struct assoc *a, int64_t deadline)
{
    const int64_t timer = stack_deadline(a->stack);
    const int got = connection_read(a->fd, a->initiator ? CONNECTION_NO_STOP : a->gateway->stop,
                                    a->input, timer < deadline ? timer : deadline);

    if (got > 0)
        stack_input(a->stack, slice_make(a->input, (size_t)got), clock_ms());
    else if (got == X4_ENET)
        stack_closed(a->stack, clock_ms());
    else if (got == X4_ETIMEOUT && timer < deadline)
        stack_timeout(a->stack, clock_ms());
    else
        return got;
    return X4_OK;
}

int assoc_next(struct assoc *a, int64_t deadline, struct stack_event *event, struct why *why)
{
    int error = X4_OK;

    while (!error && !stack_next(a->stack, event)) {
        if (stack_output(a->stack).len > 0)
            send_output(a, deadline);
        else
            error = await_input(a, deadline);
    }
    if (error)
        return why_set(why, error, "no answer in time");
    switch (event->type) {
    case STACK_EV_REFUSED: return why_set(why, X4_ENET, "%s", event->u.refusal.text);
    case STACK_EV_ABORTED: return why_set(why, X4_ENET, "%s", event->u.abort.text);
    case STACK_EV_CLOSED: return why_set(why, X4_ENET, "the association is released");
    default: return X4_OK;
    }
}
