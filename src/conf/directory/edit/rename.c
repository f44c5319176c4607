/* SPDX-License-Identifier: Apache-2.0 */
/* Renames an object with all references to it, and gives it the addresses of its new name. */

#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/edit/naming.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/dependents.h"
#include "conf/directory/rules/rules.h"
#include "conf/schema/values.h"

#include <stdlib.h>

/* ---- references ------------------------------------------------------------------------------ */

struct renaming {
    const struct directory *from;
    const struct conf_object *object;
    const char *to;
    json_t *objects; /* the objects of the document that performs the rename */
    bool failed;     /* out of memory */
};

static bool means_object(const struct renaming *r, const struct conf_object *holder,
                         const struct conf_attribute *a, const char *item)
{
    if (conf_dn_equal(item, r->object->dn))
        return true;
    return a->type != CONF_DN && conf_dn_equal(item, conf_dn_leaf(r->object->dn)) &&
           conf_party_object(r->from, holder, item) == r->object;
}

/* Updates one reference. A short name is replaced by the new short name, or by the DN if the new
 * name could be mistaken for an address. */
static void rewrite_item(struct renaming *r, const struct conf_object *holder,
                         const struct conf_attribute *a, size_t n, bool is_short)
{
    const char *name = conf_dn_leaf(r->to);
    json_t *item = json_object_get(conf_draft_of(r->objects, holder), a->name);

    if (json_is_array(item))
        item = json_array_get(item, n);
    if (json_is_object(item))
        item = json_object_get(item, "to");
    if (!is_short || !conf_party_is_name(name))
        name = r->to;
    r->failed |= json_string_set(item, name) != 0;
}

static void rewrite_condition(struct renaming *r, const struct conf_object *rule)
{
    struct buf condition;

    buf_init(&condition, LIMIT_ENVELOPE);
    if (conf_rule_rename(r->from, rule, r->object, conf_dn_leaf(r->to), &condition))
        r->failed |= json_object_set_new(conf_draft_of(r->objects, rule), "condition",
                                         json_string(buf_cstr(&condition))) != 0;
    r->failed |= condition.error != X4_OK;
    buf_free(&condition);
}

static void rewrite_references(void *ctx, const struct conf_object *holder)
{
    struct renaming *r = ctx;

    if (holder->class_->id == CONF_RULE)
        rewrite_condition(r, holder);
    for (size_t i = 0; i < holder->class_->count; i++) {
        const struct conf_attribute *a = &holder->class_->attributes[i];
        const json_t *value = a->type == CONF_DN || conf_type_names_parties(a->type)
                                  ? json_object_get(holder->json, a->name)
                                  : NULL;
        const char *item;

        for (size_t n = 0; (item = conf_party_item(value, n)); n++)
            if (means_object(r, holder, a, item))
                rewrite_item(r, holder, a, n, *item != '/');
    }
}

static void rewrite_dependents(struct renaming *r)
{
    struct conf_dependents dependents;

    conf_dependents_init(&dependents, r->from);
    conf_dependents_add(&dependents, r->object);
    dependents.classes |= 1u << CONF_RULE;
    if (conf_dependents_visit(&dependents, rewrite_references, r) != X4_OK)
        r->failed = true;
}

/* ---- the rename ------------------------------------------------------------------------------ */

/* These objects cannot be renamed, because their names are part of other objects' names and may
 * appear in local configuration files. */
static bool has_fixed_name(const struct conf_object *o)
{
    const enum conf_class_id id = o->class_->id;

    return id == CONF_ORGANIZATION || id == CONF_SITE || id == CONF_SERVER || id == CONF_GATEWAY;
}

/* Returns the new DN, or NULL after an error was added. */
static char *new_dn(const struct directory *from, const struct conf_object *o, const char *name,
                    const struct conf_spot *spot)
{
    char text[2 * CONF_DN_MAX + 1], *dn = NULL;
    const struct conf_object *other;

    snprintf(text, sizeof(text), "%.*s%.*s", (int)(conf_dn_leaf(o->dn) - o->dn), o->dn, CONF_DN_MAX,
             name);
    if (has_fixed_name(o))
        conf_error_add(
            spot, "cannot rename this %s: its name is part of the names of its child objects%s",
            o->class_->name,
            o->class_->id == CONF_SERVER ? "; to change the name that partners see, set mta-name"
                                         : "");
    else if (strchr(name, '/'))
        conf_error_add(spot, "invalid name '%.100s': specify only the new name, without /", name);
    else
        dn = conf_dn_normal(spot, NULL, text);
    other = dn ? directory_find(from, dn) : NULL;
    if (!other)
        return dn;
    if (other != o)
        conf_error_add(spot, "%s %s already exists", o->class_->name, conf_dn_leaf(other->dn));
    else if (strcmp(dn, o->dn) == 0)
        conf_error_add(spot, "the object already has this name");
    else
        conf_error_add(spot, "names are case-insensitive; to change only the case, rename to a "
                             "temporary name first");
    free(dn);
    return NULL;
}

/* Moves the object to its new DN. A display name that equals the old name is updated too. */
static void put_renamed(struct renaming *r)
{
    json_t *attributes = conf_draft_of(r->objects, r->object);

    if (x4_json_text_is(attributes, "display-name", conf_dn_leaf(r->object->dn)))
        r->failed |=
            json_object_set_new(attributes, "display-name", json_string(conf_dn_leaf(r->to))) != 0;
    r->failed |= json_object_set(r->objects, r->to, attributes) ||
                 json_object_set_new(r->objects, r->object->dn, json_null());
}

int directory_rename(const struct directory *from, struct directory_renaming wanted,
                     struct directory **out, struct conf_errors *errors)
{
    const struct conf_object *object = directory_find_as_written(from, wanted.dn);
    const struct conf_spot spot = {errors, NULL, wanted.dn, NULL};
    const bool keeps_name =
        object && wanted.addresses && strcmp(wanted.name, conf_dn_leaf(object->dn)) == 0;
    char *to = object && !keeps_name ? new_dn(from, object, wanted.name, &spot) : NULL;
    struct renaming r = {from, object, to, json_object(), .failed = !to && !keeps_name};
    int error;

    if (!object)
        conf_error_add(&spot, "object does not exist");
    else if (wanted.addresses)
        r.failed |=
            json_object_set(conf_draft_of(r.objects, object), "addresses", wanted.addresses) != 0;
    if (to) {
        rewrite_dependents(&r);
        put_renamed(&r);
    }
    error = conf_draft_apply(from, r.failed ? NULL : r.objects, out, errors);
    if (!error && to) {
        error = conf_note_rename(from, *out, object, to);
        if (error)
            directory_unref(out);
    }
    json_decref(r.objects);
    free(to);
    return error;
}

/* ---- an address from the new name ------------------------------------------------------------ */

/* Returns true if the address, in any spelling, is among the given number of leading array
 * items. */
static bool is_among(const json_t *addresses, size_t count, const char *address)
{
    char *key = conf_oraddr_key(address);
    bool is_found = false;

    for (size_t i = 0; key && !is_found && i < count; i++) {
        char *other = conf_oraddr_key(json_string_value(json_array_get(addresses, i)));

        is_found = other && strcmp(key, other) == 0;
        free(other);
    }
    free(key);
    return is_found;
}

json_t *directory_addresses_for_name(const struct directory *from, const char *dn, const char *name,
                                     struct conf_errors *errors)
{
    const struct conf_object *o = directory_find_as_written(from, dn);
    const struct conf_spot spot = {errors, NULL, dn, NULL};
    struct conf_naming naming;
    json_t *addresses;
    size_t made;

    if (!o || (o->class_->id != CONF_MAILBOX && o->class_->id != CONF_LIST)) {
        conf_error_add(&spot, "%s",
                       o ? "an address can be generated from the name only for a mailbox or a list"
                         : "object does not exist");
        return NULL;
    }
    conf_naming_init_like(&naming, from, o);
    addresses = conf_naming_addresses(&naming, o->class_, &(struct conf_person){name}, &spot);
    made = json_array_size(addresses);
    JSON_FOR(old, json_object_get(o->json, "addresses")) {
        if (!is_among(addresses, made, json_string_value(old)) &&
            json_array_append(addresses, old)) {
            json_decref(addresses);
            return NULL;
        }
    }
    return addresses;
}
