/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that every mailbox, list or contact that an attribute names as a recipient or sender
 * exists, that short names are unambiguous, and that contacts do not form a loop. */
#include "base/limits.h"
#include "conf/directory/check/check.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/typed_address.h"

/* Suggestions are limited, because each one compares the name with many others, and a file may
 * contain any number of wrong names. */
enum { SUGGESTIONS_MAX = 3 };

static void refuse_name(const struct directory *directory, const char *name,
                        const struct conf_spot *spot)
{
    const struct conf_object *near =
        spot->errors->count < SUGGESTIONS_MAX ? conf_nearest_recipient(directory, name) : NULL;

    if (near) /* If only the site differs, the suggestion must be the full DN. */
        conf_error_add(spot, "unknown mailbox, list or contact '%.200s'; did you mean %s?", name,
                       conf_dn_equal(name, conf_dn_leaf(near->dn)) ? near->dn
                                                                   : conf_dn_leaf(near->dn));
    else
        conf_error_add(spot, "unknown mailbox, list or contact '%.200s'", name);
}

static void check_names(const struct conf_check *c, const struct conf_object *holder,
                        const struct conf_spot *spot)
{
    const json_t *value = json_object_get(holder->json, spot->attribute);
    const char *item;

    for (size_t n = 0; (item = conf_party_item(value, n)); n++) {
        const struct conf_object *removed;

        if (!conf_party_is_name(item) || conf_party_object(c->directory, holder, item))
            continue;
        removed = conf_party_object(c->before, holder, item);
        if (removed)
            conf_error_add(spot, "refers to %s, which would be removed", removed->dn);
        else
            refuse_name(c->directory, item, spot);
    }
}

void conf_check_parties(const struct conf_check *c, const struct conf_object *o)
{
    const struct conf_object *duplicate =
        conf_is_recipient(o) ? conf_find_in_site(c->directory, o->dn, conf_dn_leaf(o->dn), o)
                             : NULL;

    if (duplicate)
        conf_refuse(c->errors, o, NULL, "the site already has a %s with this name",
                    duplicate->class_->name);
    for (size_t i = 0; conf_entry_of(o)->parties && i < o->class_->count; i++) {
        const struct conf_spot spot = conf_spot_of(o, o->class_->attributes[i].name, c->errors);

        if (conf_type_names_parties(o->class_->attributes[i].type))
            check_names(c, o, &spot);
    }
}

void conf_check_contact(const struct conf_check *c, const struct conf_object *o)
{
    const struct entry *entry = conf_entry_of(o);
    char key[2 * LIMIT_ORADDR_TEXT + 1];

    for (size_t i = 0; entry->target.text && entry->addresses && i < entry->addresses->count; i++) {
        conf_plain_key(entry->addresses->keys[i].text, key, sizeof(key));
        if (strcmp(key, entry->target.text) == 0)
            conf_refuse(c->errors, o, "target",
                        "the target is also a local address of this contact, which would cause a "
                        "mail loop; local addresses are optional for a contact");
    }
}
