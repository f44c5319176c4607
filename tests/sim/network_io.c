/* SPDX-License-Identifier: Apache-2.0 */
/* The table of functions by which an MTA sees its machine. */
#include "network_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void *net_obtain(size_t size)
{
    void *p = calloc(1, size);

    if (!p)
        abort();
    return p;
}

struct host *net_host_of(struct io *io)
{
    return (struct host *)(void *)io;
}

/* ---- time ------------------------------------------------------------------------------------ */

static int64_t op_now(struct io *io)
{
    return net_host_of(io)->net->now;
}

static int64_t op_wall(struct io *io)
{
    return net_host_of(io)->net->wall + net_host_of(io)->net->now + net_host_of(io)->wall;
}

static struct io_timer *op_timer_new(struct io *io, void (*fire)(void *ctx), void *ctx)
{
    struct io_timer *t = net_obtain(sizeof(*t));

    *t = (struct io_timer){.net = net_host_of(io)->net, .fire = fire, .ctx = ctx, .at = -1};
    t->host = net_host_of(io);
    list_push_back(&t->net->timers, &t->link);
    return t;
}

static void op_timer_set(struct io_timer *t, int64_t delay)
{
    t->at = delay < 0 ? -1 : t->net->now + delay;
    if (t->at >= 0 && t->at < t->net->no_timer_before)
        t->net->no_timer_before = t->at;
}

static void op_timer_free(struct io_timer **t)
{
    if (*t)
        list_remove(&(*t)->link);
    free(*t);
    *t = NULL;
}

static void op_wake(struct io *io)
{
    net_host_of(io)->woken = true;
}

/* ---- connections ----------------------------------------------------------------------------- */

struct io_conn *net_other(struct io_conn *c)
{
    return c == &c->connection->end[0] ? &c->connection->end[1] : &c->connection->end[0];
}

/* When what is sent now arrives. What follows octets that have just arrived is close behind them,
 * but now and then something has to be sent again. */
int64_t net_arrival(struct connection *n, bool follows)
{
    enum { CLOSE = 50, AGAIN_PERCENT = 5 };
    const struct sim_net *net = n->end[0].host->net;
    int64_t most = net->weather.delay_ms;

    if (follows && !sim_rng_percent(&n->rng, AGAIN_PERCENT))
        most /= CLOSE;
    return net->now + (most ? sim_rng_between(&n->rng, 0, most) : 0);
}

bool net_is_severed(const struct sim_net *net, const struct host *a, const struct host *b)
{
    LIST_EACH(it, &net->severed)
    {
        const struct severed *s = LIST_ITEM(it, struct severed, link);

        if ((s->a == a && s->b == b) || (s->a == b && s->b == a))
            return true;
    }
    return false;
}

void net_drop_inbox(struct io_conn *c)
{
    free(c->block);
    c->inbox = c->block = NULL;
    c->len = c->room = 0;
    net_drop_flights(c);
}

void net_release_if_over(struct connection *n)
{
    if (n->end[0].open || n->end[1].open || n->end[1].len || n->end[0].len)
        return;
    net_drop_inbox(&n->end[0]);
    net_drop_inbox(&n->end[1]);
    list_remove(&n->link);
    free(n);
}

/* Nothing more reaches this end: it is told, and then gone. */
void net_end_closed(struct io_conn *c, int error, const char *text)
{
    c->open = false;
    net_drop_inbox(c);
    c->cb.on_closed(c->ctx, error, text);
    net_release_if_over(c->connection);
}

void net_break_connection(struct connection *n)
{
    n->end[0].reset = n->end[0].open;
    n->end[1].reset = n->end[1].open;
}

bool net_owns(const struct host *h, const struct io_addr *a)
{
    for (unsigned i = 0; i < h->address_count; i++) {
        if (io_addr_same_host(&h->address[i], a))
            return true;
    }
    return false;
}

static const struct io_addr *any_of_family(const struct host *h, const struct io_addr *remote)
{
    for (unsigned i = 0; i < h->address_count; i++) {
        if (h->address[i].u.any.sa_family == remote->u.any.sa_family)
            return &h->address[i];
    }
    return NULL;
}

static void set_port(struct io_addr *a, uint16_t port)
{
    char text[IO_ADDR_TEXT];

    io_addr_print(a, false, text);
    io_addr_parse(text, port, a);
}

static int op_connect(struct io *io, const struct io_connect_params *params,
                      const struct io_conn_cb *cb, void *ctx, struct io_conn **out)
{
    struct host *h = net_host_of(io);
    const struct io_addr *local = params->local ? params->local : any_of_family(h, &params->remote);
    struct connection *n;

    h->net->calls++;
    if (!local || !net_owns(h, local))
        return X4_ENET;
    n = net_obtain(sizeof(*n));
    n->end[0] = (struct io_conn){.connection = n, .host = h, .cb = *cb, .ctx = ctx, .open = true};
    n->end[1] = (struct io_conn){.connection = n, .local = params->remote};
    n->end[0].lost_at = n->end[1].lost_at = -1;
    n->end[0].local = *local;
    set_port(&n->end[0].local, (uint16_t)(EPHEMERAL + h->net->port++));
    n->rng = sim_rng_make(h->net->weather.seed, h->net->calls);
    n->ready_at = net_arrival(n, false) + 2 * h->net->distance;
    n->give_up = params->timeout_ms ? h->net->now + params->timeout_ms : -1;
    list_push_back(&h->net->connections, &n->link);
    *out = &n->end[0];
    return X4_OK;
}

static bool op_source_for(struct io *io, const struct io_addr *remote, struct io_addr *local)
{
    const struct io_addr *first = any_of_family(net_host_of(io), remote);

    if (first)
        *local = *first;
    return first != NULL;
}

/* All machines are on one subnet, with one interface each. */
static int op_list_interfaces(struct io *io, struct io_interfaces *out)
{
    const struct host *h = net_host_of(io);

    out->items = net_obtain(SIM_HOST_ADDRESSES * sizeof(*out->items));
    out->count = h->address_count;
    for (unsigned i = 0; i < h->address_count; i++)
        out->items[i] = (struct io_interface){.subnet.addr = h->address[i], .name = "eth0"};
    return X4_OK;
}

static void op_accept(struct io_conn *c, const struct io_conn_cb *cb, void *ctx)
{
    c->cb = *cb;
    c->ctx = ctx;
    c->open = true;
}

size_t net_waiting(const struct io_conn *to)
{
    return to->len > SIM_SOCKET ? to->len - SIM_SOCKET : 0;
}

static void make_room(struct io_conn *c, size_t more)
{
    if (c->len)
        memmove(c->block, c->inbox, c->len);
    if (!c->block || (c->len + more) * 2 > c->room) {
        c->room = (c->len + more) * 2 + 1;
        c->block = realloc(c->block, c->room);
        if (!c->block)
            abort();
    }
    c->inbox = c->block;
}

void net_append(struct io_conn *to, struct slice octets)
{
    if (!to->len)
        to->ready_at = net_arrival(to->connection, false);
    if (!to->block || (size_t)(to->inbox - to->block) + to->len + octets.len > to->room)
        make_room(to, octets.len);
    memcpy(to->inbox + to->len, octets.p, octets.len);
    to->len += octets.len;
}

static size_t op_write(struct io_conn *c, struct slice octets)
{
    struct io_conn *to = net_other(c);

    if (c->connection->silent && !c->dead && c->open && !to->host->down)
        c->reset_late = true; /* the machine is there again and knows nothing of it */
    if (c->dead || !to->open || to->reset || to->reset_late)
        return 0; /* nobody hears it */
    if (!octets.len)
        return net_waiting(to);
    if (c->host->net->distance)
        net_depart(to, octets);
    else
        net_append(to, octets);
    c->crowded = net_waiting(to) > 0;
    return net_waiting(to);
}

static void op_pause(struct io_conn *c, bool paused)
{
    c->paused = paused;
}

/* Nothing is acknowledged here; it is counted for those who look. */
static void op_no_separate_ack(struct io_conn *c)
{
    c->host->net->no_separate_ack++;
}

/* Acknowledgements take no time, as long as the other machine can be reached. */
static bool op_is_acknowledged(struct io_conn *c)
{
    return !c->connection->silent && !net_is_severed(c->host->net, c->host, net_other(c)->host);
}

static void op_close(struct io_conn **handle, bool graceful)
{
    struct io_conn *c = *handle;
    struct io_conn *to = net_other(c);

    *handle = NULL;
    c->open = false;
    net_drop_inbox(c);
    if (graceful && !c->dead)
        to->fin = true;
    else if (!c->dead)
        to->reset = to->open;
    net_release_if_over(c->connection);
}

static void op_conn_addrs(const struct io_conn *c, struct io_addr *local, struct io_addr *remote)
{
    const struct connection *n = c->connection;

    *local = c->local;
    *remote = n->end[c == &n->end[0]].local;
}

/* ---- listeners ------------------------------------------------------------------------------- */

static bool is_wildcard(const struct io_addr *a)
{
    char text[IO_ADDR_TEXT];

    io_addr_print(a, false, text);
    return strcmp(text, "0.0.0.0") == 0 || strcmp(text, "::") == 0 || strcmp(text, "[::]") == 0;
}

/* As with sockets: one for every address and one for a single address are in each other's way,
 * unless both may share the port. */
static bool is_taken(const struct host *h, const struct io_listen_params *params)
{
    const struct io_addr *a = &params->local;

    LIST_EACH(it, &h->net->listeners)
    {
        const struct io_listener *l = LIST_ITEM(it, struct io_listener, link);
        const struct io_addr *b = &l->params.local;

        if (l->host == h && !(l->shared && params->shared) && io_addr_port(a) &&
            io_addr_port(a) == io_addr_port(b) && a->u.any.sa_family == b->u.any.sa_family &&
            (is_wildcard(a) || is_wildcard(b) || io_addr_same_host(a, b)))
            return true;
    }
    return false;
}

static int op_listen(struct io *io, const struct io_listen_params *params, struct io_listener **out,
                     char *text, size_t size)
{
    struct host *h = net_host_of(io);
    struct io_listener *l;

    if (!params->freebind && !is_wildcard(&params->local) && !net_owns(h, &params->local)) {
        snprintf(text, size, "address not available on this node");
        return X4_ENET;
    }
    if (is_taken(h, params)) {
        snprintf(text, size, "address and port already in use");
        return X4_EBUSY;
    }
    l = net_obtain(sizeof(*l));
    *l = (struct io_listener){.host = h, .params = *params};
    list_push_back(&h->net->listeners, &l->link);
    *out = l;
    return X4_OK;
}

static void op_listener_addr(const struct io_listener *l, struct io_addr *out)
{
    *out = l->params.local;
}

static void op_listener_share(struct io_listener *l, bool shared)
{
    l->shared = shared;
}

static void op_listener_free(struct io_listener **l)
{
    list_remove(&(*l)->link);
    free(*l);
    *l = NULL;
}

bool net_listens(const struct io_listener *l, const struct io_addr *to)
{
    if (io_addr_port(&l->params.local) != io_addr_port(to) || !net_owns(l->host, to))
        return false;
    return io_addr_same_host(&l->params.local, to) ||
           (is_wildcard(&l->params.local) &&
            l->params.local.u.any.sa_family == to->u.any.sa_family);
}

/* ---- names ----------------------------------------------------------------------------------- */

static int op_resolve(struct io *io, const struct io_resolve_params *params, struct io_lookup **out)
{
    struct sim_net *net = net_host_of(io)->net;
    struct io_lookup *l = net_obtain(sizeof(*l));

    *l = (struct io_lookup){.at = net->now + net->resolve_delay, .params = *params};
    snprintf(l->name, sizeof(l->name), "%s", params->name);
    list_push_back(&net->lookups, &l->link);
    net->lookup_count++;
    *out = l;
    return X4_OK;
}

static void op_resolve_end(struct io_lookup **lookup)
{
    if (*lookup) {
        list_remove(&(*lookup)->link);
        free(*lookup);
    }
    *lookup = NULL;
}

void net_answer(struct sim_net *net, struct io_lookup *l)
{
    struct io_addr found;
    int error = X4_ENOTFOUND;

    LIST_EACH(it, &net->names)
    {
        const struct name *n = LIST_ITEM(it, struct name, link);

        if (error && strcmp(n->text, l->name) == 0)
            error = io_addr_parse(n->address, l->params.port, &found);
    }
    list_remove(&l->link);
    l->params.done(l->params.ctx, error, &found, error ? 0 : 1);
    free(l);
}

void sim_host_files(struct io *host, sim_file_fn *file, void *ctx)
{
    net_host_of(host)->file = file;
    net_host_of(host)->file_ctx = ctx;
}

static uint64_t op_file_stamp(struct io *io, const char *path)
{
    const struct host *h = net_host_of(io);

    return h->file ? h->file(h->file_ctx, path, NULL) : 0;
}

static const char *op_file_read(struct io *io, const char *path, struct buf *out)
{
    const struct host *h = net_host_of(io);

    if (!h->file)
        return "there is no such file";
    h->file(h->file_ctx, path, out);
    return NULL;
}

const struct io_ops net_io_ops = {
    .now = op_now,
    .wall = op_wall,
    .timer_new = op_timer_new,
    .timer_set = op_timer_set,
    .timer_free = op_timer_free,
    .listen = op_listen,
    .listener_addr = op_listener_addr,
    .listener_share = op_listener_share,
    .listener_free = op_listener_free,
    .connect = op_connect,
    .accept = op_accept,
    .write = op_write,
    .pause = op_pause,
    .is_acknowledged = op_is_acknowledged,
    .no_separate_ack = op_no_separate_ack,
    .close = op_close,
    .conn_addrs = op_conn_addrs,
    .source_for = op_source_for,
    .list_interfaces = op_list_interfaces,
    .resolve = op_resolve,
    .resolve_end = op_resolve_end,
    .file_stamp = op_file_stamp,
    .file_read = op_file_read,
    .wake = op_wake,
};
