/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the address map of each gateway to Internet mail from its aliases and mappings, as part of
 * a new version (snapshot) of the configuration. Building it is also how these objects are checked,
 * so a change that makes them contradict each other is refused. This file also looks up gateways
 * and their maps. */
#include "conf/directory/index/gateway.h"

#include "base/limits.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/values.h"
#include "internet/mixer/address/map.h"

#include <stdlib.h>

/* The maps of all gateways, as a linked list. Snapshots share it until a gateway, an alias or a
 * mapping changes. */
struct gateway_maps {
    char dn[CONF_DN_MAX + 1];
    struct address_map *map;
    struct gateway_maps *next;
};

struct map_builder {
    const struct conf_object *gateway;
    struct address_map *map;
    struct conf_errors *errors;
    struct buf why;
    int error;
};

/* If a step in building the map failed, records the reason as an error for this attribute. */
static void report(struct map_builder *m, int error, const struct conf_object *o,
                   const char *attribute)
{
    if (error == X4_ENOMEM)
        m->error = error;
    else if (error)
        conf_refuse(m->errors, o, attribute, "%.*s", SLICE_ARG(buf_view(&m->why)));
    buf_reset(&m->why);
}

static void add_list(struct map_builder *m, const struct conf_object *o, const char *attribute,
                     enum address_table table)
{
    for (size_t i = 0; m->map && i < conf_count(o, attribute); i++) {
        const char *item = conf_item(o, attribute, i);
        const struct address_line line = {.table = table, .internet = item, .x400 = item};

        report(m, address_map_add(m->map, &line, &m->why), o, attribute);
    }
}

static void begin_map(struct map_builder *m, const struct conf_object *o)
{
    struct address_options options = {
        .domain = conf_str(o, "domain"),
        .gateway = conf_str(o, "or-address"),
        .postmaster = conf_str(o, "postmaster"),
        .smtp_dda = strcmp(conf_enum_name(o, "dda-type"), "SMTP") == 0,
        .long_local_parts = !conf_bool(o, "short-addresses"),
    };
    char why[CONF_WHY];
    int error;

    if (options.postmaster && !conf_is_oraddr(options.postmaster, why)) {
        buf_printf(&m->why, "invalid O/R address: %s", why);
        report(m, X4_ESYNTAX, o, "postmaster");
        options.postmaster = NULL;
    }
    error = address_map_new(&options, &m->map, &m->why);
    report(m, error, o, error == X4_EINVAL ? "domain" : "or-address");
    add_list(m, o, "local-domains", ADDRESS_LOCAL_DOMAINS);
    add_list(m, o, "relay-from", ADDRESS_RELAY_FROM);
    add_list(m, o, "trusted-gateways", ADDRESS_TRUSTED_GATEWAYS);
    add_list(m, o, "allow-from", ADDRESS_ALLOW_FROM);
}

/* The attributes that hold the two sides of a mapping, and the table for each direction. */
struct mapping_kind {
    const char *internet, *x400;
    enum address_table to_x400, to_internet;
};

static const struct mapping_kind *mapping_kind_of(const struct conf_object *o)
{
    static const struct mapping_kind domain = {"domain", "or-prefix", ADDRESS_DOMAIN_TO_OR,
                                               ADDRESS_OR_TO_DOMAIN};
    static const struct mapping_kind gateway = {"domain", "or-prefix", ADDRESS_DOMAIN_TO_GATEWAY,
                                                ADDRESS_OR_TO_GATEWAY};
    static const struct mapping_kind alias = {"internet-address", "or-address",
                                              ADDRESS_ALIAS_TO_X400, ADDRESS_ALIAS_TO_INTERNET};

    if (o->class_->id == CONF_ALIAS)
        return &alias;
    return conf_bool(o, "preferred-gateway") ? &gateway : &domain;
}

static void add_line(struct map_builder *m, const struct conf_object *o, bool is_removed)
{
    const struct mapping_kind *kind = mapping_kind_of(o);
    const char *direction = conf_enum_name(o, "direction");
    struct address_line line = {kind->to_x400, conf_dn_leaf(o->dn), conf_str(o, kind->internet),
                                conf_str(o, kind->x400), .is_removed = is_removed};
    int error = X4_OK;

    line.is_two_way = o->class_->id == CONF_ALIAS && strcmp(direction, "both") == 0;
    if (!line.is_two_way && strcmp(direction, "to-internet") != 0)
        error = address_map_add(m->map, &line, &m->why);
    line.table = kind->to_internet;
    if (!error && strcmp(direction, "to-x400") != 0)
        error = address_map_add(m->map, &line, &m->why);
    report(m, error, o, error == X4_EINVAL ? kind->internet : kind->x400);
}

static void note_alias(void *ctx, void *before, void *after)
{
    struct map_builder *m = ctx;
    const struct conf_object *old = before, *now = after;

    if (!conf_dn_is_below((old ? old : now)->dn, m->gateway->dn))
        return;
    if (old)
        add_line(m, old, true);
    if (now)
        add_line(m, now, false);
}

/* Only the aliases that the change touches are parsed. The others are shared with the former map.
 */
static int add_gateway(struct conf_index *index, const struct directory *before,
                       const struct directory *after, const struct conf_object *gateway,
                       struct conf_errors *errors)
{
    const struct conf_object *o = gateway;
    struct gateway_maps *maps = malloc(sizeof(*maps));
    struct map_builder m = {.gateway = gateway, .errors = errors};

    if (!maps)
        return X4_ENOMEM;
    buf_init(&m.why, 4 * CONF_ERROR_TEXT);
    begin_map(&m, gateway);
    if (m.map) {
        sorted_compare(&before->objects, &after->objects, 1u << CONF_ALIAS, note_alias, &m);
        while ((o = directory_next(after, CONF_MAPPING, o)) && conf_dn_is_below(o->dn, gateway->dn))
            add_line(&m, o, false);
        const int error = address_map_seal_after(m.map, conf_gateway_map(before, gateway), &m.why);

        buf_text(&m.why, "; remove one, or limit its direction");
        report(&m, error, gateway, NULL);
    }
    buf_free(&m.why);
    *maps = (struct gateway_maps){.map = m.map, .next = index->gateways};
    snprintf(maps->dn, sizeof(maps->dn), "%s", gateway->dn);
    index->gateways = maps;
    return m.error;
}

int conf_index_gateways(struct conf_index *index, const struct directory *before,
                        const struct directory *after, struct conf_errors *errors)
{
    const struct conf_object *o = NULL;
    int error = X4_OK;

    while (!error && (o = directory_next(after, CONF_GATEWAY, o)))
        error = add_gateway(index, before, after, o, errors);
    return error;
}

void conf_clear_gateways(struct conf_index *index)
{
    for (struct gateway_maps *maps; (maps = index->gateways);) {
        index->gateways = maps->next;
        address_map_free(&maps->map);
        free(maps);
    }
}

const struct address_map *conf_gateway_map(const struct directory *directory,
                                           const struct conf_object *gateway)
{
    const struct conf_index *index = directory->indexes[INDEX_GATEWAYS];

    for (const struct gateway_maps *maps = index ? index->gateways : NULL; maps; maps = maps->next)
        if (conf_dn_equal(maps->dn, gateway->dn))
            return maps->map;
    return NULL;
}

int conf_gateway_sample_address(const struct directory *directory,
                                const struct conf_object *gateway, struct arena *arena,
                                struct or_address *out)
{
    const struct address_mapper mapper = {conf_gateway_map(directory, gateway), NULL};
    const struct slice anybody = SLICE_LIT("anybody@example.invalid");
    struct address_result to;
    int error;

    if (!mapper.map)
        return X4_ENOTFOUND;
    error = address_to_x400(&mapper, anybody, ADDRESS_HEADING, arena, &to);
    if (error)
        return error;
    if (to.refusal)
        return X4_ENOTFOUND;
    *out = to.x400.address;
    return X4_OK;
}

static bool is_synced_alias(const struct directory *directory, const struct conf_object *gateway,
                            const char *name)
{
    char dn[3 * CONF_DN_MAX];
    const struct conf_object *alias;

    snprintf(dn, sizeof(dn), "%s/cn=Aliases/cn=%s", gateway->dn, name);
    alias = directory_find(directory, dn);
    return alias && conf_value(alias, "source");
}

int conf_gateway_of_synced_alias(const struct directory *directory,
                                 const struct or_address *address, struct arena *arena,
                                 const struct conf_object **out)
{
    for (*out = NULL; (*out = directory_next(directory, CONF_GATEWAY, *out));) {
        const struct address_mapper mapper = {conf_gateway_map(directory, *out), NULL};
        struct address_result to;
        const int error = address_to_internet(&mapper, address, ADDRESS_RECIPIENT, arena, &to);

        if (error == X4_ENOMEM) {
            *out = NULL;
            return error;
        }
        if (error || to.refusal)
            continue;
        if (to.rule == ADDRESS_BY_ALIAS && is_synced_alias(directory, *out, to.line))
            break;
    }
    return X4_OK;
}

int conf_gateway_check_open(const struct directory *directory, const struct conf_object *gateway,
                            const struct or_address *recipient, struct arena *arena)
{
    const struct address_mapper mapper = {conf_gateway_map(directory, gateway), NULL};
    struct address_result to;
    int error = address_to_internet(&mapper, recipient, ADDRESS_RECIPIENT, arena, &to);

    if (!error) /* Only the address space "*" matches an empty address. */
        error = address_check_relay(mapper.map, &(struct or_address){.ddas.count = 0}, &to);
    if (error)
        return error;
    return to.refusal ? X4_EDENIED : X4_OK;
}

const struct conf_object *conf_gateway_find(const struct directory *directory, const char *name,
                                            struct buf *why)
{
    const struct conf_object *found = NULL;
    size_t count = 0;

    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_GATEWAY, o));) {
        if (!name || conf_dn_equal(name, o->dn) || conf_dn_equal(name, conf_dn_leaf(o->dn))) {
            if (!found)
                found = o;
            count++;
        }
    }
    if (count == 1)
        return found;
    if (count)
        buf_printf(why, "%zu gateways are configured; specify one, such as %s", count, found->dn);
    else if (name)
        buf_printf(why, "gateway '%.200s' does not exist", name);
    else
        buf_text(why, "no gateway is configured");
    return NULL;
}

/* Returns 1 if a mailbox or list lies below the first `depth` levels of the address, 0 if none
 * does, or X4_ENOMEM. */
static int has_local_users(const struct directory *directory, const struct or_address *address,
                           unsigned depth)
{
    const struct conf_object *found = NULL;
    struct buf key;
    int error;

    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    error = or_address_key(address, &key);
    if (!error && !buf_cstr(&key))
        error = X4_ENOMEM;
    if (!error)
        found = directory_find_within(directory, buf_cstr(&key), (enum directory_level)depth);
    buf_free(&key);
    return error ? X4_ENOMEM : found && found->class_->id != CONF_CONTACT;
}

int conf_internet_sender_depth(const struct directory *directory, const struct or_address *address,
                               struct arena *arena, unsigned *depth)
{
    *depth = 0;
    for (const struct conf_object *gateway = NULL;
         !*depth && (gateway = directory_next(directory, CONF_GATEWAY, gateway));) {
        const struct address_map *map = conf_gateway_map(directory, gateway);
        struct address_place place;
        int is_shared;

        if (address_locate(map, address, arena, &place))
            return X4_ENOMEM;
        if (!place.is_at_gateway)
            continue;
        is_shared = place.is_mapped
                        ? 1
                        : has_local_users(directory, address_map_null_sender(map), place.depth);
        if (is_shared < 0)
            return is_shared;
        if (!is_shared)
            *depth = place.depth;
        else if (place.is_internet)
            *depth = DIRECTORY_LEVEL_OU4 + 1;
    }
    return X4_OK;
}
