/* SPDX-License-Identifier: Apache-2.0 */
/* Implements connect-from=public-address. Partners recognize us by the address that we advertise,
 * but the kernel prefers the first address of an interface. So we bind outbound connections to the
 * public address, if this host has it and it belongs to the network that leads to the partner. The
 * address may be a virtual one, so a timer checks for its addition and removal. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"
#include "base/units.h"

#include <stdlib.h>

enum {
    WATCH_MS = SECOND_MS,
    INTERFACES_VALID_MS = 10, /* lets one pass over all connectors reuse the interface list */
};

/* ---- the addresses of this host -------------------------------------------------------------- */

/* If the list cannot be read, as when descriptors run out, the previous list stays in use. */
static void refresh_interfaces(struct x400 *x)
{
    struct x400_own_addresses *own = &x->own_addresses;
    struct io_interfaces fresh;

    if (x400_now(x) < own->valid_until || x->io->ops->list_interfaces(x->io, &fresh) != X4_OK)
        return;
    free(own->interfaces.items);
    own->interfaces = fresh;
    own->valid_until = x400_now(x) + INTERFACES_VALID_MS;
}

/* Returns NULL if this host does not have the address. The loopback interface has every address in
 * its subnet. */
static const struct io_interface *interface_of(const struct x400 *x, const struct io_addr *address)
{
    const struct io_interfaces *list = &x->own_addresses.interfaces;

    for (size_t i = 0; i < list->count; i++) {
        const struct io_prefix *subnet = &list->items[i].subnet;

        if (io_addr_same_host(&subnet->addr, address))
            return &list->items[i];
        if (io_addr_is_loopback(address) && io_prefix_holds(subnet, address))
            return &list->items[i];
    }
    return NULL;
}

bool x400_host_has_address(struct x400 *x, const struct io_addr *address)
{
    refresh_interfaces(x);
    return interface_of(x, address) != NULL;
}

/* ---- choosing -------------------------------------------------------------------------------- */

/* Returns true if the partner can probably reach the candidate address. routed is the address that
 * the kernel would use. A partner on a private line or a VPN usually has no route back to our
 * public address. */
static bool is_on_partners_network(const struct io_interface *candidate,
                                   const struct io_interface *routed, const struct io_addr *remote)
{
    if (io_prefix_holds(&routed->subnet, &candidate->subnet.addr))
        return true;
    if (io_addr_same_host(&routed->subnet.addr, remote))
        return true; /* The partner runs on this host. */
    if (io_prefix_holds(&routed->subnet, remote))
        return false; /* The partner is on a local subnet that does not contain the candidate. */
    if (candidate->kind == IO_INTERFACE_INTERNAL)
        return routed->kind != IO_INTERFACE_TUNNEL; /* A service address, announced by routing. */
    return strcmp(candidate->name, routed->name) == 0;
}

bool x400_find_public_source(struct x400 *x, const struct x400_public_hosts *hosts,
                             const struct io_addr *remote, struct io_addr *out)
{
    const struct io_interface *routed = NULL;
    struct io_addr kernel_choice;

    if (hosts->count == 0)
        return false;
    refresh_interfaces(x);
    if (x->io->ops->source_for(x->io, remote, &kernel_choice))
        routed = interface_of(x, &kernel_choice);
    if (routed && x400_is_public(hosts, &routed->subnet.addr)) {
        *out = routed->subnet.addr;
        return true;
    }
    for (unsigned i = 0; i < hosts->count; i++) {
        const struct io_addr *address = &hosts->address[i].addr;
        const struct io_interface *candidate = interface_of(x, address);

        if (!candidate || address->u.any.sa_family != remote->u.any.sa_family)
            continue;
        if (virtual_address_is_released(x->all, address))
            continue;
        /* With source-based routing there may be no route until the socket is bound. */
        if (!routed || is_on_partners_network(candidate, routed, remote)) {
            *out = *address;
            return true;
        }
    }
    return false;
}

/* ---- a virtual address that arrives or leaves ------------------------------------------------ */

bool x400_lacks_public_source(struct x400_connector *c)
{
    const struct io_addr *remote;

    for (unsigned i = 0; (remote = x400_address_at(&c->profile, i)) != NULL; i++) {
        if (x400_next_source(c->x, &c->profile, remote).is_public)
            return false;
    }
    return true;
}

/* A partner that refused the host's own address may accept the public one, so the connector need
 * not wait for its retry interval. */
static void retry_if_address_arrived(struct x400_connector *c)
{
    const bool awaits_retry = c->failure && x400_is_delayed(c);

    if (!awaits_retry || !c->lacked_public_source || x400_lacks_public_source(c))
        return;
    c->lacked_public_source = false;
    x400_note_event(c, X400_EV_TRY_NOW);
    connector_kick(&c->base);
}

/* TCP would notice the loss of its address only after minutes. */
static void abort_if_address_left(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector) {
        if (!a->source.is_public || a->state < X400_OPEN || a->abort_why)
            continue;
        if (!x400_host_has_address(c->x, &a->source.address))
            x400_assoc_abort(a, "the source address is no longer assigned to this host");
    }
}

void x400_watch_public_source(void *state)
{
    struct x400 *x = state;
    bool is_needed = false;

    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->base.removed || !c->profile.prefers_public_source)
            continue;
        is_needed = true;
        retry_if_address_arrived(c);
        abort_if_address_left(c);
    }
    if (is_needed)
        x->io->ops->timer_set(x->own_addresses.timer, WATCH_MS);
}
