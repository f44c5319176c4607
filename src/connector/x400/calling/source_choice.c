/* SPDX-License-Identifier: Apache-2.0 */
/* Decides from which address a connector connects. Connections, tests, the connection details for
 * the partner and the alerts all use this decision, so they cannot disagree. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/directory/edit/partner_sheet.h"

#include <stdio.h>

static bool is_same_family(const struct io_addr *a, const struct io_addr *b)
{
    return a->u.any.sa_family == b->u.any.sa_family;
}

bool x400_is_source(const struct x400_sources *sources, const struct io_addr *address)
{
    for (unsigned i = 0; i < sources->count; i++) {
        if (io_addr_same_host(&sources->possible[i], address))
            return true;
    }
    return false;
}

static void add_possible(struct x400_sources *sources, const struct io_addr *address)
{
    if (sources->count < X400_SOURCES_MAX && !x400_is_source(sources, address))
        sources->possible[sources->count++] = *address;
}

/* A single node cannot wait for the address to arrive on another node, so it must have it. */
static bool choose_kept(struct x400 *x, const struct x400_profile *p, const struct io_addr *remote,
                        struct x400_source *next)
{
    const struct io_addr *kept = x400_kept_source(x, p);

    if (!kept || !is_same_family(kept, remote))
        return false;
    if (!mta_node_ops(x->mta)->shares_queues && !x400_host_has_address(x, kept))
        return false;
    *next = (struct x400_source){.address = *kept, .is_bound = true};
    return true;
}

/* A single node uses the first configured address. In a cluster each node uses the first one that
 * it has, so all of them are possible. */
static void choose_configured(struct x400 *x, const struct x400_profile *p,
                              const struct io_addr *remote, struct x400_sources *out)
{
    const bool is_cluster = mta_node_ops(x->mta)->shares_queues;
    const struct io_addr *configured;
    const unsigned count = x400_configured_sources(x, p, &configured);
    bool is_settled = false;

    for (const struct io_addr *address = configured; address < configured + count; address++) {
        if (!p->has_local_address && !is_same_family(address, remote))
            continue;
        if (is_cluster && !connector_is_every_address(address))
            add_possible(out, address);
        if (is_settled)
            continue;
        is_settled = !is_cluster || x400_node_has_address(x, address);
        if (is_settled || !out->next.is_bound)
            out->next = (struct x400_source){.address = *address, .is_bound = true};
    }
}

/* Of several public addresses, the partner may know only the one that it has accepted. */
static bool find_accepted_public(struct x400 *x, const struct x400_profile *p,
                                 const struct x400_public_hosts *hosts,
                                 const struct io_addr *remote, struct io_addr *out)
{
    struct x400_public_hosts sole = {.count = 1};
    struct io_prefix *address = &sole.address[0];

    if (!x400_find_sole_source(x, p, &address->addr) || !x400_is_public(hosts, &address->addr))
        return false;
    address->bits = address->addr.u.any.sa_family == AF_INET ? 32 : 128;
    return x400_find_public_source(x, &sole, remote, out);
}

static void prefer_public(struct x400 *x, const struct x400_profile *p,
                          const struct io_addr *remote, struct x400_sources *out)
{
    struct x400_source *next = &out->next;
    struct x400_public_hosts hosts;

    x400_public_hosts(x, p, remote, &hosts);
    if (next->is_bound && x400_is_public(&hosts, &next->address))
        next->is_public = x400_host_has_address(x, &next->address);
    else if (find_accepted_public(x, p, &hosts, remote, &next->address) ||
             x400_find_public_source(x, &hosts, remote, &next->address))
        next->is_bound = next->is_public = true;
}

void x400_choose_source(struct x400 *x, const struct x400_profile *p, const struct io_addr *remote,
                        struct x400_sources *out)
{
    struct x400_source *next = &out->next;

    *out = (struct x400_sources){.count = 0};
    if (!choose_kept(x, p, remote, next)) {
        choose_configured(x, p, remote, out);
    } else if (mta_node_ops(x->mta)->shares_queues) {
        add_possible(out, &next->address); /* The queue follows this address to its node. */
        return;
    }
    if (!next->is_bound || connector_is_every_address(&next->address)) {
        /* Without a route the address remains unknown. */
        if (x->io->ops->source_for(x->io, remote, &out->of_kernel))
            next->address = out->of_kernel;
        next->is_bound = false;
    }
    if (p->prefers_public_source)
        prefer_public(x, p, remote, out);
    if (next->address.u.any.sa_family == remote->u.any.sa_family)
        add_possible(out, &next->address);
}

struct x400_source x400_next_source(struct x400 *x, const struct x400_profile *p,
                                    const struct io_addr *remote)
{
    struct x400_sources sources;

    x400_choose_source(x, p, remote, &sources);
    return sources.next;
}

const char *x400_why_not_connected(const struct x400_source *source, const struct io_addr *remote,
                                   int error)
{
    if (source->is_bound && !is_same_family(&source->address, remote))
        return "local-address is not in the same family (IPv4 or IPv6) as this remote host";
    return x4_strerror(error);
}

/* ---- the choices of the other nodes of a cluster --------------------------------------------- */

static bool is_on_other_host(struct x400 *x, const struct io_addr *address,
                             const struct io_addr *remote)
{
    return is_same_family(address, remote) && !x400_host_has_address(x, address);
}

/* The addresses that move between the nodes of one site are in the same subnet. */
static bool are_at_different_sites(const struct io_addr *a, const struct io_addr *b)
{
    const struct io_prefix subnet = {.addr = *a, .bits = a->u.any.sa_family == AF_INET ? 24 : 64};

    return is_same_family(a, b) && !io_prefix_holds(&subnet, b);
}

bool x400_has_source_per_site(struct x400 *x, const struct x400_profile *p,
                              const struct io_addr *remote)
{
    const struct io_addr *configured;
    struct x400_public_hosts hosts = {.count = 0};
    json_t *names;

    if (!mta_node_ops(x->mta)->shares_queues || !p->prefers_public_source)
        return false;
    if (p->peer.is_gateway || x400_configured_sources(x, p, &configured) > 0)
        return false;
    /* Unlike x400_public_hosts(), this includes the addresses of the sites' NAT routers. */
    names = conf_public_hosts(mta_directory(x->mta), p->stack);
    JSON_FOR(name, names)
        x400_add_public_host(x, json_string_value(name), &hosts);
    json_decref(names);
    for (unsigned i = 0; i < hosts.count; i++) {
        if (!is_on_other_host(x, &hosts.address[i].addr, remote))
            continue;
        for (unsigned k = 0; k < hosts.count; k++) {
            if (are_at_different_sites(&hosts.address[i].addr, &hosts.address[k].addr))
                return true;
        }
    }
    return false;
}

/* The node of a standby site may never have run, so it has not published its choice. */
static void add_other_sites(struct x400_connector *c, const struct io_addr *remote,
                            struct x400_sources *sources)
{
    struct x400_public_hosts hosts;

    x400_public_hosts(c->x, &c->profile, remote, &hosts);
    for (unsigned i = 0; i < hosts.count; i++) {
        if (is_on_other_host(c->x, &hosts.address[i].addr, remote))
            add_possible(sources, &hosts.address[i].addr);
    }
}

static void print_prefix(const struct x400_connector *c, char prefix[ADDRESS_PREFIX_SIZE])
{
    snprintf(prefix, ADDRESS_PREFIX_SIZE, ADDRESS_SOURCE_FORMAT,
             (int64_t)(mta_hash(slice_str(c->base.queue->dn)) & INT32_MAX));
}

void x400_publish_sources(struct x400_connector *c, struct buf *list)
{
    const struct x400_source_check *check = x400_check_source(c);
    const struct io_addr *const choices[] = {&check->of_kernel, &check->of_public_hosts};
    char prefix[ADDRESS_PREFIX_SIZE];

    for (size_t i = 0; i < sizeof(choices) / sizeof(choices[0]); i++) {
        if (choices[i]->u.any.sa_family == AF_UNSPEC)
            continue;
        print_prefix(c, prefix);
        address_list_add(list, prefix, choices[i]);
    }
}

/* The rows of stopped nodes count too, so that a restart does not change the connection details. */
void x400_keep_published_addresses(struct x400 *x, const struct store_poll *poll)
{
    buf_reset(&x->node.all_addresses);
    for (size_t i = 0; i < poll->node_count; i++)
        buf_slice(&x->node.all_addresses, poll->nodes[i].state.addresses);
}

static void add_published_sources(const struct x400_connector *c, struct x400_sources *sources)
{
    struct slice list = buf_view(&c->x->node.all_addresses);
    char prefix[ADDRESS_PREFIX_SIZE];
    struct io_addr address;

    print_prefix(c, prefix);
    while (address_list_next(&list, prefix, &address))
        add_possible(sources, &address);
}

void x400_list_sources(struct x400_connector *c, struct x400_sources *out)
{
    const struct io_addr *remote;

    *out = (struct x400_sources){.count = 0};
    if (c->profile.has_local_address && !connector_is_every_address(&c->profile.local_address)) {
        add_possible(out, &c->profile.local_address);
        return;
    }
    for (unsigned i = 0; (remote = x400_address_at(&c->profile, i)) != NULL; i++) {
        struct x400_sources one;

        x400_choose_source(c->x, &c->profile, remote, &one);
        for (unsigned k = 0; k < one.count; k++)
            add_possible(out, &one.possible[k]);
        if (x400_has_source_per_site(c->x, &c->profile, remote))
            add_other_sites(c, remote, out);
    }
    add_published_sources(c, out);
}
