/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the body-parts of a new connector to a 1984 peer. With the attribute's default, files and
 * general text are wrapped in MIME (RFC 1496), which an EDI translator cannot read. With only the
 * body parts of 1984, files and EDI interchanges are converted and keep their bytes. Files then
 * lose their names, so existing connectors are left alone. */
#include "conf/directory/edit/steps.h"

json_t *conf_body_parts_of_1984(void)
{
    return json_pack("[s, s, s]", "ia5-text", "teletex", "bilaterally-defined");
}

static bool downgrades_content(const struct conf_object *connector)
{
    if (conf_enum(connector, "downgrade-content") == CONF_DOWNGRADE_AUTO)
        return conf_enum(connector, "conformance") == CONF_1984;
    return conf_enum(connector, "downgrade-content") == CONF_DOWNGRADE_ALWAYS;
}

static bool has_body_parts_of_1984(const struct conf_object *connector)
{
    json_t *parts = conf_body_parts_of_1984();
    const bool is_equal = json_equal(conf_value(connector, "body-parts"), parts);

    json_decref(parts);
    return is_equal;
}

bool conf_needs_body_parts_of_1984(const struct directory *before, const struct directory *after,
                                   const char *dn, enum directory_mode mode)
{
    const struct conf_object *connector = directory_find(after, dn);
    const struct conf_object *old;

    if (mode == DIRECTORY_REVERT || !connector || connector->class_ != conf_class(CONF_CONNECTOR))
        return false;
    if (conf_is_set(connector, "body-parts") || !downgrades_content(connector))
        return false;
    old = conf_find_predecessor(before, after, connector);
    if (!old || !downgrades_content(old))
        return true;
    /* Applying the file that created the connector again must not change its body parts. */
    return conf_is_site_file(mode) && has_body_parts_of_1984(old);
}

bool conf_has_leftover_body_parts(const struct conf_object *before, const struct conf_object *after)
{
    return downgrades_content(before) && !downgrades_content(after) &&
           has_body_parts_of_1984(after);
}
