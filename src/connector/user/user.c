/* SPDX-License-Identifier: Apache-2.0 */
/* The kind as a whole: its start and stop, and what becomes of bound users when the configuration
 * or the state of the node changes. */
#include "connector/user/user.h"

#include "connector/common/calls.h"
#include "connector/user/bind/bind.h"
#include "os/password/guesses.h"

#include <stdlib.h>

/* The kind's state is only a pointer, because struct users may have to outlive it. */
static struct users *users_of(const void *state)
{
    return *(struct users *const *)state;
}

/* Ending one connection can free another that has ended before, so each is retained until the next
 * has been found. */
static void each_connection(struct users *users,
                            void (*each)(struct user_connection *c, const void *ctx),
                            const void *ctx)
{
    struct user_connection *previous = NULL;

    LIST_FOR(struct user_connection, c, &users->connections, in_users) {
        user_retain(&c->base);
        if (previous)
            user_release(&previous->base);
        each(c, ctx);
        previous = c;
    }
    if (previous)
        user_release(&previous->base);
}

/* ---- the configuration ----------------------------------------------------------------------- */

/* Returns why a change of its mailbox ends a connection, or NULL. A new password does so because
 * the operator's usual reason for one is that the old one has got into the wrong hands. */
static const char *why_dismissed(const struct user_assoc *a, const struct conf_object *before,
                                 const struct conf_object *after)
{
    const enum user_refusal refusal = user_admission(after, a->protocol);

    if (!after)
        return "the mailbox was renamed or removed";
    if (refusal)
        return user_refusal_text(refusal);
    if (conf_differs(before, after, "password-hash"))
        return "the mailbox password was changed";
    if ((conf_enum(before, "access") == CONF_ACCESS_SUBMIT) !=
        (conf_enum(after, "access") == CONF_ACCESS_SUBMIT))
        return "the access setting of the mailbox was changed";
    return NULL;
}

static void follow_mailbox(struct open_mailbox *m, const struct conf_object *before,
                           const struct conf_object *after)
{
    if (before == after)
        return;
    m->base.object = after;
    if (!after || strcmp(after->dn, m->dn) != 0)
        open_mailbox_retire(m);
    LIST_FOR_SAFE(struct user_connection, c, &m->connections, in_open_mailbox) {
        const char *why = why_dismissed(&c->base, before, m->base.object);

        if (why)
            user_connection_dismiss(c, why);
    }
}

struct following {
    struct users *users;
    bool admits_anew; /* The change may have removed the cause of failed binds. */
};

static void follow_change(void *ctx, enum directory_change change, const struct conf_object *before,
                          const struct conf_object *after)
{
    struct following *f = ctx;
    struct users *users = f->users;

    (void)change;
    if (before) {
        users->admitted_mailboxes--;
        users->admitted_associations -= conf_int(before, "max-associations");
    }
    if (after) {
        users->admitted_mailboxes++;
        users->admitted_associations += conf_int(after, "max-associations");
        f->admits_anew = true;
    }
}

static void follow_stack(struct user_connection *c, const void *removed)
{
    const struct link *link = &c->base.link;

    if (c->base.has_ended || (removed && c->stack != removed))
        return;
    if (removed || !conf_serves_users(c->stack->object))
        user_connection_dismiss(c, "the stack was removed or no longer accepts user agents");
    else if (!link->ungreeted && !link->tls && c->stack->profile.tls == CONF_TLS_REQUIRED)
        user_connection_dismiss(c, "the connection is unencrypted, but the stack now requires TLS");
    else if (c->is_bound && link->tls && !tls_is_1_3(link->tls) &&
             !conf_bool(c->stack->object, "allow-tls12"))
        user_connection_dismiss(c, "the stack no longer allows TLS 1.2");
}

static void stack_removed(void *state, const struct connector_stack *stack)
{
    if (users_of(state))
        each_connection(users_of(state), follow_stack, stack);
}

static void configured(void *state, bool changed)
{
    struct users *users = users_of(state);
    struct directory *now = mta_directory(users->all->mta);
    struct following f = {.users = users};

    directory_diff(users->followed, now, CONF_MARK_ACCESS, follow_change, &f);
    for (size_t i = 0; i < USER_MAILBOX_BUCKETS; i++) {
        LIST_FOR_SAFE(struct open_mailbox, m, &users->mailboxes[i], in_bucket)
            follow_mailbox(m, m->base.object, directory_find(now, m->dn));
    }
    directory_unref(&users->followed);
    users->followed = directory_ref(now);
    calls_expect_users(users->all, users->admitted_associations);
    if (changed)
        each_connection(users, follow_stack, NULL);
    else if (f.admits_anew)
        guard_blocks_end(users->all);
}

/* ---- the node -------------------------------------------------------------------------------- */

static void follow_node(struct user_connection *c, const void *ctx)
{
    const struct users *users = ctx;
    const bool drains = users->all->draining || users->node_state == MTA_NODE_DRAINING ||
                        users->node_state == MTA_NODE_WRONG_CLOCK;

    if (drains && c->is_bound && !c->leave_by) {
        c->base.is_leaving = true;
        c->leave_by = connectors_now(users->all) + connectors_stop_timeout_ms(users->all);
    }
    if (users->all->draining && !c->is_bound && !c->binding)
        user_connection_dismiss(c, "x400d is stopping");
    user_wake(&c->base);
}

static void node_changed(void *state)
{
    struct users *users = users_of(state);

    if (!users || users->node_state == mta_node_state(users->all->mta))
        return;
    users->node_state = mta_node_state(users->all->mta);
    users->node_state_since = connectors_now(users->all);
    each_connection(users, follow_node, users);
}

/* A terminal may stay bound for days, and would have to log in again. Its address therefore moves
 * only when the node drains, which ends the connection. */
static bool uses_address(const void *state, const struct io_addr *address)
{
    LIST_FOR(const struct user_connection, c, &users_of(state)->connections, in_users) {
        if (c->is_bound && io_addr_same_host(&c->local, address))
            return true;
    }
    return false;
}

static void cut(struct user_connection *c, const void *ctx)
{
    (void)ctx;
    user_connection_cut(c, "x400d is stopping");
}

static void drain(void *state, bool overdue)
{
    each_connection(users_of(state), overdue ? cut : follow_node, users_of(state));
}

/* ---- the kind -------------------------------------------------------------------------------- */

static int start(void *state, struct connectors *all)
{
    struct users *users = *(struct users **)state = malloc(sizeof(*users));

    if (!users)
        return X4_ENOMEM;
    *users = (struct users){.references = 1,
                            .all = all,
                            .ports = user_ports,
                            .hasher = hasher_new(all->io),
                            .followed = directory_empty()};
    list_init(&users->connections);
    for (size_t i = 0; i < USER_MAILBOX_BUCKETS; i++)
        list_init(&users->mailboxes[i]);
    if (!users->hasher || !users->followed)
        return X4_ENOMEM;
    return user_port_states_new(users, USER_OF_NODE, users->port_states);
}

static void stop(void *state)
{
    struct users *users = users_of(state);

    if (!users)
        return;
    each_connection(users, cut, NULL);
    LIST_FOR(struct user_connection, retained, &users->connections, in_users) {
        open_mailbox_retire(open_mailbox_of(retained->base.mailbox));
        retained->base.all = NULL;
        retained->base.mta = NULL;
    }
    hasher_free(&users->hasher);
    guesses_free(&users->guesses);
    directory_unref(&users->followed);
    users->all = NULL;
    users_release(users);
    *(struct users **)state = NULL;
}

static bool incoming(void *state, struct connector_stack *stack, struct io_conn *conn,
                     const struct io_addr *remote, const struct io_addr *local)
{
    if (!conf_serves_users(stack->object))
        return false;
    user_connection_accept(users_of(state), stack, conn, remote, local);
    return true;
}

static void count_users(const void *state, struct connector_users *count)
{
    const struct users *users = users_of(state);

    count->connections += users->connection_count;
    count->bound += users->bound[USER_P3] + users->bound[USER_P7];
    count->mailboxes += users->admitted_mailboxes;
}

static void list_users(const void *state, const char *mailbox, json_t *list)
{
    users_list(users_of(state), mailbox, list);
}

static void list_metrics(const void *state, json_t *list)
{
    users_list_metrics(users_of(state), list);
}

const struct connector_kind user_kind = {
    .state_size = sizeof(struct users *),
    .start = start,
    .stop = stop,
    .configured = configured,
    .drain = drain,
    .node_changed = node_changed,
    .count_users = count_users,
    .list_users = list_users,
    .list[CONNECTOR_METRICS] = list_metrics,
    .incoming = incoming,
    .stack_removed = stack_removed,
    .uses_address = uses_address,
};
