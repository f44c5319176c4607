/* SPDX-License-Identifier: Apache-2.0 */
/* Snapshots of the directory: makes and frees them, and finds objects. */
#include "conf/directory/directory.h"

#include "base/error.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- entries --------------------------------------------------------------------------------- */

struct entry *conf_entry_ref(struct entry *entry)
{
    entry->refs++;
    return entry;
}

void conf_entry_unref(struct entry *entry)
{
    if (!entry || --entry->refs > 0)
        return;
    for (size_t i = 0; i < entry->key_count; i++)
        free(entry->keys[i].text);
    free(entry->keys);
    conf_free_parties(entry);
    free(entry->address);
    free(entry->target.text);
    conf_entry_unref(entry->defaults);
    free(entry->dn);
    json_decref(entry->json);
    free(entry);
}

/* Makes the keys of addresses that must be unique; false: out of memory. */
static bool make_keys(struct entry *entry)
{
    const struct conf_class *class_ = entry->slot.object.class_;
    const json_t *list = NULL;

    for (size_t i = 0; i < class_->count; i++)
        if (class_->attributes[i].flags & CONF_UNIQUE)
            list = json_object_get(entry->json, class_->attributes[i].name);
    if (json_array_size(list) == 0)
        return true;
    entry->keys = calloc(json_array_size(list), sizeof(*entry->keys));
    if (!entry->keys)
        return false;
    for (size_t i = 0; i < json_array_size(list); i++) {
        char *text = conf_oraddr_key(json_string_value(json_array_get(list, i)));

        if (!text)
            return false;
        conf_address_key(text);
        entry->keys[entry->key_count++] =
            (struct address_key){.text = text, .slot = &entry->slot, .item = i};
    }
    return true;
}

struct entry *conf_entry_new(const char *dn, const struct conf_class *class_, json_t *json)
{
    struct entry *entry = calloc(1, sizeof(*entry));

    if (!entry) {
        json_decref(json);
        return NULL;
    }
    *entry = (struct entry){.refs = 1, .dn = strdup(dn), .json = json};
    entry->slot = (struct slot){
        .object = {.dn = entry->dn, .class_ = class_, .json = json},
        .entry = entry,
    };
    if (!entry->dn || !json || !make_keys(entry) || !conf_index_parties(entry)) {
        conf_entry_unref(entry);
        return NULL;
    }
    return entry;
}

struct entry *conf_entry_copy(const struct entry *of)
{
    const struct conf_object *object = &of->slot.object;
    struct entry *entry = conf_entry_new(of->dn, object->class_, json_incref(of->json));

    if (entry) {
        entry->slot.object.fallback = object->fallback;
        entry->slot.object.revision = object->revision;
    }
    return entry;
}

/* ---- snapshots ------------------------------------------------------------------------------- */

static int compare_slots(const void *a, const void *b)
{
    return conf_dn_compare(((const struct slot *)a)->object.dn,
                           ((const struct slot *)b)->object.dn);
}

static void take_slot(void *item)
{
    conf_entry_ref(((struct slot *)item)->entry);
}

static void drop_slot(void *item)
{
    conf_entry_unref(((struct slot *)item)->entry);
}

static unsigned marks_of(const void *item)
{
    const struct slot *slot = item;

    return 1u << slot->object.class_->id | conf_party_marks(slot->entry) |
           (conf_served_by(&slot->object) ? CONF_MARK_SERVED : 0);
}

static void take_address(void *item)
{
    conf_entry_ref(((struct address_key *)item)->slot->entry);
}

static void drop_address(void *item)
{
    conf_entry_unref(((struct address_key *)item)->slot->entry);
}

static const struct sorted_kind slots = {compare_slots, take_slot, drop_slot, marks_of};
static const struct sorted_kind addresses = {conf_address_compare, take_address, drop_address,
                                             NULL};

/* fallback: the snapshot gets its own reference. */
static struct directory *directory_new(json_t *fallback)
{
    struct directory *directory = calloc(1, sizeof(*directory));

    if (!directory)
        return NULL;
    directory->refs = 1;
    directory->objects.kind = &slots;
    directory->addresses.kind = &addresses;
    directory->memberships.kind = &conf_memberships;
    directory->fallback = json_incref(fallback);
    return directory;
}

struct directory *directory_empty(void)
{
    json_t *fallback = json_object();
    struct directory *directory;

    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        json_object_set_new(fallback, c->name, conf_class_defaults(c));
    directory = directory_new(fallback);
    json_decref(fallback);
    return directory;
}

struct directory *conf_directory_after(const struct directory *from)
{
    struct directory *directory = directory_new(from->fallback);

    if (directory) {
        directory->revision = from->revision + 1;
        directory->names = json_incref(from->names);
    }
    return directory;
}

struct directory *directory_ref(struct directory *directory)
{
    directory->refs++;
    return directory;
}

void directory_unref(struct directory **directory)
{
    struct directory *d = *directory;

    *directory = NULL;
    if (!d || --d->refs > 0)
        return;
    conf_gateways_unref(d->gateways);
    conf_aftn_unref(d->aftn);
    sorted_free(&d->memberships);
    sorted_free(&d->addresses);
    sorted_free(&d->objects);
    json_decref(d->fallback);
    json_decref(d->names);
    json_decref(d->loading);
    free(d);
}

size_t directory_size(const struct directory *directory)
{
    return directory->objects.count;
}

int64_t directory_revision(const struct directory *directory)
{
    return directory->revision;
}

int conf_slot_compare(const void *dn, const void *slot)
{
    return conf_dn_compare(dn, ((const struct slot *)slot)->object.dn);
}

struct slot *conf_find_slot(const struct directory *directory, const char *dn, size_t len)
{
    char copy[CONF_DN_MAX + 1];
    struct sorted_at at;

    if (len > CONF_DN_MAX)
        return NULL;
    memcpy(copy, dn, len);
    copy[len] = '\0';
    return sorted_find(&directory->objects, copy, conf_slot_compare, &at)
               ? sorted_get(&directory->objects, at)
               : NULL;
}

const struct conf_object *directory_find(const struct directory *directory, const char *dn)
{
    const struct slot *slot = conf_find_slot(directory, dn, strlen(dn));

    return slot ? &slot->object : NULL;
}

const struct conf_object *directory_find_as_written(const struct directory *directory,
                                                    const char *text)
{
    const struct conf_object *object;
    struct conf_errors errors;
    char *dn;

    conf_errors_init(&errors, NULL);
    dn = conf_dn_normal(&(struct conf_spot){.errors = &errors}, NULL, text);
    object = dn ? directory_find(directory, dn) : NULL;
    free(dn);
    conf_errors_free(&errors);
    return object;
}

/* Remembers the last result, so that a loop over all objects needs no search. */
const struct conf_object *directory_next(const struct directory *directory, enum conf_class_id id,
                                         const struct conf_object *after)
{
    const struct sorted *objects = &directory->objects;
    /* Where this thread has found its last result. It is a guess, which saves a search. */
    static _Thread_local struct sorted_at last;
    struct sorted_at *at = &last;
    const unsigned marks = id == CONF_CLASS_COUNT ? ~0u : 1u << id;
    const struct slot *slot = after ? sorted_get(objects, *at) : NULL;
    bool found = after && ((slot && &slot->object == after) ||
                           sorted_find(objects, after->dn, conf_slot_compare, at));

    assert(found || !after);
    if (found)
        sorted_next(objects, at, marks);
    else
        *at = sorted_first(objects, marks);
    slot = sorted_get(objects, *at);
    if (!slot)
        *at = (struct sorted_at){.page = 0};
    return slot ? &slot->object : NULL;
}

const struct conf_object *directory_seek(const struct directory *directory, const char *dn,
                                         bool beyond)
{
    char key[CONF_DN_MAX + 2];
    const struct slot *slot;
    struct sorted_at at;

    /* A control character sorts after '/', and before all that a name may contain. */
    snprintf(key, sizeof(key), "%.*s%s", CONF_DN_MAX, dn, beyond ? "\1" : "");
    sorted_find(&directory->objects, key, conf_slot_compare, &at);
    slot = sorted_get(&directory->objects, at);
    return slot ? &slot->object : NULL;
}

const struct conf_object *directory_next_within(const struct directory *directory,
                                                const struct conf_object *parent,
                                                enum conf_class_id id,
                                                const struct conf_object *after)
{
    const char *shape = conf_class(id)->shape + strlen(parent->class_->shape);
    const size_t len = strlen(parent->dn) + conf_dn_parent_len(shape) + 1;
    char container[2 * CONF_DN_MAX]; /* with the "/" that follows it */
    const struct conf_object *o;

    if (!after)
        snprintf(container, sizeof(container), "%s%.*s/", parent->dn,
                 (int)conf_dn_parent_len(shape), shape);
    o = directory_seek(directory, after ? after->dn : container, after != NULL);
    return o && slice_starts_with_nocase(slice_str(o->dn),
                                         slice_make(after ? after->dn : container, len))
               ? o
               : NULL;
}

const struct conf_object *directory_follow(const struct directory *directory,
                                           const struct conf_object *object, const char *name)
{
    const char *dn = conf_str(object, name);

    return dn ? directory_find(directory, dn) : NULL;
}

const struct conf_object *directory_above(const struct directory *directory,
                                          const struct conf_object *object, enum conf_class_id id)
{
    char dn[CONF_DN_MAX + 1];
    size_t len = strlen(object->dn);

    assert(len <= CONF_DN_MAX);
    memcpy(dn, object->dn, len + 1);
    while ((len = conf_dn_parent_len(dn)) > 0) {
        const struct slot *slot = conf_find_slot(directory, dn, len);

        if (slot && slot->object.class_->id == id)
            return &slot->object;
        dn[len] = '\0';
    }
    return NULL;
}
