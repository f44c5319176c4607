/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the hosts that we advertise to partners into addresses. Host names are resolved when they
 * are first needed, and the answers are cached, because the event loop cannot wait for them. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"
#include "base/json.h"
#include "base/units.h"
#include "conf/directory/edit/partner_sheet.h"

enum {
    REFRESH_MS = MINUTE_MS,
    RETRY_MS = 15 * SECOND_MS, /* for a name that has never been resolved */
    OUTDATED_MS = HOUR_MS,     /* an older answer is renewed before it is used */
    ANSWER_MS = 3 * SECOND_MS, /* how long connections wait for a missing or outdated answer */
};

/* After a failure the old addresses are kept, so a DNS outage does not change our source address.
 */
static void resolved(void *entry, json_t *answer)
{
    if (!x4_json_text(answer, "error"))
        json_object_update(entry, answer);
    json_object_del(entry, "awaited-until");
    json_decref(answer);
}

/* Returns the cache entry of a name, and starts a lookup if one is due. NULL: out of memory. */
static const json_t *look_up(struct x400 *x, const char *name)
{
    const json_int_t now = x400_now(x);
    json_t *entry = json_object_get(x->own_names, name);
    const bool has_addresses = json_object_get(entry, "addresses") != NULL;
    const int64_t age = now - x4_json_int(entry, "asked-at");
    const bool is_awaited = !entry || (has_addresses && age > OUTDATED_MS);

    if (entry && age < (has_addresses ? REFRESH_MS : RETRY_MS))
        return entry;
    if (x->all->draining) /* A lookup must not outlive the cache. */
        return entry;
    if (!entry) {
        entry = json_object();
        if (json_object_set_new(x->own_names, name, entry) != 0)
            return NULL;
    }
    if (is_awaited)
        json_object_set_new(entry, "awaited-until", json_integer(now + ANSWER_MS));
    json_object_set_new(entry, "asked-at", json_integer(now));
    if (connectors_resolve(x->all, name, resolved, entry) != X4_OK)
        json_object_del(entry, "awaited-until");
    return entry;
}

static void add_address(struct x400_public_hosts *hosts, const struct io_prefix *address)
{
    if (hosts->count < CONNECTOR_STACK_ADDRESSES)
        hosts->address[hosts->count++] = *address;
    else
        hosts->is_incomplete = true;
}

/* /etc/hosts often maps the host's own name to loopback. Partners get a different answer, which we
 * do not know. */
static void add_name(struct x400 *x, struct x400_public_hosts *hosts, const char *name)
{
    const json_t *entry = look_up(x, name);
    const unsigned count_before = hosts->count;

    JSON_FOR(item, json_object_get(entry, "addresses")) {
        struct io_prefix address;

        if (io_prefix_parse(json_string_value(item), &address) == X4_OK &&
            !io_addr_is_loopback(&address.addr))
            add_address(hosts, &address);
    }
    if (hosts->count == count_before)
        hosts->is_incomplete = true;
    if (x400_now(x) < x4_json_int(entry, "awaited-until"))
        hosts->is_pending = true;
}

void x400_add_public_host(struct x400 *x, const char *host, struct x400_public_hosts *hosts)
{
    struct io_prefix address;

    if (io_prefix_parse(host, &address) == X4_OK)
        add_address(hosts, &address);
    else
        add_name(x, hosts, host);
}

void x400_public_hosts(struct x400 *x, const struct x400_profile *p, const struct io_addr *remote,
                       struct x400_public_hosts *out)
{
    const struct conf_object *stack = directory_find(mta_directory(x->mta), p->stack_dn);
    const bool is_loopback = io_addr_is_loopback(remote);
    json_t *hosts;

    *out = (struct x400_public_hosts){.count = 0};
    if (!stack || conf_bool(stack, "behind-nat"))
        return;
    hosts = conf_public_hosts(mta_directory(x->mta), stack);
    JSON_FOR(item, hosts) {
        const char *host = json_string_value(item);
        struct io_prefix address;
        const bool is_on_loopback =
            io_prefix_parse(host, &address) == X4_OK && io_addr_is_loopback(&address.addr);

        if (is_on_loopback == is_loopback)
            x400_add_public_host(x, host, out);
    }
    json_decref(hosts);
}

bool x400_is_public(const struct x400_public_hosts *hosts, const struct io_addr *address)
{
    for (unsigned i = 0; i < hosts->count; i++) {
        if (io_prefix_holds(&hosts->address[i], address))
            return true;
    }
    return false;
}

bool x400_awaits_public_hosts(struct x400 *x, const struct x400_profile *p,
                              const struct io_addr *remote)
{
    struct x400_public_hosts hosts;

    x400_public_hosts(x, p, remote, &hosts);
    return hosts.is_pending;
}
