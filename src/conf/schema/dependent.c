/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the defaults that depend on other attributes (dependent.h). The description of each
 * attribute in schema.c states its rule. */
#include "conf/schema/dependent.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "oraddr/attr.h"

#include <strings.h>

#define BODY_PARTS_OF_1984 "[\"ia5-text\", \"teletex\", \"bilaterally-defined\"]"

static bool is_amhs_space(const char *space)
{
    struct or_attributes all;
    struct arena arena;
    bool is_amhs = false;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (or_attributes_parse(slice_str(space), OR_PARSE_PATTERN, &arena, &all, NULL) == X4_OK)
        for (size_t i = 0; i < all.count; i++)
            is_amhs |= all.items[i].attr == OR_ADMD &&
                       slice_eq_nocase(all.items[i].text, SLICE_LIT("ICAO"));
    arena_free(&arena);
    return is_amhs;
}

bool conf_aftn_is_air_traffic(const json_t *connector)
{
    const json_t *spaces = json_object_get(connector, "address-spaces");
    const char *admd = x4_json_text_or(json_object_get(connector, "remote-gdi"), "admd", "");
    bool is_amhs = strcasecmp(admd, "ICAO") == 0 || json_object_get(connector, "aftn-centre") ||
                   json_array_size(json_object_get(connector, "aftn-routes"));

    for (size_t i = 0; i < json_array_size(spaces) && !is_amhs; i++)
        is_amhs = is_amhs_space(x4_json_text_or(json_array_get(spaces, i), "space", ""));
    return is_amhs;
}

static bool carries_air_traffic(const struct conf_object *connector)
{
    return conf_aftn_is_air_traffic(connector->json);
}

/* This is asked for each message, so it avoids the search of the schema that conf_bool() makes. */
bool conf_keeps_order(const struct conf_object *object)
{
    const json_t *own = json_object_get(object->json, "keep-order");

    return json_is_true(own ? own : json_object_get(object->fallback, "keep-order"));
}

static bool downgrades_content(const struct conf_object *connector)
{
    if (conf_enum(connector, "downgrade-content") == CONF_DOWNGRADE_AUTO)
        return conf_enum(connector, "conformance") == CONF_1984;
    return conf_enum(connector, "downgrade-content") == CONF_DOWNGRADE_ALWAYS;
}

bool conf_has_body_parts_of_1984(const struct conf_object *connector)
{
    json_t *parts = x4_json_parse(SLICE_LIT(BODY_PARTS_OF_1984));
    const bool is_equal = json_equal(conf_value(connector, "body-parts"), parts);

    json_decref(parts);
    return is_equal && downgrades_content(connector);
}

static const struct dependent_default {
    enum conf_class_id class_id;
    const char *attribute;
    const char *value; /* as JSON */
    bool (*applies)(const struct conf_object *object);
} defaults[] = {
    /* Other body parts would be wrapped in MIME (RFC 1496), which an EDI translator cannot read. */
    {CONF_CONNECTOR, "body-parts", BODY_PARTS_OF_1984, downgrades_content},
    /* ATS messages must keep their order (ICAO Annex 10, Volume II, 4.4.1.2.2). */
    {CONF_CONNECTOR, "keep-order", "true", carries_air_traffic},
};
enum { DEFAULTS = sizeof(defaults) / sizeof(*defaults) };

static bool applies(const struct dependent_default *row, const struct conf_object *object)
{
    return object->class_ == conf_class(row->class_id) && row->applies(object);
}

json_t *conf_dependent_defaults(const struct conf_object *object)
{
    json_t *all = json_incref((json_t *)(uintptr_t)object->fallback);

    for (const struct dependent_default *row = defaults; all && row < defaults + DEFAULTS; row++) {
        if (!applies(row, object))
            continue;
        x4_json_replace(&all, json_copy(all));
        if (json_object_set_new(all, row->attribute, x4_json_parse(slice_str(row->value))) != 0)
            x4_json_replace(&all, NULL);
    }
    return all;
}
