/* SPDX-License-Identifier: Apache-2.0 */
/* Detects that a partner may not know a connector's source address, and works out the fix. A
 * partner that does not know the address answers as it does to a wrong password, so only this
 * comparison can point the operator to the real cause. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"
#include "base/units.h"

#include <stdio.h>

enum { AWAIT_MS = 500, CHECK_MS = 10 * SECOND_MS };

/* Returns the public address that the partner most likely expects: one of its own family, and
 * preferably one that this host has. */
static const struct io_addr *expected_address(struct x400 *x, const struct x400_public_hosts *hosts,
                                              const struct io_addr *remote)
{
    const struct io_addr *absent = NULL;

    for (unsigned i = 0; i < hosts->count; i++) {
        const struct io_addr *address = &hosts->address[i].addr;

        if (address->u.any.sa_family != remote->u.any.sa_family)
            continue;
        if (x400_host_has_address(x, address))
            return address;
        if (!absent)
            absent = address;
    }
    return absent ? absent : &hosts->address[0].addr;
}

#define SET_FIX(mismatch, ...) snprintf((mismatch)->fix, sizeof((mismatch)->fix), __VA_ARGS__)

static void find_fix(struct x400 *x, const struct x400_profile *p,
                     const struct x400_public_hosts *hosts, const struct io_addr *remote,
                     struct x400_source_mismatch *m)
{
    const struct io_addr *expected = expected_address(x, hosts, remote);
    const char *stack = conf_dn_leaf(p->stack_dn);
    const bool is_here = x400_host_has_address(x, expected);
    struct io_addr usable;

    io_addr_print(expected, false, m->expected);
    if (expected->u.any.sa_family != remote->u.any.sa_family)
        SET_FIX(m,
                "Add %s to public-hosts of the stack %s and inform the partner, or list only the "
                "partner's %s addresses in remote-hosts",
                m->used, stack, expected->u.any.sa_family == AF_INET ? "IPv4" : "IPv6");
    else if (x400_has_source_per_site(x, p, remote) &&
             !x400_find_public_source(x, hosts, remote, &usable))
        SET_FIX(m,
                "Give this host its public address, or add %s to public-hosts of the stack %s and "
                "inform the partner. Behind NAT, set behind-nat=true there instead",
                m->used, stack);
    else if (!is_here && mta_node_ops(x->mta)->shares_queues)
        SET_FIX(m,
                "Set local-address=%s on the connector, so that the node with that address "
                "connects. Behind NAT, set behind-nat=true on the stack %s instead",
                m->expected, stack);
    else if (!is_here)
        SET_FIX(m,
                "This host does not have %s. If it is a virtual address, start it here. Behind "
                "NAT, set behind-nat=true on the stack %s",
                m->expected, stack);
    else if (p->has_local_address ||
             (mta_node_ops(x->mta)->shares_queues && x400_kept_source(x, p)))
        SET_FIX(m, "Set local-address=%s on the connector, or ask the partner to accept %s",
                m->expected, m->used);
    else if (!x400_find_public_source(x, hosts, remote, &usable))
        SET_FIX(m,
                "The partner is on another network. Set local-address on the connector: to %s if "
                "the partner can reach that address, otherwise to %s, which it must then accept",
                m->expected, m->used);
    else if (p->prefers_public_source)
        SET_FIX(m, "%s is available now, and the next connection will use it", m->expected);
    else
        SET_FIX(m,
                "Set connect-from=public-address on the stack %s, or local-address=%s on this "
                "connector only",
                stack, m->expected);
}

static bool differs_from_public(struct x400 *x, const struct x400_profile *p,
                                const struct io_addr *source, const struct io_addr *remote,
                                struct x400_source_mismatch *out)
{
    const bool is_local_gateway = io_addr_same_host(source, remote);
    struct x400_public_hosts hosts;

    if (source->u.any.sa_family == AF_UNSPEC || is_local_gateway)
        return false;
    x400_public_hosts(x, p, remote, &hosts);
    if (hosts.count == 0 || hosts.is_incomplete || x400_is_public(&hosts, source))
        return false;
    out->is_public_expected = true;
    io_addr_print(source, false, out->used);
    find_fix(x, p, &hosts, remote, out);
    return true;
}

/* Returns the source address of the last connection that the partner accepted, or "". */
static const char *last_accepted(const struct x400 *x, const struct x400_profile *p)
{
    const struct mta_queue *queue = mta_find_queue(x->mta, p->object->dn);

    return queue ? queue->flows[MTA_WAY_SOURCE].caller : "";
}

/* A partner with several addresses may be reached from a different source address for each. */
static bool has_left_accepted_address(struct x400 *x, const struct x400_profile *p,
                                      const struct io_addr *source)
{
    const struct io_addr *remote;
    struct io_addr accepted;

    if (source->u.any.sa_family == AF_UNSPEC || p->peer.is_gateway)
        return false;
    if (io_addr_parse(last_accepted(x, p), 0, &accepted) || io_addr_same_host(&accepted, source))
        return false;
    for (unsigned i = 0; (remote = x400_address_at(p, i)) != NULL; i++) {
        const struct x400_source next = x400_next_source(x, p, remote);

        if (io_addr_same_host(&next.address, &accepted))
            return false;
    }
    return true;
}

/* Until the partner has accepted a connection, it may not know our address, even the public one. */
static bool is_first_contact(const struct x400 *x, const struct x400_profile *p,
                             const struct io_addr *source, struct x400_source_mismatch *out)
{
    if (source->u.any.sa_family == AF_UNSPEC || p->peer.is_gateway || *last_accepted(x, p))
        return false;
    *out = (struct x400_source_mismatch){.is_public_expected = false};
    io_addr_print(source, false, out->used);
    if (conf_bool(p->stack, "behind-nat")) /* The partner sees the router's address. */
        snprintf(out->used, sizeof(out->used), "after NAT");
    return true;
}

bool x400_find_source_mismatch(struct x400 *x, const struct x400_profile *p,
                               const struct io_addr *source, const struct io_addr *remote,
                               struct x400_source_mismatch *out)
{
    const bool is_not_public = differs_from_public(x, p, source, remote, out);
    const bool is_per_site = x400_has_source_per_site(x, p, remote);

    if (!has_left_accepted_address(x, p, source))
        return is_not_public || is_first_contact(x, p, source, out);
    if (is_not_public && (is_per_site || strcmp(out->expected, last_accepted(x, p)) == 0))
        return true;
    out->is_public_expected = false;
    io_addr_print(source, false, out->used);
    snprintf(out->expected, sizeof(out->expected), "%s", last_accepted(x, p));
    if (is_per_site)
        SET_FIX(out, "Ask the partner to accept all hosts that x400ctl partner lists for “%s”",
                conf_dn_leaf(p->object->dn));
    else if (conf_bool(p->stack, "behind-nat")) /* The partner sees neither address. */
        SET_FIX(out, "Set local-address=%s on the connector", out->expected);
    else
        SET_FIX(out, "Set local-address=%s on the connector, or ask the partner to accept %s",
                out->expected, out->used);
    return true;
}

bool x400_connects_itself(const struct x400_profile *p)
{
    return p->schedule != CONF_NEVER && p->schedule != CONF_REMOTE_INITIATED;
}

/* Suggests the address that the partner is known to accept, if it is one of the virtual ones. */
static void suggest_fixed_source(struct x400_connector *c, const struct x400_sources *sources)
{
    struct x400_source_check *check = &c->source;
    struct io_addr chosen;

    if (io_addr_parse(last_accepted(c->x, &c->profile), 0, &chosen) ||
        !x400_is_source(sources, &chosen))
        chosen = sources->possible[0];
    if (sources->count && !io_addr_same_host(&chosen, &sources->of_kernel))
        io_addr_print(&chosen, false, check->suggested);
}

static bool is_configured(const struct x400_connector *c, const struct io_addr *address)
{
    const struct io_addr *configured;
    const unsigned count = x400_configured_sources(c->x, &c->profile, &configured);

    for (unsigned i = 0; i < count; i++) {
        if (io_addr_same_host(&configured[i], address))
            return true;
    }
    return false;
}

static void check_next_connection(struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;
    const struct io_addr *remote = x400_address_at(p, 0);
    struct x400_source_check *check = &c->source;
    struct x400_sources sources;
    bool is_kernel_choice;

    *check = (struct x400_source_check){.remote = check->remote};
    if (c->base.removed || !remote || !p->enabled || !x400_connects_itself(p))
        return;
    /* With several remote addresses, check the one that was last reached. */
    if (check->remote.u.any.sa_family != AF_UNSPEC)
        remote = &check->remote;
    x400_choose_source(c->x, p, remote, &sources);
    check->of_kernel = sources.of_kernel;
    if (sources.next.is_public && !is_configured(c, &sources.next.address))
        check->of_public_hosts = sources.next.address;
    /* The operator chose that address, and the connector's connection details list it. */
    if (p->has_local_address)
        return;
    check->differs = differs_from_public(c->x, p, &sources.next.address, remote, &check->mismatch);
    if (!mta_node_ops(c->x->mta)->shares_queues || p->peer.is_gateway)
        return;
    if (x400_has_source_per_site(c->x, p, remote)) {
        /* The public address stays on this host, so partners need not know its other addresses. */
        if (sources.next.is_public)
            check->of_kernel = (struct io_addr){.u.any.sa_family = AF_UNSPEC};
        return;
    }
    is_kernel_choice = sources.of_kernel.u.any.sa_family != AF_UNSPEC;
    check->varies = sources.count > 1 || (is_kernel_choice && !io_addr_is_loopback(remote));
    suggest_fixed_source(c, &sources);
}

const struct x400_source_check *x400_check_source(struct x400_connector *c)
{
    if (x400_now(c->x) >= c->source.due_at) {
        check_next_connection(c);
        c->source.due_at = x400_now(c->x) + (c->x->all->host_lookup_count ? AWAIT_MS : CHECK_MS);
    }
    return &c->source;
}
