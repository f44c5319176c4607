/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the objects that companion services handle, and the connectors of gateways (served.h). */
#include "conf/directory/index/served.h"

#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/index.h"
#include "conf/directory/unchanged.h"
#include "route/route.h"

const struct side_program *conf_served_by(const struct conf_object *object)
{
    for (const struct side_program *p = side_programs; p < side_programs + side_program_count;
         p++) {
        if (!p->class_name || strcmp(p->class_name, object->class_->name) != 0)
            continue;
        if (!p->wanted_by || x4_json_flag(object->json, p->wanted_by))
            return p;
    }
    return NULL;
}

const struct conf_object *conf_next_served(const struct directory *directory,
                                           const struct conf_object *after)
{
    return directory_next_of(directory, CONF_MARK_SERVED, after);
}

const struct conf_object *conf_gateway_behind(const struct directory *directory,
                                              const struct conf_object *connector)
{
    const unsigned classes = 1u << CONF_GATEWAY | CONF_AIR_GATEWAY_CLASSES;

    for (const struct conf_object *o = NULL; (o = directory_next_of(directory, classes, o));) {
        if (directory_follow(directory, o, "connector") == connector)
            return o;
    }
    return NULL;
}

static bool connects_to(const struct conf_object *connector, const char *mta_name)
{
    return slice_eq_nocase(slice_str(x4_json_text(connector->json, "remote-mta-name")),
                           slice_str(mta_name));
}

static bool leads_to_a_server(const struct directory *directory,
                              const struct conf_object *connector)
{
    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_SERVER, o));)
        if (connects_to(connector, conf_str(o, "mta-name")))
            return true;
    return false;
}

bool conf_gateway_is_elsewhere(const struct directory *directory, const struct conf_object *gateway,
                               const struct conf_object *server)
{
    const struct conf_object *connector = directory_follow(directory, gateway, "connector");

    if (!connector)
        return false;
    return leads_to_a_server(directory, connector) ||
           !conf_dn_is_below(x4_json_text_or(connector->json, "stack", ""), server->dn);
}

/* Finds the connector with the best route to an Internet address. A default route (one that matches
 * even an empty address) normally leads to a partner, and is ignored unless it leads to another of
 * our MTAs. */
static const char *routed_connector(const struct directory *directory,
                                    const struct conf_object *site,
                                    const struct conf_object *gateway)
{
    struct route_matches routes = {.count = 0};
    struct route_matches defaults = {.count = 0};
    const struct conf_object *o = NULL;
    struct route_table *table = NULL;
    int error = route_table_new(&table);
    struct or_address to;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (uint32_t n = 0; (o = directory_next_within(directory, site, CONF_CONNECTOR, o)); n++) {
        const bool is_detour = leads_to_a_server(directory, o);
        const json_t *spaces = conf_value(o, "address-spaces");
        const json_t *row;

        for (size_t i = 0; !error && (row = json_array_get(spaces, i)); i++)
            error = route_table_add(table, slice_str(x4_json_text(row, "space")),
                                    is_detour ? ROUTE_COST_MAX : (unsigned)x4_json_int(row, "cost"),
                                    n, NULL);
    }
    if (!error)
        error = route_table_seal(table);
    if (!error)
        error = conf_gateway_sample_address(directory, gateway, &arena, &to);
    if (!error)
        error = route_match(table, &(struct or_address){.ddas.count = 0}, &arena, &defaults);
    if (!error)
        error = route_match(table, &to, &arena, &routes);
    if (!error) {
        for (uint32_t n = 0; routes.count && n <= routes.items[0].rows[0].target; n++)
            o = directory_next_within(directory, site, CONF_CONNECTOR, o);
    }
    route_table_free(&table);
    arena_free(&arena);
    if (!o)
        return NULL;
    if (routes.count > defaults.count || leads_to_a_server(directory, o))
        return o->dn;
    return NULL;
}

bool conf_implied_connector_may_differ(const struct directory *before,
                                       const struct directory *after,
                                       const struct conf_object *gateway)
{
    const struct conf_object *old = directory_find(before, gateway->dn);
    struct or_address old_sample, sample;
    struct arena arena;
    bool is_same;

    if (!directory_is_unchanged(before, after, CONF_TRANSFER_CLASSES))
        return true;
    if (gateway->class_->id != CONF_GATEWAY)
        return false;
    /* An alias or a mapping can change the address that routed_connector() routes. */
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_same = conf_gateway_sample_address(before, old, &arena, &old_sample) == X4_OK &&
              conf_gateway_sample_address(after, gateway, &arena, &sample) == X4_OK &&
              or_address_equal(&old_sample, &sample);
    arena_free(&arena);
    return !is_same;
}

/* Stored configurations rely on this rule, so it must not change. */
const char *conf_implied_connector(const struct directory *directory,
                                   const struct conf_object *gateway)
{
    const struct conf_object *site = directory_above(directory, gateway, CONF_SITE);
    const struct conf_object *o = NULL;
    const char *name = conf_dn_leaf(gateway->dn);

    if (!site)
        return NULL;
    if (gateway->class_->id == CONF_GATEWAY)
        return routed_connector(directory, site, gateway);
    /* Several AFTN or SWIM gateways may serve the same addresses, so match the connector by name
     * instead of by route. */
    while ((o = directory_next_within(directory, site, CONF_CONNECTOR, o))) {
        const char *leaf = conf_dn_leaf(o->dn);
        const bool has_default_name = strncmp(leaf, "to ", 3) == 0 && conf_dn_equal(leaf + 3, name);

        if (connects_to(o, name) || has_default_name)
            return o->dn;
    }
    return NULL;
}
