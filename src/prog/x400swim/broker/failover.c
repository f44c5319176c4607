/* SPDX-License-Identifier: Apache-2.0 */
/* Tries the primary and the standby brokers, each with all IP addresses of its host. */
#include "prog/x400swim/broker/failover.h"

#include "base/hash.h"

/* Without this, each link would wait for a dead primary again, and a primary that fails only after
 * the attach would always be chosen. */
enum { AVOID_MS = MINUTE_MS };

struct search {
    failover_attempt_fn *attempt;
    void *ctx;
    int error;        /* of the last attempt */
    bool is_answered; /* by any broker */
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
    if (!has_server_failed(e))
        return;
    e->stream.server->avoided_until = clock_ms() + AVOID_MS;
    e->stream.server->failed_address = e->stream.address_id;
}

static bool has_answered(const struct engine *e)
{
    const bool has_tls_failed = e->stream.tls && tls_state(e->stream.tls) == TLS_FAILED;

    return e->heard_at != 0 || has_tls_failed;
}

static uint64_t id_of(const struct addrinfo *address)
{
    return hash_octets(HASH_START, slice_make(address->ai_addr, address->ai_addrlen));
}

/* Returns the address after the one that failed last. */
static const struct addrinfo *choose_address(const struct broker_server *server,
                                             const struct addrinfo *addresses)
{
    for (const struct addrinfo *a = addresses; a->ai_next; a = a->ai_next) {
        if (id_of(a) == server->failed_address)
            return a->ai_next;
    }
    return addresses;
}

/* Returns true if the search is over. */
static bool try_server(struct search *s, struct broker_server *server, struct why *why)
{
    static const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *addresses;
    const int status = getaddrinfo(server->url.host, NULL, &hints, &addresses);
    const struct addrinfo *first, *a;
    bool is_over;

    if (status != 0) {
        s->error = why_set(
            why, X4_ENET,
            "cannot resolve the name of the broker %s: %s; check the URL in broker, and DNS",
            server->name, gai_strerror(status));
        return false;
    }
    a = first = choose_address(server, addresses);
    do {
        const struct engine *e = s->attempt(s->ctx, (struct endpoint){server, a, id_of(a)});

        s->error = e->error;
        s->is_answered |= has_answered(e);
        *why = e->why;
        is_over = !has_server_failed(e);
        if (!is_over)
            server->failed_address = id_of(a);
        a = a->ai_next ? a->ai_next : addresses;
    } while (!is_over && a != first);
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

static void log_failover(struct broker *b, size_t index, const struct why *failures)
{
    struct broker_server *chosen = &b->servers[index];
    const size_t previous = atomic_exchange(&b->last_chosen, index);

    if (atomic_exchange(&chosen->is_failure_logged, false) || index != previous)
        GATEWAY_EVENT(b->g, EVENT_SWIM_LINK_UP, EV_STR("role", "broker"),
                      EV_STR("address", chosen->name));
    for (size_t i = 0; i < b->server_count; i++) {
        const char *reason = failures[i].text;
        struct why detail;

        if (!*reason && i == previous && i != index && b->servers[i].avoided_until > clock_ms())
            reason = "its last connection failed";
        if (!*reason || atomic_exchange(&b->servers[i].is_failure_logged, true))
            continue;
        why_set(&detail, X4_OK, "%.240s. The gateway uses %s instead", reason, chosen->name);
        GATEWAY_EVENT(b->g, EVENT_SWIM_LINK_DOWN, EV_STR("role", "broker"),
                      EV_STR("address", b->servers[i].name), EV_STR("detail", detail.text));
    }
}

/* A reason that is too long first loses its advice, which follows the last semicolon. */
static struct slice shorten(const char *reason, size_t max)
{
    const char *advice = strrchr(reason, ';');
    struct slice text = slice_str(reason);

    if (text.len > max && advice)
        text.len = (size_t)(advice - reason);
    return slice_sub(text, 0, max);
}

static void join_reasons(const struct why *failures, size_t count, struct why *why)
{
    enum { JOINED_MAX = 320 }; /* leaves room for the link's address */
    static const char separator[] = ". Standby: ";
    const size_t share = JOINED_MAX / count - strlen(separator);

    why_set(why, X4_ENET, "%.*s", SLICE_ARG(shorten(failures[0].text, share)));
    for (size_t i = 1; i < count; i++)
        why_set(why, X4_ENET, "%s%s%.*s", why->text, separator,
                SLICE_ARG(shorten(failures[i].text, share)));
}

int failover_connect(struct broker *b, failover_attempt_fn *attempt, void *ctx, struct why *why)
{
    struct why failures[CONF_BROKERS_MAX] = {{""}};
    struct search search = {attempt, ctx};

    for (size_t tried = 0; tried < b->server_count; tried++) {
        const size_t i = choose_server(b, failures);

        if (try_server(&search, &b->servers[i], why)) {
            if (!search.error)
                log_failover(b, i, failures);
            return search.error;
        }
        failures[i] = *why;
        b->servers[i].avoided_until = clock_ms() + AVOID_MS;
    }
    *why = failures[0];
    if (b->server_count > 1)
        join_reasons(failures, b->server_count, why);
    return search.is_answered ? search.error : X4_ELOST;
}
