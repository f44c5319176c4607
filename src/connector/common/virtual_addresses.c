/* SPDX-License-Identifier: Apache-2.0 */
/* Claims and releases the virtual addresses of a cluster (virtual_addresses.h). */
#include "connector/common/virtual_addresses.h"

#include "base/units.h"
#include "connector/common/kind.h"

enum {
    /* keepalived counts as stopped if it has not asked about an address for this long. */
    ASKED_MS = 10 * SECOND_MS,
    /* If a released address has not arrived after MOVE_MS, keepalived cannot move it here. The
     * holder rejects binds meanwhile, so we ask again only after REST_MS. */
    MOVE_MS = 8 * SECOND_MS,
    REST_MS = 10 * MINUTE_MS,
};

static int index_of(const struct virtual_addresses *list, const struct io_addr *address)
{
    for (unsigned i = 0; i < list->count; i++) {
        if (io_addr_same_host(&list->item[i].address, address))
            return (int)i;
    }
    return -1;
}

static bool is_ready(const struct connectors *all, const struct virtual_address *v)
{
    return mta_node_state(all->mta) == MTA_NODE_READY && !v->is_node_broken;
}

/* ---- at each poll ---------------------------------------------------------------------------- */

static void read_other_nodes(const struct connectors *all, struct virtual_address *v,
                             const struct store_poll *poll)
{
    v->is_held_elsewhere = v->is_wanted_elsewhere = v->has_successor = false;
    for (const struct store_node *node = poll->nodes; node < poll->nodes + poll->node_count;
         node++) {
        if (node->dead || node->epoch == store_epoch(mta_store(all->mta)))
            continue;
        if (mta_node_state_of(node->state.flags) == MTA_NODE_READY)
            v->has_successor = true;
        if (address_list_has(node->state.addresses, ADDRESS_HELD, &v->address))
            v->is_held_elsewhere = true;
        if (address_list_has(node->state.addresses, ADDRESS_WANTED, &v->address))
            v->is_wanted_elsewhere = true;
    }
}

/* A frozen node keeps its addresses, because the database may have failed for all nodes. If it has
 * failed only for this node, the others declare this node dead and claim them. */
static bool should_release(const struct connectors *all, const struct virtual_address *v)
{
    const enum mta_node_state state = mta_node_state(all->mta);

    if (!v->is_here)
        return false;
    if (state == MTA_NODE_DRAINING || state == MTA_NODE_WRONG_CLOCK || v->is_node_broken)
        return true;
    return state == MTA_NODE_READY && v->is_wanted_elsewhere && !v->is_own;
}

static bool is_in_use(const struct connectors *all, const struct io_addr *address)
{
    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->uses_address && k->kind->uses_address(k->state, address))
            return true;
    }
    return false;
}

static void release_if_idle(struct connectors *all, struct virtual_address *v)
{
    if (!v->is_released)
        v->kept_at = connectors_now(all);
    /* Another node may already be taking a released address, so later use must not revoke that. */
    v->is_released = should_release(all, v) && (v->is_released || !is_in_use(all, &v->address));
    if (!v->is_released)
        return;
    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->leave_address)
            k->kind->leave_address(k->state, &v->address);
    }
}

static void ask_for_own_address(const struct connectors *all, struct virtual_address *v)
{
    const int64_t now = connectors_now(all);

    if (!v->is_wanted || v->is_held_elsewhere || v->is_here)
        v->free_since = 0;
    else if (!v->free_since)
        v->free_since = now;
    else if (now - v->free_since >= MOVE_MS)
        v->rest_until = now + REST_MS;
    v->is_wanted = v->is_own && !v->is_here && is_ready(all, v) && now >= v->rest_until;
}

void virtual_addresses_review(struct connectors *all, const struct store_poll *poll)
{
    struct virtual_addresses *list = &all->virtual_addresses;

    for (unsigned i = list->count; i-- > 0;) {
        struct virtual_address *v = &list->item[i];

        if (connectors_now(all) - v->asked_at > ASKED_MS) {
            *v = list->item[--list->count];
            continue;
        }
        v->is_here = connector_has_address(all->io, &v->address, v->is_here);
        read_other_nodes(all, v, poll);
        release_if_idle(all, v);
        ask_for_own_address(all, v);
    }
}

void virtual_addresses_publish(const struct connectors *all, struct buf *published)
{
    const struct virtual_addresses *list = &all->virtual_addresses;

    for (const struct virtual_address *v = list->item; v < list->item + list->count; v++) {
        if (v->is_here && !v->is_released)
            address_list_add(published, ADDRESS_HELD, &v->address);
        if (v->is_wanted)
            address_list_add(published, ADDRESS_WANTED, &v->address);
    }
}

bool virtual_addresses_are_leaving(const struct connectors *all)
{
    const struct virtual_addresses *list = &all->virtual_addresses;

    for (const struct virtual_address *v = list->item; v < list->item + list->count; v++) {
        if (v->is_here && v->has_successor && connectors_now(all) < v->kept_at + MOVE_MS)
            return true;
    }
    return false;
}

bool virtual_address_is_released(const struct connectors *all, const struct io_addr *address)
{
    const int i = index_of(&all->virtual_addresses, address);

    return i >= 0 && all->virtual_addresses.item[i].is_released;
}

bool virtual_address_is_held_elsewhere(const struct connectors *all, const struct io_addr *address)
{
    const int i = index_of(&all->virtual_addresses, address);

    return i >= 0 && all->virtual_addresses.item[i].is_held_elsewhere;
}

/* ---- keepalived's question ------------------------------------------------------------------- */

/* Returns NULL if there are too many addresses. */
static struct virtual_address *find_or_add(struct virtual_addresses *list,
                                           const struct io_addr *address)
{
    const int i = index_of(list, address);

    if (i >= 0)
        return &list->item[i];
    if (list->count == CONNECTOR_STACK_ADDRESSES)
        return NULL;
    /* Until the next poll, we must assume that another node is using the address. */
    list->item[list->count] =
        (struct virtual_address){.address = *address, .is_held_elsewhere = true};
    return &list->item[list->count++];
}

enum connector_claim connectors_claim_address(struct connectors *all, const struct io_addr *address,
                                              bool is_own, bool is_node_broken)
{
    struct virtual_address *v = find_or_add(&all->virtual_addresses, address);

    if (!v)
        return CLAIM_TOO_MANY;
    v->asked_at = connectors_now(all);
    v->is_own = is_own;
    v->is_node_broken = is_node_broken;
    v->is_here = connector_has_address(all->io, address, v->is_here);
    if (!is_ready(all, v))
        return CLAIM_NOT_READY;
    if (v->is_here)
        return v->is_released ? CLAIM_RELEASED : CLAIM_HELD;
    if (v->is_held_elsewhere || (v->is_wanted_elsewhere && !is_own))
        return CLAIM_ELSEWHERE;
    return CLAIM_FREE;
}
