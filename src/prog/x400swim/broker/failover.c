/* SPDX-License-Identifier: Apache-2.0 */
/* Tries the primary and the standby brokers, each with all IP addresses of its host. */
#include "prog/x400swim/broker/failover.h"

/* Without this, each link would wait for a dead primary again, and a primary that fails only after
 * the attach would always be chosen. */
enum { AVOID_MS = MINUTE_MS };

struct search {
    failover_attempt_fn *attempt;
    void *ctx;
    int error; /* of the last attempt */
};

/* A missing or full queue is no reason to send the mail elsewhere. */
static bool has_server_failed(const struct engine *e)
{
    if (!e->error || e->error == X4_ESTATE)
        return false;
    return e->why.cause != FAULT_TARGET || e->is_unresponsive;
}

void failover_note_unproven(const struct engine *e)
{
    if (has_server_failed(e))
        e->stream.server->avoided_until = clock_ms() + AVOID_MS;
}

/* Returns true if the search is over. */
static bool try_server(struct search *s, struct broker_server *server, struct why *why)
{
    static const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *addresses;
    const int status = getaddrinfo(server->url.host, NULL, &hints, &addresses);
    bool is_over = false;

    if (status != 0) {
        s->error = why_set(
            why, X4_ENET,
            "cannot resolve the name of the broker %s: %s; check the URL in broker, and DNS",
            server->name, gai_strerror(status));
        return false;
    }
    for (const struct addrinfo *a = addresses; a && !is_over; a = a->ai_next) {
        const struct engine *e = s->attempt(s->ctx, (struct endpoint){server, a});

        s->error = e->error;
        *why = e->why;
        is_over = !has_server_failed(e);
    }
    freeaddrinfo(addresses);
    return is_over;
}

/* Returns the index of the best server that has no failure yet. */
static size_t choose_server(const struct broker *b, const struct why *failures)
{
    const int64_t now = clock_ms();
    int64_t earliest = INT64_MAX;
    size_t best = 0;

    for (size_t i = 0; i < b->server_count; i++) {
        const int64_t avoided_until = b->servers[i].avoided_until;

        if (*failures[i].text)
            continue;
        if (avoided_until <= now)
            return i;
        if (avoided_until < earliest) {
            earliest = avoided_until;
            best = i;
        }
    }
    return best;
}

static void log_failover(struct broker *b, struct broker_server *chosen, const struct why *failures)
{
    if (atomic_exchange(&chosen->is_failure_logged, false))
        GATEWAY_EVENT(b->g, EVENT_SWIM_LINK_UP, EV_STR("role", "broker"),
                      EV_STR("address", chosen->name));
    for (size_t i = 0; i < b->server_count; i++) {
        struct why detail;

        if (!*failures[i].text || atomic_exchange(&b->servers[i].is_failure_logged, true))
            continue;
        why_set(&detail, X4_OK, "%s. The gateway uses %s instead", failures[i].text, chosen->name);
        GATEWAY_EVENT(b->g, EVENT_SWIM_LINK_DOWN, EV_STR("role", "broker"),
                      EV_STR("address", b->servers[i].name), EV_STR("detail", detail.text));
    }
}

int failover_connect(struct broker *b, failover_attempt_fn *attempt, void *ctx, struct why *why)
{
    struct why failures[CONF_BROKERS_MAX] = {{""}};
    struct search search = {attempt, ctx};

    for (size_t tried = 0; tried < b->server_count; tried++) {
        const size_t i = choose_server(b, failures);

        if (try_server(&search, &b->servers[i], why)) {
            if (!search.error)
                log_failover(b, &b->servers[i], failures);
            return search.error;
        }
        failures[i] = *why;
        b->servers[i].avoided_until = clock_ms() + AVOID_MS;
    }
    *why = failures[0];
    for (size_t i = 1; i < b->server_count; i++)
        why_set(why, X4_ENET, "%s. Standby: %s", why->text, failures[i].text);
    return search.error;
}
