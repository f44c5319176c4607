/* SPDX-License-Identifier: Apache-2.0 */
/* Narrows the routes of the AFTN stations in our own domain and at the locations of our mailboxes.
 */
#include "mta/routing/stations.h"

#include "conf/directory/index/served.h"
#include "mta/config/blank_admd.h"
#include "mta/core/state.h"
#include "mta/routing/routes.h"

static bool is_air_gateway(const struct mta_settings *s, const struct mta_next_hop *hop)
{
    const struct conf_object *gateway = NULL;

    while ((gateway = directory_next_of(s->directory, CONF_AIR_GATEWAY_CLASSES, gateway))) {
        const char *connector = conf_str(gateway, "connector");

        if (connector && conf_dn_equal(connector, hop->dn))
            return true;
    }
    return false;
}

/* Returns true for an AFTN route to a whole region, whose main connector leads to a centre in
 * another domain. */
static bool is_regional(const struct mta_settings *s, const struct route_match *route,
                        size_t domain_letters)
{
    const struct mta_next_hop *hop = &s->next_hops[route->rows->target];

    if (!mta_is_by_letters(route->rows) || route->rows->space.len >= domain_letters)
        return false;
    if (hop->own_domain_beyond || conf_bool(s->server, "share-address-space"))
        return false;
    return hop->trace == MTA_TRACE_EXTERNAL && !is_air_gateway(s, hop);
}

static void remove_regional_routes(const struct mta_settings *s, const struct or_address *to,
                                   struct mta_matches *m)
{
    if (!m->longest || !mta_is_in_domain(to, &s->identity.gdi))
        return;
    for (size_t i = m->all.count; i-- > 0;) {
        if (is_regional(s, &m->all.items[i], m->domain_letters))
            mta_matches_remove(m, i);
    }
}

int mta_match_recipient(const struct mta *mta, int64_t at_ms, const struct or_address *to,
                        struct arena *arena, struct mta_matches *out)
{
    const struct mta_settings *s = mta->settings;
    const bool needs_clock = at_ms == MTA_CURRENT_EDITION && s->letter_tables;
    const int error = mta_match_address(s, needs_clock ? mta_wall(mta) : at_ms, to, arena, out);

    if (!error)
        remove_regional_routes(s, to, out);
    return error;
}

/* If the station's location has a route, only location routes apply. Otherwise any route for its
 * AFTN prefix or its domain applies. A wider address space would cause a loop. */
static void keep_explicit_routes(struct mta_matches *m)
{
    const bool has_location = m->longest && mta_names_location(m->longest->rows);

    for (size_t i = m->all.count; i-- > 0;) {
        const struct route_match *route = &m->all.items[i];
        const bool is_explicit =
            has_location ? mta_names_location(route->rows) : !mta_is_wide_space(route);

        if (!is_explicit)
            mta_matches_remove(m, i);
    }
}

int mta_match_unassigned(const struct mta *mta, int64_t at_ms, const struct or_address *to,
                         struct arena *arena, struct mta_matches *out)
{
    struct or_address filled;
    int result = mta_fill_blank_admd(mta->settings, to, &filled);

    *out = (struct mta_matches){.longest = NULL};
    if (result > 0)
        to = &filled;
    if (result >= 0)
        result = mta_has_aftn_address(mta->settings, at_ms ? at_ms : mta_wall(mta), to);
    if (result <= 0)
        return result;
    result = mta_match_recipient(mta, at_ms, to, arena, out);
    if (result == X4_OK)
        keep_explicit_routes(out);
    return result;
}

int mta_match_prefix(const struct mta *mta, int64_t at_ms, struct slice prefix, struct arena *arena,
                     struct mta_matches *out)
{
    const int error = mta_match_letters(mta->settings, at_ms, prefix, arena, out);

    /* A prefix that is shorter than that of the sample's domain covers other domains too. */
    if (error || prefix.len < out->domain_letters)
        return error;
    remove_regional_routes(mta->settings, out->sample, out);
    if (out->is_among_mailboxes)
        keep_explicit_routes(out);
    return X4_OK;
}
