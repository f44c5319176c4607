/* SPDX-License-Identifier: Apache-2.0 */
/* A test bind: resolves the host, tries its addresses one after the other, opens and releases an
 * association, and returns what both sides sent. The association is not one of the connector's, so
 * it counts against no limit, and its failure has no effect. If the connector in force passes,
 * though, it stops waiting for its next try. */
#include "connector/x400/ping.h"

#include "base/error.h"
#include "base/units.h"
#include "connector/common/traces.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    PING_TIMEOUT_MS = 30 * 1000, /* for name resolution, and for each address */
    PING_CONNECT_MS = 10 * 1000, /* for the TCP connection */
    PING_PORT = 102,
    PING_PORT_MAX = 65535,
};

static void step(struct x400_ping *p, const char *layer, json_t *detail, const char *result)
{
    json_array_append_new(p->steps, json_pack("{s:s, s:o*, s:s, s:f}", "layer", layer, "detail",
                                              detail, "result", result, "after-s",
                                              (double)(x400_now(p->x) - p->began) / SECOND_MS));
}

static void failed_step(struct x400_ping *p, const char *layer, json_t *detail, const char *why)
{
    step(p, layer, detail, why);
    json_object_set_new(json_array_get(p->steps, json_array_size(p->steps) - 1), "failed",
                        json_true());
}

static void conclude(struct x400_ping *p, struct x400_failure failure)
{
    struct x400_source_mismatch mismatch;

    if (p->tcp_link.stack && x400_find_source_mismatch(p->x, &p->profile, &p->source.address,
                                                       &p->target[p->at], &mismatch))
        failure.mismatch = &mismatch;
    if (!p->over)
        p->refused = x400_ping_refusal(p, failure);
    p->over = true;
}

static void refuse_ping(struct x400_ping *p, struct x400_failure failure)
{
    failed_step(p, x400_failure_layer(&failure), NULL, failure.text);
    conclude(p, failure);
}

/* The peer takes calls again, so the mail need not wait for the next try. The connector makes a
 * call of its own, and only the success of that ends its failure. Returns how many items it will
 * send. */
static size_t end_waiting(const struct x400_ping *p)
{
    struct x400_connector *c = x400_find(p->x, p->profile.object->dn);

    if (!c)
        return 0;
    x400_source_was_accepted(c, &p->source.address);
    if (!c->base.queue->flows[MTA_WAY_OUT].flow.failures)
        mta_flow_succeeded(p->x->mta, &c->base.queue->flows[MTA_WAY_OUT], MTA_STAGE_BIND);
    if (!x400_may_open(c))
        return 0;
    x400_dialogue_reset(c);
    if (c->collect.failure)
        x400_collect_now(&c->base);
    if (!c->failure)
        return 0;
    x400_open_now(&c->base);
    connector_kick(&c->base);
    return connector_sendable(&c->base);
}

static void finish(struct x400_ping *p)
{
    const size_t sending = p->ok && p->is_in_force && !p->is_routine ? end_waiting(p) : 0;
    const char *why = json_string_value(json_object_get(p->refused, "text"));
    const char *peer = *p->peer   ? p->peer
                       : *p->host ? p->host
                                  : NULL; /* no host of the connector could be looked up */
    json_t *summary = x400_ping_summary(p, sending);
    const char *warning = x400_ping_warning(p);

    if (!p->is_routine)
        LOG_EVENT(p->x->log, x400_wall(p->x), EVENT_PING,
                  EV_STR("connector", p->profile.object->dn), EV_STR("peer", peer),
                  EV_STR("detail", p->ok ? "opened and closed" : why));
    p->x->io->ops->resolve_end(&p->lookup);
    x400_cancel_spending(&p->spending);
    link_free(&p->tcp_link);
    list_remove(&p->link);
    directory_unref(&p->directory);
    p->done(p->ctx,
            json_pack("{s:b, s:o*, s:s, s:s, s:o, s:o*, s:o*, s:s*}", "ok", p->ok, "summary",
                      summary, "peer", p->peer, "local", p->local, "steps", p->steps, "refused",
                      p->refused, "sending", sending ? json_integer((json_int_t)sending) : NULL,
                      "warning", warning));
    json_decref(p->tag);
    free(p);
}

void x400_pings_free(struct x400 *x)
{
    while (!list_empty(&x->pings)) {
        struct x400_ping *p = LIST_ITEM(x->pings.next, struct x400_ping, link);

        p->is_in_force = false;
        refuse_ping(p, x400_failure(X400_CAUSE_LOCAL, "this MTA is stopping"));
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

static void pass(struct x400_ping *p, const char *text)
{
    step(p, "MTA", NULL, text);
    p->ok = true;
}

static void pass_simple_bind(struct x400_ping *p, struct slice result)
{
    const bool is_checked = x400_password(&p->profile, x400_wall(p->x)) != NULL;
    const bool identifies_by_password = p->profile.evidence & 1u << CONF_BY_PASSWORD;
    bool has_password;
    const bool has_name = x400_result_has_name(result, &has_password);

    p->has_unexpected_password = has_password && identifies_by_password && !is_checked &&
                                 !p->is_anonymous && !p->profile.new_password;
    if (is_checked)
        pass(p, "name and password verified");
    else
        pass(p, has_name ? "name verified" : "accepted; the remote MTA sent no name or password");
}

static void token_spent(void *ctx, int result)
{
    struct x400_ping *p = ctx;
    struct x400_proof proof = {.signer = NULL};
    struct x400_failure problem;

    link_defer_events(&p->tcp_link, false);
    if (p->over)
        return;
    if (x400_strong_spent(&proof, result)) {
        pass(p, "name, certificate and signed token verified");
    } else {
        problem = x400_failure_of_proof(&proof);
        problem.permanent = true;
        refuse_ping(p, problem);
    }
    stack_close(p->tcp_link.stack, x400_now(p->x));
}

static void spend_token(struct x400_ping *p, const uint8_t digest[TLS_DIGEST])
{
    int error;

    p->spending = (struct x400_spending){.done = token_spent, .ctx = p};
    error = x400_spend_token(&p->x->replay, p->x->mta, digest, &p->spending);
    if (error)
        token_spent(p, error);
    else
        link_defer_events(&p->tcp_link, true);
}

static void opened(struct x400_ping *p, const struct stack_open *open)
{
    struct x400_failure problem;
    struct x400_proof proof;
    struct buf space;

    p->opened = true;
    step(p, "association", open_json(open), "opened");
    buf_init(&space, LIMIT_EVENT_TEXT);
    problem = x400_result_problem(p->x, &p->profile, open->bind, &space, &proof);
    if (problem.text)
        refuse_ping(p, problem);
    else if (!proof.signer)
        pass_simple_bind(p, open->bind);
    if (proof.signer)
        spend_token(p, proof.digest);
    else
        stack_close(p->tcp_link.stack, x400_now(p->x));
    buf_free(&space);
    tls_bundle_free(&proof.signer);
}

static bool check_called(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict)
{
    struct x400_ping *p = ctx;

    return x400_check_certificate(p->x, &p->profile, shown, TLS_SERVER, verdict);
}

static void note_tls(struct x400_ping *p)
{
    if (p->secured || !p->tcp_link.tls || link_is_shaking(&p->tcp_link))
        return;
    p->secured = true;
    step(p, "TLS", x400_tls_json(&p->tcp_link), "certificate verified");
}

/* Where TLS has failed, the layers above know only that the connection is gone. */
static void fail(struct x400_ping *p, struct x400_failure failure)
{
    struct tls_verdict verdict;

    if (!p->tcp_link.tls && !p->tcp_link.received)
        failure = x400_failure_unanswered(failure);
    refuse_ping(p,
                link_tls_failed(&p->tcp_link, &verdict) ? x400_failure_of_tls(&verdict) : failure);
}

static void handle(void *ctx, const struct stack_event *ev)
{
    struct x400_ping *p = ctx;

    switch (ev->type) {
    case STACK_EV_OPENED: opened(p, &ev->u.open); break;
    case STACK_EV_REFUSED: fail(p, x400_failure_of_refusal(&ev->u.refusal, p->tcp_link.tls)); break;
    case STACK_EV_ABORTED: fail(p, x400_failure_of_abort(&ev->u.abort)); break;
    case STACK_EV_CLOSED: step(p, "association", NULL, "released"); break;
    default: break;
    }
}

static void call_next(struct x400_ping *p);

/* Choosing and checking the source address needs the addresses of our own host name. While they
 * are being looked up, look() calls this again. */
static void call_first(struct x400_ping *p)
{
    p->awaits_public_hosts = x400_awaits_public_hosts(p->x, &p->profile, &p->target[0]);
    if (!p->awaits_public_hosts)
        call_next(p);
}

static int64_t look(void *ctx)
{
    struct x400_ping *p = ctx;

    if (p->awaits_public_hosts)
        call_first(p);
    if (p->awaits_public_hosts)
        return x400_now(p->x) + X400_PUBLIC_HOSTS_POLL_MS;
    note_tls(p);
    if (x400_now(p->x) >= p->deadline) {
        const enum x400_cause cause = p->tcp_link.stack ? X400_CAUSE_NO_ANSWER
                                      : p->lookup       ? X400_CAUSE_NO_ADDRESS
                                                        : X400_CAUSE_TCP;

        fail(p, x400_failure(cause, "timed out waiting for a response"));
        link_end(&p->tcp_link);
    }
    return p->deadline;
}

static void connected(void *ctx)
{
    struct x400_ping *p = ctx;
    const struct x400_opening opening = {.number = ++p->x->all->last_association,
                                         .two_way = p->profile.two_way};
    const bool is_of_connector = p->is_in_force || p->draft;
    const struct traced_connection traced = {
        .remote = &p->target[p->at],
        .is_initiator = true,
        .connector = is_of_connector ? p->profile.object->dn : NULL,
        .ping_tag = json_string_value(p->tag),
    };
    int error;

    if (link_local_addr(&p->tcp_link, &p->source.address))
        io_addr_print(&p->source.address, true, p->local);
    step(p, "TCP", json_pack("{s:s, s:s}", "local", p->local, "remote", p->peer), "connected");
    error = x400_secure_call(p->x, &p->tcp_link, &p->profile);
    if (!error)
        error = x400_start_open(p->x, &p->tcp_link, &p->profile, &opening);
    traces_offer(p->x->all, &p->tcp_link, &traced);
    if (error) {
        refuse_ping(p, x400_failure_to_bind(&p->profile, error));
        link_end(&p->tcp_link);
    }
}

/* Notes why this address failed; the next one is tried then. */
static void not_connected(struct x400_ping *p, const char *why)
{
    size_t len = strlen(p->failed);

    failed_step(p, "TCP", json_pack("{s:s}", "remote", p->peer), why);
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
        struct io_connect_params params = {.remote = *remote, .timeout_ms = PING_CONNECT_MS};
        int error;

        p->source = x400_next_source(p->x, &p->profile, remote);
        params.local = p->source.is_bound ? &p->source.address : NULL;
        io_addr_print(remote, true, p->peer);
        p->deadline = x400_now(p->x) + PING_TIMEOUT_MS;
        error = link_connect(&p->tcp_link, &params);
        if (!error)
            return;
        not_connected(p, x400_why_not_connected(&p->source, remote, error));
    }
    conclude(p, x400_failure(X400_CAUSE_TCP, p->failed));
    link_end(&p->tcp_link);
}

static void disconnected(void *ctx, int error, const char *text)
{
    struct x400_ping *p = ctx;

    (void)error;
    if (!p->tcp_link.stack)
        not_connected(p, text);
}

static void ended(void *ctx)
{
    struct x400_ping *p = ctx;

    if (p->tcp_link.stack || p->over)
        finish(p);
    else
        call_next(p);
}

static const struct link_user link_user = {.connected = connected,
                                           .check = check_called,
                                           .event = handle,
                                           .look = look,
                                           .closed = disconnected,
                                           .ended = ended};

/* ---- whom to call ---------------------------------------------------------------------------- */

static void take_target(struct x400_ping *p, const struct io_addr *addr)
{
    if (p->count < PING_TARGETS)
        p->target[p->count++] = *addr;
}

static void gather(struct x400_ping *p);

static void resolved(void *ctx, int error, const struct io_addr *addrs, unsigned count)
{
    struct x400_ping *p = ctx;

    p->lookup = NULL;
    for (unsigned i = 0; i < count; i++)
        take_target(p, &addrs[i]);
    if (!count)
        snprintf(p->unresolved, sizeof(p->unresolved), "host name %s cannot be resolved: %s",
                 p->host, x4_strerror(error));
    gather(p);
}

static int look_up(struct x400_ping *p, uint16_t port)
{
    const struct io_resolve_params params = {
        .name = p->host, .port = port, .done = resolved, .ctx = p};

    return p->x->io->ops->resolve(p->x->io, &params, &p->lookup);
}

/* Collects the addresses of the remaining hosts, then calls them. A connector in force is tested
 * with the addresses that it knows at present; the names of a draft are looked up. */
static void gather(struct x400_ping *p)
{
    while (p->next_host < p->profile.host_count) {
        const struct x400_host *h = &p->profile.host[p->next_host++];

        for (unsigned i = 0; h->callable && i < h->found_count; i++)
            take_target(p, &h->found[i]);
        if (!p->draft || h->is_prefix)
            continue;
        memcpy(p->host, h->name, sizeof(p->host));
        if (look_up(p, p->profile.remote_port) == X4_OK)
            return;
    }
    if (p->count) {
        call_first(p);
        link_wake(&p->tcp_link);
        return;
    }
    refuse_ping(p, x400_failure(X400_CAUSE_NO_ADDRESS,
                                *p->unresolved
                                    ? p->unresolved
                                    : "no IP address is known for any host in remote-hosts"));
    link_end(&p->tcp_link);
}

static uint16_t port_of(const json_t *params)
{
    const json_t *port = json_object_get(params, "port");

    return port ? (uint16_t)json_integer_value(port) : PING_PORT;
}

static int begin_ping(struct x400_ping *p, const json_t *params)
{
    const char *host = json_string_value(json_object_get(params, "host"));
    const uint16_t number = port_of(params);
    struct io_addr addr;

    if (!host) {
        p->is_in_force = true;
        gather(p);
        return X4_OK;
    }
    p->profile.host_count = 0;
    snprintf(p->host, sizeof(p->host), "%s", host);
    if (io_addr_parse(host, number, &addr))
        return look_up(p, number);
    take_target(p, &addr);
    call_first(p);
    return X4_OK;
}

static bool calls_host(const struct x400_profile *profile, const json_t *params)
{
    const struct slice host = slice_str(json_string_value(json_object_get(params, "host")));

    for (unsigned i = 0; i < profile->host_count; i++) {
        if (profile->host[i].callable && slice_eq_nocase(slice_str(profile->host[i].name), host))
            return profile->remote_port == port_of(params);
    }
    return false;
}

/* The connector to test. If only a host is given, this is the connector of that host and port.
 * Failing that, the first connector supplies the name and selectors, and *is_borrowed is set. A
 * removed connector has no valid profile. */
static const struct x400_connector *connector_for(struct x400 *x, const json_t *params,
                                                  bool *is_borrowed)
{
    const char *dn = json_string_value(json_object_get(params, "connector"));
    const struct x400_connector *first = NULL;

    *is_borrowed = false;
    if (dn)
        return x400_find(x, dn);
    LIST_FOR(const struct x400_connector, c, &x->connectors, link) {
        if (c->base.removed)
            continue;
        if (calls_host(&c->profile, params))
            return c;
        if (!first)
            first = c;
    }
    *is_borrowed = json_is_string(json_object_get(params, "host"));
    return first;
}

/* The host may be a typing error. It gets neither the password, which partners often share, nor a
 * signed token, which it could present to the connector's partner. */
static void drop_credentials(struct x400_ping *p)
{
    p->is_anonymous = true;
    p->profile.strong = false;
    p->profile.local_password = p->profile.remote_password = p->profile.new_password = NULL;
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

static struct x400_ping *ping_new(struct x400 *x, struct directory *directory,
                                  const struct connector_ping *request)
{
    struct x400_ping *p = calloc(1, sizeof(*p));

    if (!p)
        return NULL;
    p->x = x;
    p->done = request->done;
    p->ctx = request->ctx;
    p->is_routine = request->is_routine;
    p->began = x400_now(x);
    p->steps = json_array();
    p->deadline = x400_now(x) + PING_TIMEOUT_MS;
    if (link_init(&p->tcp_link, x->io, &link_user, p) || !p->steps) {
        link_free(&p->tcp_link);
        json_decref(p->steps);
        free(p);
        return NULL;
    }
    p->tag = json_copy(json_object_get(request->params, "tag"));
    p->directory = directory_ref(directory);
    list_push_back(&x->pings, &p->link);
    link_wake(&p->tcp_link); /* starts the timer for the deadline */
    return p;
}

static int ping_draft(struct x400 *x, const struct connector_ping *request)
{
    struct directory *draft = request->draft;
    const char *dn = json_string_value(json_object_get(request->params, "connector"));
    const struct conf_object *o = directory_find(draft, dn);
    const struct conf_object *stack =
        o && o->class_->id == CONF_CONNECTOR ? directory_follow(draft, o, "stack") : NULL;
    struct x400_ping *p;

    if (!stack || !connector_stack_find(x->all, stack->dn))
        return X4_ENOTFOUND;
    p = ping_new(x, draft, request);
    if (!p)
        return X4_ENOMEM;
    p->draft = true;
    x400_profile_load(&p->profile, draft, o, directory_above(draft, stack, CONF_SERVER),
                      mta_identity(x->mta));
    p->lacks_source = x400_drop_absent_source(x, &p->profile);
    gather(p);
    return X4_OK;
}

int x400_ping(void *state, const struct connector_ping *request)
{
    struct x400 *x = state;
    bool is_borrowed;
    const struct x400_connector *c = connector_for(x, request->params, &is_borrowed);
    struct x400_ping *p;
    int error;

    if (request->draft)
        return ping_draft(x, request);
    if (!params_are_right(request->params))
        return X4_EINVAL;
    if (!c)
        return X4_ENOTFOUND;
    p = ping_new(x, mta_directory(x->mta), request);
    if (!p)
        return X4_ENOMEM;
    p->profile = c->profile;
    if (is_borrowed)
        drop_credentials(p);
    error = begin_ping(p, request->params);
    if (error) {
        refuse_ping(p, x400_failure(X400_CAUSE_NO_ADDRESS, x4_strerror(error)));
        link_end(&p->tcp_link);
    }
    return X4_OK;
}
