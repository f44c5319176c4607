/* SPDX-License-Identifier: Apache-2.0 */
/* Applies changes to a snapshot of the directory, which gives a new snapshot. */
#include "base/error.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/former_names.h"
#include "conf/directory/index/typed_address.h"

#include <stdlib.h>

/* One run of directory_apply(). */
struct run {
    const struct directory *from;
    struct conf_errors *errors;
    struct builder builder;
    char *base;   /* NULL: none */
    bool loading; /* read from the store: what was valid once stays valid */
    /* The snapshot whose gateways map Internet addresses; see directory_apply(). */
    const struct directory *mapping;
    bool *has_addresses_to_map;
};

static const struct conf_class *class_of_shape(const char *dn)
{
    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        if (conf_dn_has_shape(dn, c->shape))
            return c;
    return NULL;
}

static void refuse_shape(const struct conf_spot *spot)
{
    const struct conf_class *near = conf_suggest_shape(spot->dn);

    if (near)
        conf_error_add(spot, "no class has names of this form; did you mean %s (%s)?", near->shape,
                       near->name);
    else
        conf_error_add(spot, "no class has names of this form; see CLASSES in x400-site(5)");
}

/* The form of the name determines the class. If the document states a class, it must agree. */
static const struct conf_class *find_class(const struct conf_spot *spot, const json_t *object)
{
    const char *name = json_string_value(json_object_get(object, "class"));
    const struct conf_class *named = name ? conf_class_find(name) : NULL;
    const struct conf_class *shaped = class_of_shape(spot->dn);
    struct conf_spot at = *spot;

    at.attribute = "class";
    if (name)
        at.where = conf_where_key(spot->where, "class");
    if (name && !named) {
        const char *near = conf_suggest_class(name);

        conf_error_add(&at, "'%.64s' is not a class%s%s%s", name, near ? "; did you mean " : "",
                       near ? near : "", near ? "?" : "");
        return NULL;
    }
    if (named && shaped != named) {
        conf_error_add(&at, "a %s must have a name of the form %s", named->name, named->shape);
        return NULL;
    }
    if (!shaped)
        refuse_shape(spot);
    return shaped;
}

static void remove_object(struct run *run, const struct conf_spot *spot)
{
    const struct slot *slot = conf_find_slot(run->from, spot->dn, strlen(spot->dn));

    if (!slot)
        conf_error_add(spot, "null removes an object, but this one does not exist; write {} for an "
                             "object without attributes");
    else
        conf_builder_add(&run->builder, conf_entry_ref(slot->entry), true);
}

/* Is there nothing after the name, or "~"? This does not remove the object: perhaps all attributes
 * were commented out. Only the word null removes it. */
static bool is_blank(const struct conf_spot *spot, const json_t *object)
{
    const char *written = json_is_null(object) ? conf_where_null(spot->where) : NULL;

    return written && !slice_eq_nocase(slice_str(written), SLICE_LIT("null"));
}

static bool needs_attributes(const struct conf_class *class_)
{
    for (size_t i = 0; i < class_->count; i++)
        if (class_->attributes[i].flags & CONF_REQUIRED)
            return true;
    return false;
}

/* The store keeps the revision of an object among its attributes. */
static int64_t take_revision(json_t *stored)
{
    const int64_t revision = json_integer_value(json_object_get(stored, "revision"));

    json_object_del(stored, "revision");
    return revision > 1 ? revision : 1;
}

static json_t *normal_object(struct run *run, const struct conf_spot *spot,
                             const struct conf_class *class_, json_t *object, const json_t *old)
{
    json_t *mapped = run->loading ? json_incref(object)
                                  : conf_map_parties(run->from, run->mapping, spot, class_, object);
    json_t *json = mapped ? conf_normal_object(spot, class_, mapped, old, run->base) : NULL;

    if (mapped != object)
        *run->has_addresses_to_map = true;
    json_decref(mapped);
    return json;
}

static void put_object(struct run *run, const struct conf_spot *spot, json_t *object)
{
    const int64_t revision = run->loading ? take_revision(object) : run->from->revision + 1;
    const struct slot *slot = conf_find_slot(run->from, spot->dn, strlen(spot->dn));
    const struct conf_object *old = slot ? &slot->object : NULL;
    const json_t *known = run->loading ? object : NULL;
    bool blank = is_blank(spot, object);
    const struct conf_class *class_;
    struct entry *entry;
    json_t *json;

    if (json_is_null(object) && !blank) {
        remove_object(run, spot);
        return;
    }
    if (!json_is_object(object) && !blank) {
        conf_error_add(spot, "an object must be a mapping of attributes");
        return;
    }
    class_ = find_class(spot, object);
    if (!class_)
        return;
    if (blank && needs_attributes(class_)) {
        conf_error_add(spot, "a %s needs attributes; null removes the object", class_->name);
        return;
    }
    json = normal_object(run, spot, class_, object, old && !known ? old->json : known);
    if (old && json_equal(old->json, json) &&
        (!known || old->revision == revision)) { /* nothing changes */
        entry = conf_entry_ref(slot->entry);
        json_decref(json);
    } else {
        entry = conf_entry_new(old && !known ? old->dn : spot->dn, class_, json);
        if (entry)
            entry->slot.object.revision = revision;
    }
    if (entry)
        entry->where = spot->where;
    conf_builder_add(&run->builder, entry, false);
}

static void refuse_so_many(struct conf_errors *errors, const json_t *where)
{
    const struct conf_spot spot = {errors, where, NULL, "objects"};

    conf_error_add(&spot, "more than %d objects", CONF_OBJECTS_MAX);
}

static void put_objects(struct run *run, const json_t *objects, const json_t *where)
{
    const char *key;
    json_t *object;

    if (objects && !json_is_object(objects) && !json_is_null(objects)) {
        struct conf_spot spot = {run->errors, where, NULL, "objects"};

        conf_error_add(&spot, "must be a mapping of names to objects");
        return;
    }
    if (!run->loading && json_object_size(objects) > CONF_OBJECTS_MAX) {
        refuse_so_many(run->errors, where);
        return;
    }
    json_object_foreach((json_t *)(uintptr_t)objects, key, object)
    {
        struct conf_spot spot = {run->errors, conf_where_key(where, key), key, NULL};
        char *dn = conf_dn_normal(&spot, run->base, key);

        spot.dn = dn;
        if (dn)
            put_object(run, &spot, object);
        free(dn);
    }
}

/* Reads base, and refuses unknown keys at the top level. */
static void read_head(struct run *run, const struct conf_document *document)
{
    struct conf_spot spot = {run->errors, NULL, NULL, NULL};
    const char *key;
    json_t *value;

    if (!json_is_object(document->root)) {
        conf_error_add(&spot, "must be a mapping with base (optional) and objects");
        return;
    }
    json_object_foreach(document->root, key, value)
    {
        spot.where = conf_where_key(document->where, key);
        spot.attribute = key;
        if (strcmp(key, "base") == 0 && json_is_string(value))
            run->base = conf_dn_normal(&spot, NULL, json_string_value(value));
        else if (strcmp(key, "base") == 0)
            conf_error_add(&spot, "must be a name that begins with /o=");
        else if (strcmp(key, "objects") != 0)
            conf_error_add(&spot, "unknown key: must be base or objects");
    }
}

/* What a store has is opened and can be changed, however much it is; it only does not grow. */
static bool has_grown_too_much(const struct run *run, const struct directory *after)
{
    return !run->loading && directory_size(after) > CONF_OBJECTS_MAX &&
           directory_size(after) > directory_size(run->from);
}

static int apply(struct run run, const struct conf_document *document, enum directory_mode mode,
                 struct directory **out)
{
    struct conf_errors *errors = run.errors;
    int result;

    *out = NULL;
    run.builder.is_loading = run.loading;
    read_head(&run, document);
    if (errors->count == 0)
        put_objects(&run, json_object_get(document->root, "objects"),
                    conf_where_key(document->where, "objects"));
    if (run.builder.failed)
        result = X4_ENOMEM;
    else
        result = errors->count > 0 ? X4_ECONFIG : X4_OK;
    if (result == X4_OK)
        result =
            conf_builder_finish(&run.builder, run.from, mode == DIRECTORY_REPLACE, out, errors);
    else
        conf_builder_free(&run.builder);
    if (result == X4_OK && has_grown_too_much(&run, *out)) {
        refuse_so_many(errors, NULL);
        directory_unref(out);
        result = X4_ECONFIG;
    }
    free(run.base);
    return result;
}

/* A document may have Internet or AFTN addresses as members or deputies, and also what maps
 * them. So it is first applied without those addresses, and then again with the gateways of that
 * result. */
int directory_apply(const struct directory *from, const struct conf_document *document,
                    enum directory_mode mode, struct directory **out, struct conf_errors *errors)
{
    bool again = false;
    struct run run = {.from = from, .errors = errors, .has_addresses_to_map = &again};
    struct directory *without;
    int result = apply(run, document, mode, out);

    if (result != X4_OK || !again)
        return result;
    run.mapping = without = *out;
    result = apply(run, document, mode, out);
    directory_unref(&without);
    return result;
}

/* Sets one object; object NULL: removes it. */
static int apply_one(const struct directory *from, const char *dn, const json_t *object,
                     struct directory **out, struct conf_errors *errors)
{
    struct conf_document document = {.root = json_object()};
    json_t *objects = json_object();
    int result;

    json_object_set_new(objects, dn, object ? json_deep_copy(object) : json_null());
    if (json_object_set_new(document.root, "objects", objects) != 0) {
        json_decref(document.root);
        return X4_ENOMEM;
    }
    result = directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    conf_document_free(&document);
    return result;
}

int directory_put(const struct directory *from, const char *dn, const json_t *object,
                  struct directory **out, struct conf_errors *errors)
{
    return apply_one(from, dn, object, out, errors);
}

int directory_patch(const struct directory *from, const char *dn, const json_t *changes,
                    struct directory **out, struct conf_errors *errors)
{
    const struct conf_object *old = directory_find(from, dn);
    json_t *merged, *given;
    int result;

    *out = NULL;
    if (!old)
        return X4_ENOTFOUND;
    merged = json_deep_copy(old->json);
    given = json_deep_copy(changes);
    conf_spell_out_names(from, old->dn, old->class_, given);
    if (json_object_update_new(merged, given) != 0) {
        json_decref(merged);
        return json_is_object(changes) ? X4_ENOMEM : X4_EINVAL;
    }
    result = conf_edit_lists(from, old, changes, merged, errors);
    if (result == X4_OK)
        result = apply_one(from, old->dn, merged, out, errors);
    json_decref(merged);
    return result;
}

int directory_delete(const struct directory *from, const char *dn, struct directory **out,
                     struct conf_errors *errors)
{
    *out = NULL;
    return directory_find(from, dn) ? apply_one(from, dn, NULL, out, errors) : X4_ENOTFOUND;
}

int directory_load(struct directory *directory, const char *dn, const char *class_name,
                   json_t *json)
{
    if (!directory->loading)
        directory->loading = json_object();
    if (json_object_set_new(json, "class", json_string(class_name)) != 0) {
        json_decref(json);
        return X4_ENOMEM;
    }
    return json_object_set_new(directory->loading, dn, json) == 0 ? X4_OK : X4_ENOMEM;
}

void directory_load_revision(struct directory *directory, int64_t revision)
{
    directory->revision = revision;
}

int directory_finish_after(struct directory *loaded, const struct directory *before,
                           struct directory **out, struct conf_errors *errors)
{
    const struct run run = {.from = before, .errors = errors, .loading = true};
    struct conf_document document = {.root = json_pack("{s:O?}", "objects", loaded->loading)};
    const int result = document.root ? apply(run, &document, DIRECTORY_REPLACE, out) : X4_ENOMEM;

    conf_document_free(&document);
    if (result == X4_OK) {
        (*out)->revision = loaded->revision;
        directory_load_names(*out, json_incref(loaded->names));
    }
    return result;
}

int directory_finish(struct directory *directory, struct conf_errors *errors)
{
    struct directory *built = NULL;
    const int result = directory_finish_after(directory, directory, &built, errors);

    if (result == X4_OK) {
        const struct sorted objects = directory->objects, addresses = directory->addresses;
        const struct sorted memberships = directory->memberships;

        directory->objects = built->objects;
        directory->addresses = built->addresses;
        directory->memberships = built->memberships;
        conf_gateways_unref(directory->gateways);
        directory->gateways = built->gateways;
        built->gateways = NULL;
        conf_aftn_unref(directory->aftn);
        directory->aftn = built->aftn;
        built->aftn = NULL;
        built->objects = objects;
        built->addresses = addresses;
        built->memberships = memberships;
    }
    directory_unref(&built);
    json_decref(directory->loading);
    directory->loading = NULL;
    return result;
}
