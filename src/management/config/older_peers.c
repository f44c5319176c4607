/* SPDX-License-Identifier: Apache-2.0 */
/* Warns when a change of a connector's protocol calls for another setting. The change itself breaks
 * nothing, so these are not impact warnings, and they never withhold it. */
#include "management/config/older_peers.h"

#include "conf/schema/dependent.h"
#include "conf/schema/dn.h"

/* Release 0.8 stored the default of a 1984 connector as its value, which outlasts the protocol. */
static bool has_leftover_body_parts(const struct conf_object *before,
                                    const struct conf_object *after)
{
    return before && conf_has_body_parts_of_1984(before) && !conf_has_body_parts_of_1984(after) &&
           !conf_differs(before, after, "body-parts");
}

void control_warn_of_older_peers(const struct conf_diff *changes, json_t *warnings)
{
    if (changes->renamed)
        return;
    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (!item->after || item->class_->id != CONF_CONNECTOR ||
            !has_leftover_body_parts(item->before, item->after))
            continue;
        json_array_append_new(
            warnings,
            json_sprintf("connector %s: body-parts still lists only the types of 1984, so "
                         "files lose their names or bounce. If the peer accepts all "
                         "types, set body-parts= to restore the default.",
                         conf_dn_leaf(item->after->dn)));
    }
}
