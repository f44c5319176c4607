/* SPDX-License-Identifier: Apache-2.0 */
/* Applies changes to a snapshot of the directory, which gives a new snapshot. */
#include "base/json.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/unchanged.h"
#include "conf/schema/upgrade.h"
#include "text/utf8.h"

#include <stdlib.h>

/* One run of directory_apply(). */
struct run {
    struct builder b;
    char *base; /* NULL: none */
    /* The result of the first run, or NULL during that run; see directory_apply(). */
    const struct directory *first_result;
    bool *has_addresses_to_map;
    /* Gets the normal forms, so that no object is in memory twice; or NULL. Connectors are few, and
     * remain as written for the second run. */
    json_t *draft;
    enum directory_mode mode;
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
        conf_error_add(spot, "the name does not match any object class; did you mean %s (%s)?",
                       near->shape, near->name);
    else
        conf_error_add(spot,
                       "the name does not match any object class; see CLASSES in x400-site(5)");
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
        conf_refuse_class(&at, name);
        return NULL;
    }
    if (named && shaped != named) {
        conf_error_add(&at, "%s names must have the form %s", named->name, named->shape);
        return NULL;
    }
    if (!shaped)
        refuse_shape(spot);
    return shaped;
}

/* Takes over a new entry, which is NULL if memory was short. */
static void add_entry(struct builder *b, struct entry *entry, enum built_state state,
                      const json_t *where)
{
    b->failed |= !entry;
    if (!entry)
        return;
    if (state != BUILT_NEW)
        conf_entry_ref(entry);
    entry->where = where;
    b->items[b->count] = (struct built){entry, state, b->count};
    b->count++;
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

/* A file may be older than the removal of an attribute, but a command that asks for the removed
 * behaviour must not appear to succeed. */
static void refuse_removed_values(const struct conf_spot *spot, const struct conf_class *class_,
                                  const json_t *object)
{
    const struct conf_upgrade *row = NULL;

    while ((row = conf_next_upgrade(class_, CONF_REMOVED, row))) {
        const json_t *value = json_object_get(object, row->attribute);
        const struct conf_spot at = {spot->errors, spot->where, spot->dn, row->attribute};

        if (value && !json_is_null(value) && !conf_upgrade_has_value(row, value))
            conf_error_add(&at, "removed in release %s; the behaviour is now always that of %s",
                           row->release, row->value);
    }
}

static json_t *with_changed_defaults(const struct run *run, const struct conf_class *class_,
                                     json_t *object, const json_t *old)
{
    if (run->b.is_loading || run->mode == DIRECTORY_REVERT)
        return conf_complete_stored(class_, object);
    return conf_complete_given(class_, object, old);
}

static json_t *normal_object(struct run *run, const struct conf_spot *spot,
                             const struct conf_class *class_, json_t *object, const json_t *old)
{
    json_t *mapped = run->b.is_loading
                         ? json_incref(object)
                         : conf_map_parties(run->b.from, run->first_result, spot, class_, object);
    json_t *complete = mapped ? with_changed_defaults(run, class_, mapped, old) : NULL;
    json_t *json = complete ? conf_normal_object(spot, class_, complete, old, run->base) : NULL;

    if (run->mode == DIRECTORY_DRAFT)
        refuse_removed_values(spot, class_, object);
    if (mapped != object)
        *run->has_addresses_to_map = true;
    else if (run->draft && json && !spot->errors->count && class_->id != CONF_CONNECTOR)
        json_object_iter_set(run->draft, json_object_iter_at(run->draft, spot->dn), json);
    json_decref(complete);
    json_decref(mapped);
    return json;
}

/* `given` is the connector as written, in which null declines a local-address. Normalizing again
 * puts the attribute in its place, so exports have a stable order. */
static void add_local_address(const struct run *run, const struct conf_spot *spot,
                              const json_t *given, json_t **connector)
{
    const char *address;

    if (!run->first_result || json_object_get(given, "local-address"))
        return;
    address = conf_default_local_address(run->b.from, run->first_result, spot->dn, run->mode);
    if (address && json_object_set_new(*connector, "local-address", json_string(address)) == 0)
        x4_json_replace(connector, conf_normal_object(spot, conf_class(CONF_CONNECTOR), *connector,
                                                      *connector, NULL));
}

static void put_object(struct run *run, const struct conf_spot *spot, json_t *object)
{
    const int64_t revision = run->b.is_loading ? take_revision(object) : run->b.from->revision + 1;
    const struct conf_object *old = directory_find(run->b.from, spot->dn);
    const json_t *known = run->b.is_loading ? object : NULL;
    bool blank = is_blank(spot, object);
    const struct conf_class *class_;
    json_t *json;

    if (json_is_null(object) && !blank) {
        if (old)
            add_entry(&run->b, conf_entry_of(old), BUILT_GONE, NULL);
        else
            conf_error_add(spot, "null removes an object, but this object does not exist; use {} "
                                 "to create an object without attributes");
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
        conf_error_add(spot, "the %s has no attributes; to remove the object, specify null",
                       class_->name);
        return;
    }
    if (old && run->mode == DIRECTORY_DRAFT && conf_settle_absence(old, object))
        run->b.failed = true;
    json = normal_object(run, spot, class_, object, old && !known ? old->json : known);
    if (class_ == conf_class(CONF_CONNECTOR))
        add_local_address(run, spot, object, &json);
    if (old && json_equal(old->json, json) &&
        (!known || old->revision == revision)) { /* nothing changes */
        add_entry(&run->b, conf_entry_of(old), BUILT_SAME, spot->where);
        json_decref(json);
    } else {
        const struct conf_object like = {
            old && !known ? old->dn : spot->dn, class_,
            .fallback = json_object_get(run->b.from->fallback, class_->name), .revision = revision};

        add_entry(&run->b, conf_entry_new(&like, json), BUILT_NEW, spot->where);
    }
}

static void refuse_so_many(struct conf_errors *errors, const json_t *where)
{
    const struct conf_spot spot = {errors, where, NULL, "objects"};

    conf_error_add(&spot, "more than %d objects", CONF_OBJECTS_MAX);
}

static void put_objects(struct run *run, const json_t *objects, const json_t *where)
{
    if (objects && !json_is_object(objects) && !json_is_null(objects)) {
        struct conf_spot spot = {run->b.errors, where, NULL, "objects"};

        conf_error_add(&spot, "must be a mapping of names to objects");
        return;
    }
    if (!run->b.is_loading && json_object_size(objects) > CONF_OBJECTS_MAX) {
        refuse_so_many(run->b.errors, where);
        return;
    }
    JSON_FOR_MEMBER(key, object, objects) {
        struct conf_spot spot = {run->b.errors, conf_where_key(where, key), key, NULL};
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
    struct conf_spot spot = {run->b.errors, NULL, NULL, NULL};

    if (!json_is_object(document->root)) {
        conf_error_add(&spot, "must be a mapping with base (optional) and objects");
        return;
    }
    JSON_FOR_MEMBER(key, value, document->root) {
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
    return !run->b.is_loading && directory_size(after) > CONF_OBJECTS_MAX &&
           directory_size(after) > directory_size(run->b.from);
}

static int apply(struct run run, const struct conf_document *document, struct directory **out)
{
    const json_t *objects = json_object_get(document->root, "objects");
    struct builder *b = &run.b;

    *out = b->directory = conf_directory_after(b->from);
    b->items = calloc(json_object_size(objects) + 1, sizeof(*b->items));
    b->failed = !b->directory || !b->items;
    read_head(&run, document);
    if (!b->failed && !b->errors->count)
        put_objects(&run, objects, conf_where_key(document->where, "objects"));
    if (!b->failed && !b->errors->count)
        conf_build(b);
    if (!b->failed && !b->errors->count && has_grown_too_much(&run, *out))
        refuse_so_many(b->errors, NULL);
    for (size_t i = 0; i < b->count; i++) {
        b->items[i].entry->where = NULL; /* other snapshots may have the same entry */
        conf_entry_unref(b->items[i].entry);
    }
    free(b->items);
    free(run.base);
    if (!b->failed && !b->errors->count)
        return X4_OK;
    directory_unref(out);
    return b->failed ? X4_ENOMEM : X4_ECONFIG;
}

static bool lacks_local_addresses(const struct run *run, const struct directory *after)
{
    if (directory_is_unchanged(run->b.from, after, 1u << CONF_CONNECTOR))
        return false;
    for (const struct conf_object *o = NULL; (o = directory_next(after, CONF_CONNECTOR, o));) {
        if (conf_default_local_address(run->b.from, after, o->dn, run->mode))
            return true;
    }
    return false;
}

/* Some values depend on other objects of the same document: Internet and AFTN addresses are mapped
 * by its gateways, a new connector's local-address comes from its stack, and a connector is not new
 * if the document only renames it. Such a document is first applied without those values, and then
 * again with the help of that result. */
int directory_apply(const struct directory *from, const struct conf_document *document,
                    enum directory_mode mode, struct directory **out, struct conf_errors *errors)
{
    bool again = false;
    struct run run = {{from, .errors = errors, .replaces = mode == DIRECTORY_REPLACE},
                      .has_addresses_to_map = &again,
                      .mode = mode,
                      .draft = mode == DIRECTORY_DRAFT ? json_object_get(document->root, "objects")
                                                       : NULL};
    struct directory *without;
    int result = apply(run, document, out);

    if (result != X4_OK || (!again && !lacks_local_addresses(&run, *out)))
        return result;
    run.first_result = without = *out;
    result = apply(run, document, out);
    directory_unref(&without);
    return result;
}

json_t *conf_draft_of(json_t *draft, const struct conf_object *object)
{
    if (!json_object_get(draft, object->dn))
        json_object_set_new(draft, object->dn, json_deep_copy(object->json));
    return json_object_get(draft, object->dn);
}

int conf_draft_apply(const struct directory *from, json_t *draft, struct directory **out,
                     struct conf_errors *errors)
{
    struct conf_document document = {.root = json_pack("{s:O}", "objects", draft)};
    int error = errors->count ? X4_ECONFIG : X4_ENOMEM;

    *out = NULL;
    if (document.root && !errors->count)
        error = directory_apply(from, &document, DIRECTORY_DRAFT, out, errors);
    conf_document_free(&document);
    return error;
}

int directory_put(const struct directory *from, const char *dn, const json_t *object,
                  struct directory **out, struct conf_errors *errors)
{
    json_t *draft = json_pack("{s:o}", dn, json_deep_copy(object));
    int error;

    if (!utf8_valid(slice_str(dn)))
        conf_error_at(errors, 0, 0, "the name is not valid UTF-8");
    error = conf_draft_apply(from, draft, out, errors);
    json_decref(draft);
    return error;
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
        result = directory_put(from, old->dn, merged, out, errors);
    json_decref(merged);
    return result;
}

int directory_load(const struct directory *before, const struct directory_stored *stored,
                   struct directory **out, struct conf_errors *errors)
{
    struct directory *empty = before ? NULL : directory_empty();
    const struct run run = {
        {before ? before : empty, .errors = errors, .replaces = true, .is_loading = true}};
    struct conf_document document = {.root = json_pack("{s:O}", "objects", stored->objects)};
    const int result = document.root && run.b.from ? apply(run, &document, out) : X4_ENOMEM;

    conf_document_free(&document);
    directory_unref(&empty);
    if (result == X4_OK) {
        (*out)->revision = stored->revision;
        x4_json_replace(&(*out)->names, json_incref(stored->names));
    }
    return result;
}
