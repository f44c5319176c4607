/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether a connector's peer may use a sender address. The originators attribute decides
 * this if it is set. Otherwise a peer may use every address that we would route to it, even as a
 * last resort, and only an address that clearly belongs elsewhere counts as spoofed. */
#include "mta/routing/name_owner.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "mta/config/blank_admd.h"
#include "mta/routing/lookalike.h"
#include "mta/routing/routes.h"
#include "mta/routing/stations.h"

struct arrival {
    struct mta *mta;
    const struct mts_envelope *envelope;
    int *error;
    const struct mta_settings *settings;
    const struct conf_object *connector;
    struct mta_next_hop hop;
    struct arena arena;
};

/* Returns true if a lookup succeeded. An address that cannot be looked up simply matches nothing;
 * only running out of memory is reported as an error. */
static bool is_ok(struct arrival *a, int error)
{
    if (error == X4_ENOMEM && !a->arena.full)
        *a->error = error;
    return !error;
}

static struct route_matches spaces_of(struct arrival *a, const struct or_address *address)
{
    struct route_matches spaces;

    if (!is_ok(a, route_match(a->settings->routes, address, &a->arena, &spaces)))
        return (struct route_matches){.count = 0};
    return spaces;
}

static struct mta_matches routes_of(struct arrival *a, const struct or_address *address)
{
    struct mta_matches routes;

    if (!is_ok(a, mta_match_recipient(a->mta, MTA_CURRENT_EDITION, address, &a->arena, &routes)))
        return (struct mta_matches){.longest = NULL};
    return routes;
}

/* Several connectors may lead to the same partner. A partner in another domain is recognized by its
 * domain, and a peer within our domain by its MTA name. */
static bool is_hop_to_peer(const struct arrival *a, const struct mta_next_hop *hop)
{
    if (hop->dn == a->hop.dn)
        return true;
    if (hop->has_domain && a->hop.trace == MTA_TRACE_EXTERNAL)
        return mts_gdi_equal(&hop->domain, &a->hop.domain);
    return hop->mta_name && slice_eq_nocase(slice_str(hop->mta_name), slice_str(a->hop.mta_name));
}

static bool leads_to_peer(const struct arrival *a, const struct route_match *space)
{
    for (size_t i = 0; i < space->count; i++) {
        const struct mta_next_hop *hop = &a->settings->next_hops[space->rows[i].target];

        if (is_hop_to_peer(a, hop))
            return true;
    }
    return false;
}

/* Returns true if the best match is more specific than a default route, which matches even an empty
 * address. */
static bool is_specific(struct arrival *a, const struct route_matches *spaces)
{
    return spaces->count > spaces_of(a, &(struct or_address){.ddas.count = 0}).count;
}

/* Returns the connector of a gateway that connects to us directly, or NULL if another MTA relays
 * the gateway's mail. */
static const struct conf_object *direct_connector(const struct arrival *a,
                                                  const struct conf_object *gateway)
{
    const struct directory *d = a->settings->directory;
    const struct conf_object *connector = directory_follow(d, gateway, "connector");

    if (!connector || conf_gateway_is_elsewhere(d, gateway, a->settings->server))
        return NULL;
    return connector;
}

static bool is_same_peer(const struct arrival *a, const struct conf_object *connector)
{
    return slice_eq_nocase(slice_str(conf_str(connector, "remote-mta-name")),
                           slice_str(a->hop.mta_name));
}

/* Returns the gateway object if the peer is an Internet gateway, otherwise NULL. Such a gateway
 * relays mail from our own users, whom the mail server has authenticated. */
static const struct conf_object *find_internet_gateway(struct arrival *a)
{
    const struct directory *d = a->settings->directory;

    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_GATEWAY, o));) {
        struct route_matches spaces = {.count = 0};
        const struct conf_object *own = direct_connector(a, o);
        struct or_address sample;

        if (own && is_same_peer(a, own))
            return o;
        if (!own && is_ok(a, conf_gateway_sample_address(d, o, &a->arena, &sample)))
            spaces = spaces_of(a, &sample);
        if (is_specific(a, &spaces) && leads_to_peer(a, &spaces.items[0]))
            return o;
    }
    return NULL;
}

/* An AFTN or SWIM gateway sends mail from the address of its control position. If we have no
 * direct connector to the gateway, this mail may arrive over any connector that does not specify
 * another domain. */
static bool is_from_control_position(struct arrival *a, const struct or_name *name)
{
    const struct directory *d = a->settings->directory;
    const struct conf_object *o = NULL;
    const struct conf_object *mailbox;
    struct mta_party position;

    if (a->hop.trace == MTA_TRACE_EXTERNAL)
        return false;
    while ((o = directory_next_of(d, CONF_AIR_GATEWAY_CLASSES, o))) {
        const struct conf_object *own = direct_connector(a, o);

        if (own && !is_same_peer(a, own))
            continue;
        if (!is_ok(a, mta_party_read(d, o, conf_str(o, "control-position"), &a->arena, &position)))
            continue;
        if (or_address_equal(&position.name.address, &name->address))
            return true;
        if (is_ok(a, mta_find_mailbox(a->mta, &name->address, &mailbox)) && mailbox &&
            mailbox == position.object)
            return true;
    }
    return false;
}

static bool is_peer_in_own_domain(const struct arrival *a)
{
    const struct mts_gdi *own = &a->settings->identity.gdi;

    if (a->hop.has_domain)
        return a->hop.trace != MTA_TRACE_EXTERNAL;
    return mts_trace_ends_with(&a->envelope->trace, own) &&
           !mta_has_only_foreign_spaces(a->connector, own);
}

/* Returns true if the peer is a server of this site, or has a route for a part of our domain. */
static bool is_configured_as_own_mta(const struct arrival *a)
{
    const struct directory *d = a->settings->directory;
    const struct mts_gdi *own = &a->settings->identity.gdi;
    const struct route_home home = {own->country.value, own->admd.value, own->prmd.value};

    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_SERVER, o));) {
        if (slice_eq_nocase(slice_str(conf_str(o, "mta-name")), slice_str(a->hop.mta_name)))
            return true;
    }
    for (size_t i = 0; i < conf_count(a->connector, "address-spaces"); i++) {
        const char *space = conf_item(a->connector, "address-spaces", i);

        if (route_space_names_domain(slice_str(space), &home))
            return true;
    }
    return false;
}

/* The peer writes the trace itself, so without remote-gdi the configuration must confirm it. */
static bool may_relay_for(const struct arrival *a, const struct conf_object *gateway)
{
    const struct conf_object *via = directory_follow(a->settings->directory, gateway, "connector");

    if (!is_peer_in_own_domain(a))
        return false;
    return a->hop.has_domain || (via && is_same_peer(a, via)) || is_configured_as_own_mta(a);
}

/* An AFTN or SWIM gateway also has reasons to send in a local user's name, for example when its
 * operator diverts a message. Its mail may pass another MTA of our domain on the way here. */
static bool is_own_gateway(struct arrival *a)
{
    const struct directory *d = a->settings->directory;
    const struct conf_object *o = NULL;

    while ((o = directory_next_of(d, CONF_AIR_GATEWAY_CLASSES, o))) {
        const struct conf_object *own = direct_connector(a, o);

        if (own ? is_same_peer(a, own) : may_relay_for(a, o))
            return true;
    }
    return find_internet_gateway(a) != NULL;
}

/* MTAs in our own domain may relay mail from each other and from their partners, regardless of our
 * own routes to those senders. */
static bool is_from_other_site(struct arrival *a, bool is_in_own_domain)
{
    const bool is_inside = is_peer_in_own_domain(a);

    if (is_in_own_domain)
        return is_inside || a->hop.own_domain_beyond || find_internet_gateway(a);
    return is_inside && !mts_trace_begins_with(&a->envelope->trace, &a->settings->identity.gdi) &&
           !find_internet_gateway(a);
}

static bool is_in_domain_of(const struct mta_next_hop *hop, const struct or_address *address)
{
    return hop->has_domain && mta_is_in_domain(address, &hop->domain);
}

static const struct conf_object *remote_owner(struct arrival *a, const struct or_address *address)
{
    const struct mta_settings *s = a->settings;
    const bool is_in_own_domain = mta_is_in_domain(address, &s->identity.gdi);
    const struct mta_matches routes = routes_of(a, address);
    const struct route_matches spaces = routes.all;
    const struct mta_next_hop *best =
        spaces.count ? &s->next_hops[spaces.items[0].rows[0].target] : NULL;

    for (size_t i = 0; i < spaces.count; i++) {
        if (leads_to_peer(a, &spaces.items[i]))
            return NULL;
    }
    /* All AFTN circuits are in our domain, but each may send only for its own stations. */
    if (best && is_in_own_domain && routes.longest && a->hop.by_letters)
        return directory_find(s->directory, best->dn);
    if (is_in_domain_of(&a->hop, address) || is_from_other_site(a, is_in_own_domain))
        return NULL;
    /* The peer of a default route owns only the addresses in its own domain. */
    if (best && (is_specific(a, &spaces) || is_in_domain_of(best, address)))
        return directory_find(s->directory, best->dn);
    return is_in_own_domain ? s->server : NULL;
}

/* Returns true if the sender is in the connector's originators. Notices that a gateway
 * sends from the control position to itself are always allowed. */
static bool is_allowed_originator(struct arrival *a, const struct or_name *name)
{
    const struct ber_list *recipients = &a->envelope->recipients;
    const int found = conf_has_sender(a->settings->directory, a->connector, "originators",
                                      &name->address, &a->mta->settings->senders[0]);

    if (found < 0)
        *a->error = found;
    if (found)
        return true;
    if (recipients->count != 1)
        return false;
    return is_from_control_position(a, name) &&
           or_address_equal(&BER_ITEM(*recipients, struct mts_recipient, 0)->name.address,
                            &name->address);
}

/* An AFTN station at the same location as our mailboxes belongs to the peer only if one of its
 * explicit routes leads there (stations.h). */
static bool is_station_of_peer(struct arrival *a, const struct or_address *address)
{
    struct mta_matches routes;

    if (!is_ok(a, mta_match_unassigned(a->mta, MTA_CURRENT_EDITION, address, &a->arena, &routes)))
        return false;
    for (size_t i = 0; i < routes.all.count; i++) {
        if (leads_to_peer(a, &routes.all.items[i]))
            return true;
    }
    return false;
}

static const struct conf_object *local_owner(struct arrival *a, const struct mta_party *party)
{
    if (find_internet_gateway(a))
        return NULL;
    if (!party->object && is_station_of_peer(a, &party->name.address))
        return NULL;
    return a->settings->server;
}

/* A default route does not entitle a peer to an address that resembles a local user's. Another site
 * of the domain, however, may have a user of the same name. */
static bool imitates_local_sender(struct arrival *a, const struct mta_party *party)
{
    const struct conf_object *imitated;

    if (!is_ok(a, mta_find_imitated(a->mta, party, &imitated)) || !imitated)
        return false;
    return !is_in_domain_of(&a->hop, &party->name.address) && !is_from_other_site(a, true);
}

static const struct conf_object *find_owner(struct arrival *a, const struct or_name *name,
                                            struct mta_party party)
{
    const struct mta_settings *s = a->settings;
    const struct conf_object *owner;
    struct mta_verdict contact;
    bool is_local;

    /* Mail from a contact really comes from its target, so check the target address. */
    if (mta_party_forwards(&party, &contact) &&
        !is_ok(a, mta_party_read(s->directory, party.object, contact.deputy, &a->arena, &party)))
        return s->server;
    /* Fast path: the existing key shows that most senders are outside our organizational units. */
    is_local = party.object || directory_find_unit(s->directory, party.key);
    if (is_local && !party.object)
        is_ok(a, mta_is_unassigned(a->mta, &party.name.address, &is_local));
    if (conf_count(a->connector, "originators")) {
        if (is_allowed_originator(a, name))
            return NULL;
        return is_local ? s->server : a->connector;
    }
    if (is_local)
        owner = local_owner(a, &party);
    else if (imitates_local_sender(a, &party))
        owner = s->server;
    else
        owner = remote_owner(a, &party.name.address);
    return owner && !is_from_control_position(a, name) ? owner : NULL;
}

const struct conf_object *mta_name_owner(struct mta_work *w, const struct conf_object *connector,
                                         const struct or_name *name)
{
    struct arrival a = {w->mta, mta_work_envelope(w), &w->error, w->mta->settings, connector};
    const struct conf_object *owner;

    mta_describe_next_hop(w->mta, connector->dn, &a.hop);
    arena_init(&a.arena, LIMIT_ENVELOPE_ARENA);
    owner = find_owner(&a, name, mta_work_party(w, name));
    arena_free(&a.arena);
    return owner;
}

static int find_local_sender(struct mta *mta, const struct mta_party *party,
                             const struct conf_object **out)
{
    int error;

    *out = party->object;
    if (mta_party_is_list(party))
        return X4_OK;
    error = mta_find_mailbox(mta, &party->name.address, out);
    return error || *out ? error : mta_find_imitated(mta, party, out);
}

const struct conf_object *mta_local_sender(struct mta_work *w, const struct or_name *name)
{
    const struct mta_party party = mta_work_party(w, name);
    const struct conf_object *sender;
    const int error = find_local_sender(w->mta, &party, &sender);

    if (error)
        w->error = error;
    return sender;
}

bool mta_is_own_gateway(struct mta_work *w, const struct conf_object *connector)
{
    struct arrival a = {w->mta, mta_work_envelope(w), &w->error, w->mta->settings, connector};
    bool is_gateway;

    mta_describe_next_hop(w->mta, connector->dn, &a.hop);
    arena_init(&a.arena, LIMIT_ENVELOPE_ARENA);
    is_gateway = is_own_gateway(&a);
    arena_free(&a.arena);
    return is_gateway;
}

bool mta_connector_refuses_spoofing(const struct conf_object *connector)
{
    return conf_count(connector, "originators") > 0;
}

static const char *find_refusal(struct arrival *a, const struct mta_party *party)
{
    const struct conf_object *sender;
    bool is_quarantined;

    if (!is_ok(a, find_local_sender(a->mta, party, &sender)))
        return NULL;
    is_quarantined = sender && !is_own_gateway(a);
    if (!is_quarantined && !mta_connector_refuses_spoofing(a->connector))
        return NULL;
    if (!find_owner(a, &party->name, *party))
        return NULL;
    return is_quarantined ? MTA_ORIGINATOR_IS_LOCAL : MTA_ORIGINATOR_REFUSED;
}

int mta_connector_refuses_originator(struct mta *mta, const char *dn,
                                     const struct mts_envelope *envelope, const char **why)
{
    const struct directory *directory = mta->settings->directory;
    int error = X4_OK;
    struct arrival a = {mta, envelope, &error, mta->settings, directory_find(directory, dn)};
    struct mta_party party;

    *why = NULL;
    if (!a.connector)
        return X4_OK;
    mta_describe_next_hop(mta, dn, &a.hop);
    arena_init(&a.arena, LIMIT_ENVELOPE_ARENA);
    if (is_ok(&a, mta_find_party(mta->settings, &envelope->originator, &a.arena, &party)))
        *why = find_refusal(&a, &party);
    arena_free(&a.arena);
    return error;
}

int mta_check_spoofed_relay(struct mta *mta, const struct mta_next_hop *hop,
                            const struct or_address *to)
{
    int error = X4_OK;
    struct arrival a = {.error = &error, .settings = mta->settings, .hop = *hop};
    const struct conf_object *gateway;

    arena_init(&a.arena, LIMIT_ENVELOPE_ARENA);
    gateway = find_internet_gateway(&a);
    if (gateway)
        error = conf_gateway_check_open(a.settings->directory, gateway, to, &a.arena);
    arena_free(&a.arena);
    return error;
}
