/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the address map of each gateway to Internet mail from its aliases and mappings, as part of
 * a new version (snapshot) of the configuration. Building it is also how these objects are checked,
 * so a change that makes them contradict each other is refused. This file also looks up gateways
 * and their maps. */
#include "conf/directory/index/gateway.h"

#include "conf/directory/conf_internal.h"
#include "conf/schema/values.h"
#include "mixer/address/map.h"

#include <stdlib.h>

enum {
    GATEWAYS = 1u << CONF_GATEWAY,
    LINES = 1u << CONF_ALIAS | 1u << CONF_MAPPING,
};

/* The maps of all gateways, as a linked list. Snapshots share it until a gateway, an alias or a
 * mapping changes. */
struct gateway_maps {
    atomic_uint refs;
    struct entry *gateway;
    struct address_map *map;
    struct gateway_maps *next;
};

struct map_builder {
    struct address_map *map;
    struct conf_errors *errors;
    struct buf why;
    int error;
};

/* If a step of building has failed, adds its reason as an error of this attribute. */
static void report(struct map_builder *m, int error, const struct slot *slot, const char *attribute)
{
    const struct conf_spot spot = conf_spot_of(slot, attribute, m->errors);

    if (error == X4_ENOMEM)
        m->error = error;
    else if (error)
        conf_error_add(&spot, "%.*s", SLICE_ARG(buf_view(&m->why)));
    buf_reset(&m->why);
}

static void add_list(struct map_builder *m, const struct slot *slot, const char *attribute,
                     enum address_table table)
{
    for (size_t i = 0; m->map && i < conf_count(&slot->object, attribute); i++) {
        const char *item = conf_item(&slot->object, attribute, i);
        const struct address_line line = {.table = table, .internet = item, .x400 = item};

        report(m, address_map_add(m->map, &line, &m->why), slot, attribute);
    }
}

static void begin_map(struct map_builder *m, const struct slot *slot)
{
    const struct conf_object *o = &slot->object;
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
        buf_printf(&m->why, "not an O/R address: %s", why);
        report(m, X4_ESYNTAX, slot, "postmaster");
        options.postmaster = NULL;
    }
    error = address_map_new(&options, &m->map, &m->why);
    report(m, error, slot, error == X4_EINVAL ? "domain" : "or-address");
    add_list(m, slot, "local-domains", ADDRESS_LOCAL_DOMAINS);
    add_list(m, slot, "relay-from", ADDRESS_RELAY_FROM);
    add_list(m, slot, "trusted-gateways", ADDRESS_TRUSTED_GATEWAYS);
    add_list(m, slot, "allow-from", ADDRESS_ALLOW_FROM);
}

static void add_line(struct map_builder *m, const struct slot *slot)
{
    static const struct kind {
        const char *internet, *x400;
        enum address_table to_x400, to_internet;
    } kinds[] = {
        {"domain", "or-prefix", ADDRESS_DOMAIN_TO_OR, ADDRESS_OR_TO_DOMAIN},
        {"domain", "or-prefix", ADDRESS_DOMAIN_TO_GATEWAY, ADDRESS_OR_TO_GATEWAY},
        {"internet-address", "or-address", ADDRESS_ALIAS_TO_X400, ADDRESS_ALIAS_TO_INTERNET},
    };
    const struct conf_object *o = &slot->object;
    const struct kind *kind =
        &kinds[o->class_->id == CONF_ALIAS ? 2 : conf_bool(o, "preferred-gateway")];
    const char *direction = conf_enum_name(o, "direction");
    struct address_line line = {kind->to_x400, conf_dn_leaf(o->dn), conf_str(o, kind->internet),
                                conf_str(o, kind->x400)};
    int error = X4_OK;

    if (strcmp(direction, "to-internet") != 0)
        error = address_map_add(m->map, &line, &m->why);
    line.table = kind->to_internet;
    if (!error && strcmp(direction, "to-x400") != 0)
        error = address_map_add(m->map, &line, &m->why);
    report(m, error, slot, error == X4_EINVAL ? kind->internet : kind->x400);
}

static int add_gateway(struct directory *directory, struct sorted_at at, struct conf_errors *errors)
{
    const struct slot *gateway = sorted_get(&directory->objects, at), *slot;
    struct gateway_maps *maps = malloc(sizeof(*maps));
    struct map_builder m = {.errors = errors};

    if (!maps)
        return X4_ENOMEM;
    buf_init(&m.why, 4 * CONF_ERROR_TEXT);
    begin_map(&m, gateway);
    sorted_next(&directory->objects, &at, LINES);
    while (m.map && (slot = sorted_get(&directory->objects, at)) &&
           conf_dn_is_below(slot->object.dn, gateway->object.dn)) {
        add_line(&m, slot);
        sorted_next(&directory->objects, &at, LINES);
    }
    if (m.map) {
        const int error = address_map_seal(m.map, &m.why);

        buf_text(&m.why, "; remove one, or limit its direction");
        report(&m, error, gateway, NULL);
    }
    buf_free(&m.why);
    *maps = (struct gateway_maps){1, conf_entry_ref(gateway->entry), m.map, directory->gateways};
    directory->gateways = maps;
    return m.error;
}

/* A gateway that comes without its connector is a new entry each time, but maps as it did. */
static void note_other_map(void *differs, void *before, void *after)
{
    const struct slot *old = before, *slot = after;
    const unsigned class_ = 1u << (old ? old : slot)->object.class_->id;
    json_t *was = old && slot && class_ == GATEWAYS ? json_copy(old->entry->json) : NULL;

    json_object_del(was, "connector");
    if (class_ & (GATEWAYS | LINES))
        *(bool *)differs |= !was || !json_equal(was, slot->entry->json);
    json_decref(was);
}

int conf_index_gateways(const struct directory *before, struct directory *after,
                        struct conf_errors *errors)
{
    struct sorted_at at = sorted_first(&after->objects, GATEWAYS);
    int error = X4_OK;
    bool differs = false;

    sorted_compare(&before->objects, &after->objects, note_other_map, &differs);
    if (before->gateways && !differs) {
        after->gateways = before->gateways;
        after->gateways->refs++;
        return X4_OK;
    }
    for (; !error && sorted_get(&after->objects, at); sorted_next(&after->objects, &at, GATEWAYS))
        error = add_gateway(after, at, errors);
    return error;
}

void conf_gateways_unref(struct gateway_maps *maps)
{
    while (maps && --maps->refs == 0) {
        struct gateway_maps *next = maps->next;

        address_map_free(&maps->map);
        conf_entry_unref(maps->gateway);
        free(maps);
        maps = next;
    }
}

const struct address_map *conf_gateway_map(const struct directory *directory,
                                           const struct conf_object *gateway)
{
    for (const struct gateway_maps *maps = directory->gateways; maps; maps = maps->next)
        if (conf_dn_equal(maps->gateway->dn, gateway->dn))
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
    const int error =
        mapper.map ? address_to_x400(&mapper, anybody, ADDRESS_HEADING, arena, &to) : X4_ENOTFOUND;

    if (error || to.refusal)
        return error ? error : X4_ENOTFOUND;
    *out = to.x400.address;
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
    return error ? error : to.refusal ? X4_EDENIED : X4_OK;
}

const struct conf_object *conf_gateway_find(const struct directory *directory, const char *name,
                                            struct buf *why)
{
    const struct conf_object *found = NULL;
    size_t count = 0;

    for (const struct gateway_maps *maps = directory->gateways; maps; maps = maps->next) {
        const char *dn = maps->gateway->dn;

        if (!name || conf_dn_equal(name, dn) || conf_dn_equal(name, conf_dn_leaf(dn))) {
            found = &maps->gateway->slot.object;
            count++;
        }
    }
    if (count == 1)
        return found;
    if (count)
        buf_printf(why, "there are %zu gateways; name one, such as %s", count, found->dn);
    else if (name)
        buf_printf(why, "there is no gateway '%.200s'", name);
    else
        buf_text(why, "the directory has no gateway");
    return NULL;
}
