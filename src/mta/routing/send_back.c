/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether mail may return to the gateway from which it came (send_back.h). */
#include "mta/routing/send_back.h"

#include "mta/routing/candidates.h"
#include "mta/routing/swim_targets.h"

/* Returns the gateway of this class behind the connector `from`, provided that the connector is one
 * of the cheapest of these routes. */
static const struct conf_object *gateway_on_main_route(const struct mta_settings *s,
                                                       const struct route_match *routes,
                                                       enum conf_class_id id, const char *from)
{
    const struct conf_object *gateway = directory_next(s->directory, id, NULL);

    for (; gateway; gateway = directory_next(s->directory, id, gateway)) {
        const char *connector = conf_str(gateway, "connector");

        if (connector && conf_dn_equal(connector, from))
            break;
    }
    if (!gateway)
        return NULL;
    for (size_t i = 0; i < routes->count && routes->rows[i].cost == routes->rows->cost; i++) {
        if (conf_dn_equal(s->next_hops[routes->rows[i].target].dn, from))
            return gateway;
    }
    return NULL;
}

static bool may_return_to_circuit(const struct mta_settings *s, const struct route_match *letters,
                                  const struct mta_route_query *query)
{
    const struct conf_object *gateway =
        gateway_on_main_route(s, letters, CONF_AFTN_GATEWAY, query->from);
    const char *whom = gateway ? conf_enum_name(gateway, "send-back") : "none";

    if (strcmp(whom, "own-stations") == 0)
        return mta_names_location(letters->rows) && mta_is_in_domain(query->to, &s->identity.gdi);
    return strcmp(whom, "all") == 0;
}

/* A message does not return to the target of its own originator, which may lead to the system that
 * has just passed it to us. A report ends at the gateway. */
static int may_return_to_swim(const struct mta *mta, const struct route_match *routes,
                              const struct mta_route_query *query)
{
    const struct conf_object *gateway =
        gateway_on_main_route(mta->settings, routes, CONF_SWIM_GATEWAY, query->from);
    const char *target, *own_target = NULL;
    int error;

    if (!gateway)
        return 0;
    if (query->report)
        return 1;
    error = mta_swim_target(mta, gateway, query->to, &target);
    if (!error && query->sent_as)
        error = mta_swim_target(mta, gateway, &query->sent_as->originator.address, &own_target);
    if (error || !target)
        return error;
    return !own_target || strcmp(target, own_target) != 0;
}

/* If Internet mail is forwarded to the Internet and fails there, the gateway reports that to an
 * originator who is behind the same gateway. The report becomes a DSN, which cannot bounce. */
static bool is_report_on_forwarded_mail(const struct mta_settings *s,
                                        const struct route_match *routes,
                                        const struct mta_route_query *query)
{
    return query->report && gateway_on_main_route(s, routes, CONF_GATEWAY, query->from);
}

int mta_may_send_back(const struct mta *mta, const struct mta_matches *matches,
                      const struct mta_route_query *query)
{
    if (matches->longest && may_return_to_circuit(mta->settings, matches->longest, query))
        return 1;
    if (is_report_on_forwarded_mail(mta->settings, matches->all.items, query))
        return 1;
    return mta->settings->has_swim_gateway ? may_return_to_swim(mta, matches->all.items, query) : 0;
}
