/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the routing diff that concerns aliases from the LDAP sync (route_diff.h). Mail for
 * such an alias goes to the gateway if its O/R address has no other route
 * (mta/routing/synced_aliases.h). Adding or removing an alias therefore changes a route, and any
 * other route that matches the address diverts the person's mail. */
#include "management/impact/routes/route_diff.h"

#include "conf/directory/index/gateway.h"
#include "conf/schema/dn.h"
#include "route/samples.h"

/* Parses the O/R address of an alias. Returns false if the alias is NULL, is not from the sync, or
 * belongs to a local recipient. Resets h->arena. */
static bool read_alias(struct impact *h, const struct mta_settings *settings,
                       const struct conf_object *alias, struct impact_address *out)
{
    arena_reset(&h->arena);
    if (!alias || !conf_value(alias, "source"))
        return false;
    if (!impact_read_address(h, conf_str(alias, "or-address"), out))
        return false;
    return !directory_find_address(settings->directory, out->key);
}

/* Returns NULL if no gateway can deliver to the Internet address of the alias. */
static const struct conf_object *find_gateway(struct route_diff *d,
                                              const struct mta_settings *settings,
                                              const struct or_address *address)
{
    const struct conf_object *gateway;

    route_diff_is_ok(
        d, conf_gateway_of_synced_alias(settings->directory, address, &d->impact->arena, &gateway));
    return gateway;
}

static void sample_alias(struct route_diff *d, const struct conf_object *alias,
                         const struct conf_object *cause)
{
    const char *address = conf_str(alias, "or-address");

    route_diff_compare(d, &(struct route_sample){SCOPE_ADDRESS, address, address, cause});
}

/* ---- new aliases whose mail does not arrive -------------------------------------------------- */

static bool query_router(struct route_diff *d, struct mta_offline_router *router,
                         const struct or_address *to, struct mta_offline_route *out)
{
    const struct mta_offline_message message = {.to = to, .at_ms = d->at_ms};

    return route_diff_is_ok(d, mta_offline_route(router, &message, &d->impact->arena, out));
}

static bool leads_to_gateway(struct route_diff *d, const struct mta_next_hop *hop,
                             const struct conf_object *gateway)
{
    struct impact *h = d->impact;
    struct mta_offline_route route;
    struct or_address sample_address;
    const int error =
        conf_gateway_sample_address(h->after->directory, gateway, &h->arena, &sample_address);

    h->is_out_of_memory |= error == X4_ENOMEM;
    return !error && query_router(d, d->after, &sample_address, &route) &&
           route_diff_find_chosen(d, &route, hop->dn);
}

/* Returns true if mail sent through the chosen connector reaches the owner of the address. */
static bool reaches_person(struct route_diff *d, const struct or_address *address,
                           const struct mta_offline_candidate *chosen)
{
    struct impact *h = d->impact;
    const struct conf_object *gateway = find_gateway(d, h->after, address);
    struct route_space_traits traits = {.names_domain = true};

    if (gateway && leads_to_gateway(d, chosen->hop, gateway))
        return true;
    /* A partner's user may have an Internet address in a domain of the gateway. With any other
     * Internet address, replies to that user's mail would go to somebody else. */
    if (impact_domain_distance(h, address) != 0)
        return !gateway;
    /* Users in our own domain may be on another MTA, if there is a specific route to them or the
     * address space is shared. */
    if (!mta_is_by_letters(chosen->row))
        route_diff_is_ok(d, route_space_traits(chosen->row->space, &h->arena, &traits));
    return traits.names_domain || traits.names_part || impact_space_is_shared(h->after);
}

/* Aliases form a group if they are in the same unit, their mail takes the same route, and their
 * Internet addresses are on the same side of the gateway. */
static const char *group_of(struct route_diff *d, const struct mta_settings *settings,
                            const struct or_address *address, const struct mta_offline_route *route)
{
    struct impact *h = d->impact;
    const char *unit = impact_show_unit(address, OR_OU, &h->arena);
    const char *connector = route->chosen.count ? route->chosen.items->hop->dn : "";
    const bool is_on_internet = find_gateway(d, settings, address) != NULL;
    const char *group =
        unit ? arena_printf(&h->arena, "%s %s %d", unit, connector, is_on_internet) : NULL;

    h->is_out_of_memory |= !group;
    return group ? group : "";
}

/* Returns the groups that existed before the change, as the keys of an object. */
static json_t *find_old_groups(struct route_diff *d)
{
    struct impact *h = d->impact;
    const struct conf_object *alias = NULL;
    json_t *groups = json_object();
    struct mta_offline_route route;
    struct impact_address a;

    while ((alias = directory_next(h->before->directory, CONF_ALIAS, alias))) {
        const char *group;

        if (!read_alias(h, h->before, alias, &a) || !query_router(d, d->before, &a.address, &route))
            continue;
        group = group_of(d, h->before, &a.address, &route);
        h->is_out_of_memory |= json_object_set_new_nocheck(groups, group, json_true()) != 0;
    }
    return groups;
}

/* Returns true if mail for the O/R address of a synced alias will not reach its owner. */
static bool is_unreachable(struct route_diff *d, const struct conf_object *alias,
                           struct impact_address *a, struct mta_offline_route *route)
{
    if (!read_alias(d->impact, d->impact->after, alias, a) ||
        !query_router(d, d->after, &a->address, route))
        return false;
    if (route->recipient)
        return false;
    return route->chosen.count == 0 || !reaches_person(d, &a->address, route->chosen.items);
}

static void warn_of_alias(struct impact *h, const struct conf_object *alias,
                          const struct mta_offline_route *route)
{
    const char *address = conf_str(alias, "or-address");

    if (route->chosen.count)
        impact_report(h, IMPACT_LEADS_NOWHERE, alias,
                      "mail for its O/R address %s is routed to the connector %s, not to the "
                      "gateway. Correct the address in the directory, or add its organization or "
                      "unit to the address-spaces of the connector for this recipient",
                      address, conf_dn_leaf(route->chosen.items->hop->dn));
    else
        impact_report(
            h, IMPACT_LEADS_NOWHERE, alias,
            "mail for its O/R address %s bounces. The Internet address must be in one of your mail "
            "server's domains, not in a gateway domain, and the gateway must have a connector",
            address);
}

/* Warns only about aliases that start a new group. Once an operator has confirmed the warning,
 * later syncs can add people to the same unit without confirmation. */
static void check_new_aliases(struct route_diff *d, const struct conf_diff *diff)
{
    struct impact *h = d->impact;
    json_t *old_groups = NULL;

    for (size_t i = 0; i < diff->count; i++) {
        const struct conf_object *alias = diff->items[i].after;
        struct mta_offline_route route;
        struct impact_address a;
        const char *group;

        if (diff->items[i].class_->id != CONF_ALIAS || !is_unreachable(d, alias, &a, &route))
            continue;
        if (!old_groups) {
            old_groups = find_old_groups(d);
            /* Repeat the lookup, because find_old_groups() has reset the arena. */
            if (!is_unreachable(d, alias, &a, &route))
                continue;
        }
        group = group_of(d, h->after, &a.address, &route);
        if (!json_object_get(old_groups, group) &&
            !impact_join_warning(h, IMPACT_LEADS_NOWHERE, group, alias))
            warn_of_alias(h, alias, &route);
    }
    json_decref(old_groups);
}

/* ---- samples --------------------------------------------------------------------------------- */

void alias_sample_changes(struct route_diff *d, const struct conf_diff *diff)
{
    struct impact *h = d->impact;
    struct impact_address a;

    for (size_t i = 0; i < diff->count; i++) {
        const struct conf_diff_item *item = &diff->items[i];

        if (item->class_->id != CONF_ALIAS)
            continue;
        if (read_alias(h, h->before, item->before, &a))
            sample_alias(d, item->before, item->before);
        if (read_alias(h, h->after, item->after, &a))
            sample_alias(d, item->after, item->after);
    }
    check_new_aliases(d, diff);
}

void alias_sample_units(struct route_diff *d, const struct conf_object *cause)
{
    struct impact *h = d->impact;
    const struct conf_object *alias = NULL;

    while ((alias = directory_next(h->after->directory, CONF_ALIAS, alias))) {
        const struct conf_object *recipient;
        struct impact_address a;
        const char *unit;

        if (!read_alias(h, h->after, alias, &a) ||
            directory_find(h->before->directory, alias->dn) != alias)
            continue;
        recipient = impact_find_unit_change(h, a.key);
        if (!recipient && !cause)
            continue;
        if (!find_gateway(d, h->before, &a.address) && !find_gateway(d, h->after, &a.address))
            continue;
        unit = impact_show_unit(&a.address, OR_OU, &h->arena);
        if (route_diff_is_new(d, unit ? arena_printf(&h->arena, "aliases %s", unit) : NULL))
            sample_alias(d, alias, recipient ? recipient : cause);
    }
}
