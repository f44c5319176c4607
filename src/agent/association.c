/* SPDX-License-Identifier: Apache-2.0 */
/* The life of a user agent's association: connection, TLS, bind, and how it has ended. */
#include "agent/internal.h"

#include "p3/bind.h"
#include "trace/trace.h"

#include <stdio.h>
#include <stdlib.h>

/* The first cause is kept, because what follows from it says less. */
static void note_end(struct agent *a, enum agent_end end, const char *text)
{
    if (*a->end_text)
        return;
    a->end = end;
    snprintf(a->end_text, sizeof(a->end_text), "%s", text ? text : "");
}

static void note_break(struct agent *a, const char *text)
{
    note_end(a, a->is_bound ? AGENT_LOST : AGENT_UNREACHABLE, text);
}

static int put_bind(const struct agent_params *p, struct buf *out)
{
    const struct mts_credentials credentials = agent_credentials(p->password);
    const struct p3_bind to_mta = {.name = {.which = P3_USER_AGENT, .user = *p->user},
                                   .credentials = credentials};
    const struct ms_bind_argument to_store = {.name = *p->user, .credentials = credentials};

    return p->protocol == AGENT_P3 ? ber_encode(&ber_type_mts_bind_argument, &to_mta, out, NULL)
                                   : ber_encode(&ms_type_bind_argument, &to_store, out, NULL);
}

static void on_connected(void *ctx)
{
    struct agent *a = ctx;
    const struct agent_params *p = &a->params;
    const struct rose_params params = {
        .initiator = true,
        .contexts = {p->protocol == AGENT_P3 ? &p3_mts_access : &ms_access},
        .without = a->user->delivered ? NULL : &p3_mdse,
        .called = p->called,
        .bind_timeout_ms = p->timeout_ms,
        .pdu_timeout_ms = p->timeout_ms,
        .answer_timeout_ms = p->timeout_ms,
    };
    struct buf bind;
    int error;

    buf_init(&bind, LIMIT_CN_USER_DATA);
    error = put_bind(p, &bind);
    if (!error && p->tls)
        error = link_secure(&a->link, p->identity, TLS_CLIENT, false);
    if (!error)
        error = link_open_rose(&a->link, &params, buf_view(&bind));
    buf_wipe(&bind);
    if (p->trace) {
        trace_tap_begin(&a->link, true);
        trace_tap_add(&a->link, p->trace);
        trace_tap_settle(&a->link);
    }
    if (error) {
        note_break(a, x4_strerror(error));
        link_end(&a->link);
    }
}

static bool check_server(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict)
{
    const struct agent *a = ctx;
    struct tls_expected expected = *a->params.tls;

    expected.role = TLS_SERVER;
    expected.allows_wildcard = true;
    expected.now_ms = a->link.io->ops->wall(a->link.io);
    return tls_check_peer(shown, &expected, verdict);
}

static const char *server_name(void *ctx)
{
    const struct agent *a = ctx;

    return a->params.server_name;
}

static int64_t length_of(const struct p3_delivery_queue *queue)
{
    return queue->messages < 0 || queue->messages > INT32_MAX ? 0 : queue->messages;
}

static void on_bound(struct agent *a, struct slice value)
{
    struct p3_bind result;

    if (a->params.protocol == AGENT_P3 &&
        !ber_decode(&ber_type_mts_bind_result, value, &a->arena, &result, NULL, NULL) &&
        result.messages_waiting)
        a->messages_waiting = length_of(&result.messages_waiting->urgent) +
                              length_of(&result.messages_waiting->normal) +
                              length_of(&result.messages_waiting->non_urgent);
    a->is_bound = true;
    a->user->bound(a->ctx);
}

/* A server that hangs up after it has begun to answer may have read the password. */
static bool is_rejection(const struct agent *a, const struct rose_event *event)
{
    return event->type == ROSE_EV_REFUSED || a->link.received;
}

static void on_last_event(struct agent *a, const struct rose_event *event)
{
    enum agent_end end = a->is_bound ? AGENT_LOST : AGENT_UNREACHABLE;
    const char *text = event->end.text;
    struct tls_verdict verdict;

    if (event->type == ROSE_EV_RELEASED) {
        end = AGENT_RELEASED;
    } else if (!a->is_bound && link_tls_failed(&a->link, &verdict)) {
        end = AGENT_UNTRUSTED;
        a->is_handshake_interrupted = tls_state(a->link.tls) != TLS_FAILED;
        text = verdict.text;
    } else if (event->type == ROSE_EV_REFUSED && event->value.len) {
        text = agent_explain_refusal(a->params.protocol, event->value, &a->arena, &end);
        if (text)
            text = arena_printf(&a->arena, "%s%s", text, rose_remark(a->link.rose));
    } else if (event->type == ROSE_EV_REFUSED && event->end.transient) {
        end = AGENT_BUSY;
    } else if (!a->link.received && !event->end.timed_out) {
        text = "the server closed the connection without responding; it may require TLS";
    } else if (a->operation) {
        /* Some servers abort or stop responding instead of rejecting an operation. */
        text = arena_printf(&a->arena, "the %s operation did not complete: %s", a->operation->name,
                            text);
    }
    a->is_bind_rejected = end == AGENT_UNREACHABLE && is_rejection(a, event);
    note_end(a, end, text);
}

static void on_event(void *ctx, const struct rose_event *event)
{
    struct agent *a = ctx;

    if (rose_event_is_last(event->type))
        on_last_event(a, event);
    else if (event->type == ROSE_EV_BOUND)
        on_bound(a, event->value);
    else if (event->type == ROSE_EV_SEND)
        agent_send_more(a, event->want);
    else if (event->type == ROSE_EV_UNBIND)
        agent_release(a);
    else if (event->invocation->is_ours)
        agent_handle_outcome(a, event);
    else
        agent_handle_invocation(a, event);
    arena_reset(&a->arena);
}

/* ROSE times a server that does not answer, but it cannot see one that does not read. */
static int64_t look(void *ctx)
{
    struct agent *a = ctx;
    const int64_t since = a->link.unread_since;

    if (!a->params.timeout_ms || since == INT64_MAX)
        return INT64_MAX;
    if (a->link.io->ops->now(a->link.io) < since + a->params.timeout_ms)
        return since + a->params.timeout_ms;
    agent_abort(a, "timed out while sending data to the server");
    return INT64_MAX;
}

static void on_closed(void *ctx, int error, const char *text)
{
    struct agent *a = ctx;

    if (a->link.rose) /* A last event follows. */
        return;
    a->has_connect_timed_out = error == X4_ETIMEOUT;
    note_break(a, text);
}

static void on_ended(void *ctx)
{
    const struct agent *a = ctx;
    char text[AGENT_TEXT]; /* The user may free the agent before it reads this. */

    memcpy(text, a->end_text, sizeof(text));
    a->user->ended(a->ctx, a->end, text);
}

static const struct link_user link_user = {
    .connected = on_connected,
    .check = check_server,
    .server_name = server_name,
    .anonymous_caller = true,
    .rose_event = on_event,
    .look = look,
    .closed = on_closed,
    .ended = on_ended,
};

int agent_open(struct io *io, const struct agent_params *params, const struct agent_user *user,
               void *ctx, struct agent **out)
{
    struct agent *a = malloc(sizeof(*a));
    int error;

    *out = a;
    if (!a)
        return X4_ENOMEM;
    *a = (struct agent){.params = *params, .user = user, .ctx = ctx, .messages_waiting = -1};
    arena_init(&a->arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&a->prefix, LIMIT_ENVELOPE);
    buf_init(&a->result, LIMIT_ENVELOPE);
    error = link_init(&a->link, io, &link_user, a);
    if (!error)
        error = link_connect(&a->link, &params->connect);
    if (error)
        agent_free(out);
    return error;
}

void agent_release(struct agent *a)
{
    if (!a->is_bound)
        agent_abort(a, "cancelled before the server responded to the bind");
    else if (!a->is_releasing)
        rose_release(a->link.rose);
    a->is_releasing = true;
    link_wake(&a->link);
}

void agent_abort(struct agent *a, const char *why)
{
    note_break(a, why);
    if (a->link.rose)
        rose_abort(a->link.rose, why);
    else
        link_end(&a->link);
    link_wake(&a->link);
}

void agent_resume(struct agent *a)
{
    link_hold(&a->link, true);
    if (a->link.io->ops->update_now)
        a->link.io->ops->update_now(a->link.io);
    link_hold(&a->link, false);
}

void agent_free(struct agent **a)
{
    if (!*a)
        return;
    link_free(&(*a)->link);
    if ((*a)->is_delivering)
        p1_in_free(&(*a)->delivery);
    buf_free(&(*a)->prefix);
    buf_free(&(*a)->result);
    arena_free(&(*a)->arena);
    free(*a);
    *a = NULL;
}

uint64_t agent_octets_received(const struct agent *a)
{
    return a->link.received;
}

bool agent_has_partial_input(const struct agent *a)
{
    return rose_is_unfinished(a->link.rose);
}

int64_t agent_messages_waiting(const struct agent *a)
{
    return a->messages_waiting;
}

bool agent_has_connect_timed_out(const struct agent *a)
{
    return a->has_connect_timed_out;
}

bool agent_is_bind_rejected(const struct agent *a)
{
    return a->is_bind_rejected;
}

bool agent_is_handshake_interrupted(const struct agent *a)
{
    return a->is_handshake_interrupted;
}
