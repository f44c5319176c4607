/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the examples of the routing diff in AMHS domains (route_diff.h).
 *
 * Elsewhere, an address space is represented by a made-up name. In an AMHS domain that would
 * mislead, because its mail is for AFTN stations, to which AFTN routes apply as well. The examples
 * therefore come from the address tables, and from the addresses that the configuration names. */
#include "management/impact/routes/route_diff.h"

#include "base/units.h"
#include "conf/schema/normal_form.h"
#include "route/samples.h"

#include <stdlib.h>

enum {
    LOCATION_LETTERS = AMHS_LETTERS / 2,
    CACHE_MAX = 256 * MIB,
    /* After this many comparisons, the remaining address spaces keep their made-up examples. */
    STATIONS_SCANNED = 20000000,
};

struct station {
    struct station *next;
    struct amhs_mapped mapped;
};

/* The results of letter_each_example(), with their O/R addresses. */
struct stations {
    struct arena arena;
    struct station *first, **end;
    size_t scanned;
};

/* ---- stations from the address tables -------------------------------------------------------- */

static const struct amhs_tables *tables_of(const struct route_diff *d,
                                           const struct mta_settings *settings)
{
    return conf_aftn_edition(settings->directory, d->at_ms).tables;
}

static bool map_station(struct route_diff *d, const struct mta_settings *settings,
                        const char *letters, struct arena *arena, struct amhs_mapped *out)
{
    const int error = amhs_to_or(tables_of(d, settings), slice_str(letters), arena, out);

    d->impact->is_out_of_memory |= error == X4_ENOMEM;
    return error == X4_OK;
}

static void add_station(struct route_diff *d, const char *letters)
{
    struct stations *all = d->stations;
    struct station *station = arena_alloc(&all->arena, sizeof(*station));

    if (!station) {
        d->impact->is_out_of_memory = true;
        return;
    }
    if (!map_station(d, d->impact->after, letters, &all->arena, &station->mapped))
        return;
    *all->end = station;
    all->end = &station->next;
}

/* Maps the stations when they are first needed. */
static const struct station *first_station(struct route_diff *d)
{
    if (d->stations)
        return d->stations->scanned < STATIONS_SCANNED ? d->stations->first : NULL;
    d->stations = calloc(1, sizeof(*d->stations));
    if (!d->stations) {
        d->impact->is_out_of_memory = true;
        return NULL;
    }
    arena_init(&d->stations->arena, CACHE_MAX);
    d->stations->end = &d->stations->first;
    letter_each_example(d, add_station);
    return d->stations->first;
}

void station_cache_free(struct stations **stations)
{
    if (*stations)
        arena_free(&(*stations)->arena);
    free(*stations);
    *stations = NULL;
}

/* Maps an AFTN address that begins with the address's common name or first unit. */
static bool map_attribute(struct route_diff *d, const struct or_address *address, enum or_attr attr,
                          struct amhs_mapped *out)
{
    char letters[] = "XXXXXXXX";
    struct or_attributes parts;

    if (!route_diff_is_ok(d, or_address_meaning(address, &d->texts, &parts)))
        return false;
    for (size_t i = 0; i < parts.count; i++) {
        const struct slice text = parts.items[i].text;

        if (parts.items[i].attr != attr || text.len == 0)
            continue;
        memcpy(letters, text.p, text.len < AMHS_LETTERS ? text.len : AMHS_LETTERS);
        return map_station(d, d->impact->after, letters, &d->texts, out);
    }
    return false;
}

/* ---- address spaces -------------------------------------------------------------------------- */

struct example_search {
    struct route_diff *diff;
    struct route_table *space; /* has the address space as its only row */
    struct route_space_traits traits;
    bool is_one_domain;
    struct or_address made_up;
    bool is_aftn_space;
    const char *letters;
};

static bool is_in_space(struct example_search *search, const struct or_address *address)
{
    struct route_diff *d = search->diff;
    struct route_matches matches;

    /* This is much faster than matching, and rules out most stations. */
    if (search->is_one_domain &&
        !or_domain_name_equal(&address->standard.private_domain_name,
                              &search->made_up.standard.private_domain_name))
        return false;
    arena_reset(&d->arena);
    return route_diff_is_ok(d, route_match(search->space, address, &d->arena, &matches)) &&
           matches.count > 0;
}

/* Returns true if the station has the same routes as the address space as a whole. Other samples
 * cover a station that has an AFTN route, is in a narrower space, shares its location with a local
 * recipient, or is mapped differently after the change. */
static bool is_typical(struct example_search *search, const struct mta_settings *settings,
                       const struct amhs_mapped *station)
{
    struct route_diff *d = search->diff;
    const struct or_address *address = &station->name.address;
    struct route_matches of_space;
    struct mta_matches of_station;
    struct amhs_mapped mapped;

    if (!route_diff_is_ok(d,
                          mta_match_address(settings, d->at_ms, address, &d->arena, &of_station)) ||
        !route_diff_is_ok(d, route_match(settings->routes, &search->made_up, &d->arena, &of_space)))
        return false;
    if (of_station.all.count != of_space.count || impact_find_unit(d->impact, settings, address))
        return false;
    return map_station(d, settings, station->letters, &d->arena, &mapped) &&
           or_address_equal(&mapped.name.address, address);
}

static void try_station(struct example_search *search, const struct amhs_mapped *station)
{
    struct route_diff *d = search->diff;
    const struct or_address *address = &station->name.address;
    bool names_admd;

    if (!is_in_space(search, address))
        return;
    /* A space such as "*" reaches beyond the AMHS, and a user may be in any kind of domain. */
    names_admd = or_domain_name_equal(&address->standard.administration_domain_name,
                                      &search->made_up.standard.administration_domain_name);
    if (station->rule != AMHS_BY_USER && (search->traits.names_domain || names_admd))
        search->is_aftn_space = true;
    if (!is_typical(search, d->impact->after, station) ||
        !is_typical(search, d->impact->before, station))
        return;
    search->letters = arena_str(&d->texts, slice_str(station->letters));
    d->impact->is_out_of_memory |= !search->letters;
}

static int begin_search(struct example_search *search, struct slice space, const char *made_up)
{
    struct arena *arena = &search->diff->texts;
    int error = or_address_parse(slice_str(made_up), arena, &search->made_up, NULL);

    if (!error)
        error = route_space_traits(space, arena, &search->traits);
    search->is_one_domain = search->traits.names_domain && !route_has_wildcard(space);
    if (!error)
        error = route_table_new(&search->space);
    if (!error)
        error = route_table_add(search->space, space, ROUTE_COST_MIN, 0, NULL);
    return error ? error : route_table_seal(search->space);
}

static void search_stations(struct example_search *search)
{
    struct route_diff *d = search->diff;
    struct amhs_mapped named;

    /* The space may name a station or location for which the tables have only a pattern. */
    if (map_attribute(d, &search->made_up, OR_CN, &named) ||
        map_attribute(d, &search->made_up, OR_OU, &named))
        try_station(search, &named);
    for (const struct station *s = first_station(d); s && !search->letters; s = s->next) {
        d->stations->scanned++;
        try_station(search, &s->mapped);
    }
}

bool station_find_example(struct route_diff *d, const char *space, const char *made_up,
                          const char **letters)
{
    struct example_search search = {.diff = d};

    if (tables_of(d, d->impact->after) &&
        route_diff_is_ok(d, begin_search(&search, slice_str(space), made_up)))
        search_stations(&search);
    route_table_free(&search.space);
    d->has_aftn_space |= search.is_aftn_space;
    *letters = search.letters;
    return search.is_aftn_space;
}

/* ---- the units of local recipients ----------------------------------------------------------- */

bool station_sample_unit(struct route_diff *d, const struct or_address *local,
                         const struct conf_object *cause, struct route_findings *out)
{
    const char *unit, *unit_of_station;
    struct amhs_mapped station;

    if (!map_attribute(d, local, OR_OU, &station) || station.rule == AMHS_BY_USER)
        return false;
    unit = impact_show_unit(local, OR_OU, &d->texts);
    unit_of_station = impact_show_unit(&station.name.address, OR_OU, &d->texts);
    d->impact->is_out_of_memory |= !unit || !unit_of_station;
    if (!slice_eq_nocase(slice_str(unit), slice_str(unit_of_station)))
        return false;
    d->has_aftn_space = true;
    /* With CAAS the unit is a location. With XF it is one station, usually the recipient itself. */
    if (station.rule == AMHS_BY_CAAS)
        station.letters[LOCATION_LETTERS] = '\0';
    else if (or_address_equal(local, &station.name.address))
        return true;
    *out = letter_sample_address(d, station.letters, cause);
    return true;
}

/* ---- other addresses in AMHS domains --------------------------------------------------------- */

static bool is_in_amhs_domain(struct route_diff *d, const struct or_address *address)
{
    for (const struct station *s = first_station(d); s; s = s->next) {
        const struct or_standard_attributes *station = &s->mapped.name.address.standard;

        d->stations->scanned++;
        if (or_domain_name_equal(&station->private_domain_name,
                                 &address->standard.private_domain_name) &&
            or_domain_name_equal(&station->country_name, &address->standard.country_name))
            return true;
    }
    return false;
}

/* One address is enough for each organizational unit. */
static void sample_named(struct route_diff *d, const char *text, const struct conf_object *cause)
{
    struct impact *h = d->impact;
    const struct conf_object *neighbour;
    struct impact_address a;
    const char *unit;

    arena_reset(&h->arena);
    if (conf_party_is_name(text) || !impact_read_address(h, text, &a))
        return;
    if (directory_find_address(h->after->directory, a.key) || impact_is_station(h, &a.address))
        return;
    neighbour = impact_find_unit_change(h, a.key);
    if (neighbour)
        cause = neighbour;
    unit = impact_show_unit(&a.address, OR_OU, &h->arena);
    if (!cause || !route_diff_is_new(d, unit ? arena_printf(&h->arena, "named %s", unit) : NULL))
        return;
    if (is_in_amhs_domain(d, &a.address))
        route_diff_compare(d, &(struct route_sample){SCOPE_ADDRESS, text, text, cause});
}

void station_sample_named_addresses(struct route_diff *d, const struct conf_object *cause)
{
    static const char *const attributes[] = {
        [CONF_MAILBOX] = "deputy", [CONF_LIST] = "members", [CONF_CONTACT] = "target"};
    const struct directory *directory = d->impact->after->directory;

    for (enum conf_class_id id = CONF_MAILBOX; id <= CONF_CONTACT; id++) {
        for (const struct conf_object *o = NULL; (o = directory_next(directory, id, o));) {
            const json_t *value = json_object_get(o->json, attributes[id]);

            for (size_t n = 0; value && conf_party_item(value, n); n++)
                sample_named(d, conf_party_item(value, n), cause);
            if (x4_json_text(o->json, "away-deputy"))
                sample_named(d, x4_json_text(o->json, "away-deputy"), cause);
        }
    }
}
