/* SPDX-License-Identifier: Apache-2.0 */
/* A user agent for tests under virtual time. */
#include "terminal.h"

#include "p3/bind.h"
#include "p3/p3.h"

#include <assert.h>
#include <stdlib.h>

enum { VALUE_MAX = 4 * 1024 * 1024 };

struct pair *pair_with_users(void)
{
    struct pair *p = pair_new(&(struct pair_options){
        .a_more = "  ou=Site/cn=Configuration/cn=Servers/cn=S/cn=Users:\n"
                  "    {serves: users, port: 3001, local-addresses: [10.0.0.1], tls: 'off'}\n"});

    site_change_object(&p->a, p->a.mailbox,
                       "{\"access\": \"both\", \"password-hash\":"
                       " \"$y$j75$abcdefgh$uMUXG79B2cFpoAYyDccUnsaH/aGTyBYMlnQidzyag01\"}");
    pair_settle(p);
    return p;
}

static void connected(void *terminal)
{
    struct terminal *t = terminal;
    const struct rose_params params = {.initiator = true, .contexts = {&p3_mts_access}};
    struct p3_bind bind = {
        .name.which = P3_USER_AGENT,
        .credentials = {.which = MTS_PASSWORD_IA5, .password = slice_str(t->password)}};
    struct arena arena;
    int error;

    arena_init(&arena, VALUE_MAX);
    error = or_name_parse(slice_str(t->name), &arena, &bind.name.user, NULL) ||
            ber_encode(&ber_type_mts_bind_argument, &bind, &t->argument, NULL) ||
            link_open_rose(&t->link, &params, buf_view(&t->argument));
    assert(!error);
    arena_free(&arena);
}

static void on_event(void *terminal, const struct rose_event *event)
{
    struct terminal *t = terminal;

    switch (event->type) {
    case ROSE_EV_BOUND:
        t->is_bound = true;
        buf_slice(&t->bind_result, event->value);
        break;
    case ROSE_EV_RESULT:
    case ROSE_EV_ERROR:
    case ROSE_EV_REJECT:
        t->outcomes++;
        t->outcome = event->type;
        t->code = event->type == ROSE_EV_REJECT ? event->problem : event->error_code;
        buf_reset(&t->result);
        buf_slice(&t->result, event->value);
        break;
    case ROSE_EV_INVOKE: buf_reset(&t->argument); break;
    case ROSE_EV_VALUE_DATA: buf_slice(&t->argument, event->value); break;
    case ROSE_EV_VALUE_END:
        assert(!t->offered);
        t->offered = event->invocation;
        t->offers++;
        break;
    default:
        if (rose_event_is_last(event->type))
            link_end(&t->link);
        break;
    }
}

static int64_t look(void *terminal)
{
    (void)terminal;
    return INT64_MAX;
}

static void closed(void *terminal, int error, const char *text)
{
    (void)terminal;
    (void)error;
    (void)text;
}

static void ended(void *terminal)
{
    struct terminal *t = terminal;

    t->has_ended = true;
    t->offered = NULL;
    link_free(&t->link);
}

struct terminal *terminal_call(struct io *from, const char *host, const char *name,
                               const char *password)
{
    static const struct link_user user = {.connected = connected,
                                          .rose_event = on_event,
                                          .look = look,
                                          .closed = closed,
                                          .ended = ended};
    struct terminal *t = calloc(1, sizeof(*t));
    struct io_connect_params to = {.local = NULL};
    int error;

    assert(t);
    t->name = name;
    t->password = password;
    buf_init(&t->bind_result, VALUE_MAX);
    buf_init(&t->result, VALUE_MAX);
    buf_init(&t->argument, VALUE_MAX);
    error = io_addr_parse(host, 3001, &to.remote) || link_init(&t->link, from, &user, t) ||
            link_connect(&t->link, &to);
    assert(!error);
    return t;
}

struct terminal *terminal_bind(struct pair *pair)
{
    struct terminal *t = terminal_call(pair->b.io, "10.0.0.1", ANN, "secret");

    t->pair = pair;
    pair_advance(pair, 100);
    assert(t->is_bound);
    return t;
}

struct rose *terminal_rose(struct terminal *t)
{
    assert(!t->has_ended);
    link_wake(&t->link);
    return t->link.rose;
}

struct rose_invocation *terminal_offer(struct terminal *t)
{
    struct rose_invocation *offered = t->offered;

    assert(offered);
    t->offered = NULL;
    return offered;
}

static void await_end(struct terminal **t)
{
    pair_advance((*t)->pair, 100);
    assert((*t)->has_ended);
    terminal_free(t);
}

void terminal_free(struct terminal **t)
{
    link_free(&(*t)->link);
    buf_free(&(*t)->bind_result);
    buf_free(&(*t)->result);
    buf_free(&(*t)->argument);
    free(*t);
    *t = NULL;
}

void terminal_unbind(struct terminal **t)
{
    rose_release(terminal_rose(*t));
    await_end(t);
}

void terminal_abort(struct terminal **t)
{
    if (!(*t)->has_ended)
        rose_abort(terminal_rose(*t), "the terminal has crashed");
    await_end(t);
}
