/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that each mailbox or list that an attribute names as a recipient or sender exists, and
 * that a short name cannot mean both a mailbox and a list. */
#include "conf/directory/conf_internal.h"
#include "conf/directory/parties.h"

static void check_names(const struct directory *before, const struct directory *directory,
                        const struct conf_object *holder, const struct conf_spot *spot)
{
    const json_t *value = json_object_get(holder->json, spot->attribute);
    const char *item;

    for (size_t n = 0; (item = conf_party_item(value, n)); n++) {
        const struct conf_object *removed;

        if (!conf_party_is_name(item) || conf_party_object(directory, holder, item))
            continue;
        removed = conf_party_object(before, holder, item);
        if (removed)
            conf_error_add(spot, "it needs %s, which would be removed", removed->dn);
        else
            conf_error_add(spot, "there is no mailbox or list '%.200s'", item);
    }
}

void conf_check_parties(const struct directory *before, const struct directory *directory,
                        const struct slot *slot, struct conf_errors *errors)
{
    const struct conf_object *o = &slot->object;
    const struct conf_object *twin =
        conf_class_receives(o->class_) ? conf_find_in_site(directory, o->dn, conf_dn_leaf(o->dn), o)
                                       : NULL;
    struct conf_spot spot = {errors, slot->entry->where, o->dn, NULL};

    if (twin)
        conf_error_add(&spot, "the site already has a %s of this name", twin->class_->name);
    for (size_t i = 0; slot->entry->parties && i < o->class_->count; i++) {
        if (!conf_type_names_parties(o->class_->attributes[i].type))
            continue;
        spot.attribute = o->class_->attributes[i].name;
        spot.where = conf_where_key(slot->entry->where, spot.attribute);
        check_names(before, directory, o, &spot);
    }
}
