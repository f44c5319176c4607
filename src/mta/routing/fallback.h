/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether mail may fall back to a less specific route, such as the default route, when none
 * of its most specific routes can take it. The MTA behind such a route may not know the recipient,
 * and may not be trusted with the mail. Fallback therefore needs backup-routes=all-matching on the
 * server, and never lowers the TLS policy. These functions read only the settings. */
#pragma once

#include "mta/config/settings.h"

/* The role of a connector among the routes that match an address. */
enum mta_route_role {
    MTA_ROLE_MOST_SPECIFIC,
    MTA_ROLE_FALLBACK,
    MTA_ROLE_NONE,       /* backup-routes forbids fallback, or the connector does not match */
    MTA_ROLE_WEAKER_TLS, /* not a fallback, because a more specific route has stricter TLS */
};

/* Returns the routes without the most specific ones that lead only back to the inbound connector
 * `from`. That MTA has passed the mail on to us, so the next routes are its main routes, and not a
 * fallback. This lets several MTAs that share an address space form a chain. */
struct route_matches mta_onward_routes(const struct mta_settings *s,
                                       const struct route_matches *all, const char *from);
bool mta_allows_fallback(const struct mta_settings *s);
/* Returns the TLS policy that a connector of this group of routes needs at least, which is the
 * strictest policy among the more specific routes. */
enum conf_tls mta_fallback_tls(const struct mta_settings *s, const struct route_matches *all,
                               unsigned group);
/* `hop` must point into s->next_hops. */
enum mta_route_role mta_route_role(const struct mta_settings *s, const struct route_matches *all,
                                   const struct mta_next_hop *hop);
