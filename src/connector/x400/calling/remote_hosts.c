/* SPDX-License-Identifier: Apache-2.0 */
/* Resolves the host names in a connector's remote-hosts, and tells the limits on incoming calls how
 * many associations to expect from an address. We call these addresses and also identify callers by
 * them, so they are refreshed regularly, even without outgoing calls. The interval is fixed,
 * because the system's resolver does not report how long an answer is valid; answers that are valid
 * for longer come from its cache. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    HOLDS_MS = 5 * 60 * 1000, /* a name is resolved again after this time */
    AGAIN_MS = 5 * 1000,      /* after a failure; doubles each time, */
    DOUBLINGS = 4,            /* limits the doubling of AGAIN_MS */
    REFRESH_ALL_MS = 10 * 1000,
    POLL_MS = 1000,
};

struct x400_lookup {
    struct list link; /* in connector.lookups */
    struct x400_connector *c;
    struct io_lookup *io;
    char name[256];
    uint16_t port; /* for the resulting addresses */
};

static int64_t due_at(const struct x400_host *h)
{
    const unsigned doublings = h->unanswered < DOUBLINGS ? h->unanswered : DOUBLINGS;

    if (h->is_prefix)
        return INT64_MAX;
    if (!h->asked)
        return 0;
    return h->asked_at + (h->unanswered ? (int64_t)AGAIN_MS << (doublings - 1) : HOLDS_MS);
}

static struct x400_lookup *find_lookup(const struct x400_connector *c, const char *name)
{
    LIST_FOR(struct x400_lookup, l, &c->lookups, link) {
        if (strcmp(l->name, name) == 0)
            return l;
    }
    return NULL;
}

/* The host that was looked up; NULL: it is no longer configured like this. */
static struct x400_host *host_of(const struct x400_lookup *l)
{
    struct x400_profile *p = &l->c->profile;

    for (unsigned i = 0; i < p->host_count && p->remote_port == l->port; i++) {
        if (!p->host[i].is_prefix && strcmp(p->host[i].name, l->name) == 0)
            return &p->host[i];
    }
    return NULL;
}

/* ---- when ------------------------------------------------------------------------------------ */

/* Makes sure that all connectors are checked by this time, but not more than once a second, as
 * there may be thousands. */
static void look_at(struct x400 *x, int64_t at)
{
    const int64_t soonest = x400_now(x) + POLL_MS;

    if (at >= x->names_at)
        return;
    x->names_at = at > soonest ? at : soonest;
    x->io->ops->timer_set(x->names_timer, x->names_at - x400_now(x));
}

/* When the next name is due, apart from those that are being looked up. */
static void plan(struct x400_connector *c)
{
    c->names_at = INT64_MAX;
    for (unsigned i = 0; i < c->profile.host_count && !c->base.removed; i++) {
        const struct x400_host *h = &c->profile.host[i];

        if (due_at(h) < c->names_at && !find_lookup(c, h->name))
            c->names_at = due_at(h);
    }
    look_at(c->x, c->names_at);
}

/* ---- asking ---------------------------------------------------------------------------------- */

static void end_lookup(struct x400_lookup *l)
{
    l->c->x->io->ops->resolve_end(&l->io);
    list_remove(&l->link);
    free(l);
}

static void note_time(const struct x400_connector *c, struct x400_host *h)
{
    h->asked = true;
    h->asked_at = x400_now(c->x);
}

/* Logged once, until a lookup succeeds again. Meanwhile, the old addresses stay in use. */
static void no_answer(struct x400_connector *c, struct x400_host *h, int error)
{
    note_time(c, h);
    h->error = error;
    if (h->unanswered++ == 0)
        LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_NAME_FAILED, EV_STR("host", h->name),
                  EV_STR("connector", c->base.dn), EV_STR("detail", x4_strerror(error)));
}

static bool has_address(const struct x400_host *h, const struct io_addr *address)
{
    for (unsigned i = 0; i < h->found_count; i++) {
        if (io_addr_same_host(&h->found[i], address))
            return true;
    }
    return false;
}

static void take_answer(struct x400_connector *c, struct x400_host *h, const struct io_addr *addrs,
                        unsigned count)
{
    if (h->found_count == 0)
        x400_note_event(c, X400_EV_FIRST_ADDRESS);
    else if (count && !has_address(h, &addrs[0]))
        x400_note_event(c, X400_EV_OTHER_ADDRESS);
    h->unanswered = 0;
    h->error = X4_OK;
    note_time(c, h);
    h->found_count = 0;
    for (unsigned i = 0; i < count && i < CONNECTOR_HOST_ADDRESSES; i++)
        h->found[h->found_count++] = addrs[i];
}

static void answered(void *ctx, int error, const struct io_addr *addrs, unsigned count)
{
    struct x400_lookup *l = ctx;
    struct x400_connector *c = l->c;
    struct x400_host *h = host_of(l);

    l->io = NULL;
    end_lookup(l);
    if (h && error)
        no_answer(c, h, error);
    else if (h)
        take_answer(c, h, addrs, count);
    plan(c);
    if (!error || list_empty(&c->lookups))
        connector_kick(&c->base);
}

static int ask(struct x400_connector *c, const struct x400_host *h)
{
    struct x400_lookup *l = calloc(1, sizeof(*l));
    const struct io_resolve_params params = {
        .name = h->name,
        .port = c->profile.remote_port,
        .doubtful = h->unanswered > 0,
        .done = answered,
        .ctx = l,
    };
    int error;

    if (!l)
        return X4_ENOMEM;
    l->c = c;
    l->port = params.port;
    snprintf(l->name, sizeof(l->name), "%s", h->name);
    list_push_back(&c->lookups, &l->link);
    error = c->x->io->ops->resolve(c->x->io, &params, &l->io);
    if (error)
        end_lookup(l);
    return error;
}

static void ask_what_is_due(struct x400_connector *c)
{
    const int64_t now = x400_now(c->x);

    for (unsigned i = 0; i < c->profile.host_count; i++) {
        struct x400_host *h = &c->profile.host[i];
        int error;

        if (due_at(h) > now || find_lookup(c, h->name))
            continue;
        error = ask(c, h);
        if (error)
            no_answer(c, h, error);
    }
    plan(c);
}

static void time_to_ask(void *ctx)
{
    struct x400 *x = ctx;

    x->names_at = INT64_MAX;
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->names_at <= x400_now(x))
            ask_what_is_due(c);
        else
            look_at(x, c->names_at);
    }
}

int x400_hosts_init(struct x400 *x)
{
    x->names_at = INT64_MAX;
    x->names_timer = x->io->ops->timer_new(x->io, time_to_ask, x);
    return x->names_timer ? X4_OK : X4_ENOMEM;
}

/* ---- for the others -------------------------------------------------------------------------- */

void x400_hosts_configure(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_lookup, l, &c->lookups, link) {
        if (!host_of(l))
            end_lookup(l);
    }
    ask_what_is_due(c);
}

void x400_hosts_refresh(struct x400_connector *c, int64_t fresh_ms)
{
    const int64_t now = x400_now(c->x);

    for (unsigned i = 0; i < c->profile.host_count; i++) {
        struct x400_host *h = &c->profile.host[i];

        if (now - h->asked_at >= fresh_ms)
            h->asked = false;
    }
    ask_what_is_due(c);
}

static void refresh_all(struct x400 *x)
{
    if (x->refreshed_all_at && x400_now(x) - x->refreshed_all_at < REFRESH_ALL_MS)
        return;
    x->refreshed_all_at = x400_now(x);
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (!c->base.removed && c->names_at != INT64_MAX)
            x400_hosts_refresh(c, X400_HOSTS_FRESH_MS);
    }
}

void x400_hosts_cancel(struct x400_connector *c)
{
    while (!list_empty(&c->lookups))
        end_lookup(LIST_ITEM(c->lookups.next, struct x400_lookup, link));
    c->names_at = INT64_MAX;
}

static bool is_known(const struct x400 *x, const struct io_addr *remote)
{
    LIST_FOR(const struct x400_connector, c, &x->connectors, link) {
        if (!c->base.removed && x400_host_matches(&c->profile, remote))
            return true;
    }
    return false;
}

unsigned x400_call_expected(struct x400 *x, const struct io_addr *remote)
{
    unsigned expected = 0;

    if (!is_known(x, remote)) { /* keeps a flood of unknown callers cheap */
        refresh_all(x);
        return 0;
    }
    LIST_FOR(const struct x400_connector, c, &x->connectors, link) {
        const struct x400_profile *p = &c->profile;

        if (!c->base.removed && (x400_host_matches(p, remote) || x400_neighbour_matches(p, remote)))
            expected += p->max_associations + p->urgent_associations;
    }
    return expected;
}
