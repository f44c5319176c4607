/* SPDX-License-Identifier: Apache-2.0 */
/* Snapshots of the directory: makes and frees them, and finds objects. */
#include "conf/directory/directory.h"

#include "conf/directory/conf_internal.h"
#include "route/route.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- entries --------------------------------------------------------------------------------- */

void conf_entry_ref(void *entry)
{
    if (entry)
        ((struct entry *)entry)->refs++;
}

static void free_keys(struct key_list *list)
{
    if (!list)
        return;
    free_keys(list->next);
    for (size_t i = 0; i < list->count; i++)
        free(list->keys[i].text);
    route_table_free(&list->spaces);
    free(list);
}

void conf_entry_unref(void *item)
{
    struct entry *entry = item;

    if (!entry || --entry->refs > 0)
        return;
    free_keys(entry->addresses);
    free_keys(entry->parties);
    free(entry->address);
    free(entry->target.text);
    conf_entry_unref(conf_entry_of(entry->object.defaults));
    json_decref(entry->json);
    json_decref(entry->fallback);
    free(entry);
}

struct conf_spot conf_spot_of(const struct conf_object *object, const char *attribute,
                              struct conf_errors *errors)
{
    const json_t *where = conf_entry_of(object)->where;
    const json_t *at = attribute ? conf_where_key(where, attribute) : NULL;

    return (struct conf_spot){errors, at ? at : where, object->dn, attribute};
}

void conf_refuse(struct conf_errors *errors, const struct conf_object *object,
                 const char *attribute, const char *format, ...)
{
    const struct conf_spot spot = conf_spot_of(object, attribute, errors);
    char text[CONF_ERROR_TEXT];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    conf_error_add(&spot, "%s", text);
}

/* ---- snapshots ------------------------------------------------------------------------------- */

static int compare_dn(const void *dn, const void *entry)
{
    return conf_dn_compare(dn, ((const struct entry *)entry)->dn);
}

static int compare_entries(const void *a, const void *b)
{
    return compare_dn(((const struct entry *)a)->dn, b);
}

static unsigned marks_of(const void *entry)
{
    return ((const struct entry *)entry)->marks;
}

static const uint32_t *hashes_of(const void *entry)
{
    return ((const struct entry *)entry)->hashes;
}

struct directory *conf_directory_after(const struct directory *from)
{
    static const struct sorted_kind entries = {compare_entries, conf_entry_ref, conf_entry_unref,
                                               marks_of, hashes_of};
    struct directory *directory = malloc(sizeof(*directory));

    if (directory)
        *directory = (struct directory){.refs = 1,
                                        .revision = from->revision + 1,
                                        .is_of_cluster = from->is_of_cluster,
                                        .objects.kind = &entries,
                                        .fallback = json_incref(from->fallback),
                                        .names = json_incref(from->names)};
    return directory;
}

struct directory *directory_empty(void)
{
    const struct directory nothing = {.revision = -1, .fallback = json_object()};
    struct directory *directory = conf_directory_after(&nothing);

    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        json_object_set_new(nothing.fallback, c->name, conf_class_defaults(c));
    json_decref(nothing.fallback);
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
    for (int id = 0; id < INDEXES; id++) {
        if (d->indexes[id] && --d->indexes[id]->refs == 0) {
            d->indexes[id]->clear(d->indexes[id]);
            free(d->indexes[id]);
        }
    }
    sorted_free(&d->objects);
    json_decref(d->fallback);
    json_decref(d->names);
    free(d);
}

const struct sorted *conf_keys(const struct directory *directory, enum conf_index_id id)
{
    static const struct sorted none;

    assert(id == INDEX_ADDRESSES || id == INDEX_REFERENCES);
    return directory->indexes[id] ? &directory->indexes[id]->keys : &none;
}

size_t directory_size(const struct directory *directory)
{
    return directory->objects.count;
}

int64_t directory_revision(const struct directory *directory)
{
    return directory->revision;
}

const struct conf_object *directory_find(const struct directory *directory, const char *dn)
{
    return sorted_lookup(&directory->objects, dn, compare_dn);
}

const struct conf_object *directory_find_as_written(const struct directory *directory,
                                                    const char *text)
{
    char *dn = conf_dn_normal(NULL, NULL, text);
    const struct conf_object *object = dn ? directory_find(directory, dn) : NULL;

    free(dn);
    return object;
}

/* Remembers the last result, so that a loop over all objects needs no search. */
const struct conf_object *directory_next_of(const struct directory *directory, unsigned classes,
                                            const struct conf_object *after)
{
    const struct sorted *objects = &directory->objects;
    /* Where this thread has found its last result. It is a guess, which saves a search. */
    static thread_local struct sorted_at last;
    const bool found = after && (sorted_get(objects, last) == after ||
                                 sorted_find(objects, after->dn, compare_dn, &last));

    assert(found || !after);
    last = found ? (struct sorted_at){last.page, last.index + 1} : (struct sorted_at){.page = 0};
    return sorted_skip(objects, &last, classes);
}

const struct conf_object *directory_next(const struct directory *directory, enum conf_class_id id,
                                         const struct conf_object *after)
{
    return directory_next_of(directory, id == CONF_CLASS_COUNT ? ~0u : 1u << id, after);
}

struct sorted_at conf_position_of(const struct directory *directory, const char *dn)
{
    struct sorted_at at;

    sorted_find(&directory->objects, dn, compare_dn, &at);
    return at;
}

static struct sorted_at seek(const struct directory *directory, const char *dn, bool beyond)
{
    char key[CONF_DN_MAX + 2];

    /* A control character sorts after '/', and before all that a name may contain. */
    snprintf(key, sizeof(key), "%.*s%s", CONF_DN_MAX, dn, beyond ? "\1" : "");
    return conf_position_of(directory, key);
}

const struct conf_object *directory_seek(const struct directory *directory, const char *dn,
                                         bool beyond)
{
    return sorted_get(&directory->objects, seek(directory, dn, beyond));
}

size_t directory_count(const struct directory *directory, enum conf_class_id id, const char *parent,
                       const struct conf_object *first)
{
    const unsigned all_classes = (1u << CONF_CLASS_COUNT) - 1;

    return sorted_count(&directory->objects, seek(directory, first->dn, false),
                        seek(directory, parent, true), 1u << id, all_classes);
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
    const char *end = object->dn;

    for (const char *shape = conf_class(id)->shape; *shape; conf_dn_step(&shape))
        conf_dn_step(&end);
    assert(end - object->dn <= CONF_DN_MAX);
    *(char *)mempcpy(dn, object->dn, (size_t)(end - object->dn)) = '\0';
    object = *end ? directory_find(directory, dn) : NULL;
    return object && object->class_->id == id ? object : NULL;
}
