/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the connector that leads to a gateway which has not named it itself. */
#include "management/gateways/known.h"

#include "conf/directory/gateway.h"
#include "mta/routing/routes.h"

#include <stdio.h>

static bool leads_to_a_server(const struct directory *directory, const char *connector)
{
    const struct conf_object *object = directory_find(directory, connector), *server = NULL;

    while (object && (server = directory_next(directory, CONF_SERVER, server))) {
        if (slice_eq_nocase(slice_str(conf_str(server, "mta-name")),
                            slice_str(conf_str(object, "remote-mta-name"))))
            return true;
    }
    return false;
}

/* The configuration does not say which connector leads to a gateway. It is taken to be the best one
 * for some Internet address, whether that connector works at present or not. */
void gateway_find_connector(struct mta *mta, const struct conf_object *gateway,
                            struct known_gateway *k)
{
    struct mta_route_explained route = {.count = 0};
    struct or_address to;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    *k->routed = '\0';
    if (!conf_gateway_sample_address(mta_directory(mta), gateway, &arena, &to) &&
        !mta_route_explain(mta, &(struct mta_route_question){&to}, &arena, &route) && route.count &&
        route.candidate[0].matched)
        snprintf(k->routed, sizeof(k->routed), "%s", route.candidate[0].connector);
    k->is_elsewhere = *k->routed && leads_to_a_server(mta_directory(mta), k->routed);
    arena_free(&arena);
}

/* Several AFTN gateways may serve the same addresses, so routing cannot tell their connectors
 * apart. Until one has spoken, its connector is taken to have the name that its setup gives. */
void gateway_find_aftn_connector(const struct directory *directory, const struct conf_object *site,
                                 struct known_gateway *k)
{
    const struct conf_object *o = NULL;

    *k->routed = '\0';
    while ((o = directory_next(directory, CONF_CONNECTOR, o))) {
        const struct slice name = slice_str(conf_dn_leaf(o->dn));

        if (conf_dn_is_below(o->dn, site->dn) && slice_has_prefix(name, "to ") &&
            slice_eq_nocase(slice_from(name, strlen("to ")), slice_str(conf_dn_leaf(k->dn))))
            snprintf(k->routed, sizeof(k->routed), "%s", o->dn);
    }
}
