/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the source addresses that are configured with local-address and local-addresses. In a
 * cluster such addresses move between hosts, so this file also determines which of them this node
 * has. A connector's queue then moves to a node that has its address, and associations whose
 * address has been removed from this host are aborted. */
#include "connector/x400/calling/calling.h"

#include "base/error.h"

enum { MOVE_MS = 15 * 1000 }; /* how long a queue waits for an address that no node has */

unsigned x400_configured_sources(const struct x400 *x, const struct x400_profile *p,
                                 const struct io_addr **out)
{
    const struct connector_stack *s =
        p->has_local_address ? NULL : connector_stack_find(x->all, p->stack_dn);

    *out = s ? s->profile.source : &p->local_address;
    return s ? s->profile.source_count : p->has_local_address;
}

bool x400_find_sole_source(const struct x400 *x, const struct x400_profile *p, struct io_addr *out)
{
    const struct mta_queue *queue = mta_find_queue(x->mta, p->object->dn);

    /* Our own gateways accept every address, so their mail need not wait for one to move. */
    if (!queue || p->has_local_address || p->peer.is_gateway || p->ignores_kept_source)
        return false;
    return queue->flows[MTA_WAY_SOURCE].is_sole_source &&
           io_addr_parse(queue->flows[MTA_WAY_SOURCE].caller, 0, out) == X4_OK;
}

const struct io_addr *x400_kept_source(const struct x400 *x, const struct x400_profile *p)
{
    const struct io_addr *source;
    const unsigned count = x400_configured_sources(x, p, &source);
    struct io_addr sole;

    if (count < 2 || !x400_find_sole_source(x, p, &sole))
        return NULL;
    for (unsigned i = 0; i < count; i++) {
        if (io_addr_same_host(&source[i], &sole))
            return &source[i];
    }
    return NULL;
}

static bool has_several_sources(const struct x400_connector *c, const struct io_addr *like)
{
    const struct io_addr *source;
    const unsigned count = x400_configured_sources(c->x, &c->profile, &source);
    unsigned of_family = 0;

    for (unsigned i = 0; i < count; i++)
        of_family += source[i].u.any.sa_family == like->u.any.sa_family;
    return of_family > 1;
}

void x400_source_was_accepted(struct x400_connector *c, const struct io_addr *source)
{
    const bool is_cluster = mta_node_ops(c->x->mta)->shares_queues;
    const bool varies = is_cluster && has_several_sources(c, source);
    /* An operator who clears local-address wants the connector to use any address. */
    const bool is_sole_source = !varies && !c->profile.has_local_address;

    /* A test from another node, or a connection in the other address family, changes nothing. */
    if (is_cluster && x400_kept_source(c->x, &c->profile))
        return;
    mta_flow_set_source(c->x->mta, &c->base.queue->flows[MTA_WAY_SOURCE], source, is_sole_source);
}

static bool is_among(const struct io_addr *address, struct slice list)
{
    return address_list_has(list, ADDRESS_HELD, address);
}

bool x400_node_has_address(const struct x400 *x, const struct io_addr *address)
{
    return is_among(address, buf_view(&x->node.addresses));
}

bool x400_drop_absent_source(struct x400 *x, struct x400_profile *p)
{
    const struct io_addr *kept = x400_kept_source(x, p);

    if (!mta_node_ops(x->mta)->shares_queues)
        return false;
    if (!p->has_local_address) {
        p->ignores_kept_source = kept && !connector_has_address(x->io, kept, false);
        return p->ignores_kept_source;
    }
    p->has_local_address = connector_has_address(x->io, &p->local_address, false);
    return !p->has_local_address;
}

bool x400_can_call_from(void *connector, struct slice addresses)
{
    const struct x400_connector *c = connector;
    const struct io_addr *source;
    const unsigned count = x400_configured_sources(c->x, &c->profile, &source);
    const struct io_addr *kept = x400_kept_source(c->x, &c->profile);

    if (kept)
        return is_among(kept, addresses);
    for (unsigned i = 0; i < count; i++) {
        if (is_among(&source[i], addresses))
            return true;
    }
    return count == 0;
}

/* ---- as they come and go --------------------------------------------------------------------- */

struct address_check {
    struct buf here, elsewhere;
};

static void try_address(struct x400 *x, struct address_check *s, const struct io_addr *address)
{
    if (virtual_address_is_released(x->all, address))
        return;
    if (connector_has_address(x->io, address, x400_node_has_address(x, address)))
        address_list_add(&s->here, ADDRESS_HELD, address);
    else
        address_list_add(&s->elsewhere, ADDRESS_HELD, address);
}

static bool is_tried(const struct address_check *s, const struct io_addr *address)
{
    return is_among(address, buf_view(&s->here)) || is_among(address, buf_view(&s->elsewhere));
}

static void try_all(struct x400 *x, struct address_check *s)
{
    LIST_FOR(struct connector_stack, stack, &x->all->stacks, link) {
        const struct connector_stack_profile *p = &stack->profile;

        for (unsigned i = 0; i < p->source_count; i++) {
            if (!is_tried(s, &p->source[i]))
                try_address(x, s, &p->source[i]);
        }
    }
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->base.removed)
            continue;
        if (c->profile.has_local_address && !is_tried(s, &c->profile.local_address))
            try_address(x, s, &c->profile.local_address);
        x400_publish_sources(c, &s->here);
    }
    virtual_addresses_publish(x->all, &s->here);
}

/* Aborts the associations whose address has left this machine. TCP would notice only after minutes,
 * and meanwhile they would keep a queue here or count against a limit. */
static void abort_stranded(struct x400 *x, struct slice elsewhere)
{
    LIST_FOR(struct x400_assoc, a, &x->associations, link) {
        struct io_addr local;

        if (a->state >= X400_OPEN && link_local_addr(&a->tcp_link, &local) &&
            is_among(&local, elsewhere))
            x400_assoc_abort(a, "the local IP address is no longer assigned to this host");
    }
}

/* A node that is draining keeps its address until its transfers have ended. */
static int64_t patience_for_address(const struct x400_connector *c)
{
    const struct x400_profile *p = &c->profile;
    const struct io_addr *only =
        p->has_local_address ? &p->local_address : x400_kept_source(c->x, p);

    if (only && virtual_address_is_held_elsewhere(c->x->all, only))
        return MOVE_MS + connectors_stop_timeout_ms(c->x->all);
    return MOVE_MS;
}

void x400_follow_address(struct x400_connector *c)
{
    struct x400_queue_home *r = &c->home;

    if (!mta_node_ops(c->x->mta)->shares_queues || c->base.removed || !mta_is_home(c->base.queue)) {
        r->address_until = 0;
    } else if (!x400_can_call_from(c, buf_view(&c->x->node.addresses))) {
        if (!r->address_until)
            r->address_until = x400_now(c->x) + patience_for_address(c);
    } else if (r->address_until) {
        r->address_until = 0;
        x400_note_event(c, X400_EV_TRY_NOW);
    }
}

void x400_sources_update(struct x400 *x)
{
    struct buf *known = &x->node.addresses;
    struct address_check s;

    buf_init(&s.here, known->max);
    buf_init(&s.elsewhere, known->max);
    try_all(x, &s);
    if (!s.here.error && !slice_eq(buf_view(&s.here), buf_view(known)) &&
        mta_node_set_addresses(x->mta, buf_view(&s.here)) == X4_OK) {
        buf_reset(known);
        buf_slice(known, buf_view(&s.here));
        abort_stranded(x, buf_view(&s.elsewhere));
    }
    buf_free(&s.here);
    buf_free(&s.elsewhere);
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->home.address_until)
            connector_kick(&c->base);
    }
}
