/* SPDX-License-Identifier: Apache-2.0 */
/* Creates an object from little more than its name. The rest is derived from its site: the DN, the
 * address of a mailbox or list, and the stack of a connector. */

#include "base/json.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/edit/naming.h"
#include "conf/directory/edit/partner_sheet.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/index/swim.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

struct addition {
    const struct directory *from;
    const json_t *order;
    const struct conf_class *class_;
    struct conf_naming naming; /* without a site if that is new too */
    struct conf_spot spot;
    json_t *objects;    /* of the document */
    json_t *attributes; /* of the new object among them */
};

static bool is_well_formed(const json_t *order, struct conf_errors *errors)
{
    static const char members[] = "class|name|site|sheet|attributes|connector";

    JSON_FOR_MEMBER(key, value, order) {
        const struct conf_spot spot = {errors, NULL, NULL, key};
        const bool is_attributes = words_index("attributes|connector", key) >= 0;

        if (words_index(members, key) < 0)
            conf_error_add(
                &spot, "unknown key: must be class, name, site, attributes, sheet or connector");
        else if (is_attributes ? !json_is_object(value) : !json_is_string(value))
            conf_error_add(&spot, "must be %s", is_attributes ? "a mapping" : "a string");
    }
    if (!errors->count && !*x4_json_text_or(order, "name", ""))
        conf_error_add(&(struct conf_spot){errors, NULL, NULL, "name"}, "missing");
    return errors->count == 0;
}

static const struct conf_class *find_class(const json_t *order, struct conf_errors *errors)
{
    const char *name = x4_json_text_or(order, "class", "");
    const struct conf_class *class_ = conf_class_find(name);

    if (!class_)
        conf_refuse_class(&(struct conf_spot){errors, NULL, NULL, "class"}, name);
    return class_;
}

/* A full name may lie in a site, or in an organization, that has yet to be made. */
static void add_parents(struct addition *a, const char *dn)
{
    const char *end = dn;

    for (enum conf_class_id id = CONF_ORGANIZATION; id <= CONF_SITE; id++) {
        char parent[CONF_DN_MAX + 1];

        conf_dn_step(&end);
        snprintf(parent, sizeof(parent), "%.*s", (int)(end - dn), dn);
        if (!*end || !conf_dn_has_shape(parent, conf_class(id)->shape))
            return;
        if (!directory_find(a->from, parent))
            json_object_set_new(a->objects, parent, json_object());
        else if (id == CONF_SITE)
            conf_naming_init(&a->naming, a->from, parent, &a->spot);
    }
}

/* Uses the site's gateway for the domain, or else its first one. */
static char *place_below_gateway(struct addition *a, const char *domain, const char *container,
                                 const char *name)
{
    const struct conf_object *gateway = NULL, *o = NULL;
    char dn[3 * CONF_DN_MAX];

    while ((o = directory_next_within(a->from, a->naming.site, CONF_GATEWAY, o))) {
        if (!gateway || strcasecmp(conf_str(o, "domain"), domain) == 0)
            gateway = o;
    }
    if (!gateway) {
        conf_error_add(
            &a->spot, "the site has no Internet mail gateway; create one with x400ctl add gateway");
        return NULL;
    }
    snprintf(dn, sizeof(dn), "%s/cn=%s/cn=%.*s", gateway->dn, container, CONF_DN_MAX, name);
    return conf_dn_normal(&a->spot, NULL, dn);
}

/* An alias is named after its Internet address. */
static char *place_alias(struct addition *a, const char *internet)
{
    const char *at = strrchr(internet, '@');

    if (conf_typed_kind(internet) == CONF_TYPED_OR_ADDRESS && strchr(internet, '=')) {
        conf_error_add(&a->spot,
                       "an alias is an Internet address; to add an O/R address to a mailbox or "
                       "list, run: x400ctl set NAME 'addresses+=%.200s'",
                       internet);
        return NULL;
    }
    if (!at || strchr(internet, '/')) {
        conf_error_add(&a->spot, "'%.100s' is not an Internet address such as info@example.com",
                       internet);
        return NULL;
    }
    return place_below_gateway(a, at + 1, "Aliases", internet);
}

static char *place_by_name(struct addition *a, const char *name)
{
    const json_t *attributes = json_object_get(a->order, "attributes");

    if (a->class_->id == CONF_ALIAS)
        return place_alias(a, name);
    if (a->class_->id == CONF_MAPPING && !strchr(name, '/'))
        return place_below_gateway(a, x4_json_text_or(attributes, "domain", ""), "Mappings", name);
    return conf_naming_dn(&a->naming, a->class_, name, &a->spot);
}

/* Returns the DN, or NULL after an error was added. */
static char *place(struct addition *a)
{
    const char *name = x4_json_text_or(a->order, "name", "");
    char *dn = NULL;

    if (*name == '/' && (dn = conf_dn_normal(&a->spot, NULL, name)))
        add_parents(a, dn);
    else if (*name != '/' &&
             conf_naming_init(&a->naming, a->from, x4_json_text(a->order, "site"), &a->spot))
        dn = place_by_name(a, name);
    return dn;
}

static bool is_given(const struct addition *a, const char *name)
{
    const json_t *value = json_object_get(a->attributes, name);

    return value && !json_is_null(value);
}

static void complete_recipient(struct addition *a, const char *name)
{
    struct conf_spot spot = a->spot;

    if (strchr(name, ' ') && !json_object_get(a->attributes, "display-name"))
        json_object_set_new(a->attributes, "display-name", json_string(name));
    if (a->class_->id == CONF_CONTACT || is_given(a, "addresses"))
        return;
    spot.attribute = "addresses";
    json_object_set_new(
        a->attributes, "addresses",
        conf_naming_addresses(&a->naming, a->class_, &(struct conf_person){name}, &spot));
}

/* Returns the stack that is given, or else the only one of the site. */
static const struct conf_object *choose_stack(struct addition *a)
{
    struct conf_spot spot = a->spot;
    const struct conf_object *stack;

    if (is_given(a, "stack"))
        return directory_find_as_written(a->from, x4_json_text_or(a->attributes, "stack", ""));
    stack = a->naming.site ? conf_only_stack(a->from, a->naming.site) : NULL;
    spot.attribute = "stack";
    if (stack)
        json_object_set_new(a->attributes, "stack", json_string(stack->dn));
    else
        conf_error_add(&spot, "required unless the site has exactly one suitable stack");
    return stack;
}

/* People call a connector "to Paris", and its MTA PARIS. */
static void complete_connector(struct addition *a, const char *name)
{
    const struct conf_object *stack = choose_stack(a);
    const char *sheet = x4_json_text(a->order, "sheet");

    if (sheet && stack && stack->class_->id == CONF_STACK)
        conf_partner_sheet_import(a->from, stack, slice_str(sheet), a->attributes, &a->spot);
    if (!is_given(a, "remote-mta-name"))
        json_object_set_new(a->attributes, "remote-mta-name",
                            json_string(name + (strncasecmp(name, "to ", 3) == 0 ? 3 : 0)));
}

/* ---- a gateway ------------------------------------------------------------------------------- */

/* Returns the end of an address space that begins with this attribute, or NULL. */
static const char *space_from(const char *space, const char *label)
{
    while (space && strncmp(space, label, strlen(label)) != 0)
        space = (space = strstr(space, "; ")) ? space + strlen("; ") : NULL;
    return space;
}

/* Without a PRMD only our own organization is ours, so the gateway becomes a unit of that. */
static json_t *gateway_address(const char *space)
{
    const char *domain = space_from(space, "P="), *organization = space_from(space, "O=");

    return domain         ? json_sprintf("O=MailGate; %s", domain)
           : organization ? json_sprintf("OU1=MailGate; %s", organization)
                          : NULL;
}

/* Takes ownership of `connector`, which holds default attributes. The attributes in `given`
 * override them. */
static void add_gateway_connector(struct addition *a, json_t *connector, const json_t *given)
{
    char name[CONF_DN_MAX + 4], *dn;

    snprintf(name, sizeof(name), "to %s", conf_dn_leaf(a->spot.dn));
    dn = conf_naming_dn(&a->naming, conf_class(CONF_CONNECTOR), name, &a->spot);
    if (dn && directory_find(a->from, dn))
        conf_error_add(&a->spot, "connector %s already exists", conf_dn_leaf(dn));
    /* Our gateways accept all extensions. Setting this explicitly suppresses the warning that the
     * peer might be a PP MTA. */
    json_object_set_new(connector, "extensions", json_string("all"));
    json_object_update_new(connector, json_deep_copy(given));
    json_object_set_new(a->objects, dn, connector);
    json_object_set_new(a->attributes, "connector", json_string(dn));
    free(dn);
}

/* Makes the gateway's domain stand for the site's addresses, and routes its own address to it. */
static void complete_gateway(struct addition *a, const json_t *connector)
{
    const struct conf_object *postmaster =
        conf_find_in_site(a->from, a->spot.dn, "postmaster", NULL);
    char dn[3 * CONF_DN_MAX];

    if (!is_given(a, "or-address"))
        json_object_set_new(a->attributes, "or-address", gateway_address(a->naming.space));
    if (postmaster && !json_object_get(a->attributes, "postmaster"))
        json_object_set_new(a->attributes, "postmaster",
                            json_string(conf_recipient_address(postmaster)));
    if (!is_given(a, "domain") || !is_given(a, "or-address"))
        return; /* The gateway itself is refused for that. */
    snprintf(dn, sizeof(dn), "%s/cn=Mappings/cn=%s", a->spot.dn, conf_dn_leaf(a->naming.site->dn));
    json_object_set_new(a->objects, dn,
                        json_pack("{s:O, s:s}", "domain", json_object_get(a->attributes, "domain"),
                                  "or-prefix", a->naming.space));
    add_gateway_connector(
        a, json_pack("{s:[s*]}", "address-spaces", x4_json_text(a->attributes, "or-address")),
        connector);
}

/* All gateways of one kind in a site share a mailbox. If it is new, it gets these attributes. */
static void add_control_position(struct addition *a, const char *name, const json_t *attributes)
{
    const struct conf_person person = {name, .surname = name};
    const struct conf_class *class_ = conf_class(CONF_MAILBOX);
    const struct conf_object *there = conf_find_in_site(a->from, a->spot.dn, name, NULL);
    json_t *addresses, *mailbox;
    char *dn;

    if (there) {
        json_object_set_new(a->attributes, "control-position",
                            json_string(conf_recipient_address(there)));
        return;
    }
    addresses = conf_naming_addresses(&a->naming, class_, &person, &a->spot);
    dn = conf_naming_dn(&a->naming, class_, name, &a->spot);
    json_object_set(a->attributes, "control-position", json_array_get(addresses, 0));
    mailbox = json_pack("{s:o}", "addresses", addresses);
    json_object_update_new(mailbox, json_deep_copy(attributes));
    json_object_set_new(a->objects, dn, mailbox);
    free(dn);
}

/* Raises the server's settings to the minimums for air navigation, and returns the defaults for the
 * connector to an AFTN or SWIM gateway. The gateway refuses or defers mail while its other side is
 * down, so retry intervals are short.
 * Order is kept so that a flight plan update cannot overtake the plan. Two associations, plus the
 * one reserved for urgent mail, provide one for each priority. */
static json_t *prepare_for_air_traffic(struct addition *a, const json_t *connector)
{
    enum { RETRY_S = 5 };
    const struct conf_object *stack =
        directory_find(a->from, x4_json_text_or(connector, "stack", ""));

    if (stack && stack->class_->id == CONF_STACK)
        conf_aftn_raise_to_minimums(
            conf_draft_of(a->objects, directory_above(a->from, stack, CONF_SERVER)));
    return json_pack("{s:i, s:i, s:i, s:b}", "open-interval", RETRY_S, "transfer-interval", RETRY_S,
                     "max-associations", 2, "keep-order", true);
}

/* The control position's mailbox holds only copies of the gateway's cases, so they may expire.
 * x400aftn never keeps a message that it defers, so such a message may take another route. */
static void complete_aftn_gateway(struct addition *a, const json_t *connector)
{
    enum { COPIES_KEPT_DAYS = 30 };
    json_t *mailbox = json_pack("{s:i}", "retention", COPIES_KEPT_DAYS);
    json_t *defaults;

    if (!is_given(a, "control-position"))
        add_control_position(a, "AFTN control", mailbox);
    json_decref(mailbox);
    defaults = prepare_for_air_traffic(a, connector);
    json_object_set_new(defaults, "reroute-deferred", json_true());
    add_gateway_connector(a, defaults, connector);
}

/* Returns the AFTN address prefixes to route to a new SWIM gateway. Reports on the messages that it
 * sends in the name of its default originator must reach it too. Invalid values are skipped here,
 * because the gateway itself is rejected for them. */
static json_t *swim_routes(const json_t *attributes)
{
    const char *originator = x4_json_text(attributes, "default-originator");
    const json_t *given = json_object_get(attributes, "targets");
    json_t *targets = given ? conf_list_items(CONF_TEXTS, given) : NULL;
    json_t *routes = json_array();
    bool needs_originator_route = conf_is_aftn_address(originator);

    JSON_FOR(target, targets) {
        const char *row = json_string_value(target);
        const struct slice prefix = conf_swim_target_prefix(row ? row : "");

        if (!amhs_is_beginning(prefix))
            continue;
        json_array_append_new(routes, json_stringn(row, prefix.len));
        if (needs_originator_route && strncmp(originator, row, prefix.len) == 0)
            needs_originator_route = false;
    }
    if (needs_originator_route)
        json_array_append_new(routes, json_string(originator));
    json_decref(targets);
    return routes;
}

/* A notice may be the only sign of a refused message, so notices do not expire, and an unread
 * notice raises an alert. The connector does not get reroute-deferred, because some recipients of a
 * deferred message may already have it. */
static void complete_swim_gateway(struct addition *a, const json_t *connector)
{
    enum { UNREAD_ALARM_MINUTES = 10 };
    json_t *mailbox = json_pack("{s:i}", "collect-alarm", UNREAD_ALARM_MINUTES);
    json_t *defaults;

    if (!is_given(a, "control-position"))
        add_control_position(a, "SWIM control", mailbox);
    json_decref(mailbox);
    defaults = prepare_for_air_traffic(a, connector);
    json_object_set_new(defaults, "aftn-routes", swim_routes(a->attributes));
    add_gateway_connector(a, defaults, connector);
}

static bool sends_under_alias(const struct addition *a, const char *text, struct arena *arena)
{
    const struct conf_object *gateway = NULL;
    struct address_result mapped;
    struct or_address address;

    if (!a->naming.site || or_address_parse(slice_str(text), arena, &address, NULL))
        return false;
    while ((gateway = directory_next_within(a->from, a->naming.site, CONF_GATEWAY, gateway))) {
        const struct address_mapper mapper = {conf_gateway_map(a->from, gateway), NULL};

        if (conf_dn_is_below(a->spot.dn, gateway->dn))
            return !address_to_internet(&mapper, &address, ADDRESS_HEADING, arena, &mapped) &&
                   mapped.rule == ADDRESS_BY_ALIAS;
    }
    return false;
}

/* The alias's owner may be given by name. Outbound mail can use only one alias, so any additional
 * aliases are inbound only. So is an alias that was meant as a wildcard. */
static void complete_alias(struct addition *a, const char *name)
{
    const struct conf_typed owner = {x4_json_text(a->attributes, "or-address"), ADDRESS_HEADING};
    const struct conf_spot spot = {a->spot.errors, NULL, a->spot.dn, "or-address"};
    struct conf_meant meant;
    struct arena arena;

    if (!is_given(a, "internet-address"))
        json_object_set_new(a->attributes, "internet-address", json_string(name));
    if (!owner.text || json_object_set_new(a->attributes, "or-address",
                                           conf_meant_value(a->from, owner, &spot, &meant)))
        return;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (!is_given(a, "direction") &&
        (strchr(name, '*') || sends_under_alias(a, meant.address, &arena)))
        json_object_set_new(a->attributes, "direction", json_string("to-x400"));
    arena_free(&arena);
}

/* A new rule comes last. The gap leaves room for moving other rules before it. */
static void complete_rule(struct addition *a)
{
    enum { GAP = 10 };
    const struct conf_object *rule = NULL;
    int64_t last = 0;

    if (is_given(a, "position") || !a->naming.site)
        return;
    while ((rule = directory_next_within(a->from, a->naming.site, CONF_RULE, rule))) {
        if (conf_int(rule, "position") > last)
            last = conf_int(rule, "position");
    }
    json_object_set_new(a->attributes, "position", json_integer(last + GAP));
}

/* ---- any object ------------------------------------------------------------------------------ */

static void complete(struct addition *a, const char *dn)
{
    const enum conf_class_id id = a->class_->id;
    const json_t *given = json_object_get(a->order, "attributes");
    const json_t *connector = json_object_get(a->order, "connector");

    a->spot.dn = dn;
    json_object_set_new(a->objects, dn, given ? json_deep_copy(given) : json_object());
    a->attributes = json_object_get(a->objects, dn);
    json_object_set_new(a->attributes, "class", json_string(a->class_->name));
    conf_spell_out_names(a->from, dn, a->class_, a->attributes);
    if (directory_find(a->from, dn))
        conf_error_add(&a->spot, "%s already exists", conf_dn_leaf(a->spot.dn));
    else if (connector && (!conf_is_gateway(a->class_) || !a->naming.site))
        conf_error_add(
            &a->spot,
            "'connector' can be specified only when creating a gateway in an existing site");
    else if (connector && id == CONF_AFTN_GATEWAY)
        complete_aftn_gateway(a, connector);
    else if (connector && id == CONF_SWIM_GATEWAY)
        complete_swim_gateway(a, connector);
    else if (connector)
        complete_gateway(a, connector);
    else if (a->class_ == conf_class(CONF_CONNECTOR))
        complete_connector(a, conf_dn_leaf(dn));
    else if (x4_json_text(a->order, "sheet"))
        conf_error_add(&a->spot,
                       "a partner's connection details can be used only to create a connector");
    else if (id == CONF_RULE)
        complete_rule(a);
    else if (id == CONF_ALIAS)
        complete_alias(a, conf_dn_leaf(dn));
    else if (id == CONF_MAILBOX || id == CONF_LIST || id == CONF_CONTACT)
        complete_recipient(a, conf_dn_leaf(dn));
}

int directory_add(const struct directory *from, const json_t *order, struct directory **out,
                  struct conf_errors *errors)
{
    struct addition a = {.from = from,
                         .order = order,
                         .class_ = is_well_formed(order, errors) ? find_class(order, errors) : NULL,
                         .spot = {.errors = errors},
                         .objects = json_object()};
    char *dn = a.class_ ? place(&a) : NULL;
    int error;

    if (dn)
        complete(&a, dn);
    error = conf_draft_apply(from, a.attributes ? a.objects : NULL, out, errors);
    json_decref(a.objects);
    free(dn);
    return error;
}
