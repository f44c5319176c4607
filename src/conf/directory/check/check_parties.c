/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that each mailbox, list or contact that an attribute names as a recipient or sender
 * exists, and that a short name cannot mean two of them. */
#include "conf/directory/conf_internal.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"

/* A suggestion takes a search through all recipients, and a file may have any number of wrong
 * names. */
enum { SUGGESTIONS_MAX = 3 };

static void refuse_name(const struct directory *directory, const char *name,
                        const struct conf_spot *spot)
{
    const struct conf_object *near =
        spot->errors->count < SUGGESTIONS_MAX ? conf_nearest_recipient(directory, name) : NULL;

    if (near) /* if only its site differs, it takes the whole name */
        conf_error_add(
            spot, "there is no mailbox, list or contact '%.200s'; did you mean %s?", name,
            conf_dn_equal(name, conf_dn_leaf(near->dn)) ? near->dn : conf_dn_leaf(near->dn));
    else
        conf_error_add(spot, "there is no mailbox, list or contact '%.200s'", name);
}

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
            refuse_name(directory, item, spot);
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
