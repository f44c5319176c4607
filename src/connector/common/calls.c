/* SPDX-License-Identifier: Apache-2.0 */
/* Incoming connections: which ones are accepted, and which events are logged about the others. */
#include "connector/common/calls.h"
#include "connector/common/kind.h"

#include "base/units.h"

#include <sys/random.h>

int calls_init(struct connectors *all)
{
    uint64_t secret = 0;

    if (getrandom(&secret, sizeof(secret), GRND_NONBLOCK) < 0)
        secret = (uint64_t)(uintptr_t)all; /* early after boot: better than a constant */
    all->guard = guard_new(secret);
    return all->guard ? X4_OK : X4_ENOMEM;
}

static struct guard_limits configured_limits(const struct connectors *all)
{
    const struct conf_object *server = mta_server(all->mta);

    return (struct guard_limits){
        .connections = (unsigned)conf_int(server, "max-connections"),
        .unbound = (unsigned)conf_int(server, "max-unbound"),
        .source_unbound = (unsigned)conf_int(server, "max-unbound-per-source"),
        .failures = (unsigned)conf_int(server, "bind-failures"),
        .block_ms = conf_int(server, "bind-block") * SECOND_MS,
        .block_max_ms = conf_int(server, "bind-block-max") * SECOND_MS,
    };
}

/* After a start all user agents call at once, often through one address, and each has to wait for
 * its password to be checked. But one source never gets more than half of the connections. */
void calls_expect_users(struct connectors *all, int64_t count)
{
    struct guard_limits limits = configured_limits(all);

    limits.connections = (unsigned)conf_int(mta_server(all->mta), "max-user-connections");
    if (count > limits.connections / 2)
        count = limits.connections / 2;
    if (count > limits.source_unbound)
        limits.source_unbound = (unsigned)count;
    limits.unbound += (unsigned)count;
    guard_set_limits(all->guard, GUARD_USERS, &limits);
}

void calls_configure(struct connectors *all, bool at_start)
{
    const struct guard_limits limits = configured_limits(all);

    guard_set_limits(all->guard, GUARD_MTAS, &limits);
    calls_expect_users(all, 0);
    if (at_start)
        guard_blocks_load(all);
    else
        guard_blocks_end(all);
}

static void tell_limit(struct connectors *all, const struct guard_verdict *v,
                       const struct guard_call *call, const struct io_addr *local)
{
    char peer[IO_ADDR_TEXT];
    char own[IO_ADDR_TEXT];

    io_addr_print(call->remote, true, peer);
    io_addr_print(local, true, own);
    if (v->limit == GUARD_CONNECTIONS && call->callers == GUARD_USERS)
        LOG_EVENT(all->log, connectors_wall(all), EVENT_USER_CONNECTION_LIMIT, EV_STR("peer", peer),
                  EV_STR("local", own), EV_INT("limit", v->value));
    else if (v->limit == GUARD_CONNECTIONS)
        LOG_EVENT(all->log, connectors_wall(all), EVENT_CONNECTION_LIMIT, EV_STR("peer", peer),
                  EV_STR("local", own), EV_INT("limit", v->value));
    else if (v->limit == GUARD_UNBOUND)
        LOG_EVENT(all->log, connectors_wall(all), EVENT_UNBOUND_LIMIT, EV_STR("peer", peer),
                  EV_STR("local", own), EV_INT("limit", v->value));
    else
        LOG_EVENT(all->log, connectors_wall(all), EVENT_SOURCE_LIMIT, EV_STR("peer", peer),
                  EV_STR("local", own), EV_INT("limit", v->value));
}

bool calls_admit(struct connectors *all, const struct guard_call *call, const struct io_addr *local,
                 struct guard_verdict *verdict)
{
    if (all->draining)
        return false;
    guard_call(all->guard, call, verdict);
    if (verdict->acts && verdict->tell)
        tell_limit(all, verdict, call, local);
    if (verdict->evict)
        verdict->evict->evict(verdict->evict);
    return verdict->take;
}

void calls_bound(struct connectors *all, struct guard_ticket *ticket)
{
    if (guard_bound(all->guard, ticket))
        guard_blocks_delete(all, ticket);
}

bool calls_may_log(struct connectors *all, const struct guard_ticket *ticket)
{
    return ticket->known || guard_may_tell(all->guard, connectors_now(all));
}

void calls_failed(struct connectors *all, struct guard_ticket *ticket, const struct io_addr *peer)
{
    int64_t block_ms = guard_failed(all->guard, ticket, connectors_now(all));
    char source[IO_ADDR_TEXT];

    if (!block_ms || !calls_may_log(all, ticket))
        return;
    /* Blocks are stored as seldom as they are logged, so a flood cannot fill the store. */
    guard_blocks_save(all, ticket, peer, block_ms);
    guard_source_print(ticket, source);
    LOG_EVENT(all->log, connectors_wall(all), EVENT_SOURCE_BLOCKED, EV_STR("source", source),
              EV_INT("seconds", block_ms / SECOND_MS));
}

/* ---- for the API ----------------------------------------------------------------------------- */

void connectors_count_calls(const struct connectors *all, struct guard_counters *out)
{
    guard_count(all->guard, connectors_now(all), out);
}

json_t *connectors_calls(const struct connectors *all)
{
    struct guard_counters n;
    json_t *refused = json_object();

    connectors_count_calls(all, &n);
    for (int i = 0; i < GUARD_LIMITS; i++)
        json_object_set_new(refused, guard_limit_name((enum guard_limit)i),
                            json_integer((json_int_t)n.acted[i]));
    return json_pack("{s:i, s:i, s:i, s:I, s:I, s:o}", "unbound", (int)n.unbound, "sources",
                     (int)n.sources, "blocked-sources", (int)n.blocked, "failed-binds",
                     (json_int_t)n.failed_binds, "untold", (json_int_t)n.untold, "refused",
                     refused);
}
