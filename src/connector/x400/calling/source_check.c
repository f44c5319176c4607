/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the address that a connector calls from with the hosts on the partner's sheet. Partners
 * recognize us by those, but a stack that listens on all addresses calls from the one that the
 * system chooses, which in a cluster is the node's and not the virtual one. */
#include "connector/x400/calling/calling.h"

#include "base/json.h"
#include "conf/directory/edit/partner_sheet.h"
#include "conf/node/keys.h"

enum { AWAIT_MS = 500, CHECK_MS = 10 * 1000, NAME_HOLDS_MS = 60 * 1000 };

/* After a failure the old addresses stay, so that a silent name server ends no warning. */
static void resolved(void *entry, json_t *answer)
{
    if (!x4_json_text(answer, "error"))
        json_object_update(entry, answer);
    json_decref(answer);
}

/* Returns the last known addresses of one of our names, and has them renewed when they are old. */
static const json_t *addresses_of(struct x400 *x, const char *name)
{
    json_t *entry = json_object_get(x->own_names, name);

    if (!entry && json_object_set_new(x->own_names, name, entry = json_object()))
        return NULL;
    if (x4_json_int(entry, "due-at") <= x400_now(x) &&
        !connectors_resolve(x->all, name, resolved, entry))
        json_object_set_new(entry, "due-at", json_integer(x400_now(x) + NAME_HOLDS_MS));
    return json_object_get(entry, "addresses");
}

/* Is it certain that none of the hosts is the source? Loopback says nothing about the network, nor
 * the reverse: gateways are called there, and /etc/hosts often puts the machine's own name there.
 */
static bool excludes(struct x400 *x, const json_t *hosts, const struct io_addr *source,
                     bool is_loopback)
{
    bool is_excluded = json_array_size(hosts) > 0;

    JSON_FOR(item, hosts) {
        const char *host = json_string_value(item);
        struct io_prefix prefix;

        if (io_prefix_parse(host, &prefix) == X4_OK)
            is_excluded &= conf_is_local(host) == is_loopback && !io_prefix_holds(&prefix, source);
        else
            is_excluded &= !is_loopback && excludes(x, addresses_of(x, host), source, false);
    }
    return is_excluded;
}

/* A peer that has the very address that we call from is a gateway on this machine. */
static bool is_other(struct x400_connector *c, const struct io_addr *source,
                     const struct io_addr *remote)
{
    json_t *hosts = conf_public_hosts(mta_directory(c->x->mta), c->profile.stack);
    bool differs;

    io_addr_print(source, false, c->source.other);
    differs = !io_addr_same_host(source, remote) &&
              excludes(c->x, hosts, source, conf_is_local(c->source.other));
    json_decref(hosts);
    return differs;
}

/* A connector's own local-address is on its sheet. */
static bool calls_from_other(struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;
    const struct io_addr *remote = x400_address_at(p, 0), *fixed;
    const struct io_ops *ops = c->x->io->ops;
    struct io_addr chosen;

    if (c->base.removed || !remote || !p->enabled || p->schedule == CONF_NEVER ||
        p->schedule == CONF_REMOTE_INITIATED || p->has_local_address ||
        conf_bool(p->stack, "behind-nat"))
        return false;
    if (c->source.used.u.any.sa_family && is_other(c, &c->source.used, remote))
        return true;
    fixed = x400_source_address(c->x, p, remote);
    if (fixed && !connector_is_every_address(fixed))
        return is_other(c, fixed, remote);
    return ops->source_for && ops->source_for(remote, &chosen) && is_other(c, &chosen, remote);
}

const char *x400_other_source(struct x400_connector *c)
{
    if (x400_now(c->x) >= c->source.due_at) {
        if (!calls_from_other(c))
            *c->source.other = '\0';
        c->source.due_at = x400_now(c->x) + (c->x->all->host_lookup_count ? AWAIT_MS : CHECK_MS);
    }
    return *c->source.other ? c->source.other : NULL;
}
