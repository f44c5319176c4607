/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a new snapshot from the one before and the objects of a document. */
#include "base/error.h"
#include "conf/directory/conf_internal.h"

#include <limits.h>
#include <stdlib.h>

enum { FIRST_CAP = 64 };

static bool grow(struct builder *b)
{
    size_t cap = b->cap ? b->cap * 2 : FIRST_CAP;
    struct built *items = b->count < b->cap ? b->items : realloc(b->items, cap * sizeof(*items));

    if (!items) {
        b->failed = true;
        return false;
    }
    if (b->count == b->cap)
        b->cap = cap;
    b->items = items;
    return true;
}

void conf_builder_add(struct builder *b, struct entry *entry, bool gone)
{
    if (!entry || !grow(b)) {
        b->failed = true;
        if (entry)
            entry->where = NULL; /* other snapshots may have the same entry */
        conf_entry_unref(entry);
        return;
    }
    b->items[b->count] = (struct built){
        .entry = entry, .gone = gone, .is_there = !gone && entry->refs > 1, .order = b->count};
    b->count++;
}

void conf_builder_free(struct builder *b)
{
    for (size_t i = 0; i < b->count; i++) {
        b->items[i].entry->where = NULL;
        conf_entry_unref(b->items[i].entry);
    }
    free(b->items);
    *b = (struct builder){.items = NULL};
}

static int compare_built(const void *a, const void *b)
{
    const struct built *x = a, *y = b;
    int order = conf_dn_compare(x->entry->dn, y->entry->dn);

    return order ? order : (x->order > y->order) - (x->order < y->order);
}

/* Sorts the objects, and refuses duplicates. */
static void put_in_order(struct builder *b, struct conf_errors *errors)
{
    if (b->count > 1)
        qsort(b->items, b->count, sizeof(*b->items), compare_built);
    for (size_t i = 1; i < b->count; i++) {
        const struct entry *entry = b->items[i].entry;

        if (conf_dn_equal(b->items[i - 1].entry->dn, entry->dn)) {
            struct conf_spot spot = {errors, entry->where, b->items[i - 1].entry->dn, NULL};

            conf_error_add(&spot, "duplicate object");
        }
    }
}

/* False: the entry comes from the snapshot before, and stays or is removed. */
static bool is_new(const struct built *item)
{
    return !item->gone && !item->is_there;
}

/* ---- changes --------------------------------------------------------------------------------- */

struct changes {
    struct sorted_change *items;
    size_t count;
};

static void note(struct changes *c, struct slot *slot, bool gone)
{
    c->items[c->count++] = (struct sorted_change){.item = slot, .gone = gone};
}

/* Lists the changes. replace: objects that are not in the document are removed. */
static void find_changes(const struct builder *b, const struct sorted *before, bool replace,
                         struct changes *c)
{
    struct sorted_at at = sorted_first(before, UINT_MAX);
    struct slot *old = replace ? sorted_get(before, at) : NULL;

    for (size_t i = 0; i < b->count; i++) {
        struct entry *entry = b->items[i].entry;
        int order = -1;

        while (old && (order = conf_dn_compare(old->object.dn, entry->dn)) <= 0) {
            if (order < 0)
                note(c, old, true);
            sorted_next(before, &at, UINT_MAX);
            old = sorted_get(before, at);
        }
        if (!b->items[i].is_there)
            note(c, &entry->slot, b->items[i].gone);
    }
    while (old) {
        note(c, old, true);
        sorted_next(before, &at, UINT_MAX);
        old = sorted_get(before, at);
    }
}

static int take_over(const struct builder *b, const struct directory *from, bool replace,
                     struct directory *directory)
{
    const size_t most = b->count + (replace ? from->objects.count : 0) + 1;
    struct changes c = {.items = calloc(most, sizeof(*c.items))};
    int error = X4_ENOMEM;

    if (c.items) {
        find_changes(b, &from->objects, replace, &c);
        error = sorted_change(&from->objects, c.items, c.count, &directory->objects);
    }
    free(c.items);
    return error;
}

static void note_class(void *classes, void *before, void *after)
{
    const struct slot *slot = before ? before : after;

    *(unsigned *)classes |= 1u << slot->object.class_->id;
}

unsigned conf_changed_classes(const struct directory *before, const struct directory *after)
{
    unsigned classes = 0;

    sorted_compare(&before->objects, &after->objects, note_class, &classes);
    return classes;
}

struct changed_keys {
    conf_key_fn *key_of;
    struct changes changes; /* while items is NULL, they are only counted */
};

static void note_keys(struct changed_keys *k, const struct slot *slot, bool gone)
{
    void *key;

    for (size_t n = 0; slot && (key = k->key_of(slot->entry, n)); n++, k->changes.count++)
        if (k->changes.items)
            k->changes.items[k->changes.count] = (struct sorted_change){.item = key, .gone = gone};
}

static void note_both_keys(void *ctx, void *before, void *after)
{
    note_keys(ctx, before, true);
    note_keys(ctx, after, false);
}

struct sorted_change *conf_changed_keys(const struct directory *before,
                                        const struct directory *after, conf_key_fn *key_of,
                                        size_t *count)
{
    struct changed_keys k = {.key_of = key_of};

    sorted_compare(&before->objects, &after->objects, note_both_keys, &k);
    *count = k.changes.count;
    k.changes = (struct changes){.items = calloc(*count + 1, sizeof(*k.changes.items))};
    if (k.changes.items)
        sorted_compare(&before->objects, &after->objects, note_both_keys, &k);
    return k.changes.items;
}

/* ---- what objects have from others ----------------------------------------------------------- */

/* An existing entry cannot be changed, because it belongs to older snapshots, too. So copies take
 * the places of those that depend on a changed object. Frees the builder. */
static int put_copies(struct directory *directory, struct builder *copies)
{
    struct sorted *objects = &directory->objects;
    struct sorted linked = {.kind = objects->kind};
    struct changes c = {.items = calloc(copies->count + 1, sizeof(*c.items))};
    int error = X4_ENOMEM;

    for (size_t i = 0; c.items && i < copies->count; i++)
        note(&c, &copies->items[i].entry->slot, false);
    if (c.items && !copies->failed)
        error = sorted_change(objects, c.items, c.count, &linked);
    if (!error) {
        sorted_free(objects);
        *objects = linked;
    }
    free(c.items);
    conf_builder_free(copies);
    return error;
}

static struct slot *defaults_of(const struct directory *directory, const struct conf_object *object)
{
    const struct conf_object *site = directory_above(directory, object, CONF_SITE);
    struct sorted_at at = sorted_first(&directory->objects, 1u << CONF_MTA_DEFAULTS);
    struct slot *defaults;

    while ((defaults = sorted_get(&directory->objects, at))) {
        if (site && directory_above(directory, &defaults->object, CONF_SITE) == site)
            return defaults;
        sorted_next(&directory->objects, &at, 1u << CONF_MTA_DEFAULTS);
    }
    return NULL;
}

static void inherit(struct entry *entry, const struct slot *defaults)
{
    conf_entry_unref(entry->defaults);
    entry->defaults = defaults ? conf_entry_ref(defaults->entry) : NULL;
    entry->slot.object.defaults = defaults ? &defaults->object : NULL;
}

/* Replaces existing connectors whose defaults have changed by copies. */
static int link_old(struct directory *directory)
{
    const unsigned connectors = 1u << CONF_CONNECTOR;
    const struct sorted *objects = &directory->objects;
    struct builder heirs = {.items = NULL};

    for (struct sorted_at at = sorted_first(objects, connectors); sorted_get(objects, at);
         sorted_next(objects, &at, connectors)) {
        const struct slot *slot = sorted_get(objects, at);
        const struct slot *defaults = defaults_of(directory, &slot->object);
        struct entry *heir;

        if (slot->object.defaults == (defaults ? &defaults->object : NULL))
            continue;
        heir = conf_entry_copy(slot->entry);
        if (heir)
            inherit(heir, defaults);
        conf_builder_add(&heirs, heir, false);
    }
    return put_copies(directory, &heirs);
}

static int link_defaults(const struct builder *b, const struct directory *from,
                         struct directory *directory)
{
    const unsigned inherited = 1u << CONF_MTA_DEFAULTS | 1u << CONF_SITE;

    for (size_t i = 0; i < b->count; i++) {
        struct entry *entry = b->items[i].entry;

        if (is_new(&b->items[i]) && entry->slot.object.class_->id == CONF_CONNECTOR)
            inherit(entry, defaults_of(directory, &entry->slot.object));
    }
    return conf_changed_classes(from, directory) & inherited ? link_old(directory) : X4_OK;
}

/* The gateways have their maps by now. The old contacts come first, so that no new one is mapped
 * twice. */
static int link_contacts(const struct builder *b, const struct directory *from,
                         struct directory *directory, struct conf_errors *errors)
{
    struct builder copies = {.items = NULL};
    int error = X4_OK;

    if (directory->gateways != from->gateways) {
        error = conf_remap_contacts(directory, &copies, errors);
        if (error)
            conf_builder_free(&copies);
        else
            error = put_copies(directory, &copies);
    }
    for (size_t i = 0; !error && i < b->count; i++) {
        struct entry *entry = b->items[i].entry;

        if (is_new(&b->items[i]) && entry->slot.object.class_->id == CONF_CONTACT)
            error = conf_resolve_contact(directory, entry, errors);
    }
    return error;
}

/* What is loaded must not depend on the snapshot before, or the nodes of a cluster could differ. */
static int link_gateways(const struct builder *b, const struct directory *from,
                         struct directory *directory)
{
    struct builder copies = {.items = NULL};

    conf_connect_gateways(b->is_loading ? NULL : from, directory, &copies);
    return copies.count || copies.failed ? put_copies(directory, &copies) : X4_OK;
}

/* ---- the whole ------------------------------------------------------------------------------- */

static int build(struct builder *b, const struct directory *from, bool replace,
                 struct directory *directory, struct conf_errors *errors)
{
    int error;

    put_in_order(b, errors);
    if (errors->count > 0)
        return X4_ECONFIG;
    for (size_t i = 0; i < b->count; i++) {
        struct conf_object *object = &b->items[i].entry->slot.object;

        if (is_new(&b->items[i]))
            object->fallback = json_object_get(directory->fallback, object->class_->name);
    }
    error = take_over(b, from, replace, directory);
    if (!error)
        error = link_defaults(b, from, directory);
    if (!error)
        error = conf_index_gateways(from, directory, errors);
    if (!error)
        error = conf_index_aftn(from, directory, errors);
    if (!error && errors->count == 0) /* a gateway that is wrong may have no map */
        error = link_contacts(b, from, directory, errors);
    for (size_t i = 0; !error && i < b->count; i++)
        if (is_new(&b->items[i]))
            error = conf_note_added_name(from, directory, &b->items[i].entry->slot.object);
    if (error)
        return error;
    conf_check_changes(from, directory, errors);
    error = conf_index_addresses(from, directory, errors);
    if (!error)
        error = conf_index_memberships(from, directory);
    return error ? error : errors->count > 0 ? X4_ECONFIG : link_gateways(b, from, directory);
}

int conf_builder_finish(struct builder *b, const struct directory *from, bool replace,
                        struct directory **out, struct conf_errors *errors)
{
    struct directory *directory = b->failed ? NULL : conf_directory_after(from);
    int result = directory ? build(b, from, replace, directory, errors) : X4_ENOMEM;

    conf_builder_free(b);
    if (result != X4_OK && directory)
        directory_unref(&directory);
    *out = directory;
    return result;
}
