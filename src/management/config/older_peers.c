/* SPDX-License-Identifier: Apache-2.0 */
/* Warns when a change of a connector's protocol calls for another setting. The change itself breaks
 * nothing, so these are not impact warnings, and they never withhold it. */
#include "management/config/older_peers.h"

#include "conf/schema/dependent.h"
#include "conf/schema/dn.h"
#include "mta/convert/extension_encoding.h"

static void add_warning(json_t *warnings, const struct conf_object *connector, const char *text)
{
    json_array_append_new(warnings,
                          json_sprintf("connector %s: %s", conf_dn_leaf(connector->dn), text));
}

static bool has_same_peer_and_mode(const struct conf_object *before,
                                   const struct conf_object *after)
{
    return before && !conf_differs(before, after, "remote-mta-name") &&
           !conf_differs(before, after, "conformance") &&
           !conf_differs(before, after, "extensions");
}

/* Release 0.8 stored the default of a 1984 connector as its value, which outlasts the protocol. */
static bool has_leftover_body_parts(const struct conf_object *before,
                                    const struct conf_object *after)
{
    return before && conf_has_body_parts_of_1984(before) && !conf_has_body_parts_of_1984(after) &&
           !conf_differs(before, after, "body-parts");
}

static void warn_of_connector(const struct mta *mta, const struct conf_object *before,
                              const struct conf_object *after, json_t *warnings)
{
    const char *first_contact = mta_first_contact_warning(mta, after);

    if (first_contact && !has_same_peer_and_mode(before, after))
        add_warning(warnings, after, first_contact);
    if (has_leftover_body_parts(before, after))
        add_warning(
            warnings, after,
            "body-parts still lists only the types of 1984, so files lose their names or "
            "bounce. If the peer accepts all types, set body-parts= to restore the default.");
}

void control_warn_of_older_peers(const struct mta *mta, const struct conf_diff *changes,
                                 json_t *warnings)
{
    if (changes->renamed)
        return;
    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (item->after && item->class_->id == CONF_CONNECTOR)
            warn_of_connector(mta, item->before, item->after, warnings);
    }
}
