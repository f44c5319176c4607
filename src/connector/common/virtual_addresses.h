/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a virtual address of an active/active cluster may move to another node
 * (docs/internals/active.md, "Virtual addresses").
 *
 * keepalived gives all nodes the same priority, so an address stays where it is. It asks each node
 * every second whether the node *claims* the address, and raises that node's priority if so. A node
 * claims an address only if no live node holds it. A node that drains, or that holds the address of
 * another ready node, *releases* the address as soon as no transfer is using it. The node then
 * rejects binds at that address, and no longer publishes it as held.
 *
 * Only addresses about which keepalived asks are ever released. Times are monotonic. */
#pragma once

#include "connector/common/address_list.h"
#include "connector/common/stack.h"
#include "store/shared.h"

struct connectors;

/* An association that has been idle for this long does not keep its address in place. */
enum { VIRTUAL_ADDRESS_IDLE_MS = 3000 };

struct virtual_address {
    struct io_addr address;
    /* From keepalived's last question. */
    int64_t asked_at;
    bool is_own; /* This node normally has the address. */
    bool is_node_broken;
    /* From the last poll. */
    bool is_here, is_held_elsewhere, is_wanted_elsewhere;
    bool has_successor; /* Another node is ready, and could take the address. */
    bool is_released, is_wanted;
    int64_t kept_at;    /* the last poll at which the address was not released */
    int64_t free_since; /* since when we could have taken the wanted address; 0: it is held */
    int64_t rest_until; /* we do not ask for the address again before this time */
};

struct virtual_addresses {
    struct virtual_address item[CONNECTOR_STACK_ADDRESSES];
    unsigned count;
};

/* Releases addresses and asks for them, according to a poll of the cluster. */
void virtual_addresses_review(struct connectors *all, const struct store_poll *poll);
/* Adds the addresses that this node holds or wants to the list that it publishes. */
void virtual_addresses_publish(const struct connectors *all, struct buf *list);
/* Returns true if a node that is stopping still has an address that another node will soon take.
 * The node must wait for that, or after a quick restart it would accept transfers just as the
 * address leaves. */
bool virtual_addresses_are_leaving(const struct connectors *all);
bool virtual_address_is_released(const struct connectors *all, const struct io_addr *address);
bool virtual_address_is_held_elsewhere(const struct connectors *all, const struct io_addr *address);
