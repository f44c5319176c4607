/* SPDX-License-Identifier: Apache-2.0 */
/* What ports may do with an association, and the memory of their states (frame.h). */
#include "connector/user/frame/state.h"

#include <assert.h>
#include <stdlib.h>

/* ---- the states of the ports ----------------------------------------------------------------- */

static size_t index_of(const struct users *users, const struct user_port *port)
{
    size_t i = 0;

    for (; users->ports[i] != port; i++)
        assert(users->ports[i]);
    return i;
}

void *user_state(const struct user_assoc *a, const struct user_port *port)
{
    const struct user_connection *c = user_connection_of(a);

    return c->port_states[index_of(c->users, port)];
}

void *user_mailbox_state(const struct user_mailbox *mailbox, const struct user_port *port)
{
    const struct open_mailbox *m = open_mailbox_of(mailbox);

    return m->port_states[index_of(m->users, port)];
}

void *user_node_state(const struct user_assoc *a, const struct user_port *port)
{
    const struct users *users = user_connection_of(a)->users;

    return users->port_states[index_of(users, port)];
}

int user_port_states_new(const struct users *users, enum user_scope scope, void **states)
{
    for (size_t i = 0; users->ports[i]; i++) {
        const struct user_port *port = users->ports[i];
        const size_t sizes[] = {[USER_OF_NODE] = port->node_state_size,
                                [USER_OF_MAILBOX] = port->mailbox_state_size,
                                [USER_OF_ASSOCIATION] = port->state_size};

        assert(i < USER_PORTS_MAX);
        if (sizes[scope] && !(states[i] = calloc(1, sizes[scope])))
            return X4_ENOMEM;
    }
    return X4_OK;
}

void user_port_states_free(const struct users *users, enum user_scope scope, void **states)
{
    for (size_t i = 0; users->ports[i]; i++) {
        const struct user_port *port = users->ports[i];

        if (states[i] && scope == USER_OF_ASSOCIATION && port->free_state)
            port->free_state(states[i]);
        if (states[i] && scope == USER_OF_MAILBOX && port->free_mailbox_state)
            port->free_mailbox_state(states[i]);
        if (states[i] && scope == USER_OF_NODE && port->free_node_state)
            port->free_node_state(states[i]);
        free(states[i]);
    }
}

void user_port_opened(struct user_assoc *a, int result)
{
    user_connection_of(a)->port_result = result == X4_EAGAIN ? X4_EBUSY : result;
    user_wake(a);
}

/* ---- references ------------------------------------------------------------------------------ */

void users_release(struct users *users)
{
    assert(users->references > 0);
    if (--users->references > 0)
        return;
    user_port_states_free(users, USER_OF_NODE, users->port_states);
    free(users);
}

void user_retain(struct user_assoc *a)
{
    user_connection_of(a)->references++;
}

void user_release(struct user_assoc *a)
{
    struct user_connection *c = user_connection_of(a);

    assert(c->references > 0);
    if (--c->references > 0)
        return;
    assert(a->has_ended);
    list_remove(&c->in_users);
    user_port_states_free(c->users, USER_OF_ASSOCIATION, c->port_states);
    if (a->mailbox)
        open_mailbox_release(open_mailbox_of(a->mailbox));
    users_release(c->users);
    free(c);
}

/* ---- the connection -------------------------------------------------------------------------- */

struct rose *user_rose(struct user_assoc *a)
{
    assert(!a->has_ended);
    user_connection_of(a)->active_at = connectors_now(a->all);
    link_wake(&a->link);
    return a->link.rose;
}

void user_wake(struct user_assoc *a)
{
    if (!a->has_ended)
        link_wake(&a->link);
}

void user_abort(struct user_assoc *a, const char *why)
{
    if (!a->has_ended)
        rose_abort(user_rose(a), why);
}

void user_hold_input(struct user_assoc *a, const struct user_port *port, bool held)
{
    struct user_connection *c = user_connection_of(a);
    const unsigned bit = 1u << index_of(c->users, port);

    c->holding_ports = held ? c->holding_ports | bit : c->holding_ports & ~bit;
    if (!a->has_ended)
        link_hold(&a->link, c->holding_ports != 0);
}

bool user_is_congested(const struct user_assoc *a)
{
    return a->has_ended || a->link.blocked || rose_backlog(a->link.rose) > STACK_OUTPUT_HIGH;
}

const char *user_tls_version(const struct user_connection *c)
{
    const struct tls_session *tls = c->base.link.tls;

    return !tls ? NULL : tls_is_1_3(tls) ? "1.3" : "1.2";
}

void user_count(struct user_assoc *a, enum user_counter counter, uint64_t count)
{
    struct user_connection *c = user_connection_of(a);

    c->counters[counter] += count;
    c->users->counters[counter] += count;
}
