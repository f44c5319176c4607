/* SPDX-License-Identifier: Apache-2.0 */
/* A test bind: resolves the host, tries its addresses one after the other, opens and releases an
 * association, and returns what both sides sent. The association is not one of the connector's, so
 * limits, retry timers and queues are not affected. */
#include "connector/x400/internal.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    PING_TIMEOUT_MS = 30 * 1000, /* for name resolution, and for each address */
    PING_CONNECT_MS = 10 * 1000, /* for the TCP connection */
    PING_TARGETS = 16,
    PING_TEXT = 1024,
    PING_PORT = 102,
    PING_PORT_MAX = 65535,
};

struct x400_ping {
    struct list link; /* in x400.pings */
    struct x400 *x;
    struct directory *directory; /* holds the strings of profile */
    struct x400_profile profile; /* supplies selectors, MTA name and password */
    char host[256];              /* host to test; "": those of the connector */
    struct io_lookup *lookup;    /* under way, or NULL */
    struct io_addr target[PING_TARGETS];
    unsigned count, at;
    struct link line;
    int64_t deadline;       /* monotonic */
    char failed[PING_TEXT]; /* the addresses that did not answer, and why */
    char peer[IO_ADDR_TEXT], local[IO_ADDR_TEXT];
    json_t *steps;
    json_t *refused;
    bool ok;
    x400_ping_fn *done;
    void *ctx;
};

static void step(struct x400_ping *p, const char *layer, json_t *detail, const char *result)
{
    json_array_append_new(p->steps, json_pack("{s:s, s:o*, s:s}", "layer", layer, "detail", detail,
                                              "result", result));
}

static void refuse_ping(struct x400_ping *p, const char *layer, const char *text)
{
    step(p, layer, NULL, text);
    if (!p->refused)
        p->refused = json_pack("{s:s, s:s}", "layer", layer, "text", text);
}

static void finish(struct x400_ping *p)
{
    const char *why = json_string_value(json_object_get(p->refused, "text"));
    const char *peer = *p->peer   ? p->peer
                       : *p->host ? p->host
                                  : NULL; /* no host of the connector could be looked up */

    LOG_EVENT(p->x->log, x400_wall(p->x), EVENT_PING, EV_STR("connector", p->profile.object->dn),
              EV_STR("peer", peer), EV_STR("detail", p->ok ? "opened and closed" : why));
    p->x->io->ops->resolve_end(&p->lookup);
    link_free(&p->line);
    list_remove(&p->link);
    directory_unref(&p->directory);
    p->done(p->ctx, json_pack("{s:b, s:s, s:s, s:o, s:o*}", "ok", p->ok, "peer", p->peer, "local",
                              p->local, "steps", p->steps, "refused", p->refused));
    free(p);
}

void x400_pings_free(struct x400 *x)
{
    while (!list_empty(&x->pings)) {
        struct x400_ping *p = LIST_ITEM(x->pings.next, struct x400_ping, link);

        refuse_ping(p, "this MTA", "it is being stopped");
        finish(p);
    }
}

static json_t *open_json(const struct stack_open *o)
{
    return json_pack("{s:s, s:s, s:i, s:i, s:i, s:i}", "mode", x400_mode_name(o->mode), "dialogue",
                     o->two_way_alternate ? "two-way-alternate" : "monologue", "checkpoint",
                     (int)o->checkpoint_kib, "window", (int)o->window, "session-version",
                     (int)o->session_version, "tpdu-size", (int)o->tpdu_size);
}

static void opened(struct x400_ping *p, const struct stack_open *open)
{
    const char *problem;
    struct buf space;

    step(p, "association", open_json(open), "opened");
    buf_init(&space, LIMIT_EVENT_TEXT);
    problem = x400_result_problem(&p->profile, open->bind, &space);
    if (problem) {
        refuse_ping(p, "MTA", problem);
    } else {
        step(p, "MTA", NULL, "name and password are as expected");
        p->ok = true;
    }
    buf_free(&space);
    stack_close(p->line.stack, x400_now(p->x));
}

static void handle(void *ctx, const struct stack_event *ev)
{
    struct x400_ping *p = ctx;

    switch (ev->type) {
    case STACK_EV_OPENED: opened(p, &ev->u.open); break;
    case STACK_EV_REFUSED:
        refuse_ping(p, x400_layer_name(ev->u.refusal.layer), ev->u.refusal.text);
        break;
    case STACK_EV_ABORTED:
        refuse_ping(p, x400_layer_name(ev->u.abort.layer), ev->u.abort.text);
        break;
    case STACK_EV_CLOSED: step(p, "association", NULL, "released"); break;
    default: break;
    }
}

static int64_t look(void *ctx)
{
    struct x400_ping *p = ctx;

    if (x400_now(p->x) >= p->deadline) {
        refuse_ping(p,
                    p->line.stack ? "association"
                    : p->lookup   ? "names"
                                  : "TCP",
                    "no answer in time");
        link_end(&p->line);
    }
    return p->deadline;
}

static void connected(void *ctx)
{
    struct x400_ping *p = ctx;
    struct io_addr local;

    if (link_local_addr(&p->line, &local))
        io_addr_print(&local, true, p->local);
    step(p, "TCP", json_pack("{s:s, s:s}", "local", p->local, "remote", p->peer), "connected");
    if (x400_start_open(p->x, &p->line, &p->profile, ++p->x->last_number, p->profile.two_way)) {
        refuse_ping(p, "this MTA", "out of memory");
        link_end(&p->line);
    }
}

/* Notes why this address failed; the next one is tried then. */
static void not_connected(struct x400_ping *p, const char *why)
{
    size_t len = strlen(p->failed);

    step(p, "TCP", json_pack("{s:s}", "remote", p->peer), why);
    if (len)
        len += (size_t)snprintf(p->failed + len, sizeof(p->failed) - len, "; ");
    else if (!strstr(p->peer, p->host)) /* host is a name, no address */
        len = (size_t)snprintf(p->failed, sizeof(p->failed), "%s: ", p->host);
    if (len < sizeof(p->failed))
        snprintf(p->failed + len, sizeof(p->failed) - len, "%s: %s", p->peer, why);
    p->at++;
}

static void call_next(struct x400_ping *p)
{
    while (p->at < p->count) {
        const struct io_addr *remote = &p->target[p->at];
        const struct io_connect_params params = {
            .remote = *remote,
            .local = x400_source_address(p->x, &p->profile, remote),
            .timeout_ms = PING_CONNECT_MS,
        };
        int error;

        io_addr_print(remote, true, p->peer);
        p->deadline = x400_now(p->x) + PING_TIMEOUT_MS;
        error = link_connect(&p->line, &params);
        if (!error)
            return;
        not_connected(p, x4_strerror(error));
    }
    p->refused = json_pack("{s:s, s:s}", "layer", "TCP", "text", p->failed);
    link_end(&p->line);
}

static void disconnected(void *ctx, int error, const char *text)
{
    struct x400_ping *p = ctx;

    (void)error;
    if (!p->line.stack)
        not_connected(p, text);
}

static void ended(void *ctx)
{
    struct x400_ping *p = ctx;

    if (p->line.stack || p->refused)
        finish(p);
    else
        call_next(p);
}

static const struct link_user link_user = {
    .connected = connected, .event = handle, .look = look, .closed = disconnected, .ended = ended};

/* ---- whom to call ---------------------------------------------------------------------------- */

static void take_target(struct x400_ping *p, const struct io_addr *addr)
{
    if (p->count < PING_TARGETS)
        p->target[p->count++] = *addr;
}

static void resolved(void *ctx, int error, const struct io_addr *addrs, unsigned count)
{
    struct x400_ping *p = ctx;
    char text[PING_TEXT];

    p->lookup = NULL;
    for (unsigned i = 0; i < count; i++)
        take_target(p, &addrs[i]);
    if (p->count) {
        call_next(p);
        return;
    }
    snprintf(text, sizeof(text), "host name %s cannot be resolved: %s", p->host,
             x4_strerror(error));
    refuse_ping(p, "names", text);
    link_end(&p->line);
}

static int look_up(struct x400_ping *p, uint16_t port)
{
    const struct io_resolve_params params = {
        .name = p->host, .port = port, .done = resolved, .ctx = p};

    return p->x->io->ops->resolve(p->x->io, &params, &p->lookup);
}

/* Calls the connector's addresses that are known at present. */
static int call_connector(struct x400_ping *p)
{
    const struct io_addr *addr;

    for (unsigned i = 0; (addr = x400_address_at(&p->profile, i)) != NULL; i++)
        take_target(p, addr);
    if (p->count) {
        call_next(p);
    } else {
        refuse_ping(p, "names", "no address of the connector's remote-hosts is known");
        link_end(&p->line);
    }
    return X4_OK;
}

static int begin_ping(struct x400_ping *p, const json_t *params)
{
    const char *host = json_string_value(json_object_get(params, "host"));
    const json_t *port = json_object_get(params, "port");
    uint16_t number = port ? (uint16_t)json_integer_value(port) : PING_PORT;
    struct io_addr addr;

    if (!host)
        return call_connector(p);
    snprintf(p->host, sizeof(p->host), "%s", host);
    if (io_addr_parse(host, number, &addr))
        return look_up(p, number);
    take_target(p, &addr);
    call_next(p);
    return X4_OK;
}

/* The first that is not removed: a removed one may have associations, but has no valid profile. */
static const struct x400_connector *any_connector(const struct x400 *x)
{
    LIST_EACH(it, &x->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (!c->removed)
            return c;
    }
    return NULL;
}

/* The connector to test. If only a host is given, the first one supplies name and selectors. */
static const struct x400_connector *connector_for(struct x400 *x, const json_t *params)
{
    const char *dn = json_string_value(json_object_get(params, "connector"));

    return dn ? x400_find(x, dn) : any_connector(x);
}

static bool params_are_right(const json_t *params)
{
    const json_t *port = json_object_get(params, "port");
    const char *host = json_string_value(json_object_get(params, "host"));
    json_int_t number = json_is_integer(port) ? json_integer_value(port) : 0;

    if (host && (!*host || strlen(host) >= sizeof(((struct x400_ping *)0)->host)))
        return false;
    return !port || (number >= 1 && number <= PING_PORT_MAX);
}

static struct x400_ping *ping_new(struct x400 *x, const struct x400_connector *c)
{
    struct x400_ping *p = calloc(1, sizeof(*p));

    if (!p)
        return NULL;
    p->x = x;
    p->profile = c->profile;
    p->steps = json_array();
    p->deadline = x400_now(x) + PING_TIMEOUT_MS;
    if (link_init(&p->line, x->io, &link_user, p) || !p->steps) {
        link_free(&p->line);
        json_decref(p->steps);
        free(p);
        return NULL;
    }
    p->directory = directory_ref(mta_directory(x->mta));
    list_push_back(&x->pings, &p->link);
    link_wake(&p->line); /* starts the timer for the deadline */
    return p;
}

int x400_ping(struct x400 *x, const json_t *params, x400_ping_fn *done, void *ctx)
{
    const struct x400_connector *c = connector_for(x, params);
    struct x400_ping *p;
    int error;

    if (!params_are_right(params))
        return X4_EINVAL;
    if (!c)
        return X4_ENOTFOUND;
    p = ping_new(x, c);
    if (!p)
        return X4_ENOMEM;
    p->done = done;
    p->ctx = ctx;
    error = begin_ping(p, params);
    if (error) {
        refuse_ping(p, "names", x4_strerror(error));
        link_end(&p->line);
    }
    return X4_OK;
}
