/* SPDX-License-Identifier: Apache-2.0 */
/* The steps of a bind, from its argument to its answer. */
#include "base/units.h"
#include "connector/common/calls.h"
#include "connector/user/bind/binding.h"
#include "mta/core/local.h"
#include "p3/p3.h"

#include <stdlib.h>

enum { BINDING_ARENA = 256 * KIB };

/* ---- who is calling -------------------------------------------------------------------------- */

/* Guesses are counted by the address and not by its mailbox, which would show what addresses belong
 * together. All spellings of an address have one key. */
static int identify(struct user_connection *c)
{
    struct binding *b = c->binding;
    const struct mta_local *local = mta_local(c->base.mta);
    struct io_addr network;
    struct guess guess = {GUESS_AT_MAILBOX, .password = b->password, .now = b->began_at};
    const struct conf_object *mailbox = NULL;
    struct buf key;
    int error;

    if (!c->users->guesses)
        c->users->guesses = guesses_new();
    if (!c->users->guesses || (b->address && local->find(local->ctx, b->address, &mailbox)) ||
        open_mailbox_join(c, mailbox))
        return X4_ENOMEM;
    buf_init(&key, LIMIT_ORADDR_TEXT);
    if (b->address && or_address_key(b->address, &key) == X4_OK)
        guess.name = buf_view(&key);
    io_addr_network(&c->peer, &network);
    guess.network = slice_make(&network, sizeof(network));
    error = guesses_count(c->users->guesses, &guess, &b->guess);
    buf_free(&key);
    return error;
}

void user_bind_begin(struct user_connection *c, struct slice argument)
{
    struct user_assoc *a = &c->base;
    struct binding *b = c->binding = calloc(1, sizeof(*b));
    int error;

    if (!b) {
        user_abort(a, x4_strerror(X4_ENOMEM));
        return;
    }
    a->protocol = rose_agreement(a->link.rose)->context == &p3_mts_access ? USER_P3 : USER_P7;
    b->began_at = connectors_now(a->all);
    arena_init(&b->arena, BINDING_ARENA);
    binding_read_argument(c, argument);
    error = identify(c);
    if (error)
        binding_refuse(c, error == X4_ELIMIT ? USER_TOO_MANY_GUESSES : USER_UNAVAILABLE, NULL);
}

/* ---- the steps ------------------------------------------------------------------------------- */

static void pausing(struct user_connection *c, struct binding *b)
{
    if (connectors_now(c->base.all) < b->guess.check_at)
        return;
    b->read = open_mailbox_read(open_mailbox_of(c->base.mailbox));
    b->step = BINDING_READING;
}

static void checked(void *ctx, bool fits)
{
    struct user_connection *c = ctx;

    c->binding->is_checked = true;
    c->binding->fits = fits;
    user_wake(&c->base);
}

/* A bind that cannot succeed is checked against no hash, which takes as long as against one. */
static void reading(struct user_connection *c, struct binding *b)
{
    const struct open_mailbox *m = open_mailbox_of(c->base.mailbox);

    if (m->reads_ended < b->read)
        return;
    if (m->read_result) {
        binding_refuse(
            c, USER_UNAVAILABLE,
            arena_printf(&b->arena, "the store cannot be read: %s", x4_strerror(m->read_result)));
        return;
    }
    if (!b->refusal)
        b->refusal = user_admission(m->base.object, c->base.protocol);
    b->job = (struct hash_job){.caller = c->peer, .done = checked, .ctx = c};
    if (hash_job_set_password(&b->job, b->password) && !b->refusal)
        user_password_in_force(&m->base, b->job.hash);
    b->is_checked = b->fits = hasher_is_cached(c->users->hasher, &b->job);
    if (!b->is_checked)
        hasher_run(c->users->hasher, &b->job);
    b->step = BINDING_HASHING;
}

static bool is_crowded(const struct user_mailbox *mailbox)
{
    int64_t count = 0;

    LIST_EACH(it, &mailbox->associations)
    count++;
    return count >= conf_int(mailbox->object, "max-associations");
}

static void admit(struct user_connection *c, struct binding *b)
{
    struct user_assoc *a = &c->base;
    const bool may_receive = conf_enum(a->mailbox->object, "access") != CONF_ACCESS_SUBMIT;
    const bool can_receive = a->protocol == USER_P3 && rose_has_syntax(a->link.rose, &p3_mdse);

    guesses_reset(c->users->guesses, b->guess.guesser);
    calls_bound(a->all, &c->ticket);
    if (b->has_security_context) {
        binding_refuse(c, USER_SECURITY_CONTEXT, NULL);
    } else if (may_receive && !can_receive && rose_agreement(a->link.rose)->offers_awaited_syntax) {
        binding_refuse(c, USER_UNSUPPORTED,
                       "the user agent supports only 1994 delivery and would receive no mail; "
                       "configure it for 1988 P3, or set access=submit on the mailbox");
    } else if (is_crowded(a->mailbox)) {
        binding_refuse(c, USER_TOO_MANY_ASSOCIATIONS, NULL);
    } else if (user_port_states_new(c->users, USER_OF_ASSOCIATION, c->port_states)) {
        binding_refuse(c, USER_UNAVAILABLE, NULL);
    } else {
        a->takes_deliveries = may_receive && can_receive;
        list_push_back(&a->mailbox->associations, &a->in_mailbox);
        b->step = BINDING_OPENING_PORTS;
    }
}

/* While the hash was being made, the user may have changed the password on another association. A
 * change by the operator ends the connection. */
static void hashing(struct user_connection *c, struct binding *b)
{
    char hash[PASSWORD_HASH_TEXT];

    if (!b->is_checked)
        return;
    user_password_in_force(c->base.mailbox, hash);
    if (b->refusal || !b->fits)
        binding_refuse(c, b->refusal ? b->refusal : USER_WRONG_PASSWORD, b->detail);
    else if (strcmp(hash, b->job.hash) != 0)
        b->step = BINDING_READING;
    else
        admit(c, b);
}

static void opening_ports(struct user_connection *c, struct binding *b)
{
    int error;

    for (; !c->port_result && c->users->ports[b->next_port]; b->next_port++) {
        const struct user_port *port = c->users->ports[b->next_port];

        if (!(port->protocols & 1u << c->base.protocol))
            continue;
        c->open_ports |= 1u << b->next_port;
        if (port->open)
            c->port_result = port->open(&c->base, c->port_states[b->next_port], &b->for_ports);
    }
    if (c->port_result == X4_EAGAIN)
        return;
    error = c->port_result ? c->port_result : binding_send_result(c);
    if (error)
        binding_refuse(
            c, USER_UNAVAILABLE,
            arena_printf(&b->arena, "the mailbox cannot be opened: %s", x4_strerror(error)));
    else
        b->step = BINDING_ACCEPTED;
}

static void refusing(struct user_connection *c, struct binding *b)
{
    if (connectors_now(c->base.all) < b->refuse_at)
        return;
    binding_send_refusal(c);
    b->step = BINDING_REFUSED;
}

/* Each leaves the step as it is while it has to wait. */
static void (*const steps[BINDING_ACCEPTED + 1])(struct user_connection *c, struct binding *b) = {
    [BINDING_PAUSING] = pausing,   [BINDING_READING] = reading,
    [BINDING_HASHING] = hashing,   [BINDING_OPENING_PORTS] = opening_ports,
    [BINDING_REFUSING] = refusing,
};

/* ---- the end --------------------------------------------------------------------------------- */

static void binding_free(struct user_connection *c)
{
    hasher_cancel(c->users->hasher, &c->binding->job);
    arena_wipe(&c->binding->arena);
    free(c->binding);
    c->binding = NULL;
}

static void become_bound(struct user_connection *c)
{
    const struct user_assoc *a = &c->base;

    binding_free(c);
    c->is_bound = true;
    c->bound_ms = connectors_wall(a->all);
    c->users->bound[a->protocol]++;
    c->users->binds[a->protocol]++;
    mta_flow_bound(a->mta, mta_flow_of(a->mta, a->mailbox->dn, MTA_WAY_IN), &c->peer);
    LOG_EVENT(a->all->log, c->bound_ms, EVENT_USER_BOUND, EV_INT("association", a->number),
              EV_STR("mailbox", a->mailbox->dn),
              EV_STR("protocol", user_protocol_name(a->protocol)), EV_STR("peer", a->peer_text),
              EV_STR("local", c->local_text),
              EV_STR("tls", a->link.tls ? user_tls_version(c) : "off"));
}

/* A caller that we have kept waiting is told "busy" shortly before open-timeout would abort it. */
int64_t user_bind_continue(struct user_connection *c)
{
    struct binding *b = c->binding;
    const struct connectors *all = c->base.all;
    const int64_t give_up_at =
        c->connected_at + conf_int(mta_server(all->mta), "open-timeout") * SECOND_MS * 9 / 10;
    const enum mta_node_state node = all->draining ? MTA_NODE_DRAINING : mta_node_state(all->mta);

    if (b->step < BINDING_REFUSING && node != MTA_NODE_READY)
        binding_refuse(
            c, USER_UNAVAILABLE,
            arena_printf(&b->arena, "state of this node: %s", mta_node_state_name(node)));
    if (b->step < BINDING_REFUSING && virtual_address_is_released(all, &c->local))
        binding_refuse(c, USER_UNAVAILABLE, "the address is moving to another node");
    if (b->step < BINDING_REFUSING && connectors_now(all) >= give_up_at)
        binding_refuse(c, USER_UNAVAILABLE, "the bind could not be verified within open-timeout");
    for (enum binding_step taken = BINDING_ACCEPTED; taken != b->step && steps[b->step];) {
        taken = b->step;
        steps[taken](c, b);
    }
    switch (b->step) {
    case BINDING_ACCEPTED: become_bound(c); return INT64_MAX;
    case BINDING_REFUSED: return INT64_MAX;
    case BINDING_REFUSING: return b->refuse_at;
    case BINDING_PAUSING: return b->guess.check_at < give_up_at ? b->guess.check_at : give_up_at;
    default: return give_up_at;
    }
}

/* A guess counts against the caller's address also if the caller has not waited for the answer. */
void user_bind_end(struct user_connection *c)
{
    const struct binding *b = c->binding;

    if (b->guess.is_new && c->ticket.unbound && b->refusal != USER_UNAVAILABLE &&
        !c->base.all->draining)
        calls_failed(c->base.all, &c->ticket, &c->peer);
    binding_free(c);
}

bool user_bind_is_refused(const struct user_connection *c)
{
    return c->binding && c->binding->step >= BINDING_REFUSING;
}
