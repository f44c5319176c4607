/* SPDX-License-Identifier: Apache-2.0 */
/* Renames an object with all references to it, and keeps the records of names (rename.h). A record
 * is stored as JSON, and each of its members may be absent:
 *
 *     renames   [{revision, to}]: each time that an object of this name was renamed
 *     former    the DN as it was spelt, while the last of these renames is the name's last use
 *     lasting   see directory_lasting_name() */
#include "conf/directory/former_names.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/edit/naming.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/values.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- reading the records --------------------------------------------------------------------- */

json_t *directory_name_record(const struct directory *directory, const char *dn)
{
    char key[CONF_DN_MAX + 1];

    if (!json_object_size(directory->names))
        return NULL;
    conf_dn_key(slice_str(dn), key);
    return json_object_get(directory->names, key);
}

void directory_load_names(struct directory *directory, json_t *records)
{
    json_decref(directory->names);
    directory->names = records;
}

bool directory_was_renamed(const struct directory *directory, const char *dn)
{
    return json_object_get(directory_name_record(directory, dn), "renames") != NULL;
}

const char *directory_renamed_in(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    const json_t *renames = json_object_get(directory_name_record(directory, dn), "renames");

    for (size_t i = 0; i < json_array_size(renames); i++)
        if (x4_json_int(json_array_get(renames, i), "revision") == revision)
            return x4_json_text(json_array_get(renames, i), "to");
    return NULL;
}

/* The first rename of this name after a revision, or NULL. */
static const json_t *next_rename(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    const json_t *renames = json_object_get(directory_name_record(directory, dn), "renames");

    for (size_t i = 0; i < json_array_size(renames); i++)
        if (x4_json_int(json_array_get(renames, i), "revision") > revision)
            return json_array_get(renames, i);
    return NULL;
}

/* Each step leads to a later revision, so the walk ends. */
const char *directory_name_since(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    for (const json_t *step; (step = next_rename(directory, dn, revision));) {
        dn = x4_json_text_or(step, "to", "");
        revision = x4_json_int(step, "revision");
    }
    return dn;
}

const struct conf_object *directory_successor(const struct directory *directory, const char *dn)
{
    const json_t *record = directory_name_record(directory, dn);
    const json_t *renames = json_object_get(record, "renames");
    const json_t *last = json_array_get(renames, json_array_size(renames) - 1);

    if (!x4_json_text(record, "former"))
        return NULL;
    return directory_find(directory,
                          directory_name_since(directory, x4_json_text_or(last, "to", ""),
                                               x4_json_int(last, "revision")));
}

void directory_each_former_name(const struct directory *directory,
                                void (*each)(void *ctx, const char *dn,
                                             const struct conf_object *successor),
                                void *ctx)
{
    const char *key;
    json_t *record;

    json_object_foreach(directory->names, key, record)
    {
        const struct conf_object *successor = directory_successor(directory, key);

        if (successor)
            each(ctx, x4_json_text(record, "former"), successor);
    }
}

const char *directory_lasting_name(const struct directory *directory, const char *dn)
{
    return x4_json_text_or(directory_name_record(directory, dn), "lasting", dn);
}

/* ---- writing them ---------------------------------------------------------------------------- */

/* Returns a record of the new snapshot that may be changed, because it is not shared with the old
 * one. NULL: out of memory. */
static json_t *own_record(const struct directory *before, struct directory *after, const char *dn)
{
    const json_t *old = directory_name_record(after, dn);
    json_t *record = old ? json_deep_copy(old) : json_object();
    char key[CONF_DN_MAX + 1];

    if (after->names == before->names)
        directory_load_names(after, before->names ? json_copy(before->names) : json_object());
    conf_dn_key(slice_str(dn), key);
    return json_object_set_new(after->names, key, record) == 0 ? record : NULL;
}

int conf_note_added_name(const struct directory *before, struct directory *after,
                         const struct conf_object *added)
{
    json_t *record;

    if (!directory_name_record(before, added->dn) || directory_find(before, added->dn))
        return X4_OK;
    record = own_record(before, after, added->dn);
    json_object_del(record, "former");
    return json_object_set_new(record, "lasting",
                               json_sprintf("%s|%lld", added->dn, (long long)after->revision))
               ? X4_ENOMEM
               : X4_OK;
}

static int note_rename(const struct directory *before, struct directory *after,
                       const struct conf_object *object, const char *to)
{
    json_t *record = own_record(before, after, object->dn);
    const json_int_t revision = after->revision;

    if (json_object_update_missing_new(record, json_pack("{s:[]}", "renames")) ||
        json_array_append_new(json_object_get(record, "renames"),
                              json_pack("{s:I, s:s}", "revision", revision, "to", to)) ||
        json_object_set_new(record, "former", json_string(object->dn)))
        return X4_ENOMEM;
    if ((object->class_->id == CONF_CONNECTOR || object->class_->id == CONF_MAILBOX) &&
        json_object_set_new(own_record(before, after, to), "lasting",
                            json_string(directory_lasting_name(before, object->dn))))
        return X4_ENOMEM;
    return X4_OK;
}

/* ---- references ------------------------------------------------------------------------------ */

struct renaming {
    const struct directory *from;
    const struct conf_object *object;
    const char *to;
    json_t *objects; /* of the document that carries it out */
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

/* Returns the attributes of an object in the document, where they can be changed. */
static json_t *attributes_of(struct renaming *r, const struct conf_object *o)
{
    const char *dn = o == r->object ? r->to : o->dn;

    if (!json_object_get(r->objects, dn))
        r->failed |= json_object_set_new(r->objects, dn, json_deep_copy(o->json)) != 0;
    return json_object_get(r->objects, dn);
}

/* A short name stays short, unless the new one could be taken for an address. */
static void rewrite_item(struct renaming *r, const struct conf_object *holder,
                         const struct conf_attribute *a, size_t n, bool is_short)
{
    const char *name = conf_dn_leaf(r->to);
    json_t *text = json_string(is_short && conf_party_is_name(name) ? name : r->to);
    json_t *attributes = attributes_of(r, holder), *value = json_object_get(attributes, a->name);

    if (!json_is_array(value))
        r->failed |= json_object_set_new(attributes, a->name, text) != 0;
    else if (json_is_object(json_array_get(value, n)))
        r->failed |= json_object_set_new(json_array_get(value, n), "to", text) != 0;
    else
        r->failed |= json_array_set_new(value, n, text) != 0;
}

static void rewrite_references(struct renaming *r, const struct conf_object *holder)
{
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

/* ---- the rename ------------------------------------------------------------------------------ */

/* The names of these are part of the names of other objects, and node files may have them. */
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
        conf_error_add(spot, "a %s cannot be renamed, because the names below it contain its own%s",
                       o->class_->name,
                       o->class_->id == CONF_SERVER ? "; partners know it by its mta-name" : "");
    else if (strchr(name, '/'))
        conf_error_add(spot, "'%.100s' is not allowed: give the new name alone, without /", name);
    else
        dn = conf_dn_normal(spot, NULL, text);
    other = dn ? directory_find(from, dn) : NULL;
    if (!other)
        return dn;
    if (other != o)
        conf_error_add(spot, "there is a %s %s already", o->class_->name, conf_dn_leaf(other->dn));
    else if (strcmp(dn, o->dn) == 0)
        conf_error_add(spot, "that is its name already");
    else
        conf_error_add(spot, "names that differ only in case are the same; go by a third name");
    free(dn);
    return NULL;
}

/* A display name that only repeats the name follows it. */
static void put_renamed(struct renaming *r)
{
    json_t *attributes = attributes_of(r, r->object);

    if (x4_json_text_is(attributes, "display-name", conf_dn_leaf(r->object->dn)))
        r->failed |=
            json_object_set_new(attributes, "display-name", json_string(conf_dn_leaf(r->to))) != 0;
    r->failed |= json_object_set_new(r->objects, r->object->dn, json_null()) != 0;
}

static int rename_object(const struct directory *from, const char *dn, const char *name,
                         json_t *addresses, struct directory **out, struct conf_errors *errors)
{
    struct renaming r = {.from = from, .object = directory_find_as_written(from, dn)};
    const struct conf_spot spot = {errors, NULL, dn, NULL};
    char *to = r.object ? new_dn(from, r.object, name, &spot) : NULL;
    struct conf_document document = {.root = NULL};
    int error;

    *out = NULL;
    if (!r.object)
        conf_error_add(&spot, "there is no such object");
    if (!to)
        return errors->count ? X4_ECONFIG : X4_ENOMEM;
    document.root = json_pack("{s:{}}", "objects");
    r.to = to;
    r.objects = json_object_get(document.root, "objects");
    put_renamed(&r);
    if (addresses)
        r.failed |= json_object_set(attributes_of(&r, r.object), "addresses", addresses) != 0;
    for (struct sorted_at at = sorted_first(&from->objects, ~0u); sorted_get(&from->objects, at);
         sorted_step(&from->objects, &at))
        rewrite_references(&r, &((const struct slot *)sorted_get(&from->objects, at))->object);
    error = r.failed ? X4_ENOMEM : directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    if (!error && (error = note_rename(from, *out, r.object, to)))
        directory_unref(out);
    conf_document_free(&document);
    free(to);
    return error;
}

int directory_rename(const struct directory *from, const char *dn, const char *name,
                     struct directory **out, struct conf_errors *errors)
{
    return rename_object(from, dn, name, NULL, out, errors);
}

/* ---- an address from the new name ------------------------------------------------------------ */

int directory_rename_and_address(const struct directory *from, const char *dn, const char *name,
                                 json_t *addresses, struct directory **out,
                                 struct conf_errors *errors)
{
    const struct conf_object *o = directory_find_as_written(from, dn);
    struct conf_document document = {.root = NULL};
    int error = X4_ENOMEM;
    json_t *attributes;

    if (!addresses || !o || strcmp(name, conf_dn_leaf(o->dn)) != 0)
        return rename_object(from, dn, name, addresses, out, errors);
    *out = NULL;
    attributes = json_deep_copy(o->json);
    document.root = json_pack("{s:{s:o}}", "objects", o->dn, attributes);
    if (document.root && json_object_set(attributes, "addresses", addresses) == 0)
        error = directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    conf_document_free(&document);
    return error;
}

/* Is the address among the first so many of the array, however it is written there? */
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
    json_t *addresses, *old;
    size_t made, i;

    if (!o || (o->class_->id != CONF_MAILBOX && o->class_->id != CONF_LIST)) {
        conf_error_add(&spot, "%s",
                       o ? "only a mailbox or a list gets an address from its name"
                         : "there is no such object");
        return NULL;
    }
    conf_naming_init_like(&naming, from, o);
    addresses = conf_naming_addresses(&naming, o->class_, &(struct conf_person){name}, &spot);
    made = json_array_size(addresses);
    json_array_foreach(json_object_get(o->json, "addresses"), i, old)
    {
        if (!is_among(addresses, made, json_string_value(old)) &&
            json_array_append(addresses, old)) {
            json_decref(addresses);
            return NULL;
        }
    }
    return addresses;
}
