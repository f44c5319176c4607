/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the sample addresses of the routing diff from the changed objects (route_diff.h): the
 * address spaces of connectors that differ, the units in which the first local address appears or
 * the last one disappears, and the local addresses themselves. A change that affects none of these
 * costs one pass over the connectors, and no route lookups. */
#include "management/impact/routes/route_diff.h"

#include "conf/directory/index/address_index.h"
#include "conf/schema/dn.h"
#include "mta/routing/routes.h"
#include "route/samples.h"

/* Limits on the work for a very large change. Each changed address space is always sampled. */
enum {
    OVERLAPS_SAMPLED = 256,  /* limit for each address space */
    ROWS_SCANNED = 10000000, /* total limit for all overlap searches */
    ADDRESSES_SAMPLED = 10,  /* Further local addresses are only counted. */
    UNITS_SAMPLED = 1000,    /* limit for each pass through the units of the local recipients */
};

/* The routing tables in which overlapping spaces are looked for. */
enum { IN_OLD_TABLE = 1, IN_NEW_TABLE = 2, IN_BOTH_TABLES = IN_OLD_TABLE | IN_NEW_TABLE };

bool route_hop_can_refuse(const struct mta_next_hop *hop)
{
    return hop->restricted || hop->size_limit;
}

/* ---- one address space ----------------------------------------------------------------------- */

/* Besides an ordinary address of the space, this tries two forms that are routed by other rules: a
 * blank ADMD, and an address outside the unit of a local recipient. AFTN addresses have neither
 * form. */
static struct route_findings sample_forms(struct route_diff *d, struct route_sample sample)
{
    const struct slice space = slice_str(sample.addresses);
    struct route_findings findings = {.count = 0};
    const char *letters = NULL;
    bool is_aftn_space;

    if (!route_diff_is_ok(d, route_space_example(space, &d->texts, &sample.example)))
        return findings;
    is_aftn_space = sample.scope == SCOPE_SPACE &&
                    station_find_example(d, sample.addresses, sample.example, &letters);
    if (letters)
        sample.example = letters;
    if (is_aftn_space)
        return letters ? route_diff_compare(d, &sample) : findings;
    findings = route_diff_compare(d, &sample);
    sample.wider = &findings;
    if (!route_diff_is_ok(d, route_space_with_blank_admd(space, &d->texts, &sample.addresses)))
        sample.addresses = NULL;
    if (sample.addresses)
        findings.has_warned |= sample_forms(d, sample).has_warned;
    if (sample.scope != SCOPE_SPACE || !findings.is_local)
        return findings;
    if (!route_diff_is_ok(d, route_space_below(space, &d->texts, &sample.addresses)))
        return findings;
    if (sample.addresses)
        findings.has_warned |= sample_forms(d, sample).has_warned;
    return findings;
}

struct overlap_search {
    struct route_diff *diff;
    const struct route_sample *whole;
    struct route_findings findings;      /* results for the whole address space */
    const struct mta_settings *settings; /* the configuration whose routing table is searched */
    size_t count;
    bool is_ambiguity; /* of the current overlap */
    bool has_warned;   /* At least one overlap has caused a warning. */
};

/* A more specific address space takes precedence over the changed one, so its main route is
 * unaffected unless all its connectors have restrictions. A change in the unit of a local recipient
 * affects every overlapping space. */
static bool keeps_main_route(const struct overlap_search *search,
                             const struct route_overlap *overlap)
{
    if (!overlap->is_more_specific || search->whole->scope != SCOPE_SPACE)
        return false;
    for (size_t i = 0; i < overlap->other.count; i++) {
        if (!route_hop_can_refuse(&search->settings->next_hops[overlap->other.rows[i].target]))
            return true;
    }
    return false;
}

/* Returns true if an overlap needs to be sampled, and counts it. */
static bool is_affected(void *ctx, const struct route_overlap *overlap)
{
    struct overlap_search *search = ctx;

    if (keeps_main_route(search, overlap))
        return false;
    if (search->count == OVERLAPS_SAMPLED) {
        search->diff->is_incomplete = true;
        return false;
    }
    search->count++;
    search->is_ambiguity = overlap->is_ambiguity;
    return true;
}

static bool sample_space(struct route_diff *d, const struct route_sample *whole, unsigned tables);

/* The addresses of an ambiguity lie outside the changed space, and so have overlaps of their own.
 */
static void sample_overlap(void *ctx, const char *common)
{
    struct overlap_search *search = ctx;
    const struct route_sample part = {SCOPE_SPACE, common, .cause = search->whole->cause,
                                      .wider = &search->findings};
    struct route_diff *d = search->diff;

    if (search->is_ambiguity &&
        route_diff_is_new(d, arena_printf(&d->texts, "ambiguity %s", common)))
        search->has_warned |= sample_space(d, &part, IN_BOTH_TABLES);
    else
        search->has_warned |= sample_forms(d, part).has_warned;
}

static void sample_overlaps(struct overlap_search *search, const struct mta_settings *settings)
{
    struct route_diff *d = search->diff;
    const struct route_overlap_visitor visitor = {is_affected, sample_overlap, search};

    if (d->rows_scanned > ROWS_SCANNED) {
        d->is_incomplete = true;
        return;
    }
    d->rows_scanned += route_table_rows(settings->routes);
    search->settings = settings;
    route_diff_is_ok(d, route_each_overlap(settings->routes, slice_str(search->whole->addresses),
                                           &d->texts, &visitor));
}

/* Returns whether the space or a part of it has a warning. */
static bool sample_space(struct route_diff *d, const struct route_sample *whole, unsigned tables)
{
    const struct mta_settings *before = d->impact->before;
    const struct mta_settings *after = d->impact->after;
    struct overlap_search search = {d, whole, sample_forms(d, *whole)};
    const bool is_same_table_twice = tables == IN_BOTH_TABLES && before->routes == after->routes;

    if (tables & IN_OLD_TABLE)
        sample_overlaps(&search, before);
    if ((tables & IN_NEW_TABLE) && !is_same_table_twice)
        sample_overlaps(&search, after);
    return search.findings.has_warned || search.has_warned;
}

/* ---- connectors ------------------------------------------------------------------------------ */

struct connector_search {
    struct route_diff *diff;
    /* The changed object from which connectors inherit settings. It is reported as the cause if a
     * connector itself is unchanged. */
    const struct conf_object *inherited_from;
    const struct conf_object *changed_spaces; /* first object to affect an address space, or NULL */
    const struct conf_object *changed_letters;
    const struct conf_object *changed_own_prmd; /* first to affect a space that names our PRMD */
};

static bool has_blank_admd(const struct mts_gdi *domain)
{
    return slice_trim(domain->admd.value, " ").len == 0;
}

/* Returns true if the address space may decide whether an address with a blank ADMD means one of
 * our recipients or somebody in another domain with the same PRMD (mta/config/blank_admd.h). */
static bool may_compete_for_blank_admd(struct route_diff *d, const char *space)
{
    const struct mts_gdi *own = &d->impact->after->identity.gdi;
    struct or_address address;
    const char *example;

    if (has_blank_admd(own) || !own->prmd.which)
        return false;
    return route_diff_is_ok(d, route_space_example(slice_str(space), &d->texts, &example)) &&
           route_diff_is_ok(d, or_address_parse(slice_str(example), &d->texts, &address, NULL)) &&
           mta_is_in_domain(&address, own);
}

static const char *route_key(struct route_diff *d, const struct conf_object *connector, size_t n)
{
    return arena_printf(&d->texts, "%d %s", (int)conf_space_cost(connector, "address-spaces", n),
                        conf_item(connector, "address-spaces", n));
}

/* Samples the spaces of a connector, except those that `except` has at the same cost. */
static void sample_spaces(struct connector_search *search, const struct conf_object *connector,
                          const struct conf_object *except, const struct conf_object *cause,
                          unsigned tables)
{
    struct route_diff *d = search->diff;
    json_t *kept = json_object();

    for (size_t n = 0; except && n < conf_count(except, "address-spaces"); n++)
        d->impact->is_out_of_memory |=
            json_object_set_new_nocheck(kept, route_key(d, except, n), json_true()) != 0;
    for (size_t n = 0; connector && n < conf_count(connector, "address-spaces"); n++) {
        const struct route_sample space = {SCOPE_SPACE, conf_item(connector, "address-spaces", n),
                                           .cause = cause};

        arena_reset(&d->texts);
        if (except && json_object_get(kept, route_key(d, connector, n)))
            continue;
        if (!search->changed_spaces)
            search->changed_spaces = cause;
        if (!search->changed_own_prmd && may_compete_for_blank_admd(d, space.addresses))
            search->changed_own_prmd = cause;
        if (route_diff_is_new(d, arena_printf(&d->texts, "space %u %s", tables, space.addresses)))
            sample_space(d, &space, tables);
    }
    json_decref(kept);
}

/* Returns true if the next hops differ in a property that the router uses to rank or exclude a
 * connector. */
static bool hops_differ(const struct mta_next_hop *a, const struct mta_next_hop *b)
{
    if (a->closed != b->closed || a->size_limit != b->size_limit || a->to_1984 != b->to_1984 ||
        a->keeps_order != b->keeps_order || a->tls != b->tls)
        return true;
    if (a->by_letters && (a->trace != b->trace || a->own_domain_beyond != b->own_domain_beyond))
        return true;
    if (!a->restricted || !b->restricted || a->restricted == b->restricted)
        return a->restricted != b->restricted;
    return conf_differs(a->restricted, b->restricted, "accept-from") ||
           conf_differs(a->restricted, b->restricted, "reject-from");
}

static bool letters_differ(const struct conf_object *a, const struct conf_object *b)
{
    return conf_differs(a, b, "aftn-routes") || conf_differs(a, b, "aftn-centre");
}

static void sample_letters(struct connector_search *search, const struct mta_settings *settings,
                           const struct mta_next_hop *hop, const struct conf_object *cause)
{
    if (!hop || !hop->by_letters)
        return;
    if (!search->changed_letters)
        search->changed_letters = cause;
    letter_sample_connector(search->diff, settings, hop, cause);
}

/* Samples the routes of a changed connector. An added address space takes mail from routes in the
 * old table, and the mail of a removed one falls to routes in the new table. Either hop may be
 * NULL. */
static void sample_connector(struct connector_search *search, const struct mta_next_hop *old_hop,
                             const struct mta_next_hop *new_hop)
{
    const struct impact *h = search->diff->impact;
    const struct conf_object *before =
        old_hop ? directory_find(h->before->directory, old_hop->dn) : NULL;
    const struct conf_object *after =
        new_hop ? directory_find(h->after->directory, new_hop->dn) : NULL;
    const struct conf_object *cause = after ? after : before;
    const bool all_routes_differ = old_hop && new_hop && hops_differ(old_hop, new_hop);
    const bool is_added_or_removed = !old_hop || !new_hop;

    if (before == after && search->inherited_from)
        cause = search->inherited_from;
    if (all_routes_differ) {
        sample_spaces(search, after, NULL, cause, IN_BOTH_TABLES);
        sample_spaces(search, before, after, cause, IN_BOTH_TABLES);
    } else if (is_added_or_removed || conf_differs(before, after, "address-spaces")) {
        sample_spaces(search, before, after, cause, IN_NEW_TABLE);
        sample_spaces(search, after, before, cause, IN_OLD_TABLE);
    }
    if (all_routes_differ || is_added_or_removed || letters_differ(before, after)) {
        sample_letters(search, h->before, old_hop, cause);
        sample_letters(search, h->after, new_hop, cause);
    }
}

/* Compares the next hops of both configurations, which are sorted by DN. An unchanged connector has
 * the same DN pointer in both, but may inherit different values from the defaults or its stack. */
static void sample_connectors(struct connector_search *search)
{
    const struct mta_settings *before = search->diff->impact->before;
    const struct mta_settings *after = search->diff->impact->after;
    size_t i = 0;
    size_t k = 0;

    while (i < before->next_hop_count || k < after->next_hop_count) {
        const struct mta_next_hop *old_hop =
            i < before->next_hop_count ? &before->next_hops[i] : NULL;
        const struct mta_next_hop *new_hop =
            k < after->next_hop_count ? &after->next_hops[k] : NULL;
        const bool is_same_object = old_hop && new_hop && old_hop->dn == new_hop->dn;
        const int order =
            old_hop && new_hop && !is_same_object ? conf_dn_compare(old_hop->dn, new_hop->dn) : 0;

        if (order < 0)
            new_hop = NULL;
        if (order > 0)
            old_hop = NULL;
        if (!is_same_object || hops_differ(old_hop, new_hop))
            sample_connector(search, old_hop, new_hop);
        if (old_hop)
            i++;
        if (new_hop)
            k++;
    }
}

/* ---- local recipients ------------------------------------------------------------------------ */

static const char *address_text(struct directory_address local)
{
    return conf_item(local.holder, "addresses", local.index);
}

/* Samples the other addresses in the organizational unit of a local address. Returns true if this
 * causes a warning. */
static bool sample_unit(struct route_diff *d, struct directory_address local,
                        const struct conf_object *cause)
{
    struct route_findings stations = {.count = 0};
    struct route_sample unit = {SCOPE_UNIT, .cause = cause};
    struct or_address address;
    int error;

    arena_reset(&d->texts);
    error = or_address_parse(slice_str(address_text(local)), &d->texts, &address, NULL);
    if (!route_diff_is_ok(d, error) || !address.standard.country_name.which)
        return false;
    if (station_sample_unit(d, &address, cause, &stations))
        return stations.has_warned;
    unit.addresses = impact_show_unit(&address, OR_OU, &d->texts);
    if (!route_diff_is_ok(d, unit.addresses ? X4_OK : X4_ENOMEM))
        return false;
    return sample_space(d, &unit, IN_BOTH_TABLES);
}

static void sample_all_units(struct route_diff *d, const struct conf_object *cause)
{
    struct directory_address local = {.holder = NULL};

    while (directory_next_unit(d->impact->after->directory, &local))
        sample_unit(d, local, cause);
}

/* AFTN stations that share a location with a local mailbox may use only some of the matching
 * routes, so each such location is sampled separately. */
static void sample_all_locations(struct route_diff *d, const struct conf_object *cause)
{
    const struct directory *directory = d->impact->after->directory;
    struct directory_address local = {.holder = NULL};
    struct route_findings stations;
    struct or_address address;

    if (!conf_aftn_edition(directory, d->at_ms).tables)
        return;
    for (int n = 0; n < UNITS_SAMPLED && directory_next_unit(directory, &local); n++) {
        arena_reset(&d->texts);
        if (or_address_parse(slice_str(address_text(local)), &d->texts, &address, NULL) == X4_OK)
            station_sample_unit(d, &address, cause, &stations);
    }
}

/* Writes a local address with a blank ADMD. Returns false if our domain has no ADMD, or for an AFTN
 * station, because the address tables never produce such an address. */
static bool with_blank_admd(struct route_diff *d, const char *text, struct or_address *out)
{
    const struct mts_gdi *own = &d->impact->after->identity.gdi;

    if (has_blank_admd(own))
        return false;
    arena_reset(&d->texts);
    if (or_address_parse(slice_str(text), &d->texts, out, NULL) != X4_OK)
        return false;
    if (!mta_is_in_domain(out, own) || impact_is_station(d->impact, out))
        return false;
    out->standard.administration_domain_name = or_domain_name_make(SLICE_LIT(" "));
    return true;
}

static void sample_with_blank_admd(struct route_diff *d, struct route_sample sample)
{
    struct or_address address;

    if (!with_blank_admd(d, sample.example, &address))
        return;
    sample.addresses = sample.example = or_address_text(&address, OR_TEXT_A, &d->texts);
    if (route_diff_is_ok(d, sample.example ? X4_OK : X4_ENOMEM))
        route_diff_compare(d, &sample);
}

static void sample_unit_with_blank_admd(struct route_diff *d, struct directory_address local,
                                        const struct conf_object *cause)
{
    struct route_sample unit = {SCOPE_UNIT, .cause = cause};
    struct or_address address;

    if (!with_blank_admd(d, address_text(local), &address))
        return;
    unit.addresses = impact_show_unit(&address, OR_OU, &d->texts);
    if (route_diff_is_ok(d, unit.addresses ? X4_OK : X4_ENOMEM))
        sample_forms(d, unit);
}

/* Samples one local recipient and one unknown name in each unit with a blank ADMD. */
static void sample_blank_admds(struct route_diff *d, const struct conf_object *cause)
{
    const struct directory *directory = d->impact->after->directory;
    struct directory_address local = {.holder = NULL};

    for (int n = 0; n < UNITS_SAMPLED && directory_next_unit(directory, &local); n++) {
        sample_with_blank_admd(
            d, (struct route_sample){SCOPE_ADDRESS, .example = address_text(local), cause});
        sample_unit_with_blank_admd(d, local, cause);
    }
}

static void sample_recipient(struct route_diff *d, struct directory_address local)
{
    struct route_sample sample = {SCOPE_ADDRESS, address_text(local), address_text(local),
                                  local.holder};
    const struct route_findings findings = route_diff_compare(d, &sample);

    sample.wider = &findings;
    sample_with_blank_admd(d, sample);
}

struct address_search {
    struct route_diff *diff;
    size_t count;      /* number of addresses whose owner has changed */
    struct slice unit; /* organizational unit of the last changed address */
    bool is_claimed;   /* A warning has been reported for `unit`. */
    bool units_differ; /* Some unit gains its first address or loses its last. */
};

static void sample_address(void *ctx, struct directory_address before,
                           struct directory_address after)
{
    struct address_search *search = ctx;
    struct route_diff *d = search->diff;
    const struct directory_address local = after.holder ? after : before;
    const struct mta_settings *other_side = after.holder ? d->impact->before : d->impact->after;
    struct slice unit;

    if (before.holder && after.holder &&
        route_diff_is_same_object(d, before.holder->dn, after.holder->dn))
        return;
    unit = directory_unit_of(local.holder, local.index);
    if (!slice_eq(unit, search->unit)) {
        const bool unit_differs = !directory_has_unit_of(other_side->directory, local);

        search->unit = unit;
        search->units_differ |= unit_differs;
        search->is_claimed = unit_differs && sample_unit(d, local, local.holder);
    } else if (search->is_claimed) {
        impact_add_cause(d->impact, IMPACT_ADDRESSES_CLAIMED, local.holder->dn);
    }
    search->count++;
    if (search->count > ADDRESSES_SAMPLED) {
        d->changes.unlisted++;
        return;
    }
    sample_recipient(d, local);
}

/* ---- the whole change ------------------------------------------------------------------------ */

static const struct conf_object *object_of(const struct conf_diff_item *item)
{
    return item->after ? item->after : item->before;
}

/* Returns the first changed object of these classes, or NULL. */
static const struct conf_object *first_changed(const struct conf_diff *diff, unsigned classes)
{
    for (size_t i = 0; i < diff->count; i++) {
        if (classes & 1u << diff->items[i].class_->id)
            return object_of(&diff->items[i]);
    }
    return NULL;
}

/* Samples the addresses of changed AFTN users and gateways. A user object maps its AFTN address to
 * a different O/R address, and mail for a gateway's own AFTN address goes to a mailbox. */
static void sample_aftn_objects(struct route_diff *d, const struct conf_diff *diff)
{
    for (size_t i = 0; i < diff->count; i++) {
        const struct conf_diff_item *item = &diff->items[i];

        if (item->class_->id == CONF_AFTN_USER)
            letter_sample_address(d, conf_dn_leaf(item->dn), object_of(item));
        if (item->class_->id != CONF_AFTN_GATEWAY)
            continue;
        if (item->before)
            letter_sample_address(d, conf_str(item->before, "aftn-address"), object_of(item));
        if (item->after)
            letter_sample_address(d, conf_str(item->after, "aftn-address"), object_of(item));
        if (conf_diff_alters(item, "connector"))
            letter_sample_routes(d, false, object_of(item));
    }
}

void route_sample_change(struct route_diff *d, const struct conf_diff *diff)
{
    const struct mta_settings *before = d->impact->before;
    const struct mta_settings *after = d->impact->after;
    const unsigned inherited = CONF_TRANSFER_CLASSES & ~(1u << CONF_CONNECTOR);
    struct connector_search connectors = {d, first_changed(diff, inherited)};
    struct address_search addresses = {d};
    const struct conf_object *alias_cause = first_changed(diff, 1u << CONF_GATEWAY);

    sample_connectors(&connectors);
    /* Address spaces and AFTN routes can match the same addresses, so a change to either affects
     * both. */
    if (connectors.changed_spaces) {
        letter_sample_routes(d, false, connectors.changed_spaces);
        sample_all_locations(d, connectors.changed_spaces);
        alias_cause = connectors.changed_spaces;
    } else if (connectors.changed_letters) {
        letter_sample_routes(d, true, connectors.changed_letters);
        sample_all_locations(d, connectors.changed_letters);
        alias_cause = connectors.changed_letters;
    }
    directory_diff_addresses(before->directory, after->directory, sample_address, &addresses);
    if (connectors.changed_own_prmd)
        sample_blank_admds(d, connectors.changed_own_prmd);
    if (impact_space_is_shared(before) != impact_space_is_shared(after) ||
        !mts_gdi_equal(&before->identity.gdi, &after->identity.gdi)) {
        const struct conf_object *cause = connectors.inherited_from;

        if (!cause || before->server != after->server)
            cause = after->server;
        sample_all_units(d, cause);
        letter_sample_routes(d, false, cause);
        alias_cause = cause;
    }
    sample_aftn_objects(d, diff);
    if (alias_cause || addresses.units_differ)
        alias_sample_units(d, alias_cause);
    alias_sample_changes(d, diff);
    if (d->has_aftn_space)
        station_sample_named_addresses(d, alias_cause);
}
