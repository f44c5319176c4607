/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes and names the destinations that have no route (unrouted.h). */
#include "mta/routing/unrouted.h"

#include "mta/work/work.h"

bool mta_lacks_route(struct mta *mta, const struct or_address *to)
{
    const struct mta_route_query query = {.to = to, .from = "", .exclude = ""};
    const struct conf_object *near = NULL;
    struct mta_route route;

    if (or_address_absent(to))
        return false;
    if (mta->local.find_near(mta->local.ctx, to, &near) == X4_OK && near)
        return false;
    route = mta_find_route(mta, &query);
    return !route.queue && route.why == MTA_ROUTE_UNKNOWN;
}

const char *mta_destination_text(const struct mta *mta, const struct or_address *to,
                                 struct arena *arena)
{
    const struct or_standard_attributes *s = &to->standard;
    struct or_address destination = {
        .standard = {.country_name = s->country_name,
                     .administration_domain_name = s->administration_domain_name,
                     .private_domain_name = s->private_domain_name}};
    const bool is_own_domain = mta_is_in_domain(to, &mta->settings->identity.gdi);
    struct buf text;

    /* One route normally serves all organizations of another private domain. */
    if (is_own_domain || !s->private_domain_name.which)
        destination.standard.organization_name = s->organization_name;
    if (is_own_domain)
        destination.standard.organizational_unit_names = s->organizational_unit_names;
    buf_init(&text, LIMIT_EVENT_TEXT);
    or_address_print(s->country_name.which ? &destination : to, OR_TEXT_A, &text);
    return arena_keep_str(arena, &text);
}
