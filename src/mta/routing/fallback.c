/* SPDX-License-Identifier: Apache-2.0 */
/* The rules for falling back to a less specific route (fallback.h). */
#include "mta/routing/fallback.h"

struct route_matches mta_onward_routes(const struct mta_settings *s,
                                       const struct route_matches *all, const char *from)
{
    struct route_matches onward = *all;

    for (size_t i = 0; i < all->count; i++) {
        if (all->items[i].group != onward.items->group)
            onward = (struct route_matches){all->items + i, all->count - i};
        for (size_t k = 0; k < all->items[i].count; k++) {
            if (!conf_dn_equal(s->next_hops[all->items[i].rows[k].target].dn, from))
                return onward;
        }
    }
    return onward;
}

bool mta_allows_fallback(const struct mta_settings *s)
{
    return strcmp(conf_enum_name(s->server, "backup-routes"), "all-matching") == 0;
}

enum conf_tls mta_fallback_tls(const struct mta_settings *s, const struct route_matches *all,
                               unsigned group)
{
    enum conf_tls strictest = CONF_TLS_OFF;

    for (size_t i = 0; i < all->count && all->items[i].group != group; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            const struct mta_next_hop *hop = &s->next_hops[all->items[i].rows[k].target];

            if (hop->tls > strictest)
                strictest = hop->tls;
        }
    }
    return strictest;
}

static const struct route_match *best_match_of(const struct mta_settings *s,
                                               const struct route_matches *all,
                                               const struct mta_next_hop *hop)
{
    for (size_t i = 0; i < all->count; i++) {
        for (size_t k = 0; k < all->items[i].count; k++) {
            if (&s->next_hops[all->items[i].rows[k].target] == hop)
                return &all->items[i];
        }
    }
    return NULL;
}

enum mta_route_role mta_route_role(const struct mta_settings *s, const struct route_matches *all,
                                   const struct mta_next_hop *hop)
{
    const struct route_match *match = best_match_of(s, all, hop);

    if (!match)
        return MTA_ROLE_NONE;
    if (match->group == all->items[0].group)
        return MTA_ROLE_MOST_SPECIFIC;
    if (!mta_allows_fallback(s))
        return MTA_ROLE_NONE;
    if (hop->tls < mta_fallback_tls(s, all, match->group))
        return MTA_ROLE_WEAKER_TLS;
    return MTA_ROLE_FALLBACK;
}
