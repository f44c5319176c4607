/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a sender address that a reader would take for that of a local mailbox or list. The
 * directory finds only exact addresses, so the sender is looked up with each selection of its
 * units and names. */
#include "mta/routing/lookalike.h"

#include "base/limits.h"
#include "conf/directory/index/parties.h"
#include "mta/core/state.h"
#include "mta/routing/routes.h"
#include "mta/routing/stations.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"

enum { UNITS = 4 };

/* Returns the bit that selects a unit or a name, and 0 for other attributes. */
static unsigned bit_of(const struct or_attribute *item)
{
    if (item->attr == OR_OU)
        return item->index < UNITS ? 1u << item->index : 0;
    return item->attr >= OR_CN && item->attr <= OR_Q ? 1u << (UNITS + item->attr - OR_CN) : 0;
}

/* Looks up the domain and organization together with the selected attributes. */
static int find_selection(const struct mta_settings *s, const struct or_attributes *all,
                          unsigned selection, struct arena *arena, const struct conf_object **out)
{
    struct or_attributes kept = {arena_array(arena, all->count, sizeof(*all->items)), 0};
    struct or_name name = {.directory_name = SLICE_NONE};
    struct mta_party party;
    bool names_person = false;
    int error;

    if (!kept.items)
        return X4_ENOMEM;
    for (size_t i = 0; i < all->count; i++) {
        struct or_attribute item = all->items[i];

        if (item.attr >= OR_OU && !(selection & bit_of(&item)))
            continue;
        if (item.attr == OR_OU) /* Close the gaps that omitted units leave. */
            item.index = (unsigned)__builtin_popcount(selection & (bit_of(&item) - 1));
        names_person |= item.attr == OR_CN || item.attr == OR_S;
        kept.items[kept.count++] = item;
    }
    if (!names_person)
        return X4_OK;
    error = or_address_build(&kept, arena, &name.address);
    if (!error)
        error = mta_party_of(s->directory, &name, arena, &party);
    if (!error && party.object && party.object->class_->id != CONF_CONTACT)
        *out = party.object;
    return error == X4_ENOMEM ? error : X4_OK;
}

static int find_contained(const struct mta_settings *s, const struct or_address *address,
                          struct arena *arena, const struct conf_object **out)
{
    struct or_attributes all;
    unsigned present = 0;
    int error = or_address_meaning(address, arena, &all);

    for (size_t i = 0; !error && i < all.count; i++)
        present |= bit_of(&all.items[i]);
    for (unsigned selection = present; selection && !error && !*out;
         selection = (selection - 1) & present) {
        struct arena scratch;

        arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
        error = find_selection(s, &all, selection, &scratch, out);
        arena_free(&scratch);
    }
    return error;
}

/* Sets *is_routed if a reply would leave by a route for that very domain, or for a part of it. A
 * route for a whole country, or a default route, does not show that the address exists. */
static int test_routes(struct mta *mta, const struct or_address *address, struct arena *arena,
                       bool *is_routed)
{
    struct mta_matches routes;
    bool is_unassigned;
    int error = mta_is_unassigned(mta, address, &is_unassigned);

    if (error || is_unassigned)
        return error;
    error = mta_match_recipient(mta, MTA_CURRENT_EDITION, address, arena, &routes);
    for (size_t i = 0; !error && i < routes.all.count; i++)
        *is_routed |= routes.longest || routes.all.items[i].extent != ROUTE_WIDE;
    return error;
}

/* A country has several numbers, of X.121 and of ISO 3166, and readers know none of them. */
static bool may_be_same_country(struct slice a, struct slice b)
{
    return or_text_is_digits(a) || or_text_is_digits(b);
}

int mta_find_imitated(struct mta *mta, const struct mta_party *party,
                      const struct conf_object **out)
{
    const struct mta_settings *s = mta->settings;
    struct or_address address = party->name.address;
    struct or_standard_attributes *standard = &address.standard;
    bool is_in_own_domain, is_routed = false;
    struct arena arena;
    int error;

    *out = NULL;
    if (party->object)
        return X4_OK;
    if (may_be_same_country(standard->country_name.value, s->identity.gdi.country.value))
        standard->country_name = s->identity.gdi.country;
    is_in_own_domain = mta_is_in_domain(&address, &s->identity.gdi);
    /* Mailboxes may also have addresses in other domains. */
    if (!is_in_own_domain && !directory_find_within(s->directory, party->key, DIRECTORY_LEVEL_PRMD))
        return X4_OK;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = test_routes(mta, &party->name.address, &arena, &is_routed);
    if (!error && !is_routed)
        error = find_contained(s, &party->name.address, &arena, out);
    if (!error && !is_routed && !*out && is_in_own_domain) {
        standard->administration_domain_name = s->identity.gdi.admd;
        error = find_contained(s, &address, &arena, out);
    }
    if (error != X4_ENOMEM || arena.full) /* An address that cannot be looked up matches nothing. */
        error = X4_OK;
    arena_free(&arena);
    return error;
}
