/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for addresses and address spaces that cannot work as intended: local addresses in a domain
 * that is not ours, a new address space that local addresses override, and sender restrictions of a
 * connector that name its own partner. Changed routes are found by the routing diff (route_diff.h).
 *
 * The domain, organization and organizational units of an address are together called its "unit".
 * Unless share-address-space is set, one local address claims its whole unit: mail for unknown
 * names in the unit bounces instead of being routed (mta/routing/routes.c). */
#include "base/limits.h"
#include "base/words.h"
#include "conf/schema/dn.h"
#include "management/impact/checks.h"
#include "oraddr/attr.h"

/* ---- domains and spaces ---------------------------------------------------------------------- */

static bool is_blank(const struct or_domain_name *name)
{
    return name->value.len == 0 || slice_eq(name->value, SLICE_LIT(" "));
}

/* Returns the edit distance between the domain of an address and another domain. A wrong country or
 * ADMD counts as one edit. */
static unsigned domain_distance(const struct or_address *address, const struct mts_gdi *domain)
{
    const struct or_standard_attributes *s = &address->standard;
    const bool same_admd = or_domain_name_equal(&s->administration_domain_name, &domain->admd) ||
                           (domain->prmd.which &&
                            (is_blank(&s->administration_domain_name) || is_blank(&domain->admd)));
    const unsigned rest = !or_domain_name_equal(&s->country_name, &domain->country) + !same_admd;
    unsigned letters;

    if (or_domain_name_equal(&s->private_domain_name, &domain->prmd))
        return rest;
    letters = words_distance(s->private_domain_name.value, domain->prmd.value);
    return rest == 0 && letters > 0 && letters <= domain->prmd.value.len / 3 ? letters : WORDS_FAR;
}

/* Finds the domain of a site or server that is nearest to an address, and returns the distance. */
static unsigned nearest_own_domain(const struct impact *h, const struct or_address *address,
                                   struct mts_gdi *nearest)
{
    static const enum conf_class_id classes[] = {CONF_SITE, CONF_SERVER};
    const struct directory *directory = h->after->directory;
    unsigned least = WORDS_FAR;

    *nearest = h->after->identity.gdi;
    for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++) {
        for (const struct conf_object *o = NULL; (o = directory_next(directory, classes[i], o));) {
            struct conf_gdi parts;
            struct mts_gdi domain;

            if (!conf_gdi(o, "gdi", &parts))
                continue;
            domain = mts_gdi_make(parts.country, parts.admd, parts.prmd);
            if (domain_distance(address, &domain) < least) {
                least = domain_distance(address, &domain);
                *nearest = domain;
            }
        }
    }
    return least;
}

/* Returns the lowest level of the address hierarchy at which an address space has a fixed value. */
static enum directory_level level_of_space(struct impact *h, struct slice space)
{
    enum directory_level level = DIRECTORY_LEVEL_NONE;
    struct or_attributes parts;

    if (or_attributes_parse(space, OR_PARSE_PATTERN, &h->arena, &parts, NULL) != X4_OK)
        return level;
    for (size_t i = 0; i < parts.count; i++) {
        const struct or_attribute *part = &parts.items[i];
        const bool is_empty = part->text.len == 0 || slice_eq(part->text, SLICE_LIT(" "));

        if (part->attr <= OR_OU && !is_empty && !route_has_wildcard(part->text))
            level = (enum directory_level)(DIRECTORY_LEVEL_COUNTRY + (unsigned)part->attr +
                                           part->index);
    }
    return level;
}

/* Builds an address within an address space by replacing each wildcard with a digit. A letter would
 * be invalid in a numeric attribute. */
static bool sample_of_space(struct impact *h, const char *space, struct impact_address *out)
{
    char *text = arena_str(&h->arena, slice_str(strchr(space, '=') ? space : "C=*"));

    for (char *p = text; p && *p; p++) {
        if (*p == '*' || *p == '%')
            *p = '0';
    }
    return impact_read_address(h, text, out);
}

const char *impact_show_unit(const struct or_address *address, enum or_attr last,
                             struct arena *arena)
{
    struct or_attributes parts;
    const char *text = NULL;
    struct buf printed;

    if (or_address_attributes(address, arena, &parts) != X4_OK)
        return NULL;
    while (parts.count > 0 && parts.items[parts.count - 1].attr > last)
        parts.count--;
    buf_init(&printed, LIMIT_ENVELOPE_ARENA);
    if (or_attributes_print(&parts, OR_TEXT_A, &printed) == X4_OK)
        text = arena_str(arena, buf_view(&printed));
    buf_free(&printed);
    return text;
}

unsigned impact_domain_distance(const struct impact *h, const struct or_address *address)
{
    struct mts_gdi nearest;

    return nearest_own_domain(h, address, &nearest);
}

bool impact_had_domain(struct impact *h, const struct or_address *address)
{
    buf_reset(&h->key);
    return or_address_key(address, &h->key) == X4_OK && buf_cstr(&h->key) &&
           directory_find_within(h->before->directory, buf_cstr(&h->key), DIRECTORY_LEVEL_PRMD);
}

const struct conf_object *impact_find_unit(struct impact *h, const struct mta_settings *settings,
                                           const struct or_address *address)
{
    buf_reset(&h->key);
    if (or_address_key(address, &h->key) != X4_OK || !buf_cstr(&h->key))
        return NULL;
    return directory_find_unit(settings->directory, buf_cstr(&h->key));
}

const struct conf_object *impact_find_unit_change(const struct impact *h, const char *key)
{
    const struct conf_object *was = directory_find_unit(h->before->directory, key);
    const struct conf_object *is = directory_find_unit(h->after->directory, key);

    if (was && is)
        return NULL;
    return was ? was : is;
}

/* ---- a new local address --------------------------------------------------------------------- */

static void report_domain(struct impact *h, const struct conf_object *o,
                          const struct or_address *address, const struct mts_gdi *own, bool is_near)
{
    const struct or_address ours = {.standard = {.country_name = own->country,
                                                 .administration_domain_name = own->admd,
                                                 .private_domain_name = own->prmd}};
    const char *theirs = impact_show_unit(address, OR_PRMD, &h->arena);

    h->is_out_of_memory |= !theirs;
    if (!theirs || impact_join_warning(h, IMPACT_FOREIGN_DOMAIN, theirs, o))
        return;
    if (is_near)
        impact_report(h, IMPACT_FOREIGN_DOMAIN, o,
                      "its address is in %s, which is not our domain; did you mean %s?", theirs,
                      impact_show_address(h, &ours));
    else
        impact_report(h, IMPACT_FOREIGN_DOMAIN, o,
                      "its address is in %s, but our domain is %s, so other MTAs will not send its "
                      "mail here. For an external recipient, create a contact",
                      theirs, impact_show_address(h, &ours));
}

/* Returns true if a connector has a route to the address's domain. The domain is then not a typo,
 * and the routing diff shows which mail the connector loses. */
static bool is_routed_domain(struct impact *h, const struct or_address *address, bool is_near)
{
    const struct route_candidate *route = impact_route(h, h->after, address);

    if (!route)
        return false;
    return !is_near || mta_is_by_letters(route) ||
           level_of_space(h, route->space) >= DIRECTORY_LEVEL_PRMD;
}

static void check_address(struct impact *h, const struct impact_value *value)
{
    const struct slice unit = directory_unit_of(value->object, value->index);
    struct impact_address a;
    struct mts_gdi own;
    unsigned distance;

    if (slice_eq(unit, h->last_unit) || !impact_read_address(h, value->text, &a))
        return;
    if (a.address.ddas.count || !a.address.standard.country_name.which)
        return;
    h->last_unit = unit;
    if (impact_had_domain(h, &a.address))
        return;
    distance = nearest_own_domain(h, &a.address, &own);
    if (distance == 0 || is_routed_domain(h, &a.address, distance != WORDS_FAR))
        return;
    report_domain(h, value->object, &a.address, &own, distance != WORDS_FAR);
    /* Do not skip further addresses in this unit, so that they are added to the warning's
     * causes. */
    h->last_unit = SLICE_LIT("");
}

void impact_check_domains(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    impact_each_new_value(h, before, after, "addresses", check_address);
}

/* ---- a space in which there are local addresses already -------------------------------------- */

/* Returns a local recipient inside a partner's address space, if that space contains local
 * addresses both before and after the change. */
static const struct conf_object *local_recipient_in(struct impact *h, const char *space)
{
    const enum directory_level level = level_of_space(h, slice_str(space));
    struct impact_address a;
    struct mts_gdi own;

    if (level < DIRECTORY_LEVEL_PRMD || !sample_of_space(h, space, &a))
        return NULL;
    if (a.address.ddas.count || !directory_find_within(h->before->directory, a.key, level))
        return NULL;
    if (nearest_own_domain(h, &a.address, &own) == 0)
        return NULL;
    return directory_find_within(h->after->directory, a.key, level);
}

static void check_space(struct impact *h, const struct impact_value *value)
{
    const struct conf_object *local = local_recipient_in(h, value->text);

    if (local)
        impact_report(h, IMPACT_ADDRESSES_CLAIMED, value->object,
                      "the %s %s has an address in this connector's address space %s, and "
                      "share-address-space is false, so mail for all other recipients in that "
                      "organization will bounce as unknown",
                      local->class_->name, conf_dn_leaf(local->dn), value->text);
}

/* Warns about a new address space that already contains local addresses. Its mail bounces both
 * before and after the change, so the routing diff does not show it. */
void impact_check_claims(struct impact *h, const struct conf_object *before,
                         const struct conf_object *after)
{
    if (!impact_space_is_shared(h->after))
        impact_each_new_value(h, before, after, "address-spaces", check_space);
}

/* ---- a restriction for the wrong direction --------------------------------------------------- */

/* Returns true if a restriction may be meant for local senders. A wide address space, such as that
 * of a hub, also covers our own senders and those of other partners. */
static bool may_match_local_senders(struct impact *h, const struct impact_address *sender,
                                    enum directory_level level, struct slice route_space)
{
    struct mts_gdi own;

    if (sender->address.ddas.count)
        return false;
    if (!sender->address.standard.country_name.which || !level)
        return true;
    if (directory_find_within(h->after->directory, sender->key, level))
        return true;
    return level_of_space(h, route_space) <= DIRECTORY_LEVEL_PRMD &&
           nearest_own_domain(h, &sender->address, &own) == 0;
}

/* Warns if accept-from or reject-from names a sender that is reached through the same connector.
 * These restrictions apply to outbound mail, which is not normally sent back to where it came
 * from. */
static void check_sender(struct impact *h, const struct impact_value *value)
{
    const struct directory *directory = h->after->directory;
    const char *space = conf_party_address(directory, value->object, value->text);
    const enum directory_level level = level_of_space(h, slice_str(space));
    struct route_candidates routes;
    struct impact_address a;
    bool is_behind = false;

    if (!space || !sample_of_space(h, space, &a))
        return;
    if (route_lookup(h->after->routes, &a.address, &h->arena, &routes) || !routes.count)
        return;
    if (may_match_local_senders(h, &a, level, routes.items[0].space))
        return;
    for (size_t i = 0; i < routes.count && routes.items[i].group == 0; i++)
        is_behind |= h->after->next_hops[routes.items[i].target].dn == value->object->dn;
    if (is_behind)
        impact_report(h, IMPACT_WRONG_DIRECTION, value->object,
                      "%s applies to outbound mail, but %s is a remote address reached via this "
                      "connector, so %s. To restrict inbound mail, set originators",
                      value->attribute, value->text,
                      strcmp(value->attribute, "accept-from") == 0
                          ? "it matches no local sender"
                          : "inbound mail from that address will still be accepted");
}

void impact_check_direction(struct impact *h, const struct conf_object *before,
                            const struct conf_object *after)
{
    impact_each_new_value(h, before, after, "accept-from", check_sender);
    impact_each_new_value(h, before, after, "reject-from", check_sender);
}
