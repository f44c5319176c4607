/* SPDX-License-Identifier: Apache-2.0 */
/* Opens and closes the listening sockets of the stacks (the configured addresses, ports and
 * selectors at which we can be called), offers each incoming connection to the kinds of connector,
 * and reports the sockets' state to the API. It also tests whether this machine has an address.
 *
 * An address may appear later, for example when a cluster moves it here or IPv6 becomes ready after
 * boot, and a port may still be in use. So a socket that cannot be opened is retried, and the
 * status shows the problem meanwhile.
 *
 * Several stacks may share an address and port. Then one of them has the socket, and the called
 * T-selector decides which stack answers. */
#include "connector/common/kind.h"

#include "base/error.h"
#include "conf/directory/edit/partner_sheet.h"

#include <stdio.h>
#include <stdlib.h>

enum { AGAIN_MS = 1000 };

/* An address that a stack is to listen on. */
struct listener {
    struct list link;
    struct connector_stack *stack;
    struct io_listener *io; /* NULL: it cannot be opened at present, and why has the reason */
    bool shares;            /* another stack has the socket */
    struct io_addr wanted;  /* as configured */
    char text[IO_ADDR_TEXT];
    char why[CONNECTOR_TEXT];
};

static void incoming(void *ctx, struct io_conn *conn, const struct io_addr *remote,
                     const struct io_addr *local)
{
    const struct listener *l = ctx;

    CONNECTORS_EACH_KIND(k, l->stack->all) {
        if (k->kind->incoming && k->kind->incoming(k->state, l->stack, conn, remote, local))
            return;
    }
}

static void accept_failed(void *ctx, const char *text)
{
    struct listener *l = ctx;
    struct connectors *all = l->stack->all;

    if (guard_may_tell(all->guard, connectors_now(all)))
        LOG_EVENT(all->log, connectors_wall(all), EVENT_ACCEPT_FAILED, EV_STR("local", l->text),
                  EV_STR("detail", text));
}

/* ---- one address ----------------------------------------------------------------------------- */

static void tell_failed(const struct listener *l)
{
    const struct connectors *all = l->stack->all;

    LOG_EVENT(all->log, connectors_wall(all), EVENT_STACK_LISTEN_FAILED,
              EV_STR("stack", l->stack->dn), EV_STR("local", l->text), EV_STR("detail", l->why));
}

/* A stack that listens on all addresses needs no IPv6 socket on a machine without IPv6. */
static bool is_not_missed(const struct listener *l, int error)
{
    return error == X4_EUNSUPP && l->stack->profile.source_count == 0 &&
           l->wanted.u.any.sa_family == AF_INET6;
}

/* ---- one socket for several stacks ----------------------------------------------------------- */

bool connector_is_every_address(const struct io_addr *a)
{
    static const uint8_t none[sizeof(a->u.v6.sin6_addr)];

    return a->u.any.sa_family == AF_INET6 ? memcmp(&a->u.v6.sin6_addr, none, sizeof(none)) == 0
                                          : a->u.v4.sin_addr.s_addr == INADDR_ANY;
}

/* Does a socket for the address wide also get calls to a? Not with port 0, which gives each socket
 * a different port. */
static bool covers(const struct io_addr *wide, const struct io_addr *a)
{
    return io_addr_port(wide) && wide->u.any.sa_family == a->u.any.sa_family &&
           io_addr_port(wide) == io_addr_port(a) &&
           (connector_is_every_address(wide) || io_addr_same_host(wide, a));
}

/* Another listener whose socket gets the calls to this address; NULL: none. */
static struct listener *who_hears(const struct listener *l)
{
    LIST_FOR(struct connector_stack, s, &l->stack->all->stacks, link) {
        LIST_FOR(struct listener, other, &s->listeners, link) {
            if (other != l && other->io && covers(&other->wanted, &l->wanted))
                return other;
        }
    }
    return NULL;
}

/* The system opens a socket for all addresses beside sockets for single addresses on the same port
 * only if those allow sharing. This switches their sharing on or off. It is on only during the
 * attempt, so a failed attempt leaves them as they were. Returns whether there are such sockets. */
static bool let_in(const struct listener *l, bool let)
{
    bool any = false;

    LIST_FOR(struct connector_stack, s, &l->stack->all->stacks, link) {
        LIST_FOR(const struct listener, other, &s->listeners, link) {
            if (other == l || !other->io || !covers(&l->wanted, &other->wanted))
                continue;
            l->stack->all->io->ops->listener_share(other->io, let);
            any = true;
        }
    }
    return any;
}

/* Closes the sockets for single addresses: the one for all addresses gets their calls, too. */
static void take_over(const struct listener *l)
{
    LIST_FOR(struct connector_stack, s, &l->stack->all->stacks, link) {
        LIST_FOR(struct listener, other, &s->listeners, link) {
            if (other == l || !other->io || !covers(&l->wanted, &other->wanted))
                continue;
            l->stack->all->io->ops->listener_free(&other->io);
            other->shares = true;
        }
    }
}

static bool wants(const struct connector_stack *s, const struct io_addr *local)
{
    LIST_FOR(struct listener, l, &s->listeners, link) {
        if (covers(&l->wanted, local))
            return true;
    }
    return false;
}

static bool same_tsel(const struct connector_stack *a, const struct connector_stack *b)
{
    return slice_eq(connector_selector_slice(&a->profile.called.t),
                    connector_selector_slice(&b->profile.called.t));
}

/* An earlier stack with the same address and T-selector, which answers all calls; NULL: none. */
static const struct connector_stack *who_is_in_front(const struct listener *l)
{
    LIST_FOR(const struct connector_stack, s, &l->stack->all->stacks, link) {
        if (s == l->stack)
            return NULL;
        if (same_tsel(s, l->stack) && wants(s, &l->wanted))
            return s;
    }
    return NULL;
}

unsigned connector_stacks_at(struct connector_stack *first, const struct io_addr *local,
                             struct connector_stack *out[CONNECTOR_STACK_SHARERS])
{
    unsigned n = 0;

    out[n++] = first;
    LIST_FOR(struct connector_stack, s, &first->all->stacks, link) {
        if (s != first && n < CONNECTOR_STACK_SHARERS && wants(s, local))
            out[n++] = s;
    }
    return n;
}

/* Chooses as the OSI stack does: the stack with that T-selector, else one that accepts any. */
struct connector_stack *connector_stack_called(struct connector_stack *first,
                                               const struct io_addr *local, struct slice tsel)
{
    struct connector_stack *at[CONNECTOR_STACK_SHARERS], *any = NULL;
    const unsigned count = connector_stacks_at(first, local, at);

    for (unsigned i = 0; i < count; i++) {
        const struct slice own = connector_selector_slice(&at[i]->profile.called.t);

        if (slice_present(own) && slice_eq(own, tsel))
            return at[i];
        if (!any && !slice_present(own))
            any = at[i];
    }
    return any ? any : first;
}

/* ---- opening --------------------------------------------------------------------------------- */

static void tell_listening(const struct listener *l)
{
    LOG_EVENT(l->stack->all->log, connectors_wall(l->stack->all), EVENT_STACK_LISTENING,
              EV_STR("stack", l->stack->dn), EV_STR("local", l->text));
}

/* Records that this listener gets its calls through another stack's socket. It counts as failed if
 * an earlier stack has the same T-selector, and so takes all its calls. */
static void share(struct listener *l)
{
    const struct connector_stack *other = who_is_in_front(l);
    char why[CONNECTOR_TEXT] = "";

    if (other)
        snprintf(why, sizeof(why), "%s has the same address, port and T-selector", other->dn);
    if (strcmp(why, l->why) != 0 || (!other && !l->shares)) {
        snprintf(l->why, sizeof(l->why), "%s", why);
        if (other)
            tell_failed(l);
        else
            tell_listening(l);
    }
    l->shares = !other;
}

/* A failure is logged again only if its reason has changed. */
static void open_listener(struct listener *l)
{
    struct connectors *all = l->stack->all;
    struct io_listen_params params = {
        .local = l->wanted,
        .freebind = l->stack->profile.freebind,
        .on_incoming = incoming,
        .on_failed = accept_failed,
        .ctx = l,
    };
    char why[CONNECTOR_TEXT] = "";
    struct io_addr got;
    bool told;
    int error;

    if (who_hears(l)) {
        share(l);
        return;
    }
    params.shared = connector_is_every_address(&l->wanted) && let_in(l, true);
    error = all->io->ops->listen(all->io, &params, &l->io, why, sizeof(why));
    if (params.shared)
        let_in(l, false);
    told = strcmp(why, l->why) == 0;
    if (is_not_missed(l, error))
        return;
    if (error) {
        snprintf(l->why, sizeof(l->why), "%s", why);
        if (!told)
            tell_failed(l);
        l->shares = false;
        return;
    }
    if (params.shared)
        take_over(l);
    *l->why = '\0';
    all->io->ops->listener_addr(l->io, &got);
    io_addr_print(&got, true, l->text);
    if (!l->shares)
        tell_listening(l);
    l->shares = false;
}

static void close_listener(struct listener *l)
{
    struct connectors *all = l->stack->all;

    if (l->io || l->shares)
        LOG_EVENT(all->log, connectors_wall(all), EVENT_STACK_CLOSED, EV_STR("stack", l->stack->dn),
                  EV_STR("local", l->text));
    if (l->io)
        all->io->ops->listener_free(&l->io);
    list_remove(&l->link);
    free(l);
}

/* ---- those of a stack ------------------------------------------------------------------------ */

bool connector_listen_address(const struct conf_object *stack, unsigned n,
                              struct io_listen_params *out)
{
    struct connector_stack_profile profile;

    connector_stack_profile_load(&profile, stack);
    if (n >= profile.local_count)
        return false;
    *out = (struct io_listen_params){.local = profile.local[n], .freebind = profile.freebind};
    return true;
}

static bool same_address(const struct io_addr *a, const struct io_addr *b)
{
    return io_addr_same_host(a, b) && io_addr_port(a) == io_addr_port(b) &&
           a->u.any.sa_family == b->u.any.sa_family;
}

static struct listener *find_listener(const struct connector_stack *s, const struct io_addr *wanted)
{
    LIST_FOR(struct listener, l, &s->listeners, link) {
        if (same_address(&l->wanted, wanted))
            return l;
    }
    return NULL;
}

static struct listener *make_listener(struct connector_stack *s, const struct io_addr *wanted)
{
    struct listener *l = calloc(1, sizeof(*l));

    if (!l)
        return NULL;
    l->stack = s;
    l->wanted = *wanted;
    io_addr_print(wanted, true, l->text);
    list_push_back(&s->listeners, &l->link);
    return l;
}

static void close_unwanted(struct connector_stack *s)
{
    LIST_FOR_SAFE(struct listener, l, &s->listeners, link) {
        bool keep = false;

        for (unsigned i = 0; i < s->profile.local_count; i++)
            keep = keep || same_address(&l->wanted, &s->profile.local[i]);
        if (!keep)
            close_listener(l);
    }
}

/* Returns true if a listener could not be opened. */
static bool open_missing(struct connector_stack *s)
{
    bool missing = false;

    for (unsigned i = 0; i < s->profile.local_count; i++) {
        struct listener *l = find_listener(s, &s->profile.local[i]);

        if (!l)
            l = make_listener(s, &s->profile.local[i]);
        if (l && !l->io)
            open_listener(l);
        missing = missing || !l || *l->why;
    }
    return missing;
}

void connector_stack_close(struct connector_stack *s)
{
    while (!list_empty(&s->listeners))
        close_listener(LIST_ITEM(s->listeners.next, struct listener, link));
}

/* ---- all of them ----------------------------------------------------------------------------- */

void connectors_listen(void *ctx)
{
    struct connectors *all = ctx;
    bool missing = false;

    if (all->draining || mta_is_inquiry(all->mta))
        return;
    /* The unwanted sockets of all stacks are closed first, because another stack may need the
     * address. */
    LIST_FOR(struct connector_stack, s, &all->stacks, link)
        close_unwanted(s);
    LIST_FOR(struct connector_stack, s, &all->stacks, link)
        missing = open_missing(s) || missing;
    if (missing)
        all->io->ops->timer_set(all->listen_timer, AGAIN_MS);
}

/* ---- for the API ----------------------------------------------------------------------------- */

json_t *connectors_listeners(const struct connectors *all)
{
    json_t *list = json_array();

    LIST_FOR(const struct connector_stack, s, &all->stacks, link) {
        LIST_FOR(const struct listener, l, &s->listeners, link) {
            if (l->io || l->shares)
                json_array_append_new(
                    list,
                    json_pack("{s:s, s:s, s:s*, s:o}", "stack", s->dn, "local", l->text, "serves",
                              conf_serves_users(s->object) ? "users" : NULL, "hosts",
                              conf_public_hosts(mta_directory(all->mta), s->object)));
        }
    }
    return list;
}

static void add_problem(json_t *problems, const struct connector_stack *s,
                        const struct io_addr *wanted)
{
    const struct listener *l = find_listener(s, wanted);
    char address[IO_ADDR_TEXT];

    if (l && (l->io || l->shares || !*l->why))
        return;
    io_addr_print(wanted, true, address);
    json_array_append_new(problems,
                          json_pack("{s:s, s:s, s:s, s:o}", "kind", "listener", "object", s->dn,
                                    "part", address, "text",
                                    json_sprintf("cannot listen on %s: %s; retrying every second",
                                                 address, l ? l->why : x4_strerror(X4_ENOMEM))));
}

void connectors_add_faults(const struct connectors *all, json_t *problems)
{
    if (all->draining || mta_is_inquiry(all->mta))
        return;
    LIST_FOR(const struct connector_stack, s, &all->stacks, link) {
        for (unsigned i = 0; i < s->profile.local_count; i++)
            add_problem(problems, s, &s->profile.local[i]);
    }
}

/* Tests the address by listening on it, because without freebind the system binds only to addresses
 * that the machine has. The socket is closed before the event loop could accept anything. */
bool connector_has_address(struct io *io, const struct io_addr *address, bool before)
{
    struct io_listen_params params = {.freebind = false};
    struct io_listener *trial = NULL;
    char text[CONNECTOR_TEXT];
    int error;

    io_addr_print(address, false, text);
    if (io_addr_parse(text, 0, &params.local))
        return false;
    error = io->ops->listen(io, &params, &trial, text, sizeof(text));
    if (error) /* these are a lack of descriptors, memory or ports */
        return before && (error == X4_ELIMIT || error == X4_ENOMEM || error == X4_EBUSY);
    io->ops->listener_free(&trial);
    return true;
}

static bool is_here(const struct listener *l)
{
    return connector_is_every_address(&l->wanted) ||
           connector_has_address(l->stack->all->io, &l->wanted, true);
}

json_t *connectors_addresses(const struct connectors *all)
{
    json_t *list = json_array();

    LIST_FOR(const struct connector_stack, s, &all->stacks, link) {
        LIST_FOR(const struct listener, l, &s->listeners, link) {
            const bool listening = l->io || l->shares;
            char wanted[IO_ADDR_TEXT];

            if (!listening && !*l->why)
                continue; /* an address family that this machine lacks */
            io_addr_print(&l->wanted, true, wanted);
            json_array_append_new(list,
                                  json_pack("{s:s, s:s, s:b, s:b, s:s*}", "stack", s->dn, "address",
                                            listening ? l->text : wanted, "listening", listening,
                                            "here", is_here(l), "why", listening ? NULL : l->why));
        }
    }
    return list;
}
