/* SPDX-License-Identifier: Apache-2.0 */
/* Works out the hosts for the connection details of one connector. A partner uses these hosts both
 * to recognize our connections and to connect to us. If it can do both with our source addresses,
 * the details list nothing else, because some partners take only the first host. */
#include "connector/x400/calling/calling.h"

#include "base/json.h"
#include "conf/directory/edit/partner_sheet.h"

struct details {
    struct x400_connector *connector;
    struct x400_sources sources;
    bool is_listed[X400_SOURCES_MAX]; /* by one of the public hosts in `hosts` */
    bool is_public[X400_SOURCES_MAX];
    json_t *hosts;  /* those that stand for our source addresses */
    json_t *others; /* the other public hosts */
};

static bool has_source_in_family(const struct x400_sources *sources, const struct io_addr *address)
{
    for (unsigned i = 0; i < sources->count; i++) {
        if (sources->possible[i].u.any.sa_family == address->u.any.sa_family)
            return true;
    }
    return false;
}

/* A partner that is known by a host name may get an address in the other family at any time. */
static bool may_change_family(const struct x400_profile *p)
{
    for (unsigned i = 0; i < p->host_count && !p->has_local_address; i++) {
        if (!p->host[i].is_prefix)
            return true;
    }
    return false;
}

static bool stands_for_sources(const struct details *d, const struct x400_public_hosts *host)
{
    bool has_source = false;

    if (host->is_incomplete)
        return false;
    for (unsigned i = 0; i < host->count; i++) {
        const struct io_addr *address = &host->address[i].addr;

        if (x400_is_source(&d->sources, address))
            has_source = true;
        else if (has_source_in_family(&d->sources, address))
            return false;
    }
    return has_source || may_change_family(&d->connector->profile);
}

static void sort_public_host(struct details *d, json_t *name)
{
    struct x400_public_hosts host = {.count = 0};
    bool is_listed;

    x400_add_public_host(d->connector->x, json_string_value(name), &host);
    is_listed = stands_for_sources(d, &host);
    json_array_append(is_listed ? d->hosts : d->others, name);
    for (unsigned i = 0; i < d->sources.count; i++) {
        if (!x400_is_public(&host, &d->sources.possible[i]))
            continue;
        d->is_public[i] = true;
        d->is_listed[i] |= is_listed;
    }
}

/* Returns true if the operator has chosen the address for this partner, and we listen there. */
static bool is_chosen_for_partner(const struct x400_connector *c, const struct io_addr *address)
{
    const struct connector_stack *stack = connector_stack_find(c->x->all, c->profile.stack_dn);

    if (!stack || !c->profile.has_local_address)
        return false;
    for (unsigned i = 0; i < stack->profile.local_count; i++) {
        const struct io_addr *local = &stack->profile.local[i];

        if (local->u.any.sa_family != address->u.any.sa_family)
            continue;
        if (connector_is_every_address(local) || io_addr_same_host(local, address))
            return true;
    }
    return false;
}

static json_t *address_json(const struct io_addr *address)
{
    char text[IO_ADDR_TEXT];

    io_addr_print(address, false, text);
    return json_string(text);
}

static bool has_known_sources(const struct x400_profile *p)
{
    if (!p->stack || conf_bool(p->stack, "behind-nat"))
        return false;
    return p->has_local_address || x400_connects_itself(p);
}

json_t *x400_partner_hosts(struct connector *base)
{
    struct x400_connector *c = x400_connector_of(base);
    struct details d = {.connector = c};
    json_t *public_hosts, *sources;
    bool is_reached_at_sources = true;

    if (!has_known_sources(&c->profile))
        return NULL;
    x400_list_sources(c, &d.sources);
    if (d.sources.count == 0)
        return NULL;
    d.hosts = json_array();
    d.others = json_array();
    sources = json_array();
    public_hosts = conf_public_hosts(mta_directory(c->x->mta), c->profile.stack);
    JSON_FOR(name, public_hosts)
        sort_public_host(&d, name);
    json_decref(public_hosts);
    for (unsigned i = 0; i < d.sources.count; i++) {
        const struct io_addr *source = &d.sources.possible[i];

        json_array_append_new(sources, address_json(source));
        if (!d.is_listed[i])
            json_array_append_new(d.hosts, address_json(source));
        if (!d.is_public[i] && !is_chosen_for_partner(c, source))
            is_reached_at_sources = false;
    }
    return json_pack("{s:o, s:o, s:o, s:b}", "sources", sources, "hosts", d.hosts, "others",
                     d.others, "suffices", is_reached_at_sources);
}
